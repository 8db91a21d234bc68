/**
 * Transactions: changes that have been decided. Their encoding is in `transaction.proto`. This is the form that
 * deciding and applying share, so that a leader applies what it proposed without decoding it.
 */
import { writeSetData } from "@rookery/protocol/internal";
import type * as Message from "@rookery/protocol/internal/peer";
import { longOfNumber, longOfParts } from "@rookery/protocol/internal/peer";
import { encodeTransaction as encode } from "@rookery/protocol/peer";
import type { Tally } from "../reads/tallies.ts";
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
  /** Kept with a new session, for the server to check its client's password. */
  readonly passwordHash?: Uint8Array | undefined;
}

export interface CloseSessionChange {
  readonly type: "closeSession";
  readonly paths: readonly string[];
}

/** The ensemble's format from now on. An entry with `fromMs`, which old logs have, only announced one. */
export interface FormatChange {
  readonly type: "format";
  readonly format: number;
  readonly fromMs: number | undefined;
  /** No lease is longer from now on, in milliseconds. Undefined leaves the length as it is. */
  readonly leaseMs?: number;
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
  /** Of the subtrees whose quota usage it creates, as of just before it. Without them, each member counts. */
  readonly tallies?: readonly Tally[];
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
    format:
      type === "format"
        ? { number: change.format, fromMs: longOfNumber(change.fromMs ?? 0), leaseMs: change.leaseMs ?? 0 }
        : null,
    multi: type === "multi" ? { operations: change.operations.map(operationMessage) } : null,
    tallies: transaction.tallies?.map(tallyMessage) ?? null,
  } satisfies Record<"session" | "xid" | "timeMs" | "tallies" | typeof type, unknown>;
  // The type checker cannot see that only one of the changes is there.
  return encode(message as Message.Transaction);
}

function messageOf(change: CreateChange): Message.Create {
  const { path, data, acl, kind, ttlMs, parentCversion, withStat } = change;
  return { path, data, acl, kind, ttlMs: longOfNumber(ttlMs), parentCversion, withStat };
}

function tallyMessage({ path, count, bytes }: Tally): NonNullable<Message.Transaction["tallies"]>[number] {
  return { path, count: longOfNumber(count), bytes: longOfNumber(bytes) };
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
