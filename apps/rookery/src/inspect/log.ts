/** `rookery log`: prints stored transactions, and truncates a log after one of them. */

import { cp, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type DescribedTransaction, zxidOf, zxidText } from "@rookery/backup/internal";
import { makeDirectory, syncTree } from "@rookery/storage/internal";
import { checkLogOwner, cutStoredLog, lockDirectory, readStoredLog } from "@rookery/storage-lmdb/internal";
import type { Keys } from "../backup/location.ts";
import { isOutputApart, Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { readStopped } from "../stored-data/source.ts";
import { transactionsAt } from "./stored.ts";

export interface LogFilter {
  /** Only changes of this znode and of those below it. */
  readonly path: string | undefined;
  readonly session: bigint | undefined;
  readonly fromZxid: bigint | undefined;
  readonly toZxid: bigint | undefined;
  readonly fromMs: number | undefined;
  readonly toMs: number | undefined;
}

export async function* log(
  path: string,
  filter: LogFilter,
  json: boolean,
  keys?: Keys,
  note?: (text: string) => void,
): AsyncGenerator<string, void> {
  const progress = new Progress("reading");
  try {
    for await (const transaction of transactionsAt(path, keys, note, isOutputApart() ? progress.begin : undefined)) {
      if (matchesFilter(transaction, filter)) yield json ? JSON.stringify(transaction) : lineOf(transaction);
    }
  } finally {
    progress.end();
  }
}

function matchesFilter({ zxid, time, session, changes }: DescribedTransaction, filter: LogFilter): boolean {
  const { path, fromZxid, toZxid, fromMs, toMs } = filter;
  const at = BigInt(zxid);
  if ((fromZxid !== undefined && at < fromZxid) || (toZxid !== undefined && at > toZxid)) return false;
  const ms = time === "" ? undefined : Date.parse(time);
  if (fromMs !== undefined && (ms === undefined || ms < fromMs)) return false;
  if (toMs !== undefined && (ms === undefined || ms > toMs)) return false;
  if (filter.session !== undefined && BigInt(session) !== filter.session) return false;
  return path === undefined || changes.some((change) => change.path !== undefined && isWithin(change.path, path));
}

/** Whether `path` is `top` or lies below it. */
export function isWithin(path: string, top: string): boolean {
  return top === "/" || path === top || path.startsWith(`${top}/`);
}

function lineOf({ zxid, time, session, xid, type, changes }: DescribedTransaction): string {
  const parts = changes.map(({ type, path, bytes, version, timeoutMs, code }) =>
    [
      type,
      path,
      bytes !== undefined && `${bytes} bytes`,
      version !== undefined && `version ${version}`,
      timeoutMs !== undefined && `${timeoutMs} ms`,
      code !== undefined && `code ${code}`,
    ]
      .filter((word) => word !== undefined && word !== false)
      .join(" "),
  );
  const what = type === "multi" ? `multi [${parts.join("; ")}]` : parts.join("; ");
  return `${time.padEnd(24)} ${zxid} session ${session} xid ${xid} ${what}`;
}

/**
 * Removes every transaction after `zxid`, including corrupt ones. The old files are kept in a directory that the
 * returned text names.
 * @throws {@link Refusal} if the state already holds later transactions. Everything is then as before.
 */
export async function cut(directory: string, zxid: bigint): Promise<string> {
  let index: number | undefined;
  let first: string | undefined;
  let last = 0n;
  try {
    for await (const entry of readStoredLog(directory)) {
      first ??= zxidText(entry);
      last = zxidOf(entry);
      if (last <= zxid) index = entry.index;
    }
  } catch (error) {
    // The truncation removes any corruption after the part that stays.
    if (last < zxid || index === undefined) throw error;
  }
  if (index === undefined)
    throw new Refusal(
      `The log in ${directory} begins with ${first ?? "nothing"}: it cannot be truncated at an earlier zxid.`,
    );
  const kept = join(directory, `before-cut-${new Date().toISOString().replace(/[:.]/g, "-")}`);
  const lock = await lockDirectory(directory);
  try {
    await checkLogOwner(directory);
    await makeDirectory(kept, 0o750);
    await cp(join(directory, "log"), join(kept, "log"), { recursive: true, dereference: true });
    await cp(join(directory, "meta"), join(kept, "meta"));
    await syncTree(kept);
    await cutStoredLog(directory, index);
  } finally {
    await lock.release();
  }
  try {
    await (await readStopped(directory)).close();
  } catch (error) {
    await restoreOriginalLog(directory, kept);
    throw new Refusal(
      `The log was not truncated: a server could not start from the remainder (${(error as Error).message}) To recover to a point before the stored state, restore a backup with --to-zxid.`,
    );
  }
  return `Cut everything after ${`0x${zxid.toString(16)}`}. The original log is saved in ${kept}; remove it once you have verified the data.`;
}

/** Replaces the files of the log and not its directory, since the log may be on a disk of its own. */
async function restoreOriginalLog(directory: string, kept: string): Promise<void> {
  const log = join(directory, "log");
  for (const name of await readdir(log)) await rm(join(log, name));
  for (const name of await readdir(join(kept, "log"))) await cp(join(kept, "log", name), join(log, name));
  await cp(join(kept, "meta"), join(directory, "meta"));
  await syncTree(log);
  await syncTree(directory);
  await rm(kept, { recursive: true });
}
