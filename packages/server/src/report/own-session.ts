/** A session within the process, for a visitor whom the admin port has admitted. */
import {
  type Codec,
  connectRequest,
  connectResponse,
  JuteReader,
  JuteWriter,
  OpCode,
  requestCodecs,
  type WatcherEvent,
  watcherEvent,
  Xid,
} from "@rookery/protocol/client";
import type { RequestOf, RequestOpCode } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import type { Timer, Transport } from "../runtime-interfaces.ts";

/** How long a request may wait for its reply, and the session's timeout, in milliseconds. */
const TIMEOUT_MS = 10_000;
const REPLY_HEADER_BYTES = 16;

/** The connection has ended, or the reply took too long. A write may have been applied. */
export class SessionLostError extends Error {
  override readonly name = "SessionLostError";
}

export class RequestTooLargeError extends Error {
  override readonly name = "RequestTooLargeError";
}

export interface Reply {
  readonly code: number;
  readonly body: JuteReader;
}

/** A connection without a socket, with one request at a time. */
export class OwnSession implements Transport {
  readonly port = 0;
  readonly isAdmitted = true;
  /** Called in the middle of the member's work, so they must not use the member. */
  onEvent: (event: WatcherEvent) => void = () => {};
  onEnd: () => void = () => {};
  private readonly client: Client;
  private awaited: { resolve(frame: Buffer): void; reject(error: Error): void } | undefined;
  private pinging: Timer | undefined;
  private received = Buffer.alloc(0);
  private xid = 0;

  /** @param identities - Those besides the address. */
  constructor(
    private readonly member: Member,
    readonly address: string,
    readonly identities: readonly Identity[],
  ) {
    this.client = member.connections.accept(this);
  }

  async open(): Promise<void> {
    const out = new JuteWriter();
    connectRequest.encode(out, {
      protocolVersion: 0,
      lastZxidSeen: 0n,
      timeoutMs: TIMEOUT_MS,
      sessionId: 0n,
      password: new Uint8Array(16),
      readOnly: true,
    });
    const { timeoutMs } = connectResponse.decode(new JuteReader(await this.exchange(out.take())));
    if (this.isEnded || timeoutMs <= 0) throw new SessionLostError();
    this.pinging = this.member.base.runtime.every(timeoutMs / 3, () => {
      const ping = new JuteWriter();
      ping.int(Xid.ping);
      ping.int(OpCode.ping);
      this.deliver(ping.take());
    });
  }

  /** @param append - Writes what follows the request's record. */
  async ask<O extends RequestOpCode>(
    opcode: O,
    record: RequestOf<O>,
    append?: (out: JuteWriter) => void,
  ): Promise<Reply> {
    const out = new JuteWriter();
    out.int(++this.xid);
    out.int(opcode);
    (requestCodecs[opcode] as Codec<unknown>).encode(out, record);
    append?.(out);
    const frame = out.take();
    if (frame.length > this.member.base.options.frameBytesMax) throw new RequestTooLargeError();
    const reply = await this.exchange(frame);
    return { code: reply.readInt32BE(12), body: new JuteReader(reply, REPLY_HEADER_BYTES) };
  }

  /** Never rejects: a session that cannot be closed expires. */
  async close(): Promise<void> {
    await this.ask(OpCode.closeSession, undefined).catch(() => {});
    this.destroy();
  }

  private get isEnded(): boolean {
    return this.client.state === "closed" || this.member.base.isEnding;
  }

  private exchange(frame: Buffer): Promise<Buffer> {
    if (this.isEnded) return Promise.reject(new SessionLostError());
    const timeout = this.member.base.runtime.after(TIMEOUT_MS, () => this.destroy());
    return new Promise<Buffer>((resolve, reject) => {
      this.awaited = { resolve, reject };
      this.deliver(frame);
    }).finally(() => timeout.stop());
  }

  private deliver(frame: Buffer): void {
    if (this.isEnded) {
      this.destroy();
      return;
    }
    const { member, client } = this;
    member.pump.begin(client);
    member.pump.receive(client, frame, 0, frame.length);
    member.pump.end(client);
  }

  write(bytes: Buffer): boolean {
    this.received = Buffer.concat([this.received, bytes]);
    while (this.received.length >= 4 && this.received.length >= 4 + this.received.readInt32BE(0)) {
      const frame = this.received.subarray(4, 4 + this.received.readInt32BE(0));
      this.received = this.received.subarray(4 + frame.length);
      const xid = frame.readInt32BE(0);
      if (xid === Xid.notification) this.onEvent(watcherEvent.decode(new JuteReader(frame, REPLY_HEADER_BYTES)));
      else if (xid !== Xid.ping) this.awaited?.resolve(frame);
    }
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
    this.pinging?.stop();
    this.member.connections.closed(this.client);
    this.awaited?.reject(new SessionLostError());
    this.onEnd();
  }
}
