/**
 * Writes a Transaction as protobuf, in a fraction of the time that the generated code takes. The schema
 * is `transaction.proto`. The result equals that of the generated code byte for byte, and the tests
 * compare the two.
 *
 * Measured on Node 20.20, generated code against this: setData of 128 bytes 575 and 193
 * ns, create 508 and 212, a multi of four 1079 and 566.
 */
import type { rookery } from "./gen/transaction.js";
import {
  beginTransaction,
  bool,
  bytes,
  bytesHead,
  FIXED64,
  fixed64,
  safe,
  sint32,
  tag,
  take,
  text,
  uint32,
  uint64,
  VARINT,
  written,
} from "./proto-writer.ts";

/**
 * The bytes of the message, in memory that is never written again. They may share a slab of 64 KiB with other
 * transactions.
 */
export function writeTransaction(message: rookery.Transaction.$Shape): Uint8Array {
  beginTransaction();
  transaction(message);
  return take();
}

/** Like {@link writeTransaction}, for the most frequent transaction. It needs no message and no `Long`. */
export function writeSetData(
  { sessionHigh, sessionLow, xid, timeMs }: Record<"sessionHigh" | "sessionLow" | "xid" | "timeMs", number>,
  change: SetData,
): Uint8Array {
  beginTransaction();
  setData(change, 7);
  if (timeMs !== 0) {
    safe(timeMs);
    tag(3, VARINT);
  }
  origin(xid, sessionLow, sessionHigh);
  return take();
}

export interface SetData {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly version: number;
}

// Fields are written from the last to the first, so that they ascend on the wire. A scalar
// without presence is left out if it has its default.

function transaction(message: rookery.Transaction.$Shape): void {
  if (message.tallies != null) {
    for (let i = message.tallies.length - 1; i >= 0; i--) tally(message.tallies[i] as rookery.Tally.$Shape);
  }
  if (message.format != null) {
    const before = written();
    const { number, fromMs, leaseMs } = message.format;
    if (leaseMs != null && leaseMs !== 0) {
      uint32(leaseMs);
      tag(3, VARINT);
    }
    long(fromMs, 2);
    if (number != null && number !== 0) {
      uint32(number);
      tag(1, VARINT);
    }
    bytesHead(before, 12);
  }
  if (message.multi != null) {
    const before = written();
    multi(message.multi);
    bytesHead(before, 11);
  }
  if (message.closeSession != null) {
    const before = written();
    const paths = message.closeSession.paths ?? [];
    for (let i = paths.length - 1; i >= 0; i--) {
      text(paths[i] as string, 1);
    }
    bytesHead(before, 10);
  }
  if (message.createSession != null) {
    const before = written();
    if (message.createSession.passwordHash != null) bytes(message.createSession.passwordHash, 2);
    const timeoutMs = message.createSession.timeoutMs ?? 0;
    if (timeoutMs !== 0) {
      uint32(timeoutMs);
      tag(1, VARINT);
    }
    bytesHead(before, 9);
  }
  change(message, 5);
  if (message.failure != null) {
    sint32(message.failure);
    tag(4, VARINT);
  }
  long(message.timeMs, 3);
  origin(message.xid ?? 0, message.session?.low ?? 0, message.session?.high ?? 0);
}

function tally(message: rookery.Tally.$Shape): void {
  const before = written();
  long(message.bytes, 3);
  long(message.count, 2);
  path(message.path);
  bytesHead(before, 13);
}

function long(value: rookery.Tally.$Shape["count"], field: number): void {
  if (value != null && (value.low | value.high) !== 0) {
    uint64(value.low, value.high);
    tag(field, VARINT);
  }
}

function origin(xid: number, sessionLow: number, sessionHigh: number): void {
  if (xid !== 0) {
    sint32(xid);
    tag(2, VARINT);
  }
  if ((sessionLow | sessionHigh) !== 0) {
    fixed64(sessionLow, sessionHigh);
    tag(1, FIXED64);
  }
}

function multi(message: rookery.Multi.$Shape): void {
  const operations = message.operations ?? [];
  for (let i = operations.length - 1; i >= 0; i--) {
    const operation = operations[i] as rookery.Operation.$Shape;
    const before = written();
    if (operation.check != null) {
      bool(operation.check);
      tag(6, VARINT);
    }
    if (operation.failure != null) {
      sint32(operation.failure);
      tag(5, VARINT);
    }
    change(operation, 1);
    bytesHead(before, 1);
  }
}

/** The four changes of a znode that both a transaction and an operation of a multi can have, in this order. */
interface Change {
  readonly create?: rookery.Create.$Shape | null;
  readonly delete?: rookery.Delete.$Shape | null;
  readonly setData?: rookery.SetData.$Shape | null;
  readonly setAcl?: rookery.SetAcl.$Shape | null;
}

function change(message: Change, firstField: number): void {
  if (message.setAcl != null) {
    const before = written();
    if (message.setAcl.unconfirmed === true) {
      bool(true);
      tag(4, VARINT);
    }
    versioned(message.setAcl.aversion);
    if (message.setAcl.acl != null && message.setAcl.acl.length > 0) {
      bytes(message.setAcl.acl, 2);
    }
    path(message.setAcl.path);
    bytesHead(before, firstField + 3);
  }
  if (message.setData != null) {
    setData(message.setData, firstField + 2);
  }
  if (message.delete != null) {
    const before = written();
    path(message.delete.path);
    bytesHead(before, firstField + 1);
  }
  if (message.create != null) {
    const before = written();
    create(message.create);
    bytesHead(before, firstField);
  }
}

function setData(message: rookery.SetData.$Shape, field: number): void {
  const before = written();
  versioned(message.version);
  if (message.data != null) {
    bytes(message.data, 2);
  }
  path(message.path);
  bytesHead(before, field);
}

function create(message: rookery.Create.$Shape): void {
  if (message.withStat) {
    bool(true);
    tag(7, VARINT);
  }
  const parentCversion = message.parentCversion ?? 0;
  if (parentCversion !== 0) {
    sint32(parentCversion);
    tag(6, VARINT);
  }
  long(message.ttlMs, 5);
  const kind = message.kind ?? 0;
  if (kind !== 0) {
    uint32(kind);
    tag(4, VARINT);
  }
  if (message.acl != null && message.acl.length > 0) {
    bytes(message.acl, 3);
  }
  if (message.data != null) {
    bytes(message.data, 2);
  }
  path(message.path);
}

function path(value: string | null | undefined): void {
  if (value != null && value !== "") {
    text(value, 1);
  }
}

function versioned(version: number | null | undefined): void {
  if (version != null && version !== 0) {
    sint32(version);
    tag(3, VARINT);
  }
}
