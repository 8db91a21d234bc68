import { once } from "node:events";
import { connect } from "node:net";
import { JuteWriter, OpCode } from "@rookery/protocol/client";
import { openMemoryEngine } from "@rookery/storage";
import { RawClient } from "@rookery/testkit/client";
import { describe, expect, it, onTestFinished } from "vitest";
import { STATE_TABLES, startServer } from "../index.ts";
import { KEEPER_READ_BYTES_MAX, KEEPER_READS_MAX } from "../member/clients/clickhouse-request-limit.ts";
import { canTransferSockets } from "./threads/io-threads.ts";

const ALL_FEATURES = 0xf8;

/** A frame with so many reads of a missing znode. */
function frameOf(opcode: number, reads: number): Buffer {
  const out = new JuteWriter();
  for (const number of [0, 7, opcode]) out.int(number);
  for (let at = 0; at <= reads; at++) {
    out.int(at < reads ? OpCode.getData : -1);
    out.bool(at === reads);
    out.int(-1);
    if (at === reads) break;
    out.string("/none");
    out.bool(false);
  }
  const frame = out.take();
  frame.writeInt32BE(frame.length - 4);
  return frame;
}

const lengthOf = (bytes: number) => Buffer.from(bytes.toString(16).padStart(8, "0"), "hex");

describe.each(canTransferSockets() ? [0, 1] : [0])("with %i I/O threads", (ioThreads) => {
  it.each([
    ["ClickHouse's multi-read is answered", true, () => frameOf(OpCode.multiRead, 65_409), "answered"],
    ["one with too many reads is refused", true, () => frameOf(OpCode.multiRead, KEEPER_READS_MAX + 1), "closed"],
    ["one with too many bytes is refused by its length", true, () => lengthOf(KEEPER_READ_BYTES_MAX + 1), "closed"],
    ["ClickHouse's write is refused", true, () => frameOf(OpCode.multi, 100), "closed"],
    ["another client's request is refused by its length", false, () => lengthOf(1001), "closed"],
  ])("above jute.maxbuffer, %s, and the features stay", { timeout: 120_000 }, async (_, isKeeper, bytes, outcome) => {
    const options = { clientPort: 0, frameBytesMax: 1000, clickhouseExtensions: true, ioThreads };
    await using server = await startServer(openMemoryEngine({ tables: STATE_TABLES }), options);
    const open = async (path: string) => {
      const socket = connect(server.address.port, "127.0.0.1");
      onTestFinished(() => void socket.destroy());
      const client = await RawClient.open(socket, { timeoutMs: 40_000 });
      const reply = await client.request(OpCode.getData, { path, watch: false });
      return { socket, client, features: reply?.value?.data?.[0] };
    };
    const { socket, client } = await open(isKeeper ? "/keeper/feature_flags" : "/");
    socket.removeAllListeners("data");
    const answered = once(socket, "data").then(
      ([reply]) => (reply.readInt32BE(4) === 7 && reply.readInt32BE(16) === 0 ? "answered" : "failed"),
      () => "closed",
    );
    socket.write(bytes());
    expect(await Promise.race([answered, client.closed.then(() => "closed")])).toBe(outcome);
    expect((await open("/keeper/feature_flags")).features).toBe(ALL_FEATURES);
  });
});
