/**
 * The socket of one client. It splits incoming bytes into frames, recognises a four-letter word before the first frame,
 * and writes replies. It runs in the main thread or in an I/O thread, and knows the member only through its events.
 */
import type { Socket } from "node:net";
import { FrameSplitter, ProtocolError } from "@rookery/protocol/client";
import type { Identity } from "@rookery/tree";
import type { Transport } from "../runtime-interfaces.ts";
import { descriptorOf, writeAtOnce } from "./descriptors.ts";
import { LARGE_FRAME_BYTES } from "./large-frames.ts";

/** What a connection needs of the server's options. */
export interface Framing {
  readonly frameBytesMax: number;
  /** The four-letter words, each with the length of its argument in bytes. */
  readonly words: ReadonlyMap<string, number>;
}

/** A transport with the calls that only the network layer makes. */
export interface ClientTransport extends Transport {
  /** Discards all that the client still sends. */
  discardInput(): void;
  /** Like `end`, for a client that has already closed its side. */
  shutdown(): void;
}

export type FrameError = Pick<ProtocolError, "code" | "value" | "message">;

export interface ConnectionEvents {
  /** The socket must not be read until the next `resume`. */
  readonly isStalled: boolean;
  /** The frames of one chunk come between `beginChunk` and `endChunk`. */
  beginChunk(): void;
  endChunk(): void;
  /**
   * The frame's length field precedes `start`, and the buffer is never overwritten. After a false, no frame follows
   * until the next `resume`.
   */
  frame(buffer: Buffer, start: number, end: number): boolean;
  /** Requests memory for large frames. @param isIncomplete - The last of them has not been delivered yet. */
  reserve(bytes: number, isIncomplete: boolean): void;
  /** The client has sent a four-letter word. No frame follows. */
  word(word: string, argument: Buffer): void;
  /** The stream is corrupt. The receiver must close the connection. */
  malformed(error: FrameError): void;
  /** The client has closed its side. */
  peerEnded(): void;
  /** The kernel has taken all pending bytes. */
  drained(): void;
  /** A socket error, such as a reset. `closed` follows. */
  failed(message: string): void;
  closed(): void;
}

export class Connection implements ClientTransport {
  readonly address: string;
  readonly port: number;
  readonly secure: boolean;
  readonly identities: readonly Identity[] | undefined;
  readonly writeAtOnce: ((parts: Buffer[]) => number) | undefined;
  private readonly socket: Socket;
  private readonly words: Framing["words"];
  private readonly events: ConnectionEvents;
  private splitter: FrameSplitter;
  /** The bytes that are being split. Frames within them may be kept; frames elsewhere must be copied. */
  private chunk: Buffer = NOTHING;
  /** The first bytes, until it is clear whether they are a four-letter word. */
  private head: Buffer | undefined = NOTHING;
  private ended = false;
  private isDiscarding = false;
  /** Memory was requested for the incomplete frame. */
  private hasReserved = false;
  /** The bytes of the current chunk's large frames that were complete before memory could be requested. */
  private unreservedBytes = 0;
  /** The stream's next byte is not the client's, but was put there by {@link pause}. */
  private hasFiller = false;

  /** @param identities - The identities that the client has proved before its first byte, with a certificate. */
  constructor(
    socket: Socket,
    { frameBytesMax, words }: Framing,
    identities: readonly Identity[] | undefined,
    eventsFor: (connection: Connection) => ConnectionEvents,
  ) {
    this.socket = socket;
    this.words = words;
    this.identities = identities;
    this.address = plainAddress(socket.remoteAddress ?? "");
    this.port = socket.remotePort ?? 0;
    this.secure = "encrypted" in socket;
    const isDirect = !this.secure && (descriptorOf(socket) ?? -1) >= 0;
    this.writeAtOnce = isDirect ? (parts) => writeAtOnce(socket, parts) : undefined;
    this.splitter = new FrameSplitter(frameBytesMax);
    this.events = eventsFor(this);
    socket.on("data", (chunk: Buffer) => this.onData(chunk));
    // Node would answer the peer's end at once, however many peers end in one event-loop iteration.
    socket.allowHalfOpen = true;
    socket.on("end", () => {
      if (!this.isDiscarding) this.events.peerEnded();
    });
    socket.on("error", (error) => this.events.failed(error.message));
    socket.on("close", () => {
      this.events.closed();
      // A reservation for a large frame may keep this object alive for a while. Free the incomplete frame now.
      this.splitter = new FrameSplitter();
    });
  }

  write(bytes: Buffer): boolean {
    if (this.ended) return false;
    const taken = this.secure ? 0 : writeAtOnce(this.socket, bytes);
    if (taken === bytes.length) return true;
    this.socket.write(taken === 0 ? bytes : bytes.subarray(taken), this.onWritten);
    // Node hands the bytes to the kernel at once. What the kernel does not take stays in the buffer, and counts as
    // writable length.
    return !this.secure && this.socket.writableLength === 0;
  }

  private readonly onWritten = (): void => {
    if (this.socket.writableLength === 0) this.events.drained();
  };

  pendingBytes(): number {
    // A socket that is closing takes nothing more, so it must not look drained.
    return this.socket.writableLength || (this.socket.writable ? 0 : 1);
  }

  resume(): void {
    if (!this.isDiscarding && !this.events.isStalled) this.socket.resume();
  }

  allowFrames(bytesMax: number): void {
    this.splitter.allowFrames(bytesMax);
  }

  discardInput(): void {
    this.isDiscarding = true;
    this.socket.resume();
  }

  /** Requests memory for the chunk's large frames, including one that has only begun. */
  private reserveFrames(): void {
    const { splitter, unreservedBytes } = this;
    const isLarge = !this.hasReserved && splitter.announcedBytes > LARGE_FRAME_BYTES;
    // A length field alone reserves nothing.
    if (isLarge && unreservedBytes + splitter.heldBytes > LARGE_FRAME_BYTES / 2) {
      this.hasReserved = true;
      this.events.reserve(unreservedBytes + splitter.announcedBytes, true);
    } else if (unreservedBytes > 0) {
      this.events.reserve(unreservedBytes, false);
    }
  }

  /**
   * Stops reading from the kernel. A paused stream reads on while it is empty, which would take 64 KiB per connection.
   * @param rest - The bytes of the current chunk that were not taken.
   */
  private pause(rest: Buffer): void {
    this.socket.pause();
    this.hasFiller = rest.length === 0;
    this.socket.unshift(this.hasFiller ? FILLER : rest);
  }

  shutdown(): void {
    this.socket.end();
  }

  end(): void {
    const { socket } = this;
    this.ended = true;
    // Node counts the bytes that the peer takes as activity, even within one long write.
    socket.setTimeout(LINGER_MS, () => socket.destroy());
    // Bytes that the peer sends count as activity, too, whether or not it reads. So a second timer limits the whole
    // time, by how much the peer still has to read.
    let linger = setTimeout(() => socket.destroy(), LINGER_MS + socket.writableLength / TAKEN_BYTES_PER_MS_MIN);
    socket.once("finish", () => {
      clearTimeout(linger);
      linger = setTimeout(() => socket.destroy(), LINGER_MS);
    });
    socket.once("close", () => clearTimeout(linger));
    socket.end();
    // The peer may never close its side.
    this.discardInput();
  }

  destroy(): void {
    this.ended = true;
    this.isDiscarding = true;
    this.socket.destroy();
  }

  private onData(bytes: Buffer): void {
    const chunk = this.hasFiller ? bytes.subarray(FILLER.length) : bytes;
    this.hasFiller = false;
    if (this.isDiscarding || chunk.length === 0) return;
    if (this.head !== undefined) {
      const first = this.opening(chunk);
      if (first === undefined) return;
      this.chunk = first;
    } else {
      this.chunk = chunk;
    }
    const { events } = this;
    events.beginChunk();
    const taken = this.split();
    if (!this.isDiscarding) this.reserveFrames();
    if (!this.isDiscarding && (taken < this.chunk.length || events.isStalled)) this.pause(this.chunk.subarray(taken));
    this.unreservedBytes = 0;
    this.chunk = NOTHING;
    events.endChunk();
  }

  /** Delivers the chunk's frames until the receiver stops them. Returns how many bytes were taken. */
  private split(): number {
    try {
      return this.splitter.split(this.chunk, this.onFrame);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.isDiscarding = true;
      this.events.malformed(error);
      return 0;
    }
  }

  private readonly onFrame = (buffer: Buffer, start: number, end: number): boolean => {
    if (end - start > LARGE_FRAME_BYTES && !this.hasReserved) this.unreservedBytes += end - start;
    if (buffer === this.chunk) return this.events.frame(buffer, start, end);
    this.hasReserved = false;
    // A frame that fills little of its memory is copied all the same, since only its own bytes count against the
    // bounds.
    if (this.splitter.releasesFrame && end - start > buffer.length * 0.9) return this.events.frame(buffer, start, end);
    const own = Buffer.from(buffer.subarray(start - LENGTH_BYTES, end));
    return this.events.frame(own, LENGTH_BYTES, own.length);
  };

  /**
   * Returns the first bytes of the connection once it is clear that they are frames. Returns undefined while that is
   * open, and for a four-letter word.
   */
  private opening(chunk: Buffer): Buffer | undefined {
    const head = (this.head as Buffer).length === 0 ? chunk : Buffer.concat([this.head as Buffer, chunk]);
    this.head = head;
    if (head.length < 4) return undefined;
    const word = head.toString("latin1", 0, 4);
    const argumentBytes = this.words.get(word);
    if (argumentBytes === undefined) {
      this.head = undefined;
      return head;
    }
    if (head.length < 4 + argumentBytes) return undefined;
    this.head = NOTHING;
    this.isDiscarding = true;
    this.events.word(word, head.subarray(4, 4 + argumentBytes));
    return undefined;
  }
}

/** The size of a frame's length field. */
export const LENGTH_BYTES = 4;
const NOTHING = Buffer.alloc(0);
const FILLER = Buffer.alloc(1);
/**
 * How long a connection that this server ended may stay half open, or may take none of the bytes that are left for it,
 * in milliseconds.
 */
export const LINGER_MS = 2000;
/** The slowest peer that the server waits for takes 16 kB per second. */
export const TAKEN_BYTES_PER_MS_MIN = 16;

/** Writes an IPv4-mapped IPv6 address as IPv4. */
export function plainAddress(address: string): string {
  return address.startsWith("::ffff:") && address.includes(".") ? address.slice(7) : address;
}
