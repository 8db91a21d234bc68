/** What a process remembers of other servers and ensembles. Only `step` in `machine.ts` changes it. */
import type { Lineage } from "@rookery/protocol/peer";
import { NO_CLUSTER, type Older } from "../member/base/peers.ts";
import type { View } from "./view.ts";

export interface State {
  /** Ensembles that answered at an address in this server's lines. */
  readonly reached: Set<string>;
  /** The ensemble of each connected server that has named one. */
  readonly linked: Map<number, string>;
  /** A server with data that this one has been connected to. From then on, this process bootstraps nothing. */
  witness: number | undefined;
  /** The call of an older ensemble that no other has confirmed yet. */
  unconfirmed: (Older & { readonly atMs: number }) | undefined;
  /**
   * The lineage of each ensemble that this server has met while it was empty. The state brings it only with the first
   * snapshot.
   */
  readonly lineages: Map<string, Lineage>;
  /** The restored servers that wait for this one, with their cluster ids. */
  readonly inviters: Map<number, string>;
  /** When a server of a replaced ensemble was last met under each id. */
  readonly leftovers: Map<number, number>;
  /** When a server of a successor was last met in each member's seat. */
  readonly successors: Map<number, number>;
  /** The replaced ensemble that was last met while it served, and when. */
  servingLeftover: { readonly clusterId: string; readonly atMs: number } | undefined;
  isPermitted: boolean;
  isSuperseded: boolean;
}

export function initialState(): State {
  return {
    reached: new Set(),
    linked: new Map(),
    witness: undefined,
    unconfirmed: undefined,
    lineages: new Map(),
    inviters: new Map(),
    leftovers: new Map(),
    successors: new Map(),
    servingLeftover: undefined,
    isPermitted: false,
    isSuperseded: false,
  };
}

/** The lineage of this server's ensemble. Undefined unless that began with a restore. */
export function lineageOf({ lineages }: State, { lineage, own }: View): Lineage | undefined {
  return lineage ?? lineages.get(own ?? NO_CLUSTER);
}

/** Whether the data was restored, and has had no leader since. */
export function isUnled({ last, lineage }: View): boolean {
  return last.epoch < (lineage?.epoch ?? 0);
}
