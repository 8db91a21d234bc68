/** Tests a backup directory with real logs. */
import { readdirSync, readFileSync } from "node:fs";
import { BackupError } from "@rookery/zookeeper-files";
import { describe, expect, it } from "vitest";
import { clockAt, Ensemble, newDisk, seenIn } from "../../test/ensemble.ts";
import { restore, type Until } from "../restore.ts";
import { memoryStore } from "../store/memory-store.ts";
import { takeFull } from "../take.ts";
import { backUp, type Run } from "./back-up.ts";
import { BackupDirectory } from "./backup-directory.ts";
import { restoreFromDirectory } from "./restore-from-directory.ts";
import { verifyDirectory } from "./verify-directory.ts";

const MINUTE = 60_000;
const BEGIN = Date.UTC(2027, 0, 31);
const CLUSTER_ID = "1".padStart(16, "0");

async function setUp(clusterId = CLUSTER_ID, objects = new Map<string, Buffer>()) {
  const ensemble = await Ensemble.found([newDisk(1, clusterId), newDisk(2, clusterId)], BEGIN);
  const directory = new BackupDirectory(memoryStore(objects));
  return {
    ensemble,
    folder: directory,
    objects,
    at: (minute: number) => BEGIN + minute * MINUTE,
    write: (data: string, minute: number) => ensemble.write("/orders", data, BEGIN + minute * MINUTE),
    run: (minute: number, options: { incremental?: boolean; keep?: number; compress?: boolean } = {}, server = 0) =>
      backUp(directory, ensemble.sourceAt(server, BEGIN + minute * MINUTE), options),
    restored: async (until: Until = {}, ensembleId?: string) =>
      restoreFromDirectory(
        directory,
        async (parts) => {
          const disk = newDisk(9, "9".repeat(16));
          expect(await restore(disk, parts, until, () => {}, clockAt(BEGIN))).toMatchObject({ isReached: true });
          return Object.fromEntries(await seenIn(disk));
        },
        until,
        ensembleId,
      ),
  };
}

describe("a backup into a directory", () => {
  it("a backup without new writes records that nothing changed, and removes no file", async () => {
    const { write, run, restored, at } = await setUp();
    await write("first", 0);
    await run(1);
    await write("second", 2);
    for (const minute of [10, 20, 30]) {
      const { isLonger, verified } = await run(minute, { incremental: true });
      expect({ isLonger, entries: verified.entries }).toEqual({ isLonger: true, entries: minute === 10 ? 1 : 0 });
    }
    expect(await restored()).toEqual({ "/orders": "second" });
    expect(await restored({ timeMs: at(25) })).toEqual({ "/orders": "second" });
    expect(await restored({ timeMs: at(1.5) })).toEqual({ "/orders": "first" });
  });

  it("a full backup is taken whenever one is due, once for all servers", async () => {
    const { ensemble, write, folder: directory, at } = await setUp();
    const fulls: number[] = [];
    for (let minute = 0; minute <= 100; minute += 10) {
      await write(`${minute}`, minute);
      for (const server of [0, 1]) {
        const options = { incremental: true, fullEveryMs: 30 * MINUTE, nowMs: at(minute), keep: 2 };
        const { backup } = await backUp(directory, ensemble.sourceAt(server, at(minute)), options);
        if (backup.kind === "full") fulls.push(minute);
      }
    }
    expect(fulls).toEqual([0, 30, 60, 90]);
    expect((await directory.catalog()).ranges()).toMatchObject([{ sinceMs: at(60), untilMs: at(100) }]);
  });

  it("no gap remains between the last incremental backup and a full backup", async () => {
    const { write, run, restored, at, folder: directory } = await setUp();
    await write("first", 0);
    await run(1);
    await run(10, { incremental: true });
    await write("second", 12);
    await write("third", 18);
    await run(20);
    expect(await restored({ timeMs: at(15) })).toEqual({ "/orders": "second" });
    expect((await directory.catalog()).ranges()).toHaveLength(1);
  });

  it("the backup of a server without a leader has its data, and is marked as not current", async () => {
    const { ensemble, write, run, at } = await setUp();
    await write("first", 0);
    await run(1);
    await run(5, {}, 1);
    await write("second", 6);
    for (const server of ensemble.servers) server.isConnected = false;
    const { isCurrent, isLonger, backup } = await run(10, {}, 1);
    expect({ isCurrent, isLonger, untilMs: backup.untilMs }).toEqual({
      isCurrent: false,
      isLonger: false,
      untilMs: at(0),
    });
  });

  it("backups of a server without a leader neither fill the directory nor displace others under --keep", async () => {
    const { ensemble, write, run, folder: directory, objects } = await setUp();
    const night = 24 * 60;
    for (let count = 0; count < 6; count++) {
      await write(`${count}`, count * night);
      await run(count * night + 1, { keep: 4 });
    }
    const cutOff = ensemble.servers[1] as (typeof ensemble.servers)[0];
    await run(5 * night + 2, { incremental: true }, 1);
    cutOff.isConnected = false;
    await write("later", 6 * night);
    await run(6 * night + 1, { keep: 4 });
    const before = objects.size;
    await expect(run(6 * night + 10, { incremental: true }, 1)).rejects.toThrow(
      /^No leader confirms .* memory already has newer data, so nothing was written/,
    );
    expect(objects.size).toBe(before);
    for (const minute of [10, 20, 30, 40]) await run(6 * night + minute, {}, 1);
    await run(6 * night + 50, { keep: 4 });
    const [range] = (await directory.catalog()).ranges();
    expect(range?.sinceMs).toBeLessThanOrEqual(BEGIN + 5 * night * MINUTE);
    expect([...objects.keys()].filter((name) => name.includes("-full."))).toHaveLength(4);
  });

  it("an empty file is no base for the next incremental backup, which fills the gap", async () => {
    const { ensemble, write, run, restored, objects, at } = await setUp();
    await write("first", 0);
    await run(1);
    await write("second", 2);
    objects.set((await run(10, { incremental: true })).backup.name, Buffer.alloc(0));
    await write("third", 12);
    const nextProcess = new BackupDirectory(memoryStore(objects));
    const { backup } = await backUp(nextProcess, ensemble.sourceAt(0, at(20)), { incremental: true });
    expect(backup.kind).toBe("increment");
    expect(await restored()).toEqual({ "/orders": "third" });
  });

  it("--keep never prunes a backup that an operator has renamed", async () => {
    const { write, run, objects } = await setUp();
    await write("first", 0);
    const { backup } = await run(1);
    objects.set("before the upgrade.backup", objects.get(backup.name) as Buffer);
    for (let count = 1; count < 4; count++) {
      await write(`${count}`, count * 10);
      await run(count * 10 + 1, { keep: 2 });
    }
    expect(objects.has("before the upgrade.backup")).toBe(true);
    expect(objects.size).toBe(3);
  });

  it("a full backup replaces an incremental one if the log was trimmed, and the reason is reported", async () => {
    const { ensemble, write, run, restored } = await setUp();
    await write("first", 0);
    await run(1);
    for (let count = 0; count < 5; count++) await write(`${count}`, 2);
    await run(3, {}, 1);
    await ensemble.trim(0);
    const elsewhere = await setUp("2".padStart(16, "0"));
    await elsewhere.write("other", 5);
    const other = await backUp(new BackupDirectory(memoryStore(new Map())), elsewhere.ensemble.sourceAt(0, BEGIN), {
      incremental: true,
    });
    expect({ kind: other.backup.kind, whyFull: other.whyFull }).toEqual({ kind: "full", whyFull: undefined });
    await write("last", 9);
    expect(await run(10, { incremental: true }, 1)).toMatchObject({ backup: { kind: "increment" } });
    expect(await restored()).toEqual({ "/orders": "last" });
  });

  it("a newly bootstrapped ensemble begins its own history, and leaves the old one alone", async () => {
    const before = await setUp();
    for (let night = 0; night < 2; night++) {
      await before.write(`old ${night}`, night);
      await before.run(night, { keep: 2 });
    }
    const today = await setUp("2".padStart(16, "0"), before.objects);
    await today.write("today", 10);
    const first = await today.run(11, { incremental: true, keep: 2 });
    expect(first.whyFull).toBe("This is the first backup of ensemble 0000000000000002 here.");
    await today.write("tonight", 12);
    expect((await today.run(13, { keep: 2 })).removed).toEqual([]);
    await expect(today.restored()).rejects.toThrow("--ensemble");
    expect(await today.restored({}, CLUSTER_ID)).toEqual({ "/orders": "old 1" });
  });

  it("a restored ensemble continues its source's history, also for a reader that has only the files", async () => {
    const { write, run, objects, folder } = await setUp();
    for (let night = 0; night < 2; night++) {
      await write(`old ${night}`, night);
      await run(night);
    }
    const disk = newDisk(1, "2".padStart(16, "0"));
    await restoreFromDirectory(folder, (parts) => restore(disk, parts, {}, () => {}, clockAt(BEGIN + 5 * MINUTE)));
    const { removed } = await backUp(folder, async () => takeFull(disk, BEGIN + 10 * MINUTE), { keep: 1 });
    expect(removed).toEqual([]);
    const catalog = await new BackupDirectory(memoryStore(objects)).catalog();
    expect(catalog.plan()).toMatchObject([{ clusterId: disk.meta.clusterId }]);
  });

  it("backups continue in a store that adds an extension to names, as encryption does", async () => {
    const { ensemble, write, objects, at } = await setUp();
    const plain = memoryStore(objects);
    const directory = new BackupDirectory({
      ...plain,
      write: (name, bytes, signal) => plain.write(`${name}.age`, bytes, signal),
    });
    await write("first", 0);
    const first = await backUp(directory, ensemble.sourceAt(0, at(1)));
    expect(objects.has(first.backup.name)).toBe(true);
    await write("second", 2);
    const second = await backUp(directory, ensemble.sourceAt(0, at(3)), { incremental: true, keep: 1 });
    expect([second.backup.kind, second.removed.length, objects.size]).toEqual(["increment", 0, 2]);
  });

  it("a renamed backup is read and continued, and other files are ignored", async () => {
    const { write, run, restored, objects } = await setUp();
    await write("first", 0);
    const { backup } = await run(1, { compress: true });
    objects.set("from the old disk.backup.gz", objects.get(backup.name) as Buffer);
    objects.delete(backup.name);
    objects.set("notes.txt", Buffer.from("not a backup"));
    await write("second", 2);
    expect((await run(10, { incremental: true })).backup.kind).toBe("increment");
    expect(await restored()).toEqual({ "/orders": "second" });
  });
});

describe("a restore from a directory", () => {
  it.each([true, false])(
    "a restore never falls back to older data if the newest file is empty (incremental: %s)",
    async (incremental) => {
      const { write, run, objects } = await setUp();
      await write("first", 0);
      await run(1);
      await write("second", 2);
      const { name } = (await run(10, { incremental })).backup;
      objects.set(name, Buffer.alloc(0));
      const { restored, at } = await setUp(CLUSTER_ID, objects);
      await expect(restored()).rejects.toThrow(new RegExp(`${name}.*--to-time`));
      expect(await restored({ timeMs: at(1) })).toEqual({ "/orders": "first" });
    },
  );

  it("a restore tolerates an empty file whose entries other files have", async () => {
    const { write, run, objects } = await setUp();
    await write("first", 0);
    objects.set((await run(1)).backup.name, Buffer.alloc(0));
    await write("second", 2);
    await run(10);
    expect(await (await setUp(CLUSTER_ID, objects)).restored()).toEqual({ "/orders": "second" });
  });

  it("a restore skips a corrupt file if another server's file has the same entries", async () => {
    const { write, run, restored, objects, folder: directory } = await setUp();
    await write("first", 0);
    await run(1);
    await write("second", 2);
    const { backup } = await run(10, { incremental: true });
    // The other server began its run before that file was listed.
    const kept = objects.get(backup.name) as Buffer;
    objects.delete(backup.name);
    await write("third", 11);
    await run(12, { incremental: true }, 1);
    objects.set(backup.name, Buffer.from(kept.map((byte, at) => (at === 400 ? byte ^ 1 : byte))));
    expect(await restored()).toEqual({ "/orders": "third" });
    const { unusable, catalog } = await verifyDirectory(directory);
    expect(unusable.map(({ name }) => name)).toEqual([backup.name]);
    expect(catalog.ranges()).toHaveLength(1);
  });

  it("a restore names a corrupt file that no other replaces, and never falls back to older data", async () => {
    const { write, run, restored, objects, at } = await setUp();
    await write("first", 0);
    await run(1);
    await write("second", 2);
    const { backup } = await run(10, { incremental: true });
    const bytes = objects.get(backup.name) as Buffer;
    objects.set(backup.name, bytes.subarray(0, bytes.length - 5));
    await write("third", 11);
    await run(20, { incremental: true });
    const error = await restored().catch((error: unknown) => error);
    expect(error).toBeInstanceOf(BackupError);
    expect((error as BackupError).message).toMatch(/is truncated in the block .* has newer entries/);
    expect(await restored({ timeMs: at(1) })).toEqual({ "/orders": "first" });
  });

  it.each([true, false])(
    "a restore never falls back to older data if the newest file is corrupt (incremental: %s)",
    async (incremental) => {
      const { write, run, restored, objects, at } = await setUp();
      await write("first", 0);
      await run(1);
      await write("second", 2);
      const { backup } = await run(10, { incremental });
      const bytes = objects.get(backup.name) as Buffer;
      objects.set(backup.name, bytes.subarray(0, bytes.length - 5));
      await expect(restored()).rejects.toThrow(
        /is truncated in the block .* newest state that can be restored is that of 2027-01-31T00:01:00.000Z/,
      );
      expect(await restored({ timeMs: at(1) })).toEqual({ "/orders": "first" });
    },
  );

  it("a restore omits the uncommitted tail of a stopped server's log", async () => {
    const { ensemble, write, run, restored, at, folder: directory } = await setUp();
    await write("first", 0);
    await run(1, {}, 1);
    const stopped = await ensemble.writeAlone(1, "/orders", "never acknowledged", at(2));
    await directory.add(takeFull(stopped, at(3), true, false));
    expect(await restored()).toEqual({ "/orders": "never acknowledged" });
    await write("second", 4);
    await write("third", 5);
    expect((await run(10, { incremental: true })).backup.kind).toBe("increment");
    expect(await restored()).toEqual({ "/orders": "third" });
  });
});

describe("a backup directory of the first release", () => {
  const golden = new URL("../../test/golden/backups/", import.meta.url);
  const read = () => new Map(readdirSync(golden).map((name) => [name, readFileSync(new URL(name, golden))] as const));

  it("the first release's backups restore the same points in time, and another ensemble prunes none of them", async () => {
    const objects = read();
    const directory = new BackupDirectory(memoryStore(objects));
    const [range, ...more] = (await directory.catalog()).ranges();
    expect(more).toEqual([]);
    expect([range?.from.counter, range?.to.counter]).toEqual([0x50, 0x53]);
    const { catalog, unusable } = await verifyDirectory(directory);
    expect(unusable).toEqual([]);
    expect(catalog.ranges()).toEqual([range]);
    expect(catalog.plan({ zxid: 0x1_0000_0051n })).toHaveLength(3);

    const { write, run } = await setUp("2".padStart(16, "0"), objects);
    await write("today", 0);
    await run(1, { incremental: true, keep: 1 });
    expect([...objects.keys()]).toEqual([...read().keys(), expect.any(String)]);
  });

  it("a restore never falls back to older data if the first release's newest file is truncated", async () => {
    const objects = read();
    const name = "rookery-0000000100000053-increment.backup.gz";
    objects.set(name, readFileSync(new URL(name, golden)).subarray(0, 40));
    await expect((await setUp(CLUSTER_ID, objects)).restored()).rejects.toThrow(new RegExp(`${name}.*--to-time`));
  });
});

describe("a server that outruns its log", () => {
  /** Backs up every ten minutes, as the Helm chart does. From minute 70 on, no backup can continue the one before. */
  async function outrun(lastMinute: number) {
    const world = await setUp();
    const { ensemble, write, folder: directory, at } = world;
    const runs = new Map<number, Run>();
    for (let minute = 0; minute <= lastMinute; minute += 10) {
      await write(`${minute}`, minute);
      const source = ensemble.sourceAt(0, at(minute));
      if (minute >= 70) {
        await source(undefined);
        await ensemble.trim(0);
      }
      const options = { incremental: true, fullEveryMs: 60 * MINUTE, nowMs: at(minute), keep: 2 };
      runs.set(minute, await backUp(directory, source, options));
    }
    return { ...world, runs };
  }

  // kills mutation: forced-backups-do-not-count
  it("loses no older backup to the full backups that it forces", async () => {
    const { runs, restored, at } = await outrun(110);
    expect([...runs.values()].flatMap(({ removed }) => removed)).toEqual([]);
    expect(await restored({ timeMs: at(5) })).toEqual({ "/orders": "0" });
    expect(await restored({ timeMs: at(80) })).toEqual({ "/orders": "80" });
  });

  // kills mutation: forced-backup-delays-none
  it("still gets its scheduled full backups, which prune the forced ones in time", async () => {
    const { runs, folder: directory, at } = await outrun(180);
    const scheduled = [...runs].filter(([, { backup }]) => backup.kind === "full" && backup.isForced !== true);
    expect(scheduled.map(([minute]) => minute)).toEqual([0, 60, 120, 180]);
    const kept = (await directory.catalog()).ranges().map(({ sinceMs }) => sinceMs);
    expect(kept).toEqual([120, 130, 140, 150, 160, 170, 180].map(at));
  });

  it("reports the newest gap", async () => {
    const { runs, at } = await outrun(80);
    expect(runs.get(60)?.gap).toBeUndefined();
    expect(runs.get(70)?.gap).toEqual({ sinceMs: at(60), untilMs: at(70) });
    expect(runs.get(80)?.gap).toEqual({ sinceMs: at(70), untilMs: at(80) });
  });

  it("reports a gap before a scheduled full backup too, until another server closes it", async () => {
    const { ensemble, write, run, at } = await setUp();
    await write("first", 0);
    await run(1);
    await write("second", 2);
    await run(10, { incremental: true });
    await write("third", 15);
    await ensemble.sourceAt(0, at(20))(undefined);
    await ensemble.trim(0);
    expect((await run(20)).gap).toEqual({ sinceMs: at(10), untilMs: at(20) });
    expect((await run(21, { incremental: true }, 1)).gap).toBeUndefined();
  });

  it("has the gap between a full and a forced backup closed by another server", async () => {
    const { ensemble, write, run, restored, at } = await setUp();
    await write("first", 0);
    await run(1);
    await write("second", 2);
    await write("third", 8);
    await ensemble.sourceAt(0, at(10))(undefined);
    await ensemble.trim(0);
    expect((await run(10, { incremental: true })).gap).toEqual({ sinceMs: at(1), untilMs: at(10) });
    expect((await run(11, { incremental: true }, 1)).gap).toBeUndefined();
    expect(await restored({ timeMs: at(5) })).toEqual({ "/orders": "second" });
  });

  it("keeps a recent forced backup of a disk that was rolled back", async () => {
    const { write, run, objects, at } = await setUp();
    for (let minute = 0; minute < 10; minute++) await write(`${minute}`, minute);
    await run(10);
    const rolledBack = await setUp(CLUSTER_ID, objects);
    await rolledBack.write("after the rollback", 100);
    expect((await rolledBack.run(101, { incremental: true })).backup.isForced).toBe(true);
    for (let minute = 110; minute < 130; minute++) await rolledBack.write(`${minute}`, minute);
    expect((await rolledBack.run(130, { keep: 2 })).removed).toEqual([]);
    expect(await rolledBack.restored({ timeMs: at(100.5) })).toEqual({ "/orders": "after the rollback" });
  });

  it("is not what full backups alone show", async () => {
    const { write, run } = await setUp();
    for (const minute of [0, 10, 20]) {
      await write(`${minute}`, minute);
      expect((await run(minute + 1)).gap).toBeUndefined();
    }
  });
});
