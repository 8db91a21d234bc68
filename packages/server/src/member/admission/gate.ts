/**
 * A gate decides whether a connection's next request may be dispatched. It holds no request and touches no socket.
 * **Invariant**: a gate that answers `wait` sees to it that the client is woken: through its `waitList`, or by an event
 * of that connection.
 */
import type { Client } from "../clients/client.ts";
import type { Request } from "../clients/inbox.ts";
import type { WaitList } from "../clients/wakeups.ts";

/**
 * - `yield`: the request could pass, but the clients in the gate's wait list go first. Not for a request that has
 *   waited.
 * - `reject`: it is answered with THROTTLEDOP.
 * - `close`: the connection is closed, for this reason.
 */
export type Verdict = "pass" | "wait" | "yield" | "reject" | { readonly close: string };

export interface Gate {
  /** Where clients wait for what this gate guards. Undefined if they wait for something of their own. */
  readonly waitList: WaitList | undefined;
  /** Whether a wait here is due to the client's own pace, and not to the server's load. */
  readonly isPacing: boolean;
  check(client: Client, request: Request): Verdict;
}
