/** Who holds a lock, and who waits for it. */
import {
  type Client,
  CoordinationError,
  formatSessionId,
  isCoordinationError,
  type SessionId,
  type WatchListener,
  type Zxid,
} from "@rookery/client";
import { detached } from "./async-context.ts";
import { expectedCodes, ifExists, retryTransient, upToDate } from "./calls.ts";
import { isEphemeral } from "./ephemeral-owner.ts";
import { childPath, inOrder, isTicketName } from "./ticket-names.ts";
import { TicketTracker } from "./ticket-tracker.ts";
import { HOLDER_LOOKUP_MS, lookUpAfterMs, type Patience } from "./waiter-load-shedding.ts";
import { type CallDescription, limit, WAIT_RULES, type WaitOptions } from "./waiting.ts";

/** A holder or a waiter. */
export interface Contender {
  readonly path: string;
  /** The contender's id, from its znode's data. */
  readonly id: string;
  /** Its fencing token, once it holds the lock. */
  readonly token: Zxid;
  /** The session that it belongs to. */
  readonly session: SessionId;
}

export interface QueuePath {
  readonly client: Client;
  readonly path: string;
}

/** A search ends when so many tickets have gone meanwhile: the queue then moves faster than it can be read. */
const GONE_MAX = 2;
/** The holder of a queue with more tickets than this is looked up only once in `HOLDER_KEPT_MS`. */
const LONG_QUEUE = 64;
const HOLDER_KEPT_MS = 1000;

/** The searches for holders, by session and absolute path. Waiters that time out together share one. */
const searches = new WeakMap<Client["events"], Map<string, Promise<Contender | undefined>>>();

/** All holders and waiters, in order. Those that go meanwhile are left out. */
export async function contenders(client: Client, path: string, signal: AbortSignal): Promise<readonly Contender[]> {
  const names = await upToDate(client, signal, () => namesAt(client, path, signal));
  const found = await Promise.all(
    names.map((name) => retryTransient(client, signal, () => contender(client, path, name, signal))),
  );
  return found.filter((each) => each !== undefined);
}

/**
 * Like {@link limit}, for a call that waits for a turn. A `TIMEOUT` names the first contender at `path`, if that was
 * found out shortly before, and says if the caller's own client is a holder.
 */
export async function limitNamingHolder<T>(
  what: CallDescription,
  queue: QueuePath,
  options: WaitOptions,
  act: (signal: AbortSignal) => Promise<T>,
  patience?: Patience,
): Promise<T> {
  let holder: Contender | undefined;
  let timer: NodeJS.Timeout | undefined;
  const lookUp = async () => {
    holder = await findHolder(queue);
  };
  const wait = (signal: AbortSignal) => {
    const timeoutMs = options?.timeoutMs;
    if (timeoutMs !== undefined) timer = setTimeout(lookUp, lookUpAfterMs(timeoutMs));
    return act(signal);
  };
  try {
    return await limit(what, options, wait, WAIT_RULES, patience);
  } catch (error) {
    if (!isCoordinationError(error, "TIMEOUT")) throw error;
    const { code, message, outcome, path = queue.path, operation, cause } = error;
    throw new CoordinationError(code, `${message}${describeHolder(queue, holder)}`, {
      outcome,
      path,
      operation,
      cause,
    });
  } finally {
    clearTimeout(timer);
  }
}

/** The end of a timeout's message if this session holds the lock, since the caller may then wait for itself. */
export function describeOwnHold({ client, path }: QueuePath): string {
  return TicketTracker.of(client, path)?.isHeld === true ? "; the caller's own client holds it" : "";
}

function describeHolder(queue: QueuePath, holder: Contender | undefined): string {
  const { state, sessionId } = queue.client;
  const own = describeOwnHold(queue);
  if (state !== "connected") return `: the client is ${state}${own}`;
  // A ticket of this session that does not hold the lock may be the caller's own.
  if (holder === undefined || (holder.session === sessionId && own === "")) return own;
  const who = holder.id === "" ? "" : `${JSON.stringify(holder.id)}, `;
  return `: it is held by ${who}session ${formatSessionId(holder.session)}, ${holder.path}${own}`;
}

/** The first contender; undefined if it cannot be found quickly. */
export function findHolder({ client, path }: QueuePath): Promise<Contender | undefined> | undefined {
  if (client.state !== "connected") return undefined;
  const all = searches.get(client.events) ?? new Map<string, Promise<Contender | undefined>>();
  searches.set(client.events, all);
  const key = `${client.chroot}${path}`;
  let isLong = true;
  const search = async (signal: AbortSignal) => {
    const names = await namesAt(client, path, signal);
    isLong = names.length > LONG_QUEUE;
    let gone = 0;
    for (const name of names) {
      const first = await contender(client, path, name, signal);
      if (first !== undefined) return first;
      if (isTicketName(name) && ++gone === GONE_MAX) break;
    }
    return undefined;
  };
  const forget = () => all.delete(key);
  const found =
    all.get(key) ??
    limit("naming the holder", { timeoutMs: HOLDER_LOOKUP_MS }, search)
      // The timeout matters more than the name.
      .catch(() => undefined)
      .finally(() => (isLong ? detached(() => setTimeout(forget, HOLDER_KEPT_MS).unref()) : forget()));
  all.set(key, found);
  return found;
}

async function namesAt(client: Client, path: string, signal: AbortSignal): Promise<readonly string[]> {
  return inOrder((await ifExists(client.getChildren(path, { signal, expectedCodes })))?.children ?? []);
}

/** Undefined if the child has gone, or is no ticket. */
export async function contender(
  client: Client,
  parent: string,
  name: string,
  signal: AbortSignal,
  watch?: WatchListener,
): Promise<Contender | undefined> {
  const path = childPath(parent, name);
  const found = await ifExists(client.get(path, { watch, signal, expectedCodes }));
  if (found === undefined || !(isTicketName(name) || isEphemeral(found.stat))) return undefined;
  const { data, stat } = found;
  return { path, id: data.toString(), token: stat.czxid, session: stat.ephemeralOwner };
}
