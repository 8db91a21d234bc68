/** The writes that are proposed or forwarded, and not yet applied. */
import { Fifo } from "@rookery/protocol/internal";
import type { Proposal } from "./client.ts";
import { OwnWrites } from "./own-writes.ts";

export class InFlight {
  /** The writes of this member's own clients. */
  readonly own = new OwnWrites();
  /** On the leader: what it has proposed for any client or for itself, in the order of the log. */
  readonly proposed = new Fifo<Proposal>();
  /**
   * How many writes of this member's clients have no index yet, and their bytes. They are forwarded, or wait in the
   * leader's scheduler.
   */
  undecided = 0;
  forwardedBytes = 0;

  /** On the leader, the first term includes the second. */
  get count(): number {
    return Math.max(this.proposed.length + this.undecided, this.own.size);
  }

  /** The role has ended. Another leader may give the indexes to other entries. */
  endRole(): void {
    for (const write of this.own.all()) {
      write.index = 0;
      write.transaction = undefined;
    }
    this.proposed.clear();
    this.undecided = 0;
    this.forwardedBytes = 0;
  }
}
