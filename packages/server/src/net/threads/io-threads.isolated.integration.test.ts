/**
 * A server with I/O threads, over real sockets. `.ci/full io-threads` runs this file and others on a Node that
 * has them.
 */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { connect as connectPlain, type Socket } from "node:net";
import { devNull } from "node:os";
import { connect as connectTls } from "node:tls";
import type { Worker } from "node:worker_threads";
import { pemPair, toPem } from "@rookery/credentials";
import { OpCode } from "@rookery/protocol/client";
import { type Stream, stream } from "@rookery/stage/chance";
import { openMemoryEngine } from "@rookery/storage";
import { descriptorLimit, nextDescriptor } from "@rookery/storage/internal";
import { RawClient } from "@rookery/testkit/client";
import fc from "fast-check";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { TestCertificates } from "../../../test/certificates.ts";
import { type ServerOptions, STATE_TABLES, startServer } from "../../index.ts";
import { SILENT } from "../../logger.ts";
import { canTransferSockets } from "./io-threads.ts";

vi.mock(import("@rookery/storage/internal"), async (original) => {
  const internal = await original();
  return { ...internal, descriptorLimit: vi.fn(internal.descriptorLimit) };
});

const certificates = new TestCertificates();
afterAll(() => certificates[Symbol.dispose]());
const tls = {
  keyStore: certificates.store("server.pem", certificates.issue({ commonName: "server", hosts: ["127.0.0.1"] })),
  trustStore: `${certificates.directory}/ca.pem`,
};
const credentials = {
  ca: toPem(certificates.authority.certificate),
  ...pemPair(certificates.issue({ commonName: "client" })),
};
const KINDS = ["plain", "TLS"] as const;
type Kind = (typeof KINDS)[number];

async function serve(options: Partial<ServerOptions> = {}) {
  const warnings: object[] = [];
  const workers: Worker[] = [];
  const onWorker = (worker: Worker) => workers.push(worker);
  process.on("worker", onWorker);
  const server = await startServer(
    openMemoryEngine({ tables: STATE_TABLES }),
    {
      ioThreads: 2,
      clientPort: 0,
      secureClientPort: 0,
      tls,
      fourLetterWords: "*",
      sessionlessTimeoutMs: 60_000,
      ...options,
    },
    { ...SILENT, warn: (fields) => warnings.push(fields) },
  ).finally(() => process.off("worker", onWorker));
  const connect = (kind: Kind = "plain"): Socket =>
    kind === "plain"
      ? connectPlain(server.address.port, "127.0.0.1")
      : connectTls({ host: "127.0.0.1", port: server.secureAddress?.port ?? 0, ...credentials });
  const open = async (kind?: Kind) => {
    const socket = connect(kind);
    return { socket, client: await RawClient.open(socket, { timeoutMs: 60_000 }) };
  };
  /** The client closes its side at once, as `nc -N` does. */
  const ask = async (word: string) =>
    Buffer.concat(
      await connect()
        .end(word)
        .toArray()
        .catch(() => []),
    ).toString();
  const metric = async (name: string) => Number(new RegExp(`zk_${name}\t(\\d+)`).exec(await ask("mntr"))?.[1]);
  return { server, workers, warnings, open, ask, metric, [Symbol.asyncDispose]: () => server.stop() };
}

const set = (client: RawClient, path: string, data: Buffer) => client.call(OpCode.setData, { path, data, version: -1 });
const holds = async (client: RawClient, path: string, expected: Buffer) =>
  expected.equals((await client.call(OpCode.getData, { path, watch: false })).data ?? Buffer.alloc(0));
const LARGE = Buffer.alloc(1_000_000, stream(1).bytes(251));

it.runIf(process.env.ROOKERY_IO_THREADS !== undefined)(
  "Node supports I/O threads if the test run requires them",
  () => {
    expect(canTransferSockets()).toBe(true);
  },
);

it.skipIf(canTransferSockets())(
  "the server warns on a Node that cannot transfer sockets, and serves with one thread",
  async () => {
    await using rig = await serve();
    expect(rig.warnings).toContainEqual({ code: "IO_THREADS_UNSUPPORTED", ioThreads: 2, node: process.versions.node });
    expect([await rig.metric("io_threads"), rig.workers]).toEqual([0, []]);
  },
);

describe.runIf(canTransferSockets())("a server with I/O threads", () => {
  it("a server with I/O threads answers pipelines of any sizes in order, to clients that read in bursts", async () => {
    await using rig = await serve();
    expect([await rig.metric("io_threads"), rig.workers.length]).toEqual([2, 2]);
    const run = async (kind: Kind, chance: Stream) => {
      const { client, socket } = await rig.open(kind);
      const path = `/${client.id}`;
      await client.create(path);
      let value = Buffer.alloc(0);
      for (let burst = 0; burst < 5; burst++) {
        if (chance.happens(0.5)) socket.pause();
        const replies = Array.from({ length: 1 + chance.below(60) }, async () => {
          if (chance.happens(0.7)) return holds(client, path, value);
          value = Buffer.alloc(chance.below(chance.one([50, 50, 3000, 20_000, 100_000, 1_000_000])), chance.bytes(251));
          await set(client, path, value);
          return true;
        });
        await rig.ask("ruok");
        socket.resume();
        expect(await Promise.all(replies)).not.toContain(false);
      }
      await client.close();
    };
    const property = fc.asyncProperty(fc.nat(), async (seed) => {
      await Promise.all([...KINDS, ...KINDS].map((kind, at) => run(kind, stream(seed + at))));
    });
    await fc.assert(property, { numRuns: 2, endOnFailure: true });
    const counts = ["long_reply_memory_bytes", "unread_memory_bytes", "num_alive_connections"];
    await expect.poll(() => Promise.all(counts.map(rig.metric))).toEqual([0, 0, 1]);
  });

  it.each(KINDS)(
    "a server with I/O threads counts the replies of a %s client that does not read, and stops reading from it",
    async (kind) => {
      await using rig = await serve();
      const { client, socket } = await rig.open(kind);
      await client.create("/large");
      await set(client, "/large", LARGE);
      socket.pause();
      const reads = Array.from({ length: 40 }, () => holds(client, "/large", LARGE));
      const absent = `/${"a".repeat(8000)}`;
      const others = Array.from({ length: 4000 }, () => client.exists(absent));
      await expect.poll(() => rig.ask("cons")).toContain(`:${socket.localPort}[4]`);
      expect(await rig.metric("long_reply_memory_bytes")).toBeGreaterThanOrEqual(LARGE.length);
      // A thread that read on would have taken all 32 MB during these round trips.
      for (let round = 0; round < 100; round++) await rig.ask("ruok");
      expect(socket.writableLength).toBeGreaterThan(0);
      socket.resume();
      expect(await Promise.all(reads)).not.toContain(false);
      expect((await Promise.all(others)).at(-1)?.error).toBe(-101);
      await client.close();
    },
  );

  it.each(KINDS)(
    "a server with I/O threads sends all replies to a %s client before it closes the connection",
    async (kind) => {
      await using rig = await serve({ outputBytesPause: 32 << 20 });
      const { client } = await rig.open(kind);
      await client.create("/large");
      await set(client, "/large", LARGE);
      const reads = Array.from({ length: 12 }, () => holds(client, "/large", LARGE));
      expect((await client.request(OpCode.closeSession, undefined))?.error).toBe(0);
      expect(await Promise.all(reads)).not.toContain(false);
      await client.closed;
    },
  );

  it("a server with I/O threads sends all of a long report to a client that has closed its side", async () => {
    await using rig = await serve();
    const { client } = await rig.open();
    await Promise.all(Array.from({ length: 5000 }, (_, at) => client.exists(`/${"a".repeat(100)}${at}`, true)));
    expect((await rig.ask("wchc")).match(/\t\/a+\d+\n/g)?.length).toBe(5000);
    await client.close();
  });

  it("maxClientCnxns applies across all I/O threads", async () => {
    await using rig = await serve({ maxClientConnections: 3 });
    const opened = [await rig.open(), await rig.open("TLS"), await rig.open()];
    expect(await rig.ask("ruok")).toBe("");
    for (const { client } of opened) client.drop();
    await expect.poll(() => rig.ask("ruok")).toBe("imok");
  });

  it("the server does not start if its I/O threads leave no descriptor for clients", async () => {
    const limit = vi.mocked(descriptorLimit).mockReturnValue(nextDescriptor() + 100);
    // These stand for a thread's own descriptors, which it opens at a time that no test controls.
    const taken: number[] = [];
    const take = () => taken.push(...Array.from({ length: 100 }, () => openSync(devNull, "r")));
    process.once("worker", (worker) => worker.once("online", take));
    onTestFinished(() => {
      limit.mockReset();
      for (const descriptor of taken) closeSync(descriptor);
    });
    await expect(serve({ ioThreads: 1 })).rejects.toMatchObject({ code: "EMFILE" });
  });

  it("a server that fails to start ends its I/O threads", async () => {
    const exited = once(process, "worker").then(([worker]) => once(worker, "exit"));
    const options = { ioThreads: 1, clientPort: -1 };
    await expect(startServer(openMemoryEngine({ tables: STATE_TABLES }), options, SILENT)).rejects.toThrow(
      "there is no client port",
    );
    await exited;
  });

  it("a server with I/O threads does not count connections that were reset before they were accepted", async () => {
    await using rig = await serve({ maxConnections: 1 });
    const resetAll = `for (let left = 50; left > 0; left--) {
      const socket = net.connect(${rig.server.address.port}, "127.0.0.1", () => socket.resetAndDestroy());
    }`;
    // The server accepts nothing during this call.
    execFileSync(process.execPath, ["-e", resetAll]);
    expect(await rig.metric("connection_rejected")).toBe(0);
  });

  it("a server with I/O threads closes a connection whose request is too large, after the requests before it", async () => {
    await using rig = await serve({ frameBytesMax: 1000 });
    const { client } = await rig.open();
    void client.create("/before");
    expect(await client.create("/large", 0, "a".repeat(2000))).toBeUndefined();
    expect(rig.warnings).toContainEqual(expect.objectContaining({ code: "REQUEST_TOO_LARGE", limit: 1000 }));
    const other = (await rig.open()).client;
    await expect.poll(async () => (await other.exists("/before"))?.error).toBe(0);
    await other.close();
  });

  it("a server that stops closes its clients and ends its I/O threads", async () => {
    const rig = await serve();
    const opened = [await rig.open(), await rig.open("TLS")];
    const exits = rig.workers.map((worker) => once(worker, "exit"));
    await rig.server.stop();
    await Promise.all([...opened.map(({ client }) => client.closed), ...exits]);
    await expect(rig.server.stopped).resolves.toBeUndefined();
  });

  it("the server stops with a clear error when an I/O thread dies, and closes the clients of all threads", async () => {
    await using rig = await serve();
    const opened = [await rig.open(), await rig.open()];
    const exits = rig.workers.map((worker) => once(worker, "exit"));
    void rig.workers[0]?.terminate();
    await expect(rig.server.stopped).rejects.toThrow(/I\/O thread 1 has stopped \(exit code 1\); ioThreads=0/);
    await Promise.all([...opened.map(({ client }) => client.closed), ...exits]);
  });
});
