import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { OPCODE, startWorld, type World } from "../../test/world.ts";
import type { Lease } from "../support/lease.ts";
import { LeaderLatch, type LeaderLatchOptions } from "./leader-latch.ts";

const PATH = "/leaders/one";

let world: World;
beforeEach(async () => {
  world = await startWorld();
});
afterEach(() => world[Symbol.asyncDispose]());

async function latch(id: string, options: LeaderLatchOptions = {}): Promise<LeaderLatch> {
  return new LeaderLatch(await world.client(), PATH, { id, ...options });
}

/** The events that a latch emits. */
function listenTo({ events }: LeaderLatch): string[] {
  const told: string[] = [];
  events.on("elected", () => told.push("elected"));
  events.on("deposed", ({ code }) => told.push(`deposed: ${code}`));
  return told;
}

describe("a leader latch", () => {
  it("a leader latch refuses a wait for leadership before start", async () => {
    await expect((await latch("a")).awaitLeadership()).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("a leader latch lets the first participant lead until it is closed, and then the next", async () => {
    const a = await latch("a");
    const b = await latch("b");
    const c = await latch("c");
    for (const each of [a, b, c]) await each.start();
    const first = await a.awaitLeadership();
    expect([a.isLeader, b.isLeader, c.isLeader]).toEqual([true, false, false]);
    expect(a.lease).toBe(first);
    expect(await b.leader()).toMatchObject({ id: "a", isLeader: true, token: first.token });
    expect((await c.participants()).map(({ id }) => id)).toEqual(["a", "b", "c"]);
    await b.close();
    await a.close();
    expect(first.signal.reason).toMatchObject({ code: "CLOSED" });
    const second = await c.awaitLeadership({ timeoutMs: 20_000 });
    expect(second.token > first.token).toBe(true);
    await c.close();
    expect(await a.leader()).toBeUndefined();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch has Curator's layout", async () => {
    await using one = await latch("me");
    await one.start();
    const lease = await one.awaitLeadership();
    expect(lease.path).toMatch(/^\/leaders\/one\/_c_[0-9a-f-]{36}-latch-[0-9]{10}$/);
    expect((await (await world.client()).get(lease.path)).data.toString()).toBe("me");
  });

  it("a leader that closes its latch is deposed before the call returns", async () => {
    const a = await latch("a");
    const told = listenTo(a);
    await a.start();
    await a.awaitLeadership();
    const closed = a.close();
    expect(told).toEqual(["elected", "deposed: CLOSED"]);
    await closed;
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch yields its changes to an iterator, which ends when it is closed", async () => {
    const client = await world.client();
    const one = new LeaderLatch(client, PATH);
    await one.start();
    const seen: (Lease | undefined)[] = [];
    for await (const lease of one.changes()) {
      seen.push(lease);
      if (seen.length === 1) await lease?.release();
      if (seen.length === 3) void one.close();
    }
    expect(seen.map((lease) => lease !== undefined)).toEqual([true, false, true, false]);
    expect(seen[2]?.token).toBeGreaterThan(seen[0]?.token as bigint);
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch ends an iterator when that is aborted, and with the reason when the client is closed", async () => {
    const client = await world.client();
    const one = new LeaderLatch(client, PATH);
    const controller = new AbortController();
    const next = one.changes({ signal: controller.signal }).next();
    controller.abort();
    expect(await next).toEqual({ done: true, value: undefined });
    await one.start();
    const changes = one.changes();
    expect((await changes.next()).value).toBe(one.lease);
    await client.close();
    expect((await changes.next()).value).toBeUndefined();
    await expect(changes.next()).rejects.toMatchObject({ code: "CLOSED" });
    await expect(one.awaitLeadership()).rejects.toMatchObject({ code: "CLOSED" });
    await one.close();
  });

  it("a leader latch keeps leading through a broken connection", async () => {
    const client = await world.client();
    const one = new LeaderLatch(client, PATH);
    await one.start();
    const lease = await one.awaitLeadership();
    await world.server.dropConnections({ session: client.sessionId });
    await expect.poll(() => client.stats.connections).toBe(2);
    expect(one.lease).toBe(lease);
    await one.close();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch queues again at the end when its session has expired", async () => {
    const client = await world.client();
    const one = new LeaderLatch(client, PATH, { id: "one" });
    const other = await latch("other");
    await one.start();
    const lease = await one.awaitLeadership();
    await other.start();
    await world.server.expireSession(client.sessionId);
    const next = await other.awaitLeadership({ timeoutMs: 20_000 });
    expect(next.token > lease.token).toBe(true);
    await expect.poll(async () => (await one.participants()).map(({ id }) => id)).toEqual(["other", "one"]);
    await other.close();
    await one.awaitLeadership({ timeoutMs: 20_000 });
    await one.close();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch steps down when its lease is released, and queues again", async () => {
    const a = await latch("a");
    const b = await latch("b");
    await a.start();
    const lease = await a.awaitLeadership();
    await b.start();
    await lease.release();
    await b.awaitLeadership({ timeoutMs: 20_000 });
    expect(a.isLeader).toBe(false);
    await b.close();
    await a.awaitLeadership({ timeoutMs: 20_000 });
    await a.close();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch leaves no orphan when the reply to its create is lost", async () => {
    const a = await latch("a");
    const b = await latch("b");
    await a.start();
    await a.close();
    void world.server.loseNextReply({ opcode: OPCODE.create });
    await b.start();
    await b.awaitLeadership({ timeoutMs: 20_000 });
    expect(await world.children(PATH)).toHaveLength(1);
    await b.close();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch leaves nothing behind when it is closed while it queues or starts", async () => {
    const a = await latch("a");
    const b = await latch("b");
    const c = await latch("c");
    await a.start();
    await a.awaitLeadership();
    await b.start();
    const waiting = b.awaitLeadership();
    waiting.catch(() => {});
    const starting = c.start();
    starting.catch(() => {});
    await Promise.all([b.close(), c.close()]);
    await expect(waiting).rejects.toMatchObject({ code: "CLOSED" });
    await expect(starting).rejects.toMatchObject({ code: "CLOSED" });
    await expect(c.start()).rejects.toMatchObject({ code: "CLOSED" });
    await expect(b.awaitLeadership({ timeoutMs: 5 })).rejects.toMatchObject({ code: "CLOSED" });
    await a.close();
    await a.close();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch keeps its place when a wait for leadership is given up", async () => {
    const a = await latch("a");
    const b = await latch("b");
    await a.start();
    await b.start();
    await expect(b.awaitLeadership({ timeoutMs: 20 })).rejects.toMatchObject({ code: "TIMEOUT" });
    await expect(b.awaitLeadership({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "ABORTED" });
    await a.close();
    await b.awaitLeadership({ timeoutMs: 20_000 });
    await b.close();
    await world.expectNothingLeft(PATH);
  });

  it("a leader latch notifies its listeners when it fails, and not when it is closed", async () => {
    const client = await world.client();
    const one = new LeaderLatch(client, PATH);
    const two = new LeaderLatch(client, PATH);
    const told: unknown[] = [];
    for (const { events } of [one, two]) events.on("failed", (error) => told.push(error));
    await (await latch("first")).start();
    await one.start();
    await two.start();
    await one.close();
    expect(told).toEqual([]);
    await client.close();
    await expect.poll(() => told).toEqual([expect.objectContaining({ code: "CLOSED" })]);
    await expect(two.awaitLeadership()).rejects.toBe(told[0]);
  });

  it("a leader latch refuses invalid options", async () => {
    const client = await world.client();
    const refused = (act: () => unknown) => expect(act).toThrow(expect.objectContaining({ code: "BAD_ARGUMENTS" }));
    refused(() => new LeaderLatch(client, "x"));
    refused(() => new LeaderLatch(client, PATH, { id: 7 as never }));
  });

  it("a leader latch leaves nothing behind when it is closed while it queues again", async () => {
    const client = await world.client();
    const one = new LeaderLatch(client, PATH);
    await one.start();
    const lease = await one.awaitLeadership();
    // The child keeps the container from being deleted, so that the next create succeeds.
    await client.create(`${PATH}/kept`);
    const create = vi.spyOn(client, "create");
    world.server.pause("replies");
    void lease.release();
    // The next ticket has been requested, and its reply is held back.
    await vi.waitFor(() => expect(create).toHaveBeenCalled());
    const closing = one.close();
    world.server.resume();
    await closing;
    expect(await world.children(PATH)).toEqual(["kept"]);
  });
});

it("the waiting latches of one client keep their order after an expiry", async () => {
  await using leader = await latch("leader");
  await leader.start();
  const zk = await world.client();
  const latches = ["a", "b", "c"].map((id) => new LeaderLatch(zk, PATH, { id }));
  await Promise.all(latches.map((each) => each.start()));
  await world.server.expireSession(zk.sessionId);
  await expect.poll(() => world.children(PATH)).toHaveLength(4);
  expect((await leader.participants()).map(({ id }) => id)).toEqual(["leader", "a", "b", "c"]);
  await Promise.all(latches.map((each) => each.close()));
});
