import { GENESIS, type LogEntry, type LogPosition } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { MemoryFiles } from "../../test/memory-files.ts";
import { type LogSetup, openLog, turns } from "../../test/open-log.ts";
import { recordBytes } from "./record.ts";
import { SIDE_BYTES } from "./side-files.ts";

const UNBOUNDED = { entriesMax: Number.POSITIVE_INFINITY, bytesMax: Number.POSITIVE_INFINITY };

interface Held {
  readonly path: string;
  /** Index of the last entry in it. */
  readonly upTo: number;
  end(): void;
}

/** A log whose writes of records wait until the test ends them. */
async function heldLog(files = new MemoryFiles(), setup: Partial<LogSetup> = {}) {
  const { log } = await openLog({ files, created: files.paths.length === 0, sides: true, ...setup });
  const held: Held[] = [];
  files.onWrite = (path, bytes) => {
    if (bytes[0] !== 0x52 || bytes[1] !== 0x4b) return undefined;
    const upTo = Number(/.*entry (\d+)/s.exec(Buffer.from(bytes.subarray(0, SIDE_BYTES)).toString("latin1"))?.[1]);
    return new Promise((end) => held.push({ path, upTo, end }));
  };
  const entries: LogEntry[] = [];
  const append = async (count = 1, payload?: (index: number) => Uint8Array) => {
    const next = entriesAfter(log.last, count, payload);
    entries.push(...next);
    void log.append(next, 0);
    await turns(4);
  };
  /** Ends one of the writes under way, counted from the oldest. */
  const end = async (at: number) => {
    const [write] = held.splice(at, 1) as [Held];
    write.end();
    await turns(4);
    return write;
  };
  return { files, log, held, entries, append, end };
}

async function recovered(files: MemoryFiles, applied: LogPosition = GENESIS): Promise<string[]> {
  const { log } = await openLog({ files, applied: () => applied });
  return log.last.index === 0 ? [] : chains(await log.read(1, UNBOUNDED));
}

describe("an append during a flush", () => {
  it("an append during a flush is durable when its own write ends, together with all before it", async () => {
    const { files, log, entries, append, end } = await heldLog();
    for (let n = 0; n < 3; n++) await append();
    expect(log.durableIndex).toBe(0);
    await end(2);
    expect(log.durableIndex).toBe(3);
    expect(await recovered(files.crash(NOTHING))).toEqual(chains(entries));
  });

  it("an append during a flush waits when three writes are under way, or when a side file would not take it", async () => {
    const { log, held, append, end } = await heldLog(new MemoryFiles(), { segmentBytes: 1024 * 1024 });
    await append();
    expect(log.overlaps(entriesAfter(log.last, 1, () => Buffer.alloc(SIDE_BYTES)))).toBe(false);
    expect(log.overlaps(entriesAfter(log.last, 500))).toBe(false);
    for (let n = 0; n < 4; n++) await append();
    expect(held).toHaveLength(3);
    await end(1);
    expect([log.durableIndex, held.length]).toEqual([2, 3]);
    await end(2);
    expect(log.durableIndex).toBe(5);
  });

  it.each([
    ["quick", 1, 1],
    ["large", 2, 33],
  ])("an append during a flush waits for a while after a flush that was %s", async (_, firstMs, firstCount) => {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const { log, append, end } = await heldLog(new MemoryFiles(), { overlapMs: 2 });
    const overlapped: boolean[] = [];
    await append(firstCount);
    vi.advanceTimersByTime(firstMs);
    await end(0);
    for (let flush = 0; flush < 17; flush++) {
      await append();
      overlapped.push(log.overlaps(entriesAfter(log.last, 1)));
      vi.advanceTimersByTime(2);
      await end(0);
    }
    expect(overlapped).toEqual([...Array.from({ length: 16 }, () => false), true]);
  });

  it("an entry that only a side file holds can be read, and truncated to", async () => {
    const { files, log, held, entries, append, end } = await heldLog();
    await append();
    await append(3);
    // This entry is so large that the others leave the engine's memory when they are durable.
    await append(1, () => Buffer.alloc(17 << 20));
    await end(1);
    expect(chains(await log.read(1, { ...UNBOUNDED, entriesMax: 4 }))).toEqual(chains(entries.slice(0, 4)));
    const truncated = log.truncate(3);
    files.onWrite = undefined;
    for (const { end } of held) end();
    await truncated;
    expect(await recovered(files.crash(NOTHING))).toEqual(chains(entries.slice(0, 3)));
  });

  it("an append during a flush is in a segment after a clean shutdown", async () => {
    const { files, log, entries, append, end } = await heldLog();
    await append();
    await append();
    await end(1);
    await end(0);
    files.onWrite = undefined;
    await log.close();
    for (const path of files.paths) {
      if (path.includes("side")) await files.remove(path);
    }
    expect(await recovered(files)).toEqual(chains(entries));
  });

  it("an append during a flush may be in the state, and must be the entry that the state was made from", async () => {
    const { files, entries, append, end } = await heldLog();
    for (let n = 0; n < 3; n++) await append();
    await end(1);
    const image = files.crash(NOTHING);
    const [, second, third] = entries as [LogEntry, LogEntry, LogEntry];
    expect(await recovered(image.clone(), second)).toHaveLength(2);
    await expect(recovered(image.clone(), { ...second, chain: 1 })).rejects.toMatchObject({ code: "CORRUPT" });
    await expect(recovered(image.clone(), third)).rejects.toMatchObject({ code: "CORRUPT" });
  });
});

describe("records that were left in a side file", () => {
  // kills mutation: settle-before-truncation
  it("stale records of a side file do not come back after a truncation", async () => {
    const { files, log, entries, append, end } = await heldLog();
    await append();
    await append(2);
    await end(1);
    files.onWrite = undefined;
    await end(0);
    await log.truncate(2);
    expect(await recovered(files.crash(NOTHING))).toEqual(chains(entries.slice(0, 2)));
  });

  // kills mutation: new-generation
  it("stale records of a side file do not return when a later process writes the entry before them again", async () => {
    const first = await heldLog();
    await first.append();
    await first.append();
    const { path } = await first.end(1);
    const image = first.files.crash(NOTHING);
    image.bytesOf(path).fill(0, 0, recordBytes("entry 1".length));
    const second = await heldLog(image);
    expect(second.log.last.index).toBe(0);
    await second.append();
    await second.end(0);
    expect(await recovered(second.files.crash(NOTHING))).toEqual(chains(first.entries.slice(0, 1)));
  });
});

describe("a corrupt record", () => {
  // kills mutation: recover-behind-hole, side-files-prove
  it("a corrupt record loses no entry unnoticed, except those that only the newest write holds", {
    timeout: 120_000,
  }, async () => {
    const { files, log, held, entries, append, end } = await heldLog();
    let refused = 0;
    let repaired = 0;
    /** How far the writes reach that have ended, the furthest first. */
    const ends = [0, 0];
    // Writes end in each order. Each moment is that of a crash, and each record on the medium is corrupt once.
    for (const step of "aaa2a1a0a100aa10a0aaa01a1a1a00") {
      if (step === "a") await append();
      else ends.push((await end(Math.min(Number(step), held.length - 1))).upTo);
      ends.sort((a, b) => b - a);
      const image = files.clone();
      const whole = log.durableIndex;
      expect(await recovered(image.clone())).toEqual(chains(entries.slice(0, whole)));
      for (const path of image.paths) {
        const bytes = image.bytesOf(path);
        for (let at = bytes.indexOf("entry "); at >= 0; at = bytes.indexOf("entry ", at + 1)) {
          const damaged = image.clone();
          damaged.bytesOf(path)[at] = 0;
          const kept = await recovered(damaged).catch(({ code }) => code as string);
          if (kept === "CORRUPT") refused++;
          else if (kept.length === whole) repaired++;
          else {
            expect(kept.length).toBeGreaterThanOrEqual(ends[1] as number);
            // The log ends directly before the corrupt entry.
            expect(Number.parseInt(bytes.toString("latin1", at + 6, at + 9), 10)).toBe(kept.length + 1);
          }
        }
      }
    }
    expect(Math.min(refused, repaired)).toBeGreaterThan(50);
  });
});

/** The chance of a crash that keeps nothing of the writes under way. */
const NOTHING = (): number => 0;

function chains(entries: readonly LogEntry[]): string[] {
  return entries.map(({ index, chain }) => `${index} ${chain}`);
}
