/**
 * A queue is paused while its own znode holds {@link PAUSED}.
 *
 * **Invariant**: each transaction that locks or takes an item checks the version at which that znode was read. So no
 * item is begun after a pause is committed, however late its watch event comes. An operator who ends a backoff raises
 * the version too, and whoever sees a new version forgets the backoffs that it knows.
 */
import type { Stat } from "@rookery/client";
import { expectedCodes, ifExists, retryTransient } from "../support/calls.ts";
import type { QueueHost } from "./queue-context.ts";

export const PAUSED = "paused";

export interface PauseFlag {
  readonly isPaused: boolean;
  /** The version of the queue's znode. */
  readonly version: number;
}

/** That of a new queue. */
export const NOT_PAUSED: PauseFlag = { isPaused: false, version: 0 };

/**
 * @param stat - That of the queue, if it exists.
 * @param read - Reads the queue's znode. It is not called for data of another length, which may be large.
 */
export async function pauseFlagOf(
  stat: Pick<Stat, "version" | "dataLength"> | undefined,
  read: () => Promise<{ readonly data: Buffer; readonly stat: Pick<Stat, "version"> } | undefined>,
): Promise<PauseFlag> {
  if (stat?.dataLength !== PAUSED.length) return { isPaused: false, version: stat?.version ?? 0 };
  const found = await read();
  return found === undefined ? NOT_PAUSED : { isPaused: found.data.toString() === PAUSED, version: found.stat.version };
}

export function readPauseFlag({ client, path }: QueueHost, stat: Stat | undefined, signal: AbortSignal) {
  return pauseFlagOf(stat, () =>
    retryTransient(client, signal, () => ifExists(client.get(path, { signal, expectedCodes }))),
  );
}
