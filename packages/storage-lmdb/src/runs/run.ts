/**
 * A sorted run: the scattered changes of one commit, in a file that never changes. The file has the values in the order
 * of their keys, each with its checksum as in the base, and then the index (`run-index.ts`), which stays in memory.
 */
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { type StateChange, StorageError } from "@rookery/storage";
import type { File, Files } from "../directory/files.ts";
import { CHECKSUM_BYTES } from "../space/commit-space.ts";
import { putWithChecksum } from "../state/checksums.ts";
import { Slices } from "../state/slices.ts";
import { type FilterBit, RunFilter } from "./run-filter.ts";
import { hashOf, indexBytesFor, KIND, RunIndex } from "./run-index.ts";

/** Values from this size on go to the base at once. They fill pages of their own, so a run would save no write. */
export const LARGE_BYTES = 16 * 1024;
/** One write. A flush of the log may have to wait behind it. */
const CHUNK_BYTES = 256 * 1024;

/** As the value of a change: the same commit makes the change in the base, and older runs must not hide it. */
export const IN_BASE = new Uint8Array();

/** The buffer of the last write, for the next one. */
let idleChunk: Buffer | undefined;

/** What the manifest records of a run's file. */
export interface RunHead {
  readonly id: number;
  readonly count: number;
  readonly valueBytes: number;
  readonly indexBytes: number;
  /** CRC-32 of the index. */
  readonly checksum: number;
}

export function runPath(directory: string, id: number): string {
  return join(directory, `${id}.run`);
}

/** Undefined for other files. */
export function runIdOf(name: string): number | undefined {
  return /^\d+\.run$/.test(name) ? Number.parseInt(name, 10) : undefined;
}

/** The sizes of the run that would hold these changes. */
export function sizesOf(changes: readonly StateChange[]): Record<"valueBytes" | "indexBytes" | "fileBytes", number> {
  let keyBytes = 0;
  let valueBytes = 0;
  for (const { key, value } of changes) {
    keyBytes += key.length;
    if (value !== undefined && value !== IN_BASE) valueBytes += value.length + CHECKSUM_BYTES;
  }
  const indexBytes = indexBytesFor(changes.length, keyBytes);
  return { valueBytes, indexBytes, fileBytes: valueBytes + indexBytes };
}

export class Run {
  readonly head: RunHead;
  readonly index: RunIndex;
  readonly path: string;
  /** How many rows the sweep has yet to pass. */
  unswept: number;
  /** When it was written or opened, by `performance.now()`. */
  readonly sinceMs = performance.now();
  /** Undefined until {@link addToFilter}. */
  filterBit: FilterBit | undefined;
  readonly #file: File;
  #users = 1;

  private constructor(path: string, file: File, head: RunHead, index: RunIndex) {
    this.path = path;
    this.head = head;
    this.index = index;
    this.unswept = head.count;
    this.#file = file;
  }

  /** Writes sorted changes. Resolves when the file and its name are durable. */
  static async write(files: Files, directory: string, id: number, changes: readonly StateChange[]): Promise<Run> {
    const path = runPath(directory, id);
    const { valueBytes, indexBytes } = sizesOf(changes);
    const index = new RunIndex(changes.length, new ArrayBuffer(indexBytes));
    const file = await files.open(path, "create");
    try {
      const chunk = idleChunk ?? Buffer.allocUnsafeSlow(CHUNK_BYTES);
      idleChunk = undefined;
      await writeRows(file, changes, index, chunk);
      idleChunk = chunk;
      // mutation: sync-run-name
      await files.syncFolder(directory);
    } catch (error) {
      await file.close();
      throw error;
    }
    const head = { id, count: changes.length, valueBytes, indexBytes, checksum: crc32(index.bytes) };
    return new Run(path, file, head, index);
  }

  /** @throws {@link StorageError} `CORRUPT` */
  static async open(files: Files, directory: string, head: RunHead): Promise<Run> {
    const path = runPath(directory, head.id);
    const file = await files.open(path, "existing").catch((error: NodeJS.ErrnoException) => {
      throw error.code === "ENOENT" ? new StorageError("CORRUPT", `the sorted run ${path} is missing`) : error;
    });
    try {
      const index = new RunIndex(head.count, new ArrayBuffer(head.indexBytes));
      const got = await file.read(index.bytes, head.valueBytes);
      // mutation: check-run-index
      if (got < head.indexBytes || crc32(index.bytes) !== head.checksum)
        throw new StorageError("CORRUPT", `${path} is corrupt: its index is not what was written`);
      return new Run(path, file, head, index);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Shares the filter of the run before it, if that has space. */
  addToFilter(before: Run | undefined): void {
    this.filterBit = RunFilter.add(this.index, before?.filterBit);
  }

  get fileBytes(): number {
    return this.head.valueBytes + this.head.indexBytes;
  }

  /** Fills `into` from an offset on. Where the file was cut, it gets bytes that no checksum matches. */
  readSync(into: Buffer, at: number): Buffer {
    const got = this.#file.readSync(into, at);
    return got < into.length ? into.fill(0xff, got) : into;
  }

  /** Like {@link readSync}, on the thread pool. */
  async read(into: Buffer, at: number): Promise<Buffer> {
    this.use();
    const got = await this.#file.read(into, at).finally(() => this.done());
    return got < into.length ? into.fill(0xff, got) : into;
  }

  /**
   * Keeps the file open until {@link done}, even if its name is removed. Whoever has opened the run is its first user.
   */
  use(): void {
    this.#users++;
  }

  /** Never rejects. */
  async done(): Promise<void> {
    if (--this.#users === 0) await this.#file.close().catch(() => {});
  }
}

/** The row of a key in the newest run that has it. `runs` has the oldest first. */
export function newestRowOf(
  runs: readonly Run[],
  table: number,
  key: Uint8Array,
): { run: Run; row: number } | undefined {
  const hash = hashOf(table, key);
  for (let last = runs.length - 1; last >= 0;) {
    const { filter, number } = (runs[last] as Run).filterBit as FilterBit;
    // The filter may also know runs that are newer than the list, or that the list has dropped.
    const first = last - number;
    let bits = filter.candidates(hash) & ((2 << number) - 1) & (-1 << Math.max(0, -first));
    while (bits !== 0) {
      const newest = 31 - Math.clz32(bits);
      const run = runs[first + newest] as Run;
      const row = run.index.find(hash, table, key);
      if (row >= 0) return { run, row };
      bits ^= 1 << newest;
    }
    // mutation: each-filter-is-asked
    last = first - 1;
  }
  return undefined;
}

async function writeRows(file: File, changes: readonly StateChange[], index: RunIndex, chunk: Buffer): Promise<void> {
  const slices = new Slices();
  let written = 0;
  let filled = 0;
  const flush = async (): Promise<void> => {
    await file.write(chunk.subarray(0, filled), written);
    written += filled;
    filled = 0;
  };
  for (let row = 0; row < changes.length; row++) {
    const { table, key, value } = changes[row] as StateChange;
    if (slices.isOver()) await slices.next();
    if (value === undefined || value === IN_BASE) {
      index.add(row, table, key, value === undefined ? KIND.deleted : KIND.inBase, 0);
      continue;
    }
    const length = value.length + CHECKSUM_BYTES;
    if (filled + length > chunk.length) await flush();
    index.add(row, table, key, KIND.value, length);
    putWithChecksum(chunk, filled, key, value);
    filled += length;
  }
  for (let copied = 0; copied < index.bytes.length; await flush()) {
    const length = index.bytes.copy(chunk, filled, copied);
    copied += length;
    filled += length;
  }
}
