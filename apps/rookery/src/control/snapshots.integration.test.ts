import { mkdir, readdir, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { STATE_TABLES, startServer } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { MemoryDisk, type MemoryEngine, openMemoryEngine, type Space } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { watchSnapshotSpace, writeState } from "./snapshots.ts";

let directory: string;

beforeEach(async () => {
  directory = testDirectory();
  await mkdir(join(directory, "snapshots"));
});

/** A sparse snapshot of this size. It takes no disk space, since the test is about the free space. */
async function copy(name: string, bytes: number): Promise<void> {
  await writeFile(join(directory, "snapshots", name), "");
  await truncate(join(directory, "snapshots", name), bytes);
}

async function withData(): Promise<MemoryEngine> {
  const disk = new MemoryDisk();
  await (await startServer(openMemoryEngine({ tables: STATE_TABLES, disk }), { clientPort: 0 })).stop();
  return openMemoryEngine({ tables: STATE_TABLES, disk });
}

const HUGE = 2 ** 42;

describe("the server's own snapshots", () => {
  it("only the newest three snapshots are kept, and unfinished ones are removed", async () => {
    for (const name of ["snapshot.1", "snapshot.2", "snapshot.3", "snapshot.4.part"]) await copy(name, 10);
    const { path } = await writeState(directory, await withData());
    const left = await readdir(join(directory, "snapshots"));
    expect(left.sort()).toEqual(["snapshot.2", "snapshot.3", path.slice(path.lastIndexOf("/") + 1)].sort());
  });

  it("old snapshots are removed for a new one, which is refused if disk space is still short", async () => {
    const engine = await withData();
    await copy("snapshot.1", HUGE);
    await expect(writeState(directory, engine)).rejects.toThrow("Not enough disk space");
    expect(await readdir(join(directory, "snapshots"))).toEqual(["snapshot.1"]);
    await copy("snapshot.2", 10);
    await writeState(directory, engine);
    expect(await readdir(join(directory, "snapshots"))).not.toContain("snapshot.1");
  });

  it("snapshots are removed, oldest first, when the data needs their disk space", async () => {
    const engine: { space: Space } = { space: "ok" };
    const removed: unknown[] = [];
    const warn = (fields: object) => removed.push(fields);
    await copy("snapshot.2", 20);
    await copy("snapshot.1", HUGE);
    const watch = watchSnapshotSpace(directory, engine, { ...SILENT, warn });
    try {
      await vi.waitFor(() => expect(removed).toHaveLength(1), 10_000);
      expect(removed).toEqual([
        { code: "SAVED_SNAPSHOT_REMOVED", removed: join(directory, "snapshots/snapshot.1"), bytes: HUGE },
      ]);
      engine.space = "low";
      await vi.waitFor(() => expect(removed).toHaveLength(2), 10_000);
      expect(await readdir(join(directory, "snapshots"))).toEqual([]);
    } finally {
      watch.stop();
    }
  });

  it("the checks of disk space pause while there is no snapshot, and remove none while the state is lost", async () => {
    const timers = vi.spyOn(globalThis, "setTimeout");
    onTestFinished(() => timers.mockRestore());
    const engine: { space: Space; lostFile?: string | undefined } = { space: "low" };
    const watch = watchSnapshotSpace(directory, engine, SILENT);
    onTestFinished(watch.stop);
    const [task] = timers.mock.lastCall ?? expect.fail("no check is planned");
    // Other code in this process sets timers too.
    const planned = () => timers.mock.results.findLast((_, at) => timers.mock.calls[at]?.[0] === task);
    /** Runs the planned check at once. Resolves to whether it has planned another. */
    const check = async () => {
      clearTimeout((planned() ?? expect.fail("no check is planned")).value);
      timers.mockClear();
      await task();
      return planned() !== undefined;
    };
    expect(await check()).toBe(false);
    await copy("snapshot.1", 20);
    watch.resume();
    engine.lostFile = "data.mdb";
    expect([await check(), await readdir(join(directory, "snapshots"))]).toEqual([true, ["snapshot.1"]]);
    engine.lostFile = undefined;
    expect([await check(), await check()]).toEqual([true, false]);
    expect(await readdir(join(directory, "snapshots"))).toEqual([]);
  });
});
