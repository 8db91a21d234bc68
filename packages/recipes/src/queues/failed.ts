/**
 * Items that have failed for good. Each is a znode below the queue's `failedPath`, with the item's own data. Its child `reason` says what
 * was the matter, so that people find both with any tool.
 */
import type { Zxid } from "@rookery/client";

/** An item that has failed for good. */
export interface FailedItem<T> {
  /** The path of its znode. Delete it with `client.deleteRecursive`, or put the item back with `restore`. */
  readonly path: string;
  /** Undefined if the codec cannot read the item. */
  readonly item: T | undefined;
  /** The last error, as text. */
  readonly error: string;
  /** How many attempts have failed. */
  readonly attempts: number;
  /** When it failed, in milliseconds since 1970 on the leader's clock. */
  readonly failedMs: number;
}

/** The name of the child that holds the reason. */
export const REASON = "reason";
/** How many characters of an error are kept. */
const ERROR_LENGTH_MAX = 4000;

/** The token makes the name the only one of its kind, also after the queue was deleted and its digits begin again. */
export function failedName(item: string, token: Zxid): string {
  return `${item}-${token.toString(16)}`;
}

/** The name that the item had in its queue; undefined if this is no name of a failed item. */
export function originalName(failed: string): string | undefined {
  return /^(.*[0-9]{10})-[0-9a-f]+$/.exec(failed)?.[1];
}

export function reasonOf(error: unknown, attempts: number): string {
  const text = (error as Partial<Error> | undefined)?.stack ?? String(error);
  return JSON.stringify({ error: text.slice(0, ERROR_LENGTH_MAX), attempts });
}

/** Reads a reason, which somebody may have written by hand. */
export function readReason(data: Buffer | undefined): Pick<FailedItem<unknown>, "error" | "attempts"> {
  const text = data?.toString() ?? "";
  try {
    const { error, attempts } = JSON.parse(text);
    if (typeof error === "string" && typeof attempts === "number") return { error, attempts };
  } catch {
    // It is shown as it is.
  }
  return { error: text, attempts: 0 };
}
