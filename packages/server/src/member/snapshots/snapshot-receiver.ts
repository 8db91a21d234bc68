/**
 * Builds the replacement of the state from a leader's chunks, beside the current state, and installs it when it is
 * complete.
 */

import type { Position } from "@rookery/consensus";
import { readMembers } from "@rookery/consensus/internal";
import type { PeerMessage } from "@rookery/protocol/peer";
import { type Installation, type StateChange, StorageError } from "@rookery/storage";
import { INSTALL_BYTES_MAX } from "@rookery/storage/internal";
import { STATE_TABLES } from "@rookery/tree";
import type { SnapshotProgress } from "../../ensemble/catch-up-diagnosis.ts";
import type { Timer } from "../../runtime-interfaces.ts";
import { Checksum, decodeRows } from "./snapshot-rows.ts";
import { CREDITS, type Offer, type Ports, type SnapshotTransport, samePosition } from "./snapshot-transfer.ts";

/** The pause before a request is repeated after a broken connection, in milliseconds. */
const RETRY_MS = 200;
/** After a snapshot did not fit on the disk, how long offers of that size are ignored, in milliseconds. */
const TOO_LARGE_MS = 300_000;
const NO_KEY = Buffer.alloc(0);

type Chunk = Extract<PeerMessage, { type: "snapshotChunk" }>;

interface IncomingTransfer {
  readonly from: number;
  readonly offer: Offer;
  readonly installation: Installation;
  cursor: { table: number; key: Uint8Array };
  checksum: Checksum;
  receivedBytes: number;
  /** How many chunks are being written. */
  writing: number;
  done: boolean;
  isEnded: boolean;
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

export class SnapshotReceiver {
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

  constructor(
    private readonly base: Ports,
    private readonly replication: SnapshotTransport,
  ) {}

  /** Undefined if no snapshot is on its way, or waits for disk space. */
  get progress(): SnapshotProgress | undefined {
    const { receiving, tooLarge } = this;
    if (this.replication.installing) return { stage: "installing" };
    if (receiving !== undefined)
      return { stage: "receiving", receivedBytes: receiving.receivedBytes, bytes: receiving.offer.bytes };
    return tooLarge !== undefined && this.isTooLarge(tooLarge)
      ? { stage: "tooLarge", bytes: tooLarge.bytes }
      : undefined;
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.newest = undefined;
    this.abortReceiving("this server stops");
    await this.aborting;
  }

  gone(from: number, position: Position): void {
    if (this.receiving?.from !== from) return;
    // A message without a position says that only the connection is gone.
    if (position.index === 0) this.resumeLater();
    else if (samePosition(position, this.receiving.offer.position)) this.abortReceiving("the sender has it no longer");
  }

  offered(from: number, offer: Offer): void {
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
        this.tooLarge = undefined;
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
          receivedBytes: 0,
          writing: 0,
          done: false,
          isEnded: false,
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

  received(from: number, chunk: Chunk): void {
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
    receiving.receivedBytes += chunk.rows.length;
    receiving.writing++;
    this.put(receiving, rows).then(
      () => this.written(receiving),
      (error: Error) => {
        if (receiving.isEnded) return;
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
   * alone, the member starts over without a state (`corrupt-state-recovery.ts`).
   */
  private async makeSpace({ bytes }: Offer, { message }: Error): Promise<void> {
    const { engine, logger, runtime } = this.base;
    if (this.stopped) return;
    // mutation: discard-state
    if (await engine.discardState?.(bytes)) throw new StateDiscarded();
    logger.error(
      { code: "SNAPSHOT_NO_DISK_SPACE", error: message },
      engine.lostFile === undefined
        ? "no disk space for the leader's snapshot; free disk space"
        : "cannot install the leader's snapshot after STATE_FILE_LOST; replace this server's data",
    );
    const { freeBytes } = engine.sizes();
    if (freeBytes !== undefined) this.tooLarge = { bytes, freeBytes, untilMs: runtime.monotonicMs() + TOO_LARGE_MS };
  }

  /** Whether an offer would fail as the last one did. The sender need not send it all again to find out. */
  private isTooLarge({ bytes }: Pick<Offer, "bytes">): boolean {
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
    if (receiving.isEnded) return;
    const { from, offer, installation } = receiving;
    if (!receiving.done) {
      this.replication.send(from, { type: "snapshotCredit", position: offer.position, credits: 1 });
      return;
    }
    if (receiving.writing > 0) return;
    this.receiving = undefined;
    receiving.isEnded = true;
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

  abortReceiving(why: string): void {
    const { receiving } = this;
    if (receiving === undefined) return;
    this.receiving = undefined;
    receiving.isEnded = true;
    this.retry?.stop();
    this.retry = undefined;
    this.base.logger.info(
      { code: "SNAPSHOT_ABORTED", peer: receiving.from, index: receiving.offer.position.index, why },
      "aborted a snapshot transfer",
    );
    this.abort(receiving.installation);
  }
}
