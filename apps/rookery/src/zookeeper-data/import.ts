/** `rookery import`: makes a data directory from the data of a stopped ZooKeeper server. */
import { stat } from "node:fs/promises";
import { importSpooled, type ZooKeeperRange, zxidText } from "@rookery/backup/internal";
import type { Accepted } from "../stored-data/losses.ts";
import { checkNewDirectory, fillDirectory } from "../stored-data/new-directory.ts";
import { Progress } from "../stored-data/progress.ts";
import { scratchFor } from "../stored-data/scratch-for.ts";
import { readAllOfZooKeeper } from "../stored-data/source.ts";

export interface ImportRequest extends ZooKeeperRange {
  /** The data directory to make. */
  readonly directory: string;
  readonly sid: number | undefined;
  readonly storageEngine?: string | undefined;
  readonly accepted?: Accepted;
  readonly signal: AbortSignal;
}

/** Returns lines that say what was done, and what was skipped. */
export async function importData(request: ImportRequest): Promise<readonly string[]> {
  const { directory, sid, storageEngine, signal, accepted, ...from } = request;
  await checkNewDirectory(directory, sid);
  const progress = new Progress("importing", signal);
  using scratch = scratchFor(directory);
  const { tree, epoch, transactions, warnings } = await readAllOfZooKeeper(scratch, from, accepted, progress.begin);
  const position = await fillDirectory(
    directory,
    sid,
    (engine) => importSpooled(engine, tree, epoch, progress.begin),
    storageEngine,
  );
  const sessions = tree.sessions.size === 0 ? "" : `, ${tree.sessions.size} open sessions`;
  const what = warnings.length === 0 && (await stat(from.dataDir)).isDirectory() ? "everything" : "the data";
  return [
    ...warnings,
    `Imported ${what} up to zxid ${zxidText(position)} (${transactions} transactions of the log${sessions}) into ${directory} ` +
      `(${progress.end()}).`,
  ];
}
