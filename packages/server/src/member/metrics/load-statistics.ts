/**
 * Shows where the load comes from: which paths are read and written most, how many bytes are read and written below
 * each top-level znode, and which requests took longest.
 *
 * **Invariant**: on the path of requests this costs a counter and a comparison. Under load, one request in
 * {@link SAMPLE_INTERVAL} is sampled. At low rates, every request is.
 */
import { OpCode } from "@rookery/protocol/client";
import type { Transaction } from "@rookery/tree";
import { HotPaths } from "./hot-paths.ts";
import { NAMESPACES_MAX } from "./namespace-metrics-eviction.ts";
import { Summary } from "./stats.ts";

const SAMPLE_INTERVAL = 64;
/** How many requests after each {@link Insight.tick} are all sampled. */
const FULLY_SAMPLED_REQUESTS = 64;
/** How many operations of one transaction are sampled. */
const OPERATIONS_MAX = 256;
/** How many slow requests are kept. */
const SLOW_MAX = 32;
/** A request that took less than this many milliseconds is never listed as slow. */
const SLOW_MIN_MS = 1;
/**
 * How long a slow request is remembered at least, in milliseconds. The counts of all paths are halved after the same
 * time.
 */
const WINDOW_MS = 600_000;

type Changed = { readonly type: string; readonly path?: string; readonly data?: Uint8Array | null };

export interface SlowRequest {
  /** When the request was answered, by the monotonic clock. */
  readonly atMs: number;
  readonly latencyMs: number;
  readonly opcode: number;
  readonly path: string | undefined;
  readonly sessionHigh: number;
  readonly sessionLow: number;
}

export class Insight {
  /** By the first name in the path: the bytes of paths, data and Stats, as ZooKeeper counts them. */
  readonly reads = new Map<string, Summary>();
  readonly writes = new Map<string, Summary>();
  /** A request that took at least this many milliseconds must be passed to {@link slow}. */
  slowMs = SLOW_MIN_MS;
  /** How many requests the current sample represents. */
  private weight = 1;
  private exact = FULLY_SAMPLED_REQUESTS;
  private requestCount = 0;
  readonly paths = new HotPaths();
  /** The requests for the children of each znode. */
  readonly parents = new HotPaths();
  private slowest: SlowRequest[] = [];
  private halvedMs = 0;

  /** Whether to sample the current request. Each access counts one request. */
  get shouldSample(): boolean {
    if (this.exact > 0) {
      this.exact--;
      this.weight = 1;
      return true;
    }
    this.weight = SAMPLE_INTERVAL;
    return (++this.requestCount & (SAMPLE_INTERVAL - 1)) === 0;
  }

  /** @param frame - The request's frame; @param replyBytes - The length of the reply's body. */
  read(opcode: number, frame: Buffer, start: number, replyBytes: number): void {
    const overhead = READ_OVERHEAD[opcode];
    const path = overhead === undefined ? undefined : pathIn(frame, start);
    if (path === undefined) return;
    this.sum(this.reads, path, path.length + replyBytes + (overhead as number));
    this.count(path, "reads");
  }

  wrote({ change }: Transaction): void {
    if (change.type === "multi") this.changedAll(change.operations, (operation) => operation);
    else if (change.type === "closeSession") this.changedAll(change.paths, (path) => ({ type: "delete", path }));
    else this.changed(change);
  }

  /** Samples the operations of a large transaction, and weights the samples accordingly. */
  private changedAll<T>(operations: readonly T[], changeOf: (operation: T) => Changed): void {
    const stride = Math.ceil(operations.length / OPERATIONS_MAX);
    this.weight *= stride;
    for (let at = 0; at < operations.length; at += stride) this.changed(changeOf(operations[at] as T));
  }

  private changed({ path, type, data }: Changed): void {
    if (path === undefined || (type !== "create" && type !== "delete" && type !== "setData")) return;
    // The statistics keep substrings, and each of those keeps its whole string. So does a slice that is not copied.
    const kept = path.length > PATH_BYTES_MAX ? structuredClone(path.slice(0, PATH_BYTES_MAX)) : path;
    this.sum(this.writes, kept, path.length + (data?.length ?? 0));
    this.count(kept, "writes");
  }

  private sum(sums: Map<string, Summary>, path: string, bytes: number): void {
    const end = path.indexOf("/", 1);
    const namespace = end < 0 ? path.slice(1) : path.slice(1, end);
    if (namespace === "") return;
    let summary = sums.get(namespace);
    if (summary === undefined) {
      if (sums.size >= NAMESPACES_MAX) return;
      summary = new Summary();
      sums.set(namespace, summary);
    }
    summary.add(bytes, this.weight);
  }

  private count(path: string, kind: "reads" | "writes"): void {
    this.paths.count(path, kind, this.weight);
    this.parents.count(path.slice(0, Math.max(1, path.lastIndexOf("/"))), kind, this.weight);
  }

  /** Notes a request that took {@link slowMs} or longer. */
  slow(request: SlowRequest): void {
    this.slowest.push(request);
    if (this.slowest.length <= SLOW_MAX) return;
    this.slowest.sort((a, b) => b.latencyMs - a.latencyMs);
    this.slowest.length = SLOW_MAX;
    this.slowMs = Math.max(SLOW_MIN_MS, (this.slowest.at(-1) as SlowRequest).latencyMs);
  }

  /** Must be called periodically. Ages out old slow requests, and decays the counts. */
  tick(nowMs: number): void {
    this.exact = FULLY_SAMPLED_REQUESTS;
    if (nowMs - this.halvedMs < WINDOW_MS) return;
    this.halvedMs = nowMs;
    this.slowest = this.slowest.filter(({ atMs }) => nowMs - atMs < WINDOW_MS);
    this.slowMs = SLOW_MIN_MS;
    this.paths.halve();
    this.parents.halve();
  }

  /** The slowest requests first. */
  slowestRequests(): readonly SlowRequest[] {
    return [...this.slowest].sort((a, b) => b.latencyMs - a.latencyMs);
  }

  /** The names of top-level znodes stay, as in ZooKeeper, so that no metric disappears. */
  reset(): void {
    for (const sums of [this.reads, this.writes]) {
      for (const summary of sums.values()) summary.reset();
    }
    this.paths.clear();
    this.parents.clear();
    this.slowest = [];
    this.slowMs = SLOW_MIN_MS;
  }
}

/**
 * Reads that begin with a path, and how many bytes to add to the reply's body to get ZooKeeper's count. ZooKeeper
 * leaves out the length in front of data or of a list, and counts a Stat for every read. Source: ZooKeeper 3.9,
 * DataTree.updateReadStat.
 */
const READ_OVERHEAD: Readonly<Record<number, number>> = {
  [OpCode.getData]: -4,
  [OpCode.exists]: 0,
  [OpCode.getChildren2]: -4,
  [OpCode.getChildren]: 64,
};

/** Reads the path from a request's frame, where it follows xid and opcode. */
export function pathIn(frame: Buffer, start: number): string | undefined {
  if (frame.length < start + 12) return undefined;
  const length = frame.readInt32BE(start + 8);
  if (length <= 0 || start + 12 + length > frame.length) return undefined;
  const path = frame.toString("utf8", start + 12, start + 12 + Math.min(length, PATH_BYTES_MAX));
  return path.startsWith("/") ? path : undefined;
}

/** Longer paths are truncated to so many bytes. */
const PATH_BYTES_MAX = 1024;
