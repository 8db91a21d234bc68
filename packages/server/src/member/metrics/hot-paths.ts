/**
 * Finds the busiest of any number of paths in bounded memory, by the Space-Saving algorithm of Metwally, Agrawal and El
 * Abbadi.
 */

const PATHS_MAX = 512;
const EVICTED_AT_ONCE = PATHS_MAX / 2;

export interface PathLoad {
  readonly path: string;
  reads: number;
  writes: number;
}

interface Counted extends PathLoad {
  /** An upper bound of the path's request count. It only decides which path is evicted. */
  rank: number;
}

export class HotPaths {
  private readonly paths = new Map<string, Counted>();
  /** No path that is not tracked has had more requests. */
  private evictedRank = 0;

  /**
   * @param weight - How many requests this sample represents. A path that is not tracked yet gets only 1, since the
   *   others were probably for other paths.
   */
  count(path: string, kind: "reads" | "writes", weight: number): void {
    const known = this.paths.get(path);
    const counted = known ?? this.add(path);
    counted.rank += weight;
    counted[kind] += known === undefined ? 1 : weight;
  }

  clear(): void {
    this.paths.clear();
    this.evictedRank = 0;
  }

  halve(): void {
    this.evictedRank = Math.floor(this.evictedRank / 2);
    for (const counted of this.paths.values()) {
      for (const name of ["reads", "writes", "rank"] as const) counted[name] = Math.floor(counted[name] / 2);
      if (counted.reads + counted.writes === 0) this.paths.delete(counted.path);
    }
  }

  /** The busiest first. */
  hottest(): readonly PathLoad[] {
    const all = [...this.paths.values()].map(({ path, reads, writes }) => ({ path, reads, writes }));
    return all.sort((a, b) => b.reads + b.writes - a.reads - a.writes);
  }

  /** A new path inherits the highest rank that was evicted, since it may be that path. So no hot path is missed. */
  private add(path: string): Counted {
    if (this.paths.size >= PATHS_MAX) this.evict();
    const fresh = { path, reads: 0, writes: 0, rank: this.evictedRank };
    this.paths.set(path, fresh);
    return fresh;
  }

  /** Evicts many paths at once, since the search for the lowest rank costs as much for one. */
  private evict(): void {
    const lowestFirst = [...this.paths.values()].sort((a, b) => a.rank - b.rank);
    for (const { path, rank } of lowestFirst.slice(0, EVICTED_AT_ONCE)) {
      this.paths.delete(path);
      this.evictedRank = rank;
    }
  }
}
