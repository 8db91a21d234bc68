/** `rookery backup --data-dir` and `rookery restore`, with the real code on disks in memory. */
import { restore, takeFull } from "@rookery/backup";
import { MemoryDisk, openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";

/** Some day in 2026. The first epoch of the restored data follows from it. */
const NOW_MS = 1_780_000_000_000;

/** Backs up a disk that no server has open, and restores the backup to a new disk for server `sid`. */
export async function restoredCopy(source: MemoryDisk, sid: number, nonce: number): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const from = openMemoryEngine({ tables: STATE_TABLES, disk: source });
  const to = openMemoryEngine({ tables: STATE_TABLES, disk, sid, nonce });
  const backup = { name: "backup", open: () => takeFull(from, NOW_MS, true, false) };
  await restore(to, [backup], {}, () => {}, { nowMs: () => NOW_MS, sleep: async () => {} });
  await from.close();
  await to.close();
  return disk;
}
