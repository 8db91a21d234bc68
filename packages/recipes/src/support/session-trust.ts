/**
 * The rule of every lease: it is trusted for two thirds of the session timeout after the last confirmed contact, with
 * or without a connection. A contact is confirmed when a write has been answered, and it counts from when that was
 * sent.
 *
 * **Why it is safe.** Another client gets the lease only after the session has expired. Only the leader expires a
 * session, a full timeout after it last knew of the client, and a new leader begins with a full timeout.
 *
 * - A reply shows that its request has arrived, but not when. So the time of sending counts, and a late reply, an event
 *   or a request without a reply proves nothing newer.
 * - The reply must come through a leader that has its quorum. A ZooKeeper follower that is cut off answers pings and
 *   reads for `syncLimit` ticks, and a deposed leader a `sync` too, while the session runs out elsewhere. Neither can
 *   answer a write. Every write of the client counts. Without one, it sends a transaction of one check, which changes
 *   nothing and needs no permission: ZooKeeper commits a failed transaction too.
 * - The last third of the timeout is the margin for all assumptions below together.
 *
 * **Assumptions.**
 *
 * 1. Clocks may show any time, but run at about the same rate. The monotonic clock stops while a machine sleeps, so the
 *    wall clock counts too, and the one that has advanced further decides. A forward step can only end a lease early.
 * 2. The process runs its timers. One that is paused for a third of the timeout may act before it notices the loss.
 * 3. The leader knows of the confirmed contact. Rookery guarantees the two thirds after any answer (`expiry-rule.ts` of
 *    the server). A ZooKeeper follower reports its clients every half tick, which is at most a quarter of the timeout.
 *    So its leader may know only of an earlier request. That is older by a tenth of the timeout while a lease is held,
 *    and by up to a third before. A link that stalls for longer is left, and the leader sees the reconnect. A longer
 *    silence on one connection takes a pause of the process, see 2.
 * 4. All servers grant the same timeout, and nobody else closes the session or deletes its znodes.
 */
import { type Client, isCoordinationError, TransactionError } from "@rookery/client";
import { detached } from "./async-context.ts";

/** These are shares of the session timeout. */
const TRUSTED_SHARE = 2 / 3;
/** A new lease needs a confirmation that is younger than this, so that the next one has time to arrive. */
const FRESH_SHARE = 1 / 3;
/** A holder asks this often. An outage may begin just before it asks, so this shortens the outage that it survives. */
const RENEWAL_SHARE = 1 / 10;
/** Timers stop while the machine sleeps, so only frequent checks notice a sleep soon. */
const CHECK_SHARE = 1 / 30;
const CHECK_MS_MAX = 250;

/** Why a lease has ended: the client is being closed, or the session was not confirmed in time. */
export type Distrust = "CLOSED" | "CONNECTION_LOSS";

export const DISTRUST_TEXTS: Readonly<Record<Distrust, string>> = {
  CLOSED: "the client is closed",
  CONNECTION_LOSS: "the session was not confirmed for two thirds of its timeout, and may end",
};

/** A write that was sent. */
interface Contact {
  readonly monotonicMs: number;
  readonly wallMs: number;
  readonly timeoutMs: number;
}

const sessions = new WeakMap<Client["events"], SessionTrust>();

export class SessionTrust {
  private readonly client: Client;
  /** One of an earlier session does no harm: a later session cannot expire sooner than a timeout after it. */
  private confirmed: Contact | undefined;
  /** The last renewal, unless it has failed. */
  private asked: Contact | undefined;
  private readonly holders = new Set<(why: Distrust) => void>();
  private timer: NodeJS.Timeout | undefined;
  /** Set while the client knows that leases depend on it. */
  private endReliance: (() => void) | undefined;

  static of(client: Client): SessionTrust {
    const trust = sessions.get(client.events) ?? new SessionTrust(client);
    sessions.set(client.events, trust);
    return trust;
  }

  private constructor(client: Client) {
    this.client = client;
  }

  /** Whether a lease may begin now. If not, {@link renew} makes that true before the reply to any later request. */
  get isFresh(): boolean {
    return this.client.state === "connected" && this.ageShareOf(this.confirmed) < FRESH_SHARE;
  }

  /** Call this before a write is sent, and the returned function if the write has been applied. */
  beforeWrite(): () => void {
    const contact = this.contactNow();
    return () => this.accept(contact);
  }

  /** Asks for a confirmation if one is due. A request that waited for a connection would keep the process alive. */
  renew(): void {
    const ageShare = Math.min(this.ageShareOf(this.asked), this.ageShareOf(this.confirmed));
    if (this.client.state === "connected" && ageShare >= RENEWAL_SHARE) {
      void detached(() => this.confirm());
    }
  }

  /**
   * Renews the trust until the returned function is called. Calls `onLoss` if the trust ends before, and at once if the
   * client is being closed.
   */
  watch(onLoss: (why: Distrust) => void): () => void {
    this.holders.add(onLoss);
    if (this.endReliance === undefined) {
      const endReliance = this.client.relyOnSession(() => this.lose("CLOSED"));
      this.endReliance = this.holders.size > 0 ? endReliance : undefined;
    }
    if (this.holders.size > 0) {
      this.renew();
      this.schedule();
    }
    return () => {
      this.holders.delete(onLoss);
      if (this.holders.size === 0) {
        this.rest();
      }
    };
  }

  /** Ends the leases if their time is over. After a pause of the process, that is before any timer has run. */
  checkClock(): void {
    this.acceptOwnWrites();
    if (this.holders.size > 0 && this.leftMs <= 0) {
      this.lose("CONNECTION_LOSS");
    }
  }

  private async confirm(): Promise<void> {
    const contact = this.contactNow();
    this.asked = contact;
    try {
      // mutation: trust-needs-write
      const reply = this.client
        .transaction()
        .check("/")
        .commit({ ordered: false, expectedCodes: ["NO_AUTH", "NO_NODE"] });
      // mutation: trust-needs-reply
      await reply;
    } catch (error) {
      // A Rookery server whose disk is full refuses the write, and keeps the session.
      if (!(error instanceof TransactionError || isCoordinationError(error, "SYSTEM_ERROR"))) {
        // The next check asks again.
        this.asked = this.asked === contact ? undefined : this.asked;
        return;
      }
    }
    this.accept(contact);
  }

  /** A renewal waits behind the holder's own calls, so their replies must count too. */
  private acceptOwnWrites(): void {
    const ageMs = this.client.confirmedWriteAgeMs;
    if (Number.isFinite(ageMs)) {
      const { monotonicMs, wallMs, timeoutMs } = this.contactNow();
      this.accept({ monotonicMs: monotonicMs - ageMs, wallMs: wallMs - ageMs, timeoutMs });
    }
  }

  private contactNow(): Contact {
    return { monotonicMs: performance.now(), wallMs: Date.now(), timeoutMs: this.client.sessionTimeoutMs };
  }

  private accept(contact: Contact): void {
    // A write that was repeated may be answered after a newer one.
    const isOvertaken = this.confirmed !== undefined && this.confirmed.monotonicMs > contact.monotonicMs;
    // mutation: trust-from-sending
    this.confirmed = isOvertaken ? this.confirmed : contact;
  }

  /** The age of a contact, as a share of the session timeout. */
  private ageShareOf(contact: Contact | undefined): number {
    if (contact === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    // mutation: trust-counts-sleep
    const ageMs = Math.max(performance.now() - contact.monotonicMs, Date.now() - contact.wallMs);
    return ageMs / Math.min(contact.timeoutMs, this.client.sessionTimeoutMs);
  }

  private get leftMs(): number {
    // mutation: trust-ends-early
    return (TRUSTED_SHARE - this.ageShareOf(this.confirmed)) * this.client.sessionTimeoutMs;
  }

  private schedule(): void {
    if (this.timer === undefined && this.holders.size > 0) {
      const ms = Math.max(0, Math.min(this.leftMs, CHECK_SHARE * this.client.sessionTimeoutMs, CHECK_MS_MAX));
      this.timer = detached(() => setTimeout(() => this.check(), ms));
      // Not every environment has Node's timers.
      this.timer.unref?.();
    }
  }

  private check(): void {
    this.timer = undefined;
    this.checkClock();
    if (this.holders.size > 0) {
      this.renew();
      this.schedule();
    }
  }

  private lose(why: Distrust): void {
    // A holder may close the client from its listener, which must then find the holders that are left.
    for (const onLoss of Array.from(this.holders)) {
      if (this.holders.delete(onLoss)) {
        onLoss(why);
      }
    }
    if (this.holders.size === 0) {
      this.rest();
    }
  }

  private rest(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.endReliance?.();
    this.endReliance = undefined;
  }
}
