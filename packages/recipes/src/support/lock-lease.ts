/** The lease of a ticket that has reached the front of its queue. */
import { CoordinationError, offAbort, onAbort, type SessionState, type Zxid } from "@rookery/client";
import { awaitCleanUp } from "./await-clean-up.ts";
import type { Lease, LossPolicy } from "./lease.ts";
import { SessionTrust } from "./session-trust.ts";
import type { Ticket } from "./ticket.ts";
import { checkWait, type WaitOptions } from "./waiting.ts";

/** A {@link Lease} whose holder can be asked to release it. */
export interface LockLease extends Lease {
  /**
   * Aborted when somebody asks the holder to release the lock, by `requestRelease`, {@link requestRevocation} or
   * Curator's Revoker. The lease stays valid until it is released: finish what is under way, and release it.
   */
  readonly revocation: AbortSignal;
}

export class Hold implements LockLease {
  protected readonly ticket: Ticket;
  protected readonly lossPolicy: LossPolicy;
  private readonly ended = new AbortController();
  private readonly unwatchTrust: (() => void) | undefined;

  /** Undefined if the lease could not be relied on from the beginning. */
  static of(ticket: Ticket, lossPolicy: LossPolicy): Hold | undefined {
    return isReliable(ticket, lossPolicy) ? new Hold(ticket, lossPolicy) : undefined;
  }

  constructor(ticket: Ticket, lossPolicy: LossPolicy) {
    this.ticket = ticket;
    this.lossPolicy = lossPolicy;
    const { client } = ticket.queue;
    if (lossPolicy === "connection") client.events.on("state", this.onState);
    this.unwatchTrust = lossPolicy === "timeout" ? SessionTrust.of(client).watch(this.onUnconfirmed) : undefined;
    onAbort(ticket.signal, this.onOver);
  }

  get path(): string {
    return this.ticket.path;
  }

  get token(): Zxid {
    return this.ticket.token;
  }

  get signal(): AbortSignal {
    return this.ended.signal;
  }

  get revocation(): AbortSignal {
    return this.ticket.revocation;
  }

  async release(options?: WaitOptions): Promise<void> {
    checkWait("release", options);
    return awaitCleanUp(this.ticket.queue.client, `releasing ${this.path}`, options, this.ticket.leave());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /** What `JSON.stringify` makes of a lease. JSON has no bigints, so the token is text there. */
  toJSON(): { readonly path: string; readonly token: string } {
    return { path: this.path, token: String(this.token) };
  }

  /** Ends the lease here, since it cannot be relied on any more. The znode stays until the release. */
  end(reason: CoordinationError): void {
    this.ticket.queue.client.events.off("state", this.onState);
    this.unwatchTrust?.();
    offAbort(this.ticket.signal, this.onOver);
    this.ended.abort(reason);
  }

  private readonly onOver = (): void => this.end(this.ticket.signal.reason);

  private readonly onUnconfirmed = (): void => {
    const { path } = this;
    const text = `${path}: the session was not confirmed for two thirds of its timeout, and may end`;
    this.end(new CoordinationError("CONNECTION_LOSS", text, { path }));
  };

  private readonly onState = (state: SessionState): void => {
    if (state === "connected") return;
    const { path } = this;
    this.end(new CoordinationError("CONNECTION_LOSS", `${path}: the connection broke, the session may end`, { path }));
  };
}

/** Whether a lease on this ticket can be relied on now. If not, ask again after the reply to another request. */
export function isReliable({ queue: { client }, signal }: Ticket, lossPolicy: LossPolicy): boolean {
  if (signal.aborted) {
    return false;
  }
  if (lossPolicy !== "timeout") {
    return lossPolicy === "session" || client.state === "connected";
  }
  const trust = SessionTrust.of(client);
  trust.renew();
  return trust.isFresh;
}
