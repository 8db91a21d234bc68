/**
 * Finds the busiest of any number of paths in bounded memory, by the Space-Saving algorithm of Metwally, Agrawal and El
 * Abbadi.
 */

const PATHS_MAX = 512;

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
  /** No path has a lower rank. So the search for the lowest rank can end at a path that has this one. */
  private rankMin = 0;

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
    this.rankMin = 0;
  }

  halve(): void {
    this.rankMin = 0;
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

  /** A new path replaces the one with the lowest rank, and inherits that rank. So no hot path is missed. */
  private add(path: string): Counted {
    const least = this.paths.size >= PATHS_MAX ? this.lowest() : undefined;
    if (least !== undefined) this.paths.delete(least.path);
    const fresh = { path, reads: 0, writes: 0, rank: least?.rank ?? 0 };
    this.paths.set(path, fresh);
    return fresh;
  }

  private lowest(): Counted | undefined {
    let least: Counted | undefined;
    for (const one of this.paths.values()) {
      if (one.rank <= this.rankMin) return one;
      if (least === undefined || one.rank < least.rank) least = one;
    }
    this.rankMin = least?.rank ?? 0;
    return least;
  }
}
