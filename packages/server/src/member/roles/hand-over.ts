/**
 * A leader that stops hands the lead to another member first, and helps it to begin. So the others need not wait until they notice that the
 * leader is silent.
 */
import type { Runtime } from "../base/ports.ts";
import type { Replication } from "../state/replication.ts";

export class HandOver {
  private done: (() => void) | undefined;

  constructor(
    private readonly runtime: Runtime,
    private readonly replication: Replication,
  ) {}

  /** Resolves when another member leads, or when that takes longer than an election. */
  async begin(): Promise<void> {
    const { replication, runtime } = this;
    if (replication.core.learners.size === 0) return;
    replication.transfer();
    await new Promise<void>((resolve) => {
      const timer = runtime.after(replication.timeouts.electionMs, resolve);
      this.done = () => {
        timer.stop();
        resolve();
      };
    });
    this.done = undefined;
  }

  /** This member follows another one. */
  end(): void {
    this.done?.();
  }
}
