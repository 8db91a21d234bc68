import { EventEmitter, once } from "node:events";
import { crc32 } from "node:zlib";
import { connect, retry } from "@rookery/client";
import { digestId, ErrorCode, OpCode } from "@rookery/protocol/client";
import { STATE_TABLES, startServer } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { openMemoryEngine } from "@rookery/storage";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { reservePorts } from "@rookery/testkit/ports";
import { decodeTransaction } from "@rookery/tree/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { bytesOf, type Call, LINES, ScriptedLeader } from "../../test/scripted-leader.ts";
import { at, membersOf, transactionOf, written } from "../../test/stopped-host.ts";
import { type ObserverHost, observe } from "./observe.ts";
import { PACKET } from "./packets.ts";

const setData = (zxid: bigint, path: string, text: string, version = 1) =>
  transactionOf(zxid, { type: "setData", path, data: Buffer.from(text), version });

/** An observer of a leader that the test plays. @param others - Quorum ports of further servers. */
async function observing(own: Partial<ObserverHost> = {}, others: readonly number[] = []) {
  const leader = await ScriptedLeader.open();
  const reserved = await reservePorts(1);
  const clientPort = reserved.ports[0] as number;
  const events = new EventEmitter();
  const stop = new AbortController();
  const members = membersOf([...others, leader.port]);
  const ensemble = { ...ENSEMBLE_DEFAULTS, sid: 0, members, initLimit: 600, syncLimit: 600 };
  const emit = (fields: object, message: string) => void events.emit(message, fields);
  const host: ObserverHost = {
    id: 200,
    ensemble,
    tickTimeMs: 100,
    reconfigEnabled: false,
    comparesDigests: true,
    logger: { ...SILENT, info: emit, warn: emit },
    emptyEngine: async () => openMemoryEngine({ tables: STATE_TABLES, sid: 200 }),
    async startMember(engine, ensemble, peers) {
      const options = { ensemble, clientPort, tickTimeMs: 100, maxSessionTimeoutMs: 600_000 };
      const server = await startServer(engine, options, SILENT, { peers });
      void server.serving.then(() => events.emit("serving"));
      return { ended: server.stopped.then(() => 0), stop: server.halt };
    },
    ...own,
  };
  const ended = observe(host, stop.signal);
  ended.catch(() => {});
  onTestFinished(async () => {
    stop.abort();
    await ended.catch(() => {});
    reserved.release();
  });
  /** Ends a join by SNAP, and resolves when the new member serves. */
  const serving = (call: Call) => Promise.all([once(events, "serving"), call.upToDate()]);
  return {
    leader,
    events,
    ended,
    serving,
    stop,
    /** Joins a leader of epoch 1 that has /a. */
    async joined() {
      const call = await leader.greet(1);
      call.snap(at(1, 1), [["/a", "first", at(1, 1)]]);
      await serving(call);
      return call;
    },
    async client(call: Call, zxid: bigint) {
      const connecting = connect([`127.0.0.1:${clientPort}`], { sessionTimeoutMs: 300_000 });
      const session = await call.grantSession(zxid);
      const client = await connecting;
      onTestFinished(() => client.close({ timeoutMs: 1 }).catch(() => {}));
      return { client, session };
    },
  };
}

async function confirm(call: Call, session: bigint): Promise<void> {
  const { data } = await call.next(PACKET.revalidate);
  expect(data.readBigInt64BE()).toBe(session);
  call.say(PACKET.revalidate, -1n, Buffer.concat([data.subarray(0, 8), Buffer.of(1)]));
}

describe("an observer of ZooKeeper's", () => {
  it("the observer makes a fuzzy snapshot exact with the transactions that follow it", async () => {
    const { leader, serving, client: open } = await observing();
    const call = await leader.greet(1);
    expect(call.asksFrom).toBe(0n);
    // The leader had created /b when it came to it, and had not changed /a yet.
    call.snap(
      at(1, 1),
      [
        ["/a", "first", at(1, 1)],
        ["/b", "early", at(1, 2)],
      ],
      102,
    );
    call.commit(written(at(1, 2), "/b", "early"));
    call.inform(written(at(1, 2), "/b", "early"));
    call.inform(setData(at(1, 3), "/a", "second"));
    await serving(call);
    const { client } = await open(call, at(1, 4));
    expect(`${(await client.get("/a")).data}`).toBe("second");
    expect((await client.get("/b")).stat.czxid).toBe(at(1, 2));
    expect(`${(await client.getConfig()).data}`).toBe(LINES);
  });

  it("the observer forwards a write with its connection's identities, and answers only from its own transaction", async () => {
    const observer = await observing();
    const call = await observer.joined();
    const { client, session } = await observer.client(call, at(1, 2));
    const { client: other } = await observer.client(call, at(1, 3));
    await client.addAuth("digest", "ann:secret");
    const done = client.set("/a", "mine");
    const asked = await call.request();
    expect(asked).toMatchObject({ session, opcode: OpCode.setData });
    expect(asked.identities).toEqual(["ip:127.0.0.1", `digest:${digestId("ann:secret")}`]);
    // The session has written this at another server, with any of the xids that a client uses.
    for (const cxid of [1, 2]) call.inform({ ...setData(at(1, 3 + cxid), "/a", "earlier", cxid), session, cxid });
    call.inform({ ...setData(at(1, 6), "/a", "mine", 3), session, cxid: asked.cxid });
    expect(await done).toMatchObject({ version: 3, mzxid: at(1, 6) });
    const refused = other.delete("/a");
    const second = await call.request();
    expect(second.identities).toEqual(["ip:127.0.0.1"]);
    const failure = transactionOf(at(1, 7), { type: "failure", code: ErrorCode.NOAUTH });
    call.inform({ ...failure, session: second.session, cxid: second.cxid });
    await expect(refused).rejects.toMatchObject({ code: "NO_AUTH" });
  });

  it("the observer answers a sync once it has caught up, and keeps sessions alive with their timeouts", async () => {
    const observer = await observing();
    const call = await observer.joined();
    const { client, session } = await observer.client(call, at(1, 2));
    const read = client.sync().then(() => client.get("/a"));
    expect((await call.request()).opcode).toBe(OpCode.sync);
    for (let n = 1; n <= 3000; n++) call.inform(setData(at(1, 2 + n), "/a", `${n}`, n));
    call.say(PACKET.sync, 0n);
    expect(`${(await read).data}`).toBe("3000");
    const { data } = await call.next(PACKET.ping);
    expect([data.readBigInt64BE(), data.readInt32BE(8)]).toEqual([session, 300_000]);
  });

  it("the observer resumes with the next leader from its last transaction, and clients keep their sessions", async () => {
    const observer = await observing();
    const first = await observer.joined();
    const { client, session } = await observer.client(first, at(1, 2));
    first.hangUp();
    // This leader never gets its quorum, so what it sends does not count.
    const second = await observer.leader.greet(2);
    second.say(PACKET.diff, at(1, 3));
    second.commit(setData(at(1, 3), "/a", "cut"));
    second.say(PACKET.newLeader, at(2, 0), Buffer.from(LINES));
    await second.next(PACKET.ack);
    second.hangUp();
    const third = await observer.leader.greet(4);
    expect(third.asksFrom).toBe(at(1, 2));
    third.say(PACKET.diff, at(3, 1));
    third.commit(setData(at(3, 1), "/a", "kept"));
    await third.upToDate();
    await confirm(third, session);
    const { data, stat } = await retry(() => client.get("/a"));
    expect([`${data}`, stat.mzxid]).toEqual(["kept", at(3, 1)]);
  });

  it.each<[string, (call: Call) => unknown]>([
    ["a TRUNC", (call) => call.say(PACKET.trunc, at(1, 1))],
    ["a gap", (call) => call.inform(setData(at(1, 9), "/a", ""))],
    ["other server lines", (call) => call.upToDate(LINES.replace("3888", "3889"))],
  ])("the observer starts over after %s", async (_, disturb) => {
    const observer = await observing();
    const first = await observer.joined();
    const { client, session } = await observer.client(first, at(1, 2));
    first.hangUp();
    await disturb(await observer.leader.greet(2));
    const call = await observer.leader.greet(2);
    expect(call.asksFrom).toBe(0n);
    call.snap(at(2, 5), [["/a", "anew", at(2, 5)]], 0, [session]);
    await call.upToDate();
    await confirm(call, session);
    expect(`${(await retry(() => client.get("/a"))).data}`).toBe("anew");
  });

  it("the observer answers pings while its member starts, and disconnects if its backlog is too large", async () => {
    let proceed = () => {};
    const held = new Promise<void>((resolve) => {
      proceed = resolve;
    });
    const emptyEngine = () => held.then(() => openMemoryEngine({ tables: STATE_TABLES, sid: 200 }));
    const { leader } = await observing({ emptyEngine, backlogBytesMax: 100_000 });
    const call = await leader.greet(1);
    call.snap(at(1, 1), [["/a"]]);
    await call.upToDate();
    call.inform(setData(at(1, 2), "/a", "x".repeat(60_000)));
    call.say(PACKET.ping, at(1, 2));
    expect((await call.next(PACKET.ping)).zxid).toBe(at(1, 2));
    call.inform(setData(at(1, 3), "/a", "x".repeat(60_000), 2));
    await call.ended();
    proceed();
    expect((await leader.greet(1)).asksFrom).toBe(at(1, 1));
  });

  it("while its member starts, the observer keeps as much as the state has, beside its backlog", async () => {
    let proceed = () => {};
    const held = new Promise<void>((resolve) => {
      proceed = resolve;
    });
    const engine = openMemoryEngine({ tables: STATE_TABLES, sid: 200 });
    const emptyEngine = () => held.then(() => engine);
    const { leader, events } = await observing({ emptyEngine, backlogBytesMax: 100_000 });
    const call = await leader.greet(1);
    call.snap(at(1, 1), [["/a", "x".repeat(200_000)]]);
    await call.upToDate();
    // Three fit on disk, and one in memory.
    for (const version of [1, 2, 3, 4]) call.inform(setData(at(1, 1 + version), "/a", "x".repeat(60_000), version));
    call.say(PACKET.ping, at(1, 5));
    await call.next(PACKET.ping);
    proceed();
    await once(events, "serving");
    await expect.poll(() => engine.log.last.counter, { timeout: 60_000 }).toBe(5);
    const entries = await engine.log.read(engine.log.last.index - 3, { entriesMax: 4, bytesMax: 1 << 20 });
    const changes = entries.map(({ payload }) => decodeTransaction(payload).change);
    expect(changes).toMatchObject([1, 2, 3, 4].map((version) => ({ version })));
  });

  it("the observer starts over if its digest keeps differing from ZooKeeper's, and exits the second time", async () => {
    const observer = await observing();
    const sum = (path: string, data: string, longs: readonly bigint[], version = 0) => {
      const stat = bytesOf((out) => {
        for (const long of longs) out.long(long);
        for (const int of [version, 0, 0, 0, 0]) out.int(int);
      });
      return BigInt(crc32(Buffer.concat([Buffer.from(path + data), stat])));
    };
    const untouched = sum("", "", [0n, 0n, 0n, 0n, 0n]) + sum("/zookeeper", "", [0n, 0n, 0n, 0n, 0n]);
    for (const life of [1, 2]) {
      const call = await observer.joined();
      const { client } = await observer.client(call, at(1, 2));
      const lost = once(observer.events, "the observer lost its connection to ZooKeeper's leader");
      // Five are right, one is the leader's mistake, five are right, and sixteen are wrong.
      for (let n = 1; n <= 27; n++) {
        const { watch, fired } = watching();
        await client.get("/a", { watch });
        const change = setData(at(1, 2 + n), "/a", `${n}`, n);
        const right = untouched + sum("/a", `${n}`, [at(1, 1), change.zxid, at(1, 1), 0n, change.timeMs], n);
        call.inform(change, n === 6 || n > 11 ? right + 1n : right);
        if (n < 27) await fired;
      }
      await client.close({ timeoutMs: 1 }).catch(() => {});
      if (life === 1) expect(await lost).toMatchObject([{ compared: 10, problem: expect.stringContaining("digest") }]);
    }
    await expect(observer.ended).rejects.toMatchObject({ code: "DIFFERS" });
  });

  it("the observer skips a hung server, and a leader of an old epoch", async () => {
    const hanging = await ScriptedLeader.open();
    const observer = await observing({}, [hanging.port]);
    const first = await observer.leader.greet(2);
    first.snap(at(2, 1));
    await observer.serving(first);
    first.hangUp();
    await expect(observer.leader.greet(1)).rejects.toThrow();
    expect((await observer.leader.greet(3)).asksFrom).toBe(at(2, 1));
  });

  it("the observer refuses a server's id, also one that only the leader knows", async () => {
    await expect((await observing({ id: 1 })).ended).rejects.toThrow("is that of ZooKeeper's server.1");
    const { leader, ended } = await observing();
    const call = await leader.greet(1);
    call.snap(at(1, 1));
    await expect(call.upToDate(`server.456=a:1:2:participant\n${LINES}`)).rejects.toThrow();
    await expect(ended).rejects.toThrow("is that of ZooKeeper's server.456");
  });

  it("the observer stops on request, also in the middle of a snapshot", async () => {
    const { leader, ended, stop } = await observing();
    (await leader.greet(1)).say(PACKET.snap, at(1, 1));
    stop.abort();
    expect(await ended).toBe(0);
  });
});

function watching() {
  let watch = () => {};
  const fired = new Promise<void>((resolve) => {
    watch = resolve;
  });
  return { watch, fired };
}
