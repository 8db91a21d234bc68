/** The znodes and sessions of a state, in one form for a storage engine and for ZooKeeper's files. */

import type { StateSnapshot } from "@rookery/storage";
import { KEY_BYTES_MAX } from "@rookery/storage/internal";
import type { StoredZnode } from "@rookery/tree";
import { aclBytesIn, type NumberedZnode, sessionOfRow, TABLE, znodeReader } from "@rookery/tree/internal";
import { PathQueue } from "./scratch/path-queue.ts";
import { Scratch } from "./scratch/scratch.ts";
import { subtree, type ZkTree } from "./tree.ts";

export interface Contents {
  /** The timeout of each session, in milliseconds. */
  readonly sessions: ReadonlyMap<bigint, number>;
  /** Yields every znode once, and parents before their children. */
  znodes(): AsyncIterable<StoredZnode>;
}

export interface NumberedContents extends Contents {
  znodes(): AsyncIterable<NumberedZnode>;
}

const END = Buffer.alloc(KEY_BYTES_MAX + 1, 0xff);
const ZERO = Buffer.alloc(1);
const ROWS_AT_ONCE = 1000;
const BYTES_AT_ONCE = 4 << 20;
/** Reading rows may wait for the disk, so a scan yields to the event loop after this many milliseconds. */
const SLICE_MS = 2;

/**
 * Reads an engine's state. The caller closes the snapshot after it has read everything.
 * @param directory - For temporary files. Default: that of the system.
 */
export function contentsOfState(snapshot: StateSnapshot, directory?: string): NumberedContents {
  const sessions = new Map<bigint, number>();
  snapshot.scan(TABLE.session, { from: ZERO, to: END }, (key, value) => {
    sessions.set(...sessionOfRow(key, value));
  });
  return {
    sessions,
    async *znodes() {
      using scratch = new Scratch(directory);
      const znodeOf = znodeReader(new PathQueue(scratch), (id) => aclBytesIn(snapshot, id));
      yield* scanInSlices(snapshot, TABLE.node, znodeOf);
    },
  };
}

/**
 * Yields what `read` makes of each row. It gets copies, and runs outside the scan, so it may read the snapshot too. A
 * cold server reads only a few znodes for its clients in each event-loop iteration, so those must stay short. That
 * includes the time that the caller takes for a row.
 */
export async function* scanInSlices<T>(
  snapshot: StateSnapshot,
  table: number,
  read: (key: Buffer, value: Buffer) => T,
  keys: { readonly from: Uint8Array; readonly to: Uint8Array } = { from: ZERO, to: END },
): AsyncGenerator<T, void> {
  for (let from: Uint8Array | undefined = keys.from; from !== undefined;) {
    const rows: (readonly [Buffer, Buffer])[] = [];
    let bytes = 0;
    let untilMs = performance.now() + SLICE_MS;
    const goesOn = (key: Uint8Array): boolean => {
      const isFull = rows.length === ROWS_AT_ONCE || bytes >= BYTES_AT_ONCE;
      if (isFull || performance.now() > untilMs) from = Buffer.concat([key, ZERO]);
      return from === undefined;
    };
    const range = { from, to: keys.to, onSkipped: goesOn };
    from = undefined;
    snapshot.scan(table, range, (key, value) => {
      rows.push([Buffer.from(key), Buffer.from(value)]);
      bytes += value.length;
      return goesOn(key);
    });
    untilMs = performance.now() + SLICE_MS;
    for (const [key, value] of rows) {
      yield read(key, value);
      if (performance.now() <= untilMs) continue;
      await new Promise(setImmediate);
      untilMs = performance.now() + SLICE_MS;
    }
    await snapshot.readAhead?.();
    await new Promise(setImmediate);
  }
}

export function contentsOfZooKeeper({ root, sessions }: ZkTree): Contents {
  return {
    sessions,
    async *znodes() {
      for (const [path, node] of subtree("", root)) yield node.as(path || "/");
    },
  };
}
