/** The znodes and sessions in a backup. */
import { ACL_LISTS, aclListIn, sessionOfRow, TABLE, znodeReader } from "@rookery/tree/internal";
import { BackupError, type Contents } from "@rookery/zookeeper-files";
import { Lookup, PathQueue, type Scratch } from "@rookery/zookeeper-files/internal";
import { readBlocks } from "./format.ts";
import { bytesOf, type Part } from "./restore.ts";
import { type OnProgress, Share } from "./share.ts";

/** Reads a full backup in two passes, because znodes refer to ACLs that are stored after them. */
export async function contentsOfBackup(
  scratch: Scratch,
  { name, open }: Part,
  onProgress: OnProgress,
): Promise<Contents & { readonly totals: { readonly nodeCount: number } }> {
  const share = new Share();
  const totals = { nodeCount: 0 };
  const sessions = new Map<bigint, number>();
  const lists = new Lookup(scratch);
  for await (const block of readBlocks(open(), name)) {
    share.take(block);
    onProgress(bytesOf(block), share.value);
    if (block.type === "head" && block.head.kind !== "full") {
      throw new BackupError(
        "GAP",
        `${name} is an incremental backup, which contains changes and no state. Print it as a log.`,
      );
    }
    if (block.type !== "rows") continue;
    for (const { table, key, value } of block.rows) {
      if (table === TABLE.node) totals.nodeCount++;
      if (table === TABLE.session) sessions.set(...sessionOfRow(key, value as Uint8Array));
      if (table !== TABLE.acl || key[0] !== ACL_LISTS.from[0]) continue;
      const { id, bytes } = aclListIn(key, value as Uint8Array);
      lists.add(`${id}`, bytes);
    }
  }
  await lists.seal();
  return {
    sessions,
    totals,
    async *znodes() {
      const znodeOf = znodeReader(new PathQueue(scratch), (id) => lists.get(`${id}`)[0]);
      for await (const block of readBlocks(open(), name)) {
        if (block.type !== "rows") continue;
        for (const { table, key, value } of block.rows) {
          if (table === TABLE.node) yield znodeOf(key, value as Uint8Array);
        }
      }
    },
  };
}
