/**
 * The time of a test ensemble. Its servers share a process, so they all pause while it does: at a breakpoint, in a long
 * synchronous test, or on a busy machine. On the real clock each would then blame the others, elect a new leader and
 * drop its clients.
 */

import { RUNTIME } from "../runtime.ts";
import type { Runtime } from "../runtime-interfaces.ts";

const SAMPLE_MS = 20;
/**
 * The most that the clock advances between two samples. A heartbeat and its answer take a few event-loop iterations.
 */
const ADVANCE_MS_MAX = 50;

export interface PauseFreeRuntime extends Runtime {
  stop(): void;
}

/** A runtime whose monotonic clock and one-shot timers do not count the pauses of the process. */
export function pauseFreeRuntime(): PauseFreeRuntime {
  let sampledMs = RUNTIME.monotonicMs();
  let pausedMs = 0;
  const monotonicMs = () => Math.min(RUNTIME.monotonicMs(), sampledMs + ADVANCE_MS_MAX) - pausedMs;
  const sampling = RUNTIME.every(SAMPLE_MS, () => {
    const nowMs = RUNTIME.monotonicMs();
    pausedMs += Math.max(0, nowMs - sampledMs - ADVANCE_MS_MAX);
    sampledMs = nowMs;
  });
  const after: Runtime["after"] = (ms, task) => {
    const dueMs = monotonicMs() + ms;
    const runIfDue = () => {
      const leftMs = dueMs - monotonicMs();
      if (leftMs < 1) task();
      else timer = RUNTIME.after(leftMs, runIfDue);
    };
    let timer = RUNTIME.after(ms, runIfDue);
    return { stop: () => timer.stop() };
  };
  return { ...RUNTIME, monotonicMs, after, stop: () => sampling.stop() };
}
