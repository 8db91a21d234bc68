import type { Process } from "@rookery/testkit/process";
import { expect, it, onTestFinished, vi } from "vitest";
import { Lockstep } from "./lockstep.ts";

it("work that waits for a server's timer while the clock stands still is given up", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const server: Partial<Process> = { signal: () => true, error: (problem) => new Error(problem) };
  const onFailure = vi.fn();
  new Lockstep([server as Process]).release(() => new Promise(() => {})).catch(onFailure);
  await vi.runAllTimersAsync();
  expect(onFailure).toHaveBeenCalledWith(new Error("did not answer"));
});
