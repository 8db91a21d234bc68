/** One server's takeover: finds its stage from its directory, and goes from each stage to the next. */
import type { Base, Stage, TakeoverRecord } from "../agent/stage-file.ts";
import { isStandalone, othersAddresses } from "../settings.ts";
import { codeOf, messageOf, refusal } from "../takeover-error.ts";
import type { AgentState } from "./agent-state.ts";
import {
  areAllZooKeeper,
  askOthers,
  beginMarking,
  doesZooKeeperServe,
  makeCutover,
  refusalOfMembers,
  refuseStops,
} from "./blank-voter.ts";
import {
  awaitEarlyServers,
  confirmRelease,
  confirmRollback,
  reportThroughOthers,
  sideWithQuorum,
} from "./confirmation.ts";
import { FollowingStage } from "./following.ts";
import { ignoringFailure, perform, type Task } from "./machine.ts";
import { abandon, giveBack } from "./rollback.ts";
import { type ServeOutcome, ServingStage } from "./serving.ts";
import { beginTaking, bootstrap, noteLostData, release, startZooKeeper, stopAndFence } from "./take-vote.ts";
import { reclaim, seesStart, startAndAwait } from "./zookeeper-start.ts";

/** How often a server without a vote polls the others, in milliseconds. */
const WAIT_MS = 500;
/** How long a released server keeps its status published, so that the command `release` sees it. */
const REPORT_MS = 2000;
/** How long a host waits before it repeats a step that has failed. */
const RETRY_MS = 5000;

const RETURNED =
  "This server was rolled back to ZooKeeper, and Rookery's data here is out of date. `rookery takeover finish` removes it. After that a new takeover can begin.";

const NO_MEMBER = "Rookery's server did not start. See its log.";

const keepsVote = (how: "release" | "return"): string =>
  `Rookery did not start, and ZooKeeper cannot start here while Rookery has its vote. Fix the cause, or run \`rookery takeover ${how} --here\`.`;

/** `rookery serve` on the data of a ZooKeeper server. The result is the exit code. */
export function* serve(agent: AgentState): Task<number> {
  yield* loadRecord(agent);
  if (agent.record.stage === "returned") throw refusal(RETURNED);
  try {
    for (;;) {
      const code = yield* runStage(agent);
      if (code !== undefined) return code;
    }
  } catch (error) {
    if (agent.isStopping && codeOf(error) === "ABORT_ERR") return 0;
    throw error;
  } finally {
    yield* perform("disconnect");
    yield* agent.closeEngine();
  }
}

/** `release --here` and `return --here`. The result is the new stage. */
export function* giveBackStopped(agent: AgentState, how: "release" | "return"): Task<Stage> {
  // After `finish` there is no record, and the member's data can still go back.
  if (!(yield* loadRecord(agent))) {
    if (how === "release" || !(yield* perform("hasData")))
      throw refusal(`No takeover has begun in ${agent.settings.dataDir}.`);
    agent.record = { ...agent.record, stage: "taken" };
  }
  if (!mayBeTaken(agent.record)) throw refusal("The vote of this server is ZooKeeper's already.");
  try {
    yield* noteLostData(agent);
    const { stage, base } = agent.record;
    const isOurs = stage === "returning" || (yield* agent.engine()).hasPromised;
    if (isOurs && how === "return") {
      // mutation: return-late-without-vote
      yield* checkLateReturn(agent);
      // No quorum is awaited: the operator goes from host to host. Without a command, the vote never turns back.
      yield* giveBack(agent, { doneWith: undefined });
      yield* (yield* agent.watchesOwnStart()) ? startAndAwait(agent) : startZooKeeper(agent);
      yield* agent.write({ stage: "returned", unconfirmed: undefined, problem: undefined });
    } else if (stage === "taken" && base === undefined && how === "return")
      throw refusal("This server has begun with an empty disk, and has no data yet that ZooKeeper could take.");
    else yield* release(agent, { unconfirmed: undefined, problem: undefined });
    return agent.record.stage;
  } finally {
    yield* agent.closeEngine();
  }
}

function* checkLateReturn(agent: AgentState): Task<void> {
  agent.returnsLate = !(yield* agent.engine()).belongs && (yield* doesZooKeeperServe(agent));
}

/** `finish --here`. The result is the side that keeps the vote. */
export function* finishStopped(agent: AgentState): Task<"Rookery" | "ZooKeeper"> {
  const record = yield* perform("readRecord");
  if (record === undefined) throw refusal(`No takeover has begun in ${agent.settings.dataDir}.`);
  agent.record = record;
  const isTaken = record.stage === "taken";
  if (!isTaken && mayBeTaken(record))
    throw refusal(`This server was stopped in the middle of a step (${record.stage}). Run \`rookery serve\` first.`);
  if (isTaken) {
    const { hasPromised } = yield* agent.engine();
    yield* agent.closeEngine();
    if (!hasPromised) throw refusal("Rookery has never served with this vote. Use `rookery takeover release --here`.");
    yield* abandon(agent);
  } else {
    // Invalidate the copy first, so that a crash cannot leave half of it in use.
    yield* agent.write({ base: undefined });
    yield* perform("removeData");
  }
  yield* perform("removeOldFiles", isTaken);
  yield* perform("removeRecord");
  return isTaken ? "Rookery" : "ZooKeeper";
}

function mayBeTaken({ stage }: TakeoverRecord): boolean {
  return stage !== "reading" && stage !== "following" && stage !== "returned";
}

/** Loads the takeover's record. Returns whether there is one. */
function* loadRecord(agent: AgentState): Task<boolean> {
  const { settings } = agent;
  const record = yield* perform("readRecord");
  if (record === undefined) return false;
  if (record.isAlone !== isStandalone(settings)) {
    const was = record.isAlone ? "was standalone" : "was part of an ensemble";
    throw refusal(
      `The server of ${settings.dataDir} ${was} when its takeover began. Start it with the same zoo.cfg until \`rookery takeover finish\`.`,
    );
  }
  agent.record = record;
  return true;
}

/** The result is the exit code, or undefined when another stage has begun. */
function* runStage(agent: AgentState): Task<number | undefined> {
  const { record } = agent;
  switch (record.stage) {
    case "reading":
      yield* begin(agent);
      return agent.isStopping && agent.record.stage === "reading" ? 0 : undefined;
    case "marking":
      yield* makeCutover(agent);
      return agent.isStopping && agent.record.stage === "reading" ? 0 : undefined;
    case "following":
      return yield* follow(agent);
    case "taking":
      return yield* take(agent, false);
    case "taken":
      // Restore the fence, in case it was removed.
      yield* abandon(agent);
      yield* perform("block");
      yield* perform("fenceEpoch");
      return yield* runMember(agent);
    case "releasing":
      if (record.base !== undefined) yield* agent.engine();
      yield* release(agent);
      return undefined;
    case "returning":
      if (record.isReclaiming === true) yield* reclaim(agent);
      else yield* resumeHandOver(agent);
      return undefined;
    case "returned":
      yield* perform("say", "The vote is ZooKeeper's again. Rookery stops.");
      return 0;
  }
}

/** The stage `reading`: the directory has only ZooKeeper's data. */
function* begin(agent: AgentState): Task<void> {
  const { settings } = agent;
  const { dataDir } = settings;
  if (yield* perform("isFenced")) {
    if (yield* perform("isEnsembleOurs", othersAddresses(settings))) return yield* joinEmpty(agent);
    throw refusal(
      `Rookery has taken the vote of ${dataDir} before, and its data is gone. ZooKeeper's old data must not vote again. ` +
        "Start this server when the others serve, and it takes the data from them. Otherwise restore a backup.",
    );
  }
  if (yield* perform("isZooKeeperRunning")) return yield* agent.write({ stage: "following" });
  // In a StatefulSet, a failure here stops the rollout before the next pod is replaced.
  // mutation: start-before-vote
  refuseStops(yield* perform("checkStart"));
  if (isStandalone(settings)) {
    if (!(yield* perform("hasEpochFile"))) return yield* beginTaking(agent);
    throw refusal(
      `${dataDir} has the data of a server of an ensemble, and the settings name no other servers. Give it the ensemble's zoo.cfg, or use \`rookery import\`.`,
    );
  }
  if (yield* perform("isEnsembleOurs", othersAddresses(settings))) return yield* joinEmpty(agent);
  yield* agent.write({});
  yield* perform("removeData");
  try {
    const stored = yield* importStored();
    while (!agent.isStopping && !(yield* choose(agent, stored))) yield* agent.pause(WAIT_MS);
  } catch (error) {
    if (agent.record.stage !== "reading" || codeOf(error) !== "REFUSED") throw error;
    yield* perform("removeData");
    yield* perform("removeRecord");
    throw error;
  }
}

/**
 * Imports a stopped server's files, or returns why they have no usable baseline zxid. They are read to their end even
 * then, so that a tree that is too large shows on the first server, while ZooKeeper still has a majority.
 */
function* importStored(): Task<Base | string> {
  try {
    return yield* perform("importBase", "stored");
  } catch (error) {
    if (codeOf(error) !== "STALE") throw error;
    return messageOf(error);
  }
}

/**
 * Finds the next stage of a stopped server of an ensemble. The result is false while it must wait. Its vote stays
 * ZooKeeper's meanwhile.
 * @param stored - The copy that was imported from its files, or why there is none.
 */
function* choose(agent: AgentState, stored: Base | string): Task<boolean> {
  const { dataDir } = agent.settings;
  const addresses = othersAddresses(agent.settings);
  // ZooKeeper may have been started meanwhile. Only its replies tell whether the baseline zxid counts.
  if (yield* perform("isZooKeeperRunning")) {
    yield* agent.write({ stage: "following" });
    return true;
  }
  const others = yield* askOthers(agent);
  if (typeof stored !== "string") {
    // A baseline zxid that nobody uses may be so old that the others' logs no longer reach back to it, so try to set a
    // new one.
    if (areAllZooKeeper(others) && (yield* beginMarking(agent, others)) === undefined) return true;
    const refused = yield* refusalOfMembers(agent, others);
    if (refused === undefined) yield* beginTaking(agent, { base: stored });
    else yield* agent.reportProblem(`${refused}. This server waits without a vote, and ZooKeeper can be started here.`);
    return refused === undefined;
  }
  if (yield* perform("isEnsembleOurs", addresses)) {
    yield* joinEmpty(agent);
    return true;
  }
  const why = yield* beginMarking(agent, others);
  if (why === undefined) return true;
  // A server that does not serve may be in an election, or wait for a majority.
  if (others.every((one) => one === undefined) && !(yield* perform("doesAnyAnswer", addresses))) {
    throw refusal(
      `${dataDir} holds the data of a ZooKeeper ensemble that does not run. ${stored}\n` +
        `Start ZooKeeper, and Rookery follows it. Or migrate with downtime: rookery import ${dataDir} --data-dir NEW, or ZOO_IMPORT_FROM in the image.`,
    );
  }
  yield* agent.reportProblem(
    `${stored} This server cannot set the baseline zxid: ${why}. It waits without a vote, until ZooKeeper is started here or the others run Rookery.`,
  );
  return false;
}

function* follow(agent: AgentState): Task<number | undefined> {
  // Close any session on another server, whose replies must not be taken for those of this host's.
  yield* perform("disconnect");
  const { unconfirmed } = agent.record;
  // mutation: retake-after-failed-release
  if (unconfirmed !== undefined && !(yield* confirmRelease(agent))) {
    yield* beginTaking(agent, { order: unconfirmed });
    return yield* take(agent, false);
  }
  const outcome = yield* new FollowingStage(agent).follow();
  if (outcome.next === "stop") return 0;
  if (outcome.next === "join") {
    yield* joinEmpty(agent);
    return undefined;
  }
  const { command, view } = outcome;
  agent.failure = undefined;
  agent.problem = undefined;
  agent.answer = undefined;
  try {
    yield* perform("commitCopy");
    yield* beginTaking(agent, { order: command.id, unconfirmed: command.id, problem: undefined });
  } catch (error) {
    return yield* releaseAfterFailure(agent, error, { order: command.id });
  }
  yield* ignoringFailure(agent.publish("taking", command.id, view, 300));
  return yield* take(agent, true);
}

/**
 * Joins a running Rookery ensemble with an empty disk. A late server's data may be a copy of a disk that has promised
 * epochs since. So it gets a new disk, and the leader moves the old disk's vote to it.
 */
function* joinEmpty(agent: AgentState): Task<void> {
  yield* perform("say", "The other servers run Rookery. Stopping ZooKeeper here, and synchronising from them.");
  yield* agent.closeEngine();
  yield* beginTaking(agent, { base: undefined, order: undefined, unconfirmed: undefined });
}

/**
 * A server that joins Rookery cannot give its vote back. If its ZooKeeper does not stop, it reports that through the
 * others.
 */
function* stopOrReport(agent: AgentState): Task<boolean> {
  try {
    yield* stopAndFence();
    return true;
  } catch (error) {
    if (codeOf(error) !== "REFUSED") throw error;
    yield* agent.recordProblem(messageOf(error));
    // The session may be one that knows only this host's ZooKeeper.
    yield* perform("updateServers", agent.others);
    // mutation: report-failed-stop
    yield* ignoringFailure(reportThroughOthers(agent, "taking"));
    yield* agent.pause(RETRY_MS);
    return false;
  }
}

function* take(agent: AgentState, isBehindCopy: boolean): Task<number | undefined> {
  const isJoining = agent.record.base === undefined && !isStandalone(agent.settings);
  if (isJoining && !(yield* stopOrReport(agent))) return agent.isStopping ? 0 : undefined;
  try {
    const hasVote = agent.record.base !== undefined && (yield* agent.engine()).belongs;
    if (!hasVote && !isJoining) yield* stopAndFence();
    if (agent.record.base === undefined) {
      yield* perform("removeData");
      if (isStandalone(agent.settings)) yield* agent.write({ base: yield* perform("importBase", "end") });
      // Record the stage now, since the new disk must not be removed again once it has promised an epoch.
      else yield* agent.write({ stage: "taken" });
    }
    const { base } = agent.record;
    if (base !== undefined) yield* bootstrap(agent, base, isBehindCopy);
  } catch (error) {
    // The vote cannot be released here: a joining server has no copy to follow with, and an engine that does not open
    // may have promised an epoch.
    if (agent.isStopping || (agent.record.base === undefined ? isJoining : !agent.isEngineOpen)) throw error;
    yield* releaseAfterFailure(agent, error);
    if (agent.record.doneWith !== undefined) return undefined;
    throw error;
  }
  return yield* runMember(agent);
}

/** Releases a vote that could not be taken, and publishes the reason. */
function* releaseAfterFailure(
  agent: AgentState,
  error: unknown,
  change: Partial<TakeoverRecord> = {},
): Task<undefined> {
  yield* agent.reportProblem(error);
  agent.failure = messageOf(error);
  yield* release(agent, change);
  yield* agent.closeEngine();
  if (codeOf(error) === "STALE" || codeOf(error) === "DAMAGED") yield* agent.write({ base: undefined });
  return undefined;
}

function* runMember(agent: AgentState): Task<number | undefined> {
  yield* perform("closeCopy");
  yield* agent.engine();
  // mutation: lost-disk-keeps-vote
  yield* noteLostData(agent);
  agent.hasMemberEnded = false;
  const code = yield* perform("startMember");
  if (code !== undefined) {
    if (agent.isStopping) return code;
    if ((yield* agent.engine()).hasPromised) return yield* onPromisedMemberDown(agent, code);
    if (agent.record.order !== undefined) return yield* releaseAfterFailure(agent, refusal(NO_MEMBER));
    // A vote that was taken without a command stays, since a pod has no ZooKeeper to go back to.
    // mutation: name-release-here
    if (agent.record.base !== undefined) yield* perform("say", keepsVote("release"));
    return code;
  }
  let outcome: ServeOutcome;
  try {
    const serving = new ServingStage(agent, yield* agent.engine());
    if (agent.record.stage !== "taken") yield* agent.write({ stage: "taken" });
    outcome = yield* serving.supervise();
    if (outcome.next === "finish") {
      yield* perform("disconnect");
      yield* perform("say", "The takeover is finished. ZooKeeper's old files are removed.");
    }
    if (outcome.next === "finish" || outcome.next === "end") yield* perform("awaitMember");
  } finally {
    yield* perform("stopMember");
  }
  agent.answer = undefined;
  if (outcome.next === "release" && !(yield* agent.engine()).hasPromised) {
    agent.failure = outcome.why ?? agent.failure;
    yield* release(agent);
    yield* perform("say", "The vote is ZooKeeper's again. Rookery follows it.");
    if (!(yield* agent.canStartZooKeeper())) yield* ignoringFailure(reportReleased(agent));
  } else if (outcome.next === "return") yield* rollBack(agent, outcome.command, outcome.why, outcome.headStartMs);
  else if (outcome.next !== "finish") yield* abandon(agent);
  return outcome.next === "end" || outcome.next === "finish" ? yield* perform("awaitMember") : undefined;
}

/**
 * A member that has promised an epoch does not start. An unconfirmed vote turns back, unless Rookery serves without it.
 */
function* onPromisedMemberDown(agent: AgentState, code: number): Task<number | undefined> {
  const { unconfirmed } = agent.record;
  yield* agent.recordProblem(NO_MEMBER);
  const mayTurnBack = unconfirmed !== undefined && (yield* agent.canStartZooKeeper());
  // mutation: turn-back-without-member
  if (!mayTurnBack || (yield* sideWithQuorum(agent)) === "Rookery") {
    yield* perform("say", keepsVote("return"));
    return code;
  }
  yield* rollBack(agent, unconfirmed, NO_MEMBER);
  if (agent.record.stage === "taken") yield* agent.pause(RETRY_MS);
  return undefined;
}

/**
 * Publishes the status after a release, through the existing session. A following server normally does that through its
 * own ZooKeeper, but in a pod none starts before the image changes.
 */
function* reportReleased(agent: AgentState): Task<void> {
  if (!(yield* perform("hasSession"))) return;
  agent.problem = "start ZooKeeper on this host";
  yield* agent.publish("following", agent.record.doneWith, yield* perform("readControl", false));
  yield* agent.pause(REPORT_MS);
}

/** @param why - Set if the vote turns back without a command that asks for it. */
function* rollBack(agent: AgentState, command: string, why?: string, headStartMs = 0): Task<void> {
  if (why !== undefined) yield* perform("say", `${why} The vote goes back to ZooKeeper.`);
  try {
    yield* handOver(agent, { doneWith: command, problem: why }, headStartMs);
  } catch (error) {
    // A write that has failed may still have reached the disk.
    const written = yield* perform("readRecord");
    if (written?.stage !== "taken") throw error;
    agent.record = written;
    yield* agent.failRollback(messageOf(error));
    yield* abandon(agent);
    yield* agent.write({ doneWith: command });
  }
}

/** Goes on with a rollback that was interrupted. It may have been one of `return --here`. */
function* resumeHandOver(agent: AgentState): Task<void> {
  // mutation: resume-late-return
  yield* checkLateReturn(agent);
  yield* handOver(agent);
}

/**
 * Gives the vote to ZooKeeper. If ZooKeeper does not come to serve, and has not used the vote, the member gets it
 * again.
 */
function* handOver(agent: AgentState, change: Partial<TakeoverRecord> = {}, headStartMs = 0): Task<void> {
  yield* giveBack(agent, change);
  // mutation: early-servers-first
  if (headStartMs > 0 && (yield* agent.canStartZooKeeper())) yield* awaitEarlyServers(agent, headStartMs);
  // mutation: await-zookeeper
  if (!(yield* seesStart(agent))) {
    yield* startZooKeeper(agent);
    return yield* agent.write({ stage: "returned", unconfirmed: undefined });
  }
  const beganMs = agent.nowMs;
  try {
    yield* startAndAwait(agent);
  } catch (error) {
    if (codeOf(error) !== "NOT_STARTED") throw error;
    // Reclaim only with a command to record as done. Otherwise the member would return its vote again at once.
    const isOfUse = !(yield* doesZooKeeperServe(agent)) && agent.record.doneWith !== undefined;
    // mutation: reclaim-after-failed-start
    if (isOfUse) yield* reclaim(agent);
    if (agent.record.stage === "taken") return yield* agent.failRollback(messageOf(error));
    yield* ignoringFailure(agent.write({ problem: messageOf(error) }));
    throw refusal(`${messageOf(error)} Fix that, and run \`rookery serve\` here again: it starts ZooKeeper.`);
  }
  // mutation: confirm-after-whole-load
  const loadMs = agent.nowMs - beganMs + Math.max(agent.testLoadMs, agent.earlyLoadMs);
  yield* confirmRollback(agent, loadMs);
}
