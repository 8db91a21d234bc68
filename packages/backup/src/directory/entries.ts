/** Reads the log entries of a backup directory as one log. Backups may overlap, and may leave gaps. */

import type { LogEntry, LogPosition } from "@rookery/storage";
import { BackupError } from "@rookery/zookeeper-files";
import { zxidText } from "@rookery/zookeeper-files/internal";
import { readBlocks } from "../format.ts";
import type { OnProgress } from "../share.ts";
import type { BackupDirectory } from "./backup-directory.ts";
import { Catalog, type History } from "./catalog.ts";
import type { Backup } from "./facts.ts";
import { mayHold } from "./tails.ts";

/**
 * Yields each entry once, the oldest first, and one ensemble after the other.
 * @param note - Receives a sentence for each gap and each unusable file, and before each of several ensembles.
 * @param onProgress - Gets the bytes of each entry, and how much of its ensemble's log is done.
 * @throws {@link BackupError} at the end if a file was unusable, or if the directory has only states.
 */
export async function* entriesOfDirectory(
  directory: BackupDirectory,
  note: (text: string) => void,
  onProgress: OnProgress = () => {},
): AsyncGenerator<LogEntry, void> {
  const { backups, unusable } = await directory.contents();
  let failures = 0;
  const fail = ({ message }: Error) => {
    failures++;
    note(message);
  };
  for (const { error } of unusable) fail(error);
  const { histories } = new Catalog(backups);
  for (const history of histories) {
    if (histories.length > 1) note(`Ensemble ${history.clusterId}:`);
    const all = [...history.increments, ...history.fulls];
    const first = all.reduce((least, { from }) => Math.min(least, from.index), Number.POSITIVE_INFINITY);
    const last = all.reduce((most, { to }) => Math.max(most, to.index), 0);
    for await (const entry of entriesOfHistory(directory, history, note, fail)) {
      onProgress(entry.payload.length, (entry.index - first) / (last - first));
      yield entry;
    }
  }
  const { name } = directory.store;
  if (failures > 0) throw new BackupError("DAMAGED", `${failures} of the files in ${name} cannot be used.`);
  if (!backups.some(({ kind, from, to }) => kind === "increment" || to.index > from.index))
    throw new BackupError("GAP", `${name} has no incremental backup. Take one with "rookery backup --incremental".`);
}

async function* entriesOfHistory(
  directory: BackupDirectory,
  history: History,
  note: (text: string) => void,
  fail: (error: Error) => void,
): AsyncGenerator<LogEntry, void> {
  // Incremental backups come first among equals, since they hold only committed entries.
  const backups = [...history.increments, ...history.fulls].sort((a, b) => a.from.index - b.from.index);
  let last: LogPosition = (backups[0] as Backup).from;
  for (const backup of backups) {
    if (backup.from.index > last.index) {
      note(`No backup has the transactions after zxid ${zxidText(last)} up to ${zxidText(backup.from)}.`);
      last = backup.from;
    }
    const end = backup.kind === "increment" ? backup.to : usableEndOf(backup, history);
    if (end.index <= last.index) continue;
    const { name, open } = directory.part(backup);
    try {
      for await (const block of readBlocks(open(), name)) {
        for (const entry of block.type === "entries" ? block.entries : []) {
          if (entry.index <= last.index || entry.index > end.index) continue;
          last = entry;
          yield entry;
        }
      }
    } catch (error) {
      if (!(error instanceof BackupError) || !["DAMAGED", "MISSING"].includes(error.code)) throw error;
      fail(error);
    }
  }
}

/** How far the tail of a full backup counts. As in a restore, incremental backups take precedence. */
function usableEndOf(full: Backup, history: History): LogPosition {
  const next = history.increments.find(({ from, to }) => from.index <= full.to.index && to.index > full.from.index);
  if (next !== undefined) return mayHold(full, next.from) ? next.from : full.from;
  return history.hasDiscardedTail(full) ? full.from : full.to;
}
