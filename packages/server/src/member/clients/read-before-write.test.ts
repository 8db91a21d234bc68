import { OpCode } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, requests } from "../../../test/cluster.ts";
import { frame } from "../../../test/harness.ts";
import { op } from "../../../test/keeper-client.ts";

const NAMES = Array.from({ length: 640 }, (_, n) => `${n}`).sort();
const LIST = requests.children(2, "/p");
const COUNT = frame(2, OpCode.getAllChildrenNumber, (out) => out.string("/p"));
const LISTED = `2: ${NAMES.join(" ")}`;

/** A follower that has many children of /p in its store alone, and reads 16 of them a turn. */
async function start() {
  const cluster = await Cluster.start({
    options: { reconfigEnabled: true, skipAcl: true },
    ports: { bounds: { step: 1 } },
  });
  const [sid = 0] = cluster.followers;
  const creates = ["/p", ...NAMES.map((name) => `/p/${name}`)].map((path) => ({ type: "create", path }) as const);
  await cluster.ask(await cluster.open(sid), requests.multi(1, ...creates));
  await cluster.stop(sid);
  await cluster.restart(sid);
  await cluster.untilAllServe();
  return { cluster, sid, client: await cluster.open(sid), other: await cluster.open(sid) };
}

/** Calls back in each turn until the client has the answer to its request 2. */
async function meanwhile(cluster: Cluster, client: ClusterClient, each: (turn: number) => void): Promise<void> {
  const turn = (number: number) => {
    if (client.zxids.has(2) || client.closed !== "" || number > 1000) return;
    each(number);
    cluster.runtime.defer(() => turn(number + 1));
  };
  turn(0);
  await cluster.settle();
}

describe("a long read with a write of its client behind it", () => {
  it("a long read with a write behind it does not delay the writes of other clients", async () => {
    const { cluster, client, other } = await start();
    client.send(LIST, requests.create(3, "/p/new"));
    other.send(requests.create(1, "/other"));
    await cluster.settle();
    expect(client.take()).toEqual([LISTED, "3: /p/new"]);
    expect(client.zxids.get(2)).toBe(other.zxids.get(1));
  });

  // kills mutation: write-awaits-count
  it("a count between a sync and a write does not delay the writes of other clients", async () => {
    const { cluster, client, other } = await start();
    client.send(requests.sync(1), COUNT, requests.create(3, "/p/new"));
    other.send(requests.create(1, "/other"));
    await cluster.settle();
    expect(client.take()).toEqual(["1: ok", "2: ok", "3: /p/new"]);
    expect(client.zxids.get(2)).toBe(other.zxids.get(1));
  });

  it.each([
    ["a list behind a write", requests.set(1, "/p", ""), LIST, LISTED],
    ["a list behind a sync", requests.sync(1), LIST, LISTED],
    ["a count", requests.sync(1), COUNT, "2: ok"],
    ["a multiRead", requests.sync(1), frame(2, ...op.multiRead(op.names("/p"))), "2: ok"],
  ])(
    "a long read still yields to other readers when the write behind it is committed: %s",
    async (_, first, read, answer) => {
      const { cluster, client, other } = await start();
      client.send(first, read, requests.create(3, "/p/new"));
      let answered = 0;
      await meanwhile(cluster, client, () => {
        other.send(requests.exists(1, "/p"));
        answered += other.take().length;
      });
      expect(answered).toBeGreaterThanOrEqual(NAMES.length / 16);
      expect(client.take()).toEqual(["1: ok", answer, "3: /p/new"]);
    },
  );

  it("a long read with a write behind it goes before the long reads of others", async () => {
    const { cluster, client, other } = await start();
    other.send(LIST);
    client.send(requests.sync(1), LIST, requests.create(3, "/p/new"));
    await cluster.settle();
    expect([client.take()[1], ...other.take()]).toEqual([LISTED, `${LISTED} new`]);
  });

  it("a long read stops delaying the write behind it once its client has disconnected", async () => {
    const { cluster, client, other } = await start();
    client.send(requests.sync(1), LIST, requests.create(3, "/p/new"));
    await meanwhile(cluster, client, (turn) => turn === 30 && client.disconnect());
    expect(client.take()).toEqual(["1: ok"]);
    expect(await cluster.ask(other, requests.exists(1, "/p/new"))).toEqual(["1: ok"]);
  });

  it("a long read is answered before its client's reconfig", async () => {
    const { cluster, client, sid } = await start();
    const change = requests.reconfig(3, { joining: "server.4=10.0.0.4:2888:3888:observer;2181" });
    const lines = await cluster.ask(client, requests.sync(1), LIST, change);
    expect(cluster.failure(sid)).toBeUndefined();
    expect(lines).toEqual(["1: ok", LISTED, expect.stringContaining("server.4")]);
  });
});
