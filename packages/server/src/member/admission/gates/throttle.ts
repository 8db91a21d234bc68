/**
 * Holds requests back while too many are in flight, rejects requests that have waited too long, and closes connections
 * whose large requests would take too much memory. A member has a throttle only if one of its settings is set.
 * Source: ZooKeeper 3.9, RequestThrottler and ZooKeeperServer.
 */
import { OpCode } from "@rookery/protocol/client";
import { DEFAULT_OPTIONS, type ServerOptions, type SettledOptions } from "../../../options.ts";
import type { Client, Proposal } from "../../clients/client.ts";
import { isUnmetered } from "../../clients/client-limits.ts";
import type { Connections } from "../../clients/connections.ts";
import type { InFlight } from "../../clients/in-flight-writes.ts";
import type { Request } from "../../clients/inbox.ts";
import { isSetWatches, reportRefusal } from "../../clients/limit-errors.ts";
import { WaitList } from "../../clients/wakeups.ts";
import type { MemberContext } from "../../context.ts";
import type { Gate, Verdict } from "../gate.ts";

export class RequestThrottle implements Gate {
  readonly waitList: WaitList;
  readonly isPacing = false;
  private readonly options: SettledOptions;
  /** The requests that were counted as waiting here. */
  private readonly waited = new WeakSet<Request>();
  private readonly large = new Map<Proposal, number>();
  private largeBytes = 0;

  constructor(
    private readonly base: MemberContext,
    connections: Connections,
    private readonly inFlight: InFlight,
  ) {
    this.options = { ...DEFAULT_OPTIONS, ...base.options };
    this.waitList = new WaitList(connections.wakeups);
    connections.onDiscarded = (requests) => {
      base.stats.metrics.stale_requests_dropped += requests;
    };
  }

  static isWanted(options: ServerOptions): boolean {
    const { throttledRequestsMax, throttledOpWaitMs, largeRequestBytes } = { ...DEFAULT_OPTIONS, ...options };
    return throttledRequestsMax > 0 || throttledOpWaitMs > 0 || largeRequestBytes > 0;
  }

  check(client: Client, request: Request): Verdict {
    if (client.state !== "open") return "pass";
    const waitedMs = this.base.turn.clockMs - Math.max(request.arrivedMs, client.inbox.pacedMs);
    const verdict = this.decide(client, request, waitedMs);
    if (request.isQueued) this.record(client, request, waitedMs, verdict);
    return verdict;
  }

  private decide(client: Client, request: Request, waitedMs: number): Verdict {
    const { largeRequestBytes, largeRequestBytesMax, throttledRequestsMax, throttledOpWaitMs } = this.options;
    const { length, opcode } = request;
    if (largeRequestBytes > 0 && length > largeRequestBytes && this.largeBytes + length > largeRequestBytesMax)
      return TOO_LARGE;
    if (this.isStale(client, request, waitedMs)) {
      if (this.options.dropStaleRequests) return STALE;
    } else if (throttledRequestsMax > 0) {
      if (this.inFlight.count >= throttledRequestsMax) return "wait";
      if (this.waitList.size > 0 && !request.hasWaited) return "yield";
    }
    // A client ignores an error in reply to setWatches, and would wait for events that never come.
    const mayReject = opcode !== OpCode.error && !isUnmetered(opcode) && !isSetWatches(opcode);
    return mayReject && throttledOpWaitMs > 0 && waitedMs > throttledOpWaitMs ? "reject" : "pass";
  }

  /** Whether the client will have given up before its request is answered. The end of a session is never too late. */
  private isStale({ session }: Client, { opcode }: Request, waitedMs: number): boolean {
    return this.options.staleByLatency && opcode !== OpCode.closeSession && waitedMs > (session?.timeoutMs ?? 0);
  }

  private record(client: Client, request: Request, waitedMs: number, verdict: Verdict): void {
    const { metrics } = this.base.stats;
    if (verdict === "wait" || verdict === "yield") {
      if (!this.waited.has(request)) metrics.request_throttle_wait_count++;
      this.waited.add(request);
      return;
    }
    if (this.waited.delete(request)) metrics.request_throttle_queue_time_ms.add(waitedMs);
    if (verdict === TOO_LARGE) {
      metrics.large_requests_rejected++;
      reportRefusal(this.base, client, "largeRequestMaxBytes", { bytes: request.length });
    } else if (verdict === STALE) {
      reportRefusal(this.base, client, "request_throttle_drop_stale");
    } else if (this.isStale(client, request, waitedMs)) {
      metrics.stale_requests++;
    }
    if (verdict !== "reject") return;
    metrics.throttled_ops++;
    reportRefusal(this.base, client, "throttled_op_wait_time");
  }

  /** Must be called when requests have been answered, and at each tick. */
  release(): void {
    // mutation: wake-throttled
    this.waitList.wakeAll();
  }

  /** A write was proposed or forwarded. */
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

  /** No write is in flight any more. */
  clear(): void {
    this.large.clear();
    this.largeBytes = 0;
  }
}

const TOO_LARGE = { close: "large requests hold more than largeRequestMaxBytes" };
const STALE = { close: "its request has waited longer than its session lives" };
