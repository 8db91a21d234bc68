/**
 * Diagnoses a server that does not serve although its ensemble has a leader. `no-leader.ts` has the other cases.
 * **Invariant**: no remedy here discards data. A recovery would replace an ensemble that works.
 */
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Diagnosis, Remedy } from "./remedy.ts";

/** How far a server is with the leader's snapshot. `bytes` is the size of the leader's state on its disk. */
export type SnapshotProgress =
  | { readonly stage: "receiving"; readonly receivedBytes: number; readonly bytes: number }
  | { readonly stage: "installing" }
  | { readonly stage: "tooLarge"; readonly bytes: number };

/** Servers have the ids in their `myid` files. */
export interface Progress {
  readonly self: number;
  readonly leader: number;
  /** Two log indexes. `committed` is 0 until the leader has reported it. */
  readonly applied: number;
  readonly committed: number;
  readonly snapshot: SnapshotProgress | undefined;
}

const WAIT: Remedy = { action: "wait" };

/** For a server that leads or follows, and whose data is not current. */
export function whyCatchingUp(progress: Progress): Diagnosis {
  const who = progress.leader === progress.self ? "This server" : `Server ${progress.leader}`;
  const problem = `${who} is the leader. This server serves no clients until it has caught up. ${progressText(progress)}`;
  const { snapshot, leader } = progress;
  // The receiver opens the connection for a snapshot, although the leader may have opened the others.
  const hasNothing = snapshot?.stage === "receiving" && snapshot.receivedBytes === 0;
  return { problem, remedies: hasNothing ? [WAIT, { action: "checkRoute", server: leader }] : [WAIT] };
}

/** For a follower that cannot know how current its data is. */
export function whyWithoutLease(leader: number): Diagnosis {
  const problem =
    `Server ${leader} is the leader, and has not renewed this server's lease in time, so this server serves no ` +
    "clients. Check the link between the two, and the load of both.";
  return { problem, remedies: [WAIT] };
}

/** For a leader whose epoch has not begun yet. */
export function whyNotEstablished(missing: readonly number[]): Diagnosis {
  const problem = "This server was elected leader. Clients are served when a quorum has caught up with its log.";
  if (missing.length === 0) return { problem, remedies: [WAIT] };
  return {
    problem: `${problem} There is no connection to server ${missing.join(", ")}.`,
    remedies: [WAIT, { action: "connect", servers: missing }],
  };
}

/** For a server that has only heard of the leader. */
export function whyLeftOut(leader: number, missing: readonly number[], isReadOnly: boolean): Diagnosis {
  const effect = isReadOnly ? "its clients can only read" : "it serves no clients";
  const problem = `Server ${leader} is the leader, but this server has not joined it, so ${effect}.`;
  if (missing.length === 0) return { problem, remedies: [WAIT, { action: "alignLines" }] };
  return {
    problem: `${problem} There is no connection to server ${missing.join(", ")}.`,
    remedies: [{ action: "connect", servers: missing }, { action: "alignLines" }],
  };
}

/**
 * Keeps the advice about `clusterId` for an empty server. The leader that it has heard of may be another ensemble's,
 * if the reporting server was empty too when the two connected.
 * @internal
 */
export function withClusterIdAdvice(leftOut: Diagnosis, waiting: Diagnosis | undefined): Diagnosis {
  const unset = waiting?.remedies.find(({ action }) => action === "unsetClusterId");
  if (waiting === undefined || unset === undefined) return leftOut;
  return { problem: `${leftOut.problem} ${waiting.problem}`, remedies: [unset, ...leftOut.remedies] };
}

function progressText({ applied, committed, snapshot }: Progress): string {
  switch (snapshot?.stage) {
    case "receiving":
      return `It has received ${sizeText(snapshot.receivedBytes)} of the leader's snapshot, which takes ${sizeText(snapshot.bytes)} on disk.`;
    case "installing":
      return "It has received the leader's snapshot, and is installing it.";
    case "tooLarge":
      return `The leader's snapshot of ${sizeText(snapshot.bytes)} does not fit on its disk (see SNAPSHOT_NO_DISK_SPACE in its log).`;
    case undefined:
      return committed === 0
        ? "It has not begun to synchronise, which needs a write to its disk."
        : `It has applied ${applied} of ${Math.max(applied, committed)} committed log entries.`;
  }
}
