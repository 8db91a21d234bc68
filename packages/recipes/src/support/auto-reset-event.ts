/** Wakes code that waits for a change. */
import { offAbort, onAbort } from "@rookery/client";
import { TIMER_MS_MAX } from "./waiting.ts";

/**
 * An auto-reset event for loops that read and then wait. `ring` is the listener of the one-shot watches that each read
 * sets. The bell remembers whether it has rung since `reset`, so that no event is missed between the read and the
 * wait. Only one caller at a time may wait.
 */
export class Bell {
  private rung = false;
  private wake: (() => void) | undefined;

  readonly ring = (): void => {
    this.rung = true;
    this.wake?.();
  };

  get hasRung(): boolean {
    return this.rung;
  }

  /** Resets the bell. Call it before each read. */
  reset(): void {
    this.rung = false;
  }

  /**
   * Resolves when the bell has rung, or after `ms` milliseconds, at most the longest time that a timer can wait.
   * @throws The signal's reason.
   */
  async wait(signal?: AbortSignal, ms?: number): Promise<void> {
    signal?.throwIfAborted();
    if (this.rung || (ms !== undefined && ms <= 0)) return;
    let timer: NodeJS.Timeout | undefined;
    let abort = () => {};
    try {
      await new Promise<void>((resolve, reject) => {
        this.wake = resolve;
        if (ms !== undefined) timer = setTimeout(resolve, Math.min(ms, TIMER_MS_MAX));
        abort = () => reject(signal?.reason);
        if (signal !== undefined) onAbort(signal, abort);
      });
    } finally {
      this.wake = undefined;
      clearTimeout(timer);
      if (signal !== undefined) offAbort(signal, abort);
    }
  }
}

/** @throws The signal's reason. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Bell().wait(signal, ms);
}
