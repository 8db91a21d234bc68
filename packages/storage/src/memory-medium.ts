/**
 * The medium below the engine in memory: four lanes, in which each write waits as a {@link Flush} until a test
 * completes it. What was completed is on the {@link MemoryDisk}. A crash can also keep parts of the unfinished flushes.
 */
import type { Meta, Space } from "./engine.ts";
import { invariant } from "./invariant.ts";
import { GENESIS, type LogEntry, type LogPosition } from "./log.ts";
import type { Medium, MediumReader, MediumSnapshot, Write } from "./medium.ts";
import type { KeyRange, StateChange } from "./state.ts";
import { Table } from "./table.ts";

/**
 * Each lane carries one flush at a time, or several appends if the option `appendsMax` says so. Lanes do not wait for
 * each other.
 */
export type Lane = "log" | "state" | "meta" | "install";

/**
 * What a flush does. The lane `log` has `append` and `truncate`. The lane `install` has `put` and `finish`. The others
 * have one operation each.
 */
export type FlushOperation = "append" | "truncate" | "commit" | "meta" | "put" | "finish";

/**
 * One write on its way to the medium. Its holder calls `complete` or `fail`, once. After a crash both do nothing.
 * The first flush that fails ends the engine. That flush and all others under way stay in `MemoryEngine.pending`, since
 * nobody knows how much of them the medium holds. Only `crash` decides that.
 */
export interface Flush {
  readonly lane: Lane;
  readonly operation: FlushOperation;
  /**
   * Number of log entries, state changes or rows. 1 for a truncation, a meta record or the finish of an installation.
   */
  readonly items: number;
  readonly bytes: number;
  complete(): void;
  fail(): void;
}

/** What a crash keeps of the flushes under way. By default nothing. */
export interface Survivors {
  /**
   * How many entries of the oldest flush are complete on the medium. For a truncation, 1 means that it took place.
   * Later appends that have completed count only behind a complete one.
   */
  readonly log?: number;
  /** The medium holds a part of the next entry, so the next engine reports a torn tail. */
  readonly torn?: boolean;
  readonly state?: boolean;
  readonly meta?: boolean;
  /** True keeps the finish of an installation. Without the finish, rows that were put do not count. */
  readonly install?: boolean;
}

/**
 * What outlives an engine. Pass it to `openMemoryEngine`, and pass it again to reopen the same data. Its contents are
 * internal.
 */
export class MemoryDisk {
  /** @internal */ meta: Meta | undefined;
  /** @internal */ readonly entries: LogEntry[] = [];
  /** @internal The position before `entries[0]`. */ base: LogPosition = GENESIS;
  /** @internal */ readonly tables = new Map<string, Table>();
  /** @internal */ applied: LogPosition = GENESIS;
  /** @internal */ commitHint = 0;
  /** @internal */ tornBytes = 0;
  /** @internal */ space: Space = "ok";
  /** @internal */ held = false;
}

export interface MemoryMediumOptions {
  readonly tables: readonly string[];
  readonly logBytesMax: number;
  readonly appendsMax: number;
  readonly schedule: ((flush: Flush) => void) | undefined;
}

/** What a {@link Write} is as a flush. `land` puts it on the disk, or the first `items` entries of it. */
interface Landing {
  readonly lane: Lane;
  readonly operation: FlushOperation;
  readonly items: number;
  readonly bytes: number;
  land(items: number): void;
}

interface UnderWay extends Landing {
  readonly flush: Flush;
  /** The flush has completed, and waits for one before it. */
  isComplete: boolean;
}

/** Free bytes of a disk with space. A disk with little space has half of them. */
export const FREE_BYTES = 2 ** 40;

export class MemoryMedium implements Medium {
  readonly name = "a disk in memory";
  readonly parallel = true;
  readonly found: Medium["found"];
  readonly disk: MemoryDisk;
  readonly pending: { [lane in Lane]: Flush | undefined } = {
    log: undefined,
    state: undefined,
    meta: undefined,
    install: undefined,
  };
  crashed = false;
  readonly #options: MemoryMediumOptions;
  #reader: Reader;
  #staged: Table[];
  #failed = false;
  #holding = false;
  #held: Flush[] = [];
  readonly #failing = new Set<Lane>();
  /** Oldest first. */
  readonly #underWay: Record<Lane, UnderWay[]> = { log: [], state: [], meta: [], install: [] };

  /** @param created - Whether the disk was empty. Its meta record is there already. */
  constructor(disk: MemoryDisk, created: boolean, options: MemoryMediumOptions) {
    this.disk = disk;
    this.#options = options;
    this.#reader = new Reader(
      options.tables.map((name) => {
        const table = disk.tables.get(name) ?? new Table();
        disk.tables.set(name, table);
        return table;
      }),
    );
    this.#staged = this.#newTables();
    const { meta, base, applied, tornBytes, commitHint } = disk;
    const last = disk.entries.at(-1) ?? base;
    const tornAt = tornBytes > 0 ? `memory log after entry ${last.index}` : undefined;
    this.found = { meta, base, last, applied, recovery: { created, tornBytes, tornAt, commitHint } };
    disk.tornBytes = 0;
    disk.held = true;
  }

  write(write: Write): Promise<void> | void {
    // These two writes are synchronous here, so no crash can interrupt them.
    if (write.type === "trim") return this.#trim(write.base);
    if (write.type === "discard") {
      this.#staged = this.#newTables();
      return;
    }
    const landing = this.#landingOf(write);
    const { lane, operation, items, bytes } = landing;
    const underWay = this.#underWay[lane];
    const isBeside = operation === "append" && this.pending.log?.operation === "append" && this.overlaps();
    invariant(underWay.length === 0 || isBeside, () => `two flushes of the ${lane} at once`);
    return new Promise((resolve, reject) => {
      let settled = false;
      const settle = (failed: boolean): void => {
        if (this.crashed || settled) return;
        settled = true;
        if (this.#failing.delete(lane) || failed) this.#failed = true;
        if (this.#failed) {
          reject(new Error(`a flush of the ${lane} failed`));
          return;
        }
        own.isComplete = true;
        this.#landComplete(lane);
        resolve();
      };
      const flush: Flush = { lane, operation, items, bytes, complete: () => settle(false), fail: () => settle(true) };
      const own = { ...landing, flush, isComplete: false };
      underWay.push(own);
      this.pending[lane] ??= flush;
      if (this.#holding) this.#held.push(flush);
      else if (this.#options.schedule) this.#options.schedule(flush);
      else queueMicrotask(flush.complete);
    });
  }

  overlaps(): boolean {
    const { appendsMax } = this.#options;
    return appendsMax > 1 && this.#underWay.log.length < appendsMax;
  }

  /** Puts the completed flushes on the disk that have no hole before them. */
  #landComplete(lane: Lane): void {
    const underWay = this.#underWay[lane];
    for (let oldest = underWay[0]; oldest?.isComplete; oldest = underWay[0]) {
      underWay.shift();
      oldest.land(oldest.items);
    }
    this.pending[lane] = underWay[0]?.flush;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#reader.get(table, key);
  }

  scan(...asked: Parameters<MediumReader["scan"]>): void {
    this.#reader.scan(...asked);
  }

  snapshot(): MediumSnapshot {
    return Object.assign(this.#reader.snapshot(), { applied: this.disk.applied, close: () => {} });
  }

  readLog(from: number, to: number, bytesMax: number): readonly LogEntry[] {
    const { entries, base } = this.disk;
    const start = from - base.index - 1;
    let end = start;
    for (let bytes = 0; end <= to - base.index - 1 && (end === start || bytes < bytesMax); end++)
      bytes += entries[end]?.payload.length ?? 0;
    return entries.slice(start, end);
  }

  get logBytesMax(): number | undefined {
    const { logBytesMax } = this.#options;
    return logBytesMax === Number.POSITIVE_INFINITY ? undefined : logBytesMax;
  }

  logBytesAfter(index: number): number {
    const { entries, base } = this.disk;
    return entries.slice(index - base.index).reduce((bytes, { payload }) => bytes + payload.length, 0);
  }

  get logSurplus(): number {
    const { logBytesMax } = this.#options;
    if (logBytesMax === Number.POSITIVE_INFINITY) return 0;
    const { entries } = this.disk;
    let bytes = 0;
    for (let at = entries.length - 1; at >= 0; at--) {
      const { index, payload } = entries[at] as LogEntry;
      bytes += payload.length;
      if (bytes > logBytesMax) return index;
    }
    return 0;
  }

  freeBytes(): number {
    return { ok: FREE_BYTES, low: FREE_BYTES / 2, none: 0 }[this.disk.space];
  }

  sizes(): { readonly stateBytes: number; readonly logBytes: number } {
    return { stateBytes: this.#options.tables.length * 4096, logBytes: this.disk.entries.length * 64 };
  }

  close(): void {
    if (!this.crashed) this.disk.held = false;
  }

  // ── What goes wrong on demand ──────────────────────────────────────────────────────────────────────────────

  hold(): void {
    this.#holding = true;
  }

  release(flushes: number): void {
    if (flushes === Number.POSITIVE_INFINITY) this.#holding = false;
    for (const flush of flushes < 0 ? this.#held.splice(flushes) : this.#held.splice(0, flushes)) flush.complete();
  }

  failNext(lane: Lane): void {
    this.#failing.add(lane);
  }

  /** Ends this medium. The disk keeps what was completed, and of the flushes under way what the caller says. */
  crash({ log = 0, torn = false, state = false, meta = false, install = false }: Survivors): void {
    const { disk, pending } = this;
    invariant(disk.held && !this.crashed, () => "crash of an engine that is not open");
    invariant(
      log <= (pending.log?.items ?? 0),
      () => `crash keeps ${log} of ${pending.log?.items ?? 0} entries in flight`,
    );
    const oldest = this.#underWay.log.shift();
    if (log > 0) oldest?.land(log);
    if (log === oldest?.items) this.#landComplete("log");
    // Whole records behind a hole are cut like a torn one.
    if (torn || this.#underWay.log.some(({ isComplete }) => isComplete)) disk.tornBytes = 1;
    if (state) this.#underWay.state[0]?.land(1);
    if (meta) this.#underWay.meta[0]?.land(1);
    if (install && pending.install?.operation === "finish") this.#underWay.install[0]?.land(1);
    this.crashed = true;
    disk.held = false;
  }

  // ── What a write does ──────────────────────────────────────────────────────────────────────────────────────

  #landingOf(write: Exclude<Write, { type: "trim" | "discard" }>): Landing {
    const { disk } = this;
    switch (write.type) {
      case "append": {
        const { entries, commitHint } = write;
        let bytes = 0;
        for (const { payload } of entries) bytes += payload.length;
        const land = (items: number): void => {
          disk.commitHint = Math.max(disk.commitHint, commitHint);
          for (let at = 0; at < items; at++) disk.entries.push(entries[at] as LogEntry);
        };
        return { lane: "log", operation: "append", items: entries.length, bytes, land };
      }
      case "truncate": {
        const land = (): void => {
          disk.entries.length = write.index - disk.base.index;
        };
        return { lane: "log", operation: "truncate", items: 1, bytes: 0, land };
      }
      case "commit": {
        const { changes, applied } = write;
        const land = (): void => {
          this.#reader.change(changes);
          disk.applied = applied;
        };
        return { lane: "state", operation: "commit", items: changes.length, bytes: bytesOf(changes), land };
      }
      case "meta": {
        const land = (): void => {
          disk.meta = write.meta;
        };
        return { lane: "meta", operation: "meta", items: 1, bytes: 64, land };
      }
      case "stage": {
        const { rows } = write;
        const land = (): void => {
          for (const { table, key, value } of rows)
            (this.#staged[table] as Table).set(Buffer.from(key), Buffer.from(value as Uint8Array));
        };
        return { lane: "install", operation: "put", items: rows.length, bytes: bytesOf(rows), land };
      }
      case "replace":
        return { lane: "install", operation: "finish", items: 1, bytes: 64, land: () => this.#replace(write.position) };
    }
  }

  #replace(position: LogPosition): void {
    const { disk } = this;
    disk.tables.clear();
    for (const [at, name] of this.#options.tables.entries()) disk.tables.set(name, this.#staged[at] as Table);
    this.#reader = new Reader(this.#staged);
    this.#staged = this.#newTables();
    disk.applied = position;
    disk.entries.length = 0;
    disk.base = position;
    disk.commitHint = 0;
  }

  #trim(base: LogPosition): void {
    const { disk } = this;
    disk.entries.splice(0, base.index - disk.base.index);
    disk.base = base;
  }

  #newTables(): Table[] {
    return this.#options.tables.map(() => new Table());
  }
}

class Reader implements MediumReader {
  readonly #tables: readonly Table[];

  constructor(tables: readonly Table[]) {
    this.#tables = tables;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#table(table).get(key);
  }

  scan(
    table: number,
    range: KeyRange,
    _values: boolean,
    visit: (key: Uint8Array, value: Uint8Array) => boolean | void,
  ): void {
    this.#table(table).scan(range, visit);
  }

  snapshot(): Reader {
    return new Reader(this.#tables.map((table) => table.snapshot()));
  }

  change(changes: readonly StateChange[]): void {
    for (const { table, key, value } of changes) {
      if (value === undefined) this.#table(table).delete(key);
      else this.#table(table).set(key, value);
    }
  }

  #table(table: number): Table {
    const found = this.#tables[table];
    invariant(found !== undefined, () => `table ${table} of ${this.#tables.length}`);
    return found;
  }
}

function bytesOf(rows: readonly StateChange[]): number {
  let bytes = 0;
  for (const { key, value } of rows) bytes += key.length + (value?.length ?? 0);
  return bytes;
}
