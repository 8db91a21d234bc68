/**
 * One direction of a simulated TCP connection. Bytes arrive in order or not at all. The pipe knows where the peers'
 * messages begin, so that a fault can strike between any two of them.
 */
import type { Rates, Stream } from "@rookery/stage";

export interface NetworkRates extends Rates {
  /** The probability that a connection stalls behind a message, and the mean length of such a stall. */
  readonly stalling?: { readonly probability: number; readonly meanUs: number };
  /** The bandwidth of each connection. Undefined: bytes take no time. */
  readonly bytesPerMs?: number;
}

/** What a pipe needs from the network. Times are in microseconds. */
export interface Medium {
  readonly now: number;
  readonly rates: NetworkRates;
  after(delayUs: number, call: () => void): void;
  inProcess(host: number, at: number, call: () => void): void;
}

/** The way from one host to another, which all their connections share. */
export class Route {
  /** Cuts may overlap. Nothing passes until each of them has ended. */
  cuts = 0;
  cloggedUntil = 0;
  /** The last time at which a fault of this route, or of one of its connections, still has an effect. */
  troubledUntil = 0;
  /** Like {@link troubledUntil}, for the faults that stall messages and lose none. */
  delayedUntil = 0;
  /** As with a wrong MTU, each connection stalls at its first longer write, until the fault ends. */
  packets = { bytesMax: 0, untilUs: 0 };
  /** The bandwidth of each connection for a while. Its bytes arrive in pieces. */
  narrowing = { bytesPerMs: 0, untilUs: 0 };
  /** Until when new connections from this side are refused, by their plane. */
  readonly refusedUntil = { all: 0, control: 0, pulse: 0, bulk: 0 };

  delay(untilUs: number): void {
    this.delayedUntil = Math.max(this.delayedUntil, untilUs);
    this.trouble(untilUs);
  }

  trouble(untilUs: number): void {
    this.troubledUntil = Math.max(this.troubledUntil, untilUs);
  }
}

/** The socket at an end of a pipe. */
export interface End {
  readonly host: number;
  /** False once its process no longer reads. */
  readonly isOpen: boolean;
  onBytes(bytes: Buffer): void;
  onEnd(isReset: boolean): void;
  /** Bytes that this end has written have left the pipe. */
  onTaken(): void;
}

interface Segment {
  at: number;
  readonly what: Buffer | "close" | "reset";
}

/** A message has a head of this length, which begins with the length of the rest. */
export const HEAD_BYTES = 8;

/** How many bytes arrive together over a narrow route. */
const PIECE_BYTES = 200;

export class Pipe {
  /** Written, and not yet read by the receiver. */
  queuedBytes = 0;
  /** The pipe drops everything, and neither end is notified. */
  isDead = false;
  /** A loud cut has reset the connection, and lets the ends learn of that. */
  passesCuts = false;
  /** A fault that strikes when so many more messages of at least this length have passed. */
  trap: { messages: number; readonly bytesMin: number; readonly strike: () => void } | undefined;
  /** Called when a message is lost, and the connection must break. */
  onLoss: () => void = () => {};
  private queue: Segment[] = [];
  private lastAt = 0;
  /** When the planned delivery is due. Infinity if none is planned. */
  private plannedAt = Number.POSITIVE_INFINITY;

  constructor(
    private readonly medium: Medium,
    private readonly route: Route,
    private readonly chance: Stream,
    private readonly sender: End,
    private readonly receiver: End,
  ) {}

  /** @param bytes - Whole messages. */
  write(bytes: Buffer): void {
    const { breaking, stalling } = this.medium.rates;
    const { packets } = this.route;
    if (bytes.length > packets.bytesMax && packets.untilUs > this.medium.now)
      this.stall(packets.untilUs - this.medium.now);
    let from = 0;
    for (let at = 0; at < bytes.length; at += HEAD_BYTES + bytes.readUInt32LE(at)) {
      const fault = this.nextFault(bytes.readUInt32LE(at), breaking, stalling);
      if (fault === undefined) continue;
      if (at > from) this.put(bytes.subarray(from, at));
      from = at;
      fault();
    }
    this.put(from === 0 ? bytes : bytes.subarray(from));
  }

  /** Everything that is written from now on waits for this time, as behind a lost packet. */
  stall(us: number): void {
    this.lastAt = Math.max(this.lastAt, this.medium.now + us);
    this.route.delay(this.lastAt);
  }

  /** Ends the pipe. Of the bytes under way, at most `keptBytes` still arrive, which may be part of a message. */
  end(how: "close" | "reset", keptBytes: number): void {
    if (this.isDead) return;
    const kept: Segment[] = [];
    this.queuedBytes = 0;
    for (const { at, what } of this.queue) {
      if (typeof what === "string" || this.queuedBytes >= keptBytes) break;
      const part = what.subarray(0, keptBytes - this.queuedBytes);
      kept.push({ at, what: part });
      this.queuedBytes += part.length;
    }
    this.queue = kept;
    // A reset does not wait for a retransmission.
    if (how === "reset") this.lastAt = kept.at(-1)?.at ?? 0;
    this.put(how);
    this.isDead = true;
  }

  /** Ends all stalls. */
  heal(): void {
    const { now } = this.medium;
    this.trap = undefined;
    this.lastAt = Math.min(this.lastAt, now);
    for (const segment of this.queue) segment.at = Math.min(segment.at, now);
    this.plan();
  }

  /** Plans the next delivery. Must be called when a cut has ended. */
  plan(): void {
    const first = this.queue[0];
    if (first === undefined || this.isCut || !this.receiver.isOpen) return;
    const at = Math.max(first.at, this.route.cloggedUntil, this.medium.now);
    if (at >= this.plannedAt) return;
    this.plannedAt = at;
    this.medium.inProcess(this.receiver.host, at, () => {
      if (this.plannedAt === at) this.deliver();
    });
  }

  private get isCut(): boolean {
    return this.route.cuts > 0 && !this.passesCuts;
  }

  /** What happens before the next message, which has this length. */
  private nextFault(bytes: number, breaking: number, stalling: NetworkRates["stalling"]): (() => void) | undefined {
    const { trap, chance } = this;
    if (trap?.messages === 0) {
      this.trap = undefined;
      return trap.strike;
    }
    if (trap !== undefined && bytes >= trap.bytesMin) trap.messages--;
    if (chance.happens(breaking)) return this.onLoss;
    if (stalling === undefined || !chance.happens(stalling.probability)) return undefined;
    return () => this.stall(chance.around(stalling.meanUs));
  }

  private put(what: Segment["what"]): void {
    if (this.isDead) return;
    const { now, rates } = this.medium;
    const bytes = typeof what === "string" ? 0 : what.length;
    const { narrowing } = this.route;
    const isNarrow = narrowing.untilUs > now;
    if (isNarrow && typeof what !== "string" && bytes > PIECE_BYTES) {
      for (let at = 0; at < bytes; at += PIECE_BYTES) this.put(what.subarray(at, at + PIECE_BYTES));
      return;
    }
    const bytesPerMs = isNarrow ? narrowing.bytesPerMs : rates.bytesPerMs;
    const sendingUs = bytesPerMs === undefined ? 0 : Math.floor((1000 * bytes) / bytesPerMs);
    this.lastAt = Math.max(this.lastAt, now + rates.leastUs + this.chance.around(rates.meanUs)) + sendingUs;
    if (isNarrow) this.route.trouble(this.lastAt);
    this.queue.push({ at: this.lastAt, what });
    this.queuedBytes += bytes;
    this.plan();
  }

  /** The receiver reads everything that has arrived in one go. */
  private deliver(): void {
    const { queue, receiver, route } = this;
    const { now } = this.medium;
    this.plannedAt = Number.POSITIVE_INFINITY;
    const parts: Buffer[] = [];
    let end: string | undefined;
    const passes = !this.isCut && route.cloggedUntil <= now;
    for (let first = queue[0]; passes && first !== undefined && first.at <= now; first = queue[0]) {
      // The end is another event than the last bytes.
      if (typeof first.what !== "string") parts.push(first.what);
      else if (parts.length === 0) end = first.what;
      else break;
      queue.shift();
    }
    if (parts.length > 0) {
      const bytes = parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
      this.queuedBytes -= bytes.length;
      this.sender.onTaken();
      receiver.onBytes(bytes);
    }
    if (end === undefined) this.plan();
    else receiver.onEnd(end === "reset");
  }
}
