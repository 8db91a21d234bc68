/** The cases about a medium that is slow, fails or is full. */
import { describe, expect, it } from "vitest";
import type { Space, StorageEngine, StorageError } from "../engine.ts";
import { GENESIS } from "../log.ts";
import { append, bytes, entriesAfter, put, type Stand, text, turns, UNBOUNDED } from "./stand.ts";
import type { Faults } from "./subject.ts";

export function faultCases(stand: Stand): void {
  const { openHere } = stand;
  const { faults } = stand.subject;

  describe.runIf(faults !== undefined)("faults", () => {
    const withFaults = async (): Promise<StorageEngine & { faults: Faults }> => {
      const engine = await openHere();
      return Object.assign(engine, { faults: (faults as NonNullable<typeof faults>)(engine) });
    };

    it("lets appends share the flush after the one in flight", async () => {
      const engine = await withFaults();
      const { log } = engine;
      await append(engine, 1);
      engine.faults.hold();
      const done: string[] = [];
      const first = log.append(entriesAfter(log.last, 1), 0).then(() => done.push("first"));
      await turns();
      const others = [1, 2, 3].map((n) => log.append(entriesAfter(log.last, 1), 0).then(() => done.push(`other ${n}`)));
      await turns();
      expect(done).toEqual([]);
      expect(log.durableIndex).toBe(1);
      expect(log.last.index).toBe(5);
      expect(await log.read(1, UNBOUNDED)).toHaveLength(5);
      engine.faults.release();
      await Promise.all([first, ...others]);
      expect(done).toEqual(["first", "other 1", "other 2", "other 3"]);
      expect(log.durableIndex).toBe(5);
    });

    it("does not count as durable what a truncation has taken back meanwhile", async () => {
      const engine = await withFaults();
      const { log } = engine;
      await append(engine, 2);
      engine.faults.hold();
      const appended = log.append(entriesAfter(log.last, 3), 0);
      await turns();
      const truncated = log.truncate(3);
      const other = log.append(
        entriesAfter(log.last, 2, () => Buffer.from("other")),
        0,
      );
      expect(log.durableIndex).toBe(2);
      engine.faults.release();
      await appended;
      expect(log.durableIndex).toBeLessThanOrEqual(5);
      await truncated;
      await other;
      expect(log.durableIndex).toBe(5);
      expect(text((await log.read(4, UNBOUNDED))[0]?.payload)).toBe("other");
    });

    it("stops permanently when a flush fails, and says so once", async () => {
      const engine = await withFaults();
      const { log, state } = engine;
      await append(engine, 2);
      await state.commit([put(0, "a", "1")], GENESIS);
      const heard: StorageError[] = [];
      engine.onFailure = (error) => heard.push(error);
      engine.faults.failNextLogFlush();
      const failed = { name: "StorageError", code: "FAILED" };
      const first = log.append(entriesAfter(log.last, 1), 0);
      const second = log.append(entriesAfter(log.last, 1), 0);
      await expect(first).rejects.toMatchObject(failed);
      await expect(second).rejects.toMatchObject(failed);
      await expect(async () => log.append(entriesAfter(log.last, 1), 0)).rejects.toMatchObject(failed);
      await expect(async () => log.truncate(2)).rejects.toMatchObject(failed);
      await expect(async () => state.commit([put(0, "a", "2")], GENESIS)).rejects.toMatchObject(failed);
      await expect(engine.writeMeta(engine.meta)).rejects.toMatchObject(failed);
      expect(heard).toHaveLength(1);
      expect(heard[0]).toMatchObject(failed);
      expect(log.durableIndex).toBe(2);
      expect(text(state.get(0, bytes("a")))).toBe("1");
    });

    it("fails an installation with everything else, and keeps what was", async () => {
      const engine = await withFaults();
      await append(engine, 2);
      const installation = await engine.install({ index: 50, epoch: 3, counter: 7, chain: 99 });
      await installation.put([put(0, "a", "1")]);
      engine.faults.failNextLogFlush();
      const failed = { name: "StorageError", code: "FAILED" };
      const appended = engine.log.append(entriesAfter(engine.log.last, 1), 0);
      const finished = installation.finish();
      await expect(appended).rejects.toMatchObject(failed);
      await expect(finished).rejects.toMatchObject(failed);
      await expect(installation.put([put(0, "b", "1")])).rejects.toMatchObject(failed);
      await expect(engine.install(GENESIS)).rejects.toThrow();
      await installation.abort();
      await expect(engine.install(GENESIS)).rejects.toMatchObject(failed);
      expect(engine.log.durableIndex).toBe(2);
      expect(engine.state.get(0, bytes("a"))).toBeUndefined();
    });

    it("refuses an installation with FULL when there is no space, and everything is as before", async () => {
      const engine = await withFaults();
      await append(engine, 2);
      const installation = await engine.install({ index: 50, epoch: 3, counter: 7, chain: 99 });
      await engine.faults.fill();
      await expect(
        installation.put([{ table: 0, key: bytes("a"), value: Buffer.alloc(900_000) }]),
      ).rejects.toMatchObject({ code: "FULL" });
      await installation.abort();
      expect(engine.log.last.index).toBe(2);
      await engine.faults.makeRoom();
      await append(engine, 1);
      const again = await engine.install({ index: 50, epoch: 3, counter: 7, chain: 99 });
      await again.put([put(0, "a", "1")]);
      await again.finish();
      expect(engine.log.last.index).toBe(50);
    });

    it("refuses appends with FULL when there is no space, keeps reading, and goes on when there is", async () => {
      const engine = await withFaults();
      const { log } = engine;
      await append(engine, 2);
      const heard: Space[] = [];
      engine.onSpace = (space) => heard.push(space);
      await engine.faults.fill();
      expect(engine.space).not.toBe("ok");
      await expect(
        log.append(
          entriesAfter(log.last, 1, () => Buffer.alloc(700_000)),
          0,
        ),
      ).rejects.toMatchObject({ code: "FULL" });
      expect(log.last.index).toBe(2);
      expect(await log.read(1, UNBOUNDED)).toHaveLength(2);
      await engine.faults.makeRoom();
      expect(engine.space).toBe("ok");
      await log.append(
        entriesAfter(log.last, 1, () => Buffer.alloc(700_000)),
        0,
      );
      expect(log.durableIndex).toBe(3);
      expect(heard.at(0)).not.toBe("ok");
      expect(heard.at(-1)).toBe("ok");
    });
  });
}
