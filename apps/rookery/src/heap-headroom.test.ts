import { expect, test } from "vitest";
import { growthOf } from "./heap-headroom.ts";

const MIB = 2 ** 20;
const growthIn = (process: number, used: number, old: number, buffers: number) =>
  growthOf({ processBytes: process * MIB, usedBytes: used * MIB, oldBytes: old * MIB, bufferBytes: buffers * MIB });

test.each([
  ["a small heap on a large machine grows severalfold", 8192, 100, 20, 10, 266, false],
  ["a heap that is still loading grows no faster", 8192, 40, 4, 1, 266, false],
  ["a large heap only doubles", 65_536, 900, 500, 50, 100, false],
  ["a container's free memory is used", 512, 208, 40, 20, 160, false],
  ["a container that is nearly full leaves little garbage", 512, 440, 150, 100, 30, false],
  ["large values may leave more garbage than V8 allows", 8192, 300, 20, 140, 200, true],
  ["V8's rule for buffers stays in a small container", 1024, 300, 20, 140, 266, false],
  ["V8's rule for buffers stays while they are few", 8192, 200, 20, 90, 266, false],
  ["V8's rule for buffers stays for small values", 8192, 400, 40, 140, 160, false],
  ["V8's rule for buffers stays for a large cache", 65_536, 1200, 20, 1000, 266, false],
])("%s", (_, process, used, old, buffers, percent, countsBuffers) => {
  expect(growthIn(process, used, old, buffers)).toEqual({ percent, countsBuffers });
});

test("beyond V8's least growth, garbage takes at most a third of what a command leaves free", () => {
  let shareMax = 0;
  for (let process = 128; process < 2 ** 20; process *= 1.3) {
    for (let old = 8; old < process; old *= 1.5) {
      for (let buffers = 1; old + buffers < process; buffers *= 1.5) {
        const used = 60 + old + buffers;
        const { percent, countsBuffers } = growthIn(process, used, old, buffers);
        if (percent <= 30 && !countsBuffers) continue;
        const garbage = ((countsBuffers ? old + buffers : old) * percent) / 100;
        shareMax = Math.max(shareMax, garbage / Math.max(0, process - used - 64));
      }
    }
  }
  expect(shareMax).toBeGreaterThan(0.3);
  expect(shareMax).toBeLessThanOrEqual(0.334);
});
