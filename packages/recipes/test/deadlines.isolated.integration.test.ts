/** `timeoutMs` is a contract of every recipe: nothing is granted after it, and only a write in flight outlasts it. */
import { type Client, isCoordinationError } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { times } from "./lock-liveness.ts";
import { inVirtualTime } from "./virtual-world.ts";

const { Barrier, DoubleBarrier, LeaderLatch, LeaderSelector, Locks, MultiLock, Mutex, Queue, Semaphore } = recipes;
const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const ROUND_TRIP_MS = 100;
const text = { codec: recipes.textCodec };
const noop = async () => {};
const instance = recipes.serviceInstance({ name: "mail", id: "1", address: "a" });

type Call = (options: recipes.WaitOptions) => Promise<unknown>;
/** Prepares a call. `rival` is another session. */
type Prepare = (zk: Client, path: string, rival: Client) => Call | Promise<Call>;

/** Calls `method` of the object that `make` resolves with. */
function call<T>(
  make: (zk: Client, path: string, rival: Client) => T | Promise<T>,
  method: keyof T,
  ...args: unknown[]
): Prepare {
  return async (...given) => {
    const recipe = await make(...given);
    return (options) => (recipe[method] as (...all: unknown[]) => Promise<unknown>)(...args, options);
  };
}

async function after<T>(recipe: T, use: (recipe: T) => Promise<unknown>): Promise<T> {
  await use(recipe);
  return recipe;
}

const LOCKS: Record<string, (zk: Client, path: string) => recipes.Lock> = {
  mutex: (zk, path) => new Mutex(zk, path),
  "write lock": (zk, path) => new recipes.ReadWriteLock(zk, path).write,
  semaphore: (zk, path) => new Semaphore(zk, path, { limit: 1 }),
  MultiLock: (zk, path) => new MultiLock([new Mutex(zk, `${path}/a`), new Mutex(zk, `${path}/b`)]),
};

const leading = (zk: Client, path: string) =>
  after(new LeaderLatch(zk, path), (latch) => latch.start().then(() => latch.awaitLeadership()));
const registered = (zk: Client, path: string) =>
  after(new recipes.ServiceDiscovery(zk, path), (each) => each.register(instance));
const member = (zk: Client, path: string) => new recipes.GroupMember(zk, path, "a");
const config = (zk: Client, path: string) =>
  new recipes.Config(zk, path, { schema: { a: recipes.setting.number({ default: 1 }) } });
const partitioner = (zk: Client, path: string) => new recipes.SetPartitioner(zk, path, ["a"], { settleMs: 1 });
const jobs = (zk: Client, path: string) =>
  after(new recipes.JobQueue(zk, path, text), (queue) => queue.add("a", { jobId: "a" }));

const CALLS: Record<string, Prepare> = {
  ...Object.fromEntries(
    Object.entries(LOCKS).flatMap(([name, lock]) => [
      [`tryAcquire of a ${name}`, call(lock, "tryAcquire")],
      [`acquire of a ${name}`, call(lock, "acquire")],
      [
        `acquire of a held ${name}`,
        call((zk, path, rival) => after(lock(zk, path), () => lock(rival, path).acquire()), "acquire"),
      ],
    ]),
  ),
  "withLock of a held key": call(
    (zk, path, rival) => after(new Locks(zk, path), () => new Mutex(rival, `${path}/a`).acquire()),
    "withLock",
    "a",
    noop,
  ),
  downgrade: call((zk, path) => new recipes.ReadWriteLock(zk, path).write.acquire(), "downgrade"),
  release: call((zk, path) => new Mutex(zk, path).acquire(), "release"),
  "start of a latch": call((zk, path) => new LeaderLatch(zk, path), "start"),
  "a second start of a latch": call(
    (zk, path) => after(new LeaderLatch(zk, path), async (latch) => void latch.start()),
    "start",
  ),
  awaitLeadership: call(
    (zk, path, rival) => after(new LeaderLatch(zk, path), (latch) => leading(rival, path).then(() => latch.start())),
    "awaitLeadership",
  ),
  proclaim: call(leading, "proclaim", "a"),
  "close of a latch": call(leading, "close"),
  "run of a selector": call((zk, path) => new LeaderSelector(zk, path, noop), "run"),
  "set of a barrier": call((zk, path) => new Barrier(zk, path), "set"),
  enter: call((zk, path) => new DoubleBarrier(zk, path, 1), "enter"),
  leave: call((zk, path) => after(new DoubleBarrier(zk, path, 1), (each) => each.enter()), "leave"),
  "take of an empty queue": call((zk, path) => new Queue(zk, path), "take"),
  "next of an IdGenerator": call((zk, path) => new recipes.IdGenerator(zk, path), "next"),
  "ready of a member": call(member, "ready"),
  "close of a member": call((zk, path) => after(member(zk, path), (each) => each.ready()), "close"),
  "participants of a party": call(
    (zk, path) => after(new recipes.Party(zk, path), (each) => each.join()),
    "participants",
  ),
  "ready of a cache": call((zk, path) => new recipes.TreeCache(zk, path), "ready"),
  register: call((zk, path) => new recipes.ServiceDiscovery(zk, path), "register", instance),
  query: call(registered, "query", "mail"),
  "close of a discovery": call(
    (zk, path) => after(new recipes.ServiceDiscovery(zk, path), (each) => each.cache("mail").ready()),
    "close",
  ),
  "acquired of a partitioner": call(partitioner, "acquired"),
  "close of a partitioner": call((zk, path) => after(partitioner(zk, path), (each) => each.acquired()), "close"),
  "update of a Config": call(config, "update", "a", () => 2),
  append: call((zk, path) => new recipes.Log(zk, path, text), "append", "a"),
};

/** These must not be repeated, so their callers need the outcome. */
const WRITES: Record<string, Prepare> = {
  offer: call((zk, path) => new Queue(zk, path), "offer", "a"),
  "add of a job": call(jobs, "add", "b"),
  "remove of a job": call(jobs, "remove", "a"),
  increment: call((zk, path) => new recipes.Counter(zk, path), "increment"),
  "an update under its lock": call(
    (zk, path) => new recipes.AtomicValue(zk, path, { ...text, optimisticTries: 0 }),
    "update",
    () => "a",
  ),
  "set of a SharedCount": call((zk, path) => new recipes.SharedCount(zk, path).start(), "set", 1),
  "begin of a transaction": call((zk, path) => new recipes.TransactionCoordinator(zk, path), "begin", ["a"]),
};

const onlyTimeout = (error: unknown) => (isCoordinationError(error, "TIMEOUT") ? "TIMEOUT" : Promise.reject(error));

describe("a timeout that ends in any round trip of a call", () => {
  it.each(Object.entries(CALLS))("%s does not wait beyond it", (_, prepare) =>
    inVirtualTime(SEED, async ({ client }) => {
      const [zk, rival] = await Promise.all([client(ROUND_TRIP_MS, 0), client(1)]);
      let result: unknown = "TIMEOUT";
      for (let trips = 0.3; result === "TIMEOUT" && trips < 16; trips++) {
        const act = await prepare(zk, `/${trips}`, rival);
        const startMs = performance.now();
        const timeoutMs = Math.round(trips * ROUND_TRIP_MS);
        result = await act({ timeoutMs }).catch(onlyTimeout);
        expect(performance.now() - startMs).toBeLessThan(timeoutMs + 0.001);
      }
    }),
  );

  it.each(Object.entries(WRITES))("%s waits only for a write that it has sent in time", (_, prepare) =>
    inVirtualTime(SEED, async ({ client }) => {
      const [zk, rival] = await Promise.all([client(ROUND_TRIP_MS, 0), client(1)]);
      let result: unknown = "TIMEOUT";
      for (let trips = 0.3; result === "TIMEOUT"; trips++) {
        const act = await prepare(zk, `/${trips}`, rival);
        const startMs = performance.now();
        const timeoutMs = Math.round(trips * ROUND_TRIP_MS);
        result = await act({ timeoutMs }).catch(onlyTimeout);
        expect(performance.now() - startMs).toBeLessThan(timeoutMs + ROUND_TRIP_MS);
      }
    }),
  );

  // kills mutation: write-grace
  it("of a backlog of offers, exactly those that succeed are applied", () =>
    inVirtualTime(SEED, async ({ client }) => {
      const queue = await after(new Queue(await client(ROUND_TRIP_MS, 0), "/q", text), (each) => each.offer("first"));
      const tooLargeToShare = "item".repeat(5000);
      const offers = [0, 1.5, 1.5].map((trips) => queue.offer(tooLargeToShare, { timeoutMs: trips * ROUND_TRIP_MS }));
      const results = await Promise.allSettled(offers);
      expect(results.map(({ status }) => status)).toEqual(["fulfilled", "fulfilled", "rejected"]);
      expect(await queue.size()).toBe(3);
    }));

  it("take waits only for a removal that it has sent in time, and loses no item", () =>
    inVirtualTime(SEED, async ({ client }) => {
      const zk = await client(ROUND_TRIP_MS, 0);
      const results = new Set<string>();
      for (let trips = 0.3; trips < 8; trips++) {
        const queue = await after(new Queue(zk, `/${trips}`, text), (each) => each.offer("item"));
        const startMs = performance.now();
        const timeoutMs = Math.round(trips * ROUND_TRIP_MS);
        const result = await queue.take({ timeoutMs }).catch(onlyTimeout);
        expect(performance.now() - startMs).toBeLessThan(timeoutMs + (result === "item" ? ROUND_TRIP_MS : 0.001));
        expect(await queue.size()).toBe(result === "item" ? 0 : 1);
        results.add(result);
      }
      expect([...results]).toEqual(["TIMEOUT", "item"]);
    }));
});

/** Each blocks a call, and resolves with it and with the function that unblocks it. `work` must not begin. */
type Blocked = (zk: Client, rival: Client, work: () => Promise<void>) => Promise<[Call, () => Promise<unknown>]>;

const BLOCKED: Record<string, Blocked> = {
  ...Object.fromEntries(
    Object.entries(LOCKS).map(([name, lock]): [string, Blocked] => [
      `a ${name}`,
      async (zk, rival) => {
        const lease = await lock(rival, "/a").acquire();
        return [(options) => lock(zk, "/a").acquire(options), () => lease.release()];
      },
    ]),
  ),
  async "a latch"(zk, rival) {
    const leader = await leading(rival, "/a");
    const latch = await after(new LeaderLatch(zk, "/a"), (each) => each.start());
    return [(options) => latch.awaitLeadership(options).finally(() => latch.close()), () => leader.close()];
  },
  async "a selector"(zk, rival, work) {
    const lease = await new Mutex(rival, "/a").acquire();
    return [(options) => new LeaderSelector(zk, "/a", work).run(options), () => lease.release()];
  },
  async "a barrier"(zk, rival) {
    const barrier = await after(new Barrier(rival, "/a"), (each) => each.set());
    return [(options) => new Barrier(zk, "/a").wait(options), () => barrier.remove()];
  },
  "a double barrier": async (zk, rival) => [
    (options) => new DoubleBarrier(zk, "/a", 2).enter(options),
    () => new DoubleBarrier(rival, "/a", 2).enter(),
  ],
  async "a share"(zk) {
    const each = new recipes.SetPartitioner(zk, "/a", ["a"], { settleMs: 200 });
    return [(options) => each.acquired(options).finally(() => each.close()), noop];
  },
  "an item": async (zk, rival) => [
    (options) => new Queue(zk, "/a").take(options),
    () => new Queue(rival, "/a").offer("a"),
  ],
};

// kills mutation: deadline-by-clock
// kills mutation: late-lease
describe("a busy process, in which a reply overtakes an overdue timer", () => {
  it.each(Object.entries(BLOCKED))("%s is not granted after the timeout, and nothing is left", (_, blocked) =>
    inVirtualTime(SEED, async ({ client, sleep, block }) => {
      const [zk, rival] = await Promise.all([client(1), client(1)]);
      const work = vi.fn(noop);
      const [act, unblock] = await blocked(zk, rival, work);
      const result = act({ timeoutMs: 1000 }).catch(onlyTimeout);
      await sleep(100);
      block(1000);
      await unblock();
      expect(await result).toBe("TIMEOUT");
      expect(work).not.toHaveBeenCalled();
      await sleep(100);
      expect(await zk.getEphemerals()).toEqual([]);
    }),
  );

  // kills mutation: work-in-time
  it("of readers that are granted together, none begins its work after the timeout", () =>
    inVirtualTime(SEED, async ({ client, sleep, block }) => {
      const lock = new recipes.ReadWriteLock(await client(1, 0), "/a");
      const writer = await lock.write.acquire();
      const results = times(3, () => lock.read.withLock(() => block(1000), { timeoutMs: 1000 }).catch(onlyTimeout));
      await sleep(100);
      await writer.release();
      expect(await Promise.all(results)).toEqual([undefined, "TIMEOUT", "TIMEOUT"]);
      await lock.write.acquire({ timeoutMs: 100 });
    }));

  it("a call that has nothing to wait for succeeds with a timeout of 0", () =>
    inVirtualTime(SEED, async ({ client, block }) => {
      const zk = await client(1);
      const latch = await leading(zk, "/b");
      const [lease] = await Promise.all([latch.awaitLeadership({ timeoutMs: 0 }), block(5)]);
      expect(lease).toBe(latch.lease);
    }));
});

it("a lease that is lost before the work begins is replaced in the time that is left", () =>
  inVirtualTime(SEED, async ({ client }) => {
    const [zk, rival] = await Promise.all([client(ROUND_TRIP_MS, 0), client(1)]);
    class Losing extends Mutex {
      override async acquire(options?: recipes.WaitOptions) {
        const lease = await super.acquire(options);
        await Promise.all([new Mutex(rival, "/a").acquire(), lease.release()]);
        return lease;
      }
    }
    const startMs = performance.now();
    await expect(new Losing(zk, "/a").withLock(noop, { timeoutMs: 1000 })).rejects.toMatchObject({ code: "TIMEOUT" });
    // The time that is left is rounded up.
    expect(performance.now() - startMs).toBeLessThan(1001);
  }));

it("a timeout names the holder that a distant server has reported before the deadline", () =>
  inVirtualTime(SEED, async ({ client }) => {
    const [zk, rival] = await Promise.all([client(ROUND_TRIP_MS, 0), client(1)]);
    await new Mutex(rival, "/a", { id: "worker 7" }).acquire();
    await expect(new Mutex(zk, "/a").acquire({ timeoutMs: 1000 })).rejects.toThrow('it is held by "worker 7"');
  }));
