/**
 * `instructions`: whether a read or a write takes more instructions than `instructions.json` records. It counts only
 * the work tree, so it takes half the time of a comparison with an earlier commit.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { readFlags, whether } from "@rookery/testkit/flags";
import { outputOf } from "@rookery/testkit/process";
import { needValgrind } from "../instructions/callgrind.ts";
import { printVerdict } from "../instructions/check.ts";
import { countInstructions } from "../instructions/count.ts";
import { LOADS, type Load } from "../instructions/loads.ts";
import { type Profile, sumOf } from "../instructions/profile.ts";
import { PAIR_FLAGS } from "../measure/pairs.ts";
import { peersOf } from "../peers/peers.ts";
import type { Subject } from "../peers/servers.ts";
import { progress } from "../report/progress.ts";
import { check } from "./check.ts";

const KEYS = ["writes", "reads"] as const;
/** Relative to `dist/`. */
const RECORD = new URL("../instructions.json", import.meta.url);

/** The instructions of one request of each load, and the platform on which they were counted. */
type Counts = Readonly<Record<(typeof KEYS)[number], number>> & { readonly platform: string };

export const INSTRUCTIONS_FLAGS = {
  record: whether("write the work tree's counts to apps/bench/instructions.json"),
  data: PAIR_FLAGS.data,
};

export async function instructions(words: readonly string[]): Promise<number> {
  const { record, data } = readFlags(words, INSTRUCTIONS_FLAGS);
  await needValgrind();
  const recorded = JSON.parse(readFileSync(RECORD, "utf8")) as Counts;
  const platform = await platformOf();
  if (!record && platform !== recorded.platform) {
    progress(`the recorded counts are for ${recorded.platform}, not for ${platform}`);
    return check(["--cases", "instructions", "--loads", KEYS.join(","), "--if-changed", ...words]);
  }
  const [build] = await peersOf(["rookery"]);
  const comparisons = await Promise.all(
    KEYS.map(async (key) => {
      const load = LOADS[key] as Load;
      const [after] = (await countInstructions(build as Subject, load, data)).values();
      return { key, name: load.name, before: new Map([["recorded", recorded[key]]]), after: after as Profile };
    }),
  );
  const hasRisen = printVerdict(comparisons);
  if (record) {
    const counts = Object.fromEntries(comparisons.map(({ key, after }) => [key, Math.round(sumOf(after))]));
    writeFileSync(RECORD, `${JSON.stringify({ platform, ...counts }, undefined, 2)}\n`);
    return 0;
  }
  if (hasRisen) console.log("\nTo accept the rise, run `pnpm bench instructions --record`, and commit the result.");
  return hasRisen ? 1 : 0;
}

/** What decides the counts, besides our code. */
async function platformOf(): Promise<string> {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  const valgrind = (await outputOf(["valgrind", "--version"])).trim();
  return `Node ${process.versions.node}, ${process.arch}, glibc ${header.glibcVersionRuntime}, ${valgrind}`;
}
