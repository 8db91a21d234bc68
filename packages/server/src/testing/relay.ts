/**
 * One client's connection on its way through the gate. The relay passes bytes in both directions. It understands enough
 * of them to know the session, and which reply answers which request. The gate decides what goes wrong, and when.
 */
import type { Socket } from "node:net";
import { FrameSplitter, OpCode, ProtocolError } from "@rookery/protocol/client";

/** What the relay asks the gate. */
export interface RelayOwner {
  /** Whether no byte may pass, in either direction. */
  readonly paused: boolean;
  /** The direction that is held back while the other one passes. */
  readonly held: Direction | undefined;
  /** How long the server's bytes are kept back, in milliseconds. */
  readonly delayMs: number;
  /**
   * The longest frame that the server accepts. If the first bytes announce a longer one, they are no frame but, for
   * example, a four-letter word.
   */
  readonly frameBytesMax: number;
  /** Whether this reply gets lost, and the connection with it. The reply is to a request with a positive xid. */
  loses(reply: Reply): boolean;
  onClosed(relay: Relay): void;
  /** The passwords of the sessions that were granted through the gate, until their clients close them. */
  readonly passwords: Map<bigint, Uint8Array>;
}

/** The direction of bytes: what clients send, or what the server sends. */
export type Direction = "requests" | "replies";

export interface Reply {
  readonly session: bigint;
  readonly xid: number;
  readonly opcode: number;
  /** 0 if the server did what was asked. */
  readonly error: number;
}

/** Bytes for the client, or the end of its connection, which is queued in order with the bytes. */
interface DelayedOutput {
  readonly dueMs: number;
  readonly bytes: Buffer | undefined;
}

const INT32_MAX = 0x7fffffff;
const CONNECT_RESPONSE_BYTES_MIN = 36;
const REPLY_HEADER_BYTES = 16;

export class Relay {
  /** 0 until the server has granted a session. */
  session = 0n;
  private readonly owner: RelayOwner;
  private readonly client: Socket;
  private readonly upstream: Socket;
  private readonly requests: FrameSplitter;
  private readonly replies = new FrameSplitter(INT32_MAX);
  /** Whether the connection carries no frames. */
  private raw = false;
  private asked = false;
  private answered = false;
  /** The opcodes of requests without a reply, by their xid. */
  private readonly opcodes = new Map<number, number>();
  private delayed: DelayedOutput[] = [];
  private timer: NodeJS.Timeout | undefined;
  /** The server will send no more. What the client still sends goes nowhere. */
  private over = false;
  /** Each side's end waits for the end of a pause, as it would on a real network. */
  private clientGone = false;
  private upstreamGone = false;
  private open = 2;

  constructor(client: Socket, upstream: Socket, owner: RelayOwner) {
    this.owner = owner;
    this.client = client;
    this.upstream = upstream;
    this.requests = new FrameSplitter(owner.frameBytesMax);
    this.applyPause();
    client.on("data", (chunk: Buffer) => this.onRequestBytes(chunk));
    upstream.on("data", (chunk: Buffer) => this.onReplyBytes(chunk));
    client.on("drain", () => this.applyPause());
    upstream.on("drain", () => this.applyPause());
    client.on("end", () => {
      // Some clients half-close the connection behind a four-letter word, and then wait for the answer.
      if (this.over) client.destroySoon();
      else upstream.end();
    });
    upstream.on("end", () => this.onUpstreamGone());
    // A reset is an end like any other. The event "close" follows.
    client.on("error", () => {});
    upstream.on("error", () => {});
    client.on("close", () => {
      this.onClientGone();
      this.onOneClosed();
    });
    upstream.on("close", () => {
      this.onUpstreamGone();
      this.onOneClosed();
    });
  }

  /** Pauses or resumes both directions, as the gate now demands. */
  applyPause(): void {
    const { client, upstream, owner } = this;
    if (owner.paused || owner.held === "requests" || upstream.writableNeedDrain) client.pause();
    else client.resume();
    if (owner.paused || owner.held === "replies" || client.writableNeedDrain) upstream.pause();
    else upstream.resume();
    if (owner.paused) return;
    if (this.clientGone) upstream.destroySoon();
    if (this.upstreamGone) this.onUpstreamGone();
    this.deliver();
  }

  /** Ends the connection at once, for both sides. Resolves when this process has closed both sockets. */
  async cut(): Promise<void> {
    this.over = true;
    clearTimeout(this.timer);
    this.delayed = [];
    const sockets = [this.client, this.upstream].filter((socket) => !socket.closed);
    const closed = sockets.map((socket) => new Promise<void>((resolve) => socket.once("close", () => resolve())));
    for (const socket of sockets) socket.destroy();
    await Promise.all(closed);
  }

  // ── Requests ─────────────────────────────────────────────────────────────────────────────────────────────────

  private onRequestBytes(chunk: Buffer): void {
    if (this.over) {
      // The client has been told of the end and goes on sending. A reset tells it again.
      if (this.client.writableFinished) this.client.destroy();
      return;
    }
    if (!this.raw) {
      try {
        this.requests.push(chunk, this.onRequest);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        this.raw = true;
      }
    }
    this.upstream.write(chunk);
    if (this.upstream.writableNeedDrain) this.applyPause();
  }

  private readonly onRequest = (buffer: Buffer, start: number, end: number): boolean => {
    if (!this.asked) this.asked = true;
    else if (end - start >= 8) {
      const xid = buffer.readInt32BE(start);
      if (xid > 0) this.opcodes.set(xid, buffer.readInt32BE(start + 4));
    }
    return true;
  };

  private onClientGone(): void {
    this.over = true;
    this.clientGone = true;
    clearTimeout(this.timer);
    this.delayed = [];
    if (!this.owner.paused) this.upstream.destroySoon();
  }

  // ── Replies ──────────────────────────────────────────────────────────────────────────────────────────────────

  private onReplyBytes(chunk: Buffer): void {
    if (this.over) return;
    if (this.raw) this.post(chunk);
    else this.replies.push(chunk, this.onReply);
  }

  private readonly onReply = (buffer: Buffer, start: number, end: number): boolean => {
    if (this.over) return true;
    if (!this.answered) {
      this.answered = true;
      if (end - start >= CONNECT_RESPONSE_BYTES_MIN) this.onGranted(buffer, start);
    } else if (this.isLost(buffer, start, end)) {
      this.over = true;
      this.upstream.destroy();
      this.post(undefined);
      return true;
    }
    const framed = Buffer.allocUnsafe(end - start + 4);
    framed.writeInt32BE(end - start);
    buffer.copy(framed, 4, start, end);
    this.post(framed);
    return true;
  };

  private onGranted(buffer: Buffer, start: number): void {
    this.session = buffer.readBigInt64BE(start + 8);
    const password = Uint8Array.from(buffer.subarray(start + 20, start + CONNECT_RESPONSE_BYTES_MIN));
    if (this.session !== 0n) this.owner.passwords.set(this.session, password);
  }

  private isLost(buffer: Buffer, start: number, end: number): boolean {
    if (end - start < REPLY_HEADER_BYTES) return false;
    const xid = buffer.readInt32BE(start);
    const opcode = this.opcodes.get(xid);
    if (opcode === undefined) return false;
    this.opcodes.delete(xid);
    const error = buffer.readInt32BE(start + 12);
    if (opcode === OpCode.closeSession && error === 0) this.owner.passwords.delete(this.session);
    return this.owner.loses({ session: this.session, xid, opcode, error });
  }

  private onUpstreamGone(): void {
    this.upstreamGone = true;
    if (this.owner.paused || this.over) return;
    this.over = true;
    this.upstream.end();
    this.post(undefined);
  }

  private post(bytes: Buffer | undefined): void {
    this.delayed.push({ dueMs: performance.now() + this.owner.delayMs, bytes });
    this.deliver();
  }

  /** Delivers what is due, in order. */
  private deliver(): void {
    clearTimeout(this.timer);
    const { delayed, owner, client } = this;
    while (delayed.length > 0 && !owner.paused) {
      const { dueMs, bytes } = delayed[0] as DelayedOutput;
      const waitMs = owner.delayMs === 0 ? 0 : dueMs - performance.now();
      if (waitMs > 0) {
        this.timer = setTimeout(() => this.deliver(), Math.ceil(waitMs));
        return;
      }
      delayed.shift();
      if (bytes !== undefined) client.write(bytes);
      else client.end();
    }
    if (client.writableNeedDrain) this.upstream.pause();
  }

  private onOneClosed(): void {
    this.open--;
    if (this.open === 0) this.owner.onClosed(this);
  }
}
