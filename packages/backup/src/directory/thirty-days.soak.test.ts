/**
 * The manual's crontab on two servers for thirty days, with all that happens in a month: crashes, deposed leaders, a
 * full disk, and every fault of a bucket. Each night a point in time is restored, and compared.
 */

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { stream } from "@rookery/stage/chance";
import { BackupError } from "@rookery/zookeeper-files";
import { describe, expect, it } from "vitest";
import { withoutAwsSettings } from "../../test/aws-environment.ts";
import { clockAt, Ensemble, newDisk, type Seen, seenIn } from "../../test/ensemble.ts";
import { FakeS3 } from "../../test/fake-s3.ts";
import { FAULTS, type Fault, injecting } from "../../test/s3-faults.ts";
import { restore, type Until } from "../restore.ts";
import { memoryStore } from "../store/memory-store.ts";
import type { ObjectStore } from "../store/object-store.ts";
import { backUp, type RunOptions, type Source } from "./back-up.ts";
import { BackupDirectory } from "./backup-directory.ts";
import { restoreFromDirectory } from "./restore-from-directory.ts";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const BEGIN = Date.UTC(2026, 0, 1);
const FULL_DISK_DAYS = [6, 20];
const PAGE = new URL("../../../../apps/docs/pages/backup.md", import.meta.url);

interface Job {
  isDue(date: Date): boolean;
  readonly options: RunOptions;
}

/** The lines of the manual's crontab. */
function jobsOf(page: string): readonly Job[] {
  const lines = page.match(/^[\d*]\S* +\S+ +\* \* \* +rookery backup .*$/gm) ?? [];
  return lines.map((line) => {
    const [minute = "", hour = "", , , , , , ...words] = line.split(/ +/);
    const text = { type: "string" } as const;
    const flag = { type: "boolean" } as const;
    const { values } = parseArgs({
      args: words,
      allowPositionals: true,
      options: { config: text, keep: text, compress: flag },
    });
    const [, days] = /^(\d+)d$/.exec(values.keep ?? "") ?? [];
    return {
      isDue: (date) => isDue(minute, date.getUTCMinutes()) && isDue(hour, date.getUTCHours()),
      options: { compress: values.compress === true, keepMs: Number(days) * DAY },
    };
  });
}

function isDue(field: string, now: number): boolean {
  const [, every] = /^\*(?:\/(\d+))?$/.exec(field) ?? [undefined, field === "*" ? "1" : undefined];
  return field.startsWith("*") ? now % Number(every ?? 1) === 0 : Number(field) === now;
}

function seededRandom(seed: number): (sides: number) => number {
  const chance = stream(seed);
  return (sides) => chance.below(sides);
}

/** A process that is killed at its n-th step. Nothing that it does afterwards has any effect. */
function killedAt(store: ObjectStore, steps: number): ObjectStore {
  let left = steps;
  const step = () => {
    if (left-- <= 0) throw new Error("killed");
  };
  return {
    name: store.name,
    async list() {
      step();
      return store.list();
    },
    read: (name, from) => store.read(name, from),
    async write(name, bytes, signal) {
      step();
      const dying = (async function* () {
        for await (const chunk of bytes) {
          yield chunk;
          step();
        }
      })();
      await store.write(name, dying, signal);
      step();
    },
    async remove(name) {
      step();
      await store.remove(name);
    },
  };
}

function fullDisk(store: ObjectStore): ObjectStore {
  return {
    ...store,
    write: async () => {
      throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    },
  };
}

withoutAwsSettings();

describe("the manual's crontab", () => {
  const jobs = jobsOf(readFileSync(PAGE, "utf8"));

  it("the manual's crontab retains two weeks of compressed backups", () => {
    expect(jobs.map(({ options }) => options)).toEqual([{ compress: true, keepMs: 14 * DAY }]);
  });

  it.each([Number(process.env.SEED ?? 1)])(
    "the manual's crontab can restore any point in time of the last two weeks, despite faults (seed %i)",
    { timeout: 1_200_000 },
    async (seed) => {
      const dice = seededRandom(seed);
      const objects = new Map<string, Buffer>();
      const directories = [0, 1].map(() => new BackupDirectory(memoryStore(objects)));
      const reader = new BackupDirectory(memoryStore(objects));
      let life = 1;
      let ensemble = await Ensemble.found([newDisk(1, idOf(life)), newDisk(2, idOf(life))], BEGIN);
      const lives = [{ ensemble, sinceMs: BEGIN }];
      const failures = new Map<string, number>();

      const faultsHit = new Set<string>();
      let faultCount = 0;
      let deposals = 0;
      /** The files of the first ensemble, when the second was restored from it. */
      let ofSource: readonly string[] = [];
      /** The data directory of a leader that has crashed, until it comes back. */
      let crashed: { readonly server: number; readonly backMs: number; sourceAt(nowMs: number): Source } | undefined;

      /** A run that accesses the same objects through a bucket, with the next fault injected. */
      const runInBucket = async (source: Source, options: RunOptions) => {
        const fault = FAULTS[faultCount++ % FAULTS.length] as Fault;
        // Only a run with --keep deletes.
        const hits = fault.hits.filter((one) => one !== "delete");
        const operation = hits[dice(hits.length)] as (typeof hits)[0];
        const s3 = new FakeS3(objects);
        s3.intercept = injecting(fault, operation, () => faultsHit.add(fault.name));
        const isMultipart = ["uploads", "create", "part", "complete"].includes(operation);
        const partBytes = isMultipart ? 150 : 100_000;
        const directory = new BackupDirectory(s3.open({ partBytes, listedAtOnce: 10_000 }));
        const before = [...objects.keys()];
        const running = backUp(directory, source, options);
        if (fault.lasts !== "fatal") return expect((await running).isLonger, fault.name).toBe(true);
        await expect(running, fault.name).rejects.toBeInstanceOf(BackupError);
        expect(before.filter((name) => !objects.has(name))).toEqual([]);
      };

      const run = async (server: number, nowMs: number, day: number, options: RunOptions) => {
        const source =
          crashed?.server === server ? crashed.sourceAt(nowMs + server) : ensemble.sourceAt(server, nowMs + server);
        const store = memoryStore(objects);
        const isFull = FULL_DISK_DAYS.includes(day);
        const isKilled = dice(12) === 0;
        const directory = isFull
          ? new BackupDirectory(fullDisk(store))
          : isKilled
            ? new BackupDirectory(killedAt(store, dice(6)))
            : directories[server];
        try {
          const done = await backUp(directory as BackupDirectory, source, options);
          expect(done.isCurrent).toBe(ensemble.servers[server]?.isConnected);
          if (done.isCurrent) expect(done.isLonger).toBe(true);
        } catch (error) {
          const why = (error as Error).message;
          if (ensemble.servers[server]?.isConnected === false && /^No leader confirms/.test(why)) return;
          if (!(isFull && /no space/.test(why)) && !(isKilled && /killed/.test(why))) throw error;
          failures.set(why, (failures.get(why) ?? 0) + 1);
        }
      };

      const restored = async (until: Until, clusterId?: string): Promise<Seen> => {
        const engine = await restoreFromDirectory(
          reader,
          async (parts) => {
            const disk = newDisk(9, "9".repeat(16));
            expect(await restore(disk, parts, until, () => {}, clockAt(BEGIN))).toMatchObject({ isReached: true });
            return disk;
          },
          until,
          clusterId,
        );
        return seenIn(engine);
      };

      for (let minute = 0; minute < (30 * DAY) / MINUTE; minute += 10) {
        const nowMs = BEGIN + minute * MINUTE;
        const date = new Date(nowMs);
        const day = Math.floor(minute / (24 * 60));
        const hour = date.getUTCHours();
        // At night nothing changes, and on some days hardly anything does.
        const writes = hour < 6 || day % 7 === 5 ? 0 : dice(4);
        for (let count = writes; count > 0; count--)
          await ensemble.write(`/n${dice(20)}`, `${minute}-${count}`, nowMs - count * 7000);
        if (dice(300) === 0) await ensemble.elect(1 + dice(2));
        // One server has no connection for half a day.
        const away = ensemble.servers[1];
        if (crashed !== undefined && nowMs >= crashed.backMs) crashed = undefined;
        for (const [at, server] of ensemble.servers.entries()) server.isConnected = crashed?.server !== at;
        if (away !== undefined && day % 10 === 8 && hour < 12) away.isConnected = false;
        const due = jobs.filter((job) => job.isDue(date)).map(({ options }) => ({ ...options, nowMs }));
        // Every other night the leader crashes just before a full backup, with writes that no other server has.
        if (day % 2 === 1 && hour === 3 && date.getUTCMinutes() === 0) {
          const server = dice(2);
          const sourceAt = await ensemble.crashWithTail(server, 1 + dice(40), nowMs - 3000);
          crashed = { server, sourceAt, backMs: nowMs + (1 + dice(12)) * 10 * MINUTE };
          for (let count = 1 + dice(2); count > 0; count--) await ensemble.elect(2 - server);
          await ensemble.write("/n0", `after ${minute}`, nowMs - dice(3000));
          await backUp(reader, sourceAt(nowMs));
          await backUp(reader, ensemble.sourceAt(1 - server, nowMs), { incremental: dice(2) === 0 });
          for (const until of [{}, { timeMs: nowMs }]) expect(await restored(until)).toEqual(ensemble.seenAt(nowMs));
          deposals++;
        }
        // Three times a day, the directory is a bucket that fails.
        if (minute % 480 === 180 && !FULL_DISK_DAYS.includes(day)) {
          const source = ensemble.sourceAt(crashed?.server === 0 ? 1 : 0, nowMs);
          for (const options of due) await runInBucket(source, options);
        }
        await Promise.all([0, 1].flatMap((server) => due.map((options) => run(server, nowMs, day, options))));
        if (minute % 720 === 0) await ensemble.trim(1000);

        if (hour !== 4 || date.getUTCMinutes() !== 0) continue;
        const ranges = (await reader.catalog()).ranges();
        const own = ranges.filter(({ clusterId }) => clusterId === idOf(life));
        if (own.length > 0) expect(own.map(({ clusterId }) => clusterId)).toEqual([idOf(life)]);
        // The two weeks are retained, and at most the full backup before them.
        const oldestMs = Math.min(...own.map(({ sinceMs }) => sinceMs));
        const firstMs = (lives.at(-1)?.sinceMs as number) + 60 * MINUTE;
        expect(oldestMs).toBeLessThanOrEqual(Math.max(firstMs, nowMs - 14 * DAY));
        expect(oldestMs).toBeGreaterThan(nowMs - 16 * DAY);
        for (const range of [own.at(-1), ranges[dice(ranges.length)]]) {
          if (range === undefined) continue;
          const timeMs = range.sinceMs + dice(range.untilMs - range.sinceMs + 1);
          const { ensemble: then } = lives[Number(range.clusterId.slice(-1)) - 1] as (typeof lives)[0];
          expect({ timeMs, seen: await restored({ timeMs }) }).toEqual({ timeMs, seen: then.seenAt(timeMs) });
        }
        if (day !== 16) continue;
        // An operator restores a point in time of the day before, and the ensemble continues from there.
        const timeMs = nowMs - DAY + dice(DAY / 2);
        ofSource = [...objects.keys()];
        life++;
        const disks = await Promise.all(
          [1, 2].map((sid) =>
            restoreFromDirectory(
              reader,
              async (parts) => {
                const disk = newDisk(sid, idOf(life));
                await restore(disk, parts, { timeMs }, () => {}, clockAt(nowMs));
                return disk;
              },
              { timeMs },
            ),
          ),
        );
        ensemble = await Ensemble.found(disks, nowMs);
        lives.push({ ensemble, sinceMs: nowMs });
      }

      const end = BEGIN + 30 * DAY;
      const newest = (await reader.catalog()).ranges().at(-1);
      expect(newest?.untilMs).toBeGreaterThan(end - 11 * MINUTE);
      expect(await restored({})).toEqual(ensemble.seenAt(end));
      expect(ofSource.length).toBeGreaterThan(14);
      expect(ofSource.filter((name) => !objects.has(name))).toEqual([]);
      expect(deposals).toBe(15);
      expect([...faultsHit].sort()).toEqual([...new Set(FAULTS.map(({ name }) => name))].sort());
      expect([...failures.keys()].sort()).toEqual(["killed", "no space left on device"]);
    },
  );
});

function idOf(life: number): string {
  return `${life}`.padStart(16, "0");
}
