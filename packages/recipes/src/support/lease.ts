/**
 * Ownership that can be lost at any time, as given by locks, semaphores and elections.
 *
 * A lease is granted by remote servers. It has two safeguards. `signal` is aborted as early as this process can know
 * that the lease is lost: pass it to whatever you do under the lease. `token` protects data from a holder that did not
 * notice in time, since its process was paused or the network was slow. Send the token along with each write, and let
 * the resource refuse a token that is lower than one it has seen.
 */
import type { Zxid } from "@rookery/client";
import type { WaitOptions } from "./waiting.ts";

export interface Lease extends AsyncDisposable {
  /** The holder's znode. */
  readonly path: string;
  /**
   * The fencing token: the zxid that created the holder's znode. It ascends from holder to holder. JSON has no bigints:
   * write the lease itself, `JSON.stringify(lease)`, or `String(token)`.
   */
  readonly token: Zxid;
  /**
   * Aborted as soon as the lease can no longer be relied on, see {@link LossPolicy}, or when it has been released. Its
   * reason is a CoordinationError: `CONNECTION_LOSS`, `SESSION_EXPIRED`, `CLOSED`, `NO_NODE` if somebody deleted the
   * znode, and `ABORTED` for a release. A lost lease never becomes good again: release it, and acquire another.
   */
  readonly signal: AbortSignal;
  /**
   * Releases the lease. The signal is aborted at once. Resolves when the znode is gone, or after 3 seconds without an
   * answer of the servers. The options change only how long you wait: the znode goes all the same, as soon as there is
   * a connection or with the session. With `timeoutMs`, the call fails with `TIMEOUT` if the znode is not gone by then.
   * Call this for a lost lease, too, since its znode may still be there and hold up others.
   */
  release(options?: WaitOptions): Promise<void>;
}

/** What a lease has in addition while `withLock` runs a function with it. */
export interface Work {
  /**
   * Aborted with the lease's `signal`, and also with the `signal` that was given to `withLock`. In the second case the
   * lock is still held until the function returns. `timeoutMs` limits only the wait, and does not abort it.
   */
  readonly workSignal: AbortSignal;
}

/**
 * When a lease counts as lost:
 *
 * - `connection`: as soon as the connection breaks, since the session may have expired. This is safe, but each restart
 *   of the client's server ends the lease.
 * - `timeout`: when the servers have not confirmed the session for two thirds of its timeout, which is before they can
 *   expire it. This is safe too, and the lease survives a reconnect. An outage or a blocked event loop of up to half
 *   the timeout does not end it. The client sends a `sync` ten times per timeout while it has such a lease. A znode
 *   that somebody deletes during an outage is noticed after the reconnect. The reason of the loss is `CONNECTION_LOSS`.
 * - `session`: when the session has ended. Short breaks do no harm. But the servers may end the session, and grant the
 *   lease to another client, some time before this client learns of it. Use this only for work that a fencing token
 *   protects, or that may be done twice.
 */
export type LossPolicy = "connection" | "timeout" | "session";
