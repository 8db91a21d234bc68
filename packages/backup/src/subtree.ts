/** Reads one subtree of a state, without visiting the rest. */
import type { Acl } from "@rookery/protocol/client";
import type { StateStore } from "@rookery/storage";
import { KIND, Tree } from "@rookery/tree";
import { STAT } from "@rookery/tree/internal";

const CACHE_BYTES = 64 << 20;

export interface SubtreeZnode {
  readonly path: string;
  readonly data: Buffer | null;
  readonly acl: readonly Acl[];
  readonly mode: keyof typeof KIND;
  readonly ttlMs: number;
  /** The number that the next sequential child gets. */
  readonly sequence: number;
  readonly mtimeMs: number;
}

const MODES = new Map(Object.entries(KIND).map(([mode, kind]) => [kind, mode as keyof typeof KIND]));

/**
 * Yields each znode before those below it, and siblings by name. Yields nothing if there is no such znode. Memory holds
 * a cache, and the names of the children on the way down.
 */
export function* subtreeOf(state: StateStore, root: string): Generator<SubtreeZnode, void> {
  const tree = new Tree(state, { cacheBytesMax: CACHE_BYTES });
  const pending = [root];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    const node = tree.find(path);
    if (node === undefined) continue;
    const data = node.data();
    for (const name of [...tree.childrenOf(node)].sort().reverse()) pending.push(`${path === "/" ? "" : path}/${name}`);
    yield {
      path,
      data: data && Buffer.from(data),
      acl: node.acl.entries,
      mode: MODES.get(node.kind) ?? "persistent",
      ttlMs: node.ttlMs,
      sequence: node.storedCversion,
      mtimeMs: Number(node.wire.readBigInt64BE(node.stat + STAT.mtime)),
    };
    tree.shed();
  }
}
