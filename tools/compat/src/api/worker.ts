/** Runs the compiler in a thread of its own. In the main thread it would hold up the clients of all other checks. */
import { parentPort, workerData } from "node:worker_threads";
import { Declarations } from "./declarations.ts";
import type { Entries } from "./entries.ts";

export interface Job {
  readonly current: Entries;
  readonly released: readonly Entries[];
  readonly typeRoot: string;
}

export interface Analysis {
  /** For each release: its breaks, and the run-time exports of each entry point. */
  readonly released: readonly { readonly breaks: string[]; readonly values: [entry: string, names: string[]][] }[];
  readonly names: [entry: string, names: string[]][];
}

const { current, released, typeRoot }: Job = workerData;
const files = [current, ...released].flatMap(Object.values).filter((file) => file.endsWith(".ts"));
const declarations = new Declarations(files, typeRoot);
parentPort?.postMessage({
  released: released.map((entries) => ({
    breaks: declarations.breaks(entries, current),
    values: Object.entries(entries).map(([entry, file]) => [entry, declarations.valuesOf(file)]),
  })),
  names: Object.entries(current).map(([entry, file]) => [entry, declarations.namesOf(file)]),
} satisfies Analysis);
