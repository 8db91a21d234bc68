/**
 * Snapshots in ZooKeeper's format. The admin command `snapshot` writes them to the directory `snapshots` of the data
 * directory, as ZooKeeper does, and sends them to its caller. **Invariant**: these copies never take more space than
 * stays free on their disk, since the server needs that space for its data.
 */

import { readdir, rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { writeSnapshot, zxidOf } from "@rookery/backup/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Logger } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import { makeDirectory } from "@rookery/storage/internal";
import { writeNewFile } from "../stored-data/new-file.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { type BackupService, requireCurrentState } from "./control.ts";

const DIRECTORY = "snapshots";
/** How many snapshots are kept. ZooKeeper keeps at least as many. */
const KEPT = 3;
/** How many bytes are written between two checks of the free disk space. */
const CHECK_BYTES = 8 << 20;
const CHECK_MS = 1000;

export interface Snapshot {
  readonly path: string;
  readonly zxid: bigint;
  readonly bytes: number;
}

/** Writes the state as it is now, and removes all but the newest three snapshots. */
export function takeSnapshot(dataDirectory: string, backups: BackupService): Promise<Snapshot> {
  return backups.serve(async (job) => {
    requireCurrentState(job);
    return writeState(dataDirectory, job.engine);
  });
}

/**
 * Writes the state of an engine that nobody else backs up concurrently.
 * @throws {@link Refusal} if there is not enough disk space. Older snapshots then stay, unless they had to free space
 *   for this one.
 */
export async function writeState(dataDirectory: string, engine: StorageEngine): Promise<Snapshot> {
  const directory = join(dataDirectory, DIRECTORY);
  await makeDirectory(directory, 0o750);
  await removeDrafts(directory);
  const others = await pruneSnapshots(directory);
  const snapshot = engine.state.snapshot({ onExpired: () => {} });
  const zxid = zxidOf(snapshot.applied);
  const path = join(directory, `snapshot.${zxid.toString(16)}`);
  try {
    await writeNewFile(
      path,
      whileSpaceLasts(directory, others, writeSnapshot(snapshot, {}, directory)),
      async () => {},
    );
  } finally {
    snapshot.close();
  }
  const copies = await snapshotsIn(directory);
  for (const old of copies.slice(0, -KEPT)) await rm(old.path, { force: true });
  return { path, zxid, bytes: (await stat(path)).size };
}

export interface SnapshotSpaceWatch {
  /** Must be called after a snapshot was written, since the checks pause while there is none. */
  resume(): void;
  stop(): void;
}

/**
 * Checks every second whether the copies still leave enough disk space, and removes the oldest if they do not. The data
 * grows, and so may whatever else is on that disk.
 */
export function watchSnapshotSpace(
  dataDirectory: string,
  engine: Pick<StorageEngine, "space" | "lostFile">,
  logger: Logger,
): SnapshotSpaceWatch {
  const directory = join(dataDirectory, DIRECTORY);
  let timer: NodeJS.Timeout | undefined;
  let isWanted = true;
  let isStopped = false;
  const poll = async () => {
    const copies = await snapshotsIn(directory);
    const [oldest] = copies;
    if (oldest === undefined) return;
    isWanted = true;
    // Without its state, the engine refuses writes although it has space, and these copies may be all that is left.
    const lacksSpace = engine.space !== "ok" && engine.lostFile === undefined;
    const isShort = lacksSpace && (await stat(directory)).dev === (await stat(dataDirectory)).dev;
    if (!isShort && totalOf(copies) <= (await freeIn(directory))) return;
    await rm(oldest.path, { force: true });
    logger.warn(
      { code: "SAVED_SNAPSHOT_REMOVED", removed: oldest.path, bytes: oldest.bytes },
      "removed an old snapshot to free disk space for the data",
    );
  };
  const check = async () => {
    isWanted = false;
    await poll().catch((error: Error) => {
      isWanted = true;
      logger.warn(
        { code: "SAVED_SNAPSHOTS_UNREADABLE", folder: directory, error: error.message },
        "cannot check the snapshots directory",
      );
    });
    timer = undefined;
    if (isWanted) resume();
  };
  const resume = () => {
    isWanted = true;
    if (!isStopped) timer ??= setTimeout(check, CHECK_MS).unref();
  };
  resume();
  return {
    resume,
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

/**
 * Removes old snapshots, as many as the next one needs. It will be about as large as the last one.
 * @returns Bytes of the snapshots that are left.
 */
async function pruneSnapshots(directory: string): Promise<number> {
  const copies = await snapshotsIn(directory);
  const size = copies.at(-1)?.bytes ?? 0;
  const free = await freeIn(directory);
  let taken = totalOf(copies);
  const all = free + taken;
  const gone: Snapshot[] = [];
  // The free space afterwards must be at least the total size of the snapshots.
  while (2 * (taken + size) > all) {
    const oldest = copies[gone.length];
    if (oldest === undefined) throw noSpace(directory, size);
    gone.push(oldest);
    taken -= oldest.bytes;
  }
  for (const { path } of gone) await rm(path, { force: true });
  return taken;
}

/** Yields the pieces of a new snapshot as long as there is disk space for them. */
async function* whileSpaceLasts(
  directory: string,
  others: number,
  chunks: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  let written = 0;
  let checkAt = 0;
  for await (const chunk of chunks) {
    if (written >= checkAt) {
      if (others + written > (await freeIn(directory))) throw noSpace(directory, written);
      checkAt = written + CHECK_BYTES;
    }
    written += chunk.length;
    yield chunk;
  }
}

/** Removes the partial snapshots of a server that died. No other process writes to this directory. */
async function removeDrafts(directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    if (name.endsWith(".part")) await rm(join(directory, name), { force: true });
  }
}

/** The snapshots in the directory, the oldest first. */
async function snapshotsIn(directory: string): Promise<Snapshot[]> {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const found: Snapshot[] = [];
  for (const name of names) {
    const [, zxid] = /^snapshot\.([0-9a-f]{1,16})$/.exec(name) ?? [];
    const path = join(directory, name);
    const facts = zxid === undefined ? undefined : await stat(path).catch(() => undefined);
    if (facts !== undefined) found.push({ path, zxid: BigInt(`0x${zxid}`), bytes: facts.size });
  }
  return found.sort((a, b) => (a.zxid < b.zxid ? -1 : 1));
}

function totalOf(copies: readonly Snapshot[]): number {
  return copies.reduce((bytes, copy) => bytes + copy.bytes, 0);
}

async function freeIn(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}

function noSpace(directory: string, bytes: number): Refusal {
  return new Refusal(
    `Not enough disk space in ${directory} for a snapshot of more than ${sizeText(bytes)}: snapshots may use at most half of the free space. Back up to another disk with rookery backup.`,
  );
}
