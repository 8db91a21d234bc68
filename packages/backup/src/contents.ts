/** The znodes and sessions in a backup. */
import { StoredState, TABLE } from "@rookery/tree/internal";
import { BackupError, type Contents } from "@rookery/zookeeper-files";
import { readBlocks } from "./format.ts";
import type { Part } from "./restore.ts";

/** Reads a full backup in two passes, because znodes refer to ACLs that are stored after them. */
export async function contentsOfBackup({ name, open }: Part): Promise<Contents> {
  const state = new StoredState();
  for await (const block of readBlocks(open(), name)) {
    if (block.type === "head" && block.head.kind !== "full") {
      throw new BackupError(
        "GAP",
        `${name} is an incremental backup, which contains changes and no state. Print it as a log.`,
      );
    }
    if (block.type !== "rows") continue;
    for (const { table, key, value } of block.rows) state.learn(table, key, value as Uint8Array);
  }
  return {
    sessions: state.sessions,
    async *znodes() {
      const znodeOf = state.znodeReader();
      for await (const block of readBlocks(open(), name)) {
        if (block.type !== "rows") continue;
        for (const { table, key, value } of block.rows) {
          if (table === TABLE.node) yield znodeOf(key, value as Uint8Array);
        }
      }
    },
  };
}
