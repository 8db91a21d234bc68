import { type Stream, stream } from "@rookery/stage/chance";
import fc from "fast-check";
import { expect, it } from "vitest";
import type { OutputPart } from "../../runtime-interfaces.ts";
import { ReplyArena, SEND_CHUNK_BYTES_MAX } from "./reply-arena.ts";

function arenaOf(size: number) {
  const memory = Buffer.alloc(size);
  const counts = { storedBytes: 0 };
  const arena = new ReplyArena(size, (offset, bytes, start, end) => {
    counts.storedBytes += bytes.copy(memory, offset, start, end);
  });
  /** What an I/O thread would write. */
  const sendChunk = (parts: readonly OutputPart[], skipped: number, bytesMax: number) => {
    const { ranges, bytes } = arena.prepareChunk(parts, skipped, bytesMax);
    const views = ranges.flatMap((at, n) => (n % 2 === 0 ? [memory.subarray(at, at + (ranges[n + 1] as number))] : []));
    return { written: Buffer.concat(views), bytes };
  };
  return { sendChunk, counts };
}

/** The pattern's length is prime, so a misplaced block differs. */
const patterned = (chance: Stream, length: number) => Buffer.alloc(length, chance.bytes(251));

it("a chunk has exactly the requested bytes, however often the arena wraps around", () => {
  const property = fc.property(fc.nat(), (seed) => {
    const chance = stream(seed);
    const { sendChunk } = arenaOf(2 << 20);
    const values = [5000, 70_000, 300_000, 900_000, 1_500_000].map((length) => patterned(chance, length));
    const own = Buffer.alloc(100_000);
    for (let round = 0; round < 40; round++) {
      own.fill(chance.bytes(251));
      const parts = Array.from({ length: 1 + chance.below(4) }, () => {
        const isShared = chance.happens(0.7);
        const bytes = isShared ? chance.one(values) : own;
        return {
          bytes: chance.happens(0.5) ? bytes : bytes.subarray(chance.below(2000), -1 - chance.below(2000)),
          isShared,
        };
      });
      const skipped = chance.below((parts[0] as OutputPart).bytes.length);
      const bytesMax = chance.one([16 << 10, 100_000, SEND_CHUNK_BYTES_MAX]);
      const expected = Buffer.concat(parts.map(({ bytes }) => bytes)).subarray(skipped, skipped + bytesMax);
      const { written, bytes } = sendChunk(parts, skipped, bytesMax);
      expect([written.equals(expected), bytes]).toEqual([true, expected.length]);
    }
  });
  fc.assert(property, { numRuns: 8 });
});

it("the arena stores a shared value once, for any number of readers at any position", () => {
  const { sendChunk, counts } = arenaOf(4 << 20);
  const value = patterned(stream(1), 200_000);
  for (let reader = 0; reader < 20; reader++) {
    for (let at = 0; at < value.length; at += 16_384 + reader)
      sendChunk([{ bytes: value.subarray(0), isShared: true }], at, 16_384 + reader);
  }
  expect(counts.storedBytes).toBeLessThan(1.01 * value.length);
});
