/** Merge-joins two subtrees by path. Only one znode of each is in memory. */
import type { Entries, Entry } from "./tree-entry.ts";
import { comparePaths, isBelow } from "./walk.ts";

export interface Pair {
  readonly path: string;
  readonly source: Entry | undefined;
  readonly target: Entry | undefined;
  /** Whether the source has znodes below this one. */
  readonly hasBelow: boolean;
}

export async function* join(sources: Entries, targets: Entries): AsyncGenerator<Pair, void, undefined> {
  try {
    let source = await next(sources);
    let target = await next(targets);
    /**
     * A source znode that cannot be read. Its descendants are unknown, so the target's znodes below it do not count as
     * extra.
     */
    let hidden: string | undefined;
    while (source !== undefined || target !== undefined) {
      const order = source === undefined ? 1 : target === undefined ? -1 : comparePaths(source.path, target.path);
      const left = order <= 0 ? source : undefined;
      const right = order >= 0 ? target : undefined;
      const { path } = (left ?? right) as Entry;
      // Read both at once, since they may be in different clusters.
      [source, target] = await Promise.all([
        left === undefined ? source : next(sources),
        right === undefined ? target : next(targets),
      ]);
      if (left?.problem !== undefined && left.isMasked !== true) hidden = path;
      if (left === undefined && hidden !== undefined && isBelow(path, hidden)) continue;
      yield { path, source: left, target: right, hasBelow: source !== undefined && isBelow(source.path, path) };
    }
  } finally {
    await Promise.all([sources.return(), targets.return()]);
  }
}

async function next(entries: Entries): Promise<Entry | undefined> {
  const { done, value } = await entries.next();
  return done === true ? undefined : (value as Entry);
}
