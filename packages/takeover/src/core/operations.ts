/**
 * All that the core can ask of its host. Arguments and results are plain data. `agent/handlers.ts` performs the
 * operations on a real host, and the simulator on a model. A write is durable when its result arrives.
 */
import type { LinkResult } from "../agent/link-check.ts";
import type { Base, Cutover, Launch, TakeoverRecord } from "../agent/stage-file.ts";
import type { Command, Finding, Missing, Sessions, Status, View } from "../control-messages.ts";
import type { ConnectionFacts } from "../host.ts";
import type { Settings } from "../settings.ts";
import type { Srvr } from "../zookeeper/srvr.ts";

export interface Operations
  extends ProgramOperations,
    FenceOperations,
    ZooKeeperOperations,
    EngineOperations,
    CopyOperations,
    MemberOperations,
    RollbackOperations,
    EnsembleOperations {}

export type Call = {
  readonly [Name in keyof Operations]: { readonly name: Name; readonly args: Parameters<Operations[Name]> };
}[keyof Operations];

type Statuses = ReadonlyMap<number, Status>;

interface ProgramOperations {
  readRecord(): TakeoverRecord | undefined;
  writeRecord(record: TakeoverRecord): void;
  removeRecord(): void;
  rereadSettings(): Settings;
  newSecret(): string;
  /** Why a member would not start with these settings. */
  checkStart(): readonly Finding[];
  /** Prints a line for the operator. */
  say(line: string): void;
  logProblem(problem: string): void;
  logFailedRollback(problem: string): void;
  logZooKeeperDown(why: string): void;
}

/** `zookeeper/fence.ts` describes the two files. */
interface FenceOperations {
  block(): void;
  unblock(): void;
  isBlocked(): boolean;
  fenceEpoch(): void;
  /** @param epoch - Default: the one that the server had. */
  unfenceEpoch(epoch?: number): void;
  /** Whether either file is there. */
  isFenced(): boolean;
  readEpoch(name: "currentEpoch" | "acceptedEpoch"): number;
  hasEpochFile(): boolean;
}

/** `OldServer` in `host.ts` describes these. */
interface ZooKeeperOperations {
  findZooKeeper(): Launch | undefined;
  isZooKeeperRunning(): boolean;
  isZooKeeperUp(): boolean;
  loadedBytes(): number;
  stopZooKeeper(mayRefuse: boolean): void;
  canStartZooKeeper(launch: Launch | undefined): boolean;
  /** @param logsFailure - Whether to log a failed start, for a caller that does not wait for it. */
  startZooKeeper(launch: Launch | undefined, logsFailure: boolean): void;
  /** Why the last start has failed. Undefined if it has not failed so far. */
  startFailure(): string | undefined;
}

export interface EngineFacts {
  /** Whether the disk belongs to Rookery's ensemble, and so has a vote. */
  readonly belongs: boolean;
  /**
   * Whether it has promised an epoch to a leader of Rookery's. Its vote can then only go back together with its log.
   */
  readonly hasPromised: boolean;
  readonly acceptedEpoch: number;
  readonly last: { readonly epoch: number; readonly counter: number };
  readonly appliedIndex: number;
  readonly clusterId: string;
}

interface EngineOperations {
  hasData(): boolean;
  /** This operation and the next need a closed engine. */
  removeData(): void;
  importBase(cutover: Cutover | "stored" | "end"): Base;
  openEngine(): void;
  closeEngine(): void;
  engineFacts(): EngineFacts;
  stateBytes(): number;
  /**
   * Whether the takeover needs credentials, because unauthenticated commands would give clients a power that they lack.
   */
  needsCredentials(): boolean;
  /**
   * Appends the rest of the stopped server's log. @param isBehindCopy - Whether to go on where the live copy has
   * stopped reading.
   */
  appendLogTail(currentEpoch: number, isBehindCopy: boolean): void;
  /** Makes the disk that of an initial member. */
  grantVote(base: Base, acceptedEpoch: number): void;
  revokeVote(): void;
  truncateUnapplied(): void;
}

export interface CopyFacts {
  readonly zxid: bigint;
  /** How many transactions were checked against ZooKeeper's digest, and matched. */
  readonly compared: number;
  readonly znodes: number;
  readonly sessions: number;
  readonly atQuestion: { readonly zxid: bigint; readonly fingerprint: string } | undefined;
}

interface CopyOperations {
  /** Starts or stops publishing the progress of following. */
  showProgress(isShown: boolean): void;
  openCopy(): void;
  /** Starts or stops serving backups of the copy. */
  offerCopy(isOffered: boolean): void;
  /** Takes one batch of ZooKeeper's log up to `applied`. The result says whether the log may have more. */
  readLog(applied: bigint): boolean;
  commitCopy(): void;
  /** Forgets the live copy, and leaves its data. */
  closeCopy(): void;
  copyFacts(): CopyFacts;
  copyView(): View;
  /** Runs the preflight checks. */
  examineCopy(srvr: Srvr): readonly Finding[];
  describeCopy(base: Base): { readonly clusterId: string; readonly sessions: Sessions };
  /** False if no other server can fill the gap. */
  beginRepair(applied: bigint, problem: string): boolean;
  repairGap(statuses: Statuses): {
    readonly state: "waiting" | "repaired" | "failed";
    readonly missing?: Missing | undefined;
  };
  relayEntries(statuses: Statuses): void;
  beginLinkCheck(question: string, statuses: Statuses, listens: boolean): void;
  linkCheck(statuses: Statuses): { readonly result: LinkResult | undefined; readonly isOver: boolean };
  /** Frees the quorum port. */
  endLinkCheck(): void;
  /** Why these waiting members would not talk to this server. Undefined if one would, or if none listens. */
  refusalOfMembers(sids: readonly number[]): string | undefined;
}

export interface MemberReport extends ConnectionFacts {
  readonly mode: string | undefined;
  readonly zxid: bigint;
  readonly znodes: number;
  readonly connections: number;
  readonly sessions: Sessions;
  /** Whether a real ZooKeeper can load a snapshot in a test load. */
  readonly triesLoad: boolean;
}

/** `Member` in `host.ts` describes these. */
interface MemberOperations {
  /** The result is an exit code if the member does not start. */
  startMember(): number | undefined;
  memberMode(): string | undefined;
  describeMember(record: TakeoverRecord): MemberReport;
  commitMember(): void;
  closePorts(): void;
  scaleConnectionLimits(factor: number): void;
  stopMember(): void;
  /** Waits for the member's exit code. */
  awaitMember(): number;
}

/** `agent/rollback-files.ts` describes these. The host holds at most one snapshot and one barrier. */
interface RollbackOperations {
  /**
   * Fails unless ZooKeeper would count this server's vote as Rookery does.
   * @param isLate - ZooKeeper serves without this server, so the disk need not have the vote.
   */
  checkOwnVote(isLate: boolean): void;
  /** Moves ZooKeeper's old files aside, or removes those of an earlier rollback. */
  emptyDirectories(): void;
  areOldFilesAside(): boolean;
  /** @param isTaken - Whether the vote is Rookery's. The fence stays then. */
  removeOldFiles(isTaken: boolean): void;
  /** Returns the snapshot's index. The log after it is pinned. */
  writeSnapshot(record: TakeoverRecord): number;
  /** Fails unless ZooKeeper loads the snapshot, as far as this host can try that. */
  proveLoad(record: TakeoverRecord): void;
  /** Makes a running `writeSnapshot` or `proveLoad` fail. */
  cancelSnapshot(): void;
  unpinLog(): void;
  writeLog(): void;
  writeAcceptedEpoch(epoch: number): void;
  /**
   * A fingerprint of the files that ZooKeeper changes when it joins a leader or serves.
   * @param epochs - The accepted and the current epoch. Default: those in the files.
   */
  fingerprint(epochs?: readonly number[]): string;
  canMakeBarrier(): boolean;
  makeBarrier(): void;
  /** Whether ZooKeeper has reached the barrier within this time. */
  awaitBarrier(ms: number): boolean;
  openBarrier(): void;
  closeBarrier(): void;
  /** Removes the barriers. A server that waits at one sees the end of the file. Returns whether there was one. */
  removeBarriers(): boolean;
}

/**
 * The other servers, and the session through which the control znodes are read. `control-znodes.ts` describes most of
 * these.
 */
interface EnsembleOperations {
  /** The servers' replies to `srvr`. Undefined for a server that does not serve. */
  askSrvr(addresses: readonly string[]): readonly (Srvr | undefined)[];
  doesAnyAnswer(addresses: readonly string[]): boolean;
  isEnsembleOurs(addresses: readonly string[]): boolean;
  /** Logs an error for each other host on which a ZooKeeper server runs. */
  warnOfZooKeepers(): void;
  /** Opens a session, unless one exists. Fails if no server grants one within a short timeout. */
  connect(addresses: readonly string[]): void;
  disconnect(): void;
  hasSession(): boolean;
  updateServers(addresses: readonly string[]): void;
  /** `applied` is the zxid of the reply. */
  readCutoverZxid(timeoutMs: number): { readonly cutover: bigint | undefined; readonly applied: bigint };
  /** @param watches - Whether to set watches, so that the next change arrives as the input `changed`. */
  readControl(watches: boolean): View;
  syncControl(): void;
  /** A write that changes nothing, with the operator's credentials. */
  probeControl(): void;
  openControl(): void;
  issueCommand(command: Command, view: View): boolean;
  renewCutover(view: View): boolean;
  replaceCutover(view: View, secret: string): void;
  /** Does nothing without a session. */
  publishStatus(status: Status, view: View, timeoutMs?: number): void;
  /** The preflight checks of a stopped server, through the session at another. */
  examineFromAfar(srvr: Srvr): readonly Finding[];
}
