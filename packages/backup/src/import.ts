/** Puts the data of a ZooKeeper server into a storage engine. Sessions and every Stat stay as they were. */
import { GENESIS_ROW, writeEpochs } from "@rookery/consensus/internal";
import { chainOf, type LogPosition, type StateChange, type StorageEngine } from "@rookery/storage";
import { type NewState, passwordHashesIn, type RowSorter, rowsOfState } from "@rookery/tree/internal";
import type { ZkTree } from "@rookery/zookeeper-files";
import {
  keyOfBytes,
  NO_STEPS,
  Scratch,
  Sorter,
  type SpooledTree,
  type Steps,
  spoolTree,
} from "@rookery/zookeeper-files/internal";
import { beginIncarnation, type Clock, firstEpoch, SYSTEM_CLOCK, useNewestFormat } from "./incarnation.ts";
import { positionOf } from "./positions.ts";
import { putRows } from "./restore.ts";

/** What an import reads of a `ZkTree`. Unlike the class, it fits a tree from another version of its package. */
export type ImportedTree = Pick<ZkTree, "root" | "sessions" | "zxid" | "unconfirmedRoot">;

/**
 * Imports the data into an empty engine. Zxids continue.
 * @param epoch - The highest epoch that any server of the ensemble has promised.
 * @returns The position at which the data ends.
 */
export async function importTree(
  engine: StorageEngine,
  tree: ZkTree | ImportedTree,
  epoch: number,
  onProgress: (bytes: number) => void = () => {},
  clock: Clock = SYSTEM_CLOCK,
): Promise<LogPosition> {
  using scratch = new Scratch();
  return await importSpooled(engine, await spoolTree(scratch, tree), epoch, () => onProgress, clock);
}

/** As {@link importTree}, of a tree on disk. */
export async function importSpooled(
  engine: StorageEngine,
  tree: SpooledTree,
  epoch: number,
  steps: Steps = NO_STEPS,
  clock: Clock = SYSTEM_CLOCK,
): Promise<LogPosition> {
  const position = await installAtItsZxid(engine, tree, tree.unconfirmedRoot, steps);
  await beginIncarnation(engine, Math.max(epoch, position.epoch), clock);
  return position;
}

/**
 * Puts the data into an empty engine, and opens no epoch. State and position follow from the tree alone, whichever
 * files it was read from. So ZooKeeper's later transactions make the same log on every server.
 */
export function installTree(engine: StorageEngine, tree: SpooledTree, steps: Steps = NO_STEPS): Promise<LogPosition> {
  // ZooKeeper does not keep `unconfirmedRoot`, so the files of its servers may disagree about it.
  return installAtItsZxid(engine, tree, undefined, steps);
}

async function installAtItsZxid(
  engine: StorageEngine,
  tree: SpooledTree,
  unconfirmedRoot: number | undefined,
  steps: Steps,
): Promise<LogPosition> {
  const { zxid } = tree;
  const last = { epoch: Number(zxid >> 32n), counter: Number(zxid & 0xffff_ffffn) };
  // The ensemble may have no transaction at all. The log here still begins with the start of an epoch.
  const { epoch: lastEpoch, counter } = last.epoch === 0 && last.counter === 0 ? { epoch: 1, counter: 0 } : last;
  // Within an epoch, indexes are as dense as zxids, so the counter gives the index.
  const index = lastEpoch === 0 ? counter : counter + 1;
  const epochs = lastEpoch === 0 ? [GENESIS_ROW] : [{ epoch: lastEpoch, leader: 0, startIndex: 1 }];
  const position = positionAt(index, lastEpoch, counter);
  await install(engine, tree, { unconfirmedRoot, consensus: writeEpochs(epochs) }, position, steps);
  return position;
}

/**
 * Atomically replaces all data of a stopped standalone server. An ensemble member's data cannot be replaced, since it
 * must follow from the replicated log. The next zxids are above all that clients have seen.
 */
export async function replaceTree(
  engine: StorageEngine,
  tree: SpooledTree,
  clock: Clock = SYSTEM_CLOCK,
): Promise<void> {
  const { log, meta } = engine;
  const epoch = firstEpoch(Math.max(meta.acceptedEpoch, Number(tree.zxid >> 32n)), clock.nowMs());
  // The epoch is written first: a state must not be of an epoch that the server has not accepted.
  await engine.writeMeta({ ...meta, acceptedEpoch: epoch, acceptedLeader: 0 });
  const index = log.last.index + 1;
  // ZooKeeper's files have no passwords, so the sessions that are still open keep theirs from the replaced data.
  const passwordHashes = passwordHashesIn(engine.state);
  const consensus = writeEpochs([{ epoch, leader: 0, startIndex: index }]);
  const rest = { unconfirmedRoot: tree.unconfirmedRoot, passwordHashes, consensus };
  await install(engine, tree, rest, positionAt(index, epoch, 0), NO_STEPS);
}

function positionAt(index: number, epoch: number, counter: number): LogPosition {
  const entry = { index, epoch, counter, kind: 1, payload: Buffer.from("ZooKeeper") };
  return positionOf({ ...entry, chain: chainOf(0, entry) });
}

async function install(
  engine: StorageEngine,
  tree: SpooledTree,
  rest: Pick<NewState, "consensus" | "passwordHashes" | "unconfirmedRoot">,
  position: LogPosition,
  steps: Steps,
): Promise<void> {
  const { sessions, totals, listCount } = tree;
  const znodes = () => tree.znodes(steps);
  const state = { ...rest, sessions, totals, listCount, znodes, lists: () => tree.lists() };
  const installation = await engine.install(position);
  let writing: Promise<unknown> = Promise.resolve();
  try {
    for (const chunk of inChunks(rowsOfState(state, rowSorter(tree.scratch)))) {
      // The engine's thread writes one chunk while the next one is made.
      await writing;
      writing = putRows(installation, chunk);
      writing.catch(() => {});
      await new Promise(setImmediate);
    }
    await writing;
    await installation.finish();
    await useNewestFormat(engine);
  } catch (error) {
    await writing.catch(() => {});
    await installation.abort().catch(() => {});
    throw error;
  }
}

const CHUNK_BYTES = 512 * 1024;

function* inChunks(rows: Iterable<StateChange>): Generator<StateChange[], void> {
  let chunk = [];
  let bytes = 0;
  for (const row of rows) {
    chunk.push(row);
    bytes += row.key.length + (row.value?.length ?? 0);
    if (bytes < CHUNK_BYTES) continue;
    yield chunk;
    chunk = [];
    bytes = 0;
  }
  yield chunk;
}

function rowSorter(scratch: Scratch): RowSorter {
  const sorter = new Sorter(scratch);
  return {
    add: (table, key, value) => sorter.add(String.fromCharCode(table) + keyOfBytes(key), value),
    *sorted() {
      for (const rows = sorter.sorted(); rows.top !== undefined; rows.advance()) {
        const { key } = rows.top;
        yield { table: key.charCodeAt(0), key: Buffer.from(key.slice(1), "latin1"), value: rows.top.value() };
      }
    },
  };
}
