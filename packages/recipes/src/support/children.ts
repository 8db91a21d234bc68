/**
 * Listings of znodes that may have very many children. They come in pages from Rookery, and in one reply from
 * ZooKeeper.
 */
import { type ChildrenResult, type Client, isCoordinationError, type WatchListener } from "@rookery/client";
import { expectedCodes, ifExists, retryTransient } from "./calls.ts";

const PAGE_SIZE = 4000;

/** The names of all children; none if there is no such znode. Children that come or go meanwhile may be missing. */
export async function allChildren(client: Client, path: string, signal: AbortSignal): Promise<readonly string[]> {
  return (await watchedChildren(client, path, undefined, signal)) ?? [];
}

/**
 * Like {@link allChildren}, with a watch from the first page on. Undefined if there is no such znode: then no watch is
 * set.
 */
export async function watchedChildren(
  client: Client,
  path: string,
  watch: WatchListener | undefined,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  return (await watchedListing(client, path, watch, signal))?.children;
}

/** Like {@link watchedChildren}, with the znode's Stat at the time of the first page. */
export function watchedListing(
  client: Client,
  path: string,
  watch: WatchListener | undefined,
  signal: AbortSignal,
): Promise<ChildrenResult | undefined> {
  return retryTransient(client, signal, () => ifExists(pagedListing(client, path, watch, signal)));
}

/** One attempt to read all pages. */
export async function pagedListing(
  client: Client,
  path: string,
  watch: WatchListener | undefined,
  signal: AbortSignal | undefined,
): Promise<ChildrenResult> {
  const pages: ChildrenResult[] = [];
  for await (const page of client.childPages(path, { watch, pageSize: PAGE_SIZE, signal, expectedCodes }))
    pages.push(page);
  const [first, ...rest] = pages as [ChildrenResult, ...ChildrenResult[]];
  // `flatMap` takes as long for a name as decoding it does.
  return { stat: first.stat, children: first.children.concat(...rest.map(({ children }) => children)) };
}

/**
 * The names of the children after `after`, in ascending order. After a broken connection the listing resumes where it
 * was.
 */
export async function* childrenAfter(
  client: Client,
  path: string,
  after: string,
  signal: AbortSignal,
): AsyncGenerator<string, void, undefined> {
  let last = after;
  let names: AsyncGenerator<string, void, undefined> | undefined;
  const next = async () => {
    names ??= client.listChildren(path, { after: last, signal, expectedCodes });
    try {
      return (await names.next()).value;
    } catch (error) {
      names = undefined;
      if (isCoordinationError(error, "NO_NODE")) return undefined;
      throw error;
    }
  };
  for (;;) {
    const name = await retryTransient(client, signal, next);
    if (name === undefined) return;
    last = name;
    yield name;
  }
}
