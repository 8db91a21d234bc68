/**
 * Decodes a transaction straight into the form that is applied. Every follower does so for each entry, and the
 * generated code would first make a second layer of objects. The schema is `transaction.proto`, and the hexadecimal
 * numbers are its fields' tags. Unknown fields are skipped.
 */
import { ProtocolError } from "@rookery/protocol/client";
import { ProtoReader } from "@rookery/protocol/internal";
import type { Tally } from "../reads/tallies.ts";
import type { Kind } from "../znode.ts";
import type {
  Change,
  CreateChange,
  DeleteChange,
  Operation,
  SetAclChange,
  SetDataChange,
  Transaction,
} from "./transaction.ts";

const input = new ProtoReader();
const NO_BYTES = new Uint8Array(0);
const SLASH = 0x2f;
const CHECK: Operation = { type: "check" };

/** Byte fields of the result are views of `payload`. Throws `ProtocolError` for bytes that are no transaction. */
export function decodeTransaction(payload: Uint8Array): Transaction {
  const bytes = Buffer.isBuffer(payload) ? payload : Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  input.reset(bytes, 0, bytes.length);
  try {
    return transaction();
  } catch (cause) {
    if (!(cause instanceof ProtocolError)) throw cause;
    throw new ProtocolError("BAD_MESSAGE", "not a transaction", undefined, { cause });
  }
}

function transaction(): Transaction {
  let sessionHigh = 0;
  let sessionLow = 0;
  let xid = 0;
  let timeMs = 0;
  let change: Change | undefined;
  let tallies: Tally[] | undefined;
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x09) {
      sessionLow = input.fixed32();
      sessionHigh = input.fixed32();
    } else if (tag === 0x10) xid = input.sint32();
    else if (tag === 0x18) timeMs = input.uint64();
    else if (tag === 0x6a) {
      tallies ??= [];
      tallies.push(tally());
    }
    // A format follows the failure that earlier releases read instead.
    else change = changeAt(tag) ?? change;
  }
  const decoded = { sessionHigh, sessionLow, xid, timeMs, change: known(change) };
  return tallies === undefined ? decoded : { ...decoded, tallies };
}

function tally(): Tally {
  const found = { path: "", count: 0, bytes: 0 };
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) found.path = input.text();
    else if (tag === 0x10) found.count = input.uint64();
    else if (tag === 0x18) found.bytes = input.uint64();
    else input.skip(tag);
  }
  input.leave(outer);
  return found;
}

function changeAt(tag: number): Change | undefined {
  switch (tag) {
    case 0x20:
      return { type: "failure", code: input.sint32() };
    case 0x2a:
      return create();
    case 0x32:
      return deletion();
    case 0x3a:
      return setData();
    case 0x42:
      return setAcl();
    case 0x4a:
      return createSession();
    case 0x52:
      return closeSession();
    case 0x5a:
      return multi();
    case 0x62:
      return format();
    default:
      input.skip(tag);
      return undefined;
  }
}

function multi(): Change {
  const operations: Operation[] = [];
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) operations.push(operation());
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "multi", operations };
}

function operation(): Operation {
  let found: Operation | undefined;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) found = create();
    else if (tag === 0x12) found = deletion();
    else if (tag === 0x1a) found = setData();
    else if (tag === 0x22) found = setAcl();
    else if (tag === 0x28) found = { type: "failure", code: input.sint32() };
    else if (tag === 0x30) found = input.bool() ? CHECK : undefined;
    else input.skip(tag);
  }
  input.leave(outer);
  return known(found);
}

function create(): CreateChange {
  let path = "";
  let data: Uint8Array | null = null;
  let acl: Uint8Array = NO_BYTES;
  let kind = 0;
  let ttlMs = 0;
  let parentCversion = 0;
  let withStat = false;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) path = input.text();
    else if (tag === 0x12) data = input.view();
    else if (tag === 0x1a) acl = input.view();
    else if (tag === 0x20) kind = input.uint32();
    else if (tag === 0x28) ttlMs = input.uint64();
    else if (tag === 0x30) parentCversion = input.sint32();
    else if (tag === 0x38) withStat = input.bool();
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "create", path, data, acl, kind: kind as Kind, ttlMs, parentCversion, withStat };
}

function deletion(): DeleteChange {
  let path = "";
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) path = input.text();
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "delete", path: absolute(path) };
}

function setData(): SetDataChange {
  let path = "";
  let data: Uint8Array | null = null;
  let version = 0;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) path = input.text();
    else if (tag === 0x12) data = input.view();
    else if (tag === 0x18) version = input.sint32();
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "setData", path: absolute(path), data, version };
}

/**
 * Release 1.7 and earlier took any first character of a path for the slash, and logged a delete or a setData of `/a/b`
 * as `xa/b`. Such an entry can come from a log, a backup or an older leader.
 */
function absolute(path: string): string {
  return path === "" || path.charCodeAt(0) === SLASH ? path : `/${path.slice(1)}`;
}

function setAcl(): SetAclChange {
  let path = "";
  let acl: Uint8Array = NO_BYTES;
  let aversion = 0;
  let unconfirmed = false;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) path = input.text();
    else if (tag === 0x12) acl = input.view();
    else if (tag === 0x18) aversion = input.sint32();
    else if (tag === 0x20) unconfirmed = input.bool();
    else input.skip(tag);
  }
  input.leave(outer);
  const change = { type: "setAcl", path, acl, aversion } as const;
  return unconfirmed ? { ...change, unconfirmed } : change;
}

function createSession(): Change {
  let timeoutMs = 0;
  let passwordHash: Uint8Array | undefined;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x08) timeoutMs = input.uint32();
    else if (tag === 0x12) passwordHash = input.view();
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "createSession", timeoutMs, passwordHash };
}

function closeSession(): Change {
  const paths: string[] = [];
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x0a) paths.push(input.text());
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "closeSession", paths };
}

function format(): Change {
  let number = 0;
  let fromMs = 0;
  let leaseMs = 0;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    if (tag === 0x08) number = input.uint32();
    else if (tag === 0x10) fromMs = input.uint64();
    else if (tag === 0x18) leaseMs = input.uint32();
    else input.skip(tag);
  }
  input.leave(outer);
  return { type: "format", format: number, fromMs: fromMs || undefined, ...(leaseMs > 0 && { leaseMs }) };
}

function known<T>(change: T | undefined): T {
  if (change === undefined) throw new Error("a transaction of a kind that this version does not know");
  return change;
}
