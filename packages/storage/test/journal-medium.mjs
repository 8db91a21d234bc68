/**
 * A medium on one journal file, with a chosen defect or with none. It is JavaScript, so that the processes that the
 * suite kills can import it. They take the defect from the query of the module's URL.
 */
import { closeSync, ftruncateSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { engineOn, GENESIS, StorageError } from "@rookery/storage";

export async function openEngine(options) {
  const defect = new URL(import.meta.url).searchParams.get("defect");
  return engineOn(openJournal(options.folder, options.tables, defect), { ...options, drawNonce: () => 1 });
}

export function openJournal(directory, tables, defect) {
  const path = join(directory, "journal");
  const file = openSync(path, "a+");
  const contents = new Contents(tables, defect);
  try {
    const end = recover(readFileSync(path), contents, defect);
    if (defect !== "keeps a torn tail") ftruncateSync(file, end);
  } catch (error) {
    closeSync(file);
    throw error;
  }
  const unwritten = [];
  const flush = () => {
    for (const record of unwritten.splice(0)) writeFileSync(file, record);
  };
  return {
    name: path,
    found: { ...contents.found },
    async write(write) {
      if (write.type === "commit" && defect === "shows rows before their position") {
        contents.apply({ ...write, type: "commit rows" });
        await setImmediate();
      }
      for (const part of partsOf(write, defect)) {
        const body = serialize(part);
        const head = Buffer.alloc(8);
        head.writeUInt32BE(body.length);
        head.writeUInt32BE(crc32(body), 4);
        if (defect !== `never stores ${write.type}`) unwritten.push(Buffer.concat([head, body]));
        contents.apply(deserialize(body));
      }
      if (defect !== `acknowledges ${write.type} before it is written`) flush();
    },
    ...readerOf(() => contents.rows),
    readLog: (from, to) => [...contents.log.values()].filter(({ index }) => index >= from && index <= to),
    snapshot() {
      const rows = contents.rows.map((table) => new Map(table));
      return { applied: contents.found.applied, ...readerOf(() => rows), close() {} };
    },
    freeBytes: () => 2 ** 40,
    sizes: () => ({ stateBytes: 0, logBytes: 0 }),
    close() {
      flush();
      closeSync(file);
    },
  };
}

/** Replays the journal, and returns where its complete records end. */
function recover(journal, contents, defect) {
  let at = 0;
  while (at + 8 <= journal.length && at + 8 + journal.readUInt32BE(at) <= journal.length) {
    const body = journal.subarray(at + 8, at + 8 + journal.readUInt32BE(at));
    const isIntact = crc32(body) === journal.readUInt32BE(at + 4);
    const isUnchecked = defect?.startsWith("has no checksum") && defect.endsWith(deserialize(body).type);
    if (isIntact || isUnchecked) contents.apply(deserialize(body));
    else if (defect === "stops at a corrupt record") return at;
    else if (defect !== "skips a corrupt record") throw new StorageError("CORRUPT", "wrong checksum");
    at += 8 + body.length;
  }
  if (at < journal.length && defect === "refuses a torn tail") throw new StorageError("CORRUPT", "torn tail");
  return at;
}

/** The records of a write: one, unless the defect is to split it. */
function partsOf(write, defect) {
  if (defect !== `splits ${write.type}`) return [write];
  const types = write.type === "replace" ? ["replace state", "replace log"] : ["commit rows", "commit position"];
  return types.map((type) => ({ ...write, type }));
}

class Contents {
  found = { meta: undefined, base: GENESIS, last: GENESIS, applied: GENESIS };
  log = new Map();

  constructor(tables, defect) {
    this.defect = defect;
    this.noRows = () => tables.map(() => new Map());
    this.rows = this.noRows();
    this.staged = this.noRows();
  }

  apply(write) {
    const { found, log, defect } = this;
    switch (write.type) {
      case "append":
        for (const entry of write.entries) log.set(entry.index, entry);
        found.last = this.positionOf(write.entries.at(-1));
        break;
      case "truncate":
        for (const index of log.keys()) {
          if (index > write.index) log.delete(index);
        }
        found.last = this.positionOf(log.get(write.index) ?? found.base);
        break;
      case "trim":
        for (const index of log.keys()) {
          if (index <= write.base.index) log.delete(index);
        }
        if (defect !== "forgets where its log begins") found.base = this.positionOf(write.base);
        break;
      case "commit":
        for (const type of ["commit rows", "commit position"]) this.apply({ ...write, type });
        break;
      case "commit rows":
        this.change(this.rows, write.changes);
        break;
      case "commit position":
        found.applied = this.positionOf(write.applied);
        break;
      case "meta":
        found.meta = write.meta;
        if (defect === "keeps 31 bits of acceptedEpoch") found.meta.acceptedEpoch |= 0;
        break;
      case "stage":
        this.change(this.staged, write.rows);
        break;
      case "discard":
        if (defect !== "keeps discarded rows") this.staged = this.noRows();
        break;
      case "replace":
        for (const type of ["replace state", "replace log"]) this.apply({ ...write, type });
        break;
      case "replace state":
        [this.rows, this.staged] = [this.staged, this.noRows()];
        found.applied = this.positionOf(write.position);
        break;
      case "replace log":
        log.clear();
        found.base = this.positionOf(write.position);
        found.last = found.base;
    }
  }

  change(tables, changes) {
    for (const { table, key, value } of changes) {
      const stored = this.defect === "stores keys as text" ? Buffer.from(key).toString() : key;
      const isRemoved = this.defect === "takes an empty value for a removal" ? !value?.length : value === undefined;
      if (isRemoved) tables[table].delete(hex(stored));
      else tables[table].set(hex(stored), value);
    }
  }

  positionOf({ index, epoch, counter, chain }) {
    const position = { index, epoch, counter, chain };
    for (const field of Object.keys(position)) {
      if (this.defect === `keeps 31 bits of ${field}`) position[field] |= 0;
    }
    return position;
  }
}

function readerOf(tables) {
  return {
    get: (table, key) => tables()[table].get(hex(key)),
    scan(table, { from, to, limit }, _values, visit) {
      const rows = tables()[table];
      const first = hex(from);
      const end = hex(to);
      const keys = [...rows.keys()].filter((key) => key >= first && key < end).sort();
      for (const key of keys.slice(0, limit)) {
        if (visit(Buffer.from(key, "hex"), rows.get(key)) === false) return;
      }
    },
  };
}

function hex(key) {
  return Buffer.from(key).toString("hex");
}
