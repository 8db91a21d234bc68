/**
 * The rule of `lossPolicy: "timeout"`: a lease is trusted for two thirds of the session timeout after the last
 * confirmed contact, with or without a connection. A contact is confirmed when a `sync` has succeeded, and it counts
 * from when that `sync` was sent.
 *
 * **Why it is safe.** Another client gets the lease only after the session has expired. Only the leader expires a
 * session, a full timeout after it last knew of the client, and a new leader begins with a full timeout.
 *
 * - A reply shows that its request has arrived, but not when. So the time of sending counts, and a late reply, an event
 *   or a request without a reply proves nothing newer.
 * - The reply must come through the leader. A ZooKeeper follower that is cut off from its leader answers pings and
 *   reads for `syncLimit` ticks, and a read-only server for ever, while the leader counts the client as silent. Neither
 *   can complete a `sync`. So the client's own pings do not count here.
 * - The last third of the timeout is the margin for all assumptions below together.
 *
 * **Assumptions.**
 *
 * 1. Clocks may show any time, but run at about the same rate. The monotonic clock stops while a machine sleeps, so the
 *    wall clock counts too, and the one that has advanced further decides. A forward step can only end a lease early.
 * 2. The process runs its timers. One that is paused for a third of the timeout may act before it notices the loss.
 * 3. The leader knows of the confirmed contact. Rookery guarantees the two thirds after any answer (`expiry-rule.ts` of
 *    the server). A ZooKeeper follower reports its clients every half tick, so its leader may know only of the request
 *    before. That is older by a tenth of the timeout while a lease is held, and by up to a third at a session's first
 *    confirmation. After a stalled link or a blocked event loop it is older by that silence, which can exceed the
 *    margin. No request makes a follower report sooner, so it must not be cut off within half a tick of such a silence.
 * 4. A ZooKeeper leader that has lost its quorum completes a `sync` until it steps down. So `syncLimit` ticks must not
 *    exceed a third of the timeout.
 * 5. All servers grant the same timeout, and nobody else closes the session or deletes its znodes.
 */
import type { Client } from "@rookery/client";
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

/** A `sync` that was sent. */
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
  /** The last `sync`, unless it has failed. */
  private asked: Contact | undefined;
  private readonly holders = new Set<() => void>();
  private timer: NodeJS.Timeout | undefined;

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

  /** Asks for a confirmation if one is due. A request that waited for a connection would keep the process alive. */
  renew(): void {
    if (this.client.state === "connected" && this.ageShareOf(this.asked) >= RENEWAL_SHARE) {
      void detached(() => this.confirm());
    }
  }

  /** Renews the trust until the returned function is called. Calls `onLoss` if the trust ends before. */
  watch(onLoss: () => void): () => void {
    this.holders.add(onLoss);
    this.renew();
    this.schedule();
    return () => {
      this.holders.delete(onLoss);
      if (this.holders.size === 0) {
        clearTimeout(this.timer);
        this.timer = undefined;
      }
    };
  }

  private async confirm(): Promise<void> {
    const { client } = this;
    const contact = { monotonicMs: performance.now(), wallMs: Date.now(), timeoutMs: client.sessionTimeoutMs };
    this.asked = contact;
    try {
      // mutation: trust-needs-sync
      const reply = client.sync("/");
      // mutation: trust-needs-reply
      await reply;
      // A request that was made during a move may have reached a read-only server.
      if (client.state === "connected") {
        // A client with a retry policy may repeat an old request after a newer one.
        const isOvertaken = this.ageShareOf(this.confirmed) < this.ageShareOf(contact);
        // mutation: trust-from-sending
        this.confirmed = isOvertaken ? this.confirmed : contact;
        return;
      }
    } catch {
      // The next check asks again.
    }
    if (this.asked === contact) {
      this.asked = undefined;
    }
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
    if (this.leftMs > 0) {
      this.renew();
      this.schedule();
      return;
    }
    const lost = [...this.holders];
    this.holders.clear();
    for (const onLoss of lost) {
      onLoss();
    }
  }
}
