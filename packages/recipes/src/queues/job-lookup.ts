/** Lists jobs in pages, and finds one by its id. The library, the shell and the console all do that here. */
import { isCoordinationError, type OptionRules, rules } from "@rookery/client";
import { itemOfState, statePath } from "./attempt-record.ts";
import { originalName, REASON } from "./dead-letter-format.ts";
import {
  type DeadJob,
  type FoundJob,
  HIDDEN,
  infoOf,
  JOB_STATUSES,
  type JobInfo,
  type JobStatus,
  type LiveJob,
  visible,
} from "./job-info.ts";
import { isItem, JOBS, jobIdPath } from "./layout.ts";
import { pauseFlagOf } from "./pause-flag.ts";
import type { QueueStore } from "./queue-store.ts";

export interface JobSelection {
  /** Only the jobs in this state. Default: all but the dead letters. */
  readonly state?: JobStatus | undefined;
  /** How many jobs a page has at most, from 1 to 1000. Default 100. */
  readonly limit?: number | undefined;
  /** The `next` of the page before. */
  readonly after?: string | undefined;
}

export interface JobPage {
  readonly jobs: readonly JobInfo[];
  /** Pass it as `after` for the next page. Undefined on the last one. A page before that may be short, or empty. */
  readonly next: string | undefined;
}

export const SELECTION_RULES: OptionRules<JobSelection> = {
  state: rules.oneOf(...JOB_STATUSES),
  limit: rules.integer(1, 1000),
  after: rules.string,
};

/** A page of one live state looks at this many names at least, since marks and other jobs lie between its own. */
const NAMES_MIN = 200;
/** Any other page looks at this many more than it needs: `ids`, `schedules`, and one that shows whether more follow. */
const NAMES_EXTRA = 3;
/** How many names one request of a search reads. */
const SEARCH_PAGE = 1000;
/** How many jobs are read at a time. */
const BATCH = 100;

/** One page of names, and the znodes of its jobs. So the cost does not depend on the length of the queue. */
export async function listJobs(store: QueueStore, selection: JobSelection): Promise<JobPage> {
  const { state, limit = 100, after = "" } = selection;
  const asked = state === undefined || state === "failed" ? limit + NAMES_EXTRA : Math.max(NAMES_MIN, 2 * limit);
  const { directory, jobOf } = sourceOf(store, state);
  const names = await store.names(directory, after, asked);
  const fitting = names.filter((name) => jobOf(name) !== undefined);
  const jobs: JobInfo[] = [];
  let at = 0;
  while (at < fitting.length && jobs.length < limit) {
    const batch = fitting.slice(at, at + Math.min(BATCH, limit - jobs.length));
    at += batch.length;
    const read = (name: string) => (state === "failed" ? readDead : readLive)(store, jobOf(name) as string);
    const infos = (await Promise.all(batch.map(read))).flatMap((job) => (job ? infoOf(store, job, store.nowMs()) : []));
    jobs.push(...infos.filter((info) => state === undefined || info.state === state));
  }
  return { jobs, next: at < fitting.length ? fitting[at - 1] : names.length === asked ? names.at(-1) : undefined };
}

/** The znode whose children show the jobs in this state, and the job that such a child stands for. */
function sourceOf(store: QueueStore, state: JobStatus | undefined) {
  const item = (name: string | undefined) => (name !== undefined && isItem(JOBS, name) ? name : undefined);
  const nowMs = store.nowMs();
  const isDelayed = (name: string) => (JOBS.due?.(name) ?? 0) > nowMs;
  const from = (directory: string, jobOf: (name: string) => string | undefined) => ({ directory, jobOf });
  if (state === "failed") return from(store.failedPath, (name) => item(originalName(name)) && name);
  if (state === "active") return from(store.locksPath, item);
  if (state === "retrying") return from(store.locksPath, (name) => item(itemOfState(name)));
  if (state === undefined) return from(store.path, item);
  return from(store.path, (name) => (isDelayed(name) === (state === "delayed") ? item(name) : undefined));
}

export async function isQueuePaused(store: QueueStore): Promise<boolean> {
  return (await pauseFlagOf(await store.stat(store.path), () => store.get(store.path))).isPaused;
}

/** A job's `jobId`, name or path, tried in this order. An object names only the job at its path. */
export type JobReference = string | Pick<JobInfo, "path">;

/** As {@link findExactly}, or else the last dead letter with this id. */
export async function findJob(store: QueueStore, id: JobReference): Promise<FoundJob | undefined> {
  const found = await findExactly(store, id);
  if (found !== undefined || typeof id !== "string") return found;
  let last: { readonly name: string; readonly token: bigint } | undefined;
  for await (const name of allNames(store, store.failedPath)) {
    const original = originalName(name);
    if (original === undefined || (JOBS.jobId?.(original) ?? original) !== id) continue;
    const token = BigInt(`0x${name.slice(original.length + 1)}`);
    if (last === undefined || token > last.token) last = { name, token };
  }
  return last && readDead(store, last.name);
}

/** As {@link findJob}, with the job's data. That is undefined if it cannot be read. */
export async function getJob(store: QueueStore, id: string): Promise<{ job: JobInfo; data?: Buffer } | undefined> {
  for (;;) {
    const found = await findJob(store, id);
    if (found === undefined) return undefined;
    const job = infoOf(store, found, store.nowMs());
    const znode = await orHidden(store.get(job.path));
    // A job whose znode has gone may have moved.
    if (znode !== undefined) return znode === HIDDEN ? { job } : { job, data: znode.data };
  }
}

/** The job that has this `jobId`, name or path now. A dead letter has given its `jobId` up. */
export async function findExactly(store: QueueStore, id: JobReference): Promise<FoundJob | undefined> {
  if (typeof id !== "string") return findAt(store, id.path);
  for (let name = await nameOfId(store, id); name !== undefined; name = await nameOfId(store, id)) {
    // A job that is requeued keeps its id, and gets another name.
    const job = await readLive(store, name);
    if (job !== undefined) return job;
  }
  if (id.includes("/")) return findAt(store, id);
  return (await findAt(store, `${store.path}/${id}`)) ?? findAt(store, `${store.failedPath}/${id}`);
}

async function findAt(store: QueueStore, path: string): Promise<FoundJob | undefined> {
  const live = nameInPath(store.path, path);
  if (live !== undefined && isItem(JOBS, live)) return readLive(store, live);
  const dead = nameInPath(store.failedPath, path);
  return dead !== undefined && isItem(JOBS, originalName(dead) ?? "") ? readDead(store, dead) : undefined;
}

function nameInPath(directory: string, path: string): string | undefined {
  const name = path.slice(directory.length + 1);
  return path.startsWith(`${directory}/`) && !name.includes("/") ? name : undefined;
}

async function nameOfId(store: QueueStore, jobId: string): Promise<string | undefined> {
  const reserved = await orHidden(store.get(jobIdPath(store.path, jobId)));
  if (reserved === undefined) return undefined;
  const hasId = (name: string) => JOBS.jobId?.(name) === jobId;
  // The reservations of release 1.8 do not say where their jobs are.
  const prefix = visible(reserved)?.data.toString() ?? "";
  const near = prefix === "" ? undefined : (await store.names(store.path, prefix, 10)).find(hasId);
  if (near !== undefined) return near;
  for await (const name of allNames(store, store.path)) if (hasId(name)) return name;
  return undefined;
}

async function* allNames(store: QueueStore, directory: string): AsyncGenerator<string> {
  for (let after = ""; ;) {
    const names = await store.names(directory, after, SEARCH_PAGE);
    yield* names;
    if (names.length < SEARCH_PAGE) return;
    after = names.at(-1) as string;
  }
}

/** The item is read last, so a job that is completed meanwhile is missing, and never shows as one that waits. */
export async function readLive(store: QueueStore, name: string): Promise<LiveJob | undefined> {
  const [state, lock, item] = await Promise.all([
    orHidden(store.get(statePath(store, name))),
    orHidden(store.get(`${store.locksPath}/${name}`)),
    orHidden(store.stat(`${store.path}/${name}`)),
  ]);
  return item && { kind: "live", name, item, lock, state };
}

export async function readDead(store: QueueStore, name: string): Promise<DeadJob | undefined> {
  const path = `${store.failedPath}/${name}`;
  const [reason, item] = await Promise.all([orHidden(store.get(`${path}/${REASON}`)), orHidden(store.stat(path))]);
  return item && { kind: "dead", name, item, reason };
}

/** One znode that cannot be read must not hide the other jobs. */
function orHidden<T>(reading: Promise<T>): Promise<T | typeof HIDDEN> {
  return reading.catch((error) =>
    isCoordinationError(error, "NO_AUTH", "REPLY_TOO_LARGE") ? HIDDEN : Promise.reject(error),
  );
}
