/** Reads on in the log of a ZooKeeper server, which may be writing it. **Invariant**: no transaction is left out without an error. */
import { createReadStream } from "node:fs";
import { BackupError } from "../backup-error.ts";
import { isGap, type NumberedFile, type ZooKeeperFolders, zooKeeperFiles } from "./files.ts";
import { LOG_HEADER_BYTES, readRecords, recordBytesOf } from "./log.ts";
import type { ZkTransaction } from "./tree.ts";

/** Most looks find little, and zeros behind it. */
const PIECE_BYTES = 64 * 1024;

export class LogTail {
  /** The zxid of the last transaction that was given out. */
  last: bigint;
  readonly #folders: ZooKeeperFolders;
  /** Where the record behind {@link last} begins. Undefined until one was read. */
  #place: { readonly path: string; readonly offset: number } | undefined;

  constructor(folders: ZooKeeperFolders, last: bigint) {
    this.#folders = folders;
    this.last = last;
  }

  /**
   * Yields the transactions behind {@link last}, as far as they are written.
   * @param until - The last zxid that is wanted. Undefined stands for the end of the log, and the server must have stopped then.
   * @throws {@link BackupError} `GAP` if the server has transactions that its log lacks, as after it took the whole state from its leader.
   *   `DAMAGED` for a record that is not whole. A server that runs may be writing that record.
   */
  async *read(until?: bigint): AsyncGenerator<ZkTransaction, void> {
    if (until !== undefined && until <= this.last) return;
    const { logs, snapshots, logFolder } = await zooKeeperFiles(this.#folders);
    const first = this.#firstOf(logs);
    if (first < 0 && logs.length > 0 && !snapshots.some(({ zxid }) => zxid === this.last))
      throw this.#gap(`the log in ${logFolder} begins later`);
    for (const { path } of logs.slice(Math.max(first, 0))) {
      let offset = this.#place?.path === path ? this.#place.offset : 0;
      const bytes = createReadStream(path, { start: offset, highWaterMark: PIECE_BYTES });
      for await (const transaction of readRecords(bytes, path, offset)) {
        const { zxid } = transaction;
        if (until !== undefined && zxid > until) return;
        offset = Math.max(offset, LOG_HEADER_BYTES) + recordBytesOf(transaction);
        if (zxid <= this.last) continue;
        if (zxid !== this.last + 1n) this.#checkLeap(zxid, snapshots);
        // A server that runs alone lets its counter run over into the epoch.
        else if ((zxid & 0xffff_ffffn) === 0n) throw this.#gap("the counter of zxids has run over");
        this.last = zxid;
        this.#place = { path, offset };
        yield transaction;
        if (zxid === until) return;
      }
    }
    // While the server runs, its log may lag behind a snapshot. If that snapshot stands for a gap, the next transaction shows it.
    if (until === undefined) this.#checkSnapshots(2n ** 63n, snapshots);
  }

  /** The file in which reading goes on. The server may have purged it, or cut its log. */
  #firstOf(logs: readonly NumberedFile[]): number {
    const known = logs.findIndex(({ path }) => path === this.#place?.path);
    return known >= 0 ? known : logs.findLastIndex(({ zxid }) => zxid <= this.last + 1n);
  }

  #checkLeap(next: bigint, snapshots: readonly NumberedFile[]): void {
    if (isGap(this.last, next)) throw this.#gap(`the log goes on at 0x${next.toString(16)}`);
    this.#checkSnapshots(next, snapshots);
  }

  /** Zxids do not show whether the end of an epoch is missing. A snapshot between two transactions does. */
  #checkSnapshots(next: bigint, snapshots: readonly NumberedFile[]): void {
    const between = snapshots.find(({ zxid }) => zxid > this.last && zxid < next);
    if (between !== undefined) throw this.#gap(`${between.path} has a later state`);
  }

  #gap(why: string): BackupError {
    return new BackupError("GAP", `ZooKeeper's log lacks what came behind 0x${this.last.toString(16)}: ${why}.`);
  }
}
