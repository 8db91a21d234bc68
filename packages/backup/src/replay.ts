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
import { applyTransaction, Tree } from "@rookery/tree";
import { configWriteOf, decodeTransaction } from "@rookery/tree/internal";

const CACHE_BYTES = 64 << 20;
const READ = { entriesMax: 4096, bytesMax: 4 << 20 };

/**
 * Applies the log up to entry `index`, which must be committed, and commits the state.
 * @param withMembers - Whether the state keeps the members that a reconfiguration has set, as a server's does. Restored
 *   data may be for other servers, whose settings then define the members.
 */
export async function replay(engine: StorageEngine, index: number, withMembers = false): Promise<void> {
  if (engine.state.applied.index >= index) return;
  const tree = new Tree(engine.state, { cacheBytesMax: CACHE_BYTES });
  while (tree.applied.index < index) {
    for (const entry of await engine.log.read(tree.applied.index + 1, READ)) {
      if (entry.index > index) break;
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
    const { changes, applied } = tree.takeCommit();
    await engine.state.commit(changes, applied);
    tree.commitDone();
  }
}

export function applyEpochStart(tree: Tree, entry: LogEntry): void {
  tree.advance(entry);
  tree.setConsensus(writeEpochs([...readEpochs(tree.consensus), rowOf(entry)]));
  if (entry.payload.length > 1) tree.setEpochMembers(writeEpochMembers(entry));
}
