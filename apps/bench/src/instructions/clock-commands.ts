/** What `stepped-clock.ts` takes on a server's standard input. */

/** Advances the clock by {@link STEP_MS}, and runs the timers that are due. */
export const STEP = ".";
export const STEP_MS = 50;
/** Runs a full garbage collection. */
export const COLLECT = "c";
/** Collects the young generation. */
export const SCAVENGE = "y";
