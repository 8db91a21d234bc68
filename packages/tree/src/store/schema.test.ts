import { expect, it } from "vitest";
import { ID_BYTES, nodeKey, writeId } from "./schema.ts";

it.each([0, 1, 0x1234, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 0x1234_89ab_cdef, 2 ** 48 - 1])(
  "%d is written as an id",
  (id) => {
    const out = Buffer.alloc(1 + ID_BYTES + 1, 0xaa);
    writeId(out, id, 1);
    expect(out.toString("hex")).toBe(`aa${id.toString(16).padStart(2 * ID_BYTES, "0")}aa`);
  },
);

it.each([-1, 2 ** 48, 2 ** 53])("%d is refused as an id", (id) => {
  expect(() => writeId(Buffer.alloc(ID_BYTES), id, 0)).toThrow(RangeError);
});

it.each(["a".repeat(32), "a".repeat(33), `${"a".repeat(31)}é`])("the key of %s has its UTF-8", (name) => {
  expect(nodeKey(0x41, name).key).toEqual(Buffer.from(`\0\0\0\0\0A${name}`));
});
