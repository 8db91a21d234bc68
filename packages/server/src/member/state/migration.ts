/**
 * Lets a server start from the data of any release. The engine has migrated its files by then. This corrects what old
 * data says about the ensemble's members, before the consensus reads it.
 *
 * The format that the tree records stays as it is, unless it is false. Only an entry of the log raises it
 * (`formats.ts`), so release 1.8 still opens the directory, and can finish its own upgrade.
 */
import { ENTRY, type EpochRow, encodeConfigurations, membersOfEpoch, withVoting } from "@rookery/consensus";
import type { Lineage } from "@rookery/protocol/peer";
import type { LogEntry, Meta, StorageEngine } from "@rookery/storage";
import { decodeTransaction, type Tree } from "@rookery/tree";
import { readEpochs, startOfEpochMembers, writeEpochMembers } from "./boot.ts";
import { EPOCHS_SKIPPED, hasHadNoLeader, recordedConfiguration } from "./disk-ensemble.ts";
import { lineageIn } from "./restore-record.ts";

/** The first format in which epoch starts name the members, votes go by disk, and the tree records the format. */
const DISKS_FORMAT = 4;
/** No epoch starts at this index. */
const NO_INDEX = -1;
/**
 * An ensemble that stopped at an entry has applied past it only what was in flight then, which is fewer than this many
 * entries.
 */
const ENTRIES_BEHIND_MAX = 16_384;
/** An entry that changes the format is shorter than this, so longer ones need not be decoded. */
const FORMAT_ENTRY_BYTES_MAX = 64;
const READ = { entriesMax: 4096, bytesMax: 16 << 20 };

/**
 * Undoes a rollback by restore. A release of format 3 has copied the rows in which a later one had recorded its format
 * and its members, and these describe the ensemble of the backup. Two things show that: the engine has found an earlier
 * format, and the last leader named no members.
 *
 * The correction is committed at once, since release 1.8 could not see its cause in a migrated directory.
 */
export async function migrateState(tree: Tree, engine: StorageEngine): Promise<void> {
  const { migratedFrom = DISKS_FORMAT } = engine.recovery;
  if ((tree.format ?? 0) < DISKS_FORMAT || migratedFrom >= DISKS_FORMAT) return;
  // A restore or import of a later release names no members.
  if (tree.epochMembers === undefined) return;
  const isNamed = startOfEpochMembers(tree.epochMembers) === readEpochs(tree.consensus).at(-1)?.startIndex;
  // mutation: rollback-by-restore
  if (isNamed && engine.meta.founders.length > 0) return;
  tree.setFormat(DISKS_FORMAT - 1);
  tree.setEpochMembers(writeEpochMembers({ index: NO_INDEX, payload: new Uint8Array(1) }));
  const { changes, applied } = tree.takeCommit();
  await engine.state.commit(changes, applied);
  tree.commitDone();
}

/** The epochs of state and log, with the members and the voting that old epoch starts do not record. */
export function migratedEpochs(
  epochs: readonly EpochRow[],
  tree: Tree,
  engine: StorageEngine,
): Promise<readonly EpochRow[]> {
  return withVotingFound(withRecordedMembers(epochs, tree, engine.meta, lineageIn(engine.state)), tree, engine);
}

/**
 * Adds to the epochs of an earlier release the members that it has published to clients. Nothing else shows that an
 * ensemble bootstrapped by one server has grown.
 */
export function withRecordedMembers(
  epochs: readonly EpochRow[],
  tree: Tree,
  meta: Meta,
  lineage?: Lineage,
): readonly EpochRow[] {
  const { sid, founders } = meta;
  const last = epochs.at(-1);
  if (last === undefined || epochs.some(({ members }) => members !== undefined)) return epochs;
  if (founders.length !== 1 || founders[0]?.sid !== sid) return epochs;
  // Restored or imported data that has had no leader yet has only the members of its source.
  // mutation: restored-names-nobody
  if (hasHadNoLeader(epochs, meta, lineage)) return epochs;
  const recorded = recordedConfiguration(tree);
  // A configuration that was published before the restore belongs to the source ensemble.
  const begun = epochs.findLast(({ epoch }, at) => epoch - (epochs[at - 1]?.epoch ?? 0) >= EPOCHS_SKIPPED);
  if (recorded === undefined || recorded.epoch < (begun?.epoch ?? 0)) return epochs;
  return [...epochs.slice(0, -1), { ...last, members: encodeConfigurations([recorded.configuration]) }];
}

/**
 * The epoch starts of release 1.0 do not say whether votes went by id or by disk. Disks that it named while they went
 * by id may be gone, so the newest members are marked unless the format had changed before they were named.
 */
export async function withVotingFound(
  epochs: readonly EpochRow[],
  tree: Pick<Tree, "format">,
  engine: StorageEngine,
): Promise<readonly EpochRow[]> {
  const start = epochs.findLast(({ members }) => members !== undefined);
  const named = start && membersOfEpoch(start);
  if (start === undefined || named === undefined || named.voting !== undefined || named.members.length === 1)
    return epochs;
  // mutation: translate-voting
  if ((tree.format ?? 0) >= DISKS_FORMAT && !(await changesFormatBehind(start.startIndex, engine))) return epochs;
  const members = encodeConfigurations([withVoting(named, "byId")]);
  return epochs.map((row) => (row === start ? { ...row, members } : row));
}

async function changesFormatBehind(index: number, { log, state }: StorageEngine): Promise<boolean> {
  let from = Math.max(index + 1, log.firstIndex, state.applied.index - ENTRIES_BEHIND_MAX);
  while (from <= log.last.index) {
    const entries = await log.read(from, READ);
    if (entries.some(beginsVotingByDisk)) return true;
    from += entries.length;
  }
  return false;
}

function beginsVotingByDisk({ kind, payload }: LogEntry): boolean {
  if (kind !== ENTRY.transaction || payload.length >= FORMAT_ENTRY_BYTES_MAX) return false;
  const { change } = decodeTransaction(payload);
  return change.type === "format" && change.format === DISKS_FORMAT && change.fromMs === undefined;
}
