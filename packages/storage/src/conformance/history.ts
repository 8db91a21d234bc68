/**
 * One history with every kind of write and with extreme values, and a model of what an engine holds after each step.
 * The cases that reopen, kill and corrupt an engine all replay it. Steps are data, so that another process can, too.
 */
import { createHash } from "node:crypto";
import { chainOf } from "../chain.ts";
import type { Meta } from "../engine.ts";
import { EPOCH_START, GENESIS, type LogEntry, type LogPosition, TRANSACTION } from "../log.ts";
import { KEY_BYTES_MAX, type StateChange } from "../state.ts";
import { entriesAfter, position, put, remove } from "./stand.ts";

/** A method call: the object, the method and its arguments. `installation` is the result of the last `install`. */
export type Call =
  | readonly ["log", "append", readonly LogEntry[], number]
  | readonly ["log", "truncate" | "trim", number]
  | readonly ["state", "commit", readonly StateChange[], LogPosition]
  | readonly ["engine", "writeMeta", Meta]
  | readonly ["engine", "install", LogPosition]
  | readonly ["installation", "put", readonly StateChange[]]
  | readonly ["installation", "finish" | "abort"];

export interface Model {
  /** Undefined until the history has written one. */
  readonly meta: Meta | undefined;
  /** The position before `entries[0]`. */
  readonly base: LogPosition;
  /** Includes trimmed entries, since a log may keep them. */
  readonly entries: readonly LogEntry[];
  /** The log may have dropped the entries up to this index. */
  readonly trimmed: number;
  readonly applied: LogPosition;
  readonly rows: readonly StateChange[];
}

export interface Step {
  readonly name: string;
  readonly calls: readonly Call[];
  readonly before: Model;
  readonly after: Model;
}

export class History {
  readonly steps: Step[] = [];
  model: Model;

  constructor(model: Model = { meta: undefined, base: GENESIS, entries: [], trimmed: 0, applied: GENESIS, rows: [] }) {
    this.model = model;
  }

  get last(): LogPosition {
    return position(this.model.entries.at(-1) ?? this.model.base);
  }

  append(name: string, entries: readonly LogEntry[]): void {
    const { model } = this;
    this.#add(name, [["log", "append", entries, model.applied.index]], { entries: [...model.entries, ...entries] });
  }

  truncate(name: string, index: number): void {
    this.#add(name, [["log", "truncate", index]], { entries: this.model.entries.filter((e) => e.index <= index) });
  }

  trim(name: string, index: number): void {
    this.#add(name, [["log", "trim", index]], { trimmed: index });
  }

  commit(name: string, changes: readonly StateChange[], applied = this.last): void {
    const rows = rowsAfter([...this.model.rows, ...changes]);
    this.#add(name, [["state", "commit", changes, position(applied)]], { applied: position(applied), rows });
  }

  writeMeta(name: string, meta: Meta): void {
    this.#add(name, [["engine", "writeMeta", meta]], { meta });
  }

  install(name: string, at: LogPosition, unordered: readonly StateChange[], end: "finish" | "abort" = "finish"): void {
    const rows = rowsAfter(unordered);
    const half = Math.ceil(rows.length / 2);
    const puts = [rows.slice(0, half), rows.slice(half)].filter((part) => part.length > 0);
    this.#add(
      name,
      [["engine", "install", at], ...puts.map((part): Call => ["installation", "put", part]), ["installation", end]],
      end === "finish" ? { base: at, entries: [], trimmed: at.index, applied: at, rows } : {},
    );
  }

  #add(name: string, calls: readonly Call[], change: Partial<Model>): void {
    const before = this.model;
    this.model = { ...before, ...change };
    this.steps.push({ name, calls, before, after: this.model });
  }
}

const UINT32_MAX = 2 ** 32 - 1;

export const META: Meta = {
  clusterId: "fedcba9876543210",
  sid: 1,
  incarnation: 2,
  acceptedEpoch: 2 ** 31,
  acceptedLeader: 255,
  damaged: false,
  nonce: 2 ** 53 - 1,
  founders: [1, 128, 255].map((sid) => ({ sid, nonce: 2 ** 53 - sid })),
  belongs: true,
};

/** Every kind of write, first at small positions, and then at positions that need all their bits. */
export function everyWrite(): readonly Step[] {
  const history = new History();
  history.writeMeta("the first meta record", { ...META, acceptedEpoch: 1, founders: [], belongs: false });
  const first = entriesAfter(GENESIS, 12, (index) => noise(`entry ${index}`, index % 4 === 0 ? 0 : 3000));
  history.append("the first append", first);
  history.commit("the first commit", [...manyRows("first"), ...extremeRows("first")], first[5]);
  history.truncate("a truncation", 8);
  history.append("an append", newEpoch(history.last, 2 ** 31, 2 ** 31 - 2));
  const removals = [remove(0, "row 0"), remove(1, "row 1"), remove(2, "absent")];
  history.commit("a commit", [...manyRows("second"), ...removals], history.model.entries[11]);
  history.writeMeta("a meta record", { ...META, acceptedEpoch: UINT32_MAX });
  history.trim("a trim", 7);
  const far = { index: 2 ** 40 + 2 ** 32 - 2, epoch: UINT32_MAX - 1, counter: UINT32_MAX, chain: UINT32_MAX };
  history.install("an aborted installation", far, manyRows("aborted"), "abort");
  history.install("an installation", far, [...manyRows("installed").slice(30), ...extremeRows("installed")]);
  const last = newEpoch(history.last, UINT32_MAX, UINT32_MAX - 4);
  history.append("an append at the greatest zxids", last);
  const large = { table: 1, key: Buffer.from("large"), value: noise("large", 1100 * 1024) };
  history.commit("a commit of a large value", [large], last[2]);
  history.trim("a trim up to the applied entry", far.index + 3);
  history.truncate("a truncation of all that is left", far.index + 3);
  history.append("an append to the empty log", [entryAfter(history.last, { payload: large.value })]);
  history.commit("a commit of no rows", []);
  history.trim("a trim of the entire log", history.last.index);
  history.install("an installation of no rows", { ...history.last, index: history.last.index + 9, chain: 0 }, []);
  return history.steps;
}

/** Bytes of every value that do not compress, and are the same in each run. */
export function noise(seed: string, bytes: number): Buffer {
  return bytes === 0 ? Buffer.alloc(0) : createHash("shake128", { outputLength: bytes }).update(seed).digest();
}

function entryAfter(last: LogPosition, fields: Partial<LogEntry> & Pick<LogEntry, "payload">): LogEntry {
  const entry = { index: last.index + 1, epoch: last.epoch, counter: last.counter + 1, kind: TRANSACTION, ...fields };
  return { ...entry, chain: chainOf(last.chain, entry) };
}

/** The start of an epoch, and five entries from `counter` on. */
export function newEpoch(last: LogPosition, epoch: number, counter: number): LogEntry[] {
  const entries = [entryAfter(last, { epoch, counter: 0, kind: EPOCH_START, payload: noise("", 0) })];
  for (const [at, kind] of [TRANSACTION, 3, TRANSACTION, 255, TRANSACTION].entries()) {
    const payload = noise(`${epoch} ${at}`, 2500);
    entries.push(entryAfter(entries.at(-1) as LogEntry, { counter: counter + at, kind, payload }));
  }
  return entries;
}

/** Enough rows, in every table, for a kill to arrive between two of them. */
function manyRows(value: string): StateChange[] {
  return Array.from({ length: 300 }, (_, at) => put(at % 3, `row ${at}`, `${value} ${at}`.padEnd(40)));
}

/** Keys that are no text, or differ only in their last byte. Values of no bytes, and of all. */
function extremeRows(seed: string): StateChange[] {
  const longest = (end: number): number[] => [...Buffer.alloc(KEY_BYTES_MAX - 1, 255), end];
  const keys = [[0], [0, 0], [0x80], [0xc0, 0x80], [0xfe], [0xff], longest(0), longest(254)];
  return keys.map((key, at) => ({ table: 2, key: Buffer.from(key), value: noise(seed + at, at % 3 === 0 ? 0 : 2000) }));
}

/** The rows that these changes leave, by table and key. */
function rowsAfter(changes: readonly StateChange[]): StateChange[] {
  const newest = new Map(changes.map((row) => [`${row.table} ${Buffer.from(row.key).toString("hex")}`, row]));
  return [...newest.values()]
    .filter(({ value }) => value !== undefined)
    .sort((a, b) => a.table - b.table || Buffer.compare(a.key, b.key));
}
