/** The cases about the log: what is appended, read, truncated and trimmed. */
import { describe, expect, it } from "vitest";
import { chainOf } from "../chain.ts";
import { GENESIS, type LogEntry, PINS_MAX } from "../log.ts";
import { append, entriesAfter, plain, position, type Stand, UNBOUNDED } from "./stand.ts";

export function logCases(stand: Stand): void {
  const { openHere } = stand;
  const { supports } = stand.subject;

  describe("log", () => {
    it("gives back what was appended", async () => {
      const { log } = await openHere();
      const entries = entriesAfter(GENESIS, 3);
      await log.append(entries, 0);
      expect(plain(await log.read(1, UNBOUNDED))).toEqual(plain(entries));
      expect(position(log.last)).toEqual(position(entries[2] as LogEntry));
      expect(log.durableIndex).toBe(3);
    });

    it("keeps empty and large payloads", async () => {
      const { log } = await openHere();
      const entries = entriesAfter(GENESIS, 3, (index) => Buffer.alloc([0, 1_500_000, 7][index - 1] as number, index));
      await log.append(entries, 0);
      expect(plain(await log.read(1, UNBOUNDED))).toEqual(plain(entries));
    });

    it("shows entries at once and counts them durable when their append resolves", async () => {
      const { log } = await openHere();
      const entries = entriesAfter(GENESIS, 2);
      const appended = log.append(entries, 0);
      expect(log.last.index).toBe(2);
      expect(log.durableIndex).toBe(0);
      expect(await log.read(1, UNBOUNDED)).toHaveLength(2);
      await appended;
      expect(log.durableIndex).toBe(2);
    });

    it("resolves appends in order", async () => {
      const { log } = await openHere();
      const order: number[] = [];
      const waits: Promise<unknown>[] = [];
      for (let turn = 0; turn < 20; turn++) {
        const last = log.last.index;
        waits.push(
          log.append(entriesAfter(log.last, 3), 0).then(() => {
            expect(log.durableIndex).toBeGreaterThanOrEqual(last + 3);
            order.push(turn);
          }),
        );
        if (turn % 3 === 0) await new Promise(setImmediate);
      }
      await Promise.all(waits);
      expect(order).toEqual([...order].sort((a, b) => a - b));
      expect(log.durableIndex).toBe(60);
    });

    it("resolves an append of nothing when all before it is durable", async () => {
      const { log } = await openHere();
      void log.append(entriesAfter(GENESIS, 2), 0);
      await log.append([], 0);
      expect(log.durableIndex).toBe(2);
    });

    it("takes more entries at once than one flush carries", async () => {
      const { log } = await openHere();
      const entries = entriesAfter(GENESIS, 10_000);
      await log.append(entries, 0);
      expect(log.durableIndex).toBe(10_000);
      expect(plain(await log.read(9_999, UNBOUNDED))).toEqual(plain(entries.slice(9_998)));
    });

    it("refuses a gap, a repetition, a zxid that does not ascend and a wrong chain as bugs", async () => {
      const { log } = await openHere();
      const [first, second, third] = entriesAfter(GENESIS, 3) as [LogEntry, LogEntry, LogEntry];
      await log.append([first], 0);
      const refused = async (entry: LogEntry): Promise<void> => {
        await expect(async () => log.append([entry], 0)).rejects.toThrow(/invariant/);
      };
      await refused(third);
      await refused(first);
      await refused({ ...second, chain: second.chain ^ 1 });
      const stale = { ...second, counter: 0 };
      await refused({ ...stale, chain: chainOf(first.chain, stale) });
      await log.append([second], 0);
      expect(log.last.index).toBe(2);
    });

    it("reads up to either bound, but at least one entry", async () => {
      const { log } = await openHere();
      await log.append(
        entriesAfter(GENESIS, 10, () => Buffer.alloc(100)),
        0,
      );
      const indexes = async (from: number, entriesMax: number, bytesMax: number): Promise<number[]> =>
        (await log.read(from, { entriesMax, bytesMax })).map(({ index }) => index);
      expect(await indexes(4, 3, 1e9)).toEqual([4, 5, 6]);
      expect(await indexes(4, 1e9, 250)).toEqual([4, 5]);
      expect(await indexes(4, 1e9, 200)).toEqual([4, 5]);
      expect(await indexes(4, 1e9, 1)).toEqual([4]);
      expect(await indexes(4, 0, 0)).toEqual([4]);
      expect(await indexes(9, 1e9, 1e9)).toEqual([9, 10]);
    });

    it("throws a RangeError for entries it does not hold", async () => {
      const { log } = await openHere();
      await expect(log.read(1, UNBOUNDED)).rejects.toThrow(RangeError);
      await log.append(entriesAfter(GENESIS, 2), 0);
      await expect(log.read(0, UNBOUNDED)).rejects.toThrow(RangeError);
      await expect(log.read(3, UNBOUNDED)).rejects.toThrow(RangeError);
    });

    it("forgets what is truncated and goes on from there with other entries", async () => {
      const { log } = await openHere();
      const entries = await append({ log }, 10);
      await log.truncate(4);
      expect(position(log.last)).toEqual(position(entries[3] as LogEntry));
      expect(log.durableIndex).toBe(4);
      await expect(log.read(5, UNBOUNDED)).rejects.toThrow(RangeError);
      const others = entriesAfter(log.last, 3, (index) => Buffer.from(`other ${index}`));
      await log.append(others, 0);
      expect(plain(await log.read(1, UNBOUNDED))).toEqual(plain([...entries.slice(0, 4), ...others]));
    });

    it("truncates everything, and nothing", async () => {
      const { log } = await openHere();
      await append({ log }, 3);
      await log.truncate(3);
      expect(log.last.index).toBe(3);
      await log.truncate(0);
      expect(position(log.last)).toEqual(position(GENESIS));
      const entries = await append({ log }, 2);
      expect(plain(await log.read(1, UNBOUNDED))).toEqual(plain(entries));
    });

    it("takes appends and truncations without waiting for each other", async () => {
      const { log } = await openHere();
      const all: Promise<void>[] = [];
      const first = entriesAfter(GENESIS, 5);
      all.push(log.append(first, 0));
      all.push(log.truncate(3));
      expect(log.last.index).toBe(3);
      const second = entriesAfter(log.last, 2, () => Buffer.from("b"));
      all.push(log.append(second, 0));
      all.push(log.truncate(4));
      const third = entriesAfter(log.last, 3, () => Buffer.from("c"));
      all.push(log.append(third, 0));
      let highest = 0;
      for (const step of all) {
        await step;
        expect(log.durableIndex).toBeLessThanOrEqual(log.last.index);
        highest = Math.max(highest, log.durableIndex);
      }
      expect(highest).toBe(7);
      expect(plain(await log.read(1, UNBOUNDED))).toEqual(
        plain([...first.slice(0, 3), ...second.slice(0, 1), ...third]),
      );
    });

    it("settles a truncation before the append asked for right after it", async () => {
      const { log } = await openHere();
      await append({ log }, 10);
      const order: string[] = [];
      const truncated = log.truncate(4).then(() => order.push(`truncate ${log.durableIndex}`));
      const entries = entriesAfter(log.last, 2, () => Buffer.from("after"));
      const appended = log.append(entries, 0).then(() => order.push(`append ${log.durableIndex}`));
      await Promise.all([truncated, appended]);
      expect(order).toEqual(["truncate 4", "append 6"]);
      expect(plain(await log.read(5, UNBOUNDED))).toEqual(plain(entries));
    });

    it("is read from anywhere while it is appended to and truncated", async () => {
      const { log } = await openHere();
      /**
       * The log's contents, with a new version for each truncation. Each read must return a part of a single version.
       */
      const histories: LogEntry[][] = [[]];
      let writing = true;
      const write = async (): Promise<void> => {
        for (let round = 0; round < 40; round++) {
          let history = histories.at(-1) as LogEntry[];
          if (round % 5 === 4) {
            const to = log.last.index - 3;
            void log.truncate(to);
            history = history.slice(0, to);
            histories.push(history);
          }
          const entries = entriesAfter(log.last, 20, () => Buffer.alloc(300, round));
          history.push(...entries);
          const appended = log.append(entries, 0);
          if (round % 3 === 0) await appended;
          else await new Promise(setImmediate);
        }
        await log.append([], 0);
        writing = false;
      };
      const read = async (seed: number): Promise<void> => {
        let from = 1;
        for (let step = seed; writing || from <= log.last.index; step = (step * 7 + 3) % 101) {
          if (from > log.last.index) {
            from = Math.max(1, log.last.index - step);
            await new Promise(setImmediate);
            continue;
          }
          const oldest = histories.length - 1;
          const entries = await log.read(from, { entriesMax: 1 + (step % 30), bytesMax: 1e6 });
          const possible = histories
            .slice(oldest)
            .some((history) => entries.every(({ index, chain }) => history[index - 1]?.chain === chain));
          expect(possible, `entries from ${from} on are of one history`).toBe(true);
          from += entries.length;
        }
      };
      const done = write();
      await Promise.all([done, read(1), read(50)]);
      expect(plain(await log.read(1, UNBOUNDED))).toEqual(plain(histories.at(-1) as LogEntry[]));
    });

    it("refuses to truncate what the state has applied", async () => {
      const { log, state } = await openHere();
      const entries = entriesAfter(GENESIS, 4);
      await log.append(entries, 0);
      await state.commit([], entries[2] as LogEntry);
      await expect(async () => log.truncate(2)).rejects.toThrow(/invariant/);
      await expect(async () => log.truncate(5)).rejects.toThrow(/invariant/);
      await log.truncate(3);
    });

    it("never trims what the state has not applied, and reads on from what it keeps", async () => {
      const { log, state } = await openHere();
      const entries = entriesAfter(GENESIS, 50);
      await log.append(entries, 0);
      await log.trim(40);
      expect(log.firstIndex).toBe(1);
      await state.commit([], entries[29] as LogEntry);
      await log.trim(40);
      expect(log.firstIndex).toBeLessThanOrEqual(31);
      const from = log.firstIndex;
      expect(plain(await log.read(from, UNBOUNDED))).toEqual(plain(entries.slice(from - 1)));
      if (from > 1) await expect(log.read(from - 1, UNBOUNDED)).rejects.toThrow(RangeError);
    });

    it("keeps what is above a pin until that is released", async () => {
      const { log, state } = await openHere();
      const entries = entriesAfter(GENESIS, 60, () => Buffer.alloc(3000, 1));
      for (let at = 0; at < 60; at += 4) await log.append(entries.slice(at, at + 4), 0);
      await state.commit([], entries[49] as LogEntry);
      const pin = log.pin(20);
      const lower = log.pin(10);
      await log.trim(50);
      expect(log.firstIndex).toBeLessThanOrEqual(11);
      expect((await log.read(11, { entriesMax: 1, bytesMax: 1 }))[0]?.index).toBe(11);
      lower.release();
      lower.release();
      await log.trim(50);
      expect(log.firstIndex).toBeLessThanOrEqual(21);
      const { firstIndex } = log;
      pin.release();
      await log.trim(50);
      expect(log.firstIndex).toBeGreaterThanOrEqual(firstIndex);
      expect(log.firstIndex).toBeLessThanOrEqual(51);
      if (log.firstIndex > 1) expect(() => log.pin(log.firstIndex - 2)).toThrow(RangeError);
      log.pin(log.firstIndex - 1).release();
    });

    it.runIf(supports.logBound)("asks for entries to go when it holds more bytes than it may", async () => {
      const engine = await openHere({ logBytesMax: 100_000 });
      const { log, state } = engine;
      const entries = entriesAfter(GENESIS, 60, () => Buffer.alloc(10_000, 1));
      for (let at = 0; at < 60; at += 4) await log.append(entries.slice(at, at + 4), 0);
      expect(log.surplus, "nothing is applied").toBe(0);
      await state.commit([], entries[29] as LogEntry);
      const surplus = log.surplus as number;
      expect(surplus).toBeGreaterThan(10);
      expect(surplus).toBeLessThanOrEqual(30);
      const pin = log.pin(12);
      expect(log.surplus).toBeLessThanOrEqual(12);
      pin.release();
      await log.trim(surplus);
      expect(log.firstIndex).toBe(surplus + 1);
      await state.commit([], entries[59] as LogEntry);
      await log.trim(log.surplus as number);
      expect(log.surplus).toBe(0);
      expect(log.firstIndex).toBeGreaterThan(40);
      expect(await log.read(log.firstIndex, UNBOUNDED)).toHaveLength(61 - log.firstIndex);
    });

    it("measures its entries about right, if it measures them", async () => {
      const { log } = await openHere();
      const entries = entriesAfter(GENESIS, 60, () => Buffer.alloc(10_000, 1));
      for (let at = 0; at < 60; at += 4) await log.append(entries.slice(at, at + 4), 0);
      const bytes = log.bytesAfter?.(20) ?? 400_000;
      expect(bytes).toBeGreaterThanOrEqual(400_000);
      // An engine may count the unused ends of its segments.
      expect(bytes).toBeLessThan(800_000);
      expect(bytes).toBeLessThan(log.bytesAfter?.(0) ?? 600_000);
      expect(log.bytesAfter?.(60) ?? 0).toBe(0);
    });

    it("has a bounded number of pins", async () => {
      const { log } = await openHere();
      const pins = Array.from({ length: PINS_MAX }, () => log.pin(0));
      expect(() => log.pin(0)).toThrow(/invariant/);
      for (const pin of pins) pin.release();
      log.pin(0).release();
    });
  });
}
