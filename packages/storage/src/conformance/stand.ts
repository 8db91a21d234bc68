/**
 * What the cases of the suite share: a directory for each case, entries to append, and values in forms that compare.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach } from "vitest";
import { chainOf } from "../chain.ts";
import type { StorageEngine } from "../engine.ts";
import { EPOCH_START, type LogEntry, type LogPosition, TRANSACTION } from "../log.ts";
import { KEY_BYTES_MAX, type StateChange, type StateReader } from "../state.ts";
import type { OpenOptions, Subject } from "./subject.ts";

export const TABLES = ["nodes", "children", "sessions"];
export const UNBOUNDED = { entriesMax: Number.POSITIVE_INFINITY, bytesMax: Number.POSITIVE_INFINITY };
export const LEAST = new Uint8Array([0]);
export const MOST = new Uint8Array(KEY_BYTES_MAX).fill(255);

/**
 * Gives each case of the suite in which it is made a new directory. At the end of the case it closes the engines opened
 * there.
 */
export class Stand {
  readonly subject: Subject;
  directory = "";
  private opened: StorageEngine[] = [];

  constructor(subject: Subject) {
    this.subject = subject;
    beforeEach(async () => {
      this.directory = await mkdtemp(join(tmpdir(), "rookery-storage-"));
      this.opened = [];
    });
    afterEach(async () => {
      for (const engine of this.opened) await engine.close();
      await rm(this.directory, { recursive: true, force: true });
    });
  }

  readonly openHere = async (options?: Pick<OpenOptions, "logBytesMax">): Promise<StorageEngine> => {
    const engine = await this.subject.open({ folder: this.directory, tables: TABLES, ...options });
    this.opened.push(engine);
    return engine;
  };
}

/** Makes `count` entries that follow `last`. */
export function entriesAfter(
  last: LogPosition,
  count: number,
  payload: (index: number) => Uint8Array = (index) => Buffer.from(`entry ${index}`),
): LogEntry[] {
  const entries: LogEntry[] = [];
  let previous = last;
  for (let made = 0; made < count; made++) {
    const index = previous.index + 1;
    const entry = {
      index,
      epoch: Math.max(1, previous.epoch),
      counter: previous.epoch === 0 ? 0 : previous.counter + 1,
      kind: previous.epoch === 0 ? EPOCH_START : TRANSACTION,
      payload: payload(index),
    };
    previous = { ...entry, chain: chainOf(previous.chain, entry) };
    entries.push(previous as LogEntry);
  }
  return entries;
}

export async function append({ log }: Pick<StorageEngine, "log">, count: number): Promise<LogEntry[]> {
  const entries = entriesAfter(log.last, count);
  await log.append(entries, 0);
  return entries;
}

export function put(table: number, key: string, value: string): StateChange {
  return { table, key: bytes(key), value: bytes(value) };
}

export function remove(table: number, key: string): StateChange {
  return { table, key: bytes(key), value: undefined };
}

export function bytes(text: string): Uint8Array {
  return Buffer.from(text);
}

/** Converts without native `Buffer` methods, which must not touch a view that an engine owns. */
export function text(value: Uint8Array | undefined): string {
  return value === undefined ? "(none)" : String.fromCharCode(...value);
}

/** All rows of a table, as `key=value`. */
export function contents(reader: StateReader, table: number): string[] {
  const found: string[] = [];
  reader.scan(table, { from: LEAST, to: MOST }, (key, value) => void found.push(`${text(key)}=${text(value)}`));
  return found;
}

export function same(a: Uint8Array | undefined, b: Uint8Array): boolean {
  if (a?.length !== b.length) return false;
  for (let at = 0; at < b.length; at++) {
    if (a[at] !== b[at]) return false;
  }
  return true;
}

export function position({ index, epoch, counter, chain }: LogPosition): LogPosition {
  return { index, epoch, counter, chain };
}

/** Entries in a form that compares by value, whatever type of byte array holds the payload. */
export function plain(entries: readonly LogEntry[]): object[] {
  return entries.map((entry) => ({
    ...position(entry),
    kind: entry.kind,
    bytes: entry.payload.length,
    contents: chainOf(0, entry),
  }));
}

/** Waits long enough for everything that does not depend on the medium. */
export async function turns(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
}
