/** Restores from a directory. A corrupt or missing file is tolerated where others overlap it. */
import { BackupError } from "@rookery/zookeeper-files";
import { zxidOf } from "@rookery/zookeeper-files/internal";
import { isAfter } from "../positions.ts";
import type { Part, Restored, Until } from "../restore.ts";
import type { BackupDirectory, Unusable } from "./backup-directory.ts";
import { Catalog, type History, timeText } from "./catalog.ts";
import { type Backup, metadataInName, zxidIn } from "./facts.ts";

/** Where the newest data of a directory ends. */
type End = Pick<Backup, "clusterId" | "to" | "untilMs">;

/** How many unusable files a restore tolerates. */
const ATTEMPTS = 20;

/**
 * @param attempt - Restores these parts into a new engine. It is called again, with other parts, if one of them could
 *   not be used.
 * @param clusterId - The ensemble whose data is meant, if the directory has several.
 * @throws {@link BackupError} if the point in time cannot be restored exactly. Older data is never given in its place.
 */
export async function restoreFromDirectory<T = Restored>(
  directory: BackupDirectory,
  attempt: (parts: readonly Part[]) => Promise<T>,
  until: Until = {},
  clusterId?: string,
): Promise<T> {
  const unusable = new Map<string, BackupError>();
  const isNewest = until.timeMs === undefined && until.zxid === undefined;
  let wanted: End | undefined;
  for (;;) {
    const { backups, unusable: unread } = await directory.contents();
    const usable = backups.filter((one) => !unusable.has(directory.part(one).name));
    const lost = [
      ...backups.filter((one) => unusable.has(directory.part(one).name)),
      ...unread.flatMap(({ name }) => metadataInName(name, 0) ?? []),
    ];
    let parts: readonly Part[];
    try {
      const catalog = new Catalog(usable, lost);
      const plan = catalog.plan(until, clusterId);
      const history = catalog.history((plan[0] as Backup).clusterId) as History;
      const last: End = { ...(history.newest() ?? (plan.at(-1) as Backup)), clusterId: history.clusterId };
      wanted ??= last;
      // The newest data may have been only in the unusable file.
      if (isNewest && (last.clusterId !== wanted.clusterId || isAfter(wanted.to, last.to))) throw onlyOlderError(last);
      const newer = isNewest ? unread.find((one) => isNewer(one, last, clusterId)) : undefined;
      if (newer !== undefined)
        throw new BackupError("DAMAGED", `${newer.error.message} ${onlyOlderError(last).message}`);
      parts = plan.map((one) => ({ ...directory.part(one), hasDiscardedTail: history.hasDiscardedTail(one) }));
    } catch (error) {
      const [first] = unusable.values();
      if (first === undefined || !(error instanceof BackupError)) throw error;
      throw new BackupError(first.code, `${first.message} ${error.message}`, { cause: error });
    }
    try {
      return await attempt(parts);
    } catch (error) {
      if (!(error instanceof BackupError) || error.part === undefined || unusable.size === ATTEMPTS) throw error;
      unusable.set(error.part, error);
    }
  }
}

/** Whether a file that cannot be read had newer data than `last`, as far as its name shows. */
function isNewer({ name }: Unusable, last: End, wantedId: string | undefined): boolean {
  const facts = metadataInName(name, 0);
  if (facts === undefined) return (zxidIn(name) ?? 0n) > zxidOf(last.to);
  if (facts.clusterId === last.clusterId) return isAfter(facts.to, last.to);
  return wantedId === undefined && facts.untilMs > last.untilMs;
}

function onlyOlderError({ clusterId, untilMs }: End): BackupError {
  return new BackupError(
    "GAP",
    `Nothing else here has its data. The newest state that can be restored is that of ${timeText(untilMs)}, of ensemble ${clusterId}: ` +
      "select it with --to-time.",
  );
}
