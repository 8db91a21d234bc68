/** What a process remembers of other servers and ensembles. Only `step` in `machine.ts` changes it. */
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import type { View } from "./state-machine-input.ts";

/** A server of another ensemble. `dialledSid` is the member that this server has called, if the other one answered. */
export type Contact = PeerIdentity & { readonly dialledSid?: number };

export interface State {
  /** The last hello that was accepted under each id. */
  readonly hellos: Map<number, PeerIdentity>;
  /** The ensemble of each connected server that has named one. */
  readonly linked: Map<number, string>;
  /** Ensembles that answered at an address in this empty server's lines. */
  readonly reached: Set<string>;
  /** The server of another ensemble that last answered at a member's address, by the member's id. */
  readonly strangers: Map<number, PeerIdentity & { readonly atMs: number }>;
  /** The process under each id that has led another history, and when it was last heard. */
  readonly forks: Map<number, { readonly bootId: number | undefined; readonly atMs: number }>;
  /** A server of an ensemble that this one has been connected to. From then on, this process bootstraps nothing. */
  witness: number | undefined;
  /** When this server was last refused, because a second process has its id. */
  duplicateMs: number;
  isPermitted: boolean;
  isSuperseded: boolean;
}

export function initialState(): State {
  return {
    hellos: new Map(),
    linked: new Map(),
    reached: new Set(),
    strangers: new Map(),
    forks: new Map(),
    witness: undefined,
    duplicateMs: Number.NEGATIVE_INFINITY,
    isPermitted: false,
    isSuperseded: false,
  };
}

/** Whether the data was restored, and has had no leader since. */
export function awaitsFirstLeader({ last, lineage }: View): boolean {
  return last.epoch < (lineage?.epoch ?? 0);
}

/** The end of this server's data. Undefined if it has none. */
export function writesOf({ last: { index, epoch, counter }, untilMs }: View): PeerIdentity["writes"] {
  return index === 0 ? undefined : { epoch, counter, untilMs };
}
