/**
 * A create that is safe to repeat. The name carries a random id. After a broken connection, the client looks for a
 * znode with that id before it creates another. The layout is Curator's: `_c_<uuid>-<name>`.
 *
 * A create that its caller gives up needs no search while the connection lives: its late reply names the znode.
 */
import { randomUUID } from "node:crypto";
import { baseName, joinPath } from "@rookery/protocol/internal";
import { detached } from "../async-context.ts";
import { afterEarlierWrite, CoordinationError, isCoordinationError } from "../errors.ts";
import type { Session } from "../session/session.ts";
import type { CallOptions, CreateResult, Stat } from "../types.ts";
import { offAbort, onAbort } from "./aborts.ts";
import type { LateReply, Request } from "./call.ts";
import { type Lister, LostCreate } from "./lost-creates.ts";
import { isTransient, pause, retry } from "./retry.ts";

/** The client methods that {@link createOnce} uses. */
export interface Creator extends Lister {
  delete(path: string): Promise<void>;
  exists(path: string, options: CallOptions): Promise<Stat | undefined>;
}

/** Sends one create, and first creates missing parents if the caller has asked for that. */
export type Create = (path: string, onAbandoned: Request<unknown>["onAbandoned"]) => Promise<CreateResult>;

/** Resolves with the name of the znode that an unanswered create has made; undefined if it has made none. */
type Lookup = () => Promise<string | undefined>;

/** The first pause and the longest pause before another try, in milliseconds. */
const PAUSE_MS = 50;
const PAUSE_MS_MAX = 1000;

/**
 * Creates the znode exactly once, however often the connection breaks.
 *
 * @param limits - The limits of the whole call.
 * @param onGivenUp - Gets the removal of a znode that may have been created although the call has failed.
 */
export async function createOnce(
  session: Session,
  client: Creator,
  create: Create,
  path: string,
  limits: CallOptions,
  onGivenUp: (remove: () => Promise<void>) => void,
): Promise<CreateResult> {
  // A sequential name may be empty, and the path end in "/".
  const slash = path.lastIndexOf("/");
  const parent = path.slice(0, slash) || "/";
  const id = `_c_${randomUUID()}-`;
  const named = joinPath(parent, `${id}${path.slice(slash + 1)}`);
  /** Set while a create may have been applied. */
  let lookup: Lookup | undefined;
  let sentIn = 0n;
  const search = (): Lookup => {
    const lost = new LostCreate(session, client, parent, id);
    return () => lost.find();
  };
  const onAbandoned = (late: Promise<LateReply<unknown>>) => {
    const known = late.then((reply): Lookup => {
      // mutation: late-reply-names
      if (reply === "lost") return search();
      return async () => (reply === "refused" ? undefined : baseName((reply.value as CreateResult).path));
    });
    lookup = async () => (await known)();
  };
  const act = async () => {
    if (lookup !== undefined) {
      const name = await within(session, limits, path, lookup());
      const found = name === undefined ? undefined : joinPath(parent, name);
      const stat = found === undefined ? undefined : await client.exists(found, limits);
      // The servers may still have the session that this client has given up. A znode that it created is about to be
      // deleted, and its create request may still arrive.
      if (session.id !== sentIn) throw new CoordinationError("SESSION_EXPIRED", "the session that sent it has expired");
      if (found !== undefined && stat !== undefined) return { path: found, stat };
      lookup = undefined;
    }
    try {
      return await create(named, onAbandoned);
    } catch (error) {
      // An error with another path comes from the creation of a parent.
      if (isCoordinationError(error) && error.outcome === "unknown" && (error.path ?? named) === named)
        lookup ??= search();
      sentIn = session.id;
      throw error;
    }
  };
  try {
    return await retryUntilAnswered(act, limits.signal);
  } catch (error) {
    const left = lookup;
    if (left !== undefined) onGivenUp(() => detached(() => remove(session, client, parent, left)));
    const { signal } = limits;
    if (signal?.aborted !== true || error !== signal.reason)
      throw left === undefined ? error : afterEarlierWrite(error, "create", path);
    throw new CoordinationError("ABORTED", `create ${path} was aborted`, {
      path,
      operation: "create",
      outcome: left === undefined ? "not-applied" : "unknown",
      cause: error,
    });
  }
}

/**
 * Repeats `act` after each broken connection. The first repetition has no random pause, so that the creates of one
 * connection are sent again in their order.
 */
async function retryUntilAnswered<T>(act: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    signal?.throwIfAborted();
    try {
      return await act();
    } catch (error) {
      if (!isCoordinationError(error, "CONNECTION_LOSS")) throw error;
    }
    if (attempt > 0) await pause(Math.random() * Math.min(PAUSE_MS * 2 ** Math.min(attempt, 10), PAUSE_MS_MAX), signal);
  }
}

/** Waits for shared work within one caller's limits. @throws The signal's reason; CoordinationError `TIMEOUT`. */
function within<T>(session: Session, { signal, timeoutMs }: CallOptions, path: string, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail = (error: unknown) => {
      stop();
      reject(error);
    };
    const abort = () => fail(signal?.reason);
    const onTime = () => fail(new CoordinationError("TIMEOUT", "its znode was not found in time", { path }));
    const timer = timeoutMs === undefined ? undefined : session.environment.after(timeoutMs, onTime);
    const stop = () => {
      timer?.stop();
      if (signal !== undefined) offAbort(signal, abort);
    };
    if (signal !== undefined) onAbort(signal, abort);
    work.then((result) => {
      stop();
      resolve(result);
    }, fail);
  });
}

/**
 * Resolves when the znode is known not to exist, or when the client has ended, so that the znode is deleted with the
 * session.
 */
async function remove(session: Session, client: Creator, parent: string, lookup: Lookup): Promise<void> {
  const act = async () => {
    // A client that does not renew its session answers `SESSION_EXPIRED` for ever.
    if (session.state === "closed") return;
    const name = await lookup();
    if (name !== undefined) await client.delete(joinPath(parent, name));
  };
  try {
    await retry(act, { retries: Number.POSITIVE_INFINITY, pauseMsMax: PAUSE_MS_MAX, when: isTransient });
  } catch (error) {
    if (!isCoordinationError(error, "NO_NODE", "CLOSED", "AUTH_FAILED")) throw error;
  }
}
