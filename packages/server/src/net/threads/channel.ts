/**
 * An ordered, two-way channel between two threads. Records travel in a ring for each direction. Objects, sockets and
 * long payloads travel on a message port, and a record marks their place in the order.
 *
 * The channel never refuses: what does not fit the ring waits in a backlog. Its users bound what they have in flight.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort, type TransferListItem } from "node:worker_threads";
import { Fifo } from "@rookery/protocol/internal";
import { copyOf, createRing, RingReader, RingWriter } from "./ring.ts";

/**
 * The kind of a record that stands for a message. The kinds of users are positive, and negated if the payload is one.
 */
const MESSAGE = 0;
const NOTHING = Buffer.alloc(0);
/** How long the backlog waits for space in the ring, in milliseconds. */
const RETRY_MS = 1;
const RECORDS_PER_CLOCK_READ = 8;

/** One end of a channel. It can be sent to another thread, with its two ports in the transfer list. */
export interface ChannelEnd {
  readonly incoming: SharedArrayBuffer;
  readonly outgoing: SharedArrayBuffer;
  readonly messages: MessagePort;
  readonly wakeups: MessagePort;
}

export interface Receiver<Message> {
  /** @param isOwned - The receiver may keep `bytes`. Otherwise the payload is valid only during the call. */
  onRecord(kind: number, id: number, value: number, bytes: Buffer, start: number, end: number, isOwned: boolean): void;
  onMessage(message: Message): void;
}

export interface Pacing {
  /** How long records are delivered in one event-loop iteration, in milliseconds. */
  readonly sliceMs: number;
  /** Delays the wake-up of the other thread, so that one wake-up serves many records. */
  readonly defer: (task: () => void) => void;
}

interface Unsent {
  readonly kind: number;
  readonly id: number;
  readonly value: number;
  readonly bytes: Buffer;
}

export function createChannel(ringBytes: number): readonly [ChannelEnd, ChannelEnd] {
  const there = createRing(ringBytes);
  const back = createRing(ringBytes);
  const messages = new MessageChannel();
  const wakeups = new MessageChannel();
  return [
    { incoming: back, outgoing: there, messages: messages.port1, wakeups: wakeups.port1 },
    { incoming: there, outgoing: back, messages: messages.port2, wakeups: wakeups.port2 },
  ];
}

export class Channel<Out, In> {
  private readonly end: ChannelEnd;
  private readonly receiver: Receiver<In>;
  private readonly pacing: Pacing;
  private readonly writer: RingWriter;
  private readonly reader: RingReader;
  private readonly inlineBytesMax: number;
  private readonly backlog = new Fifo<Unsent>();
  private isFlushDue = false;
  private isClosed = false;

  constructor(end: ChannelEnd, receiver: Receiver<In>, pacing: Pacing) {
    this.end = end;
    this.receiver = receiver;
    this.pacing = pacing;
    this.writer = new RingWriter(end.outgoing);
    this.reader = new RingReader(end.incoming);
    this.inlineBytesMax = this.writer.payloadBytesMax >> 2;
    // Node delivers up to 1,000 messages in a row. Reading inside the listener could keep timers and sockets waiting.
    end.wakeups.on("message", () => setImmediate(this.receive));
  }

  /** Copies the payload. `kind` must be positive; `id` and `value` are 32-bit integers. */
  send(kind: number, id: number, value = 0, bytes: Buffer = NOTHING, start = 0, end = bytes.length): void {
    if (end - start <= this.inlineBytesMax) {
      this.write(kind, id, value, bytes, start, end);
      return;
    }
    const memory = copyOf(bytes, start, end).buffer as ArrayBuffer;
    this.end.messages.postMessage(memory, [memory]);
    this.write(-kind, id, value, NOTHING, 0, 0);
  }

  /** Sends a structured clone. If it throws, nothing was sent. */
  post(message: Out, transfer: readonly object[] = []): void {
    this.end.messages.postMessage(message, transfer as TransferListItem[]);
    this.write(MESSAGE, 0, 0, NOTHING, 0, 0);
  }

  /** Nothing more is sent or delivered. */
  close(): void {
    this.isClosed = true;
    this.backlog.clear();
    this.end.messages.close();
    this.end.wakeups.close();
  }

  private write(kind: number, id: number, value: number, bytes: Buffer, start: number, end: number): void {
    if (this.isClosed) return;
    if (this.backlog.length > 0 || !this.writer.write(kind, id, value, bytes, start, end))
      this.backlog.push({ kind, id, value, bytes: start === end ? NOTHING : copyOf(bytes, start, end) });
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    this.pacing.defer(this.flush);
  }

  private readonly flush = (): void => {
    const { backlog, writer } = this;
    for (let next = backlog.peek(); next !== undefined; next = backlog.peek()) {
      if (!writer.write(next.kind, next.id, next.value, next.bytes, 0, next.bytes.length)) break;
      backlog.shift();
    }
    if (writer.mustWake()) this.end.wakeups.postMessage(0);
    this.isFlushDue = backlog.length > 0;
    if (this.isFlushDue) setTimeout(this.flush, RETRY_MS);
  };

  private readonly receive = (): void => {
    const endMs = performance.now() + this.pacing.sliceMs;
    for (let count = 1; !this.isClosed && this.reader.read(this.deliver); count++) {
      if (count % RECORDS_PER_CLOCK_READ === 0 && performance.now() >= endMs) break;
    }
    if (!this.isClosed && !this.reader.sleep()) setImmediate(this.receive);
  };

  private readonly deliver = (kind: number, id: number, value: number, bytes: Buffer, start: number, end: number) => {
    if (kind > MESSAGE) {
      this.receiver.onRecord(kind, id, value, bytes, start, end, false);
      return;
    }
    const received = receiveMessageOnPort(this.end.messages);
    // The port is closed, because the other thread has ended.
    if (received === undefined) {
      this.close();
    } else if (kind === MESSAGE) {
      this.receiver.onMessage(received.message as In);
    } else {
      const owned = Buffer.from(received.message as ArrayBuffer);
      this.receiver.onRecord(-kind, id, value, owned, 0, owned.length, true);
    }
  };
}
