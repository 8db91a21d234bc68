/**
 * The stage `taken`: runs beside a member until the takeover is finished. It answers requests, and carries out a
 * rollback.
 */
import { isCoordinationError } from "@rookery/client";
import {
  areProved,
  type Command,
  isOverdue,
  measuredPause,
  OVERDUE,
  type Prepare,
  type View,
} from "../control-messages.ts";
import { isQuorum, localAddress, serversOf } from "../settings.ts";
import { hex, interruption, messageOf, refusal } from "../takeover-error.ts";
import { type AgentState, isUnanswered } from "./agent-state.ts";
import { doesZooKeeperServe } from "./blank-voter.ts";
import { CONFIRM_MS, deadlineOn, OUTVOTED_MS, recordTurnBack, sideWithQuorum } from "./confirmation.ts";
import { fork, ignoringFailure, perform, type Task, waitUntil } from "./machine.ts";
import type { EngineFacts } from "./operations.ts";
import { noWriteText, SET_CREDENTIALS } from "./remedies.ts";
import { abandon, loadEarly, prepare } from "./rollback.ts";

/**
 * How often the commands are polled, in milliseconds: normally, and while a step is under way. Watches report changes
 * in between.
 */
const POLL_MS = 5000;
const POLL_MS_BUSY = 100;
/** A member whose ports are closed decides alone when it could not read the commands for this long. */
const CUT_OFF_MS = 8000;
/** A preparation is aborted when one of its servers is missing for this long. */
const MISSING_MS = 60_000;
/**
 * Disconnected clients get this long to find another server, before ZooKeeper opens the port and would let them wait
 * there.
 */
const RECONNECT_MS = 2500;
/**
 * The delay between seeing the command `return` and stopping, so that all members see it before they lose their leader.
 * Followers stop a little later than the leader, so that no log is ahead of theirs: ZooKeeper would then send them a
 * full snapshot.
 */
const PROPAGATION_MS = { leader: 80, others: 130 };
/** The early servers may take so many times the expected pause, before ZooKeeper is started on the others too. */
const HEAD_START_FACTOR = 2;
/** How often the other hosts are asked whether a ZooKeeper server runs there. */
const ZOOKEEPER_CHECK_MS = 30_000;

/** Why the member must stop. */
export type ServeOutcome =
  /** The member has stopped by itself, or the takeover is finished and the member keeps running without the agent. */
  | { readonly next: "end" | "finish" }
  | { readonly next: "restart" }
  /** `why` is set if no command has asked for it. */
  | { readonly next: "release"; readonly why?: string }
  /** `headStartMs` is how long this host may wait for the servers on which ZooKeeper has started early. */
  | { readonly next: "return"; readonly command: string; readonly why?: string; readonly headStartMs?: number };

interface Preparation {
  readonly command: Prepare;
  isCancelled: boolean;
  /** Its task runs while it is `preparing`. */
  state: "preparing" | "prepared" | "failed";
  missingSinceMs: number | undefined;
  /**
   * Set once all servers have passed their test load. This server then becomes prepared, and closes its ports if it is
   * an early one.
   */
  areAllProved: boolean;
}

export class ServingStage {
  readonly #agent: AgentState;
  /** Commands up to this zxid are from before the vote was taken. */
  readonly #takenAt: bigint;
  #preparation: Preparation | undefined;
  #hasClosedPorts = false;
  #isOpen = false;
  #heardMs: number;
  /** Since when an unconfirmed member has waited for a write. The wait begins when it promises an epoch. */
  #waitsSinceMs: number | undefined;
  /** A client has written through Rookery. The record may lag behind, on a full disk. */
  #isConfirmed = false;
  /** When a poll last succeeded, and why the last one has failed. */
  #polledMs: number;
  #cause: string | undefined;
  #guardedMs: number;

  constructor(agent: AgentState, { last }: EngineFacts) {
    this.#agent = agent;
    this.#takenAt = (BigInt(last.epoch) << 32n) | BigInt(last.counter);
    this.#heardMs = agent.nowMs;
    this.#polledMs = agent.nowMs;
    this.#guardedMs = agent.nowMs;
  }

  /**
   * Polls until the member must stop. No preparation is running afterwards; the caller hands its snapshot over, or
   * abandons it.
   */
  *supervise(): Task<ServeOutcome> {
    const agent = this.#agent;
    const isOver = () => agent.hasMemberEnded || agent.isStopping;
    yield* perform("updateServers", this.#addresses());
    try {
      while (!isOver()) {
        agent.hasChanges = false;
        let outcome: ServeOutcome | number;
        try {
          outcome = yield* this.#poll();
          [this.#polledMs, this.#cause] = [agent.nowMs, undefined];
        } catch (error) {
          outcome = yield* this.#failed(error);
        }
        if (typeof outcome !== "number") return outcome;
        const turnBack = yield* this.#turnBack();
        if (turnBack !== undefined) return turnBack;
        yield* waitUntil(() => agent.hasChanges || isOver(), outcome);
      }
      return { next: "end" };
    } finally {
      if (this.#preparation !== undefined) yield* cancel(this.#preparation);
      [agent.isProved, agent.pauseMs] = [undefined, undefined];
    }
  }

  /**
   * Cancels a preparation that has not closed any port. The clients have noticed nothing, and the member keeps running.
   */
  *#abortPreparation(preparation: Preparation): Task<number> {
    yield* cancel(preparation);
    yield* perform("scaleConnectionLimits", 1);
    [this.#preparation, this.#agent.isProved, this.#agent.pauseMs] = [undefined, undefined, undefined];
    yield* abandon(this.#agent);
    return 0;
  }

  #addresses(): readonly string[] {
    return [...(this.#hasClosedPorts ? [] : [localAddress(this.#agent.settings)]), ...this.#agent.others];
  }

  *#poll(): Task<ServeOutcome | number> {
    const agent = this.#agent;
    yield* perform("connect", this.#addresses());
    const view = yield* perform("readControl", true);
    this.#heardMs = agent.nowMs;
    const isServing = (yield* perform("memberMode")) !== undefined;
    const isPromised = (yield* agent.engine()).hasPromised;
    if (!isPromised && (yield* this.#isReleased(view))) return { next: "release" };
    if (isServing && (view.cutover === undefined || !this.#isOpen)) {
      yield* perform("openControl");
      this.#isOpen = true;
      return 0;
    }
    if (view.cutover === undefined) return POLL_MS;
    const preparation = this.#preparation;
    if (preparation === undefined) agent.problem = undefined;
    const command = yield* this.#trusted(view.command);
    if (command?.kind === "go" && !isPromised && isOverdue(view, agent.dateMs))
      yield* perform("issueCommand", { kind: "release", id: command.id, why: OVERDUE }, view);
    if (command?.kind === "finish" && (yield* this.#finish())) return { next: "finish" };
    // mutation: drop-outlived-return
    const isOutlived = command?.kind === "return" && isServing && (yield* this.#hasOutlived(view));
    if (command?.kind === "return" && (isOutlived || command.id === agent.record.doneWith))
      yield* this.#stay(view, command.id);
    else if (command?.kind === "return" && isPromised) {
      yield* agent.pause((yield* perform("memberMode")) === "leader" ? PROPAGATION_MS.leader : PROPAGATION_MS.others);
      return { next: "return", command: command.id, headStartMs: this.#headStartMs() };
    }
    // mutation: follow-uncommanded-return
    if (command !== undefined && isPromised && !isServing && (yield* this.#haveOthersReturned(command)))
      return { next: "return", command: command.id };
    if (preparation !== undefined && (command?.kind !== "prepare" || command.id !== preparation.command.id))
      return this.#hasClosedPorts ? { next: "restart" } : yield* this.#abortPreparation(preparation);
    if (command?.kind === "prepare" && isServing && command.servers.includes(agent.id)) {
      // mutation: close-ports-once
      const hasReopened = command.id === agent.closedPortsFor;
      // mutation: prepare-once
      const hasTurnedBack = command.id === agent.record.doneWith;
      if (preparation !== undefined) yield* this.#advance(view, preparation);
      else if (hasReopened) {
        const why = `server ${agent.id} lost its connection to the servers that accept clients`;
        yield* perform("issueCommand", { kind: "stay", id: command.id, why }, view);
      } else if (hasTurnedBack) {
        // The others would repeat the rollback that has just failed here, and pause writes a second time.
        const why = `server ${agent.id}: ${agent.failure ?? agent.record.problem ?? "it has turned back"}`;
        yield* perform("issueCommand", { kind: "stay", id: command.id, why }, view);
      } else yield* this.#beginPreparation(command);
    }
    if (view.question !== undefined && agent.answer?.question !== view.question) yield* this.#answer(view.question);
    const { unconfirmed, problem } = agent.record;
    if (isServing && (unconfirmed ?? problem) !== undefined) yield* this.#confirm();
    const state = this.#preparation?.state;
    const stage = state === undefined || state === "failed" ? (isServing ? "serving" : "member") : state;
    yield* agent.publish(stage, command?.id, view);
    if (state === undefined && isServing) yield* this.#guard();
    return state === undefined && isServing ? POLL_MS : POLL_MS_BUSY;
  }

  #headStartMs(): number {
    const { id, pauseMs = 0 } = this.#agent;
    const early = this.#preparation?.command.early ?? [];
    return early.length === 0 || early.includes(id) ? 0 : HEAD_START_FACTOR * pauseMs;
  }

  /** Rookery must have a quorum, so that the write cannot go through ZooKeeper. */
  *#confirm(): Task<void> {
    yield* perform("probeControl");
    this.#isConfirmed = true;
    // If the disk refuses this, the next poll repeats it.
    // mutation: confirm-cutover
    yield* ignoringFailure(this.#agent.write({ unconfirmed: undefined, problem: undefined }));
  }

  /**
   * An unconfirmed member that has promised an epoch turns back alone. That is safe: it hands over its log and its
   * epochs, as in any rollback.
   */
  *#turnBack(): Task<ServeOutcome | undefined> {
    const agent = this.#agent;
    const { unconfirmed } = agent.record;
    if (unconfirmed === undefined || this.#isConfirmed || this.#preparation !== undefined) return undefined;
    if (!(yield* agent.engine()).hasPromised) return undefined;
    this.#waitsSinceMs ??= agent.nowMs;
    const waitedMs = agent.nowMs - this.#waitsSinceMs;
    if (waitedMs <= OUTVOTED_MS) return undefined;
    const side = yield* sideWithQuorum(agent);
    // mutation: turn-back-without-write
    if (side !== "ZooKeeper" && waitedMs <= deadlineOn("Rookery", agent, unconfirmed)) return undefined;
    if (side === "Rookery") {
      try {
        yield* this.#confirm();
        return undefined;
      } catch {}
    }
    if (side !== "ZooKeeper" && !(yield* agent.canStartZooKeeper())) return undefined;
    const why = noWriteText("Rookery", (yield* perform("memberMode")) !== undefined, this.#cause);
    recordTurnBack("Rookery", agent, unconfirmed);
    return { next: "return", command: unconfirmed, why };
  }

  /**
   * Drops the command if it is unauthenticated and that is unsafe: the tree may have got ACLs since a takeover without
   * credentials.
   */
  *#trusted(command: Command | undefined): Task<Command | undefined> {
    const agent = this.#agent;
    if (this.#preparation !== undefined || !(yield* perform("needsCredentials"))) return command;
    agent.problem = `it ignores takeover commands, since any client could issue them. ${SET_CREDENTIALS}, and restart Rookery.`;
    return undefined;
  }

  /** A file that cannot be removed is no reason to stop serving. */
  *#finish(): Task<boolean> {
    const agent = this.#agent;
    try {
      yield* perform("removeOldFiles", true);
      yield* perform("removeRecord");
      return true;
    } catch (error) {
      agent.problem = `ZooKeeper's old files cannot be removed: ${messageOf(error)}`;
      return false;
    }
  }

  /**
   * Whether Rookery has a new leader after the command's deadline. The servers that carried it out have then turned
   * back, or will.
   */
  *#hasOutlived({ commandZxid, commandMs }: View): Task<boolean> {
    const { last } = yield* this.#agent.engine();
    return BigInt(last.epoch) > commandZxid >> 32n && this.#agent.dateMs - commandMs > CONFIRM_MS;
  }

  /**
   * Reports that this member could not carry out `return`, or saw it too late. If a quorum reports that, the rollback
   * is aborted.
   */
  *#stay(view: View, id: string): Task<void> {
    const agent = this.#agent;
    agent.failure ??= agent.record.problem;
    agent.problem = agent.failure ?? "its vote was not given back in time";
    const staying = [...view.statuses.values()].filter(
      ({ stage, order: command, problem }) => stage === "serving" && command === id && problem !== undefined,
    );
    if (
      isQuorum(
        serversOf(agent.settings),
        staying.map((status) => status.id),
      )
    )
      yield* perform("issueCommand", { kind: "stay", id, why: `server ${agent.id}: ${agent.problem}` }, view);
  }

  /** Prepared servers that are cut off return without the command `return`, and may give ZooKeeper its quorum. */
  *#haveOthersReturned({ kind, id }: Command): Task<boolean> {
    if ((kind !== "prepare" && kind !== "stay") || id === this.#agent.record.doneWith) return false;
    return yield* doesZooKeeperServe(this.#agent);
  }

  /** Whether to release the vote: ZooKeeper continues without this server, and no command wants its vote. */
  *#isReleased(first: View): Task<boolean> {
    const { base, order: takenUnder } = this.#agent.record;
    const isOver = ({ cutover, command, commandZxid }: View): boolean => {
      if (base === undefined) return false;
      if (cutover?.zxid !== base.mark.zxid) return true;
      if (command?.kind === "go") return false;
      // A vote that was taken without a command waits for one. Any other command shows that the ensemble has been
      // Rookery's, or is.
      return takenUnder === undefined
        ? command?.kind === "release" && commandZxid > this.#takenAt
        : command === undefined || command.kind === "release";
    };
    const { command } = first;
    if (command?.kind === "go" && command.isDry && command.id === takenUnder) return true;
    if (command?.kind === "return" && base !== undefined) return true;
    // Servers also return without that command: when they are prepared and cut off, and with `return --here`.
    const isForMembers = command?.kind === "prepare" || command?.kind === "stay" || command?.kind === "finish";
    // mutation: ignore-earlier-takeover
    const hasRookeryServed = isForMembers && first.commandZxid > this.#takenAt;
    // mutation: release-after-uncommanded-return
    if (hasRookeryServed && base !== undefined) return yield* doesZooKeeperServe(this.#agent);
    if (!isOver(first)) return false;
    // The server that has answered may be behind.
    yield* perform("syncControl");
    const second = yield* perform("readControl", false);
    if (!isOver(second)) return false;
    // The vote is from another takeover, which this member cannot join.
    if (second.cutover?.zxid !== base?.mark.zxid) return true;
    // A `go` may time out after the cutover. Its `release` then stands in Rookery's tree, and comes too late.
    // mutation: late-release
    return (yield* sideWithQuorum(this.#agent)) !== "Rookery";
  }

  *#answer(question: string): Task<void> {
    const agent = this.#agent;
    const report = yield* perform("describeMember", agent.record);
    const { mode } = report;
    const zxid = hex(report.zxid);
    const role = mode === undefined ? "and waits for a majority" : mode === "standalone" ? "standalone" : `as ${mode}`;
    agent.answer = {
      ...report,
      question,
      zxid,
      clusterId: (yield* agent.engine()).clusterId,
      text: `Rookery has the vote of server ${agent.id}, ${role}, at zxid ${zxid}.`,
      findings: [],
      canStart: yield* agent.canStartZooKeeper(),
      stateBytes: yield* perform("stateBytes"),
    };
  }

  *#beginPreparation(command: Prepare): Task<void> {
    const { servers, early } = command;
    this.#agent.isProved = false;
    // The clients of the early servers come here, and each of those servers had limits of its own.
    // mutation: limits-for-moved-clients
    yield* perform("scaleConnectionLimits", Math.ceil(servers.length / (servers.length - early.length)));
    this.#preparation = {
      command,
      isCancelled: false,
      state: "preparing",
      missingSinceMs: undefined,
      areAllProved: false,
    };
    yield* fork(this.#runPreparation(this.#preparation));
  }

  *#runPreparation(preparation: Preparation): Task<void> {
    const agent = this.#agent;
    try {
      yield* this.#prepare(preparation);
      preparation.state = "prepared";
    } catch (error) {
      if (!preparation.isCancelled) yield* agent.reportProblem(error);
      preparation.state = "failed";
    }
    agent.hasChanges = true;
  }

  *#prepare(preparation: Preparation): Task<void> {
    const agent = this.#agent;
    yield* perform("say", "Rookery is writing a snapshot for ZooKeeper, and keeps serving.");
    yield* agent.reread();
    yield* perform("commitMember");
    yield* prepare(agent, preparation);
    agent.pauseMs = checkedPause(preparation.command, agent.testLoadMs);
    agent.isProved = true;
    const isEarly = preparation.command.early.includes(agent.id) && (yield* perform("canMakeBarrier"));
    // Every server waits: once it is prepared, it returns its vote alone if it is cut off.
    // mutation: all-proved-before-ports
    yield* waitUntil(() => preparation.areAllProved || preparation.isCancelled);
    if (preparation.isCancelled) throw interruption();
    if (!isEarly) return;
    this.#hasClosedPorts = true;
    agent.closedPortsFor = preparation.command.id;
    yield* perform("updateServers", this.#addresses());
    yield* perform("closePorts");
    yield* agent.pause(RECONNECT_MS);
    if (preparation.isCancelled) throw interruption();
    if (!(yield* agent.canStartZooKeeper()))
      agent.problem = "start ZooKeeper on this host now. It loads the data, and waits";
    yield* loadEarly(agent, preparation);
    agent.problem = undefined;
  }

  /**
   * Advances a prepared rollback: any server may replace `prepare` by `return` or `stay`. The first write of the znode
   * decides.
   */
  *#advance(view: View, preparation: Preparation): Task<void> {
    const agent = this.#agent;
    const { id, servers } = preparation.command;
    const missing = servers.filter((one) => !view.statuses.has(one));
    preparation.missingSinceMs = missing.length === 0 ? undefined : (preparation.missingSinceMs ?? agent.nowMs);
    const isPrepared = (one: number) =>
      view.statuses.get(one)?.stage === "prepared" && view.statuses.get(one)?.order === id;
    if (areProved(preparation.command, view.statuses)) preparation.areAllProved = true;
    if (preparation.state === "failed") {
      yield* perform("issueCommand", { kind: "stay", id, why: `server ${agent.id}: ${agent.problem}` }, view);
    } else if (agent.nowMs - (preparation.missingSinceMs ?? Number.POSITIVE_INFINITY) > MISSING_MS) {
      yield* perform("issueCommand", { kind: "stay", id, why: `server ${missing.join(", ")} does not answer` }, view);
    } else if (preparation.state === "prepared" && servers.every(isPrepared)) {
      yield* perform("issueCommand", { kind: "return", id, servers }, view);
    }
  }

  *#failed(error: unknown): Task<ServeOutcome | number> {
    const agent = this.#agent;
    this.#cause = messageOf(error);
    const isLockedOut = isCoordinationError(error) && agent.nowMs - this.#polledMs > CONFIRM_MS;
    // mutation: record-lockout
    if (isLockedOut && (yield* perform("memberMode")) !== undefined)
      yield* agent.recordProblem(noWriteText("Rookery", true, this.#cause));
    else if (!isUnanswered(error)) yield* agent.reportProblem(error);
    if (!isUnanswered(error)) return 1000;
    if (yield* this.#isToAbort())
      return { next: "release", why: `Rookery had no quorum within ${CONFIRM_MS / 1000} s` };
    const preparation = this.#preparation;
    if (preparation === undefined || agent.nowMs - this.#heardMs < CUT_OFF_MS) return POLL_MS_BUSY;
    // With a leader, the servers with open ports must have failed, so clients need these ports. Without one, the others
    // have rolled back.
    if ((yield* perform("memberMode")) !== undefined) return this.#hasClosedPorts ? { next: "restart" } : POLL_MS_BUSY;
    return preparation.state === "prepared" ? { next: "return", command: preparation.command.id } : { next: "restart" };
  }

  /**
   * Whether to abort a takeover in which Rookery got no quorum. No command can be written then, so each host decides
   * alone. That is safe as long as its disk has promised no epoch.
   */
  *#isToAbort(): Task<boolean> {
    const agent = this.#agent;
    // A vote that was taken without a command is a pod's, or waits for one on purpose.
    if (agent.record.order === undefined || !(yield* agent.canStartZooKeeper())) return false;
    // mutation: abort-without-quorum
    return !(yield* agent.engine()).hasPromised && agent.nowMs - this.#heardMs > CONFIRM_MS;
  }

  *#guard(): Task<void> {
    const { nowMs } = this.#agent;
    if (nowMs - this.#guardedMs < ZOOKEEPER_CHECK_MS) return;
    this.#guardedMs = nowMs;
    yield* perform("warnOfZooKeepers");
  }
}

/** @throws {@link TakeoverError} `REFUSED` if the test load shows that a session may not outlast the pause. */
function checkedPause({ pause }: Prepare, testLoadMs: number): number | undefined {
  if (pause === undefined) return undefined;
  const ms = measuredPause(pause, testLoadMs);
  // mutation: refuse-measured-pause
  if (ms <= (pause.msMax ?? ms)) return ms;
  throw refusal(
    `The test load took ${Math.ceil(testLoadMs / 1000)} s, so writes would pause for about ${Math.ceil(ms / 1000)} s, and sessions may expire. ` +
      "Try again when the host is less busy, raise their timeouts, or proceed with --anyway.",
  );
}

/** Cancels a preparation, and waits for its task to end. */
function* cancel(preparation: Preparation): Task<void> {
  preparation.isCancelled = true;
  yield* perform("cancelSnapshot");
  yield* waitUntil(() => preparation.state !== "preparing");
}
