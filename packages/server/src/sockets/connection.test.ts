import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextIteration } from "node:timers/promises";
import { expect, it } from "vitest";
import { ask, rig } from "../../test/harness.ts";
import { ClientLink } from "../net/client-link.ts";
import { Connection } from "./connection.ts";
import { LargeFrames } from "./large-frames.ts";

function framed(body: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Buffer.concat([length, body]);
}

const CONNECT = framed(Buffer.alloc(28).fill(0x27, 14, 16));
const write = (xid: number) => framed(ask.set(xid, "/", "a".repeat(30_000)));

/** Clients whose large frames share memory for one of them. */
async function start() {
  const made = await rig();
  const { member, runtime } = made;
  const largeFrames = new LargeFrames(40_000, runtime);
  const settle = async () => {
    await nextIteration();
    await runtime.advance(5);
    await runtime.settle();
  };
  /** `kernel` has the chunks that the server has not read. */
  const open = async () => {
    const kernel: Buffer[] = [];
    const written: Buffer[] = [];
    let isReading = false;
    const poll = () => {
      while (isReading && kernel.length > 0) isReading = socket.push(kernel.shift());
    };
    const socket = new Duplex({
      readableHighWaterMark: 1,
      read() {
        isReading = true;
        setImmediate(poll);
      },
      write(bytes: Buffer, _encoding, done) {
        written.push(Buffer.from(bytes));
        done();
      },
    });
    const framing = { frameBytesMax: member.base.options.frameBytesMax, words: new Map() };
    const ignore = () => undefined;
    new Connection(
      socket as Socket,
      framing,
      undefined,
      (it) => new ClientLink(it, member, ignore, largeFrames, ignore),
    );
    const send = async (...chunks: Buffer[]) => {
      kernel.push(...chunks);
      poll();
      await settle();
      await settle();
    };
    await send(CONNECT);
    while (written.length === 0) await settle();
    written.length = 0;
    /** The xid and the code of each reply. */
    const replies = () => {
      const all = Buffer.concat(written);
      const found: number[][] = [];
      for (let at = 0; at < all.length; at += 4 + all.readInt32BE(at))
        found.push([all.readInt32BE(at + 4), all.readInt32BE(at + 16)]);
      return found;
    };
    return { kernel, send, replies };
  };
  return { ...made, open, settle };
}

it.each([write(1).length, 10_000, 45_000, 30_001])(
  "a connection reads no further chunk while large requests wait for memory, and loses no byte (chunks of %i bytes)",
  async (size) => {
    const { open, engine, settle } = await start();
    const first = await open();
    const second = await open();
    const bytes = Buffer.concat([write(1), write(2), write(3)]);
    const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, n) =>
      bytes.subarray(n * size, (n + 1) * size),
    );
    engine.hold();
    await first.send(write(1));
    await second.send(...chunks);
    expect(second.kernel.length).toBe(chunks.length - 1);
    engine.release();
    for (let round = 0; round < 40; round++) await settle();
    expect(second.replies()).toEqual([1, 2, 3].map((xid) => [xid, 0]));
  },
);
