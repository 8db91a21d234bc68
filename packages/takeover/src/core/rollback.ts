/**
 * Rolls one server back: gives its vote to ZooKeeper with all of the member's data. That is a snapshot, which is
 * written while the member serves, and the log after it. ZooKeeper's own election then compares the logs.
 */
import type { TakeoverRecord } from "../agent/stage-file.ts";
import { isStandalone } from "../settings.ts";
import { interruption, refusal } from "../takeover-error.ts";
import type { AgentState } from "./agent-state.ts";
import { LoadWatch, STALLED } from "./load-watch.ts";
import { perform, type Task } from "./machine.ts";
import { liftFence } from "./take-vote.ts";
import { reclaim } from "./zookeeper-start.ts";

/** Whoever sets this also performs `cancelSnapshot`. */
export interface Cancellation {
  readonly isCancelled: boolean;
}

const NEVER: Cancellation = { isCancelled: false };

/**
 * Writes the engine's state as a snapshot, and proves that ZooKeeper can load it. The member may serve meanwhile, and
 * ZooKeeper still cannot start.
 */
export function* prepare(agent: AgentState, cancellation = NEVER): Task<void> {
  yield* perform("checkOwnVote", agent.returnsLate);
  yield* perform("block");
  yield* perform("fenceEpoch");
  yield* perform("emptyDirectories");
  if (cancellation.isCancelled) throw interruption();
  try {
    const index = yield* perform("writeSnapshot", agent.record);
    const beganMs = agent.nowMs;
    // mutation: test-load
    yield* perform("proveLoad", agent.record);
    agent.testLoadMs = agent.nowMs - beganMs;
    agent.snapshotIndex = index;
  } catch (error) {
    yield* perform("unpinLog");
    throw error;
  }
}

/**
 * Lets ZooKeeper load the snapshot while the member still votes. Ends when it waits for the log. The member must have
 * closed its ports for clients. The text in `currentEpoch` keeps ZooKeeper from voting, whatever happens to the
 * barrier.
 */
export function* loadEarly(agent: AgentState, cancellation = NEVER): Task<void> {
  yield* perform("makeBarrier");
  yield* perform("unblock");
  const isOwnStart = yield* agent.canStartZooKeeper();
  if (isOwnStart) yield* perform("startZooKeeper", agent.record.launch, false);
  const beganMs = agent.nowMs;
  let hasRun = false;
  for (const load = new LoadWatch(agent); !(yield* perform("awaitBarrier", 1000));) {
    if (cancellation.isCancelled) throw interruption();
    const failure = isOwnStart ? yield* perform("startFailure") : undefined;
    if (failure !== undefined) throw refusal(`ZooKeeper did not start: ${failure}.`);
    const runs = yield* perform("isZooKeeperRunning");
    if (hasRun && !runs) throw refusal("ZooKeeper exited while loading the data. See its log.");
    if (yield* load.hasStalled()) throw refusal(`ZooKeeper did not start: ${STALLED}.`);
    hasRun = runs;
  }
  agent.earlyLoadMs = agent.nowMs - beganMs;
}

/** Undoes a preparation, also after a crash. The member's ports must be closed if ZooKeeper was started. */
export function* abandon(agent: AgentState): Task<void> {
  agent.snapshotIndex = undefined;
  [agent.testLoadMs, agent.earlyLoadMs] = [0, 0];
  yield* perform("unpinLog");
  if (!(yield* perform("areOldFilesAside"))) return;
  // Stop the process first. The fence stays open until then, so after a crash this step is repeated.
  // mutation: stop-early-zookeeper
  if (!(yield* perform("isBlocked"))) yield* perform("stopZooKeeper", false);
  yield* perform("closeBarrier");
  yield* perform("block");
  // A supervisor may have started ZooKeeper again before the fence was closed. It would hold the ports, and wait at the
  // barrier for ever.
  // mutation: stop-restarted-zookeeper
  if (yield* perform("removeBarriers")) yield* perform("stopZooKeeper", false);
  yield* perform("emptyDirectories");
}

/**
 * Leaves ZooKeeper's directory ready for its start, in the stage `returning`. The member must have stopped. If this
 * fails before that stage, the member may start again.
 */
export function* giveBack(agent: AgentState, change: Partial<TakeoverRecord> = {}): Task<void> {
  const { last, acceptedEpoch } = yield* agent.engine();
  if (agent.record.isReclaiming === true) yield* reclaim(agent);
  // Once the fence is lifted, ZooKeeper may have written to its files, so they must not be touched again.
  // mutation: hand-over-once
  if (agent.record.stage !== "returning" || (yield* perform("isFenced"))) {
    yield* writeLog(agent);
    yield* perform("unpinLog");
    const accepted = Math.max(acceptedEpoch, last.epoch);
    const handedOver = yield* perform("fingerprint", [accepted, last.epoch]);
    // mutation: record-rollback-first
    yield* agent.write({ ...change, stage: "returning", handedOver });
    // mutation: hand-over-promise
    if (!isStandalone(agent.settings)) yield* perform("writeAcceptedEpoch", accepted);
    yield* liftFence(last.epoch);
    yield* perform("openBarrier");
  }
  // A crash may have left a barrier behind. ZooKeeper would wait there for ever.
  // mutation: remove-stale-barrier
  if (yield* perform("removeBarriers")) yield* perform("stopZooKeeper", false);
}

/**
 * Writes the log after the snapshot. If a transaction is one that ZooKeeper cannot read, a later snapshot that includes
 * it may still load.
 */
function* writeLog(agent: AgentState): Task<void> {
  const { snapshotIndex } = agent;
  try {
    if (snapshotIndex !== undefined) return yield* writeCheckedLog(agent);
  } catch (error) {
    if ((yield* agent.engine()).appliedIndex === snapshotIndex) throw error;
  }
  yield* abandon(agent);
  yield* prepare(agent);
  yield* writeCheckedLog(agent);
}

function* writeCheckedLog(agent: AgentState): Task<void> {
  yield* perform("checkOwnVote", agent.returnsLate);
  // mutation: hand-over-log
  yield* perform("writeLog");
}
