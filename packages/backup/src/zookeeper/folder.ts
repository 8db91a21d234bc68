/**
 * Reads the data folder of a stopped ZooKeeper server, as the server itself does at its start. It takes the newest snapshot that is
 * whole, and all transactions behind it. Source: ZooKeeper 3.9, FileTxnSnapLog.
 */
import { createReadStream } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { BackupError } from "../backup-error.ts";
import { readLog } from "./log.ts";
import { readSnapshot } from "./snapshot.ts";
import { ZkTree } from "./tree.ts";

export interface ZooKeeperData {
  readonly tree: ZkTree;
  /** The highest epoch that the server has promised or seen. */
  readonly epoch: number;
  /** Number of transactions read from the logs. */
  readonly transactions: number;
  /** Says which snapshots were passed over and why, and whether the log is missing. */
  readonly warnings: readonly string[];
}

export interface ZooKeeperFolders {
  /** `dataDir` of zoo.cfg, or the folder `version-2` in it, or a single snapshot. */
  readonly dataDir: string;
  /** `dataLogDir` of zoo.cfg, if there is one. */
  readonly dataLogDir?: string | undefined;
}

interface Numbered {
  readonly path: string;
  readonly zxid: bigint;
}

/** @throws {@link BackupError}; the system's errors for folders that cannot be read. */
export async function readZooKeeper(
  { dataDir, dataLogDir }: ZooKeeperFolders,
  onProgress: (bytes: number) => void = () => {},
): Promise<ZooKeeperData> {
  if ((await stat(dataDir)).isFile()) return oneSnapshot(dataDir, onProgress);
  const folder = await versionFolder(dataDir);
  const logFolder = dataLogDir === undefined ? folder : await versionFolder(dataLogDir);
  const snapshots = await numbered(folder, "snapshot");
  const logs = await numbered(logFolder, "log");
  const warnings: string[] = [];
  let found: { readonly tree: ZkTree; readonly zxid: bigint } | undefined;
  for (const { path, zxid } of snapshots.reverse()) {
    try {
      found = { tree: await readSnapshot(createReadStream(path), path, onProgress), zxid };
      break;
    } catch (error) {
      if (!(error instanceof BackupError)) throw error;
      warnings.push(`${error.message} The one before it is used, with more of the log.`);
    }
  }
  if (found === undefined) {
    const isNew = logs[0] === undefined || logs[0].zxid <= 1n;
    if (snapshots.length > 0 || !isNew || logs.length === 0) {
      const why = warnings[0] ?? `There is no snapshot in ${folder}.`;
      throw new BackupError(
        "DAMAGED",
        `${why} So the data cannot be read: use the folder of another server of the ensemble.`,
      );
    }
    found = { tree: new ZkTree(), zxid: 0n };
  }
  if (logs.length === 0) {
    warnings.push(
      `There is no log in ${logFolder}, so any writes after the snapshot are missing. Is there a dataLogDir? Say it with --log-dir.`,
    );
  }
  const { tree, zxid: from } = found;
  // A snapshot's name contains a zxid. The snapshot has all transactions up to that zxid. It may also have some later ones, which
  // the log repeats.
  tree.zxid = from;
  const first = Math.max(
    0,
    logs.findLastIndex(({ zxid }) => zxid <= from + 1n),
  );
  let transactions = 0;
  let last = from;
  for (const { path, zxid } of logs.slice(first)) {
    if (transactions === 0 && zxid > from + 1n && isGap(from, zxid)) {
      throw new BackupError(
        "DAMAGED",
        `The log between the snapshot at 0x${from.toString(16)} and ${path} is missing. Is there a dataLogDir? Say it with --log-dir.`,
      );
    }
    for await (const transaction of readLog(createReadStream(path, { highWaterMark: 256 * 1024 }), path)) {
      if (transaction.zxid <= last) continue;
      if (isGap(last, transaction.zxid)) {
        throw new BackupError(
          "DAMAGED",
          `${path} goes on at 0x${transaction.zxid.toString(16)}, and what is before it ends at 0x${last.toString(16)}: a part of the log is missing.`,
        );
      }
      tree.apply(transaction);
      last = transaction.zxid;
      transactions++;
      onProgress(transaction.body.length);
    }
  }
  tree.settle();
  const epochs = await Promise.all(["acceptedEpoch", "currentEpoch"].map((name) => epochIn(join(folder, name))));
  return { tree, epoch: Math.max(Number(tree.zxid >> 32n), ...epochs), transactions, warnings };
}

async function oneSnapshot(path: string, onProgress: (bytes: number) => void): Promise<ZooKeeperData> {
  const tree = await readSnapshot(createReadStream(path), path, onProgress);
  // Snapshots from before ZooKeeper 3.6 have their zxid in the name alone.
  if (tree.zxid === 0n) tree.zxid = BigInt(`0x${/^snapshot\.([0-9a-f]{1,16})/.exec(basename(path))?.[1] ?? 0}`);
  tree.settle();
  return { tree, epoch: Number(tree.zxid >> 32n), transactions: 0, warnings: [] };
}

/** Zxids are dense: the next zxid is one more, or it is the first of a later epoch. */
function isGap(before: bigint, next: bigint): boolean {
  return next >> 32n === before >> 32n ? next !== before + 1n : (next & 0xffff_ffffn) > 1n;
}

async function versionFolder(path: string): Promise<string> {
  const names = await readdir(path);
  return names.includes("version-2") ? join(path, "version-2") : path;
}

/** Files with names like `snapshot.100000abc`, in the order of their zxids. */
async function numbered(folder: string, kind: string): Promise<Numbered[]> {
  const found: Numbered[] = [];
  for (const name of await readdir(folder)) {
    const [, zxid] = new RegExp(`^${kind}\\.([0-9a-f]{1,16})(?:\\.(?:gz|snappy))?$`).exec(name) ?? [];
    if (zxid !== undefined) found.push({ path: join(folder, name), zxid: BigInt(`0x${zxid}`) });
  }
  return found.sort((a, b) => (a.zxid < b.zxid ? -1 : a.zxid > b.zxid ? 1 : 0));
}

async function epochIn(path: string): Promise<number> {
  const text = await readFile(path, "utf8").catch(() => "0");
  return Number.parseInt(text, 10) || 0;
}
