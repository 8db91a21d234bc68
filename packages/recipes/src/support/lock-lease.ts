/** The lease of a ticket that has reached the front of its queue. */
import { CoordinationError, isCoordinationError, offAbort, onAbort, type Zxid } from "@rookery/client";
import { awaitCleanUp } from "./await-clean-up.ts";
import type { Lease } from "./lease.ts";
import { DISTRUST_TEXTS, type Distrust, SessionTrust } from "./session-trust.ts";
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
  private readonly trust: SessionTrust;
  private readonly ended = new AbortController();
  private readonly unwatchTrust: (() => void) | undefined;

  constructor(ticket: Ticket) {
    this.ticket = ticket;
    this.trust = SessionTrust.of(ticket.queue.client);
    onAbort(ticket.signal, this.onOver);
    this.unwatchTrust = this.trust.watch(this.onDistrust);
  }

  get path(): string {
    return this.ticket.path;
  }

  get token(): Zxid {
    return this.ticket.token;
  }

  get signal(): AbortSignal {
    // mutation: lease-reads-clock
    this.trust.checkClock();
    return this.ended.signal;
  }

  get revocation(): AbortSignal {
    return this.ticket.revocation;
  }

  /** The error if the release has found that the znode was deleted before. */
  get lateLoss(): CoordinationError | undefined {
    return this.ticket.lateLoss;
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
    this.unwatchTrust?.();
    offAbort(this.ticket.signal, this.onOver);
    this.ended.abort(reason);
  }

  private readonly onOver = (): void => this.end(this.ticket.signal.reason);

  private readonly onDistrust = (why: Distrust): void => {
    const { path } = this;
    this.end(new CoordinationError(why, `${path}: ${DISTRUST_TEXTS[why]}`, { path }));
  };
}

/** Undefined if the lease could not be relied on from the beginning. Ask again after the reply to another request. */
export function holdOf(ticket: Ticket): Hold | undefined {
  return isReliable(ticket) ? unlessEnded(new Hold(ticket)) : undefined;
}

/** The lease of a client that is being closed ends as it begins. */
export function unlessEnded<H extends Hold>(hold: H): H | undefined {
  return hold.signal.aborted ? undefined : hold;
}

/** Whether a lease on this ticket can be relied on now. If not, ask again after the reply to another request. */
export function isReliable({ queue: { client }, signal }: Ticket): boolean {
  if (signal.aborted) {
    return false;
  }
  const trust = SessionTrust.of(client);
  trust.renew();
  return trust.isFresh;
}

/** Why a lease was lost. Undefined while it is held, and if its holder has given it up. */
export function lossOf(lease: Lease): unknown {
  const { aborted, reason } = lease.signal;
  if (aborted && !isCoordinationError(reason, "ABORTED")) {
    return reason;
  }
  if (lease instanceof Hold) {
    return lease.lateLoss;
  }
  const parts = "leases" in lease ? (lease.leases as readonly Lease[]) : [];
  return parts.map(lossOf).find((loss) => loss !== undefined);
}
