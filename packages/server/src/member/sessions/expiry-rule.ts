/**
 * When a global session may end. `../roles/session-expiry.ts` collects the facts, and acts on the answer.
 *
 * **Invariant** (I14): a session does not end while its client trusts it, which is for two thirds of the timeout after
 * the last answer. Every answer comes from a server with a lease (`../replication/leases.ts`), in one of three ways:
 *
 * 1. From this leader, which has heard the request itself. The session lives for a timeout after that.
 * 2. From a server to which this leader has given the session. Either its reports show that the client was silent there
 *    for a whole timeout, or the session outlives that server's lease by the client's trust.
 * 3. Under an earlier leader. The session outlives all such leases by the client's trust.
 *
 * A message that is late or lost only postpones the end: it makes `heardMs` later, and `coveredMs` earlier. It cannot
 * postpone it for ever, because a server whose reports are late gets no further lease.
 *
 * Only durations are compared, so clocks may show any time. Their rates may differ by 1 %.
 */
import { onAnyClock, type Reporter } from "../replication/peer-lease.ts";

/** Clients trust a session for this share of its timeout after their last answer. */
export const TRUSTED_SHARE = 2 / 3;
/** A server that may have a connection of the session. */
export interface Holder {
  readonly server: Reporter;
  /** The server last heard the client no later than this, as far as it has reported. */
  readonly heardMs: number;
}

/**
 * The time before which the session must not end, by what is known now.
 * @param session - Its `heardMs` is the last time that any server is known to have heard the client, and not before
 *   this leader began.
 * @param earlierLeasesEndMs - No server answers clients under an earlier leader after this time.
 */
export function earliestExpiryMs(
  { heardMs, timeoutMs }: { readonly heardMs: number; readonly timeoutMs: number },
  holders: readonly Holder[],
  earlierLeasesEndMs: number,
): number {
  // mutation: expiry-waits-for-earlier-leader
  const earlierMs = earlierLeasesEndMs + onAnyClock(TRUSTED_SHARE * timeoutMs);
  return Math.max(heardMs + timeoutMs, earlierMs, ...holders.map((holder) => releaseMsOf(holder, timeoutMs)));
}

/** Until when this holder keeps the session alive. */
export function releaseMsOf({ server, heardMs }: Holder, timeoutMs: number): number {
  // mutation: expiry-waits-for-report
  if (server.coveredMs >= heardMs + timeoutMs) return heardMs + timeoutMs;
  const { leaseEndMs, disconnectedMs } = server;
  const trustedMs = leaseEndMs + onAnyClock(TRUSTED_SHARE * timeoutMs);
  // A live client also needs time to move. Most often a broken connection means that its server has stopped answering.
  return Math.max(trustedMs, Math.max(heardMs, Math.min(leaseEndMs, disconnectedMs)) + timeoutMs);
}
