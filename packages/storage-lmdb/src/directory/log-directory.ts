/**
 * Finds the log, and moves it. The log is in `log` of the data directory, which may be a link to a directory on another
 * disk.
 * **Invariant**: `log` always leads to the active log, so every release finds it, whatever its settings. The caller
 * holds the directory's lock.
 *
 * To move a log, the engine copies it into a directory with a marker file that names the data directory. It renames
 * `log` to `log.moved`, and puts the link in its place. Then it removes the marker and the old log. After a crash, the
 * next start sees from these names which step was reached. A log that comes back to the data directory is copied to
 * `log.back`, which then takes the name `log`.
 *
 * `log-owner.ts` checks that a log elsewhere belongs to this data directory.
 */
import { constants, promises as fs } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { StorageError } from "@rookery/storage";
import { isFileManagerMetadata, replaceFile } from "@rookery/storage/internal";
import { isLogFile } from "../log/segment-names.ts";
import type { Logger } from "../logger.ts";
import { realFiles, unlessMissing } from "./files.ts";
import { OWNER, refuseOthersLog, relinkAdvice, writeOwner } from "./log-owner.ts";
import { isUnsupported } from "./unsupported.ts";
import { UnwrittenFiles } from "./unwritten-files.ts";

const ASIDE = "log.moved";
const BACK = "log.back";
/**
 * A file with this name marks a copy that is not the log yet. The file contains the path of the data directory that the
 * copy is for.
 */
const MARK = "unfinished";
/** The names that may go with the directory of a log that was moved. */
export const OWN_NAME = new RegExp(
  `^(([0-9a-f]{12}(-reused)?|side-\\d)\\.(log|wal|wal\\.unused)|.*\\.tmp|${OWNER}|${MARK})$`,
);
/** How many bytes must stay free on the disk that a log is moved to. */
const SPARE_BYTES = 128 * 1024 * 1024;

/**
 * Makes `log` lead to the wanted directory, and moves the log there if it is elsewhere. A log that cannot be moved
 * stays, with a warning.
 * @param wanted - The directory that should hold the log. Undefined: the log stays where it is.
 * @returns The directory that the log is in.
 * @throws {@link StorageError} `UNUSABLE` when the log cannot be found, or when a new log cannot be made in the wanted
 * directory.
 */
export async function placeLog(directory: string, wanted: string | undefined, logger?: Logger): Promise<string> {
  const link = join(directory, "log");
  const aside = join(directory, ASIDE);
  if (!(await exists(link)) && (await exists(aside))) await fs.rename(aside, link);
  await fs.rm(join(directory, BACK), { recursive: true, force: true });
  const home = join(await fs.realpath(directory), "log");
  // A move removes the log's old directory. So a path inside that directory means the directory itself.
  const stays =
    wanted === undefined || `${await realPathOf(wanted)}${sep}`.startsWith(`${await realPathOf(link)}${sep}`);
  const asked = stays ? undefined : resolve(wanted) === resolve(directory) ? home : join(resolve(wanted), "log");
  if (!(await exists(link))) {
    if (asked === undefined || asked === home) return link;
    const lack = await whyNoSymlinks(directory);
    if (lack === undefined) {
      await begin(directory, link, asked);
      return asked;
    }
    if (await exists(join(directory, "meta"))) {
      throw new StorageError(
        "UNUSABLE",
        `${directory} has no link to its log in ${asked}, and ${lack}. Copy that log to ${link}, or move the data directory to another file system. Nothing was changed.`,
      );
    }
    warnNotMoved(logger, home, asked, lack);
    return link;
  }
  const found = await follow(directory, link);
  if (found !== home) {
    await refuseOthersLog(directory, found, "write");
    await writeOwner(directory, found);
  }
  const target = asked ?? found;
  // The link itself is at home, and leads away.
  if (found === (target === home ? home : await fs.realpath(target).catch(() => undefined))) {
    await finish(found, aside);
    return found;
  }
  try {
    await move(directory, found, link, target, target === home);
  } catch (error) {
    if (!(await exists(link))) await fs.rename(aside, link);
    warnNotMoved(logger, found, target, (error as Error).message);
    return found;
  }
  logger?.info({ code: "LOG_MOVED", from: found, to: target }, `moved the log to ${target}`);
  return target;
}

/**
 * The files of a directory that is only read. They show the log under its name, also if a move was interrupted.
 * @param mayLackLog - Accepts a link that leads nowhere.
 * @throws {@link StorageError} `UNUSABLE` when the log cannot be found, or is not this directory's.
 */
export async function filesToRead(directory: string, mayLackLog = false): Promise<UnwrittenFiles> {
  const link = join(directory, "log");
  const aside = join(directory, ASIDE);
  const name = !(await exists(link)) && (await exists(aside)) ? aside : link;
  const isAbsent = mayLackLog ? (await unlessMissing(fs.stat(name))) === undefined : !(await exists(name));
  if (!isAbsent && (await fs.lstat(name)).isSymbolicLink())
    await refuseOthersLog(directory, await follow(directory, name), "read");
  return new UnwrittenFiles(realFiles, name === link ? undefined : [link, aside]);
}

function warnNotMoved(logger: Logger | undefined, from: string, to: string, reason: string): void {
  logger?.warn(
    { code: "LOG_MOVE_FAILED", from, to, reason },
    `cannot move the log to ${to}; it stays in ${from}: ${reason}`,
  );
}

/** Undefined if the directory can hold a symbolic link. The next start removes a test link that a crash has left. */
async function whyNoSymlinks(directory: string): Promise<string | undefined> {
  const probe = join(directory, BACK);
  try {
    await fs.symlink(join(directory, "log"), probe, "junction");
  } catch (error) {
    const refusal = error as NodeJS.ErrnoException;
    if (!isUnsupported(refusal)) throw error;
    return `the data directory's file system has no symbolic links (${refusal.code})`;
  }
  await fs.unlink(probe);
  return undefined;
}

async function follow(directory: string, link: string): Promise<string> {
  const found = await fs.realpath(link).catch(() => undefined);
  if (found !== undefined) return found;
  throw new StorageError(
    "UNUSABLE",
    `the log of ${directory} is in ${await fs.readlink(link)}, which is not there. Mount that disk and start again. ` +
      `${relinkAdvice(directory)} Nothing was changed.`,
  );
}

/** Makes the link to `target`. Either there is no log yet, or the link was lost when the data directory was copied. */
async function begin(directory: string, link: string, target: string): Promise<void> {
  await clear(directory, target);
  const isKnown = await exists(join(directory, "meta"));
  if (!isKnown && (await namesIn(target)).length > 0) {
    const aside = await freeNameBeside(target);
    throw new StorageError(
      "UNUSABLE",
      `${target} holds the log of another data directory, and ${directory} is new. Choose another directory for the log. If the data of this server ` +
        `was moved aside or removed on purpose, move its log aside, too: mv ${target} ${aside}. An old data directory needs that log, ` +
        `so link to it there: ln -sfn ${aside} OLD_DATA_DIR/log. Nothing was changed.`,
    );
  }
  await refuseOthersLog(directory, await realPathOf(target), "write");
  await realFiles.makeFolder(target);
  await fs.symlink(target, link, "junction");
  await realFiles.syncFolder(directory);
  await writeOwner(directory, target);
}

/** A name to which `path` can be renamed. `mv` would move it into a directory that exists. */
async function freeNameBeside(path: string): Promise<string> {
  let name = `${path}.old`;
  for (let number = 2; await exists(name); number++) name = `${path}.old${number}`;
  return name;
}

/** @param isHome - Whether `target` is the path of the link itself. */
async function move(directory: string, from: string, link: string, place: string, isHome: boolean): Promise<void> {
  const foreign = (await namesIn(from)).find((name) => !OWN_NAME.test(name));
  if (foreign !== undefined) throw new Error(`${join(from, foreign)} is no part of the log, so move it away first`);
  const lack = isHome ? undefined : await whyNoSymlinks(directory);
  if (lack !== undefined) throw new Error(lack);
  const target = isHome ? join(directory, BACK) : place;
  await clear(directory, target);
  if ((await namesIn(target)).length > 0) throw new Error(`${target} holds the log of another data directory`);
  await realFiles.makeFolder(target);
  const mark = join(target, MARK);
  await replaceFile(mark, await fs.realpath(directory));
  const names = (await fs.readdir(from)).filter(isLogFile);
  let bytes = 0;
  for (const name of names) bytes += (await fs.stat(join(from, name))).size;
  const free = await realFiles.freeBytes(target);
  if (free < bytes + SPARE_BYTES) {
    await fs.rm(target, { recursive: true });
    throw new Error(`there is space for ${free} bytes, and ${bytes + SPARE_BYTES} are needed`);
  }
  for (const name of names) {
    const copy = join(target, name);
    await fs.copyFile(join(from, name), copy, constants.COPYFILE_EXCL);
    await realFiles.syncFile(copy);
  }
  await realFiles.syncFolder(target);
  const aside = join(directory, ASIDE);
  await fs.rename(link, aside);
  if (isHome) await fs.rename(target, link);
  else await fs.symlink(target, link, "junction");
  await realFiles.syncFolder(directory);
  if (!isHome) await writeOwner(directory, place);
  await finish(place, aside);
}

/** Called when the log is in `target` permanently. Removes what a move has left behind. */
async function finish(target: string, aside: string): Promise<void> {
  const old = await fs.realpath(aside).catch(() => undefined);
  if (old !== undefined && old !== target) await fs.rm(old, { recursive: true, force: true });
  await fs.rm(aside, { recursive: true, force: true });
  if (!(await exists(join(target, MARK)))) return;
  await fs.rm(join(target, MARK));
  // A marker that reappeared after a power cut would let a later start take the log for an unfinished copy.
  await realFiles.syncFolder(target);
}

/** Removes an unfinished copy that was made for this data directory. */
async function clear(directory: string, target: string): Promise<void> {
  const marked = await fs.readFile(join(target, MARK), "utf8").catch(() => undefined);
  if (marked === (await fs.realpath(directory))) await fs.rm(target, { recursive: true });
  else await fs.rm(join(target, `${MARK}.tmp`), { force: true }).catch(() => {});
}

/** The path without links, also if its end does not exist yet. */
async function realPathOf(path: string): Promise<string> {
  const whole = resolve(path);
  if (dirname(whole) === whole) return whole;
  return await fs.realpath(whole).catch(async () => join(await realPathOf(dirname(whole)), basename(whole)));
}

async function namesIn(directory: string): Promise<string[]> {
  const names = (await unlessMissing(fs.readdir(directory))) ?? [];
  return names.filter((name) => !isFileManagerMetadata(name));
}

/** Whether the name exists. A link exists even if it leads nowhere. */
async function exists(path: string): Promise<boolean> {
  return (await unlessMissing(fs.lstat(path))) !== undefined;
}
