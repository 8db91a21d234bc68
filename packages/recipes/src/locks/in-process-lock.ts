/** A lock within this process: one holder at a time, in the order of the requests. */
import { offAbort, onAbort } from "@rookery/client";

export class Turns {
  isTaken = false;
  isClosed = false;
  private readonly waiters = new Set<(endTurn: (() => void) | undefined) => void>();

  /**
   * Resolves with the function that ends the turn, or with undefined once this is closed. @throws The signal's reason.
   */
  take(signal: AbortSignal): Promise<(() => void) | undefined> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const abort = () => {
        this.waiters.delete(wake);
        reject(signal.reason);
      };
      const wake = (endTurn: (() => void) | undefined) => {
        this.waiters.delete(wake);
        offAbort(signal, abort);
        resolve(endTurn);
      };
      onAbort(signal, abort);
      this.waiters.add(wake);
      this.advance();
    });
  }

  /** Nobody gets a turn any more. */
  close(): void {
    this.isClosed = true;
    this.advance();
  }

  private advance(): void {
    for (const wake of this.waiters) {
      if (this.isClosed) wake(undefined);
      else if (this.isTaken) return;
      else {
        this.isTaken = true;
        wake(this.endTurn);
      }
    }
  }

  private readonly endTurn = (): void => {
    this.isTaken = false;
    this.advance();
  };
}
