/** A recipe's answer shows every earlier write: that of another client, and that of a call which was not awaited. */
import { setImmediate as nextIteration } from "node:timers/promises";
import { type Client, connect } from "@rookery/client";
import { startTestGate } from "@rookery/server/testing";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { usesOf } from "./uses.ts";
import { startWorld, type World } from "./world.ts";

let world: World;
let writer: Client;
let paths = 0;
beforeAll(async () => {
  world = await startWorld();
  writer = await world.client();
});
afterAll(() => world[Symbol.asyncDispose]());

interface Row<Recipe> {
  open(zk: Client, path: string): Recipe;
  write(recipe: Recipe): Promise<unknown>;
  /** Each resolves with whether its answer shows the write. */
  readonly asks: Record<string, (recipe: Recipe) => Promise<boolean>>;
  /** False if the write is complete only when its promise resolves, as a registration is. */
  readonly isOrdered?: boolean;
}

const row = <Recipe>(given: Row<Recipe>) => given as Row<unknown>;
const text = { codec: recipes.textCodec };
const schema = { size: recipes.setting.number({ default: 0 }) };
const instance = recipes.serviceInstance({ name: "mail", id: "1", address: "a" });

const QUEUE_ASKS: Row<recipes.BaseQueue<string>>["asks"] = {
  size: async (queue) => (await queue.size()) === 1,
  counts: async (queue) => (await queue.counts()).waiting === 1,
  peek: async (queue) => (await queue.peek()) === "a",
  poll: async (queue) => (await queue.poll()) === "a",
};

const ROWS: Record<string, Row<unknown>> = {
  AtomicValue: row({
    open: (zk, path) => new recipes.AtomicValue(zk, path, text),
    write: (value) => value.set("a"),
    asks: {
      get: async (value) => (await value.get())?.value === "a",
      compareAndSet: (value) => value.compareAndSet("a", "b"),
      update: async (value) => (await value.update((old) => old ?? expect.unreachable())).previous === "a",
    },
  }),
  Barrier: row({
    open: (zk, path) => new recipes.Barrier(zk, `${path}/below`),
    write: (barrier) => barrier.set(),
    asks: {
      isSet: (barrier) => barrier.isSet(),
      async wait(barrier) {
        const stop = new AbortController();
        const isBlocked = barrier.wait(stop).then(
          () => false,
          () => true,
        );
        await barrier.isSet();
        await barrier.isSet();
        stop.abort();
        return isBlocked;
      },
    },
  }),
  Config: row({
    open: (zk, path) => new recipes.Config(zk, path, { schema }),
    write: (config) => config.set("size", 1),
    asks: { update: async (config) => (await config.update("size", (size) => size + 1)) === 2 },
  }),
  Counter: row({
    open: (zk, path) => new recipes.Counter(zk, path),
    write: (counter) => counter.compareAndSet(0, 5),
    asks: {
      get: async (counter) => (await counter.get()) === 5,
      compareAndSet: (counter) => counter.compareAndSet(5, 6),
    },
  }),
  DelayQueue: row<recipes.DelayQueue<string>>({
    open: (zk, path) => new recipes.DelayQueue(zk, path, text),
    write: (queue) => queue.offer("a", { notBefore: 0 }),
    asks: QUEUE_ASKS,
  }),
  IdQueue: row<recipes.IdQueue<string>>({
    open: (zk, path) => new recipes.IdQueue(zk, path, text),
    write: (queue) => queue.offer("a", "id"),
    asks: {
      ...QUEUE_ASKS,
      hasId: (queue) => queue.hasId("id"),
      removeId: async (queue) => (await queue.removeId("id")) === 1,
    },
  }),
  JobQueue: row<recipes.JobQueue<string>>({
    open: (zk, path) => new recipes.JobQueue(zk, path, text),
    write: (queue) => queue.add("a", { jobId: "id" }),
    asks: { ...QUEUE_ASKS, has: (queue) => queue.has("id"), remove: (queue) => queue.remove("id") },
  }),
  "A schedule": row({
    open: (zk, path) => new recipes.JobQueue(zk, path, text),
    write: (queue) => queue.schedule("daily", "a", { everyMs: 86_400_000 }),
    asks: { schedules: async (queue) => (await queue.schedules()).length === 1 },
  }),
  "A dead letter": row({
    open: (zk, path) => new recipes.Queue(zk, path, text),
    async write(queue) {
      const stop = new AbortController();
      queue.events.on("deadLettered", () => stop.abort());
      await queue.offer("a");
      await queue.consume(() => Promise.reject(new Error("no")), { signal: stop.signal, onFailure: () => "fail" });
    },
    asks: {
      failures: async (queue) => (await queue.failures()).length === 1,
      restoreAll: async (queue) => (await queue.restoreAll()) === 1,
      discardAll: async (queue) => (await queue.discardAll()) === 1,
    },
    isOrdered: false,
  }),
  LeaderLatch: row({
    open: (zk, path) => new recipes.LeaderLatch(zk, path),
    write: (latch) => latch.start().then(() => latch.awaitLeadership()),
    asks: {
      leader: async (latch) => (await latch.leader()) !== undefined,
      participants: async (latch) => (await latch.participants()).length === 1,
    },
    isOrdered: false,
  }),
  Locks: row({
    open: (zk, path) => new recipes.Locks(zk, path).get("key"),
    write: (lock) => lock.acquire(),
    asks: { contenders: async (lock) => (await lock.contenders()).length === 1 },
    isOrdered: false,
  }),
  Log: row({
    open: (zk, path) => new recipes.Log(zk, path, { ...text, writer: "one" }),
    write: (log) => log.append("a", { sequence: 0 }),
    asks: {
      read: async (log) => (await log.read(0)).length === 1,
      bounds: async (log) => (await log.bounds()).next === 1,
      lastAppend: async (log) => (await log.lastAppend())?.sequence === 0,
    },
  }),
  Mutex: row({
    open: (zk, path) => new recipes.Mutex(zk, path),
    write: (mutex) => mutex.acquire(),
    asks: { contenders: async (mutex) => (await mutex.contenders()).length === 1 },
    isOrdered: false,
  }),
  observeLeader: row({
    open: (zk, path) => ({ zk, path }),
    write: ({ zk, path }) => new recipes.LeaderLatch(zk, path).start(),
    asks: { next: async ({ zk, path }) => (await recipes.observeLeader(zk, path).next()).value !== undefined },
    isOrdered: false,
  }),
  Party: row({
    open: (zk, path) => new recipes.Party(zk, path, "a"),
    write: (party) => party.join(),
    asks: {
      size: async (party) => (await party.size()) === 1,
      participants: async (party) => (await party.participants()).length === 1,
    },
    isOrdered: false,
  }),
  PriorityQueue: row<recipes.PriorityQueue<string>>({
    open: (zk, path) => new recipes.PriorityQueue(zk, path, text),
    write: (queue) => queue.offer("a"),
    asks: QUEUE_ASKS,
  }),
  Queue: row<recipes.Queue<string>>({
    open: (zk, path) => new recipes.Queue(zk, path, text),
    write: (queue) => queue.offer("a"),
    asks: QUEUE_ASKS,
  }),
  ReadWriteLock: row({
    open: (zk, path) => new recipes.ReadWriteLock(zk, path),
    write: (lock) => lock.read.acquire(),
    asks: { contenders: async (lock) => (await lock.contenders()).length === 1 },
    isOrdered: false,
  }),
  Semaphore: row({
    open: (zk, path) => new recipes.Semaphore(zk, path, { limit: 2 }),
    write: (semaphore) => semaphore.acquire(),
    asks: { holders: async (semaphore) => (await semaphore.holders()).length === 1 },
    isOrdered: false,
  }),
  ServiceDiscovery: row({
    open: (zk, path) => new recipes.ServiceDiscovery(zk, path),
    write: (discovery) => discovery.register(instance),
    asks: {
      names: async (discovery) => (await discovery.names()).length === 1,
      query: async (discovery) => (await discovery.query("mail")).length === 1,
      find: async (discovery) => (await discovery.find("mail", "1")) !== undefined,
    },
    isOrdered: false,
  }),
  TransactionCoordinator: row({
    open: (zk, path) => new recipes.TransactionCoordinator(zk, path),
    write: (coordinator) => coordinator.begin(["a"], { id: "1" }),
    asks: {
      status: async (coordinator) => (await coordinator.status("1")).id === "1",
      list: async (coordinator) => (await coordinator.list()).length === 1,
      abort: async (coordinator) => (await coordinator.abort("1")) === "abort",
    },
    isOrdered: false,
  }),
};

describe.each(Object.entries(ROWS))("%s", (name, { open, write, asks, isOrdered = true }) => {
  it.each(Object.entries(asks))(`${name}: %s shows a write on a server that lags until a sync`, async (_, ask) => {
    const path = `/${++paths}`;
    await using gate = await startTestGate({ server: world.server.port });
    await using reader = await connect(`${gate.connectString}${world.server.chroot}`);
    const sync = reader.sync.bind(reader);
    let pipelined = 0;
    vi.spyOn(reader, "sync").mockImplementationOnce(async (...args) => {
      gate.pause("requests");
      const before = reader.stats.callsSent;
      const synced = sync(...args);
      await nextIteration();
      pipelined = reader.stats.callsSent - before;
      await write(open(writer, path));
      gate.resume();
      return synced;
    });
    expect(await ask(open(reader, path))).toBe(true);
    expect(pipelined, "the sync costs no round trip of its own").toBeGreaterThan(1);
  });

  if (isOrdered)
    it.each(Object.entries(asks))(`${name}: %s shows an earlier write that was not awaited`, async (_, ask) => {
      const recipe = open(writer, `/${++paths}`);
      const [, isShown] = await Promise.all([write(recipe), ask(recipe)]);
      expect(isShown).toBe(true);
    });
});

it.each<[string, (path: string) => Promise<unknown[]>, unknown]>([
  [
    "Barrier",
    (path) => {
      const barrier = new recipes.Barrier(writer, `${path}/below`);
      return Promise.all([barrier.set(), barrier.remove(), barrier.isSet()]);
    },
    false,
  ],
  [
    "Config",
    async (path) => {
      await using config = new recipes.Config(writer, path, { schema });
      const calls = [config.set("size", 1), config.update("size", (size) => size + 1), config.set("size", 7)];
      return [await Promise.all(calls), config.values.size];
    },
    7,
  ],
  [
    "Counter",
    (path) => {
      const counter = new recipes.Counter(writer, path);
      return Promise.all([counter.increment(), counter.increment(), counter.set(7), counter.get()]);
    },
    7,
  ],
  [
    "JobQueue",
    (path) => {
      const jobs = new recipes.JobQueue(writer, path, text);
      const id = { jobId: "id" };
      return Promise.all([jobs.add("old", id), jobs.remove("id"), jobs.add("new", id), jobs.poll()]);
    },
    "new",
  ],
])("the last of the writes of a %s that were not awaited stays", async (_, act, last) => {
  expect((await act(`/${++paths}`)).at(-1)).toBe(last);
});

/** These answer from a local copy, from the reply to a write, or through a recipe that has a row. */
const WITHOUT_READS = [
  "ChildrenCache",
  "DoubleBarrier",
  "Group",
  "GroupMember",
  "IdGenerator",
  "LeaderSelector",
  "MultiLock",
  "NodeCache",
  "PersistentNode",
  "SetPartitioner",
  "SharedCount",
  "SharedValue",
  "TransactionParticipant",
  "TreeCache",
];

it("every recipe has a row, or makes no read for its caller", () => {
  const unlisted = Object.keys(usesOf(writer, {})).filter((name) => !(name in ROWS) && !WITHOUT_READS.includes(name));
  expect(unlisted).toEqual([]);
});
