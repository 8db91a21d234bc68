/**
 * Overload refuses the excess, and serves the rest. `overload.isolated.integration.test.ts` measures the rates of the
 * same callers, which takes virtual time.
 */
import type { Client } from "@rookery/client";
import { expect } from "vitest";
import * as recipes from "../../src/index.ts";
import { queueRows, TEXT } from "./queues.ts";
import {
  BARRIERS,
  CACHES,
  type Cell,
  caseOf,
  cellsOf,
  expectInterrupted,
  isOnlyDisconnected,
  MEMBERS,
  type Rule,
} from "./rule.ts";
import { WRITERS } from "./writes.ts";

export type Call = (options: recipes.WaitOptions) => Promise<unknown>;
/** @param calls - How many calls must be able to succeed. */
type Caller = (zk: Client, path: string, calls: number) => Call | Promise<Call>;

const noop = async () => {};

interface Locking {
  withLock(act: () => Promise<void>, options: recipes.WaitOptions): Promise<void>;
}

function locking(create: (zk: Client, path: string) => Locking): Caller {
  return (zk, path) => {
    const lock = create(zk, path);
    return (options) => lock.withLock(noop, options);
  };
}

export const CALLERS: Record<string, Caller> = {
  LeaderLatch: (zk, path) => async (options) => {
    await using latch = new recipes.LeaderLatch(zk, path);
    await latch.start();
    await latch.awaitLeadership(options);
  },
  LeaderSelector: (zk, path) => (options) => new recipes.LeaderSelector(zk, path, noop).run(options),
  Locks: locking((zk, path) => new recipes.Locks(zk, path).get("key")),
  MultiLock: locking(
    (zk, path) => new recipes.MultiLock([..."abc"].map((key) => new recipes.Locks(zk, path).get(key))),
  ),
  Mutex: locking((zk, path) => new recipes.Mutex(zk, path)),
  ReadWriteLock: locking((zk, path) => new recipes.ReadWriteLock(zk, path).write),
  Semaphore: locking((zk, path) => new recipes.Semaphore(zk, path, { limit: 50 })),
  ...queueRows<Caller>("take", (open) => async (zk, path, calls) => {
    const { queue, put } = open(zk, path, TEXT);
    await Promise.all(Array.from({ length: calls }, () => put("a")));
    return (options) => queue.take(options);
  }),
  ...Object.fromEntries(
    Object.entries(WRITERS).map(([name, { open, write }]): [string, Caller] => [
      name,
      async (zk, path) => {
        const recipe = await open(zk, path);
        return (options) => write(recipe, options);
      },
    ]),
  ),
};

/** More callers than can be served in their time, and then one that has time. */
const TIMEOUTS_MS = [0, 1, 2, 4];

function cellOf(caller: Caller, name: string): Cell {
  return {
    underFaults: caseOf({
      prepare: async ({ client }) => caller(client, "/it", TIMEOUTS_MS.length + 2),
      act: ({ limits }, call) =>
        Promise.allSettled([...TIMEOUTS_MS.map((timeoutMs) => call({ timeoutMs })), call(limits)]),
      async check(run, { told, prepared: call }) {
        const calls = (told as Extract<typeof told, { status: "fulfilled" }>).value;
        for (const each of calls) {
          if (each.status === "rejected" && each.reason.code !== "TIMEOUT") {
            expectInterrupted(run, each);
          }
        }
        if (WRITERS[name]?.reportsLoss ? run.injected.length === 0 : isOnlyDisconnected(run)) {
          expect(calls.at(-1)).toMatchObject({ status: "fulfilled" });
        }
        // Those that were refused have left nothing in the way.
        await call({});
      },
    }),
  };
}

export const OVERLOAD: Rule = {
  cells: cellsOf(CALLERS, cellOf),
  exempt: {
    "its callers wait for one event, and not for each other": [
      ...BARRIERS,
      ...CACHES,
      ...MEMBERS,
      "IdGenerator",
      "SetPartitioner",
      "TransactionParticipant",
    ],
    "its writes queue as those of an AtomicValue": ["SharedCount", "SharedValue"],
    "its queries run side by side, and a process registers few instances": ["ServiceDiscovery"],
  },
};
