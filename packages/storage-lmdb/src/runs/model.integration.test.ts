/**
 * Compares a state with a plain map, through commits, sweeps, compactions, a disk without space or inodes, restarts and
 * power cuts. `RUN_SEEDS=200 SEED=7` tries more.
 */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Stream, stream } from "@rookery/stage/chance";
import type { StateChange, StateReader, StateSnapshot } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, vi } from "vitest";
import { AMPLE_BYTES, RunRig, TABLES } from "../../test/run-rig.ts";
import { keyOf, MIB } from "../../test/small-disk.ts";
import { openLmdbEngine, readLmdbEngine } from "../index.ts";
import { LARGE_PAGE_BYTES, PAGE_BYTES } from "../space/commit-space.ts";
import { openEnvironment } from "../state/environment.ts";
import { StateCopy } from "../state/state-copy.ts";
import { END, LEAST, Tables } from "../state/tables.ts";
import { Merge } from "./merge.ts";

const FIRST_SEED = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.RUN_SEEDS ?? 4) }, (_, at) => FIRST_SEED + at);
const KEYS = 1500;
const STEPS = 60;

/** By table, then by key. A value stands for itself by its length and its first bytes. */
type Rows = readonly ReadonlyMap<string, string>[];

const textOf = (value: Uint8Array) => `${value.length} ${Buffer.from(value.subarray(0, 8)).toString("latin1")}`;
const sorted = (rows: Rows, table: number) => [...(rows[table] ?? [])].sort(([a], [b]) => (a < b ? -1 : 1));

function rowsOf(reader: StateReader): string {
  const rows: string[] = [];
  for (const table of TABLES.keys())
    reader.scan(table, { from: new Uint8Array(), to: END }, (key, value) => void rows.push(`${key},${textOf(value)}`));
  return rows.join();
}

/**
 * Reads a table in steps of `budget` rows. No step may do more work than that, however many rows are deleted. It counts
 * the rows that LMDB reads and the keys that the runs pass.
 */
function rowsInSteps(reader: StateReader, table: number, budget: number): string {
  const { scan } = Tables.prototype;
  let reads = 0;
  using passes = vi.spyOn(Merge.prototype, "next");
  using _base = vi.spyOn(Tables.prototype, "scan").mockImplementation(function (this: Tables, ...asked) {
    const visit = asked[3];
    asked[3] = (key, value) => ++reads > 0 && visit(key, value);
    scan.apply(this, asked);
  });
  const rows: string[] = [];
  for (let from: Uint8Array | undefined = LEAST; from !== undefined;) {
    let left = budget;
    const examine = (key: Uint8Array): boolean => {
      if (--left === 0) from = Buffer.concat([key, LEAST]);
      return left > 0;
    };
    const range = { from, to: END, onSkipped: examine };
    from = undefined;
    reader.scan(table, range, (key, value) => rows.push(`${key},${textOf(value)}`) > 0 && examine(key));
    const work = Math.max(reads, passes.mock.calls.splice(0).length);
    if (work > budget) expect.fail(`a step of ${budget} rows examined ${work}`);
    reads = 0;
  }
  return rows.join();
}

const expectedOf = (rows: Rows) => [...TABLES.keys()].flatMap((table) => sorted(rows, table)).join();

class Model {
  rows: Rows = TABLES.map(() => new Map());
  readonly snapshots: { readonly snapshot: StateSnapshot; readonly rows: Rows }[] = [];
  /** The most runs that the state has had. */
  runsMax = 0;
  #values = 0;

  constructor(
    readonly rig: RunRig,
    readonly chance: Stream,
  ) {}

  /** Reads, a snapshot and a power cut during the commit must find all of it, or none. */
  async commit(changes = [...this.#changes(), ...this.#changes()]): Promise<void> {
    const { rig, chance } = this;
    const after = this.#after(changes);
    const before = rig.engine.state.applied.index;
    const byIndex = new Map([
      [before, expectedOf(this.rows)],
      [before + 1, expectedOf(after)],
    ]);
    const sample = changes.filter((_, at) => at % 5 === 0);
    const [sampleBefore, sampleAfter] = [this.rows, after].map((rows) =>
      sample.map(({ table, key }) => rows[table]?.get(`${key}`)).join(),
    );
    const sampleOf = (reader: StateReader) =>
      sample
        .map(({ table, key }) => {
          const value = reader.get(table, key);
          return value && textOf(value);
        })
        .join();
    const cutAt = chance.happens(0.2) ? chance.below(6) : -1;
    const scanAt = chance.below(8);
    const cut = `${rig.directory}.cut`;
    let isDone = false;
    let isCut = false;
    const committing = rig.commit(changes).finally(() => {
      isDone = true;
    });
    for (let look = 0; !isDone; look++) {
      const snapshot = rig.engine.state.snapshot();
      const wanted = snapshot.applied.index === before ? sampleBefore : sampleAfter;
      if (sampleOf(snapshot) !== wanted) expect.fail("a snapshot has part of a commit");
      snapshot.close();
      if (![sampleBefore, sampleAfter].includes(sampleOf(rig.engine.state))) expect.fail("reads see part of a commit");
      // What this scan learns about deleted rows must not hide the rows that the commit adds.
      if (look === scanAt && ![...byIndex.values()].includes(rowsOf(rig.engine.state)))
        expect.fail("a scan sees part of a commit");
      if (look === cutAt) rig.cutPower(cut);
      isCut ||= look === cutAt;
      // lmdb-js renews its read transaction with a timer.
      await sleep(0);
    }
    await committing;
    this.rows = after;
    this.runsMax = Math.max(this.runsMax, rig.medium.state.runs.count);
    if (cutAt < 0) return;
    if (!isCut) {
      byIndex.delete(before);
      rig.cutPower(cut);
    }
    for (const open of [readLmdbEngine, openLmdbEngine]) {
      await using engine = await open({ folder: cut, tables: TABLES, segmentBytes: 65_536 });
      expect(rowsOf(engine.state) === byIndex.get(engine.state.applied.index), "after a power cut").toBe(true);
    }
    rmSync(cut, { recursive: true });
  }

  async commitWithoutLooks(): Promise<void> {
    const changes = [...this.#changes(), ...this.#changes()];
    this.rows = this.#after(changes);
    await this.rig.commit(changes);
  }

  #after(changes: readonly StateChange[]): Rows {
    const after = this.rows.map((rows) => new Map(rows));
    for (const { table, key, value } of changes) {
      if (value === undefined) after[table]?.delete(`${key}`);
      else after[table]?.set(`${key}`, textOf(value));
    }
    return after;
  }

  /** Gets and short scans. */
  check(reader: StateReader, rows: Rows): void {
    const { chance } = this;
    for (let count = 0; count < 200; count++) {
      const table = chance.below(2);
      const key = keyOf(chance.below(KEYS));
      const value = reader.get(table, Buffer.from(key));
      if ((value && textOf(value)) !== rows[table]?.get(key)) expect.fail(`get of ${key} in table ${table}`);
    }
    const table = chance.below(2);
    const first = chance.below(KEYS);
    const from = keyOf(first);
    const to = keyOf(first + chance.below(300));
    const limit = chance.one([0, 1, 7, 1000]);
    const range = { from: Buffer.from(from), to: Buffer.from(to), limit };
    const wanted = sorted(rows, table).filter(([key]) => key >= from && key < to);
    const keys: string[] = [];
    reader.scanKeys(table, range, (key) => keys.push(`${key}`) < 20);
    expect(keys).toEqual(wanted.slice(0, Math.min(limit, 20)).map(([key]) => key));
    const inSteps = rowsInSteps(reader, table, chance.one([3, 20, 100]));
    expect(inSteps === sorted(rows, table).join(), "a scan in steps").toBe(true);
    expect(rowsOf(reader) === expectedOf(rows), "a scan of all rows").toBe(true);
  }

  closeSnapshot(): void {
    const held = this.snapshots.shift();
    if (held !== undefined) this.check(held.snapshot, held.rows);
    held?.snapshot.close();
  }

  /** Deletes nearly all rows of a range, in an order that scatters each commit's share. */
  async deleteMany(): Promise<void> {
    const table = this.chance.below(2);
    const first = this.chance.below(KEYS / 2);
    for (let pass = 0; pass < 4; pass++) {
      const keys = sorted(this.rows, table).filter(([key], at) => key > keyOf(first) && at % (4 - pass) === 0);
      await this.commit(keys.slice(0, -1).map(([key]) => ({ table, key: Buffer.from(key), value: undefined })));
    }
  }

  /** Takes the first rows of a table and adds as many behind the last, as a queue does. */
  async advanceQueue(): Promise<void> {
    const table = this.chance.below(2);
    await this.commit(
      sorted(this.rows, table)
        .slice(0, this.chance.one([5, 150]))
        .flatMap(([key]) => [
          { table, key: Buffer.from(key), value: undefined },
          { table, key: Buffer.from(keyOf(KEYS + this.#values++)), value: Buffer.from(key) },
        ]),
    );
  }

  /** Scattered or adjacent rows. A few keys change often, so that runs and changes in place meet. */
  #changes(): StateChange[] {
    const { chance } = this;
    const table = chance.below(2);
    const first = chance.below(KEYS);
    const stride = chance.one([1, 0, 0, 50]);
    const deleted = chance.one([0, 0.2, 1]);
    return Array.from({ length: chance.one([1, 20, 60, 200]) }, (_, at) => {
      const number = stride === 0 ? chance.below(KEYS) : stride === 1 ? (first + at) % KEYS : 50 * chance.below(30);
      const bytes = chance.happens(0.01) ? chance.one([0, 3000, 16_383, 16_384]) : chance.uniform(8, 400);
      const spareBytes = 2 * (at % 3);
      const memory = chance.happens(deleted) ? undefined : Buffer.alloc(bytes + spareBytes, `${this.#values++} `);
      const change = { table, key: Buffer.from(keyOf(number)), value: memory?.subarray(0, bytes) };
      return memory === undefined ? change : { ...change, extendedValue: memory };
    });
  }
}

const ACTIONS: readonly ((model: Model) => unknown)[] = [
  ({ rig }) => rig.medium.state.sweep(),
  ({ rig, rows, snapshots }) => snapshots.length < 3 && snapshots.push({ snapshot: rig.engine.state.snapshot(), rows }),
  (model) => model.closeSnapshot(),
  (model) => model.closeSnapshot(),
  (model) => model.deleteMany(),
  (model) => model.advanceQueue(),
  async (model) => {
    model.rig.hasInodes = false;
    await model.commit();
    model.rig.hasInodes = true;
  },
  ({ rig, chance }) => rig.setFreeBytes(chance.happens(0.25) ? 15 * MIB : AMPLE_BYTES),
  async (model) => {
    if (model.chance.happens(0.5)) return;
    // The copy makes slow progress, so that commits and their sweeps meet it at any row.
    const { step } = StateCopy.prototype;
    using _steps = vi.spyOn(StateCopy.prototype, "step").mockImplementation(async function (this: StateCopy, source) {
      await sleep(5);
      return step.call(this, source);
    });
    const compacting = model.rig.engine.compact?.();
    // A power cut in a compaction has its own tests.
    for (let left = model.chance.uniform(1, 8); left > 0; left--) await model.commitWithoutLooks();
    await compacting;
  },
  async (model) => {
    while (model.snapshots.length > 0) model.closeSnapshot();
    await model.rig.engine.close();
    await model.rig.open();
  },
];

// kills mutation: newest-run-wins
// kills mutation: mark-changes-in-place
// kills mutation: sweep-skips-markers
// kills mutation: pin-until-run-counts
// kills mutation: sync-run-name
describe("a state with sorted runs", () => {
  it.each(SEEDS)("a state with sorted runs has the rows of a plain map, seed %i", async (seed) => {
    const chance = stream(seed, "runs");
    const directory = join(testDirectory(), "data");
    mkdirSync(join(directory, "state"), { recursive: true });
    const pageBytes = seed % 2 === 0 ? LARGE_PAGE_BYTES : PAGE_BYTES;
    await openEnvironment(join(directory, "state"), TABLES, true, pageBytes).root.close();
    const runLimits = {
      runsMax: chance.one([2, 3, 6]),
      stepLeaves: chance.one([2, 8]),
      inPlaceLeaves: chance.one([0, 4]),
    };
    await using rig = await new RunRig(directory, { runLimits }).open();
    const model = new Model(rig, chance);
    for (let step = 0; step < STEPS; step++) {
      await (chance.happens(0.65) ? model.commit() : chance.one(ACTIONS)(model));
      model.check(rig.engine.state, model.rows);
    }
    while (model.snapshots.length > 0) model.closeSnapshot();
    // In some seeds the disk has been too full for runs so far.
    await rig.setFreeBytes(AMPLE_BYTES);
    for (let step = 0; step < STEPS && model.runsMax < 2; step++) await model.commit();
    model.check(rig.engine.state, model.rows);
    expect(model.runsMax).toBeGreaterThan(1);
    expect(model.runsMax).toBeLessThanOrEqual(2 * runLimits.runsMax);
    await rig.setFreeBytes(15 * MIB);
    while (rig.runPaths.length > 0) await rig.medium.state.sweep();
    model.check(rig.engine.state, model.rows);
    expect(rig.failure).toBeUndefined();
  });
});
