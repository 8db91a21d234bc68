/** How many locks one process takes and releases per second, with our Node client and a new object for each call. */
import type { Client } from "@rookery/client";
import { Mutex, Semaphore } from "@rookery/recipes";
import { Histogram } from "../measure/histogram.ts";
import type { Slice } from "../measure/pairs.ts";

interface RateCase {
  readonly name: string;
  /** Each caller is followed by the next at once. */
  readonly callers: number;
  lock(zk: Client, call: number): Mutex | Semaphore;
}

const onNewKey: RateCase["lock"] = (zk, call) => new Mutex(zk, `/keys/${call}-key`);

export const RATE_CASES: readonly RateCase[] = [
  { name: "a mutex on a new key, 64 callers", callers: 64, lock: onNewKey },
  {
    name: "one semaphore of 50, 64 callers",
    callers: 64,
    lock: (zk) => new Semaphore(zk, "/semaphore", { limit: 50 }),
  },
  { name: "a mutex on a new key, 1 caller", callers: 1, lock: onNewKey },
];

let calls = 0;

export async function lockSlice(zk: Client, { callers, lock }: RateCase, ms: number): Promise<Slice> {
  const [latencies, fromMs] = [new Histogram(), performance.now()];
  const caller = async () => {
    for (let beganMs = fromMs; beganMs < fromMs + ms; beganMs = performance.now()) {
      await lock(zk, calls++).withLock(() => {});
      latencies.record(performance.now() - beganMs);
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return { ms: performance.now() - fromMs, latencies };
}
