/** A quorum port on the loopback address, at which a test plays ZooKeeper's leader packet by packet. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { ByteSource } from "@rookery/zookeeper-files/internal";
import { onTestFinished } from "vitest";
import { PACKET, SIGNATURE } from "../src/observer/packets.ts";
import { at, transactionOf } from "./stopped-host.ts";

export const LINES = "server.1=127.0.0.1:2888:3888:participant\nversion=0";

export function bytesOf(write: (out: JuteWriter) => void): Buffer {
  const out = new JuteWriter();
  write(out);
  return out.take();
}

/** A znode as a leader sends it. @param created - How many children were created below it. */
export type SentZnode = readonly [path: string, data?: string, zxid?: bigint, created?: number];

export class ScriptedLeader {
  port = 0;
  readonly #calls: Socket[] = [];
  readonly #server = createServer((socket) => {
    this.#calls.push(socket.on("error", () => {}));
    onTestFinished(() => void socket.destroy());
  });

  static async open(): Promise<ScriptedLeader> {
    const leader = new ScriptedLeader();
    const server = leader.#server;
    await once(server.listen(0, "127.0.0.1"), "listening");
    leader.port = (server.address() as AddressInfo).port;
    onTestFinished(() => void server.close());
    return leader;
  }

  async call(): Promise<Call> {
    if (this.#calls.length === 0) await once(this.#server, "connection");
    return new Call(this.#calls.shift() as Socket);
  }

  /** Takes the next call up to the observer's ACKEPOCH. */
  async greet(epoch: number): Promise<Call> {
    const call = await this.call();
    await call.next(PACKET.observerInfo);
    call.say(PACKET.leaderInfo, at(epoch, 0));
    call.epoch = epoch;
    call.asksFrom = (await call.next(PACKET.ackEpoch)).zxid;
    return call;
  }
}

export class Call {
  epoch = 0;
  /** The zxid of the observer's ACKEPOCH. */
  asksFrom = 0n;
  readonly #socket: Socket;
  readonly #source: ByteSource;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#source = new ByteSource(socket);
  }

  /** Skips packets of other types. */
  async next(type: number) {
    for (;;) {
      const packet = await this.#source.record((input) => {
        const head = { type: input.int(), zxid: input.long(), data: Buffer.from(input.buffer() ?? []) };
        const identities = Array.from({ length: input.count() }, () => `${input.text()}:${input.text()}`);
        return { ...head, identities };
      }, 1 << 20);
      if (packet.type === type) return packet;
    }
  }

  async request() {
    const { data, identities } = await this.next(PACKET.request);
    const input = new JuteReader(data);
    return { session: input.long(), cxid: input.int(), opcode: input.int(), body: data.subarray(16), identities };
  }

  /** Resolves when the observer has disconnected. */
  async ended(): Promise<void> {
    await this.next(Number.NaN).catch(() => {});
  }

  hangUp(): void {
    this.#socket.destroy();
  }

  say(type: number, zxid = -1n, data: Uint8Array | null = null): void {
    const packet = bytesOf((out) => {
      out.int(type);
      out.long(zxid);
      out.buffer(data);
      out.int(-1);
    });
    this.#socket.write(packet);
  }

  snap(zxid: bigint, znodes: readonly SentZnode[] = [], createdAtRoot = 0, sessions: readonly bigint[] = []): void {
    this.say(PACKET.snap, zxid);
    const own: SentZnode[] = [
      ["", "", 0n, createdAtRoot],
      ["/zookeeper"],
      ["/zookeeper/quota"],
      ["/zookeeper/config", LINES],
    ];
    const state = bytesOf((out) => {
      out.int(sessions.length);
      for (const session of sessions) {
        out.long(session);
        out.int(300_000);
      }
      out.int(0);
      for (const [path, data = "", czxid = 0n, created = 0] of [...own, ...znodes]) {
        out.string(path);
        out.buffer(Buffer.from(data));
        for (const long of [-1n, czxid, czxid, 0n, 0n]) out.long(long);
        for (const int of [0, created, 0]) out.int(int);
        for (const long of [0n, czxid]) out.long(long);
      }
      out.string("/");
      out.string(SIGNATURE);
    });
    this.#socket.write(state);
  }

  inform(transaction: ZkTransaction, digest?: bigint): void {
    this.say(PACKET.inform, transaction.zxid, recordOf(transaction, digest));
  }

  commit(transaction: ZkTransaction): void {
    this.say(PACKET.proposal, transaction.zxid, recordOf(transaction));
    this.say(PACKET.commit, transaction.zxid);
  }

  async upToDate(lines = LINES): Promise<void> {
    this.say(PACKET.newLeader, at(this.epoch, 0), Buffer.from(lines));
    await this.next(PACKET.ack);
    this.say(PACKET.upToDate);
  }

  /** Answers the next request, which must be for a session. Resolves to the session. */
  async grantSession(zxid: bigint): Promise<bigint> {
    const { session, cxid, opcode, body } = await this.request();
    if (opcode !== OpCode.createSession) throw new Error(`a request with opcode ${opcode}`);
    this.inform({ ...transactionOf(zxid, { type: "createSession", timeoutMs: body.readInt32BE() }), session, cxid });
    return session;
  }
}

function recordOf({ session, cxid, zxid, timeMs, type, body }: ZkTransaction, digest?: bigint): Buffer {
  return bytesOf((out) => {
    out.long(session);
    out.int(cxid);
    out.long(zxid);
    out.long(timeMs);
    out.int(type);
    out.raw(body);
    if (digest === undefined) return;
    out.int(2);
    out.long(digest);
  });
}
