import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { transactions } from "../../test/transactions.ts";
import { decodeTransaction, encodeTransaction, longOfNumber, longOfParts, numberOf } from "./index.ts";
import { readSetData } from "./set-data-reader.ts";
import { writeSetData } from "./transaction-writer.ts";

describe("readSetData", () => {
  it("reads what the generated code reads, and writeSetData writes the same bytes", () => {
    const setData = fc.record({
      path: fc.oneof(fc.string(), fc.string({ unit: "grapheme", maxLength: 100 })),
      data: fc.option(fc.uint8Array({ maxLength: 300 })),
      version: fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
    });
    const half = fc.nat(2 ** 32 - 1);
    fc.assert(
      fc.property(half, half, fc.integer(), fc.maxSafeNat(), setData, (high, low, xid, timeMs, change) => {
        const session = longOfParts(high, low);
        const bytes = encodeTransaction({ session, xid, timeMs: longOfNumber(timeMs), setData: change });
        const reference = decodeTransaction(bytes);
        const read = readSetData(bytes);
        expect(writeSetData({ sessionHigh: high, sessionLow: low, xid, timeMs }, change)).toEqual(bytes);
        expect(read).toEqual({
          sessionHigh: high,
          sessionLow: low,
          xid: reference.xid,
          timeMs: numberOf(reference.timeMs),
          path: reference.setData?.path,
          data: change.data === null ? null : Buffer.from(change.data),
          version: reference.setData?.version,
        });
      }),
      { numRuns: 2000 },
    );
  });

  it("leaves every other transaction to the decoder of all kinds", () => {
    fc.assert(
      fc.property(transactions, (transaction) => {
        const bytes = encodeTransaction(transaction);
        if (decodeTransaction(bytes).change !== "setData") expect(readSetData(bytes)).toBeUndefined();
      }),
    );
    const unknown = Buffer.concat([encodeTransaction({ setData: { path: "/a" } }), Buffer.from("f80107", "hex")]);
    expect(readSetData(unknown)).toBeUndefined();
  });

  it("returns nothing for a truncated transaction", () => {
    const bytes = encodeTransaction({ setData: { path: "/a", data: Buffer.from("data"), version: 1 } });
    for (let length = 1; length < bytes.length; length++) {
      expect(readSetData(bytes.subarray(0, length))).toBeUndefined();
    }
  });
});
