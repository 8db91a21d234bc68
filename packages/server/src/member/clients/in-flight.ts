/** The writes that are on their way through the log. */
import { Fifo } from "@rookery/protocol/internal";
import type { Proposal } from "./client.ts";

export class InFlight {
  /** Writes that have an index and are not applied yet, in its order. The leader has those of all clients; other members have their own. */
  readonly proposed = new Fifo<Proposal>();
  /** How many writes of this member's clients have no index yet, and their bytes. They are forwarded, or wait in the leader's scheduler. */
  undecided = 0;
  forwardedBytes = 0;

  get count(): number {
    return this.proposed.length + this.undecided;
  }

  /** This member will never know what becomes of them. */
  forget(): void {
    this.proposed.clear();
    this.undecided = 0;
    this.forwardedBytes = 0;
  }
}
