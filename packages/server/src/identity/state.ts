/** What a process remembers of other servers and ensembles. Only `step` in `machine.ts` changes it. */
import type { Lineage } from "@rookery/protocol/peer";
import { NO_CLUSTER, type Older, type PeerIdentity } from "../ensemble/peer-network-interface.ts";
import type { View } from "./state-machine-input.ts";

/** A server of another ensemble, and when it was met. */
export type RecentContact = PeerIdentity & { readonly atMs: number };

/** A server of another ensemble. `dialledSid` is the member that this server has called, if the other one answered. */
export type Contact = PeerIdentity & { readonly dialledSid?: number };

/** A server of another ensemble at a member's address. `isRelated`: it has that id, and continues the same history. */
export type Occupant = RecentContact & { readonly isRelated: boolean };

export interface State {
  /** Ensembles that answered at an address in this server's lines. */
  readonly reached: Set<string>;
  /** The ensemble of each connected server that has named one. */
  readonly linked: Map<number, string>;
  /** A server with data that this one has been connected to. From then on, this process bootstraps nothing. */
  witness: number | undefined;
  /** The servers that belonged to an ensemble when they were last heard, and whether each has reported data. */
  readonly witnesses: Map<number, boolean>;
  /** The call of an older ensemble that no other has confirmed yet. */
  unconfirmed: (Older & { readonly atMs: number }) | undefined;
  /**
   * The lineage of each ensemble that this server has met while it was empty. The state brings it only with the first
   * snapshot.
   */
  readonly lineages: Map<string, Lineage>;
  /** The restored servers that wait for this one, with their cluster ids. */
  readonly inviters: Map<number, string>;
  /** The connected servers that have been the only voter so far, and whose lines add this empty one. */
  readonly adders: Set<number>;
  /** The connected servers that had data at their handshake. */
  readonly withData: Set<number>;
  /** The servers of other ensembles that were last met at the members' addresses, by the member's id. */
  readonly occupants: Map<number, Occupant>;
  /**
   * The servers of related ensembles that were last met, at any address, by cluster id and server id. The server that
   * has an ensemble's data may be in nobody's lines but its own.
   */
  readonly relatives: Map<string, RecentContact>;
  /** While this server has no data: the connected servers with restored data that has had no leader, by their ids. */
  readonly restored: Map<number, PeerIdentity>;
  /** The ensemble that has given this empty server's id to another machine. */
  abandonedBy: RecentContact | undefined;
  /** When this server was last refused, because a second process has its id. */
  duplicateMs: number;
  isPermitted: boolean;
  isSuperseded: boolean;
}

export function initialState(): State {
  return {
    reached: new Set(),
    linked: new Map(),
    witness: undefined,
    witnesses: new Map(),
    unconfirmed: undefined,
    lineages: new Map(),
    inviters: new Map(),
    adders: new Set(),
    withData: new Set(),
    occupants: new Map(),
    relatives: new Map(),
    restored: new Map(),
    abandonedBy: undefined,
    duplicateMs: Number.NEGATIVE_INFINITY,
    isPermitted: false,
    isSuperseded: false,
  };
}

/** The lineage of this server's ensemble. Undefined unless that began with a restore. */
export function lineageOf({ lineages }: State, { lineage, own }: View): Lineage | undefined {
  return lineage ?? lineages.get(own ?? NO_CLUSTER);
}

/** Whether the data was restored, and has had no leader since. */
export function awaitsFirstLeader({ last, lineage }: View): boolean {
  return last.epoch < (lineage?.epoch ?? 0);
}

/** The end of this server's data. Undefined if it has none. */
export function writesOf({ last: { index, epoch, counter }, untilMs }: View): PeerIdentity["writes"] {
  return index === 0 ? undefined : { epoch, counter, untilMs };
}
