/** Runs events and counts them. A run in which they fail would age nothing, and must not pass. */

/** On a busy machine, a session may expire or a handshake time out. */
const FAILED_SHARE_MAX = 0.05;

export class Tally {
  readonly done: Record<string, number> = {};
  readonly failed: Record<string, number> = {};
  readonly #lastErrors = new Map<string, unknown>();

  count(name: string, times = 1): void {
    this.done[name] = (this.done[name] ?? 0) + times;
  }

  async repeat(name: string, times: number, concurrency: number, event: () => Promise<unknown>): Promise<void> {
    let left = times;
    const work = async () => {
      while (left-- > 0) {
        try {
          await event();
          this.count(name);
        } catch (error) {
          this.failed[name] = (this.failed[name] ?? 0) + 1;
          this.#lastErrors.set(name, error);
        }
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  }

  assertFewFailures(): void {
    for (const [name, failed] of Object.entries(this.failed)) {
      const all = failed + (this.done[name] ?? 0);
      if (failed > FAILED_SHARE_MAX * all)
        throw new Error(`${failed} of ${all} ${name} failed, the last with: ${this.#lastErrors.get(name)}`);
    }
  }
}
