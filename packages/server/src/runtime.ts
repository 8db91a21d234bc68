/** The real clock, timers and event loop of this process. */
import type { Runtime } from "./runtime-interfaces.ts";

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
