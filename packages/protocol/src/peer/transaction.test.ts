import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { transactions } from "../../test/transactions.ts";
import { rookery } from "./gen/transaction.js";
import { decodeTransaction, encodeTransaction, longOf, ProtocolError } from "./index.ts";
import { longOfNumber, longOfParts, numberOf, signedOf, unsignedOf } from "./long.ts";
import { describeTransaction, NodeKind } from "./transaction.ts";
import { writeSetData } from "./transaction-writer.ts";

describe("encodeTransaction", () => {
  it("writes the same bytes as the generated code", () => {
    fc.assert(
      fc.property(transactions, (transaction) => {
        const reference = rookery.Transaction.encode(transaction as rookery.Transaction.$Properties).finish();
        expect(Buffer.compare(encodeTransaction(transaction), reference)).toBe(0);
      }),
      { numRuns: 2000 },
    );
  });

  it("writes the same bytes as writeSetData", () => {
    const half = fc.nat(2 ** 32 - 1);
    const head = fc.record({ sessionHigh: half, sessionLow: half, xid: fc.integer(), timeMs: fc.maxSafeNat() });
    const path = fc.string({ unit: "grapheme", maxLength: 100 });
    const change = fc.record({ path, data: fc.option(fc.uint8Array({ maxLength: 300 })), version: fc.integer() });
    fc.assert(
      fc.property(head, change, (given, setData) => {
        const session = longOfParts(given.sessionHigh, given.sessionLow);
        const timeMs = longOfNumber(given.timeMs);
        expect(writeSetData(given, setData)).toEqual(encodeTransaction({ session, xid: given.xid, timeMs, setData }));
      }),
      { numRuns: 2000 },
    );
  });

  it("writes the smallest and largest integer of each varint length", () => {
    for (let bits = 0; bits < 64; bits++) {
      for (const value of [(1n << BigInt(bits)) - 1n, 1n << BigInt(bits)]) {
        const transaction = {
          timeMs: longOf(value),
          createSession: { timeoutMs: Number(BigInt.asUintN(32, value)) },
        };
        const reference = rookery.Transaction.encode(transaction).finish();
        expect(Buffer.compare(encodeTransaction(transaction), reference)).toBe(0);
      }
    }
  });

  it("writes transactions larger than its buffer, between small ones", () => {
    const encoded = [10, 200_000, 10, 40_000, 40_000, 10, 16_000, 17_000, 65_530, 65_536, 10].map((size) => {
      const transaction = { setData: { path: "/a", data: new Uint8Array(size).fill(size), version: size } };
      return [encodeTransaction(transaction), rookery.Transaction.encode(transaction).finish()] as const;
    });
    for (const [ours, reference] of encoded) {
      expect(Buffer.compare(ours, reference)).toBe(0);
    }
  });

  it("takes little more memory than the bytes of large and small transactions in turn", () => {
    const sizes = Array.from({ length: 50 }, () => [10, 35_000, 10, 70_000]).flat();
    const encoded = sizes.map((size) => encodeTransaction({ setData: { path: "/a", data: new Uint8Array(size) } }));
    const buffers = new Set(encoded.map(({ buffer }) => buffer));
    expect([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(1.1 * 50 * 105_000);
  });
});

describe("decodeTransaction", () => {
  it("returns what was encoded, with the kind of change", () => {
    const bytes = encodeTransaction({
      session: longOf(-2n),
      xid: -4,
      timeMs: longOfNumber(1_780_000_000_000),
      create: { path: "/a", data: null, acl: Buffer.from([1]), kind: NodeKind.TTL, ttlMs: longOf(5n), withStat: true },
    });
    const transaction = decodeTransaction(bytes);
    expect(signedOf(transaction.session)).toBe(-2n);
    expect(transaction.xid).toBe(-4);
    expect(numberOf(transaction.timeMs)).toBe(1_780_000_000_000);
    if (transaction.change !== "create") {
      throw new Error(`decoded as ${transaction.change}`);
    }
    expect(transaction.create.path).toBe("/a");
    expect(transaction.create.data ?? null).toBeNull();
    expect(transaction.create.kind).toBe(NodeKind.TTL);
  });

  it("distinguishes null data from empty data", () => {
    const of = (data: Uint8Array | null) =>
      decodeTransaction(encodeTransaction({ setData: { path: "/a", data } })).setData;
    expect(of(null)?.data ?? null).toBeNull();
    expect(of(new Uint8Array())?.data).toHaveLength(0);
  });

  it("rejects truncated or malformed bytes with a typed error that has a cause", () => {
    const bytes = encodeTransaction({ setData: { path: "/a", data: Buffer.from("data"), version: 1 } });
    for (let length = 1; length < bytes.length; length++) {
      const error = errorOf(() => decodeTransaction(bytes.subarray(0, length)));
      expect(error).toBeInstanceOf(ProtocolError);
      expect(error).toMatchObject({ code: "BAD_MESSAGE", cause: expect.any(Error) });
    }
  });

  it("skips fields it does not know", () => {
    const bytes = Buffer.concat([encodeTransaction({ xid: 5, failure: -101 }), Buffer.from("f80107", "hex")]);
    expect(decodeTransaction(bytes)).toMatchObject({ xid: 5, failure: -101, change: "failure" });
  });

  it("describeTransaction returns a value that JSON can serialise", () => {
    const bytes = encodeTransaction({ session: longOf(1n), create: { path: "/a", kind: NodeKind.CONTAINER } });
    expect(describeTransaction(decodeTransaction(bytes))).toEqual({
      session: "1",
      create: { path: "/a", kind: "CONTAINER" },
    });
  });
});

describe("longs", () => {
  it("convert from bigint and back, signed and unsigned", () => {
    fc.assert(
      fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n }), (value) => {
        const long = longOf(value);
        expect(signedOf(long)).toBe(BigInt.asIntN(64, value));
        expect(unsignedOf(long)).toBe(BigInt.asUintN(64, value));
        expect(unsignedOf(longOfParts(long.high, long.low))).toBe(unsignedOf(long));
      }),
    );
  });

  it("convert from safe integers and back", () => {
    for (const value of [0, 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 1_780_000_000_000, Number.MAX_SAFE_INTEGER]) {
      expect(numberOf(longOfNumber(value))).toBe(value);
      expect(unsignedOf(longOfNumber(value))).toBe(BigInt(value));
    }
  });
});

function errorOf(call: () => unknown): unknown {
  try {
    call();
  } catch (error) {
    return error;
  }
  return undefined;
}
