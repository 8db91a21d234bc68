/**
 * Changes the run-time limits for an operator whom the admin port has authorised. The write goes through a session of
 * `super` within the process. So no limit can lock the operator out, and a leader of any release can decide it.
 */
import {
  type Codec,
  connectRequest,
  ErrorCode,
  errorName,
  JuteReader,
  JuteWriter,
  OpCode,
  READ_ACL,
  requestCodecs,
} from "@rookery/protocol/client";
import { getDataResponse, type RequestOf, type RequestOpCode } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import { changeLimits, isWellFormed, LIMITS_PATH, type LimitsDocument, readLimits } from "../limits-document.ts";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import type { Transport } from "../runtime-interfaces.ts";

/** How often a change is tried when it conflicts with another, and its total timeout in milliseconds. */
const ATTEMPTS = 10;
const TIMEOUT_MS = 10_000;
const LOST = "the server is not serving, or the change timed out; it may have been applied, so check the limits";

/** Rejects with a `LimitsError` if the change is not allowed, and with another error if it could not be written. */
export async function setLimits(member: Member, target: unknown, changes: unknown): Promise<LimitsDocument> {
  changeLimits({}, target, changes);
  const session = new OwnSession(member);
  const timer = member.base.runtime.after(TIMEOUT_MS, () => session.destroy());
  try {
    await session.open();
    return await write(session, member.liveLimits.limits, target, changes);
  } finally {
    // A session that cannot be closed expires.
    await session.ask(OpCode.closeSession, undefined).catch(() => {});
    timer.stop();
    session.destroy();
  }
}

/** @param inForce - The limits to start from if the stored ones are malformed. */
async function write(
  session: OwnSession,
  inForce: LimitsDocument,
  target: unknown,
  changes: unknown,
): Promise<LimitsDocument> {
  const path = LIMITS_PATH;
  for (let attempt = 1; ; attempt++) {
    await session.ask(OpCode.sync, { path });
    const read = await session.ask(OpCode.getData, { path, watch: false });
    const found = read.code === ErrorCode.OK ? getDataResponse.decode(read.body) : undefined;
    const stored = found?.data ?? null;
    const limits = changeLimits(isWellFormed(stored) ? readLimits(stored).limits : inForce, target, changes);
    const data = Buffer.from(JSON.stringify(limits));
    if (data.length + 100 > session.bytesMax) throw new Error("the limits would be longer than jute.maxbuffer");
    const { code } = await (found === undefined
      ? session.ask(OpCode.create, { path, data, acl: READ_ACL, flags: 0 })
      : session.ask(OpCode.setData, { path, data, version: found.stat.version }));
    if (code === ErrorCode.OK) return limits;
    const isRace = code === ErrorCode.BADVERSION || code === ErrorCode.NODEEXISTS || code === ErrorCode.NONODE;
    if (!isRace || attempt === ATTEMPTS) throw new Error(`${path} could not be written: ${errorName(code) ?? code}`);
  }
}

/** A connection without a socket, with one request at a time. */
class OwnSession implements Transport {
  readonly address = "127.0.0.1";
  readonly port = 0;
  readonly identities: readonly Identity[];
  readonly bytesMax: number;
  private readonly client: Client;
  private awaited: { resolve(frame: Buffer): void; reject(error: Error): void } | undefined;
  private received = Buffer.alloc(0);
  private xid = 0;

  constructor(private readonly member: Member) {
    const { enforceAuthSchemes = [], frameBytesMax } = member.base.options;
    this.identities = [
      { scheme: "super", id: "" },
      ...enforceAuthSchemes.map((scheme) => ({ scheme, id: "admin-port" })),
    ];
    this.bytesMax = frameBytesMax;
    this.client = member.connections.accept(this);
  }

  async open(): Promise<void> {
    const record = {
      protocolVersion: 0,
      lastZxidSeen: 0n,
      timeoutMs: TIMEOUT_MS,
      sessionId: 0n,
      password: new Uint8Array(16),
      readOnly: false,
    };
    await this.send((out) => connectRequest.encode(out, record));
  }

  async ask<O extends RequestOpCode>(opcode: O, record: RequestOf<O>): Promise<{ code: number; body: JuteReader }> {
    const reply = await this.send((out) => {
      out.int(++this.xid);
      out.int(opcode);
      (requestCodecs[opcode] as Codec<unknown>).encode(out, record);
    });
    return { code: reply.readInt32BE(12), body: new JuteReader(reply, 16) };
  }

  private send(encode: (out: JuteWriter) => void): Promise<Buffer> {
    const { member, client } = this;
    if (client.state === "closed" || member.base.isEnding) return Promise.reject(new Error(LOST));
    const out = new JuteWriter();
    encode(out);
    const frame = out.take();
    return new Promise((resolve, reject) => {
      this.awaited = { resolve, reject };
      member.pump.begin(client);
      member.pump.receive(client, frame, 0, frame.length);
      member.pump.end(client);
    });
  }

  write(bytes: Buffer): boolean {
    this.received = Buffer.concat([this.received, bytes]);
    if (this.received.length < 4 || this.received.length < 4 + this.received.readInt32BE(0)) return true;
    this.awaited?.resolve(this.received.subarray(4));
    this.received = Buffer.alloc(0);
    return true;
  }

  pendingBytes(): number {
    return 0;
  }

  resume(): void {}

  end(): void {
    this.destroy();
  }

  destroy(): void {
    this.member.connections.closed(this.client);
    this.awaited?.reject(new Error(LOST));
  }
}
