/** Restores backups into an empty storage engine, and checks backups without an engine. */
import type { Lineage } from "@rookery/protocol/peer";
import {
  type Installation,
  type LogEntry,
  type LogPosition,
  type StateChange,
  type StorageEngine,
  TRANSACTION,
} from "@rookery/storage";
import { INSTALL_BYTES_MAX } from "@rookery/storage/internal";
import { Tree } from "@rookery/tree";
import {
  CONFIG_PATH,
  decodeTransaction,
  EPOCH_MEMBERS_KEY,
  type Intent,
  MEMBERS_KEY,
  rowOfLineage,
  TABLE,
} from "@rookery/tree/internal";
import { BackupError } from "@rookery/zookeeper-files";
import { zxidOf, zxidText } from "@rookery/zookeeper-files/internal";
import { BLOCK_BYTES, type Block, type End, type Head, readBlocks } from "./format.ts";
import { beginIncarnation, type Clock, SYSTEM_CLOCK, useNewestFormat } from "./incarnation.ts";
import { lineageAmong } from "./lineage.ts";
import { follows, isAfter, positionOf } from "./positions.ts";
import { replay } from "./replay.ts";
import { type OnProgress, Share } from "./share.ts";

/**
 * The log is applied and trimmed whenever it has got so many bytes of entries. The incremental backups of a day may be
 * far larger than the disk.
 */
const UNAPPLIED_BYTES_MAX = 16 << 20;

/** One file of a backup. */
export interface Part {
  readonly name: string;
  open(): AsyncIterable<Uint8Array>;
  /**
   * Set for a full backup whose last entries are known never to have been committed. Only those that an incremental
   * backup follows are restored.
   */
  readonly hasDiscardedTail?: boolean;
}

/** The point in time to restore: every transaction up to this zxid, or up to this time on the servers' clocks. */
export interface Until {
  readonly zxid?: bigint | undefined;
  readonly timeMs?: number | undefined;
}

export interface RestoreOptions {
  /** The data is a copy, as for staging, and never stops its source. */
  readonly isClone?: boolean | undefined;
  /**
   * The data replaces its source, whose servers stop on any contact with it. The backup of an ensemble with several
   * members needs this option or `isClone`.
   */
  readonly replaces?: boolean | undefined;
}

export interface Restored {
  readonly position: LogPosition;
  readonly rows: number;
  readonly entries: number;
  /** Whether the parts reach the requested point in time. If not, the data is older. */
  readonly isReached: boolean;
  /** The ensemble from which the backup was taken, and the time up to which the restored data has its writes. */
  readonly source?: { readonly clusterId: string; readonly untilMs: number };
}

/**
 * Restores a full backup, and then the incremental backups that follow it, in this order. The engine must never have
 * been used before. Its next epoch is above all that clients can have seen, see {@link beginIncarnation}.
 * @param onProgress - Gets bytes that are done, and at times how much of the current part is, from 0 to 1.
 * @throws {@link BackupError}; the engine's contents are then unusable.
 */
export async function restore(
  engine: StorageEngine,
  parts: readonly Part[],
  until: Until = {},
  onProgress: (bytes: number, share?: number) => void = () => {},
  clock: Clock = SYSTEM_CLOCK,
  { isClone = false, replaces = false }: RestoreOptions = {},
): Promise<Restored> {
  if (isClone && replaces) throw new TypeError("a restore is either a clone or a replacement");
  const [first, ...increments] = parts;
  if (first === undefined) throw new BackupError("GAP", "There is no backup to restore.");
  const tail = new Tail(engine, until, onProgress);
  const { head, rows } = await withPartName(first, () => restoreFull(engine, first, tail, onProgress));
  for (const part of increments) {
    if (tail.isReached) break;
    await withPartName(part, () => restoreIncrement(part, tail, onProgress));
  }
  if (first.hasDiscardedTail !== true) await tail.finish(first.name);
  const { last } = engine.log;
  await replay(engine, last.index, false, () => onProgress(0));
  const intent = isClone ? "clone" : replaces ? "replace" : "unsaid";
  // mutation: restore-needs-intent
  if (intent === "unsaid" && hasSeveralMembers(engine)) throw withoutIntent(head.clusterId);
  await useNewestFormat(engine);
  await beginIncarnation(engine, last.epoch, clock);
  await recordSource(engine, head.clusterId, intent);
  const source = { clusterId: head.clusterId, untilMs: tail.untilMs };
  return { position: positionOf(last), rows, entries: tail.count, isReached: tail.hasAll, source };
}

function hasSeveralMembers({ state }: StorageEngine): boolean {
  const config = new Tree(state, { cacheBytesMax: 1 << 20 }).find(CONFIG_PATH)?.data();
  return (config?.toString("utf8").match(/^server\./gm)?.length ?? 0) > 1;
}

function withoutIntent(clusterId: string): BackupError {
  return new BackupError(
    "NO_INTENT",
    `This is a backup of ensemble ${clusterId}, so say what becomes of that ensemble. With --replace (replaces), its servers ` +
      "stop when they meet the restored one. With --clone (isClone), as for a drill or staging, it goes on.",
  );
}

async function restoreIncrement({ name, open }: Part, tail: Tail, onProgress: OnProgress): Promise<void> {
  const share = new Share();
  for await (const block of readBlocks(open(), name)) {
    onProgress(0, share.value);
    share.take(block);
    if (block.type === "head") await tail.begin(block.head, name);
    else if (block.type === "entries") await tail.append(block.entries, name);
    if (tail.isReached) return;
  }
}

/** Attributes an error to its part. */
async function withPartName<T>({ name }: Part, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof BackupError) error.part = name;
    throw error;
  }
}

/** Appends the entries after the state, up to the requested point in time. */
class Tail {
  count = 0;
  isReached = false;
  readonly #engine: StorageEngine;
  readonly until: Until;
  /**
   * The full backup of a stopped server has its whole log, whose end may never have been committed. Those entries are
   * held here, and apply only where no incremental backup has others.
   */
  #held: LogEntry[] = [];
  /** Up to when the full backup is complete, with those entries. */
  #heldUntilMs = 0;
  #untilMs = 0;
  #unappliedBytes = 0;
  /** The time of the first transaction that was left out. */
  #excludedMs: number | undefined;
  readonly #onProgress: (bytes: number) => void;

  constructor(engine: StorageEngine, until: Until, onProgress: (bytes: number) => void) {
    this.#engine = engine;
    this.until = until;
    this.#onProgress = onProgress;
  }

  /** Whether all entries up to the requested point in time were found. */
  get hasAll(): boolean {
    const { zxid, timeMs } = this.until;
    if (this.isReached || (zxid === undefined && timeMs === undefined)) return true;
    return (
      (zxid !== undefined && zxidOf(this.#engine.log.last) >= zxid) || (timeMs !== undefined && this.#untilMs >= timeMs)
    );
  }

  /** The time up to which the restored data has every write. */
  get untilMs(): number {
    return this.#excludedMs ?? Math.max(this.#untilMs, this.#heldUntilMs);
  }

  beginFull({ takenMs, untilMs = takenMs }: Head): void {
    this.#heldUntilMs = untilMs;
  }

  hold(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.#held.push(entry);
  }

  /** Begins an incremental backup. It may overlap what is restored already; both must then hold the same entries. */
  async begin({ kind, position, takenMs, untilMs = takenMs }: Head, name: string): Promise<void> {
    if (kind === "full") {
      throw new BackupError(
        "GAP",
        `${name} is a full backup: specify one full backup, followed by its incremental backups.`,
      );
    }
    this.#untilMs = Math.max(this.#untilMs, untilMs);
    const { last } = this.#engine.log;
    if (position.index < last.index || (position.index === last.index && position.chain === last.chain)) return;
    const at = this.#held.findIndex(({ index, chain }) => index === position.index && chain === position.chain);
    if (at >= 0 && position.index > last.index) return this.append(this.#held.splice(0, at + 1), name);
    const end = this.#held.at(-1) ?? last;
    const before = isAfter(end, last) ? end : last;
    throw new BackupError(
      "GAP",
      `${name} begins after ${zxidText(position)} (entry ${position.index}), but the preceding backup ends at ${zxidText(before)} ` +
        `(entry ${before.index}). Specify every incremental backup since the full backup, in order.`,
    );
  }

  /** Appends the full backup's tail beyond all incremental backups, unless those show that it was discarded. */
  async finish(name: string): Promise<void> {
    if (this.isReached) return;
    const { last } = this.#engine.log;
    const next = this.#held.find(({ index }) => index > last.index);
    if (next !== undefined && !follows(last, next)) return;
    await this.append(this.#held, name);
    this.#untilMs = Math.max(this.#untilMs, this.#heldUntilMs);
  }

  async append(entries: readonly LogEntry[], name: string): Promise<void> {
    let wanted: LogEntry[] = [];
    let bytes = 0;
    let last: LogPosition = this.#engine.log.last;
    for (const entry of entries) {
      if (entry.index <= last.index) continue;
      if (!follows(last, entry)) throw new BackupError("GAP", `${name} does not continue the preceding backup.`);
      this.isReached ||= this.#isBehind(entry);
      if (this.isReached && entry.kind === TRANSACTION) this.#excludedMs ??= decodeTransaction(entry.payload).timeMs;
      if (this.isReached) break;
      last = entry;
      wanted.push(entry);
      this.count++;
      bytes += entry.payload.length;
      this.#onProgress(entry.payload.length);
      if (bytes < BLOCK_BYTES) continue;
      await this.#write(wanted, bytes);
      wanted = [];
      bytes = 0;
    }
    if (wanted.length > 0) await this.#write(wanted, bytes);
  }

  /** No entry that gets here is taken back, so the state may have it at once. */
  async #write(entries: readonly LogEntry[], bytes: number): Promise<void> {
    const { log } = this.#engine;
    const { index } = entries.at(-1) as LogEntry;
    await log.append(entries, index);
    this.#unappliedBytes += bytes;
    // mutation: restore-applies-as-it-goes
    if (this.#unappliedBytes < UNAPPLIED_BYTES_MAX) return;
    this.#unappliedBytes = 0;
    await replay(this.#engine, index, false, () => this.#onProgress(0));
    await log.trim(index);
  }

  #isBehind(entry: LogEntry): boolean {
    const { zxid, timeMs } = this.until;
    if (zxid !== undefined && zxidOf(entry) > zxid) return true;
    return timeMs !== undefined && entry.kind === TRANSACTION && decodeTransaction(entry.payload).timeMs > timeMs;
  }
}

/** Resolves to the head of the backup, and the number of rows. */
async function restoreFull(
  engine: StorageEngine,
  { name, open }: Part,
  tail: Tail,
  onProgress: OnProgress,
): Promise<{ readonly head: Head; readonly rows: number }> {
  let head: Head | undefined;
  let installation: Installation | undefined;
  let isInForce = false;
  let rows = 0;
  const share = new Share();
  const finish = async () => {
    if (!isInForce) await installation?.finish();
    isInForce = true;
  };
  try {
    for await (const block of readBlocks(open(), name)) {
      share.take(block);
      if (block.type === "head") {
        checkBegins(block.head, tail.until, name);
        tail.beginFull(block.head);
        head = block.head;
        installation = await engine.install(block.head.position);
      } else if (block.type === "rows") {
        // The restored data may be for other servers, whose settings define the members.
        onProgress(await putRows(installation as Installation, block.rows.filter(isNotMembers)), share.value);
        rows += block.rows.length;
      } else {
        await finish();
        if (block.type === "entries") tail.hold(block.entries);
      }
    }
    return { head: head as Head, rows };
  } catch (error) {
    if (!isInForce) await installation?.abort().catch(() => {});
    throw error;
  }
}

function checkBegins(
  { kind, position, takenMs, sinceMs = takenMs }: Head,
  { zxid, timeMs }: Until,
  name: string,
): void {
  if (kind !== "full") {
    throw new BackupError("GAP", `${name} is an incremental backup: specify its full backup before it.`);
  }
  if (zxid !== undefined && zxidOf(position) > zxid) {
    throw new BackupError(
      "OUT_OF_RANGE",
      `${name} holds the state at ${zxidText(position)}, which is after the requested zxid: use an earlier backup.`,
    );
  }
  if (timeMs !== undefined && sinceMs > timeMs) {
    throw new BackupError(
      "OUT_OF_RANGE",
      `${name} holds the state of ${new Date(sinceMs).toISOString()}, which is after the requested time: use an earlier backup.`,
    );
  }
}

/**
 * Records where the data comes from. The members that its epoch starts name are those of the source, and must not count
 * any more.
 */
async function recordSource({ state, meta }: StorageEngine, source: string, intent: Intent): Promise<void> {
  const lineage = rowOfLineage(state, source, meta.acceptedEpoch + 1, intent);
  // mutation: record-source
  await state.commit([lineage, { table: TABLE.meta, key: EPOCH_MEMBERS_KEY, value: undefined }], state.applied);
}

function isNotMembers({ table, key }: StateChange): boolean {
  return table !== TABLE.meta || !MEMBERS.equals(key);
}

const MEMBERS = Buffer.from(MEMBERS_KEY);

/** Installs rows in chunks. Resolves to their total size in bytes. */
export async function putRows(installation: Installation, rows: Iterable<StateChange>): Promise<number> {
  let chunk: StateChange[] = [];
  let bytes = 0;
  let total = 0;
  for (const row of rows) {
    const size = row.key.length + (row.value?.length ?? 0);
    if (chunk.length > 0 && bytes + size > INSTALL_BYTES_MAX) {
      await installation.put(chunk);
      chunk = [];
      bytes = 0;
    }
    chunk.push(row);
    bytes += size;
    total += size;
  }
  if (chunk.length > 0) await installation.put(chunk);
  return total;
}

/** What {@link verify} has found in a backup after reading every byte. */
export interface Verified extends Head, Pick<End, "rows" | "entries"> {
  /** The position at which the backup ends. */
  readonly end: LogPosition;
  /** Where the data of a full backup comes from, if its ensemble was restored. */
  readonly lineage?: Lineage;
}

/** Reads every byte and every checksum. @throws {@link BackupError} */
export async function verify(
  { name, open }: Part,
  onProgress: (bytes: number, share?: number) => void = () => {},
): Promise<Verified> {
  const check = new Check(name);
  for await (const block of readBlocks(open(), name)) {
    check.take(block);
    onProgress(bytesOf(block), check.share.value);
  }
  return check.finish();
}

/**
 * Yields a backup's chunks, each after its block was verified. The last chunks follow only if the backup is consistent.
 * @param check - Has the head after the first chunk, and the summary at the end.
 */
export async function* checked(bytes: AsyncIterable<Uint8Array>, check: Check): AsyncGenerator<Uint8Array, void> {
  const read: Uint8Array[] = [];
  const tapped = (async function* () {
    for await (const chunk of bytes) {
      read.push(chunk);
      yield chunk;
    }
  })();
  for await (const block of readBlocks(tapped, check.name)) {
    check.take(block);
    if (block.type === "end") check.finish();
    yield* read.splice(0);
  }
}

/** Checks that the blocks of a backup are consistent. */
export class Check {
  /** The backup's name in error messages. */
  readonly name: string;
  readonly share = new Share();
  #head: Head | undefined;
  #last: LogPosition | undefined;
  #rows = 0;
  #entries = 0;
  #end: End | undefined;
  #lineage: Lineage | undefined;

  constructor(name: string) {
    this.name = name;
  }

  /** The first block. Undefined before it was taken. */
  get head(): Head | undefined {
    return this.#head;
  }

  take(block: Block): void {
    this.share.take(block);
    if (block.type === "head") {
      this.#head = block.head;
      this.#last = block.head.position;
    } else if (block.type === "rows") {
      this.#rows += block.rows.length;
      this.#lineage ??= lineageAmong(block.rows);
    } else if (block.type === "entries") {
      this.#entries += block.entries.length;
      for (const entry of block.entries) {
        if (!follows(this.#last as LogPosition, entry))
          throw new BackupError("DAMAGED", `${this.name} has a gap before entry ${entry.index}.`);
        this.#last = positionOf(entry);
      }
    } else {
      this.#end = block.end;
    }
  }

  /** Must be called after the last block. */
  finish(): Verified {
    const end = this.#end;
    if (end?.rows !== this.#rows || end.entries !== this.#entries || end.position.index !== this.#last?.index) {
      throw new BackupError("DAMAGED", `${this.name} does not match its end block. Use another backup.`);
    }
    const found = { rows: this.#rows, entries: this.#entries, end: end.position };
    return { ...(this.#head as Head), ...found, ...(this.#lineage && { lineage: this.#lineage }) };
  }
}

export function bytesOf(block: Block): number {
  if (block.type === "rows") {
    return block.rows.reduce((bytes, { key, value }) => bytes + key.length + (value?.length ?? 0), 0);
  }
  return block.type === "entries" ? block.entries.reduce((bytes, { payload }) => bytes + payload.length, 0) : 0;
}
