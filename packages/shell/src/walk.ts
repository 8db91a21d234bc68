/**
 * Walks through a subtree in the order of its paths: each znode comes before those below it, and siblings come by name.
 * Many requests are in flight at a time. Memory holds only the lists of children on the way down and a window ahead, so
 * a million znodes can pass through.
 */
import { type Client, isCoordinationError, retry, type SessionId, type Stat, type Zxid } from "@rookery/client";
import { allChildren } from "./all-children.ts";

export interface Walked {
  readonly children: readonly string[];
  readonly stat: Stat;
  /** Set if the ACL does not let this session see the znode's children. The list is empty then. */
  readonly isRefused?: true;
}

export interface Visit<T extends Walked> {
  readonly path: string;
  readonly value: T;
}

export interface WalkOptions<T extends Walked> {
  /** Reads a znode. Undefined if it has gone in the meantime. */
  readonly read: (path: string) => Promise<T | undefined>;
  /** How much memory a value takes besides its children, in bytes. */
  readonly bytesOf?: (value: T) => number;
  /** Whether to leave out a znode and all below it. */
  readonly skip?: (path: string) => boolean;
}

/** How many znodes are read ahead. */
const AHEAD_MAX = 256;
const IN_FLIGHT_MAX = 64;
const AHEAD_BYTES_MAX = 32 * 1024 * 1024;

/** A znode that is to be visited. */
interface Frame<T> {
  readonly path: string;
  next: Frame<T> | Rest<T> | undefined;
  state: "new" | "asked" | "answered" | "failed";
  value: T | undefined;
  error: unknown;
  wake: (() => void) | undefined;
}

/** The siblings that have no {@link Frame} yet. */
interface Rest<T> {
  readonly parent: string;
  readonly names: readonly string[];
  from: number;
  next: Frame<T> | Rest<T> | undefined;
}

export async function* walk<T extends Walked>(
  root: string,
  { read, bytesOf = () => 0, skip = () => false }: WalkOptions<T>,
): AsyncGenerator<Visit<T>, void, undefined> {
  let inFlight = 0;
  let aheadBytes = 0;
  let head: Frame<T> | Rest<T> | undefined = newFrame(root, undefined);

  const ask = (at: Frame<T>) => {
    at.state = "asked";
    inFlight++;
    read(at.path).then(
      (value) => {
        inFlight--;
        at.value = value;
        at.state = "answered";
        if (value !== undefined) {
          aheadBytes += bytesOf(value);
          if (value.children.length > 0) {
            const names = [...value.children].sort();
            at.next = { parent: at.path, names, from: 0, next: at.next };
          }
        }
        at.wake?.();
      },
      (error: unknown) => {
        inFlight--;
        at.error = error;
        at.state = "failed";
        at.wake?.();
      },
    );
  };

  /** Starts the reads of the next znodes, the nearest first. */
  const readAhead = () => {
    let before: Frame<T> | undefined;
    let at = head;
    for (let count = 0; at !== undefined && count < AHEAD_MAX;) {
      if ("names" in at) {
        at = expanded(at, skip);
        if (before === undefined) head = at;
        else before.next = at;
        continue;
      }
      if (at.state === "new") {
        if (at !== head && (inFlight >= IN_FLIGHT_MAX || aheadBytes >= AHEAD_BYTES_MAX)) return;
        ask(at);
      }
      before = at;
      at = at.next;
      count++;
    }
  };

  for (readAhead(); head !== undefined; readAhead()) {
    const at = head as Frame<T>;
    if (at.state === "asked")
      await new Promise<void>((resolve) => {
        at.wake = resolve;
      });
    if ((at.state as Frame<T>["state"]) === "failed") throw at.error;
    head = at.next;
    if (at.value === undefined) continue;
    aheadBytes -= bytesOf(at.value);
    yield { path: at.path, value: at.value };
  }
}

function newFrame<T>(path: string, next: Frame<T> | Rest<T> | undefined): Frame<T> {
  return { path, next, state: "new", value: undefined, error: undefined, wake: undefined };
}

/** Puts a {@link Frame} for the next sibling, if there is one, in front of the rest. */
function expanded<T>(rest: Rest<T>, skip: (path: string) => boolean): Frame<T> | Rest<T> | undefined {
  const { parent, names } = rest;
  while (rest.from < names.length) {
    const path = childPath(parent, names[rest.from++] as string);
    if (!skip(path)) return newFrame(path, rest.from < names.length ? rest : rest.next);
  }
  return rest.next;
}

export function childPath(parent: string, name: string): string {
  return parent === "/" ? `/${name}` : `${parent}/${name}`;
}

export function parentPath(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** Does a {@link walk} that reads only Stats and the names of children. */
export function walkStats(
  zk: Client,
  root: string,
  signal: AbortSignal,
): AsyncGenerator<Visit<Walked>, void, undefined> {
  return walk(root, { read: (path) => childrenOf(zk, path, path === root, signal) });
}

/** Reads the children of a znode. If an ACL hides them, the walk goes on. Some servers return the Stat anyway. */
export function childrenOf(
  zk: Client,
  path: string,
  isRoot: boolean,
  signal: AbortSignal,
): Promise<Walked | undefined> {
  return unlessGone(isRoot, async () => {
    try {
      return await again(signal, () => allChildren(zk, path, { signal }));
    } catch (error) {
      if (!isCoordinationError(error, "NO_AUTH")) throw error;
      const stat = await again(signal, () => zk.exists(path, { signal })).catch((refusal: unknown) => {
        if (isCoordinationError(refusal, "NO_AUTH")) return HIDDEN;
        throw refusal;
      });
      return stat === undefined ? undefined : { children: [], stat, isRefused: true };
    }
  });
}

const HIDDEN: Stat = {
  czxid: 0n as Zxid,
  mzxid: 0n as Zxid,
  pzxid: 0n as Zxid,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n as SessionId,
  dataLength: 0,
  numChildren: 0,
};

/** Repeats a read if the connection broke or the session expired. */
export function again<T>(signal: AbortSignal, read: () => Promise<T>): Promise<T> {
  return retry(read, { retries: 20, signal });
}

/** Leaves out a znode that is deleted during a walk, unless it is the one that was asked for. */
export async function unlessGone<T>(isRoot: boolean, read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (!isRoot && isCoordinationError(error, "NO_NODE")) return undefined;
    throw error;
  }
}

/** Compares two paths in the order of {@link walk}: below 0, 0 or above 0. */
export function comparePaths(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at++) {
    const left = a.charCodeAt(at);
    const right = b.charCodeAt(at);
    if (left === right) continue;
    if (left === SLASH) return -1;
    return right === SLASH ? 1 : left - right;
  }
  return a.length - b.length;
}

const SLASH = 0x2f;

export function isBelow(path: string, above: string): boolean {
  return above === "/" ? path !== "/" : path.startsWith(above) && path[above.length] === "/";
}
