/** Takes backups: the complete state at one position, or the log after an earlier backup. */

import { JuteReader } from "@rookery/protocol/client";
import { stat as statCodec } from "@rookery/protocol/internal";
import {
  type LogPosition,
  type StateSnapshot,
  type StorageEngine,
  TRANSACTION,
  type TransactionLog,
} from "@rookery/storage";
import { clusterIdOf, KEY_BYTES_MAX } from "@rookery/storage/internal";
import { STATE_TABLES } from "@rookery/tree";
import { decodeTransaction, STAT, TABLE } from "@rookery/tree/internal";
import { BackupError } from "@rookery/zookeeper-files";
import { scanInSlices } from "@rookery/zookeeper-files/internal";
import { BLOCK_BYTES, BlockWriter, encodeEntry, encodeRow, type Head } from "./format.ts";
import { follows, positionOf } from "./positions.ts";

/** A key that sorts after every key of the tables. */
const END = Buffer.alloc(KEY_BYTES_MAX + 1, 0xff);
const ZERO = Buffer.alloc(1);
const ENTRIES_AT_ONCE = 4096;
/** Reading rows may block on the disk, so a scan yields after this many milliseconds. */
const SLICE_MS = 2;
/**
 * A backup proceeds at its reader's speed, so its snapshot may expire. That happens if it holds disk space that writes
 * need, and the next read then fails.
 */
const MAY_EXPIRE = { onExpired: () => {} };

/**
 * Streams the engine's current state in chunks of about 256 KiB, and yields to the event loop between them. All chunks
 * come from one snapshot, so the engine may change meanwhile. The snapshot stays open until the generator ends.
 * @param takenMs - The time now. If `isCurrent`, everything that was acknowledged before this time must be in the
 *   engine.
 * @param withLog - Adds all entries that the log holds beyond the state. They are always added unless `isCurrent`:
 *   any of them may have been acknowledged, although the member's state must not contain them before the others agree.
 * @param isCurrent - False if other members may have acknowledged more than this engine's state holds.
 */
export async function* takeFull(
  engine: StorageEngine,
  takenMs: number,
  withLog = false,
  isCurrent = true,
): AsyncGenerator<Buffer, void> {
  const snapshot = engine.state.snapshot(MAY_EXPIRE);
  // mutation: unconfirmed-backup-has-log
  const hasTail = withLog || !isCurrent;
  // The state may advance meanwhile, and the log may be trimmed.
  const pin = hasTail ? engine.log.pin(snapshot.applied.index, MAY_EXPIRE) : undefined;
  try {
    const { applied: position } = snapshot;
    if (position.index === 0) {
      throw new BackupError(
        "OUT_OF_RANGE",
        "This server has no data yet: it is new, or is waiting for a snapshot. Back up a server that is serving clients.",
      );
    }
    const writer = new BlockWriter();
    const end = hasTail ? positionOf(engine.log.last) : position;
    const sinceMs = await timeOf(engine.log, position.index, 1);
    const lastMs = isCurrent ? takenMs : ((await timeOf(engine.log, end.index)) ?? (await newestChange(snapshot)));
    const untilMs = Math.max(lastMs, sinceMs ?? 0);
    yield writer.head({ ...headOf("full", engine, position, takenMs), end, sinceMs: sinceMs ?? untilMs, untilMs });
    let count = 0;
    for (let table = 0; table < STATE_TABLES.length; table++) {
      let rows: Buffer[] = [];
      let bytes = 0;
      for (let from: Buffer | undefined = ZERO; from !== undefined;) {
        const untilMs = performance.now() + SLICE_MS;
        const goesOn = (key: Uint8Array): boolean => {
          if (bytes >= BLOCK_BYTES || performance.now() > untilMs) from = Buffer.concat([key, ZERO]);
          return from === undefined;
        };
        // After a mass delete, most of a scan's time goes into deleted rows.
        const range = { from, to: END, onSkipped: goesOn };
        from = undefined;
        snapshot.scan(table, range, (key, value) => {
          const row = encodeRow(table, key, value);
          rows.push(row);
          bytes += row.length;
          return goesOn(key);
        });
        // A block may take several time slices, so that the backup's bytes do not depend on the disk's speed.
        if (bytes >= BLOCK_BYTES || (from === undefined && bytes > 0)) {
          count += rows.length;
          yield writer.rows(rows);
          rows = [];
          bytes = 0;
        }
        await snapshot.readAhead?.();
        await yieldToEventLoop();
      }
    }
    const tail = yield* entriesAfter(engine, position, end, writer);
    yield writer.end({ rows: count, ...tail });
  } finally {
    snapshot.close();
    pin?.release();
  }
}

/**
 * Streams the log after `after`, up to the state's position. All those entries are committed.
 * If later ones may have been acknowledged, the head has `logEnd`. The parameters are those of {@link takeFull}.
 * @throws {@link BackupError} `TRIMMED` when the log does not reach back that far, `GAP` when the log has another
 *   history.
 */
export async function* takeIncremental(
  engine: StorageEngine,
  after: LogPosition,
  takenMs: number,
  isCurrent = true,
): AsyncGenerator<Buffer, void> {
  const { log, state } = engine;
  const end = positionOf(state.applied);
  if (after.index > end.index) {
    throw new BackupError(
      "GAP",
      `The earlier backup ends at entry ${after.index}, and this data only at ${end.index}.`,
    );
  }
  if (after.index < log.firstIndex - 1) {
    throw new BackupError(
      "TRIMMED",
      `The log begins with entry ${log.firstIndex}, and the earlier backup ends with ${after.index}: take a full backup. ` +
        "With a larger logBytesMax, or more frequent incremental backups, the log reaches back far enough.",
    );
  }
  const pin = log.pin(after.index, MAY_EXPIRE);
  try {
    // Check before the first chunk is sent. Later, the reader would see a truncated stream without a reason.
    if (!(await continues(engine, after))) throw otherHistoryError(after);
    const writer = new BlockWriter();
    const untilMs = isCurrent ? takenMs : ((await timeOf(log, end.index)) ?? 0);
    const logEnd = isCurrent || log.last.index <= end.index ? undefined : positionOf(log.last);
    yield writer.head({ ...headOf("increment", engine, after, takenMs), end, untilMs, logEnd });
    const tail = yield* entriesAfter(engine, after, end, writer);
    yield writer.end({ rows: 0, ...tail });
  } finally {
    pin.release();
  }
}

/** Whether the log has the entry at `after`, and not another one in its place. */
async function continues({ log, state }: StorageEngine, after: LogPosition): Promise<boolean> {
  if (after.index === state.applied.index) return after.chain === state.applied.chain;
  const [next] = await log.read(after.index + 1, { entriesMax: 1, bytesMax: BLOCK_BYTES });
  return next !== undefined && follows(after, next);
}

/** The log after `after`, up to `end`. */
async function* entriesAfter(
  { log }: StorageEngine,
  after: LogPosition,
  end: LogPosition,
  writer: BlockWriter,
): AsyncGenerator<Buffer, { readonly entries: number; readonly position: LogPosition }> {
  let position = after;
  let count = 0;
  while (position.index < end.index) {
    if (log.last.index < end.index) throw tailReplacedError();
    if (position.index < log.firstIndex - 1)
      throw new BackupError(
        "TRIMMED",
        "The backup was read so slowly that the server needed the disk space of its log. Take a full backup.",
      );
    const entriesMax = Math.min(ENTRIES_AT_ONCE, end.index - position.index);
    const entries = await log.read(position.index + 1, { entriesMax, bytesMax: BLOCK_BYTES });
    count += entries.length;
    for (const entry of entries) {
      if (!follows(position, entry)) throw otherHistoryError(after);
      position = positionOf(entry);
    }
    yield writer.entries(entries.map(encodeEntry));
    await yieldToEventLoop();
  }
  if (position.chain !== end.chain) throw tailReplacedError();
  return { entries: count, position };
}

function headOf(kind: Head["kind"], engine: StorageEngine, position: LogPosition, takenMs: number): Head {
  const { meta } = engine;
  const { sid } = meta;
  // Releases up to 1.1 stored no cluster id on a server without a vote.
  const clusterId = (/^0+$/.test(meta.clusterId) && clusterIdOf(meta)) || meta.clusterId;
  return { kind, sid, clusterId, takenMs, position, stateBytes: engine.sizes().stateBytes };
}

/**
 * The time of the newest transaction among the last entries up to `index`. Undefined if the log has none there. A new
 * ensemble begins with the start of an epoch, so what is before that may be another ensemble's.
 */
async function timeOf(log: TransactionLog, index: number, lookBack = LOOK_BACK_ENTRIES): Promise<number | undefined> {
  for (let at = index; at > index - lookBack && at >= log.firstIndex && at <= log.last.index; at--) {
    const [entry] = await log.read(at, { entriesMax: 1, bytesMax: BLOCK_BYTES });
    if (entry?.kind === TRANSACTION) return decodeTransaction(entry.payload).timeMs;
  }
  return undefined;
}

/** How many entries without a transaction, such as epoch starts, may lie between two transactions. */
const LOOK_BACK_ENTRIES = 64;

/** The time of the newest change that the znodes show, for a state that came without its log. */
async function newestChange(snapshot: StateSnapshot): Promise<number> {
  let newest = 0;
  for await (const stat of scanInSlices(snapshot, TABLE.node, (_key, record) => record.subarray(-STAT.bytes))) {
    const { ctime, mtime } = statCodec.decode(new JuteReader(stat));
    newest = Math.max(newest, Number(ctime), Number(mtime));
  }
  return newest;
}

function tailReplacedError(): BackupError {
  return new BackupError("GAP", "A new leader has replaced the end of this server's log during the backup. Try again.");
}

function otherHistoryError(after: LogPosition): BackupError {
  return new BackupError(
    "GAP",
    `This log does not continue the earlier backup, which ends at entry ${after.index}: take a full backup.`,
  );
}

function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
