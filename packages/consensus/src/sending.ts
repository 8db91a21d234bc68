/**
 * How a leader synchronises its learners, by entries or by a snapshot (B3, §7). Only this file changes the `flow` of a
 * learner.
 */
import { type Context, positionOf } from "./context.ts";
import { matchPoint } from "./epoch-table.ts";
import { ENTRIES, type Progress, SNAPSHOT_WANTED } from "./progress.ts";
import type { AppendAck, Entry, Position } from "./types.ts";

const NO_ENTRIES: readonly Entry[] = [];
const NOTHING = { from: 0, to: 0, entries: NO_ENTRIES, bytes: 0 };

/** The part of the leader that replication uses. */
interface Lead {
  readonly epoch: number;
  readonly established: boolean;
}

export class Sending {
  private readonly context: Context;
  private readonly learners: ReadonlyMap<number, Progress>;
  private readonly lead: Lead;
  /** No entry and no snapshot is sent before this index is on the leader's own disk (§13.7). */
  waitsFor = 0;
  private logReadId = 0;
  private readonly logReads = new Map<number, { readonly sid: number; readonly from: number }>();
  private shared: { readonly from: number; readonly to: number; readonly entries: readonly Entry[]; bytes: number } =
    NOTHING;

  constructor(context: Context, learners: ReadonlyMap<number, Progress>, lead: Lead) {
    this.context = context;
    this.learners = learners;
    this.lead = lead;
  }

  /** Sends each learner what is due. */
  flush(): void {
    if (this.context.log.durable < this.waitsFor) return;
    for (const progress of this.learners.values()) this.pump(progress);
    this.scheduleSnapshots();
  }

  /**
   * Resumes sending after `point`, up to which the two logs are the same. `match` stays: only what is durable there
   * raises it.
   */
  continueFrom(progress: Progress, point: number | undefined): void {
    const isInLog = point !== undefined && point + 1 >= this.context.log.firstIndex;
    if (isInLog && progress.needsSnapshot) {
      this.freeSnapshot(progress);
      progress.flow = ENTRIES;
    } else if (!isInLog && !progress.needsSnapshot) progress.flow = SNAPSHOT_WANTED;
    progress.rewind(this.context.now, isInLog ? point : 0);
  }

  /** The learner has acknowledged more than before. It may need no snapshot any more. */
  onAdvanced(progress: Progress): void {
    const { flow, match } = progress;
    if (flow.state === "installing" && match >= flow.index) progress.flow = ENTRIES;
    if (progress.needsSnapshot && match + 1 >= this.context.log.firstIndex) this.continueFrom(progress, match);
  }

  /**
   * An append did not match the learner's log. Those after it will not match either, so only one rejection per
   * heartbeat is handled.
   */
  onRejected(progress: Progress, reject: NonNullable<AppendAck["reject"]>): void {
    const { context } = this;
    if (context.now < progress.rejectAt || progress.installing > 0) return;
    progress.rejectAt = context.now + context.config.timeouts.heartbeatMs;
    const { log } = context;
    // mutation: reject-is-no-ack
    this.continueFrom(progress, matchPoint(log.rows, log.last.index, reject.epochs, reject.last.index));
  }

  /**
   * The learner has joined again over the same connection. A snapshot that arrived while it followed nobody was
   * discarded.
   */
  onRejoined(progress: Progress): void {
    // mutation: rejoin-rewinds
    progress.rewind(this.context.now);
    // mutation: rejoin-resends-commit
    progress.sentCommit = 0;
    progress.sentDurable = 0;
    if (progress.installing > 0) progress.flow = ENTRIES;
  }

  onLinkDown(progress: Progress): void {
    if (progress.reading !== undefined) progress.flow = ENTRIES;
    this.freeSnapshot(progress);
  }

  /**
   * Sends a learner the entries that it lacks. The commit index travels with them, or alone if nothing else carries it
   * (§4.4).
   */
  private pump(progress: Progress): void {
    const { context } = this;
    const { log } = context;
    const { limits } = context.config;
    if (!progress.active || progress.needsSnapshot || context.paused.has(progress.sid)) return;
    if (progress.installing > 0) {
      if (context.now < progress.snapshotAt + context.config.timeouts.syncMs) return;
      progress.flow = ENTRIES;
    }
    // §9: only voters may hold entries that are not committed.
    // mutation: observers-get-committed
    const to = progress.voter ? log.last.index : context.commit;
    while (progress.next <= to && progress.hasCapacity(limits)) {
      if (progress.next < log.firstIndex) {
        progress.flow = SNAPSHOT_WANTED;
        return;
      }
      if (progress.next < log.tailFirst) {
        this.readLog(progress, Math.min(to, log.tailFirst - 1));
        return;
      }
      const { entries, bytes } = this.slice(progress.next, to);
      this.sendEntries(progress, entries, bytes);
    }
    if (progress.next > to && this.mayAdvanceCommit(progress)) this.sendEntries(progress, NO_ENTRIES, 0);
  }

  /** Whether the commit index or the leader's durable index would let the learner commit more. */
  private mayAdvanceCommit(progress: Progress): boolean {
    const { commit } = this.context;
    const durable = this.durableFor(progress);
    if (durable === undefined) return progress.sentCommit < commit;
    if (durable > Math.max(commit, progress.sentDurable)) return true;
    // The learner has committed by itself what was announced and is on its disk. If either disk is slow, it needs the
    // commit index.
    // mutation: commit-despite-slow-disk
    return Math.max(progress.sentCommit, Math.min(progress.sentDurable, progress.match)) < commit;
  }

  /** The durable index to announce to this learner, if it may commit locally (B4). */
  private durableFor({ commitsLocally, completesQuorum }: Progress): number | undefined {
    // mutation: announce-when-established
    if (!commitsLocally || !completesQuorum || !this.lead.established) return undefined;
    // mutation: announce-durable
    return this.context.log.durable;
  }

  private sendEntries(progress: Progress, entries: readonly Entry[], bytes: number): void {
    const { context } = this;
    const prev = context.log.positionAt(progress.next - 1);
    if (prev === undefined) {
      progress.flow = SNAPSHOT_WANTED;
      return;
    }
    const durable = this.durableFor(progress);
    context.send(progress.sid, {
      type: "append",
      epoch: this.lead.epoch,
      prev: positionOf(prev),
      entries,
      commit: context.commit,
      sentAt: context.now,
      durable,
    });
    progress.sentCommit = context.commit;
    progress.sentDurable = durable ?? 0;
    const last = entries.at(-1);
    if (last !== undefined) progress.sending(last.index, bytes, context.now);
  }

  /** Learners at the same position get the same array, so that it is encoded once. */
  private slice(from: number, to: number): { entries: readonly Entry[]; bytes: number } {
    if (this.shared.from === from && this.shared.to === to) return this.shared;
    const { limits } = this.context.config;
    const entries = this.context.log.slice(from, to, limits.appendEntries, limits.appendBytes);
    let bytes = 0;
    for (const { payload } of entries) bytes += payload.length + 32;
    this.shared = { from, to, entries, bytes };
    return this.shared;
  }

  private readLog(progress: Progress, to: number): void {
    if (progress.reading !== undefined || this.logReads.size >= this.context.config.limits.logReads) return;
    const id = ++this.logReadId;
    progress.flow = { state: "reading", id };
    this.logReads.set(id, { sid: progress.sid, from: progress.next });
    const { appendBytes } = this.context.config.limits;
    this.context.out.logReads.push({ id, from: progress.next, to, bytesMax: 4 * appendBytes });
  }

  logRead(id: number, entries: readonly Entry[] | undefined): void {
    const read = this.logReads.get(id);
    if (read === undefined) return;
    this.logReads.delete(id);
    const progress = this.learners.get(read.sid);
    if (progress === undefined || progress.reading !== id) return;
    progress.flow = ENTRIES;
    // The learner has reported meanwhile that it holds them.
    // mutation: outdated-log-read
    if (progress.next !== read.from) return;
    if (entries === undefined) {
      // The entries were deleted meanwhile, or cannot be read. A snapshot contains them.
      progress.flow = SNAPSHOT_WANTED;
      return;
    }
    if (!progress.active || entries.length === 0) return;
    const { limits } = this.context.config;
    let chunk: Entry[] = [];
    let bytes = 0;
    const send = () => {
      this.sendEntries(progress, chunk, bytes);
      chunk = [];
      bytes = 0;
    };
    for (const entry of entries) {
      if (
        chunk.length > 0 &&
        (bytes + entry.payload.length > limits.appendBytes || chunk.length >= limits.appendEntries)
      )
        send();
      chunk.push(entry);
      bytes += entry.payload.length + 32;
    }
    send();
  }

  /**
   * Probes a learner that has acknowledged nothing for a while with an empty append (B3).
   *
   * Usually what was sent is only delayed, and resending it would delay it further. If something was lost, the learner
   * rejects the append, and the rejection says where to resume.
   */
  probe(progress: Progress): void {
    if (progress.needsSnapshot || progress.installing > 0 || this.context.paused.has(progress.sid)) return;
    progress.movedAt = this.context.now;
    this.sendEntries(progress, NO_ENTRIES, 0);
  }

  private scheduleSnapshots(): void {
    const { context } = this;
    const { limits, timeouts } = context.config;
    const waiting: Progress[] = [];
    let slots = limits.snapshotSends;
    for (const progress of this.learners.values()) {
      if (progress.sendingSnapshot) slots--;
      else if (progress.needsSnapshot && progress.active && context.now >= progress.snapshotAt + timeouts.heartbeatMs)
        waiting.push(progress);
    }
    if (slots <= 0 || waiting.length === 0) return;
    // Voters go before observers. Within each kind, the sid decides.
    waiting.sort((a, b) => Number(b.voter) - Number(a.voter) || a.sid - b.sid);
    for (const progress of waiting.slice(0, slots)) {
      progress.flow = { state: "snapshotSending" };
      context.out.snapshots.push(progress.sid);
      context.trace("sends a snapshot", { peer: progress.sid });
    }
  }

  /** Cancels a snapshot in flight, and frees its slot. */
  freeSnapshot(progress: Progress): void {
    if (!progress.sendingSnapshot) return;
    progress.flow = SNAPSHOT_WANTED;
    this.context.out.snapshotsCancelled.push(progress.sid);
  }

  snapshotSent(to: number, { index }: Position): void {
    const progress = this.learners.get(to);
    if (progress === undefined || !progress.sendingSnapshot) return;
    progress.snapshotAt = this.context.now;
    progress.rewind(this.context.now, index);
    progress.flow = progress.match < index ? { state: "installing", index } : ENTRIES;
  }

  snapshotFailed(to: number): void {
    const progress = this.learners.get(to);
    if (progress === undefined) return;
    if (progress.sendingSnapshot) progress.flow = SNAPSHOT_WANTED;
    progress.snapshotAt = this.context.now;
  }
}
