import { STAT_BYTES } from "@rookery/protocol/internal";
import { stream } from "@rookery/stage/chance";
import { describe, expect, it } from "vitest";
import { FrameSkimmer, HEAD_BYTES } from "./frames.ts";

const KEPT = HEAD_BYTES + STAT_BYTES;
const ends = (body: Buffer) => [body.subarray(0, HEAD_BYTES), body.subarray(-STAT_BYTES)].map((b) => b.toString("hex"));

describe("FrameSkimmer", () => {
  it.each([1, 3, 7, 100, 1000, 100_000])(
    "delivers the head and the Stat of each frame from chunks of %i bytes",
    (size) => {
      const chance = stream(size);
      const bodies = [16, 0, HEAD_BYTES, HEAD_BYTES + 1, KEPT - 1, KEPT, KEPT + 1, 5000, 20].map((n) =>
        chance.bytes(n),
      );
      const frames = Buffer.concat(bodies.flatMap((body) => [Buffer.of(0, 0, body.length >> 8, body.length), body]));
      const seen: string[][] = [];
      const skimmer = new FrameSkimmer((bytes, start, end) => seen.push(ends(bytes.subarray(start, end))));
      const input = Buffer.alloc(size + 10, 0xff);
      for (let at = 0; at < frames.length; at += size) skimmer.push(input, frames.copy(input, 0, at, at + size));
      expect(seen).toEqual(bodies.map(ends));
    },
  );
});
