import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { bytes } from "../../test/member.ts";
import { type Change, encodeTransaction, sessionIdOf, type Transaction } from "./transaction.ts";
import { decodeTransaction } from "./transaction-reader.ts";

const header = { sessionHigh: 0xffff_fffe, sessionLow: 0x8000_0001, xid: -8, timeMs: 1_700_000_000_123 };
const create = {
  type: "create",
  path: "/a\u4e2d",
  data: bytes("data"),
  acl: bytes("list"),
  kind: 3,
  ttlMs: 0xff_ffff_ffff,
  parentCversion: -2_147_483_648,
  withStat: true,
} as const;
const changes: readonly Change[] = [
  create,
  { ...create, data: null, acl: bytes(""), kind: 0, ttlMs: 0, parentCversion: 1, withStat: false },
  { ...create, data: bytes("") },
  { type: "delete", path: "/a" },
  { type: "setData", path: "/a", data: bytes("data"), version: -2_147_483_648 },
  { type: "setData", path: "/a", data: null, version: 0 },
  { type: "setAcl", path: "/a", acl: bytes("list"), aversion: 5 },
  { type: "setAcl", path: "/", acl: bytes(""), aversion: 0, unconfirmed: true },
  { type: "failure", code: -101 },
  { type: "format", format: 3, fromMs: undefined },
  { type: "format", format: 6, fromMs: undefined, leaseMs: 20_000 },
  { type: "format", format: 4, fromMs: 1_700_000_000_456 },
  { type: "createSession", timeoutMs: 30_000 },
  { type: "closeSession", paths: [] },
  { type: "closeSession", paths: ["/a", "/b"] },
  { type: "multi", operations: [] },
  {
    type: "multi",
    operations: [
      create,
      { type: "delete", path: "/a" },
      { type: "check" },
      { type: "setAcl", path: "/a", acl: bytes("list"), aversion: -1 },
      { type: "setData", path: "/a", data: bytes(""), version: 7 },
    ],
  },
  {
    type: "multi",
    operations: [
      { type: "failure", code: 0 },
      { type: "failure", code: -103 },
      { type: "failure", code: -2 },
    ],
  },
];

describe("a transaction", () => {
  it.each(changes.map((change) => [change.type, change] as const))(
    "a transaction of type %s is decoded as it was encoded",
    (_, change) => {
      const transaction: Transaction = { ...header, change };
      expect(plain(decodeTransaction(encodeTransaction(transaction)))).toEqual(plain(transaction));
    },
  );

  it("any session, xid and time are decoded as they were encoded", () => {
    const half = fc.nat(2 ** 32 - 1);
    const fields = { sessionHigh: half, sessionLow: half, xid: fc.integer(), timeMs: fc.maxSafeNat() };
    fc.assert(
      fc.property(fc.record({ ...fields, change: fc.constantFrom(...changes) }), (transaction) => {
        expect(plain(decodeTransaction(encodeTransaction(transaction)))).toEqual(plain(transaction));
      }),
      { numRuns: 1000 },
    );
  });

  it("a time before 1970 is read as unsigned, as earlier releases read it", () => {
    const encoded = encodeTransaction({ ...header, timeMs: -(2 ** 32), change: create });
    expect(decodeTransaction(encoded).timeMs).toBe(2 ** 64 - 2 ** 32);
  });

  it("a relative path that 1.7 has logged names the znode that 1.7 has changed", () => {
    const changesOf = (path: string): readonly Change[] => {
      const operations = [
        { type: "setData", path, data: null, version: 1 },
        { type: "delete", path },
      ] as const;
      return [...operations, { type: "multi", operations }];
    };
    const decoded = changesOf("xa/b").map((change) => decodeTransaction(encodeTransaction({ ...header, change })));
    expect(decoded.map(({ change }) => change)).toEqual(changesOf("/a/b"));
  });

  it("unknown fields are skipped at every level", () => {
    const unknown = Buffer.from("f80107" + "fa01020a00", "hex");
    const nested = (field: number, ...parts: Buffer[]) => {
      const body = Buffer.concat([unknown, ...parts, unknown]);
      return Buffer.concat([Buffer.from([8 * field + 2, body.length]), body]);
    };
    const decoded = (change: Buffer) => decodeTransaction(Buffer.concat([unknown, change, unknown])).change;
    const types = ["create", "delete", "setData", "setAcl", "createSession", "closeSession", "multi", "format"];
    expect(types.map((_, at) => decoded(nested(5 + at)).type)).toEqual(types);
    expect(decoded(nested(11, nested(1, nested(2, Buffer.from("0a022f61", "hex")))))).toEqual({
      type: "multi",
      operations: [{ type: "delete", path: "/a" }],
    });
    expect(() => decoded(nested(11, nested(1)))).toThrow("does not know");
  });

  it("a transaction keeps its tallies", () => {
    const tallies = [
      { path: "/a", count: 2 ** 33, bytes: 2 ** 45 + 1 },
      { path: "/b", count: 0, bytes: 0 },
    ];
    expect(decodeTransaction(encodeTransaction({ ...header, change: create, tallies })).tallies).toEqual(tallies);
  });

  it("a transaction that is cut is refused", () => {
    for (const change of changes.filter(({ type }) => type !== "format")) {
      const encoded = encodeTransaction({ ...header, change });
      for (let length = 0; length < encoded.length; length++)
        expect(() => decodeTransaction(encoded.subarray(0, length))).toThrow(/not a transaction|does not know/);
    }
  });

  it("a transaction names its session in signed 64 bits", () => {
    expect(sessionIdOf(header)).toBe(-0x1_7fff_ffffn);
    expect(sessionIdOf({ sessionHigh: 0, sessionLow: 1 })).toBe(1n);
  });

  it("a transaction of an unknown or missing kind is refused", () => {
    expect(() => decodeTransaction(Buffer.alloc(0))).toThrow("does not know");
    expect(() => decodeTransaction(Buffer.from("ffffff", "hex"))).toThrow("not a transaction");
  });
});

/** Turns every view of bytes into a plain array, so that only the bytes are compared. */
function plain(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (_, one) => (one?.type === "Buffer" ? one.data : one instanceof Uint8Array ? [...one] : one)),
  );
}
