/**
 * Confirms a switch, in either direction. It has succeeded once a client with the operator's credentials has written
 * through the new side. Until then the vote is unconfirmed, and its host keeps running so that it can turn back.
 * `serving.ts` confirms Rookery, and this file ZooKeeper.
 */
import { idOf, localAddress, serversOf } from "../settings.ts";
import { codeOf, interruption, messageOf } from "../takeover-error.ts";
import type { AgentState } from "./agent-state.ts";
import { RECONNECT_MS } from "./commands.ts";
import { ignoringFailure, perform, type Task } from "./machine.ts";
import { noWriteText, type Side } from "./remedies.ts";
import { MANUAL_START_MS, reclaim, startAndAwait } from "./zookeeper-start.ts";

/** A vote turns back when no client has written through its new side for this long. */
export const CONFIRM_MS = 30_000;
/**
 * The shorter deadline that applies while the other side serves. It also gives the other hosts time to make the switch.
 */
export const OUTVOTED_MS = 10_000;
const POLL_MS = 250;
/** How often a host polls once it waits for an operator. */
const BLOCKED_POLL_MS = 2000;

/** The side that has a quorum, by the answers to `srvr`. Rookery wins: ZooKeeper can have none beside it. */
export function* sideWithQuorum(agent: AgentState): Task<Side | undefined> {
  const all = (yield* perform("askSrvr", addressesOf(agent))).filter((one) => one !== undefined);
  return all.length === 0 ? undefined : all.some(({ isRookery }) => isRookery) ? "Rookery" : "ZooKeeper";
}

/**
 * How long an unconfirmed vote stays on this side. Hosts that are out of step meet on a side only if one of them stays
 * there for longer than the other stays away. So a stay on the side that served last is longer than a short one on the
 * new side, and every third stay on the new side is longer still. Otherwise they could change sides in turn forever.
 * The first two are short, because the side that served last is more likely to work.
 * @param command - The command under which the vote has moved.
 */
export function deadlineOn(side: Side, agent: AgentState, command: string | undefined): number {
  // mutation: prefer-last-side
  if (hasServedLast(side, agent, command)) return 2 * CONFIRM_MS;
  // mutation: stay-long-on-new-side
  return turnsBackUnder(agent, command) % 3 === 2 ? 3 * CONFIRM_MS : CONFIRM_MS;
}

/** Records that the vote leaves this side unconfirmed, for {@link deadlineOn}. */
export function recordTurnBack(side: Side, agent: AgentState, command: string | undefined): void {
  if (!hasServedLast(side, agent, command)) agent.turnsBack = { command, count: turnsBackUnder(agent, command) + 1 };
}

function turnsBackUnder({ turnsBack }: AgentState, command: string | undefined): number {
  return turnsBack.command === command ? turnsBack.count : 0;
}

function hasServedLast(side: Side, { record }: AgentState, command: string | undefined): boolean {
  return side === (command === record.order ? "ZooKeeper" : "Rookery");
}

/**
 * Ends when the servers on which ZooKeeper has started early serve, and after `limitMs` at the latest. ZooKeeper opens
 * its client port before it loads its data. Until another server accepts them, all clients would end up waiting there.
 */
export function* awaitEarlyServers(agent: AgentState, limitMs: number): Task<void> {
  for (const endMs = agent.nowMs + limitMs; agent.nowMs < endMs && !agent.isStopping;) {
    if ((yield* sideWithQuorum(agent)) === "ZooKeeper") return yield* agent.pause(RECONNECT_MS);
    yield* agent.pause(POLL_MS);
  }
}

/**
 * The end of a rollback. Ends in the stage `returned`, or in `taken` if ZooKeeper has formed no quorum and has not used
 * the vote. If ZooKeeper uses the vote just as it is stopped, the stage stays `returning`, and begins again.
 * @param loadMs - How long ZooKeeper took to load the data here. Other hosts may take that much longer, and a new
 *   leader writes all of it to a snapshot before it serves.
 */
export function* confirmRollback(agent: AgentState, loadMs: number): Task<void> {
  const isByHand = !(yield* agent.canStartZooKeeper());
  const limitMs = isByHand ? MANUAL_START_MS : deadlineOn("ZooKeeper", agent, agent.record.doneWith) + loadMs;
  let cause: string | undefined;
  for (const beganMs = agent.nowMs; ;) {
    const side = yield* sideWithQuorum(agent);
    const waitedMs = agent.nowMs - beganMs;
    // mutation: turn-back-when-outvoted
    const mayBeOutvoted = side === "Rookery" && waitedMs > OUTVOTED_MS;
    const isOverdue = waitedMs > limitMs || (mayBeOutvoted && (yield* failureOfWrite(agent, false)) === undefined);
    if (side === "ZooKeeper") {
      cause = yield* failureOfWrite(agent, true);
      // mutation: confirm-rollback-by-write
      if (cause === undefined) break;
    }
    if (isOverdue) {
      // mutation: reclaim-without-quorum
      const isStopped = side !== "ZooKeeper" && agent.record.doneWith !== undefined && (yield* reclaim(agent));
      if (agent.record.stage === "taken") {
        recordTurnBack("ZooKeeper", agent, agent.record.doneWith);
        return yield* agent.failRollback(noWriteText("ZooKeeper", false, cause));
      }
      // mutation: restart-after-late-use
      if (isStopped) return;
      if (side === "Rookery") {
        yield* perform(
          "say",
          "Rookery serves without this server. To rejoin: `rookery takeover finish`, then `serve`.",
        );
        break;
      }
      // A server that refuses this client's TLS does not answer `srvr` either. An attempt shows the cause.
      if (side === undefined) cause = yield* failureOfWrite(agent, false);
      // mutation: record-blocked-rollback
      if (cause !== undefined) yield* agent.recordProblem(noWriteText("ZooKeeper", side !== undefined, cause));
    }
    yield* agent.pause(isOverdue ? BLOCKED_POLL_MS : POLL_MS);
    if (agent.isStopping) throw interruption();
  }
  yield* agent.write({ stage: "returned", unconfirmed: undefined, problem: undefined });
}

/**
 * The end of a release: starts ZooKeeper on its old files. The result is false if it does not start and serves nowhere
 * else. Only Rookery can still use the vote then. If Rookery serves with another baseline zxid, the result is true, and
 * the host joins like any late one.
 */
export function* confirmRelease(agent: AgentState): Task<boolean> {
  let isReporting = false;
  while (!agent.isStopping) {
    const failure = yield* failureOfStart(agent);
    if (failure === undefined) break;
    agent.failure = failure;
    yield* agent.recordProblem(failure);
    let side: Side | undefined;
    do {
      yield* agent.pause(BLOCKED_POLL_MS);
      side = yield* sideWithQuorum(agent);
      // mutation: report-failed-release
      if (side === "ZooKeeper") yield* ignoringFailure(reportThroughOthers(agent, "following"));
    } while (side === "ZooKeeper" && !agent.isStopping && !(yield* perform("isZooKeeperRunning")));
    // The status ends with the session, which therefore stays while a supervisor restarts ZooKeeper in vain.
    isReporting = side === "ZooKeeper";
    if (isReporting) continue;
    const isOutdated = side === "Rookery" && (yield* haveOtherBaseline(agent));
    yield* perform("disconnect");
    if (agent.isStopping) continue;
    // mutation: retake-with-same-baseline
    if (agent.record.base !== undefined && !isOutdated) return false;
    if (side === "Rookery") break;
  }
  if (isReporting) yield* perform("disconnect");
  if (!agent.isStopping) yield* agent.write({ unconfirmed: undefined, problem: undefined });
  return true;
}

/**
 * Publishes the problem of a host that has no running server, through the other servers. Cancels a `go` that has failed
 * here.
 */
export function* reportThroughOthers(agent: AgentState, stage: "following" | "taking"): Task<void> {
  yield* perform("connect", agent.others);
  const view = yield* perform("readControl", false);
  const { command } = view;
  if (command?.kind === "go" && command.id === agent.record.unconfirmed)
    yield* perform(
      "issueCommand",
      { kind: "release", id: command.id, why: `server ${agent.id}: ${agent.problem}` },
      view,
    );
  yield* agent.publish(stage, undefined, view);
}

/** Whether the other servers are known to have left this copy's baseline zxid, so that its member cannot join them. */
function* haveOtherBaseline(agent: AgentState): Task<boolean> {
  try {
    // Only this lets the host join them with an empty disk.
    if (!(yield* perform("isEnsembleOurs", agent.others))) return false;
    yield* perform("connect", agent.others);
    yield* perform("syncControl");
    return (yield* perform("readControl", false)).cutover?.zxid !== agent.record.base?.mark.zxid;
  } catch {
    return false;
  }
}

function* failureOfStart(agent: AgentState): Task<string | undefined> {
  try {
    yield* startAndAwait(agent);
    return undefined;
  } catch (error) {
    if (codeOf(error) !== "NOT_STARTED") throw error;
    return messageOf(error);
  }
}

function* failureOfWrite(agent: AgentState, hasZooKeeperQuorum: boolean): Task<string | undefined> {
  try {
    yield* perform("connect", addressesOf(agent));
    yield* perform("updateServers", addressesOf(agent));
    if (hasZooKeeperQuorum) yield* announceTurnBack(agent);
    yield* perform("probeControl");
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/**
 * A `go` that was turned back becomes a rollback. The remaining votes then follow, and the operator's command learns
 * why.
 */
function* announceTurnBack(agent: AgentState): Task<void> {
  const { doneWith: id, problem = "no client could write through Rookery" } = agent.record;
  const view = yield* perform("readControl", false);
  if (view.command?.kind !== "go" || view.command.id !== id) return;
  const servers = serversOf(agent.settings).map(idOf);
  // mutation: announce-turn-back
  yield* perform("issueCommand", { kind: "return", id, servers, why: `server ${agent.id}: ${problem}` }, view);
}

function addressesOf(agent: AgentState): readonly string[] {
  return [localAddress(agent.settings), ...agent.others];
}
