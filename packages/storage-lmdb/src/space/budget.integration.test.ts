import { cpSync, readdirSync } from "node:fs";
import { basename } from "node:path";
import { type Stream, stream } from "@rookery/stage/chance";
import type { StateChange } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { differences, keyOf, MIB, SmallDisk } from "../../test/small-disk.ts";
import { realFiles } from "../directory/files.ts";
import type { Files } from "../index.ts";

const diskOf = (mebibytes: number) => new SmallDisk(testDirectory(), mebibytes * MIB);
const statesIn = (directory: string) => readdirSync(directory).filter((name) => name.startsWith("state"));
const numbered = (count: number, value: Buffer | undefined, step = 1) =>
  Array.from({ length: count }, (_, at) => [keyOf(at * step), value] as const);

/** Overwrites 50 of the first rows, each with a page of its own. */
function scatter(disk: SmallDisk, chance: Stream, rows: number): Promise<void> {
  return disk.write(
    Array.from({ length: 50 }, () => [keyOf(chance.below(rows)), Buffer.alloc(3000, chance.below(256))]),
  );
}

describe("a full disk", () => {
  // kills mutation: commit-in-small-parts
  it("a full disk accepts one atomic commit that deletes from every page, and then new data again", async () => {
    await using disk = await diskOf(24).open({ lowBytes: 8 * MIB });
    await disk.fill(400);
    const { state } = disk.engine;
    const gone = [...disk.rows.keys()].filter((_, at) => at % 8 > 0);
    let isDone = false;
    const writing = disk.write(gone.map((key) => [key, undefined])).finally(() => (isDone = true));
    const has = (key: string | undefined) => state.get(0, Buffer.from(key as string)) !== undefined;
    while (!isDone) {
      expect(has(gone[0])).toBe(has(gone.at(-1)));
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    await writing;
    expect(differences(state, disk.rows)).toEqual([]);
    await expect.poll(() => disk.engine.space).toBe("ok");
  });

  // kills mutation: smallest-parts
  it("a full disk takes the last creates together with the first deletes, in little more space than they add", async () => {
    await using disk = await diskOf(200).open({ segmentBytes: MIB / 4, spaceIntervalMs: 0 });
    const rows = numbered(1000, Buffer.alloc(1350));
    await disk.write(rows.slice(0, 680));
    const changes = await disk.append([...rows.slice(680), ...numbered(320, undefined)]);
    await disk.engine.log.trim(disk.engine.state.applied.index);
    // An open engine makes and removes segments in the background, which would change the space that it is left.
    await disk.engine.close();
    disk.takenBytes = disk.freeBytes - 3.5 * MIB;
    await disk.open({ segmentBytes: MIB / 4, spaceIntervalMs: 0 });
    await disk.commit(changes);
    expect(differences(disk.engine.state, disk.rows)).toEqual([]);
  });

  // kills mutation: log-owes-space
  it("a full disk refuses new data while there is still space to commit what is logged", async () => {
    await using disk = await diskOf(24).open();
    const changes: StateChange[] = [];
    for (let at = 0; disk.engine.space === "ok"; at += 50)
      changes.push(...(await disk.append(Array.from({ length: 50 }, (_, n) => [keyOf(at + n), Buffer.alloc(2100)]))));
    expect(disk.engine.wantsCommit).toBe(true);
    await disk.commit(changes);
    expect(disk.engine.wantsCommit).toBe(false);
  });

  // kills mutation: log-releases-space
  it("a full disk commits with the log's preallocated space when another program has taken the rest", async () => {
    await using disk = await diskOf(24).open();
    await disk.write(numbered(100, Buffer.alloc(100)));
    await expect.poll(() => disk.engine.sizes().logBytes).toBe(4 * MIB);
    disk.takenBytes = disk.freeBytes;
    await expect.poll(() => disk.engine.space).toBe("low");
    await disk.write(numbered(50, undefined));
    expect(disk.engine.space).toBe("low");
    await disk.engine.close();
    await disk.open();
    expect(differences(disk.engine.state, disk.rows)).toEqual([]);
  });

  // kills mutation: release-during-commit
  it("a full disk finishes a commit whose space another program takes halfway", async () => {
    await using disk = await diskOf(100).open({ segmentBytes: 16 * MIB });
    await disk.write(numbered(12_000, Buffer.alloc(400)));
    await expect.poll(() => disk.engine.sizes().logBytes).toBe(32 * MIB);
    disk.takenBytes = disk.freeBytes - 5 * MIB;
    const { state } = disk.engine;
    const writing = disk.write(numbered(6000, undefined, 2));
    while (state.get(0, Buffer.from(keyOf(0))) !== undefined) await new Promise(setImmediate);
    disk.takenBytes += disk.freeBytes;
    await writing;
    expect(differences(state, disk.rows)).toEqual([]);
  });

  // kills mutation: recover-in-own-zeros
  it("a full disk opens after a crash without a spare segment or a free byte", async () => {
    await using disk = await diskOf(24).open();
    await disk.append(numbered(1, Buffer.alloc(300_000)));
    await expect.poll(() => disk.engine.sizes().logBytes).toBe(4 * MIB);
    const crashed = diskOf(24);
    const filter = (path: string) => !/^lock|\.(tmp|unused)$|02\.wal$/.test(basename(path));
    cpSync(disk.directory, crashed.directory, { recursive: true, filter });
    const open: Files["open"] = async (path, mode) => {
      const file = await realFiles.open(path, mode);
      if (!path.endsWith(".wal.unused")) return file;
      if (crashed.takenBytes === 0) crashed.takenBytes = crashed.freeBytes;
      const write = file.write.bind(file);
      let size = 0;
      file.write = async (bytes, at) => {
        await write(bytes, at);
        // Only a file that grows takes space.
        if (at + bytes.length <= size) return;
        size = at + bytes.length;
        if (crashed.freeBytes < 0) throw Object.assign(new Error("no space"), { code: "ENOSPC" });
      };
      return file;
    };
    await using opened = await crashed.open({ files: { ...realFiles, open } });
    expect(opened.engine.log.last.chain).toBe(disk.engine.log.last.chain);
    await opened.append(numbered(1, Buffer.alloc(MIB / 2)));
  });

  // kills mutation: active-segment-ends-early
  it("a full disk gets back the space of committed entries in the active segment", async () => {
    await using disk = await diskOf(60).open({ segmentBytes: 8 * MIB });
    for (let round = 0; round < 30; round++) await disk.write(numbered(1, Buffer.alloc(200_000, round)));
    await expect.poll(() => disk.engine.sizes().logBytes).toBe(16 * MIB);
    disk.takenBytes = disk.freeBytes - 1.25 * MIB;
    await expect.poll(() => disk.engine.sizes().logBytes).toBeLessThan(14 * MIB);
    await disk.write(numbered(1000, undefined));
    await expect.poll(() => disk.engine.log.firstIndex).toBe(31);
    await expect.poll(() => disk.engine.space).toBe("ok");
    await disk.engine.close();
    expect((await disk.open()).engine.log.last.index).toBe(31);
  });

  // kills mutation: segments-shrink
  it("a full disk takes new data when a segment of the usual size would use up the reserve", async () => {
    await using disk = await diskOf(18).open({ segmentBytes: 8 * MIB });
    for (let round = 0; round < 60; round++) await disk.write(numbered(1, Buffer.alloc(200_000, round)));
    expect(disk.logged.filter((line) => line.startsWith("disk space in"))).toEqual([]);
  });

  it("a full server discards its state only if the incoming one then fits, and keeps the log", async () => {
    await using disk = await diskOf(24).open({ stateElsewhere: true });
    await disk.fill(10_000);
    const { last } = disk.engine.log;
    expect(await disk.engine.discardState?.(30 * MIB)).toBe(false);
    expect(await disk.engine.discardState?.(14 * MIB)).toBe(true);
    await disk.engine.close();
    await disk.open({ stateElsewhere: true });
    expect(disk.engine.recovery.stateLost).toContain("discarded");
    expect(disk.engine.log.last.index).toBe(last.index);
    const installation = await disk.engine.install({ index: last.index + 5, epoch: 2, counter: 1, chain: 7 });
    for (let at = 0; at < 28; at++)
      await installation.put([{ table: 0, key: Buffer.from(keyOf(at)), value: Buffer.alloc(MIB / 2) }]);
    await installation.finish();
    expect(disk.engine.state.applied.index).toBe(last.index + 5);
  });

  it("a full server can install the largest state for which it discards its own", async () => {
    await using disk = await diskOf(24).open({ stateElsewhere: true });
    await disk.fill(10_000);
    const { last } = disk.engine.log;
    let rows = 96;
    while (rows > 0 && !(await disk.engine.discardState?.((rows * MIB) / 4))) rows--;
    expect(rows).toBeGreaterThan(48);
    await disk.engine.close();
    await disk.open({ stateElsewhere: true });
    const installation = await disk.engine.install({ index: last.index + 5, epoch: 2, counter: 1, chain: 7 });
    for (let at = 0; at < rows; at++)
      await installation.put([{ table: 0, key: Buffer.from(keyOf(at)), value: Buffer.alloc(MIB / 4 - 100) }]);
    await installation.finish();
    expect(disk.engine.state.applied.index).toBe(last.index + 5);
  });

  it("a full server never discards a state that no other member has", async () => {
    await using disk = await diskOf(24).open();
    expect(await disk.engine.discardState?.(1)).toBe(false);
  });
});

describe("a stalled reader", () => {
  it("a stalled reader moves to a copy of its own, so that the state's file stops growing", async () => {
    await using disk = await diskOf(200).open();
    const chance = stream(1);
    await disk.write(numbered(250, Buffer.alloc(3000)));
    const before = new Map(disk.rows);
    const snapshot = disk.engine.state.snapshot({ onExpired: () => expect.unreachable() });
    for (let round = 0; round < 80; round++) await scatter(disk, chance, 250);
    expect(disk.engine.sizes().stateBytes).toBeLessThan(10 * MIB);
    expect(differences(snapshot, before)).toEqual([]);
    snapshot.close();
    await expect.poll(() => statesIn(disk.directory).length).toBe(1);
  });

  // kills mutation: readers-expire
  it("a stalled reader expires where no copy fits, before new data is refused", async () => {
    await using disk = await diskOf(24).open();
    const chance = stream(1);
    for (let at = 0; at < 2500; at += 100)
      await disk.write(Array.from({ length: 100 }, (_, n) => [keyOf(at + n), Buffer.alloc(3000)]));
    let stateBytes = Number.POSITIVE_INFINITY;
    const snapshot = disk.engine.state.snapshot({ onExpired: () => (stateBytes = disk.engine.sizes().stateBytes) });
    for (let round = 0; round < 60; round++) await scatter(disk, chance, 2500);
    expect(stateBytes).toBeLessThan(16 * MIB);
    expect(() => snapshot.get(0, Buffer.from(keyOf(1)))).toThrow(expect.objectContaining({ code: "FULL" }));
    expect(disk.logged.filter((line) => line.startsWith("disk space in"))).toEqual([]);
  });

  // kills mutation: growth-is-not-harmless
  it("a stalled reader leaves the reserve alone when it is opened right after a large delete", async () => {
    await using disk = await diskOf(40).open({ lowBytes: 8 * MIB });
    await disk.fill(3000);
    await disk.write([...disk.rows.keys()].slice(-2500).map((key) => [key, undefined]));
    const { stateBytes } = disk.engine.sizes();
    disk.engine.state.snapshot({ onExpired: () => {} });
    const chance = stream(1);
    for (let round = 0; round < 60; round++) await scatter(disk, chance, 200);
    expect(disk.engine.sizes().stateBytes - stateBytes).toBeLessThan(2 * MIB);
  });

  it("a stalled reader expires when it is opened during a commit that needs the pages it holds", async () => {
    await using disk = await diskOf(24).open({ lowBytes: 8 * MIB });
    await disk.fill(400);
    const { state } = disk.engine;
    const gone = [...disk.rows.keys()].filter((_, at) => at % 8 > 0);
    const writing = disk.write(gone.map((key) => [key, undefined]));
    // A commit in small parts is visible from its first part on.
    while (state.get(0, Buffer.from(gone[0] as string)) !== undefined) await new Promise(setImmediate);
    let hasExpired = false;
    state.snapshot({ onExpired: () => (hasExpired = true) });
    await writing;
    expect(hasExpired).toBe(true);
    expect(differences(state, disk.rows)).toEqual([]);
  });

  // kills mutation: pins-expire
  it("a stalled reader loses its pin of the log before new data is refused", async () => {
    await using disk = await diskOf(16).open();
    let hasExpired = false;
    disk.engine.log.pin(0, { onExpired: () => (hasExpired = true) });
    for (let round = 0; round < 80; round++) await disk.write(numbered(1, Buffer.alloc(200_000, round)));
    expect(hasExpired).toBe(true);
    expect(disk.logged.filter((line) => line.startsWith("disk space in"))).toEqual([]);
  });
});

describe("a compaction", () => {
  /** A state of 12 MiB, of which a sixth is in use. */
  async function emptied(disk: SmallDisk): Promise<void> {
    await disk.open({ spaceIntervalMs: 0 });
    await disk.write(numbered(3000, Buffer.alloc(3000)));
    await disk.write(numbered(3000, undefined).filter((_, at) => at % 6 > 0));
    await disk.engine.close();
  }

  // kills mutation: copy-follows-commits
  it("a compaction shrinks a file that is mostly free, and loses none of the commits beside it", async () => {
    await using disk = diskOf(200);
    await emptied(disk);
    await disk.open();
    const chance = stream(2);
    const before = new Map(disk.rows);
    const snapshot = disk.engine.state.snapshot();
    while (!disk.logged.includes("compacted the state"))
      await disk.write(
        Array.from({ length: 4 }, () => [
          keyOf(6 * chance.below(550)),
          chance.happens(0.3) ? undefined : chance.bytes(20),
        ]),
      );
    expect(differences(disk.engine.state, disk.rows)).toEqual([]);
    expect(differences(snapshot, before)).toEqual([]);
    snapshot.close();
    await expect.poll(() => statesIn(disk.directory)).toEqual(["state.1"]);
    await disk.engine.close();
    await disk.open();
    expect(disk.engine.sizes().stateBytes).toBeLessThan(4 * MIB);
    expect(differences(disk.engine.state, disk.rows)).toEqual([]);
  });

  // kills mutation: copy-takes-last-space
  it("a compaction uses the last space of a full disk, where nothing else can bring writes back", async () => {
    await using disk = diskOf(200);
    await emptied(disk);
    const { engine } = await disk.open({ lowBytes: 64 * MIB, segmentBytes: MIB / 4 });
    engine.onCompactionDue = () => {};
    disk.takenBytes = 200 * MIB;
    await expect.poll(() => engine.space).not.toBe("ok");
    // The copy takes 2 MiB.
    disk.takenBytes += disk.freeBytes - 2.75 * MIB;
    expect(await engine.compact?.()).toBeUndefined();
    expect(engine.sizes().stateBytes).toBeLessThan(3 * MIB);
    expect(differences(engine.state, disk.rows)).toEqual([]);
  });

  it("a compaction runs on request, unless its copy does not fit", async () => {
    await using disk = diskOf(200);
    await emptied(disk);
    const { engine } = await disk.open({ spaceIntervalMs: 0, segmentBytes: MIB / 4 });
    disk.takenBytes = 200 * MIB;
    expect(await engine.compact?.()).toContain("not enough disk space");
    disk.takenBytes = 0;
    expect(await engine.compact?.()).toBeUndefined();
    expect(statesIn(disk.directory)).toEqual(["state.1"]);
    expect(engine.sizes().stateBytes).toBeLessThan(3 * MIB);
    expect(differences(engine.state, disk.rows)).toEqual([]);
  });

  it("a compaction waits for an owner that wants to choose the time, and can be cancelled", async () => {
    await using disk = diskOf(200);
    await emptied(disk);
    const { engine } = await disk.open();
    let dues = 0;
    engine.onCompactionDue = () => dues++;
    await expect.poll(() => dues).toBeGreaterThan(1);
    expect(statesIn(disk.directory)).toEqual(["state"]);
    const cancel = new AbortController();
    const compacting = engine.compact?.(cancel.signal);
    while (statesIn(disk.directory).length === 1) await new Promise(setImmediate);
    cancel.abort();
    expect(await compacting).toContain("cancelled");
    expect(statesIn(disk.directory)).toEqual(["state"]);
    expect(differences(engine.state, disk.rows)).toEqual([]);
  });

  it("a compaction leaves a directory that opens with every row, at whichever step the process is killed", async () => {
    await using disk = diskOf(200);
    await emptied(disk);
    const remains: SmallDisk[] = [];
    const killed = async () => {
      const copy = diskOf(200);
      cpSync(disk.directory, copy.directory, {
        recursive: true,
        filter: (path) => !/^lock|\.(tmp|unused)$/.test(basename(path)),
      });
      remains.push(copy);
    };
    let isOpen = false;
    const files: Files = {
      ...realFiles,
      syncFile: (path) => killed().then(() => realFiles.syncFile(path)),
      removeFolder: (path) => (isOpen ? killed() : Promise.resolve()).then(() => realFiles.removeFolder(path)),
      async open(path, mode) {
        const file = await realFiles.open(path, mode);
        const write = file.write.bind(file);
        if (path.endsWith("meta"))
          file.write = (bytes, at) => (isOpen ? killed() : Promise.resolve()).then(() => write(bytes, at));
        return file;
      },
    };
    await disk.open({ files });
    isOpen = true;
    await expect.poll(() => statesIn(disk.directory)).toEqual(["state.1"]);
    isOpen = false;
    // Before the copy, before its flush, before each slot of the meta record, and before the old state is removed.
    expect(remains).toHaveLength(5);
    for (const copy of remains) {
      await using opened = await copy.open({ spaceIntervalMs: 0 });
      expect(differences(opened.engine.state, disk.rows)).toEqual([]);
      expect(statesIn(copy.directory)).toHaveLength(1);
    }
  });
});
