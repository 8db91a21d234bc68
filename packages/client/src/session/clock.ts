/**
 * A clock that never goes back and does not stand still while the machine sleeps. The monotonic clock of most systems
 * stops during a sleep, while the servers' clocks go on. By such a clock, a session would look alive here after the
 * servers have ended it.
 */

/** Smaller differences come from the resolution of the clocks. In milliseconds. */
const JUMP_MS = 50;

/**
 * Returns a monotonic clock in milliseconds that includes time spent suspended. `runningMs` stops during a suspend, so
 * the amount by which the wall clock has advanced further since the last reading is added. A forward step of the wall
 * clock looks like a suspend. A backward step has no effect.
 */
export function suspendAwareClock(runningMs: () => number, wallMs: () => number): () => number {
  let aheadMs = wallMs() - runningMs();
  let sleptMs = 0;
  return () => {
    const running = runningMs();
    const jumpMs = wallMs() - running - aheadMs;
    if (jumpMs > JUMP_MS || jumpMs < -JUMP_MS) {
      aheadMs += jumpMs;
      if (jumpMs > 0) sleptMs += jumpMs;
    }
    return running + sleptMs;
  };
}
