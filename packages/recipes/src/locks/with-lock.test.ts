import type { Client } from "@rookery/client";
import { describe, expect, it } from "vitest";
import { worldOfTest } from "../../test/world.ts";
import type { Lease, Work } from "../support/lease.ts";
import type { WaitOptions } from "../support/waiting.ts";
import { MultiLock, Mutex, ReadWriteLock, Semaphore } from "./index.ts";

interface WithLock {
  withLock(act: (lease: Lease & Work) => Promise<void>, options: WaitOptions): Promise<void>;
}

const LOCKS: Record<string, (zk: Client) => WithLock> = {
  "a mutex": (zk) => new Mutex(zk, "/l"),
  "a read lock": (zk) => new ReadWriteLock(zk, "/l").read,
  "a semaphore": (zk) => new Semaphore(zk, "/l", { limit: 1 }),
  "a MultiLock": (zk) => new MultiLock([new Mutex(zk, "/l")]),
};

describe.each(Object.entries(LOCKS))("the workSignal of %s", (_, lock) => {
  it("workSignal is aborted by the caller's signal, while the lease stays valid", async () => {
    const zk = await (await worldOfTest()).client();
    const stop = new AbortController();
    await lock(zk).withLock(async ({ signal, workSignal }) => {
      expect(workSignal.aborted).toBe(false);
      stop.abort("shutdown");
      expect([workSignal.reason, signal.aborted]).toEqual(["shutdown", false]);
    }, stop);
  });

  it.each([{}, new AbortController()])("workSignal is aborted when the lease is lost (%#)", async (options) => {
    const zk = await (await worldOfTest()).client();
    const working = lock(zk).withLock(async ({ workSignal }) => {
      await zk.close();
      expect(workSignal.aborted).toBe(true);
    }, options);
    await expect(working).rejects.toMatchObject({ code: "LEASE_LOST" });
  });
});
