/** Caches the last result of each DNS lookup, so that a failing or silent name server does not cost the session. */
import type { Environment } from "../environment.ts";

interface Entry<T> {
  known?: T;
  /** The lookup that is under way. There is one at a time for each name. */
  pending?: { readonly answer: Promise<T>; readonly sinceMs: number } | undefined;
}

export class LastKnown<T> {
  private readonly environment: Environment;
  private readonly entries = new Map<string, Entry<T>>();

  constructor(environment: Environment) {
    this.environment = environment;
  }

  /**
   * The result of `lookUp`, or the cached result if it fails or takes longer than `timeoutMs`. Rejects if there is
   * neither. A slow lookup continues, and its result serves the next call.
   */
  async get(name: string, timeoutMs: number, lookUp: () => Promise<T>): Promise<T> {
    const { environment } = this;
    const entry = this.entries.get(name) ?? {};
    this.entries.set(name, entry);
    entry.pending ??= { answer: remember(entry, lookUp()), sinceMs: environment.nowMs() };
    const { answer, sinceMs } = entry.pending;
    try {
      return await new Promise<T>((resolve, reject) => {
        const timer = environment.after(Math.max(0, sinceMs + timeoutMs - environment.nowMs()), () =>
          environment.afterInput(() => reject(new Error(`the lookup of ${name} has no answer yet`))),
        );
        answer.then(resolve, reject).finally(() => timer.stop());
      });
    } catch (error) {
      if (entry.known === undefined) throw error;
      return entry.known;
    }
  }

  /** Forgets all other names. */
  keepOnly(names: readonly string[]): void {
    for (const name of this.entries.keys()) {
      if (!names.includes(name)) this.entries.delete(name);
    }
  }
}

async function remember<T>(entry: Entry<T>, answer: Promise<T>): Promise<T> {
  try {
    entry.known = await answer;
    return entry.known;
  } finally {
    entry.pending = undefined;
  }
}
