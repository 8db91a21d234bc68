/** A session as one member knows it. Only `table.ts` creates and changes one; everybody else gets a read-only view. */
import type { TreeSession } from "@rookery/tree";
import type { Timed } from "./expiry-queue.ts";

/** `closing`: a close is in flight, and further requests are dropped. `gone`: this member has forgotten the session. */
type State = "open" | "closing" | "gone";

/**
 * `local`: the session lives on this member alone. `upgrading`: it is local, and its creation is on its way to the log.
 */
export type Scope = "global" | "local" | "upgrading";

export class MutableSession<Connection> implements Timed {
  readonly id: bigint;
  /** The id in halves, unsigned 32 bits each. */
  readonly high: number;
  readonly low: number;
  state: State = "open";
  scope: Scope;
  timeoutMs: number;
  heardMs: number;
  dueMs = 0;
  /** The connection that holds the session now. */
  client: Connection | undefined = undefined;
  /** What the tree knows of the session; undefined until its creation has been applied. */
  tree: TreeSession | undefined = undefined;
  /** The hash of the password that the session's server has chosen for it. The log may leave it out. */
  proposedHash: Uint8Array | undefined = undefined;

  constructor(id: bigint, scope: Scope, timeoutMs: number, heardMs: number) {
    this.id = id;
    this.high = Number(BigInt.asUintN(32, id >> 32n));
    this.low = Number(BigInt.asUintN(32, id));
    this.scope = scope;
    this.timeoutMs = timeoutMs;
    this.heardMs = heardMs;
  }

  get gone(): boolean {
    return this.state === "gone";
  }

  /** Undefined for a public password: see `passwords.ts`. */
  get passwordHash(): Uint8Array | undefined {
    return this.tree === undefined ? this.proposedHash : this.tree.passwordHash;
  }

  get isLocal(): boolean {
    return this.scope !== "global";
  }
}

export type Session<Connection> = Readonly<MutableSession<Connection>>;

/** A small integer for the halves of an id, which a Map finds faster than a bigint. Sessions can share one. */
export function hashOfSession(high: number, low: number): number {
  return (low + Math.imul(high, 0x9e37_79b1)) & 0x3fff_ffff;
}
