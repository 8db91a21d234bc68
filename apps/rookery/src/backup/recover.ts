/**
 * `rookery recover`: backs up a stopped server, moves its data aside, and restores that backup in its place. No server
 * starts until that is complete, and a second run continues an interrupted one.
 */
import { createReadStream, existsSync } from "node:fs";
import { lstat, mkdir, readdir, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type Head, type Part, restore, takeFull } from "@rookery/backup";
import { Check, readBlocks, zxidText } from "@rookery/backup/internal";
import { DEFAULT_ENGINE, idOf } from "@rookery/config/internal";
import { publishedIn } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { syncDirectory } from "@rookery/storage/internal";
import { checkLogOwner, lockDirectory } from "@rookery/storage-lmdb/internal";
import { RECOVERY_DIRECTORY, STAGING_DIRECTORY } from "../data-directory.ts";
import { engineNameIn } from "../engine.ts";
import { codeOf } from "../errors.ts";
import { type Accepted, accept, type Loss, objectionTo } from "../stored-data/losses.ts";
import { logLosses, lostLogText } from "../stored-data/lost-log.ts";
import { fillDirectory, myidIn } from "../stored-data/new-directory.ts";
import { askOthers, lostHostsText, newerWrites } from "../stored-data/other-servers.ts";
import { Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { readStopped } from "../stored-data/source.ts";
import { writesOfZooKeeper } from "../stored-data/takeover-sides.ts";
import { counted } from "./backup.ts";

export interface RecoverRequest {
  readonly directory: string;
  readonly isDryRun: boolean;
  /** The directory is a copy, and the original ensemble goes on. */
  readonly isClone: boolean;
  /** The server's configuration file, whose peers are asked for newer writes. */
  readonly config?: string | undefined;
  /** Recover although the ensemble serves. */
  readonly isForced?: boolean | undefined;
  readonly accepted?: Accepted;
  /** Called before anything is changed, if the hosts of other servers do not respond. */
  readonly warn?: (line: string) => void;
  readonly signal: AbortSignal;
}

const BACKUP = "last.backup";
/** Exists once all old data is in the directory {@link RECOVERY_DIRECTORY}. */
const MOVED = "moved";
/** Exists if the recovery was started with `--clone`, so that a resumed run needs no flag. */
const CLONE = "clone";
const OLD_DATA_PREFIX = "before-recovery-";
/** What the default engine and the server keep in a data directory. */
const SERVER_DATA = /^(meta(\.tmp)?|state(\.\w+)?|log(\.moved|\.back)?|superseded|initialize|takeover)$/;
/** Files that belong to no storage engine. All others count as data, since other engines' file names are unknown. */
const NOT_ENGINE_DATA = new RegExp(
  `^(myid|lock|lost\\+found|version-2|.*\\.cfg(\\..*)?|${RECOVERY_DIRECTORY}|${OLD_DATA_PREFIX}.*)$`,
);

/** Returns the lines that say what was done, and what may be lost. */
export async function recover(request: RecoverRequest): Promise<readonly string[]> {
  const { directory, isDryRun, signal } = request;
  const aside = join(directory, RECOVERY_DIRECTORY);
  const wasClone = existsSync(join(aside, CLONE));
  const isClone = request.isClone || wasClone;
  const path = join(aside, BACKUP);
  const backup: Part = { name: path, open: () => createReadStream(path) };
  await checkLogOwner(directory);
  if (isClone && !wasClone && isRestored(directory))
    throw new Refusal(
      `An interrupted run without --clone has already restored ${directory}. Complete it by running rookery recover without --clone, ` +
        "and then run it with --clone before you start the server. Nothing was changed.",
    );
  let id = await myidIn(directory);
  const notes: string[] = [];
  const inspect = async (engine: StorageEngine) => {
    const losses = [...(await logLosses(directory, engine))];
    const harmless = losses.length === 0 ? lostLogText(directory, engine) : undefined;
    if (harmless !== undefined) notes.push(harmless);
    // The id may be a setting, without a file. The engine has only the internal id, which differs for 0 and above 255.
    const own = publishedIn(engine).find(({ sid }) => sid === engine.meta.sid);
    id ??= own && idOf(own);
    if (!isClone) losses.push(...(await writesOfZooKeeper(directory)), ...(await lossesOfOthers(engine, request)));
    notes.push(...(isDryRun ? losses.map(objectionTo) : accept(losses, request.accepted)));
  };
  if (isDryRun) {
    const head = existsSync(path) ? await headOf(backup.open()) : await withBackup(directory, inspect, headOf);
    return [...describeRecovery(head, id, isClone), ...notes, "Nothing was changed."];
  }
  const progress = new Progress("saving the data", signal);
  const saveAll = (bytes: AsyncIterable<Buffer>) =>
    save(counted(bytes, new Check(path), progress), directory, isClone, signal);
  if (!existsSync(path)) await withBackup(directory, inspect, saveAll);
  else if (isClone) await markClone(aside);
  const head = await headOf(backup.open());
  const name = `${OLD_DATA_PREFIX}${new Date(head.takenMs).toISOString().replace(/[-:]/g, "")}`;
  // A directory that cannot be locked could not be filled again, so its data must stay in place.
  await (await lockDirectory(directory)).release();
  if (!existsSync(join(aside, MOVED))) await moveAside(directory, name);
  if (!isRestored(directory)) {
    const fill: Parameters<typeof fillDirectory>[2] = (engine) =>
      restore(engine, progress.reading("recovering", [backup]), {}, progress.add, undefined, {
        isClone,
        replaces: !isClone,
      });
    await fillDirectory(directory, undefined, fill, engineNameIn(aside), { formerSid: head.sid });
  }
  await rename(aside, join(directory, name));
  await syncDirectory(directory);
  return [
    ...describeRecovery(head, id, isClone),
    ...notes,
    `Recovered ${directory} as a new ensemble (${progress.end()}). The old data is in ${join(directory, name)}.`,
    "Remove clusterId from the settings, if it is set. Start this server as a participant, and then the others of its server.N lines with nothing but " +
      "myid in their data directories and dataLogDir (if set). It serves when a majority of these lines runs.",
  ];
}

/** Whether an unfinished recovery has already put the restored data in place. */
function isRestored(directory: string): boolean {
  const isMoved = existsSync(join(directory, RECOVERY_DIRECTORY, MOVED));
  return isMoved && !existsSync(join(directory, STAGING_DIRECTORY)) && engineNameIn(directory) !== undefined;
}

/** The writes of other servers that the recovery would discard. */
async function lossesOfOthers(engine: StorageEngine, request: RecoverRequest): Promise<readonly Loss[]> {
  const answers = await askOthers(engine, request.config);
  const { serving } = answers;
  if (serving.length === 0) {
    const lostHosts = lostHostsText(answers);
    if (lostHosts !== undefined) request.warn?.(lostHosts);
    return newerWrites(answers, "Stop that server, and recover it instead.");
  }
  const text =
    `The ensemble has a quorum: server ${serving.join(", ")} is serving clients. A recovery would stop it, and lose the writes that ` +
    'this server lacks. Start this server instead, and follow what "rookery status" reports. If this directory is a copy, use --clone. ' +
    "To replace the ensemble all the same, use --force.";
  return request.isForced === true ? [] : [{ text }];
}

function describeRecovery(head: Head, id: number | undefined, isClone: boolean) {
  const { sid, clusterId, position, end = position, takenMs, untilMs = takenMs } = head;
  return [
    `Server ${id ?? sid} of ensemble ${clusterId} has the writes up to zxid ${zxidText(end)}. Its last change was at ${new Date(untilMs).toISOString()}.`,
    isClone
      ? "The clone gets a cluster id of its own, and the original ensemble is not affected."
      : "Later writes, which only other servers have, are lost. Old servers stop when they meet the recovered ensemble. Stop those of a release before 1.5 by hand.",
  ];
}

/** Gives `use` the bytes of a backup with all that is left of the server's log, unless `check` rejects. */
async function withBackup<T>(
  directory: string,
  check: (engine: StorageEngine) => Promise<void>,
  use: (bytes: AsyncIterable<Buffer>) => Promise<T>,
): Promise<T> {
  const engine = await readStopped(directory, { mayLackLog: true });
  const bytes = takeFull(engine, Date.now(), true, false);
  try {
    await check(engine);
    return await use(bytes);
  } finally {
    await bytes.return();
    await engine.close();
  }
}

async function headOf(bytes: AsyncIterable<Uint8Array>): Promise<Head> {
  for await (const block of readBlocks(bytes, BACKUP)) {
    if (block.type === "head") return block.head;
  }
  throw new Error("a backup begins with its head");
}

async function save(
  bytes: AsyncIterable<Uint8Array>,
  directory: string,
  isClone: boolean,
  signal: AbortSignal,
): Promise<void> {
  const aside = join(directory, RECOVERY_DIRECTORY);
  const draft = join(aside, `${BACKUP}.tmp`);
  // The directory appears together with its marker, so that no crash leaves an unfinished clone without one.
  const staged = existsSync(aside) ? aside : `${aside}.tmp`;
  await rm(`${aside}.tmp`, { recursive: true, force: true });
  await mkdir(staged, { recursive: true, mode: 0o750 });
  try {
    if (isClone) await markClone(staged);
    if (staged !== aside) await rename(staged, aside);
    await syncDirectory(directory);
    await writeFile(draft, bytes, { flush: true, mode: 0o600, signal } as object);
  } catch (error) {
    for (const path of [staged, aside]) await rm(path, { recursive: true, force: true });
    throw error;
  }
  await rename(draft, join(aside, BACKUP));
  await syncDirectory(aside);
}

async function markClone(aside: string): Promise<void> {
  await writeFile(join(aside, CLONE), "", { flush: true } as object);
  await syncDirectory(aside);
}

/**
 * Moves the old data into the recovery directory.
 * @param suffix - Added to the name of a log in `dataLogDir`, which stays on its disk.
 */
async function moveAside(directory: string, suffix: string): Promise<void> {
  const aside = join(directory, RECOVERY_DIRECTORY);
  const isDefault = [engineNameIn(aside), engineNameIn(directory)].every(
    (owner) => (owner ?? DEFAULT_ENGINE) === DEFAULT_ENGINE,
  );
  for (const name of await readdir(directory)) {
    if (isDefault ? !SERVER_DATA.test(name) : NOT_ENGINE_DATA.test(name)) continue;
    const from = join(directory, name);
    const to = join(aside, name);
    if (name === "log" && (await lstat(from)).isSymbolicLink()) await moveLinked(from, to, suffix);
    else await rename(from, to);
  }
  await syncDirectory(aside);
  await syncDirectory(directory);
  await writeFile(join(aside, MOVED), "", { flush: true } as object);
  await syncDirectory(aside);
}

/** Renames a log in `dataLogDir`, so that the new log can have its name, and links to it from `to`. */
async function moveLinked(link: string, to: string, suffix: string): Promise<void> {
  const target = resolve(link, "..", await readlink(link));
  const renamed = `${target}.${suffix}`;
  await rename(target, renamed).catch((error: unknown) => {
    // An earlier run has renamed it, it is lost, or it is a mount point. The server never creates its log as a mount
    // point.
    if (!["ENOENT", "EBUSY"].includes(codeOf(error))) throw error;
  });
  if (existsSync(renamed)) await syncDirectory(resolve(target, ".."));
  await rm(to, { force: true });
  await symlink(existsSync(renamed) ? renamed : target, to, "junction");
  await rm(link);
}
