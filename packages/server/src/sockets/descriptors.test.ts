import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { SocketOutput } from "../net/socket-output.ts";
import { writeAtOnce } from "./descriptors.ts";

async function pair(): Promise<{ readonly own: Socket; readonly other: Socket }> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const other = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [own] = (await once(server, "connection")) as [Socket];
  server.close();
  onTestFinished(() => {
    own.destroy();
    other.destroy();
  });
  return { own, other };
}

// On Windows, a socket has no file descriptor.
describe.skipIf(process.platform === "win32")("writeAtOnce", () => {
  it("writeAtOnce takes what the kernel has space for, and leaves the rest to the socket", async () => {
    const { own, other } = await pair();
    const much = Buffer.alloc(32 << 20, "0123456");
    const taken = writeAtOnce(own, much);
    expect(taken).toBeGreaterThan(0);
    expect(taken).toBeLessThan(much.length);
    own.end(much.subarray(taken));
    expect((await buffer(other)).equals(much)).toBe(true);
  });

  it("writeAtOnce takes nothing while the socket holds bytes back", async () => {
    const { own } = await pair();
    own.cork();
    own.write("first");
    expect(writeAtOnce(own, Buffer.from("second"))).toBe(0);
  });

  it("writeAtOnce takes nothing after the socket has been closed, since its descriptor may be another's", async () => {
    const { own } = await pair();
    own.destroy();
    expect(writeAtOnce(own, Buffer.from("late"))).toBe(0);
  });
});

describe("SocketOutput", () => {
  it("SocketOutput keeps the order of its parts when the kernel takes only some of them, and reports the end of the backlog", async () => {
    const { own, other } = await pair();
    const parts = Array.from({ length: 40 }, (_, n) => Buffer.alloc(n % 2 === 0 ? 7 : 1 << 20, n));
    const output: SocketOutput = new SocketOutput(own, () => own.end(String(output.pendingBytes)));
    for (const part of parts.slice(0, 30)) output.add(part);
    output.flush();
    // Windows takes a write of any size while its buffer has space, so only the next one waits.
    for (const part of parts.slice(30, 32)) output.add(part);
    output.flush();
    expect(output.pendingBytes).toBeGreaterThan(0);
    for (const part of parts.slice(32)) output.add(part);
    expect((await buffer(other)).equals(Buffer.concat([...parts, Buffer.from("0")]))).toBe(true);
  });

  it("SocketOutput reports the end of a backlog that the kernel took at once", async () => {
    const { own, other } = await pair();
    new SocketOutput(own, () => own.end("!")).add(Buffer.from("all"));
    expect(String(await buffer(other))).toBe("all!");
  });
});
