/**
 * An export has a snapshot and no log, and so has the `dataDir` of a server whose log is elsewhere. A record of the
 * export's files tells the two apart: ZooKeeper rewrites the snapshot or an epoch before it acknowledges a write. An
 * empty log cannot do that, because ZooKeeper refuses one in `dataDir` if it has a `dataLogDir`.
 */
import { createReadStream } from "node:fs";
import { readFile, stat, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { EPOCH_FILES, type ZooKeeperFiles, zooKeeperFiles } from "./files.ts";

const RECORD = "rookery-export";
/** The end of a snapshot has the checksum of its contents. */
const END_BYTES = 16;

/** Records that the snapshot in this directory has every write. The caller flushes the directory. */
export async function recordExport(dataDir: string): Promise<void> {
  const files = await zooKeeperFiles({ dataDir });
  await writeFile(join(files.folder, RECORD), await fingerprintOf(files), { flush: true } as object);
}

/** Whether these files are an export on which ZooKeeper has not run. */
export async function isUnusedExport(files: ZooKeeperFiles): Promise<boolean> {
  const recorded = await readFile(join(files.folder, RECORD), "utf8").catch(() => undefined);
  return recorded !== undefined && recorded === (await fingerprintOf(files));
}

async function fingerprintOf({ folder, snapshots }: ZooKeeperFiles): Promise<string> {
  let text = "";
  for (const path of [...snapshots.map((one) => one.path), ...EPOCH_FILES.map((name) => join(folder, name))]) {
    const size = (await stat(path).catch(() => undefined))?.size;
    if (size === undefined) continue;
    const end = await createReadStream(path, { start: Math.max(0, size - END_BYTES) }).toArray();
    text += `${basename(path)} ${size} ${Buffer.concat(end).toString("hex")}\n`;
  }
  return text;
}
