/** The real clock, timers and event loop of this process. */
import type { Runtime } from "./member/base/ports.ts";
import { BUDGET, Turn } from "./member/base/turn.ts";

export const RUNTIME: Runtime = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  defer: (task) => void setImmediate(task),
  after(ms, task) {
    const timer = setTimeout(task, ms);
    timer.unref();
    return { stop: () => clearTimeout(timer) };
  },
  every(ms, task) {
    const timer = setInterval(task, ms);
    timer.unref();
    return { stop: () => clearInterval(timer) };
  },
};

/** Begins a slice of long work outside a member. The returned function says when the work must yield. */
export function beginSlice(): () => boolean {
  const turn = new Turn(RUNTIME);
  return () => turn.isSpent(BUDGET.longWork);
}
