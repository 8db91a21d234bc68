/**
 * Checks whether `dataDir` can be used, and is the folder that its writer means. A value that a shell or an editor would have changed is
 * refused, with what to write instead. If a server already has its data in that folder, it goes on there, with a warning.
 */

import { existsSync } from "node:fs";
import { access, constants, readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { makeDirectory } from "@rookery/storage/internal";
import { asShell, isCommented, isForeignPath, slipIn } from "./as-typed.ts";
import { DRAFT } from "./backup/draft.ts";
import type { Chosen } from "./chosen.ts";
import { discreet, type Finding, type Given, problem, type Said, warning } from "./said.ts";
import { codeOf, REASONS } from "./start-failure.ts";

export function* judgeFolder({ holdsData = () => false, variables }: Said, chosen: Chosen): Generator<Finding> {
  const given = chosen.origins.get("dataDir");
  if (given === undefined) return;
  const { value, quoted, place } = given;
  const warn = (message: string) =>
    warning("DATA_DIR_SUSPICIOUS", `dataDir = ${JSON.stringify(discreet(value))} ${message} (${place})`);
  if (quoted !== undefined && holdsData(resolve(quoted))) {
    // The quotes belonged to the name when this folder was made.
    yield* chosen.offer("dataDir", { ...given, value: quoted });
    yield warn(`holds no data, but ${resolve(quoted)} does, with the quotes: it is used. Rename it to remove them`);
    return;
  }
  const slip = lostBackslash(given) ?? slipIn(value);
  if (slip === undefined) {
    if (isForeignPath(value)) yield warn(`is the path of another system: here it is ${discreet(resolve(value))}`);
    return;
  }
  const meant = given.entry !== undefined && lostBackslash(given) ? undefined : asShell(value, variables);
  const advice = meant === undefined || isCommented(value) ? "" : `. Write ${meant}`;
  const message = `is the directory ${discreet(resolve(value))}: ${slip}${advice}`;
  if (isCommented(value) || holdsData(resolve(value))) yield warn(message);
  else yield problem(given, message);
}

/**
 * Like {@link judgeFolder}, for the folder of the log. That setting may be left out, so if its writer cannot have meant the path, the log
 * stays beside the state.
 */
export function* judgeLogFolder(chosen: Chosen): Generator<Finding> {
  const given = chosen.origins.get("dataLogDir");
  if (given === undefined) return;
  const { value, place } = given;
  const slip =
    lostBackslash(given) ?? slipIn(value) ?? (isForeignPath(value) ? "it is a path of another system" : undefined);
  if (slip === undefined) return;
  chosen.drop("dataLogDir");
  yield warning(
    "DATA_LOG_DIR_IGNORED",
    `dataLogDir = ${JSON.stringify(discreet(value))} has no effect: ${slip}. The log stays where it is (${place})`,
  );
}

/** Finds backslashes in a file's value that vanish or begin an escape, as in C:\zookeeper\data. */
function lostBackslash({ entry }: Given): string | undefined {
  if (entry === undefined) return undefined;
  const { raw, joined } = entry;
  // A line that was joined on purpose is the rest of a path. A line that is a setting was joined by the last backslash of a path.
  const own = joined.some((line) => /^[\w.]+\s*[=:]/.test(line)) ? `${raw.slice(0, -joined.join("").length)}\\` : raw;
  if (own === raw && !/\\(?![\\ :=#!u])/.test(raw.replace(/\\\\/g, ""))) return undefined;
  const meant = own.replace(/\\\\?/g, "/");
  return `a backslash vanishes, begins an escape or joins the next line. Write ${meant}`;
}

/** Whether a folder is the data folder of a server. Such a folder has a log. */
export function holdsData(folder: string): boolean {
  return existsSync(join(folder, "log"));
}

/** The folder in which `@rookery/takeover` keeps its stage. */
export const TAKEOVER_FOLDER = "takeover";
/** The folder belongs to a ZooKeeper server, or to a takeover of one. */
export const TAKEOVER = Symbol("takeover");

/**
 * Why the folder cannot be used, and what to do. Undefined if it can.
 * @param hasFile - Whether a file gives the settings. Without ZooKeeper's own, nobody can tell where its server runs.
 */
export async function prepareFolder(
  folder: string,
  make: boolean,
  hasFile = false,
): Promise<string | typeof TAKEOVER | undefined> {
  try {
    if (make) await makeDirectory(folder);
    if (!(await stat(folder)).isDirectory())
      return `The data folder ${folder} is not a folder. Choose another with --data-dir.`;
    await access(folder, constants.R_OK | constants.W_OK | constants.X_OK);
    const names = await readdir(folder);
    if (names.includes(DRAFT)) {
      return (
        `The data folder ${folder} holds a restore or an import that was not finished (${DRAFT}).\n` +
        "Run that command again: it begins anew. Or empty the folder, but for myid."
      );
    }
    if (existsSync(join(folder, TAKEOVER_FOLDER, "stage.json"))) return TAKEOVER;
    // ZooKeeper may have a folder called log there, too. The image writes taken-over, also for a server that begins empty.
    const isOurs =
      ["log", "log.moved"].some((name) => names.includes(name)) &&
      ["meta", "state", "taken-over"].some((name) => names.includes(name));
    if (names.includes("version-2") && !isOurs) {
      if (hasFile && (await readdir(join(folder, "version-2"))).length > 0) return TAKEOVER;
      return (
        `The data folder ${folder} holds ZooKeeper's data (version-2), which this server does not serve as it is.\n` +
        "To take that server over, start with its zoo.cfg: rookery serve --config zoo.cfg.\n" +
        `Or copy it into a new folder: rookery import ${folder} --data-dir NEW, with --log-dir if it has a dataLogDir. Then start with --data-dir NEW.`
      );
    }
    return undefined;
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    const hint =
      codeOf(error) === "ENOENT" ? "Make it, or let datadir.autocreate be true." : "Choose another with --data-dir.";
    return `The data folder ${folder} cannot be used: ${reason}.\n${hint}`;
  }
}
