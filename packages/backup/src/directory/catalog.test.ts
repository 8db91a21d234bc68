import { describe, expect, it } from "vitest";
import { firstEpoch } from "../incarnation.ts";
import { Catalog } from "./catalog.ts";
import { type Backup, metadataInName, nameOf } from "./facts.ts";

const MINUTE = 60_000;
const MIDNIGHT = Date.UTC(2026, 0, 31);

/** A position in the log of an ensemble. Its chain names the log. */
function at(index: number, log = 7) {
  return { index, epoch: 1, counter: index - 1, chain: log * 1000 + index };
}

function full(index: number, minute: number, more: Partial<Backup> = {}): Backup {
  const untilMs = MIDNIGHT + minute * MINUTE;
  const facts = { clusterId: "a".repeat(16), from: at(index), to: at(index), sinceMs: untilMs, untilMs, ...more };
  return { name: `full ${index}`, bytes: 1, kind: "full", ...facts };
}

function increment(from: number, to: number, minute: number, more: Partial<Backup> = {}): Backup {
  const facts = {
    clusterId: "a".repeat(16),
    from: at(from),
    to: at(to),
    sinceMs: 0,
    untilMs: MIDNIGHT + minute * MINUTE,
  };
  return { name: `${from}-${to}`, bytes: 1, kind: "increment", ...facts, ...more };
}

/** An ensemble that was restored from the other one in minute 55. */
const RESTORED = {
  clusterId: "b".repeat(16),
  lineage: { sources: ["a".repeat(16)], epoch: firstEpoch(1, MIDNIGHT + 55 * MINUTE), isClone: false },
};
const namesOf = (backups: readonly Backup[]) => backups.map(({ name }) => name);
const minutesOf = (catalog: Catalog) =>
  catalog.ranges().map(({ sinceMs, untilMs }) => [(sinceMs - MIDNIGHT) / MINUTE, (untilMs - MIDNIGHT) / MINUTE]);
const minute = (count: number) => ({ timeMs: MIDNIGHT + count * MINUTE });

describe("the catalog of a backup directory", () => {
  it("a plan chains a full backup and adjacent or overlapping incremental backups, whatever their names", () => {
    const catalog = new Catalog([increment(15, 30, 30), full(10, 0), increment(10, 20, 20), increment(30, 30, 40)]);
    expect(minutesOf(catalog)).toEqual([[0, 40]]);
    expect(namesOf(catalog.plan())).toEqual(["full 10", "10-20", "15-30"]);
    expect(namesOf(catalog.plan(minute(25)))).toEqual(["full 10", "10-20", "15-30"]);
    // Only the empty incremental backup shows that nothing was written up to that time.
    expect(namesOf(catalog.plan(minute(35)))).toEqual(["full 10", "10-20", "15-30", "30-30"]);
  });

  it("a plan with a gap fails, names what is missing, and never falls back to older data", () => {
    const catalog = new Catalog([full(10, 0), increment(10, 20, 10), increment(25, 30, 30)]);
    expect(minutesOf(catalog)).toEqual([[0, 10]]);
    expect(() => catalog.plan()).toThrow(/25-30 has newer entries.*2026-01-31T00:10:00.000Z: select it with --to-time/);
    expect(() => catalog.plan(minute(20))).toThrow(
      /No backup has the state of 2026-01-31T00:20:00.000Z. What can be restored: 2026-01-31T00:00:00.000Z to 2026-01-31T00:10:00.000Z/,
    );
    expect(() => catalog.plan({ zxid: (1n << 32n) + 25n })).toThrow("No backup has the state at zxid 0x100000019");
    expect(namesOf(catalog.plan({ zxid: (1n << 32n) + 19n }))).toEqual(["full 10", "10-20"]);
  });

  it("incremental backups continue across a full backup, so that no point in time is missing", () => {
    const before = [full(10, 0), increment(10, 20, 10), full(25, 20)];
    expect(minutesOf(new Catalog(before))).toEqual([
      [0, 10],
      [20, 20],
    ]);
    expect(new Catalog(before).histories[0]?.bases()).toEqual([at(20), at(25)]);
    const after = new Catalog([...before, increment(20, 40, 30)]);
    expect(minutesOf(after)).toEqual([[0, 30]]);
    expect(after.histories[0]?.bases()).toEqual([at(40), at(25)]);
    expect(namesOf(after.plan())).toEqual(["full 25", "20-40"]);
  });

  it("an incremental backup of another log is no continuation if the positions show that", () => {
    const other = { from: at(20, 8), to: at(40, 8) };
    expect(minutesOf(new Catalog([full(10, 0), increment(10, 20, 10), increment(20, 40, 20, other)]))).toEqual([
      [0, 10],
    ]);
    const read = { chains: new Map([[20, at(20, 8).chain]]) };
    expect(minutesOf(new Catalog([full(10, 0), increment(10, 20, 10), increment(15, 40, 20, read)]))).toEqual([
      [0, 10],
    ]);
  });

  // kills mutation: restore-follows-lineage, clone-replaces-nobody
  it.each([
    ["bootstrapped", undefined],
    ["cloned", { ...RESTORED.lineage, isClone: true }],
    ["restored from another one", { ...RESTORED.lineage, sources: ["c".repeat(16)] }],
  ])("a restore requires --ensemble if the newest ensemble was %s", (_, lineage) => {
    const catalog = new Catalog([full(900, 0), full(3, 60, { ...RESTORED, lineage })]);
    expect(() => catalog.plan()).toThrow(/--ensemble: aaaaaaaaaaaaaaaa .*, bbbbbbbbbbbbbbbb /);
    expect(namesOf(catalog.plan({}, "a".repeat(16)))).toEqual(["full 900"]);
  });

  it("a point-in-time restore requires --ensemble, unless it precedes the unrelated ensemble's first backup", () => {
    const backups = (more: Partial<Backup>) =>
      new Catalog([full(900, 0), increment(900, 950, 30), full(3, 60, more), increment(3, 5, 90, more)]);
    const catalog = backups({ clusterId: RESTORED.clusterId });
    expect(() => catalog.plan(minute(70))).toThrow("--ensemble");
    expect(() => catalog.plan({ zxid: (1n << 32n) + 3n })).toThrow("--ensemble");
    expect(namesOf(catalog.plan(minute(70), RESTORED.clusterId))).toEqual(["full 3", "3-5"]);
    expect(namesOf(catalog.plan(minute(20)))).toEqual(["full 900", "900-950"]);
    expect(namesOf(backups(RESTORED).plan(minute(70)))).toEqual(["full 3", "3-5"]);
  });

  it("a moved ensemble succeeds a source that was backed up once more, but not one that keeps running", () => {
    const moved = [full(900, 0), full(950, 58), full(903, 60, RESTORED), full(904, 70, RESTORED)];
    expect(namesOf(new Catalog(moved).plan())).toEqual(["full 904"]);
    expect(namesOf(new Catalog(moved).plan(minute(60)))).toEqual(["full 903"]);
    expect(namesOf(new Catalog(moved).surplus(1, RESTORED.clusterId))).toEqual(["full 903"]);
    const beside = new Catalog([...moved, full(960, 65)]);
    expect(() => beside.plan()).toThrow("--ensemble");
    expect(namesOf(beside.surplus(1, RESTORED.clusterId))).toEqual(["full 903"]);
  });

  it("a restore does not choose the source of a restored ensemble whose clock is behind", () => {
    expect(() => new Catalog([full(900, 60), full(903, 0, RESTORED)]).plan()).toThrow("--ensemble");
  });

  // kills mutation: retention-spares-others
  it.each([
    ["unrelated", undefined],
    ["its source", RESTORED.lineage],
    ["its original", { ...RESTORED.lineage, isClone: true }],
    ["replaced by it", { ...RESTORED.lineage, replaces: RESTORED.lineage.sources }],
  ])("retention neither counts nor prunes the backups of an ensemble that is %s", (_, lineage) => {
    const old = [full(900, 0), increment(900, 950, 5), full(950, 10), increment(950, 960, 20)];
    const own = { ...RESTORED, lineage };
    const catalog = new Catalog([...old, full(3, 60, own), increment(3, 4, 65, own), full(4, 70, own)]);
    expect(namesOf(catalog.surplus(1, own.clusterId))).toEqual(["full 3", "3-4"]);
    for (const keep of [2, 3]) expect(catalog.surplus(keep, own.clusterId)).toEqual([]);
    expect(namesOf(catalog.surplus(1, "a".repeat(16)))).toEqual(["full 900", "900-950"]);
  });

  it("a restore chooses the restored ensemble over its source, whatever their positions", () => {
    const catalog = new Catalog([full(900, 0), full(3, 60, RESTORED), increment(3, 5, 70, RESTORED)]);
    expect(namesOf(catalog.plan())).toEqual(["full 3", "3-5"]);
    expect(namesOf(catalog.plan(minute(0)))).toEqual(["full 900"]);
  });

  it("a restore requires --ensemble if two ensembles write backups at the same time", () => {
    const other = { clusterId: "b".repeat(16) };
    const catalog = new Catalog([full(10, 0), full(3, 1, other), increment(3, 5, 11, other), increment(10, 20, 10)]);
    expect(() => catalog.plan()).toThrow(/Several ensembles .* --ensemble: aaaaaaaaaaaaaaaa .*, bbbbbbbbbbbbbbbb /);
    expect(() => catalog.plan(minute(5))).toThrow("Several ensembles");
    expect(namesOf(catalog.plan({}, "a".repeat(16)))).toEqual(["full 10", "10-20"]);
  });

  it("a restore fails if either a clock or a disk may have been rolled back", () => {
    expect(() => new Catalog([full(50, 60), full(100, 0)]).plan()).toThrow(
      /full 100 has newer entries.*T01:00:00.000Z/,
    );
  });

  it("a timestamp from a clock that ran ahead for one backup is not trusted", () => {
    const ahead = full(10, 60 * 24 * 365, { sinceMs: MIDNIGHT });
    const catalog = new Catalog([ahead, full(20, 60, { sinceMs: minute(50).timeMs })]);
    expect(minutesOf(catalog)).toEqual([
      [0, 0],
      [50, 60],
    ]);
    expect(namesOf(catalog.plan(minute(55)))).toEqual(["full 20"]);
    expect(() => catalog.plan(minute(30))).toThrow("No backup has the state of 2026-01-31T00:30:00.000Z");
    expect(() => catalog.plan()).toThrow(
      "full 20 has newer entries, and the time of full 10 is later: a clock was wrong, or a disk was rolled back. " +
        "Choose one with --to-time: 2026-01-31T01:00:00.000Z, or 2026-01-31T00:00:00.000Z.",
    );
  });

  it("retention keeps the last full backups, and every file that a later point in time needs", () => {
    const catalog = new Catalog([
      full(10, 0),
      increment(10, 20, 10),
      full(25, 20),
      increment(20, 40, 30),
      increment(40, 40, 40),
      full(40, 50),
      increment(40, 40, 60),
    ]);
    expect(namesOf(catalog.surplus(2, "a".repeat(16)))).toEqual(["full 10", "10-20"]);
    expect(namesOf(catalog.surplus(1, "a".repeat(16)))).toEqual(["full 25", "full 10", "10-20", "20-40", "40-40"]);
    expect(catalog.surplus(4, "a".repeat(16))).toEqual([]);
  });

  it("retention spares a source that keeps running", () => {
    const both = new Catalog([full(900, 0), full(950, 61), full(3, 60, RESTORED), full(4, 70, RESTORED)]);
    expect(both.surplus(2, "b".repeat(16))).toEqual([]);
    expect(namesOf(both.surplus(1, "b".repeat(16)))).toEqual(["full 3"]);
  });

  it("a backup's metadata is read from its name alone, also if it is compressed or encrypted", () => {
    const { name: _, ...facts } = increment(10, 0xffff_ffff_ff, 3, {
      to: { index: 0xffff_ffff_ff, epoch: 9, counter: 0, chain: 0 },
    });
    expect(metadataInName(`${nameOf(facts)}.gz.age`, 1)).toEqual({ ...facts, name: expect.any(String) });
    const { name: __, ...state } = full(10, 3, { sinceMs: 5 });
    expect(metadataInName(nameOf(state), 1)).toEqual({
      ...state,
      name: expect.stringMatching(/^rookery-20260131T000300000Z-.*-full.backup$/),
    });
    expect(metadataInName("rookery-0000000100000050-full.backup", 1)).toBeUndefined();
  });
});
