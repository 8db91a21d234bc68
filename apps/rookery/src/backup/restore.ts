/** `rookery restore` and `rookery verify`. */

import { existsSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import {
  BackupDirectory,
  type Part,
  type Range,
  type Restored,
  type RestoreOptions,
  restoreFromDirectory,
  restore as restoreInto,
  type Until,
  verify as verifyPart,
} from "@rookery/backup";
import { countersIn, Scratch, scanInSlices, spoolZooKeeper, verifyDirectory, zxidText } from "@rookery/backup/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import { STATE_TABLES } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import { engineNameIn } from "../engine.ts";
import { type Accepted, accept } from "../stored-data/losses.ts";
import { fillDirectory } from "../stored-data/new-directory.ts";
import { askOthers, lostHostsText, newerWrites, writesOfPredecessor } from "../stored-data/other-servers.ts";
import { Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { readStopped } from "../stored-data/source.ts";
import { isBucket, isDirectoryName, type Keys, partAt, storeAt } from "./location.ts";

export interface RestoreRequest {
  /** The data directory to make. */
  readonly directory: string;
  /** Files in order, or one directory of backups. */
  readonly from: readonly string[];
  readonly until: Until;
  /** The ensemble to restore. Needed if unrelated ones share a backup directory. */
  readonly clusterId: string | undefined;
  /** The member that the directory is for. Undefined means the one that its myid names. */
  readonly sid: number | undefined;
  readonly signal: AbortSignal;
  readonly storageEngine: string | undefined;
  readonly keys?: Keys;
  readonly intent?: RestoreOptions;
  /** The server's configuration file, whose peers are asked for newer writes. */
  readonly config?: string | undefined;
  readonly accepted?: Accepted;
}

export interface RestoreOutcome {
  /** What was done. Scripts read the zxid from this line. */
  readonly line: string;
  /** What the restore means for the backup's ensemble. */
  readonly effect: string;
}

export async function restore(request: RestoreRequest): Promise<RestoreOutcome> {
  const { directory, from, until, clusterId, sid, signal, storageEngine, keys, intent = {} } = request;
  const progress = new Progress("restoring", signal);
  let notes: readonly string[] = [];
  const fill = (parts: readonly Part[]) =>
    fillDirectory(
      directory,
      sid,
      async (engine) => {
        const restored = await restoreInto(
          engine,
          progress.reading("restoring", parts),
          until,
          progress.add,
          undefined,
          intent,
        );
        if (!restored.isReached) throw new Refusal(notReached(parts));
        // mutation: restore-asks-first
        if (intent.isClone !== true) notes = await askReplaced(engine, restored, request);
        return restored;
      },
      storageEngine,
    );
  const [first = ""] = from;
  const isOneDirectory = from.length === 1 && (await isDirectoryName(first));
  if (!isOneDirectory && clusterId !== undefined) throw new Refusal("--ensemble requires a backup directory.");
  const restored = isOneDirectory
    ? await restoreFromDirectory(new BackupDirectory(await storeAt(first, keys, signal)), fill, until, clusterId)
    : await fill(from.map((path) => partAt(path, keys, signal)));
  const { position, rows, entries } = restored;
  const changes = entries === 0 ? "" : ` and ${entries} ${entries === 1 ? "change" : "changes"}`;
  const line = `Restored ${rows} records${changes} up to zxid ${zxidText(position)} into ${directory} (${progress.end()}).`;
  return { line, effect: [...notes, effectOf(restored, intent)].join("\n") };
}

/**
 * Asks the servers that the restored data may replace. Resolves to a line for each loss that is accepted.
 * @throws {@link Refusal}
 */
async function askReplaced(engine: StorageEngine, { source }: Restored, request: RestoreRequest): Promise<string[]> {
  const remedy = 'To keep them, stop that server and use "rookery recover" on it. For a copy, use --clone.';
  const [answers, own] = await Promise.all([
    askOthers(engine, request.config, source?.clusterId),
    writesOfPredecessor(engine, remedy),
  ]);
  const losses = [...newerWrites(answers, remedy), ...own];
  if (answers.acknowledging.length > 0) {
    const text = `Server ${answers.acknowledging.join(", ")} is serving clients, and may acknowledge more writes. Stop it first. For a copy, use --clone.`;
    losses.push({ text, acceptedBy: "withoutNewerWrites" });
  }
  return [...accept(losses, request.accepted), lostHostsText(answers) ?? []].flat();
}

function effectOf({ source }: Restored, { isClone, replaces }: RestoreOptions): string {
  const ensemble = `ensemble ${source?.clusterId}`;
  if (isClone === true) return `This is a clone: ${ensemble} is not affected.`;
  const effect =
    replaces === true
      ? `This replaces ${ensemble}: its servers stop when they meet the restored one.`
      : `This is a backup of a single server, of ${ensemble}.`;
  return (
    `${effect}\nIts writes after the restored zxid (${timeText(source?.untilMs ?? 0)}) are lost. ` +
    'To keep them, do not start this data while that ensemble serves, and prefer "rookery recover" on a server that has them.'
  );
}

function notReached(parts: readonly Part[]): string {
  return `${parts.at(-1)?.name} ends before the requested point in time. Also specify the later incremental backups, or their directory. To restore all available data, omit --to-time and --to-zxid.`;
}

/**
 * Checks every checksum at `path`: of a backup, of a backup directory, or of the data directory of a stopped server.
 */
export async function verify(
  path: string,
  say: (line: string) => void,
  keys: Keys = {},
  logDir?: string,
): Promise<void> {
  if (!isBucket(path) && !existsSync(path)) throw new Refusal(`${path} does not exist.`);
  if (!(await isDirectoryName(path))) return say(await verifyFile(path, keys));
  if (!isBucket(path) && engineNameIn(path) !== undefined) return say(await verifyData(path));
  const isZooKeepers = basename(path) === "version-2" || existsSync(join(path, "version-2"));
  if (!isBucket(path) && isZooKeepers) return say(await verifyZooKeeper(path, logDir));
  await verifyBackups(path, say, keys);
}

async function verifyZooKeeper(dataDir: string, dataLogDir: string | undefined): Promise<string> {
  const progress = new Progress("reading");
  using scratch = new Scratch();
  const read = await spoolZooKeeper(scratch, { dataDir, dataLogDir }, { steps: progress.begin });
  const { tree, transactions, warnings, isDigestRight } = read;
  progress.end();
  if (warnings.length > 0) throw new Refusal(warnings.join("\n"));
  const digest = isDigestRight ? "the tree matches ZooKeeper's digest" : "ZooKeeper has written no digest to compare";
  return `${dataDir}: intact; a snapshot and ${transactions} transactions, up to zxid 0x${tree.zxid.toString(16)}; ${digest}`;
}

/** Reports which points in time a backup directory can restore, and where there are gaps. */
async function verifyBackups(path: string, say: (line: string) => void, keys: Keys): Promise<void> {
  const progress = new Progress("reading");
  const { catalog, files, bytes, unusable } = await verifyDirectory(
    new BackupDirectory(await storeAt(path, keys)),
    progress.add,
  );
  progress.end();
  if (files === 0) throw new Refusal(`${path} contains neither backups nor a server's data.`);
  const { histories } = catalog;
  for (const history of histories) {
    if (histories.length > 1) say(`Ensemble ${history.clusterId}:`);
    let before: Range | undefined;
    for (const range of history.ranges()) {
      if (before !== undefined) say(`  missing  ${timeText(before.untilMs)} to ${timeText(range.sinceMs)}`);
      say(
        `${timeText(range.sinceMs)} to ${timeText(range.untilMs)}, zxid ${zxidText(range.from)} to ${zxidText(range.to)}`,
      );
      before = range;
    }
  }
  say(`${path}: ${files} ${files === 1 ? "file" : "files"}, ${sizeText(bytes)}`);
  for (const { error } of unusable) say(error.message);
  // A restore uses the newest data, so that must exist, and no other ensemble may have written at the same time.
  const newest = histories.at(-1);
  const isOverlapped = histories.some((one) => newest !== undefined && one !== newest && !one.endedBefore(newest));
  catalog.plan({}, isOverlapped ? undefined : newest?.clusterId);
  if (catalog.rivals().length > 0)
    say("The newest ensemble does not continue all others, so a restore needs --ensemble.");
  if (unusable.length > 0) throw new Refusal(`${unusable.length} of ${files} files cannot be used.`);
}

async function verifyFile(path: string, keys: Keys): Promise<string> {
  const progress = new Progress("reading");
  const { kind, position, end, rows, entries, takenMs } = await verifyPart(partAt(path, keys), progress.add);
  const what =
    kind === "full" ? `full, ${rows} records` : `incremental backup after ${zxidText(position)}, ${entries} changes`;
  const size = isBucket(path) ? "" : `, ${sizeText(statSync(path).size)}`;
  progress.end();
  return `${path}: intact; ${what}, up to zxid ${zxidText(end)}, taken ${new Date(takenMs).toISOString()}${size}`;
}

/** Reads every record of the state and every entry of the log. */
async function verifyData(directory: string): Promise<string> {
  const progress = new Progress("reading");
  const engine = await readStopped(directory, { mustBeIntact: true });
  try {
    const { log, state } = engine;
    const total = countersIn(state).nodeCount + log.last.index + 1 - log.firstIndex;
    let rows = 0;
    const snapshot = state.snapshot();
    try {
      for (let table = 0; table < STATE_TABLES.length; table++) {
        for await (const bytes of scanInSlices(snapshot, table, (key, value) => key.length + value.length)) {
          progress.add(bytes, ++rows / total);
        }
      }
    } finally {
      snapshot.close();
    }
    let entries = 0;
    while (log.firstIndex + entries <= log.last.index) {
      const read = await log.read(log.firstIndex + entries, { entriesMax: 4096, bytesMax: 4 << 20 });
      entries += read.length;
      for (const { payload } of read) progress.add(payload.length, (rows + entries) / total);
    }
    progress.end();
    return `${directory}: intact; ${rows} records and ${entries} log entries, up to zxid ${zxidText(log.last)}`;
  } finally {
    await engine.close();
  }
}

function timeText(ms: number): string {
  return new Date(ms).toISOString();
}
