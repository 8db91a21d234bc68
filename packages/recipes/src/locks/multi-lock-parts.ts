/** What a MultiLock knows of this package's locks. It is kept beside them, since programs subclass them. */

import type { Lease } from "../support/lease.ts";
import type { Queue } from "../support/ticket.ts";

export interface Parts {
  /** The queue that has the holders' znodes. */
  readonly holders: Pick<Queue, "client" | "path">;
  /** Calls `act` as a known holder of the lock, so that a call inside it which waits for the lock gets a warning. */
  readonly asHolder?: <T>(lease: Lease, act: () => T | Promise<T>) => Promise<T>;
}

export const partsOf = new WeakMap<object, Parts>();
