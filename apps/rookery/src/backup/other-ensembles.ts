/** Tells the user of `--keep` about the backups that it never deletes. */

import type { History } from "@rookery/backup";
import { sizeText } from "@rookery/protocol/internal/size-text";

/** How many ensembles are listed, and how many names of files for each. */
const LISTED_MAX = 10;

/** Undefined if there is no other ensemble. */
export function othersNote(others: readonly History[], target: string): string | undefined {
  if (others.length === 0) return undefined;
  const lines = abridged(others.map(describe)).map((line) => `  ${line}`);
  return [`--keep never deletes the backups of other ensembles, which are in ${target} too:`, ...lines].join("\n");
}

function describe({ clusterId, backups, untilMs }: History): string {
  // A renamed file, and one of the first release, lacks the id in its name.
  const rest = backups
    .map(({ name }) => name)
    .filter((name) => !name.startsWith("rookery-") || !name.includes(`-${clusterId}-`));
  const names = [...(rest.length < backups.length ? [`rookery-*-${clusterId}-*`] : []), ...abridged(rest)];
  const files = backups.length === 1 ? "1 file" : `${backups.length} files`;
  const size = sizeText(backups.reduce((sum, { bytes }) => sum + bytes, 0));
  const until = new Date(untilMs).toISOString();
  return `Ensemble ${clusterId} has ${files} (${size}), up to ${until}. If you no longer need its data, delete ${names.join(", ")}`;
}

function abridged(items: readonly string[]): readonly string[] {
  const more = items.length - LISTED_MAX;
  return more > 0 ? [...items.slice(0, LISTED_MAX), `and ${more} more`] : items;
}
