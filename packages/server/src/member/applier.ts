/**
 * Applies committed entries to the tree, and does what follows from each: a client gets its answer, a session begins or
 * ends, and waiting syncs are answered. **Invariant**: entries are applied in the order of their indexes, each once.
 */

import type { Entry, EpochRow } from "@rookery/consensus";
import { ENTRY, newestOf, writeEpochMembers, writeEpochs, writeMarks } from "@rookery/consensus/internal";
import { OpCode } from "@rookery/protocol/client";
import { applyInTurns, applyTransaction, fetchInTurns, type OperationResult, type Transaction } from "@rookery/tree";
import { configWriteOf, decodeTransaction, isMove, sessionIdOf, wantedByTransaction } from "@rookery/tree/internal";
import type { Audit } from "../audit/audit.ts";
import type { RequestThrottle } from "./admission/gates/throttle.ts";
import type { Client, Proposal, ServerSession, Sessions } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { InFlight } from "./clients/in-flight-writes.ts";
import type { LiveLimits } from "./clients/live-limits.ts";
import type { Replies } from "./clients/replies.ts";
import type { MemberContext } from "./context.ts";
import type { Failover } from "./failover.ts";
import type { Handshakes } from "./handshakes.ts";
import type { Membership } from "./membership/membership.ts";
import type { CommittedAt } from "./replication/delivery.ts";
import type { Replication, StateMachine } from "./replication/replication.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import { ClockReadCounter } from "./scheduling/clock-reads.ts";
import { batchOf, prefetches } from "./scheduling/prefetching.ts";
import { BUDGET } from "./scheduling/time-slicing.ts";
import { recognise } from "./sessions/failover-rules.ts";
import type { Formats } from "./startup/formats.ts";
import type { StateCommits } from "./state-commits.ts";
import type { Writes } from "./writes.ts";

/**
 * The most operations that one run applies. Most take microseconds. A new session takes longer, so a time limit applies
 * too: a thousand simultaneous connects blocked a leader on a busy machine for so long that the others elected a new
 * one.
 */
const OPERATIONS_PER_RUN = 4096;
/** After how many operations the clock is read. */
const OPERATIONS_PER_CLOCK_READ = 64;
/** A long entry counts as one more operation for each 4 KiB. */
const BYTES_PER_OPERATION_BITS = 12;

export interface ApplierParts {
  readonly base: MemberContext;
  readonly role: Role;
  readonly replication: Replication;
  readonly membership: Membership;
  readonly formats: Formats;
  readonly connections: Connections;
  readonly syncs: Syncs;
  readonly sessions: Sessions;
  readonly handshakes: Handshakes;
  readonly failover: Failover;
  readonly replies: Replies;
  readonly inFlight: InFlight;
  readonly writes: Writes;
  readonly commits: StateCommits;
  readonly limits: LiveLimits;
  readonly throttle: RequestThrottle | undefined;
  readonly audit: Audit | undefined;
}

export class Applier implements StateMachine {
  /** The leader's wall clock time in the transaction that was applied last. */
  private decidedMs = 0;
  private appliedInRun = 0;
  private readonly operationsInRun = new ClockReadCounter(OPERATIONS_PER_CLOCK_READ);
  private runBegunMs = 0;
  /** The last run yielded before everything committed was applied, and the next run is scheduled. */
  private isRunDue = false;
  /**
   * The next entry waits for earlier reads of its client, or for a long read that holds the tree. The next run checks
   * again.
   */
  private waitsForRead = false;
  /** The entries up to `prefetchedIndex` wait for the disk. */
  private isPrefetching = false;
  private prefetchedIndex = 0;
  /** The transaction of the entry at `preparedIndex`, from {@link prepareFor} until it is applied. */
  private prepared: Transaction | undefined;
  private preparedIndex = 0;
  /** The write of a client of this member that the entry answers. */
  private own: Proposal | undefined;

  constructor(private readonly parts: ApplierParts) {}

  // ── Runs ───────────────────────────────────────────────────────────────────────────────────────────────────

  beginRun(): void {
    this.parts.base.turn.begin();
    this.appliedInRun = 0;
    this.operationsInRun.reset();
    this.runBegunMs = this.parts.base.turn.nowMs;
  }

  endRun(): void {
    if (this.parts.base.failure !== undefined) return;
    if (this.appliedInRun > 0) {
      if (this.parts.role.leading === undefined)
        this.parts.base.stats.metrics.learner_commit_received_count += this.appliedInRun;
      else this.parts.base.stats.metrics.commit_count += this.appliedInRun;
      this.parts.base.stats.metrics.sync_processor_batch_size.add(this.appliedInRun);
      // Entries that are applied again after a start do not count.
      if (this.decidedMs > 0 && this.parts.role.serving)
        this.parts.base.stats.metrics.propagation_latency.add(
          Math.max(0, this.parts.base.runtime.wallMs() - this.decidedMs),
        );
      this.decidedMs = 0;
      this.parts.syncs.wake();
      // mutation: resume-after-apply
      this.parts.role.leading?.resume();
    }
    this.parts.throttle?.release();
    this.parts.base.turn.end();
    this.parts.commits.commitWhenDue();
  }

  mayApply(): boolean {
    if (this.parts.base.tree.busy || this.parts.base.isOverfull || this.parts.base.failure !== undefined) return false;
    // mutation: writes-wait-for-read
    if (this.parts.base.tree.isHeld) this.waitForRead();
    if (this.waitsForRead || this.isPrefetching) return false;
    const { operationsInRun } = this;
    if (!operationsInRun.isDue) return true;
    this.parts.base.turn.applied(this.appliedInRun);
    if (operationsInRun.limit < OPERATIONS_PER_RUN && !this.parts.base.turn.isSpent(BUDGET.backlog, this.runBegunMs)) {
      operationsInRun.extend();
      return true;
    }
    this.scheduleRun();
    return false;
  }

  /**
   * Prefetches the entry's znodes, and answers its client's earlier requests. Returns false if the entry must wait for
   * that.
   */
  prepareFor(entry: Entry, committedAt: CommittedAt): boolean {
    const { index, kind, payload } = entry;
    // mutation: entry-awaits-prefetch
    if (this.parts.base.tree.isCold && this.prefetches(index, committedAt)) return false;
    if (kind === ENTRY.transaction && index !== this.preparedIndex) {
      const first = this.parts.inFlight.proposed.peek();
      const proposed = first?.index === index ? first.transaction : undefined;
      this.prepared = proposed ?? decodeTransaction(payload);
      this.preparedIndex = index;
      // The znodes of a multi stay in memory from its preparation on.
      const rest = proposed?.change.type === "multi" ? undefined : fetchInTurns(this.parts.base.tree, this.prepared);
      // mutation: fetch-before-apply
      if (rest !== undefined) {
        this.fetchRest(rest);
        return false;
      }
    }
    const own = this.ownWriteOf(entry);
    this.own = own;
    if (own?.client === undefined || own.client.state === "closed") return true;
    if (this.parts.replies.answerReadsBefore(own.client, own)) return true;
    this.waitForRead();
    return false;
  }

  /** Finds the write of a client of this member that the entry answers. */
  private ownWriteOf(entry: Entry): Proposal | undefined {
    const { own } = this.parts.inFlight;
    const isReconfig = entry.kind === ENTRY.reconfigDone;
    if (own.size === 0 || (entry.kind !== ENTRY.transaction && !isReconfig)) return undefined;
    const transaction = isReconfig ? configWriteOf(newestOf(entry)) : (this.prepared as Transaction);
    for (;;) {
      const write = own.oldestOf(transaction.sessionHigh, transaction.sessionLow);
      // The replacement of a disk repeats the session of the last reconfig.
      if (write === undefined || (isReconfig && write.opcode !== OpCode.reconfig)) return undefined;
      const verdict = recognise(write, entry.index, transaction);
      if (verdict !== "missed") return verdict === "own" ? write : undefined;
      this.parts.writes.missed(write);
    }
  }

  /**
   * Fetches the transaction's remaining znodes in time slices, while reads are answered. It ends early if a snapshot
   * replaces the tree. A close in bulk may have any number of znodes, so it also begins before those reads get stale.
   * It then reads the others in time slices of its own, which a smaller close would not.
   */
  private fetchRest(rest: Iterator<undefined, void>): void {
    const { base, replication, role } = this.parts;
    const { tree } = base;
    // mutation: close-begins-in-time
    const mustBegin = () => tree.isClosingInBulk && role.isFallingBehind;
    function* steps(): Generator<undefined, void> {
      while (base.tree === tree && !replication.installing && !mustBegin() && rest.next().done !== true) yield;
    }
    this.isPrefetching = true;
    base.longWork.start("fetch", steps(), this.onPrefetched);
  }

  private readonly onPrefetched = () => {
    this.isPrefetching = false;
    this.scheduleRun();
  };

  /** Starts a prefetch for this entry and the committed ones after it. Returns whether the entry must wait. */
  private prefetches(index: number, committedAt: CommittedAt): boolean {
    if (index <= this.prefetchedIndex) return false;
    const { count, wanted } = batchOf(
      (offset) => committedAt(index + offset),
      ({ kind, payload }) => (kind === ENTRY.transaction ? wantedByTransaction(decodeTransaction(payload)) : []),
    );
    this.prefetchedIndex = index + count - 1;
    this.isPrefetching = prefetches(this.parts.base, wanted, { isUrgent: true }, this.onPrefetched);
    return this.isPrefetching;
  }

  private waitForRead(): void {
    this.waitsForRead = true;
    this.scheduleRun();
  }

  digestOf(index: number): number | undefined {
    return this.parts.base.tree.digestOf(index);
  }

  private scheduleRun(): void {
    if (!this.isRunDue) this.parts.base.runtime.defer(this.nextRun);
    this.isRunDue = true;
  }

  private readonly nextRun = () => {
    this.isRunDue = false;
    this.waitsForRead = false;
    this.parts.replication.resume();
  };

  // ── Entries ────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Applies a committed entry that {@link prepareFor} has decoded. Throws when the state contradicts the log: nothing
   * that follows can be trusted.
   */
  apply(entry: Entry): void {
    const { inFlight } = this.parts;
    inFlight.own.passedIndex = entry.index;
    this.appliedInRun++;
    this.operationsInRun.add(1 + (entry.payload.length >>> BYTES_PER_OPERATION_BITS));
    // mutation: marks-are-stored
    if (entry.counter === 1) this.parts.base.tree.setMarks(writeMarks(this.epochsUpTo(entry)));
    if (entry.kind === ENTRY.epochStart) {
      this.parts.base.tree.advance(entry);
      this.parts.base.tree.setConsensus(writeEpochs(this.epochsUpTo(entry)));
      this.parts.formats.onEpochStart(entry);
      if (entry.payload.length > 1) this.parts.base.tree.setEpochMembers(writeEpochMembers(entry));
      // A new epoch can begin during a reconfig. The entry that completes the reconfig then follows the epoch's first
      // entry.
      const changing = inFlight.proposed.peek();
      if (changing?.index === entry.index) changing.index++;
      return;
    }
    if (entry.kind === ENTRY.reconfig || entry.kind === ENTRY.reconfigDone) {
      this.applyMembers(entry);
      return;
    }
    if (entry.kind !== ENTRY.transaction)
      throw new Error(`log entry ${entry.index} is of kind ${entry.kind}, which this version does not know`);
    const transaction = this.prepared as Transaction;
    this.prepared = undefined;
    this.parts.commits.countApplied(transaction, entry.payload.length);
    const proposal = this.takeProposalOf(entry);
    if (proposal === undefined) this.applyOther(entry, transaction);
    else this.applyOwn(entry, proposal, transaction);
  }

  /** Takes the write that the entry answers, or else the proposal by which this leader has made the entry. */
  private takeProposalOf({ index }: Entry): Proposal | undefined {
    const { own, proposed } = this.parts.inFlight;
    const write = this.own;
    this.own = undefined;
    if (write !== undefined) own.remove(write);
    const first = proposed.peek();
    if (first === undefined || first.index > index) return write;
    if (first.index < index || own.has(first) || (write ?? first) !== first)
      throw new Error(`entry ${index} is not this leader's proposal ${first.index}`);
    return proposed.shift();
  }

  private applyMembers(entry: Entry): void {
    const configWrite = this.parts.membership.apply(entry, (transaction) =>
      applyTransaction(this.parts.base.tree, entry, transaction),
    );
    this.afterApply(configWrite, undefined);
    const proposal = this.takeProposalOf(entry);
    if (proposal !== undefined) this.appliedOwn(entry, proposal, configWrite, undefined);
  }

  private epochsUpTo({ index }: Entry): readonly EpochRow[] {
    return this.parts.replication.core.epochs.filter(({ startIndex }) => startIndex <= index);
  }

  private applyOwn(entry: Entry, proposal: Proposal, transaction: Transaction): void {
    const { client } = proposal;
    if (this.parts.audit !== undefined) this.auditEnd(this.parts.audit, transaction);
    const isMulti = transaction.change.type === "multi";
    const results: OperationResult[] | undefined = isMulti && client !== undefined ? [] : undefined;
    const rest = applyInTurns(this.parts.base.tree, entry, transaction, results);
    if (rest === undefined) this.appliedOwn(entry, proposal, transaction, results);
    else this.applyRest(rest, entry, proposal, transaction, results);
  }

  /** Finishes a proposal once its transaction has been applied. */
  private appliedOwn(
    entry: Entry,
    proposal: Proposal,
    transaction: Transaction,
    results: OperationResult[] | undefined,
  ): void {
    const { client, session, opcode } = proposal;
    const { change } = transaction;
    if (opcode === OpCode.createTTL && change.type === "create") this.parts.base.stats.metrics.ttl_node_created_count++;
    this.parts.throttle?.ended(proposal);
    this.parts.audit?.done(proposal, transaction);
    const latencyMs = this.parts.base.turn.nowMs - proposal.receivedMs;
    if (this.parts.role.leading !== undefined) this.parts.base.stats.metrics.proposal_latency.add(latencyMs);
    this.afterApply(transaction, client);
    // The member that forwarded the request counts it.
    if (client === undefined) return;
    this.parts.base.stats.latency.add(latencyMs);
    this.parts.base.stats.metrics.updatelatency.add(latencyMs);
    if (latencyMs >= this.parts.base.insight.slowMs) this.recordSlow(client, opcode, latencyMs, transaction);
    if (client.state === "closed") return;
    if (client.waiting.shift() !== proposal)
      throw new Error(`proposal ${entry.index} is not what its client waits for`);
    if (opcode === OpCode.createSession) {
      this.parts.handshakes.admit(client, session as ServerSession, (session as ServerSession).timeoutMs);
      this.parts.base.stats.sessionsOpened++;
      client.stats.answered(opcode, proposal.xid, entry.epoch, entry.counter, this.parts.base.turn.nowMs, latencyMs);
      return;
    }
    this.parts.replies.encoder.answerWrite(client, entry, proposal, transaction, results);
    client.stats.answered(opcode, proposal.xid, entry.epoch, entry.counter, this.parts.base.turn.nowMs, latencyMs);
    if (opcode === OpCode.closeSession) {
      this.parts.base.stats.sessionsClosed++;
      this.parts.connections.finish(client);
      return;
    }
    this.parts.replies.answerWaiting(client);
  }

  /** Applies an entry that no client of this member waits for. */
  private applyOther(entry: Entry, transaction: Transaction): void {
    if (this.parts.audit !== undefined) this.auditEnd(this.parts.audit, transaction);
    const rest = applyInTurns(this.parts.base.tree, entry, transaction, undefined);
    if (rest === undefined) this.afterApply(transaction, undefined);
    else this.applyRest(rest, entry, undefined, transaction, undefined);
  }

  /**
   * Applies the rest of a long transaction. Nothing else is applied, decided or read until the transaction is complete.
   */
  private applyRest(
    rest: Iterator<undefined, void>,
    entry: Entry,
    proposal: Proposal | undefined,
    transaction: Transaction,
    results: OperationResult[] | undefined,
  ): void {
    this.parts.base.longWork.start("apply", rest, () => {
      if (proposal === undefined) this.afterApply(transaction, undefined);
      else this.appliedOwn(entry, proposal, transaction, results);
      this.parts.syncs.wake();
      this.parts.replies.resume();
      if (this.parts.role.leading !== undefined) {
        this.parts.role.leading.resume();
        this.parts.role.leading.announcements.announce();
      }
      this.parts.replication.resume();
      this.parts.commits.commitWhenDue();
    });
  }

  /**
   * Updates sessions, formats, limits and metrics after a transaction was applied.
   * @param client - The client that sent the request.
   */
  private afterApply(transaction: Transaction, client: Client | undefined): void {
    const { change } = transaction;
    this.decidedMs = transaction.timeMs;
    this.parts.limits.onApplied(transaction);
    if (this.parts.base.insight.shouldSample) this.parts.base.insight.wrote(transaction);
    if (change.type === "multi") this.operationsInRun.add(change.operations.length);
    else if (change.type === "closeSession") this.operationsInRun.add(change.paths.length);
    if (change.type === "createSession") this.parts.handshakes.created(sessionIdOf(transaction), change.timeoutMs);
    else if (change.type === "closeSession") this.sessionClosed(sessionIdOf(transaction), client);
    else if (change.type === "format") this.parts.formats.changed();
    else if (isMove(transaction))
      this.parts.failover.moved(sessionIdOf(transaction), this.parts.base.tree.applied.index);
  }

  private sessionClosed(id: bigint, asker: Client | undefined): void {
    const session = this.parts.sessions.all.get(id);
    if (session !== undefined) this.parts.sessions.end(session, "session expired", asker);
  }

  /**
   * Logs the ephemerals of a session that ends. Must be called before the transaction is applied: the close of a
   * session with many ephemerals does not list them, so their paths come from the tree. Entries that are replayed after
   * a start were already audited.
   */
  private auditEnd(audit: Audit, transaction: Transaction): void {
    const { change } = transaction;
    if (change.type !== "closeSession" || !this.parts.role.serving) return;
    const id = sessionIdOf(transaction);
    const { ephemerals = [] } = this.parts.base.tree.sessions.get(id) ?? {};
    audit.sessionEnds(id, change.paths.length > 0 ? change.paths : ephemerals);
  }

  private recordSlow(
    { sessionHigh, sessionLow }: Client,
    opcode: number,
    latencyMs: number,
    { change }: Transaction,
  ): void {
    const path = "path" in change ? change.path : undefined;
    this.parts.base.insight.slow({
      atMs: this.parts.base.turn.nowMs,
      latencyMs,
      opcode,
      path,
      sessionHigh,
      sessionLow,
    });
  }
}
