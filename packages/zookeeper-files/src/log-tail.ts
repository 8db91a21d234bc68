/**
 * Tails the transaction log of a ZooKeeper server, which may be writing it. **Invariant**: no transaction is skipped
 * without an error.
 */
import { createReadStream } from "node:fs";
import { BackupError } from "./backup-error.ts";
import type { ZkTransaction } from "./changes.ts";
import { isGap, type NumberedFile, type ZooKeeperDirectories, zooKeeperFiles } from "./files.ts";
import { LOG_HEADER_BYTES, readRecords, recordBytesOf } from "./log.ts";

/** Small, because most reads find few new records, followed by preallocated zeros. */
const CHUNK_BYTES = 64 * 1024;

export class LogTail {
  /** The zxid of the last transaction that was yielded. */
  last: bigint;
  readonly #directories: ZooKeeperDirectories;
  /**
   * The time of that transaction, if it is known. A server whose data was restored from an old copy reuses its zxids.
   */
  #lastMs: bigint | undefined;
  /** Where the record of {@link last} begins. Undefined until it was read. */
  #location: { readonly path: string; readonly offset: number } | undefined;

  /** @param lastMs - The time of the transaction `last`. */
  constructor(directories: ZooKeeperDirectories, last: bigint, lastMs?: number) {
    this.#directories = directories;
    this.last = last;
    this.#lastMs = lastMs === undefined ? undefined : BigInt(lastMs);
  }

  /**
   * Yields the transactions after {@link last}, as far as they are written.
   * @param until - The last zxid that is wanted. Undefined stands for the end of the log, and the server must have
   *   stopped then.
   * @throws {@link BackupError} `GAP` if the server has transactions that its log lacks, as after a full snapshot from
   *   its leader, or if its log no longer has {@link last}. `DAMAGED` for an incomplete record, which a running server
   *   may still be writing.
   */
  async *read(until?: bigint): AsyncGenerator<ZkTransaction, void> {
    if (until === this.last) return;
    const { logs, snapshots, logFolder: logDirectory } = await zooKeeperFiles(this.#directories);
    const known = logs.findIndex(({ path }) => path === this.#location?.path);
    const first = known >= 0 ? known : logs.findLastIndex(({ zxid }) => zxid <= this.last);
    // The first zxid of an epoch has no record, and neither has one that came with a snapshot. A purge may have deleted
    // the file with the last record.
    let isAnchored =
      (this.last & 0xffff_ffffn) === 0n ||
      snapshots.some(({ zxid }) => zxid === this.last) ||
      (first < 0 && logs[0]?.zxid === this.last + 1n);
    const lost = () => this.#gap(`the log in ${logDirectory} does not have that transaction any more`);
    for (const { path } of logs.slice(Math.max(first, 0))) {
      let offset = this.#location?.path === path ? this.#location.offset : 0;
      const bytes = createReadStream(path, { start: offset, highWaterMark: CHUNK_BYTES });
      for await (const transaction of readRecords(bytes, path, offset)) {
        const { zxid, timeMs } = transaction;
        const begins = Math.max(offset, LOG_HEADER_BYTES);
        offset = begins + recordBytesOf(transaction);
        if (zxid < this.last) continue;
        if (zxid === this.last) {
          if (timeMs !== (this.#lastMs ?? timeMs)) throw lost();
          isAnchored = true;
          this.#location = { path, offset: begins };
          continue;
        }
        if (!isAnchored) throw lost();
        if (until !== undefined && zxid > until) return;
        if (zxid !== this.last + 1n) this.#checkZxidJump(zxid, snapshots);
        // A standalone server lets its counter overflow into the epoch.
        else if ((zxid & 0xffff_ffffn) === 0n) throw this.#gap("the zxid counter has overflowed");
        [this.last, this.#lastMs, this.#location] = [zxid, timeMs, { path, offset: begins }];
        yield transaction;
        if (zxid === until) return;
      }
    }
    if (!isAnchored) throw lost();
    // While the server runs, its log may lag behind a snapshot. If that snapshot covers a gap, the next transaction
    // reveals it.
    if (until === undefined) this.#checkSnapshots(2n ** 63n, snapshots);
  }

  #checkZxidJump(next: bigint, snapshots: readonly NumberedFile[]): void {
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
