import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import dropIn from "@rookery/node-zookeeper-client";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it, onTestFinished } from "vitest";
import { countRow, give } from "./measure.ts";
import { PARTS, shellPlayer } from "./parts.ts";
import { LocalPlayer, type Player } from "./players.ts";
import { nameAt, type Row } from "./row.ts";
import { callbackRows } from "./rows/callback-client.ts";
import { type Later, openVenue } from "./sides.ts";

/** Bytes depend a little on the machine, as through the host's name in a job's state. */
const BYTES_MARGIN = 0.1;

const PLAYERS: Readonly<Record<string, (later: Later) => Player>> = {
  server: (later) => later(new LocalPlayer(PARTS.server.rows)),
  client: (later) => later(new LocalPlayer(PARTS.client.rows)),
  "drop-in": (later) => later(new LocalPlayer(callbackRows(dropIn))),
  recipes: (later) => later(new LocalPlayer(PARTS.recipes.rows)),
  // The relay reads in /proc whether another process is idle.
  ...(process.platform === "linux" && { shell: (later) => shellPlayer(rookeryCommand(["shell"]), later) }),
};

it.for(Object.entries(PLAYERS))(
  "the rows of the %s need the recorded requests, round trips and bytes",
  async ([part, open]) => {
    const later: Later = (thing) => {
      onTestFinished(async () => void (await thing.close()));
      return thing;
    };
    const side = { ...(await openVenue(later, undefined, { settings: { forceSync: "no" } })), player: open(later) };
    const file = fileURLToPath(new URL(`../../counts/${part}.txt`, import.meta.url));
    const recorded = new Map(
      readFileSync(file, "utf8")
        .split("\n")
        .map((line) => [line.slice(0, line.lastIndexOf(": ")), Number(/(\d+) bytes$/.exec(line)?.[1])]),
    );

    const lines: string[] = [];
    const rows: readonly Row[] = PARTS[part as keyof typeof PARTS].rows;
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
    await expect(lines.join("")).toMatchFileSnapshot(file);
  },
);
