/** Every recipe that gives a lease, behind one interface. Holders of one row exclude each other at the same path. */
import type { Client } from "@rookery/client";
import {
  JobQueue,
  LeaderLatch,
  LeaderSelector,
  Locks,
  MultiLock,
  Mutex,
  ReadWriteLock,
  Semaphore,
  SetPartitioner,
} from "../src/index.ts";

export type Work = (lease: { readonly signal: AbortSignal; readonly token: bigint }) => Promise<void>;

/** Waits for the lease, calls `work` once, and gives the lease up. */
export type Holder = (zk: Client, path: string, work: Work) => Promise<void>;

export const HOLDERS = {
  Mutex: (zk, path, work) => new Mutex(zk, path).withLock(work),
  key: (zk, path, work) => new Locks(zk, path).withLock("key", work),
  writer: (zk, path, work) => new ReadWriteLock(zk, path).write.withLock(work),
  Semaphore: (zk, path, work) => new Semaphore(zk, path, { limit: 1 }).withLock(work),
  MultiLock: (zk, path, work) =>
    new MultiLock([new Mutex(zk, `${path}/a`), new Locks(zk, path).get("b")]).withLock(work),
  async LeaderLatch(zk, path, work) {
    await using latch = new LeaderLatch(zk, path);
    await latch.start();
    await work(await latch.awaitLeadership());
  },
  LeaderSelector: (zk, path, work) => new LeaderSelector(zk, path, work).run(),
  async job(zk, path, work) {
    const jobs = new JobQueue(zk, path);
    const stop = new AbortController();
    // The job fails each time, so that it stays for the next holder.
    await jobs.add("", { jobId: "the only one" });
    const handler = async (_: unknown, context: Parameters<Work>[0]) => {
      await work(context);
      stop.abort();
      throw new Error("not done");
    };
    await jobs.consume(handler, { signal: stop.signal, crashesMax: 100, onFailure: () => "release" });
  },
  async share(zk, path, work) {
    // All members want the one item, so the first to ask keeps it.
    await using member = new SetPartitioner(zk, path, ["item"], { settleMs: 20, partition: (_, __, items) => items });
    await work(await member.acquired());
  },
} satisfies Record<string, Holder>;
