/**
 * Lets a server start from the data of any release. The engine has migrated its files by then. This corrects what old
 * data says about the ensemble's members, before the consensus reads it.
 *
 * The format that the tree records stays as it is, unless it is false. Only an entry of the log raises it
 * (`formats.ts`), so release 1.8 still opens the directory, and can finish its own upgrade.
 */

import type { EpochRow } from "@rookery/consensus";
import {
  ENTRY,
  encodeConfigurations,
  formatOfEpoch,
  membersOfEpoch,
  readEpochs,
  startOfEpochMembers,
  withVoting,
  writeEpochMembers,
} from "@rookery/consensus/internal";
import { FORMAT } from "@rookery/protocol/internal/peer";
import type { Lineage } from "@rookery/protocol/peer";
import type { Meta, StorageEngine } from "@rookery/storage";
import type { Tree } from "@rookery/tree";
import { decodeTransaction, lineageIn } from "@rookery/tree/internal";
import { EPOCHS_SKIPPED, hasHadNoLeader, recordedConfiguration } from "./disk-ensemble.ts";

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

async function changesFormatBehind(index: number, engine: StorageEngine): Promise<boolean> {
  const from = Math.max(index + 1, engine.state.applied.index - ENTRIES_BEHIND_MAX);
  return (await formatsLogged(engine, from)).includes(DISKS_FORMAT);
}

/** The ensemble's format according to state and log. After a crash, only the log may have its last change. */
export async function storedFormat(
  tree: Pick<Tree, "format">,
  epochs: readonly EpochRow[],
  engine: StorageEngine,
): Promise<number | undefined> {
  if (tree.format === FORMAT) return FORMAT;
  const first = epochs.find(({ startIndex }) => startIndex === 1);
  // mutation: format-in-log
  const logged = await formatsLogged(engine, engine.state.applied.index + 1);
  return logged.at(-1) ?? tree.format ?? (first && formatOfFirst(first));
}

/**
 * The first entry of a log has the format of its ensemble. An old one shows format 4 by naming the members, or nothing.
 */
export function formatOfFirst(first: EpochRow): number | undefined {
  return first.members && (formatOfEpoch(first) ?? DISKS_FORMAT);
}

/** The formats that entries from this index on put in force. */
async function formatsLogged({ log }: StorageEngine, index: number): Promise<number[]> {
  const formats: number[] = [];
  for (let from = Math.max(index, log.firstIndex); from <= log.last.index;) {
    const entries = await log.read(from, READ);
    for (const { kind, payload } of entries) {
      if (kind !== ENTRY.transaction || payload.length >= FORMAT_ENTRY_BYTES_MAX) continue;
      const { change } = decodeTransaction(payload);
      if (change.type === "format" && change.fromMs === undefined) formats.push(change.format);
    }
    from += entries.length;
  }
  return formats;
}
