/** Writes ZooKeeper's files for a rollback. `core/rollback.ts` decides when. */

import { existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { newestOf } from "@rookery/consensus/internal";
import { isChange, membersOf, rowsOf } from "@rookery/server/internal";
import { type LogPosition, type Pin, type StorageEngine, TRANSACTION } from "@rookery/storage";
import { KIND, type StoredZnode, Tree } from "@rookery/tree";
import { decodeTransaction } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import {
  BLOCKING_LOG,
  NO_STEPS,
  toZooKeeper,
  writeLog,
  writeSnapshot,
  ZkDigest,
  zooKeeperFiles,
  zxidOf,
} from "@rookery/zookeeper-files/internal";
import { DRAFT_PREFIX } from "../durable-files.ts";
import type { Disks } from "../host.ts";
import { isStandalone, type Settings, votesText } from "../settings.ts";
import { hex, refusal } from "../takeover-error.ts";
import { epochOf, logDirectory, snapshotDirectory } from "../zookeeper/fence.ts";
import type { Capacity } from "../zookeeper/launch.ts";
import { LoadBarrier } from "../zookeeper/load-barrier.ts";
import { testLoadDirectoryOf } from "../zookeeper/server-control.ts";
import { capacityFor, type Written } from "./rollback-proof.ts";
import type { TakeoverRecord } from "./stage-file.ts";
import { znodeStep } from "./znode-step.ts";

/**
 * The directory in `version-2` that keeps ZooKeeper's files from before the takeover. Beside `version-2` it could be on
 * another disk.
 */
const ASIDE = "before-rookery";
/**
 * The marker file in that directory. Once it exists, all old files have been moved, so those in `version-2` were
 * written for a rollback.
 */
const COMPLETE = "whole";
/** The type of a transaction without effect. */
const FAILED = -1;
const READ = { entriesMax: 4096, bytesMax: 4 << 20 };
/** From 3.5 on, ZooKeeper accepts a transaction that exceeds `jute.maxbuffer` by so many bytes. */
const EXTRA_BYTES = 1024 - 64;

/** A snapshot in ZooKeeper's directory. */
export interface Prepared extends Written {
  readonly position: LogPosition;
  /** Keeps the log after the snapshot from being trimmed. */
  readonly pin: Pin;
  readonly capacity: Capacity;
}

/** Writes the engine's state into ZooKeeper's empty directory. The member may serve meanwhile. */
export async function writeSnapshotFile(
  disks: Disks,
  engine: StorageEngine,
  record: TakeoverRecord,
  signal: AbortSignal,
): Promise<Prepared> {
  const { files, settings } = disks;
  const capacity = await capacityFor(settings, record);
  const digest = new ZkDigest();
  const onProgress = znodeStep(disks.loggedSteps ?? NO_STEPS, "writing ZooKeeper's snapshot", engine.state);
  let znodes = 0;
  const onZnode = (znode: StoredZnode) => {
    const { path, kind, data } = znode;
    signal.throwIfAborted();
    if (kind === KIND.ttl && !capacity.hasTtl) throw noTtl(path);
    if ((data?.length ?? 0) > capacity.frameBytesMax) throw tooLarge(`${path} has more data`, capacity);
    digest.addZnode(znode);
    znodes++;
    onProgress();
  };
  const snapshot = engine.state.snapshot();
  const position = snapshot.applied;
  const pin = engine.log.pin(position.index);
  try {
    // ZooKeeper checks its full tree against the digest. A server that writes no digests cannot read one.
    const parts = { digest: record.base?.hasDigests === true, anyCharset: true, onZnode };
    const chunks = writeSnapshot(snapshot, parts, settings.dataDir);
    const path = join(snapshotDirectory(settings), `snapshot.${zxidOf(position).toString(16)}`);
    await files.write(path, chunks).finally(() => snapshot.close());
    return { position, pin, capacity, path, znodes, digest };
  } catch (error) {
    pin.release();
    throw error;
  }
}

export async function writeLogFile(
  { files, settings }: Disks,
  engine: StorageEngine,
  prepared: Prepared,
): Promise<void> {
  await files.write(logAfter(settings, prepared.position), writeLog(transactionsAfter(engine, prepared)));
}

/** Creates the load barrier, at which ZooKeeper waits between loading this snapshot and reading its log. */
export async function makeBarrier({ files, settings }: Disks, { position }: Prepared): Promise<LoadBarrier> {
  // ZooKeeper lists its logs before it opens the first, so the second file must exist already.
  await files.write(logAfter(settings, position), writeLog([]));
  return LoadBarrier.make(join(logDirectory(settings), `log.${zxidOf(position).toString(16)}`));
}

export function areOldFilesAside(settings: Settings): boolean {
  return existsSync(join(snapshotDirectory(settings), ASIDE, COMPLETE));
}

/**
 * A fingerprint of the files that ZooKeeper changes when it joins a leader or serves.
 * @param epochs - The accepted and the current epoch. Default: those in the files.
 */
export async function fingerprintOf(settings: Settings, epochs?: readonly number[]): Promise<string> {
  const { logs, snapshots } = await zooKeeperFiles(settings);
  const files = [...logs, ...snapshots].map(async ({ path }) => {
    const found = await stat(path).catch(() => undefined);
    return `${basename(path)} ${found?.size} ${found?.mtimeMs}`;
  });
  const written = async () => [await epochOf(settings, "acceptedEpoch"), await epochOf(settings, "currentEpoch")];
  return [...(isStandalone(settings) ? [] : (epochs ?? (await written()))), ...(await Promise.all(files))].join(", ");
}

/**
 * Removes the files that ZooKeeper had before the takeover. @param isTaken - Whether the vote is Rookery's. The fence
 * stays then.
 */
export async function removeOld(disks: Disks, isTaken: boolean): Promise<void> {
  if (isTaken) await emptyDirectories(disks, "remove");
  await disks.files.remove(testLoadDirectoryOf(disks.settings));
  for (const directory of directoriesOf(disks.settings)) await disks.files.remove(join(directory, ASIDE));
}

async function* transactionsAfter(
  { log }: StorageEngine,
  { position, capacity }: Prepared,
): AsyncGenerator<ZkTransaction, void> {
  // ZooKeeper truncates a log after the first record at or above a zxid. Without a record at the snapshot's own zxid,
  // it could not remove the next one.
  yield { session: 0n, cxid: 0, zxid: zxidOf(position), timeMs: 0n, type: FAILED, body: Buffer.alloc(4) };
  for (let next = position.index + 1; next <= log.last.index;) {
    const entries = await log.read(next, READ);
    next += entries.length;
    for (const entry of entries) {
      const transaction = toZooKeeper(entry);
      if (transaction === undefined) continue;
      if (transaction.body.length > capacity.frameBytesMax + EXTRA_BYTES)
        throw tooLarge(`The transaction ${hex(transaction.zxid)} is longer`, capacity);
      const ttl = capacity.hasTtl || entry.kind !== TRANSACTION ? undefined : ttlIn(entry.payload);
      if (ttl !== undefined) throw noTtl(ttl);
      yield transaction;
    }
  }
}

function tooLarge(what: string, { frameBytesMax }: Capacity): Error {
  return refusal(
    `${what} than ZooKeeper reads with its jute.maxbuffer of ${frameBytesMax}. Give ZooKeeper a higher one, and name that flag in takeover.jvmFlags, or remove the znode.`,
  );
}

function ttlIn(payload: Uint8Array): string | undefined {
  const { change } = decodeTransaction(payload);
  for (const one of change.type === "multi" ? change.operations : [change]) {
    if (one.type === "create" && one.kind === KIND.ttl) return one.path;
  }
  return undefined;
}

function noTtl(path: string): Error {
  return refusal(
    `${path} is a TTL znode, which ZooKeeper would delete as an ephemeral. Set extendedTypesEnabled=true in zoo.cfg, or remove the znode.`,
  );
}

/**
 * ZooKeeper counts votes by its settings. So these must name the servers that the log names, and this disk must have
 * its vote, unless ZooKeeper already serves (`isLate`).
 */
export async function refuseOthersVote(settings: Settings, engine: StorageEngine, isLate: boolean): Promise<void> {
  if (isStandalone(settings)) return;
  const isVoter = settings.members.some(({ sid, role }) => sid === settings.sid && role === "participant");
  if (isVoter && !engine.meta.belongs && !isLate)
    throw refusal(
      "This server's disk is new and has no vote yet. Try again when it has caught up, or when ZooKeeper serves on the others.",
    );
  const row = (await rowsOf(engine, new Tree(engine.state, { cacheBytesMax: 1 << 20 }))).configurations.at(-1);
  if (row === undefined || !isChange(row) || votesText(membersOf(newestOf(row))) === votesText(settings.members))
    return;
  throw refusal(
    "The members of the ensemble have changed. Write the lines of /zookeeper/config into the settings of all servers.",
  );
}

function logAfter(settings: Settings, position: LogPosition): string {
  return join(logDirectory(settings), `log.${(zxidOf(position) + 1n).toString(16)}`);
}

function directoriesOf(settings: Settings): readonly string[] {
  return [...new Set([logDirectory(settings), snapshotDirectory(settings)])];
}

/**
 * Empties ZooKeeper's directories, except for the fence. The first time, the files are ZooKeeper's own and are moved
 * aside. Later ones were written for a rollback, and are removed.
 */
export async function emptyDirectories({ files, settings }: Disks, old: "keep" | "remove" = "keep"): Promise<void> {
  const complete = join(snapshotDirectory(settings), ASIDE, COMPLETE);
  const isAside = old === "remove" || existsSync(complete);
  for (const directory of directoriesOf(settings)) {
    for (const name of existsSync(directory) ? await readdir(directory) : []) {
      const path = join(directory, name);
      if (name.startsWith(DRAFT_PREFIX)) await files.remove(path);
      if (!/^(log|snapshot)\./.test(name) || name === BLOCKING_LOG) continue;
      await (isAside ? files.remove(path) : files.move(path, join(directory, ASIDE, name)));
    }
  }
  if (!isAside) await files.write(complete, "");
}
