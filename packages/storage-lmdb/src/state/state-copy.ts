/**
 * Copies a state into a new file without free pages, a few milliseconds at a time.
 *
 * The copy of a live state repeats each write in the way that the source has made it: a run as a run, and changes in
 * place as changes in place. Otherwise each scattered change would read and rewrite a leaf of the copy. Runs from
 * before the copy began are not repeated, since its steps read through them.
 */
import type { LogPosition, MediumReader, MediumSnapshot, StateChange } from "@rookery/storage";
import { hasSpareDescriptors } from "@rookery/storage/internal";
import type { Files } from "../directory/files.ts";
import type { Logger } from "../logger.ts";
import { Run } from "../runs/run.ts";
import type { RunSet } from "../runs/run-set.ts";
import { storedChange } from "./checksums.ts";
import type { Placed } from "./committer.ts";
import type { StoredChange } from "./environment.ts";
import type { StateOptions } from "./state.ts";
import { StateDraft } from "./state-draft.ts";
import { END, LEAST } from "./tables.ts";

/** Limits for one step. Rows that are not in the page cache take their time, so the clock counts, too. */
const STEP = { rows: 1000, bytes: 256 * 1024, ms: 4 };
/**
 * The copy is flushed after this many bytes. One large flush at its end would hold up the log, and commits wait for it.
 */
const FLUSH_BYTES = 4 * 1024 * 1024;

export interface CopyOptions<Options = Omit<StateOptions, "path">> {
  readonly directory: string;
  readonly files: Files;
  readonly stateOptions: Options;
  readonly logger: Logger | undefined;
  /** The size of the pages of a new copy. */
  nextPageBytes(): number;
  /** Whether a copy may take `bytes` more now. */
  hasSpaceFor(bytes: number): Promise<boolean>;
}

type TableNames = Pick<StateOptions, "tables">;

export class StateCopy {
  readonly path: string;
  /** The bytes of the keys and values that have been copied. */
  copiedBytes = 0;
  copiedRows = 0;
  readonly #options: CopyOptions<TableNames>;
  readonly #pageBytes: number;
  #draft: StateDraft | undefined;
  /** The first row that is not copied yet. */
  #table = 0;
  #from: Buffer = LEAST;
  #unflushedBytes = 0;
  /**
   * The copy's runs, by those of the source, which have the same ids. They stay open, so that the descriptors are there
   * when the copy is opened as a state.
   */
  readonly #runs = new Map<Run, Run>();
  /** Steps and changes run one after the other. After a failure, all reject. */
  #work: Promise<unknown>;

  constructor(path: string, options: CopyOptions<TableNames>) {
    this.path = path;
    this.#options = options;
    this.#pageBytes = options.nextPageBytes();
    this.#work = this.#begin();
  }

  /** Copies the next rows. Resolves to whether more are left. Rejects when there is no space for them. */
  async step(source: MediumReader & Pick<MediumSnapshot, "readAhead">): Promise<boolean> {
    const { stateOptions } = this.#options;
    await source.readAhead?.();
    await this.#then(async (draft) => {
      const rows = this.#nextRows(source);
      await this.#assertSpace(rows, 0);
      await draft.put(rows);
    });
    await this.#flushIfDue();
    return this.#table < stateOptions.tables.length;
  }

  /** Repeats a commit of the source. */
  change({ inPlace, inRun, run }: Placed): Promise<void> {
    return this.#then(async (draft) => {
      await this.#repeat(draft, inPlace, storedChange);
      if (run === undefined) return;
      await this.#assertSpace(inRun, 0);
      if (!hasSpareDescriptors()) throw new Error("too few file descriptors are free for a copy");
      // mutation: copy-repeats-runs
      this.#runs.set(run, await Run.write(this.#options.files, this.path, run.head.id, inRun));
    });
  }

  /** Repeats a step of the source's sweep, after which the source has dropped some runs. */
  sweep(changes: readonly StoredChange[], dropped: readonly Run[]): Promise<void> {
    return this.#then(async (draft) => {
      await this.#repeat(draft, changes, (change) => change);
      for (const run of dropped) {
        const own = this.#runs.get(run);
        if (own === undefined) continue;
        this.#runs.delete(run);
        await own.done();
        await this.#options.files.remove(own.path);
      }
    });
  }

  /**
   * Makes the copy durable as a state at `applied`, and closes it.
   * @param runSet - That of a live source.
   */
  finish(applied: LogPosition, runSet?: RunSet): Promise<void> {
    const { files, directory } = this.#options;
    return this.#then(async (draft) => {
      const runs = [...this.#runs.keys()];
      await draft.finish(files, applied, runs.length === 0 ? undefined : runSet?.manifestOf(runs));
      await files.syncFolder(directory);
      await this.#closeRuns();
    });
  }

  /** Ends the copy. Its draft belongs to the caller, who may append further rows. */
  async release(): Promise<StateDraft> {
    await this.#work;
    return this.#draft as StateDraft;
  }

  /** Never rejects. If the directory stays, the next start removes it. */
  async remove(): Promise<void> {
    const working = this.#work.catch(() => {});
    this.#work = working.then(() => Promise.reject(new Error("the copy was given up")));
    this.#work.catch(() => {});
    await working;
    await this.#closeRuns();
    await this.#draft?.close().catch(() => {});
    await this.#options.files.removeFolder(this.path).catch(() => {});
  }

  async #closeRuns(): Promise<void> {
    for (const run of this.#runs.values()) await run.done();
    this.#runs.clear();
  }

  async #begin(): Promise<void> {
    const { files, stateOptions } = this.#options;
    await files.removeFolder(this.path);
    // LMDB writes to a mapping of its lock file. On a full disk, that would end the process.
    await this.#assertSpace([], 0);
    await files.makeFolder(this.path);
    this.#draft = new StateDraft(this.path, stateOptions.tables, this.#pageBytes);
  }

  /** Makes sorted changes in place. Later steps find those of rows that are not copied yet. */
  async #repeat<Change extends StateChange>(
    draft: StateDraft,
    changes: readonly Change[],
    stored: (change: Change) => StoredChange,
  ): Promise<void> {
    for (let from = 0; from < changes.length; from += STEP.rows) {
      const passed = changes.slice(from, from + STEP.rows).filter((change) => this.#hasPassed(change));
      if (passed.length === 0) return;
      await this.#assertSpace(passed, 2 * this.#pageBytes);
      await draft.change(passed.map(stored));
      this.#unflushedBytes += passed.length * this.#pageBytes;
      await this.#flushIfDue();
    }
  }

  async #flushIfDue(): Promise<void> {
    if (this.#unflushedBytes < FLUSH_BYTES) return;
    this.#unflushedBytes = 0;
    await this.#draft?.flush(this.#options.files);
  }

  #then(act: (draft: StateDraft) => Promise<void>): Promise<void> {
    const done = this.#work.then(() => act(this.#draft as StateDraft));
    this.#work = done;
    return done;
  }

  #nextRows(source: MediumReader): StateChange[] {
    const table = this.#table;
    const rows: StateChange[] = [];
    const untilMs = performance.now() + STEP.ms;
    let bytes = 0;
    let count = 0;
    let next: Buffer | undefined;
    const examine = (key: Uint8Array): boolean => {
      if (++count === STEP.rows || bytes >= STEP.bytes || performance.now() >= untilMs)
        next = Buffer.concat([key, LEAST]);
      return next === undefined;
    };
    source.scan(table, { from: this.#from, to: END, onSkipped: examine }, true, (key, value) => {
      rows.push({ table, key: Buffer.from(key), value: Buffer.from(value) });
      bytes += key.length + value.length;
      return examine(key);
    });
    this.#unflushedBytes += bytes;
    this.copiedBytes += bytes;
    this.copiedRows += rows.length;
    this.#from = next ?? LEAST;
    if (next === undefined) this.#table++;
    return rows;
  }

  #hasPassed({ table, key }: StateChange): boolean {
    return table < this.#table || (table === this.#table && Buffer.compare(key, this.#from) < 0);
  }

  async #assertSpace(rows: readonly StateChange[], bytesPerRow: number): Promise<void> {
    let bytes = 0;
    for (const { key, value } of rows) bytes += bytesPerRow + 2 * (key.length + (value?.length ?? 0));
    if (!(await this.#options.hasSpaceFor(bytes))) throw new Error("there is not enough disk space for a copy");
  }
}
