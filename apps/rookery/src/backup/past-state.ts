/** The state of a point in time, restored into a temporary directory for reading. No server runs on it. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BackupDirectory, type Part, restore, restoreFromDirectory, type Until } from "@rookery/backup";
import { subtreeOf, zxidText } from "@rookery/backup/internal";
import { STATE_TABLES } from "@rookery/server";
import type { StoredTree } from "@rookery/shell/internal";
import type { StorageEngine } from "@rookery/storage";
import { openEngine } from "../engine.ts";
import { SEGMENT_BYTES } from "../stored-data/new-directory.ts";
import { Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { isDirectoryName, type Keys, partAt, storeAt } from "./location.ts";

export interface PastStateRequest {
  /** Files in order, or one directory of backups. */
  readonly from: readonly string[];
  readonly until: Until;
  readonly clusterId: string | undefined;
  readonly keys: Keys;
  readonly signal: AbortSignal;
}

/** Disposing of the result removes the directory. */
export async function openPastState(request: PastStateRequest): Promise<StoredTree> {
  const { from, until, clusterId, keys, signal } = request;
  const attempt = (parts: readonly Part[]) => restoreParts(parts, request);
  const [first = ""] = from;
  if (from.length === 1 && (await isDirectoryName(first)))
    return restoreFromDirectory(new BackupDirectory(await storeAt(first, keys, signal)), attempt, until, clusterId);
  if (clusterId !== undefined) throw new Refusal("--ensemble requires a backup directory.");
  return attempt(from.map((path) => partAt(path, keys, signal)));
}

async function restoreParts(parts: readonly Part[], { until, signal }: PastStateRequest): Promise<StoredTree> {
  // Only its owner may enter this directory.
  const folder = await mkdtemp(join(tmpdir(), "rookery-restore-"));
  const progress = new Progress("reading", signal);
  let engine: StorageEngine | undefined;
  const remove = async () => {
    try {
      await engine?.close();
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  };
  try {
    engine = await openEngine(undefined, { folder, tables: STATE_TABLES, sid: 1, segmentBytes: SEGMENT_BYTES });
    const { position, isReached } = await restore(
      engine,
      progress.reading("reading", parts),
      until,
      progress.add,
      undefined,
      { isClone: true },
    );
    if (!isReached)
      throw new Refusal(
        `${parts.at(-1)?.name} ends before the requested point in time. Also specify the later incremental backups, or their directory.`,
      );
    const { state } = engine;
    const asOf = `as of zxid ${zxidText(position)}`;
    return { asOf, subtree: (path) => subtreeOf(state, path), [Symbol.asyncDispose]: remove };
  } catch (error) {
    await remove();
    throw error;
  } finally {
    progress.end();
  }
}
