import { expect, test } from "vitest";
import { growthPercent } from "./heap-headroom.ts";

const MIB = 2 ** 20;

test("a small heap on a large machine may grow severalfold", () => {
  expect(growthPercent(20 * MIB, 8192 * MIB)).toBe(450);
});

test("V8 decides in a small container, and for a large heap", () => {
  expect(growthPercent(20 * MIB, 256 * MIB)).toBe(0);
  expect(growthPercent(20 * MIB, 1024 * MIB)).toBe(0);
  expect(growthPercent(500 * MIB, 65_536 * MIB)).toBe(0);
});

test("the garbage allowed is at most a twentieth of the memory, and at most 96 MiB", () => {
  for (let processBytes = 64 * MIB; processBytes < 2 ** 40; processBytes *= 1.3)
    for (let oldBytes = MIB; oldBytes < processBytes; oldBytes *= 1.3)
      expect((oldBytes * growthPercent(oldBytes, processBytes)) / 100).toBeLessThanOrEqual(
        Math.min(96 * MIB, processBytes / 20),
      );
});
