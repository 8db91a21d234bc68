import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { isBytes, leanCopy, ownBytes } from "./bytes.ts";

describe("a copy of bytes", () => {
  it.each([0, 1, 8, 64, 65, 500, 5000])("a long-lived copy of bytes retains only its own length: %i", (length) => {
    const copy = ownBytes(Buffer.alloc(length, 7));
    expect(copy.equals(Buffer.alloc(length, 7))).toBe(true);
    expect(copy.buffer.byteLength).toBe(length);
  });

  it("a copy of text is encoded as UTF-8", () => {
    expect(ownBytes("zwölf")).toEqual(Buffer.from("zwölf"));
    expect(ownBytes("zwölf").buffer.byteLength).toBe(6);
  });

  it("a copy of reply data retains at most 1 KiB extra, and overlaps no other copy", () => {
    const copies = Array.from({ length: 600 }, (_, length) => leanCopy(Buffer.alloc(length, length)));
    for (const [length, copy] of copies.entries()) {
      expect(copy.buffer.byteLength).toBeLessThanOrEqual(Math.max(length, 1024));
      expect(copy.equals(Buffer.alloc(length, length))).toBe(true);
    }
  });

  it("transferring a copy of reply data to another thread detaches no other copy", () => {
    const one = leanCopy(Buffer.alloc(100, 1));
    const other = leanCopy(Buffer.alloc(100, 2));
    try {
      structuredClone(one, { transfer: [one.buffer as ArrayBuffer] });
    } catch {
      // Some versions of Node refuse, others copy.
    }
    expect(other).toEqual(Buffer.alloc(100, 2));
  });
});

it("byte arrays from another realm are recognised", () => {
  expect(isBytes(runInNewContext("new Uint8Array([1])"))).toBe(true);
  expect(ownBytes(runInNewContext("new Uint8Array([1, 2])"))).toEqual(Buffer.of(1, 2));
  expect([null, {}, [1], new ArrayBuffer(1), new Uint16Array(1)].map(isBytes)).toEqual([
    false,
    false,
    false,
    false,
    false,
  ]);
});
