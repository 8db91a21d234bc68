import { describe, expect, it } from "vitest";
import { encodeIdentities, IdentityReader } from "./identity-codec.ts";

const IDENTITIES = [
  { scheme: "ip", id: "10.0.0.1" },
  { scheme: "digest", id: "zoë:Zm9v" },
  { scheme: "digest", id: "" },
];

describe("forwarded identities", () => {
  it("identities are decoded as they were encoded", () => {
    const reader = new IdentityReader();
    expect(reader.decode(encodeIdentities(IDENTITIES))).toEqual(IDENTITIES);
    expect(reader.decode(encodeIdentities([]))).toEqual([]);
  });

  it("encoded identities pin no memory beside their own bytes", () => {
    const bytes = encodeIdentities(IDENTITIES);
    expect(bytes.buffer.byteLength).toBe(bytes.length);
  });

  it("the same list of identities is encoded as the same bytes, so that a batch holds it once", () => {
    expect(encodeIdentities(IDENTITIES)).toBe(encodeIdentities(IDENTITIES));
    expect(encodeIdentities([...IDENTITIES])).toEqual(encodeIdentities(IDENTITIES));
  });

  it("similar identities are decoded as different ones", () => {
    const lists = [
      [{ scheme: "a", id: "bc" }],
      [{ scheme: "ab", id: "c" }],
      [
        { scheme: "a", id: "b" },
        { scheme: "c", id: "" },
      ],
    ];
    const reader = new IdentityReader();
    for (const list of lists) expect(reader.decode(encodeIdentities(list))).toEqual(list);
    for (const list of lists) expect(reader.decode(encodeIdentities(list))).toEqual(list);
  });

  it("truncated identities are rejected, unless the cut is between two", () => {
    const bytes = encodeIdentities(IDENTITIES.slice(0, 1));
    for (let end = 1; end < bytes.length; end++) {
      expect(new IdentityReader().decode(bytes.subarray(0, end)), `${end} bytes`).toBeUndefined();
    }
  });

  it("identities are decoded correctly after more different ones than the cache holds", () => {
    const reader = new IdentityReader();
    for (let n = 0; n < 3000; n++) {
      const list = [{ scheme: "digest", id: `user${n}` }];
      expect(reader.decode(encodeIdentities(list))).toEqual(list);
    }
    expect(reader.decode(encodeIdentities(IDENTITIES))).toEqual(IDENTITIES);
  });
});
