/**
 * Translates ZooKeeper's transactions into entries of a Rookery log, and back. Zxids are preserved. **Invariant**: an
 * entry depends only on the transaction's effect, so the logs of all servers give the same entries, whichever release
 * has written them.
 * Source: ZooKeeper 3.9, zookeeper.jute and SerializeUtils.
 */
import { encodeEpochStart } from "@rookery/consensus/internal";
import { JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { chainOf, type LogEntry, type LogPosition, TRANSACTION } from "@rookery/storage";
import { EPOCH_START } from "@rookery/storage/internal";
import { type Change, encodeTransaction, KIND, type Transaction } from "@rookery/tree";
import { decodeTransaction, type Operation, sessionIdOf } from "@rookery/tree/internal";
import { BackupError } from "./backup-error.ts";
import type { ZkTransaction } from "./changes.ts";
import { aclIn, OPEN_ACL } from "./znode.ts";
import { zxidOf, zxidText } from "./zxid.ts";

const ERROR = -1;
const DIGEST_VERSION = 2;
const DIGEST_BYTES = 12;
/** Enough for most bodies. */
const BODY_BYTES = 256;
const NOTHING = { type: "failure", code: 0 } as const;
/** The leader id recorded for epochs that ZooKeeper led. No member has this id. */
const ZOOKEEPER = 0;

export interface Translated {
  readonly transaction: Transaction;
  /** The digest of ZooKeeper's tree after the transaction. Undefined where ZooKeeper writes none. */
  readonly digest: bigint | undefined;
}

/**
 * A change of the members becomes a transaction without effect, since each server writes `/zookeeper/config` itself.
 * @throws `ProtocolError` when the body is not what its type says; {@link BackupError} `UNKNOWN_FORMAT` for a type that
 *   is not known.
 */
export function fromZooKeeper({ session, cxid, timeMs, type, body }: ZkTransaction): Translated {
  const reader = new JuteReader(body);
  const change = readChange(type, reader);
  const sessionHigh = Number(BigInt.asUintN(32, session >> 32n));
  const sessionLow = Number(BigInt.asUintN(32, session));
  const digest = isAtDigest(reader) ? body.readBigUInt64BE(reader.position + 4) : undefined;
  return { transaction: { sessionHigh, sessionLow, xid: cxid, timeMs: Number(timeMs), change }, digest };
}

/** The entry that begins one of ZooKeeper's epochs. ZooKeeper itself keeps the epoch in a file. */
export function epochStartBehind(last: LogPosition, epoch: number, leader: number = ZOOKEEPER): LogEntry {
  return entryAfter(last, epoch, 0, EPOCH_START, encodeEpochStart(leader));
}

/** The entry of a transaction. The caller has put the start of its epoch before it. */
export function transactionBehind(last: LogPosition, transaction: Transaction): LogEntry {
  return entryAfter(last, last.epoch, last.counter + 1, TRANSACTION, encodeTransaction(transaction));
}

/**
 * Undefined for the start of an epoch. Entries that only Rookery knows become transactions without effect, so that
 * zxids stay dense.
 * @throws {@link BackupError} `UNKNOWN_FORMAT` for a multi that sets an ACL, which ZooKeeper cannot read.
 */
export function toZooKeeper(entry: LogEntry): ZkTransaction | undefined {
  if (entry.kind === EPOCH_START) return undefined;
  const transaction: Transaction =
    entry.kind === TRANSACTION
      ? decodeTransaction(entry.payload)
      : { sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: 0, change: NOTHING };
  const { xid, timeMs, change } = transaction;
  if (change.type === "multi" && change.operations.some(({ type }) => type === "setAcl"))
    throw new BackupError("UNKNOWN_FORMAT", `The multi at ${zxidText(entry)} sets an ACL. ZooKeeper cannot read it.`);
  const out = new JuteWriter(BODY_BYTES);
  const type = writeChange(out, change);
  const session = sessionIdOf(transaction);
  return { session, cxid: xid, zxid: zxidOf(entry), timeMs: BigInt(timeMs), type, body: out.take() };
}

function entryAfter(last: LogPosition, epoch: number, counter: number, kind: number, payload: Uint8Array): LogEntry {
  const entry = { index: last.index + 1, epoch, counter, kind, payload };
  return { ...entry, chain: chainOf(last.chain, entry) };
}

function isAtDigest(body: JuteReader): boolean {
  return body.remaining === DIGEST_BYTES && body.source.readInt32BE(body.position) === DIGEST_VERSION;
}

function readChange(type: number, body: JuteReader): Change {
  switch (type) {
    case OpCode.createSession:
      return { type: "createSession", timeoutMs: body.int() };
    case OpCode.closeSession:
      // Only some releases list the ephemerals. Without a list all of them are deleted, which has the same effect.
      if (body.remaining > 0 && !isAtDigest(body)) {
        for (let left = body.count(); left > 0; left--) body.skipBuffer();
      }
      return { type: "closeSession", paths: [] };
    case OpCode.multi: {
      const parts: (readonly [type: number, body: Buffer])[] = [];
      for (let left = body.count(8); left > 0; left--) parts.push([body.int(), Buffer.from(body.buffer() ?? [])]);
      // A server rewrites the parts of a failed multi while another thread logs them. So their codes differ from log to
      // log.
      if (parts.some(([part]) => part === ERROR)) return NOTHING;
      return { type: "multi", operations: parts.map(([part, bytes]) => readOperation(part, new JuteReader(bytes))) };
    }
    default: {
      const operation = readOperation(type, body);
      return operation.type === "check" ? NOTHING : operation;
    }
  }
}

function readOperation(type: number, body: JuteReader): Operation {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL: {
      const path = body.text();
      const data = body.buffer();
      const acl = aclIn(body);
      const isEphemeral = (type === OpCode.create || type === OpCode.create2) && body.bool();
      const parentCversion = body.int();
      const ttlMs = type === OpCode.createTTL ? Number(body.long()) : 0;
      const lasting = type === OpCode.createTTL ? KIND.ttl : KIND.persistent;
      const kind = isEphemeral ? KIND.ephemeral : type === OpCode.createContainer ? KIND.container : lasting;
      return { type: "create", path, data, acl, kind, ttlMs, parentCversion, withStat: false };
    }
    case OpCode.delete:
    case OpCode.deleteContainer:
      return { type: "delete", path: body.text() };
    case OpCode.setData:
    case OpCode.reconfig: {
      const change = { type: "setData", path: body.text(), data: body.buffer(), version: body.int() } as const;
      return type === OpCode.reconfig ? NOTHING : change;
    }
    case OpCode.setACL:
      return { type: "setAcl", path: body.text(), acl: aclIn(body), aversion: body.int() };
    case OpCode.check:
      body.skipBuffer();
      body.int();
      return { type: "check" };
    case ERROR:
      return { type: "failure", code: body.int() };
    default:
      throw new BackupError("UNKNOWN_FORMAT", `ZooKeeper's log has a transaction of type ${type}, which is not known.`);
  }
}

/** Returns the type of the transaction. */
function writeChange(out: JuteWriter, change: Change): number {
  switch (change.type) {
    case "create":
      out.string(change.path);
      out.buffer(change.data);
      out.raw(change.acl.length === 0 ? OPEN_ACL : change.acl);
      if (change.kind === KIND.persistent || change.kind === KIND.ephemeral) out.bool(change.kind === KIND.ephemeral);
      out.int(change.parentCversion);
      if (change.kind === KIND.container) return OpCode.createContainer;
      if (change.kind !== KIND.ttl) return OpCode.create;
      out.long(BigInt(change.ttlMs));
      return OpCode.createTTL;
    case "delete":
      out.string(change.path);
      return OpCode.delete;
    case "setData":
      out.string(change.path);
      out.buffer(change.data);
      out.int(change.version);
      return OpCode.setData;
    case "setAcl":
      out.string(change.path);
      out.raw(change.acl.length === 0 ? OPEN_ACL : change.acl);
      out.int(change.aversion);
      return OpCode.setACL;
    case "createSession":
      out.int(change.timeoutMs);
      return OpCode.createSession;
    case "closeSession":
      // Every release reads this form. A list of paths could exceed ZooKeeper's size limit.
      return OpCode.closeSession;
    case "multi": {
      if (change.operations.some(({ type }) => type === "failure")) return writeChange(out, NOTHING);
      const parts = change.operations.filter((one) => one.type !== "check");
      out.int(parts.length);
      for (const part of parts) {
        const body = new JuteWriter(BODY_BYTES);
        out.int(writeChange(body, part));
        out.buffer(body.take());
      }
      return OpCode.multi;
    }
    case "failure":
      out.int(change.code);
      return ERROR;
    case "format":
      return writeChange(out, NOTHING);
  }
}
