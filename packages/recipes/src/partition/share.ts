/** A member's items, as one lease on the locks of all of them. */
import type { Zxid } from "@rookery/client";
import type { Lease } from "../support/lease.ts";
import { follow, type WaitOptions } from "../support/waiting.ts";

export interface Share extends Lease {
  /** Sorted. */
  readonly items: readonly string[];
  /** The member's znode. */
  readonly path: string;
  /** The fencing token of all items. For each item, it ascends from owner to owner. */
  readonly token: Zxid;
  /** Aborted like that of any lease, and with `ABORTED` when the member's items change. */
  readonly signal: AbortSignal;
  /** Like `release` of the partitioner, but it never releases a later share. */
  release(options?: WaitOptions): Promise<void>;
}

export class HeldShare implements Share {
  readonly items: readonly string[];
  readonly path: string;
  readonly token: Zxid;
  readonly release: Share["release"];
  private readonly leases: readonly Lease[];
  private readonly ended = new AbortController();
  private readonly unfollow: () => void;

  constructor(share: Pick<Share, "items" | "path" | "token" | "release">, leases: readonly Lease[]) {
    this.items = Object.freeze(share.items);
    this.path = share.path;
    this.token = share.token;
    this.release = share.release;
    this.leases = leases;
    this.unfollow = follow(
      this.ended,
      leases.map(({ signal }) => signal),
    );
  }

  get signal(): AbortSignal {
    // Reading a lease's signal checks the clock, for all leases of its client.
    void this.leases[0]?.signal;
    return this.ended.signal;
  }

  /** Aborts the signal. The locks stay. */
  end(reason: unknown): void {
    this.unfollow();
    this.ended.abort(reason);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  toJSON(): unknown {
    return { path: this.path, token: String(this.token), items: this.items };
  }
}
