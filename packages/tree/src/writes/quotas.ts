/**
 * Quotas: limits and usage of subtrees, kept in znodes below /zookeeper/quota. The usage follows from the tree, so the
 * znode that shows it is the only copy. Source: ZooKeeper 3.9, StatsTrack, DataTree and ZooKeeperServer.checkQuota.
 */
import { ErrorCode } from "@rookery/protocol/client";
import { cutAt, Prefixes } from "../prefixes.ts";
import type { Tallies } from "../reads/tallies.ts";
import { keyOf } from "../text-keys.ts";
import type { Znode } from "../znode.ts";

const ROOT = "/zookeeper/quota";
const LIMITS = "/zookeeper_limits";
const STATS = "/zookeeper_stats";
const STATS_BYTES = Buffer.from(STATS);

/** −1 means no limit. */
interface Limits {
  readonly path: string;
  readonly count: number;
  readonly bytes: number;
  readonly hardCount: number;
  readonly hardBytes: number;
}

/**
 * One quota and its usage. The maxima are the hard limit or, without one, the soft limit. −1 means that there is
 * neither.
 */
export interface QuotaReport {
  readonly path: string;
  readonly countMax: number;
  readonly bytesMax: number;
  readonly count: number;
  readonly bytes: number;
}

/** Called when a write exceeds a soft limit, and when a hard limit refuses one. */
export type OnQuota = (path: string, what: "count" | "bytes", limit: number, hard: boolean) => void;

/** What quotas need from the tree. */
export interface QuotaTree {
  readonly tallies: Pick<Tallies, "get">;
  find(path: string): Znode | undefined;
  visitDescendants(node: Znode, visit: (descendant: Znode) => void): void;
  /** Changes data, but neither version nor time. */
  refreshData(node: Znode, data: Uint8Array): void;
}

export class Quotas {
  private readonly tree: QuotaTree;
  /** The limits by {@link keyOf} the path whose subtree is limited. */
  private readonly limits = new Map<string, Limits>();
  /** The paths in `limits`. */
  private readonly limited = new Prefixes();

  constructor(tree: QuotaTree) {
    this.tree = tree;
  }

  /** All quotas with their usage, for reports. */
  *report(): IterableIterator<QuotaReport> {
    for (const { path, count, bytes, hardCount, hardBytes } of this.limits.values()) {
      const stats = this.tree.find(ROOT + path + STATS);
      const usage = stats === undefined ? { count: 0, bytes: 0 } : parseUsage(stats);
      yield {
        path,
        countMax: hardCount > -1 ? hardCount : count,
        bytesMax: hardBytes > -1 ? hardBytes : bytes,
        ...usage,
      };
    }
  }

  /** Reads the limits that the state holds. That costs one lookup per quota, and none per limited znode. */
  load(): void {
    const root = this.tree.find(ROOT);
    if (root === undefined) return;
    this.tree.visitDescendants(root, (node) => {
      const limited = limitedBy(node.path, LIMITS);
      if (limited !== undefined) this.limit(limited, node);
    });
  }

  /** Whether one of these znodes shows the usage of a quota. */
  hasUsageIn(paths: ReadonlySet<string>): boolean {
    return [...this.limits.values()].some(({ path }) => paths.has(ROOT + path + STATS));
  }

  onCreated(node: Znode, parent: Znode): void {
    if (parent.path.startsWith(ROOT)) this.onQuotaNode(node);
    if (this.limits.size !== 0) this.charge(node.path, 1, node.dataLength);
  }

  onDeleting(path: string, dataLength: number): void {
    const limited = limitedBy(path, LIMITS);
    if (limited !== undefined && this.limits.delete(keyOf(limited))) this.limited.delete(limited);
    if (this.limits.size !== 0) this.charge(path, -1, -dataLength);
  }

  onDataSet(node: Znode, grown: number): void {
    // The usage is counted again only when the znode that shows it is created. A recount costs a walk over
    // the subtree, and anyone may write to an open znode.
    const limited = node.path.startsWith(ROOT) ? limitedBy(node.path, LIMITS) : undefined;
    if (limited !== undefined) this.limit(limited, node);
    if (this.limits.size !== 0 && grown !== 0) this.charge(node.path, 0, grown);
  }

  /** 0, or the code with which a write that adds this much must fail. */
  check(path: string, addedCount: number, addedBytes: number, onQuota: OnQuota): number {
    if (this.limits.size === 0) return ErrorCode.OK;
    const limits = this.limitsAbove(path);
    if (limits === undefined) return ErrorCode.OK;
    const limited = limits.path;
    const stats = this.tree.find(ROOT + limited + STATS);
    if (stats === undefined) return ErrorCode.OK;
    const usage = parseUsage(stats);
    if (addedCount !== 0 && over(usage.count + addedCount, limits.count, limits.hardCount)) {
      onQuota(limited, "count", limits.hardCount > -1 ? limits.hardCount : limits.count, limits.hardCount > -1);
      if (limits.hardCount > -1) return ErrorCode.QUOTAEXCEEDED;
    }
    if (addedBytes !== 0 && over(usage.bytes + addedBytes, limits.bytes, limits.hardBytes)) {
      onQuota(limited, "bytes", limits.hardBytes > -1 ? limits.hardBytes : limits.bytes, limits.hardBytes > -1);
      if (limits.hardBytes > -1) return ErrorCode.QUOTAEXCEEDED;
    }
    return ErrorCode.OK;
  }

  private onQuotaNode(node: Znode): void {
    const limited = limitedBy(node.path, LIMITS);
    if (limited !== undefined) this.limit(limited, node);
    const counted = limitedBy(node.path, STATS);
    if (counted !== undefined) this.recount(counted, node);
  }

  private recount(path: string, stats: Znode): void {
    const top = this.tree.find(path);
    const known = this.tree.tallies.get(path);
    let count = 0;
    let bytes = 0;
    if (top !== undefined && known !== undefined) {
      count = 1 + known.count;
      bytes = top.dataLength + known.bytes;
    } else if (top !== undefined) {
      count = 1;
      bytes = top.dataLength;
      this.tree.visitDescendants(top, (node) => {
        count++;
        bytes += node.dataLength;
      });
    }
    this.tree.refreshData(stats, usageText(count, bytes));
  }

  private charge(path: string, count: number, bytes: number): void {
    const limited = this.limitsAbove(path)?.path;
    if (limited === undefined) return;
    const stats = this.tree.find(ROOT + limited + STATS);
    if (stats === undefined) return;
    const usage = parseUsage(stats);
    this.tree.refreshData(stats, usageText(usage.count + count, usage.bytes + bytes));
  }

  private limit(path: string, node: Znode): void {
    if (!this.limits.has(keyOf(path))) this.limited.add(path);
    this.limits.set(keyOf(path), parseLimits(path, node));
  }

  /** The limits of the longest limited path that is `path` itself or lies above it. */
  private limitsAbove(path: string): Limits | undefined {
    for (const length of this.limited.lengths) {
      const above = cutAt(path, length);
      const limits = above === undefined ? undefined : this.limits.get(keyOf(above));
      if (limits !== undefined) return limits;
    }
    return undefined;
  }
}

/** The path whose subtree is counted when a znode is created at `path`, if there is one. */
export function countedBy(path: string): string | undefined {
  return limitedBy(path, STATS);
}

/** False if a request with these bytes cannot create a usage. */
export function mayCreateUsage(request: Buffer): boolean {
  return request.includes(STATS_BYTES);
}

/** Whether `path` would hold the limits or the usage of the root. The root cannot have a quota. */
export function isRootQuota(path: string): boolean {
  return path === ROOT + LIMITS || path === ROOT + STATS;
}

/** Whether `path` would hold limits or usage, and the data is neither. */
export function isMalformedQuota(path: string, data: Uint8Array | null): boolean {
  return (limitedBy(path, LIMITS) ?? limitedBy(path, STATS)) !== undefined && entriesOf(data).includes(undefined);
}

function limitedBy(path: string, suffix: string): string | undefined {
  if (!path.endsWith(suffix) || !path.startsWith(`${ROOT}/`)) return undefined;
  const limited = path.slice(ROOT.length, path.length - suffix.length);
  return limited === "" ? undefined : limited;
}

function over(usage: number, soft: number, hard: number): boolean {
  const limit = hard > -1 ? hard : soft;
  return limit > -1 && usage > limit;
}

/**
 * The `key=value` entries between runs of "," and ";". An entry is undefined unless its value is an integer of 64 bits.
 * A second "=" ends the value, and an empty one before it means −1. Source: ZooKeeper 3.10, StatsTrack.
 */
function entriesOf(data: Uint8Array | null): ([key: string, value: number] | undefined)[] {
  const entries = Buffer.from(data ?? [])
    .toString()
    .split(/[,;]+/);
  if (entries.at(-1) === "") entries.pop();
  return entries.map((entry) => {
    const [, key, digits = "-1"] = /^([^=]+)=(?:([+-]?\d{1,19})(?:=|$)|=+[^=])/.exec(entry) ?? [];
    return key !== undefined && BigInt.asIntN(64, BigInt(digits)) === BigInt(digits)
      ? [key, Number(digits)]
      : undefined;
  });
}

/** Earlier releases and ZooKeeper 3.9 have stored malformed entries. These are ignored, as in ZooKeeper 3.10. */
function parseLimits(path: string, node: Znode): Limits {
  const pairs = new Map(entriesOf(node.data()).filter((entry) => entry !== undefined));
  return {
    path,
    count: pairs.get("count") ?? -1,
    bytes: pairs.get("bytes") ?? -1,
    hardCount: pairs.get("countHardLimit") ?? -1,
    hardBytes: pairs.get("byteHardLimit") ?? -1,
  };
}

function parseUsage(stats: Znode): { readonly count: number; readonly bytes: number } {
  const pairs = parsePairs(stats.data()?.toString("utf8") ?? "");
  return { count: pairs?.get("count") ?? 0, bytes: pairs?.get("bytes") ?? 0 };
}

/** From here on a number does not fit into 64 bits. */
const USAGE_MAX = 2 ** 63;

/**
 * Reads a usage, which is undefined if any part of it is malformed. Every server rewrites the usage itself, so this
 * must read stored data exactly as earlier releases do.
 */
function parsePairs(text: string): Map<string, number> | undefined {
  const pairs = new Map<string, number>();
  if (text === "") return pairs;
  for (const pair of text.replace(/[,;]+$/, "").split(/[,;]+/)) {
    const [key, value] = pair.split("=", 2);
    if (key === undefined || value === undefined) return undefined;
    if (value !== "" && (!/^[+-]?\d{1,19}$/.test(value) || Math.abs(Number(value)) >= USAGE_MAX)) return undefined;
    pairs.set(key, value === "" ? -1 : Number(value));
  }
  return pairs;
}

function usageText(count: number, bytes: number): Buffer {
  return Buffer.from(`count=${count},bytes=${bytes}`);
}
