/**
 * The runs that belong to a state, and the manifest that names them. The manifest is a row of the engine's own table,
 * so it changes in the same transaction as the base and the applied position.
 *
 * **Invariant**: a run's file is durable before the manifest names it, and is removed only after the manifest has
 * dropped it. Files that the manifest does not name are leftovers of a crash.
 */
import { type KeyRange, type StateChange, StorageError } from "@rookery/storage";
import { hasSpareDescriptors } from "@rookery/storage/internal";
import type { Files } from "../directory/files.ts";
import { withChecksum, withoutChecksum } from "../state/checksums.ts";
import { Gaps } from "./gaps.ts";
import { Merge } from "./merge.ts";
import type { RunUsage } from "./pacing.ts";
import { newestRowOf, Run, type RunHead, runIdOf, runPath } from "./run.ts";
import { KIND } from "./run-index.ts";

export const MANIFEST_KEY = Buffer.from("runs");
/** How much one prefetch reads of the runs at most. */
const PREFETCH = { rows: 1024, bytes: 256 * 1024 };
/** How long a run that could not be written counts as a present fault. A quiet state may never try another. */
const FAILING_MS = 60_000;

/** A row's place in the order of all tables. */
export interface Position {
  readonly table: number;
  readonly key: Uint8Array;
}

export const FIRST: Position = { table: 0, key: new Uint8Array() };

interface Manifest {
  /** Oldest first. */
  readonly runs: readonly (RunHead & { readonly unswept: number })[];
  /** Where the sweep continues. The key is in hex. */
  readonly table: number;
  readonly key: string;
}

/** For each run, where a read begins and ends. */
export type Reads = Map<Run, [number, number]>;

export const NO_RUNS: RunUsage = { count: 0, fileBytes: 0, indexBytes: 0, unsweptBytes: 0, unsweptRows: 0 };

export class RunSet {
  /** Oldest first. A change replaces the list. */
  list: readonly Run[] = [];
  /** The first row that the sweep has not passed in this round. */
  cursor = FIRST;
  /** Whether a manifest is stored. It precedes the first run, so that a start notices a lost manifest. */
  hasManifest = false;
  readonly gaps = new Gaps();
  readonly #files: Files;
  readonly #directory: string;
  readonly #onFailing: ((cause: Error) => void) | undefined;
  #nextId = 1;
  /** When the last run could not be written, by `performance.now()`. Undefined if it could. */
  #failedMs: number | undefined;
  /** The run of the commit in progress, which a failure may keep out of {@link list}. */
  #written: Run | undefined;

  /** @param onFailing - Called when a run cannot be written, unless the one before it could not be either. */
  constructor(files: Files, directory: string, onFailing?: (cause: Error) => void) {
    this.#onFailing = onFailing;
    this.#files = files;
    this.#directory = directory;
  }

  /**
   * Opens the runs of a stored manifest, and removes the others.
   * @throws {@link StorageError} `CORRUPT`
   */
  async load(stored: Buffer | undefined): Promise<void> {
    const ids = (await this.#files.list(this.#directory)).flatMap((name) => runIdOf(name) ?? []);
    if (stored === undefined && ids.length === 0) return;
    const text = stored && withoutChecksum(MANIFEST_KEY, stored);
    if (text === undefined)
      throw new StorageError("CORRUPT", `the list of sorted runs in ${this.#directory} is not what was written`);
    const { runs, table, key } = JSON.parse(Buffer.from(text).toString()) as Manifest;
    this.hasManifest = true;
    this.cursor = { table, key: Buffer.from(key, "hex") };
    this.#nextId = Math.max(0, ...ids) + 1;
    const opening = runs.map(async ({ unswept, ...head }) =>
      Object.assign(await Run.open(this.#files, this.#directory, head), { unswept }),
    );
    // `close` must find the runs that have opened, even if another has not.
    const results = await Promise.allSettled(opening);
    this.list = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
    await Promise.all(opening);
    for (const [at, run] of this.list.entries()) run.addToFilter(this.list[at - 1]);
    for (const id of ids) {
      if (!runs.some((run) => run.id === id)) await this.#remove(runPath(this.#directory, id));
    }
  }

  get isFailing(): boolean {
    return this.#failedMs !== undefined && performance.now() - this.#failedMs < FAILING_MS;
  }

  get usage(): RunUsage {
    const usage = { ...NO_RUNS, count: this.list.length };
    for (const { head, fileBytes, unswept } of this.list) {
      usage.fileBytes += fileBytes;
      usage.indexBytes += head.indexBytes;
      usage.unsweptBytes += Math.ceil((fileBytes * unswept) / head.count);
      usage.unsweptRows += unswept;
    }
    return usage;
  }

  /** Whether a run would hide a change that is made in the base. */
  hides({ table, key }: StateChange): boolean {
    const found = newestRowOf(this.list, table, key);
    return found !== undefined && found.run.index.kindOf(found.row) !== KIND.inBase;
  }

  /**
   * Writes a run that does not count until the manifest names it. Resolves to undefined if that fails, for whatever
   * reason: nothing depends on the file yet.
   * @param isEssential - Without this run, the commit is refused.
   */
  async write(changes: readonly StateChange[], isEssential: boolean): Promise<Run | undefined> {
    const id = this.#nextId++;
    // Each run keeps its file open, and the log must still be able to open its next segment.
    // mutation: runs-leave-descriptors
    const mayOpenFile = isEssential || hasSpareDescriptors();
    const result = mayOpenFile
      ? await Run.write(this.#files, this.#directory, id, changes).catch((error: Error) => error)
      : new Error("too few file descriptors are free");
    const run = result instanceof Run ? result : undefined;
    if (run === undefined && this.#failedMs === undefined) this.#onFailing?.(result as Error);
    this.#written = run;
    this.#failedMs = run === undefined ? performance.now() : undefined;
    if (run === undefined) await this.#remove(runPath(this.#directory, id));
    else run.addToFilter(this.list.at(-1));
    return run;
  }

  /** The manifest as it is stored. */
  manifestOf(runs: readonly Run[], { table, key }: Position = this.cursor): Buffer {
    const manifest: Manifest = {
      runs: runs.map(({ head, unswept }) => ({ ...head, unswept })),
      table,
      key: Buffer.from(key).toString("hex"),
    };
    return withChecksum(MANIFEST_KEY, Buffer.from(JSON.stringify(manifest)));
  }

  /**
   * Removes runs that the manifest has dropped. Open snapshots still read them. Never rejects.
   * @param isInPlace - If false, the files stay: the next start may find a copy of the state that still names them.
   */
  async discard(runs: readonly Run[], isInPlace: boolean): Promise<void> {
    for (const run of runs) {
      if (run === this.#written) this.#written = undefined;
      // mutation: runs-of-a-copy-stay
      if (isInPlace) await this.#remove(run.path);
      await run.done();
    }
  }

  /** The read that brings a key's value into the page cache. Undefined unless a run has that value. */
  readsForKey(table: number, key: Uint8Array): Reads | undefined {
    const found = newestRowOf(this.list, table, key);
    if (found === undefined) return undefined;
    const { run, row } = found;
    if (run.index.kindOf(row) !== KIND.value) return undefined;
    return new Map([[run, [run.index.valueAt(row), run.index.valueAt(row + 1)]]]);
  }

  /**
   * The reads that bring the first values of a range into the page cache, and the key at which those values end if more
   * follow.
   */
  readsFor(table: number, range: KeyRange): { reads: Reads; next: Uint8Array | undefined } {
    const reads: Reads = new Map();
    const merge = Merge.of(this.list, table, range);
    let rows = 0;
    let bytes = 0;
    for (let top = merge.top(); top !== undefined; merge.next(), top = merge.top()) {
      const { run, row } = top;
      if (rows++ === PREFETCH.rows || bytes >= PREFETCH.bytes) return { reads, next: run.index.keyOf(row) };
      const from = run.index.valueAt(row);
      const to = run.index.valueAt(row + 1);
      if (to > from) reads.set(run, [reads.get(run)?.[0] ?? from, to]);
      bytes += to - from;
    }
    return { reads, next: undefined };
  }

  async close(): Promise<void> {
    const open = new Set([...this.list, this.#written]);
    this.list = [];
    this.#written = undefined;
    for (const run of open) await run?.done();
  }

  /** If a file stays, the next start removes it. */
  async #remove(path: string): Promise<void> {
    await this.#files.remove(path).catch(() => {});
  }
}
