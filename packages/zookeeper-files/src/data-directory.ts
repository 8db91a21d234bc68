/**
 * Reads the data directory of a ZooKeeper server, as the server itself does at its start. It takes the newest snapshot
 * that is intact, and the transactions after it. Source: ZooKeeper 3.9, FileTxnSnapLog.
 */
import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { BackupError } from "./backup-error.ts";
import type { ZkTransaction } from "./changes.ts";
import { digestOfZooKeeper, type ZkDigest } from "./digest.ts";
import {
  EPOCH_FILES,
  isGap,
  type NumberedFile,
  type ZooKeeperDirectories,
  type ZooKeeperFiles,
  zooKeeperFiles,
} from "./files.ts";
import { readLog, recordBytesOf } from "./log.ts";
import { type Loader, loadSnapshot, memoryLoader, type TreeFacts } from "./snapshot.ts";
import type { Steps } from "./steps.ts";
import { fromZooKeeper } from "./translate.ts";
import type { ZkTree } from "./tree.ts";

export interface ZooKeeperData<Tree = ZkTree> {
  readonly tree: Tree;
  /** The highest epoch that the server has promised or seen. */
  readonly epoch: number;
  /** Number of transactions read from the logs. */
  readonly transactions: number;
  /** Says which snapshots were passed over and why, whether the log is missing, and whether the digest differs. */
  readonly warnings: readonly string[];
  /** Set if acknowledged writes may be missing with a part of the log. It is one of the warnings. */
  readonly missingLog?: string | undefined;
  /** Whether the tree has the digest that ZooKeeper has written for it. Undefined if ZooKeeper has written none. */
  readonly isDigestRight?: boolean | undefined;
}

export interface ZooKeeperRange extends ZooKeeperDirectories {
  /**
   * The zxid of the last transaction that is wanted. With it, the server may be running. Default: the end of the log.
   */
  readonly until?: bigint | undefined;
}

/** The type of a request that failed. It has no digest. */
const FAILED = -1;

type Replay = TreeFacts & Pick<ZkTree, "apply">;

/** Where a tree is built. */
export interface Builder<Draft extends Replay, Tree> {
  /** Starts over, with an empty tree. */
  begin(): Loader<Draft>;
  /** Settles the tree. If `needsDigest`, it returns the digest from before that. */
  finish(draft: Draft, needsDigest: boolean): Promise<{ readonly tree: Tree; readonly digest: ZkDigest | undefined }>;
}

const IN_MEMORY: Builder<ZkTree, ZkTree> = {
  begin: memoryLoader,
  async finish(tree, needsDigest) {
    const digest = needsDigest ? digestOfZooKeeper(tree) : undefined;
    tree.settle();
    return { tree, digest };
  },
};

/**
 * Reads the tree into memory.
 * @throws {@link BackupError}; the system's errors for directories that cannot be read.
 */
export function readZooKeeper(
  range: ZooKeeperRange,
  onProgress: (bytes: number) => void = () => {},
): Promise<ZooKeeperData> {
  return buildZooKeeper(IN_MEMORY, range, () => onProgress);
}

export async function buildZooKeeper<Draft extends Replay, Tree>(
  builder: Builder<Draft, Tree>,
  range: ZooKeeperRange,
  steps: Steps,
): Promise<ZooKeeperData<Tree>> {
  const { dataDir, until } = range;
  if ((await stat(dataDir)).isFile()) {
    if (until === undefined) return oneSnapshot(builder, range, steps);
    throw new BackupError(
      "OUT_OF_RANGE",
      `${dataDir} is a single snapshot. Selecting a zxid requires a data directory.`,
    );
  }
  const files = await zooKeeperFiles(range);
  const warnings: string[] = [];
  const built = await buildNewest(builder, files, until, warnings, steps);
  const { replayed, settled, written, digest } = built;
  const { tree, transactions } = replayed;
  const missingLog = until === undefined ? missingLogText(files, replayed) : undefined;
  if (missingLog !== undefined) warnings.push(missingLog);
  const isDigestRight = written === undefined ? undefined : digest?.matches(written);
  if (isDigestRight === false) {
    warnings.push(
      `The tree at ${hex(tree.zxid)} does not match the digest that ZooKeeper recorded. Compare it with the data of another server.`,
    );
  }
  const epochs = await Promise.all(EPOCH_FILES.map((name) => readEpochFile(join(files.folder, name))));
  const epoch = Math.max(Number(tree.zxid >> 32n), ...epochs);
  return { tree: settled, epoch, transactions, warnings, missingLog, isDigestRight };
}

/** A log shows where the data ends only if it has every transaction that a snapshot has. */
function missingLogText(files: ZooKeeperFiles, { tree, logged }: Replayed): string | undefined {
  const { logFolder, logs, snapshots } = files;
  // mutation: import-needs-log
  if (logs.length === 0)
    return `There is no log in ${logFolder}, so any writes after zxid ${hex(tree.zxid)} are missing. If the server has a dataLogDir, specify it with --log-dir. An export has no log, and lacks nothing unless ZooKeeper has run on it.`;
  const newest = snapshots.at(-1)?.zxid ?? 0n;
  // The first zxid of an epoch is no transaction.
  const isUnlogged = newest > logged && (newest & 0xffff_ffffn) !== 0n;
  if (!isUnlogged && newest <= tree.zxid && tree.snapshotReach <= tree.zxid) return undefined;
  return `The log in ${logFolder} ends before the newest snapshot does, so any writes after zxid ${hex(tree.zxid)} are missing. If the server has a dataLogDir, specify it with --log-dir.`;
}

interface Replayed<Draft = Replay> {
  readonly tree: Draft;
  readonly transactions: number;
  /** The last transaction that was applied. */
  readonly last: ZkTransaction | undefined;
  /** The highest zxid that was found in the log, or 0. */
  readonly logged: bigint;
}

interface Built<Tree> {
  readonly replayed: Replayed;
  readonly settled: Tree;
  /** The digest that ZooKeeper has written for this tree, and the one that it has. */
  readonly written: bigint | undefined;
  readonly digest: ZkDigest | undefined;
}

/** Starts from the newest snapshot that is intact and has no transaction after `until`. */
async function buildNewest<Draft extends Replay, Tree>(
  { begin, finish }: Builder<Draft, Tree>,
  files: ZooKeeperFiles,
  until: bigint | undefined,
  warnings: string[],
  steps: Steps,
): Promise<Built<Tree>> {
  const build = async (replayed: Replayed<Draft>): Promise<Built<Tree>> => {
    const { tree } = replayed;
    const written = tree.written?.zxid === tree.zxid ? tree.written.digest : undefined;
    const { tree: settled, digest } = await finish(tree, written !== undefined);
    return { replayed, settled, written, digest };
  };
  const passOver = (error: unknown, prefix = ""): undefined => {
    if (!(error instanceof BackupError)) throw error;
    warnings.push(`${prefix}${error.message} Using the previous snapshot and more of the log.`);
  };
  const { folder: directory, snapshots, logs } = files;
  const wanted = snapshots.filter(({ zxid }) => until === undefined || zxid <= until);
  for (const snapshot of wanted.toReversed()) {
    const { path, zxid } = snapshot;
    const tree = await loadFile(begin(), path, steps).catch(passOver);
    if (tree === undefined || (until !== undefined && tree.snapshotReach > until)) continue;
    // A server writes one snapshot at a time. So an older one was complete when the next one began.
    const isBefore = until === undefined || tree.zxid > 0n || snapshot !== wanted.at(-1);
    // A snapshot's name contains a zxid. The snapshot has all transactions up to that zxid. It may also have some later
    // ones, which the log repeats.
    tree.zxid = zxid;
    const replayed = await replayLogs(tree, files, until, steps);
    if (!isBefore && !(await wasCompleteBefore(snapshot, replayed.last))) continue;
    // On disk, a znode without its parent shows only now.
    const built = await build(replayed).catch((error) => passOver(error, `${path}: `));
    if (built !== undefined) return built;
  }
  const isComplete = logs[0] !== undefined && logs[0].zxid <= 1n;
  if (isComplete && snapshots.length === 0) return build(await replayLogs(begin().tree, files, until, steps));
  if (until !== undefined && warnings.length === 0)
    throw new BackupError("OUT_OF_RANGE", `${directory} has no snapshot that was complete before ${hex(until)}.`);
  const why = warnings[0] ?? `There is no snapshot in ${directory}.`;
  throw new BackupError(
    "DAMAGED",
    `${why} The data cannot be read: use the directory of another server of the ensemble.`,
  );
}

/**
 * A snapshot of ZooKeeper 3.5 does not record its last zxid, so its file's modification time is used instead. The very
 * first snapshot is written before any client connects.
 */
async function wasCompleteBefore({ path, zxid }: NumberedFile, last: ZkTransaction | undefined): Promise<boolean> {
  return zxid === 0n || (last !== undefined && (await stat(path)).mtimeMs < Number(last.timeMs));
}

async function replayLogs<Draft extends Replay>(
  tree: Draft,
  { logs, snapshots }: ZooKeeperFiles,
  until: bigint | undefined,
  steps: Steps,
): Promise<Replayed<Draft>> {
  const from = tree.zxid;
  const first = logs.findLastIndex(({ zxid }) => zxid <= from + 1n);
  let transactions = 0;
  // The name of a log file shows that the server had logged all before it.
  let logged = (logs[first]?.zxid ?? 1n) - 1n;
  let last: ZkTransaction | undefined;
  let changed: ZkTransaction | undefined;
  const needed = logs.slice(Math.max(0, first));
  // A running server may purge a log that turns out not to be needed.
  const sizes = await Promise.all(needed.map(({ path }) => sizeOf(path).catch(() => 0)));
  const onProgress = steps(
    "reading the log",
    sizes.reduce((sum, size) => sum + size, 0),
  );
  for (const { path, zxid: begins } of needed) {
    if (until !== undefined && (tree.zxid === until || begins > until)) break;
    if (transactions === 0 && begins > from + 1n && isGap(from, begins)) {
      throw new BackupError(
        "DAMAGED",
        `The log between the snapshot at ${hex(from)} and ${path} is missing. If the server has a dataLogDir, specify it with --log-dir.`,
      );
    }
    for await (const transaction of readLog(createReadStream(path, { highWaterMark: 256 * 1024 }), path)) {
      const { zxid } = transaction;
      onProgress(recordBytesOf(transaction));
      if (zxid > logged) logged = zxid;
      if (zxid <= tree.zxid) continue;
      if (until !== undefined && zxid > until) break;
      // A server that got a full snapshot from its leader has that snapshot where its log lacks the end of an epoch.
      const isBridged = zxid > tree.zxid + 1n && snapshots.some((one) => one.zxid > tree.zxid && one.zxid < zxid);
      if (isGap(tree.zxid, zxid) || isBridged) {
        throw new BackupError(
          "DAMAGED",
          `${path} continues at ${hex(zxid)}, but the preceding data ends at ${hex(tree.zxid)}: a part of the log is missing.`,
        );
      }
      tree.apply(transaction);
      last = transaction;
      if (transaction.type !== FAILED) changed = transaction;
      transactions++;
      if (zxid === until) break;
    }
  }
  if (until !== undefined && tree.zxid !== until)
    throw new BackupError(
      "OUT_OF_RANGE",
      `The log has no transaction ${hex(until)}. The last before is ${hex(tree.zxid)}.`,
    );
  const digest = changed && fromZooKeeper(changed).digest;
  // A follower's snapshot can be ahead of its own log.
  if (digest !== undefined && tree.snapshotReach <= tree.zxid) tree.written = { zxid: tree.zxid, digest };
  return { tree, transactions, last, logged };
}

/** Reads a snapshot file. The progress counts the bytes of the file, which may be compressed. */
export async function loadFile<Draft extends TreeFacts>(
  loader: Loader<Draft>,
  path: string,
  steps: Steps,
): Promise<Draft> {
  const onProgress = steps("reading the snapshot", await sizeOf(path));
  const file = createReadStream(path, { highWaterMark: 256 * 1024 });
  let counted = 0;
  return loadSnapshot(loader, file, path, () => {
    onProgress(file.bytesRead - counted);
    counted = file.bytesRead;
  });
}

async function sizeOf(path: string): Promise<number> {
  return (await stat(path)).size;
}

async function oneSnapshot<Draft extends Replay, Tree>(
  builder: Builder<Draft, Tree>,
  range: ZooKeeperDirectories,
  steps: Steps,
): Promise<ZooKeeperData<Tree>> {
  const { dataDir: path, dataLogDir } = range;
  const tree = await loadFile(builder.begin(), path, steps);
  // Snapshots from before ZooKeeper 3.6 have their zxid in the name alone.
  if (tree.zxid === 0n) tree.zxid = BigInt(`0x${/^snapshot\.([0-9a-f]{1,16})/.exec(basename(path))?.[1] ?? 0}`);
  const { tree: settled } = await builder.finish(tree, false);
  const data = { tree: settled, epoch: Number(tree.zxid >> 32n), transactions: 0, warnings: [] };
  const folder = dirname(resolve(path));
  const files = await zooKeeperFiles({ dataDir: folder });
  const isBesideLog = files.folder === folder && files.logs.length > 0;
  if (!isBesideLog && basename(folder) !== "version-2" && dataLogDir === undefined) return data;
  const missingLog = `${path} is one snapshot of a server, so any writes after zxid ${hex(tree.zxid)} are missing. Specify its directory instead, and a dataLogDir with --log-dir.`;
  return { ...data, warnings: [missingLog], missingLog };
}

function hex(zxid: bigint): string {
  return `0x${zxid.toString(16)}`;
}

async function readEpochFile(path: string): Promise<number> {
  const text = await readFile(path, "utf8").catch(() => "0");
  return Number.parseInt(text, 10) || 0;
}
