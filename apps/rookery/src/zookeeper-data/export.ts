/** `rookery export`: makes a data directory that ZooKeeper's servers can start from. */

import { createReadStream, existsSync } from "node:fs";
import { readdir, rm, rmdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import {
  checkSnapshot,
  countersIn,
  EPOCH_FILES,
  firstEpoch,
  replay,
  type Scratch,
  snapshotBytesOf,
  writeSnapshot,
  writeSpooled,
  zxidOf,
} from "@rookery/backup/internal";
import { isFileManagerMetadata, makeDirectory, syncDirectory } from "@rookery/storage/internal";
import { askForSnapshot, type ZooKeeperSnapshot } from "../control/control.ts";
import { engineNameIn } from "../engine.ts";
import { type Accepted, accept, type Loss } from "../stored-data/losses.ts";
import { logLosses } from "../stored-data/lost-log.ts";
import { writeNewFile } from "../stored-data/new-file.ts";
import { type Answers, askOthers, newerWrites } from "../stored-data/other-servers.ts";
import { Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { scratchFor } from "../stored-data/scratch-for.ts";
import { isOnlyVoterIn, readAllOfZooKeeper, readStopped } from "../stored-data/source.ts";
import { writesOfZooKeeper } from "../stored-data/takeover-sides.ts";

export interface ExportRequest {
  /** A Rookery data directory, or ZooKeeper's own from before a migration. */
  readonly directory: string;
  /** ZooKeeper's dataLogDir, if `directory` is ZooKeeper's. */
  readonly logDirectory: string | undefined;
  /** The directory to make. */
  readonly target: string;
  /** The server's configuration file, with which its peers are asked if it is stopped. */
  readonly config?: string | undefined;
  readonly accepted?: Accepted;
  readonly signal?: AbortSignal;
}

/** Returns what was done, preceded by a line for each accepted loss and each ZooKeeper snapshot that was skipped. */
export async function exportData(request: ExportRequest): Promise<string> {
  const { directory, target, signal } = request;
  const version = join(target, "version-2");
  if (existsSync(version) && !(await readdir(version)).every(isFileManagerMetadata))
    throw new Refusal(`${version} is not empty: choose another directory.`);
  const progress = new Progress("exporting", signal);
  using scratch = scratchFor(target);
  const isZooKeepers = engineNameIn(directory) === undefined && existsSync(join(directory, "version-2"));
  const { bytes, totalBytes, zxid, epoch, warnings, close }: Exported = isZooKeepers
    ? await fromZooKeeper(request, scratch, progress)
    : ((await askForSnapshot(directory, signal)) ?? (await fromStopped(request, scratch)));
  // A standalone server continues at the snapshot's zxid, which is in its name. An ensemble opens the next epoch.
  const first = firstEpoch(Math.max(epoch, Number(zxid >> 32n)), Date.now());
  const snapshot = join(version, `snapshot.${(BigInt(first) << 32n).toString(16)}`);
  progress.begin("exporting", totalBytes);
  try {
    await makeDirectory(version, 0o750);
    // ZooKeeper would take a partial snapshot for a complete one, so the file must appear atomically.
    await writeNewFile(
      snapshot,
      progress.counting(bytes),
      async (draft) => {
        const onProgress = progress.begin("checking", (await stat(draft)).size);
        await checkSnapshot(createReadStream(draft), draft, onProgress);
      },
      signal,
    );
    for (const name of EPOCH_FILES) await writeFile(join(version, name), `${first}`, { flush: true } as object);
  } catch (error) {
    for (const path of [snapshot, ...EPOCH_FILES.map((name) => join(version, name))])
      await rm(path, { force: true }).catch(() => {});
    await rmdir(version).catch(() => {});
    throw error;
  } finally {
    await close();
  }
  await syncDirectory(version);
  const what = warnings === undefined || warnings.length === 0 ? "everything" : "this server's data";
  const said =
    `Exported ${what} up to zxid 0x${zxid.toString(16)} to ${target} (${progress.end()}). ` +
    "Copy it to every server of the ZooKeeper ensemble, each with its own myid.";
  return [...(warnings ?? []), said].join("\n");
}

interface Exported extends ZooKeeperSnapshot {
  readonly warnings?: readonly string[];
}

async function fromStopped({ directory, config, accepted }: ExportRequest, scratch: Scratch): Promise<Exported> {
  const engine = await readStopped(directory, { mayLackLog: true });
  try {
    const losses = [...(await logLosses(directory, engine)), ...(await writesOfZooKeeper(directory))];
    if (!(await isOnlyVoterIn(engine))) losses.push(...lossesOfOthers(await askOthers(engine, config)));
    const warnings = accept(losses, accepted);
    // Any entry of the log may have been acknowledged, also if this server has not learnt of that.
    // mutation: export-has-whole-log
    await replay(engine, engine.log.last.index, true);
    const snapshot = engine.state.snapshot();
    return {
      bytes: Readable.from(writeSnapshot(snapshot, { digest: false }, scratch.directory), { objectMode: false }),
      totalBytes: snapshotBytesOf(countersIn(snapshot)),
      zxid: zxidOf(snapshot.applied),
      epoch: engine.meta.acceptedEpoch,
      warnings,
      async close() {
        snapshot.close();
        await engine.close();
      },
    };
  } catch (error) {
    await engine.close();
    throw error;
  }
}

/** A member has every acknowledged write only if each other voter answers that it has no newer one. */
function lossesOfOthers(answers: Answers): readonly Loss[] {
  const losses = newerWrites(answers, "Export that server instead.");
  // mutation: export-hears-all-voters
  if (answers.absentVoters.length === 0) return losses;
  const text =
    `Server ${answers.absentVoters.join(", ")} is stopped, unreachable or without this ensemble's data, and may have had newer writes. Start a majority, and export a running server. ` +
    'Otherwise export the server for which "rookery verify" shows the highest zxid.';
  return [...losses, { text, acceptedBy: "withoutNewerWrites" }];
}

async function fromZooKeeper(
  { directory, logDirectory, accepted }: ExportRequest,
  scratch: Scratch,
  progress: Progress,
): Promise<Exported> {
  const range = { dataDir: directory, dataLogDir: logDirectory };
  const { tree, epoch, warnings } = await readAllOfZooKeeper(scratch, range, accepted, progress.begin);
  return {
    bytes: Readable.from(writeSpooled(tree, { digest: false }), { objectMode: false }),
    totalBytes: snapshotBytesOf(tree.totals),
    zxid: tree.zxid,
    epoch,
    warnings,
    close: async () => {},
  };
}
