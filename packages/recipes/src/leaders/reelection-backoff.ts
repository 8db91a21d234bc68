/** Paces a participant whose terms end at once, so that it does not write to the servers as fast as it can. */
import { pause } from "../support/auto-reset-event.ts";
import { backoffMs } from "../support/recovery.ts";

/** A term that lasts this long has done some work, and is a pause in itself. In milliseconds. */
const TERM_MS_MIN = 50;
const PAUSE_MS_MAX = 1000;

export class ShortTerms {
  private inARow = 0;

  /** Runs one term. */
  async measure(term: () => Promise<void>): Promise<void> {
    const startMs = performance.now();
    try {
      await term();
    } finally {
      this.inARow = performance.now() - startMs < TERM_MS_MIN ? this.inARow + 1 : 0;
    }
  }

  /** Call it before queueing again. It pauses from the second short term in a row. @throws The signal's reason. */
  async backOff(signal: AbortSignal): Promise<void> {
    // mutation: short-terms
    if (this.inARow > 1) await pause(backoffMs(this.inARow - 2, PAUSE_MS_MAX), signal);
  }
}
