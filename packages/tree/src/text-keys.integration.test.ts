import { describe, expect, it } from "vitest";
import { cutAt, Prefixes } from "./prefixes.ts";
import { keyOf, LargeMap, TextMap, TextSet } from "./text-keys.ts";

const LONG = "a".repeat(20_000);

describe("texts as keys", () => {
  it("texts as keys are short however long the text is, since V8 hashes long strings by their length alone", () => {
    expect(keyOf("/a")).toBe("/a");
    expect(keyOf(`${LONG}1`).length).toBeLessThan(100);
    expect(keyOf(`${LONG}1`)).not.toBe(keyOf(`${LONG}2`));
  });

  it("texts as keys are found again as they were, in a set and in a map", () => {
    const texts = ["a", "b", `${LONG}1`, `${LONG}2`];
    const set = new TextSet();
    const map = new TextMap<number>();
    for (const [at, text] of texts.entries()) {
      set.add(text).add(text);
      map.set(text, at);
    }
    expect([set.size, [...set], [...set.values()], [...set.keys()]]).toEqual([4, texts, texts, texts]);
    expect([...set.entries()]).toEqual(texts.map((text) => [text, text]));
    const seen: string[] = [];
    set.forEach((text) => void seen.push(text));
    expect(seen).toEqual(texts);
    expect([...map]).toEqual(texts.map((text, at) => [text, at]));
    expect([map.get(texts[3] as string), map.get(LONG), map.get("c")]).toEqual([3, undefined, undefined]);
    expect([set.delete(texts[2] as string), set.delete(LONG), set.has(texts[2] as string)]).toEqual([
      true,
      false,
      false,
    ]);
    expect([set.size, set.has(texts[3] as string)]).toEqual([3, true]);
    set.clear();
    expect([set.size, [...set]]).toEqual([0, []]);
  });
});

describe("a map of tens of thousands of texts", () => {
  const NAMES = {
    numbers: (n: number) => `/tasks/${n}`,
    "numbers in the middle": (n: number) => `/app/${n}/state`,
    "names with equal ends and middles": (n: number) => `/${n}${"-".repeat(40)}`,
  };

  it.each(Object.entries(NAMES))(
    "a large TextMap finds, replaces and forgets them like a few: %s",
    { timeout: 180_000 },
    (_, name) => {
      const map = new LargeMap<number>();
      const expected = new Map<string, number>();
      const check = () => {
        expect(map.size).toBe(expected.size);
        expect([...map.values()].sort((a, b) => a - b)).toEqual([...expected.values()].sort((a, b) => a - b));
        for (let n = 0; n < 50_000; n++) {
          if (map.get(name(n)) !== expected.get(name(n))) expect.fail(name(n));
        }
      };
      for (const some of [map, expected]) {
        for (let n = 0; n < 50_000; n++) some.set(name(n), n);
      }
      check();
      for (const some of [map, expected]) {
        for (let n = 0; n < 50_000; n += 3) some.set(name(n), -n);
      }
      for (const some of [map, expected]) {
        for (let n = 1; n < 60_000; n += 3) some.delete(name(n));
      }
      check();
      for (const some of [map, expected]) {
        for (let n = 0; n < 50_000; n++) some.delete(name(n));
      }
      check();
      for (const some of [map, expected]) some.set(name(7), 7);
      check();
    },
  );

  it("a large TextMap allows deletes during iteration", () => {
    const map = new LargeMap<number>();
    for (let n = 0; n < 50_000; n++) map.set(`/tasks/${n}`, n);
    let seen = 0;
    for (const n of map.values()) {
      seen++;
      map.delete(`/tasks/${n}`);
    }
    expect([seen, map.size]).toEqual([50_000, 0]);
  });

  it("a large TextMap never grows all its parts in one time slice", () => {
    const map = new LargeMap<number>();
    for (let n = 0; n < 300_000; n++) map.set(`/tasks/${n}`, n);
    const sizes = (Reflect.get(map, "parts") as readonly Map<string, number>[]).map(({ size }) => size);
    expect(sizes.length).toBeGreaterThan(16);
    // A part copies its entries when it passes a power of two.
    expect(Math.max(...sizes) / Math.min(...sizes)).toBeGreaterThan(1.6);
    expect(Math.max(...sizes)).toBeLessThan(300_000 / 12);
  });

  it("a large TextMap divides a part again whose keys look alike", () => {
    const map = new LargeMap<number>();
    const name = NAMES["names with equal ends and middles"];
    for (let n = 0; n < 70_000; n++) map.set(name(n), n);
    const largest = (one: LargeMap<number>): number =>
      Math.max(...((Reflect.get(one, "parts") as LargeMap<number>[] | undefined)?.map(largest) ?? [one.size]));
    expect(largest(map)).toBeLessThan(70_000 / 12);
    expect([...map.entries()].filter(([key, n]) => key === name(n) && map.delete(key))).toHaveLength(70_000);
    expect(map.size).toBe(0);
  });
});

it("a large TextSet keeps the order of insertion, also during deletes", () => {
  const texts = Array.from({ length: 270_000 }, (_, n) => `${n}`);
  const set = new TextSet();
  for (const text of texts) set.add(text);
  // The space that this makes in the first chunk must stay unused.
  set.delete("0");
  set.add("0").add("1").add("200000");
  expect([set.size, Reflect.get(Set.prototype, "size", set)]).toEqual([270_000, 2 ** 17 - 1]);
  const gone: string[] = [];
  for (const text of set) {
    if (set.has(text) && set.delete(text)) gone.push(text);
  }
  expect(gone.join() === [...texts.slice(1), "0"].join()).toBe(true);
  expect([set.size, [...set.add("a")]]).toEqual([0, ["a"]]);
});

describe("paths above a path", () => {
  it("paths above a path are found by their lengths", () => {
    const prefixes = new Prefixes();
    for (const path of ["/a", "/b", "/a/b/c", "/"]) prefixes.add(path);
    expect(prefixes.lengths).toEqual([6, 2, 1]);
    prefixes.delete("/a");
    expect(prefixes.lengths).toEqual([6, 2, 1]);
    prefixes.delete("/b");
    expect(prefixes.lengths).toEqual([6, 1]);
    const above = (path: string) => Array.from({ length: 8 }, (_, length) => cutAt(path, length));
    expect(above("/a/bc/d").filter((path) => path !== undefined)).toEqual(["/", "/a", "/a/bc", "/a/bc/d"]);
  });
});
