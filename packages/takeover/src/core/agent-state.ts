/** What one server knows through all stages of its takeover. */
import { isCoordinationError } from "@rookery/client";
import type { TakeoverRecord } from "../agent/stage-file.ts";
import type { Answer, Missing, Status, View } from "../control-messages.ts";
import { isStandalone, othersAddresses, ownAddress, ownId, type Settings } from "../settings.ts";
import { messageOf } from "../takeover-error.ts";
import { ignoringFailure, type Observed, perform, type Task, waitUntil } from "./machine.ts";
import type { EngineFacts } from "./operations.ts";
import { deniedText } from "./remedies.ts";

/** The optional parts of a host. */
export interface Capabilities {
  readonly checksLinks: boolean;
  /** Whether it can see that ZooKeeper has loaded its data. */
  readonly seesStart: boolean;
}

/** The progress of the live copy. */
export interface CopyProgress {
  /** The highest zxid that this host's ZooKeeper server is known to have applied. */
  applied: bigint;
  /** When the copy was last caught up with `applied`. */
  caughtUpMs: number;
  isImporting: boolean;
}

export class AgentState implements Observed {
  // `step` sets the next five fields from its inputs.
  nowMs = 0;
  dateMs = 0;
  isStopping = false;
  hasChanges = false;
  hasMemberEnded = false;

  readonly capabilities: Capabilities;
  settings: Settings;
  record: TakeoverRecord;
  isEngineOpen = false;
  readonly copy: CopyProgress = { applied: 0n, caughtUpMs: 0, isImporting: false };
  /** The index of the snapshot that ZooKeeper is known to load. */
  snapshotIndex: number | undefined;
  /** How long ZooKeeper took for that snapshot: in the test load, and up to the barrier. 0 where it has not run. */
  testLoadMs = 0;
  earlyLoadMs = 0;
  /**
   * `return --here` has found ZooKeeper serving without this server. That quorum holds every acknowledged write, and
   * shares a server with every later one, so even a disk that never got its vote may go back.
   */
  returnsLate = false;
  /** What blocks the takeover, as published to the other hosts. */
  problem: string | undefined;
  /** Why the vote that was taken last was returned automatically. */
  failure: string | undefined;
  answer: Answer | undefined;
  /** While a rollback is prepared: whether ZooKeeper is known to load the snapshot. */
  isProved: boolean | undefined;
  /** Once it is: the pause to expect, by the time that the test load took. */
  pauseMs: number | undefined;
  /**
   * The rollback for which the client ports were closed. It outlasts a restart of the member, so that they close only
   * once.
   */
  closedPortsFor: string | undefined;
  /** How often the vote has left its new side unconfirmed, under the latest command. */
  turnsBack: { readonly command: string | undefined; readonly count: number } = { command: undefined, count: 0 };
  missing: Missing | undefined;

  constructor(settings: Settings, capabilities: Capabilities) {
    this.settings = settings;
    this.capabilities = capabilities;
    this.record = { stage: "reading", isAlone: isStandalone(settings) };
  }

  get id(): number {
    return ownId(this.settings);
  }

  /** The client addresses of the other servers. */
  get others(): readonly string[] {
    const { settings } = this;
    const published = this.record.addresses ?? [];
    const all =
      published.length >= settings.members.length - 1 ? published : [...published, ...othersAddresses(settings)];
    const own = ownAddress(settings);
    return [...new Set(all)].filter((address) => address !== own);
  }

  *write(change: Partial<TakeoverRecord>): Task<void> {
    const record = { ...this.record, ...change };
    yield* perform("writeRecord", record);
    this.record = record;
  }

  *reread(): Task<void> {
    this.settings = yield* perform("rereadSettings");
  }

  /** Opens the engine if it is closed. */
  *engine(): Task<EngineFacts> {
    if (!this.isEngineOpen) yield* perform("openEngine");
    this.isEngineOpen = true;
    return yield* perform("engineFacts");
  }

  *closeEngine(): Task<void> {
    if (!this.isEngineOpen) return;
    this.isEngineOpen = false;
    yield* perform("closeEngine");
  }

  *canStartZooKeeper(): Task<boolean> {
    return yield* perform("canStartZooKeeper", this.record.launch);
  }

  /** Whether this host starts ZooKeeper, and sees whether it comes up. */
  *watchesOwnStart(): Task<boolean> {
    return this.capabilities.seesStart && (yield* this.canStartZooKeeper());
  }

  /** Publishes this server's status, and records the other hosts' addresses. */
  *publish(stage: Status["stage"], command: string | undefined, view: View, timeoutMs?: number): Task<void> {
    const { id, problem, answer, isProved, pauseMs, missing } = this;
    const { checksLinks } = this.capabilities;
    const address = ownAddress(this.settings);
    const status = {
      id,
      address,
      stage,
      order: command,
      problem,
      answer,
      checksLinks,
      isProved,
      pauseMs,
      relays: true,
      missing,
    };
    yield* perform("publishStatus", status, view, timeoutMs);
    const known = this.record.addresses ?? [];
    const published = [...view.statuses.values()].filter((status) => status.id !== id).map((status) => status.address);
    if (published.every((one) => known.includes(one))) return;
    yield* this.write({ addresses: [...new Set([...published, ...known])].slice(0, this.settings.members.length - 1) });
  }

  /** Logs each problem once. */
  *reportProblem(error: unknown): Task<void> {
    const problem = isCoordinationError(error, "NO_AUTH") ? deniedText(this.settings, error) : messageOf(error);
    const isNew = problem !== this.problem;
    this.problem = problem;
    if (isNew) yield* perform("logProblem", problem);
  }

  /** Logs a problem, and records it for a `status` that gets no session. A disk that fails does not end the task. */
  *recordProblem(problem: string): Task<void> {
    yield* this.reportProblem(problem);
    if (problem !== this.record.problem) yield* ignoringFailure(this.write({ problem }));
  }

  /** Records that a rollback has failed, and the vote is Rookery's again. */
  *failRollback(problem: string): Task<void> {
    this.failure = problem;
    yield* perform("logFailedRollback", problem);
    yield* ignoringFailure(this.write({ problem }));
  }

  /** Ends early when the program is asked to stop. */
  pause(ms: number): Task<void> {
    return waitUntil(() => this.isStopping, ms);
  }
}

/** Whether a call failed because no server answered. */
export function isUnanswered(error: unknown): boolean {
  return isCoordinationError(
    error,
    "CONNECTION_LOSS",
    "TIMEOUT",
    "SESSION_EXPIRED",
    "SESSION_MOVED",
    "ABORTED",
    "CLOSED",
  );
}
