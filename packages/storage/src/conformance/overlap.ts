/** The cases about several appends that are flushed at the same time. */
import { describe, expect, it } from "vitest";
import type { StorageError } from "../engine.ts";
import { append, entriesAfter, plain, type Stand, turns, UNBOUNDED } from "./stand.ts";
import type { Faults } from "./subject.ts";

export function overlapCases(stand: Stand): void {
  const { faults, supports } = stand.subject;

  describe.runIf(supports.overlap === true && faults !== undefined)("several flushes at once", () => {
    /** An engine with two durable entries, and three appends of one entry whose flushes are held. */
    async function withThreeHeld() {
      const engine = await stand.openHere();
      const { log } = engine;
      const medium = faults?.(engine) as Required<Faults>;
      const entries = await append(engine, 2);
      const settled: string[] = [];
      const appends: Promise<unknown>[] = [];
      medium.hold();
      for (const index of [3, 4, 5]) {
        const next = entriesAfter(log.last, 1);
        if (index > 3) expect(log.overlaps?.(next)).toBe(true);
        entries.push(...next);
        const done = log.append(next, 0).then(
          () => `${index}`,
          ({ code }: StorageError) => code,
        );
        appends.push(done.then((how) => settled.push(how)));
        await turns();
      }
      return { engine, log, medium, entries, settled, all: Promise.all(appends) };
    }

    it("confirms a prefix, in order, when the newest flush ends first", async () => {
      const { log, medium, settled, all } = await withThreeHeld();
      for (let ended = 0; ended < 3; ended++) {
        await medium.releaseNewest();
        await turns();
        expect(settled).toEqual(["3", "4", "5"].slice(0, log.durableIndex - 2));
      }
      medium.release();
      await all;
      expect(log.durableIndex).toBe(5);
    });

    // kills mutation: appends-end-in-order
    it("keeps what it has confirmed when the oldest flush fails last, and confirms nothing after that", async () => {
      const { engine, log, medium, entries, settled, all } = await withThreeHeld();
      await medium.releaseNewest();
      await medium.releaseNewest();
      await turns();
      const confirmed = log.durableIndex;
      const failure = new Promise((resolve) => {
        engine.onFailure = resolve;
      });
      medium.failNextLogFlush();
      medium.release();
      await all;
      expect(await failure).toMatchObject({ code: "FAILED" });
      expect(settled).toEqual([3, 4, 5].map((index) => (index <= confirmed ? `${index}` : "FAILED")));
      expect(log.durableIndex).toBe(confirmed);
      await engine.close();
      if (!supports.durability) return;
      const kept = await (await stand.openHere()).log.read(1, UNBOUNDED);
      expect(kept.length).toBeGreaterThanOrEqual(confirmed);
      expect(plain(kept)).toEqual(plain(entries.slice(0, kept.length)));
    });

    it("confirms nothing behind a flush that has failed", async () => {
      const { log, medium, settled, all } = await withThreeHeld();
      medium.failNextLogFlush();
      await medium.releaseNewest();
      medium.release();
      await all;
      expect(settled.at(-1)).toBe("FAILED");
      expect(log.durableIndex).toBeLessThan(5);
    });

    it("lets a truncation wait for all of them, and no later append pass it", async () => {
      const { engine, log, medium, entries } = await withThreeHeld();
      await medium.releaseNewest();
      const truncated = log.truncate(3);
      const others = entriesAfter(log.last, 1, () => Buffer.from("other"));
      expect(log.overlaps?.(others)).toBe(false);
      const appended = log.append(others, 0);
      await turns();
      expect(log.durableIndex).toBeLessThanOrEqual(3);
      medium.release();
      await Promise.all([truncated, appended]);
      await engine.close();
      if (!supports.durability) return;
      const kept = await (await stand.openHere()).log.read(1, UNBOUNDED);
      expect(plain(kept)).toEqual(plain([...entries.slice(0, 3), ...others]));
    });
  });
}
