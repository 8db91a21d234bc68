/**
 * Finds the containers and TTL nodes that may be removed, without a walk over the tree: the store lists them by the
 * time they are due.
 */
import type { StateReader } from "@rookery/storage";
import { Pace } from "../steps.ts";
import type { ZnodeCache } from "../store/cache.ts";
import type { Commits } from "../store/commits.ts";
import { Scanner } from "../store/scanner.ts";
import { dueKey, NEVER_USED, TABLE } from "../store/schema.ts";
import { KIND, type Znode } from "../znode.ts";
import { isCollectable } from "./due.ts";

/** This many visits of cached znodes take as long as one change. */
const VISITS_PER_ZNODE = 16;

export class Collector {
  private readonly store: StateReader;
  private readonly cache: Pick<ZnodeCache, "find" | "fetchedBytes" | "clock">;
  private readonly commits: Pick<Commits, "unsettled">;
  /** The value that was used last, for {@link mayCollect}. */
  private containerNeverUsedMs = 0;

  constructor(
    store: StateReader,
    cache: Pick<ZnodeCache, "find" | "fetchedBytes" | "clock">,
    commits: Pick<Commits, "unsettled">,
  ) {
    this.store = store;
    this.cache = cache;
    this.commits = commits;
  }

  /** Paths of containers and TTL nodes that may be removed at `nowMs`, at most `limit` of them. */
  *collecting(
    nowMs: number,
    containerNeverUsedMs: number,
    limit: number,
    step: number,
  ): Generator<undefined, string[]> {
    this.containerNeverUsedMs = containerNeverUsedMs;
    const found = new Set<string>();
    // Znodes that no finished commit holds have no due time in the store, or an old one. So these are looked at one by
    // one.
    const visits = new Pace(VISITS_PER_ZNODE * step);
    // Everything that the store holds in the ranges below may go, except for these znodes.
    let candidatesMax = limit;
    for (const nodes of this.commits.unsettled()) {
      for (const node of nodes) {
        if (node.kind === KIND.container || node.kind === KIND.ttl || node.storedDueMs !== 0) candidatesMax++;
        if (found.size < limit && this.mayCollect(node, nowMs)) found.add(node.path);
        if (visits.isStep()) yield;
      }
    }
    const candidates: string[] = [];
    const scanner = new Scanner(VISITS_PER_ZNODE * step, this.cache.clock);
    const collect = (fromMs: number, toMs: number) =>
      scanner.rows(this.store, TABLE.due, { from: dueKey(fromMs, 0), to: dueKey(toMs, 0) }, (_key, value) => {
        candidates.push(Buffer.from(value).toString("utf8"));
        return candidates.length < candidatesMax;
      });
    yield* collect(0, nowMs);
    if (containerNeverUsedMs > 0 && candidates.length < candidatesMax) {
      yield* collect(NEVER_USED, NEVER_USED + Math.max(0, nowMs - containerNeverUsedMs));
    }
    const pace = new Pace(step, this.cache);
    for (const path of candidates) {
      if (pace.isStep()) yield;
      if (found.size >= limit) break;
      const node = this.cache.find(path);
      if (node !== undefined && this.mayCollect(node, nowMs)) found.add(path);
    }
    return [...found];
  }

  /** Whether a znode that {@link collecting} found a while ago may still be removed. */
  mayCollect(node: Znode, nowMs: number): boolean {
    return node.exists && isCollectable(node, nowMs, this.containerNeverUsedMs);
  }
}
