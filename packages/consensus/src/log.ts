/**
 * The log as the core sees it: its newest entries, which of them are durable, and the operations on their way to the
 * disk. Memory is ahead of the disk. A completed operation confirms only what still exists (§5.2).
 */
import { isConfiguration } from "./configuration.ts";
import { GENESIS_ROW, markedAt, rowOf, zxidAt } from "./epoch-table.ts";
import { broken, invariant } from "./invariants.ts";
import {
  type BootState,
  type ConfigurationRow,
  ENTRY,
  type Entry,
  type EpochRow,
  type Limits,
  type Position,
  type Promises,
  type StoreOperation,
  UNKNOWN_CHAIN,
} from "./types.ts";

interface Pending {
  readonly sequence: number;
  /** The last index that is durable once this operation has completed. A truncation lowers it. */
  upTo: number;
  readonly bytes: number;
  readonly then: (() => void) | undefined;
}

export class CoreLog {
  /** Oldest entry that can still be read back. */
  firstIndex: number;
  last: Position;
  durable: number;
  rows: EpochRow[];
  /** The entries that set the configuration (D9): the last one that is applied, and all after it. */
  configurations: ConfigurationRow[];
  /** Called when the last of {@link configurations} changes, or the last epoch start that names the members does. */
  onConfiguration: () => void = () => {};
  /** The commit index of the core. */
  committed: number;
  private applied: number;
  private readonly limits: Limits;
  private tail: Entry[] = [];
  /** The position before the first entry of `tail`. */
  private before: Position;
  private tailBytes = 0;
  private unstored: Entry[] = [];
  /** Bytes that are appended and not on the disk. */
  undurableBytes = 0;
  private pending: Pending[] = [];
  private sequence = 0;

  constructor(boot: BootState, limits: Limits) {
    this.limits = limits;
    this.firstIndex = boot.firstIndex;
    this.last = boot.last;
    this.before = boot.last;
    this.durable = boot.last.index;
    this.committed = boot.applied.index;
    this.applied = boot.applied.index;
    this.configurations = [...(boot.configurations ?? [])];
    // If the oldest row begins with the first entry, no row is missing. Row 0 then stands for the beginning, which all
    // logs of an ensemble share even if they share nothing else.
    // mutation: complete-epoch-table
    const complete = (boot.epochs[0]?.startIndex ?? 1) === 1;
    this.rows = complete ? [GENESIS_ROW, ...boot.epochs] : [...boot.epochs];
    const zxid = zxidAt(this.rows, boot.last.index);
    invariant(
      zxid !== undefined && zxid.epoch === boot.last.epoch && zxid.counter === boot.last.counter,
      () => `the epoch rows say that the last entry is ${zxid?.epoch}/${zxid?.counter}`,
    );
  }

  /** Oldest entry in memory; `last.index + 1` when none is. */
  get tailFirst(): number {
    return this.before.index + 1;
  }

  /** Some appended entries have not been handed to the disk. */
  get hasUnstored(): boolean {
    return this.unstored.length > 0;
  }

  entry(index: number): Entry | undefined {
    return this.tail[index - this.tailFirst];
  }

  /** The entries in memory from `from` on, within the limits. At least one, however long it is. */
  slice(from: number, to: number, entriesMax: number, bytesMax: number): Entry[] {
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= to && entries.length < entriesMax; index++) {
      const entry = this.entry(index) as Entry;
      bytes += entry.payload.length;
      if (bytes > bytesMax && entries.length > 0) break;
      entries.push(entry);
    }
    return entries;
  }

  /**
   * The position of the entry at `index`. Its chain may be unknown. Undefined after the last entry, and where no row
   * reaches.
   */
  positionAt(index: number): Position | undefined {
    if (index === this.last.index) return this.last;
    if (index === this.before.index) return this.before;
    const entry = this.entry(index);
    if (entry !== undefined) return entry;
    if (index > this.last.index) return undefined;
    const zxid = zxidAt(this.rows, index);
    const mark = zxid?.counter === 1 ? this.rows.find(({ epoch }) => epoch === zxid.epoch)?.mark : undefined;
    return zxid && { index, epoch: zxid.epoch, counter: zxid.counter, chain: mark ?? UNKNOWN_CHAIN };
  }

  append(entry: Entry): void {
    const { last } = this;
    // I18: the index grows by one per entry, and so does the counter within an epoch.
    const opens = entry.kind === ENTRY.epochStart;
    const follows = opens
      ? entry.epoch > last.epoch && entry.counter === 0
      : entry.epoch === last.epoch && entry.counter === last.counter + 1;
    if (!follows || entry.index !== last.index + 1)
      throw broken(
        `entry ${entry.index} (${entry.epoch}/${entry.counter}) after ${last.index} (${last.epoch}/${last.counter})`,
      );
    this.tail.push(entry);
    this.tailBytes += entry.payload.length;
    this.undurableBytes += entry.payload.length;
    this.unstored.push(entry);
    this.last = entry;
    if (entry.counter === 1) this.rows = markedAt(this.rows, entry);
    if (opens) {
      const row = rowOf(entry);
      this.rows.push(row);
      // Drops the oldest rows. Epochs of entries that may still be compared with a leader's stay: the
      // epoch of the last committed entry, and all later ones.
      // mutation: keep-uncommitted-epochs
      while (this.rows.length > this.limits.epochRows && (this.rows[1] as EpochRow).startIndex <= this.committed)
        this.rows.shift();
      if (row.members !== undefined) this.onConfiguration();
    } else if (entry.kind !== ENTRY.transaction && isConfiguration(entry.kind)) {
      this.configure(entry);
    }
  }

  /** I11: a change of the configuration ends before the next one begins. */
  private configure({ index, epoch, counter, kind, payload }: Entry): void {
    const { configurations } = this;
    if ((configurations.at(-1)?.kind === ENTRY.reconfig) !== (kind === ENTRY.reconfigDone))
      throw broken(`entry ${index} of kind ${kind} follows one of kind ${configurations.at(-1)?.kind}`);
    configurations.push({ index, epoch, counter, kind, payload });
    const settled = Math.min(this.committed, this.applied);
    while (configurations.length > 1 && (configurations[1] as ConfigurationRow).index <= settled)
      configurations.shift();
    this.onConfiguration();
  }

  /**
   * Deletes everything after `position`. The caller passes the whole position, since the log may not have its chain in
   * memory.
   */
  truncate(position: Position, stores: StoreOperation[], commit: number): void {
    const { index } = position;
    // mutation: truncate-below-commit
    invariant(index >= commit, () => `truncation to ${index}, below the committed ${commit}`); // I7
    this.store(stores, commit);
    while (this.tail.length > 0 && (this.tail.at(-1) as Entry).index > index) {
      this.tailBytes -= (this.tail.pop() as Entry).payload.length;
    }
    if (this.before.index > index) this.before = position;
    const rows = this.rows.length;
    while (this.rows.length > 1 && (this.rows.at(-1) as EpochRow).startIndex > index) this.rows.pop();
    if (position.counter === 0) this.rows = markedAt(this.rows, position);
    const before = this.configurations.length;
    // mutation: truncate-configurations
    while ((this.configurations.at(-1)?.index ?? 0) > index) this.configurations.pop();
    this.last = position;
    this.durable = Math.min(this.durable, index);
    // mutation: truncate-pending-writes
    for (const pending of this.pending) pending.upTo = Math.min(pending.upTo, index);
    const sequence = this.push(this.durable, undefined);
    stores.push({ sequence, type: "truncate", index });
    if (this.configurations.length < before || this.rows.length < rows) this.onConfiguration();
  }

  /**
   * Replaces all entries with a snapshot. It counts as durable once it is stored.
   * @param configuration - The configuration that the log has set up to there, if it has set any.
   */
  install(
    position: Position,
    rows: readonly EpochRow[],
    stores: StoreOperation[],
    commit: number,
    configuration?: ConfigurationRow,
  ): void {
    this.store(stores, commit);
    this.tail = [];
    this.tailBytes = 0;
    this.before = position;
    this.last = position;
    this.rows = markedAt(rows, position);
    // mutation: snapshot-configuration
    this.configurations = configuration === undefined ? [] : [configuration];
    this.firstIndex = position.index + 1;
    this.durable = 0;
    for (const pending of this.pending) pending.upTo = 0;
    const sequence = this.push(position.index, undefined);
    stores.push({ sequence, type: "install", position });
  }

  /** Hands everything that was appended since the last call to the disk, as one operation. */
  store(stores: StoreOperation[], commit: number): void {
    if (this.unstored.length === 0) return;
    const entries = this.unstored;
    this.unstored = [];
    let bytes = 0;
    for (const { payload } of entries) bytes += payload.length;
    const sequence = this.push((entries.at(-1) as Entry).index, undefined, bytes);
    stores.push({ sequence, type: "append", entries, commit });
  }

  /** Writes promises after everything appended before, and calls `then` when they are durable. */
  promise(promises: Promises, stores: StoreOperation[], commit: number, then: () => void): void {
    this.store(stores, commit);
    const sequence = this.push(this.last.index, then);
    stores.push({ sequence, type: "promise", promises });
  }

  stored(sequence: number): void {
    while (this.pending.length > 0 && (this.pending[0] as Pending).sequence <= sequence) {
      const { upTo, then, bytes } = this.pending.shift() as Pending;
      this.undurableBytes -= bytes;
      if (upTo > this.durable) this.durable = upTo;
      then?.();
    }
  }

  /** Drops the oldest entries from memory when there are too many. Only entries that are durable and applied may go. */
  shrink(applied: number): void {
    this.applied = applied;
    const { tailEntries, tailBytes } = this.limits;
    if (this.tail.length <= tailEntries && this.tailBytes <= tailBytes) return;
    const keep = Math.min(applied, this.durable);
    let count = 0;
    let bytes = this.tailBytes;
    while (
      count < this.tail.length &&
      (this.tail[count] as Entry).index <= keep &&
      (this.tail.length - count > tailEntries / 2 || bytes > tailBytes / 2)
    ) {
      bytes -= (this.tail[count] as Entry).payload.length;
      count++;
    }
    if (count === 0) return;
    const { index, epoch, counter, chain } = this.tail[count - 1] as Entry;
    this.before = { index, epoch, counter, chain };
    this.tail.splice(0, count);
    this.tailBytes = bytes;
  }

  private push(upTo: number, then: (() => void) | undefined, bytes = 0): number {
    const sequence = ++this.sequence;
    this.pending.push({ sequence, upTo, then, bytes });
    return sequence;
  }
}
