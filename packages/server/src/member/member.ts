/**
 * One member of an ensemble: its parts, its role, its start and its end. Requests, messages of other members, committed entries and ticks of
 * the clock come in here, and each goes to the part that handles it. Sockets, clocks and disks are behind ports.
 *
 * **Invariant**: proposals are applied in the order in which they were proposed, each once. A client's replies leave in the order of its
 * requests. The events of a transaction leave before the reply to it, and before the reply to any read after it.
 */
import type { Configuration, Entry, Limits, RoleState } from "@rookery/consensus";
import { ErrorCode, kindOf, kinOf, OpCode } from "@rookery/protocol/client";
import { Fifo } from "@rookery/protocol/internal";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Space, StorageEngine } from "@rookery/storage";
import { type AuthConfig, Tree } from "@rookery/tree";
import { Audit } from "../audit/audit.ts";
import type { AuditLog } from "../audit/event.ts";
import type { Logger } from "../logger.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "../options.ts";
import { aclSchemes } from "../sasl/acl-schemes.ts";
import { Applying } from "./applying.ts";
import { type Bounds, DEFAULT_BOUNDS } from "./base/bounds.ts";
import { LongWork } from "./base/long-work.ts";
import { MeasuredPeers } from "./base/measured-peers.ts";
import { Pauses } from "./base/pauses.ts";
import type { PeerNetwork } from "./base/peers.ts";
import type { Runtime, Timer, Transport } from "./base/ports.ts";
import { SessionClock } from "./base/session-clock.ts";
import { Stats } from "./base/stats.ts";
import { Arrivals } from "./clients/arrivals.ts";
import { Authentication } from "./clients/authentication.ts";
import type { Client, Proposal, ServerSession } from "./clients/client.ts";
import { Connections } from "./clients/connections.ts";
import { Insight } from "./clients/insight.ts";
import { Keeper } from "./clients/keeper.ts";
import { Replies } from "./clients/replies.ts";
import { RequestThrottle } from "./clients/request-throttle.ts";
import { Handshakes } from "./handshakes.ts";
import { AutoJoin } from "./roles/auto-join.ts";
import { EarlyMessages } from "./roles/early-messages.ts";
import { lookAtFitness } from "./roles/fitness-look.ts";
import { Forwarding } from "./roles/forwarding.ts";
import { HandOver } from "./roles/hand-over.ts";
import { Leaderless } from "./roles/leaderless.ts";
import { Leading } from "./roles/leading.ts";
import { Syncs } from "./roles/syncs.ts";
import { Sessions } from "./sessions.ts";
import { refuseOthersData, withMembersTold } from "./state/belonging.ts";
import { bootOf, coreConfigOf, foundersId } from "./state/boot.ts";
import { recountDigest } from "./state/digest-recount.ts";
import { Fitness } from "./state/fitness.ts";
import { Formats } from "./state/formats.ts";
import { isChange, Membership } from "./state/membership.ts";
import { ConsensusError, Replication, type StateMachine } from "./state/replication.ts";
import { Snapshots } from "./state/snapshots.ts";
import { SpaceReports } from "./state/space-reports.ts";
import { Voteless } from "./state/voteless.ts";
import { StateCommits } from "./state-commits.ts";
import { Writes } from "./writes.ts";

/** The pause before a write that found no room is tried again, in milliseconds. */
const RETRY_MS = 1000;
/**
 * How many log entries are kept although the durable state contains them. A member that missed fewer entries is sent these instead of the
 * whole state. They cover ten seconds at 10,000 writes per second, which is as long as a restart takes. If each entry holds 1 KiB, they
 * need about 100 MiB.
 */
const LOG_ENTRIES_KEPT = 100_000;

export interface MemberPorts {
  readonly engine: StorageEngine;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Undefined for a member that stands alone. */
  readonly peers?: PeerNetwork;
  /** `bootId` is a random number from 1 to 2^53−1, new at each start. `jitterSeed` has 32 random bits for the timers' jitter. */
  readonly bootId: number;
  readonly jitterSeed: number;
  /**
   * How many log entries are kept for members that lag, although the durable state contains them. The default is {@link LOG_ENTRIES_KEPT}.
   */
  readonly logEntriesKept?: number;
  /** Bounds of consensus that differ from a server's usual ones. */
  readonly limits?: Partial<Limits>;
  /** Bounds of the member itself that differ from a server's usual ones. */
  readonly bounds?: Partial<Bounds>;
  /** Records what clients change. If it is undefined, nothing is recorded. */
  readonly audit?: AuditLog | undefined;
}

export class Member implements StateMachine {
  tree: Tree;
  readonly stats = new Stats();
  readonly insight = new Insight();
  readonly longWork: LongWork;
  readonly membership: Membership;
  readonly formats: Formats;
  readonly connections = new Connections(this);
  private readonly replies = new Replies(this);
  readonly syncs = new Syncs(this, this.replies);
  readonly writes: Writes;
  private readonly handshakes: Handshakes;
  private readonly authentication: Authentication;
  private readonly keeper: Keeper;
  readonly options: ServerOptions & Pick<AuthConfig, "schemes">;
  readonly bounds: Bounds;
  readonly engine: StorageEngine;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly sid: number;
  readonly minTimeoutMs: number;
  readonly maxTimeoutMs: number;
  readonly startedMs: number;
  replication!: Replication;
  /** Set while this member leads and may decide requests. */
  leading: Leading | undefined;
  /** Set while this member serves clients and another member leads. */
  forwarding: Forwarding | undefined;
  /**
   * Proposals that are not applied yet, in the order of their indexes. The leader has the proposals of all clients here; other members have
   * those of their own clients.
   */
  readonly inFlight = new Fifo<Proposal>();
  nowMs = 0;
  /**
   * This leader was paused, and does not know yet whether it leads on. Another leader may have ended its clients' sessions, so it answers
   * nobody until it knows (I14).
   */
  overslept = false;
  /** When this member began to lead or to follow, by the wall clock; 0 while it does neither. */
  roleSinceMs = 0;
  /** When this member began to serve for the first time, by the monotonic clock. */
  servesFromMs = Number.POSITIVE_INFINITY;
  /** Called once, when the member cannot go on. */
  onFailed: (error: Error) => void = () => {};

  private retriedMs = 0;
  private readonly arrivals = new Arrivals();
  private readonly spaceReports = new SpaceReports(this);
  private readonly early = new EarlyMessages(this);
  private readonly handOver = new HandOver(this);
  private pauses: Pauses | undefined;
  /** Undefined unless a setting asks for it. */
  private readonly throttle: RequestThrottle | undefined;
  private timers: Timer[] = [];
  private readonly checkMs: number;
  private readonly commits: StateCommits;
  private readonly applying: Applying;
  readonly fitness: Fitness;
  private readonly leaderless: Leaderless;
  private readonly autoJoin = new AutoJoin(this);
  private readonly voteless = new Voteless(this);
  private readonly registry: Sessions;
  private readonly snapshots: Snapshots;
  private failed: Error | undefined;
  private stopping = false;
  /** A snapshot is about to replace the state. */
  private replacing = false;
  /** Request numbers keep growing when the leader changes, so a late answer cannot match a newer request. */
  private nextForward = 1;
  private questions = 0;
  /** Sessions whose connection to this follower has ended since it last told its leader which sessions it has heard. */
  readonly left: ServerSession[] = [];
  /** Resolves when clients are served for the first time. Stays pending if that never happens. */
  readonly firstServing: Promise<void>;
  private markServing: () => void = () => {};
  private markFailed: () => void = () => {};

  /** Opens the tree. Entries that the log holds beyond the stored state are applied as soon as they are known to be committed. */
  static async open(options: ServerOptions, ports: MemberPorts): Promise<Member> {
    const member = new Member(options, ports);
    await member.begin(ports);
    return member;
  }

  private constructor(
    options: ServerOptions,
    { engine, runtime, logger, peers, logEntriesKept, bounds, audit: log }: MemberPorts,
  ) {
    this.options = {
      ...options,
      schemes: aclSchemes(options, (scheme, reason) => this.authentication.tellOfProvider(scheme, reason)),
    };
    this.bounds = { ...DEFAULT_BOUNDS, ...bounds };
    this.engine = engine;
    this.runtime = runtime;
    this.logger = logger;
    this.authentication = new Authentication(this, this.replies);
    this.sid = options.ensemble?.sid ?? engine.meta.sid;
    this.minTimeoutMs = options.minSessionTimeoutMs ?? 2 * options.tickTimeMs;
    this.maxTimeoutMs = options.maxSessionTimeoutMs ?? 20 * options.tickTimeMs;
    this.longWork = new LongWork(this);
    this.tree = this.openTree();
    this.membership = new Membership(this, peers);
    this.keeper = new Keeper(this, peers);
    this.formats = new Formats(this, peers, options.wayBackMs ?? DEFAULT_OPTIONS.wayBackMs);
    this.nowMs = runtime.monotonicMs();
    this.leaderless = new Leaderless(this);
    this.startedMs = runtime.wallMs();
    this.checkMs = Math.max(5, Math.min(250, options.tickTimeMs / 8));
    const localClock = new SessionClock<ServerSession>(options.tickTimeMs, this.checkMs, this.nowMs);
    this.registry = new Sessions(this, this.sid, this.startedMs, localClock);
    this.handshakes = new Handshakes(this, this.registry);
    this.commits = new StateCommits(this, logEntriesKept ?? LOG_ENTRIES_KEPT, this.checkMs);
    this.snapshots = new Snapshots(this);
    const { electionMs } = coreConfigOf(options, this.sid, logger).timeouts;
    const syncMs = (options.ensemble?.syncLimit ?? 5) * options.tickTimeMs;
    // When many clients write large values, a healthy disk may need a second to flush them.
    const limits = { lookMs: this.checkMs, flushMs: electionMs, syncMs, recoveryMs: electionMs };
    this.fitness = new Fitness(limits, this.nowMs);
    const settled = { ...DEFAULT_OPTIONS, ...options };
    if (RequestThrottle.isWanted(settled)) this.throttle = new RequestThrottle(settled, this, this.replies);
    const audit = log === undefined ? undefined : new Audit(log, this.longWork);
    const { replies, handshakes, registry: sessions, commits, throttle } = this;
    this.writes = new Writes(this, { replies, sessions, throttle, audit });
    this.applying = new Applying(this, { replies, handshakes, sessions, commits, throttle, audit });
    this.firstServing = new Promise((resolve) => {
      this.markServing = resolve;
    });
  }

  private openTree(): Tree {
    const { cacheBytesMax, watchBytesMax: bytesMax = DEFAULT_OPTIONS.watchBytesMax } = this.options;
    return new Tree(this.engine.state, {
      cacheBytesMax,
      step: this.bounds.step,
      watches: { bytesMax, perWatcherMax: WATCHES_MAX },
    });
  }

  // ── Connections ────────────────────────────────────────────────────────────────────────────────────────────

  accept(transport: Transport): Client {
    return this.connections.accept(transport);
  }

  /** The connection has ended, whoever closed it. The session lives on. */
  closed(client: Client): void {
    this.connections.closed(client);
  }

  /** The transport has sent its pending bytes. */
  drained(client: Client): void {
    this.connections.drained(client);
  }

  /** Notes that a session's connection to this follower has ended. The follower tells its leader that it heard the session until then. */
  sessionLeft(session: ServerSession): void {
    if (this.forwarding !== undefined && !session.local) this.left.push(session);
  }

  /** This leader has heard that a session of its own client has come to another server. */
  moved(session: ServerSession): void {
    if (session.client !== undefined) this.connections.drop(session.client, "the session moved to another server");
  }

  /** Call this before the frames of a chunk, and {@link endTurn} after them. What the frames share, such as the time, is read once. */
  beginTurn(): void {
    this.nowMs = this.runtime.monotonicMs();
    this.overslept = this.leading !== undefined && this.replication.isOverdue(this.nowMs);
    this.connections.beginTurn();
  }

  /** Sends all replies that were written in this turn, and all requests that must go to the leader. */
  endTurn(): void {
    this.forwarding?.flush();
    this.connections.endTurn();
  }

  /** Like {@link beginTurn} and {@link endTurn}, for a turn in which a client's socket is read. */
  beginSocketTurn(client: Client): void {
    this.beginTurn();
    this.arrivals.begin(client, this.nowMs);
  }

  endSocketTurn(): void {
    this.endTurn();
    this.arrivals.end(this.runtime.monotonicMs());
  }

  // ── Requests ───────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Handles a frame. False means that no more frames may come until `transport.resume()`.
   * @param buffer - Nobody may write to it again, because requests that wait keep a view on it.
   */
  receive(client: Client, buffer: Buffer, start: number, end: number): boolean {
    if (this.stopping || this.failed !== undefined || client.state === "closed") return false;
    client.received++;
    this.stats.packetsReceived++;
    this.stats.bytesReceived += end - start + 4;
    if (client.state !== "open") return this.handshakes.receive(client, buffer, start, end);
    return this.throttle === undefined
      ? this.handle(client, buffer, start, end)
      : this.throttle.receive(client, buffer, start, end);
  }

  /** Handles a request of an open session. */
  handle(client: Client, buffer: Buffer, start: number, end: number): boolean {
    if (end - start < 8) {
      this.connections.drop(client, "frame too short for a header");
      return false;
    }
    const xid = buffer.readInt32BE(start);
    let opcode = buffer.readInt32BE(start + 4);
    const session = client.session as ServerSession;
    if (session.closing) return false;
    let kin = opcode;
    if (client.dialect !== "zookeeper") {
      opcode = this.keeper.opcodeOf(client, opcode, buffer, start, end);
      kin = kinOf(opcode);
    }
    if (kin > 0 && kin < this.stats.requests.length)
      this.stats.requests[kin] = (this.stats.requests[kin] as number) + 1;
    switch (kindOf(kin)) {
      case "read":
        session.heardMs = this.nowMs;
        if (!this.authentication.maySpeak(client, xid)) return false;
        this.replies.take(client, xid, opcode, buffer, start, end);
        return this.connections.hasRoom(client);
      case "sync":
        session.heardMs = this.nowMs;
        if (!this.authentication.maySpeak(client, xid)) return false;
        if (this.leaderless.isReadOnly)
          this.replies.answerLater(client, xid, opcode, ErrorCode.NOTREADONLY, "applied", false);
        else this.syncs.take(client, xid, opcode, buffer, start, end);
        return this.connections.hasRoom(client);
      case "write":
        session.heardMs = this.nowMs;
        if (!this.authentication.maySpeak(client, xid)) return false;
        if (this.leaderless.isReadOnly)
          this.replies.answerLater(client, xid, opcode, ErrorCode.NOTREADONLY, "applied", false);
        else this.writes.take(client, session, xid, opcode, buffer, start, end);
        return this.connections.hasRoom(client);
      case "close":
        if (!this.authentication.maySpeak(client, xid)) return false;
        return this.writes.close(client, session, xid, opcode, buffer, start, end);
      case "identity":
        return opcode === OpCode.auth
          ? this.authentication.auth(client, xid, buffer, start, end)
          : this.authentication.sasl(client, xid, buffer, start, end);
      case "internal":
        this.replies.answerLater(client, xid, opcode, ErrorCode.UNIMPLEMENTED, "none", true);
        return false;
    }
  }

  get inProcess(): number {
    return this.inFlight.length + (this.forwarding?.pending ?? 0);
  }

  /** The share of new connections that are turned away at random. */
  get dropProbability(): number {
    return this.handshakes.throttle?.dropped ?? 0;
  }

  crowded(): boolean {
    return (
      this.inProcess >= this.options.globalOutstandingLimit ||
      (this.forwarding?.pendingBytes ?? 0) > this.bounds.forwardedBytesMax ||
      this.replication.uncommittedBytes > this.bounds.uncommittedBytesMax
    );
  }

  /** Whether more has changed than the state commits keep up with. */
  overfull(): boolean {
    return this.commits.overfull;
  }

  // ── Time ───────────────────────────────────────────────────────────────────────────────────────────────────

  private readonly onTick = () => {
    this.beginTurn();
    this.connections.hearStalled();
    for (const session of this.registry.localClock.expire(this.nowMs, LOCAL_EXPIRED_AT_ONCE)) {
      this.stats.sessionsExpired++;
      this.registry.forgetLocal(session, "session expired");
    }
    if (this.nowMs - this.retriedMs >= RETRY_MS) {
      this.retriedMs = this.nowMs;
      this.replication.retry();
    }
    this.forwarding?.giveUp();
    this.formats.tell();
    this.insight.pass(this.nowMs);
    this.stats.pass(this.nowMs, this.options.quantileIntervalMs ?? DEFAULT_OPTIONS.quantileIntervalMs);
    this.throttle?.release();
    lookAtFitness(this, this.commits.committingMs);
    this.leaderless.look();
    this.autoJoin.look();
    this.voteless.look();
    this.commits.commitWhenDue();
    this.endTurn();
  };

  private readonly onTouch = () => {
    this.beginTurn();
    this.forwarding?.touch();
    this.endTurn();
  };

  // ── Roles ──────────────────────────────────────────────────────────────────────────────────────────────────

  onRole(role: RoleState): void {
    this.beginTurn();
    const leads = role.canServe && role.role === "leading";
    const follows = role.canServe && role.role !== "leading";
    const changed =
      (this.leading !== undefined) !== leads ||
      (this.forwarding !== undefined) !== follows ||
      (this.forwarding !== undefined && this.forwarding.leader !== role.leader);
    if (changed) {
      this.logger.info({ role: role.role, phase: role.phase, epoch: role.epoch, leader: role.leader }, "role changed");
      const early = this.early.all;
      this.leaveRole();
      if (leads) this.leading = new Leading(this, this.checkMs);
      else if (follows) this.forwarding = new Forwarding(this, role.leader, this.nextForward);
      if (leads || follows) this.roleSinceMs = this.runtime.wallMs();
      if (leads || follows) this.registry.allKnown();
      if (follows) this.handOver.end();
      if (leads) for (const { from, message } of early) this.onPeerMessage(from, message);
    }
    this.leaderless.onRole(role);
    if (role.canPropose && this.leading !== undefined) {
      this.leading.tellConfiguration();
      this.leading.resume();
    }
    this.snapshots.onRole(role, changed && role.canServe);
    this.endTurn();
    if (this.leading !== undefined || this.forwarding !== undefined) {
      this.servesFromMs = Math.min(this.servesFromMs, this.nowMs);
      this.markServing();
    }
  }

  /** This member will never know the outcome of the requests in flight. It closes its clients' connections, which tells the clients so. */
  private leaveRole(): void {
    const hadRole = this.leading !== undefined || this.forwarding !== undefined;
    this.leading?.stop();
    this.nextForward = this.forwarding?.next ?? this.nextForward;
    this.leading = undefined;
    this.forwarding = undefined;
    this.early.forget();
    this.leaderless.begin(hadRole);
    this.roleSinceMs = 0;
    this.inFlight.clear();
    this.writes.forget();
    this.syncs.forget();
    this.left.length = 0;
    this.connections.dropAll("this server's part in the ensemble changed");
    for (const session of this.sessions.values()) {
      session.inFlight = 0;
      session.closing = false;
    }
    this.registry.forgetUncreated();
  }

  onConfigurations(configurations: readonly Configuration[]): void {
    this.membership.connect(configurations);
  }

  // ── Peers ──────────────────────────────────────────────────────────────────────────────────────────────────

  send(to: number, message: PeerMessage): void {
    this.replication.send(to, message);
  }

  onPeerMessage(from: number, message: PeerMessage): void {
    this.beginTurn();
    switch (message.type) {
      case "forward":
        if (this.stopping) break;
        if (this.leading !== undefined)
          this.leading.forwarded(from, message.first, message.requests, message.identities);
        else this.early.hold(from, message);
        break;
      case "forwardReply":
        if (this.forwarding?.leader !== from) break;
        if (!this.forwarding.replied(message.first, message.indexes, message.codes)) this.forwardAnew(from);
        break;
      case "revalidate":
        if (this.leading !== undefined) this.handshakes.revalidate(this.leading, from, message);
        else this.early.hold(from, message);
        break;
      case "revalidateReply":
        if (this.forwarding?.leader === from) this.forwarding.revalidated(message.id, message.valid);
        break;
      case "touch":
        this.leading?.touched(from, message.sessions);
        break;
      default:
        this.snapshots.onMessage(from, message);
    }
    this.endTurn();
  }

  nextQuestion(): number {
    return ++this.questions;
  }

  /** Answers of the leader were lost, so this member will never know what became of the requests. */
  private forwardAnew(leader: number): void {
    this.leaveRole();
    this.forwarding = new Forwarding(this, leader, this.nextForward);
    this.roleSinceMs = this.runtime.wallMs();
  }

  onLinkDown(sid: number): void {
    this.early.forgetFrom(sid);
    this.leading?.linkDown(sid);
    this.snapshots.onLinkDown(sid);
  }

  sendSnapshot(to: number): void {
    this.stats.snapshots++;
    this.snapshots.sendTo(to);
  }

  cancelSnapshot(to: number): void {
    this.snapshots.cancel(to);
  }

  refused(proposal: Proposal, code: number): void {
    if (proposal.session === undefined) this.autoJoin.answered(code);
    else this.writes.refused(proposal, code);
  }

  // ── Commits ────────────────────────────────────────────────────────────────────────────────────────────────

  beginRun(): void {
    this.applying.beginRun();
  }

  apply(entry: Entry): void {
    this.applying.apply(entry);
  }

  endRun(): void {
    this.applying.endRun();
  }

  mayApply(): boolean {
    return this.applying.mayApply();
  }

  makeWayFor(entry: Entry): boolean {
    return this.applying.makeWayFor(entry);
  }

  /** The log has room for proposals again. */
  onRoom(): void {
    this.beginTurn();
    this.leading?.resume();
    this.endTurn();
  }

  onLooked(): void {
    if (!this.overslept) return;
    this.beginTurn();
    this.replies.resume();
    this.endTurn();
  }

  async beforeReplace(): Promise<void> {
    this.longWork.finishApplying();
    this.replacing = true;
    await this.commits.settled();
  }

  get mayCommit(): boolean {
    return this.failed === undefined && !this.stopping && !this.replacing;
  }

  /** Resolves when the store holds everything applied until now, or when it never will. */
  commitNow(): Promise<void> {
    return this.commits.commitNow();
  }

  /** See {@link StateCommits.commitAcknowledged}. */
  commitAcknowledged(patienceMs?: number): Promise<boolean> {
    return this.commits.commitAcknowledged(patienceMs);
  }

  /** A snapshot has replaced the state. No client is served during the replacement, so none can notice it. */
  replaced(): void {
    if (this.leading !== undefined || this.forwarding !== undefined)
      throw new Error("the state was replaced under clients");
    this.leaveRole();
    this.endRecount();
    this.spaceReports.stop();
    this.tree = this.openTree();
    this.membership.recall();
    this.replacing = false;
    for (const session of [...this.sessions.values()]) this.registry.forget(session);
    this.commits.forget();
    this.registry.remember();
    if (this.tree.digest === undefined) this.endRecount = recountDigest(this.tree, this.engine, this.runtime);
    this.logger.info(
      { index: this.tree.applied.index, znodes: this.tree.nodeCount },
      "a snapshot of the leader's was installed",
    );
  }

  // ── Start and stop ─────────────────────────────────────────────────────────────────────────────────────────

  private async begin(ports: MemberPorts): Promise<void> {
    const { options, engine, runtime, logger } = this;
    const vouched = options.ensemble?.vouched ?? false;
    const { bootId, jitterSeed } = ports;
    const life = { bootId, jitterSeed, vouched, autocreate: options.ensemble?.autocreate };
    const found = await bootOf(engine, this.tree, life);
    const boot = { ...found, epochs: withMembersTold(found.epochs, this.tree, engine.meta) };
    const { epochs, configurations = [] } = boot;
    if (options.ensemble === undefined) refuseOthersData({ meta: engine.meta, epochs, configurations });
    this.beginTurn();
    this.registry.remember();
    this.timers = [
      runtime.every(this.checkMs, this.onTick),
      runtime.every(Math.max(10, Math.floor(options.tickTimeMs / 2)), this.onTouch),
    ];
    engine.onSpace = (space) => {
      this.replication.retry();
      this.spaceReports.tell(space);
    };
    if (engine.space !== "ok") this.spaceReports.tell(engine.space);
    engine.log.onSurplus = () => void this.commits.trimLog().catch((error: Error) => this.fail(error));
    engine.onFailure = (error) => this.onFailure(error);
    if (this.tree.digest === undefined) this.endRecount = recountDigest(this.tree, this.engine, this.runtime);
    const peers =
      ports.peers === undefined ? undefined : new MeasuredPeers(ports.peers, this.stats, () => runtime.monotonicMs());
    this.pauses = new Pauses({ ...DEFAULT_OPTIONS, ...options }, runtime, logger, this.stats);
    this.leaderless.start();
    const base = coreConfigOf(options, this.sid, logger);
    // A server that slept through changes of the ensemble must be able to follow a leader that it has never heard of.
    const guests = base.guests === true || this.membership.isLogged || configurations.some(isChange);
    const config = { ...base, guests, limits: { ...base.limits, ...ports.limits } };
    this.replication = new Replication(config, boot, { engine, runtime, logger, peers }, this, foundersId);
    this.membership.begin(this.replication.core.configurations);
    const begunMs = runtime.monotonicMs();
    await this.replication.start();
    if (options.ensemble !== undefined) return;
    // A server that stands alone needs no other server. It takes clients when everything in its log is applied.
    await new Promise<void>((resolve) => {
      this.markFailed = resolve;
      if (this.failed === undefined) void this.firstServing.then(resolve);
      else resolve();
    });
    if (this.failed !== undefined) throw this.failed;
    const entries = boot.last.index - boot.applied.index;
    if (entries > 0)
      logger.info({ entries, ms: Math.round(runtime.monotonicMs() - begunMs) }, "replayed the log behind the state");
  }

  /** Gives up a recount of the digest that is under way. Its snapshot must be closed before the tree or the engine is. */
  private endRecount: () => void = () => {};

  digestOf(index: number): number | undefined {
    return this.tree.digestOf(index);
  }

  onFlushed(ms: number, isAsked: boolean): void {
    this.stats.flushTime.add(ms);
    this.pauses?.flushed(ms, isAsked);
    this.commits.commitWhenDue();
  }

  /** The disk has failed, or consensus cannot go on. */
  onFailure(error: Error): void {
    if (error instanceof ConsensusError && error.code === "diverged") this.stats.digestMismatches++;
    this.fail(error);
  }

  fail(error: Error): void {
    if (this.failed !== undefined) return;
    this.failed = error;
    this.pauses?.stop();
    for (const timer of this.timers) timer.stop();
    this.endRecount();
    this.spaceReports.stop();
    this.leading?.stop();
    for (const client of [...this.clients]) this.connections.drop(client, "the member failed");
    this.longWork.stop();
    void this.replication.stop();
    this.markFailed();
    this.onFailed(error);
  }

  /** Why the member stopped by itself, if it did. */
  get failure(): Error | undefined {
    return this.failed;
  }

  /** Whether clients are answered, which includes read-only mode. */
  get serving(): boolean {
    if (this.failed !== undefined || this.stopping) return false;
    return (
      this.leading !== undefined || (this.forwarding !== undefined && !this.isBehind) || this.leaderless.isReadOnly
    );
  }

  /** Whether this member is a follower whose data is too old to be shown. */
  get isBehind(): boolean {
    return this.forwarding !== undefined && !this.fitness.follows;
  }

  /** Since when there is no leader, by the monotonic clock. Means nothing while there is one. */
  get leaderlessSinceMs(): number {
    return this.leaderless.sinceMs;
  }

  get readOnly(): boolean {
    return this.leaderless.isReadOnly;
  }

  get space(): Space {
    return this.engine.space;
  }

  get isStopping(): boolean {
    return this.stopping;
  }

  /** Ends a session that lives on this member alone. */
  endLocal(session: ServerSession): void {
    this.registry.forgetLocal(session, "an operator has ended the session");
  }

  /** The member's mode, as ZooKeeper names it in reports. */
  get mode(): "standalone" | "leader" | "follower" | "observer" | "read-only" {
    if (this.options.ensemble === undefined) return "standalone";
    if (this.leaderless.isReadOnly) return "read-only";
    if (this.leading !== undefined) return "leader";
    return this.replication.role.role === "observing" ? "observer" : "follower";
  }

  /** How many sessions live on this member alone. */
  get localSessions(): number {
    return this.registry.localClock.size;
  }

  /** How many syncs and questions about sessions wait for entries to be applied. */
  get pendingSyncs(): number {
    return this.syncs.pending;
  }

  /** The clock of the sessions that this member expires. */
  get clock(): SessionClock<ServerSession> {
    return this.leading?.clock ?? this.registry.localClock;
  }

  get sessions(): Map<bigint, ServerSession> {
    return this.registry.all;
  }

  /** The clock of the sessions that live on this member alone. */
  get localClock(): SessionClock<ServerSession> {
    return this.registry.localClock;
  }

  get clients(): ReadonlySet<Client> {
    return this.connections.clients;
  }

  /** How many requests are not yet answered, over all clients. */
  get outstanding(): number {
    let count = 0;
    for (const client of this.clients) count += client.waiting.length;
    return count;
  }

  /** Hands the lead over, lets what was proposed finish, closes every client, commits the state. */
  async stop(): Promise<void> {
    this.stopping = true;
    this.pauses?.stop();
    for (const timer of this.timers) timer.stop();
    this.endRecount();
    this.spaceReports.stop();
    if (this.failed === undefined) {
      if (this.leading !== undefined) await this.handOver.begin();
      await this.settled();
      this.longWork.finishApplying();
    }
    for (const client of [...this.clients]) this.connections.finish(client);
    this.leading?.stop();
    await this.replication.stop();
    await this.snapshots.stop();
    this.longWork.finishApplying();
    await this.commits.settled();
    this.longWork.stop();
    // A commit that a full disk had held up goes first, and then what has been applied since.
    if (this.failed === undefined && !this.replacing) await this.commits.finish();
    if (this.failed === undefined && !this.replacing) await this.commits.finish();
  }

  /** Lets work in flight finish, but does not wait long for a disk or a quorum that does not answer. */
  private async settled(): Promise<void> {
    let timer: Timer | undefined;
    const patience = new Promise<void>((resolve) => {
      timer = this.runtime.after(2 * this.options.tickTimeMs, resolve);
    });
    await Promise.race([this.replication.drained(), patience]);
    timer?.stop();
  }
}

/** How many local sessions may end in one turn. */
const LOCAL_EXPIRED_AT_ONCE = 1000;
/** How many watches a connection may have. */
const WATCHES_MAX = 1 << 20;
