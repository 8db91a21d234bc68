/** What the parts of a queue share: its paths, its format and its events. */
import type { EventEmitter } from "node:events";
import { type Acl, type Client, type CoordinationError, isCoordinationError, TransactionError } from "@rookery/client";
import { createIfMissing } from "../support/calls.ts";
import type { Codec } from "../support/codec.ts";
import { type AnyTransaction, onceWriter } from "../support/exactly-once-write.ts";
import type { QueueEvents } from "./consume-options.ts";
import { jobIdPath, type Layout } from "./layout.ts";

export interface QueuePaths {
  readonly path: string;
  readonly locksPath: string;
  /** The parent of the dead letters. */
  readonly failedPath: string;
}

export function queuePaths(
  path: string,
  given: { readonly locksPath?: string | undefined; readonly failedPath?: string | undefined } = {},
): QueuePaths {
  const { locksPath = `${path}-locks`, failedPath = `${path}-failed` } = given;
  return { path, locksPath, failedPath };
}

export interface QueueHost<T = unknown> extends QueuePaths {
  readonly client: Client;
  readonly acl: readonly Acl[] | undefined;
  readonly layout: Layout;
  readonly codec: Codec<T>;
  readonly events: EventEmitter<QueueEvents>;
}

/** Adds operations to a transaction. */
export type Write = (transaction: AnyTransaction) => AnyTransaction;

/** Commits exactly once, see `OnceWriter`. Creates the queue if the transaction needs it. */
export async function commitOnce(
  host: Pick<QueueHost, "client" | "path" | "locksPath" | "acl">,
  write: Write,
  signal: AbortSignal,
  outlastsSignal = false,
): Promise<void> {
  for (;;) {
    try {
      return await onceWriter(host.client, host.locksPath, host.acl).commit(write, signal, outlastsSignal);
    } catch (error) {
      const { code, operation, path = "" } = error instanceof TransactionError ? error : ({} as TransactionError);
      if (code !== "NO_NODE" || operation !== "create" || !path.startsWith(`${host.path}/`)) throw error;
      await ensureQueue(host, signal, path.slice(0, path.lastIndexOf("/")));
    }
  }
}

/**
 * The queue itself is persistent, since its sequence numbers ascend only for as long as it exists.
 *
 * @param below - A child of the queue that is needed, too.
 */
export async function ensureQueue(
  { client, path, acl }: Pick<QueueHost, "client" | "path" | "acl">,
  signal: AbortSignal,
  below = path,
): Promise<void> {
  for (const each of new Set([path, below]))
    await createIfMissing(client, each, undefined, { acl, parents: each === path, signal });
}

/** The znode that reserves the id of this item, if it has an id. */
export function idPathOf({ path, layout }: Pick<QueueHost, "path" | "layout">, name: string): string | undefined {
  const jobId = layout.jobId?.(name);
  return jobId === undefined ? undefined : jobIdPath(path, jobId);
}

/** Whether a transaction failed because a znode is not as it was read. */
export function isConflict(error: unknown): error is TransactionError {
  return error instanceof TransactionError && isCoordinationError(error, "NO_NODE", "NODE_EXISTS", "BAD_VERSION");
}

/**
 * Whether the error comes from this one item's znode, so that other items may still work: an ACL that hides it, its
 * size, or children below it.
 */
export function isItemError({ path }: QueueHost, name: string, error: unknown): error is CoordinationError {
  if (!isCoordinationError(error) || error.path !== `${path}/${name}`) return false;
  // A refused write or delete means a missing permission on the whole queue, not on this item.
  return error.code === "NO_AUTH"
    ? error.operation !== "delete" && error.operation !== "setData"
    : isCoordinationError(error, "REPLY_TOO_LARGE", "NOT_EMPTY");
}
