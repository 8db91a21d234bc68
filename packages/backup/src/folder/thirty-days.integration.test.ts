/** The manual's crontab on two servers for thirty days, with all that happens in a month. Each night a moment is restored, and compared. */
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { describe, expect, it } from "vitest";
import { clockAt, Ensemble, newDisk, type Seen, seenIn } from "../../test/ensemble.ts";
import { restore, type Until } from "../restore.ts";
import { memoryStore } from "../store/memory-store.ts";
import type { ObjectStore } from "../store/object-store.ts";
import { backUp, type RunOptions } from "./back-up.ts";
import { BackupFolder } from "./backup-folder.ts";
import { restoreFolder } from "./restore-folder.ts";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const BEGIN = Date.UTC(2026, 0, 1);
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
      options: { config: text, keep: text, incremental: flag, compress: flag },
    });
    const { keep, incremental = false, compress = false } = values;
    return {
      isDue: (date) => isDue(minute, date.getUTCMinutes()) && isDue(hour, date.getUTCHours()),
      options: { incremental, compress, keep: keep === undefined ? undefined : Number(keep) },
    };
  });
}

function isDue(field: string, now: number): boolean {
  const [, every] = /^\*(?:\/(\d+))?$/.exec(field) ?? [undefined, field === "*" ? "1" : undefined];
  return field.startsWith("*") ? now % Number(every ?? 1) === 0 : Number(field) === now;
}

/** Dice that always fall the same way. */
function diceOf(seed: number): (sides: number) => number {
  let state = seed;
  return (sides) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * sides);
  };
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
        for await (const piece of bytes) {
          yield piece;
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

describe("the manual's crontab", () => {
  const jobs = jobsOf(readFileSync(PAGE, "utf8"));

  it("is a full backup every night, and increments in between", () => {
    expect(jobs.map(({ options }) => options)).toEqual([
      { incremental: false, compress: true, keep: 14 },
      { incremental: true, compress: true, keep: undefined },
    ]);
  });

  it.each([Number(process.env.SEED ?? 1)])(
    "leads back to any moment of the last two weeks, whatever happens (seed %i)",
    { timeout: 1_200_000 },
    async (seed) => {
      const dice = diceOf(seed);
      const objects = new Map<string, Buffer>();
      const folders = [0, 1].map(() => new BackupFolder(memoryStore(objects)));
      const reader = new BackupFolder(memoryStore(objects));
      let life = 1;
      let ensemble = await Ensemble.found([newDisk(1, idOf(life)), newDisk(2, idOf(life))], BEGIN);
      const lives = [{ ensemble, sinceMs: BEGIN }];
      const failures = new Map<string, number>();

      const run = async (server: number, nowMs: number, day: number, options: RunOptions) => {
        const store = memoryStore(objects);
        const isFull = day === 6 || day === 20;
        const isKilled = dice(12) === 0;
        const folder = isFull
          ? new BackupFolder(fullDisk(store))
          : isKilled
            ? new BackupFolder(killedAt(store, dice(6)))
            : folders[server];
        try {
          const done = await backUp(folder as BackupFolder, ensemble.sourceAt(server, nowMs + server), options);
          expect(done.isCurrent).toBe(ensemble.servers[server]?.inTouch);
          if (done.isCurrent) expect(done.isLonger).toBe(true);
        } catch (error) {
          const why = (error as Error).message;
          if (ensemble.servers[server]?.inTouch === false && /^No leader confirms/.test(why)) return;
          if (!(isFull && /no space/.test(why)) && !(isKilled && /killed/.test(why))) throw error;
          failures.set(why, (failures.get(why) ?? 0) + 1);
        }
      };

      const restored = async (until: Until, clusterId?: string): Promise<Seen> => {
        const engine = await restoreFolder(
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
        if (away !== undefined) away.inTouch = !(day % 10 === 8 && hour < 12);
        const due = jobs.filter((job) => job.isDue(date));
        await Promise.all([0, 1].flatMap((server) => due.map(({ options }) => run(server, nowMs, day, options))));
        if (minute % 720 === 0) await ensemble.trim(1000);

        if (hour !== 4 || date.getUTCMinutes() !== 0) continue;
        const ranges = (await reader.catalog()).ranges();
        const own = ranges.filter(({ clusterId }) => clusterId === idOf(life));
        if (own.length > 0) expect(own.map(({ clusterId }) => clusterId)).toEqual([idOf(life)]);
        for (const range of [own.at(-1), ranges[dice(ranges.length)]]) {
          if (range === undefined) continue;
          const timeMs = range.sinceMs + dice(range.untilMs - range.sinceMs + 1);
          const { ensemble: then } = lives[Number(range.clusterId.slice(-1)) - 1] as (typeof lives)[0];
          expect({ timeMs, seen: await restored({ timeMs }) }).toEqual({ timeMs, seen: then.seenAt(timeMs) });
        }
        if (day !== 16) continue;
        // Somebody goes back to a moment of the day before, and everything goes on from there.
        const timeMs = nowMs - DAY + dice(DAY / 2);
        life++;
        const disks = await Promise.all(
          [1, 2].map((sid) =>
            restoreFolder(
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
      const fulls = [...objects.keys()].filter((name) => name.includes("-full."));
      expect(fulls.length).toBeLessThanOrEqual(14 + 2);
      expect([...failures.keys()].sort()).toEqual(["killed", "no space left on device"]);
    },
  );
});

function idOf(life: number): string {
  return `${life}`.padStart(16, "0");
}
