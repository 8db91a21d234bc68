import { describe, expect, it } from "vitest";
import { HandTransport, rig } from "../../test/harness.ts";
import { inChunks } from "../report/chunks.ts";
import { LargeFrames } from "../sockets/large-frames.ts";
import { ClientLink } from "./client-link.ts";

describe("a long answer to a four-letter word", () => {
  const lines = Array.from({ length: 300 }, (_, n) => `${n}\n`.padStart(1000));

  async function start() {
    const { member, runtime } = await rig();
    const written: Buffer[] = [];
    const transport = Object.assign(new HandTransport(), {
      write(bytes: Buffer) {
        written.push(bytes);
        transport.unread += bytes.length;
        return false;
      },
      discardInput() {},
      shutdown() {},
    });
    const link = new ClientLink(
      transport,
      member,
      () => inChunks(lines),
      new LargeFrames(1, runtime),
      () => {},
    );
    link.word("wchc", Buffer.alloc(0));
    await runtime.settle();
    return { link, transport, written, runtime };
  }

  it("a long answer to a four-letter word is produced as fast as it is read", async () => {
    const { link, transport, written, runtime } = await start();
    while (transport.closed === "") {
      expect(transport.unread).toBeLessThan(40_000);
      await runtime.advance(5000);
      transport.unread = 0;
      link.drained();
      await runtime.settle();
    }
    expect([transport.closed, Buffer.concat(written).toString()]).toEqual(["ended", lines.join("")]);
  });

  it("a long answer to a four-letter word ends if the client reads none of it", async () => {
    const { transport, runtime } = await start();
    await runtime.advance(10_001);
    expect(transport.closed).toBe("destroyed");
  });
});
