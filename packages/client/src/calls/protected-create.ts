/**
 * A create that is safe to repeat. The name carries a random id. After a broken connection, the client looks for a
 * znode with that id before it creates another. The layout is Curator's: `_c_<uuid>-<name>`.
 */
import { randomUUID } from "node:crypto";
import { joinPath } from "@rookery/protocol/client";
import { afterEarlierWrite, CoordinationError, type CoordinationErrorCode, isCoordinationError } from "../errors.ts";
import type { CallOptions, CreateResult, Stat } from "../types.ts";
import type { ListOptions } from "./child-pages.ts";
import { retry } from "./retry.ts";

/** The client methods that {@link createOnce} uses. */
export interface Creator {
  sessionId(): bigint;
  isClosed(): boolean;
  create(path: string): Promise<CreateResult>;
  delete(path: string): Promise<void>;
  exists(path: string, options?: CallOptions): Promise<Stat | undefined>;
  listChildren(path: string, options: ListOptions): AsyncIterable<string>;
  sync(path: string, options?: CallOptions): Promise<void>;
}

/** The longest pause before another try, in milliseconds. */
const PAUSE_MS_MAX = 1000;
/** Errors after which the removal of a leftover znode is retried. */
export const RETRYABLE: readonly CoordinationErrorCode[] = [
  "CONNECTION_LOSS",
  "SESSION_EXPIRED",
  "SESSION_MOVED",
  "THROTTLED",
  "TIMEOUT",
  "OVERLOADED",
];

/**
 * Creates the znode exactly once, however often the connection breaks.
 *
 * @param limits - The limits of the whole call.
 * @param onGivenUp - Gets the removal of a znode that may have been created although the call has failed.
 */
export async function createOnce(
  client: Creator,
  path: string,
  limits: CallOptions,
  onGivenUp: (remove: () => Promise<void>) => void,
): Promise<CreateResult> {
  // A sequential name may be empty, and the path end in "/".
  const slash = path.lastIndexOf("/");
  const parent = path.slice(0, slash) || "/";
  const id = `_c_${randomUUID()}-`;
  const named = joinPath(parent, `${id}${path.slice(slash + 1)}`);
  let isUncertain = false;
  let session = 0n;
  const act = async () => {
    if (isUncertain) {
      const found = await find(client, parent, id, limits);
      // The servers may still have the session that this client has given up. A znode that it created is about to be
      // deleted, and its create request may still arrive.
      if (client.sessionId() !== session)
        throw new CoordinationError("SESSION_EXPIRED", "the session that sent it has expired");
      if (found !== undefined) return found;
      isUncertain = false;
    }
    try {
      return await client.create(named);
    } catch (error) {
      isUncertain = isCoordinationError(error) && error.outcome === "unknown";
      session = client.sessionId();
      throw error;
    }
  };
  try {
    return await retryForever(act, ["CONNECTION_LOSS"], limits.signal);
  } catch (error) {
    if (isUncertain) onGivenUp(() => remove(client, parent, id));
    const { signal } = limits;
    if (signal?.aborted !== true || error !== signal.reason)
      throw isUncertain ? afterEarlierWrite(error, "create", path) : error;
    // The signal was aborted during a pause.
    const outcome = isUncertain ? "unknown" : "not-applied";
    throw new CoordinationError("ABORTED", `create ${path} was aborted`, {
      path,
      operation: "create",
      outcome,
      cause: error,
    });
  }
}

async function find(
  client: Creator,
  parent: string,
  id: string,
  limits?: CallOptions,
): Promise<CreateResult | undefined> {
  // The server that answers now may be behind the one that was asked first.
  await client.sync(parent, limits);
  try {
    for await (const name of client.listChildren(parent, { ...limits, expectedCodes: ["NO_NODE"] })) {
      if (!name.startsWith(id)) continue;
      const path = joinPath(parent, name);
      const stat = await client.exists(path, limits);
      return stat === undefined ? undefined : { path, stat };
    }
    return undefined;
  } catch (error) {
    if (isCoordinationError(error, "NO_NODE")) return undefined;
    throw error;
  }
}

/**
 * Resolves when the znode is known not to exist, or when the client has ended, so that the znode is deleted with the
 * session.
 */
async function remove(client: Creator, parent: string, id: string): Promise<void> {
  const act = async () => {
    // A client that does not renew its session answers `SESSION_EXPIRED` for ever.
    if (client.isClosed()) return;
    const found = await find(client, parent, id);
    if (found === undefined) return;
    try {
      await client.delete(found.path);
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE")) throw error;
    }
  };
  try {
    await retryForever(act, RETRYABLE, undefined);
  } catch (error) {
    if (!isCoordinationError(error, "CLOSED", "AUTH_FAILED")) throw error;
  }
}

function retryForever<T>(
  act: () => Promise<T>,
  codes: readonly CoordinationErrorCode[],
  signal: AbortSignal | undefined,
): Promise<T> {
  const when = (error: unknown) => isCoordinationError(error, ...codes);
  return retry(act, { retries: Number.POSITIVE_INFINITY, pauseMsMax: PAUSE_MS_MAX, when, signal });
}
