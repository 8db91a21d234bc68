/**
 * Gives a vote back to ZooKeeper together with all that the member has: a snapshot that is written while it serves, and the log behind it.
 * ZooKeeper's own election then compares the logs.
 */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import {
  BLOCKING_LOG,
  toZooKeeper,
  writeLog,
  writeSnapshot,
  ZkDigest,
  type ZkTransaction,
  zxidOf,
} from "@rookery/backup";
import { isChange, membersOf, newestOf, rowsOf } from "@rookery/server/internal";
import { type LogPosition, type Pin, type StorageEngine, TRANSACTION } from "@rookery/storage";
import { decodeTransaction, KIND, type StoredZnode, Tree } from "@rookery/tree";
import { DRAFT_PREFIX } from "../durable-files.ts";
import type { Disks } from "../host.ts";
import { isAlone, type Settings, votesText } from "../settings.ts";
import { hex, refusal } from "../takeover-error.ts";
import { block, fenceEpoch, isFenced, lift, logFolder, snapshotFolder, unblock } from "../zookeeper/fence.ts";
import type { Capacity } from "../zookeeper/launch.ts";
import { LoadBarrier } from "../zookeeper/load-barrier.ts";
import { trialDirectoryOf } from "../zookeeper/server-control.ts";
import { capacityFor, proveLoad } from "./rollback-proof.ts";
import { type TakeoverRecord, writeRecord } from "./stage-file.ts";
import { fingerprintOf, reclaim, startAndAwait } from "./zookeeper-start.ts";

/** The folder in `version-2` that keeps ZooKeeper's files from before the takeover. Beside `version-2` it could be on another disk. */
const ASIDE = "before-rookery";
/** A file in that folder. All of the old files are there, so those in `version-2` were written for a way back. */
const WHOLE = "whole";
/** The type of a transaction without effect. */
const FAILED = -1;
/** How long the ports for clients stay closed for a ZooKeeper that does not come. */
const LOAD_MS = 600_000;
const READ = { entriesMax: 4096, bytesMax: 4 << 20 };
/** ZooKeeper takes a transaction that is so much longer than `jute.maxbuffer`, from 3.5 on. */
const EXTRA_BYTES = 1024 - 64;

/** A snapshot in ZooKeeper's folder. */
export interface Prepared {
  readonly position: LogPosition;
  /** Keeps the log behind the snapshot. */
  readonly pin: Pin;
  readonly capacity: Capacity;
  /** Where ZooKeeper waits, if it was started early. */
  barrier?: LoadBarrier | undefined;
}

/** Writes the engine's state as a snapshot, and proves that ZooKeeper takes it. The member may serve meanwhile, and ZooKeeper still cannot start. */
export async function prepare(
  disks: Disks,
  engine: StorageEngine,
  record: TakeoverRecord,
  signal: AbortSignal,
): Promise<Prepared> {
  const { files, settings } = disks;
  await refuseOthersVote(settings, engine);
  await block(disks);
  await fenceEpoch(disks);
  await emptyFolders(disks);
  const capacity = await capacityFor(settings, record);
  const digest = new ZkDigest();
  let znodes = 0;
  const onZnode = (znode: StoredZnode) => {
    const { path, kind, data } = znode;
    signal.throwIfAborted();
    if (kind === KIND.ttl && !capacity.hasTtl) throw noTtl(path);
    if ((data?.length ?? 0) > capacity.frameBytesMax) throw tooLarge(`${path} has more data`, capacity);
    digest.addZnode(znode);
    znodes++;
  };
  const snapshot = engine.state.snapshot();
  const position = snapshot.applied;
  const pin = engine.log.pin(position.index);
  try {
    // ZooKeeper checks its whole tree against the digest. A server that writes no digests cannot read one.
    const pieces = writeSnapshot(snapshot, { digest: record.base?.hasDigests === true, anyCharset: true, onZnode });
    const path = join(snapshotFolder(settings), `snapshot.${zxidOf(position).toString(16)}`);
    await files.write(path, pieces).finally(() => snapshot.close());
    // mutation: trial-load
    await proveLoad(disks, record, { path, znodes, digest }, signal);
    return { position, pin, capacity };
  } catch (error) {
    pin.release();
    throw error;
  }
}

/**
 * Lets ZooKeeper load the snapshot while the member still votes. Resolves when it waits for the log. The member must have closed its ports
 * for clients. The words in `currentEpoch` keep ZooKeeper from voting, whatever happens to the barrier.
 */
export async function loadEarly(
  disks: Disks,
  prepared: Prepared,
  { launch }: TakeoverRecord,
  signal: AbortSignal,
): Promise<void> {
  const { files, settings, old } = disks;
  const zxid = zxidOf(prepared.position);
  // ZooKeeper lists its logs before it opens the first, so the name of the second must be there.
  await files.write(logBehind(settings, prepared.position), writeLog([]));
  const barrier = await LoadBarrier.make(join(logFolder(settings), `log.${zxid.toString(16)}`));
  prepared.barrier = barrier;
  await unblock(disks);
  const failed = new AbortController();
  if (old.canStart(launch)) await old.start(launch, (why) => failed.abort(refusal(`ZooKeeper did not start: ${why}.`)));
  let hasRun = false;
  for (const endMs = performance.now() + LOAD_MS; !(await barrier.arrival(1000)); ) {
    for (const one of [signal, failed.signal]) one.throwIfAborted();
    const runs = await old.isRunning();
    if (hasRun && !runs) throw refusal("ZooKeeper has ended while it loaded the data. Its log says why.");
    if (performance.now() > endMs) throw refusal("ZooKeeper has not loaded the data within ten minutes.");
    hasRun = runs;
  }
}

/** Takes back what was prepared, also after a crash. The member's ports must be closed if ZooKeeper was started. */
export async function abandon(disks: Disks, prepared?: Prepared): Promise<void> {
  const { settings, old } = disks;
  prepared?.pin.release();
  if (!existsSync(join(snapshotFolder(settings), ASIDE, WHOLE))) return;
  const mayRun = !existsSync(join(logFolder(settings), BLOCKING_LOG));
  // The process goes first: the fence stays open until then, so a crash here is met again.
  if (mayRun) await old.stop();
  await prepared?.barrier?.close();
  await block(disks);
  await emptyFolders(disks);
}

/**
 * Ends the way back. The member must have stopped. If this rejects before the stage is `returning`, the member may start again.
 * @param prepared - Undefined if there is no snapshot yet.
 * @throws {@link TakeoverError} `NOT_STARTED`, in the stage `returning`.
 */
export async function giveBack(
  disks: Disks,
  engine: StorageEngine,
  before: TakeoverRecord,
  prepared: Prepared | undefined,
  signal?: AbortSignal,
): Promise<TakeoverRecord> {
  const { files, settings } = disks;
  let record = before.isReclaiming === true ? await reclaim(disks, before) : before;
  // Once the fence is gone, ZooKeeper may have gone on. Its files must stay as they are.
  if (record.stage !== "returning" || (await isFenced(settings))) {
    const { position, pin } = await withLog(disks, engine, record, prepared);
    pin.release();
    const { epoch } = engine.log.last;
    const accepted = Math.max(engine.meta.acceptedEpoch, epoch);
    record = { ...record, stage: "returning", handedOver: await fingerprintOf(settings, [accepted, epoch]) };
    // mutation: record-rollback-first
    await writeRecord(files, settings.dataDir, record);
    if (!isAlone(settings)) await files.write(join(snapshotFolder(settings), "acceptedEpoch"), `${accepted}`);
    await lift(disks, epoch);
    if (position === prepared?.position) await prepared.barrier?.open();
  }
  // A crash may have left a barrier behind. ZooKeeper would wait there for ever.
  if (await LoadBarrier.removeIn(disks, logFolder(settings))) await disks.old.stop();
  await startAndAwait(disks, record, signal);
  const returned = { ...record, stage: "returned" } as const;
  await writeRecord(files, settings.dataDir, returned);
  return returned;
}

/** Removes the files that ZooKeeper had before the takeover. @param isTaken - Whether the vote is Rookery's. The fence stays then. */
export async function removeOld(disks: Disks, isTaken: boolean): Promise<void> {
  if (isTaken) await emptyFolders(disks, "remove");
  await disks.files.remove(trialDirectoryOf(disks.settings));
  for (const folder of foldersOf(disks.settings)) await disks.files.remove(join(folder, ASIDE));
}

/** Writes the log behind the snapshot. What ZooKeeper cannot read as a transaction, it may read as a part of a later snapshot. */
async function withLog(
  disks: Disks,
  engine: StorageEngine,
  record: TakeoverRecord,
  prepared: Prepared | undefined,
): Promise<Prepared> {
  const { files, settings } = disks;
  const write = async (from: Prepared): Promise<Prepared> => {
    await refuseOthersVote(settings, engine);
    await files.write(logBehind(settings, from.position), writeLog(behind(engine, from)));
    return from;
  };
  try {
    if (prepared !== undefined) return await write(prepared);
  } catch (error) {
    if (engine.state.applied.index === prepared?.position.index) throw error;
  }
  await abandon(disks, prepared);
  return write(await prepare(disks, engine, record, new AbortController().signal));
}

async function* behind({ log }: StorageEngine, { position, capacity }: Prepared): AsyncGenerator<ZkTransaction, void> {
  // ZooKeeper cuts a log behind the first record at or above a zxid. Without a record at the snapshot's own, it could not cut the next one.
  yield { session: 0n, cxid: 0, zxid: zxidOf(position), timeMs: 0n, type: FAILED, body: Buffer.alloc(4) };
  for (let next = position.index + 1; next <= log.last.index; ) {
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
  for (const one of change.type === "multi" ? change.operations : [change])
    if (one.type === "create" && one.kind === KIND.ttl) return one.path;
  return undefined;
}

function noTtl(path: string): Error {
  return refusal(
    `${path} has a time to live, and ZooKeeper would take it for an ephemeral. Write extendedTypesEnabled=true into zoo.cfg, or remove the znode.`,
  );
}

/** ZooKeeper counts votes by its settings. So these must name the servers that the log names, and this disk must have its vote. */
async function refuseOthersVote(settings: Settings, engine: StorageEngine): Promise<void> {
  if (isAlone(settings)) return;
  const isVoter = settings.members.some(({ sid, role }) => sid === settings.sid && role === "participant");
  if (isVoter && !engine.meta.belongs)
    throw refusal("This server's disk is new and has no vote yet. Try again when it has caught up.");
  const row = (await rowsOf(engine, new Tree(engine.state, { cacheBytesMax: 1 << 20 }))).configurations.at(-1);
  if (row === undefined || !isChange(row) || votesText(membersOf(newestOf(row))) === votesText(settings.members))
    return;
  throw refusal(
    "The members of the ensemble have changed. Write the lines of /zookeeper/config into the settings of all servers.",
  );
}

function logBehind(settings: Settings, position: LogPosition): string {
  return join(logFolder(settings), `log.${(zxidOf(position) + 1n).toString(16)}`);
}

function foldersOf(settings: Settings): readonly string[] {
  return [...new Set([logFolder(settings), snapshotFolder(settings)])];
}

/** Leaves the fence alone in ZooKeeper's folders. The first time, the files go aside. Later ones were written here. */
async function emptyFolders({ files, settings }: Disks, old: "keep" | "remove" = "keep"): Promise<void> {
  const whole = join(snapshotFolder(settings), ASIDE, WHOLE);
  const isAside = old === "remove" || existsSync(whole);
  for (const folder of foldersOf(settings)) {
    for (const name of existsSync(folder) ? await readdir(folder) : []) {
      const path = join(folder, name);
      if (name.startsWith(DRAFT_PREFIX)) await files.remove(path);
      if (!/^(log|snapshot)\./.test(name) || name === BLOCKING_LOG) continue;
      await (isAside ? files.remove(path) : files.move(path, join(folder, ASIDE, name)));
    }
  }
  if (!isAside) await files.write(whole, "");
}
