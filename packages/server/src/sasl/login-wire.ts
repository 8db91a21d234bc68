/**
 * The bytes by which members authenticate to each other. The member that calls begins with {@link MAGIC}, with which no
 * message begins. Then the two sides send tokens in turn. A byte for its kind and its length (u32, big-endian) precede
 * each token.
 */
import type { Socket } from "node:net";
import { SaslError } from "@rookery/credentials";
import { InterruptedError } from "../secure/handshake-error.ts";

/**
 * Read as a message's length prefix, these bytes exceed the limit of a handshake, so no message can be mistaken for
 * them.
 */
const MAGIC = Buffer.from("RKSASL01");
export const KIND = { token: 0, done: 1, refused: 2 } as const;
const HEAD_BYTES = 5;
const TOKEN_BYTES_MAX = 1 << 16;
/** How long the other side may take to read a rejection, in milliseconds. */
const REJECTION_TIMEOUT_MS = 1000;

/**
 * The errors for a connection that closes during authentication. The first is for the side that accepted it, the second
 * for the side that dialled.
 */
const DIALLER_CLOSED = "it closed the connection during SASL authentication: see its log";
const ACCEPTOR_CLOSED =
  "it closed the connection during SASL authentication: perhaps quorum.auth.enableSasl is not set there, or its version does not support it";

export interface Frame {
  readonly kind: number;
  readonly token: Buffer;
}

export function frameOf(kind: number, token: Uint8Array): Buffer {
  const frame = Buffer.alloc(HEAD_BYTES + token.length);
  frame[0] = kind;
  frame.writeUInt32BE(token.length, 1);
  frame.set(token, HEAD_BYTES);
  return frame;
}

/**
 * A socket during an authentication. **Invariant**: it holds no more than one token and the bytes that arrived with the
 * token's end.
 */
export class SaslWire {
  private readonly socket: Socket;
  private held: Buffer = Buffer.alloc(0);
  private wanted = 0;
  private wake: (() => void) | undefined;
  private isEnded = false;
  private readonly left: string;

  /** @param isDialler - Whether this side has called. */
  constructor(socket: Socket, isDialler: boolean) {
    this.socket = socket;
    this.left = isDialler ? ACCEPTOR_CLOSED : DIALLER_CLOSED;
    socket.on("data", this.onData);
    socket.on("close", this.onClose);
  }

  /** Removes the listeners, and leaves the socket paused. Bytes that arrived after the authentication are put back. */
  release(): void {
    const { socket, held } = this;
    socket.off("data", this.onData);
    socket.off("close", this.onClose);
    if (this.isEnded) return;
    socket.pause();
    if (held.length > 0) socket.unshift(held);
  }

  private readonly onData = (chunk: Buffer) => {
    this.held = this.held.length === 0 ? chunk : Buffer.concat([this.held, chunk]);
    if (this.held.length < this.wanted) return;
    // The two sides strictly alternate. Anything further stays in the kernel's buffer until it is needed.
    this.socket.pause();
    this.wake?.();
  };

  private readonly onClose = () => {
    this.isEnded = true;
    this.wake?.();
  };

  /** Resolves when so many bytes have arrived. */
  private async has(bytes: number): Promise<void> {
    this.wanted = bytes;
    while (this.held.length < bytes) {
      if (this.isEnded || this.socket.destroyed) throw new InterruptedError(this.left);
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        this.socket.resume();
      });
    }
  }

  private take(bytes: number): Buffer {
    const taken = this.held.subarray(0, bytes);
    this.held = this.held.subarray(bytes);
    return taken;
  }

  begin(): void {
    this.socket.write(MAGIC);
  }

  /** Whether the other side begins an authentication. If not, its bytes stay unread. */
  async peerStartsSasl(): Promise<boolean> {
    await this.has(MAGIC.length);
    if (!this.held.subarray(0, MAGIC.length).equals(MAGIC)) return false;
    this.take(MAGIC.length);
    return true;
  }

  send(kind: number, token: Uint8Array): void {
    this.socket.write(frameOf(kind, token));
  }

  async read(): Promise<Frame> {
    await this.has(HEAD_BYTES);
    const head = this.take(HEAD_BYTES);
    const length = head.readUInt32BE(1);
    if (length > TOKEN_BYTES_MAX) throw new SaslError(`a token of ${length} bytes`);
    await this.has(length);
    return { kind: head[0] as number, token: this.take(length) };
  }

  /** Like {@link read}, for the side that calls. It throws an error for a refusal. */
  async readOrThrow(): Promise<Frame> {
    const frame = await this.read();
    if (frame.kind !== KIND.refused) return frame;
    throw new Error(`the peer rejected this server's credentials: ${frame.token.toString("utf8", 0, 500)}`);
  }

  /**
   * Sends the last bytes and ends the connection. Resolves when the other side has had time to read them. If the socket
   * were closed with unread bytes, these last bytes might not arrive.
   */
  end(bytes: Buffer): Promise<void> {
    const { socket } = this;
    socket.off("data", this.onData);
    this.held = Buffer.alloc(0);
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, REJECTION_TIMEOUT_MS);
      socket.once("close", () => {
        clearTimeout(timer);
        resolve();
      });
      socket.resume();
      socket.end(bytes);
    });
  }
}
