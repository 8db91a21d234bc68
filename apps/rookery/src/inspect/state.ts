/** `rookery state`: prints stored znodes, as lines for people or as JSON, or the subtrees with the most data. */

import type { Writable } from "node:stream";
import type { Contents } from "@rookery/backup";
import { describeZnode } from "@rookery/backup/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Keys } from "../backup/location.ts";
import { isOutputApart, Progress } from "../stored-data/progress.ts";
import { largestIn } from "./largest.ts";
import { isWithin } from "./log.ts";
import { printLines } from "./print.ts";
import { withContents } from "./stored.ts";

export interface StateRequest {
  readonly source: string;
  /** Only this znode and those below it. */
  readonly path: string;
  readonly json: boolean;
  /** If given, prints only this many of the heaviest subtrees. */
  readonly largest: number | undefined;
  /** How many levels below `path` are distinguished by {@link largest}. */
  readonly depth: number;
  readonly keys?: Keys;
}

export async function state(request: StateRequest, output?: Writable): Promise<void> {
  const { source, largest, keys } = request;
  const progress = new Progress("reading");
  const isShown = largest !== undefined || isOutputApart();
  const use = (contents: Contents) => {
    progress.end();
    return printLines(
      largest === undefined ? linesOf(contents, request) : largestOf(contents, request, progress),
      output,
    );
  };
  await withContents(source, use, { keys, begin: progress.begin, showsZnodes: isShown }).finally(() => progress.end());
}

async function* linesOf({ sessions, znodes }: Contents, { path, json }: StateRequest): AsyncGenerator<string, void> {
  let count = 0;
  let bytes = 0;
  for await (const stored of znodes()) {
    if (!isWithin(stored.path, path)) continue;
    count++;
    bytes += stored.data?.length ?? 0;
    const znode = describeZnode(stored);
    if (json) yield JSON.stringify(znode);
    else {
      const { version, mzxid, numChildren, ephemeralOwner } = znode.stat;
      const type = znode.type === "persistent" ? "" : ` ${znode.type}`;
      const owner = ephemeralOwner === "0x0" ? "" : ` of session ${ephemeralOwner}`;
      yield `${stored.path}  ${stored.data?.length ?? 0} bytes, version ${version}, mzxid ${mzxid}, ${numChildren} children${type}${owner}`;
    }
  }
  for (const [id, timeoutMs] of path === "/" ? sessions : []) {
    const session = `0x${BigInt.asUintN(64, id).toString(16)}`;
    yield json ? JSON.stringify({ session, timeoutMs }) : `session ${session}  timeout ${timeoutMs} ms`;
  }
  if (!json) yield `${count} znodes with ${sizeText(bytes)} of data, ${sessions.size} sessions`;
}

async function* largestOf(
  contents: Contents,
  { path: top, json, depth, largest = 0 }: StateRequest,
  progress: Progress,
): AsyncGenerator<string, void> {
  const weights = await largestIn(contents, top, depth, largest);
  progress.end();
  for (const { path, znodes, bytes } of weights) {
    yield json
      ? JSON.stringify({ path, znodes, bytes })
      : `${sizeText(bytes).padStart(12)}  ${`${znodes}`.padStart(9)} znodes  ${path}`;
  }
}
