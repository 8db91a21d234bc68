/**
 * Background removals of the znodes that abandoned calls left. The owning object's `close` waits until all are done.
 */
export class Leftovers {
  private readonly clearing = new Map<() => Promise<unknown>, Promise<unknown>>();
  private readonly insist: (act: () => Promise<unknown>) => Promise<unknown>;

  /** @param insist - Repeats a removal that a server refuses. A znode that stays would block its queue. */
  constructor(insist = (act: () => Promise<unknown>) => act()) {
    this.insist = insist;
  }

  /** Begins `act` at once. If it fails, {@link gone} calls it again. */
  clear(act: () => Promise<unknown>): void {
    const done = this.insist(act);
    this.clearing.set(act, done);
    done.then(
      () => this.clearing.delete(act),
      () => {},
    );
  }

  /**
   * Resolves when everything is cleared away, including what is added meanwhile. @throws The error of anything that
   * cannot be cleared away.
   */
  async gone(): Promise<void> {
    for (const [act, done] of this.clearing) {
      try {
        await done;
      } catch {
        await act();
        this.clearing.delete(act);
      }
    }
  }
}
