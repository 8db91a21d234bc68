/**
 * A log in the simulator: consecutive entries after a base position. A snapshot has replaced everything up to the base.
 */
import type { ConfigurationRow, Entry, EpochRow, Position } from "@rookery/consensus";
import { ENTRY, rowOf } from "@rookery/consensus/internal";
import { isConfiguration, listsOf } from "./configurations.ts";

export class Log {
  /** The position before the first entry that is kept. */
  base: Position;
  readonly entries: Entry[];
  /** The entries that have set the configuration, oldest first. Those from before the base stay. */
  rows: ConfigurationRow[];
  /** The members that epoch starts have recorded, oldest first. They are recorded only until the first reconfig. */
  starts: ConfigurationRow[];

  constructor(base: Position, entries: Entry[] = [], rows: ConfigurationRow[] = [], starts: ConfigurationRow[] = []) {
    this.base = base;
    this.entries = entries;
    this.rows = rows;
    this.starts = starts;
  }

  /** All entries that record members, in order. */
  get memberRecords(): ConfigurationRow[] {
    return [...this.starts, ...this.rows].sort((a, b) => a.index - b.index);
  }

  get last(): Position {
    return this.entries.at(-1) ?? this.base;
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  /** The entry at an index. Undefined when a snapshot has replaced it, or when it is not written yet. */
  at(index: number): Entry | undefined {
    return this.entries[index - this.base.index - 1];
  }

  /** The chain at an index. The index of the base counts, too. */
  chainAt(index: number): number | undefined {
    return index === this.base.index ? this.base.chain : this.at(index)?.chain;
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.entries.push(entry);
      if (isConfiguration(entry)) this.rows.push(entry);
      else this.starts.push(...memberRecordsOf(entry));
    }
  }

  /** Keeps the entries up to `index`. */
  truncate(index: number): void {
    this.entries.length = Math.max(0, Math.min(this.entries.length, index - this.base.index));
    while ((this.rows.at(-1)?.index ?? 0) > index) this.rows.pop();
    while ((this.starts.at(-1)?.index ?? 0) > index) this.starts.pop();
  }

  /** Drops the entries up to `index`. */
  trim(index: number): void {
    const base = this.at(index);
    if (base === undefined) return;
    this.entries.splice(0, index - this.base.index);
    this.base = base;
  }

  /**
   * Replaces everything by a snapshot at `position`. `configuration` is what the log had set up to there, and `epochs`
   * its epochs.
   */
  reset(position: Position, configuration?: ConfigurationRow, epochs: readonly EpochRow[] = []): void {
    this.base = position;
    this.entries.length = 0;
    this.rows = configuration === undefined ? [] : [configuration];
    this.starts = startsOf(epochs);
  }

  copy(): Log {
    return new Log(this.base, this.entries.slice(), this.rows.slice(), this.starts.slice());
  }
}

/** The members that an entry records, if it is an epoch start that has them. */
export function memberRecordsOf(entry: Entry): ConfigurationRow[] {
  return entry.kind === ENTRY.epochStart ? startsOf([rowOf(entry)]) : [];
}

function startsOf(epochs: readonly EpochRow[]): ConfigurationRow[] {
  const starts = epochs.flatMap(({ epoch, startIndex: index, members: payload }) =>
    payload === undefined ? [] : [{ index, epoch, counter: 0, kind: ENTRY.epochStart, payload }],
  );
  // The byte 0 records that votes go by id. The disks that such a start names have no claim to them.
  return starts.filter((start) => listsOf(start)[0]?.data?.[0] !== 0);
}
