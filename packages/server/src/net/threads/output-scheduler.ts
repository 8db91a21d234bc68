/**
 * Sends the long output of one I/O thread's connections, in turn. It bounds the bytes in flight, because the thread
 * handles records in order: a short reply waits for all chunks before it.
 */
import { Fifo } from "@rookery/protocol/internal";
import type { OutputPart } from "../../runtime-interfaces.ts";
import type { Channel } from "./channel.ts";
import { ARENA_BYTES, type MainMessage, ToWorker, type WorkerMessage } from "./protocol.ts";
import { ReplyArena } from "./reply-arena.ts";

/** The kernel copies this much in about a millisecond. */
const IN_FLIGHT_BYTES_MAX = 2 << 20;

interface Sender {
  /** Calls {@link ChunkScheduler.send}, unless the connection has closed meanwhile. */
  sendChunk(): void;
}

export class ChunkScheduler {
  /** How many connections have long output. */
  senders = 0;
  private inFlightBytes = 0;
  private readonly waiting = new Fifo<Sender>();
  private readonly arena: ReplyArena;

  constructor(private readonly channel: Channel<WorkerMessage, MainMessage>) {
    this.arena = new ReplyArena(ARENA_BYTES, (offset, bytes, start, end) =>
      channel.send(ToWorker.store, 0, offset, bytes, start, end),
    );
  }

  /** @param isShort - All that the connection has to send is one chunk. It does not wait behind the others. */
  schedule(sender: Sender, isShort: boolean): void {
    if (isShort || this.inFlightBytes < IN_FLIGHT_BYTES_MAX) sender.sendChunk();
    else this.waiting.push(sender);
  }

  /** Returns how many bytes it has sent. They must be {@link settled} later. */
  send(id: number, parts: Fifo<OutputPart>, skipped: number, bytesMax: number): number {
    const { ranges, bytes } = this.arena.prepareChunk(parts, skipped, bytesMax);
    const payload = Buffer.allocUnsafe(4 * ranges.length);
    for (let at = 0; at < ranges.length; at++) payload.writeInt32LE(ranges[at] as number, 4 * at);
    this.channel.send(ToWorker.sendChunk, id, bytes, payload);
    this.inFlightBytes += bytes;
    return bytes;
  }

  /** The thread has answered a chunk of so many bytes, or its connection has closed. */
  settled(bytes: number): void {
    this.inFlightBytes -= bytes;
    while (this.inFlightBytes < IN_FLIGHT_BYTES_MAX && this.waiting.length > 0) this.waiting.shift()?.sendChunk();
  }
}
