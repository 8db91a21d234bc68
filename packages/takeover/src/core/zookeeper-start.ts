/**
 * Verifies that ZooKeeper really starts when it has its vote back, and takes the vote again after a rollback that
 * fails.
 * **Invariant** (T5): a vote comes back only if ZooKeeper's files are as they were handed over. ZooKeeper writes an
 * epoch or a transaction before it acknowledges it, so it has then promised nothing that Rookery's disk lacks.
 */
import { localAddress } from "../settings.ts";
import { interruption, TakeoverError } from "../takeover-error.ts";
import type { AgentState } from "./agent-state.ts";
import { LoadWatch, STALLED } from "./load-watch.ts";
import { perform, type Task } from "./machine.ts";
import { liftFence, startZooKeeper } from "./take-vote.ts";

const ATTEMPTS = 3;
const POLL_MS = 250;
/** How long a start command may take until this host sees the process. */
const APPEAR_MS = 120_000;
/** How long an operator may take to start ZooKeeper here, and then on a majority. */
export const MANUAL_START_MS = 60_000;

/**
 * Whether this host can observe ZooKeeper's start, whoever starts it. A pod cannot: its ZooKeeper starts only after
 * Rookery has exited.
 */
export function* seesStart(agent: AgentState): Task<boolean> {
  return (yield* agent.watchesOwnStart()) || (agent.capabilities.seesStart && isVisible(agent));
}

/**
 * Starts ZooKeeper, or asks the operator to, and ends when it has loaded its data.
 * @throws {@link TakeoverError} `NOT_STARTED`.
 */
export function* startAndAwait(agent: AgentState): Task<void> {
  for (let attempt = 1; ; attempt++) {
    const failure = yield* startOnce(agent);
    if (failure === undefined) return;
    if (attempt === ATTEMPTS) throw notStarted(failure);
  }
}

/**
 * Ends in the stage `taken` with the fence in place, or in `returning` without it if ZooKeeper has used the vote. The
 * result says whether ZooKeeper was stopped.
 */
export function* reclaim(agent: AgentState): Task<boolean> {
  if (agent.record.isReclaiming !== true && (yield* hasUsedVote(agent))) return false;
  // Without this, a crash would leave a fence in the stage `returning`, which says that ZooKeeper has never run.
  // mutation: record-reclaim-first
  yield* agent.write({ isReclaiming: true });
  yield* perform("block");
  yield* perform("stopZooKeeper", false);
  yield* perform("fenceEpoch");
  // A supervisor may have started ZooKeeper since the first check.
  // mutation: reclaim-only-unused
  if (yield* hasUsedVote(agent)) {
    yield* liftFence();
    yield* agent.write({ isReclaiming: undefined });
  } else {
    const unconfirmed = agent.record.doneWith;
    // mutation: reclaimed-vote-is-unconfirmed
    yield* agent.write({ isReclaiming: undefined, stage: "taken", handedOver: undefined, unconfirmed });
  }
  return true;
}

/**
 * Whether ZooKeeper has changed its files since the hand-over. Also true for the record of an earlier release, which
 * has no fingerprint.
 */
function* hasUsedVote({ record }: AgentState): Task<boolean> {
  return record.handedOver !== (yield* perform("fingerprint"));
}

/** Starts ZooKeeper once. Returns how the process has failed, if it has. */
function* startOnce(agent: AgentState): Task<string | undefined> {
  const { launch, handedOver } = agent.record;
  const wasRunning = yield* perform("isZooKeeperRunning");
  const canStart = yield* agent.canStartZooKeeper();
  const isOwnStart = canStart && !wasRunning;
  if (isOwnStart) yield* perform("startZooKeeper", launch, false);
  else yield* startZooKeeper(agent);
  const beganMs = agent.nowMs;
  const load = new LoadWatch(agent);
  for (let hasRun = false; ;) {
    const failure = isOwnStart ? yield* perform("startFailure") : undefined;
    if (failure !== undefined) return failure;
    if (yield* perform("isZooKeeperUp")) return undefined;
    if (handedOver !== undefined && (yield* hasUsedVote(agent))) return undefined;
    const runs = (yield* perform("findZooKeeper")) !== undefined;
    const hasEnded = !runs && (hasRun || (wasRunning && !(yield* perform("isZooKeeperRunning"))));
    if (hasEnded) return (isOwnStart ? yield* perform("startFailure") : undefined) ?? "its process has ended";
    // After a release no fingerprint shows the start, and the election port may be out of reach or, on a standalone
    // server, missing.
    const [srvr] = handedOver === undefined ? yield* perform("askSrvr", [localAddress(agent.settings)]) : [];
    if (srvr !== undefined) return undefined;
    hasRun = runs;
    const appearMs = canStart ? APPEAR_MS : MANUAL_START_MS;
    if (isVisible(agent) && !runs && agent.nowMs - beganMs > appearMs)
      throw notStarted(`it was not up within ${appearMs / 1000} s`);
    if (yield* load.hasStalled()) throw notStarted(STALLED);
    yield* agent.pause(POLL_MS);
    if (agent.isStopping) throw interruption();
  }
}

function isVisible({ record: { launch } }: AgentState): boolean {
  return launch !== undefined && launch.isContained !== true;
}

function notStarted(why: string): TakeoverError {
  return new TakeoverError("NOT_STARTED", `ZooKeeper did not start: ${why.replace(/\.$/, "")}.`);
}
