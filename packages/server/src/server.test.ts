import { once } from "node:events";
import { connect } from "node:net";
import { openMemoryEngine } from "@rookery/storage";
import { ConnectionLost, RawClient } from "@rookery/testkit/client";
import { expect, it, vi } from "vitest";
import { STATE_TABLES, startServer } from "./index.ts";
import { SILENT } from "./logger.ts";

const engine = () => openMemoryEngine({ tables: STATE_TABLES });

it("a server listens on a port of the system's choice, and again after a stop has freed it", async () => {
  const first = await startServer(engine(), { clientPort: 0 });
  const { port } = first.address;
  await first.stop();
  await expect(first.stopped).resolves.toBeUndefined();
  await using second = await startServer(engine(), { clientPort: port });
  expect(second.address).toEqual({ host: "127.0.0.1", port });
});

it("startServer rejects with the system's error when the port is taken, and closes the engine it was given", async () => {
  await using holder = await startServer(engine(), { clientPort: 0 });
  const given = engine();
  await expect(startServer(given, { clientPort: holder.address.port })).rejects.toMatchObject({ code: "EADDRINUSE" });
  // The first engine was closed, so another engine can use the disk.
  expect(() => openMemoryEngine({ tables: STATE_TABLES, disk: given.disk })).not.toThrow();
});

it("a server reports a storage failure through `stopped`, and takes no more connections", async () => {
  const failing = engine();
  const server = await startServer(failing, { clientPort: 0 });
  failing.failNext("log");
  const refusal = expect(RawClient.open(server.address.port)).rejects.toThrow(ConnectionLost);
  await expect(server.stopped).rejects.toMatchObject({ name: "StorageError", code: "FAILED" });
  await refusal;
  const refused = connect(server.address.port);
  const [error] = (await once(refused, "error")) as [NodeJS.ErrnoException];
  expect(error.code).toBe("ECONNREFUSED");
  await server.stop();
});

it("a server refuses connections above the bound for one address, and counts again when one has gone", async () => {
  await using server = await startServer(engine(), { clientPort: 0, maxClientConnections: 2 });
  const open = [connect(server.address.port), connect(server.address.port)];
  await Promise.all(open.map((socket) => once(socket, "connect")));
  const third = connect(server.address.port);
  await new Promise<void>((resolve) => {
    third.on("error", () => {});
    third.once("close", () => resolve());
  });
  open[0]?.destroy();
  await once(open[0] as never, "close");
  // The server notices the close in a turn of its own. The first connection that it keeps proves that the count went
  // down.
  for (;;) {
    const again = connect(server.address.port);
    again.write("srvr");
    // A refused connection may end in a reset, and that is an answer, too.
    const first = await new Promise((resolve) => {
      again.once("data", resolve);
      again.once("close", () => resolve(undefined));
      again.on("error", () => {});
    });
    again.destroy();
    if (Buffer.isBuffer(first)) break;
  }
  for (const socket of open) socket.destroy();
});

it("a server refuses a request above jute.maxbuffer with one warning that names both lengths and the client", async () => {
  const warnings: object[] = [];
  const logger = { ...SILENT, warn: (fields: object, message: string) => warnings.push({ ...fields, message }) };
  await using server = await startServer(engine(), { clientPort: 0, frameBytesMax: 1000 }, logger);
  for (let time = 0; time < 2; time++) {
    const client = await RawClient.open(server.address.port);
    const length = Buffer.alloc(4);
    length.writeInt32BE(1001);
    client.write(length);
    await client.closed;
  }
  expect(warnings).toEqual([
    {
      code: "REQUEST_TOO_LARGE",
      setting: "jute.maxbuffer",
      address: "127.0.0.1",
      session: expect.any(String),
      bytes: 1001,
      limit: 1000,
      port: expect.any(Number),
      message: "a request is longer than jute.maxbuffer: its connection was closed",
    },
  ]);
});

it("a server sends all of a long answer to a slow reader", async () => {
  await using server = await startServer(engine(), { clientPort: 0, fourLetterWords: "*" });
  const watcher = await RawClient.open(server.address.port);
  const name = "x".repeat(8000);
  await Promise.all(Array.from({ length: 1000 }, (_, n) => watcher.exists(`/${name}${n}`, true)));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    const reader = connect(server.address.port);
    reader.write("wchp");
    let answer = "";
    for await (const chunk of reader) {
      answer += chunk;
      // A tenth of a second passes with each piece.
      await vi.advanceTimersByTimeAsync(100);
    }
    expect(answer.length).toBeGreaterThan(8_000_000);
    expect(answer.endsWith("\n\n")).toBe(true);
  } finally {
    vi.useRealTimers();
    watcher.drop();
  }
});

it("a server closes a connection that never sends anything", async () => {
  await using server = await startServer(engine(), { clientPort: 0, sessionlessTimeoutMs: 50 });
  const silent = connect(server.address.port);
  silent.resume();
  await once(silent, "close");
  const expired = [...server.admin.metrics()].find(({ name }) => name === "sessionless_connections_expired");
  expect(expired?.value).toBe(1);
});
