/**
 * The leader's role. It chooses which request is decided next, among those of its own clients, those that other members
 * forward, and its own tasks. `ownership.ts` decides which server may write for each session.
 *
 * **Invariant**: whatever cannot be decided at once waits in one scheduler. A request that is not proposed when its
 * session reconnects or expires is never proposed.
 */
import { ErrorCode, OpCode } from "@rookery/protocol/client";
import type { Identity } from "@rookery/tree";
import type { Client, Proposal, ServerSession, Sessions } from "../clients/client.ts";
import { IdentityReader } from "../clients/identity-codec.ts";
import type { InFlight } from "../clients/in-flight-writes.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { ClockReadCounter } from "../scheduling/clock-reads.ts";
import { Scheduler } from "../scheduling/scheduler.ts";
import { BUDGET } from "../scheduling/time-slicing.ts";
import { RECLAIM } from "../sessions/failover-rules.ts";
import type { Owners } from "../sessions/owners.ts";
import { hashOfSession } from "../sessions/session.ts";
import { ContainerCleanup } from "./container-cleanup.ts";
import { type Decision, isAccepted, logIndexOf, rejected } from "./decision.ts";
import { type AnnouncementParts, Announcements } from "./format-and-member-entries.ts";
import { type Forward, ForwardReplies } from "./forward-replies.ts";
import { LeaseLength } from "./lease-length.ts";
import { Ownership, type OwnershipParts } from "./ownership.ts";
import { Proposer } from "./proposer.ts";
import { QuotaCounts } from "./quota-counts.ts";
import { type ExpiryParts, SessionExpiry } from "./session-expiry.ts";
import { bytesOfWork, estimateOf, type LeaderTasks, type OwnWork, sessionOfWork, type Work } from "./work.ts";
import { WorkPrefetcher } from "./work-prefetcher.ts";

/** Closing a session with more ephemerals than this may take long to prepare. */
const LONG_EPHEMERALS = 64;
const DECISIONS_PER_CLOCK_READ = 16;
const NO_IDENTITIES: readonly Identity[] = [];

export interface LeaderParts extends AnnouncementParts, ExpiryParts, OwnershipParts {
  readonly writes: { discarded(proposal: Proposal): void };
}

export class LeaderRole implements LeaderTasks {
  readonly proposer: Proposer;
  readonly expiry: SessionExpiry;
  readonly ownership: Ownership;
  readonly owners: Owners<ServerSession>;
  readonly announcements: Announcements;
  readonly leaseLength: LeaseLength;
  private readonly cleanup: ContainerCleanup;
  private readonly base: MemberContext;
  private readonly replication: Replication;
  private readonly inFlight: InFlight;
  private readonly sessions: Sessions;
  private readonly writes: LeaderParts["writes"];
  private readonly identityReader = new IdentityReader();
  private readonly scheduler: Scheduler<Work>;
  private readonly cold: WorkPrefetcher;
  private readonly counts: QuotaCounts;
  private readonly replies: ForwardReplies;
  /** The names of the tasks that wait in the scheduler. */
  private readonly queuedTaskNames = new Set<string>();
  /** How many queued and forwarded requests were decided in the turn that began at `decidedMs`. */
  private readonly decided = new ClockReadCounter(DECISIONS_PER_CLOCK_READ);
  private decidedMs = 0;
  /** {@link resume} will be called in the next turn. */
  private resumesNext = false;
  private isStopped = false;

  constructor(parts: LeaderParts) {
    const { base, replication, sessions } = parts;
    this.base = base;
    this.replication = replication;
    this.inFlight = parts.inFlight;
    this.sessions = sessions;
    this.writes = parts.writes;
    this.scheduler = new Scheduler({ flowMax: base.bounds.sessionCostMax, allMax: base.bounds.allCostMax });
    this.cold = new WorkPrefetcher(base, this.scheduler, () => this.resumeLater());
    this.counts = new QuotaCounts(base);
    this.replies = new ForwardReplies((to, message) => replication.sendAhead(to, message));
    const { clock, owners } = sessions.lead(replication.core.last.index, (sid) => replication.leases.of(sid));
    this.owners = owners;
    this.proposer = new Proposer(parts, owners, () => this.onSlowDecision());
    this.ownership = new Ownership(parts, owners, this.proposer, this, (session) => this.cancelQueued(session));
    this.expiry = new SessionExpiry(parts, clock, this);
    this.cleanup = new ContainerCleanup(base, replication, this.proposer, this);
    this.leaseLength = new LeaseLength(parts, this.proposer, this);
    this.announcements = new Announcements(parts, this.proposer, this);
  }

  stop(): void {
    this.isStopped = true;
    this.expiry.stop();
    this.cleanup.stop();
    this.counts.stop();
    this.leaseLength.stop();
  }

  // ── Requests ───────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Takes a request from a client of this member. The proposal gets its index now, or as soon as the log can take it.
   */
  write(client: Client, proposal: Proposal, buffer: Buffer, start: number, end: number): void {
    const flow = hashOfSession(client.sessionHigh, client.sessionLow);
    const { isCold } = this.base.tree;
    const isNext = !isCold && this.scheduler.admits(flow) && this.proposer.hasCapacity(end - start);
    if (isNext && this.proposer.decide(proposal, client, buffer, start, end)) {
      this.scheduler.occupy(flow, this.proposer.takeCost(), proposal.index);
      return;
    }
    this.scheduler.push(flow, this.queued(proposal, buffer.subarray(start, end)));
    if (isNext) this.continueLater();
    else if (isCold) this.resumeLater();
  }

  /** Takes a client's request to create or to close a session. */
  command(proposal: Proposal): void {
    const session = proposal.session as ServerSession;
    const flow = hashOfSession(session.high, session.low);
    // Many sessions may end in one event-loop iteration, and each close visits all ephemerals of its session.
    const ephemerals = session.tree?.ephemerals.size ?? 0;
    const isLong = ephemerals > LONG_EPHEMERALS || (ephemerals > 0 && this.base.turn.isSpent(BUDGET.backlog));
    if (!isLong && this.scheduler.admits(flow) && this.proposer.hasCapacity(1)) {
      this.proposer.decideCommand(proposal, 0);
      this.scheduler.occupy(flow, this.proposer.takeCost(), proposal.index);
      return;
    }
    const work = this.queued(proposal, NO_FRAME);
    if (this.isReserved(proposal.opcode, session.high, session.low)) this.scheduler.pushReserved(work);
    else this.scheduler.push(flow, work);
    this.resumeLater();
  }

  /**
   * Whether a request is the server's own work. With local sessions, a creation is an upgrade, and keeps its place
   * among the writes.
   */
  private isReserved(opcode: number, sessionHigh: number, sessionLow: number): boolean {
    if (opcode === OpCode.createSession) return this.base.options.ensemble?.localSessions !== true;
    return opcode === OpCode.reconfig && sessionHigh === 0 && sessionLow === 0;
  }

  private queued(proposal: Proposal, frame: Buffer): OwnWork {
    this.inFlight.undecided++;
    this.inFlight.forwardedBytes += frame.length;
    const cost = estimateOf(proposal.opcode, frame.length);
    return { kind: "own", cost, proposal, frame, isPrefetched: this.base.tree.isCold };
  }

  private dequeued({ proposal, frame }: OwnWork): void {
    this.inFlight.undecided--;
    this.inFlight.forwardedBytes -= frame.length;
    if (proposal.index === 0) this.writes.discarded(proposal);
  }

  /**
   * Runs work of the server itself as soon as an entry can be proposed, in the reserved share. One task of each name
   * waits at a time.
   */
  reserve(name: string, run: () => void): void {
    if (this.queuedTaskNames.has(name)) return;
    this.queuedTaskNames.add(name);
    this.push(() => {
      this.queuedTaskNames.delete(name);
      run();
    });
    this.resume();
  }

  push(run: () => void): void {
    this.scheduler.pushReserved({ kind: "task", cost: 1, run });
  }

  /** Forces a clock reading before the next request is decided, since the last one may have taken long. */
  private onSlowDecision(): void {
    this.decided.skipInterval();
    this.base.turn.readClock();
  }

  /**
   * Decides the queued requests. Called when entries were applied, when the log has capacity, and when the epoch is
   * open again.
   */
  resume(): void {
    const { scheduler } = this;
    const { isCold } = this.base.tree;
    // mutation: release-window
    scheduler.release(this.base.tree.applied.index);
    for (let work = scheduler.peek(); work !== undefined; work = scheduler.peek()) {
      // A close may name a megabyte of ephemerals, so each request is checked for capacity.
      if (!this.proposer.hasCapacity(bytesOfWork(work)) || this.isTurnSpent()) break;
      // mutation: decision-awaits-prefetch
      if (isCold && this.cold.delays(work)) break;
      scheduler.begin();
      if (this.perform(work)) {
        scheduler.finish(this.proposer.takeCost(), this.replication.nextIndex - 1);
        this.counts.end(work);
      } else if (this.proposer.preparer.uncounted.length > 0) this.countFor(work);
    }
    this.replies.flush();
  }

  /** The request creates a quota. Its session waits until the subtree is counted, and the other sessions go on. */
  private countFor(work: Work): void {
    const unpark = this.scheduler.park();
    this.counts.begin(work, this.proposer.preparer.uncounted, (hasFailed) => {
      if (hasFailed) this.proposer.refuse(work);
      unpark();
      // mutation: resume-after-count
      this.resumeLater();
    });
  }

  /** Takes requests out of the scheduler, as `Scheduler.remove` does. */
  private remove(isRemoved: (work: Work) => boolean, flow?: number): Work[] {
    const removed = this.scheduler.remove(isRemoved, flow);
    for (const work of removed) this.counts.end(work);
    return removed;
  }

  /** Returns false if the work takes more steps. */
  private perform(work: Work): boolean {
    if (work.kind === "task") {
      work.run();
    } else if (work.kind === "own") {
      const { proposal, frame } = work;
      const { client } = proposal;
      if (client === undefined || frame === NO_FRAME) this.proposer.decideCommand(proposal, 0);
      else if (client.state !== "closed" && !this.proposer.decide(proposal, client, frame, 0, frame.length))
        return false;
      this.dequeued(work);
    } else {
      const decision =
        work.session?.gone === true
          ? rejected(ErrorCode.SESSIONMOVED)
          : this.proposer.decideForwarded(work.from, work.request, work.identities);
      if (decision === undefined) return false;
      this.replies.add(work.from, work.number, decision);
    }
    return true;
  }

  /**
   * The request that was just queued is partly prepared. Preparing any other would discard that progress, so it stays
   * first.
   */
  private continueLater(): void {
    this.scheduler.begin();
    this.resumeLater();
  }

  /** Whether the requests that are left must wait for the next turn. {@link resume} is called then. */
  private isTurnSpent(): boolean {
    if (this.resumesNext) return true;
    const { turn, bounds } = this.base;
    if (this.decidedMs !== turn.nowMs) this.decided.reset();
    this.decidedMs = turn.nowMs;
    const readsClock = this.decided.add();
    if (readsClock) this.decided.extend();
    const isLate = readsClock && turn.isSpent(BUDGET.backlog);
    if (!isLate && this.decided.count <= bounds.decidedMax) return false;
    this.resumeLater();
    return true;
  }

  private resumeLater(): void {
    if (!this.resumesNext) this.base.turn.runNext(this.resumeNext);
    this.resumesNext = true;
  }

  private readonly resumeNext = () => {
    this.resumesNext = false;
    this.decided.reset();
    if (!this.isStopped) this.resume();
  };

  // ── Requests of other members' clients ─────────────────────────────────────────────────────────────────────

  forwarded(from: number, batch: Forward): void {
    const { scheduler, replies } = this;
    const { isCold } = this.base.tree;
    if (!replies.received(from, batch)) this.discardFrom(from);
    const decoded = batch.identities.map((bytes) => this.identityReader.decode(bytes) ?? NO_IDENTITIES);
    let number = batch.first - 1;
    for (const request of batch.requests) {
      number++;
      const { sessionHigh, sessionLow, opcode, body } = request;
      const identities = decoded[request.identity] ?? NO_IDENTITIES;
      const session = this.proposer.sessionOf(from, sessionHigh, sessionLow);
      if (opcode === RECLAIM) {
        const fields = body.length === 8 ? Buffer.from(body) : Buffer.alloc(8);
        replies.add(from, number, this.reclaim(from, session, fields.readUInt32BE(0), fields.readUInt32BE(4)));
        continue;
      }
      const flow = hashOfSession(sessionHigh, sessionLow);
      const isNext = !isCold && scheduler.admits(flow) && this.proposer.hasCapacity(body.length) && !this.isTurnSpent();
      const decision = isNext ? this.proposer.decideForwarded(from, request, identities) : undefined;
      if (decision !== undefined) {
        scheduler.occupy(flow, this.proposer.takeCost(), logIndexOf(decision));
        replies.add(from, number, decision);
        continue;
      }
      const cost = estimateOf(opcode, body.length);
      const work = { kind: "forwarded", cost, from, number, request, identities, session } as const;
      if (this.isReserved(opcode, sessionHigh, sessionLow)) {
        scheduler.pushReserved(work);
        // The reserved share is open while the sessions' windows are full.
        this.resumeLater();
      } else scheduler.push(flow, work);
      if (isNext) this.continueLater();
    }
    if (isCold) this.resumeLater();
    replies.flush();
  }

  /** Discards a member's undecided requests when its connection ends. */
  linkDown(sid: number): void {
    this.proposer.forget(sid);
    this.replies.forget(sid);
    this.discardFrom(sid);
  }

  private discardFrom(sid: number): void {
    if (this.remove((work) => work.kind === "forwarded" && work.from === sid).length > 0) this.resumeLater();
  }

  // ── Sessions ───────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Resumes a session on server `from`, which becomes its owner and may write for it. Returns false if the session is
   * not valid. Otherwise `then` is called as by `Ownership.move`.
   */
  revalidate(from: number, id: bigint, timeoutMs: number, then: (isGranted: boolean) => void): boolean {
    const session = this.sessions.all.get(id);
    if (session?.state !== "open" || session.isLocal) return false;
    const isNewTimeout = this.ownership.isNewTimeout(session, timeoutMs);
    this.sessions.renew(session, timeoutMs);
    if (isNewTimeout) this.ownership.moveWithTimeout(session, from, timeoutMs, then);
    else this.ownership.move(session, from, then);
    return true;
  }

  /** Like `Ownership.reclaim`. The session takes the timeout that its connection has. */
  reclaim(from: number, session: ServerSession | undefined, epoch: number, timeoutMs: number): Decision {
    const decision = this.ownership.reclaim(from, session, epoch);
    // mutation: reclaim-timeout
    if (session !== undefined && isAccepted(decision)) this.sessions.retime(session, timeoutMs);
    return decision;
  }

  /** Rejects the session's queued requests. */
  private cancelQueued(session: ServerSession): void {
    const flow = hashOfSession(session.high, session.low);
    const removed = this.remove((work) => sessionOfWork(work) === session, flow);
    if (removed.length === 0) return;
    for (const work of removed) {
      if (work.kind === "own") this.dequeued(work);
      else if (work.kind === "forwarded") this.replies.add(work.from, work.number, rejected(ErrorCode.SESSIONMOVED));
    }
    this.replies.flush();
    this.resumeLater();
  }
}

const NO_FRAME = Buffer.alloc(0);
