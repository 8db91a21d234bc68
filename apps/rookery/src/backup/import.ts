/** `rookery import`: makes a data directory from the data of a stopped ZooKeeper server. */
import { importTree } from "@rookery/backup";
import { readZooKeeper, type ZooKeeperRange, zxidText } from "@rookery/backup/internal";
import { fillDirectory } from "./new-directory.ts";
import { Progress } from "./progress.ts";

export interface ImportRequest extends ZooKeeperRange {
  /** The data directory to make. */
  readonly directory: string;
  readonly sid: number | undefined;
  readonly storageEngine?: string | undefined;
  readonly signal: AbortSignal;
}

/** Returns lines that say what was done, and what was skipped. */
export async function importData(request: ImportRequest): Promise<readonly string[]> {
  const { directory, sid, storageEngine, signal, ...from } = request;
  const reading = new Progress("reading", signal);
  const { tree, epoch, transactions, warnings } = await readZooKeeper(from, reading.add);
  reading.end();
  const writing = new Progress("writing", signal);
  const position = await fillDirectory(
    directory,
    sid,
    (engine) => importTree(engine, tree, epoch, writing.add),
    storageEngine,
  );
  const sessions = tree.sessions.size === 0 ? "" : `, ${tree.sessions.size} open sessions`;
  return [
    ...warnings,
    `Imported everything up to zxid ${zxidText(position)} (${transactions} transactions of the log${sessions}) into ${directory} ` +
      `(${writing.end()}).`,
  ];
}
