/** Every recipe that gives a lease, behind one interface. Holders of one row exclude each other at the same path. */
import type { Client } from "@rookery/client";
import {
  type BaseQueue,
  JobQueue,
  LeaderLatch,
  LeaderSelector,
  Locks,
  MultiLock,
  Mutex,
  ReadWriteLock,
  Semaphore,
  SetPartitioner,
  type WaitOptions,
} from "../src/index.ts";
import { follow } from "../src/support/waiting.ts";

export type Work = (lease: { readonly signal: AbortSignal; readonly token: bigint }) => Promise<void>;

/** Waits for the lease, calls `work` once, and gives the lease up. */
export type Holder = (zk: Client, path: string, work: Work, limits?: WaitOptions) => Promise<void>;

/** Works on the queue's one job. That fails each time, so that it stays for the next holder. */
export async function holdJob<T>(queue: BaseQueue<T>, work: Work, limits: WaitOptions = {}): Promise<void> {
  const stop = new AbortController();
  const unfollow = follow(stop, [limits.signal]);
  const handler = async (_: unknown, context: Parameters<Work>[0]) => {
    await work(context);
    stop.abort();
    throw new Error("not done");
  };
  await queue.consume(handler, { signal: stop.signal, crashesMax: 100, onFailure: () => "release" }).finally(unfollow);
}

export const HOLDERS = {
  Mutex: (zk, path, work, limits?) => new Mutex(zk, path).withLock(work, limits),
  key: (zk, path, work, limits?) => new Locks(zk, path).withLock("key", work, limits),
  writer: (zk, path, work, limits?) => new ReadWriteLock(zk, path).write.withLock(work, limits),
  Semaphore: (zk, path, work, limits?) => new Semaphore(zk, path, { limit: 1 }).withLock(work, limits),
  MultiLock: (zk, path, work, limits?) =>
    new MultiLock([new Mutex(zk, `${path}/a`), new Locks(zk, path).get("b")]).withLock(work, limits),
  async LeaderLatch(zk, path, work, limits?) {
    await using latch = new LeaderLatch(zk, path);
    await latch.start(limits);
    await work(await latch.awaitLeadership(limits));
  },
  LeaderSelector: (zk, path, work, limits?) => new LeaderSelector(zk, path, work).run(limits),
  async job(zk, path, work, limits?) {
    const jobs = new JobQueue(zk, path);
    await jobs.add("", { jobId: "the only one", ...limits });
    await holdJob(jobs, work, limits);
  },
  async share(zk, path, work, limits?) {
    // All members want the one item, so the first to ask keeps it.
    await using member = new SetPartitioner(zk, path, ["item"], { settleMs: 20, partition: (_, __, items) => items });
    await work(await member.acquired(limits));
  },
} satisfies Record<string, Holder>;
