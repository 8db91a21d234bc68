import { expect, it } from "vitest";
import { youngBytesOf } from "./process-memory.ts";

const MIB = 2 ** 20;

it.each([
  ["--max-old-space-size=96", 288, 192],
  ["--max-old-space-size=2048 --max_old_space_size=96", 144, 48],
  ["--max-old-space-size=96 --max-old-space-size-percentage=25", 448, 192],
  ["--max-semi-space-size=128", 896, 384],
  ["", 240, 40],
])("the young generation is found from the flags %j and a heap limit of %i MiB", (flags, heap, young) => {
  expect(youngBytesOf({ processBytes: 1024 * MIB, heapBytes: heap * MIB }, flags)).toBe(young * MIB);
});
