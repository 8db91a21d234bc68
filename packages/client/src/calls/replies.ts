/** Reads the results of calls from the bytes of replies. */

import {
  type JuteReader,
  type MultiResult,
  OpCode,
  ProtocolError,
  type SessionId,
  type Stat as WireStat,
  type Zxid,
} from "@rookery/protocol/client";
import { acls } from "@rookery/protocol/internal";
import type { AclResult, ChildrenResult, CreateResult, GetResult, Stat } from "../types.ts";
import { leanCopy } from "./bytes.ts";

export function readStat(input: JuteReader): Stat {
  const czxid = input.long() as Zxid;
  const mzxid = input.long() as Zxid;
  const ctimeMs = readMs(input);
  const mtimeMs = readMs(input);
  const version = input.int();
  const cversion = input.int();
  const aversion = input.int();
  const ephemeralOwner = input.long() as SessionId;
  const dataLength = input.int();
  const numChildren = input.int();
  const pzxid = input.long() as Zxid;
  return {
    czxid,
    mzxid,
    pzxid,
    ctimeMs,
    mtimeMs,
    version,
    cversion,
    aversion,
    ephemeralOwner,
    dataLength,
    numChildren,
  };
}

/** Reads a timestamp, which is a long on the wire. A number holds it exactly for another 280,000 years. */
function readMs(input: JuteReader): number {
  return input.int() * 0x1_0000_0000 + input.uint();
}

export function readCreated(input: JuteReader): CreateResult {
  return { path: input.text(), stat: readStat(input) };
}

export function readData(input: JuteReader): GetResult {
  const view = input.buffer();
  return { data: own(view), isNull: view === null ? true : undefined, stat: readStat(input) };
}

export function readChildren(input: JuteReader): ChildrenResult {
  return { children: readNames(input), stat: readStat(input) };
}

export function readNames(input: JuteReader): readonly string[] {
  const count = input.count();
  if (count < 0) throw new ProtocolError("NULL_VALUE", "a list of names is null");
  const names = new Array<string>(count);
  for (let at = 0; at < count; at++) names[at] = input.text();
  return names;
}

export function readAcl(input: JuteReader): AclResult {
  return { acl: acls.decode(input), stat: readStat(input) };
}

export function readNothing(): undefined {
  return undefined;
}

export function readInt(input: JuteReader): number {
  return input.int();
}

/** Copies the data, unless it fills at least half of the buffer that a view would pin. */
function own(view: Uint8Array | null): Buffer {
  if (view === null) return Buffer.alloc(0);
  if (view.length * 2 >= view.buffer.byteLength) return Buffer.from(view.buffer, view.byteOffset, view.length);
  return leanCopy(view);
}

/** The result of one operation of a transaction that was applied, or of one read in a batch. */
export function resultOf(result: MultiResult): unknown {
  switch (result.type) {
    case OpCode.create:
      return { path: result.response.path, stat: undefined };
    case OpCode.create2:
      return { path: result.response.path, stat: statOf(result.response.stat) };
    case OpCode.setData:
      return statOf(result.response.stat);
    case OpCode.getData: {
      const { data, stat } = result.response;
      return { data: own(data), isNull: data === null ? true : undefined, stat: statOf(stat) };
    }
    case OpCode.getChildren:
      return result.response.children;
    default:
      return undefined;
  }
}

function statOf(stat: WireStat): Stat {
  return {
    czxid: stat.czxid as Zxid,
    mzxid: stat.mzxid as Zxid,
    pzxid: stat.pzxid as Zxid,
    ctimeMs: Number(stat.ctime),
    mtimeMs: Number(stat.mtime),
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: stat.ephemeralOwner as SessionId,
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
  };
}
