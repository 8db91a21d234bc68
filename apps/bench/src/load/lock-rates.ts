/** How many locks one process takes and releases per second, with our Node client, as the manual recommends. */
import type { Client } from "@rookery/client";
import { Locks, Semaphore } from "@rookery/recipes";
import { Histogram } from "../measure/histogram.ts";
import type { Slice } from "../measure/pairs.ts";

interface RateCase {
  readonly name: string;
  /** Each caller is followed by the next at once. */
  readonly callers: number;
  /** @returns A function that takes a lock, and releases it. */
  prepare(zk: Client): () => Promise<void>;
}

let keys = 0;

function onKey(keyOf: () => string): RateCase["prepare"] {
  return (zk) => {
    const locks = new Locks(zk, "/keys");
    return () => locks.withLock(keyOf(), () => {});
  };
}

const onNewKey = onKey(() => `${keys++}-key`);

export const RATE_CASES: readonly RateCase[] = [
  { name: "Locks, a new key, 64 callers", callers: 64, prepare: onNewKey },
  {
    name: "one semaphore of 50, 64 callers",
    callers: 64,
    prepare: (zk) => () => new Semaphore(zk, "/semaphore", { limit: 50 }).withLock(() => {}),
  },
  { name: "Locks, a new key, 1 caller", callers: 1, prepare: onNewKey },
  { name: "Locks, the same key, 1 caller", callers: 1, prepare: onKey(() => "same") },
];

export function lockSlices(zk: Client, { callers, prepare }: RateCase): (ms: number) => Promise<Slice> {
  const lock = prepare(zk);
  return async (ms) => {
    const latencies = new Histogram();
    const fromMs = performance.now();
    const caller = async () => {
      for (let beganMs = fromMs; beganMs < fromMs + ms; beganMs = performance.now()) {
        await lock();
        latencies.record(performance.now() - beganMs);
      }
    };
    await Promise.all(Array.from({ length: callers }, caller));
    return { ms: performance.now() - fromMs, latencies };
  };
}
