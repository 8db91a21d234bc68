/**
 * Holds a client's requests back until their znodes are prefetched. Requests come here only while the store is cold, or while earlier ones
 * of their client wait here. To the rest of the member, a backlog acts like the socket: it delivers frames until one is refused, and goes on
 * when it is resumed.
 *
 * **Invariant**: a client's requests keep their order. Only pings overtake, so that a client that waits keeps its connection.
 */
import { KeeperOpCode, OpCode } from "@rookery/protocol/client";
import { Fifo } from "@rookery/protocol/internal";
import type { Wanted } from "@rookery/tree";
import type { Base } from "../base/base.ts";
import { batchOf, prefetches, wantedByRecord } from "../base/prefetching.ts";
import type { Backlog, Client } from "./client.ts";

/** What a waiting request takes besides its bytes. */
const WAITING_COST = 200;
/** Backlogs may take one of so many parts of the bytes that other waiting requests may take. */
const PARTS = 4;
const HEADER_BYTES = 8;

/** Takes a frame that may pass. False means that no more frames may come until `Client.resume`. */
type Pass = (client: Client, buffer: Buffer, start: number, end: number) => boolean;

interface Queue extends Backlog {
  readonly client: Client;
  readonly requests: Fifo<{ readonly frame: Buffer; readonly arrivedMs: number }>;
  bytes: number;
  /** How many of the first requests may pass. */
  ready: number;
  isPrefetching: boolean;
  /** The member has refused further frames. */
  isBlocked: boolean;
  /** The socket is not read. */
  isPaused: boolean;
}

export class ColdRequests {
  private readonly queues = new Map<Client, Queue>();
  private bytes = 0;

  constructor(
    private readonly base: Base,
    private readonly pass: Pass,
  ) {}

  /** Like `Requests.receive`, for an open session that has authenticated as the operator demands. */
  receive(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const frame = buffer.subarray(start, end);
    const known = this.queues.get(client);
    const isPing = opcodeOf(frame) === OpCode.ping;
    if (known === undefined) {
      // mutation: request-awaits-prefetch
      if (this.base.tree.holds(wantedBy(client, frame))) return this.pass(client, buffer, start, end);
    }
    const queue = known ?? this.open(client);
    const request = { frame, arrivedMs: client.arrivedMs };
    // mutation: ping-passes-prefetch
    if (isPing) {
      queue.requests.unshift(request);
      queue.ready++;
    } else queue.requests.push(request);
    this.weigh(queue, WAITING_COST + frame.length);
    this.hear(client);
    if (known === undefined || isPing) this.advanceNext(queue);
    queue.isPaused = queue.isBlocked || this.isFull(queue);
    return !queue.isPaused;
  }

  /** Counts the clients as heard that are not read because of their backlog. Must be called at each tick. */
  hearPaused(): void {
    for (const { client, isPaused, isBlocked } of this.queues.values()) if (isPaused && !isBlocked) this.hear(client);
  }

  private hear({ session }: Client): void {
    if (session !== undefined) session.heardMs = this.base.turn.nowMs;
  }

  private open(client: Client): Queue {
    const queue: Queue = {
      client,
      requests: new Fifo(),
      bytes: 0,
      ready: 0,
      isPrefetching: false,
      isBlocked: false,
      isPaused: false,
      resume: () => {
        // The socket would ignore a resume now, and nothing would repeat it. The rate limiter resumes the client later.
        // mutation: backlog-awaits-limiter
        if (client.meter?.isPaused === true) return;
        queue.isBlocked = false;
        this.advanceNext(queue);
      },
      close: () => {
        this.weigh(queue, -queue.bytes);
        this.queues.delete(client);
        client.backlog = undefined;
      },
    };
    this.queues.set(client, queue);
    client.backlog = queue;
    return queue;
  }

  /** The requests that arrive until the next pass share a prefetch. */
  private advanceNext(queue: Queue): void {
    this.base.turn.runNext(() => this.advance(queue));
  }

  private advance(queue: Queue): void {
    const { client, requests } = queue;
    const mayGoOn = () => client.backlog === queue && !queue.isBlocked && !this.base.isEnding;
    for (let next = requests.peek(); next !== undefined && mayGoOn(); next = requests.peek()) {
      if (queue.ready === 0 && (queue.isPrefetching || this.prefetches(queue))) break;
      requests.shift();
      queue.ready--;
      this.weigh(queue, -WAITING_COST - next.frame.length);
      client.arrivedMs = next.arrivedMs;
      queue.isBlocked = !this.pass(client, next.frame, 0, next.frame.length);
    }
    if (!mayGoOn()) return;
    if (requests.length === 0) queue.close();
    if (!queue.isPaused || this.isFull(queue)) return;
    queue.isPaused = false;
    // mutation: resume-after-backlog
    client.transport.resume();
  }

  /** Returns false if the next requests may pass at once. */
  private prefetches(queue: Queue): boolean {
    const { client, requests } = queue;
    const { count, wanted } = batchOf(
      (at) => requests.at(at),
      ({ frame }) => wantedBy(client, frame),
    );
    queue.isPrefetching = prefetches(this.base, wanted, { isWanted: () => client.backlog === queue }, () => {
      queue.isPrefetching = false;
      queue.ready += count;
      this.advance(queue);
    });
    if (!queue.isPrefetching) queue.ready = count;
    return queue.isPrefetching;
  }

  private isFull({ bytes, requests }: Queue): boolean {
    const { waitingMax, heldBytesMax, allHeldBytesMax } = this.base.bounds;
    return requests.length >= waitingMax || bytes > heldBytesMax || (bytes > 0 && PARTS * this.bytes > allHeldBytesMax);
  }

  private weigh(queue: Queue, bytes: number): void {
    queue.bytes += bytes;
    this.bytes += bytes;
  }
}

function opcodeOf(frame: Buffer): number {
  return frame.length < HEADER_BYTES ? OpCode.error : frame.readInt32BE(4);
}

function wantedBy({ dialect }: Client, frame: Buffer): readonly Wanted[] {
  let opcode = opcodeOf(frame);
  // Only Keeper's decoders know all that ClickHouse puts into these.
  if (dialect === "keeper" && opcode === OpCode.multi) opcode = KeeperOpCode.multi;
  else if (dialect === "keeper" && opcode === OpCode.multiRead) opcode = KeeperOpCode.multiRead;
  return wantedByRecord(opcode, frame.subarray(HEADER_BYTES));
}
