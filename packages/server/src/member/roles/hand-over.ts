/**
 * Leadership transfer, at shutdown or for an operator. The leader hands over to another member and helps it to take
 * over, so the others need not wait for an election timeout.
 */
import type { Runtime } from "../../runtime-interfaces.ts";
import type { Replication } from "../replication/replication.ts";

export class HandOver {
  private readonly waiting = new Set<() => void>();

  constructor(
    private readonly runtime: Runtime,
    private readonly replication: Replication,
  ) {}

  /**
   * Resolves when another member leads, or when that takes longer than an election.
   * @param to - The next leader. With 0, any voter.
   */
  async begin(to = 0): Promise<void> {
    const { replication, runtime, waiting } = this;
    if (replication.core.learners.size === 0) return;
    replication.transfer(to);
    await new Promise<void>((resolve) => {
      const done = () => {
        timer.stop();
        waiting.delete(done);
        resolve();
      };
      const timer = runtime.after(replication.timeouts.electionMs, done);
      waiting.add(done);
    });
  }

  /** Called when this member follows the new leader. */
  end(): void {
    for (const done of this.waiting) done();
  }
}
