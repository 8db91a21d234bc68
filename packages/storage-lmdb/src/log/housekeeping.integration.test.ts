/** The log beside programs that touch its files, while they are renamed, and without inodes; all with power cuts. */

import { stream } from "@rookery/stage/chance";
import { GENESIS, type LogEntry, type LogPosition } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { describe, expect, it } from "vitest";
import { MemoryFiles, TOUCHES, type Touch } from "../../test/memory-files.ts";
import { type OpenedLog, openLog, turns } from "../../test/open-log.ts";
import { checkSidesAfterCrash } from "../directory/file-watch.ts";
import { recordBytes } from "./record.ts";
import { isUnused, segmentNumberOf, sideNumberOf } from "./segment-names.ts";

/** Four of these fill a segment. */
const PAYLOAD = Buffer.alloc(3000, "entry");
const ONE = { entriesMax: 1, bytesMax: 1 };
/** The two outcomes of a power cut: all names as they were last, or as they were last synced. */
const NEWEST = () => 0;
const SYNCED = () => 0.9;
const tick = () => new Promise(setImmediate);
const FIRST_SEED = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.HOUSEKEEPING_SEEDS ?? 40) }, (_, at) => FIRST_SEED + at);

class Subject {
  log!: OpenedLog;
  applied: LogPosition = GENESIS;
  acked = 0;
  pauseTurns: (() => number) | undefined;
  readonly record = {};
  readonly written = new Map<number, LogEntry>();
  readonly lost: string[] = [];
  readonly trims: number[] = [];
  readonly repairHost = {
    isInPlace: async () => true,
    remakeDirectory: async () => {},
    onRepaired: () => {},
    onMisplaced: () => {},
    onLost: (path: string) => void this.lost.push(path),
    onTrimDue: (index: number) => void this.trims.push(index),
  };

  constructor(public files = new MemoryFiles()) {}

  async open(created = false): Promise<this> {
    const { pauseTurns, record } = this;
    const setup = { files: this.files, created, sides: true, reusesSegments: true, repairHost: this.repairHost };
    this.log = (await openLog({ ...setup, applied: () => this.applied, pauseTurns, record })).log;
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

  touch(how: Touch, ...paths: string[]): void {
    for (const path of paths) this.files.touch(path, how);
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

  /** Like {@link survive}, but the start may also refuse or warn. Resolves to whether it did neither. */
  async surviveOrReport(chance: () => number): Promise<boolean> {
    this.files = this.files.crash(chance);
    let isReported = false;
    const report = () => {
      isReported = true;
    };
    const logger = { info: () => {}, warn: report };
    await checkSidesAfterCrash(this.files, "log", { hasSideFiles: true, clean: undefined }, {}, logger).catch(report);
    if (!isReported)
      await this.verify().catch((error) => (error.code === "CORRUPT" ? report() : Promise.reject(error)));
    return !isReported;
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
async function filled(pauseTurns?: () => number): Promise<Subject> {
  const subject = await Object.assign(new Subject(), { pauseTurns }).open(true);
  for (let count = 0; count < 10; count++) await subject.append();
  await subject.log.prepare();
  return subject;
}

describe("a log whose files another program touches", () => {
  // kills mutation: replace-vanished-spare
  it("a vanished spare is replaced when it is needed", async () => {
    const subject = await filled();
    subject.touch("delete", subject.segments.at(-1) as string);
    await subject.append(4);
    await subject.survive(SYNCED);
  });

  it.each(["delete", "replace"] as const)("a check makes a spare again: %s", async (how) => {
    const subject = await filled();
    subject.touch(how, subject.segments.at(-1) as string);
    await subject.log.segments.checkFiles();
    await subject.log.prepare();
    expect(subject.segments.map((path) => subject.files.bytesOf(path).length)).toEqual(Array(4).fill(16_384));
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

  // kills mutation: vanished-segment-is-full
  it("a lost segment takes no further entry, even if no next one can be made", async () => {
    const subject = await filled();
    const { active } = subject;
    subject.touch("delete", active, subject.segments.at(-1) as string);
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

  // kills mutation: notice-replaced-file
  // kills mutation: notice-truncated-file
  // kills mutation: leave-lost-segment
  // kills mutation: know-recovered-inode
  it.each(TOUCHES)("the log leaves its active segment, and is trimmed behind it: %s", async (how) => {
    const subject = await filled();
    await subject.survive(SYNCED);
    const { active } = subject;
    subject.touch(how, active);
    await subject.append();
    await subject.check();
    expect([subject.lost, subject.trims, subject.log.firstIndex]).toEqual([[active], [11], 12]);
    await subject.survive(SYNCED);
  });

  // kills mutation: notice-refilled-segment
  it.each([false, true])(
    "an emptied segment is lost although writes restored its size; sealed: %s",
    async (isSealed) => {
      const subject = await filled();
      const { active } = subject;
      subject.touch("empty", active);
      await subject.append(1, Buffer.alloc(subject.log.segments.usage.active.unusedBytes - recordBytes(0)));
      expect(subject.files.bytesOf(active)).toHaveLength(16_384);
      if (isSealed) await subject.append();
      await subject.check();
      expect(subject.lost).toEqual([active]);
    },
  );

  // kills mutation: drop-empty-lost-segment
  it("an idle log keeps no lost segment", async () => {
    const subject = await new Subject().open(true);
    for (const _ of [1, 2, 3]) {
      subject.touch("copy", subject.active);
      await subject.check();
    }
    await subject.log.close();
    expect(subject.segments.filter((path) => subject.files.bytesOf(path)[0] !== 0)).toHaveLength(1);
  });

  // kills mutation: read-kept-file
  it("entries of a deleted active segment can be read until the trim", async () => {
    const subject = await filled();
    subject.touch("delete", subject.active);
    await subject.log.segments.checkFiles();
    expect(await subject.log.segments.read(9, 10, 1e6)).toHaveLength(2);
    expect(subject.log.segments.positionOf(9).index).toBe(9);
  });

  // kills mutation: check-before-closing
  // kills mutation: trim-before-closing
  // kills mutation: carry-entries-at-close
  it.each(TOUCHES)("the close saves the entries that the state lacks: %s", async (how) => {
    const subject = await filled();
    await subject.commit();
    subject.touch(how, ...subject.files.paths);
    for (const count of [1, 8]) await subject.append(count);
    await subject.log.close();
    await subject.survive(SYNCED);
    expect(subject.log.firstIndex).toBe(11);
  });

  // kills mutation: header-names-carried-entries
  // kills mutation: newest-segment-must-exist
  it("a power cut at any step of that close hides no loss", async () => {
    for (let steps = 0, isDone = false; !isDone; steps++) {
      const subject = await filled();
      subject.touch("delete", subject.active);
      void subject.log.close().then(() => (isDone = true));
      await turns(steps);
      const wasDone = isDone;
      expect((await subject.surviveOrReport(SYNCED)) || !wasDone).toBe(true);
    }
  });

  // kills mutation: notice-lost-segment
  // kills mutation: lost-segments-are-surplus
  it("a vanished sealed segment is trimmed with all before it, once the state has its entries", async () => {
    const subject = await filled();
    const second = subject.segments[1] as string;
    subject.touch("delete", second);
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
      subject.touch("delete", subject.segments[1] as string);
      if (when === "closed") await subject.survive(SYNCED);
      await expect(subject.log.read(6, ONE)).rejects.toThrow(RangeError);
      expect(subject.trims).toContain(8);
    },
  );

  // kills mutation: flush-before-closing-sides
  // kills mutation: remake-side-files
  it.each(TOUCHES)("an entry that only a side file had goes to the segment, and new ones follow: %s", async (how) => {
    const subject = await filled();
    await subject.appendAside();
    subject.touch(how, ...subject.sides);
    await subject.log.segments.checkFiles();
    expect([subject.log.segments.last.index, subject.lost]).toEqual([12, []]);
    await subject.appendAside();
    await subject.survive(SYNCED);
  });

  it("a sealed segment stays lost when a truncation removes a later one", async () => {
    const subject = await filled();
    const { segments } = subject.log;
    const cut = segments.positionOf(4);
    subject.touch("delete", ...subject.segments.slice(0, 2));
    await segments.checkFiles();
    await segments.truncate(cut);
    await segments.checkFiles();
    expect(segments.lostIndex).toBe(4);
  });

  // kills mutation: repair-pauses-writes
  it.each(SEEDS)("no acknowledged entry is silently lost, with kills and power cuts, seed %i", async (seed) => {
    const chance = stream(seed, "housekeeping");
    const pauses = stream(seed, "pauses");
    const turnsMax = pauses.one([2, 10, 50, 300]);
    const pauseTurns = () => pauses.unit() * turnsMax;
    let subject = await filled(pauseTurns);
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
      const isEarly = chance.happens(0.2);
      // A start cannot tell an outdated copy, or the first half of a file, from the original.
      const touches = TOUCHES.slice(0, isEarly ? 3 : undefined);
      await beside(turns(chance.below(10)));
      const { active } = subject;
      for (const path of subject.files.paths) {
        const how = chance.happens(share) ? chance.one(touches) : undefined;
        // A halved segment that is filled before the next check has its header and its size. Only checksums notice it.
        if (how !== undefined) subject.touch(how === "halve" && path === active ? "empty" : how, path);
      }
      // What changes during one check is found by the next.
      if (!isEarly) {
        for (const _ of [1, 2]) await beside(subject.check());
      }
      await writeFor(() => chance.happens(0.1));
      if (!isEarly && chance.happens(0.5)) await Promise.all(appends);
      else {
        const outcome = chance.happens(0.3) ? NEWEST : () => chance.unit();
        if (!isEarly) await subject.survive(outcome);
        else {
          await subject.surviveOrReport(outcome);
          subject = await filled(pauseTurns);
        }
      }
    }
  });
});

describe("a recovery without a free inode", () => {
  /** Cuts the power. The spare is gone, and no file can be added. */
  async function withoutInodes(subject: Subject): Promise<void> {
    subject.files = subject.files.crash(SYNCED);
    subject.touch("delete", ...subject.segments.filter((path) => subject.files.bytesOf(path)[0] === 0));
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
