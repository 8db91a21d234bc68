/** The znodes and sessions of a state, in one form for a storage engine and for ZooKeeper's files. */

import type { StateSnapshot } from "@rookery/storage";
import { KEY_BYTES_MAX } from "@rookery/storage/internal";
import type { StoredZnode } from "@rookery/tree";
import { StoredState, TABLE } from "@rookery/tree/internal";
import type { ZkNode, ZkTree } from "./tree.ts";

export interface Contents {
  /** The timeout of each session, in milliseconds. */
  readonly sessions: ReadonlyMap<bigint, number>;
  /** Yields every znode once, and parents before their children. */
  znodes(): AsyncIterable<StoredZnode>;
}

const END = Buffer.alloc(KEY_BYTES_MAX + 1, 0xff);
const ZERO = Buffer.alloc(1);
const ROWS_AT_ONCE = 1000;
/** Reading rows may wait for the disk, so a scan yields to the event loop after this many milliseconds. */
const SLICE_MS = 2;

/** Reads an engine's state. The caller closes the snapshot after it has read everything. */
export function contentsOfState(snapshot: StateSnapshot): Contents {
  const state = new StoredState();
  for (const table of [TABLE.acl, TABLE.session]) {
    snapshot.scan(table, { from: ZERO, to: END }, (key, value) => state.learn(table, key, value));
  }
  return {
    sessions: state.sessions,
    async *znodes() {
      const znodeOf = state.znodeReader();
      for (let from: Buffer | undefined = ZERO; from !== undefined; ) {
        const read: StoredZnode[] = [];
        const untilMs = performance.now() + SLICE_MS;
        const goesOn = (key: Uint8Array): boolean => {
          if (read.length === ROWS_AT_ONCE || performance.now() > untilMs) from = Buffer.concat([key, ZERO]);
          return from === undefined;
        };
        const range = { from, to: END, onSkipped: goesOn };
        from = undefined;
        snapshot.scan(TABLE.node, range, (key, value) => {
          read.push(znodeOf(key, value));
          return goesOn(key);
        });
        yield* inSlices(read);
        await snapshot.readAhead?.();
        await new Promise(setImmediate);
      }
    },
  };
}

/**
 * The caller takes several times as long for a znode as the scan did. A cold server reads only a few znodes for its
 * clients in each event-loop iteration, so those must stay short.
 */
async function* inSlices(znodes: readonly StoredZnode[]): AsyncGenerator<StoredZnode> {
  let untilMs = performance.now() + SLICE_MS;
  for (const znode of znodes) {
    yield znode;
    if (performance.now() <= untilMs) continue;
    await new Promise(setImmediate);
    untilMs = performance.now() + SLICE_MS;
  }
}

export function contentsOfZooKeeper({ root, sessions }: ZkTree): Contents {
  return {
    sessions,
    async *znodes() {
      const open: { readonly path: string; readonly node: ZkNode }[] = [{ path: "/", node: root }];
      for (let next = open.pop(); next !== undefined; next = open.pop()) {
        const { path, node } = next;
        yield node.as(path);
        for (const [name, child] of node.children ?? [])
          open.push({ path: `${path === "/" ? "" : path}/${name}`, node: child });
      }
    },
  };
}
