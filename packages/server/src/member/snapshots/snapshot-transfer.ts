/** What both ends of a snapshot transfer share. */
import type { Position, RoleState } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { MemberContext } from "../context.ts";
import type { LogRetention } from "../disk-space/log-retention.ts";
import type { Replication } from "../replication/replication.ts";

/**
 * The transport of snapshots: {@link Replication}, or `corrupt-state-recovery.ts` while a member has no state to start
 * from.
 */
export type SnapshotTransport = Pick<
  Replication,
  "send" | "installing" | "install" | "snapshotFailed" | "snapshotSent"
> & {
  readonly role: Pick<RoleState, "epoch" | "leader">;
  readonly core: Pick<Replication["core"], "epochs" | "learners">;
};
export type Ports = Pick<MemberContext, "engine" | "runtime" | "logger" | "fail"> &
  Partial<Pick<MemberContext, "bounds" | "peers">>;

/** Keeps the log that a learner needs after its snapshot. */
export type LogHolds = Pick<LogRetention, "hold" | "release" | "releaseAll">;

/** How many chunks may be in flight. A receiver may have to buffer all of them. */
export const CREDITS = 8;

export type Offer = Extract<PeerMessage, { type: "snapshotOffer" }>;

export function samePosition(a: Position, b: Position): boolean {
  return a.index === b.index && a.chain === b.chain && a.epoch === b.epoch && a.counter === b.counter;
}
