import { connect, type Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { run } from "./running.ts";

describe("an overloaded admin port", { timeout: 120_000 }, () => {
  it("disconnects a caller that pipelines too many requests, and keeps serving others", async () => {
    const { admin, ask } = await run();
    const socket = connect(admin.address.port, "127.0.0.1");
    socket.on("error", () => {});
    socket.resume();
    socket.write("GET /commands/monitor HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(10_000));
    await new Promise((resolve) => socket.once("close", resolve));
    expect((await ask("/readyz")).status).toBe(200);
  });

  it("eventually answers every caller that waits for its responses", async () => {
    const { admin } = await run();
    const sockets = await Promise.all(Array.from({ length: 50 }, () => asking(admin.address.port, 4)));
    expect(sockets).toEqual(Array(50).fill(4));
  });
});

/** Sends requests one after the other on one connection. Resolves to the number of responses. */
function asking(port: number, times: number): Promise<number> {
  const socket: Socket = connect(port, "127.0.0.1");
  let answers = 0;
  const next = () => socket.write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n");
  return new Promise((resolve, reject) => {
    socket.on("error", reject);
    socket.on("close", () => resolve(answers));
    let text = "";
    socket.on("data", (chunk) => {
      text += chunk.toString("latin1");
      // The last line of the metrics, at the end of a body with its length or of the last chunk.
      if (!/jvm_memory_bytes_max\{area="nonheap"\} -1\n(\r\n0\r\n\r\n)?$/.test(text)) return;
      text = "";
      if (++answers === times) socket.end();
      else next();
    });
    next();
  });
}
