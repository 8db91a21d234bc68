/**
 * Background removals of the znodes that abandoned calls left. The owning object's `close` waits until all are done.
 */
export class Leftovers {
  private readonly removals = new Map<() => Promise<unknown>, Promise<unknown>>();
  private readonly retryRefused: (act: () => Promise<unknown>) => Promise<unknown>;

  /** @param retryRefused - Repeats a removal that a server refuses. A znode that stays would block its queue. */
  constructor(retryRefused = (act: () => Promise<unknown>) => act()) {
    this.retryRefused = retryRefused;
  }

  /** Starts the removal `act` at once. If it fails, {@link allRemoved} calls it again. */
  remove(act: () => Promise<unknown>): void {
    const done = this.retryRefused(act);
    this.removals.set(act, done);
    done.then(
      () => this.removals.delete(act),
      () => {},
    );
  }

  /**
   * Resolves when all removals are done, including those that are added meanwhile. @throws The error of a removal that
   * fails again.
   */
  async allRemoved(): Promise<void> {
    for (const [act, done] of this.removals) {
      try {
        await done;
      } catch {
        await act();
        this.removals.delete(act);
      }
    }
  }
}
