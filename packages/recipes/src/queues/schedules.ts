/**
 * The repeating jobs of a {@link JobQueue}: `<path>/schedules/<name>`, with JSON. Every consumer waits for their times.
 * One transaction moves a schedule to its next time and creates the job, so a time fires once, whoever is first and
 * whichever replies are lost.
 */
import type { Stat } from "@rookery/client";
import { ChildrenCache } from "../caches/caches.ts";
import { Bell } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, isInterruption, retryTransient, upToDate } from "../support/calls.ts";
import { allChildren } from "../support/children.ts";
import type { AnyTransaction } from "../support/exactly-once-write.ts";
import { problemsTo, warn } from "../support/notify.ts";
import { Recovery } from "../support/recovery.ts";
import { addUnchanged, creationsBelow } from "../support/same-node.ts";
import { addReservation } from "./item-writes.ts";
import { escapeName, jobIdPath, jobPrefix, PRIORITY_MAX, unescapeName } from "./layout.ts";
import { commitOnce, ensureQueue, isConflict, type QueueHost } from "./queue-context.ts";
import { isSameTiming, nextTime, plausibleNextTime, type Timing } from "./recurrence.ts";

/** A schedule of a {@link JobQueue}. */
export interface Schedule {
  readonly name: string;
  readonly everyMs?: number | undefined;
  readonly cron?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly priority: number;
  readonly jobId?: string | undefined;
  /** When it creates its next job, in milliseconds since 1970. */
  readonly nextMs: number;
}

/** The data of a schedule's znode. */
export interface StoredSchedule extends Timing, Pick<Schedule, "priority" | "jobId" | "nextMs"> {
  /** The data of its jobs, in Base64. */
  readonly data: string;
}

/** The clock is read again after this many milliseconds, in case it was set. */
const SLEEP_MS_MAX = 60_000;

export class Schedules {
  private readonly host: QueueHost;
  private readonly path: string;

  constructor(host: QueueHost) {
    this.host = host;
    this.path = `${host.path}/schedules`;
  }

  /**
   * Creates or replaces a schedule. With the same timing it keeps its next time, so every process may call this at its
   * start.
   */
  async put(name: string, wanted: StoredSchedule, signal: AbortSignal): Promise<void> {
    const path = this.pathOf(name);
    await this.untilNoConflict(async () => {
      const found = await upToDate(this.host.client, signal, () => this.read(path, signal));
      const { schedule } = found ?? {};
      // A time that is due has yet to become a job, whatever the timing is from now on.
      const isKept = schedule !== undefined && (schedule.nextMs <= Date.now() || isSameTiming(schedule, wanted));
      const nextMs = isKept ? schedule.nextMs : wanted.nextMs;
      const data = JSON.stringify({ ...wanted, nextMs });
      if (data === found?.text) return;
      await commitOnce(
        this.host,
        (all) =>
          found === undefined
            ? all.create(path, data, { acl: this.host.acl })
            : all.set(path, data, { version: found.stat.version }),
        signal,
      );
    });
  }

  async delete(name: string, signal: AbortSignal): Promise<boolean> {
    const deleting = commitOnce(this.host, (all) => all.delete(this.pathOf(name)), signal);
    return (await ifExists(deleting.then(() => true))) ?? false;
  }

  async list(signal: AbortSignal): Promise<Schedule[]> {
    const all: Schedule[] = [];
    for (const name of [...(await allChildren(this.host.client, this.path, signal))].sort()) {
      const { schedule } = (await this.read(`${this.path}/${name}`, signal)) ?? {};
      if (schedule === undefined) continue;
      const { data: _, ...rest } = schedule;
      all.push({ name: unescapeName(name), ...rest });
    }
    return all;
  }

  /** Creates the jobs of all schedules at their times. @throws The signal's reason. */
  async run(signal: AbortSignal): Promise<void> {
    const bell = new Bell();
    const cache = new ChildrenCache(this.host.client, this.path);
    cache.events.on("change", bell.ring);
    const report = problemsTo(this.host.events, `a schedule of ${this.host.path} cannot fire`);
    cache.events.on("problem", report);
    /** The schedules that could not fire, and when each is tried again. One of them stops neither others nor jobs. */
    const refused = new Map<string, { readonly recovery: Recovery; readonly retryMs: number }>();
    const fire = async (path: string): Promise<number> => {
      const last = refused.get(path);
      if (last !== undefined && last.retryMs > Date.now()) return last.retryMs;
      refused.delete(path);
      return this.fireIfDue(path, signal).catch((error) => {
        const recovery = last?.recovery ?? new Recovery(this.host.client, report, { isStarted: true });
        const retryMs = Date.now() + recovery.onFailure(error, signal);
        refused.set(path, { recovery, retryMs });
        return retryMs;
      });
    };
    cache.events.on("change", (change) => "path" in change && refused.delete(change.path));
    try {
      await cache.ready({ signal });
      for (;;) {
        bell.reset();
        let soonestMs = Date.now() + SLEEP_MS_MAX;
        for (const { path, data, stat } of cache.snapshot().values()) {
          const nextMs = decode(path, data?.toString() ?? "", stat)?.nextMs ?? soonestMs;
          soonestMs = Math.min(soonestMs, nextMs > Date.now() ? nextMs : await fire(path));
        }
        await bell.wait(signal, soonestMs - Date.now());
      }
    } finally {
      // The consumer does not wait for servers that do not answer.
      cache.close().catch(() => {});
    }
  }

  /** Returns the schedule's next time. */
  private fireIfDue(path: string, signal: AbortSignal): Promise<number> {
    const { client, acl } = this.host;
    const fire = async (): Promise<number> => {
      const parent = await client.exists(this.path, { signal });
      const { schedule, stat } = (await this.read(path, signal)) ?? {};
      if (parent === undefined || schedule === undefined || stat === undefined) return Number.POSITIVE_INFINITY;
      // mutation: schedule-once
      if (schedule.nextMs > Date.now()) return schedule.nextMs;
      const nextMs = nextTime(schedule, schedule.nextMs, Date.now());
      const { version } = stat;
      let all: AnyTransaction = client.transaction();
      // A schedule that was deleted and created again has version 0, too.
      const creations = version === 0 ? creationsBelow(parent) : undefined;
      if (creations !== undefined) all = addUnchanged(all, this.path, creations, acl);
      if (nextMs === undefined) all = all.delete(path, { version });
      else all = all.set(path, JSON.stringify({ ...schedule, nextMs }), { version });
      await (await this.withJob(all, schedule, signal)).commit({ signal });
      return nextMs ?? Number.POSITIVE_INFINITY;
    };
    return retryTransient(client, signal, fire, (error) => isInterruption(error) || isConflict(error));
  }

  /** Adds the job, unless the one before it still has their id. */
  private async withJob(all: AnyTransaction, schedule: StoredSchedule, signal: AbortSignal): Promise<AnyTransaction> {
    const { client, path, acl } = this.host;
    const { priority, jobId, data, nextMs } = schedule;
    const prefix = jobPrefix(priority, { tickMs: nextMs }, jobId);
    if (jobId !== undefined) {
      const idPath = jobIdPath(path, jobId);
      if ((await client.exists(idPath, { signal })) !== undefined) return all;
      await ensureQueue(this.host, signal, idPath.slice(0, idPath.lastIndexOf("/")));
      addReservation(all, idPath, prefix, acl);
    }
    return all.create(`${path}/${prefix}`, Buffer.from(data, "base64"), {
      sequential: true,
      acl,
    });
  }

  private async untilNoConflict(act: () => Promise<void>): Promise<void> {
    for (;;)
      try {
        return await act();
      } catch (error) {
        if (!isConflict(error)) throw error;
      }
  }

  private async read(
    path: string,
    signal: AbortSignal,
  ): Promise<{ text: string; schedule: StoredSchedule | undefined; stat: Stat } | undefined> {
    const found = await retryTransient(this.host.client, signal, () =>
      ifExists(this.host.client.get(path, { signal, expectedCodes })),
    );
    const text = found?.data.toString() ?? "";
    return found && { text, schedule: decode(path, text, found.stat), stat: found.stat };
  }

  private pathOf(name: string): string {
    return `${this.path}/${escapeName(name)}`;
  }
}

/** Undefined, with a warning, for data that is no schedule. */
function decode(path: string, text: string, { mtimeMs }: Stat): StoredSchedule | undefined {
  try {
    const schedule = JSON.parse(text);
    const { everyMs, cron, priority, nextMs, data } = schedule;
    const hasTiming = everyMs === undefined ? typeof cron === "string" : Number.isInteger(everyMs) && everyMs > 0;
    const hasPriority = Number.isInteger(priority) && priority >= 0 && priority <= PRIORITY_MAX;
    if (hasTiming && hasPriority && Number.isFinite(nextMs) && typeof data === "string")
      return { ...schedule, nextMs: plausibleNextTime(schedule, mtimeMs, Date.now()) };
    throw new Error("a field is missing or malformed");
  } catch (error) {
    warn(`${path} is no schedule`, error);
    return undefined;
  }
}
