/**
 * The work that only the leader does. It decides requests, both those of its own clients and those that other members forward, and proposes
 * the results. It owns the expiry of sessions, and decides which server may write for each session (§12 of the consensus design).
 *
 * **Invariant**: whatever cannot be decided at once waits in one scheduler. A request that is not proposed when its session reconnects or
 * expires is never proposed.
 */
import {
  ErrorCode,
  isKeeperWrite,
  type JuteReader,
  OpCode,
  JuteReader as Reader,
  type ReconfigRequest,
} from "@rookery/protocol/client";
import type { ForwardedRequest } from "@rookery/protocol/peer";
import { encodeTransaction, type Identity, KIND, Preparer, type Requester, type Transaction } from "@rookery/tree";
import { CONFIG_PATH } from "../../ensemble/configuration-data.ts";
import { configText } from "../../ensemble/ensemble-text.ts";
import type { Base } from "../base/base.ts";
import { IdentityReader } from "../base/identities.ts";
import type { Timer } from "../base/ports.ts";
import { Scheduler } from "../base/scheduler.ts";
import { SessionClock } from "../base/session-clock.ts";
import { BUDGET } from "../base/turn.ts";
import { type Client, type Proposal, proposalOf, ServerSession } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { InFlight } from "../clients/in-flight.ts";
import { tellAclTooLarge } from "../clients/refusing.ts";
import type { Formats } from "../state/formats.ts";
import type { Membership } from "../state/membership.ts";
import type { Replication } from "../state/replication.ts";
import { type Forward, ForwardReplies } from "./forward-replies.ts";
import { Reconfiguring, requestIn } from "./reconfiguring.ts";
import { makesRoom } from "./room-making.ts";
import { Sequences } from "./sequences.ts";
import {
  bytesOfWork,
  costOf,
  estimateOf,
  type ForwardedWork,
  flowOfServer,
  flowOfSession,
  type OwnWork,
  sessionOfWork,
  type Work,
} from "./work.ts";

/** How many nodes are proposed for deletion at a time, and the pause between, in milliseconds. The pauses let clients' writes go first. */
const COLLECT_AT_ONCE = 100;
const COLLECT_PAUSE_MS = 100;
/** How many sessions may end in one turn. */
const EXPIRED_AT_ONCE = 256;
/** A request with more bytes may take long to decide, and so may the end of a session with more ephemerals. */
const LONG_BYTES = 16 << 10;
const LONG_EPHEMERALS = 64;
const NOBODY: readonly Identity[] = [];

/** How often a leader looks whether the ensemble may use another format. Servers that are upgraded in turn are left alone meanwhile. */
const FORMAT_LOOK_MS = 60_000;

export class Leading {
  readonly clock: SessionClock<ServerSession>;
  readonly sequences: Sequences;
  private readonly preparer: Preparer;
  private readonly reconfiguring: Reconfiguring;
  /**
   * The log must be applied up to this index before this leader decides anything. Earlier leaders proposed these entries, so the preparer
   * here has not taken them into account.
   */
  private readonly appliedMin: number;
  private readonly input: JuteReader = new Reader();
  private readonly identityReader = new IdentityReader();
  private readonly scheduler: Scheduler<Work>;
  private readonly replies: ForwardReplies;
  /** The names of the chores that wait in the scheduler. */
  private readonly chores = new Set<string>();
  /** The cost of the last proposal. */
  private cost = 1;
  /** The session of the last request from each server. Pipelined requests of a session come in a row, so this saves most look-ups. */
  private readonly lastOf = new Map<number, ServerSession>();
  private timers: Timer[];
  private collecting: string[] = [];
  /** How many deletions of containers and TTL nodes wait in the scheduler. */
  private collectsQueued = 0;
  /** How many queued and forwarded requests were decided in the turn that began at `decidedMs`. */
  private decided = 0;
  private decidedMs = 0;
  /** {@link resume} will be called in the next turn. */
  private resumesNext = false;
  /** {@link tellConfiguration} has done its work. */
  private hasTold = false;

  constructor(
    private readonly base: Base,
    private readonly replication: Replication,
    private readonly membership: Membership,
    private readonly formats: Formats,
    private readonly connections: Connections,
    private readonly inFlight: InFlight,
    private readonly sessions: Map<bigint, ServerSession>,
    private readonly role: { readonly isBehind: boolean },
    private readonly writes: { discarded(proposal: Proposal): void },
  ) {
    const { tree, options, runtime, stats, turn, checkMs } = base;
    this.sequences = new Sequences(base);
    const onSequence = this.sequences.note;
    const onAclTooLarge = (identities: readonly Identity[]) => tellAclTooLarge(base, identities);
    const inFlightNow = () => this.transactionsInFlight();
    const config = { ...options, closesInBulk: true, onSequence, onAclTooLarge, inFlight: inFlightNow };
    this.preparer = new Preparer(tree, config, (path, what, limit, hard) => {
      if (hard) stats.quotaRefused(path);
      base.refusals.warn(
        hard ? "hard quota" : "soft quota",
        { code: hard ? "QUOTA_EXCEEDED" : "SOFT_QUOTA_EXCEEDED", path, what, limit, hard },
        hard ? "a write was refused by a quota" : "a soft quota is exceeded",
      );
    });
    this.reconfiguring = new Reconfiguring(base, replication, membership);
    this.scheduler = new Scheduler({ flowMax: base.bounds.sessionCostMax, allMax: base.bounds.allCostMax });
    this.replies = new ForwardReplies((to, message) => replication.sendAhead(to, message));
    this.appliedMin = replication.core.last.index;
    this.clock = new SessionClock(options.tickTimeMs, checkMs, turn.nowMs);
    // Every session gets its full timeout from now. While there was no leader, nobody could hear the clients.
    for (const session of sessions.values()) {
      session.owner = 0;
      session.generation = 0;
      session.closing = false;
      session.heardMs = turn.nowMs;
      session.lastIndex = this.appliedMin;
      if (session.tree !== undefined) this.clock.add(session);
    }
    this.timers = [
      runtime.every(checkMs, () => turn.run(() => this.expire())),
      runtime.every(options.containerCheckIntervalMs, () => this.collect()),
      runtime.every(COLLECT_PAUSE_MS, () => this.collectSome()),
      runtime.every(FORMAT_LOOK_MS, () => this.tellFormat()),
    ];
  }

  stop(): void {
    for (const timer of this.timers) timer.stop();
    this.timers = [];
  }

  // ── Requests ───────────────────────────────────────────────────────────────────────────────────────────────

  /** Takes a request from a client of this member. The proposal gets its index now, or as soon as the log can take it. */
  write(client: Client, proposal: Proposal, buffer: Buffer, start: number, end: number): void {
    const flow = flowOfSession(client.sessionHigh, client.sessionLow);
    const isNext = this.scheduler.admits(flow) && this.hasRoom(end - start);
    if (isNext && this.decide(proposal, client, buffer, start, end)) {
      this.scheduler.occupy(flow, this.takeCost(), proposal.index);
      return;
    }
    this.scheduler.push(flow, this.queued(proposal, buffer.subarray(start, end)));
    if (isNext) this.continueLater();
  }

  /** Takes a client's request to create or to close a session. */
  command(proposal: Proposal): void {
    const session = proposal.session as ServerSession;
    const flow = flowOfSession(session.high, session.low);
    // Many sessions may end in one pass, and each close looks at all ephemerals of its session.
    const ephemerals = session.tree?.ephemerals.size ?? 0;
    const isLong = ephemerals > LONG_EPHEMERALS || (ephemerals > 0 && this.base.turn.isSpent(BUDGET.backlog));
    if (!isLong && this.scheduler.admits(flow) && this.hasRoom(1)) {
      this.decideCommand(proposal, 0);
      this.scheduler.occupy(flow, this.takeCost(), proposal.index);
      return;
    }
    const work = this.queued(proposal, NO_FRAME);
    if (this.isReserved(proposal.opcode, session.high, session.low)) this.scheduler.pushReserved(work);
    else this.scheduler.push(flow, work);
    this.resumeLater();
  }

  /** Whether a request is the server's own work. With local sessions, a creation is an upgrade, and keeps its place among the writes. */
  private isReserved(opcode: number, sessionHigh: number, sessionLow: number): boolean {
    if (opcode === OpCode.createSession) return this.base.options.ensemble?.localSessions !== true;
    return opcode === OpCode.reconfig && sessionHigh === 0 && sessionLow === 0;
  }

  private queued(proposal: Proposal, frame: Buffer): OwnWork {
    this.inFlight.undecided++;
    this.inFlight.forwardedBytes += frame.length;
    return { kind: "own", cost: estimateOf(proposal.opcode, frame.length), proposal, frame };
  }

  private dequeued({ proposal, frame }: OwnWork): void {
    this.inFlight.undecided--;
    this.inFlight.forwardedBytes -= frame.length;
    if (proposal.index === 0) this.writes.discarded(proposal);
  }

  /** Runs work of the server itself as soon as an entry can be proposed, in the reserved share. One chore of each name waits at a time. */
  reserve(name: string, run: () => void): void {
    if (this.chores.has(name)) return;
    this.chores.add(name);
    this.pushChore(() => {
      this.chores.delete(name);
      run();
    });
    this.resume();
  }

  private pushChore(run: () => void): void {
    this.scheduler.pushReserved({ kind: "chore", cost: 1, run });
  }

  private decide(proposal: Proposal, client: Client, buffer: Buffer, start: number, end: number): boolean {
    this.input.reset(buffer, start + 8, end);
    return this.decideRequest(proposal, proposal, client, end - start);
  }

  /**
   * Returns false if the request takes more steps. It must stay the first of all requests then, and comes here again with the same `key`.
   * @param bytes - The length of the request in `input`.
   */
  private decideRequest(key: object, proposal: Proposal, who: Requester, bytes: number): boolean {
    const { replication, input } = this;
    const timeMs = this.base.turn.wallMs;
    const { opcode, xid } = proposal;
    let code = this.refusalOf(proposal, bytes);
    if (code === ErrorCode.OK && opcode === OpCode.reconfig) {
      code = this.reconfiguring.begin(proposal, input, who, this.preparer, timeMs);
      if (code === ErrorCode.OK) {
        this.begun(proposal);
        return true;
      }
    } else if (code === ErrorCode.OK) {
      const transaction = this.preparer.prepareStep(key, opcode, input, who, xid, replication.nextIndex, timeMs);
      if (transaction !== undefined) this.propose(transaction, proposal, bytes);
      if (transaction === undefined || bytes > LONG_BYTES || isKeeperWrite(opcode)) this.mayBeLate();
      return transaction !== undefined;
    }
    const { sessionHigh, sessionLow } = who;
    this.propose({ sessionHigh, sessionLow, xid, timeMs, change: { type: "failure", code } }, proposal, 1);
    return true;
  }

  /** The last request may have taken long, so the clock is read before the next one is decided. */
  private mayBeLate(): void {
    this.decided |= 15;
    this.connections.mayBeLate();
  }

  /** Says why the log cannot take the request in `input`. Returns OK if it can. */
  private refusalOf({ opcode, session }: Proposal, bytes: number): number {
    const { replication } = this;
    const { engine, logger } = this.base;
    if (replication.mayPropose(bytes) === "never") {
      logger.warn(
        { code: "LOG_ENTRY_TOO_LARGE", session: session?.id.toString(16), bytes },
        "request rejected: too large for a log entry",
      );
      return ErrorCode.BADARGUMENTS;
    }
    if (engine.space !== "low" && !replication.core.lacksRoom) return ErrorCode.OK;
    const { input } = this;
    const { position } = input;
    const makes = makesRoom(opcode, input);
    input.position = position;
    return makes ? ErrorCode.OK : ErrorCode.SYSTEMERROR;
  }

  /** Changes who belongs without a client. Returns the code of an error if that cannot be now. Call it from {@link reserve}. */
  changeMembers(change: Partial<Pick<ReconfigRequest, "joiningServers" | "leavingServers">>): number {
    const { turn, runtime } = this.base;
    if (!this.hasRoom(1)) return ErrorCode.RECONFIGINPROGRESS;
    const proposal = proposalOf(undefined, undefined, 0, OpCode.reconfig, turn.nowMs);
    const request = { joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n, ...change };
    const nobody = { sessionHigh: 0, sessionLow: 0 };
    const code = this.reconfiguring.change(proposal, request, nobody, () => true, runtime.wallMs());
    if (code === ErrorCode.OK) this.begun(proposal);
    return code;
  }

  /** Server `from` asks to be added (`auto-join.ts`). It can add nobody but itself. Returns the code of its answer. */
  private joins(from: number, body: Uint8Array): number {
    const { options, logger } = this.base;
    if (options.autoJoin !== true) return ErrorCode.RECONFIGDISABLED;
    if (this.membership.ensemble?.members.some(({ sid }) => sid === from)) return ErrorCode.NODEEXISTS;
    const request = requestIn(new Reader(Buffer.from(body.buffer, body.byteOffset, body.length)));
    const line = request?.joiningServers ?? "";
    if (!line.startsWith(`server.${from}=`) || line.includes(",")) return ErrorCode.BADARGUMENTS;
    const code = this.changeMembers({ joiningServers: line });
    if (code === ErrorCode.OK)
      logger.info({ code: "SERVER_AUTO_JOINED", server: from, line }, "adding a server to the ensemble (autoJoin)");
    return code === ErrorCode.OK ? ErrorCode.RECONFIGINPROGRESS : code;
  }

  private decideCommand(proposal: Proposal, timeoutMs: number): void {
    const session = proposal.session as ServerSession;
    const transaction =
      proposal.opcode === OpCode.createSession
        ? this.creation(session, timeoutMs === 0 ? session.timeoutMs : timeoutMs, proposal.xid)
        : this.close(session, proposal.xid);
    this.propose(transaction, proposal, 1);
    if (transaction.change.type === "closeSession" && transaction.change.paths.length > 0) this.mayBeLate();
  }

  private creation(session: ServerSession, timeoutMs: number, xid: number): Transaction {
    const who = { sessionHigh: session.high, sessionLow: session.low, identities: NOBODY };
    const { nextIndex } = this.replication;
    if (session.owner === 0) session.owner = this.base.sid;
    return this.preparer.prepareSession(session.id, who, timeoutMs, xid, nextIndex, this.base.runtime.wallMs());
  }

  private close(session: ServerSession, xid: number): Transaction {
    session.closing = true;
    return this.preparer.prepareClose(
      session.id,
      { sessionHigh: session.high, sessionLow: session.low, identities: NOBODY },
      // Most sessions end with nothing in flight, and then no look at the others is needed. Otherwise each of a thousand sessions that end
      // at once would look through all the other closes.
      session.inFlight === 0 ? [] : this.transactionsInFlight(),
      xid,
      this.replication.nextIndex,
      this.base.runtime.wallMs(),
    );
  }

  private *transactionsInFlight(): IterableIterator<Transaction> {
    for (const { transaction } of this.inFlight.proposed) if (transaction !== undefined) yield transaction;
  }

  /** @param asked - The number of bytes that {@link hasRoom} was asked for. The transaction may be longer than its request. */
  private propose(transaction: Transaction, proposal: Proposal, asked: number): void {
    const payload = encodeTransaction(transaction);
    const proposed = this.replication.propose(payload, asked, this.base.turn.clockMs);
    // {@link hasRoom} has said yes. The preparer has speculated on the index of this transaction, so it cannot be put off now.
    if (proposed === undefined) throw new Error("a proposal was refused that could be made a moment ago");
    proposal.index = proposed.index;
    proposal.transaction = transaction;
    this.cost = costOf(transaction, payload.length);
    this.base.stats.proposed(payload.length, this.base.turn.nowMs);
    this.begun(proposal);
  }

  /** The proposal is on its way, and has its index. */
  private begun(proposal: Proposal): void {
    const { session } = proposal;
    if (session !== undefined) {
      session.inFlight++;
      session.lastIndex = proposal.index;
    }
    this.inFlight.proposed.push(proposal);
    if (proposal.client === undefined) this.inFlight.foreign.push(proposal.index);
  }

  /** The cost of the work that has just been done. Work that has proposed nothing costs one unit. */
  private takeCost(): number {
    const { cost } = this;
    this.cost = 1;
    return cost;
  }

  /** Whether the log can take a request of so many bytes now. If not, {@link resume} is called when it may. */
  private hasRoom(bytes: number): boolean {
    const { tree, options, bounds } = this.base;
    const { replication, inFlight } = this;
    if (!this.preparer.ready || tree.applied.index < this.appliedMin || this.reconfiguring.isUnderWay) return false;
    // `globalOutstandingLimit` is for this member's own clients. Requests that other members forward come on top; those members bound them.
    if (replication.uncommittedBytes > bounds.undecidedBytesMax) return false;
    if (inFlight.proposed.length >= bounds.undecidedMax + options.globalOutstandingLimit) return false;
    // A request without a body becomes an entry too, which is proposed as one of at least a byte.
    // mutation: empty-request-bytes
    const asked = Math.max(1, bytes);
    // mutation: proposal-bytes
    const room = replication.mayPropose(asked);
    // A request that is too long for the log is refused, and the log needs room for the refusal.
    return room === "yes" || (room === "never" && replication.canPropose);
  }

  /** Decides what waits. Called when something was applied, when the log has room, and when the epoch is open again. */
  resume(): void {
    const { scheduler } = this;
    this.inFlight.applied(this.base.tree.applied.index);
    // mutation: release-window
    scheduler.release(this.base.tree.applied.index);
    for (let work = scheduler.peek(); work !== undefined; work = scheduler.peek()) {
      // A close may name a megabyte of ephemerals, so each request is checked for room.
      if (!this.hasRoom(bytesOfWork(work)) || this.isTurnSpent()) break;
      scheduler.begin();
      if (this.perform(work)) scheduler.finish(this.takeCost(), this.replication.nextIndex - 1);
    }
    this.replies.flush();
  }

  /** Returns false if the work takes more steps. */
  private perform(work: Work): boolean {
    if (work.kind === "chore") {
      work.run();
    } else if (work.kind === "own") {
      const { proposal, frame } = work;
      const { client } = proposal;
      if (client === undefined || frame === NO_FRAME) this.decideCommand(proposal, 0);
      else if (client.state !== "closed" && !this.decide(proposal, client, frame, 0, frame.length)) return false;
      this.dequeued(work);
    } else {
      const outcome = isVoid(work) ? ErrorCode.SESSIONMOVED : this.take(work.from, work.request, work.identities);
      if (outcome === undefined) return false;
      this.replies.add(work.from, work.number, outcome);
    }
    return true;
  }

  /** The request that was just queued is decided in part. Any other would take that part back, so it stays the first. */
  private continueLater(): void {
    this.scheduler.begin();
    this.resumeLater();
  }

  /** Whether the requests that are left must wait for the next turn. {@link resume} is called then. */
  private isTurnSpent(): boolean {
    if (this.resumesNext) return true;
    const { turn, bounds } = this.base;
    if (this.decidedMs !== turn.nowMs) this.decided = 0;
    this.decidedMs = turn.nowMs;
    this.decided++;
    const isLate = (this.decided & 15) === 0 && turn.isSpent(BUDGET.backlog);
    if (!isLate && this.decided <= bounds.decidedMax) return false;
    this.resumeLater();
    return true;
  }

  private resumeLater(): void {
    if (!this.resumesNext) this.base.turn.runNext(this.resumeNext);
    this.resumesNext = true;
  }

  private readonly resumeNext = () => {
    this.resumesNext = false;
    this.decided = 0;
    if (this.timers.length > 0) this.resume();
  };

  // ── Requests of other members' clients ─────────────────────────────────────────────────────────────────────

  forwarded(from: number, batch: Forward): void {
    const { scheduler, replies } = this;
    const { acceptsAnyOrder = false } = batch;
    if (!replies.received(from, batch)) this.discardFrom(from);
    const decoded = batch.identities.map((bytes) => this.identityReader.decode(bytes) ?? NOBODY);
    let number = batch.first - 1;
    for (const request of batch.requests) {
      number++;
      const { sessionHigh, sessionLow, opcode, body } = request;
      const identities = decoded[request.identity] ?? NOBODY;
      const session = this.sessionOf(from, sessionHigh, sessionLow);
      if (session?.owner === from) session.heardMs = this.base.turn.nowMs;
      const flow = acceptsAnyOrder ? flowOfSession(sessionHigh, sessionLow) : flowOfServer(from);
      const isNext = scheduler.admits(flow) && this.hasRoom(body.length) && !this.isTurnSpent();
      const outcome = isNext ? this.take(from, request, identities) : undefined;
      if (outcome !== undefined) {
        scheduler.occupy(flow, this.takeCost(), outcome);
        replies.add(from, number, outcome);
        continue;
      }
      const cost = estimateOf(opcode, body.length);
      const generation = session?.generation ?? 0;
      const work = { kind: "forwarded", cost, from, number, request, identities, session, generation } as const;
      if (acceptsAnyOrder && this.isReserved(opcode, sessionHigh, sessionLow)) {
        scheduler.pushReserved(work);
        // The reserved share is open while the sessions' windows are full.
        this.resumeLater();
      } else scheduler.push(flow, work);
      if (isNext) this.continueLater();
    }
    replies.flush();
  }

  /**
   * The connection to a member is gone. Its requests that are not decided yet are void. Its last reports of which clients it heard are
   * lost, too, and it may have answered those clients until now. So their sessions count as heard now (I14).
   */
  linkDown(sid: number): void {
    const nowMs = this.base.runtime.monotonicMs();
    for (const session of this.sessions.values())
      if (session.owner === sid) session.heardMs = Math.max(session.heardMs, nowMs);
    this.lastOf.delete(sid);
    this.replies.forget(sid);
    this.discardFrom(sid);
  }

  private discardFrom(sid: number): void {
    if (this.scheduler.remove((work) => work.kind === "forwarded" && work.from === sid).length > 0) this.resumeLater();
  }

  /** Finds the session of a forwarded request. */
  private sessionOf(from: number, high: number, low: number): ServerSession | undefined {
    const last = this.lastOf.get(from);
    if (last !== undefined && !last.gone && last.low === low && last.high === high) return last;
    const session = this.sessions.get(idOf(high, low));
    if (session !== undefined) this.lastOf.set(from, session);
    return session;
  }

  /** Returns the index of the request's entry, a negative error code if the request is refused, or undefined if it takes more steps. */
  private take(from: number, request: ForwardedRequest, identities: readonly Identity[]): number | undefined {
    const { input } = this;
    const { sessionHigh, sessionLow, opcode, xid, body } = request;
    if (opcode === OpCode.reconfig && sessionHigh === 0 && sessionLow === 0) return this.joins(from, body);
    let session = this.sessionOf(from, sessionHigh, sessionLow);
    if (opcode === OpCode.createSession) {
      if (body.length !== 4) return ErrorCode.MARSHALLINGERROR;
      // A server that was restarted may not have heard yet of the last session that it asked for, and gives the same id again. The client
      // is let go, and comes back for another one.
      if (session !== undefined) return ErrorCode.SESSIONEXPIRED;
      const timeoutMs = Buffer.from(body.buffer, body.byteOffset, 4).readInt32BE(0);
      session = this.remember(idOf(sessionHigh, sessionLow), timeoutMs);
      session.owner = from;
      session.generation++;
      const creation = proposalOf(undefined, session, xid, opcode, this.base.turn.nowMs);
      this.decideCommand(creation, timeoutMs);
      return creation.index;
    }
    if (session === undefined) {
      // The session may be local to the other server. An ephemeral is refused to such a session when the request is prepared.
      if (this.base.options.ensemble?.localSessions !== true || opcode === OpCode.closeSession)
        return ErrorCode.SESSIONEXPIRED;
    } else {
      if (session.closing) return ErrorCode.SESSIONEXPIRED;
      // In generation 0, the request is from a connection that is older than this leader. Later requests may have been answered elsewhere.
      if (session.generation === 0 || session.owner !== from) return ErrorCode.SESSIONMOVED;
    }
    const proposal = proposalOf(undefined, session, xid, opcode, this.base.turn.nowMs);
    if (opcode === OpCode.closeSession) {
      this.decideCommand(proposal, 0);
    } else {
      const frame = Buffer.from(body.buffer, body.byteOffset, body.length);
      input.reset(frame, 0, frame.length);
      if (!this.decideRequest(request, proposal, { sessionHigh, sessionLow, identities }, frame.length))
        return undefined;
    }
    return proposal.index;
  }

  private remember(id: bigint, timeoutMs: number): ServerSession {
    const session = new ServerSession(id, timeoutMs, this.base.turn.nowMs);
    this.sessions.set(id, session);
    return session;
  }

  // ── Sessions ───────────────────────────────────────────────────────────────────────────────────────────────

  /** A client came back with its session to server `from`. That server may write for the session from now on. */
  revalidate(from: number, id: bigint, timeoutMs: number): boolean {
    const session = this.sessions.get(id);
    if (session === undefined || session.closing || session.local) return false;
    if (from !== this.base.sid && session.client !== undefined)
      this.connections.drop(session.client, "the session moved to another server");
    session.owner = from;
    session.heardMs = this.base.turn.nowMs;
    this.retime(session, timeoutMs);
    // mutation: void-on-reconnect
    this.voidRequests(session);
    return true;
  }

  /** Refuses the session's requests that wait. Those of a server that needs its answers in order are refused in their turn. */
  private voidRequests(session: ServerSession): void {
    session.generation++;
    const flow = flowOfSession(session.high, session.low);
    const removed = this.scheduler.remove((work) => sessionOfWork(work) === session, flow);
    if (removed.length === 0) return;
    for (const work of removed) {
      if (work.kind === "own") this.dequeued(work);
      else if (work.kind === "forwarded") this.replies.add(work.from, work.number, ErrorCode.SESSIONMOVED);
    }
    this.replies.flush();
    this.resumeLater();
  }

  /** Sets the session's timeout from now on. */
  retime(session: ServerSession, timeoutMs: number): void {
    this.clock.remove(session);
    session.timeoutMs = timeoutMs;
    if (session.tree !== undefined) this.clock.add(session);
  }

  /** Another member tells which of its clients it has heard. `ids` has eight bytes per session. */
  touched(from: number, ids: Uint8Array): void {
    const view = Buffer.from(ids.buffer, ids.byteOffset, ids.length);
    for (let at = 0; at + 8 <= view.length; at += 8) {
      const session = this.sessions.get(view.readBigInt64BE(at));
      if (session === undefined) continue;
      session.heardMs = this.base.turn.nowMs;
      if (session.owner === 0) session.owner = from;
    }
  }

  private expire(): void {
    // A leader that is behind refuses clients, and may be their only server. The session clock treats that time as a pause.
    // mutation: pause-expiry
    if (this.role.isBehind) return;
    this.connections.hearStalled();
    // A session stays while the disk has no room for its close. The next check looks at it again.
    if (this.base.engine.space === "none") {
      this.clock.pass(this.base.turn.nowMs);
      return;
    }
    const due = this.clock.expire(this.base.turn.nowMs, EXPIRED_AT_ONCE);
    if (due.length === EXPIRED_AT_ONCE) this.base.turn.runNext(this.expireMore);
    for (const session of due) this.pushChore(() => this.expireIfSilent(session));
    if (due.length > 0) this.resume();
  }

  /** The session may have been heard while this waited for its turn. */
  private expireIfSilent(session: ServerSession): void {
    const { turn, stats, logger, engine } = this.base;
    if (session.closing || session.gone) return;
    // mutation: expiry-waits-for-follower
    const isHeard = this.mayBeHeard(session) || this.clock.dueOf(session) > turn.nowMs;
    if (isHeard || this.role.isBehind || engine.space === "none") {
      this.retime(session, session.timeoutMs);
      return;
    }
    stats.metrics.stale_sessions_expired++;
    logger.info(
      { code: "SESSION_EXPIRED", session: session.id.toString(16), timeoutMs: session.timeoutMs },
      "session expired",
    );
    this.voidRequests(session);
    this.decideCommand(proposalOf(undefined, session, 0, OpCode.closeSession, turn.nowMs), 0);
  }

  private readonly expireMore = () => {
    if (this.timers.length > 0) this.expire();
  };

  /**
   * True while the follower that holds this session may still be answering its client, though the leader hears nothing from that follower
   * over a connection that is up. The leader stops speaking to such a follower (§6.1 of the consensus design). The follower stops answering
   * only after it has missed the leader for an election timeout. Until then the session counts as heard.
   */
  private mayBeHeard(session: ServerSession): boolean {
    const { replication } = this;
    const { nowMs } = this.base.turn;
    if (session.owner === 0 || session.owner === this.base.sid) return false;
    const { electionMs, heartbeatMs } = replication.timeouts;
    const server = replication.core.learners.get(session.owner);
    if (server === undefined || !(server.active || server.silent) || nowMs - server.ackAt < 2 * heartbeatMs)
      return false;
    session.heardMs = Math.max(session.heardMs, Math.min(nowMs, server.ackAt + 2 * electionMs + heartbeatMs));
    return this.clock.dueOf(session) > nowMs;
  }

  // ── Containers and TTL nodes ───────────────────────────────────────────────────────────────────────────────

  /** Finds containers and TTL nodes that may be deleted. {@link collectSome} deletes them, a few at a time. */
  private collect(): void {
    const { options, tree, runtime, longWork } = this.base;
    if (this.collecting.length > 0 || this.base.engine.space === "none") return;
    const { containersPerMinuteMax, containerCheckIntervalMs, containerNeverUsedMs } = options;
    const limit = Math.max(1, Math.floor((containersPerMinuteMax * containerCheckIntervalMs) / 60_000));
    const steps = tree.collecting(runtime.wallMs(), containerNeverUsedMs, limit);
    const found = (paths: string[]) => {
      this.collecting = paths.reverse();
      this.collectSome();
    };
    const first = steps.next();
    if (first.done === true) found(first.value);
    else longWork.start("keep", steps, found, () => this.timers.length > 0);
  }

  private collectSome(): void {
    if (this.collecting.length === 0 || this.base.engine.space === "none") return;
    this.base.turn.begin();
    for (; this.collectsQueued < COLLECT_AT_ONCE; this.collectsQueued++) {
      const path = this.collecting.pop();
      if (path === undefined) break;
      this.pushChore(() => this.collectOne(path));
    }
    this.resume();
    this.base.turn.end();
  }

  private collectOne(path: string): void {
    this.collectsQueued--;
    const transaction = this.preparer.prepareCollect(path, this.replication.nextIndex, this.base.runtime.wallMs());
    if (transaction === undefined) return;
    if (this.base.tree.find(path)?.kind === KIND.ttl) this.base.stats.metrics.ttl_node_deleted_count++;
    this.propose(transaction, proposalOf(undefined, undefined, 0, OpCode.deleteContainer, this.base.turn.nowMs), 1);
  }

  /** Writes to the log which format the ensemble may use, if that has changed. */
  tellFormat(): void {
    this.base.turn.run(() => this.reserve("format", () => this.proposeFormat()));
  }

  private proposeFormat(): void {
    const timeMs = this.base.runtime.wallMs();
    const change = this.formats.due(timeMs);
    if (change !== undefined && !this.isTellingFormat && this.base.engine.space === "ok")
      this.proposeOwn(change, timeMs);
  }

  private get isTellingFormat(): boolean {
    for (const { transaction } of this.inFlight.proposed) if (transaction?.change.type === "format") return true;
    return false;
  }

  /**
   * Writes the members to /zookeeper/config, where clients read them, unless they stand there. They are replicated like any other data. A
   * leader does so once: a change of the ensemble writes its members by itself, and what a super user writes stays until the next leader.
   */
  tellConfiguration(): void {
    if (!this.hasTold) this.reserve("configuration", () => this.proposeConfiguration());
  }

  private proposeConfiguration(): void {
    const { ensemble, version } = this.membership;
    if (this.replication.core.configurations.length > 1) return;
    this.hasTold = true;
    if (ensemble === undefined) return;
    const data = Buffer.from(configText(ensemble.members, version), "utf8");
    const node = this.base.tree.find(CONFIG_PATH);
    if (node === undefined || node.data()?.equals(data) === true) return;
    const change = { type: "setData", path: CONFIG_PATH, data, version: this.preparer.versionOf(node) } as const;
    this.proposeOwn(change, this.base.runtime.wallMs());
  }

  /** Proposes a change that no session has asked for. */
  private proposeOwn(change: Transaction["change"], timeMs: number): void {
    const proposal = proposalOf(undefined, undefined, 0, OpCode.setData, this.base.turn.nowMs);
    this.propose({ sessionHigh: 0, sessionLow: 0, xid: 0, timeMs, change }, proposal, 1);
  }
}

/** Whether the request's session has reconnected or expired since the request arrived. */
function isVoid({ session, generation }: ForwardedWork): boolean {
  // mutation: void-in-order
  return session !== undefined && session.generation !== generation;
}

function idOf(high: number, low: number): bigint {
  return (BigInt(high | 0) << 32n) | BigInt(low >>> 0);
}

const NO_FRAME = Buffer.alloc(0);
