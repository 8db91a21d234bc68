/**
 * A lease may be lost between its grant and the call of its owner's function, because they happen in different promise
 * jobs.
 */
import type { Client } from "@rookery/client";
import { expect, it, vi } from "vitest";
import { LeaderSelector, type Lease, MultiLock, Mutex, Semaphore, SetPartitioner } from "../src/index.ts";
import { untilAborted, worldOfTest } from "./world.ts";

const TURNS = 30;
const LOSSES = 5;

const UNDER_LEASE: Readonly<Record<string, (zk: Client, begin: (lease: Lease) => void) => Promise<void>>> = {
  mutex: (zk, begin) => new Mutex(zk, "/a").withLock(begin),
  "multi-lock": (zk, begin) => new MultiLock([new Mutex(zk, "/a"), new Mutex(zk, "/b")]).withLock(begin),
  semaphore: (zk, begin) => new Semaphore(zk, "/a", { limit: 1 }).withLock(begin),
  selector: (zk, begin) => new LeaderSelector(zk, "/a", async (lease) => begin(lease), {}).run(),
};

it.each(Object.keys(UNDER_LEASE))("work under a %s never begins with a lease that is already lost", async (name) => {
  const zk = await (await worldOfTest()).client();
  const begun: boolean[] = [];
  let lossesMax = 0;
  for (let turns = 0; turns < TURNS; turns++) {
    let losses = 0;
    // The client is told of each lease when it is granted.
    const granted = vi.spyOn(zk, "relyOnSession").mockImplementation(() => {
      if (losses++ < LOSSES) void after(turns + 1, () => zk.events.emit("state", "expired", "connected"));
      return () => {};
    });
    await UNDER_LEASE[name]?.(zk, ({ signal }) => void begun.push(signal.aborted)).catch((error) =>
      expect(error).toMatchObject({ code: "LEASE_LOST" }),
    );
    granted.mockRestore();
    lossesMax = Math.max(lossesMax, losses);
  }
  expect(lossesMax, "the losses before one piece of work").toBeGreaterThan(1);
  expect(begun).toEqual(Array.from({ length: TURNS }, () => false));
});

it("work on a share never begins when the share is lost already", async () => {
  const zk = await (await worldOfTest()).client();
  await using partitioner = new SetPartitioner(zk, "/a", ["x"], { settleMs: 1 });
  void partitioner.acquired().then(() => partitioner.release());
  const begun: boolean[] = [];
  const running = partitioner.run(async (_items, signal) => {
    begun.push(signal.aborted);
    await untilAborted(signal);
  });
  await vi.waitFor(() => expect(begun).toEqual([false]));
  await partitioner.close();
  await running;
});

async function after(turns: number, act: () => void): Promise<void> {
  for (let turn = 0; turn < turns; turn++) await undefined;
  act();
}
