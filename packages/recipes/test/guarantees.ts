/**
 * Every exported recipe, and the rules that apply to it. `guarantees.integration.test.ts` checks the leases and the
 * writes under faults, and `overload.isolated.integration.test.ts` the calls that queue. `answers.test.ts` and
 * `stored.test.ts` check the reads and the stored data of all recipes in `uses.ts`.
 */
import type { Client } from "@rookery/client";
import * as recipes from "../src/index.ts";
import { HOLDERS, type Holder } from "./lease-holders.ts";

export type Call = (options: recipes.WaitOptions) => Promise<unknown>;

export interface Row {
  /** If it gives a lease. */
  readonly holder?: Holder;
  /** If it has a write that must not be repeated: the write, and how often it has taken effect. */
  readonly writer?: (zk: Client, path: string) => { readonly write: Call; count(): Promise<number> };
  /** If its callers queue. The writer's do too. */
  readonly caller?: (zk: Client, path: string) => Call | Promise<Call>;
}

const text = { codec: recipes.textCodec };
const noop = async () => {};

interface Locking {
  withLock(act: () => Promise<void>, options: recipes.WaitOptions): Promise<void>;
}

function locking(create: (zk: Client, path: string) => Locking) {
  return (zk: Client, path: string): Call => {
    const lock = create(zk, path);
    return (options) => lock.withLock(noop, options);
  };
}

function putting<Queue extends recipes.BaseQueue<string>>(queue: Queue, put: (queue: Queue) => Call) {
  return { write: put(queue), count: () => queue.size() };
}

export const ROWS: Readonly<Record<string, Row>> = {
  AtomicValue: {
    writer(zk, path) {
      const value = new recipes.AtomicValue(zk, path, text);
      return {
        write: (options) => value.update((old = "") => `${old}a`, options),
        count: async () => (await value.get())?.value.length ?? 0,
      };
    },
  },
  Barrier: {},
  ChildrenCache: {},
  Config: {
    async caller(zk, path) {
      const config = new recipes.Config(zk, path, { schema: { size: recipes.setting.number({ default: 0 }) } });
      await config.ready();
      return (options) => config.update("size", (size) => size + 1, options);
    },
  },
  Counter: {
    writer(zk, path) {
      const counter = new recipes.Counter(zk, path);
      return { write: (options) => counter.increment(options), count: async () => Number(await counter.get()) };
    },
  },
  DelayQueue: {
    writer: (zk, path) =>
      putting(new recipes.DelayQueue(zk, path, text), (queue) => (wait) => queue.offer("a", { delayMs: 0, ...wait })),
  },
  DoubleBarrier: {},
  Group: {},
  GroupMember: {},
  IdGenerator: {},
  IdQueue: {
    writer: (zk, path) =>
      putting(new recipes.IdQueue(zk, path, text), (queue) => (wait) => queue.offer("a", "id", wait)),
  },
  JobQueue: {
    holder: HOLDERS.job,
    writer: (zk, path) => putting(new recipes.JobQueue(zk, path, text), (queue) => (wait) => queue.add("a", wait)),
  },
  LeaderLatch: {
    holder: HOLDERS.LeaderLatch,
    caller: (zk, path) => async (options) => {
      await using latch = new recipes.LeaderLatch(zk, path);
      await latch.start();
      await latch.awaitLeadership(options);
    },
  },
  LeaderSelector: {
    holder: HOLDERS.LeaderSelector,
    caller: (zk, path) => (options) => new recipes.LeaderSelector(zk, path, noop).run(options),
  },
  Locks: { holder: HOLDERS.key, caller: locking((zk, path) => new recipes.Locks(zk, path).get("key")) },
  Log: {
    writer(zk, path) {
      const log = new recipes.Log(zk, path, text);
      return { write: (options) => log.append("a", options), count: async () => (await log.bounds()).next };
    },
  },
  MultiLock: {
    holder: HOLDERS.MultiLock,
    caller: locking((zk, path) => new recipes.MultiLock([..."abc"].map((key) => new recipes.Locks(zk, path).get(key)))),
  },
  Mutex: { holder: HOLDERS.Mutex, caller: locking((zk, path) => new recipes.Mutex(zk, path)) },
  NodeCache: {},
  Party: {},
  PersistentNode: {},
  PriorityQueue: {
    writer: (zk, path) =>
      putting(new recipes.PriorityQueue(zk, path, text), (queue) => (wait) => queue.offer("a", wait)),
  },
  Queue: {
    writer: (zk, path) => putting(new recipes.Queue(zk, path, text), (queue) => (wait) => queue.offer("a", wait)),
    async caller(zk, path) {
      const queue = new recipes.Queue(zk, path, text);
      await queue.offerAll(Array.from({ length: 300 }, () => "a"));
      return (options) => queue.take(options);
    },
  },
  ReadWriteLock: { holder: HOLDERS.writer, caller: locking((zk, path) => new recipes.ReadWriteLock(zk, path).write) },
  Semaphore: {
    holder: HOLDERS.Semaphore,
    caller: locking((zk, path) => new recipes.Semaphore(zk, path, { limit: 50 })),
  },
  ServiceDiscovery: {},
  SetPartitioner: { holder: HOLDERS.share },
  SharedCount: {},
  SharedValue: {},
  TransactionCoordinator: {},
  TransactionParticipant: {},
  TreeCache: {},
};

/** The recipes that have something in a column, each with that. */
export function column<Name extends keyof Row>(name: Name): [string, NonNullable<Row[Name]>][] {
  return Object.entries(ROWS).flatMap(([recipe, row]) => {
    const cell = row[name];
    return cell === undefined ? [] : [[recipe, cell] as [string, NonNullable<Row[Name]>]];
  });
}
