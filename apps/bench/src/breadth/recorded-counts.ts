/** The counts that `counts/` records for a part: each row at its small size, and at ten times that. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";
import { countRow, give } from "./measure.ts";
import { PARTS, type Part } from "./parts.ts";
import type { Player } from "./players.ts";
import { nameAt } from "./row.ts";
import { type Later, openVenue } from "./sides.ts";

type PartName = keyof typeof PARTS;

/** Thousands of round trips take long on a busy machine. */
export const COUNTING = { timeout: 900_000 };
/** Bytes depend a little on the machine, as through the host's name in a job's state. */
const BYTES_MARGIN = 0.1;

export const later: Later = (thing) => {
  onTestFinished(async () => void (await thing.close()));
  return thing;
};

export function countsFile(part: PartName): string {
  return fileURLToPath(new URL(`../../counts/${part}.txt`, import.meta.url));
}

/** What the part's file should have now. Bytes within the margin stay as they are recorded. */
export async function countPart(part: PartName, player: Player): Promise<string> {
  const side = { ...(await openVenue(later, undefined, { settings: { forceSync: "no" } })), player: later(player) };
  const recorded = new Map(
    readFileSync(countsFile(part), "utf8")
      .split("\n")
      .map((line) => [line.slice(0, line.lastIndexOf(": ")), Number(/(\d+) bytes$/.exec(line)?.[1])]),
  );

  const lines: string[] = [];
  const { rows }: Part = PARTS[part];
  for (const row of rows.filter(({ isUncounted, varies }) => !isUncounted && varies === undefined)) {
    const [small, large] = row.sizes;
    for (const size of [small, Math.min(10 * small, large)]) {
      const name = nameAt(row, size);
      const counts = await countRow(row, size, await give(row, size, side.setup), side);
      const known = recorded.get(name) ?? Number.NaN;
      const bytes = Math.abs(counts.bytes - known) <= BYTES_MARGIN * known ? known : Math.round(counts.bytes);
      const [requests, roundTrips] = [counts.requests, counts.roundTrips].map((count) => Number(count.toFixed(3)));
      lines.push(`${name}: ${requests} requests, ${roundTrips} round trips, ${bytes} bytes\n`);
    }
  }
  return lines.join("");
}
