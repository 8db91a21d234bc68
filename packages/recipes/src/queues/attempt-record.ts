/**
 * What consumers remember of an item between its runs: the znode `<locksPath>/<item>.state`, with JSON. It is no part
 * of the item, whose format is Curator's or kazoo's. The failed attempts are counted by the version of the item's own
 * znode.
 *
 * **Invariant**: a run is listed before its handler begins, and only its own consumer takes it off the list. So a
 * listed run of an item that is not locked is a crash, or an interruption that its consumer has yet to report.
 */

import { isCoordinationError, type Stat } from "@rookery/client";
import { expectedCodes, ifExists, retryTransient } from "../support/calls.ts";
import { latestPlausibleMs } from "./clock-skew.ts";
import { RUNS_MAX } from "./consume-options.ts";
import type { QueueHost, QueuePaths } from "./queue-context.ts";

export interface JobState {
  /** The ids of the runs that have begun and not reported their end. */
  readonly runs: readonly string[];
  /** The end of the backoff, in milliseconds since 1970; 0 without one. */
  readonly notBeforeMs: number;
  /** The error of the last attempt that has failed. */
  readonly error?: string | undefined;
}

export interface StoredState extends JobState {
  /** −1 if the znode cannot be read. */
  readonly version: number;
  /** The state belongs to an earlier item with the same name, or cannot be read. It must be replaced. */
  readonly isStale: boolean;
}

export const NO_STATE: JobState = { runs: [], notBeforeMs: 0 };
const SUFFIX = ".state";
/** The error is written again with each run, so it is kept short. */
const ERROR_LENGTH_MAX = 1000;

export function statePath({ locksPath }: QueuePaths, name: string): string {
  return `${locksPath}/${name}${SUFFIX}`;
}

/** The name of the item whose state is this child of `locksPath`. */
export function itemOfState(name: string): string | undefined {
  return name.endsWith(SUFFIX) ? name.slice(0, -SUFFIX.length) : undefined;
}

export function encodeState({ runs, notBeforeMs, error }: JobState): string {
  return JSON.stringify({
    runs: runs.slice(-RUNS_MAX),
    notBeforeMs,
    ...(notBeforeMs > 0 && { writtenMs: Date.now() }),
    error: error?.slice(0, ERROR_LENGTH_MAX),
  });
}

/** @param item - The item's Stat; undefined if it has gone. */
export async function readState(
  host: QueueHost,
  name: string,
  item: Pick<Stat, "czxid"> | undefined,
  signal: AbortSignal | undefined,
): Promise<StoredState | undefined> {
  try {
    const found = await retryTransient(host.client, signal, () =>
      ifExists(host.client.get(statePath(host, name), { signal, expectedCodes })),
    );
    if (found === undefined) return undefined;
    const state = item && stateOf(found, item, Date.now());
    return { ...(state ?? NO_STATE), version: found.stat.version, isStale: state === undefined };
  } catch (error) {
    if (isCoordinationError(error, "NO_AUTH", "REPLY_TOO_LARGE")) return { ...NO_STATE, version: -1, isStale: true };
    throw error;
  }
}

/** Undefined if the data is no state, or belongs to an earlier item. */
export function stateOf(
  { data, stat: { czxid, mtimeMs } }: { readonly data: Buffer; readonly stat: Pick<Stat, "czxid" | "mtimeMs"> },
  item: Pick<Stat, "czxid"> | undefined,
  nowMs: number,
): JobState | undefined {
  // Sequence numbers restart when a queue is deleted, so a state that is older than its item belongs to an earlier one.
  if (item !== undefined && item.czxid >= czxid) return undefined;
  try {
    const { runs, notBeforeMs, writtenMs, error } = JSON.parse(data.toString());
    if (!Array.isArray(runs) || !Number.isFinite(notBeforeMs)) return undefined;
    // A writer whose clock was ahead does not lengthen the backoff.
    const aheadMs = writtenMs > latestPlausibleMs(mtimeMs, nowMs) ? writtenMs - mtimeMs : 0;
    return { runs: runs.map(String), notBeforeMs: notBeforeMs - aheadMs, ...(typeof error === "string" && { error }) };
  } catch {
    return undefined;
  }
}
