import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OPCODE, startWorld, untilAborted, type World } from "../../test/world.ts";
import type { LockLease } from "../support/lock-lease.ts";
import { Semaphore, type SemaphoreOptions } from "./semaphore.ts";

const PATH = "/semaphores/one";
const LEASES = `${PATH}/leases`;
const LOCKS = `${PATH}/locks`;

let world: World;
beforeEach(async () => {
  world = await startWorld();
});
afterEach(() => world[Symbol.asyncDispose]());

async function semaphores(count: number, options: SemaphoreOptions): Promise<Semaphore[]> {
  return Promise.all(Array.from({ length: count }, async () => new Semaphore(await world.client(), PATH, options)));
}

/** Resolves when this many requests stand in the queue. */
async function queued(count: number): Promise<void> {
  await expect.poll(async () => (await world.children(LOCKS)).length).toBe(count);
}

describe("a semaphore", () => {
  it("a semaphore has as many holders as its limit, each with its own token", async () => {
    const all = await semaphores(6, { limit: 2 });
    const tokens: bigint[] = [];
    let holders = 0;
    let most = 0;
    const full = new AbortController();
    const act = async (each: Semaphore) =>
      each.withLock(async ({ token }) => {
        tokens.push(token);
        most = Math.max(most, ++holders);
        if (holders === 2) full.abort();
        await untilAborted(full.signal);
        await world.children(LEASES);
        holders--;
      });
    await Promise.all(all.map(act));
    expect(most).toBe(2);
    expect(new Set(tokens).size).toBe(6);
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore has Curator's layout", async () => {
    const [one] = (await semaphores(1, { limit: 1, id: "me" })) as [Semaphore];
    await using lease = await one.acquire();
    expect(lease.path).toMatch(/^\/semaphores\/one\/leases\/_c_[0-9a-f-]{36}-lease-[0-9]{10}$/);
    expect(await one.holders()).toMatchObject([{ id: "me", path: lease.path, token: lease.token }]);
    await queued(0);
  });

  it("a semaphore gives leases in the order in which they were asked for", async () => {
    const all = await semaphores(4, { limit: 1 });
    const first = await (all[0] as Semaphore).acquire();
    const order: number[] = [];
    const waiting: Promise<LockLease>[] = [];
    for (const [at, each] of all.slice(1).entries()) {
      const acquired = each.acquire();
      waiting.push(acquired);
      void acquired.then(() => order.push(at));
      await queued(at + 1);
    }
    await first.release();
    for (const each of waiting) await (await each).release();
    expect(order).toEqual([0, 1, 2]);
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore grants several leases together, or none", async () => {
    const [a, b] = (await semaphores(2, { limit: 3 })) as [Semaphore, Semaphore];
    const held = await a.acquireMany(2);
    expect(held).toHaveLength(2);
    expect(await b.tryAcquireMany(2)).toBeUndefined();
    const waiting = b.acquireMany(2);
    await queued(1);
    // One lease is free, but not for a request that comes later.
    expect(await a.tryAcquire()).toBeUndefined();
    await held[0]?.release();
    const others = await waiting;
    expect(new Set(others.map(({ path }) => path)).size).toBe(2);
    for (const each of [...others, ...held]) await each.release();
    await expect(a.acquireMany(4)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore grants free leases to concurrent tries", async () => {
    const all = await semaphores(4, { limit: 4 });
    const leases = await Promise.all(all.map((each) => each.tryAcquire()));
    expect(leases.every((each) => each !== undefined)).toBe(true);
    expect(await (all[0] as Semaphore).tryAcquire()).toBeUndefined();
    await Promise.all(leases.map((each) => each?.release()));
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it.each([
    ["int32", (count: number) => Buffer.from([0, 0, 0, count])],
    ["text", (count: number) => String(count)],
  ] as const)("a semaphore follows a limit that a znode holds, in the format %s", async (format, write) => {
    const client = await world.client();
    await client.create("/limit", write(1));
    const [a, b] = (await semaphores(2, { limit: { path: "/limit", format } })) as [Semaphore, Semaphore];
    const first = await a.acquire();
    const waiting = b.acquire();
    await queued(1);
    await client.set("/limit", write(2));
    const second = await waiting;
    await client.set("/limit", write(1));
    await first.release();
    expect(second.signal.aborted).toBe(false);
    expect(await a.tryAcquire()).toBeUndefined();
    await second.release();
    await (await a.acquire()).release();
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore reports a limit znode that is missing or holds no count", async () => {
    const [a] = (await semaphores(1, { limit: { path: "/limit" } })) as [Semaphore];
    await expect(a.acquire()).rejects.toMatchObject({ code: "NO_NODE" });
    await (await world.client()).create("/limit", "many");
    await (await world.client()).set("/limit", "a lot");
    await expect(a.acquire()).rejects.toMatchObject({ code: "BAD_ARGUMENTS", path: "/limit" });
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore leaves nothing behind when waiting is given up, in the queue or at its head", async () => {
    const [a, b, c] = (await semaphores(3, { limit: 1 })) as [Semaphore, Semaphore, Semaphore];
    const lease = await a.acquire();
    const ofHead = new AbortController();
    const ofSecond = new AbortController();
    const head = b.acquire(ofHead);
    head.catch(() => {});
    await queued(1);
    const second = c.acquire(ofSecond);
    second.catch(() => {});
    await queued(2);
    ofSecond.abort();
    await expect(second).rejects.toMatchObject({ code: "ABORTED" });
    ofHead.abort();
    await expect(head).rejects.toMatchObject({ code: "ABORTED" });
    await lease.release();
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore leaves no orphan when the replies to its creates are lost", async () => {
    const [a, b] = (await semaphores(2, { limit: 1 })) as [Semaphore, Semaphore];
    await (await a.acquire()).release();
    const lost = world.server.loseNextReply({ opcode: OPCODE.create });
    const waiting = a.acquire();
    await lost;
    void world.server.loseNextReply({ opcode: OPCODE.create });
    const lease = await waiting;
    expect(lease.signal.aborted).toBe(false);
    expect(await world.children(LEASES)).toHaveLength(1);
    await lease.release();
    await (await b.acquire({ timeoutMs: 20_000 })).release();
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore keeps a lease when the connection breaks, and gives it to another when the session expires", async () => {
    const client = await world.client();
    const [b] = (await semaphores(1, { limit: 1 })) as [Semaphore];
    const lease = await new Semaphore(client, PATH, { limit: 1 }).acquire();
    const waiting = b.acquire();
    await queued(1);
    await world.server.dropConnections({ session: client.sessionId });
    await expect.poll(() => client.stats.connections).toBe(2);
    expect(lease.signal.aborted).toBe(false);
    await world.server.expireSession(client.sessionId);
    await untilAborted(lease.signal);
    const next = await waiting;
    expect(next.token > lease.token).toBe(true);
    await next.release();
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a wait for a semaphore survives broken connections and expired sessions", async () => {
    const [a] = (await semaphores(1, { limit: 1 })) as [Semaphore];
    const client = await world.client();
    const lease = await a.acquire();
    const waiting = new Semaphore(client, PATH, { limit: 1 }).acquire();
    await queued(1);
    await world.server.dropConnections({ session: client.sessionId });
    await expect.poll(() => client.stats.connections).toBe(2);
    await world.server.expireSession(client.sessionId);
    await expect.poll(() => client.stats.sessions).toBe(2);
    await lease.release();
    await (await waiting).release();
    await world.expectNothingLeft(LEASES, LOCKS);
  });

  it("a semaphore refuses invalid options", async () => {
    const client = await world.client();
    for (const limit of [0, 1.5, -1, undefined, { path: "x" }, { path: "/x", format: "hex" }])
      expect(() => new Semaphore(client, PATH, { limit: limit as never })).toThrow(
        expect.objectContaining({ code: "BAD_ARGUMENTS" }),
      );
  });
});

describe("a semaphore's try", () => {
  it("a semaphore's try gives up behind a request for more leases than are free", async () => {
    const [one, other] = (await semaphores(2, { limit: 2 })) as [Semaphore, Semaphore];
    await using _ = await other.acquire();
    const stop = new AbortController();
    const waiting = one.acquireMany(2, stop).catch(() => {});
    expect(await one.tryAcquire()).toBeUndefined();
    stop.abort();
    await waiting;
  });

  it("a semaphore's try gives up behind a request that is stuck although leases are free", {
    timeout: 60_000,
  }, async () => {
    const zk = await world.client();
    await zk.create(`${LOCKS}/lock-`, "", { mode: "ephemeral", sequential: true, protect: true, parents: true });
    expect(await new Semaphore(zk, PATH, { limit: 2 }).tryAcquire()).toBeUndefined();
    await queued(1);
  });

  it("a semaphore's try succeeds for as many concurrent callers as there are leases", async () => {
    const [one] = (await semaphores(1, { limit: 5 })) as [Semaphore];
    const leases = await Promise.all(Array.from({ length: 7 }, () => one.tryAcquire()));
    expect(leases.map((lease) => lease !== undefined)).toEqual([true, true, true, true, true, false, false]);
  });
});
