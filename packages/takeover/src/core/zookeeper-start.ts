/**
 * The last step of a rollback: sees that ZooKeeper really starts, and takes the vote again if it does not.
 * **Invariant** (T5): a vote comes back only if ZooKeeper's files are as they were handed over. ZooKeeper writes an epoch or a transaction
 * before it acknowledges it, so it has then promised nothing that Rookery's disk lacks.
 */
import { isStandalone } from "../settings.ts";
import { interruption, TakeoverError } from "../takeover-error.ts";
import type { AgentState } from "./agent-state.ts";
import { perform, type Task } from "./machine.ts";
import { liftFence, startZooKeeper } from "./take-vote.ts";

const ATTEMPTS = 3;
const POLL_MS = 250;
/** How long ZooKeeper may load, and how long a start command may take to bring forth a process that this host can see. */
const LOAD_MS = 600_000;
const APPEAR_MS = 120_000;

/**
 * Starts ZooKeeper, and ends when it has loaded its data. Where Rookery cannot start it, that is left to the operator.
 * @throws {@link TakeoverError} `NOT_STARTED`.
 */
export function* startAndAwait(agent: AgentState): Task<void> {
  const canAwait = agent.capabilities.seesStart && (yield* agent.canStartZooKeeper());
  // mutation: await-zookeeper
  if (!canAwait) return yield* startZooKeeper(agent);
  for (let attempt = 1; ; attempt++) {
    const failure = yield* startOnce(agent);
    if (failure === undefined) return;
    if (attempt === ATTEMPTS) throw notStarted(failure);
  }
}

/** Ends in the stage `taken` with the fence in place, or in `returning` without it if ZooKeeper has used the vote. */
export function* reclaim(agent: AgentState): Task<void> {
  if (agent.record.isReclaiming !== true && (yield* hasGoneOn(agent))) return;
  // Without this, a crash would leave a fence in the stage `returning`, which says that ZooKeeper has never run.
  // mutation: record-reclaim-first
  yield* agent.write({ isReclaiming: true });
  yield* perform("block");
  yield* perform("stopZooKeeper", false);
  yield* perform("fenceEpoch");
  // A supervisor may have started ZooKeeper since the first look.
  // mutation: reclaim-only-unused
  if (yield* hasGoneOn(agent)) {
    yield* liftFence();
    yield* agent.write({ isReclaiming: undefined });
  } else yield* agent.write({ isReclaiming: undefined, stage: "taken", handedOver: undefined });
}

/** Also true for the record of an earlier release, which cannot show the opposite. */
function* hasGoneOn({ record }: AgentState): Task<boolean> {
  return record.handedOver !== (yield* perform("fingerprint"));
}

/** The result is how the process has failed, if it has. */
function* startOnce(agent: AgentState): Task<string | undefined> {
  const { launch, handedOver } = agent.record;
  const isOwnStart = !(yield* perform("isZooKeeperRunning"));
  if (isOwnStart) yield* perform("startZooKeeper", launch, false);
  const isVisible = launch !== undefined && launch.isContained !== true;
  const beganMs = agent.nowMs;
  for (let hasRun = false; ; ) {
    const failure = isOwnStart ? yield* perform("startFailure") : undefined;
    if (failure !== undefined) return failure;
    if (yield* perform("isZooKeeperUp")) return undefined;
    if (handedOver !== undefined && (yield* hasGoneOn(agent))) return undefined;
    const runs = (yield* perform("findZooKeeper")) !== undefined;
    if (hasRun && !runs) return (isOwnStart ? yield* perform("startFailure") : undefined) ?? "its process has ended";
    // A standalone server shows that it has loaded only by its files.
    if (runs && handedOver === undefined && isStandalone(agent.settings)) return undefined;
    hasRun = runs;
    const limitMs = isVisible && !runs ? APPEAR_MS : LOAD_MS;
    if (agent.nowMs - beganMs > limitMs) throw notStarted(`it was not up within ${limitMs / 1000} s`);
    yield* agent.pause(POLL_MS);
    if (agent.isStopping) throw interruption();
  }
}

function notStarted(why: string): TakeoverError {
  return new TakeoverError("NOT_STARTED", `ZooKeeper did not start: ${why.replace(/\.$/, "")}.`);
}
