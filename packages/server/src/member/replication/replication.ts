/**
 * Drives the consensus core of one member. Inputs from peers, disk and clock go in; the effects that come out are
 * carried out here. `store-queue.ts` writes to the disk, and `delivery.ts` applies committed entries.
 */
import {
  type BootState,
  type Capacity,
  type Configuration,
  type ConfigurationRow,
  Core,
  type CoreConfig,
  type Effects,
  type Entry,
  type EpochRow,
  type MayReconfigure,
  type MemberSpec,
  type Message,
  type Position,
  type Reconfiguration,
  type RoleState,
  type Timeouts,
} from "@rookery/consensus";
import type { Hail } from "@rookery/consensus/internal";
import { isConsensus } from "@rookery/protocol/internal/peer";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Installation, StorageEngine } from "@rookery/storage";
import type { PeerNetwork } from "../../ensemble/peer-network-interface.ts";
import type { Logger } from "../../logger.ts";
import type { Runtime, Timer } from "../../runtime-interfaces.ts";
import { LogSpace } from "../disk-space/low-disk-admission.ts";
import { ANY_SNAPSHOT } from "../snapshots/snapshot-rows.ts";
import { ConsensusError } from "./consensus-error.ts";
import { Delivery, type StateMachine } from "./delivery.ts";
import { EpochContact } from "./epoch-contact.ts";
import { Leases } from "./leases.ts";
import type { Driver } from "./replication-context.ts";
import { StoreQueue } from "./store-queue.ts";

export { ConsensusError, type StateMachine };

/** The driver's other events. */
export interface ReplicationEvents {
  /** Resolves when no write to the state is under way. No other write begins before {@link replaced}. */
  beforeReplace(): Promise<void>;
  /** The engine now holds another state. */
  replaced(): void;
  onRole(role: RoleState): void;
  /** The configurations in force have changed. */
  onConfigurations?(configurations: readonly Configuration[]): void;
  /** The log has capacity for a proposal that {@link Replication.mayPropose} deferred. */
  onCapacity?(): void;
  /** The core has run its timers. */
  onTicked?(): void;
  /** This member's lease had lapsed, and holds again. */
  onLeaseRenewed?(): void;
  /** A message that is not for the consensus core. */
  onPeerMessage(from: number, message: PeerMessage): void;
  onLinkUp?(sid: number): void;
  onLinkDown(sid: number): void;
  /**
   * A learner needs the whole state. {@link Replication.snapshotSent} or {@link Replication.snapshotFailed} must report
   * the end of the transfer.
   */
  sendSnapshot(to: number): void;
  cancelSnapshot(to: number): void;
  /** Whether a learner whose log ends at this index gets a snapshot, although the log has what it lacks. */
  prefersSnapshot?(index: number): boolean;
  onFailure(error: Error): void;
  /** @param clientsWaited - Whether the flush included clients' transactions. */
  onFlushed(ms: number, clientsWaited: boolean): void;
}

/** Keeps servers of other ensembles away from the consensus. */
interface Screen {
  admits(from: number, hail: Hail): boolean;
  onLinkDown(sid: number): void;
  /** The core has left this leader, which has another history. */
  onFork(sid: number): void;
  /** The core has changed its persistent record. */
  onPromises(): void;
}

export interface ReplicationPorts {
  readonly engine: StorageEngine;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Undefined for a standalone server. */
  readonly peers: PeerNetwork | undefined;
}

export class Replication implements Driver {
  readonly core: Core;
  readonly timeouts: Timeouts;
  readonly logSpace: LogSpace;
  readonly contact: EpochContact;
  readonly leases: Leases;
  screen: Screen | undefined;
  private mayBootstrap: boolean;
  readonly ports: ReplicationPorts;
  private readonly stores: StoreQueue;
  private readonly delivery: Delivery;
  events!: ReplicationEvents;
  private readonly ahead: { readonly to: number; readonly message: PeerMessage }[] = [];
  private turnDue = false;
  private turning = false;
  /** A message since the last turn may let the next one commit more. A read should not be answered before that turn. */
  hasReceivedCommit = false;
  private timer: Timer | undefined;
  private timerAt = Number.POSITIVE_INFINITY;
  private readonly reads = new Map<number, (index: number | undefined) => void>();
  /** The voters to which a connection has ended, and when it last did, by the wall clock. */
  readonly disconnectedAt = new Map<number, number>();
  /** The servers that were heard since `Isolation` last cleared this set. */
  readonly heard = new Set<number>();
  private nextRead = 1;
  private drainers: (() => void)[] = [];
  stopped = false;
  /** A snapshot that has been received in full and waits for its turn among the store operations. */
  installation: Installation | undefined;

  constructor(config: CoreConfig, boot: BootState, ports: ReplicationPorts) {
    this.timeouts = config.timeouts;
    this.ports = ports;
    this.stores = new StoreQueue(this);
    this.delivery = new Delivery(this, boot.applied.index);
    const { peers } = ports;
    if (peers !== undefined) {
      peers.handlers = {
        onLinkUp: (sid) => {
          this.leases.onLinkUp(sid);
          this.input((now) => this.core.linkUp(now, sid));
          if (!this.stopped) this.events.onLinkUp?.(sid);
        },
        onLinkDown: (sid) => {
          this.leases.onLinkDown(sid, this.now());
          this.input((now) => this.core.linkDown(now, sid));
          if (this.core.missing.includes(sid)) this.disconnectedAt.set(sid, ports.runtime.wallMs());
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
    this.contact = new EpochContact(this.now());
    this.leases = new Leases(this.core, config.timeouts, boot.bootId, { isNeeded: ports.peers?.isZooKeeper !== true });
    this.mayBootstrap = boot.mayBootstrap ?? true;
  }

  /** Connects to the peers and begins to take part. */
  async start(machine: StateMachine, events: ReplicationEvents): Promise<void> {
    this.delivery.machine = machine;
    this.events = events;
    await this.ports.peers?.start();
    this.schedule();
  }

  get role(): RoleState {
    return this.core.role;
  }

  /** The voters to which there has been no connection since this member started. */
  get unmet(): readonly number[] {
    return this.core.missing.filter((sid) => !this.disconnectedAt.has(sid));
  }

  /** Whether no server was found at that member's address. */
  isAbsent(sid: number): boolean {
    return this.ports.peers?.isAbsent?.(sid) ?? false;
  }

  /** Whether a short proposal would be taken now. If not, {@link ReplicationEvents.onCapacity} says when. */
  get canPropose(): boolean {
    return this.mayPropose(1) === "yes";
  }

  /**
   * Whether a proposal of so many bytes would be taken now.
   * - `yes`: {@link propose} takes the next proposal of this turn, if it is given the same number of bytes.
   * - `later`: {@link ReplicationEvents.onCapacity} says when.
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
   * @param asked - The number of bytes to which {@link mayPropose} said yes. It is an estimate from before the payload
   *   was made.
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

  /** Begins a reconfig. A later log entry completes it, and ends the joint configuration. */
  reconfigure(next: Pick<Configuration, "members" | "data">): Reconfiguration {
    const result = this.core.reconfigure(this.now(), next);
    this.schedule();
    return result;
  }

  /**
   * Calls back with an index. A read shows everything committed before this call once that index is applied. The index
   * is undefined when no leader could provide it.
   */
  readIndex(done: (index: number | undefined) => void): void {
    const cookie = this.nextRead++;
    this.reads.set(cookie, done);
    this.input((now) => this.core.readIndex(now, cookie));
  }

  /**
   * Tells the core whether this member is healthy: its disk completes writes in time and its state keeps up. Elections
   * prefer healthy members. A repeated call is cheap.
   */
  setHealthy(isHealthy: boolean): void {
    if (isHealthy !== this.isHealthy) this.input((now) => this.core.setHealthy(now, isHealthy));
    this.isHealthy = isHealthy;
  }

  private isHealthy = true;

  /** Tells the core whether it may bootstrap an ensemble. A repeated call is cheap. */
  setMayBootstrap(isAllowed: boolean): void {
    if (isAllowed !== this.mayBootstrap) this.input((now) => this.core.setMayBootstrap(now, isAllowed));
    this.mayBootstrap = isAllowed;
  }

  /** Lets this empty member join a restored ensemble as a voter. */
  joinAsNewcomer(founders: Hail["founders"]): void {
    this.input((now) => this.core.joinAsNewcomer(now, founders));
  }

  /** Tells the core whether this member's disk has space for new data. A repeated call is cheap. */
  setHasDiskSpace(hasSpace: boolean): void {
    if (hasSpace !== this.hasSpace) this.input((now) => this.core.setHasDiskSpace(now, hasSpace));
    this.hasSpace = hasSpace;
  }

  private hasSpace = true;

  send(to: number, message: PeerMessage): void {
    this.ports.peers?.send(to, message);
  }

  /**
   * Sends the message at the end of the turn, in one write with the entries that are proposed in the turn, and ahead of
   * them.
   */
  sendAhead(to: number, message: PeerMessage): void {
    this.ahead.push({ to, message });
    this.schedule();
  }

  // ── Turns ──────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Effects are carried out at the end of the turn, so that everything in the turn shares one write and one message per
   * peer.
   */
  schedule(): void {
    if (this.turnDue || this.stopped) return;
    this.turnDue = true;
    this.ports.runtime.defer(this.onTurn);
  }

  /**
   * Commits and delivers now what follower `sid` may have committed by itself (B4). Otherwise its acknowledgement would
   * take effect only at the end of the event-loop iteration, after the requests that arrived behind it.
   */
  catchUpWith(sid: number): void {
    const follower = this.core.learners.get(sid);
    if (follower?.commitsLocally === true && follower.match > this.core.commit) this.turn();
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

  turn(): void {
    if (this.turning || this.stopped) return;
    this.turning = true;
    this.hasReceivedCommit = false;
    this.flushAhead();
    this.guard(() => {
      if (this.logSpace.poll()) this.events.onCapacity?.();
      if (this.delivery.awaitsLog) this.delivery.deliver();
      for (let effects = this.core.takeEffects(); effects !== undefined; effects = this.core.takeEffects()) {
        // Capacity and deliveries make the leader propose within this loop.
        // mutation: reply-before-entry
        this.flushAhead();
        this.performEffect(effects);
        if (this.stopped) return;
      }
    });
    this.turning = false;
    this.setTimer();
    this.wake();
  }

  private flushAhead(): void {
    if (this.ahead.length > 0) {
      for (const { to, message } of this.ahead.splice(0)) this.send(to, message);
    }
  }

  /** A broken invariant is a bug. The member stops before it can do harm. */
  guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.fail(error as Error);
    }
  }

  private performEffect(effects: Effects): void {
    const { stores, sends, role, room, reads, failedReads, logReads, snapshots, snapshotsCancelled, fatal } = effects;
    for (const operation of stores) {
      if (operation.type === "promise") this.screen?.onPromises();
      this.stores.enqueue(operation);
    }
    if (stores.length > 0) this.stores.store();
    if (effects.configurations !== undefined) this.events.onConfigurations?.(effects.configurations);
    const { peers } = this.ports;
    if (peers !== undefined) {
      for (const { to, message } of sends) {
        peers.send(to, this.leases.stamp(to, this.logSpace.mark(message), this.now));
        if (message.type === "append" && peers.congested(to)) this.core.pause(to);
      }
      // mutation: backlog-is-dropped
      if (effects.backlogged !== undefined) {
        for (const sid of effects.backlogged)
          peers.disconnect?.(sid, "the leader has given way, and drops its backlog");
      }
    }
    if (effects.forked !== undefined) this.screen?.onFork(effects.forked);
    if (fatal !== undefined) {
      this.fail(new ConsensusError(fatal));
      return;
    }
    this.delivery.onCommitted(effects.deliverTo);
    if (role !== undefined) this.events.onRole(role);
    if (room) this.events.onCapacity?.();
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
      // Messages that have already arrived are handled first. Otherwise a pause of this process would look like silence
      // of the others.
      this.ports.runtime.defer(() => {
        if (this.stopped) return;
        this.guard(() => this.core.tick(this.now()));
        this.turn();
        this.events.onTicked?.();
      });
    });
  }

  readonly now = (): number => Math.floor(this.ports.runtime.monotonicMs());

  // ── Peers ──────────────────────────────────────────────────────────────────────────────────────────────────

  private onMessage(from: number, message: PeerMessage): void {
    if (this.stopped) return;
    this.heard.add(from);
    const nowMs = this.now();
    this.leases.onMessage(from, message, nowMs);
    this.route(from, message, nowMs);
    if (this.leases.takeRenewal(nowMs)) this.guard(() => this.events.onLeaseRenewed?.());
  }

  private route(from: number, message: PeerMessage, nowMs: number): void {
    if (isConsensus(message)) {
      if (message.type === "hail" && this.screen?.admits(from, message) === false) return;
      if (message.type === "append" || message.type === "appendAck" || message.type === "heartbeat")
        this.contact.note(message.epoch, nowMs);
      // mutation: stalled-quorum-leaves
      if (this.logSpace.ignores(from) && message.type !== "hail") return;
      if (message.type === "heartbeat" && message.digestIndex > 0 && from === this.core.role.leader)
        this.delivery.expectDigest(message.digestIndex, message.digest);
      if (committableBy(message) > this.core.commit) this.hasReceivedCommit = true;
      // mutation: follower-awaits-space
      const admitted = message.type === "append" ? this.logSpace.admit(message) : message;
      if (admitted !== undefined) this.guard(() => this.core.receive(nowMs, from, admitted));
    } else if (this.core.admits(from)) this.guard(() => this.events.onPeerMessage(from, message));
  }

  // ── Delivery ───────────────────────────────────────────────────────────────────────────────────────────────

  /** Resumes delivery, when the state machine accepts entries again. */
  resume(): void {
    if (!this.isCaughtUp && !this.stopped) this.input(() => this.delivery.deliver());
  }

  /** Whether everything committed has been applied. */
  get isCaughtUp(): boolean {
    return this.delivery.isComplete;
  }

  // ── Storage ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Retries the operation that waits for disk space, since there may be some again. */
  retry(): void {
    this.stores.retry();
    if (!this.logSpace.isShort) return;
    this.schedule();
    const { role, leader } = this.core.role;
    // mutation: stalled-follower-resyncs
    if (role !== "leading" && leader !== 0 && this.logSpace.takeSnapshotRequest()) this.send(leader, ANY_SNAPSHOT);
    if (this.logSpace.leaveLeader(this.timeouts.electionMs))
      this.ports.logger.warn(
        { code: "LEADER_LOG_TOO_LONG", leader },
        "leaving the leader: no quorum has disk space for its uncommitted entries",
      );
  }

  storeFailed(error: Error): void {
    if (this.stopped) return;
    this.guard(() => this.core.storageFailed(this.now(), error.message));
    this.fail(error);
  }

  private readLog(id: number, from: number, to: number, bytesMax: number): void {
    const answer = (entries: readonly Entry[] | undefined) =>
      this.input((now) =>
        entries === undefined ? this.core.logReadFailed(now, id) : this.core.logRead(now, id, entries),
      );
    // The core sends a snapshot in place of entries that it does not get.
    if (this.events.prefersSnapshot?.(from - 1) === true) {
      this.ports.runtime.defer(() => answer(undefined));
      return;
    }
    this.ports.engine.log.read(from, { entriesMax: to - from + 1, bytesMax }).then(answer, (error: Error) => {
      if (error instanceof RangeError) answer(undefined);
      else this.fail(error);
    });
  }

  // ── Snapshots ──────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Takes a snapshot that server `from` sent and that has been received in full. Returns false when the snapshot is of
   * no use any more; the caller must then abort it.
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

  installed({ index }: Position): void {
    this.installation = undefined;
    this.delivery.onInstalled(index);
    this.guard(() => {
      this.events.replaced();
      this.core.applied(this.now(), index);
      // Entries that were committed during the installation have waited.
      if (!this.isCaughtUp) this.delivery.deliver();
    });
  }

  snapshotSent(to: number, position: Position): void {
    this.input((now) => this.core.snapshotSent(now, to, position));
  }

  snapshotFailed(to: number): void {
    this.input((now) => this.core.snapshotFailed(now, to));
  }

  // ── End ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Transfers leadership, if this member leads. With 0, any voter that has caught up gets it. */
  transfer(to = 0): void {
    this.input((now) => this.core.transfer(now, to));
  }

  /**
   * Resolves when everything proposed here is durable and everything committed is applied, or when that cannot happen
   * now: the disk is full, the state machine takes no entries, or the member has stopped.
   */
  drained(): Promise<void> {
    if (this.idle) return Promise.resolve();
    return new Promise((resolve) => this.drainers.push(resolve));
  }

  /** Whether a write to the log waits for disk space. */
  get awaitsSpace(): boolean {
    return this.stores.awaitsSpace;
  }

  private get idle(): boolean {
    const quiet = this.stores.isEmpty && this.isCaughtUp && !this.turnDue;
    const alone = this.core.role.role !== "leading" || this.core.commit === this.core.last.index;
    return this.stopped || this.awaitsSpace || !this.delivery.machine.mayApply() || (quiet && alone);
  }

  wake(): void {
    if (this.drainers.length === 0 || !this.idle) return;
    const { drainers } = this;
    this.drainers = [];
    for (const wake of drainers) wake();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.timer?.stop();
    this.stores.retry();
    this.wake();
    await this.ports.peers?.close();
  }

  fail(error: Error): void {
    if (this.stopped) return;
    this.stopped = true;
    this.timer?.stop();
    this.wake();
    void this.ports.peers?.close();
    this.events.onFailure(error);
  }
}

/** The highest index that a message can show to be committed, also by a follower's own disk and the leader's (B4). */
function committableBy(message: Message): number {
  switch (message.type) {
    case "append":
      return Math.max(message.commit, message.durable ?? 0);
    case "heartbeat":
      return message.commit;
    case "appendAck":
      return message.commitsLocally === true ? message.durable : 0;
    default:
      return 0;
  }
}

/** Stands in for a message from a peer when the bulk connection to that peer has broken. */
const BULK_DOWN: PeerMessage = {
  type: "snapshotGone",
  position: { index: 0, epoch: 0, counter: 0, chain: 0 },
};
