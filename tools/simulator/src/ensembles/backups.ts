/** `rookery backup --data-dir` and `rookery restore`, with the real code on disks in memory. */
import {
  type BackupDirectory,
  backUp,
  type Part,
  type RestoreOptions,
  type Run,
  type RunOptions,
  restore,
  takeFull,
  takeIncremental,
} from "@rookery/backup";
import { replay } from "@rookery/backup/internal";
import { MemoryDisk, openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { STATE_TABLES, Tree } from "@rookery/tree";
import { lineageIn } from "@rookery/tree/internal";

/** Some day in 2026. The first epoch of the restored data follows from it. */
const NOW_MS = 1_780_000_000_000;

/** @param afterMs - The time since the start of the run. */
type How = RestoreOptions & { readonly afterMs?: number };

/** Backs up a disk that no server has open, and restores the backup to a new disk for server `sid`. */
export async function restoredCopy(source: MemoryDisk, sid: number, nonce: number, how: How): Promise<MemoryDisk> {
  const from = await openStopped(source);
  const disk = await restored([{ name: "backup", open: () => takeFull(from, NOW_MS, true, false) }], sid, nonce, how);
  await from.close();
  return disk;
}

export async function restored(parts: readonly Part[], sid: number, nonce: number, how: How): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const to = openMemoryEngine({ tables: STATE_TABLES, disk, sid, nonce });
  await restore(to, parts, {}, () => {}, { nowMs: () => NOW_MS + (how.afterMs ?? 0), sleep: async () => {} }, how);
  await to.close();
  return disk;
}

/** One run of `rookery backup` into a directory, of a disk whose data a leader has confirmed. */
export async function backUpTo(
  directory: BackupDirectory,
  source: MemoryDisk,
  options: RunOptions & { readonly nowMs: number },
): Promise<Run> {
  const from = await openStopped(source);
  const { nowMs } = options;
  const run = await backUp(
    directory,
    async (after) => (after === undefined ? takeFull(from, nowMs) : takeIncremental(from, after, nowMs)),
    options,
  );
  await from.close();
  return run;
}

async function openStopped(disk: MemoryDisk): Promise<StorageEngine> {
  const engine = open(disk);
  await replay(engine, Math.min(engine.recovery.commitHint, engine.log.last.index), true);
  return engine;
}

/** Those of these znodes that the state on a disk has. */
export async function writesIn(disk: MemoryDisk, paths: readonly string[]): Promise<string[]> {
  const engine = open(disk);
  const tree = new Tree(engine.state, { cacheBytesMax: 1 << 20 });
  const found = paths.filter((path) => tree.find(path) !== undefined);
  await engine.close();
  return found;
}

/** The ensemble from whose backup a disk was restored. */
export async function sourceOf(disk: MemoryDisk): Promise<string> {
  const engine = open(disk);
  const source = lineageIn(engine.state)?.sources.at(-1) ?? "";
  await engine.close();
  return source;
}

function open(disk: MemoryDisk) {
  return openMemoryEngine({ tables: STATE_TABLES, disk, sid: disk.meta?.sid ?? 1 });
}
