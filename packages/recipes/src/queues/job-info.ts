/** Describes a job from its znodes. No I/O happens here. */
import { NO_STATE, stateOf } from "./attempt-record.ts";
import { liveState } from "./counts.ts";
import { originalName, readReason } from "./dead-letter-format.ts";
import { JOBS, PRIORITY_DEFAULT } from "./layout.ts";
import type { QueuePaths } from "./queue-context.ts";
import type { StoredStat, StoredZnode } from "./queue-store.ts";
import { runIdOf, workerOf } from "./run-label.ts";

export const JOB_STATUSES = ["active", "retrying", "waiting", "delayed", "failed"] as const;

/** The states that `counts` counts. A `failed` job is a dead letter. */
export type JobStatus = (typeof JOB_STATUSES)[number];

/** Times are in milliseconds since 1970. A field is left out if it does not apply, or if an ACL hides its znode. */
export interface JobInfo {
  /** Its `jobId`, or else the name of its znode. */
  readonly id: string;
  /** The path of its znode. It can stand for the id, and then names no later job with that id. */
  readonly path: string;
  readonly state: JobStatus;
  readonly priority: number;
  /** How many attempts have failed. */
  readonly attempts?: number;
  /** How many runs have not reported their end, besides the active one. */
  readonly crashes?: number;
  /** The error of the last attempt that has failed, with its causes and its stack. */
  readonly lastError?: string;
  /** The process that runs it, as `host:pid`. */
  readonly worker?: string;
  /** When the active run began, on the leader's clock. */
  readonly startedMs?: number;
  /** When it was added, on the leader's clock. */
  readonly addedMs?: number;
  /** When its delay or its backoff ends, if that is in the future. */
  readonly dueMs?: number;
  /** The tick for which a schedule has added it. */
  readonly tickMs?: number;
  /** When it became a dead letter, on the leader's clock. */
  readonly failedMs?: number;
}

/** A znode that exists, and that may not be read or is too large to read. */
export const HIDDEN = "hidden";
type Hideable<T> = T | typeof HIDDEN;

export interface LiveJob {
  readonly kind: "live";
  readonly name: string;
  readonly item: Hideable<StoredStat>;
  readonly lock: Hideable<StoredZnode> | undefined;
  readonly state: Hideable<StoredZnode> | undefined;
}

export interface DeadJob {
  readonly kind: "dead";
  /** The name below `failedPath`. */
  readonly name: string;
  readonly item: Hideable<StoredStat>;
  readonly reason: Hideable<StoredZnode> | undefined;
}

/** A job's znodes, as they were read. */
export type FoundJob = LiveJob | DeadJob;

export function visible<T>(znode: Hideable<T> | undefined): T | undefined {
  return znode === HIDDEN ? undefined : znode;
}

export function pathOf({ path, failedPath }: QueuePaths, { kind, name }: Pick<FoundJob, "kind" | "name">): string {
  return `${kind === "live" ? path : failedPath}/${name}`;
}

/** The record of a job's runs. Undefined if it has none that can be read. */
export function recordOf({ item, state }: LiveJob, nowMs: number) {
  const znode = visible(state);
  return znode && stateOf(znode, visible(item), nowMs);
}

export function infoOf(paths: QueuePaths, job: FoundJob, nowMs: number): JobInfo {
  const name = job.kind === "live" ? job.name : (originalName(job.name) as string);
  const fields = {
    id: JOBS.jobId?.(name) ?? job.name,
    path: pathOf(paths, job),
    ...(job.kind === "live" ? liveFields(job, nowMs) : deadFields(job)),
    priority: JOBS.rank?.(name) ?? PRIORITY_DEFAULT,
    tickMs: JOBS.tick?.(name),
  } satisfies { [Name in keyof JobInfo]: JobInfo[Name] | undefined };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as unknown as JobInfo;
}

function liveFields(job: LiveJob, nowMs: number) {
  const [item, lock] = [visible(job.item), visible(job.lock)];
  const { runs, notBeforeMs, error } = recordOf(job, nowMs) ?? NO_STATE;
  const runId = lock && runIdOf(lock.data);
  const dueMs = Math.max(notBeforeMs, JOBS.due?.(job.name) ?? 0);
  const isLocked = job.lock !== undefined;
  return {
    state: liveState(JOBS, job.name, isLocked, job.state !== undefined, nowMs),
    attempts: item?.version,
    crashes: job.state === HIDDEN || job.lock === HIDDEN ? undefined : runs.filter((id) => id !== runId).length,
    lastError: error,
    worker: runId === undefined ? undefined : workerOf(runId),
    startedMs: lock?.stat.ctimeMs,
    addedMs: item?.ctimeMs,
    dueMs: dueMs > nowMs && !isLocked ? dueMs : undefined,
  };
}

function deadFields(job: DeadJob) {
  const reason = job.reason === HIDDEN ? undefined : readReason(job.reason?.data);
  return {
    state: "failed" as const,
    attempts: reason?.attempts,
    crashes: reason && (reason.crashes ?? 0),
    lastError: reason?.error,
    failedMs: visible(job.item)?.ctimeMs,
  };
}
