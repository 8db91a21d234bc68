/** The log beside a job that deletes its files, while they are renamed, and without inodes; all with power cuts. */
import { GENESIS, type LogEntry, type LogPosition } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { Chance } from "@rookery/testkit/chance";
import { describe, expect, it, vi } from "vitest";
import { MemoryFiles } from "../../test/memory-files.ts";
import { type OpenedLog, openLog, turns } from "../../test/open-log.ts";
import { isUnused, segmentNumberOf, sideNumberOf } from "./segment-names.ts";

/** Four of these fill a segment. */
const PAYLOAD = Buffer.alloc(3000, "entry");
const ONE = { entriesMax: 1, bytesMax: 1 };
/** The two outcomes of a power cut: all names as they were last, or as they were last synced. */
const [NEWEST, SYNCED] = [() => 0, () => 0.9];
const tick = () => new Promise(setImmediate);
const FIRST_SEED = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.HOUSEKEEPING_SEEDS ?? 40) }, (_, at) => FIRST_SEED + at);

class Subject {
  log!: OpenedLog;
  applied: LogPosition = GENESIS;
  acked = 0;
  pauseTurns = () => 20;
  readonly written = new Map<number, LogEntry>();
  readonly lost: string[] = [];
  readonly trims: number[] = [];
  readonly repairHost = {
    isInPlace: async () => true,
    remakeDirectory: async () => {},
    onRepaired: () => {},
    onLost: (path: string) => void this.lost.push(path),
    onTrimDue: (index: number) => void this.trims.push(index),
  };

  constructor(public files = new MemoryFiles()) {}

  async open(created = false): Promise<this> {
    const setup = { files: this.files, created, sides: true, reusesSegments: true, repairHost: this.repairHost };
    this.log = (await openLog({ ...setup, applied: () => this.applied, pauseTurns: () => this.pauseTurns() })).log;
    await this.log.prepare();
    return this;
  }

  async append(count = 1, payload = PAYLOAD): Promise<void> {
    const entries = entriesAfter(this.log.last, count, () => payload);
    for (const entry of entries) this.written.set(entry.index, entry);
    await this.log.append(entries, 0);
    this.acked = Math.max(this.acked, (entries.at(-1) as LogEntry).index);
  }

  /** Leaves the second of two acknowledged entries in a side file only. */
  async appendAside(): Promise<void> {
    const first = this.append(1, Buffer.from("first"));
    await tick();
    await Promise.all([first, this.append(1, Buffer.from("aside"))]);
    expect(this.log.segments.last.index).toBe(this.acked - 1);
  }

  async commit(): Promise<void> {
    this.applied = this.written.get(this.acked) ?? this.applied;
    await this.log.trim(this.log.surplus);
  }

  async delete(...paths: string[]): Promise<void> {
    for (const path of paths) await this.files.remove(path);
    await this.files.syncFolder();
  }

  /** Oldest first. The last one is the spare, if there is one. */
  get segments(): string[] {
    return this.files.paths.filter((path) => segmentNumberOf(path.slice(4)) !== undefined);
  }

  get active(): string {
    return this.segments.findLast((path) => this.files.bytesOf(path)[0] !== 0) as string;
  }

  get sides(): string[] {
    return this.files.paths.filter((path) => sideNumberOf(path.slice(4)) !== undefined);
  }

  /** One check, and the commit that it asks for. */
  async check(): Promise<void> {
    await this.log.segments.checkFiles();
    if (this.log.segments.lostIndex > 0) await this.commit();
  }

  /** After a power cut, the log must have each acknowledged entry that the state lacks. */
  async survive(chance: () => number): Promise<void> {
    this.files = this.files.crash(chance);
    await this.verify();
  }

  async verify(): Promise<void> {
    const { acked } = this;
    const { log } = await this.open();
    expect(log.last.index).toBeGreaterThanOrEqual(acked);
    for (let index = this.applied.index + 1; index <= log.last.index; index++)
      expect((await log.read(index, ONE))[0]?.chain).toBe(this.written.get(index)?.chain);
    // Recovery may find entries whose append never resolved. They count as durable from now on.
    this.acked = log.last.index;
  }
}

/** Two sealed segments, an active one with two entries, and a spare. */
async function filled(): Promise<Subject> {
  const subject = await new Subject().open(true);
  for (let count = 0; count < 10; count++) await subject.append();
  await subject.log.prepare();
  return subject;
}

/** The side files exist, and the log does not use them yet. */
async function withClosedSides(): Promise<Subject> {
  const subject = await filled();
  await subject.log.close();
  subject.log = (await openLog({ files: subject.files, repairHost: subject.repairHost })).log;
  await subject.log.prepare();
  return subject;
}

describe("a log whose files vanish", () => {
  // kills mutation: replace-vanished-spare
  it("a vanished spare is replaced when it is needed", async () => {
    const subject = await filled();
    await subject.delete(subject.segments.at(-1) as string);
    await subject.append(4);
    await subject.survive(SYNCED);
  });

  it("a check makes a vanished spare again", async () => {
    const subject = await filled();
    await subject.delete(subject.segments.at(-1) as string);
    await subject.log.segments.checkFiles();
    await subject.log.prepare();
    expect(subject.segments).toHaveLength(4);
  });

  // kills mutation: vanished-draft-is-harmless
  it("a spare that vanishes while it is made stops nothing", async () => {
    const subject = await filled();
    subject.files.onWrite = (path) => (isUnused(path) ? subject.files.remove(path) : undefined);
    await subject.append(3);
    await subject.log.prepare();
    subject.files.onWrite = undefined;
    await subject.append(4);
    await subject.survive(SYNCED);
  });

  // kills mutation: sync-rewritten-name
  it("a vanished active segment is written again, with entries that came after its removal", async () => {
    const subject = await filled();
    await subject.delete(subject.active);
    await subject.append();
    await subject.log.segments.checkFiles();
    await subject.survive(SYNCED);
    expect(subject.lost).toEqual([]);
  });

  // kills mutation: vanished-segment-is-full
  it("a vanished segment that cannot be written again takes no further entry", async () => {
    const subject = await filled();
    const { active } = subject;
    await subject.delete(active, subject.segments.at(-1) as string);
    subject.files.namesMax = 0;
    await subject.log.segments.checkFiles();
    await subject.log.prepare();
    subject.files.namesMax = Number.POSITIVE_INFINITY;
    await subject.commit();
    const paths: string[] = [];
    subject.files.onWrite = (path) => void paths.push(path);
    await subject.append();
    expect(paths).not.toContain(active);
    await subject.survive(SYNCED);
  });

  // kills mutation: notice-replaced-segment
  it("an active segment that was rotated away is written again", async () => {
    const subject = await filled();
    const { active } = subject;
    await subject.files.rename(active, `${active}.1`);
    await subject.files.open(active, "create");
    await subject.files.syncFolder();
    await subject.log.segments.checkFiles();
    await subject.survive(SYNCED);
  });

  // kills mutation: check-before-sealing
  it("a vanished segment is written again before the log leaves it", async () => {
    const subject = await filled();
    await subject.delete(subject.active);
    await subject.append(4);
    await subject.survive(SYNCED);
  });

  // kills mutation: check-before-closing
  it("a vanished segment is written again before the log is closed", async () => {
    const subject = await filled();
    await subject.delete(subject.active);
    await subject.log.close();
    await subject.survive(SYNCED);
  });

  // kills mutation: emptied-segment-is-lost
  // kills mutation: leave-lost-segment
  it("an active segment that was emptied is lost, and the log goes on behind it", async () => {
    const subject = await filled();
    const { active } = subject;
    await (await subject.files.open(active, "existing")).shorten(0);
    await subject.log.segments.checkFiles();
    expect([subject.lost, subject.trims]).toEqual([[active], [10]]);
    await subject.commit();
    expect(subject.log.firstIndex).toBe(11);
    await subject.survive(SYNCED);
  });

  // kills mutation: notice-lost-segment
  // kills mutation: lost-segments-are-surplus
  it("a vanished sealed segment is trimmed with all before it, once the state has its entries", async () => {
    const subject = await filled();
    const second = subject.segments[1] as string;
    await subject.delete(second);
    for (const _ of [1, 2]) await subject.log.segments.checkFiles();
    expect([subject.lost, subject.trims, subject.log.surplus]).toEqual([[second], [8, 8], 0]);
    await subject.commit();
    expect([subject.log.firstIndex, subject.log.segments.lostIndex]).toEqual([9, 0]);
    await subject.survive(SYNCED);
  });

  // kills mutation: lost-entries-are-trimmed
  it.each(["open", "closed"])(
    "entries of a segment that vanished while the log was %s count as trimmed",
    async (when) => {
      const subject = await filled();
      await subject.commit();
      await subject.survive(SYNCED);
      await subject.delete(subject.segments[1] as string);
      if (when === "closed") await subject.survive(SYNCED);
      await expect(subject.log.read(6, ONE)).rejects.toThrow(RangeError);
      expect(subject.trims).toContain(8);
    },
  );

  // kills mutation: flush-before-closing-sides
  // kills mutation: remake-side-files
  it("an entry that only a vanished side file had goes to the segment", async () => {
    const subject = await filled();
    await subject.appendAside();
    await subject.delete(...subject.sides);
    await subject.log.segments.checkFiles();
    expect(subject.sides).toHaveLength(4);
    await subject.survive(SYNCED);
  });

  // kills mutation: check-awaits-next-segment
  it("one check notices a segment that vanishes at any step of the change to the next one", async () => {
    for (const which of [-2, -1]) {
      for (let delay = 0; delay < 8; delay++) {
        const subject = await filled();
        await subject.append(2);
        const path = subject.segments.at(which) as string;
        const appended = subject.append();
        await turns(delay);
        await subject.files.remove(path);
        await Promise.all([appended, subject.check(), subject.files.syncFolder()]);
        await subject.survive(SYNCED);
      }
    }
  });

  // kills mutation: check-awaits-side-files
  it("one check notices a side file that vanishes after it was opened, while the others are not open yet", async () => {
    const subject = await withClosedSides();
    const { log } = subject;
    const allowed = log.segments.allowSides();
    await tick();
    await subject.files.remove(subject.sides[0] as string);
    await Promise.all([allowed, log.segments.checkFiles()]);
    expect(subject.sides).toHaveLength(4);
  });

  // kills mutation: check-awaits-rewrite
  it("a check does not end before the name of a segment that is written again is durable", async () => {
    for (let delay = 0; delay < 12; delay++) {
      const subject = await filled();
      await subject.append(2);
      await subject.delete(subject.active);
      const { files } = subject;
      vi.spyOn(files, "size").mockImplementationOnce((path) => turns(delay).then(() => files.size(path)));
      vi.spyOn(files, "syncFolder").mockImplementationOnce(() => turns(20).then(() => files.syncFolder()));
      const checked = subject.check();
      await tick();
      void subject.append();
      await checked;
      await subject.survive(SYNCED);
    }
  });

  it("a check that waits for a side file delays no truncation", async () => {
    const { log, files } = await withClosedSides();
    vi.spyOn(files, "list").mockReturnValueOnce(new Promise(() => {}));
    void log.segments.allowSides();
    void log.segments.checkFiles();
    await Promise.race([log.segments.truncate(log.segments.positionOf(9)), turns(200)]);
    expect(log.segments.last.index).toBe(9);
  });

  it("a check that waits for a side file reports a lost segment before a later restart", async () => {
    const subject = await withClosedSides();
    const { segments } = subject.log;
    await subject.delete(subject.segments[0] as string);
    await Promise.all([segments.allowSides(), segments.checkFiles(), segments.planRestart(segments.last)]);
    expect(subject.trims).toEqual([4]);
  });

  it("a sealed segment stays lost when the active one is saved at the second attempt", async () => {
    const subject = await filled();
    await subject.delete(subject.segments[1] as string, subject.active);
    vi.spyOn(subject.files, "open").mockRejectedValueOnce(Object.assign(new Error("full"), { code: "ENOSPC" }));
    await subject.check();
    expect(subject.trims).toEqual([8]);
    await subject.survive(SYNCED);
  });

  it("a sealed segment stays lost when a truncation removes a later one", async () => {
    const subject = await filled();
    const { segments } = subject.log;
    const cut = segments.positionOf(4);
    await subject.delete(...subject.segments.slice(0, 2));
    await segments.checkFiles();
    await segments.truncate(cut);
    expect(segments.lostIndex).toBe(4);
  });

  // kills mutation: repair-pauses-writes
  it.each(SEEDS)("no acknowledged entry is lost to deletions and later power cuts, seed %i", async (seed) => {
    const chance = Chance.stream(seed, "housekeeping");
    const subject = await filled();
    const pauses = Chance.stream(seed, "pauses");
    const turnsMax = pauses.one([2, 10, 50, 300]);
    subject.pauseTurns = () => pauses.fraction() * turnsMax;
    for (let round = 0; round < 15; round++) {
      const { log } = subject;
      const appends: Promise<void>[] = [];
      const writeFor = async (isOver: () => boolean) => {
        for (let ticks = 0; !isOver(); ticks++) {
          expect(ticks, "a check ends, although appends go on").toBeLessThan(2000);
          if (chance.happens(0.3) && log.last.index - subject.acked < 8)
            appends.push(subject.append(1, PAYLOAD.subarray(chance.one([0, 2900]))));
          await tick();
        }
      };
      const beside = async (work: Promise<unknown>) => {
        let isOver = false;
        await Promise.all([work.finally(() => (isOver = true)), writeFor(() => isOver)]);
      };
      const share = chance.one([0.2, 0.5, 1]);
      const renaming = chance.happens(0.2) ? log.segments.useWalSuffix() : undefined;
      await beside(Promise.all([renaming, subject.delete(...subject.files.paths.filter(() => chance.happens(share)))]));
      await beside(subject.check());
      await writeFor(() => chance.happens(0.1));
      if (chance.happens(0.5)) await Promise.all(appends);
      else {
        await subject.survive(() => chance.fraction());
        // An engine completes the renaming when it opens.
        if (subject.files.paths.some((path) => path.endsWith(".wal"))) await subject.log.segments.useWalSuffix();
      }
    }
  });
});

describe("the renaming of the log's files", () => {
  // kills mutation: calls-await-renaming
  // kills mutation: renaming-awaits-calls
  it("the renaming disturbs no append, read or trim, whenever it begins", async () => {
    for (let delay = 0; delay < 30; delay++) {
      const subject = await filled();
      await subject.commit();
      await subject.survive(NEWEST);
      const { log } = subject;
      const rename = async () => {
        await turns(delay);
        await log.segments.useWalSuffix();
      };
      const write = async () => {
        await log.trim(4);
        for (let count = 0; count < 3; count++) await subject.append(3);
      };
      const read = async () => {
        for (let count = 0; count < 20; count++) {
          expect(log.segments.positionOf(6).index).toBe(6);
          await log.read(5, ONE);
        }
      };
      await Promise.all([rename(), write(), read()]);
      await log.close();
      expect(subject.files.paths.filter((path) => !path.endsWith(".wal"))).toEqual([]);
      expect(subject.lost).toEqual([]);
      await subject.survive(SYNCED);
    }
  });

  it("a power cut at any step of the renaming loses nothing, and the next start completes it", async () => {
    const mixtures = new Set<number>();
    for (const outcome of [NEWEST, SYNCED]) {
      for (let steps = 0, isDone = false; !isDone; steps++) {
        const subject = await filled();
        await subject.appendAside();
        void subject.log.segments.useWalSuffix().then(() => (isDone = true));
        await turns(steps);
        subject.files = subject.files.crash(outcome);
        mixtures.add(subject.files.paths.filter((path) => path.endsWith(".wal")).length);
        await subject.verify();
        await subject.log.segments.useWalSuffix();
        expect(subject.files.paths.filter((path) => !path.endsWith(".wal"))).toEqual([]);
      }
    }
    expect([...mixtures].sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });
});

describe("a recovery without a free inode", () => {
  /** Cuts the power. The spare is gone, and no file can be added. */
  async function withoutInodes(subject: Subject): Promise<void> {
    subject.files = subject.files.crash(SYNCED);
    await subject.delete(...subject.segments.filter((path) => subject.files.bytesOf(path)[0] === 0));
    subject.files.namesMax = subject.files.paths.length;
  }

  // kills mutation: recover-with-own-inode
  it("a recovery takes the inode of the oldest segment, if the state has its entries", async () => {
    const subject = await filled();
    await subject.commit();
    await subject.append();
    await withoutInodes(subject);
    await subject.verify();
    expect([subject.log.firstIndex, subject.sides.length]).toEqual([5, 4]);
  });

  // kills mutation: refused-spare-wants-commit
  // kills mutation: trim-ends-refusal
  it("a log that has no inode for its spare asks for a commit, and takes the inode of a trimmed segment", async () => {
    const subject = await filled();
    await withoutInodes(subject);
    await subject.verify();
    const { segments } = subject.log;
    expect([segments.usage.pool.wasRefused, segments.urgentIndex]).toEqual([true, segments.sealedUpTo(10).index]);
    await subject.commit();
    await subject.log.freeSpace();
    await subject.log.trim(10);
    expect([segments.usage.pool.wasRefused, segments.urgentIndex]).toEqual([false, 0]);
    await subject.log.prepare();
    expect(segments.usage.pool.spareBytes).toBeGreaterThan(0);
  });

  // kills mutation: only-applied-segment-yields
  // kills mutation: oldest-side-is-dispensable
  it("a recovery takes the inode of a side file otherwise, and survives a power cut at any step", async () => {
    for (let steps = 0, isDone = false; !isDone; steps++) {
      const subject = await filled();
      await subject.appendAside();
      await withoutInodes(subject);
      const { namesMax } = subject.files;
      void openLog({ files: subject.files }).then(() => (isDone = true));
      await turns(steps);
      subject.files = subject.files.crash(NEWEST);
      subject.files.namesMax = namesMax;
      await subject.verify();
      expect(subject.log.firstIndex).toBe(1);
    }
  });
});
