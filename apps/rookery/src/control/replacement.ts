/**
 * The admin command `restore`: a snapshot replaces the data of a standalone server. The server stops for it and starts
 * again in the same process. The data from before stays beside it as a snapshot.
 */
import { BackupError } from "@rookery/backup";
import { Journal, loadSnapshot, replaceTree, replay, Scratch, type SpooledTree } from "@rookery/backup/internal";
import type { StorageEngine } from "@rookery/storage";
import { type Snapshot, writeState } from "./snapshots.ts";

export class Replacement {
  readonly tree: SpooledTree;
  /** Resolves when clients are served from the new data. Rejects if it could not be installed. */
  readonly done: Promise<void>;
  #settle!: { resolve(): void; reject(error: Error): void };

  constructor(tree: SpooledTree) {
    this.tree = tree;
    this.done = new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
    });
    // The caller may have disconnected, and an unhandled rejection would end the process.
    this.done.catch(() => {});
  }

  /** Atomically replaces the data in the engine of a stopped server. Returns a snapshot of the previous data. */
  async install(directory: string, engine: StorageEngine): Promise<Snapshot> {
    // A standalone server has committed all that its log holds.
    await replay(engine, engine.log.last.index);
    const before = await writeState(directory, engine);
    await replaceTree(engine, this.tree);
    return before;
  }

  succeeded(): void {
    this.#settle.resolve();
  }

  failed(error: Error): void {
    this.#settle.reject(error);
  }
}

/**
 * Reads an uploaded snapshot.
 * @param onWanted - Called when the snapshot is complete. The server must then install it.
 * @returns The snapshot's zxid, when clients are served from it.
 */
export async function restoreSnapshot(
  directory: string,
  bytes: AsyncIterable<Uint8Array>,
  onWanted: (replacement: Replacement) => void,
): Promise<bigint> {
  using scratch = new Scratch(directory);
  let replacement: Replacement;
  try {
    const journal = await loadSnapshot(new Journal(scratch), bytes, "the snapshot");
    replacement = new Replacement((await journal.finish()).tree);
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    const { BadSnapshotError } = await import("@rookery/admin/internal");
    throw new BadSnapshotError(error.message);
  }
  onWanted(replacement);
  await replacement.done;
  return replacement.tree.zxid;
}
