/**
 * Reads the children of a znode page by page. A server without pagination returns all of them, and they are split into
 * pages here.
 */
import { type Codec, type JuteReader, OpCode, type WatchableRequest } from "@rookery/protocol/client";
import { encodeNamePage, getChildren2Request, type NamePage, pageOrder } from "@rookery/protocol/internal";
import type { CallOptions, ChildrenResult, WatchableOptions } from "../types.ts";
import type { Request } from "./call.ts";
import { readChildren } from "./replies.ts";
import { type Hooks, requestOf } from "./requests.ts";

/**
 * `timeoutMs` holds for each page. The watch is set with the first page, so it fires for any change that later pages
 * may lack.
 */
export interface ListOptions extends WatchableOptions {
  /** Only names that come after this one. It need not exist. */
  readonly after?: string | undefined;
  /** How many names a page has at most. Default 1000. */
  readonly pageSize?: number | undefined;
}

interface Reply extends ChildrenResult {
  /** Undefined if the server does not support pagination. */
  readonly hasMore: boolean | undefined;
}

const PAGE_SIZE = 1000;

export async function* childPages(
  send: <T>(request: Request<T>, options: CallOptions) => Promise<T>,
  path: string,
  absolute: string,
  hooks: Hooks | undefined,
  { after = "", pageSize = PAGE_SIZE, signal, timeoutMs, expectedCodes, ordered }: ListOptions = {},
): AsyncGenerator<ChildrenResult, void, undefined> {
  for (let last = after, watch = hooks; ; watch = undefined) {
    const record = { path: absolute, watch: watch !== undefined };
    const request = requestOf(OpCode.getChildren2, path, record, readReply, watch);
    const codec = withPage({ after: last, limit: pageSize });
    const { children, stat, hasMore } = await send(
      { ...request, codec },
      { signal, timeoutMs, expectedCodes, ordered },
    );
    if (hasMore === undefined) {
      const rest = sortedAfter(children, last);
      for (let at = 0; at === 0 || at < rest.length; at += pageSize)
        yield { children: rest.slice(at, at + pageSize), stat };
      return;
    }
    const next = children.at(-1);
    yield { children, stat };
    if (!hasMore || next === undefined) return;
    last = next;
  }
}

function withPage(page: NamePage): Codec<WatchableRequest> {
  return {
    ...getChildren2Request,
    encode(out, record) {
      getChildren2Request.encode(out, record);
      encodeNamePage(out, page);
    },
  };
}

function readReply(input: JuteReader): Reply {
  return { ...readChildren(input), hasMore: input.remaining > 0 ? input.bool() : undefined };
}

function sortedAfter(names: readonly string[], after: string): string[] {
  const begin = pageOrder(after);
  return names
    .map((name) => ({ name, order: pageOrder(name) }))
    .filter(({ order }) => order > begin)
    .sort((a, b) => (a.order < b.order ? -1 : 1))
    .map(({ name }) => name);
}
