import { expect, it, onTestFinished, vi } from "vitest";
import { Progress } from "./progress.ts";

it("a step shows the time left, from its size or from its share", ({ skip }) => {
  skip(process.stderr.isTTY === true, "a terminal gets one line that changes");
  let nowMs = 1000;
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  using written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const progress = new Progress("importing");
  for (const [totalMib, share] of [
    [40, undefined],
    [0, 0.1],
    [5, undefined],
  ] as const) {
    const add = progress.begin("writing", totalMib << 20);
    nowMs += 30_000;
    add(10 << 20, share);
  }
  expect(written.mock.calls.flat()).toEqual([
    "writing: 10 MiB, 25 %, about 90 s left\n",
    "writing: 10 MiB, 10 %, about 5 min left\n",
    "writing: 10 MiB\n",
  ]);
});

it("a long command writes a line into a log every 30 s, and a short one writes none", ({ skip }) => {
  skip(process.stderr.isTTY === true, "a terminal gets one line that changes");
  let nowMs = 1000;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    clock.mockRestore();
    written.mockRestore();
  });
  const progress = new Progress("restoring");
  for (let seconds = 1; seconds <= 70; seconds++) {
    nowMs += 1000;
    progress.add(2 ** 20);
  }
  expect(progress.end()).toBe("70.0 s");
  expect(written.mock.calls).toEqual([["restoring: 30 MiB\n"], ["restoring: 60 MiB\n"]]);
});
