/** Puts the data of a ZooKeeper server into a storage engine. Sessions and every Stat stay as they were. */
import { GENESIS_ROW, writeEpochs } from "@rookery/consensus/internal";
import { chainOf, type LogPosition, type StorageEngine } from "@rookery/storage";
import { passwordHashesIn, rowsOfState } from "@rookery/tree/internal";
import type { ZkTree } from "@rookery/zookeeper-files";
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
  const position = await installAtItsZxid(engine, tree, onProgress);
  await beginIncarnation(engine, Math.max(epoch, position.epoch), clock);
  return position;
}

/**
 * Puts the data into an empty engine, and opens no epoch. State and position follow from the tree alone, whichever
 * files it was read from. So ZooKeeper's later transactions make the same log on every server.
 */
export async function installTree(
  engine: StorageEngine,
  { root, sessions, zxid }: ZkTree | ImportedTree,
  onProgress: (bytes: number) => void = () => {},
): Promise<LogPosition> {
  // ZooKeeper does not keep `unconfirmedRoot`, so the files of its servers may disagree about it.
  return installAtItsZxid(engine, { root, sessions, zxid, unconfirmedRoot: undefined }, onProgress);
}

async function installAtItsZxid(
  engine: StorageEngine,
  tree: ImportedTree,
  onProgress: (bytes: number) => void,
): Promise<LogPosition> {
  const { zxid } = tree;
  const last = { epoch: Number(zxid >> 32n), counter: Number(zxid & 0xffff_ffffn) };
  // The ensemble may have no transaction at all. The log here still begins with the start of an epoch.
  const { epoch: lastEpoch, counter } = last.epoch === 0 && last.counter === 0 ? { epoch: 1, counter: 0 } : last;
  // Within an epoch, indexes are as dense as zxids, so the counter gives the index.
  const index = lastEpoch === 0 ? counter : counter + 1;
  const epochs = lastEpoch === 0 ? [GENESIS_ROW] : [{ epoch: lastEpoch, leader: 0, startIndex: 1 }];
  const position = positionAt(index, lastEpoch, counter);
  await install(engine, tree, position, epochs, onProgress);
  return position;
}

/**
 * Atomically replaces all data of a stopped standalone server. An ensemble member's data cannot be replaced, since it
 * must follow from the replicated log. The next zxids are above all that clients have seen.
 */
export async function replaceTree(
  engine: StorageEngine,
  tree: ZkTree | ImportedTree,
  clock: Clock = SYSTEM_CLOCK,
): Promise<void> {
  const { log, meta } = engine;
  const epoch = firstEpoch(Math.max(meta.acceptedEpoch, Number(tree.zxid >> 32n)), clock.nowMs());
  // The epoch is written first: a state must not be of an epoch that the server has not accepted.
  await engine.writeMeta({ ...meta, acceptedEpoch: epoch, acceptedLeader: 0 });
  const index = log.last.index + 1;
  // ZooKeeper's files have no passwords, so the sessions that are still open keep theirs from the replaced data.
  const { root, sessions, unconfirmedRoot }: ImportedTree = tree;
  const state = { root, sessions, unconfirmedRoot, passwordHashes: passwordHashesIn(engine.state) };
  await install(engine, state, positionAt(index, epoch, 0), [{ epoch, leader: 0, startIndex: index }], () => {});
}

function positionAt(index: number, epoch: number, counter: number): LogPosition {
  const entry = { index, epoch, counter, kind: 1, payload: Buffer.from("ZooKeeper") };
  return positionOf({ ...entry, chain: chainOf(0, entry) });
}

async function install(
  engine: StorageEngine,
  { root, sessions, unconfirmedRoot, passwordHashes }: Omit<Parameters<typeof rowsOfState>[0], "consensus">,
  position: LogPosition,
  epochs: Parameters<typeof writeEpochs>[0],
  onProgress: (bytes: number) => void,
): Promise<void> {
  const installation = await engine.install(position);
  try {
    // Installs the rows in chunks, so that a large tree is never all in memory.
    let chunk = [];
    let bytes = 0;
    for (const row of rowsOfState({
      root,
      sessions,
      passwordHashes,
      unconfirmedRoot,
      consensus: writeEpochs(epochs),
    })) {
      chunk.push(row);
      bytes += row.key.length + (row.value?.length ?? 0);
      if (bytes < CHUNK_BYTES) continue;
      onProgress(await putRows(installation, chunk));
      chunk = [];
      bytes = 0;
    }
    onProgress(await putRows(installation, chunk));
    await installation.finish();
    await useNewestFormat(engine);
  } catch (error) {
    await installation.abort().catch(() => {});
    throw error;
  }
}

const CHUNK_BYTES = 512 * 1024;
