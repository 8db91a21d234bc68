/** Many callers of one lock in one session, and other znodes below a lock. */
import type { Client } from "@rookery/client";
import { describe, expect, it } from "vitest";
import { worldOfTest } from "../../test/world.ts";
import { LeaderLatch } from "../leaders/leader-latch.ts";
import { Deferred } from "../support/deferred.ts";
import { Mutex } from "./mutex.ts";
import { ReadWriteLock } from "./read-write-lock.ts";
import { Semaphore } from "./semaphore.ts";

type WithLock = (act: () => unknown) => Promise<unknown>;

const LOCKS: Record<string, (zk: Client, path: string) => { withLock: WithLock }> = {
  "a mutex": (zk, path) => new Mutex(zk, path),
  "a write lock": (zk, path) => new ReadWriteLock(zk, path).write,
  "a read lock": (zk, path) => new ReadWriteLock(zk, path).read,
  "a semaphore of 3": (zk, path) => new Semaphore(zk, path, { limit: 3 }),
  "a semaphore of 1000": (zk, path) => new Semaphore(zk, path, { limit: 1000 }),
};

function times<T>(count: number, act: (at: number) => T): T[] {
  return Array.from({ length: count }, (_, at) => act(at));
}

/** The bytes received for each call with 160 callers, as a multiple of those with 20. Quadratic cost gives about 5. */
async function costRatio(clients: readonly Client[], run: (path: string, count: number) => Promise<unknown>) {
  const received = () => clients.reduce((sum, { stats }) => sum + stats.bytesReceived, 0);
  const cost = async (count: number) => {
    const before = received();
    await run(`/l${count}`, count);
    return (received() - before) / count;
  };
  return (await cost(160)) / (await cost(20));
}

describe("the cost of a call does not grow with the number of callers", () => {
  it.each(Object.entries(LOCKS))(
    "the cost per call is constant for callers of %s, each with its own object, in two sessions",
    async (_, lock) => {
      const { client } = await worldOfTest();
      const clients = [await client(), await client()];
      const run = (path: string, count: number) =>
        Promise.all(times(count, (at) => lock(clients[at % 2] as Client, path).withLock(() => {})));
      expect(await costRatio(clients, run)).toBeLessThan(1.5);
    },
  );

  it.each(["a mutex", "a write lock"])(
    "the cost per call is constant for callers of %s, when each is followed by another",
    async (name) => {
      const zk = await (await worldOfTest()).client();
      const run = (path: string, count: number) => {
        const call = async () => void (await LOCKS[name]?.(zk, path).withLock(() => {}));
        return Promise.all(times(count, () => call().then(call)));
      };
      expect(await costRatio([zk], run)).toBeLessThan(1.5);
    },
  );

  // kills mutation: roster-follows
  it("the cost per call is constant for callers of a write lock, when each is followed by another, in two sessions", async () => {
    const { client, expectNothingLeft } = await worldOfTest();
    const clients = [await client(), await client()];
    const run = async (path: string, count: number) => {
      const call = (at: number) => new ReadWriteLock(clients[at % 2] as Client, path).write.withLock(() => {});
      const first = await new ReadWriteLock(await client(), path).write.acquire();
      const calls: Promise<void>[] = [];
      // The sessions take turns in the queue.
      for (let at = 0; at < count; at++) {
        calls.push(call(at).then(() => call(at)));
        await clients[at % 2]?.sync("/");
      }
      await first.release();
      await Promise.all(calls);
      await expectNothingLeft(path);
    };
    expect(await costRatio(clients, run)).toBeLessThan(1.5);
  });

  it.each([1, 2])(
    "the cost per call is constant for readers that arrive one by one and stay (sessions: %i)",
    async (sessions) => {
      const { client } = await worldOfTest();
      const clients = await Promise.all(times(sessions, () => client()));
      const run = async (path: string, count: number) => {
        for (let at = 0; at < count; at++)
          await new ReadWriteLock(clients[at % sessions] as Client, path).read.acquire();
      };
      expect(await costRatio(clients, run)).toBeLessThan(1.5);
    },
  );

  it("the cost per call is constant for callers that time out", async () => {
    const { client, children } = await worldOfTest();
    const zk = await client();
    const holder = await client();
    const run = async (path: string, count: number) => {
      await new Mutex(holder, path).acquire();
      // Calls that time out together, once all are in the queue.
      const stop = new AbortController();
      const waiting = times(count, () => new Mutex(zk, path).acquire(stop).catch(() => {}));
      await expect.poll(() => children(path)).toHaveLength(count + 1);
      await using latch = new LeaderLatch(zk, path);
      await latch.start();
      const late = () => expect(latch.awaitLeadership({ timeoutMs: 1 })).rejects.toMatchObject({ code: "TIMEOUT" });
      await Promise.all(times(count, late));
      stop.abort();
      await Promise.all(waiting);
    };
    expect(await costRatio([zk], run)).toBeLessThan(1.5);
  });
});

describe("in a long queue", () => {
  it("the callers of several sessions hold one at a time, in the order of their znodes, while some give up", async () => {
    const { client, children, expectNothingLeft } = await worldOfTest();
    const clients = [await client(), await client(), await client()];
    const first = await new Mutex(await client(), "/l").acquire();
    const stop = new AbortController();
    const held: number[] = [];
    let holders = 0;
    const calls = times(90, (at) => {
      const zk = clients[at % 3] as Client;
      const act = async ({ path }: { path: string }) => {
        expect(++holders).toBe(1);
        held.push(Number(path.slice(-10)));
        await zk.exists("/");
        holders--;
      };
      const call = new Mutex(zk, "/l").withLock(act, at % 5 === 0 ? stop : {});
      return at % 5 === 0 ? expect(call).rejects.toMatchObject({ code: "ABORTED" }) : call;
    });
    await expect.poll(() => children("/l")).toHaveLength(91);
    stop.abort();
    await expect.poll(() => children("/l")).toHaveLength(73);
    expect(held).toEqual([]);
    await first.release();
    await Promise.all(calls);
    expect(held).toEqual(held.toSorted((a, b) => a - b));
    expect(held).toHaveLength(72);
    await expectNothingLeft("/l");
  });

  it("readers, writers and downgrades of three sessions exclude each other while connections break", async () => {
    const { server, client, expectNothingLeft } = await worldOfTest();
    const clients = await Promise.all(times(3, () => client({ sessionTimeoutMs: 40_000 })));
    let readers = 0;
    let writers = 0;
    let turns = 0;
    const work = async (zk: Client) => {
      if (++turns % 50 === 0) await server.dropConnections({ session: zk.sessionId });
      for (let trip = 0; trip < 3; trip++) await zk.exists("/").catch(() => {});
    };
    const call = async (zk: Client, kind: number) => {
      const lock = new ReadWriteLock(zk, "/l");
      const writer = kind < 3 ? undefined : await lock.write.acquire();
      if (writer !== undefined) {
        expect([readers, writers++]).toEqual([0, 0]);
        await work(zk);
        writers--;
        if (kind < 6) return writer.release();
      }
      const reader = await (writer?.downgrade() ?? lock.read.acquire());
      readers++;
      expect(writers).toBe(0);
      await work(zk);
      readers--;
      await reader.release();
    };
    const caller = async (at: number) => {
      for (const kind of [at % 7, (at * 3) % 7]) await call(clients[at % 3] as Client, kind);
    };
    await Promise.all(times(75, caller));
    await expectNothingLeft("/l");
  });

  // kills mutation: roster-downgrade
  it("a writer waits for the reader that Curator's downgrade leaves, which has a name of its own", async () => {
    const { client, children } = await worldOfTest();
    const zk = await client();
    const curator = await client();
    const writer = await new ReadWriteLock(curator, "/l").write.acquire();
    const lock = new ReadWriteLock(zk, "/l");
    const stop = new AbortController();
    const quitter = lock.write.acquire(stop).catch(() => {});
    await expect.poll(() => children("/l")).toHaveLength(2);
    let turns = 0;
    const calls = times(30, () => lock.write.withLock(() => turns++));
    await expect.poll(() => children("/l")).toHaveLength(32);
    const settle = async () => {
      for (let trip = 0; trip < 10; trip++) await zk.sync("/");
    };
    await settle();
    // Its successor lists the long queue.
    stop.abort();
    await quitter;
    await settle();
    const reader = await curator.create(`/l/__READ__${writer.path.slice(-10)}`, "", { mode: "ephemeral" });
    await writer.release();
    await settle();
    expect(turns).toBe(0);
    await curator.delete(reader.path);
    await Promise.all(calls);
  });

  it.each(["its own", "another"])(
    "a writer waits for the reader that a downgrade in %s session leaves",
    async (whose) => {
      const { client, children } = await worldOfTest();
      const zk = await client();
      const writer = await new ReadWriteLock(whose === "another" ? await client() : zk, "/l").write.acquire();
      const lock = new ReadWriteLock(zk, "/l");
      const stop = new AbortController();
      // When it gives up, its successor reads the queue again.
      const quitter = lock.write.acquire(stop).catch(() => {});
      let turns = 0;
      const calls = times(30, () => lock.write.withLock(() => turns++));
      await expect.poll(() => children("/l")).toHaveLength(32);
      stop.abort();
      await quitter;
      // So does a change of the holder's data.
      await zk.set(writer.path, "woken");
      const settle = () => expect.poll(() => zk.sync("/").then(() => zk.stats.inFlight)).toBe(0);
      await settle();
      const reader = await writer.downgrade();
      for (let trip = 0; trip < 10; trip++) await zk.sync("/");
      expect(turns).toBe(0);
      await reader.release();
      await Promise.all(calls);
    },
  );

  it("a caller whose znode was deleted does not get the lock with it", async () => {
    const { client, children } = await worldOfTest();
    const zk = await client();
    const admin = await client();
    const mutex = new Mutex(zk, "/l");
    const done = new Deferred<void>();
    const paths: string[] = [];
    const calls = times(30, () => mutex.withLock(({ path }) => done.promise.then(() => paths.push(path))));
    await expect.poll(() => children("/l")).toHaveLength(30);
    const deleted = (await mutex.contenders())[1]?.path as string;
    await admin.delete(deleted);
    done.resolve();
    await Promise.all(calls);
    expect(paths).not.toContain(deleted);
  });
});

it("a lock below a lock's path neither blocks it nor counts as a contender", async () => {
  const { client } = await worldOfTest();
  const zk = await client();
  const all = new Mutex(zk, "/invoices");
  await zk.ensurePath("/invoices/lock-0000000000");
  await using _ = await new Mutex(zk, "/invoices/INV-0000000001").acquire();
  await using lease = await all.tryAcquire();
  expect((await all.contenders()).map(({ path }) => path)).toEqual([lease?.path]);
  await zk.ensurePath(`/invoices/INV-${lease?.path.slice(-10)}`);
  expect(await new Mutex(await client(), "/invoices").tryAcquire()).toBeUndefined();
});
