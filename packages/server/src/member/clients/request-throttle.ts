/**
 * Holds requests back while too many are on their way, refuses requests that have waited too long, and closes connections whose large
 * requests would take too much memory. A member has a throttle only if one of its settings is set. Source: ZooKeeper 3.9, RequestThrottler
 * and ZooKeeperServer.
 *
 * **Invariant**: a client's requests keep their order. While one of them waits here, all later ones do.
 */
import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { Fifo } from "@rookery/protocol/internal";
import { DEFAULT_OPTIONS, type ServerOptions, type SettledOptions } from "../../options.ts";
import type { Base } from "../base/base.ts";
import type { Client, Proposal } from "./client.ts";
import type { Connections } from "./connections.ts";
import type { InFlight } from "./in-flight.ts";
import { isSetWatches, reportRefusal } from "./refusing.ts";
import type { Replies } from "./replies.ts";

/** Handles a request that the throttle has let pass. */
type Handle = (client: Client, frame: Buffer, start: number, end: number) => boolean;

interface Waiting {
  readonly client: Client;
  readonly frame: Buffer;
  readonly sinceMs: number;
}

export class RequestThrottle {
  private readonly options: SettledOptions;
  private readonly waiting = new Fifo<Waiting>();
  /** How many requests of each client wait. */
  private readonly held = new Map<Client, number>();
  private readonly large = new Map<Proposal, number>();
  private largeBytes = 0;

  constructor(
    private readonly base: Base,
    private readonly connections: Connections,
    private readonly replies: Replies,
    private readonly inFlight: InFlight,
    private readonly handle: Handle,
  ) {
    this.options = { ...DEFAULT_OPTIONS, ...base.options };
  }

  static isWanted(options: ServerOptions): boolean {
    const { throttledRequestsMax, throttledOpWaitMs, largeRequestBytes } = { ...DEFAULT_OPTIONS, ...options };
    return throttledRequestsMax > 0 || throttledOpWaitMs > 0 || largeRequestBytes > 0;
  }

  /** Like `Requests.receive`, for a request of an open session. */
  receive(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const { stats, turn } = this.base;
    const bytes = end - start;
    const { largeRequestBytes, largeRequestBytesMax } = this.options;
    if (largeRequestBytes > 0 && bytes > largeRequestBytes && this.largeBytes + bytes > largeRequestBytesMax) {
      stats.metrics.large_requests_rejected++;
      reportRefusal(this.base, client, "largeRequestMaxBytes", { bytes });
      this.connections.drop(client, "large requests hold more than largeRequestMaxBytes");
      return false;
    }
    if (!this.isFull && !this.held.has(client))
      return this.pass(client, buffer, start, end, client.arrivedMs || turn.nowMs);
    stats.metrics.request_throttle_wait_count++;
    this.held.set(client, (this.held.get(client) ?? 0) + 1);
    this.waiting.push({ client, frame: buffer.subarray(start, end), sinceMs: turn.nowMs });
    this.connections.held(client, bytes);
    return this.connections.hasCapacity(client);
  }

  private get isFull(): boolean {
    const { throttledRequestsMax } = this.options;
    return throttledRequestsMax > 0 && this.inFlight.count >= throttledRequestsMax;
  }

  /** Lets waiting requests pass. Must be called when requests have been answered, and when time has gone on. */
  release(): void {
    for (let next = this.waiting.peek(); next !== undefined; next = this.waiting.peek()) {
      const { client, frame, sinceMs } = next;
      const isStale = this.isStale(next);
      if (!isStale && this.isFull) return;
      this.waiting.shift();
      const left = (this.held.get(client) ?? 1) - 1;
      if (left === 0) this.held.delete(client);
      else this.held.set(client, left);
      if (client.state === "closed") {
        this.base.stats.metrics.stale_requests_dropped++;
        continue;
      }
      this.connections.held(client, -frame.length);
      this.base.stats.metrics.request_throttle_queue_time_ms.add(this.base.turn.nowMs - sinceMs);
      if (isStale && this.options.dropStaleRequests) {
        this.base.stats.metrics.stale_requests_dropped++;
        reportRefusal(this.base, client, "request_throttle_drop_stale");
        this.connections.drop(client, "its request has waited longer than its session lives");
        continue;
      }
      if (isStale) this.base.stats.metrics.stale_requests++;
      this.pass(client, frame, 0, frame.length, sinceMs);
    }
  }

  /** Whether the client is gone, or will have given up before its request is answered. The end of a session is never too late. */
  private isStale({ client, frame, sinceMs }: Waiting): boolean {
    if (client.state === "closed") return this.options.staleByConnection;
    if (frame.length >= 8 && frame.readInt32BE(4) === OpCode.closeSession) return false;
    return this.options.staleByLatency && this.base.turn.nowMs - sinceMs > (client.session?.timeoutMs ?? 0);
  }

  private pass(client: Client, frame: Buffer, start: number, end: number, sinceMs: number): boolean {
    const { throttledOpWaitMs } = this.options;
    const { stats, turn } = this.base;
    if (throttledOpWaitMs > 0 && turn.clockMs - sinceMs > throttledOpWaitMs && end - start >= 8) {
      const opcode = frame.readInt32BE(start + 4);
      if (
        opcode !== OpCode.ping &&
        opcode !== OpCode.closeSession &&
        opcode !== OpCode.auth &&
        opcode !== OpCode.sasl &&
        // Its client would ignore the refusal, and wait for events that never come.
        !isSetWatches(opcode)
      ) {
        if (client.session !== undefined) client.session.heardMs = turn.nowMs;
        stats.metrics.throttled_ops++;
        reportRefusal(this.base, client, "throttled_op_wait_time");
        this.replies.answerLater(client, frame.readInt32BE(start), opcode, ErrorCode.THROTTLEDOP, "applied", false);
        return this.connections.hasCapacity(client);
      }
    }
    return this.handle(client, frame, start, end);
  }

  /** A write has begun its way through the log. */
  began(proposal: Proposal, bytes: number): void {
    const { largeRequestBytes } = this.options;
    if (largeRequestBytes <= 0 || bytes <= largeRequestBytes) return;
    this.large.set(proposal, bytes);
    this.largeBytes += bytes;
  }

  ended(proposal: Proposal): void {
    const bytes = this.large.size === 0 ? undefined : this.large.get(proposal);
    if (bytes === undefined) return;
    this.large.delete(proposal);
    this.largeBytes -= bytes;
  }

  /** Nothing is on its way any more. */
  clear(): void {
    this.large.clear();
    this.largeBytes = 0;
  }
}
