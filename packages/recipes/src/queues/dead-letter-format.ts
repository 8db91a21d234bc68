/**
 * The format of dead letters. Each is a znode below the queue's `failedPath`, with the item's own data. Its child
 * `reason` has the error as JSON, so that any tool can show both.
 */
import type { Zxid } from "@rookery/client";
import { describeError } from "../support/describe-error.ts";

/** A dead letter: an item that has failed permanently. */
export interface FailedItem<T> {
  /** The path of its znode. Delete it with `discard`, or put the item back with `restore`. */
  readonly path: string;
  /** Undefined if the codec cannot read the item. */
  readonly item: T | undefined;
  /** The last error as text, with its causes and its stack. */
  readonly error: string;
  /** How many attempts have failed. */
  readonly attempts: number;
  /** How many workers crashed while they ran it. Left out if none did. */
  readonly crashes?: number;
  /** Its id in a {@link JobQueue}, if it had one. */
  readonly jobId?: string;
  /** When it failed, in milliseconds since 1970 on the leader's clock. */
  readonly failedMs: number;
}

/** The name of the child that holds the reason. */
export const REASON = "reason";

/** The token keeps the name unique, even if the queue is deleted and its sequence numbers restart. */
export function failedName(item: string, token: Zxid): string {
  return `${item}-${token.toString(16)}`;
}

/** The name that the item had in its queue; undefined if this is no name of a failed item. */
export function originalName(failed: string): string | undefined {
  return /^(.*[0-9]{10})-[0-9a-f]+$/.exec(failed)?.[1];
}

export function reasonOf(error: unknown, attempts: number, crashes: number): string {
  return JSON.stringify({ error: describeError(error), attempts, ...(crashes > 0 && { crashes }) });
}

/** Reads a reason, which somebody may have written by hand. */
export function readReason(data: Buffer | undefined): Pick<FailedItem<unknown>, "error" | "attempts" | "crashes"> {
  const text = data?.toString() ?? "";
  try {
    const { error, attempts, crashes } = JSON.parse(text);
    if (typeof error === "string" && typeof attempts === "number")
      return { error, attempts, ...(typeof crashes === "number" && { crashes }) };
  } catch {
    // Data that is not JSON is shown as it is.
  }
  return { error: text, attempts: 0 };
}
