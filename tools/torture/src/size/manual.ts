/** What the manual tells an operator to provide. The check gives servers and commands no more than that. */
import { readFileSync } from "node:fs";

import { DATA_BYTES, WIDE_CHILDREN } from "./tree.ts";

/** The path leads from `dist`, where this file runs. */
const CAPACITY = new URL("../../../apps/docs/pages/capacity.md", import.meta.url);

export const SERVER_MIB = 512;
export const BACKUP_INTERVAL_SECONDS = 600;
const NAME_BYTES = 10;

/** The memory of a command, from the row of capacity.md that has these words. */
export function commandMib(words: string): number {
  const page = readFileSync(CAPACITY, "utf8");
  const section = page.split("### Memory for commands")[1]?.split("\n#")[0] ?? "";
  const row = [...section.matchAll(/^\| (.+) \| (\d+) \|$/gm)].find(([, name]) => name?.includes(words));
  if (row === undefined) throw new Error(`capacity.md names no memory for ${words}`);
  return Number(row[2]);
}

/** The volume that capacity.md recommends: 2 × state + log + reserve. */
export function volumeMib(znodes: number): number {
  const stateMib = (3 * (DATA_BYTES + NAME_BYTES + 200) * (znodes + WIDE_CHILDREN)) / 2 ** 20;
  return Math.ceil(2 * stateMib) + (512 + 3 * 64) + 64;
}
