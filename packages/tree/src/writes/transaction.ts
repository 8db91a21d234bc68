/**
 * Transactions: changes that have been decided. Their encoding is in `transaction.proto`. This is the form that
 * deciding and applying share, so that a leader applies what it proposed without decoding it.
 */
import { readSetData, writeSetData } from "@rookery/protocol/internal";
import type * as Message from "@rookery/protocol/peer";
import {
  decodeTransaction as decode,
  encodeTransaction as encode,
  longOfNumber,
  longOfParts,
  numberOf,
} from "@rookery/protocol/peer";
import type { Kind } from "../znode.ts";

export interface CreateChange {
  readonly type: "create";
  readonly path: string;
  readonly data: Uint8Array | null;
  /** `vector<ACL>` of the client wire; empty means world:anyone with all permissions. */
  readonly acl: Uint8Array;
  readonly kind: Kind;
  readonly ttlMs: number;
  readonly parentCversion: number;
  readonly withStat: boolean;
}

export interface DeleteChange {
  readonly type: "delete";
  readonly path: string;
}

export interface SetDataChange {
  readonly type: "setData";
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly version: number;
}

export interface SetAclChange {
  readonly type: "setAcl";
  readonly path: string;
  readonly acl: Uint8Array;
  readonly aversion: number;
  /** The ACL is the root's, and its author was no operator. */
  readonly unconfirmed?: true;
}

/** In a multi: a version check that succeeded. */
export interface CheckChange {
  readonly type: "check";
}

/** A request that failed. As a transaction it changes nothing. In a failed multi, it has the code of one operation. */
export interface FailureChange {
  readonly type: "failure";
  readonly code: number;
}

export interface CreateSessionChange {
  readonly type: "createSession";
  readonly timeoutMs: number;
}

export interface CloseSessionChange {
  readonly type: "closeSession";
  readonly paths: readonly string[];
}

/** Which format the ensemble may use: now, or from `fromMs` on, when the leader confirms it. */
export interface FormatChange {
  readonly type: "format";
  readonly format: number;
  readonly fromMs: number | undefined;
}

export type Operation = CreateChange | DeleteChange | SetDataChange | SetAclChange | CheckChange | FailureChange;

export interface MultiChange {
  readonly type: "multi";
  readonly operations: readonly Operation[];
}

export type Change =
  | CreateChange
  | DeleteChange
  | SetDataChange
  | SetAclChange
  | FailureChange
  | CreateSessionChange
  | CloseSessionChange
  | FormatChange
  | MultiChange;

export interface Transaction {
  /** The session id in halves, as unsigned 32 bits. Both are 0 for the server itself. */
  readonly sessionHigh: number;
  readonly sessionLow: number;
  readonly xid: number;
  /** The leader's wall clock, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly change: Change;
}

export function sessionIdOf({ sessionHigh, sessionLow }: Pick<Transaction, "sessionHigh" | "sessionLow">): bigint {
  return BigInt.asIntN(64, (BigInt(sessionHigh >>> 0) << 32n) | BigInt(sessionLow >>> 0));
}

export function encodeTransaction(transaction: Transaction): Uint8Array {
  const { sessionHigh, sessionLow, xid, timeMs, change } = transaction;
  const { type } = change;
  if (type === "setData") return writeSetData(transaction, change);
  // Every message has the same shape. With one shape for each kind, the writer would look each field up by its name.
  const message = {
    session: longOfParts(sessionHigh, sessionLow),
    xid,
    timeMs: longOfNumber(timeMs),
    create: type === "create" ? messageOf(change) : null,
    delete: type === "delete" ? change : null,
    setAcl: type === "setAcl" ? change : null,
    failure: type === "failure" ? change.code : type === "format" ? 0 : null,
    createSession: type === "createSession" ? change : null,
    closeSession: type === "closeSession" ? { paths: [...change.paths] } : null,
    format: type === "format" ? { number: change.format, fromMs: longOfNumber(change.fromMs ?? 0) } : null,
    multi: type === "multi" ? { operations: change.operations.map(operationMessage) } : null,
  } satisfies Record<"session" | "xid" | "timeMs" | typeof type, unknown>;
  // The type checker cannot see that only one of the changes is there.
  return encode(message as Message.Transaction);
}

/** Byte fields of the result are views of `payload`. Throws `ProtocolError` for bytes that are no transaction. */
export function decodeTransaction(payload: Uint8Array): Transaction {
  const setData = readSetData(payload);
  if (setData !== undefined) {
    const { sessionHigh, sessionLow, xid, timeMs, path, data, version } = setData;
    return { sessionHigh, sessionLow, xid, timeMs, change: { type: "setData", path, data, version } };
  }
  const message = decode(payload);
  return {
    sessionHigh: message.session.high >>> 0,
    sessionLow: message.session.low >>> 0,
    xid: message.xid,
    timeMs: numberOf(message.timeMs),
    change: changeOf(message),
  };
}

function messageOf(change: CreateChange): Message.Create {
  const { path, data, acl, kind, ttlMs, parentCversion, withStat } = change;
  return { path, data, acl, kind, ttlMs: longOfNumber(ttlMs), parentCversion, withStat };
}

function operationMessage(operation: Operation): Message.Operation {
  switch (operation.type) {
    case "create":
      return { create: messageOf(operation) };
    case "delete":
      return { delete: operation };
    case "setData":
      return { setData: operation };
    case "setAcl":
      return { setAcl: operation };
    case "failure":
      return { failure: operation.code };
    case "check":
      return { check: true };
  }
}

function changeOf(message: Message.DecodedTransaction): Change {
  if (message.createSession != null) return { type: "createSession", timeoutMs: message.createSession.timeoutMs ?? 0 };
  if (message.closeSession != null) return { type: "closeSession", paths: message.closeSession.paths ?? [] };
  if (message.multi != null) return { type: "multi", operations: (message.multi.operations ?? []).map(operationOf) };
  if (message.format != null) {
    const { number, fromMs } = message.format;
    return { type: "format", format: number ?? 0, fromMs: (fromMs && numberOf(fromMs)) || undefined };
  }
  const operation = operationOf(message);
  if (operation.type === "check") throw new Error("a transaction that is a lone check");
  return operation;
}

/** The parts that a transaction and an operation of a multi have in common. */
function operationOf(message: Message.Operation): Operation {
  if (message.create != null) {
    const { path, data, acl, kind, ttlMs, parentCversion, withStat } = message.create;
    return {
      type: "create",
      path: path ?? "",
      data: data ?? null,
      acl: acl ?? NO_BYTES,
      kind: (kind ?? 0) as Kind,
      ttlMs: ttlMs == null ? 0 : numberOf(ttlMs),
      parentCversion: parentCversion ?? 0,
      withStat: withStat ?? false,
    };
  }
  if (message.delete != null) return { type: "delete", path: message.delete.path ?? "" };
  if (message.setData != null) {
    const { path, data, version } = message.setData;
    return { type: "setData", path: path ?? "", data: data ?? null, version: version ?? 0 };
  }
  if (message.setAcl != null) {
    const { path, acl, aversion, unconfirmed } = message.setAcl;
    const change = { type: "setAcl", path: path ?? "", acl: acl ?? NO_BYTES, aversion: aversion ?? 0 } as const;
    return unconfirmed === true ? { ...change, unconfirmed } : change;
  }
  if (message.failure != null) return { type: "failure", code: message.failure };
  if (message.check === true) return { type: "check" };
  throw new Error("a transaction of a kind that this version does not know");
}

const NO_BYTES = new Uint8Array(0);
