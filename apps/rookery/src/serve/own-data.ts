/**
 * Opens the data of the server that is starting. A directory that has only seen a first start with a wrong id, or
 * without the server lines, is emptied first.
 */
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { DEFAULT_ENGINE, type EnsembleOptions } from "@rookery/config/internal";
import { countsAsEmpty, othersIn } from "@rookery/server/internal";
import { type StorageEngine, StorageError } from "@rookery/storage";
import { isFileManagerMetadata, replaceFile, syncDirectory } from "@rookery/storage/internal";
import type { Logger } from "pino";
import { EMPTYING_FILE, STAGING_DIRECTORY } from "../data-directory.ts";
import { engineNameIn, openEngine, readEngine } from "../engine.ts";
import { codeOf } from "../errors.ts";

type Options = Parameters<typeof openEngine>[1];

/** What the server and its operator keep in a data directory, beside the files of the engine. */
const NOT_DATA =
  /^(myid|initialize|engine|lock|control|last-backup|last-backup-gap|last-exit|superseded|unfinished\.tmp|lost\+found|.*\.(cfg|pid)(\..*)?)$/;

/** The data belongs to another id. `origin` is undefined for a member of an ensemble. */
export class OtherIdError extends StorageError {
  constructor(
    refusal: Error,
    readonly origin: "restore" | "standalone" | undefined,
  ) {
    super("UNUSABLE", refusal.message, { cause: refusal });
  }
}

/** Rejects with a `StorageError`. */
export async function openOwnData(
  storageEngine: string | undefined,
  options: Options,
  ensemble: EnsembleOptions | undefined,
  settings: Parameters<typeof countsAsEmpty>[2],
  logger: Logger,
): Promise<StorageEngine> {
  const { folder: directory } = options;
  await finishEmptying(directory);
  const owner = engineNameIn(directory);
  // A new standalone server is member 1, so its directory can later become that of an ensemble's first server. A
  // survivor keeps its id. The server itself refuses data that has other voters.
  const sid = ensemble?.sid ?? (owner === undefined ? 1 : undefined);
  const open = () => openEngine(storageEngine, { ...options, ...(sid !== undefined && { sid }) });
  if (ensemble === undefined || owner === undefined) return open();
  let refusal: Error | undefined;
  const engine = await open().catch((error: Error) => {
    if (codeOf(error) !== "UNUSABLE" || !/belongs to member \d/.test(error.message)) throw error;
    refusal = error;
    return readEngine(owner, { folder: directory, tables: options.tables }).catch(() => Promise.reject(error));
  });
  try {
    // The engine holds the directory's lock until the emptying is recorded.
    if (!(await countsAsEmpty(engine, ensemble, settings)) || !(await beginEmptying(storageEngine, options))) {
      if (refusal === undefined) return engine;
      throw new OtherIdError(refusal, await originOf(engine));
    }
  } catch (error) {
    await engine.close();
    throw error;
  }
  await engine.close();
  await finishEmptying(directory);
  logger.warn(
    { code: "UNUSED_DATA_DISCARDED", folder: directory },
    "the data directory was first started with another id or without the server lines, and has no client's write; starting empty",
  );
  return open();
}

async function originOf(engine: StorageEngine): Promise<OtherIdError["origin"]> {
  const { acceptedEpoch, acceptedLeader, founders } = engine.meta;
  if (acceptedEpoch > 0 && acceptedLeader === 0 && founders.length === 0) return "restore";
  return (await othersIn(engine)).length === 0 ? "standalone" : undefined;
}

/**
 * Records that the data is to be removed. No release starts with the directory from then on, before that is complete.
 * Returns false if the engine's files cannot be told from others.
 */
async function beginEmptying(storageEngine: string | undefined, options: Options): Promise<boolean> {
  const { folder: directory } = options;
  const names = engineNameIn(directory) === DEFAULT_ENGINE ? [] : await filesOf(storageEngine, options);
  if (names === undefined) return false;
  // The directory appears together with its file. Without that, it would pass for an unfinished restore.
  const draft = join(directory, `${STAGING_DIRECTORY}.tmp`);
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft, { mode: 0o750 });
  await replaceFile(join(draft, basename(EMPTYING_FILE)), names.join("\n"));
  await rename(draft, join(directory, STAGING_DIRECTORY));
  await syncDirectory(directory);
  return true;
}

/** The files of another engine than the default one. Undefined if there are any that a new directory of it lacks. */
async function filesOf(
  storageEngine: string | undefined,
  { folder: directory, tables }: Options,
): Promise<readonly string[] | undefined> {
  const sample = await mkdtemp(join(tmpdir(), "rookery-"));
  try {
    const engine = await openEngine(storageEngine, { folder: sample, tables });
    const known = await readdir(sample).finally(() => engine.close());
    known.push(...(await readdir(sample)));
    const names = (await readdir(directory)).filter((name) => !NOT_DATA.test(name) && !isFileManagerMetadata(name));
    return names.every((name) => known.includes(name)) ? names : undefined;
  } finally {
    await rm(sample, { recursive: true, force: true });
  }
}

async function finishEmptying(directory: string): Promise<void> {
  const file = join(directory, EMPTYING_FILE);
  if (!existsSync(file)) return;
  const { removeLmdbData } = await import("@rookery/storage-lmdb/internal");
  const names = (await readFile(file, "utf8")).split("\n").filter((name) => name !== "");
  if (names.length === 0) await removeLmdbData(directory, { keepsLogDirectory: true });
  for (const name of names) await rm(join(directory, name), { recursive: true, force: true });
  await syncDirectory(directory);
  const draft = join(directory, `${STAGING_DIRECTORY}.tmp`);
  await rename(join(directory, STAGING_DIRECTORY), draft);
  await syncDirectory(directory);
  await rm(draft, { recursive: true });
}
