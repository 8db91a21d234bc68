/**
 * Translates the epoch starts of release 1.0, which do not say whether votes went by id or by disk. That release gave
 * the votes to the named disks as soon as the format changed. If most of them had been replaced during the rollback
 * window, its ensemble stopped at that entry.
 */
import { ENTRY, type EpochRow, encodeConfigurations, membersOfEpoch, withVoting } from "@rookery/consensus";
import type { LogEntry, StorageEngine } from "@rookery/storage";
import { decodeTransaction } from "@rookery/tree";

/** The first format in which votes go by disk. */
const DISKS_FORMAT = 4;
/**
 * An ensemble that stopped at an entry has applied past it only what was in flight then, which is fewer than this many
 * entries.
 */
const ENTRIES_BEHIND_MAX = 16_384;
/** An entry that changes the format is shorter than this, so longer ones need not be decoded. */
const FORMAT_ENTRY_BYTES_MAX = 64;
const READ = { entriesMax: 4096, bytesMax: 16 << 20 };

/**
 * The epochs, with the newest members marked as voting by id if the log shows that the format changed after they were
 * named.
 */
export async function withVotingFound(
  epochs: readonly EpochRow[],
  { log, state }: StorageEngine,
): Promise<readonly EpochRow[]> {
  const start = epochs.findLast(({ members }) => members !== undefined);
  const named = start && membersOfEpoch(start);
  if (start === undefined || named === undefined || named.voting !== undefined || named.members.length === 1)
    return epochs;
  let from = Math.max(start.startIndex + 1, log.firstIndex, state.applied.index - ENTRIES_BEHIND_MAX);
  while (from <= log.last.index) {
    const entries = await log.read(from, READ);
    // mutation: translate-voting
    if (entries.some(beginsVotingByDisk)) {
      const members = encodeConfigurations([withVoting(named, "byId")]);
      return epochs.map((row) => (row === start ? { ...row, members } : row));
    }
    from += entries.length;
  }
  return epochs;
}

function beginsVotingByDisk({ kind, payload }: LogEntry): boolean {
  if (kind !== ENTRY.transaction || payload.length >= FORMAT_ENTRY_BYTES_MAX) return false;
  const { change } = decodeTransaction(payload);
  return change.type === "format" && change.format === DISKS_FORMAT && change.fromMs === undefined;
}
