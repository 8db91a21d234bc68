/** What a MultiLock knows of this package's locks. It is kept beside them, since programs subclass them. */

import type { Lease } from "../support/lease.ts";
import type { LockLease } from "../support/lock-lease.ts";
import type { Queue } from "../support/ticket.ts";
import type { Reentry } from "./reentry.ts";

export interface Parts {
  /** The queue that has the holders' znodes. */
  readonly holders: Pick<Queue, "client" | "path">;
  readonly reentry?: Pick<Reentry<LockLease>, "enter"> | undefined;
  /** Called when a MultiLock has taken this lease, and not the program itself. */
  readonly onTaken?: (lease: Lease) => void;
}

export const partsOf = new WeakMap<object, Parts>();
