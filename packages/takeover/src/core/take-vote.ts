/**
 * Takes the vote of one ZooKeeper server, and releases it again. **Invariant** (T1): a vote is ZooKeeper's or
 * Rookery's, never both. The stage is durable before each change of the owner, so after a crash between any two steps,
 * the server resumes with the same result.
 */
import { firstEpoch } from "@rookery/backup/internal";
import type { Base, TakeoverRecord } from "../agent/stage-file.ts";
import { refusal } from "../takeover-error.ts";
import type { AgentState } from "./agent-state.ts";
import { perform, type Task } from "./machine.ts";

/**
 * Does all that can be done while ZooKeeper still serves. From here on, only {@link release} lets ZooKeeper start
 * again.
 */
export function* beginTaking(agent: AgentState, change: Partial<TakeoverRecord> = {}): Task<void> {
  const launch = (yield* perform("findZooKeeper")) ?? agent.record.launch;
  yield* agent.write({ ...change, stage: "taking", launch });
  yield* perform("block");
}

/** Stops ZooKeeper permanently. */
export function* stopAndFence(): Task<void> {
  yield* perform("block");
  // mutation: stop-before-vote
  yield* perform("stopZooKeeper", true);
  yield* perform("fenceEpoch");
}

/** Lets ZooKeeper start again. @param epoch - Its `currentEpoch`. Default: the one that it had. */
export function* liftFence(epoch?: number): Task<void> {
  yield* perform("unblock");
  yield* perform("unfenceEpoch", epoch);
}

/**
 * Turns the engine into the disk of an initial member, with all that the stopped server had. A blank voter's disk stays
 * empty.
 * @param isBehindCopy - Whether to continue where the live copy stopped reading. Otherwise that position is searched
 *   for.
 */
export function* bootstrap(agent: AgentState, base: Base, isBehindCopy: boolean): Task<void> {
  const { belongs } = yield* agent.engine();
  // A second bootstrap would forget what the member has promised since.
  // mutation: take-vote-once
  if (belongs) return;
  const current = yield* perform("readEpoch", "currentEpoch");
  const accepted = yield* perform("readEpoch", "acceptedEpoch");
  // mutation: copy-log-tail
  if (!isBlank(base)) yield* perform("appendLogTail", current, isBehindCopy);
  // The epoch jumps ahead, by the same amount on all servers. A ZooKeeper server that somebody starts from old data
  // then rejects every client that has seen a zxid of Rookery's.
  const ahead = firstEpoch(Number(BigInt(base.mark.zxid) >> 32n), base.mark.timeMs) - 1;
  const { last } = yield* agent.engine();
  yield* perform("grantVote", base, Math.max(ahead, accepted, last.epoch));
}

/**
 * Treats a member whose data was removed or restored like one that has begun with an empty disk. The earlier data may
 * have promised an epoch, so the vote must not go back by itself with ZooKeeper's old files. Call it before the member
 * starts, since a new disk then joins the ensemble, too.
 */
export function* noteLostData(agent: AgentState): Task<void> {
  const { stage, base } = agent.record;
  const { belongs } = yield* agent.engine();
  if (stage === "taken" && base !== undefined && !belongs)
    yield* agent.write({ base: undefined, order: undefined, unconfirmed: undefined });
}

/**
 * Gives the vote back to ZooKeeper as it was. The member must have stopped. An open engine is a copy again, if it was
 * one.
 */
export function* release(agent: AgentState, change: Partial<TakeoverRecord> = {}): Task<void> {
  const hasPromised = agent.isEngineOpen && (yield* agent.engine()).hasPromised;
  // mutation: no-release-after-promise
  if (hasPromised)
    throw refusal(
      "This server has followed a leader of Rookery's, so ZooKeeper's old data is out of date. Use `rookery takeover return`.",
    );
  // mutation: record-release-first
  yield* agent.write({ ...change, stage: "releasing" });
  if (agent.isEngineOpen) {
    // mutation: revoke-released-vote
    yield* perform("revokeVote");
    // ZooKeeper's next election may cut the end of its log.
    // mutation: truncate-released-copy
    yield* perform("truncateUnapplied");
  }
  yield* liftFence();
  // `confirmRelease` starts ZooKeeper where it can watch the start.
  const unconfirmed = (yield* agent.watchesOwnStart()) ? agent.record.unconfirmed : undefined;
  if (unconfirmed === undefined) yield* startZooKeeper(agent);
  const { base, order: command } = agent.record;
  // ZooKeeper may now acknowledge writes after the baseline zxid, so this server can never again be a blank voter with
  // that baseline (T4).
  // mutation: blank-is-no-copy
  const kept = isBlank(base) ? undefined : base;
  yield* agent.write({
    stage: "following",
    base: kept,
    secret: undefined,
    order: undefined,
    doneWith: command,
    unconfirmed,
  });
}

/**
 * Starts ZooKeeper, unless it runs. A start that fails is the operator's to fix: the vote is ZooKeeper's in any case.
 */
export function* startZooKeeper(agent: AgentState): Task<void> {
  if (yield* perform("isZooKeeperRunning")) return;
  if (yield* agent.canStartZooKeeper()) yield* perform("startZooKeeper", agent.record.launch, true);
  else yield* perform("logZooKeeperDown", "takeover.startCommand is not set");
}

function isBlank(base: Base | undefined): boolean {
  return base !== undefined && base.digest === undefined;
}
