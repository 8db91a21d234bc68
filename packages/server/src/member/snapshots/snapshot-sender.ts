/**
 * Opens an immutable snapshot of the store for a member, and sends as many chunks as that member has granted credits.
 */
import type { Position } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Pin, StateSnapshot } from "@rookery/storage";
import { KEY_BYTES_MAX } from "@rookery/storage/internal";
import { STATE_TABLES } from "@rookery/tree";
import { MEMBERS_KEY, TABLE } from "@rookery/tree/internal";
import type { Timer } from "../../runtime-interfaces.ts";
import { DEFAULT_BOUNDS } from "../scheduling/bounds.ts";
import { Checksum, encodeRow } from "./snapshot-rows.ts";
import {
  CREDITS,
  type LogHolds,
  type Offer,
  type Ports,
  type SnapshotTransport,
  samePosition,
} from "./snapshot-transfer.ts";

/** A chunk ends after so many milliseconds, since its rows may have to be read from a slow disk. */
const CHUNK_MS = 5;
/**
 * No further chunk is sent above so many bytes in flight: a znode, and so a chunk, may be as long as `jute.maxbuffer`.
 */
const IN_FLIGHT_BYTES_MAX = 8 << 20;
/** The most snapshots that are held open, including those kept for a resume. Engines allow a few more. */
const KEPT_MAX = 4;
/** How long a snapshot is kept for a receiver that has gone away, in milliseconds. */
const KEPT_MS = 60_000;
/** The pause between two offers of the same snapshot, in milliseconds. */
const REPEAT_MS = 1000;
/** A key that sorts after the last key of every table, because no key is all ones. */
const END = Buffer.alloc(KEY_BYTES_MAX, 0xff);
const NO_TIMER: Timer = { stop: () => {} };
const ZERO = Buffer.alloc(1);
const NO_KEY = Buffer.alloc(0);

type Request = Extract<PeerMessage, { type: "snapshotRequest" }>;
type Credit = Extract<PeerMessage, { type: "snapshotCredit" }>;

interface OutgoingTransfer {
  readonly to: number;
  readonly position: Position;
  readonly snapshot: StateSnapshot;
  readonly pin: Pin;
  /** Where the next chunk begins; undefined until the receiver has requested rows. */
  cursor: { table: number; key: Uint8Array } | undefined;
  checksum: Checksum;
  credits: number;
  /** The lengths of the chunks in flight, and their sum. */
  readonly flight: number[];
  flightBytes: number;
  /**
   * Ends the transfer. While the snapshot is wanted, this happens when the receiver stalls. Otherwise it happens when
   * the receiver does not come back.
   */
  timer: Timer;
  /** Consensus waits for the end of the transfer. */
  wanted: boolean;
  /**
   * All rows have been sent. The snapshot is kept only in case that the connection broke while the last chunks were on
   * their way.
   */
  finished: boolean;
  awaitsReadAhead: boolean;
}

export class SnapshotSender {
  private readonly transfers = new Map<number, OutgoingTransfer>();
  private readonly preparing = new Set<number>();
  private stopped = false;

  /** @param commitNow - Resolves when the store holds all that is applied now. */
  constructor(
    private readonly base: Ports,
    private readonly replication: SnapshotTransport,
    private readonly commitNow: () => Promise<void>,
    private readonly holds: LogHolds | undefined,
  ) {}

  sendTo(to: number): void {
    const kept = this.transfers.get(to);
    // A receiver ignores a snapshot that it has overtaken.
    // mutation: overtaken-snapshot-is-dropped
    const isOvertaken =
      kept !== undefined && kept.position.index <= (this.replication.core.learners.get(to)?.match ?? 0);
    if (isOvertaken) this.close(kept);
    else if (kept !== undefined) {
      kept.wanted = true;
      kept.finished = false;
      this.rearm(kept);
      this.replication.send(to, this.offerOf(kept.snapshot));
      return;
    }
    if (this.preparing.has(to)) return;
    this.preparing.add(to);
    this.commitNow().then(
      () => this.offer(to),
      (error: Error) => this.base.fail(error),
    );
  }

  /** How many snapshots are being prepared or sent. */
  get inFlight(): number {
    return (
      this.preparing.size + [...this.transfers.values()].filter(({ wanted, finished }) => wanted && !finished).length
    );
  }

  /** Frees a slot for a new transfer. Cancelled transfers are closed first, then those that were sent completely. */
  private freeSpace(): void {
    const all = [...this.transfers.values()];
    // mutation: reuse-finished-transfer
    const spare = all.find(({ wanted }) => !wanted) ?? all.find(({ finished }) => finished);
    if (spare !== undefined && all.length >= KEPT_MAX) this.close(spare);
  }

  private offer(to: number): void {
    if (!this.preparing.delete(to) || this.stopped) return;
    const { engine, logger } = this.base;
    this.freeSpace();
    if (this.transfers.size >= KEPT_MAX) {
      this.replication.snapshotFailed(to);
      return;
    }
    const expiry = { onExpired: () => this.expired(sending) };
    const snapshot = engine.state.snapshot(expiry);
    const { applied: position } = snapshot;
    const sending: OutgoingTransfer = {
      to,
      position,
      snapshot,
      pin: engine.log.pin(position.index, expiry),
      cursor: undefined,
      checksum: new Checksum(),
      credits: 0,
      flight: [],
      flightBytes: 0,
      timer: NO_TIMER,
      wanted: true,
      finished: false,
      awaitsReadAhead: false,
    };
    this.transfers.set(to, sending);
    this.rearm(sending);
    this.repeatOffer(sending);
    const offer = this.offerOf(snapshot);
    logger.info(
      { code: "SNAPSHOT_SENDING", peer: to, index: position.index, bytes: offer.bytes },
      "sending a snapshot",
    );
    this.replication.send(to, offer);
  }

  /** The engine needs the disk space that this transfer holds. Consensus begins another one. */
  private expired(sending: OutgoingTransfer): void {
    const { to, position, wanted, finished } = sending;
    if (this.transfers.get(to) !== sending) return;
    this.close(sending);
    if (!wanted || finished) return;
    this.base.logger.warn(
      { code: "SNAPSHOT_RESTARTED", peer: to, index: position.index },
      "a snapshot transfer holds too much disk space; restarting it",
    );
    this.replication.send(to, { type: "snapshotGone", position });
    this.replication.snapshotFailed(to);
  }

  private offerOf(snapshot: StateSnapshot): Offer {
    const { engine } = this.base;
    const { applied: position } = snapshot;
    const { stateBytes, stateUsedBytes } = engine.sizes();
    const members = snapshot.get(TABLE.meta, MEMBERS_KEY);
    return {
      type: "snapshotOffer",
      epoch: this.replication.role.epoch,
      position,
      epochs: this.replication.core.epochs.filter(({ startIndex }) => startIndex <= position.index),
      bytes: stateUsedBytes ?? stateBytes,
      ...(members && { members: Uint8Array.from(members) }),
    };
  }

  /** Repeats an offer until it is answered, because an offer may be lost or come too early for its receiver. */
  private repeatOffer(sending: OutgoingTransfer): void {
    this.base.runtime.after(REPEAT_MS, () => {
      if (this.transfers.get(sending.to) !== sending) return;
      if (sending.wanted && !sending.finished && sending.cursor === undefined)
        this.replication.send(sending.to, this.offerOf(sending.snapshot));
      this.repeatOffer(sending);
    });
  }

  private rearm(sending: OutgoingTransfer): void {
    const { runtime, logger, bounds = DEFAULT_BOUNDS } = this.base;
    sending.timer.stop();
    sending.timer = runtime.after(bounds.snapshotStalledMs, () => {
      logger.warn(
        { code: "SNAPSHOT_STALLED", peer: sending.to, index: sending.position.index },
        "a snapshot transfer has stalled at the receiver",
      );
      this.close(sending);
      this.replication.snapshotFailed(sending.to);
    });
  }

  /** Cancels a transfer, but keeps its snapshot for a while, since the receiver may resume it. */
  cancel(to: number): void {
    this.preparing.delete(to);
    const sending = this.transfers.get(to);
    if (sending === undefined || !sending.wanted) return;
    sending.wanted = false;
    sending.cursor = undefined;
    sending.timer.stop();
    sending.timer = this.base.runtime.after(KEPT_MS, () => this.close(sending));
  }

  private close(sending: OutgoingTransfer): void {
    if (this.transfers.get(sending.to) !== sending) return;
    this.transfers.delete(sending.to);
    sending.timer.stop();
    sending.snapshot.close();
    sending.pin.release();
  }

  /** Ends all transfers. */
  closeAll(): void {
    for (const sending of Array.from(this.transfers.values())) this.close(sending);
    this.preparing.clear();
    this.holds?.releaseAll();
  }

  stop(): void {
    this.stopped = true;
    this.closeAll();
  }

  credited(from: number, message: Credit): void {
    const sending = this.transfers.get(from);
    if (sending === undefined || !samePosition(sending.position, message.position)) return;
    // Credits for the last chunks arrive after the end, when there is nothing left that could stall.
    // mutation: finished-transfer-cannot-stall
    if (!sending.wanted || sending.finished) return;
    sending.credits = Math.min(CREDITS, sending.credits + message.credits);
    for (const bytes of sending.flight.splice(0, message.credits)) sending.flightBytes -= bytes;
    this.rearm(sending);
    this.sendChunks(sending);
  }

  requested(from: number, { position, table, key, rows, checksum, credits }: Request): void {
    if (position.index === 0) {
      // The receiver has no state, or no disk space to follow the log, and accepts any snapshot.
      this.sendTo(from);
      return;
    }
    const sending = this.transfers.get(from);
    if (sending === undefined || !samePosition(sending.position, position) || !sending.wanted) {
      this.replication.send(from, { type: "snapshotGone", position });
      return;
    }
    this.holds?.release(from);
    sending.finished = false;
    sending.cursor = { table, key: Buffer.from(key) };
    sending.checksum = new Checksum(rows, checksum);
    sending.credits = Math.min(credits, CREDITS);
    sending.flight.length = 0;
    sending.flightBytes = 0;
    this.rearm(sending);
    this.sendChunks(sending);
  }

  /** Sends chunks while the receiver has credits. */
  private sendChunks(sending: OutgoingTransfer): void {
    while (sending.credits > 0 && sending.cursor !== undefined && sending.flightBytes < IN_FLIGHT_BYTES_MAX) {
      if (sending.awaitsReadAhead) return;
      sending.credits--;
      const beganMs = this.base.runtime.monotonicMs();
      const { rows, done } = this.nextChunk(sending);
      sending.flight.push(rows.length);
      sending.flightBytes += rows.length;
      const { rows: count, value: checksum } = sending.checksum;
      const { position, to } = sending;
      this.replication.send(to, { type: "snapshotChunk", position, rows, count, checksum, done });
      // mutation: transfers-await-read-ahead
      if (!done && this.base.runtime.monotonicMs() - beganMs > CHUNK_MS) this.awaitReadAhead(sending);
      if (!done) continue;
      this.base.logger.info({ code: "SNAPSHOT_SENT", peer: to, index: position.index, rows: count }, "sent a snapshot");
      sending.finished = true;
      sending.timer.stop();
      sending.timer = this.base.runtime.after(KEPT_MS, () => this.close(sending));
      // mutation: hold-log-after-snapshot
      this.holds?.hold(to, position.index);
      this.replication.snapshotSent(to, position);
      return;
    }
  }

  /** A chunk has waited for the disk. Further page faults would only take its IOPS from the engine's long reads. */
  private awaitReadAhead(sending: OutgoingTransfer): void {
    sending.awaitsReadAhead = true;
    void Promise.resolve(sending.snapshot.readAhead?.())
      .then(() => {
        sending.awaitsReadAhead = false;
        if (this.transfers.get(sending.to) === sending && !sending.finished) this.sendChunks(sending);
      })
      .catch((error: Error) => this.base.fail(error));
  }

  private nextChunk(sending: OutgoingTransfer): { readonly rows: Buffer; readonly done: boolean } {
    const { snapshot, checksum } = sending;
    const cursor = sending.cursor as { table: number; key: Uint8Array };
    const parts: Buffer[] = [];
    let bytes = 0;
    const { runtime } = this.base;
    const { snapshotChunkBytes } = this.base.bounds ?? DEFAULT_BOUNDS;
    const untilMs = runtime.monotonicMs() + CHUNK_MS;
    while (cursor.table < STATE_TABLES.length) {
      let full = false;
      const from = cursor.key.length === 0 ? cursor.key : Buffer.concat([cursor.key, ZERO]);
      // Among many deleted rows a chunk may stay empty. It still shows the receiver that the transfer is alive.
      const onSkipped = (key: Uint8Array): boolean => {
        full = runtime.monotonicMs() > untilMs;
        if (full) cursor.key = Buffer.from(key);
        return !full;
      };
      snapshot.scan(cursor.table, { from, to: END, onSkipped }, (key, value) => {
        // A row that is larger than a chunk gets a chunk of its own.
        full = bytes > 0 && (bytes + key.length + value.length > snapshotChunkBytes || runtime.monotonicMs() > untilMs);
        if (full) return false;
        const row = encodeRow(cursor.table, key, value);
        parts.push(row);
        bytes += row.length;
        cursor.key = Buffer.from(key);
        checksum.add(row);
        return true;
      });
      if (full) break;
      cursor.table++;
      cursor.key = NO_KEY;
    }
    const done = cursor.table >= STATE_TABLES.length;
    if (done) sending.cursor = undefined;
    return { rows: Buffer.concat(parts, bytes), done };
  }
}
