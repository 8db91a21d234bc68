/** A recipe's answer shows every earlier write: that of another client, and that of a call which was not awaited. */
import { setImmediate as nextIteration } from "node:timers/promises";
import type { Client, Zxid } from "@rookery/client";
import { startTestGate } from "@rookery/server/testing";
import { expect, vi } from "vitest";
import * as recipes from "../../src/index.ts";
import { type Bench, CACHES, type Cell, caseOf, expectInterrupted, isOnlyDisconnected, type Rule } from "./rule.ts";

interface Row<Recipe> {
  open(zk: Client, path: string): Recipe;
  write(recipe: Recipe, limits?: recipes.WaitOptions): Promise<unknown>;
  /** Each resolves with whether its answer shows the write. */
  readonly asks: Record<string, (recipe: Recipe) => Promise<boolean>>;
  /** False if the write is a wait for others, which holds back no later call. */
  readonly isOrdered?: boolean;
  /** True if the write goes with its session. */
  readonly isEphemeral?: boolean;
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
    write: (value, limits) => value.set("a", limits),
    asks: {
      get: async (value) => (await value.get())?.value === "a",
      compareAndSet: (value) => value.compareAndSet("a", "b"),
      update: async (value) => (await value.update((old) => old ?? expect.unreachable())).previous === "a",
    },
  }),
  Barrier: row({
    open: (zk, path) => new recipes.Barrier(zk, `${path}/below`),
    write: (barrier, limits) => barrier.set(limits),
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
    write: (config, limits) => config.set("size", 1, limits),
    asks: { update: async (config) => (await config.update("size", (size) => size + 1)) === 2 },
  }),
  Counter: row({
    open: (zk, path) => new recipes.Counter(zk, path),
    write: (counter, limits) => counter.compareAndSet(0, 5, limits),
    asks: {
      get: async (counter) => (await counter.get()) === 5,
      compareAndSet: (counter) => counter.compareAndSet(5, 6),
    },
  }),
  DelayQueue: row<recipes.DelayQueue<string>>({
    open: (zk, path) => new recipes.DelayQueue(zk, path, text),
    write: (queue, limits) => queue.offer("a", { notBefore: 0, ...limits }),
    asks: QUEUE_ASKS,
  }),
  IdQueue: row<recipes.IdQueue<string>>({
    open: (zk, path) => new recipes.IdQueue(zk, path, text),
    write: (queue, limits) => queue.offer("a", "id", limits),
    asks: {
      ...QUEUE_ASKS,
      hasId: (queue) => queue.hasId("id"),
      removeId: async (queue) => (await queue.removeId("id")) === 1,
    },
  }),
  JobQueue: row<recipes.JobQueue<string>>({
    open: (zk, path) => new recipes.JobQueue(zk, path, text),
    write: (queue, limits) => queue.add("a", { jobId: "id", ...limits }),
    asks: {
      ...QUEUE_ASKS,
      has: (queue) => queue.has("id"),
      remove: (queue) => queue.remove("id"),
      get: async (queue) => (await queue.get("id")) !== undefined,
      list: async (queue) => (await queue.list()).jobs.length === 1,
    },
  }),
  "JobQueue pause": row({
    open: (zk, path) => new recipes.JobQueue(zk, path, text),
    write: (queue, limits) => queue.pause(limits),
    asks: { isPaused: (queue) => queue.isPaused() },
  }),
  "JobQueue schedule": row({
    open: (zk, path) => new recipes.JobQueue(zk, path, text),
    write: (queue, limits) => queue.schedule("daily", "a", { everyMs: 86_400_000, ...limits }),
    asks: { schedules: async (queue) => (await queue.schedules()).length === 1 },
  }),
  "Queue dead letter": row({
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
  LeaderSelector: row({
    open: (zk, path) => ({ zk, selector: new recipes.LeaderSelector(zk, path, async () => {}) }),
    write: ({ zk, selector }) => new recipes.Mutex(zk, selector.path).acquire(),
    asks: { leader: async ({ selector }) => (await selector.leader()) !== undefined },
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
    write: (log, limits) => log.append("a", { sequence: 0, ...limits }),
    asks: {
      read: async (log) => (await log.read(0)).length === 1,
      bounds: async (log) => (await log.bounds()).next === 1,
      lastAppend: async (log) => (await log.lastAppend())?.sequence === 0,
    },
  }),
  "Log fence": row({
    open: (zk, path) => new recipes.Log(zk, path, text),
    write: (log, limits) => log.fence({ token: 5n as Zxid }, limits),
    asks: {
      append: (log) =>
        log.append("a").then(
          () => false,
          (error) => error instanceof recipes.LogFencedError || Promise.reject(error),
        ),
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
    write: (party, limits) => party.join(limits),
    asks: {
      size: async (party) => (await party.size()) === 1,
      participants: async (party) => (await party.participants()).length === 1,
    },
    isEphemeral: true,
  }),
  PriorityQueue: row<recipes.PriorityQueue<string>>({
    open: (zk, path) => new recipes.PriorityQueue(zk, path, text),
    write: (queue, limits) => queue.offer("a", limits),
    asks: QUEUE_ASKS,
  }),
  Queue: row<recipes.Queue<string>>({
    open: (zk, path) => new recipes.Queue(zk, path, text),
    write: (queue, limits) => queue.offer("a", limits),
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
    write: (discovery, limits) => discovery.register(instance, limits),
    asks: {
      names: async (discovery) => (await discovery.names()).length === 1,
      query: async (discovery) => (await discovery.query("mail")).length === 1,
      find: async (discovery) => (await discovery.find("mail", "1")) !== undefined,
    },
    isEphemeral: true,
  }),
  TransactionCoordinator: row({
    open: (zk, path) => new recipes.TransactionCoordinator(zk, path),
    write: (coordinator, limits) => coordinator.begin(["a"], { id: "1", ...limits }),
    asks: {
      status: async (coordinator) => (await coordinator.status("1")).id === "1",
      list: async (coordinator) => (await coordinator.list()).length === 1,
      abort: async (coordinator) => (await coordinator.abort("1")) === "abort",
    },
  }),
};

const PATH = "/it";
type Ask = (recipe: unknown) => Promise<boolean>;

async function onLaggingServer({ server, client }: Bench, { open, write }: Row<unknown>, ask: Ask): Promise<void> {
  await using gate = await startTestGate({ server: server.port });
  const writer = await client();
  await using reader = await client(gate);
  const sync = reader.sync.bind(reader);
  let pipelined = 0;
  vi.spyOn(reader, "sync").mockImplementationOnce(async (...args) => {
    gate.pause("requests");
    const before = reader.stats.callsSent;
    const synced = sync(...args);
    await nextIteration();
    pipelined = reader.stats.callsSent - before;
    await write(open(writer, PATH));
    gate.resume();
    return synced;
  });
  expect(await ask(open(reader, PATH))).toBe(true);
  expect(pipelined, "the sync costs no round trip of its own").toBeGreaterThan(1);
}

function cellOf(given: Row<unknown>, ask: Ask): Cell {
  const { open, write, isOrdered = true, isEphemeral = false } = given;
  return {
    underFaults: caseOf({
      prepare: async ({ observer }) => isOrdered || write(open(observer, PATH)),
      act({ client, limits }) {
        const recipe = open(client, PATH);
        return Promise.allSettled([isOrdered && write(recipe, limits), ask(recipe)]);
      },
      check(run, { told }) {
        const [written, answer] = (told as Extract<typeof told, { status: "fulfilled" }>).value;
        expectInterrupted(run, written);
        if (written.status === "fulfilled" && (!isEphemeral || isOnlyDisconnected(run))) {
          expectInterrupted(run, answer);
          expect(answer).not.toMatchObject({ value: false });
        }
      },
    }),
    checks: {
      "an answer shows a write on a server that lags until a sync": (bench) => onLaggingServer(bench, given, ask),
    },
  };
}

const cells = Object.entries(ROWS).flatMap(([name, given]) =>
  Object.entries(given.asks).map(([call, ask]) => [`${name} ${call}`, cellOf(given, ask)]),
);

export const CURRENT_ANSWERS: Rule = {
  cells: Object.fromEntries(cells),
  exempt: {
    "answers from a local copy, which is eventually consistent": [
      ...CACHES,
      "GroupMember",
      "SharedCount",
      "SharedValue",
    ],
    "makes no read for its caller": [
      "DoubleBarrier",
      "IdGenerator",
      "MultiLock",
      "PersistentNode",
      "SetPartitioner",
      "TransactionParticipant",
    ],
  },
};
