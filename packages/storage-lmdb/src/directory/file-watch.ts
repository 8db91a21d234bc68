/**
 * Applies the rule of `log/repair.ts` to the log and the meta record of an open data directory, and reports what other
 * programs have done to their files.
 *
 * **Rule** for the state: it is lost while its `data.mdb` is not in the data directory, wherever that has moved, or
 * while a run beside that file is missing or short, or another directory has taken the place of this one or of its log.
 * The log then takes no entry, since the next start could not use it.
 */
import { readlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type ReadOptions, StorageError } from "@rookery/storage";
import type { LogFiles } from "../log/log.ts";
import type { RepairHost } from "../log/repair.ts";
import { brokenSides } from "../log/side-files.ts";
import type { Logger } from "../logger.ts";
import type { Run } from "../runs/run.ts";
import { type File, type Files, type KnownFile, leadsTo, realFiles } from "./files.ts";
import { checkLogOwner, writeOwner } from "./log-owner.ts";
import type { MetaFile, MetaRecord } from "./meta.ts";

interface Watched extends Pick<RepairHost, "onTrimDue"> {
  readonly files: Files;
  readonly directory: string;
  readonly meta: MetaFile;
  readonly logger: Logger | undefined;
  hasFailed(): boolean;
  /** The runs of the active state. */
  runs(): readonly Run[];
  onLostFileChanged(): void;
  onCorruption(error: StorageError): void;
}

interface DataFile extends KnownFile {
  /** Only an open file can tell a move from a deletion. */
  opened?: File;
}

export class FileWatch implements RepairHost {
  /** A file for which the state is lost, as of the last check. */
  lostFile: string | undefined;
  readonly #watched: Watched;
  /** LMDB keeps this file open, so no other file gets its inode. */
  #state: Promise<DataFile>;
  readonly #logDirectory: Promise<KnownFile>;
  #timer: NodeJS.Timeout | undefined;
  #checking: Promise<void> | undefined;
  #isStopped = false;
  readonly #reported = new Set<string>();

  constructor(watched: Watched, statePath: string) {
    this.#watched = watched;
    this.#logDirectory = withInode({ path: join(watched.directory, "log"), size: 0 });
    this.#state = dataFileIn(statePath);
  }

  /** Called when another state has become the active one. */
  followState(statePath: string): void {
    void this.close();
    this.#state = dataFileIn(statePath);
  }

  start(log: Pick<LogFiles, "checkFiles">, intervalMs: number): void {
    if (this.#isStopped || intervalMs === 0) return;
    this.#timer = setTimeout(() => {
      this.#checking = Promise.all([this.checkOwnFiles(), log.checkFiles()]).then(() => this.start(log, intervalMs));
    }, intervalMs).unref();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await this.#checking;
  }

  /** Never rejects. */
  async close(): Promise<void> {
    await (await this.#state).opened?.close().catch(() => {});
  }

  /** Checks the state's files and the meta record. Never rejects: a failed check is repeated by the next. */
  async checkOwnFiles(): Promise<void> {
    const { files, directory, meta, hasFailed } = this.#watched;
    const path = join(directory, "meta");
    try {
      await this.#checkState();
      if (hasFailed() || (await meta.isAt(files, path)) || !(await this.isInPlace())) return;
      // mutation: renew-meta-file
      if (await meta.renew(files, path)) this.onRepaired(path);
    } catch {
      // If a flush has failed, so does the record's next write.
    }
  }

  async #checkState(): Promise<void> {
    const { runs, onLostFileChanged, onCorruption } = this.#watched;
    const state = this.#state;
    const data = await state;
    let lost: string | undefined;
    for (const run of runs()) {
      // A run never changes, so a copy is as good as the file. The sweep may have removed it meanwhile.
      if ((await leadsTo(realFiles, { path: run.path, size: run.fileBytes })) || !runs().includes(run)) continue;
      // mutation: notice-lost-run
      lost = run.path;
      // If the open file was truncated, its rows are gone, and the sweep would hide that.
      const index = await run.read(Buffer.allocUnsafe(run.head.indexBytes), run.head.valueBytes);
      if (!index.equals(run.index.bytes) && runs().includes(run))
        return onCorruption(new StorageError("CORRUPT", `${run.path} is corrupt: its index is not what was written`));
    }
    // This comes last, so that runs which have moved with their directory do not count as lost.
    const isMisplaced = !(await leadsTo(realFiles, data));
    if (state !== this.#state) return;
    // mutation: moved-state-is-not-lost
    if (isMisplaced) lost = (await this.#hasMoved(data)) ? undefined : data.path;
    // mutation: report-missing-state
    if (isMisplaced) this.onMisplaced(data.path);
    if (lost === undefined && (await this.#isLogCovered())) lost = (await this.#logDirectory).path;
    if (state !== this.#state || lost === this.lostFile) return;
    this.lostFile = lost;
    onLostFileChanged();
  }

  /** Whether a misplaced file has left together with its directory, and nothing has taken that directory's path. */
  async #hasMoved(data: DataFile): Promise<boolean> {
    // mutation: covered-state-is-lost
    if (await exists(this.#watched.directory)) return false;
    return hasName(data);
  }

  /** Whether the engine's paths lead to the files of another data directory. False if that cannot be read. */
  async isCovered(): Promise<boolean> {
    try {
      return (await Promise.all([this.#isStateCovered(), this.#isLogCovered()])).includes(true);
    } catch {
      // The caller meets the same error at its own path.
      return false;
    }
  }

  /** A state that was deleted does not count: a compaction must be able to save it, whatever is at its path. */
  async #isStateCovered(): Promise<boolean> {
    const { files, directory, meta } = this.#watched;
    const data = await this.#state;
    if ((await leadsTo(realFiles, data)) || !(await hasName(data))) return false;
    const path = join(directory, "meta");
    return (await exists(path)) && !(await meta.isAt(files, path));
  }

  /** A `dataLogDir` has its own disk, which may be mounted late too. */
  async #isLogCovered(): Promise<boolean> {
    if (await leadsTo(realFiles, await this.#logDirectory)) return false;
    return checkLogOwner(this.#watched.directory).then(
      () => false,
      (error) => error instanceof StorageError,
    );
  }

  /** Without its state, the directory is no longer this engine's: it was moved, emptied, or filled from a copy. */
  async isInPlace(): Promise<boolean> {
    try {
      await checkLogOwner(this.#watched.directory);
      return await leadsTo(realFiles, await this.#state);
    } catch {
      return false;
    }
  }

  async remakeDirectory(): Promise<void> {
    const { files, directory } = this.#watched;
    const link = join(directory, "log");
    const target = await readlink(link).catch(() => undefined);
    await files.makeFolder(resolve(directory, target ?? "log"));
    if (target !== undefined) await writeOwner(directory, link);
  }

  onRepaired(path: string): void {
    this.#watched.logger?.warn(
      { code: "LOG_FILE_VANISHED", path },
      `another program has removed ${path}, or has replaced or truncated it; the file is made again, and no data is lost`,
    );
  }

  onLost(path: string): void {
    this.#watched.logger?.warn(
      { code: "LOG_SEGMENT_LOST", path },
      `another program has removed entries of the log at ${path}; the state takes their place`,
    );
  }

  /** The engine goes on, since its open files may be the only copy of the data. */
  onMisplaced(path: string): void {
    if (this.#reported.has(path)) return;
    this.#reported.add(path);
    this.#watched.logger?.warn(
      { code: "DATA_FILES_MISPLACED", path },
      `another program has moved, removed or replaced ${path}; the next start may lack data, so take a backup before the server stops`,
    );
  }

  onTrimDue(index: number): void {
    this.#watched.onTrimDue(index);
  }
}

function exists(path: string): Promise<boolean> {
  return leadsTo(realFiles, { path, size: 0 });
}

async function hasName({ opened }: DataFile): Promise<boolean> {
  return ((await opened?.linkCount?.().catch(() => 0)) ?? 0) > 0;
}

async function dataFileIn(statePath: string): Promise<DataFile> {
  const file: DataFile = { path: join(statePath, "data.mdb"), size: 0 };
  try {
    file.opened = realFiles.openSync(file.path);
  } catch {
    // A move then counts as a deletion.
  }
  return withInode(file);
}

async function withInode<Known extends KnownFile>(file: Known): Promise<Known> {
  await leadsTo(realFiles, file).catch(() => {});
  return file;
}

/**
 * After a crash, only side files may have the newest acknowledged entries. A truncated one is another program's work,
 * and is refused. A start only reports a missing one, since the log itself gives one up when it has no other inode.
 *
 * @returns Whether entries may be lost, which `mayLackLog` has accepted.
 * @throws {@link StorageError} `CORRUPT`
 */
export async function checkSidesAfterCrash(
  files: Files,
  logDirectory: string,
  record: Pick<MetaRecord, "clean" | "hasSideFiles"> | undefined,
  { mayLackLog, mustBeIntact }: Pick<ReadOptions, "mayLackLog" | "mustBeIntact">,
  logger: Logger | undefined,
): Promise<boolean> {
  if (record?.hasSideFiles !== true || record.clean !== undefined) return false;
  const { missing, truncated } = await brokenSides(files, logDirectory);
  if (missing.length + truncated.length === 0) return false;
  if (mayLackLog) return true;
  // mutation: refuse-truncated-side
  if (truncated.length > 0) {
    throw new StorageError(
      "CORRUPT",
      `another program has replaced or truncated ${truncated.join(", ")}, and the server did not stop in order. The last ` +
        "acknowledged writes may have been only there. Put the original files back, or remove these files to start " +
        "without those writes. In an ensemble, replace this server's data instead. Nothing was changed.",
    );
  }
  if (mustBeIntact)
    throw new StorageError(
      "CORRUPT",
      `side files are missing in ${logDirectory}, and the server did not stop in order. Its last acknowledged writes may be lost.`,
    );
  // mutation: report-missing-side
  logger?.warn(
    { code: "LOG_SIDE_FILES_MISSING", folder: logDirectory },
    `side files are missing in ${logDirectory} after a crash; the last acknowledged writes may be lost`,
  );
  return false;
}
