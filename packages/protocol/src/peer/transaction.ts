/**
 * A transaction: a change that has been decided. It is stored in the log in this form, and travels between members in
 * it. The schema with its comments is `transaction.proto`. Here are the types, an encoder and a decoder. What a
 * transaction does is decided where it is applied.
 */
import { ProtocolError } from "../client/protocol-error.ts";
import { rookery } from "./gen/transaction.js";
import { writeTransaction } from "./transaction-writer.ts";

/** A transaction to encode. At most one change is set. 64-bit integers are `Long`, never bigint: see `longOf`. */
export type Transaction = rookery.Transaction.$Shape;
/** A decoded transaction. `change` names the change that is set. Fields that were absent have their defaults. */
export type DecodedTransaction = rookery.Transaction & rookery.Transaction.$Shape;
export type Create = rookery.Create.$Shape;
export type Operation = rookery.Operation.$Shape;

/** The 64-bit integer of the generated code: two int32 halves. */
export type Long = NonNullable<Transaction["session"]>;

/** The kind of znode that a create makes. */
export const NodeKind = {
  PERSISTENT: 0,
  EPHEMERAL: 1,
  CONTAINER: 2,
  TTL: 3,
} as const;
export type NodeKind = (typeof NodeKind)[keyof typeof NodeKind];

/**
 * The bytes of the transaction. They belong to the caller, but may share a slab of 64 KiB with
 * others. So copy a small transaction that must live long.
 */
export function encodeTransaction(transaction: Transaction): Uint8Array {
  return writeTransaction(transaction);
}

/**
 * Decodes a transaction. The byte fields of the result are **views** of `bytes`: copy them if that memory is going to
 * be reused.
 *
 * @throws {@link ProtocolError} `BAD_MESSAGE` if the bytes are no transaction. Unknown fields are skipped.
 */
export function decodeTransaction(bytes: Uint8Array): DecodedTransaction {
  try {
    return rookery.Transaction.decode(bytes);
  } catch (cause) {
    throw new ProtocolError("BAD_MESSAGE", "not a transaction", undefined, { cause });
  }
}

/** A plain object for people and for JSON. Longs are strings, bytes are base64, and kinds are names. */
export function describeTransaction(transaction: DecodedTransaction): Record<string, unknown> {
  return rookery.Transaction.toObject(transaction, { longs: String, bytes: String, enums: String });
}
