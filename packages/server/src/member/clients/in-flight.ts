/** The writes that are on their way through the log. */
import { Fifo } from "@rookery/protocol/internal";
import type { Proposal } from "./client.ts";

export class InFlight {
  /** Writes that have an index and are not applied yet, in its order. The leader has those of all clients; other members have their own. */
  readonly proposed = new Fifo<Proposal>();
  /** Writes that were sent to the leader, or are about to be, and have no index yet. */
  readonly forwarded = new Fifo<Proposal>();
  forwardedBytes = 0;

  get count(): number {
    return this.proposed.length + this.forwarded.length;
  }

  /** This member will never know what becomes of them. */
  forget(): void {
    this.proposed.clear();
    this.forwarded.clear();
    this.forwardedBytes = 0;
  }
}
