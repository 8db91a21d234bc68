/**
 * Drives the consensus core of one member. Inputs from peers, disk and clock go in; the effects that come out are carried out here.
 * Committed entries go to the state machine in order, each once.
 *
 * **Invariant**: store operations reach the engine in the order in which the core gave them. The core hears of an operation when it and all
 * operations before it are durable. Only appends are under way together, and only where the engine offers that. Entries that must wait
 * share the next append.
 */
import {
  type BootState,
  type Capacity,
  type Configuration,
  type ConfigurationRow,
  Core,
  type CoreConfig,
  type Effects,
  ENTRY,
  type Entry,
  type EpochRow,
  type Fatal,
  type Hail,
  type MayReconfigure,
  type MemberSpec,
  type Position,
  type Reconfiguration,
  type RoleState,
  type StoreOperation,
  type Timeouts,
} from "@rookery/consensus";
import { isConsensus, type PeerMessage } from "@rookery/protocol/peer";
import { type Installation, type LogEntry, type StorageEngine, StorageError } from "@rookery/storage";
import type { Logger } from "../../logger.ts";
import type { PeerNetwork } from "../base/peers.ts";
import type { Runtime, Timer } from "../base/ports.ts";
import { LogSpace } from "./log-space.ts";
import { ANY_SNAPSHOT } from "./snapshot-rows.ts";

/** The state machine on which the replicated entries act. */
export interface StateMachine {
  /** Entries come in runs: `beginRun`, then `apply` for each entry in order, then `endRun`. */
  beginRun(): void;
  apply(entry: Entry): void;
  endRun(): void;
  /** Whether more entries may be applied now. If not, the state machine calls {@link Replication.resume} as soon as they may. */
  mayApply(): boolean;
  /** Called before each entry is applied. After a false, the entry waits, and {@link mayApply} says no. */
  makeWayFor?(entry: Entry): boolean;
  /** The digest of the state after the entry at a recent index; undefined when it is not known. */
  digestOf(index: number): number | undefined;
}

/** All else that the driver tells of. */
export interface ReplicationEvents {
  /** Resolves when no write to the state is under way. No other write begins before {@link replaced}. */
  beforeReplace(): Promise<void>;
  /** The engine now holds another state. */
  replaced(): void;
  onRole(role: RoleState): void;
  /** Other servers have a say than before. */
  onConfigurations?(configurations: readonly Configuration[]): void;
  /** The log has space for a proposal that {@link Replication.mayPropose} put off. */
  onRoom?(): void;
  /** Consensus has looked at the clock. {@link Replication.isOverdue} says why that matters. */
  onLooked?(): void;
  /** A message that is not for the consensus core. */
  onPeerMessage(from: number, message: PeerMessage): void;
  onLinkDown(sid: number): void;
  /**
   * A learner needs the whole state. {@link Replication.snapshotSent} or {@link Replication.snapshotFailed} must report the end of the
   * transfer.
   */
  sendSnapshot(to: number): void;
  cancelSnapshot(to: number): void;
  onFailure(error: Error): void;
  /** @param isAsked - Whether the flush held what clients had asked for. */
  onFlushed(ms: number, isAsked: boolean): void;
}

/** Keeps servers of other ensembles away from the consensus. */
interface Screen {
  admits(from: number, hail: Hail): boolean;
  onLinkDown(sid: number): void;
  /** The core has changed its persistent record. */
  onPromises(): void;
}

/** Why consensus stopped this member. The message is for operators. */
export class ConsensusError extends Error {
  override readonly name = "ConsensusError";
  readonly code: Fatal["code"];

  constructor({ code, message }: Fatal) {
    super(message);
    this.code = code;
  }
}

export interface ReplicationPorts {
  readonly engine: StorageEngine;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Undefined for a member that stands alone. */
  readonly peers: PeerNetwork | undefined;
}

/** How much is read from the log at a time, for delivery. */
const READ = { entriesMax: 4096, bytesMax: 8 << 20 };
/** For how many recent indexes a state machine knows the digest. */
const DIGESTS_KEPT = 1024;
/** The pause before a write that found no space is tried again, in milliseconds. */
const RETRY_MS = 1000;

export class Replication {
  readonly core: Core;
  readonly timeouts: Timeouts;
  readonly logSpace: LogSpace;
  screen: Screen | undefined;
  private mayBootstrap: boolean;
  private readonly ports: ReplicationPorts;
  private machine!: StateMachine;
  private events!: ReplicationEvents;
  private readonly ahead: { readonly to: number; readonly message: PeerMessage }[] = [];
  private turnDue = false;
  private turning = false;
  private timer: Timer | undefined;
  private timerAt = Number.POSITIVE_INFINITY;
  private readonly operations: StoreOperation[] = [];
  /** How many store operations are under way, and whether they are appends. */
  private storing = 0;
  private isAppending = false;
  /** The leader's digest of the state at an index that is not applied here yet. */
  private expected: { readonly index: number; readonly digest: number } | undefined;
  private delivered: number;
  private deliverTo: number;
  private readingBack = false;
  /** The next committed entry is applied when the log has taken it. */
  private awaitsLog = false;
  private readonly reads = new Map<number, (index: number | undefined) => void>();
  /** The voters to which a connection has ended, and when it last did, by the wall clock. */
  readonly parted = new Map<number, number>();
  private nextRead = 1;
  private drainers: (() => void)[] = [];
  private stopped = false;
  /** A snapshot that has been received in full and waits for its turn among the store operations. */
  private installation: Installation | undefined;
  private clusterIdOf: (founders: BootState["promises"]["founders"]) => string;

  constructor(
    config: CoreConfig,
    boot: BootState,
    ports: ReplicationPorts,
    clusterIdOf: (founders: BootState["promises"]["founders"]) => string,
  ) {
    this.timeouts = config.timeouts;
    this.ports = ports;
    this.clusterIdOf = clusterIdOf;
    this.delivered = boot.applied.index;
    this.deliverTo = boot.applied.index;
    const { peers } = ports;
    if (peers !== undefined) {
      peers.handlers = {
        onLinkUp: (sid) => this.input((now) => this.core.linkUp(now, sid)),
        onLinkDown: (sid) => {
          this.input((now) => this.core.linkDown(now, sid));
          if (this.core.missing.includes(sid)) this.parted.set(sid, ports.runtime.wallMs());
          this.screen?.onLinkDown(sid);
          this.events.onLinkDown(sid);
        },
        onMessage: (sid, message) => this.onMessage(sid, message),
        onTurnEnd: () => this.schedule(),
        onDrained: (sid) => this.input((now) => this.core.resume(now, sid)),
        onBulkDown: (sid) => this.events.onPeerMessage(sid, BULK_DOWN),
        onRefused: (sid, reason) =>
          ports.logger.warn(
            { code: "PEER_INCOMPATIBLE", peer: sid, reason },
            "a peer is incompatible with this server",
          ),
      };
    }
    this.core = new Core(config, boot, this.now());
    this.logSpace = new LogSpace(ports.engine, this.core, ports.runtime);
    this.mayBootstrap = boot.autocreate ?? true;
  }

  /** Connects to the peers and begins to take part. */
  async start(machine: StateMachine, events: ReplicationEvents): Promise<void> {
    this.machine = machine;
    this.events = events;
    await this.ports.peers?.start();
    this.schedule();
  }

  get role(): RoleState {
    return this.core.role;
  }

  /** The voters to which there has been no connection since this member started. */
  get unmet(): readonly number[] {
    return this.core.missing.filter((sid) => !this.parted.has(sid));
  }

  /** Whether nobody is where that member should be. */
  isAbsent(sid: number): boolean {
    return this.ports.peers?.isAbsent?.(sid) ?? false;
  }

  /** Whether a short proposal would be taken now. If not, {@link ReplicationEvents.onRoom} says when. */
  get canPropose(): boolean {
    return this.mayPropose(1) === "yes";
  }

  /**
   * Whether a proposal of so many bytes would be taken now.
   * - `yes`: {@link propose} takes the next proposal of this turn, if it is told the same number of bytes.
   * - `later`: {@link ReplicationEvents.onRoom} says when.
   * - `never`: the proposal is too long for the log.
   */
  mayPropose(bytes: number): Capacity {
    const answer = this.stopped ? "later" : this.core.mayPropose(bytes);
    // mutation: leader-awaits-space
    return answer === "yes" && !this.logSpace.mayPropose(bytes) ? "later" : answer;
  }

  /** Whether a received snapshot is replacing the state. */
  get installing(): boolean {
    return this.installation !== undefined;
  }

  get uncommittedBytes(): number {
    return this.core.uncommittedBytes;
  }

  /** The index that the next proposal will get. */
  get nextIndex(): number {
    return this.core.last.index + 1;
  }

  /**
   * Puts the payload into the log. Returns undefined when the log cannot take it now.
   * @param asked - The number of bytes to which {@link mayPropose} said yes. It is an estimate from before the payload was made.
   * @param nowMs - The monotonic clock, for a caller that has just read it.
   */
  propose(payload: Uint8Array, asked: number = payload.length, nowMs: number = this.now()): Position | undefined {
    const proposal = this.core.propose(Math.floor(nowMs), payload, undefined, asked);
    if (!proposal.accepted) return undefined;
    this.schedule();
    return proposal.entry;
  }

  /** Whether {@link reconfigure} would take these members now. */
  mayReconfigure(members: readonly MemberSpec[]): MayReconfigure {
    return this.stopped ? "notLeader" : this.core.mayReconfigure(this.now(), members);
  }

  /** Begins to change who belongs to the ensemble. An entry of the log ends it, once the new members alone count. */
  reconfigure(next: Pick<Configuration, "members" | "data">): Reconfiguration {
    const result = this.core.reconfigure(this.now(), next);
    this.schedule();
    return result;
  }

  /**
   * Calls back with an index. A read shows everything committed before this call once that index is applied. The index is undefined when no
   * leader could tell it.
   */
  readIndex(done: (index: number | undefined) => void): void {
    const cookie = this.nextRead++;
    this.reads.set(cookie, done);
    this.input((now) => this.core.readIndex(now, cookie));
  }

  /**
   * Tells the core whether this member is healthy: its disk takes writes in time and its state keeps up. The lead goes to members that are healthy.
   * A repeated call is cheap.
   */
  setFit(fit: boolean): void {
    if (fit !== this.fit) this.input((now) => this.core.setFit(now, fit));
    this.fit = fit;
  }

  private fit = true;

  /** Tells the core whether it may bootstrap an ensemble. A repeated call is cheap. */
  setMayBootstrap(isAllowed: boolean): void {
    if (isAllowed !== this.mayBootstrap) this.input((now) => this.core.setMayBootstrap(now, isAllowed));
    this.mayBootstrap = isAllowed;
  }

  /** Tells the core which entries and messages may be written. A repeated call is cheap. */
  setFormat(format: number): void {
    this.core.setFormat(format);
  }

  /** Tells the core whether this member's disk has space for new data. A repeated call is cheap. */
  setRoom(hasRoom: boolean): void {
    if (hasRoom !== this.hasSpace) this.input((now) => this.core.setRoom(now, hasRoom));
    this.hasSpace = hasRoom;
  }

  private hasSpace = true;

  send(to: number, message: PeerMessage): void {
    this.ports.peers?.send(to, message);
  }

  /** Sends the message at the end of the turn, in one write with the entries that are proposed in the turn, and ahead of them. */
  sendAhead(to: number, message: PeerMessage): void {
    this.ahead.push({ to, message });
    this.schedule();
  }

  // ── Turns ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Effects are carried out at the end of the turn, so that everything in the turn shares one write and one message per peer. */
  schedule(): void {
    if (this.turnDue || this.stopped) return;
    this.turnDue = true;
    this.ports.runtime.defer(this.onTurn);
  }

  private readonly onTurn = (): void => {
    this.turnDue = false;
    this.turn();
  };

  private input(act: (now: number) => void): void {
    if (this.stopped) return;
    this.guard(() => act(this.now()));
    this.schedule();
  }

  private turn(): void {
    if (this.turning || this.stopped) return;
    this.turning = true;
    if (this.ahead.length > 0) for (const { to, message } of this.ahead.splice(0)) this.send(to, message);
    this.guard(() => {
      if (this.logSpace.poll()) this.events.onRoom?.();
      if (this.awaitsLog) this.deliver();
      for (let effects = this.core.takeEffects(); effects !== undefined; effects = this.core.takeEffects()) {
        this.carryOut(effects);
        if (this.stopped) return;
      }
    });
    this.turning = false;
    this.setTimer();
    this.wake();
  }

  /** A broken invariant is a bug. The member stops before it can do harm. */
  private guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.fail(error as Error);
    }
  }

  private carryOut(effects: Effects): void {
    const { stores, sends, role, room, reads, failedReads, logReads, snapshots, snapshotsCancelled, fatal } = effects;
    for (const operation of stores) this.enqueue(operation);
    if (stores.length > 0) this.store();
    if (effects.configurations !== undefined) this.events.onConfigurations?.(effects.configurations);
    const { peers } = this.ports;
    if (peers !== undefined) {
      for (const { to, message } of sends) {
        peers.send(to, message);
        if (message.type === "append" && peers.congested(to)) this.core.pause(to);
      }
    }
    if (fatal !== undefined) {
      this.fail(new ConsensusError(fatal));
      return;
    }
    if (effects.deliverTo > this.deliverTo) {
      this.deliverTo = effects.deliverTo;
      this.deliver();
    }
    if (role !== undefined) this.events.onRole(role);
    if (room) this.events.onRoom?.();
    for (const { cookie, index } of reads) this.readDone(cookie, index);
    for (const cookie of failedReads) this.readDone(cookie, undefined);
    for (const { id, from, to, bytesMax } of logReads) this.readLog(id, from, to, bytesMax);
    for (const sid of snapshotsCancelled) this.events.cancelSnapshot(sid);
    for (const sid of snapshots) this.events.sendSnapshot(sid);
  }

  private readDone(cookie: number, index: number | undefined): void {
    const done = this.reads.get(cookie);
    this.reads.delete(cookie);
    done?.(index);
  }

  private setTimer(): void {
    const at = this.core.nextWakeup;
    if (this.stopped || (this.timer !== undefined && this.timerAt <= at)) return;
    this.timer?.stop();
    this.timer = undefined;
    this.timerAt = at;
    if (at === Number.POSITIVE_INFINITY) return;
    this.timer = this.ports.runtime.after(Math.max(1, at - this.now()), () => {
      this.timer = undefined;
      // Messages that have already arrived are handled first. Otherwise a pause of this process would look like silence of the others.
      this.ports.runtime.defer(() => {
        if (this.stopped) return;
        this.guard(() => this.core.tick(this.now()));
        this.turn();
        this.events.onLooked?.();
      });
    });
  }

  /**
   * Whether consensus should have looked at the clock an election timeout ago. The process was paused then. If it leads, another member may
   * have taken its place, and this one finds that out with its next look.
   */
  isOverdue(nowMs: number): boolean {
    // mutation: detect-pause
    return nowMs - this.timerAt > this.timeouts.electionMs;
  }

  private now(): number {
    return Math.floor(this.ports.runtime.monotonicMs());
  }

  // ── Peers ──────────────────────────────────────────────────────────────────────────────────────────────────

  private onMessage(from: number, message: PeerMessage): void {
    if (this.stopped) return;
    if (isConsensus(message)) {
      if (message.type === "hail" && this.screen?.admits(from, message) === false) return;
      if (message.type === "heartbeat" && message.digestIndex > 0 && from === this.core.role.leader)
        this.expectDigest(message.digestIndex, message.digest);
      // mutation: follower-awaits-space
      const admitted = message.type === "append" ? this.logSpace.admit(message) : message;
      if (admitted !== undefined) this.guard(() => this.core.receive(this.now(), from, admitted));
    } else if (this.core.admits(from)) this.guard(() => this.events.onPeerMessage(from, message));
  }

  /** §8: the leader tells the digest of its state at an index. This member's digest must be the same there. */
  private expectDigest(index: number, digest: number): void {
    // Only one digest is kept at a time. If newer ones replaced it, a member that lags would never compare any.
    if (this.expected === undefined && index > this.delivered - DIGESTS_KEPT) this.expected = { index, digest };
    this.compareDigest();
  }

  private compareDigest(): void {
    const { expected } = this;
    if (expected === undefined || expected.index > this.delivered) return;
    this.expected = undefined;
    const own = this.machine.digestOf(expected.index);
    if (own === undefined || own === expected.digest || this.core.role.role === "leading") return;
    this.fail(
      new ConsensusError({
        code: "diverged",
        message:
          `After entry ${expected.index} this server's data is not the leader's (digest ${own} here, ${expected.digest} there), though both ` +
          "applied the same log. This server stops, so that nobody is told both. Keep its data directory for analysis; to go on, " +
          "empty it but for myid, and put an empty file called initialize into it: then it takes its data from the others.",
      }),
    );
  }

  // ── Delivery ───────────────────────────────────────────────────────────────────────────────────────────────

  /** The state machine takes entries again. */
  resume(): void {
    if (this.delivered < this.deliverTo && !this.stopped) this.input(() => this.deliver());
  }

  /** Whether everything committed has been applied. */
  get level(): boolean {
    return this.delivered === this.deliverTo;
  }

  private deliver(): void {
    if (this.readingBack || this.installation !== undefined) return;
    const { log } = this.ports.engine;
    this.awaitsLog = this.deliverTo > log.last.index && !this.logSpace.mayApplyAhead;
    const upTo = this.awaitsLog ? log.last.index : this.deliverTo;
    const { machine, core } = this;
    const before = this.delivered;
    let inMemory = true;
    // Each run has a limit, so {@link StateMachine.mayApply} is asked within the run. Once a run is full, it says no until the next run
    // begins. Each call of this method makes one run.
    machine.beginRun();
    while (this.delivered < upTo && machine.mayApply()) {
      const entry = core.entry(this.delivered + 1);
      inMemory = entry !== undefined;
      if (entry === undefined || machine.makeWayFor?.(entry) === false) break;
      machine.apply(entry);
      this.delivered = entry.index;
    }
    machine.endRun();
    if (this.delivered > before) {
      core.applied(this.now(), this.delivered, machine.digestOf(this.delivered));
      this.compareDigest();
    }
    if (!inMemory && machine.mayApply()) this.readBack();
    if (this.level) this.wake();
  }

  /**
   * Reads entries from the log that are no longer in memory, or were never there since the start of the process. It reads durable entries
   * only: behind them the disk may hold a tail that is still to be truncated. Entries that are not durable yet are in memory.
   */
  private readBack(): void {
    this.readingBack = true;
    const from = this.delivered + 1;
    const entriesMax = Math.min(READ.entriesMax, Math.min(this.deliverTo, this.core.durable) - this.delivered);
    if (entriesMax < 1) throw new Error(`entry ${from} is neither in memory nor durable`);
    this.ports.engine.log.read(from, { ...READ, entriesMax }).then(
      (entries) => {
        this.readingBack = false;
        if (this.stopped) return;
        this.guard(() => this.deliverRead(entries));
        this.schedule();
      },
      (error: Error) => {
        this.readingBack = false;
        // A snapshot has replaced the entries that were to be read.
        if (!(error instanceof RangeError) || (this.delivered < from && this.installation === undefined))
          this.fail(error);
      },
    );
  }

  private deliverRead(entries: readonly LogEntry[]): void {
    const { machine } = this;
    machine.beginRun();
    for (const entry of entries) {
      if (entry.index !== this.delivered + 1) continue;
      if (!machine.mayApply() || machine.makeWayFor?.(entry) === false) break;
      machine.apply(entry);
      this.delivered = entry.index;
    }
    machine.endRun();
    this.core.applied(this.now(), this.delivered, machine.digestOf(this.delivered));
    this.compareDigest();
    this.deliver();
  }

  // ── Storage ────────────────────────────────────────────────────────────────────────────────────────────────

  /** An append joins one that waits directly before it. */
  private enqueue(operation: StoreOperation): void {
    if (operation.type === "promise") this.screen?.onPromises();
    const before = this.operations.at(-1);
    if (operation.type !== "append" || before?.type !== "append") this.operations.push(operation);
    else this.operations.splice(-1, 1, { ...operation, entries: before.entries.concat(operation.entries) });
  }

  /** Whether the operation may begin while others are under way. */
  private mayOverlap(next: StoreOperation): boolean {
    const { log } = this.ports.engine;
    if (next.type !== "append" || !this.isAppending) return false;
    // An append that found no space is not in the log. It is tried again, and nothing may pass it.
    // mutation: overlap-only-next
    return next.entries[0]?.index === log.last.index + 1 && log.overlaps?.(next.entries) === true;
  }

  private store(): void {
    if (this.stopped) return;
    const next = this.operations[0];
    if (next === undefined) {
      this.wake();
      return;
    }
    if (this.storing > 0 && !this.mayOverlap(next)) return;
    this.operations.shift();
    this.storing++;
    this.isAppending = next.type === "append";
    const begunMs = this.ports.runtime.monotonicMs();
    this.execute(next).then(
      () => {
        this.storing--;
        if (this.stopped) return;
        if (next.type === "append") {
          const isAsked = next.entries.some(({ kind }) => kind === ENTRY.transaction);
          this.events.onFlushed(this.ports.runtime.monotonicMs() - begunMs, isAsked);
        }
        if (next.type === "install") this.installed(next.position);
        // mutation: confirm-one-append
        this.guard(() => this.core.stored(this.now(), next.sequence));
        // The disk gets its next batch first. Only then is there work on the entries that have become durable.
        this.guard(() => this.store());
        queueMicrotask(() => this.turn());
      },
      (error: Error) => this.storeFailed(error),
    );
  }

  private execute(next: StoreOperation): Promise<void> {
    const { engine } = this.ports;
    if (next.type === "append") return this.append(next.entries, next.commit);
    if (next.type === "truncate") return this.whenSpace(() => engine.log.truncate(next.index));
    if (next.type === "install") {
      const { installation } = this;
      if (installation === undefined) throw new Error("a snapshot is to be installed and none was received");
      return this.replace(installation);
    }
    const { promises } = next;
    const { meta } = engine;
    const clusterId =
      promises.belongs && /^0*$/.test(meta.clusterId) ? this.clusterIdOf(promises.founders) : meta.clusterId;
    return engine.writeMeta({ ...meta, ...promises, clusterId });
  }

  /** Entries that do not fit together are written in halves. The first half can then be committed to the state, and trimmed. */
  private async append(entries: readonly Entry[], commit: number): Promise<void> {
    const { log } = this.ports.engine;
    try {
      await log.append(entries, commit);
    } catch (error) {
      if (!isFull(error) || this.stopped) throw error;
      // mutation: append-in-halves
      if (entries.length === 1) return this.whenSpace(() => log.append(entries, commit));
      await this.append(entries.slice(0, entries.length >> 1), commit);
      if (!this.stopped) await this.append(entries.slice(entries.length >> 1), commit);
    }
  }

  private async replace(installation: Installation): Promise<void> {
    await this.events.beforeReplace();
    await this.whenSpace(() => installation.finish());
  }

  /** Tries again while the disk is full. The refused operation has written nothing, and it keeps its place in the order. */
  private async whenSpace(act: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await act();
        this.logSpace.isRefusing = false;
        return;
      } catch (error) {
        if (!isFull(error) || this.stopped) throw error;
      }
      this.logSpace.isRefusing = true;
      this.schedule();
      await new Promise<void>((resolve) => {
        const timer = this.ports.runtime.after(RETRY_MS, resolve);
        this.spaceWaiter = () => {
          timer.stop();
          resolve();
        };
        this.wake();
      });
      this.spaceWaiter = undefined;
    }
  }

  private spaceWaiter: (() => void) | undefined;

  /** The disk may have space again, so the operation that waits is tried at once. */
  retry(): void {
    this.spaceWaiter?.();
    if (!this.logSpace.isShort) return;
    this.schedule();
    const { role, leader } = this.core.role;
    // mutation: stalled-follower-resyncs
    if (role !== "leading" && leader !== 0 && this.logSpace.takeSnapshotRequest()) this.send(leader, ANY_SNAPSHOT);
  }

  private storeFailed(error: Error): void {
    if (this.stopped) return;
    this.guard(() => this.core.storageFailed(this.now(), error.message));
    this.fail(error);
  }

  private readLog(id: number, from: number, to: number, bytesMax: number): void {
    const answer = (entries: readonly Entry[] | undefined) =>
      this.input((now) =>
        entries === undefined ? this.core.logReadFailed(now, id) : this.core.logRead(now, id, entries),
      );
    this.ports.engine.log.read(from, { entriesMax: to - from + 1, bytesMax }).then(answer, (error: Error) => {
      if (error instanceof RangeError) answer(undefined);
      else this.fail(error);
    });
  }

  // ── Snapshots ──────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Takes a snapshot that server `from` sent and that has been received in full. Returns false when the snapshot is of no use any more; the
   * caller must then abort it.
   */
  install(
    from: number,
    installation: Installation,
    position: Position,
    epochs: readonly EpochRow[],
    configuration?: ConfigurationRow,
  ): boolean {
    if (this.installation !== undefined || this.stopped) return false;
    if (!this.core.install(this.now(), from, position, epochs, configuration)) return false;
    this.installation = installation;
    this.schedule();
    return true;
  }

  private installed({ index }: Position): void {
    this.installation = undefined;
    this.expected = undefined;
    this.delivered = index;
    this.deliverTo = Math.max(this.deliverTo, index);
    this.guard(() => {
      this.events.replaced();
      this.core.applied(this.now(), index);
      // Entries that were committed during the installation have waited.
      if (!this.level) this.deliver();
    });
  }

  snapshotSent(to: number, position: Position): void {
    this.input((now) => this.core.snapshotSent(now, to, position));
  }

  snapshotFailed(to: number): void {
    this.input((now) => this.core.snapshotFailed(now, to));
  }

  // ── End ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Hands the lead over, if this member has it. */
  transfer(): void {
    this.input((now) => this.core.transfer(now));
  }

  /**
   * Resolves when everything proposed here is durable and everything committed is applied, or when that cannot happen now: the disk is
   * full, the state machine takes no entries, or the member has stopped.
   */
  drained(): Promise<void> {
    if (this.idle) return Promise.resolve();
    return new Promise((resolve) => this.drainers.push(resolve));
  }

  private get idle(): boolean {
    const quiet = this.operations.length === 0 && this.storing === 0 && this.level && !this.turnDue;
    const alone = this.core.role.role !== "leading" || this.core.commit === this.core.last.index;
    return this.stopped || this.spaceWaiter !== undefined || !this.machine.mayApply() || (quiet && alone);
  }

  private wake(): void {
    if (this.drainers.length === 0 || !this.idle) return;
    const { drainers } = this;
    this.drainers = [];
    for (const wake of drainers) wake();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.timer?.stop();
    this.spaceWaiter?.();
    this.wake();
    await this.ports.peers?.close();
  }

  private fail(error: Error): void {
    if (this.stopped) return;
    this.stopped = true;
    this.timer?.stop();
    this.wake();
    void this.ports.peers?.close();
    this.events.onFailure(error);
  }
}

function isFull(error: unknown): boolean {
  return error instanceof StorageError && error.code === "FULL";
}

/** Stands in for a message from a peer when the bulk connection to that peer has broken. */
const BULK_DOWN: PeerMessage = {
  type: "snapshotGone",
  position: { index: 0, epoch: 0, counter: 0, chain: 0 },
};
