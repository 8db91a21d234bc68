/** `rookery export`: makes a data directory that ZooKeeper's servers can start from. */

import { createReadStream, existsSync } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { checkSnapshot, firstEpoch, readZooKeeper, writeSnapshot, writeTree, zxidOf } from "@rookery/backup/internal";
import { isFileManagerMetadata, makeDirectory, syncDirectory } from "@rookery/storage/internal";
import { engineNameIn } from "../engine.ts";
import { askForSnapshot, type ZooKeeperSnapshot } from "./control.ts";
import { writeNewFile } from "./new-file.ts";
import { Progress } from "./progress.ts";
import { Refusal } from "./refusal.ts";
import { readStopped } from "./source.ts";

export interface ExportRequest {
  /** A Rookery data directory, or ZooKeeper's own from before a migration. */
  readonly directory: string;
  /** ZooKeeper's dataLogDir, if `directory` is ZooKeeper's. */
  readonly logDirectory: string | undefined;
  /** The directory to make. */
  readonly target: string;
  readonly signal?: AbortSignal;
}

/** Returns what was done, preceded by a line for each ZooKeeper snapshot that was skipped. */
export async function exportData({ directory, logDirectory, target, signal }: ExportRequest): Promise<string> {
  const version = join(target, "version-2");
  await makeDirectory(version, 0o750);
  if (!(await readdir(version)).every(isFileManagerMetadata))
    throw new Refusal(`${version} is not empty: choose another directory.`);
  const progress = new Progress("exporting");
  const isZooKeepers = engineNameIn(directory) === undefined && existsSync(join(directory, "version-2"));
  const { bytes, zxid, epoch, warnings, close }: Exported = isZooKeepers
    ? await fromZooKeeper(directory, logDirectory)
    : ((await askForSnapshot(directory, signal)) ?? (await fromStopped(directory)));
  // A standalone server continues at the snapshot's zxid, which is in its name. An ensemble opens the next epoch.
  const first = firstEpoch(Math.max(epoch, Number(zxid >> 32n)), Date.now());
  try {
    // ZooKeeper would take a partial snapshot for a complete one, so the file must appear atomically.
    await writeNewFile(
      join(version, `snapshot.${(BigInt(first) << 32n).toString(16)}`),
      progress.counting(bytes),
      async (draft) => void (await checkSnapshot(createReadStream(draft), draft, progress.begin("checking"))),
      signal,
    );
  } finally {
    await close();
  }
  for (const name of ["acceptedEpoch", "currentEpoch"])
    await writeFile(join(version, name), `${first}`, { flush: true } as object);
  await syncDirectory(version);
  const said =
    `Exported everything up to zxid 0x${zxid.toString(16)} to ${target} (${progress.end()}). ` +
    "Copy it to every server of the ZooKeeper ensemble, each with its own myid.";
  return [...(warnings ?? []), said].join("\n");
}

interface Exported extends ZooKeeperSnapshot {
  readonly warnings?: readonly string[];
}

async function fromStopped(directory: string): Promise<ZooKeeperSnapshot> {
  const engine = await readStopped(directory);
  const snapshot = engine.state.snapshot();
  return {
    bytes: Readable.from(writeSnapshot(snapshot, { digest: false }), { objectMode: false }),
    zxid: zxidOf(snapshot.applied),
    epoch: engine.meta.acceptedEpoch,
    async close() {
      snapshot.close();
      await engine.close();
    },
  };
}

async function fromZooKeeper(dataDir: string, dataLogDir: string | undefined): Promise<Exported> {
  const { tree, epoch, warnings } = await readZooKeeper({ dataDir, dataLogDir });
  return {
    bytes: Readable.from(writeTree(tree, { digest: false }), { objectMode: false }),
    zxid: tree.zxid,
    epoch,
    warnings,
    close: async () => {},
  };
}
