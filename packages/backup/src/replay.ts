/** Brings a state up to an entry of its own log. A server does the same at its start, but this needs no server. */
import {
  ENTRY,
  keepsMembers,
  newestOf,
  readEpochs,
  rowOf,
  writeEpochMembers,
  writeEpochs,
  writeMembers,
} from "@rookery/consensus/internal";
import type { LogEntry, StorageEngine } from "@rookery/storage";
import { EPOCH_START } from "@rookery/storage/internal";
import { applyTransaction, type Transaction, Tree } from "@rookery/tree";
import { configWriteOf, decodeTransaction } from "@rookery/tree/internal";
import { prefetched } from "./prefetched.ts";

const CACHE_BYTES = 64 << 20;
const READ = { entriesMax: 4096, bytesMax: 4 << 20 };

/**
 * Applies the log up to entry `index`, which must be committed, and commits the state.
 * @param withMembers - Whether the state keeps the members that a reconfiguration has set, as a server's does. Restored
 *   data may be for other servers, whose settings then define the members.
 * @param onProgress - Is called after every few entries, and throws to end the work.
 */
export async function replay(
  engine: StorageEngine,
  index: number,
  withMembers = false,
  onProgress: () => void = () => {},
): Promise<void> {
  if (engine.state.applied.index >= index) return;
  const tree = new Tree(engine.state, { cacheBytesMax: CACHE_BYTES });
  while (tree.applied.index < index) {
    const entries = (await engine.log.read(tree.applied.index + 1, READ)).filter((entry) => entry.index <= index);
    for await (const slice of prefetched(tree, entries, transactionsOf)) {
      for (const entry of slice) applyEntry(tree, entry, withMembers);
      onProgress();
    }
    const { changes, applied } = tree.takeCommit();
    await engine.state.commit(changes, applied);
    tree.commitDone();
  }
}

function transactionsOf({ kind, payload }: LogEntry): readonly Transaction[] {
  return kind === ENTRY.transaction ? [decodeTransaction(payload)] : [];
}

function applyEntry(tree: Tree, entry: LogEntry, withMembers: boolean): void {
  if (entry.kind === EPOCH_START) {
    applyEpochStart(tree, entry);
  } else if (entry.kind === ENTRY.reconfig || entry.kind === ENTRY.reconfigDone) {
    if (entry.kind === ENTRY.reconfig && !keepsMembers(entry))
      applyTransaction(tree, entry, configWriteOf(newestOf(entry)));
    else tree.advance(entry);
    // mutation: replay-membership
    if (withMembers) tree.setMembers(writeMembers(entry));
  } else {
    applyTransaction(tree, entry, decodeTransaction(entry.payload));
  }
}

export function applyEpochStart(tree: Tree, entry: LogEntry): void {
  tree.advance(entry);
  tree.setConsensus(writeEpochs([...readEpochs(tree.consensus), rowOf(entry)]));
  if (entry.payload.length > 1) tree.setEpochMembers(writeEpochMembers(entry));
}
