/** Every recipe that gives a lease, behind one interface. Holders of one row exclude each other at the same path. */
import type { Client } from "@rookery/client";
import {
  JobQueue,
  LeaderLatch,
  LeaderSelector,
  Locks,
  type LossPolicy,
  MultiLock,
  Mutex,
  ReadWriteLock,
  Semaphore,
} from "../src/index.ts";

export type Work = (lease: { readonly signal: AbortSignal }) => Promise<void>;

/** Waits for the lease, calls `work` once, and gives the lease up. */
export type Holder = (zk: Client, path: string, options: { lossPolicy: LossPolicy }, work: Work) => Promise<void>;

export const HOLDERS = {
  Mutex: (zk, path, options, work) => new Mutex(zk, path, options).withLock(work),
  "re-entered key"(zk, path, { lossPolicy }, work) {
    const key = new Locks(zk, path, { lossPolicy, reentrant: true }).get("key");
    return key.withLock(() => key.withLock(work));
  },
  writer: (zk, path, options, work) => new ReadWriteLock(zk, path, options).write.withLock(work),
  Semaphore: (zk, path, { lossPolicy }, work) => new Semaphore(zk, path, { lossPolicy, limit: 1 }).withLock(work),
  MultiLock: (zk, path, options, work) =>
    new MultiLock([new Mutex(zk, `${path}/a`, options), new Locks(zk, path, options).get("b")]).withLock(work),
  async LeaderLatch(zk, path, options, work) {
    await using latch = new LeaderLatch(zk, path, options);
    await latch.start();
    await work(await latch.awaitLeadership());
  },
  LeaderSelector: (zk, path, options, work) => new LeaderSelector(zk, path, work, options).run(),
  async job(zk, path, { lossPolicy }, work) {
    const jobs = new JobQueue(zk, path);
    const stop = new AbortController();
    // The job fails each time, so that it stays for the next holder.
    await jobs.add("", { jobId: "the only one" });
    const handler = async (_: unknown, context: Parameters<Work>[0]) => {
      await work(context);
      stop.abort();
      throw new Error("not done");
    };
    await jobs.consume(handler, { lossPolicy, signal: stop.signal, crashesMax: 100, onFailure: () => "release" });
  },
} satisfies Record<string, Holder>;
