import { createReadStream, existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { connect, retry } from "@rookery/client";
import { OpCode } from "@rookery/protocol/client";
import { type EnsembleMember, type RunningServer, startServer } from "@rookery/server";
import { startTestEnsemble, type TestEnsemble } from "@rookery/server/testing";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { reservePorts } from "@rookery/testkit/ports";
import { type Change, KIND } from "@rookery/tree";
import { readZooKeeper, type ZkTransaction } from "@rookery/zookeeper-files";
import { BLOCKING_LOG, readLog, zxidOf } from "@rookery/zookeeper-files/internal";
import { beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { at, membersOf, StoppedHost, transactionOf, WITH_CUTOVER, written } from "../../test/stopped-host.ts";
import { CONTROL_PATH } from "../control-messages.ts";
import { ControlZnodes, cutoverText } from "../control-znodes.ts";
import { abandon, giveBack, loadEarly, prepare } from "../core/rollback.ts";
import type { Settings } from "../settings.ts";
import { isFenced, logDirectory, snapshotDirectory } from "../zookeeper/fence.ts";
import { Driver } from "./driver.ts";
import { LiveCopy } from "./live-copy.ts";
import { finishHere, giveBackHere, runTakeover } from "./run.ts";
import { type Cutover, readRecord, type TakeoverRecord, writeRecord } from "./stage-file.ts";

const NEVER_ABORTED = new AbortController().signal;
/** With this signal `serve` ends where it would begin to follow. */
const STOPPED = AbortSignal.abort();
const LOG = [...WITH_CUTOVER, written(at(1, 3)), written(at(2, 1))];

const serve = (host: StoppedHost, signal = NEVER_ABORTED) => runTakeover(host, signal);
const recordOf = async ({ settings }: StoppedHost) => (await readRecord(settings.dataDir)) as TakeoverRecord;

async function taken(...all: Parameters<typeof StoppedHost.with>): Promise<StoppedHost> {
  const host = await StoppedHost.with(...all);
  await serve(host);
  return host;
}

/** The member has promised an epoch to a leader. */
async function promised(host: StoppedHost, acceptedEpoch: number): Promise<StoppedHost> {
  const engine = await host.openEngine();
  await engine.writeMeta({ ...engine.meta, acceptedEpoch, acceptedLeader: 2 });
  await engine.close();
  await writeRecord(host.files, host.settings.dataDir, { ...(await recordOf(host)), stage: "taken" });
  return host;
}

/** Checks invariant T1: the vote has exactly one owner. */
async function expectOneOwner(host: StoppedHost): Promise<void> {
  const stage = (await readRecord(host.settings.dataDir))?.stage;
  const mayBeMember = (stage === "taking" || stage === "taken") && host.engine?.disk.meta?.belongs === true;
  if (mayBeMember)
    expect({ stage, isFenced: await isFenced(host.settings), runs: host.isZooKeeperRunning }).toEqual({
      stage,
      isFenced: true,
      runs: false,
    });
}

/** Cuts the power before each write of `act` in turn, on a new host each time. `then` goes on with that host. */
async function atEachWrite(
  begin: () => Promise<StoppedHost>,
  act: (host: StoppedHost) => Promise<unknown>,
  then: (host: StoppedHost) => Promise<void>,
): Promise<number> {
  for (let writes = 0; ; writes++) {
    const host = await begin();
    const isDone = await host.withPowerFor(writes, () => act(host));
    await expectOneOwner(host);
    await then(host);
    if (isDone) return writes;
  }
}

async function pathsFor({ settings }: StoppedHost): Promise<string[]> {
  return [...((await readZooKeeper(settings)).tree.root.children?.keys() ?? [])]
    .filter((name) => name !== "zookeeper")
    .sort();
}

async function memberOf(host: StoppedHost, members: readonly EnsembleMember[]): Promise<RunningServer> {
  const ensemble = { ...ENSEMBLE_DEFAULTS, sid: host.settings.sid, members, initLimit: 100, syncLimit: 50 };
  const server = await startServer(await host.openEngine(), { clientPort: 0, tickTimeMs: 2000, ensemble });
  onTestFinished(() => server.stop());
  return server;
}

describe("a vote that is taken", () => {
  it("taking a vote results in the same disk wherever the power is cut", async () => {
    const diskOf = ({ engine }: StoppedHost) => ({ meta: engine?.disk.meta, last: engine?.log.last });
    const complete = await taken(LOG, 3);
    expect(diskOf(complete)).toMatchObject({
      meta: { belongs: true, acceptedLeader: 0 },
      last: { epoch: 3, counter: 0 },
    });
    const writes = await atEachWrite(
      () => StoppedHost.with(LOG, 3),
      serve,
      async (host) => {
        await serve(host);
        await expectOneOwner(host);
        expect(diskOf(host)).toEqual(diskOf(complete));
        expect(host.epochText("currentEpoch")).toMatch(/^0 .* in epoch 3/);
      },
    );
    expect(writes).toBeGreaterThan(6);
  });

  it("taking a vote begins at the log's last baseline zxid, and never at a removed one", async () => {
    const renewal = { type: "setData", path: CONTROL_PATH, data: Buffer.from("6".repeat(32)), version: 1 } as const;
    const renewed = [...LOG, transactionOf(at(2, 2), renewal), written(at(2, 3), `${CONTROL_PATH}/order`)];
    expect((await recordOf(await taken(renewed, 2))).base?.mark).toMatchObject({ zxid: "0x200000002" });
    const removed = [...LOG, transactionOf(at(2, 2), { type: "delete", path: CONTROL_PATH } as Change)];
    await expect(taken(removed, 2)).rejects.toThrow("have no control znode");
  });

  it("taking a vote keeps a standalone ZooKeeper from starting, wherever the power is cut", async () => {
    const log = [written(1n), written(2n)];
    await atEachWrite(
      () => StoppedHost.with(log, 0, { members: [] }),
      serve,
      async (host) => {
        await serve(host);
        expect([host.engine?.meta.belongs, await isFenced(host.settings)]).toEqual([true, true]);
      },
    );
  });

  // kills mutation: take-vote-once
  it("taking a vote again keeps the member's promised epoch, although the stage was not written", async () => {
    const host = await promised(await taken(LOG, 2), 2 ** 30);
    await writeRecord(host.files, host.settings.dataDir, { ...(await recordOf(host)), stage: "taking" });
    await serve(host);
    expect(host.engine?.meta).toMatchObject({ acceptedEpoch: 2 ** 30, acceptedLeader: 2 });
  });

  it("a member continues in an epoch far above ZooKeeper's, so that old servers reject its clients", async () => {
    expect((await taken(LOG, 2)).engine?.meta.acceptedEpoch).toBeGreaterThan(1_000_000);
  });

  it("another state at the baseline zxid, other votes or other credentials give another cluster id", async () => {
    const others = [
      await taken([written(at(1, 1), "/other"), ...LOG.slice(1)], 2),
      await taken(LOG, 2, { members: membersOf([1, 2, 3]).map((member) => ({ ...member, weight: member.sid })) }),
      await taken(LOG, 2, { login: "a:c" }),
      await taken(LOG, 2),
      await taken(LOG.slice(0, 2), 1, { sid: 2 }),
    ].map(({ engine }) => engine?.meta.clusterId);
    expect(new Set(others).size).toBe(4);
    expect(others[3]).toBe(others[4]);
  });

  // kills mutation: stop-at-reconfig
  it.each([
    {
      what: "a change of the members",
      log: [
        ...LOG,
        {
          ...transactionOf(at(2, 2), { type: "setData", path: "/zookeeper/config", data: null, version: -1 }),
          type: OpCode.reconfig,
        },
      ],
      says: "members of the ensemble have changed",
    },
    { what: "a state that it lacks", log: LOG, snapshot: "snapshot.200000009", says: "has a later state" },
  ])("a vote is released at once if the log has $what after the baseline zxid", async ({ log, snapshot, says }) => {
    const host = await StoppedHost.with(log, 2);
    if (snapshot !== undefined) writeFileSync(join(snapshotDirectory(host.settings), snapshot), "");
    await expect(serve(host)).rejects.toThrow(says);
    expect([await isFenced(host.settings), host.epochText("currentEpoch"), host.starts]).toEqual([false, "2", 1]);
    expect(host.engine?.disk.meta?.belongs).toBe(false);
  });

  it("a vote is not taken without a baseline zxid, with other server lines, or again after its data was removed", async () => {
    const withoutCutover = await StoppedHost.with([written(at(1, 1))], 1);
    await expect(serve(withoutCutover)).rejects.toThrow("rookery import");
    expect([await readRecord(withoutCutover.settings.dataDir), await isFenced(withoutCutover.settings)]).toEqual([
      undefined,
      false,
    ]);
    const host = await taken(LOG, 2);
    const exclusively = Object.assign(await StoppedHost.with(LOG, 2), { settings: { ...host.settings, members: [] } });
    await expect(serve(exclusively)).rejects.toThrow("was part of an ensemble");
    rmSync(join(host.settings.dataDir, "takeover"), { recursive: true });
    await expect(serve(host)).rejects.toThrow("must not vote again");
  });
});

describe("the votes of a majority", () => {
  // Server 1 led epoch 1 and has a write that nobody else has. Server 3 led epoch 2, and acknowledged a write with
  // server 2. In the second case server 2 and 3 had begun epoch 2 without a write, so ZooKeeper would have cut that of
  // server 1, too.
  // kills mutation: copy-log-tail, end-in-current-epoch
  it.each([
    { present: [1, 2], later: 3, second: [written(at(2, 1))], names: ["100000001", "100000003", "200000001"] },
    { present: [1, 3], later: 2, second: [], names: ["100000001", "100000003"] },
  ])(
    "a majority serves what ZooKeeper's own election would have kept: servers $present",
    async ({ present, later, second, names }) => {
      const { ports, release } = await reservePorts(3);
      onTestFinished(release);
      const members = membersOf(ports);
      const common = [...WITH_CUTOVER, written(at(1, 3))];
      const hosts = [
        await taken([...common, written(at(1, 4))], 1, { members, sid: 1 }),
        await taken([...common, ...second], 2, { members, sid: 2 }),
        await taken([...common, ...second], 2, { members, sid: 3 }),
      ];
      const servers = await Promise.all(present.map((sid) => memberOf(hosts[sid - 1] as StoppedHost, members)));
      await Promise.all(servers.map(({ serving }) => serving));
      servers.push(await memberOf(hosts[later - 1] as StoppedHost, members));
      for (const server of servers) {
        await server.serving;
        await using zk = await connect(`127.0.0.1:${server.address.port}`);
        await retry(() => zk.sync());
        const { children } = await retry(() => zk.getChildren("/"));
        expect(children.filter((name) => name !== "zookeeper").sort()).toEqual(names);
      }
    },
  );
});

describe("a stopped server without the baseline zxid, while the others serve", () => {
  const WITHOUT_CUTOVER = [written(at(1, 1))];
  /** It plays ZooKeeper's other servers. */
  let others: TestEnsemble;
  let control: ControlZnodes;
  const session = () => connect(others.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] });
  const srvr = (version = "3.9.5") => `Zookeeper version: ${version}\nZxid: 0x1\nMode: follower\n`;
  const cutoverNow = async () => {
    await control.client.sync();
    return (await control.read()).cutover;
  };

  beforeAll(async () => {
    others = await startTestEnsemble();
    control = new ControlZnodes(await session(), "a:b");
    return async () => {
      await control.close();
      await others.stop();
    };
  });
  beforeEach(() => control.remove());

  async function pod(settings: Partial<Settings> = {}, log: readonly ZkTransaction[] = WITHOUT_CUTOVER) {
    return Object.assign(await StoppedHost.with(log, 1, settings), { connect: session, ask: async () => srvr() });
  }

  /** Serves until the server says why it waits. */
  async function waiting(host: StoppedHost): Promise<string> {
    const stop = new AbortController();
    const warn = ({ problem }: { problem: string }) => stop.abort(problem);
    await serve(Object.assign(host, { logger: { ...host.logger, warn } }), stop.signal);
    expect([(await recordOf(host)).stage, await isFenced(host.settings)]).toEqual(["reading", false]);
    return stop.signal.reason;
  }

  /** Checks invariant T4: a blank voter is fenced while its baseline zxid is set. */
  async function expectFencedUnderItsCutover(host: StoppedHost): Promise<void> {
    const record = await readRecord(host.settings.dataDir);
    const cutover = await cutoverNow();
    if (cutover === undefined || ![record?.secret, record?.base?.mark.secret].includes(cutover.secret)) return;
    expect(host.epochText("currentEpoch")).toMatch(/^0 .* in epoch 1/);
    expect(readdirSync(logDirectory(host.settings))).toContain(BLOCKING_LOG);
  }

  // kills mutation: fence-before-cutover
  it("a blank voter is fenced before it sets the baseline zxid, and has an empty log, wherever the power is cut", async () => {
    const writes = await atEachWrite(
      () => control.remove().then(() => pod()),
      serve,
      async (host) => {
        await expectFencedUnderItsCutover(host);
        const before = await cutoverNow();
        await serve(host);
        await expectOneOwner(host);
        await expectFencedUnderItsCutover(host);
        const cutover = await cutoverNow();
        expect(cutover).toMatchObject({ ...before, blank: 1 });
        expect((await recordOf(host)).base?.mark).toEqual(cutover);
        expect([host.engine?.disk.meta?.belongs, host.engine?.log.last.index]).toEqual([true, 0]);
      },
    );
    expect(writes).toBeGreaterThan(7);
  });

  // kills mutation: forget-cutover
  it("a blank voter forgets an abandoned baseline zxid before ZooKeeper can start, wherever the power is cut", async () => {
    const failing = async () => {
      await control.remove();
      const host = await pod();
      return Object.assign(host, { ask: async () => srvr((await isFenced(host.settings)) ? "3.4.0" : "3.9.5") });
    };
    let last: StoppedHost | undefined;
    await atEachWrite(
      failing,
      (host) => serve(host).catch((error) => (error.code === "REFUSED" ? undefined : Promise.reject(error))),
      async (host) => {
        last = host;
        await expectFencedUnderItsCutover(host);
      },
    );
    const host = Object.assign(last as StoppedHost, { ask: async () => srvr() });
    expect([await isFenced(host.settings), host.epochText("currentEpoch")]).toEqual([false, "1"]);
    const given = await cutoverNow();
    await serve(host);
    expect([given?.blank, (await recordOf(host)).base?.mark.secret === given?.secret]).toEqual([1, false]);
  });

  it("a blank voter serves with a server that has the baseline zxid, and gets all writes from it", async () => {
    const { ports, release } = await reservePorts(3);
    onTestFinished(release);
    const members = membersOf(ports);
    const blank = await pod({ members, sid: 3 });
    await serve(blank);
    const { zxid, secret } = (await cutoverNow()) as Cutover;
    const epoch = Number(BigInt(zxid) >> 32n);
    const counter = Number(BigInt(zxid) & 0xffff_ffffn);
    const before = Array.from({ length: counter - 1 }, (_, n) => written(at(epoch, n + 1)));
    const log = [
      ...before,
      written(BigInt(zxid), CONTROL_PATH, cutoverText(secret, 3)),
      written(at(epoch, counter + 1), "/last"),
    ];
    const readActive = await taken(log, epoch, { members, sid: 1 });
    const servers = await Promise.all([blank, readActive].map((host) => memberOf(host, members)));
    await Promise.all(servers.map(({ serving }) => serving));
    await using zk = await connect(`127.0.0.1:${servers[0]?.address.port}`);
    const { children } = await retry(() => zk.getChildren("/"));
    expect([children.length, children.includes("last")]).toEqual([counter + 1, true]);
  });

  // kills mutation: own-cutover-only
  it("only one server becomes a blank voter if two set a baseline zxid at the same time", async () => {
    const host = await pod();
    const { stop } = host.old;
    host.old.stop = async () => {
      await serve(await pod({ sid: 2 }));
      // Server 2 is no ZooKeeper any more.
      host.ask = async (address?: string) => (address === "127.0.0.1:2" ? "does not serve" : srvr());
      await stop();
    };
    const members = membersOf([1, 2, 3]).map((member) => ({ ...member, clientPort: member.sid }));
    Object.assign(host, { settings: { ...host.settings, members } });
    expect(await waiting(host)).toContain("another server has set the baseline zxid");
    expect((await cutoverNow())?.blank).toBe(2);
  });

  it("a stopped server does not overwrite a baseline zxid that was set since it last read", async () => {
    for (const begin of [() => control.remove(), () => control.open()]) {
      await begin();
      const view = await control.read();
      await control.replace(view, cutoverText("1".repeat(32), 1));
      await control.replace(view, cutoverText("2".repeat(32), 2));
      expect((await cutoverNow())?.blank).toBe(1);
    }
  });

  it("a stopped server keeps a baseline zxid that another server follows, and replaces an unused one", async () => {
    await control.open();
    await control.publish({ id: 2, address: "127.0.0.1:2", stage: "following" }, await control.read());
    expect(await waiting(await pod())).toContain("another server has set the baseline zxid");
    await control.client.delete(`${CONTROL_PATH}/server-2`);
    await serve(await pod({}, WITH_CUTOVER));
    expect((await cutoverNow())?.blank).toBe(1);
  });

  it.each([
    { settings: { login: undefined }, says: "takeover.credentials is not set" },
    {
      settings: { members: membersOf([1, 2, 3]).map((member) => ({ ...member, weight: member.sid === 1 ? 3 : 1 })) },
      says: "its vote alone is a majority",
    },
  ])("a stopped server waits without a vote if $says", async ({ settings, says }) => {
    expect(await waiting(await pod(settings))).toContain(says);
    expect(await cutoverNow()).toBeUndefined();
  });

  it("a stopped server with other server lines than ZooKeeper's is refused, and leaves nothing behind", async () => {
    const host = await pod({ members: membersOf([1, 2, 3, 4, 5]) });
    await expect(serve(host)).rejects.toThrow("ZooKeeper counts other votes");
    const left = [await readRecord(host.settings.dataDir), await isFenced(host.settings), await cutoverNow()];
    expect(left).toEqual([undefined, false, undefined]);
  });

  // kills mutation: blank-is-no-copy
  it("a blank voter releases its vote wherever the power is cut, and has no copy then", async () => {
    const blank = async () => {
      const host = await pod();
      await serve(host);
      return host;
    };
    await atEachWrite(
      blank,
      (host) => giveBackHere(host, "release"),
      async (host) => {
        if ((await recordOf(host)).stage === "taking") await giveBackHere(host, "release");
        await serve(host, STOPPED);
        const { stage, base } = await recordOf(host);
        expect([stage, base, await isFenced(host.settings)]).toEqual(["following", undefined, false]);
        expect([host.epochText("currentEpoch"), await pathsFor(host)]).toEqual(["1", ["100000001"]]);
      },
    );
  });

  it("a blank voter that has promised an epoch and has no state returns its vote as the oldest of all", async () => {
    const host = await pod();
    await serve(host);
    await giveBackHere(await promised(host, 2 ** 30), "return");
    expect([host.epochText("currentEpoch"), host.epochText("acceptedEpoch")]).toEqual(["0", `${2 ** 30}`]);
    expect(await pathsFor(host)).toEqual([]);
  });
});

describe("a copy", () => {
  // kills mutation: copy-only-applied
  it("a copy has only what its server has applied, although the log has more", async () => {
    const host = await StoppedHost.with(LOG, 2);
    await host.importBase("stored", NEVER_ABORTED);
    await using engine = await host.openEngine();
    const copy = await LiveCopy.open(engine, host.settings);
    await copy.applyBatch(at(1, 3), 5000);
    expect([zxidOf(engine.log.last), zxidOf(engine.state.applied)]).toEqual([at(1, 3), at(1, 3)]);
  });

  it("a copy is discarded at the first transaction whose digest differs from ZooKeeper's", async () => {
    const last = written(at(1, 3));
    const host = await StoppedHost.with(
      [...WITH_CUTOVER, { ...last, body: Buffer.concat([last.body, Buffer.from("000000020000000000000007", "hex")]) }],
      1,
    );
    await host.importBase({ zxid: "0x100000002", timeMs: 0, secret: "5".repeat(32) }, NEVER_ABORTED);
    await using engine = await host.openEngine();
    const copy = await LiveCopy.open(engine, host.settings);
    await expect(copy.applyBatch(at(1, 3), 0)).rejects.toMatchObject({
      code: "DIFFERS",
      message: expect.stringContaining("0x100000003"),
    });
  });
});

describe("a vote that is released", () => {
  it("a release restores ZooKeeper's files wherever the power is cut, and truncates the copy's uncommitted tail", async () => {
    await atEachWrite(
      () => taken(LOG, 3),
      (host) => giveBackHere(host, "release"),
      async (host) => {
        if ((await recordOf(host)).stage === "taking") await giveBackHere(host, "release");
        await serve(host, STOPPED);
        expect([(await recordOf(host)).stage, await isFenced(host.settings), host.starts]).toEqual([
          "following",
          false,
          1,
        ]);
        expect(host.epochText("currentEpoch")).toBe("3");
        expect([host.engine?.meta.belongs, host.engine && zxidOf(host.engine.log.last)]).toEqual([false, at(1, 2)]);
      },
    );
  });

  it.each(["release", "return"] as const)("a directory without a takeover stays unchanged: %s", async (how) => {
    const host = await StoppedHost.with(LOG, 2);
    await expect(giveBackHere(host, how)).rejects.toThrow("No takeover has begun");
    expect(host.hasData()).toBe(false);
  });

  // kills mutation: no-release-after-promise
  it("a release is refused once the member has promised an epoch", async () => {
    const host = await promised(await taken(LOG, 2), 2 ** 30);
    await expect(giveBackHere(host, "release")).rejects.toThrow("rookery takeover return");
    expect(await isFenced(host.settings)).toBe(true);
  });
});

describe("a vote that is returned", () => {
  const member = async (log = LOG) => promised(await taken(log, 3), 2 ** 30);

  // kills mutation: record-rollback-first
  it("a returned vote brings ZooKeeper the full log and both epochs, wherever the power is cut", async () => {
    await atEachWrite(
      member,
      (host) => giveBackHere(host, "return"),
      async (host) => {
        if ((await recordOf(host)).stage === "taken") await giveBackHere(host, "return");
        else if ((await recordOf(host)).stage === "returning") await serve(host);
        expect([host.epochText("currentEpoch"), host.epochText("acceptedEpoch")]).toEqual(["3", `${2 ** 30}`]);
        expect(await pathsFor(host)).toEqual(["100000001", "100000003", "200000001"]);
        expect([await isFenced(host.settings), host.starts]).toEqual([false, 1]);
        expect(readdirSync(join(logDirectory(host.settings), "before-rookery"))).toEqual(["log.100000001"]);
        await expect(serve(host)).rejects.toThrow("rookery takeover finish");
      },
    );
  });

  it("the returned log begins at the snapshot's zxid, so that ZooKeeper can truncate the next entry", async () => {
    const host = await member();
    await giveBackHere(host, "return");
    const zxids = [];
    for await (const { zxid } of readLog(createReadStream(join(logDirectory(host.settings), "log.100000003")), "log"))
      zxids.push(zxid);
    expect(zxids).toEqual([at(1, 2), at(1, 3), at(2, 1)]);
  });

  it("a return leaves ZooKeeper's files alone once ZooKeeper may have written to them", async () => {
    const host = await member();
    await giveBackHere(host, "return");
    writeFileSync(join(snapshotDirectory(host.settings), "acceptedEpoch"), "2000000000");
    await writeRecord(host.files, host.settings.dataDir, { ...(await recordOf(host)), stage: "returning" });
    await serve(host);
    expect(host.epochText("acceptedEpoch")).toBe("2000000000");
  });

  it("a return is refused for a TTL znode that ZooKeeper would not support, and the member keeps its vote", async () => {
    const host = await member([...LOG, written(at(2, 2), "/ttl", "", KIND.ttl)]);
    await expect(giveBackHere(host, "return")).rejects.toThrow("/ttl is a TTL znode");
    expect((await recordOf(host)).stage).toBe("taken");
    await expectOneOwner(host);
  });

  it.skipIf(process.platform === "win32").each(["given back", "abandoned"])(
    "the load barrier holds ZooKeeper before its log until it is %s",
    async (end) => {
      const host = await member();
      const driver = new Driver(host);
      const { agent } = driver;
      agent.record = await recordOf(host);
      await driver.run(agent.engine());
      onTestFinished(() => driver.run(agent.closeEngine()));
      await driver.run(prepare(agent));
      const barrier = join(logDirectory(host.settings), "log.100000002");
      let read: Promise<unknown> = Promise.resolve();
      host.old.start = async () => {
        host.isZooKeeperRunning = true;
        read = open(barrier).then(async (file) => {
          const { length } = await file.readFile().finally(() => file.close());
          return {
            length,
            runs: host.isZooKeeperRunning,
            ...(length > 0 && { epoch: host.epochText("currentEpoch"), paths: await pathsFor(host) }),
          };
        });
      };
      await driver.run(loadEarly(agent));
      expect(await isFenced(host.settings)).toBe(true);
      await driver.run(end === "abandoned" ? abandon(agent) : giveBack(agent));
      const complete = { length: 16, runs: true, epoch: "3", paths: ["100000001", "100000003", "200000001"] };
      expect(await read).toEqual(end === "abandoned" ? { length: 0, runs: false } : complete);
      expect(existsSync(barrier)).toBe(false);
    },
  );
});

describe("the end of a takeover", () => {
  it("finish removes ZooKeeper's old files and keeps it from starting, and the vote can still be returned", async () => {
    const host = await promised(await taken(LOG, 3), 2 ** 30);
    expect(await finishHere(host)).toBe("Rookery");
    expect(readdirSync(snapshotDirectory(host.settings)).sort()).toEqual(["acceptedEpoch", "currentEpoch"]);
    expect(await isFenced(host.settings)).toBe(true);
    await giveBackHere(host, "return");
    expect(await finishHere(host)).toBe("ZooKeeper");
    expect([await pathsFor(host), host.engine]).toEqual([["100000001", "100000003", "200000001"], undefined]);
  });
});
