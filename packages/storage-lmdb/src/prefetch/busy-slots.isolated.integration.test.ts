/** A state whose process has no free read slot, as when a disk hangs. */
import { join } from "node:path";
import type { StateChange } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFinished, vi } from "vitest";
import { IDLE_SWEEP, RunRig } from "../../test/run-rig.ts";
import { keyOf } from "../../test/small-disk.ts";
import { END, LEAST } from "../state/tables.ts";
import { inSlot } from "./read-slots.ts";

/** Every `stride`-th of 4,000 rows. */
function rows(stride: number): StateChange[] {
  const value = Buffer.alloc(300);
  return Array.from({ length: 4000 / stride }, (_, at) => ({ table: 0, key: Buffer.from(keyOf(at * stride)), value }));
}

async function filled(): Promise<RunRig> {
  const rig = await new RunRig(join(testDirectory(), "data"), { runLimits: IDLE_SWEEP }).open();
  await rig.commit(rows(1));
  return rig;
}

function takeAllSlots(): Disposable {
  let release = () => {};
  const hung = new Promise<void>((resolve) => {
    release = resolve;
  });
  for (let reads = 0; reads < 512; reads++) void inSlot(false, () => hung);
  return { [Symbol.dispose]: release };
}

// kills mutation: hung-disk-stays-cold
it("a state stays cold while a prefetch waits for a slot", async () => {
  await using rig = await filled();
  const { medium } = rig;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  medium.scan(0, { from: LEAST, to: END }, false, () => {
    vi.advanceTimersByTime(1000);
    return false;
  });
  using _slots = takeAllSlots();
  void medium.prefetch(0, { from: LEAST, to: END }, {});
  vi.advanceTimersByTime(60_000);
  vi.useRealTimers();
  expect(medium.isCold).toBe(true);
});

it("a commit of scattered changes waits for no slot", async () => {
  await using rig = await filled();
  using _slots = takeAllSlots();
  const committing = rig.commit(rows(50));
  await expect.poll(() => rig.medium.state.runs.count).toBe(1);
  await committing;
});
