/** Reads one subtree of a state, without visiting the rest. */
import type { Acl } from "@rookery/protocol/client";
import type { StateStore } from "@rookery/storage";
import { KIND, Tree } from "@rookery/tree";
import { STAT, scanChildNames } from "@rookery/tree/internal";
import { keyOfBytes, Scratch, Sorter } from "@rookery/zookeeper-files/internal";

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

/** Yields each znode before those below it, and siblings by name. Yields nothing if there is no such znode. */
export function* subtreeOf(state: StateStore, root: string): Generator<SubtreeZnode, void> {
  const tree = new Tree(state, { cacheBytesMax: CACHE_BYTES });
  const levels: Iterator<string, void>[] = [[root].values()];
  using _ = { [Symbol.dispose]: () => levels.map((level) => level.return?.()) };
  while (levels.length > 0) {
    const { done, value: path } = (levels.at(-1) as Iterator<string, void>).next();
    if (done === true) {
      levels.pop();
      continue;
    }
    const node = tree.find(path);
    if (node === undefined) continue;
    const data = node.data();
    if (node.numChildren > 0) levels.push(childPaths(state, node.id, path));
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

/** In the order of JavaScript's strings, which is that of their UTF-16 units. There may be millions. */
function* childPaths(state: StateStore, id: number, path: string): Generator<string, void> {
  using scratch = new Scratch();
  const sorter = new Sorter(scratch);
  scanChildNames(state, id, (name) => sorter.add(keyOfBytes(Buffer.from(name, "utf16le").swap16()), Buffer.from(name)));
  for (const names = sorter.sorted(); names.top !== undefined; names.advance()) {
    yield `${path === "/" ? "" : path}/${names.top.value()}`;
  }
}
