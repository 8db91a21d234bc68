/**
 * The interfaces between the parts of a run. Each is implemented, and its members are described, in the file with its
 * name.
 */
import type { Stream } from "@rookery/stage";
import type { Settings } from "@rookery/takeover";
import type { AgentState, Call, Event, Status, TakeoverRecord, Task, View } from "@rookery/takeover/internal";
import type { Change, Transaction } from "./history.ts";
import type { Plan } from "./plan.ts";

/** Yields the times for which it sleeps. */
export type Script<T> = Generator<number, T, void>;

export type Side = "ZooKeeper" | "Rookery";

/** What a server keeps on its disk. */
export interface Replica {
  acceptedEpoch: number;
  currentEpoch: number;
  last: Transaction;
  applied: Transaction;
  /** Servers with different ids refuse each other. Empty for a new disk, which joins any leader. */
  clusterId: string;
  belongs: boolean;
  hasPromised: boolean;
  /** The indexes between which the log has nothing, because the leader has sent a snapshot. */
  gap?: { readonly from: number; readonly to: number } | undefined;
}

export interface Term {
  readonly leader: Server;
  readonly epoch: number;
  readonly firstZxid: bigint;
  readonly sinceMs: number;
  committed: Transaction;
}

export interface Process {
  readonly onFailure: (why: string) => void;
  isAtBarrier: boolean;
  /** Undefined while it loads. */
  server: Server | undefined;
}

export interface World {
  readonly plan: Plan;
  readonly dice: Stream;
  readonly isStandalone: boolean;
  readonly hosts: readonly Host[];
  readonly checker: Checker;
  readonly faults: Faults;
  readonly zooKeepers: Ensemble;
  readonly members: Ensemble;
  readonly counts: Record<"cutovers" | "rollbacks" | "releases" | "reclaims" | "remedies", number>;
  readonly now: number;
  readonly dateMs: number;
  readonly timerMsMin: number;
  isZooKeeperRepaired: boolean;
  countEvent(): void;
  after(ms: number, event: () => void): void;
  spawn<T>(
    script: Script<T>,
    isAlive?: () => boolean,
    done?: (value: T) => void,
    failed?: (error: unknown) => void,
  ): void;
  note(text: string): void;
  latency(): number;
  stall(): number;
  failsWrite(): boolean;
  restartDelay(): number;
  stepDate(ms: number): void;
  newId(): string;
  hostAt(address: string): Host;
  ensembleOf(side: Side): Ensemble;
  canConnect(side: Side, a: Host, b: Host): boolean;
  onLeader(side: Side): void;
}

export interface Checker {
  fail(rule: string, message: string): void;
  onLeader(side: Side, last: Transaction): void;
  onCommit(side: Side, transaction: Transaction): void;
  onPromise(server: Server, epoch: number): void;
  onVoting(server: Server): void;
  onCopied(host: Host, last: Transaction): void;
  onMemberStart(host: Host): void;
  beforeWrite(host: Host, call: Call): void;
  afterWrite(host: Host): void;
}

export interface Faults {
  crash(host: Host, before: string): void;
  restoreImage(host: Host): void;
}

export interface Ensemble {
  readonly term: Term | undefined;
  add(host: Host, disk: Replica): Server;
  remove(server: Server): void;
  dropUnreachable(): void;
  propose(change: Change): { readonly transaction: Transaction; readonly isDone: boolean } | undefined;
}

export interface Server {
  readonly host: Host;
  readonly side: Side;
  readonly disk: Replica;
  readonly mode: string | undefined;
  readonly zxid: bigint;
  readonly admitsClients: boolean;
  isAlive: boolean;
  takesClients: boolean;
  term: Term | undefined;
}

export interface Host {
  readonly world: World;
  readonly id: number;
  readonly address: string;
  readonly votes: boolean;
  readonly settings: Settings;
  readonly zooKeeper: ZooKeeper;
  readonly program: Program | undefined;
  readonly member: Server | undefined;
  readonly server: Server | undefined;
  readonly cannotStartMember: boolean;
  hasFault(side: Side, fault: Plan["rookeryFault" | "zooKeeperFault"]): boolean;
  partition: number;
  record: TakeoverRecord | undefined;
  disk: Replica | undefined;
  isServeEnabled: boolean;
  writesLeft: number;
  image: Side | "both";
  reaches(other: Host): boolean;
  note(text: string): void;
  serve(): void;
  run(task: (agent: AgentState) => Task<unknown>): void;
  /** What Rookery has printed last. */
  lastLine: string;
  /** The operator has run `return --here` during the faults. */
  isReturnedByHand: boolean;
  startMember(): void;
  stopMember(): void;
  endProgram(why: string): void;
  startZooKeeperSoon(): void;
  onZooKeeperExit(): void;
  killZooKeeper(): void;
  cutPower(): void;
  flushRestarts(): void;
}

export interface ZooKeeper {
  readonly files: Replica;
  readonly process: Process | undefined;
  readonly server: Server | undefined;
  readonly isFenced: boolean;
  readonly cannotStart: boolean;
  isBlocked: boolean;
  isEpochFenced: boolean;
  areOldFilesAside: boolean;
  wasStopped: boolean;
  hasBarrier: boolean;
  snapshots: number;
  start(onFailure?: (why: string) => void): void;
  kill(why: string): void;
}

export interface Program {
  readonly host: Host;
  readonly isStopping: boolean;
  session: Session | undefined;
  holdsBarrier: boolean;
  start(): void;
  stop(): void;
  deliver(event: Event): void;
}

export interface Session {
  readonly lastZxid: bigint;
  addresses: readonly string[];
  watch: (() => void) | undefined;
  end(isClosed: boolean): void;
  onChange(server: Server): void;
  connect(timeoutMs?: number): Script<Server>;
  read(timeoutMs?: number): Script<View>;
  write(change: Change, timeoutMs?: number): Script<Transaction | undefined>;
  sync(): Script<void>;
  publish(status: Status, view: View, timeoutMs?: number): Script<void>;
}
