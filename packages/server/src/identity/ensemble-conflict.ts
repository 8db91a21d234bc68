/**
 * Which of two ensembles stops when they meet (DESIGN.md of the consensus, §13.5). They are compared by their members'
 * addresses. Each address is given as its `addressHash`, which includes the server's id.
 */
import type { Hello } from "@rookery/protocol/peer";

/** What a server reports of its ensemble. */
type PeerEnsemble = Pick<Hello, "clusterId" | "lineage" | "members" | "missing" | "serving">;
type Ancestry = Pick<Hello, "clusterId" | "lineage">;

/** This server's view of its own ensemble. */
export interface OwnEnsemble extends Ancestry {
  readonly addresses: readonly number[];
  readonly voterAddresses: readonly number[];
  /** The addresses of this server, and of the members that are connected to it. */
  readonly presentAddresses: readonly number[];
}

/**
 * - `replaced`: the other ensemble's record says that it replaces this one.
 * - `displaced`: it was restored from this one's data without such a record, and serves at the address of a voter that
 *   this one has lost.
 * - `overlooked`: this ensemble was bootstrapped at the addresses of members that the other one has lost.
 * - `foreign`: none of these.
 */
export type Relation = "replaced" | "displaced" | "overlooked" | "foreign";

export function relationTo(other: PeerEnsemble, own: OwnEnsemble): Relation {
  // mutation: recorded-replacement
  if (replaces(other, own)) return "replaced";
  if (isSuccessor(other, own)) return hasTakenAddresses(other, own) ? "displaced" : "foreign";
  // A restored ensemble exists by its operator's decision, so it never stops for an older one. Nor does an ensemble
  // stop for a copy of itself.
  // mutation: restore-never-yields
  if (own.lineage !== undefined || other.lineage?.sources.includes(own.clusterId) === true) return "foreign";
  // If the other ensemble is connected to its members under these host names, it runs on other machines, as in another
  // Kubernetes namespace.
  // mutation: other-addresses-stop-nobody
  if (!coversMost(other.missing ?? [], own.addresses)) return "foreign";
  return "overlooked";
}

/** Whether a command has recorded that `one` replaces `other`. */
export function replaces({ lineage }: Ancestry, other: Ancestry): boolean {
  return lineage?.replaces?.includes(other.clusterId) === true;
}

/** Whether `one` was restored from the data of `other`, or later than `other` from data of a common source. */
export function isSuccessor(one: Ancestry, other: Ancestry): boolean {
  const ancestors = ancestorsOf(one);
  if (ancestors.includes(other.clusterId)) return true;
  const { sources = [], epoch = 0 } = other.lineage ?? {};
  const isLater = (one.lineage?.epoch ?? 0) > epoch;
  return isLater && !sources.includes(one.clusterId) && sources.some((id) => ancestors.includes(id));
}

/** Whether two ensembles continue one history, of which an operator keeps only one. A clone begins its own. */
export function shareAncestor(one: Ancestry, other: Ancestry): boolean {
  const theirs = ancestorsOf(other);
  return isSuccessor(one, other) || isSuccessor(other, one) || ancestorsOf(one).some((id) => theirs.includes(id));
}

/** The sources since the last clone. */
export function ancestorsOf({ lineage }: Pick<Ancestry, "lineage">): readonly string[] {
  // mutation: clone-replaces-nobody
  if (lineage === undefined || lineage.isClone) return [];
  return lineage.sources.filter((id) => lineage.originals?.includes(id) !== true);
}

/** Whether more than half of the addresses are among the members. */
export function coversMost(members: readonly number[], addresses: readonly number[]): boolean {
  return 2 * addresses.filter((address) => members.includes(address)).length > addresses.length;
}

/**
 * If both ensembles have a running server at one address, the same names lead to different hosts, and nothing was
 * replaced. Only a voter's address counts, so an ensemble that has all its voters is never displaced.
 */
function hasTakenAddresses({ members = [], missing = [], serving }: PeerEnsemble, own: OwnEnsemble): boolean {
  const taken = members.filter((address) => !missing.includes(address));
  // mutation: drill-stops-nobody
  const hasVoter = taken.some((address) => own.voterAddresses.includes(address));
  // mutation: copy-stops-nobody
  return serving === true && hasVoter && !taken.some((address) => own.presentAddresses.includes(address));
}
