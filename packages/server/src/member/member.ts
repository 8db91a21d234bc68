/**
 * One member of an ensemble. This file creates its parts, wires them together, and starts and stops them. No part
 * depends on `Member`. Sockets, clocks and disks are behind ports.
 *
 * **Invariant**: proposals are applied in the order in which they were proposed, each once. A client's replies leave in
 * the order of its requests. The events of a transaction leave before the reply to it, and before the reply to any read
 * after it.
 */

import type { BootState, Limits } from "@rookery/consensus";
import { lineageIn } from "@rookery/tree/internal";
import { Audit } from "../audit/audit.ts";
import type { AuditLog } from "../audit/event.ts";
import type { MemoryBudget } from "../memory-budget.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "../options.ts";
import type { Timer } from "../runtime-interfaces.ts";
import { ConnectionGate } from "./admission/gates/connection.ts";
import { PrefetchGate } from "./admission/gates/prefetch.ts";
import { RateLimitGate } from "./admission/gates/rate-limit.ts";
import { ReplyMemoryGate } from "./admission/gates/reply-memory.ts";
import { RequestThrottle } from "./admission/gates/throttle.ts";
import { WriteCapacityGate } from "./admission/gates/write-capacity.ts";
import { Pump } from "./admission/pump.ts";
import { Applier } from "./applier.ts";
import { Authentication } from "./clients/authentication.ts";
import type { Sessions } from "./clients/client.ts";
import { ClientLimits } from "./clients/client-limits.ts";
import { Connections } from "./clients/connections.ts";
import { InFlight } from "./clients/in-flight-writes.ts";
import { LiveLimits } from "./clients/live-limits.ts";
import { Replies } from "./clients/replies.ts";
import { type ContextPorts, MemberContext } from "./context.ts";
import { SpaceReports } from "./disk-space/disk-space-warnings.ts";
import { LogRetention } from "./disk-space/log-retention.ts";
import { Failover } from "./failover.ts";
import { Handshakes } from "./handshakes.ts";
import { ClusterIdentity } from "./membership/cluster-identity.ts";
import { isChange, Membership } from "./membership/membership.ts";
import { MeasuredPeers } from "./metrics/measured-peers.ts";
import { NAMESPACE_SWEEP_MS, sweepNamespaces } from "./metrics/namespace-metrics-eviction.ts";
import { Pauses } from "./metrics/pauses.ts";
import { ConsensusError, Replication, type ReplicationEvents } from "./replication/replication.ts";
import { Requests } from "./requests.ts";
import { RoleChanges } from "./role-changes.ts";
import { AutoJoin } from "./roles/auto-join.ts";
import { Compactions } from "./roles/compactions.ts";
import { Drainer } from "./roles/drainer.ts";
import { Resilience } from "./roles/failure-tolerance.ts";
import { checkHealth } from "./roles/health-check.ts";
import { Leaderless } from "./roles/leaderless.ts";
import { Role } from "./roles/role.ts";
import { SessionReports } from "./roles/session-reports.ts";
import { Syncs } from "./roles/syncs.ts";
import { Voteless } from "./roles/voteless.ts";
import { type PasswordPorts, Passwords } from "./sessions/passwords.ts";
import { SessionTable } from "./sessions/table.ts";
import { Snapshots } from "./snapshots/snapshots.ts";
import { bootOf, coreConfigOf } from "./startup/boot.ts";
import { recountDigest } from "./startup/digest-recount.ts";
import { firstOwnEpochOf, hasOnlyJoined, refuseOthersData } from "./startup/disk-ensemble.ts";
import { Formats } from "./startup/formats.ts";
import { migratedEpochs, migrateState, storedFormat } from "./startup/migration.ts";
import { StateCommits } from "./state-commits.ts";
import { Writes } from "./writes.ts";

/** The pause before a write that found the disk full is tried again, in milliseconds. */
const RETRY_MS = 1000;
const REPLACED = "a snapshot replaces the log that would show what became of its requests";

export interface MemberPorts extends ContextPorts, PasswordPorts {
  /**
   * `bootId` is a random number from 1 to 2^53−1, new at each start. `jitterSeed` has 32 random bits for the timers'
   * jitter.
   */
  readonly bootId: number;
  readonly jitterSeed: number;
  /** Limits the log by a number of entries, whatever its engine does. See {@link LogRetention}. */
  readonly logEntriesKept?: number;
  /** Overrides of the default limits of the consensus. */
  readonly limits?: Partial<Limits>;
  /** Records what clients change. If it is undefined, nothing is recorded. */
  readonly audit?: AuditLog | undefined;
}

export class Member {
  readonly membership: Membership;
  readonly replication: Replication;
  /** Undefined for a standalone server. */
  readonly identity: ClusterIdentity | undefined;
  readonly formats: Formats;
  readonly role: Role;
  readonly connections: Connections;
  readonly syncs: Syncs;
  readonly sessions: Sessions;
  readonly writes: Writes;
  readonly handshakes: Handshakes;
  readonly pump: Pump;
  readonly clientLimits: ClientLimits;
  readonly replies: Replies;
  readonly liveLimits: LiveLimits;
  readonly commits: StateCommits;
  readonly applier: Applier;
  readonly failover: Failover;
  readonly roleChanges: RoleChanges;
  readonly leaderless: Leaderless;
  readonly voteless: Voteless;
  readonly resilience: Resilience;
  readonly drainer: Drainer;
  readonly compactions: Compactions;
  /** Called once, if the member fails. */
  onFailed: (error: Error) => void = () => {};

  /** The limits of the consensus. */
  private readonly limits: Limits;
  private readonly times: MeasuredPeers["times"] | undefined;
  /** The request throttle. Undefined unless it is configured. */
  private readonly throttle: RequestThrottle | undefined;
  private readonly retention: LogRetention;
  private readonly snapshots: Snapshots;
  private readonly autoJoin: AutoJoin;
  private readonly reports: SessionReports;
  private readonly spaceReports: SpaceReports;
  private pauses: Pauses | undefined;
  private timers: Timer[] = [];
  private retriedMs = 0;
  private sweptMs = 0;
  /**
   * Cancels a recount of the digest that is under way. Its snapshot must be closed before the tree or the engine is.
   */
  private endRecount: () => void = () => {};

  /**
   * Opens the tree. Entries that the log holds beyond the stored state are applied as soon as they are known to be
   * committed.
   */
  static async open(options: ServerOptions, ports: MemberPorts): Promise<Member> {
    const base = new MemberContext(options, ports);
    const { engine, bootId, jitterSeed } = ports;
    const vouched = options.ensemble?.vouched ?? false;
    // In an ensemble, `identity` decides when a bootstrap is allowed.
    const mayBootstrap = options.ensemble === undefined;
    await migrateState(base.tree, engine);
    const found = await bootOf(engine, base.tree, { bootId, jitterSeed, vouched, mayBootstrap });
    const lineage = lineageIn(engine.state);
    const awaitsMembers = hasOnlyJoined(found.epochs, engine.meta, lineage);
    const firstOwnEpoch = firstOwnEpochOf(engine.meta, lineage);
    const boot = {
      ...found,
      awaitsMembers,
      firstOwnEpoch,
      epochs: await migratedEpochs(found.epochs, base.tree, engine),
    };
    const { epochs, configurations = [] } = boot;
    if (options.ensemble === undefined) refuseOthersData({ meta: engine.meta, epochs, configurations, firstOwnEpoch });
    const format = await storedFormat(base.tree, epochs, engine);
    base.isFilling = options.ensemble !== undefined && (base.tree.applied.index === 0 || base.tree.isFilling);
    base.turn.begin();
    const member = new Member(base, boot, ports);
    member.formats.begin(format);
    await member.start(boot);
    return member;
  }

  /** The parts are made from the bottom up. A part reaches one that is made later through a callback. */
  private constructor(
    readonly base: MemberContext,
    boot: BootState,
    ports: MemberPorts,
  ) {
    const { sid, options, engine, runtime, logger, stats, turn } = base;
    this.membership = new Membership(base);
    const core = coreConfigOf(options, sid, logger);
    // A server that was down during reconfigs must be able to follow a leader that its configuration does not name.
    const guests = core.guests === true || this.membership.isLogged || (boot.configurations ?? []).some(isChange);
    this.limits = { ...core.limits, ...ports.limits };
    const config = { ...core, guests, limits: this.limits };
    const peers = base.peers && new MeasuredPeers(base.peers, stats, () => runtime.monotonicMs());
    this.times = peers?.times;
    this.replication = new Replication(config, boot, { engine, runtime, logger, peers });
    const { membership, replication } = this;
    replication.leases.logged = () => base.tree.leaseMs;
    this.identity = options.ensemble && new ClusterIdentity(base, options.ensemble, replication, membership);
    this.formats = new Formats(base);
    this.retention = new LogRetention(base, replication.core, ports.logEntriesKept);
    this.snapshots = new Snapshots(base, replication, () => this.commits.commitNow(), this.retention);
    this.spaceReports = new SpaceReports(base);

    const inFlight = new InFlight();
    const isMember = (other: number) => membership.ensemble?.members.some((line) => line.sid === other) === true;
    const passwords = new Passwords(base, ports, isMember);
    this.sessions = new SessionTable(base, passwords, (client, reason) => this.connections.drop(client, reason));
    this.connections = new Connections(base, this.sessions);
    this.replies = new Replies(base, this.connections);
    this.role = new Role(base, replication);
    const { connections, replies, role } = this;
    this.throttle = RequestThrottle.isWanted(options) ? new RequestThrottle(base, connections, inFlight) : undefined;
    this.syncs = new Syncs(base, role, replication, connections, replies, inFlight);
    this.autoJoin = new AutoJoin(base, role, replication, membership);
    this.leaderless = new Leaderless(base, role, replication, this.snapshots, this.identity, this.formats);
    this.voteless = new Voteless(base, role, replication);
    this.resilience = new Resilience(base, role, replication, (each) => this.identity?.idOf(each) ?? each);
    this.drainer = new Drainer(base, role, replication, connections, this.resilience);
    this.reports = new SessionReports(base, replication, connections);
    this.compactions = new Compactions(base, role, replication);

    const { formats, snapshots, throttle, syncs, autoJoin, sessions } = this;
    const audit = ports.audit && new Audit(ports.audit, base.longWork);
    this.writes = new Writes(base, role, connections, replies, sessions, inFlight.own, throttle, audit);
    this.handshakes = new Handshakes(base, role, replication, connections, sessions, syncs, this.writes);
    this.commits = new StateCommits(base, replication, syncs, this.retention);
    const { writes, handshakes, commits } = this;
    this.clientLimits = new ClientLimits(base, connections, replies);
    this.liveLimits = new LiveLimits(base, this.clientLimits);
    this.pump = this.makePump(inFlight);
    const lower = { base, role, replication, membership, formats, connections, syncs, sessions, handshakes };
    this.failover = new Failover({ ...lower, writes });
    const parts = { ...lower, failover: this.failover };
    this.applier = new Applier({
      ...parts,
      replies,
      inFlight,
      writes,
      commits,
      throttle,
      audit,
      limits: this.liveLimits,
    });
    this.roleChanges = new RoleChanges({
      ...parts,
      identity: this.identity,
      snapshots,
      inFlight,
      writes,
      autoJoin,
      leaderless: this.leaderless,
      reports: this.reports,
      bootId: boot.bootId,
    });
    turn.isLeaseLapsed = (nowMs) => replication.leases.isLapsed(nowMs);
    turn.writesInFlight = () => inFlight.count;
    turn.onEnd = () => connections.endTurn();
    base.onFailure = (error) => this.failed(error);
    replies.rejections.endSession = (session) => writes.endSession(session, "its watches cannot be restored");
  }

  private makePump(inFlight: InFlight): Pump {
    const { base, role, replication, connections, replies, syncs, writes, handshakes, clientLimits: limits } = this;
    const authentication = new Authentication(base, connections, replies);
    const requests = new Requests(base, role, connections, replies, syncs, writes, handshakes, authentication, limits);
    const gates = {
      connection: new ConnectionGate(base.bounds, connections),
      writeCapacity: new WriteCapacityGate(base, connections, inFlight, replication),
      rateLimit: new RateLimitGate(base, connections.wakeups, limits),
      prefetch: new PrefetchGate(base, role, connections.wakeups, authentication),
      throttle: this.throttle,
      replyMemory: new ReplyMemoryGate(base, connections),
    };
    return new Pump({ base, connections, replies, authentication, limits, gates, replication, requests });
  }

  private async start(boot: BootState): Promise<void> {
    const { base, replication } = this;
    const { options, engine, runtime, logger, turn } = base;
    this.sessions.reload();
    // mutation: limits-at-start
    this.liveLimits.load();
    this.timers = [
      runtime.every(base.checkMs, () => turn.run(() => this.tick())),
      runtime.every(this.reports.intervalMs, () => turn.run(() => this.reports.report())),
    ];
    engine.onSpace = (space) => {
      replication.retry();
      this.spaceReports.report(space);
    };
    if (engine.space !== "ok") this.spaceReports.report(engine.space);
    engine.log.onSurplus = () => void this.commits.trimLog().catch((error: Error) => base.fail(error));
    engine.onCompactionDue = () => void this.compactions.request();
    engine.onFailure = (error) => base.fail(error);
    this.endRecount = recountDigest(base);
    this.pauses = new Pauses({ ...DEFAULT_OPTIONS, ...options }, runtime, logger, base.stats);
    this.membership.begin(replication.core.configurations);
    this.identity?.tick();
    this.resilience.tick();
    const begunMs = runtime.monotonicMs();
    await replication.start(this.applier, this.events());
    if (options.ensemble !== undefined) return;
    // A standalone server needs no election. It accepts clients once its log is replayed.
    await new Promise<void>((resolve) => {
      this.onFailed = () => resolve();
      if (base.failure === undefined) void this.roleChanges.firstServing.then(resolve);
      else resolve();
    });
    if (base.failure !== undefined) throw base.failure;
    const entries = boot.last.index - boot.applied.index;
    if (entries > 0)
      logger.info(
        { code: "LOG_REPLAYED", entries, ms: Math.round(runtime.monotonicMs() - begunMs) },
        "replayed the log",
      );
  }

  /** Routes the events of the consensus driver. */
  private events(): ReplicationEvents {
    const { base, roleChanges, snapshots, commits } = this;
    const { turn, stats } = base;
    return {
      onRole: (state) => {
        this.times?.onRole(state);
        roleChanges.onRole(state);
      },
      onPeerMessage: (from, message) => {
        this.compactions.onMessage(from, message);
        roleChanges.onPeerMessage(from, message);
      },
      onLinkUp: (sid) => {
        this.sessions.passwords.onLinkUp(sid);
        this.reports.onLinkUp(sid);
      },
      onLinkDown: (sid) => roleChanges.onLinkDown(sid),
      onConfigurations: (configurations) => this.membership.connect(configurations, this.replication.role.canServe),
      // mutation: resume-on-capacity
      onCapacity: () => turn.run(() => this.role.leading?.resume()),
      onTicked: () => {
        if (this.replies.hasDelayed) turn.run(() => this.replies.resume());
      },
      onLeaseRenewed: () =>
        turn.run(() => {
          this.connections.resumeSending();
          this.replies.resume();
        }),
      onFlushed: (ms, isAsked) => {
        const { core } = this.replication;
        stats.metrics.fsynctime.add(ms);
        stats.metrics.sync_processor_queue_flush_time_ms.add(ms);
        stats.metrics.sync_processor_queue_size.add(Math.max(0, core.last.index - core.durable));
        this.pauses?.flushed(ms, isAsked);
        commits.commitWhenDue();
      },
      prefersSnapshot: (index) => this.retention.prefersSnapshot(index),
      sendSnapshot: (to) => {
        stats.metrics.snap_count++;
        snapshots.sendTo(to);
        stats.metrics.inflight_snap_count.add(snapshots.inFlight);
      },
      cancelSnapshot: (to) => snapshots.cancel(to),
      beforeReplace: async () => {
        base.longWork.finishApplying();
        this.failover.giveUp(REPLACED);
        await commits.suspend();
      },
      replaced: () => this.replaced(),
      onFailure: (error) => {
        if (error instanceof ConsensusError && error.code === "diverged") stats.metrics.digest_mismatches_count++;
        base.fail(error);
      },
    };
  }

  private tick(): void {
    const { base, role, replication, connections, commits } = this;
    const { nowMs } = base.turn;
    connections.liveness.tick();
    connections.closeStalled();
    // mutation: expire-local-sessions
    this.sessions.expireLocal();
    if (nowMs - this.retriedMs >= RETRY_MS) {
      this.retriedMs = nowMs;
      replication.retry();
    }
    role.forwarding?.expireRevalidations();
    base.insight.tick(nowMs);
    if (role.serving && nowMs - this.sweptMs >= NAMESPACE_SWEEP_MS) {
      this.sweptMs = nowMs;
      for (const metrics of [base.insight.reads, base.insight.writes, base.stats.quotaExceeded])
        sweepNamespaces(metrics, (name) => base.tree.hasTopLevel(name));
    }
    base.stats.rotate(nowMs, base.options.quantileIntervalMs ?? DEFAULT_OPTIONS.quantileIntervalMs);
    this.throttle?.release();
    this.clientLimits.sweep();
    checkHealth(base, role, replication, connections, commits.committingMs);
    this.leaderless.tick();
    this.failover.tick();
    this.syncs.tick();
    this.identity?.tick();
    this.autoJoin.tick();
    this.voteless.tick();
    this.resilience.tick();
    this.drainer.tick();
    this.compactions.tick();
    commits.commitWhenDue();
  }

  /** Puts the shares of a new memory limit in force. What is held beyond them is released as usual. */
  resize({ options, bounds, limits, replyCacheBytesMax }: MemoryBudget): void {
    this.liveLimits.configure(options);
    Object.assign(this.base.bounds, bounds, { replyCacheBytesMax });
    Object.assign(this.limits, limits);
    this.base.tree.resize(options.cacheBytesMax, replyCacheBytesMax);
  }

  /** A snapshot has replaced the state. No client is served during the replacement, so none can notice it. */
  replaced(): void {
    const { base } = this;
    if (this.role.hasLeader) throw new Error("the state was replaced under clients");
    this.roleChanges.leave();
    this.failover.giveUp(REPLACED);
    this.endRecount();
    this.spaceReports.stop();
    base.tree = base.openTree();
    this.membership.reload();
    this.commits.forget();
    this.sessions.reload();
    // mutation: limits-after-snapshot
    this.liveLimits.load();
    this.endRecount = recountDigest(base);
    const { applied, nodeCount } = base.tree;
    base.logger.info(
      { code: "SNAPSHOT_INSTALLED", index: applied.index, znodes: nodeCount },
      "a snapshot of the leader's was installed",
    );
  }

  /**
   * Closes every client and commits the state.
   * @param isGraceful - Whether to answer the requests that were dispatched, and then to transfer leadership.
   */
  async stop(isGraceful = true): Promise<void> {
    const { base, role, connections, commits } = this;
    if (isGraceful && base.failure === undefined) await this.drain();
    base.isStopping = true;
    this.stopTimers();
    if (base.failure === undefined) {
      if (isGraceful && role.leading !== undefined) await this.roleChanges.handOver.begin();
      if (isGraceful) await this.waitBounded(2 * base.options.tickTimeMs, this.replication.drained());
      base.longWork.finishApplying();
    }
    for (const client of Array.from(connections.clients)) connections.finish(client);
    role.leading?.stop();
    await this.replication.stop();
    await this.snapshots.stop();
    base.longWork.finishApplying();
    await commits.settled();
    base.longWork.stop();
    // The first call completes a commit that a full disk had blocked. The second commits what was applied since.
    await commits.finish();
    await commits.finish();
  }

  /** Stops reading, and answers the requests that were dispatched. */
  private drain(): Promise<void> {
    this.base.isDraining = true;
    this.resilience.tick();
    const { connections, replication } = this;
    const answered = new Promise<void>((resolve) => {
      connections.whenAnswered(resolve);
      void replication.drained().then(() => replication.awaitsSpace && resolve());
    });
    return this.waitBounded(replication.timeouts.electionMs, answered);
  }

  /** Lets work in flight finish, but does not wait long for a disk or a quorum that does not answer. */
  private async waitBounded(ms: number, work: Promise<void>): Promise<void> {
    let timer: Timer | undefined;
    const timeout = new Promise<void>((resolve) => {
      timer = this.base.runtime.after(ms, resolve);
    });
    await Promise.race([work, timeout]);
    timer?.stop();
  }

  /** The disk has failed, or consensus cannot go on. */
  private failed(error: Error): void {
    this.stopTimers();
    this.role.leading?.stop();
    for (const client of Array.from(this.connections.clients)) this.connections.drop(client, "the member failed");
    this.base.longWork.stop();
    void this.replication.stop();
    this.onFailed(error);
  }

  private stopTimers(): void {
    this.pauses?.stop();
    this.liveLimits.stop();
    this.compactions.stop();
    for (const timer of this.timers) timer.stop();
    this.endRecount();
    this.spaceReports.stop();
  }
}
