import { expect, it } from "vitest";
import type { MediumReader } from "./medium.ts";
import { Overlay } from "./overlay.ts";
import type { KeyRange } from "./state.ts";
import { Table } from "./table.ts";

const KEYS = 600;
const ALL = { from: Buffer.alloc(0), to: Buffer.of(0xff) };

function keyOf(number: number): Buffer {
  return Buffer.of(number >>> 8, number & 0xff);
}

function rowsOf(reader: MediumReader, range: KeyRange): string[] {
  const rows: string[] = [];
  reader.scan(
    0,
    range,
    true,
    (key, value) => void rows.push(`${Buffer.from(key).readUInt16BE()} ${Buffer.from(value)}`),
  );
  return rows;
}

/** Begins a new scan behind each skipped row. */
function rowsInSteps(reader: MediumReader, from: Uint8Array = ALL.from): string[] {
  let next: Uint8Array | undefined;
  const onSkipped = (key: Uint8Array): boolean => {
    expect(next).toBeUndefined();
    next = Buffer.concat([key, Buffer.of(0)]);
    return false;
  };
  const rows = rowsOf(reader, { from, to: ALL.to, onSkipped });
  return next === undefined ? rows : [...rows, ...rowsInSteps(reader, next)];
}

it("an overlay merges its changes with the stored rows in order, and does not change those", () => {
  for (let seed = 1; seed <= 10; seed++) {
    let state = seed;
    const draw = (below: number): number => {
      state = (state * 48_271) % 0x7fff_ffff;
      return state % below;
    };
    const stored = new Table();
    const model = new Map<number, string>();
    for (let n = draw(KEYS); n > 0; n--) {
      const key = draw(KEYS);
      stored.set(keyOf(key), Buffer.from("stored"));
      model.set(key, "stored");
    }
    const base: MediumReader = {
      get: (_table, key) => stored.get(key),
      scan: (_table, range, _values, visit) => stored.scan(range, visit),
    };
    const before = rowsOf(base, ALL);
    const overlay = Overlay.over(base, 1);
    const change = (value: string): void => {
      for (let n = draw(KEYS); n > 0; n--) {
        const key = draw(KEYS);
        const removes = draw(3) === 0;
        overlay.change([{ table: 0, key: keyOf(key), value: removes ? undefined : Buffer.from(value) }]);
        if (removes) model.delete(key);
        else model.set(key, value);
      }
    };
    const expected = (from: number, to: number, limit?: number): string[] =>
      [...model]
        .filter(([key]) => key >= from && key < to)
        .sort(([a], [b]) => a - b)
        .slice(0, limit)
        .map(([key, value]) => `${key} ${value}`);
    change("first");
    const snapshot = overlay.snapshot();
    const then = expected(0, KEYS);
    change("second");
    expect(rowsOf(snapshot, ALL)).toEqual(then);
    for (let time = 0; time < 20; time++) {
      const from = draw(KEYS);
      const to = draw(KEYS);
      const limit = draw(9);
      const range = { from: keyOf(from), to: keyOf(to) };
      expect(rowsOf(overlay, range)).toEqual(expected(from, to));
      expect(rowsOf(overlay, { ...range, limit })).toEqual(expected(from, to, limit));
    }
    expect(rowsInSteps(new Overlay(overlay, [new Table()]))).toEqual(expected(0, KEYS));
    for (let key = 0; key < KEYS; key++) expect(overlay.get(0, keyOf(key))?.toString()).toBe(model.get(key));
    expect(rowsOf(base, ALL)).toEqual(before);
  }
});
