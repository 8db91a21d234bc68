/** The holders and waiters of a lock, an election or a queue, described in words. */

import { Permission } from "@rookery/client";
import { isItem, JOBS, queuePaths } from "@rookery/recipes/internal";
import type { ConsoleApi, Identities } from "@rookery/server";
import { stepsInSlices } from "../time-slices.ts";
import { type Contender, LINE_MAX, type Meaning } from "./api.ts";
import { recipeOf, spanOf } from "./recipe-detection.ts";

/** How many children's names are read. A longer queue is not described. */
const NAMES_MAX = 5000;
/** How many characters of a contender's data are shown as its name. */
const WHO_CHARS_MAX = 100;

interface Tree {
  readonly api: ConsoleApi;
  readonly identities: Identities;
  readonly nowMs: number;
}

/** Describes the znode itself or, if it is a contender in a queue, its parent. Undefined if it is neither. */
export async function meaningOf(tree: Tree, path: string): Promise<Meaning | undefined> {
  const own = await describeContenders(tree, path);
  if (own !== undefined || path === "/") return own;
  if (!/[0-9]{10}$/.test(path)) return undefined;
  const parent = path.slice(0, path.lastIndexOf("/")) || "/";
  const line = await describeContenders(tree, parent, path.slice(path.lastIndexOf("/") + 1));
  return line;
}

/** How many children's names show whether a znode is a queue. Its other children are few. */
const QUEUE_NAMES = 5;

/** Whether the znode has jobs among its children, or the locks or dead letters of a queue beside it. */
export async function looksLikeQueue({ api, identities }: Tree, path: string): Promise<boolean> {
  const { locksPath, failedPath } = queuePaths(path);
  if (path === "/" || !api.permits(path, Permission.READ, identities)) return false;
  if ([locksPath, failedPath].some((each) => api.permits(each, Permission.READ, identities))) return true;
  if ((api.znode(path)?.children ?? 0) === 0) return false;
  try {
    if (api.fetching !== undefined) await stepsInSlices(api.fetching(path, { from: "" }, QUEUE_NAMES, "names"));
    return (api.names(path, { from: "" }, QUEUE_NAMES) ?? []).some((name) => isItem(JOBS, name));
  } catch (error) {
    // The rest of the znode is shown although its children cannot be listed just now.
    if ((error as Error).name === "TreeBusyError") return false;
    throw error;
  }
}

/** @param place - If given, describes this child's position in the queue, and not the queue. */
async function describeContenders(tree: Tree, path: string, place?: string): Promise<Meaning | undefined> {
  const { api, identities, nowMs } = tree;
  const facts = api.znode(path);
  if (facts === undefined || facts.children === 0 || facts.children > NAMES_MAX) return undefined;
  if (api.fetching !== undefined) await stepsInSlices(api.fetching(path, { from: "" }, NAMES_MAX, "names"));
  if (!api.permits(path, Permission.READ, identities)) return undefined;
  const recipe = recipeOf(api.names(path, { from: "" }, NAMES_MAX) ?? []);
  if (recipe === undefined) return undefined;
  const { what, line, holders, holding, waits } = recipe;
  const waiting = line.length - holders;
  const shown = line.slice(0, LINE_MAX);
  const contenders = shown.flatMap(
    (name, at) => contenderAt(tree, `${path === "/" ? "" : path}/${name}`, at < holders) ?? [],
  );
  if (place !== undefined) {
    const at = line.indexOf(place);
    if (at < 0) return undefined;
    const behind = line.length - at - 1;
    const before =
      at < holders ? `holds the ${what} ${path}` : `number ${at - holders + 1} in the line of the ${what} ${path}`;
    return { what: "place", text: `${before}; ${behind} behind it`, line: contenders, waiting: behind };
  }
  const [head] = contenders;
  const who =
    head === undefined
      ? ""
      : `${holding} ${holders > 1 ? `${holders}` : head.who} (queued ${spanOf(nowMs - head.since)} ago)`;
  const rest = waiting === 0 ? "nobody is waiting" : `${waiting} ${waits[waiting === 1 ? 0 : 1]}`;
  return { what, text: who === "" ? rest : `${who}; ${rest}`, line: contenders, waiting };
}

/** Undefined if the contender's znode has been deleted meanwhile. */
function contenderAt({ api, identities }: Tree, path: string, holds: boolean): Contender | undefined {
  const facts = api.znode(path);
  if (facts === undefined) return undefined;
  const session = facts.owner === 0n ? undefined : facts.owner.toString(16);
  const may = facts.bytes > 0 && facts.bytes <= 4 * WHO_CHARS_MAX && api.permits(path, Permission.READ, identities);
  const data = may ? (api.content(path)?.data.toString("utf8") ?? "") : "";
  const said = /^[^\p{C}]+$/u.test(data) ? data.slice(0, WHO_CHARS_MAX) : "";
  const who = said !== "" ? said : session === undefined ? (path.split("/").at(-1) as string) : `session ${session}`;
  return { path, who, session, since: facts.createdMs, holds };
}
