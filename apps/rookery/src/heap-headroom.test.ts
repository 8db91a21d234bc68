import { expect, test } from "vitest";
import { boundedGrowthPercent, bufferGrowthPercent, growthPercent } from "./heap-headroom.ts";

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

test("a heap of medium size on a large machine only doubles", () => {
  expect(boundedGrowthPercent(200 * MIB, 8192 * MIB, false)).toBe(100);
  expect(boundedGrowthPercent(500 * MIB, 8192 * MIB, false)).toBe(0);
  expect(boundedGrowthPercent(200 * MIB, 2048 * MIB, false)).toBe(0);
  expect(boundedGrowthPercent(200 * MIB, 8192 * MIB, true)).toBe(30);
});

test("large values may leave more garbage than V8 allows", () => {
  expect(bufferGrowthPercent(20 * MIB, 100 * MIB, 8192 * MIB)).toBe(200);
  expect(bufferGrowthPercent(20 * MIB, 492 * MIB, 8192 * MIB)).toBe(100);
  expect(bufferGrowthPercent(20 * MIB, 140 * MIB, 1536 * MIB)).toBe(106);
});

test("V8's rule for buffers stays in a small container, for small values, and for a large cache", () => {
  expect(bufferGrowthPercent(20 * MIB, 70 * MIB, 1024 * MIB)).toBe(0);
  expect(bufferGrowthPercent(20 * MIB, 50 * MIB, 8192 * MIB)).toBe(0);
  expect(bufferGrowthPercent(100 * MIB, 150 * MIB, 8192 * MIB)).toBe(0);
  expect(bufferGrowthPercent(20 * MIB, 1000 * MIB, 65_536 * MIB)).toBe(0);
});

test("the garbage allowed with buffers is at most a sixteenth of the memory, and at most 256 MiB", () => {
  let excessMax = Number.NEGATIVE_INFINITY;
  for (let processBytes = 64 * MIB; processBytes < 2 ** 40; processBytes *= 1.3)
    for (let oldBytes = MIB; oldBytes < processBytes; oldBytes *= 2)
      for (let bufferBytes = MIB; bufferBytes < processBytes; bufferBytes *= 1.3) {
        const bytesMax = Math.min(256 * MIB, processBytes / 16);
        // The buffers peak at what is live and the garbage, which in turn follows from the peak.
        const garbageAt = (peakBytes: number) =>
          ((oldBytes + bufferBytes) * bufferGrowthPercent(oldBytes, peakBytes, processBytes)) / 100;
        excessMax = Math.max(excessMax, garbageAt(bufferBytes + bytesMax) - bytesMax);
      }
  expect(excessMax).toBeLessThanOrEqual(0);
});
