/**
 * Where the load comes from: the busiest sessions, the most watched paths, the largest znodes and the heaviest parts of
 * the tree.
 */
import type { AdminApi } from "@rookery/server";
import { addressText } from "../commands/addresses.ts";
import { inSlices, stepsInSlices } from "../time-slices.ts";
import type { TopAnswer } from "./api.ts";

const ROWS_MAX = 20;
/** How long results that need a full scan are cached, in milliseconds. */
const WATCHED_CACHE_MS = 10_000;
const SUBTREES_CACHE_MS = 5 * 60_000;

interface Received {
  readonly atMs: number;
  readonly counts: ReadonlyMap<bigint, number>;
}

export class Top {
  private readonly nowMs: () => number;
  private before: Received | undefined;
  private sessions: TopAnswer["sessions"] = [];
  private sessionsMs = Number.NEGATIVE_INFINITY;
  private watched: TopAnswer["watched"] = [];
  private watchedMs = Number.NEGATIVE_INFINITY;
  private heaviest: TopAnswer["heaviest"];
  private largest: TopAnswer["largest"];
  private heaviestAt: number | undefined;
  private isMeasuringSubtrees = false;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  async answer(api: AdminApi): Promise<TopAnswer> {
    const now = this.nowMs();
    if (now - this.sessionsMs > 1000) {
      this.sessionsMs = now;
      await this.countSessions(api, now);
    }
    if (now - this.watchedMs > WATCHED_CACHE_MS) {
      this.watchedMs = now;
      await this.countWatches(api);
    }
    if (!this.isMeasuringSubtrees && now - (this.heaviestAt ?? Number.NEGATIVE_INFINITY) > SUBTREES_CACHE_MS)
      this.measureSubtrees(api);
    const { sessions, watched, heaviest, largest, heaviestAt } = this;
    const paths = api.hotPaths().slice(0, ROWS_MAX);
    const slow = api
      .slowRequests()
      .slice(0, ROWS_MAX)
      .map(({ atMs: at, session, ...request }) => ({ at, ...request, session: session.toString(16) }));
    return { now, paths, slow, sessions, watched, heaviest, largest, heaviestAt };
  }

  private async countSessions(api: AdminApi, now: number): Promise<void> {
    const { before } = this;
    const counts = new Map<bigint, number>();
    const rates: { id: string; address: string; perSecond: number }[] = [];
    await inSlices(api.connections(), ({ session, address, port: from, received, openedMs }) => {
      if (session === undefined) return;
      counts.set(session.id, received);
      const known = before?.counts.get(session.id);
      // A session whose client has connected again counts from zero.
      const earlier = known !== undefined && known <= received ? known : undefined;
      const sinceMs = earlier === undefined || before === undefined ? openedMs : before.atMs;
      const perSecond = (received - (earlier ?? 0)) / Math.max(1, (now - sinceMs) / 1000);
      rates.push({ id: session.id.toString(16), address: addressText(address, from), perSecond });
      if (rates.length >= 10 * ROWS_MAX) keepTop(rates);
    });
    this.before = { atMs: now, counts };
    keepTop(rates);
    this.sessions = rates;
  }

  private async countWatches(api: AdminApi): Promise<void> {
    const paths: { path: string; count: number }[] = [];
    await inSlices(api.watchedPaths(), ([path, sessions]) => {
      let count = 0;
      for (const _ of sessions) count++;
      paths.push({ path, count });
      if (paths.length >= 10 * ROWS_MAX) keepTopWatched(paths);
    });
    keepTopWatched(paths);
    this.watched = paths;
  }

  private measureSubtrees(api: AdminApi): void {
    this.isMeasuringSubtrees = true;
    Promise.resolve(api.console.commit?.())
      .then(() => stepsInSlices(api.console.heaviest(ROWS_MAX)))
      .then((found) => {
        this.heaviest = found.map(({ path, znodes, bytes }) => ({ path, znodes, bytes }));
        this.heaviestAt = this.nowMs();
        return stepsInSlices(api.console.largest(ROWS_MAX));
      })
      .then((found) => {
        this.largest = found.map(({ path, bytes }) => ({ path, bytes }));
      })
      // The server has stopped, or its state has been replaced. The next request counts again.
      .catch(() => {})
      .finally(() => {
        this.isMeasuringSubtrees = false;
      });
  }
}

function keepTop(rates: { perSecond: number }[]): void {
  rates.sort((a, b) => b.perSecond - a.perSecond);
  rates.length = Math.min(rates.length, ROWS_MAX);
}

function keepTopWatched(paths: { count: number }[]): void {
  paths.sort((a, b) => b.count - a.count);
  paths.length = Math.min(paths.length, ROWS_MAX);
}
