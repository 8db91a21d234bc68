/** The cases about a state that comes as a whole from another member. */
import { describe, expect, it } from "vitest";
import type { StorageEngine } from "../engine.ts";
import type { LogEntry, LogPosition } from "../log.ts";
import {
  append,
  bytes,
  contents,
  entriesAfter,
  plain,
  position,
  put,
  remove,
  type Stand,
  text,
  UNBOUNDED,
} from "./stand.ts";

export function installationCases(stand: Stand): void {
  const { openHere } = stand;
  const { supports } = stand.subject;

  describe("an installation", () => {
    const target: LogPosition = { index: 50, epoch: 3, counter: 7, chain: 99 };
    const rows = [put(0, "a", "new"), put(0, "c", "new"), put(2, "b", "new")];
    const isInstalled = async ({ log, state }: StorageEngine): Promise<void> => {
      expect(position(state.applied)).toEqual(target);
      expect([0, 1, 2].map((table) => contents(state, table))).toEqual([["a=new", "c=new"], [], ["b=new"]]);
      expect(position(log.last)).toEqual(target);
      expect([log.firstIndex, log.durableIndex]).toEqual([51, 50]);
      for (const index of [1, 5, 50, 51]) await expect(log.read(index, UNBOUNDED)).rejects.toThrow(RangeError);
    };
    /** A member with log entries 1 to 10, which has applied the first 6. */
    const lagging = async (): Promise<StorageEngine> => {
      const engine = await openHere();
      const entries = await append(engine, 10);
      await engine.state.commit([put(0, "a", "old"), put(1, "b", "old")], entries[5] as LogEntry);
      return engine;
    };
    const isLagging = async ({ log, state }: StorageEngine): Promise<void> => {
      expect(state.applied.index).toBe(6);
      expect([0, 1, 2].map((table) => contents(state, table))).toEqual([["a=old"], ["b=old"], []]);
      expect([log.firstIndex, log.last.index]).toEqual([1, 10]);
      expect(await log.read(1, UNBOUNDED)).toHaveLength(10);
    };

    it("replaces state and log by what was put", async () => {
      const engine = await lagging();
      const { log, state } = engine;
      const installation = await engine.install(target);
      await installation.put(rows.slice(0, 1));
      await isLagging(engine);
      await installation.put(rows.slice(1));
      await installation.finish();
      await isInstalled(engine);
      expect(engine.log).toBe(log);
      expect(() => state.get(0, bytes("a"))).toThrow(/invariant/);
      await installation.abort();
      await isInstalled(engine);
    });

    it.runIf(supports.durability)("is there after a reopen, and so is what came after it", async () => {
      {
        await using engine = await lagging();
        const installation = await engine.install(target);
        await installation.put(rows);
        await installation.finish();
      }
      let entries: LogEntry[];
      {
        await using engine = await openHere();
        await isInstalled(engine);
        expect(engine.recovery).toMatchObject({ created: false, replayEntries: 0, tornBytes: 0 });
        entries = await append(engine, 3);
        expect(entries[0]?.index).toBe(51);
        await engine.state.commit([put(1, "z", "later")], entries[0] as LogEntry);
      }
      await using engine = await openHere();
      expect(engine.state.applied.index).toBe(51);
      expect(engine.recovery.replayEntries).toBe(2);
      expect(contents(engine.state, 1)).toEqual(["z=later"]);
      expect(plain(await engine.log.read(51, UNBOUNDED))).toEqual(plain(entries));
    });

    it("takes appends, truncations, commits and promises right after it", async () => {
      const engine = await lagging();
      const installation = await engine.install(target);
      await installation.put(rows);
      await installation.finish();
      const { log, state } = engine;
      const entries = entriesAfter(log.last, 5);
      const appended = log.append(entries, 50);
      await state.commit([remove(0, "a"), put(1, "d", "1")], entries[1] as LogEntry);
      await appended;
      await log.truncate(53);
      await engine.writeMeta({ ...engine.meta, acceptedEpoch: 4 });
      await log.trim(52);
      expect(contents(state, 0)).toEqual(["c=new"]);
      expect(plain(await log.read(53, UNBOUNDED))).toEqual(plain(entries.slice(2, 3)));
      if (!supports.durability) return;
      await engine.close();
      await using reopened = await openHere();
      expect(reopened.meta.acceptedEpoch).toBe(4);
      expect(reopened.log.last.index).toBe(53);
      expect(contents(reopened.state, 1)).toEqual(["d=1"]);
    });

    it("lets state and log be used meanwhile, and settles what they were asked for first", async () => {
      const engine = await lagging();
      const { log, state } = engine;
      const installation = await engine.install(target);
      await installation.put(rows);
      const [, , , , , , seventh] = await log.read(1, UNBOUNDED);
      await state.commit([put(0, "a", "older")], seventh as LogEntry);
      await append(engine, 2);
      expect(contents(state, 0)).toEqual(["a=older"]);
      const done: string[] = [];
      const appended = log.append(entriesAfter(log.last, 1), 0).then(() => done.push("append"));
      const truncated = log.truncate(11).then(() => done.push("truncate"));
      const eighth = (await log.read(8, UNBOUNDED))[0] as LogEntry;
      const committed = state.commit([put(0, "a", "oldest")], eighth).then(() => done.push("commit"));
      const finished = installation.finish().then(() => done.push("finish"));
      await expect(async () => log.append(entriesAfter(log.last, 1), 0)).rejects.toThrow(/invariant/);
      await expect(async () => log.truncate(11)).rejects.toThrow(/invariant/);
      await Promise.all([appended, truncated, committed, finished]);
      expect(done.at(-1)).toBe("finish");
      expect(done).toHaveLength(4);
      await isInstalled(engine);
    });

    it("leaves everything as it was when it is aborted, or when the engine closes", async () => {
      const engine = await lagging();
      const installation = await engine.install(target);
      await installation.put(rows);
      await installation.abort();
      await installation.abort();
      await isLagging(engine);
      await expect(installation.put(rows)).rejects.toThrow(/invariant/);
      await expect(installation.finish()).rejects.toThrow(/invariant/);
      const again = await engine.install(target);
      void again.put(rows);
      await engine.close();
      if (!supports.durability) return;
      await isLagging(await openHere());
    });

    it("may be repeated, and replaces the one before", async () => {
      const engine = await lagging();
      const first = await engine.install({ ...target, index: 30 });
      await first.put([put(0, "x", "first"), put(1, "y", "first")]);
      await first.finish();
      await append(engine, 4);
      const second = await engine.install(target);
      await second.put(rows);
      await second.finish();
      await isInstalled(engine);
      const third = await engine.install(target);
      await third.put(rows);
      await third.finish();
      await isInstalled(engine);
      if (!supports.durability) return;
      await engine.close();
      await isInstalled(await openHere());
    });

    it("may be empty, and may replace a longer log", async () => {
      const engine = await lagging();
      const at = (await engine.log.read(8, UNBOUNDED))[0] as LogEntry;
      const installation = await engine.install(at);
      await installation.finish();
      expect(position(engine.state.applied)).toEqual(position(at));
      expect([0, 1, 2].map((table) => contents(engine.state, table))).toEqual([[], [], []]);
      expect([engine.log.firstIndex, engine.log.last.index, engine.log.durableIndex]).toEqual([9, 8, 8]);
    });

    it("keeps nothing of a row's buffers once it is put", async () => {
      const engine = await lagging();
      const installation = await engine.install(target);
      const key = Buffer.from("k1");
      const value = Buffer.from("first");
      await installation.put([{ table: 0, key, value }]);
      key.write("k2");
      value.write("other");
      await installation.put([{ table: 0, key, value }]);
      key.fill(0);
      value.fill(0);
      await installation.finish();
      expect(contents(engine.state, 0)).toEqual(["k1=first", "k2=other"]);
    });

    it("takes many rows in many calls at once", async () => {
      const engine = await lagging();
      const installation = await engine.install(target);
      const puts: Promise<void>[] = [];
      for (let batch = 0; batch < 10; batch++) {
        const name = (n: number): string => `k${String(batch * 1000 + n).padStart(6, "0")}`;
        puts.push(
          installation.put(
            Array.from({ length: 1000 }, (_, n) => ({
              table: 0,
              key: bytes(name(n)),
              value: n === 500 ? Buffer.alloc(10_000, batch) : bytes(name(n)),
            })),
          ),
        );
      }
      puts.push(installation.put([{ table: 1, key: bytes("large"), value: Buffer.alloc(3_000_000, 1) }]));
      await Promise.all(puts);
      await installation.finish();
      expect(contents(engine.state, 0)).toHaveLength(10_000);
      expect(text(engine.state.get(0, bytes("k009999")))).toBe("k009999");
      expect(engine.state.get(0, bytes("k007500"))).toHaveLength(10_000);
      expect(engine.state.get(1, bytes("large"))).toHaveLength(3_000_000);
    });

    it("refuses a second one beside it, a position below the applied one, and rows out of order, as bugs", async () => {
      const engine = await lagging();
      await expect(engine.install({ ...target, index: 5 })).rejects.toThrow(/invariant/);
      const installation = await engine.install(target);
      await expect(engine.install(target)).rejects.toThrow(/invariant/);
      await installation.put([put(1, "k", "v")]);
      for (const row of [put(1, "k", "again"), put(1, "a", "v"), put(0, "z", "v"), remove(1, "z"), put(3, "z", "v")]) {
        await expect(installation.put([row]), `${row.table} ${text(row.key)}`).rejects.toThrow(/invariant/);
      }
      await expect(installation.put([put(1, "z", "v"), put(1, "y", "v")])).rejects.toThrow(/invariant/);
      const half = Buffer.alloc(600_000);
      await expect(
        installation.put([
          { table: 1, key: bytes("m"), value: half },
          { table: 1, key: bytes("n"), value: half },
        ]),
      ).rejects.toThrow(/invariant/);
      await installation.put([put(1, "l", "v")]);
      await installation.finish();
      expect(contents(engine.state, 1)).toEqual(["k=v", "l=v"]);
    });

    it("leaves snapshots of the state it replaces as they are until they are closed", async () => {
      const engine = await lagging();
      const snapshot = engine.state.snapshot();
      const forgotten = engine.state.snapshot();
      const installation = await engine.install(target);
      await installation.put(rows);
      await installation.finish();
      expect(contents(snapshot, 0)).toEqual(["a=old"]);
      snapshot.close();
      await isInstalled(engine);
      expect(contents(forgotten, 1)).toEqual(["b=old"]);
    });
  });
}
