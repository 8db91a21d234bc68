/**
 * Ownership that can be lost at any time, as given by locks, semaphores and elections.
 *
 * A lease is granted by remote servers. It has two safeguards. `signal` is aborted as early as this process can know
 * that the lease is lost: pass it to whatever you do under the lease. `token` protects data from a holder that did not
 * notice in time, since its process was paused or the network was slow. Send the token along with each write, and let
 * the resource refuse a token that is lower than one it has seen.
 */
import { CoordinationError, type Zxid } from "@rookery/client";
import { messageOf } from "./describe-error.ts";
import { recogniseCopies } from "./recognise-copies.ts";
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
   * Aborted before anybody else can hold the lease. A reconnect does not abort it. Its reason is a CoordinationError:
   *
   * - `CONNECTION_LOSS`: the servers have not confirmed the session for two thirds of its timeout, so they may soon
   *   expire it. An outage or a blocked event loop of up to half the timeout is survived.
   * - `CLOSED`: the client or the recipe is being closed.
   * - `ABORTED`: the lease is being released.
   * - `NO_NODE`, `SESSION_EXPIRED`: somebody else has deleted the znode or ended the session. The holder can learn of
   *   that only afterwards.
   *
   * A lost lease never becomes good again: release it, and acquire another.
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
 * The work under a lease has returned, but the lease was lost before. So another holder may have worked at the same
 * time. The code is `LEASE_LOST`, and `cause` is the reason of the loss.
 */
export class LeaseLostError<T = unknown> extends CoordinationError {
  /** What the work has returned. */
  readonly result: T;

  constructor(path: string, result: T, cause: unknown) {
    const text =
      `${path}: the lease was lost before its work ended: ${messageOf(cause)}. If the work is safe beside another ` +
      "holder, as with a fencing token, catch the code LEASE_LOST and use the error's result";
    super("LEASE_LOST", text, { path, cause, outcome: "unknown" });
    this.result = result;
  }
}

recogniseCopies(LeaseLostError, "LeaseLostError");
