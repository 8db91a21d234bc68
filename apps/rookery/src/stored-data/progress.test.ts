import { expect, it, onTestFinished, vi } from "vitest";
import { Progress } from "./progress.ts";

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
