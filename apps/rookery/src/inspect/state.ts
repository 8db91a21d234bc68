/** `rookery state`: prints stored znodes, as lines for people or as JSON, or the subtrees with the most data. */

import type { Contents } from "@rookery/backup";
import { describeZnode } from "@rookery/backup/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Keys } from "../backup/location.ts";
import { isWithin } from "./log.ts";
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
  say(line: string): void;
}

export async function state(request: StateRequest): Promise<void> {
  await withContents(
    request.source,
    (contents) =>
      request.largest === undefined ? print(contents, request) : printLargest(contents, request, request.largest),
    request.keys,
  );
}

async function print({ sessions, znodes }: Contents, { path, json, say }: StateRequest): Promise<void> {
  let count = 0;
  let bytes = 0;
  for await (const stored of znodes()) {
    if (!isWithin(stored.path, path)) continue;
    count++;
    bytes += stored.data?.length ?? 0;
    const znode = describeZnode(stored);
    if (json) say(JSON.stringify(znode));
    else {
      const { version, mzxid, numChildren, ephemeralOwner } = znode.stat;
      const type = znode.type === "persistent" ? "" : ` ${znode.type}`;
      const owner = ephemeralOwner === "0x0" ? "" : ` of session ${ephemeralOwner}`;
      say(
        `${stored.path}  ${stored.data?.length ?? 0} bytes, version ${version}, mzxid ${mzxid}, ${numChildren} children${type}${owner}`,
      );
    }
  }
  for (const [id, timeoutMs] of path === "/" ? sessions : []) {
    const session = `0x${BigInt.asUintN(64, id).toString(16)}`;
    say(json ? JSON.stringify({ session, timeoutMs }) : `session ${session}  timeout ${timeoutMs} ms`);
  }
  if (!json) say(`${count} znodes with ${sizeText(bytes)} of data, ${sessions.size} sessions`);
}

async function printLargest(
  { znodes }: Contents,
  { path, json, depth, say }: StateRequest,
  largest: number,
): Promise<void> {
  const weights = new Map<string, { znodes: number; bytes: number }>();
  const top = path === "/" ? "" : path;
  for await (const { path: at, data } of znodes()) {
    if (!isWithin(at, path)) continue;
    const names = at
      .slice(top.length)
      .split("/")
      .slice(1, depth + 1);
    let above = top;
    for (const [level, name] of ["", ...names].entries()) {
      if (level > 0) above += `/${name}`;
      if (at === "/" && level > 0) break;
      const weight = weights.get(above) ?? { znodes: 0, bytes: 0 };
      weight.znodes++;
      weight.bytes += data?.length ?? 0;
      weights.set(above, weight);
    }
  }
  const heaviest = [...weights].sort(([, a], [, b]) => b.bytes - a.bytes || b.znodes - a.znodes).slice(0, largest);
  for (const [at, { znodes, bytes }] of heaviest) {
    const name = at === "" ? "/" : at;
    say(
      json
        ? JSON.stringify({ path: name, znodes, bytes })
        : `${sizeText(bytes).padStart(12)}  ${`${znodes}`.padStart(9)} znodes  ${name}`,
    );
  }
}
