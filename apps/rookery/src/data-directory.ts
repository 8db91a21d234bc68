/** Inspects and creates the data directory before a server opens it. */
import { existsSync } from "node:fs";
import { access, constants, readdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { isFileManagerMetadata, makeDirectory } from "@rookery/storage/internal";
import { codeOf, REASONS } from "./errors.ts";

/**
 * The directory, inside a data directory, in which a restore or an import is staged. No server starts while it exists.
 */
export const STAGING_DIRECTORY = "unfinished";

/**
 * A file in {@link STAGING_DIRECTORY} while a server empties a directory that it has never used. The next start
 * completes that.
 */
export const EMPTYING_FILE = join(STAGING_DIRECTORY, "emptying");

/**
 * The directory, inside a data directory, to which `rookery recover` moves the old data. No server starts while it
 * exists.
 */
export const RECOVERY_DIRECTORY = "recovering";

/** Whether a directory is the data directory of a server. Such a directory has a log. */
export function holdsData(directory: string): boolean {
  return existsSync(join(directory, "log"));
}

/** The directory in which `@rookery/takeover` keeps its stage. */
export const TAKEOVER_DIRECTORY = "takeover";
/** The directory belongs to a ZooKeeper server, or to a takeover of one. */
export const TAKEOVER = Symbol("takeover");

/**
 * Why the directory cannot be used, and what to do. Undefined if it can.
 * @param hasFile - Whether a file gives the settings. Without ZooKeeper's zoo.cfg, a takeover cannot know its server's
 *   address.
 */
export async function prepareDirectory(
  directory: string,
  make: boolean,
  hasFile = false,
): Promise<string | typeof TAKEOVER | undefined> {
  try {
    if (make) await makeDirectory(directory);
    if (!(await stat(directory)).isDirectory())
      return `The data directory ${directory} is not a directory. Choose another with --data-dir.`;
    await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
    const names = await readdir(directory);
    if (names.includes(RECOVERY_DIRECTORY))
      return `The data directory ${directory} contains an unfinished recovery (${RECOVERY_DIRECTORY}).\nRun rookery recover again to complete it.`;
    if (existsSync(join(directory, EMPTYING_FILE))) return undefined;
    if (names.includes(STAGING_DIRECTORY)) {
      return `The data directory ${directory} contains an unfinished restore or import (${STAGING_DIRECTORY}).\nRun that command again to start over, or remove everything except myid.`;
    }
    if (existsSync(join(directory, TAKEOVER_DIRECTORY, "stage.json"))) return TAKEOVER;
    // ZooKeeper may have a directory called log there, too. The image writes taken-over, also for a server that begins
    // empty.
    const isOurs =
      ["log", "log.moved"].some((name) => names.includes(name)) &&
      ["meta", "state", "taken-over"].some((name) => names.includes(name));
    if (names.includes("version-2") && !isOurs) {
      if (hasFile && !(await readdir(join(directory, "version-2"))).every(isFileManagerMetadata)) return TAKEOVER;
      return `The data directory ${directory} contains ZooKeeper's data (version-2), which this server cannot serve directly.\nTo take that server over, start with its zoo.cfg: rookery serve --config zoo.cfg.\nOr import it into a new directory: rookery import ${directory} --data-dir NEW, with --log-dir if it has a dataLogDir. Then start with --data-dir NEW.`;
    }
    return undefined;
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    const hint =
      codeOf(error) === "ENOENT" ? "Create it, or set datadir.autocreate=true." : "Choose another with --data-dir.";
    return `The data directory ${directory} cannot be used: ${reason}.\n${hint}${accessAdvice(error, [directory])}`;
  }
}

/** A further line that says how to open directories to the server. Empty if the error has another cause. */
export function accessAdvice(error: unknown, directories: readonly string[]): string {
  if (codeOf(error) === "EROFS")
    return "\nUnder systemd, a directory in /usr or /etc needs ReadWritePaths= in the unit.";
  if (codeOf(error) !== "EACCES" || process.geteuid === undefined) return "";
  const closed = directories.map((path) => closedAbove(resolve(path))).find((path) => path !== undefined);
  if (closed !== undefined) return `\nThe server's user, ${process.geteuid()}, may not enter ${closed}.`;
  const paths = directories.map((path) => `'${path.replaceAll("'", "'\\''")}'`).join(" ");
  const command = `mkdir -p ${paths} && chown -R ${process.geteuid()} ${paths}`;
  return `\nIf no other program uses the directory, give it to the server's user. As root: ${command}`;
}

/** The directory above a path that this process may not enter, if there is one. */
function closedAbove(path: string): string | undefined {
  const parent = dirname(path);
  if (!existsSync(parent)) return closedAbove(parent);
  return existsSync(`${parent}/.`) ? undefined : parent;
}
