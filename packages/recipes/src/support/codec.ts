/** How values are stored in a znode. */

import { CoordinationError, checkArgument, type Rule, rules } from "@rookery/client";
import { syncResult } from "./checks.ts";
import { messageOf } from "./describe-error.ts";
import { exactText, isExactNumber, isWellFormed, parseExact, stringifyExact } from "./json.ts";

/** Writes and reads values in one format. `encode` and `decode` throw an error for what does not fit the format. */
export interface Codec<T> {
  encode(value: T): Uint8Array | string;
  decode(data: Buffer): T;
}

const ENCODED: Rule = { ...rules.bytes, must: "a string or bytes; other values need a codec, such as jsonCodec()" };

/**
 * The bytes of a value. They are a copy, so the program may change its own. @throws CoordinationError `BAD_ARGUMENTS`
 */
export function encodeWith<T>(codec: Pick<Codec<T>, "encode">, value: T): Buffer {
  const encoded = syncResult("The encoded value", codec.encode(syncResult("The value to store", value)));
  checkArgument("The encoded value", encoded, ENCODED);
  if (typeof encoded === "string" && !isWellFormed(encoded))
    throw new CoordinationError("BAD_ARGUMENTS", "UTF-8 cannot hold half of a surrogate pair: use toWellFormed().");
  return Buffer.from(encoded);
}

/** The bytes themselves. */
export const bytesCodec: Codec<Buffer> = {
  encode: (value) => value,
  decode: (data) => data,
};

/** UTF-8. Other bytes are refused. */
export const textCodec: Codec<string> = {
  encode: (value) => value,
  decode(data) {
    try {
      return exactText(data);
    } catch (cause) {
      throw new CoordinationError("DATA_INCONSISTENCY", `not UTF-8: ${excerpt(data)}`, { cause });
    }
  },
};

/**
 * JSON: plain objects, arrays, strings, finite numbers, booleans and null. Any other value, such as a `Set` or a
 * `Date`, is refused, and so is stored data with a number that would be rounded. A property that is undefined is left
 * out. Nothing checks that the data really has the type `T`.
 */
export function jsonCodec<T>(): Codec<T> {
  return {
    encode(value) {
      try {
        return stringifyExact(value);
      } catch (cause) {
        const text = `${messageOf(cause)}: convert it first, or use a codec of your own.`;
        throw new CoordinationError("BAD_ARGUMENTS", text, { cause });
      }
    },
    decode(data) {
      try {
        return parseExact(exactText(data)) as T;
      } catch (cause) {
        const what = cause instanceof TypeError ? cause.message : "not JSON";
        throw new CoordinationError("DATA_INCONSISTENCY", `${what}: ${excerpt(data)}`, { cause });
      }
    },
  };
}

/** 8 bytes, big-endian: Curator's DistributedAtomicLong. */
export const int64Codec: Codec<bigint> = {
  encode(value) {
    if (typeof value !== "bigint" || BigInt.asIntN(64, value) !== value)
      throw new CoordinationError("BAD_ARGUMENTS", `${String(value)} is not a bigint of 64 bits.`);
    const data = Buffer.alloc(8);
    data.writeBigInt64BE(value);
    return data;
  },
  decode(data) {
    if (data.length !== 8) throw new CoordinationError("DATA_INCONSISTENCY", `not 8 bytes: ${excerpt(data)}`);
    return data.readBigInt64BE();
  },
};

/** 4 bytes, big-endian: Curator's SharedCount and DistributedAtomicInteger, kazoo's Counter with `support_curator`. */
export const int32Codec: Codec<number> = {
  encode(value) {
    if (!Number.isInteger(value) || (value | 0) !== value)
      throw new CoordinationError("BAD_ARGUMENTS", `${String(value)} is not an integer of 32 bits.`);
    const data = Buffer.alloc(4);
    data.writeInt32BE(value);
    return data;
  },
  decode(data) {
    if (data.length !== 4) throw new CoordinationError("DATA_INCONSISTENCY", `not 4 bytes: ${excerpt(data)}`);
    return data.readInt32BE();
  },
};

/**
 * A number in decimal digits: kazoo's Counter. Integers beyond ±(2^53 − 1) are refused, since they would not be exact.
 */
export const numberCodec: Codec<number> = {
  encode(value) {
    if (!Number.isFinite(value) || (Number.isInteger(value) && !Number.isSafeInteger(value)))
      throw new CoordinationError("BAD_ARGUMENTS", `${String(value)} is not a number that a double holds exactly.`);
    return String(value);
  },
  decode(data) {
    const text = data.toString("latin1").trim();
    const value = Number(text);
    if (text === "" || !Number.isFinite(value))
      throw new CoordinationError("DATA_INCONSISTENCY", `not a number: ${excerpt(data)}`);
    if (!isExactNumber(text))
      throw new CoordinationError(
        "DATA_INCONSISTENCY",
        `not a decimal number that a double holds exactly: ${excerpt(data)}`,
      );
    return value;
  },
};

function excerpt(data: Buffer): string {
  return data.length > 32
    ? `${JSON.stringify(data.toString("latin1", 0, 32))}…`
    : JSON.stringify(data.toString("latin1"));
}
