/**
 * Snapshots that a peer reads at its own speed: backups, and transfers to other members. While one is open, LMDB reuses
 * no page that later commits free, so each small write grows the file by a page.
 *
 * **Invariant**: such a reader never takes the reserve. Once it has grown the file by the size of the state, it moves
 * to a private copy, which does not grow. If there is no space for that, it expires when it holds as much as the
 * headroom that is left.
 */
import { type Expiry, type KeyRange, type LogPosition, type MediumSnapshot, StorageError } from "@rookery/storage";
import { readerDirectory } from "../directory/state-directories.ts";
import { LmdbState } from "../state/state.ts";
import { type CopyOptions, StateCopy } from "../state/state-copy.ts";
import type { Pages } from "../state/tables.ts";
import { type Limits, stepOf } from "./budget.ts";

type Options = CopyOptions & Limits;

export class Readers {
  readonly #state: () => LmdbState;
  readonly #options: Options;
  readonly #open = new Set<Reader>();
  /** Settles when a private copy has been removed again. */
  readonly #copies = new Set<Promise<void>>();
  #copyCount = 0;

  constructor(state: () => LmdbState, options: Options) {
    this.#state = state;
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#open.size === 0;
  }

  /** Whether a private copy is being written. */
  get isCopying(): boolean {
    return [...this.#open].some(({ isMoving, pinned }) => isMoving && pinned !== undefined);
  }

  open(expiry: Expiry): MediumSnapshot {
    const state = this.#state();
    const reader = new Reader(state, expiry, () => this.#open.delete(reader));
    // An older reader may pin the pages that are free now.
    const isAlone = ![...this.#open].some(({ pinned }) => pinned === state);
    if (isAlone && !this.#options.stateOptions.copiesOnWrite) reader.harmlessBytes = reader.pagesAtStart.freeBytes;
    this.#open.add(reader);
    return reader;
  }

  /** A commit is about to write at most `bytes` of pages. */
  beforeCommit(bytes: number): void {
    for (const reader of this.#open) reader.harmlessBytes -= bytes;
  }

  /**
   * Holds each reader to its budget.
   * @param headroomBytes - The disk space above the reserve, after the commit that is about to begin.
   */
  enforce(headroomBytes: number): void {
    const state = this.#state();
    const step = stepOf(this.#options);
    for (const reader of this.#open) {
      if (reader.pinned !== state) {
        // The reader uses a private copy, or a state that has been replaced.
        if (headroomBytes < 0) reader.expire();
        continue;
      }
      const { usedBytes, freeBytes } = reader.pagesAtStart;
      const { pages } = state;
      const heldBytes = Math.max(0, pages.freeBytes - freeBytes - Math.max(0, usedBytes - pages.usedBytes));
      // The reader also pins what the last commits before it have freed, and only the file's growth shows that.
      // mutation: growth-is-not-harmless
      if (reader.harmlessBytes > -step && heldBytes < step) continue;
      // A copy must begin while it still fits, with space for what commits write meanwhile.
      const spareBytes = headroomBytes - usedBytes - Math.max(step, usedBytes / 4);
      const isDue = heldBytes > Math.min(Math.max(usedBytes, 4 * step), spareBytes / 2);
      if (spareBytes > 0 && isDue && !reader.hasMoved) this.#move(reader);
      // mutation: readers-expire
      if (headroomBytes < (reader.isMoving ? 0 : heldBytes)) reader.expire();
    }
  }

  expireAll(): void {
    for (const reader of this.#open) reader.expire();
  }

  async close(): Promise<void> {
    for (const reader of this.#open) reader.close();
    await Promise.all(this.#copies);
  }

  #move(reader: Reader): void {
    const done = this.#serveFromCopy(reader).finally(() => this.#copies.delete(done));
    this.#copies.add(done);
  }

  /** Resolves when the copy is gone again. If it cannot be made, the reader continues with its snapshot. */
  async #serveFromCopy(reader: Reader): Promise<void> {
    const { directory, stateOptions, logger } = this.#options;
    const copy = new StateCopy(readerDirectory(directory, this.#copyCount++), this.#options);
    reader.hasMoved = true;
    reader.isMoving = true;
    try {
      while (await copy.step(reader));
      await copy.finish(reader.applied);
      // A corrupt record of the copy fails its reader, and does not mark the state as corrupt.
      const state = new LmdbState({ ...stateOptions, path: copy.path, onCorruption: () => {} });
      reader.moveTo(state.snapshot());
      await state.retire();
    } catch (error) {
      if (reader.pinned !== undefined)
        logger?.info(
          { code: "READER_COPY_FAILED", reason: (error as Error).message },
          "cannot copy the state for a slow reader; it keeps its snapshot open",
        );
    }
    reader.isMoving = false;
    await copy.remove();
  }
}

class Reader implements MediumSnapshot {
  readonly applied: LogPosition;
  readonly pagesAtStart: Pages;
  /** The state whose pages it holds. Undefined once it has a copy, or has ended. */
  pinned: LmdbState | undefined;
  /** How many bytes commits may still write into pages that were free before it began. */
  harmlessBytes = 0;
  isMoving = false;
  /** A move is tried once. */
  hasMoved = false;
  readonly #expiry: Expiry;
  readonly #onEnd: () => void;
  #source: MediumSnapshot | undefined;

  constructor(state: LmdbState, expiry: Expiry, onEnd: () => void) {
    this.#source = state.snapshot();
    this.applied = this.#source.applied;
    this.pagesAtStart = state.pages;
    this.pinned = state;
    this.#expiry = expiry;
    this.#onEnd = onEnd;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#rows.get(table, key);
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Parameters<MediumSnapshot["scan"]>[3]): void {
    this.#rows.scan(table, range, values, visit);
  }

  async readAhead(): Promise<void> {
    await this.#source?.readAhead?.();
  }

  /** Goes on with a snapshot of the same rows. */
  moveTo(source: MediumSnapshot): void {
    (this.#source ?? source).close();
    this.#source &&= source;
    this.pinned = undefined;
  }

  expire(): void {
    this.close();
    this.#expiry.onExpired();
  }

  close(): void {
    this.#source?.close();
    this.#source = undefined;
    this.pinned = undefined;
    this.#onEnd();
  }

  get #rows(): MediumSnapshot {
    if (this.#source !== undefined) return this.#source;
    throw new StorageError(
      "FULL",
      "the snapshot was read so slowly that writes needed the disk space it held. Read it faster, or give the server a larger disk.",
    );
  }
}
