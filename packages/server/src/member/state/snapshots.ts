/**
 * Snapshot transfer to a member that cannot catch up from the log (§7.5). The sender opens an immutable snapshot of its
 * store, and sends as many chunks as the receiver has granted credits. The receiver builds the replacement beside its
 * current state, and installs it when it is complete. After a broken connection, the transfer resumes after the last
 * row received, if the sender still has that snapshot.
 */
import type { Position, RoleState } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import {
  INSTALL_BYTES_MAX,
  type Installation,
  KEY_BYTES_MAX,
  type Pin,
  type StateChange,
  type StateSnapshot,
  StorageError,
} from "@rookery/storage";
import { MEMBERS_KEY, STATE_TABLES, TABLE } from "@rookery/tree";
import { DEFAULT_BOUNDS } from "../base/bounds.ts";
import type { MemberContext } from "../base/context.ts";
import type { Timer } from "../base/ports.ts";
import { readMembers } from "./boot.ts";
import type { Replication } from "./replication.ts";
import { Checksum, decodeRows, encodeRow } from "./snapshot-rows.ts";

/** The transport of snapshots: {@link Replication}, or `lost-state.ts` while a member has no state to start from. */
export type Carrier = Pick<Replication, "send" | "installing" | "install" | "snapshotFailed" | "snapshotSent"> & {
  readonly role: Pick<RoleState, "epoch" | "leader">;
  readonly core: Pick<Replication["core"], "epochs">;
};
type Ports = Pick<MemberContext, "engine" | "runtime" | "logger" | "fail"> & Partial<Pick<MemberContext, "bounds">>;

/** How many chunks may be in flight. A receiver may have to buffer all of them. */
const CREDITS = 8;
/** A chunk ends after so many milliseconds, since its rows may have to be read from a slow disk. */
const CHUNK_MS = 5;
/**
 * No further chunk is sent above so many bytes in flight: a znode, and so a chunk, may be as long as `jute.maxbuffer`.
 */
const FLIGHT_BYTES = 8 << 20;
/** The most snapshots that are held open, including those kept for a resume. Engines allow a few more. */
const KEPT_MAX = 4;
/** How long a snapshot is kept for a receiver that has gone away, in milliseconds. */
const KEPT_MS = 60_000;
/** The pause before a request is repeated after a broken connection, in milliseconds. */
const RETRY_MS = 200;
/** The pause between two offers of the same snapshot, in milliseconds. */
const REPEAT_MS = 1000;
/** How long a receiver may request nothing, in milliseconds, before its transfer is cancelled to free the slot. */
const STALLED_MS = 30_000;
/** After a snapshot did not fit on the disk, how long offers of that size are ignored, in milliseconds. */
const TOO_LARGE_MS = 300_000;
/** A key that sorts after the last key of every table, because no key is all ones. */
const END = Buffer.alloc(KEY_BYTES_MAX, 0xff);

type Offer = Extract<PeerMessage, { type: "snapshotOffer" }>;
type Chunk = Extract<PeerMessage, { type: "snapshotChunk" }>;
type Request = Extract<PeerMessage, { type: "snapshotRequest" }>;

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

interface IncomingTransfer {
  readonly from: number;
  readonly offer: Offer;
  readonly installation: Installation;
  cursor: { table: number; key: Uint8Array };
  checksum: Checksum;
  /** How many chunks are being written. */
  writing: number;
  done: boolean;
  over: boolean;
}

/** Stops a member that has discarded its state. Its owner must reopen the engine, and start a new member on it. */
class StateDiscarded extends Error {
  override readonly name = "StateDiscarded";

  constructor() {
    super(
      "the disk cannot hold the leader's state beside this server's outdated one, which is discarded; the server must start again",
    );
  }
}

export class Snapshots {
  private readonly sendings = new Map<number, OutgoingTransfer>();
  private readonly preparing = new Set<number>();
  private receiving: IncomingTransfer | undefined;
  private beginning = false;
  /** An offer whose transfer has not begun. */
  private newest: { readonly from: number; readonly offer: Offer } | undefined;
  /** Settles when the aborted replacement has been removed. The engine builds only one replacement at a time. */
  private aborting: Promise<void> = Promise.resolve();
  /** The last offer that did not fit on the disk, and the space that was free then. */
  private tooLarge: { readonly bytes: number; readonly freeBytes: number; readonly untilMs: number } | undefined;
  private retry: Timer | undefined;
  private stopped = false;

  /** @param commitNow - Resolves when the store holds all that is applied now. */
  constructor(
    private readonly base: Ports,
    private readonly replication: Carrier,
    private readonly commitNow: () => Promise<void>,
  ) {}

  // ── Sender ─────────────────────────────────────────────────────────────────────────────────────────────────

  sendTo(to: number): void {
    const kept = this.sendings.get(to);
    if (kept !== undefined) {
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
      this.preparing.size + [...this.sendings.values()].filter(({ wanted, finished }) => wanted && !finished).length
    );
  }

  /** Frees a slot for a new transfer. Cancelled transfers are closed first, then those that were sent completely. */
  private freeSpace(): void {
    const all = [...this.sendings.values()];
    // mutation: reuse-finished-transfer
    const spare = all.find(({ wanted }) => !wanted) ?? all.find(({ finished }) => finished);
    if (spare !== undefined && all.length >= KEPT_MAX) this.close(spare);
  }

  private offer(to: number): void {
    if (!this.preparing.delete(to) || this.stopped) return;
    const { engine, logger } = this.base;
    this.freeSpace();
    if (this.sendings.size >= KEPT_MAX) {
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
    this.sendings.set(to, sending);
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
    if (this.sendings.get(to) !== sending) return;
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
      if (this.sendings.get(sending.to) !== sending) return;
      if (sending.wanted && !sending.finished && sending.cursor === undefined)
        this.replication.send(sending.to, this.offerOf(sending.snapshot));
      this.repeatOffer(sending);
    });
  }

  private rearm(sending: OutgoingTransfer): void {
    const { runtime, logger } = this.base;
    sending.timer.stop();
    sending.timer = runtime.after(STALLED_MS, () => {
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
    const sending = this.sendings.get(to);
    if (sending === undefined || !sending.wanted) return;
    sending.wanted = false;
    sending.cursor = undefined;
    sending.timer.stop();
    sending.timer = this.base.runtime.after(KEPT_MS, () => this.close(sending));
  }

  private close(sending: OutgoingTransfer): void {
    if (this.sendings.get(sending.to) !== sending) return;
    this.sendings.delete(sending.to);
    sending.timer.stop();
    sending.snapshot.close();
    sending.pin.release();
  }

  private requested(from: number, { position, table, key, rows, checksum, credits }: Request): void {
    if (position.index === 0) {
      // The receiver has no state, or no disk space to follow the log, and accepts any snapshot.
      this.sendTo(from);
      return;
    }
    const sending = this.sendings.get(from);
    if (sending === undefined || !samePosition(sending.position, position) || !sending.wanted) {
      this.replication.send(from, { type: "snapshotGone", position });
      return;
    }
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
    while (sending.credits > 0 && sending.cursor !== undefined && sending.flightBytes < FLIGHT_BYTES) {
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
        if (this.sendings.get(sending.to) === sending && !sending.finished) this.sendChunks(sending);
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
      snapshot.scan(cursor.table, { from, to: END }, (key, value) => {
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

  // ── Receiver ───────────────────────────────────────────────────────────────────────────────────────────────

  onMessage(from: number, message: PeerMessage): void {
    switch (message.type) {
      case "snapshotOffer":
        this.offered(from, message);
        return;
      case "snapshotRequest":
        this.requested(from, message);
        return;
      case "snapshotCredit": {
        const sending = this.sendings.get(from);
        if (sending === undefined || !samePosition(sending.position, message.position)) return;
        if (!sending.wanted) return;
        sending.credits = Math.min(CREDITS, sending.credits + message.credits);
        for (const bytes of sending.flight.splice(0, message.credits)) sending.flightBytes -= bytes;
        this.rearm(sending);
        this.sendChunks(sending);
        return;
      }
      case "snapshotChunk":
        this.received(from, message);
        return;
      case "snapshotGone":
        if (this.receiving?.from !== from) return;
        // A message without a position says that only the connection is gone.
        if (message.position.index === 0) this.resumeLater();
        else if (samePosition(message.position, this.receiving.offer.position))
          this.abortReceiving("the sender has it no longer");
        return;
    }
  }

  private offered(from: number, offer: Offer): void {
    if (this.replication.role.leader !== from || this.stopped) return;
    const { receiving } = this;
    if (receiving !== undefined && receiving.from === from && samePosition(receiving.offer.position, offer.position)) {
      this.request();
      return;
    }
    if (receiving !== undefined) this.abortReceiving("another snapshot is offered");
    this.newest = { from, offer };
    if (!this.beginning) void this.begin();
  }

  /** Starts receiving the newest offer, once the previous replacement has been removed. */
  private async begin(): Promise<void> {
    this.beginning = true;
    try {
      for (let next = this.newest; next !== undefined && !this.stopped; next = this.newest) {
        this.newest = undefined;
        await this.aborting;
        const { from, offer } = next;
        // The offer is useless while a snapshot is being installed, or if the stored state is at least as new.
        if (this.replication.installing || offer.position.index <= this.base.engine.state.applied.index) continue;
        if (this.stopped || this.isTooLarge(offer)) continue;
        this.base.logger.info(
          { code: "SNAPSHOT_RECEIVING", peer: from, index: offer.position.index, bytes: offer.bytes },
          "receiving a snapshot",
        );
        const installation = await this.base.engine.install(offer.position);
        this.receiving = {
          from,
          offer,
          installation,
          cursor: { table: 0, key: NO_KEY },
          checksum: new Checksum(),
          writing: 0,
          done: false,
          over: false,
        };
        if (this.stopped || this.newest !== undefined) this.abortReceiving("another snapshot is offered");
        else this.request();
      }
    } catch (error) {
      this.base.fail(error as Error);
    } finally {
      this.beginning = false;
    }
  }

  private request(): void {
    const { receiving } = this;
    if (receiving === undefined || receiving.done) return;
    this.replication.send(receiving.from, {
      type: "snapshotRequest",
      position: receiving.offer.position,
      table: receiving.cursor.table,
      key: receiving.cursor.key,
      rows: receiving.checksum.rows,
      checksum: receiving.checksum.value,
      credits: Math.max(1, CREDITS - receiving.writing),
    });
  }

  private resumeLater(): void {
    if (this.retry !== undefined) return;
    this.retry = this.base.runtime.after(RETRY_MS, () => {
      this.retry = undefined;
      this.request();
    });
  }

  private received(from: number, chunk: Chunk): void {
    const { receiving } = this;
    if (receiving === undefined || receiving.from !== from || receiving.done) return;
    if (!samePosition(receiving.offer.position, chunk.position)) return;
    const rows = decodeRows(chunk.rows, STATE_TABLES.length);
    // These rows answer an earlier request, and rows before them are missing. The answer to the newer request is on its
    // way.
    if (rows !== undefined && chunk.count !== receiving.checksum.rows + rows.length) return;
    const before = { rows: receiving.checksum.rows, value: receiving.checksum.value };
    receiving.checksum.addAll(chunk.rows, rows?.length ?? 0);
    if (rows === undefined || receiving.checksum.value !== chunk.checksum) {
      this.base.logger.warn(
        { code: "SNAPSHOT_CHUNK_CORRUPT", peer: from, rows: before.rows },
        "received a corrupt snapshot chunk; requesting it again",
      );
      receiving.checksum = new Checksum(before.rows, before.value);
      this.resumeLater();
      return;
    }
    const last = rows.at(-1);
    if (last !== undefined) receiving.cursor = { table: last.table, key: Buffer.from(last.key) };
    receiving.done = chunk.done;
    receiving.writing++;
    this.put(receiving, rows).then(
      () => this.written(receiving),
      (error: Error) => {
        if (receiving.over) return;
        if (error instanceof StorageError && error.code === "FULL") {
          this.abortReceiving("no space");
          this.aborting = this.aborting
            .then(() => this.makeSpace(receiving.offer, error))
            .catch((error: Error) => this.base.fail(error));
        } else if (error instanceof StorageError && error.code === "UNUSABLE") this.abortReceiving(error.message);
        else this.base.fail(error);
      },
    );
  }

  /**
   * The disk cannot hold the offered state beside this member's own, which is too old to be of use. If it can hold it
   * alone, the member starts over without a state (`lost-state.ts`).
   */
  private async makeSpace({ bytes }: Offer, { message }: Error): Promise<void> {
    const { engine, logger, runtime } = this.base;
    if (this.stopped) return;
    // mutation: discard-state
    if (await engine.discardState?.(bytes)) throw new StateDiscarded();
    logger.error(
      { code: "SNAPSHOT_NO_DISK_SPACE", error: message },
      "no room on the disk for the leader's snapshot; free disk space",
    );
    const { freeBytes } = engine.sizes();
    if (freeBytes !== undefined) this.tooLarge = { bytes, freeBytes, untilMs: runtime.monotonicMs() + TOO_LARGE_MS };
  }

  /** Whether an offer would fail as the last one did. The sender need not send it all again to find out. */
  private isTooLarge({ bytes }: Offer): boolean {
    const { tooLarge } = this;
    if (tooLarge === undefined || this.base.runtime.monotonicMs() > tooLarge.untilMs) return false;
    const { freeBytes = 0 } = this.base.engine.sizes();
    return freeBytes - bytes <= tooLarge.freeBytes - tooLarge.bytes;
  }

  /** Writes rows in batches of the size that the engine accepts, whatever the size of the sender's chunks. */
  private async put({ installation }: IncomingTransfer, rows: readonly StateChange[]): Promise<void> {
    let batch: StateChange[] = [];
    let bytes = 0;
    let last: Promise<void> | undefined;
    const flush = async () => {
      const before = last;
      last = installation.put(batch);
      // If the put before it fails, nobody awaits this one.
      last.catch(() => {});
      batch = [];
      bytes = 0;
      await before;
    };
    for (const row of rows) {
      const size = row.key.length + (row.value?.length ?? 0);
      if (batch.length > 0 && bytes + size > INSTALL_BYTES_MAX) await flush();
      batch.push(row);
      bytes += size;
    }
    await flush();
    await last;
  }

  private written(receiving: IncomingTransfer): void {
    receiving.writing--;
    if (receiving.over) return;
    const { from, offer, installation } = receiving;
    if (!receiving.done) {
      this.replication.send(from, { type: "snapshotCredit", position: offer.position, credits: 1 });
      return;
    }
    if (receiving.writing > 0) return;
    this.receiving = undefined;
    receiving.over = true;
    const members = offer.members && readMembers(offer.members);
    if (this.replication.install(from, installation, offer.position, offer.epochs, members)) return;
    this.base.logger.info(
      { code: "SNAPSHOT_OBSOLETE", peer: from, index: offer.position.index },
      "discarding an obsolete snapshot",
    );
    this.abort(installation);
  }

  private abort(installation: Installation): void {
    this.aborting = installation.abort().catch((error: Error) => this.base.fail(error));
  }

  private abortReceiving(why: string): void {
    const { receiving } = this;
    if (receiving === undefined) return;
    this.receiving = undefined;
    receiving.over = true;
    this.retry?.stop();
    this.retry = undefined;
    this.base.logger.info(
      { code: "SNAPSHOT_ABORTED", peer: receiving.from, index: receiving.offer.position.index, why },
      "aborted a snapshot transfer",
    );
    this.abort(receiving.installation);
  }

  // ── Circumstances ──────────────────────────────────────────────────────────────────────────────────────────

  /**
   * @param serves - True if this member has just begun to serve clients. Its state is then in sync, by whatever means.
   */
  onRole({ role }: RoleState, serves: boolean): void {
    if (role !== "leading") {
      for (const sending of [...this.sendings.values()]) this.close(sending);
      this.preparing.clear();
    }
    if (serves) this.abortReceiving("it is not needed any more");
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.preparing.clear();
    this.newest = undefined;
    for (const sending of [...this.sendings.values()]) this.close(sending);
    this.abortReceiving("this server stops");
    await this.aborting;
  }
}

const NO_TIMER: Timer = { stop: () => {} };
const ZERO = Buffer.alloc(1);
const NO_KEY = Buffer.alloc(0);

function samePosition(a: Position, b: Position): boolean {
  return a.index === b.index && a.chain === b.chain && a.epoch === b.epoch && a.counter === b.counter;
}
