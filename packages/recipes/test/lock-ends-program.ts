/**
 * Run by lock-ends.integration.test.ts with --expose-gc. Each lock runs a job that schedules its next run while it
 * holds the lock, and leaves a timer that keeps its async context. Prints how many of each lock's objects are still in
 * memory.
 */
import { setImmediate as nextIteration } from "node:timers/promises";
import { connect } from "@rookery/client";
import { type Lease, Locks, MultiLock, Mutex, ReadWriteLock, Semaphore } from "../src/index.ts";

const RUNS = 10;
const zk = await connect(process.argv[2] ?? "");
/** It lives as long as the program. */
const limits = { signal: new AbortController().signal, timeoutMs: 600_000 };
const noop = () => {};
let seen: WeakRef<object>[] = [];

function note<T extends object>(object: T): T {
  seen.push(new WeakRef(object));
  return object;
}

type Job = (work: (lease: Lease) => void) => Promise<unknown>;

const JOBS: Record<string, Job> = {
  mutex: (work) => note(new Mutex(zk, "/mutex")).withLock(work, limits),
  key: (work) => note(new Locks(zk, "/keys")).withLock("a", work, limits),
  reader: (work) => note(new ReadWriteLock(zk, "/rw").read).withLock(work, limits),
  writer: (work) => note(new ReadWriteLock(zk, "/rw").write).withLock(work, limits),
  downgrade: (work) =>
    note(new ReadWriteLock(zk, "/rw")).write.withLock(async (lease) => {
      await using reader = await note(lease).downgrade();
      work(reader);
    }, limits),
  semaphore: (work) => note(new Semaphore(zk, "/semaphore", { limit: 1 })).withLock(work, limits),
  MultiLock(work) {
    const locks = [new Mutex(zk, "/mutex"), new Locks(zk, "/keys").get("a")];
    return note(new MultiLock(locks.map(note))).withLock(work, limits);
  },
};

function repeat(job: Job): Promise<void> {
  return new Promise((resolve, reject) => {
    const run = (left: number) => {
      const work = (lease: Lease) => {
        note(note(lease).signal);
        setInterval(noop, 600_000).unref();
        running.then(() => (left > 1 ? run(left - 1) : resolve()), reject);
      };
      const running = job(work);
    };
    run(RUNS);
  });
}

const alive: Record<string, number> = {};
for (const [name, job] of Object.entries(JOBS)) {
  seen = [];
  await repeat(job);
  await zk.sync("/");
  await nextIteration();
  globalThis.gc?.();
  alive[name] = seen.filter((each) => each.deref() !== undefined).length;
}
// A kept key has a timer, which must not keep the process alive.
const timers = () => process.getActiveResourcesInfo().filter((type) => type === "Timeout").length;
await zk.ensurePath("/own");
const timersBefore = timers();
await new Locks(zk.namespace("/own"), "/keys").withLock("last", noop);
console.log(JSON.stringify({ alive, timers: timers() - timersBefore }));
zk.unref();
