/**
 * Which of two ensembles stops when they meet (DESIGN.md of the consensus, §13.5). They are compared by their seats: a
 * checksum of id, host and port for each member.
 */
import type { Hello } from "@rookery/protocol/peer";

/** What a server reports of its ensemble. */
type Side = Pick<Hello, "clusterId" | "lineage" | "members" | "missing" | "serving">;

/** This server's view of its own ensemble. */
export interface OwnSide extends Pick<Side, "clusterId" | "lineage"> {
  readonly seats: readonly number[];
  /** The seats of this server, and of the members that are connected to it. */
  readonly presentSeats: readonly number[];
}

/**
 * - `replaced`: the other ensemble was restored from this one's data, and serves in the seats of members that this one
 *   has lost.
 * - `overlooked`: this ensemble was bootstrapped in the seats of members that the other one has lost.
 * - `foreign`: neither of these.
 */
export type Relation = "replaced" | "overlooked" | "foreign";

export function relationTo(other: Side, own: OwnSide): Relation {
  if (isSuccessor(other, own)) return hasTakenSeats(other, own) ? "replaced" : "foreign";
  // A restored ensemble exists by its operator's decision, so it never stops for an older one. Nor does an ensemble
  // stop for a copy of itself.
  // mutation: restore-never-yields
  if (own.lineage !== undefined || other.lineage?.sources.includes(own.clusterId) === true) return "foreign";
  // If the other ensemble is connected to its members under these host names, it runs on other machines, as in another
  // Kubernetes namespace.
  // mutation: other-addresses-stop-nobody
  if (!coversMost(other.missing ?? [], own.seats)) return "foreign";
  return "overlooked";
}

/** Whether `one` was restored from the data of `other`, or later than `other` from data of a common source. */
export function isSuccessor({ clusterId, lineage }: Side, other: Pick<Side, "clusterId" | "lineage">): boolean {
  // mutation: clone-replaces-nobody
  if (lineage === undefined || lineage.isClone) return false;
  if (lineage.sources.includes(other.clusterId)) return true;
  const { sources = [], epoch = 0 } = other.lineage ?? {};
  return !sources.includes(clusterId) && lineage.epoch > epoch && sources.some((id) => lineage.sources.includes(id));
}

/** Whether more than half of the seats are among the members. */
export function coversMost(members: readonly number[], seats: readonly number[]): boolean {
  return 2 * seats.filter((seat) => members.includes(seat)).length > seats.length;
}

/**
 * If both ensembles have a running server in one seat, the same names lead to different hosts, and nothing was
 * replaced.
 */
function hasTakenSeats({ members = [], missing = [], serving }: Side, { seats, presentSeats }: OwnSide): boolean {
  const taken = members.filter((seat) => seats.includes(seat) && !missing.includes(seat));
  // mutation: copy-stops-nobody
  return serving === true && taken.length > 0 && !taken.some((seat) => presentSeats.includes(seat));
}
