/** When a schedule is due. */
import { Cron } from "croner";
import { badArgument } from "../support/checks.ts";
import { messageOf } from "../support/describe-error.ts";
import { latestPlausibleMs } from "./clock-skew.ts";

/** Either `everyMs`, or `cron` with an optional `timeZone`. */
export interface Timing {
  readonly everyMs?: number | undefined;
  readonly cron?: string | undefined;
  readonly timeZone?: string | undefined;
}

/** The first time of a new schedule. @throws CoordinationError `BAD_ARGUMENTS` */
export function firstTime(timing: Timing, nowMs: number): number {
  const { everyMs, cron, timeZone } = timing;
  if ((everyMs === undefined) === (cron === undefined)) throw badArgument("A schedule needs either everyMs or cron.");
  if (cron === undefined && timeZone !== undefined) throw badArgument("timeZone goes with cron, not with everyMs.");
  const given = `cron is ${JSON.stringify(cron)}${timeZone === undefined ? "" : ` in ${JSON.stringify(timeZone)}`}`;
  let first: number | undefined;
  try {
    first = nextTime(timing, nowMs, nowMs);
  } catch (error) {
    throw badArgument(`${given}: it must be a cron expression in a known time zone (${messageOf(error)}).`);
  }
  if (first === undefined) throw badArgument(`${given}: it matches no time in the future.`);
  return first;
}

/** The first time after both `lastMs` and `nowMs`, so that missed times are skipped. Undefined if there is none. */
export function nextTime(
  { everyMs, cron = "", timeZone = "UTC" }: Timing,
  lastMs: number,
  nowMs: number,
): number | undefined {
  const afterMs = Math.max(lastMs, nowMs);
  if (everyMs !== undefined) return lastMs + (Math.floor((afterMs - lastMs) / everyMs) + 1) * everyMs;
  const pattern = new Cron(cron, { timezone: timeZone });
  // In the repeated hour at the end of daylight saving time, the next match may resolve to its first occurrence, which
  // is past.
  for (let fromMs = afterMs; ; fromMs += 60_000) {
    const nextMs = pattern.nextRun(new Date(fromMs))?.getTime();
    if (nextMs === undefined || nextMs > afterMs) return nextMs;
  }
}

export function isSameTiming(a: Timing, b: Timing): boolean {
  return a.everyMs === b.everyMs && a.cron === b.cron && (a.timeZone ?? "UTC") === (b.timeZone ?? "UTC");
}

/**
 * The stored next time of a schedule, unless a worker whose clock was ahead has stored it. Then it is the first time
 * after that write.
 */
export function plausibleNextTime(
  schedule: Timing & { readonly nextMs: number },
  mtimeMs: number,
  nowMs: number,
): number {
  const latestMs = latestPlausibleMs(mtimeMs, nowMs);
  if (schedule.nextMs <= latestMs) return schedule.nextMs;
  const limitMs = nextTime(schedule, latestMs, latestMs) ?? Number.POSITIVE_INFINITY;
  return schedule.nextMs <= limitMs ? schedule.nextMs : (nextTime(schedule, mtimeMs, mtimeMs) ?? schedule.nextMs);
}
