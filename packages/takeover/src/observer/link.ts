/** One connection to a quorum port. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { JuteReader } from "@rookery/protocol/client";
import { ByteSource } from "@rookery/zookeeper-files/internal";
import type { HostPort } from "../settings.ts";
import { PACKET_BYTES_MAX, type Packet, packetIn } from "./packets.ts";

/** The connect timeout is short: a host that is down may not respond, and may be the leader soon after. */
const CONNECT_MS = 2000;
/**
 * The limit of unsent bytes. The member applies backpressure long before; only the clients' identities, which go with
 * each request, can add up to this.
 */
const UNSENT_BYTES_MAX = 64 << 20;

export class Link {
  readonly endpoint: HostPort;
  readonly source = new ByteSource(this.#chunks());
  #socket: Socket;
  readonly #plain: Socket;
  #silence: NodeJS.Timeout | undefined;
  #heard = 0;
  #why: Error | undefined;

  /** Begins to connect. */
  constructor(endpoint: HostPort) {
    this.endpoint = endpoint;
    this.#plain = connect({ ...endpoint, noDelay: true }).on("error", () => {});
    this.#socket = this.#plain;
    this.setReadTimeout(CONNECT_MS);
  }

  /** Rejects if the connection is refused. */
  async connected(): Promise<void> {
    await once(this.#plain, "connect");
  }

  /** Must be called before anything is read. */
  async secure(upgrade: (socket: Socket) => Promise<Socket>): Promise<void> {
    this.#socket = await upgrade(this.#plain);
  }

  /** Sets the read timeout: the connection ends when the other side has sent nothing for this long. */
  setReadTimeout(ms: number): void {
    clearTimeout(this.#silence);
    if (this.#why !== undefined) return;
    this.#silence = setTimeout(() => {
      const heard = this.#heard;
      // What has arrived during a pause of this process is read first.
      setImmediate(() => heard === this.#heard && this.close(new Error(`it has sent nothing for ${ms} ms`)));
    }, ms);
  }

  read<T>(read: (input: JuteReader) => T, bytesMax: number): Promise<T> {
    if (this.#why !== undefined) return Promise.reject(this.#why);
    return this.source.record(read, bytesMax);
  }

  packet(): Promise<Packet> {
    return this.read(packetIn, PACKET_BYTES_MAX);
  }

  /** Packets of one event-loop iteration leave in one write. */
  readonly send = (bytes: Buffer): void => {
    const socket = this.#socket;
    if (this.#why !== undefined) return;
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    socket.write(bytes);
    if (socket.writableLength > UNSENT_BYTES_MAX) this.close(new Error("it does not read what it is sent"));
  };

  /** Closes the connection. Pending calls reject with `why`. */
  close(why: Error = new Error("the observer has disconnected")): void {
    this.#why ??= why;
    clearTimeout(this.#silence);
    this.#socket.destroy(this.#why);
    this.#plain.destroy(this.#why);
  }

  async *#chunks(): AsyncGenerator<Buffer, never> {
    try {
      for await (const chunk of this.#socket) {
        this.#heard++;
        this.#silence?.refresh();
        yield chunk;
      }
    } catch (error) {
      throw this.#why ?? error;
    }
    throw this.#why ?? new Error("it has closed the connection");
  }
}
