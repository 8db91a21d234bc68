/** Reads on in the log of a ZooKeeper server, which may be writing it. **Invariant**: no transaction is left out without an error. */
import { createReadStream } from "node:fs";
import { BackupError } from "./backup-error.ts";
import { isGap, type NumberedFile, type ZooKeeperDirectories, zooKeeperFiles } from "./files.ts";
import { LOG_HEADER_BYTES, readRecords, recordBytesOf } from "./log.ts";
import type { ZkTransaction } from "./tree.ts";

/** Most looks find little, and zeros behind it. */
const PIECE_BYTES = 64 * 1024;

export class LogTail {
  /** The zxid of the last transaction that was given out. */
  last: bigint;
  readonly #directories: ZooKeeperDirectories;
  /** The time of that transaction, if it is known. A server whose data was restored from an old copy reuses its zxids. */
  #lastMs: bigint | undefined;
  /** Where the record of {@link last} begins. Undefined until it was read. */
  #place: { readonly path: string; readonly offset: number } | undefined;

  /** @param lastMs - The time of the transaction `last`. */
  constructor(directories: ZooKeeperDirectories, last: bigint, lastMs?: number) {
    this.#directories = directories;
    this.last = last;
    this.#lastMs = lastMs === undefined ? undefined : BigInt(lastMs);
  }

  /**
   * Yields the transactions behind {@link last}, as far as they are written.
   * @param until - The last zxid that is wanted. Undefined stands for the end of the log, and the server must have stopped then.
   * @throws {@link BackupError} `GAP` if the server has transactions that its log lacks, as after it took the whole state from its leader, or
   *   if its log no longer has {@link last}. `DAMAGED` for a record that is not whole. A server that runs may be writing that record.
   */
  async *read(until?: bigint): AsyncGenerator<ZkTransaction, void> {
    if (until === this.last) return;
    const { logs, snapshots, logFolder: logDirectory } = await zooKeeperFiles(this.#directories);
    const known = logs.findIndex(({ path }) => path === this.#place?.path);
    const first = known >= 0 ? known : logs.findLastIndex(({ zxid }) => zxid <= this.last);
    // No record has the first zxid of an epoch, or one that came with a snapshot. A purge may have taken the file of the last one.
    let isAnchored =
      (this.last & 0xffff_ffffn) === 0n ||
      snapshots.some(({ zxid }) => zxid === this.last) ||
      (first < 0 && logs[0]?.zxid === this.last + 1n);
    const lost = () => this.#gap(`the log in ${logDirectory} does not have that transaction any more`);
    for (const { path } of logs.slice(Math.max(first, 0))) {
      let offset = this.#place?.path === path ? this.#place.offset : 0;
      const bytes = createReadStream(path, { start: offset, highWaterMark: PIECE_BYTES });
      for await (const transaction of readRecords(bytes, path, offset)) {
        const { zxid, timeMs } = transaction;
        const begins = Math.max(offset, LOG_HEADER_BYTES);
        offset = begins + recordBytesOf(transaction);
        if (zxid < this.last) continue;
        if (zxid === this.last) {
          if (timeMs !== (this.#lastMs ?? timeMs)) throw lost();
          isAnchored = true;
          this.#place = { path, offset: begins };
          continue;
        }
        if (!isAnchored) throw lost();
        if (until !== undefined && zxid > until) return;
        if (zxid !== this.last + 1n) this.#checkLeap(zxid, snapshots);
        // A standalone server lets its counter overflow into the epoch.
        else if ((zxid & 0xffff_ffffn) === 0n) throw this.#gap("the zxid counter has overflowed");
        [this.last, this.#lastMs, this.#place] = [zxid, timeMs, { path, offset: begins }];
        yield transaction;
        if (zxid === until) return;
      }
    }
    if (!isAnchored) throw lost();
    // While the server runs, its log may lag behind a snapshot. If that snapshot stands for a gap, the next transaction shows it.
    if (until === undefined) this.#checkSnapshots(2n ** 63n, snapshots);
  }

  #checkLeap(next: bigint, snapshots: readonly NumberedFile[]): void {
    if (isGap(this.last, next)) throw this.#gap(`the log continues at 0x${next.toString(16)}`);
    this.#checkSnapshots(next, snapshots);
  }

  /** Zxids do not show whether the end of an epoch is missing. A snapshot between two transactions does. */
  #checkSnapshots(next: bigint, snapshots: readonly NumberedFile[]): void {
    const between = snapshots.find(({ zxid }) => zxid > this.last && zxid < next);
    if (between !== undefined) throw this.#gap(`${between.path} has a later state`);
  }

  #gap(why: string): BackupError {
    return new BackupError("GAP", `ZooKeeper's log lacks the transactions after 0x${this.last.toString(16)}: ${why}.`);
  }
}
