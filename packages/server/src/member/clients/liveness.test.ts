import { CreateFlag } from "@rookery/protocol/client";
import { describe, expect, it, vi } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { ask, rig } from "../../../test/harness.ts";
import { SILENT } from "../../logger.ts";
import type { Bounds } from "../scheduling/bounds.ts";

const TIMEOUT_MS = 4000;
const reads = (count: number) => Array.from({ length: count }, (_, n) => requests.exists(n + 2, "/"));

describe.each(["leader", "follower"])("a lock holder with a long backlog on the %s", (role) => {
  async function start(bounds: Partial<Bounds> = {}) {
    const cluster = await Cluster.start({ ports: { bounds: { waitingMax: 8, ...bounds } } });
    const sid = role === "leader" ? cluster.leader : (cluster.followers[0] as number);
    cluster.member(sid).clientLimits.set({ "address:*": { requestsPerSecond: 20 } });
    const client = await cluster.open(sid, { timeoutMs: TIMEOUT_MS });
    await cluster.ask(client, requests.create(1, "/lock", "", CreateFlag.EPHEMERAL));
    client.send(...reads(500));
    const hasLock = () => cluster.member(cluster.leader).base.tree.ephemeralCount === 1;
    return { cluster, client, hasLock };
  }

  it("a frozen lock holder with a backlog loses the lock within two timeouts and a tick", async () => {
    const { cluster, hasLock } = await start();
    expect(await cluster.until(() => !hasLock())).toBeLessThan(2 * TIMEOUT_MS + 1000);
  });

  it("a lock holder with a backlog keeps the lock and its connection while it pings, and gets every reply in order", async () => {
    const { cluster, client, hasLock } = await start();
    for (let second = 0; second < 26; second++) {
      client.send(requests.ping());
      await cluster.advance(1000);
    }
    const replies = client.take().filter((waitList) => !waitList.startsWith("-2"));
    expect([hasLock(), client.closed, replies]).toEqual([true, "", reads(500).map((_, n) => `${n + 2}: ok`)]);
  });

  it("a lock holder with a backlog is disconnected in time to resume its session if there is no memory to read ahead", async () => {
    const { cluster, client, hasLock } = await start({ allHeldBytesMax: 1000 });
    expect(await cluster.until(() => client.closed !== "")).toBeLessThan(1.5 * TIMEOUT_MS);
    await cluster.advance(TIMEOUT_MS / 2);
    await cluster.open(client.sid, { session: client });
    expect(hasLock()).toBe(true);
  });
});

it("frames that were read ahead from one buffer are dispatched one by one", async () => {
  const { connect, member, runtime } = await rig({}, undefined, { bounds: { waitingMax: 2 } });
  member.clientLimits.set({ "address:*": { requestsPerSecond: 10 } });
  const client = await connect({ timeoutMs: 20_000 });
  client.take();
  client.client.inbox.readAhead(true);
  const frames = Array.from({ length: 50 }, (_, n) => ask.exists(n, "/".padEnd(n + 1, "a")));
  const chunk = Buffer.concat(frames.flatMap((frame) => [Buffer.of(0, 0, 0, frame.length), frame]));
  member.pump.begin(client.client);
  for (let at = 0; at < chunk.length; at += 4 + chunk.readInt32BE(at))
    expect(member.pump.receive(client.client, chunk, at + 4, at + 4 + chunk.readInt32BE(at))).toBe(true);
  member.pump.end(client.client);
  await runtime.advance(5000);
  expect(client.take().map((waitList) => Number.parseInt(waitList, 10))).toEqual(frames.map((_, n) => n));
  expect(member.connections.inboxBytes).toBe(0);
});

it("a follower closes the silent connection of a session that lives on elsewhere", async () => {
  const cluster = await Cluster.start();
  const [first, second] = cluster.followers as [number, number];
  const dead = await cluster.open(first, { timeoutMs: TIMEOUT_MS });
  await cluster.ask(dead, requests.exists(1, "/a", true));
  const moved = await cluster.open(second, { session: dead, timeoutMs: TIMEOUT_MS });
  for (let elapsed = 0; elapsed < 7; elapsed++) {
    moved.send(requests.ping());
    await cluster.advance(1000);
  }
  expect([dead.closed, moved.closed]).toEqual(["destroyed", ""]);
  expect(cluster.member(first).base.tree.watches.summary().total).toBe(0);
});

it("a pause of the server does not count as silence of its clients", async () => {
  const { connect, runtime } = await rig();
  const client = await connect({ timeoutMs: TIMEOUT_MS });
  runtime.stall(10 * TIMEOUT_MS);
  await runtime.advance(1000);
  expect(client.closed).toBe("");
});

it("a request that is never answered closes its connection with an error, although pings are answered", async () => {
  const errors: object[] = [];
  const logger = { ...SILENT, error: (fields: object) => void errors.push(fields) };
  const { connect, send, engine, runtime } = await rig({}, undefined, { logger });
  const client = await connect();
  const idle = await connect();
  engine.hold();
  send(client, ask.create(1, "/a"));
  client.take();
  let seconds = 0;
  for (; client.closed === "" && seconds < 100; seconds++) {
    await runtime.advance(1000);
    for (const one of [client, idle]) send(one, ask.ping());
  }
  expect([seconds, client.take().length, idle.closed]).toEqual([61, 60, ""]);
  expect(errors).toMatchObject([{ code: "REQUEST_STUCK", opcode: 1 }]);
});

it("a read that came without a lease is answered, although another turn runs between the tick and its report", async () => {
  const { connect, send, runtime, member } = await rig();
  const client = await connect({ timeoutMs: 20_000 });
  client.take();
  runtime.stall(2500);
  const isLapsed = vi.spyOn(member.replication.leases, "isLapsed").mockReturnValue(true);
  send(client, ask.exists(1, "/"));
  expect(client.take()).toEqual([]);
  isLapsed.mockRestore();
  // A flush that ends in the same iteration begins such a turn.
  const { events } = member.replication;
  const { onTicked } = events;
  events.onTicked = () => {
    member.base.turn.run(() => {});
    onTicked?.();
  };
  await runtime.advance(10);
  expect(client.take()).toHaveLength(1);
});
