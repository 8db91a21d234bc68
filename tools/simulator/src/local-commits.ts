/**
 * Which simulated servers commit locally (B4). The others do not ask for the leader's durable index, like a follower
 * that is no quorum with its leader.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import { stream } from "@rookery/stage";

/** Lower seeds have no local commits, so that they keep the order of events in which they found their bugs. */
const FIRST_SEED = 10_000;
const MIXED_SHARE = 0.2;

/** `mixed`: only the servers with odd ids commit locally. */
export type LocalCommits = "all" | "mixed" | undefined;

export function localCommitsOf(seed: number): LocalCommits {
  if (seed < FIRST_SEED) return undefined;
  return stream(seed, "local commits").happens(MIXED_SHARE) ? "mixed" : "all";
}

/** The message as server `from` sends it. */
export function asSentBy<Sent extends PeerMessage>(from: number, message: Sent, localCommits: LocalCommits): Sent {
  const asks = localCommits === "all" || (localCommits === "mixed" && from % 2 === 1);
  if (asks || message.type !== "appendAck" || message.commitsLocally !== true) return message;
  return { ...message, commitsLocally: undefined };
}
