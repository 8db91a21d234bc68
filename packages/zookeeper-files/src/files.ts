/** The names of the files in a ZooKeeper server's directories. Source: ZooKeeper 3.9, FileTxnSnapLog and Util. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";

export interface ZooKeeperDirectories {
  /** `dataDir` of zoo.cfg, or the directory `version-2` in it, or a single snapshot. */
  readonly dataDir: string;
  /** `dataLogDir` of zoo.cfg, if there is one. */
  readonly dataLogDir?: string | undefined;
}

export interface NumberedFile {
  readonly path: string;
  /** A snapshot has all transactions up to this zxid. A log begins with it. */
  readonly zxid: bigint;
}

export interface ZooKeeperFiles {
  /** The directory of snapshots and epochs. */
  readonly folder: string;
  readonly logFolder: string;
  /** Both lists are in the order of their zxids. */
  readonly snapshots: readonly NumberedFile[];
  readonly logs: readonly NumberedFile[];
}

/** The highest possible log name. A file of this name is not a log: it is there to keep a server from starting. */
export const BLOCKING_LOG = "log.7fffffffffffffff";

/** The files in which a server of an ensemble keeps its epochs. */
export const EPOCH_FILES = ["acceptedEpoch", "currentEpoch"];

/** @throws The system's errors for directories that cannot be read. */
export async function zooKeeperFiles({ dataDir, dataLogDir }: ZooKeeperDirectories): Promise<ZooKeeperFiles> {
  const directory = await versionDirectory(dataDir);
  const logDirectory = dataLogDir === undefined ? directory : await versionDirectory(dataLogDir);
  // List the logs first. A snapshot that covers a gap in them is written before the log after the gap, so this order
  // cannot miss it.
  const logs = await numbered(logDirectory, "log");
  return { folder: directory, logFolder: logDirectory, logs, snapshots: await numbered(directory, "snapshot") };
}

/** Zxids are dense: the next zxid is one more, or it is the first of a later epoch. */
export function isGap(before: bigint, next: bigint): boolean {
  return next >> 32n === before >> 32n ? next !== before + 1n : (next & 0xffff_ffffn) > 1n;
}

async function versionDirectory(path: string): Promise<string> {
  const names = await readdir(path);
  return names.includes("version-2") ? join(path, "version-2") : path;
}

async function numbered(directory: string, kind: string): Promise<NumberedFile[]> {
  const found: NumberedFile[] = [];
  const pattern = new RegExp(`^${kind}\\.([0-9a-f]{1,16})(?:\\.(?:gz|snappy))?$`);
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    const [, zxid] = pattern.exec(entry.name) ?? [];
    if (zxid === undefined || entry.name === BLOCKING_LOG || entry.isFIFO()) continue;
    found.push({ path: join(directory, entry.name), zxid: BigInt(`0x${zxid}`) });
  }
  return found.sort((a, b) => (a.zxid < b.zxid ? -1 : a.zxid > b.zxid ? 1 : 0));
}
