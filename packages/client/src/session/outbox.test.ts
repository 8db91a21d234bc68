import { JuteWriter } from "@rookery/protocol/client";
import { expect, it } from "vitest";
import { Outbox } from "./outbox.ts";

const LARGE = Buffer.alloc(100_000, "l");
const FRAMES = [[Buffer.from("small")], [LARGE, null, LARGE], [Buffer.alloc(16_383, "m")], [LARGE]];

function writeFrame(out: JuteWriter, values: readonly (Buffer | null)[]): void {
  const mark = out.beginFrame();
  for (const value of values) out.buffer(value);
  out.endFrame(mark);
}

function plainBytes(frames: readonly (readonly (Buffer | null)[])[]): Buffer {
  const out = new JuteWriter();
  for (const values of frames) writeFrame(out, values);
  return out.take();
}

it("an outbox has the bytes of a plain writer, and does not copy large values", () => {
  const out = new Outbox();
  for (const frames of [FRAMES.slice(0, 1), FRAMES, FRAMES.toReversed()]) {
    for (const values of frames) writeFrame(out, values);
    expect(out.bytesFrom(0)).toBe(plainBytes(frames).length);
    const pieces = out.takePieces();
    expect(Buffer.concat(pieces).equals(plainBytes(frames))).toBe(true);
    expect(pieces.includes(LARGE)).toBe(frames.length > 1);
  }
});

it("an outbox drops a frame with its large values, and keeps the large value just before it", () => {
  const out = new Outbox();
  writeFrame(out, [LARGE]);
  const { position } = out;
  writeFrame(out, [LARGE, LARGE]);
  expect(out.bytesFrom(position)).toBe(plainBytes([[LARGE, LARGE]]).length);
  out.dropFrom(position);
  expect(Buffer.concat(out.takePieces()).equals(plainBytes([[LARGE]]))).toBe(true);
});
