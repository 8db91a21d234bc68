/** What a MultiLock knows of this package's locks. It is kept beside them, since programs subclass them. */
import type { LockLease } from "../support/hold.ts";
import type { Queue } from "../support/ticket.ts";
import type { Reentry } from "./reentry.ts";

export interface Parts {
  /** The queue that has the holders' znodes. */
  readonly holders: Pick<Queue, "client" | "path">;
  readonly reentry?: Pick<Reentry<LockLease>, "enter"> | undefined;
}

export const partsOf = new WeakMap<object, Parts>();
