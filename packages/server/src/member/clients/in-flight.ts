/** The writes that are on their way through the log. */
import { Fifo } from "@rookery/protocol/internal";
import type { Proposal } from "./client.ts";

export class InFlight {
  /** Writes that have an index and are not applied yet, in its order. The leader has those of all clients; other members have their own. */
  readonly proposed = new Fifo<Proposal>();
  /** How many writes of this member's clients have no index yet, and their bytes. They are forwarded, or wait in the leader's scheduler. */
  undecided = 0;
  forwardedBytes = 0;
  /** The indexes of those in `proposed` that no client of this member has sent. */
  readonly foreign = new Fifo<number>();

  get count(): number {
    return this.proposed.length + this.undecided;
  }

  /** How many are from this member's own clients. */
  get ownCount(): number {
    return this.count - this.foreign.length;
  }

  /** The leader has applied the log up to this index. */
  applied(index: number): void {
    const { foreign } = this;
    while (foreign.length > 0 && (foreign.peek() as number) <= index) foreign.shift();
  }

  /** This member will never know what becomes of them. */
  forget(): void {
    this.proposed.clear();
    this.foreign.clear();
    this.undecided = 0;
    this.forwardedBytes = 0;
  }
}
