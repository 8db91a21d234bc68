/**
 * Keeps a slow disk from blocking the event loop. While the store is cold, a request or an entry waits until the rows
 * of its znodes are in the page cache, and is then handled as usual.
 */

import { JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import {
  isKeeperRead,
  isKeeperWrite,
  KeeperOpCode,
  keeperReadsOf,
  keeperWritesOf,
  operationsOf,
} from "@rookery/protocol/internal";
import type { Prefetch, Wanted } from "@rookery/tree";
import { withParent } from "@rookery/tree/internal";
import type { MemberContext } from "../context.ts";

/**
 * How many requests or entries share a prefetch at most. The first waits for the znodes of all, so their number is
 * limited too.
 */
export const BATCH_MAX = 64;
const BATCH_ZNODES = 256;

/** Chooses how many of the first items share a prefetch. That is at least one, if there is any. */
export function batchOf<Item>(
  itemAt: (offset: number) => Item | undefined,
  wantedBy: (item: Item) => readonly Wanted[],
): { readonly count: number; readonly wanted: readonly Wanted[] } {
  let wanted: readonly Wanted[] = [];
  let count = 0;
  for (let item = itemAt(0); item !== undefined && count < BATCH_MAX; item = itemAt(++count)) {
    const more = wantedBy(item);
    if (count > 0 && wanted.length + more.length > BATCH_ZNODES) break;
    wanted = wanted.concat(more);
  }
  return { count, wanted };
}

/**
 * Returns false if all wanted znodes are in memory. Otherwise starts a prefetch, and calls `done` in a later turn,
 * unless the member has failed.
 * @param job - `isWanted` may end the wait early.
 */
export function prefetches(
  base: MemberContext,
  wanted: readonly Wanted[],
  job: Partial<Prefetch>,
  done: () => void,
): boolean {
  const { tree, prefetching } = base;
  if (tree.holds(wanted)) return false;
  const { isUrgent = false, isWanted = () => true } = job;
  prefetching.pending++;
  void tree
    .prefetch(wanted, {
      isUrgent,
      isWanted: () => !base.isEnding && base.tree === tree && isWanted(),
      onProgress: () => void prefetching.parts++,
    })
    // Whoever reads a corrupt row next meets the same error, and handles it.
    .catch(() => {})
    .then(() => {
      prefetching.pending--;
      if (base.failure === undefined) base.turn.run(done);
    })
    .catch((error: Error) => base.fail(error));
  return true;
}

/** The znodes that the record of a request names. None if it cannot be decoded. */
export function wantedByRecord(opcode: number, record: Uint8Array): readonly Wanted[] {
  try {
    return decode(opcode, new JuteReader(Buffer.from(record.buffer, record.byteOffset, record.length)));
  } catch (error) {
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}

/**
 * @param isKeeper - Whether to use Keeper's decoders, which alone know all operations that ClickHouse puts into a multi
 *   or a multiRead.
 */
export function wantedByRequest(isKeeper: boolean, frame: Buffer): readonly Wanted[] {
  if (frame.length < 8) return [];
  let opcode = frame.readInt32BE(4);
  if (isKeeper && opcode === OpCode.multi) opcode = KeeperOpCode.multi;
  else if (isKeeper && opcode === OpCode.multiRead) opcode = KeeperOpCode.multiRead;
  return wantedByRecord(opcode, frame.subarray(8));
}

function decode(opcode: number, input: JuteReader): readonly Wanted[] {
  const writeAt = (write: { readonly opcode: number; readonly position: number }): readonly Wanted[] => {
    input.position = write.position;
    const path = input.text();
    return SINGLE_ZNODE_READS.has(write.opcode) ? [{ path }] : withParent(path);
  };
  if (isKeeperWrite(opcode)) return keeperWritesOf(opcode, input).flatMap(writeAt);
  if (isKeeperRead(opcode))
    return keeperReadsOf(opcode, input).map(({ path, children }) => ({ path, withChildren: children !== undefined }));
  switch (opcode) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
    case OpCode.delete:
      return withParent(input.text());
    case OpCode.multi:
      return operationsOf(input).flatMap(writeAt);
    case OpCode.multiRead:
      return readsOf(input);
    case OpCode.setWatches:
    case OpCode.setWatches2:
      return watchesOf(input);
    case OpCode.getChildren:
    case OpCode.getChildren2: {
      const path = input.text();
      input.bool();
      // A request for one page of names has more fields.
      return [{ path, withChildren: input.remaining === 0 }];
    }
    default:
      return SINGLE_ZNODE_READS.has(opcode) ? [{ path: input.text() }] : [];
  }
}

function readsOf(input: JuteReader): readonly Wanted[] {
  const wanted: Wanted[] = [];
  for (;;) {
    const opcode = input.int();
    const isDone = input.bool();
    input.int();
    if (isDone) return wanted;
    wanted.push({ path: input.text(), withChildren: opcode === OpCode.getChildren });
    input.bool();
  }
}

/** The paths in the three lists of one-time watches. Persistent watches are restored without reading their znodes. */
function watchesOf(input: JuteReader): readonly Wanted[] {
  const wanted: Wanted[] = [];
  input.skip(8);
  for (let lists = 0; lists < 3; lists++) {
    for (let left = input.count(4); left > 0; left--) wanted.push({ path: input.text() });
  }
  return wanted;
}

/** These records begin with the path of the znode that they read. */
const SINGLE_ZNODE_READS: ReadonlySet<number> = new Set([
  OpCode.getData,
  OpCode.exists,
  OpCode.getACL,
  OpCode.getAllChildrenNumber,
  OpCode.getChildrenPaginated,
  OpCode.check,
  OpCode.setData,
  OpCode.setACL,
]);
