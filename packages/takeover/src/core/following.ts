/**
 * The stage `following`: keeps a copy of the ZooKeeper server of this host, answers questions, and waits for its turn.
 */
import { isCoordinationError } from "@rookery/client";
import type { Cutover, Launch } from "../agent/stage-file.ts";
import {
  type Answer,
  type Finding,
  type Go,
  isDue,
  isOverdue,
  OVERDUE,
  serversIn,
  type View,
} from "../control-messages.ts";
import type { Progress } from "../host.ts";
import { localAddress, serversOf } from "../settings.ts";
import { codeOf, hex, messageOf, refusal } from "../takeover-error.ts";
import type { Srvr } from "../zookeeper/srvr.ts";
import { type AgentState, isUnanswered } from "./agent-state.ts";
import { CatchUp } from "./catch-up.ts";
import { ignoringFailure, perform, type Task } from "./machine.ts";
import type { CopyFacts } from "./operations.ts";

/** How often the log is read, in milliseconds: normally, and during the cutover. */
const POLL_MS = 100;
const POLL_MS_CUTOVER = 10;
const RETRY_MS = 1000;
const IMPORT_AGAIN_MS = 10_000;
/** During the cutover, a ZooKeeper server that does not answer for so long counts as having lost its quorum. */
const FENCED_MS = 1500;
/** When ZooKeeper serves again, a server whose vote has gone back meanwhile has this long to cancel `go`. */
const CANCEL_WINDOW_MS = 5000;
/** A corrupt record is assumed to be a write in progress, until it has stayed corrupt for this long. */
const CORRUPT_MS = 10_000;
/**
 * The backoff before a server sets another baseline zxid, which doubles each time. Each new baseline makes all servers
 * import everything again.
 */
const RENEW_MS = 2000;
const RENEW_MS_MAX = 3_600_000;
/** Once a copy has lasted this long, the backoff and the count of digest mismatches are reset. */
const STABLE_MS = 60_000;
/** A copy with more lag is reported as unhealthy. */
const BEHIND_MS = 5000;

/** How following has ended. */
export type FollowOutcome =
  | { readonly next: "stop" }
  /** It is this server's turn. */
  | { readonly next: "take"; readonly command: Go; readonly view: View }
  /** The other servers run Rookery, and no command has named this one. */
  | { readonly next: "join" };

export class FollowingStage {
  readonly #agent: AgentState;
  readonly #catchUp = new CatchUp();
  #hasCopy = false;
  /** When the server last answered, and when the copy was opened. */
  #heardMs: number;
  #openedMs = 0;
  /** The first reply since the server was last down, or since following has begun. */
  #resumed: { readonly zxid: bigint; readonly atMs: number } | undefined;
  #corruptMs: number | undefined;
  /** A baseline zxid from which this server cannot follow. */
  #unusableBaseline: string | undefined;
  #renewals = 0;
  #renewMs = 0;
  /** When an import that has failed is tried again. 0 if the last one has not failed. */
  #importMs = 0;
  #differences = 0;
  #isOpen = false;
  #hasReported = false;
  /** The answer that is published once the test connections have ended. */
  #pending: Answer | undefined;
  /** Set while another server sends the entries that ZooKeeper's log lacks: the error to throw if no server can. */
  #gap: Error | undefined;

  constructor(agent: AgentState) {
    this.#agent = agent;
    this.#heardMs = agent.nowMs;
    agent.copy.applied = 0n;
  }

  *follow(): Task<FollowOutcome> {
    const agent = this.#agent;
    yield* perform("closeCopy");
    yield* perform("showProgress", true);
    try {
      while (!agent.isStopping) {
        let outcome: FollowOutcome | number;
        try {
          outcome = yield* this.#poll();
        } catch (error) {
          outcome = yield* this.#failed(error);
        }
        if (typeof outcome !== "number") return outcome;
        if (outcome > 0) yield* agent.pause(outcome);
      }
      return { next: "stop" };
    } finally {
      agent.missing = undefined;
      yield* perform("endLinkCheck");
      yield* perform("offerCopy", false);
      yield* perform("showProgress", false);
    }
  }

  /** Returns the delay before the next poll, or the outcome of following. */
  *#poll(): Task<FollowOutcome | number> {
    const agent = this.#agent;
    if (!this.#hasCopy && agent.record.base !== undefined) yield* this.#openCopy();
    // The session is connected only to this host's server. So the zxid of a reply is one that this server has applied,
    // and its log holds only committed transactions up to there.
    yield* perform("connect", [localAddress(agent.settings)]);
    const { cutover, applied } = yield* perform("readCutoverZxid", FENCED_MS);
    this.#heardMs = agent.nowMs;
    this.#resumed ??= { zxid: applied, atMs: agent.nowMs };
    agent.copy.applied = applied;
    if (cutover === undefined || !this.#isOpen) {
      yield* perform("openControl");
      this.#isOpen = true;
      return 0;
    }
    if (!this.#hasCopy || hex(cutover) !== agent.record.base?.mark.zxid) return yield* this.#begin();
    if (this.#gap !== undefined) return yield* this.#repairGap(this.#gap);
    const hasMore = yield* this.#readLog(applied);
    const { zxid } = yield* perform("copyFacts");
    if (hasMore) {
      const text = this.#catchUp.report(transactionsBetween(zxid, applied), agent.nowMs);
      if (text !== undefined) yield* perform("say", text);
      return 0;
    }
    this.#catchUp.end();
    this.#corruptMs = undefined;
    // A leader shows the first zxid of its epoch, which no transaction has.
    const isCaughtUp = zxid >= applied || (applied & 0xffff_ffffn) === 0n;
    // Under load a follower's log is always a little behind what it has applied.
    if (!isCaughtUp && !(zxid >> 32n === applied >> 32n && applied - zxid < 1000n)) return POLL_MS;
    agent.copy.caughtUpMs = this.#heardMs;
    return yield* this.#act();
  }

  /** The result says whether there is more to do at once: more of the log, or a gap that another copy may fill. */
  *#readLog(applied: bigint): Task<boolean> {
    try {
      return yield* perform("readLog", applied);
    } catch (error) {
      const isGap = error instanceof Error && codeOf(error.cause) === "GAP";
      if (!isGap || !(yield* perform("beginRepair", applied, error.message))) throw error;
      this.#gap = error;
      return true;
    }
  }

  *#repairGap(gap: Error): Task<number> {
    const agent = this.#agent;
    this.#catchUp.end();
    const view = yield* perform("readControl", false);
    const { state, missing } = yield* perform("repairGap", view.statuses);
    agent.missing = state === "waiting" ? missing : undefined;
    if (state !== "waiting") this.#gap = undefined;
    if (state === "failed") throw gap;
    agent.problem = undefined;
    yield* agent.publish("following", this.#releasedCommand, view);
    return state === "waiting" ? POLL_MS / 2 : 0;
  }

  *#act(): Task<FollowOutcome | number> {
    const agent = this.#agent;
    const view = yield* perform("copyView");
    agent.problem = undefined;
    if (!this.#hasReported) {
      yield* this.#noteLaunch();
      yield* perform("say", progressOf(agent, yield* perform("copyFacts"), agent.nowMs).text);
    }
    this.#hasReported = true;
    if (agent.nowMs - this.#openedMs > STABLE_MS) [this.#renewals, this.#differences] = [0, 0];
    const command = yield* this.#commandFor(view);
    const failure = this.#failureOf(view);
    if (failure !== undefined) yield* this.#cancel(view, failure);
    else if (isOverdue(view, agent.dateMs)) yield* this.#cancel(view, OVERDUE);
    if (command === undefined && view.question !== undefined && agent.answer?.question !== view.question)
      yield* this.#answer(view, view.question);
    if (this.#pending !== undefined && (command !== undefined || (yield* perform("linkCheck", view.statuses)).isOver))
      yield* perform("endLinkCheck");
    yield* agent.publish("following", this.#releasedCommand, view);
    yield* perform("relayEntries", view.statuses);
    if (command === undefined) return POLL_MS;
    // mutation: hold-old-command
    if (this.#mayBeCancelled(view)) return POLL_MS;
    if (isDue(command, agent.id, serversOf(agent.settings), view.statuses)) return { next: "take", command, view };
    return POLL_MS_CUTOVER;
  }

  /** The id of the last command under which the vote was taken and then returned without a failure. */
  get #releasedCommand(): string | undefined {
    const { failure, record } = this.#agent;
    return failure === undefined ? record.doneWith : undefined;
  }

  /** Why the current `go` cannot be carried out here any more. The votes of the others must then go back, too. */
  #failureOf({ command }: View): string | undefined {
    const { record, failure } = this.#agent;
    if (command?.kind !== "go" || command.id !== record.doneWith) return undefined;
    // The reason is lost in a restart, and `release --here` has none.
    // mutation: cancel-after-release
    return failure ?? (command.isDry ? undefined : "its vote has gone back to ZooKeeper");
  }

  /**
   * Whether the command predates an outage that has just ended. The statuses that make it due may be as old, and a vote
   * may have gone back since.
   */
  #mayBeCancelled({ commandZxid }: View): boolean {
    const resumed = this.#resumed;
    return resumed !== undefined && commandZxid <= resumed.zxid && this.#agent.nowMs - resumed.atMs < CANCEL_WINDOW_MS;
  }

  *#commandFor(view: View): Task<Go | undefined> {
    const { command } = view;
    const { id, record, dateMs } = this.#agent;
    if (command?.kind !== "go" || command.id === record.doneWith || !serversIn(command).includes(id)) return undefined;
    return isOverdue(view, dateMs) || (yield* perform("needsCredentials")) ? undefined : command;
  }

  *#cancel(view: View, why: string): Task<void> {
    if (view.command?.kind === "go")
      yield* perform(
        "issueCommand",
        { kind: "release", id: view.command.id, why: `server ${this.#agent.id}: ${why}` },
        view,
      );
  }

  /** Answers a question. Called at each poll until the test connections have ended. */
  *#answer(view: View, question: string): Task<void> {
    const agent = this.#agent;
    if (this.#pending?.question !== question) yield* this.#examine(view, question);
    const answer = this.#pending;
    if (answer?.question !== question) return;
    const { result } = yield* perform("linkCheck", view.statuses);
    if (result === undefined) return;
    const { failure } = result;
    const stops =
      failure === undefined ? [] : [{ level: "stop", text: `the connection test cannot run: ${failure}` } as const];
    const links = agent.capabilities.checksLinks ? result.links : undefined;
    agent.answer = { ...answer, findings: [...answer.findings, ...stops], links };
  }

  *#examine(view: View, question: string): Task<void> {
    yield* perform("endLinkCheck");
    const agent = this.#agent;
    const { base } = agent.record;
    const copy = yield* perform("copyFacts");
    const { atQuestion } = copy;
    if (atQuestion === undefined || hex(atQuestion.zxid) !== question || base === undefined) return;
    const [srvr] = yield* perform("askSrvr", [localAddress(agent.settings)]);
    if (srvr === undefined) return;
    yield* perform("commitCopy");
    const findings = yield* this.#findings(srvr);
    const answer: Answer = {
      question,
      mode: srvr.mode,
      zxid: hex(copy.zxid),
      fingerprint: atQuestion.fingerprint,
      text: progressOf(agent, copy, agent.nowMs).text,
      findings,
      canStart: yield* perform("canStartZooKeeper", yield* this.#noteLaunch()),
      znodes: copy.znodes,
      stateBytes: yield* perform("stateBytes"),
      connections: srvr.connections,
      ...(yield* perform("describeCopy", base)),
    };
    yield* perform("beginLinkCheck", question, view.statuses, srvr.mode !== "leader");
    this.#pending = answer;
  }

  *#findings(srvr: Srvr): Task<readonly Finding[]> {
    try {
      yield* this.#agent.reread();
      return yield* perform("examineCopy", srvr);
    } catch (error) {
      return [{ level: "stop", text: messageOf(error) }];
    }
  }

  /**
   * Records how ZooKeeper was started. Its process may be gone when the vote is taken, and a rollback must start it.
   */
  *#noteLaunch(): Task<Launch | undefined> {
    const agent = this.#agent;
    const launch = yield* perform("findZooKeeper");
    if (launch !== undefined && JSON.stringify(launch) !== JSON.stringify(agent.record.launch))
      yield* agent.write({ launch });
    return agent.record.launch;
  }

  /** Makes a copy from the baseline zxid, or sets a new baseline zxid. */
  *#begin(): Task<number> {
    const agent = this.#agent;
    yield* this.#drop();
    const view = yield* perform("readControl", false);
    const { cutover, command } = view;
    // After a rollback the ensemble has a new history, which needs a new baseline.
    if (
      cutover === undefined ||
      cutover.zxid === this.#unusableBaseline ||
      command?.kind === "return" ||
      command?.kind === "finish"
    ) {
      yield* agent.publish("importing", this.#releasedCommand, view);
      if (agent.nowMs < this.#renewMs) return RETRY_MS;
      // The votes that Rookery has taken must go back first, since no server with a new baseline could join them.
      if (command?.kind === "go" && !(command.isDry && command.id === this.#releasedCommand))
        yield* this.#cancel(view, agent.failure ?? agent.problem ?? "it has no copy");
      else if (yield* perform("renewCutover", view)) {
        this.#renewMs = agent.nowMs + Math.min(RENEW_MS * 2 ** this.#renewals++, RENEW_MS_MAX);
      }
      return POLL_MS;
    }
    if (agent.nowMs < this.#importMs) return RETRY_MS;
    // Keep the problem of a failed import, which may well fail again.
    if (this.#importMs === 0) agent.problem = undefined;
    yield* agent.publish("importing", this.#releasedCommand, view);
    yield* this.#import(cutover);
    return 0;
  }

  *#import(cutover: Cutover): Task<void> {
    const agent = this.#agent;
    agent.copy.isImporting = true;
    try {
      yield* agent.reread();
      yield* perform("removeData");
      yield* agent.write({ base: yield* perform("importBase", cutover) });
      this.#importMs = 0;
    } catch (error) {
      if (codeOf(error) === "STALE" || codeOf(error) === "DIFFERS") this.#unusableBaseline = cutover.zxid;
      // Another baseline zxid would not help against a full disk, and reading everything at once again would only load
      // the host.
      else this.#importMs = agent.nowMs + IMPORT_AGAIN_MS;
      throw error;
    } finally {
      agent.copy.isImporting = false;
    }
  }

  *#openCopy(): Task<void> {
    const agent = this.#agent;
    yield* agent.engine();
    yield* perform("openCopy");
    this.#hasCopy = true;
    this.#openedMs = agent.nowMs;
    agent.copy.caughtUpMs = agent.nowMs;
    this.#hasReported = false;
    yield* perform("offerCopy", true);
  }

  *#drop(): Task<void> {
    const agent = this.#agent;
    this.#catchUp.end();
    this.#hasCopy = false;
    yield* perform("closeCopy");
    yield* perform("endLinkCheck");
    [this.#pending, this.#gap, agent.missing] = [undefined, undefined, undefined];
    yield* perform("offerCopy", false);
    agent.answer = undefined;
    yield* ignoringFailure(agent.closeEngine());
    if (agent.record.base !== undefined) yield* agent.write({ base: undefined });
  }

  *#failed(error: unknown): Task<FollowOutcome | number> {
    const agent = this.#agent;
    this.#catchUp.end();
    if (agent.isStopping) return 0;
    if (isUnanswered(error)) return yield* this.#unanswered();
    const code = codeOf(error);
    if (code === "DAMAGED") {
      this.#corruptMs ??= agent.nowMs;
      if (agent.nowMs - this.#corruptMs < CORRUPT_MS) return POLL_MS;
    }
    if (code === "DIFFERS" && ++this.#differences >= 2) {
      throw refusal(
        `${messageOf(error)} This is the second mismatch. ZooKeeper is unaffected, and Rookery's copy stays in ${agent.settings.dataDir} for a bug report. ` +
          "If ZooKeeper's own digest is wrong (digest_mismatches_count in its mntr), set takeover.compareDigests=false.",
      );
    }
    yield* agent.reportProblem(error);
    if (["STALE", "DIFFERS", "DAMAGED"].includes(code ?? ""))
      this.#unusableBaseline = agent.record.base?.mark.zxid ?? this.#unusableBaseline;
    // A failed engine must be reopened. Dropping the copy does that, and a new one is quickly made.
    if (["STALE", "DIFFERS", "DAMAGED", "FAILED", "CORRUPT", "FULL"].includes(code ?? "")) yield* this.#drop();
    if (!isCoordinationError(error)) yield* ignoringFailure(this.#publishProblem());
    return code === "STALE" ? POLL_MS : RETRY_MS;
  }

  *#publishProblem(): Task<void> {
    if (!(yield* perform("hasSession"))) return;
    const view = yield* perform("readControl", false);
    yield* this.#agent.publish(this.#hasCopy ? "following" : "importing", this.#releasedCommand, view);
  }

  /**
   * Handles a ZooKeeper server on this host that does not serve. It may be restarting, or its ensemble may have been
   * taken over.
   */
  *#unanswered(): Task<FollowOutcome | number> {
    const agent = this.#agent;
    if (agent.nowMs - this.#heardMs < FENCED_MS) return POLL_MS;
    this.#resumed = undefined;
    if (this.#hasCopy) {
      const view = yield* perform("copyView");
      const command = yield* this.#commandFor(view);
      if (command?.isDry === false) return { next: "take", command, view };
    }
    if (yield* perform("isEnsembleOurs", agent.others)) return { next: "join" };
    yield* agent.reportProblem(`ZooKeeper does not serve at ${localAddress(agent.settings)}. Rookery waits for it.`);
    return RETRY_MS;
  }
}

/** Whether the copy is recent enough for a backup. */
export function isCopyFresh({ copy }: AgentState, nowMs: number): boolean {
  return nowMs - copy.caughtUpMs < RETRY_MS;
}

/** Across epochs, only those of the later one are known. */
function transactionsBetween(from: bigint, to: bigint): number {
  return Math.max(0, Number(from >> 32n === to >> 32n ? to - from : to & 0xffff_ffffn));
}

export function progressOf(agent: AgentState, copy: CopyFacts | undefined, nowMs: number): Progress {
  const { id, problem } = agent;
  const { applied, caughtUpMs, isImporting } = agent.copy;
  if (copy === undefined) {
    const text = isImporting
      ? `Rookery is importing the data of ZooKeeper's server ${id}.`
      : `Rookery has no copy of ZooKeeper's server ${id} yet.`;
    return {
      text: problem === undefined ? text : `${text} ${problem}`,
      isWell: false,
      figures: { takeover_following: 0 },
    };
  }
  const behindMs = Math.round(nowMs - caughtUpMs);
  const behind = transactionsBetween(copy.zxid, applied);
  const compared = copy.compared === 0 ? "" : `; ${copy.compared.toLocaleString("en")} digests compared, all equal`;
  const text = `Rookery follows ZooKeeper's server ${id} at zxid ${hex(copy.zxid)}, ${(behindMs / 1000).toFixed(1)} s behind${compared}.`;
  return {
    text: problem === undefined ? text : `${text} ${problem}`,
    isWell: problem === undefined && behindMs < BEHIND_MS,
    figures: {
      takeover_following: 1,
      takeover_behind_ms: behindMs,
      takeover_behind_transactions: behind,
      takeover_digests_compared: copy.compared,
      znode_count: copy.znodes,
      global_sessions: copy.sessions,
    },
  };
}
