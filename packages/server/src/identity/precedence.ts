/**
 * Which of several related ensembles the advice keeps. All servers rank them in the same order, so that the data of one
 * survives even if every server's advice is followed at the same time.
 */
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { replaces } from "./ensemble-conflict.ts";

/** What is known of an ensemble. `writes` is the newest end of a log among its servers. */
export type Candidate = Pick<PeerIdentity, "clusterId" | "lineage" | "serving" | "writes">;

/** The ensemble with the newest data, among those that no command has replaced by another of them. */
export function preferred<One extends Candidate>(candidates: readonly One[]): One | undefined {
  const kept = candidates.filter((one) => !candidates.some((other) => replaces(other, one)));
  return kept.sort(compare).at(-1);
}

/** Whether the data was restored, and has had no leader since. */
export function hasHadNoLeader({ lineage, writes }: Candidate): boolean {
  return writes !== undefined && writes.epoch < (lineage?.epoch ?? 0);
}

function compare(one: Candidate, other: Candidate): number {
  const theirs = rankOf(other);
  const differences = rankOf(one).map((value, at) => value - (theirs[at] ?? 0));
  return differences.find((difference) => difference !== 0) ?? (one.clusterId < other.clusterId ? -1 : 1);
}

function rankOf(candidate: Candidate): readonly number[] {
  const { lineage, serving, writes } = candidate;
  const firstEpoch = lineage?.epoch ?? 0;
  // The log of a serving ensemble grows between two questions, and that must not change the order.
  if (serving === true) return [writes?.epoch ?? firstEpoch, Number.MAX_SAFE_INTEGER, 1, firstEpoch];
  return [writes?.epoch ?? 0, writes?.counter ?? 0, hasHadNoLeader(candidate) ? 0 : 1, firstEpoch];
}
