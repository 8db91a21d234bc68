/**
 * The log of an engine on a medium. Reads see an entry as soon as it is appended. The entry counts as durable once it
 * is written.
 */

import { StorageError } from "./engine.ts";
import type { EngineHost } from "./engine-host.ts";
import { checkAppend, invariant, Pins } from "./invariant.ts";
import type { Expiry, LogEntry, LogPosition, Pin, ReadLimit, TransactionLog } from "./log.ts";
import type { Write } from "./medium.ts";

/**
 * Limits for the written entries that stay in memory. Entries that are not written yet stay there in any case.
 * Few, since a leader keeps the newest entries itself. Entries that outlive two collections of the young generation
 * made a write take a tenth more CPU time, and large ones are then freed only by a full collection.
 */
const TAIL_ENTRIES_MAX = 1024;
const TAIL_BYTES_MAX = 2 * 1024 * 1024;
/** How many entries of several appends may share one write. A single append is never divided. */
const BATCH_ENTRIES_MAX = 4096;
const UNSET = Promise.resolve();

/** The appends that share one write. More can join until the write begins. */
interface Batch {
  readonly type: "append";
  readonly entries: LogEntry[];
  readonly checksums: number[];
  commitHint: number;
  /** The index up to which the write will confirm entries. A truncation lowers it. */
  upTo: number;
  done: Promise<void>;
}

export class LogOn implements TransactionLog {
  onSurplus: (() => void) | undefined;
  readonly #engine: EngineHost;
  /** The position before the oldest entry of the log. */
  #base: LogPosition;
  #last: LogPosition;
  #durableIndex: number;
  /** The newest entries, in memory. They include all that are not durable yet. */
  readonly #tail: LogEntry[] = [];
  #tailBytes = 0;
  /** What is not written yet, in order. */
  readonly #writing: Batch[] = [];
  /** Counts the changes that take entries back, so that a read notices one. */
  #version = 0;
  readonly #pins = new Pins();

  constructor(engine: EngineHost) {
    const { base, last } = engine.medium.found;
    this.#engine = engine;
    this.#base = base;
    this.#last = last;
    this.#durableIndex = last.index;
  }

  get firstIndex(): number {
    return this.#base.index + 1;
  }

  get last(): LogPosition {
    return this.#last;
  }

  get durableIndex(): number {
    return this.#durableIndex;
  }

  get appendableBytes(): number {
    return this.#engine.appendableBytes;
  }

  get surplus(): number {
    const { medium } = this.#engine;
    const upTo = this.#trimmable;
    const surplus = medium.surplusUpTo?.(upTo) ?? Math.min(medium.logSurplus ?? 0, upTo);
    return surplus > this.#base.index ? surplus : 0;
  }

  get bytesMax(): number | undefined {
    return this.#engine.medium.logBytesMax;
  }

  bytesAfter(index: number): number | undefined {
    return this.#engine.medium.logBytesAfter?.(index);
  }

  append(entries: readonly LogEntry[], commitHint: number): Promise<void> {
    this.#engine.assertWritable();
    const checksums = checkAppend(this.#last, entries);
    // Check the disk space before anything changes. Otherwise the log could take a later append without this one.
    const refusal = this.#refusal({ type: "append", entries, commitHint });
    if (refusal) return Promise.reject(refusal);
    if (entries.length === 0) return this.written(this.#last.index);
    const batch = this.#openBatch();
    for (const entry of entries) {
      batch.entries.push(entry);
      this.#tail.push(entry);
      this.#tailBytes += entry.payload.length;
    }
    for (const checksum of checksums) batch.checksums.push(checksum);
    this.#last = entries.at(-1) as LogEntry;
    batch.upTo = this.#last.index;
    batch.commitHint = Math.max(batch.commitHint, Math.min(commitHint, this.#last.index));
    return batch.done;
  }

  overlaps(entries: readonly LogEntry[]): boolean {
    return this.#engine.overlaps(entries);
  }

  async written(index: number): Promise<void> {
    if (this.#engine.failure) throw this.#engine.failure;
    if (index <= this.#durableIndex) return;
    for (const { upTo, done } of this.#writing) {
      if (upTo >= index) return done;
    }
  }

  /** @param isForMedium - The medium itself asks, which it may do while it closes. */
  async read(from: number, limit: ReadLimit, isForMedium = false): Promise<readonly LogEntry[]> {
    if (!isForMedium) this.#engine.assertReadable();
    const { entriesMax, bytesMax } = limit;
    const found: LogEntry[] = [];
    let bytes = 0;
    const take = (entries: readonly LogEntry[], at = 0): boolean => {
      for (; at < entries.length; at++) {
        const entry = entries[at] as LogEntry;
        bytes += entry.payload.length;
        if (found.length > 0 && (found.length >= entriesMax || bytes > bytesMax)) return false;
        found.push(entry);
      }
      return true;
    };
    for (;;) {
      const next = from + found.length;
      if (next < this.firstIndex || next > this.#last.index) {
        if (found.length > 0) return found;
        throw new RangeError(`log entry ${from} is outside ${this.firstIndex}..${this.#last.index}`);
      }
      const tailFirst = this.#last.index - this.#tail.length + 1;
      if (next >= tailFirst) {
        take(this.#tail, next - tailFirst);
        return found;
      }
      const to = Math.min(tailFirst - 1, next + Math.max(1, Math.min(entriesMax, TAIL_ENTRIES_MAX)) - 1);
      let part = this.#engine.medium.readLog(next, to, Math.min(bytesMax, TAIL_BYTES_MAX));
      if (part instanceof Promise) {
        const version = this.#version;
        part = await part.catch((error: Error) => {
          if (version === this.#version) throw error;
          return [];
        });
        // Entries were taken back meanwhile. Those that were found may not be part of the log any more, so read again.
        if (version !== this.#version) return this.read(from, limit);
      }
      // Without this check, a medium that has lost entries would keep this loop running, or hand out a log with a gap.
      if (part[0]?.index !== next || part.at(-1)?.index !== next + part.length - 1)
        throw new StorageError(
          "CORRUPT",
          `${this.#engine.medium.name} has lost log entries between ${next} and ${to}.`,
        );
      if (!take(part)) return found;
    }
  }

  async truncate(index: number): Promise<void> {
    const engine = this.#engine;
    engine.assertWritable();
    const lowest = Math.max(this.#base.index, engine.state.applied.index);
    invariant(
      index >= lowest && index <= this.#last.index,
      () => `truncation to ${index}, outside ${lowest}..${this.#last.index}`,
    );
    const refusal = this.#refusal({ type: "truncate", index });
    if (refusal) throw refusal;
    const last = this.#positionOf(index);
    this.#version++;
    while ((this.#tail.at(-1)?.index ?? 0) > index) this.#tailBytes -= this.#tail.pop()?.payload.length ?? 0;
    this.#last = last;
    this.#durableIndex = Math.min(this.#durableIndex, index);
    for (const batch of this.#writing) batch.upTo = Math.min(batch.upTo, index);
    await engine.write({ type: "truncate", index, last });
  }

  async trim(index: number): Promise<void> {
    const engine = this.#engine;
    engine.assertOpen();
    if (engine.failure) throw engine.failure;
    const upTo = Math.min(index, this.#trimmable);
    if (upTo <= this.#base.index) return;
    const base = engine.medium.dropTo?.(upTo) ?? this.#positionOf(upTo);
    this.#base = base;
    while ((this.#tail[0]?.index ?? Number.POSITIVE_INFINITY) <= base.index)
      this.#tailBytes -= this.#tail.shift()?.payload.length ?? 0;
    await engine.write({ type: "trim", base });
  }

  pin(index: number, expiry?: Expiry): Pin {
    this.#engine.assertOpen();
    return this.#pins.add(index, this.firstIndex, expiry);
  }

  /** Releases the pins that may expire and keep entries up to `index` from being trimmed. */
  expirePins(index: number): void {
    this.#pins.expireBelow(index);
  }

  /** Empties the log, after an installation has replaced the state. */
  restart(position: LogPosition): void {
    this.#version++;
    this.#tail.length = 0;
    this.#tailBytes = 0;
    this.#base = position;
    this.#last = position;
    this.#durableIndex = position.index;
  }

  /** The batch that waits for the medium, with space for more. */
  #openBatch(): Batch {
    const engine = this.#engine;
    const newest = this.#writing.at(-1);
    if (newest !== undefined && newest.entries.length < BATCH_ENTRIES_MAX && engine.isLast(newest)) return newest;
    const batch: Batch = {
      type: "append",
      entries: [],
      checksums: [],
      commitHint: 0,
      upTo: 0,
      done: UNSET,
    };
    this.#writing.push(batch);
    batch.done = new Promise((resolve, reject) => {
      engine.enqueue(batch, (error) => {
        this.#writing.shift();
        if (error) return reject(error);
        this.#durableIndex = Math.max(this.#durableIndex, batch.upTo);
        this.#shrink();
        resolve();
      });
    });
    return batch;
  }

  /**
   * Why a write cannot be taken. Before the log refuses one for want of space, its owner may drop what the state holds.
   */
  #refusal(write: Write): StorageError | undefined {
    const engine = this.#engine;
    if (engine.failure) return engine.failure;
    const refusal = engine.logRefusal(write);
    if (refusal === undefined || this.onSurplus === undefined || this.surplus === 0) return refusal;
    this.onSurplus();
    return engine.failure ?? engine.logRefusal(write);
  }

  /** Never an entry that the state has not applied: after a crash, no other copy would exist here. */
  get #trimmable(): number {
    return Math.min(this.#engine.state.applied.index, this.#durableIndex, this.#pins.lowest);
  }

  #positionOf(index: number): LogPosition {
    if (index === this.#last.index) return positionOf(this.#last);
    if (index === this.#base.index) return this.#base;
    const { medium } = this.#engine;
    const inTail = this.#tail[index - (this.#last.index - this.#tail.length + 1)];
    if (inTail !== undefined) return positionOf(inTail);
    if (medium.positionOf !== undefined) return medium.positionOf(index);
    const [entry] = medium.readLog(index, index, 1) as readonly LogEntry[];
    invariant(entry !== undefined, () => `${medium.name} has lost log entry ${index}`);
    return positionOf(entry);
  }

  /** Drops older, written entries from memory. It drops many at a time, so that this runs rarely. */
  #shrink(): void {
    if (this.#tail.length <= TAIL_ENTRIES_MAX && this.#tailBytes <= TAIL_BYTES_MAX) return;
    let count = 0;
    let bytes = this.#tailBytes;
    while (
      (this.#tail[count]?.index ?? Number.POSITIVE_INFINITY) < this.#durableIndex &&
      (this.#tail.length - count > TAIL_ENTRIES_MAX / 2 || bytes > TAIL_BYTES_MAX / 2)
    )
      bytes -= this.#tail[count++]?.payload.length ?? 0;
    this.#tail.splice(0, count);
    this.#tailBytes = bytes;
  }
}

/** The position alone, so that it keeps no entry's payload in memory. */
export function positionOf({ index, epoch, counter, chain }: LogPosition): LogPosition {
  return { index, epoch, counter, chain };
}
