import fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { FRAME_BYTES_MAX, FrameSplitter } from "./frames.ts";
import { ProtocolError } from "./protocol-error.ts";

describe("FrameSplitter", () => {
  it("yields the same frames however the stream is chunked or paused", () => {
    fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 12 }),
        fc.infiniteStream(fc.integer({ min: 1, max: 50 })),
        fc.infiniteStream(fc.boolean()),
        (payloads, cuts, goesOn) => {
          const stream = Buffer.concat(payloads.map(frameOf));
          const splitter = new FrameSplitter();
          const frames: string[] = [];
          const onFrame = (buffer: Buffer, start: number, end: number): boolean => {
            frames.push(buffer.toString("hex", start, end));
            return goesOn.next().value;
          };
          for (let at = 0; at < stream.length;) {
            const size = cuts.next().value;
            // This copy is wiped afterwards, since the splitter must not rely on memory that belongs to its caller.
            const chunk = Buffer.from(stream.subarray(at, at + size));
            expect(splitter.push(chunk, onFrame)).toBe(!splitter.stopped);
            chunk.fill(0xee);
            at += size;
            if (goesOn.next().value) {
              splitter.resume(onFrame);
            }
          }
          while (splitter.stopped) {
            splitter.resume(onFrame);
          }
          expect(frames).toEqual(payloads.map((payload) => Buffer.from(payload).toString("hex")));
          expect(splitter.heldBytes).toBe(0);
        },
      ),
    );
  });

  it("delivers a frame within a chunk without copying it", () => {
    const chunk = Buffer.concat([frameOf(Buffer.from("one")), frameOf(Buffer.from("two"))]);
    const seen: [Buffer, number, number][] = [];
    new FrameSplitter().push(chunk, (...frame) => {
      seen.push(frame);
      return true;
    });
    expect(seen).toEqual([
      [chunk, 4, 7],
      [chunk, 11, 14],
    ]);
    expect(seen.every(([buffer]) => buffer === chunk)).toBe(true);
  });

  it("delivers nothing while stopped, and the rest on resume", () => {
    const splitter = new FrameSplitter();
    const frames: string[] = [];
    let goesOn = false;
    const onFrame = (buffer: Buffer, start: number, end: number): boolean => {
      frames.push(buffer.toString("latin1", start, end));
      return goesOn;
    };
    expect(splitter.push(Buffer.concat(["a", "b", "c"].map((text) => frameOf(Buffer.from(text)))), onFrame)).toBe(
      false,
    );
    expect(splitter.push(frameOf(Buffer.from("d")), onFrame)).toBe(false);
    expect(frames).toEqual(["a"]);
    expect(splitter.resume(onFrame)).toBe(false);
    expect(frames).toEqual(["a", "b"]);
    goesOn = true;
    expect(splitter.resume(onFrame)).toBe(true);
    expect(frames).toEqual(["a", "b", "c", "d"]);
    expect(splitter.resume(onFrame)).toBe(true);
  });

  it("accepts a frame of exactly the bound and refuses one byte more", () => {
    const splitter = new FrameSplitter(FRAME_BYTES_MAX);
    let length = 0;
    splitter.push(frameOf(Buffer.alloc(FRAME_BYTES_MAX)), (_, start, end) => {
      length = end - start;
      return true;
    });
    expect(length).toBe(1_048_575);
    expect(() => splitter.push(Buffer.from("00100000", "hex"), () => true)).toThrow("a frame of 1048576 bytes");
  });

  it("takes the reply for the largest znode by default, whole or in parts, and is still bounded", () => {
    // The reply's header, the data with its length, and the Stat.
    const reply = frameOf(Buffer.alloc(16 + 4 + FRAME_BYTES_MAX + 68));
    const splitter = new FrameSplitter();
    const lengths: number[] = [];
    for (const chunk of [reply, reply.subarray(0, 100), reply.subarray(100)])
      splitter.push(chunk, (_, start, end) => lengths.push(end - start) > 0);
    expect(lengths).toEqual([1_048_663, 1_048_663]);
    expect(refusalOf("00100400")).toBe(1_049_600);
  });

  it.each([
    ["ffffffff", -1],
    ["80000000", -(2 ** 31)],
    ["7fffffff", 2 ** 31 - 1],
    ["72756f6b", 0x72756f6b],
  ])("refuses the length %s, whole or a byte at a time, and says what it was", (hex, length) => {
    expect(refusalOf(hex)).toBe(length);
    expect(refusalOf(hex, 1)).toBe(length);
  });

  it("does not allocate a frame's announced length before its bytes arrive", () => {
    const splitter = new FrameSplitter();
    const before = process.memoryUsage().arrayBuffers;
    const splitters = Array.from({ length: 200 }, () => new FrameSplitter());
    for (const each of [splitter, ...splitters]) {
      each.push(Buffer.from("000fffff00", "hex"), () => true);
    }
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(4_000_000);
  });

  it("assembles a frame of two chunks in one buffer, which it fills", () => {
    const frame = frameOf(Buffer.alloc(70_000, 1));
    const allocate = vi.spyOn(Buffer, "allocUnsafeSlow");
    onTestFinished(() => allocate.mockRestore());
    const splitter = new FrameSplitter();
    const kept: Buffer[] = [];
    for (const chunk of [frame.subarray(0, 65_536), frame.subarray(65_536)])
      splitter.push(chunk, (buffer) => splitter.releasesFrame && kept.push(buffer) > 0);
    expect(kept.map((buffer) => buffer.equals(frame))).toEqual([true]);
    expect(allocate).toHaveBeenCalledTimes(1);
  });

  it("allocates at most twice the received bytes, until it holds more than 64 KiB of a frame", () => {
    const chunks = [Buffer.from("000fffff", "hex"), Buffer.alloc(60_000), Buffer.alloc(65_536)];
    const allocate = vi.spyOn(Buffer, "allocUnsafeSlow");
    onTestFinished(() => allocate.mockRestore());
    const splitter = new FrameSplitter();
    for (const chunk of chunks) {
      splitter.push(chunk, () => true);
      expect(allocate.mock.lastCall?.[0]).toBeLessThanOrEqual(Math.max(4096, 2 * splitter.heldBytes));
    }
  });
});

function frameOf(payload: Uint8Array): Buffer {
  const frame = Buffer.alloc(4 + payload.length);
  frame.writeInt32BE(payload.length);
  frame.set(payload, 4);
  return frame;
}

function refusalOf(hex: string, step = 4): number | undefined {
  const bytes = Buffer.from(hex, "hex");
  const splitter = new FrameSplitter();
  try {
    for (let at = 0; at < bytes.length; at += step) {
      splitter.push(bytes.subarray(at, at + step), () => true);
    }
  } catch (error) {
    expect(error).toBeInstanceOf(ProtocolError);
    expect((error as ProtocolError).code).toBe("BAD_FRAME_LENGTH");
    return (error as ProtocolError).value;
  }
  return undefined;
}

it("never writes again to the memory of a frame that it has released", () => {
  const frameOf = (byte: number) => Buffer.concat([Buffer.of(0, 0, 0x27, 0x10), Buffer.alloc(10_000, byte)]);
  const splitter = new FrameSplitter();
  const kept: Buffer[] = [];
  const keep = (buffer: Buffer, start: number, end: number) => {
    if (splitter.releasesFrame) kept.push(buffer.subarray(start, end));
    return false;
  };
  splitter.push(frameOf(1), keep);
  splitter.push(frameOf(2), keep);
  splitter.resume(keep);
  for (const byte of [3, 4]) splitter.push(frameOf(byte).subarray(0, 9000), keep);
  splitter.push(frameOf(5), keep);
  expect(kept.map((frame) => [...new Set(frame)])).toEqual([[2]]);
});
