import { expect, it } from "vitest";
import { everyWrite } from "./conformance/history.ts";
import { replay } from "./conformance/replay.ts";
import { entriesAfter, TABLES } from "./conformance/stand.ts";
import { StorageError } from "./engine.ts";
import { GENESIS, type LogEntry, type LogPosition } from "./log.ts";
import type { Medium, MediumReader, Write } from "./medium.ts";
import { engineOn } from "./medium-engine.ts";
import { mediumSuite } from "./medium-suite.ts";
import type { KeyRange } from "./state.ts";
import { Table } from "./table.ts";

/** The data that outlives a closed medium. The simplest disk possible. */
class Disk {
  meta: Medium["found"]["meta"];
  entries: LogEntry[] = [];
  base: LogPosition = GENESIS;
  applied: LogPosition = GENESIS;
  tables: Table[] = [];
  staged: Table[] = [];
  open = false;
}

class ArrayMedium implements Medium {
  readonly name = "an array";
  readonly found: Medium["found"];
  readonly #disk: Disk;
  readonly #count: number;

  constructor(disk: Disk, count: number) {
    if (disk.open) throw new StorageError("LOCKED", "this array is open in another engine");
    disk.open = true;
    if (disk.tables.length === 0) disk.tables = tables(count);
    this.#disk = disk;
    this.#count = count;
    const { meta, base, applied, entries } = disk;
    this.found = { meta, base, applied, last: entries.at(-1) ?? base };
  }

  write(write: Write): void {
    const disk = this.#disk;
    switch (write.type) {
      case "append":
        disk.entries.push(...write.entries);
        return;
      case "truncate":
        disk.entries = disk.entries.filter(({ index }) => index <= write.index);
        return;
      case "trim":
        disk.entries = disk.entries.filter(({ index }) => index > write.base.index);
        disk.base = write.base;
        return;
      case "meta":
        disk.meta = write.meta;
        return;
      case "commit":
        for (const { table, key, value } of write.changes) {
          if (value === undefined) disk.tables[table]?.delete(key);
          else disk.tables[table]?.set(Buffer.from(key), Buffer.from(value));
        }
        disk.applied = write.applied;
        return;
      case "stage":
        if (disk.staged.length === 0) disk.staged = tables(this.#count);
        for (const { table, key, value } of write.rows)
          disk.staged[table]?.set(Buffer.from(key), Buffer.from(value as Uint8Array));
        return;
      case "replace":
        disk.tables = disk.staged.length === 0 ? tables(this.#count) : disk.staged;
        disk.staged = [];
        disk.entries = [];
        disk.base = write.position;
        disk.applied = write.position;
        return;
      case "discard":
        disk.staged = [];
        return;
    }
  }

  readLog(from: number, to: number): readonly LogEntry[] {
    return this.#disk.entries.filter(({ index }) => index >= from && index <= to);
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#disk.tables[table]?.get(key);
  }

  scan(table: number, range: KeyRange, _values: boolean, visit: Parameters<MediumReader["scan"]>[3]): void {
    this.#disk.tables[table]?.scan(range, visit);
  }

  snapshot() {
    const now = this.#disk.tables.map((table) => table.snapshot());
    return {
      applied: this.#disk.applied,
      get: (table: number, key: Uint8Array) => now[table]?.get(key),
      scan: (...[table, range, , visit]: Parameters<MediumReader["scan"]>) => now[table]?.scan(range, visit),
      close: () => {},
    };
  }

  freeBytes(): number {
    return 2 ** 40;
  }

  sizes() {
    return { stateBytes: 0, logBytes: 0 };
  }

  close(): void {
    this.#disk.open = false;
  }
}

function tables(count: number): Table[] {
  return Array.from({ length: count }, () => new Table());
}

const disks = new Map<string, Disk>();

mediumSuite({
  name: "on a medium",
  lock: true,
  module: undefined,
  open(directory, names) {
    const disk = disks.get(directory) ?? new Disk();
    disks.set(directory, disk);
    return new ArrayMedium(disk, names.length);
  },
});

it("an engine without space for an append asks its owner to trim the log", async () => {
  const disk = new Disk();
  class SmallMedium extends ArrayMedium {
    get logSurplus(): number {
      return disk.applied.index;
    }
    override freeBytes(): number {
      return 1000 - disk.entries.reduce((bytes, { payload }) => bytes + payload.length, 0);
    }
  }
  await using engine = engineOn(new SmallMedium(disk, 1), { tables: ["t"], drawNonce: () => 1, lowBytes: 0 });
  const { log, state } = engine;
  const append = () =>
    log.append(
      entriesAfter(log.last, 1, () => Buffer.alloc(600)),
      0,
    );
  await append();
  await state.commit([], log.last);
  let trimmed: Promise<void> | undefined;
  log.onSurplus = () => {
    trimmed = log.trim(log.surplus as number);
  };
  await expect(append()).rejects.toMatchObject({ code: "FULL" });
  await trimmed;
  await append();
  expect([log.firstIndex, log.last.index]).toEqual([2, 2]);
});

it("an engine passes only the declared fields of each write to its medium", async () => {
  const fields: Record<string, string> = {};
  class RecordingMedium extends ArrayMedium {
    override write(write: Write): void {
      fields[write.type] = Object.keys(write).join();
      if (write.type === "append") fields.entry = Object.keys(write.entries[0] as LogEntry).join();
      super.write(write);
    }
  }
  await using engine = engineOn(new RecordingMedium(new Disk(), 3), { tables: TABLES, drawNonce: () => 1 });
  await replay(engine, everyWrite());
  expect(fields).toEqual({
    append: "type,entries,commitHint",
    entry: "index,epoch,counter,chain,kind,payload",
    truncate: "type,index",
    trim: "type,base",
    commit: "type,changes,applied",
    meta: "type,meta",
    stage: "type,rows",
    replace: "type,position",
    discard: "type",
  });
});

it.each([1, 2, 3])("an engine reports CORRUPT when its medium has lost entry %i of the log", async (lost) => {
  const disk = new Disk();
  disk.entries = entriesAfter(GENESIS, 4).filter(({ index }) => index !== lost);
  await using engine = engineOn(new ArrayMedium(disk, 1), { tables: ["t"], drawNonce: () => 1 });
  await expect(engine.log.read(1, { entriesMax: 3, bytesMax: 1000 })).rejects.toMatchObject({ code: "CORRUPT" });
});
