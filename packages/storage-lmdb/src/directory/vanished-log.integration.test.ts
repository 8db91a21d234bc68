import { hash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import type { StorageEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { IDLE_SWEEP, RunRig } from "../../test/run-rig.ts";
import { openLmdbEngine, readLmdbEngine } from "../index.ts";
import { segmentNumberOf } from "../log/segment-names.ts";
import type { LmdbMedium } from "../medium.ts";
import { removeLmdbData } from "./remove.ts";

const tables = ["t"];
let root: string;
let directory: string;
let codes: unknown[];

beforeEach(() => {
  root = testDirectory();
  directory = join(root, "data");
  codes = [];
});

function open(options: { logDirectory?: string; spaceIntervalMs?: number } = {}): Promise<StorageEngine> {
  const logger = { info: () => {}, warn: (fields: object) => void codes.push((fields as { code: string }).code) };
  return openLmdbEngine({ directory, tables, segmentBytes: 16_384, spaceIntervalMs: 0, logger, ...options });
}

const mediumOf = (engine: StorageEngine) => (engine as unknown as { medium: LmdbMedium }).medium;
const logOf = (engine: StorageEngine) => mediumOf(engine).log;

/** Appends entries, of which four fill a segment. */
async function append({ log }: StorageEngine, count: number): Promise<void> {
  for (let at = 0; at < count; at++)
    await log.append(
      entriesAfter(log.last, 1, () => Buffer.alloc(3000, "entry")),
      0,
    );
}

function commit({ log, state }: StorageEngine): Promise<void> {
  return state.commit([{ table: 0, key: Buffer.from("key"), value: Buffer.from("value") }], log.last);
}

const names = () => readdirSync(join(directory, "log")).sort();

function segments(): string[] {
  const paths = names().flatMap((name) => (segmentNumberOf(name) === undefined ? [] : join(directory, "log", name)));
  return paths.filter((path) => readFileSync(path)[0] !== 0);
}

/** Goes on with a copy of the directory, as a kill would leave it. */
async function kill(engine: StorageEngine): Promise<void> {
  await logOf(engine).prepare();
  // This waits for the record's earlier writes.
  await engine.writeMeta(engine.meta);
  const copy = join(root, "killed");
  cpSync(directory, copy, { recursive: true, filter: (path) => basename(path) !== "lock" });
  await engine.close();
  directory = copy;
}

const TOUCHES: Readonly<Record<string, (path: string) => void>> = {
  deleted: rmSync,
  emptied: truncateSync,
  "replaced by a copy": (path) => {
    cpSync(path, `${path}.1`);
    renameSync(`${path}.1`, path);
  },
};

describe("the log's files", () => {
  it("a log can be moved to another disk, and removed", async () => {
    {
      await using engine = await open();
      await append(engine, 6);
    }
    {
      await using moved = await open({ logDirectory: join(root, "logs") });
      expect([moved.log.last.index, codes]).toEqual([6, []]);
    }
    await removeLmdbData(directory);
    expect([readdirSync(directory), readdirSync(join(root, "logs"))]).toEqual([[], []]);
  });
});

describe("an engine whose log vanishes", () => {
  it.each(["in the data directory", "on another disk"])("an engine makes a deleted log %s again", async (where) => {
    const isApart = where === "on another disk";
    const engine = await open({ spaceIntervalMs: 10, ...(isApart && { logDirectory: join(root, "logs") }) });
    await append(engine, 3);
    await logOf(engine).prepare();
    rmSync(isApart ? join(root, "logs") : join(directory, "log"), { recursive: true, maxRetries: 10 });
    await expect.poll(() => codes, { timeout: 30_000 }).toContain("LOG_SEGMENT_LOST");
    await append(engine, 3);
    await engine.close();
    await using again = await open();
    expect(await again.log.read(1, { entriesMax: 10, bytesMax: 1e6 })).toHaveLength(6);
  });

  // kills mutation: check-meta-before-closing
  it.each(Object.keys(TOUCHES))("a close right after all files were %s loses nothing", async (how) => {
    const engine = await open();
    await append(engine, 6);
    await commit(engine);
    await logOf(engine).prepare();
    for (const name of ["../meta", ...names()]) TOUCHES[how]?.(join(directory, "log", name));
    await append(engine, 1);
    await engine.writeMeta({ ...engine.meta, acceptedEpoch: 7 });
    await engine.close();
    await using again = await open();
    expect([again.meta.acceptedEpoch, again.state.applied.index, again.log.firstIndex]).toEqual([7, 6, 7]);
    expect(await again.log.read(7, { entriesMax: 10, bytesMax: 1e6 })).toHaveLength(1);
  });

  // kills mutation: renew-meta-file
  it.each(Object.keys(TOUCHES))("a running engine writes a meta record again that was %s", async (how) => {
    const engine = await open({ spaceIntervalMs: 10 });
    TOUCHES[how]?.(join(directory, "meta"));
    await expect.poll(() => codes, { timeout: 30_000 }).toContain("LOG_FILE_VANISHED");
    await engine.writeMeta({ ...engine.meta, acceptedEpoch: 7 });
    await kill(engine);
    await using again = await open();
    expect(again.meta.acceptedEpoch).toBe(7);
  });

  // kills mutation: report-missing-state
  it("an engine whose data directory was emptied reports that, and leaves it empty", async () => {
    const engine = await open();
    await logOf(engine).prepare();
    for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true });
    await engine.close();
    expect([readdirSync(directory), codes]).toEqual([[], Array(2).fill("DATA_FILES_MISPLACED")]);
  });

  // kills mutation: lost-segment-wants-commit
  it("an engine asks for a commit and a trim when a sealed segment is lost, and expires its readers", async () => {
    await using engine = await open();
    const { log } = engine;
    const expired: number[] = [];
    log.onSurplus = () => void log.trim(log.surplus as number);
    await append(engine, 10);
    log.pin(2, { onExpired: () => expired.push(2) });
    rmSync(segments()[1] as string);
    await logOf(engine).checkFiles();
    expect([engine.wantsCommit, codes, expired]).toEqual([true, ["LOG_SEGMENT_LOST"], [2]]);
    await commit(engine);
    await logOf(engine).checkFiles();
    expect([engine.wantsCommit, log.firstIndex]).toEqual([false, 9]);
  });

  // kills mutation: repair-only-in-place
  it.each([
    ["another server's directory", true],
    ["an unfinished copy", false],
  ])("an engine whose data directory was moved writes nothing into %s at its path", async (_, hasMeta) => {
    const engine = await open();
    await append(engine, 2);
    await logOf(engine).prepare();
    renameSync(directory, join(root, "moved"));
    mkdirSync(join(directory, "log"), { recursive: true });
    if (hasMeta) writeFileSync(join(directory, "meta"), "another server's");
    await engine.close();
    expect(names()).toEqual([]);
  });

  it("an engine whose log was moved aside writes nothing into the log that has its path now", async () => {
    const logDirectory = join(root, "logs");
    const engine = await open({ logDirectory });
    await append(engine, 6);
    await logOf(engine).prepare();
    renameSync(logDirectory, join(root, "moved"));
    await (
      await openLmdbEngine({ directory: join(root, "other"), logDirectory, tables, segmentBytes: 8 * 16_384 })
    ).close();
    for (const name of names().slice(1)) {
      if (name !== "owner") rmSync(join(directory, "log", name));
    }
    const before = names();
    await logOf(engine).checkFiles();
    await expect(append(engine, 4)).rejects.toThrow("another data directory");
    await engine.close();
    expect([names(), codes]).toEqual([before, ["DATA_FILES_MISPLACED", "STORAGE_FAILED"]]);
  });

  it("an engine whose log is covered by another's removes none of its segments, and takes no entries", async () => {
    const logDirectory = join(root, "logs");
    const engine = await open({ logDirectory });
    await append(engine, 10);
    await logOf(engine).prepare();
    renameSync(logDirectory, join(root, "covered"));
    const other = await openLmdbEngine({ directory: join(root, "other"), logDirectory, tables, segmentBytes: 16_384 });
    await append(other, 10);
    await other.close();
    const before = names();
    await commit(engine);
    await engine.log.trim(10);
    await mediumOf(engine).fileWatch?.checkOwnFiles();
    await expect(append(engine, 1)).rejects.toMatchObject({ code: "FULL" });
    await engine.close();
    expect(names()).toEqual(before);
  });

  it("an engine does not make the directory of a log that was only moved", async () => {
    await using engine = await open({ logDirectory: join(root, "logs") });
    await logOf(engine).prepare();
    renameSync(join(root, "logs"), join(root, "moved"));
    await logOf(engine).checkFiles();
    expect(existsSync(join(root, "logs"))).toBe(false);
  });
});

describe("an engine whose state is touched", () => {
  const check = (engine: StorageEngine) => mediumOf(engine).fileWatch?.checkOwnFiles();
  const dataFile = () => join(directory, "state", "data.mdb");

  // kills mutation: lost-state-has-no-space
  it.each([
    ["data file was deleted", () => rmSync(dataFile())],
    ["data file was renamed", () => renameSync(dataFile(), join(root, "rotated"))],
    ["data file was replaced by a copy", () => TOUCHES["replaced by a copy"]?.(dataFile())],
    ["data directory was deleted", () => rmSync(directory, { recursive: true })],
  ])("an engine whose %s only reads, until a compaction has written the state again", async (_, touch) => {
    const engine = await open();
    const spaces: string[] = [];
    engine.onSpace = (space) => spaces.push(space);
    await append(engine, 6);
    await commit(engine);
    await engine.log.trim(6);
    await logOf(engine).prepare();
    touch();
    await check(engine);
    expect([spaces, engine.lostFile, engine.log.appendableBytes]).toEqual([["none"], dataFile(), 0]);
    await expect(append(engine, 1)).rejects.toMatchObject({ code: "FULL" });
    const installation = await engine.install({ index: 9, epoch: 9, counter: 9, chain: 9 });
    await expect(installation.finish()).rejects.toMatchObject({ code: "FULL" });
    await installation.abort();
    expect(String(engine.state.get(0, Buffer.from("key")))).toBe("value");
    mkdirSync(directory, { recursive: true });
    expect(await engine.compact?.()).toBeUndefined();
    await check(engine);
    await logOf(engine).checkFiles();
    await append(engine, 1);
    expect([spaces, engine.lostFile]).toEqual([["none", "ok"], undefined]);
    await engine.close();
    await using again = await open();
    expect([again.log.last.index, String(again.state.get(0, Buffer.from("key")))]).toEqual([7, "value"]);
  });

  // kills mutation: moved-state-is-not-lost
  it("an engine whose data directory was moved still takes entries", async () => {
    const rig = await new RunRig(directory, { runLimits: IDLE_SWEEP }).open();
    await using engine = rig.engine;
    await writeRun(rig);
    renameSync(directory, join(root, "moved"));
    await check(engine);
    await append(engine, 1);
    expect([engine.space, engine.lostFile]).toEqual(["ok", undefined]);
  });

  it("an engine that an empty disk covers takes no entries, until that is gone", async () => {
    await using engine = await open();
    await logOf(engine).prepare();
    renameSync(directory, join(root, "covered"));
    mkdirSync(directory);
    await check(engine);
    await expect(append(engine, 1)).rejects.toMatchObject({ code: "FULL" });
    renameSync(join(root, "covered"), directory);
    await check(engine);
    await append(engine, 1);
  });

  // kills mutation: covered-directory-stays
  // kills mutation: covered-state-is-lost
  it.each(["before", "after"])("a disk that covers an engine stays as it is, %s the next check", async (when) => {
    async function filled(): Promise<StorageEngine> {
      const engine = await open();
      await append(engine, 14);
      await logOf(engine).prepare();
      return engine;
    }
    const contents = () =>
      readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => [parentPath, name, hash("sha1", readFileSync(join(parentPath, name)))]);
    await (await filled()).close();
    renameSync(directory, join(root, "disk"));
    const engine = await filled();
    renameSync(directory, join(root, "covered"));
    renameSync(join(root, "disk"), directory);
    const before = contents();
    if (when === "after") await check(engine);
    await commit(engine);
    await engine.log.trim(14);
    expect(await engine.compact?.()).toContain("another data directory");
    await check(engine);
    await logOf(engine).checkFiles();
    expect([engine.space, engine.lostFile]).toEqual(["none", dataFile()]);
    await expect(append(engine, 1)).rejects.toMatchObject({ code: "FULL" });
    await engine.close();
    expect(contents()).toEqual(before);
    directory = join(root, "covered");
    await using covered = await open();
    expect(covered.state.applied.index).toBe(14);
  });

  it.each([
    ["a copy", TOUCHES["replaced by a copy"], ["ok", "ok"]],
    ["an empty file", (path: string) => [rmSync(path), writeFileSync(path, "")], ["none", "ok"]],
  ])("an engine whose run was replaced by %s keeps its rows", async (_, touch, spaces) => {
    const rig = await new RunRig(directory, { runLimits: IDLE_SWEEP }).open();
    touch?.(await writeRun(rig));
    for (const space of spaces) {
      await check(rig.engine);
      expect(rig.engine.space).toBe(space);
      await rig.medium.state.sweep();
    }
    await rig.engine.close();
    await using again = (await rig.open()).engine;
    expect([again.state.applied.index, again.state.get(0, Buffer.of(10))?.[0]]).toEqual([2, 1]);
  });

  // kills mutation: runs-of-a-copy-stay
  it("an engine whose data file was replaced by a copy leaves the runs that the copy needs", async () => {
    const rig = await new RunRig(directory, { runLimits: IDLE_SWEEP }).open();
    await writeRun(rig);
    TOUCHES["replaced by a copy"]?.(dataFile());
    await check(rig.engine);
    await rig.medium.state.sweep();
    await rig.engine.close();
    await using again = (await rig.open()).engine;
    expect([again.state.applied.index, again.state.get(0, Buffer.of(10))?.[0]]).toEqual([2, 1]);
  });

  // kills mutation: state-of-a-copy-stays
  it("a compaction leaves the state that a copy of the meta record names", async () => {
    await using engine = await open();
    await append(engine, 6);
    await commit(engine);
    TOUCHES["replaced by a copy"]?.(join(directory, "meta"));
    expect(await engine.compact?.()).toBeUndefined();
    expect(readdirSync(directory).filter((name) => name.startsWith("state"))).toEqual(["state", "state.1"]);
  });

  it("an engine whose run was truncated ends, since the run's rows are gone", async () => {
    const rig = await new RunRig(directory, { runLimits: IDLE_SWEEP }).open();
    await using engine = rig.engine;
    truncateSync(await writeRun(rig));
    await check(engine);
    await expect.poll(() => rig.failure).toMatchObject({ code: "CORRUPT" });
  });

  /** Resolves to the path of the run. */
  async function writeRun({ engine, medium }: RunRig): Promise<string> {
    const rows = Array.from({ length: 200 }, (_, at) => ({ table: 0, key: Buffer.of(at), value: Buffer.alloc(1000) }));
    const scattered = rows.filter((_, at) => at % 10 === 0).map((row) => ({ ...row, value: Buffer.alloc(1000, 1) }));
    for (const changes of [rows, scattered]) {
      await append(engine, 1);
      await engine.state.commit(changes, engine.log.last);
    }
    await medium.log.prepare();
    return medium.state.runSet.list.at(-1)?.path ?? expect.fail("no run was written");
  }
});

describe("a stopped server whose log is missing", () => {
  /** The state has 6 entries, and four segments have 14. */
  async function stopped(how: "closed" | "killed"): Promise<void> {
    const engine = await open();
    await append(engine, 6);
    await commit(engine);
    await append(engine, 8);
    await (how === "killed" ? kill(engine) : engine.close());
  }

  const verify = () => readLmdbEngine({ folder: directory, tables, mustBeIntact: true });
  const read = (mayLackLog: boolean) => readLmdbEngine({ folder: directory, tables, mayLackLog });

  // kills mutation: record-newest-segment
  it.each([
    ["closed", [0, 1, 2, 3], 6],
    ["killed", [0, 1, 2, 3], 6],
    ["killed", [0, 1], 6],
    ["killed", [1], 6],
    ["killed", [2], 8],
    ["closed", [3], 12],
    ["killed", [3], 12],
    ["killed", [1, 2, 3], 6],
  ] as const)("a server that was %s and lacks the segments %j can be read up to entry %i", async (how, gone, last) => {
    await stopped(how);
    const paths = segments();
    for (const at of gone) rmSync(paths[at] as string);
    const before = names();
    for (const refused of [open, () => read(false)])
      await expect(refused()).rejects.toThrow(/Segments of the log are missing.*rookery recover/);
    await using engine = await read(true);
    expect([engine.log.last.index, engine.state.applied.index, names()]).toEqual([last, 6, before]);
    expect(String(engine.state.get(0, Buffer.from("key")))).toBe("value");
    expect(engine.recovery.logLost).toBeDefined();
    expect(engine.recovery.logLost?.knownEnd?.index).toBe(how === "closed" ? 14 : undefined);
  });

  it("emptied segments prevent a start, and no backup of the entries before the gap", async () => {
    await stopped("killed");
    const [first, , , last] = segments() as [string, string, string, string];
    for (const path of [first, last]) writeFileSync(path, readFileSync(path).fill(0, 0, 8000));
    await expect(open()).rejects.toThrow(/zeros in the place of its header.*Segments of the log are missing/);
    await using engine = await read(true);
    expect([engine.log.last.index, engine.recovery.logLost]).toEqual([12, { knownEnd: undefined }]);
  });

  // kills mutation: refuse-truncated-side
  // kills mutation: report-missing-side
  it("after a kill, an emptied side file is refused, and a missing one is reported", async () => {
    const engine = await open();
    await kill(engine);
    const side = join(directory, "log", "side-2.wal");
    truncateSync(side);
    await expect(open()).rejects.toThrow(`replaced or truncated ${side}`);
    rmSync(side);
    await expect(verify()).rejects.toThrow("side files are missing");
    {
      await using saved = await read(true);
      expect(saved.recovery.logLost).toBeDefined();
    }
    await (await open()).close();
    truncateSync(side);
    await (await open()).close();
    expect([codes, readFileSync(side).length]).toEqual([["LOG_SIDE_FILES_MISSING"], 65_536]);
  });

  it("a state without its file is not intact, although the log can rebuild it", async () => {
    await stopped("closed");
    truncateSync(join(directory, "state", "data.mdb"));
    await expect(verify()).rejects.toThrow("data.mdb is missing or empty");
  });

  it("a server that lacks only entries of its state has lost nothing", async () => {
    await stopped("killed");
    rmSync(segments()[0] as string);
    await using engine = await read(true);
    expect([engine.log.last.index, engine.recovery.logLost]).toEqual([14, undefined]);
  });

  // kills mutation: corrupt-log-is-not-missing
  it("a corrupt log does not pass for a missing one", async () => {
    await stopped("killed");
    const path = segments()[2] as string;
    writeFileSync(path, readFileSync(path).fill(1, 5000, 5010));
    await expect(read(true)).rejects.toThrow(/is corrupt at offset/);
  });
});
