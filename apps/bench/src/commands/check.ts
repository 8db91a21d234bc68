/** `check`: whether the work tree is slower than an earlier commit, or takes more instructions or system calls. */
import { readFlags, seconds, someOf, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { git } from "@rookery/testkit/history";
import { NotRun } from "@rookery/testkit/process";
import { needValgrind } from "../instructions/callgrind.ts";
import { checkInstructions } from "../instructions/check.ts";
import { LOADS } from "../instructions/loads.ts";
import { measureCases, nameOf } from "../load/cases.ts";
import { checkCounts } from "../measure/count-check.ts";
import { alwaysWorse, figuresOf, type Reading, STARTS } from "../measure/figures.ts";
import { needStrace } from "../measure/meters.ts";
import { CPU, PAIR_FLAGS, RATE } from "../measure/pairs.ts";
import { peersOf } from "../peers/peers.ts";
import { acceptedSlower, hasServerChanged, revisionToCompare } from "../peers/revision.ts";
import type { Subject } from "../peers/servers.ts";
import { progress } from "../report/progress.ts";
import { printFigures } from "../report/table.ts";
import { countsTable } from "./counts.ts";
import { DISK_FLAGS, FULL_SPEED, measureDisk } from "./disk.ts";

const STANDALONE = ["writes", "single", "mixed", "reads"];

interface Timed {
  /** Of its figures. */
  readonly name: string;
  /** Two copies of one build seldom differ by more than this factor in one start. The README has the measurements. */
  readonly margin: number;
}

/** By the word that a commit's `Slower:` has for each. */
const TIMED: Readonly<Record<string, Timed>> = {
  ...Object.fromEntries(STANDALONE.map((key) => [key, { name: nameOf(1, key), margin: 1.1 }])),
  ensemble: { name: nameOf(3, "writes"), margin: 1.3 },
  disk: { name: FULL_SPEED.name, margin: 1.1 },
};
const DEFAULT_CASES = [...Object.keys(TIMED), "counts"];
/** The case `instructions` needs valgrind, so it runs only when it is named. */
const CASES = [...DEFAULT_CASES, "instructions"];

export const CHECK_FLAGS = {
  against: text("commit to compare with (where the branch left main; on main, main a day before)", "commit"),
  cases: someOf("which cases; instructions runs only if it is named", CASES, DEFAULT_CASES),
  seconds: seconds("seconds that count, for each build, case and start, apart from the slow disk", 4, 1),
  loads: someOf("the loads of the case instructions", Object.keys(LOADS)),
  functions: wholeNumber("list so many functions with the most instructions, for each load", 0, 0, 1000),
  "if-changed": whether("measure nothing if the server's code is that of the earlier commit"),
  data: PAIR_FLAGS.data,
};

export async function check(words: readonly string[]): Promise<number> {
  const { against, cases, seconds, loads, functions, "if-changed": ifChanged, data } = readFlags(words, CHECK_FLAGS);
  if (process.platform !== "linux") throw new NotRun("needs the CPU times in /proc");
  const { commit, why } = await revisionToCompare(git, against);
  progress(`comparing with ${commit.slice(0, 10)} (${why})`);
  if (ifChanged && !(await hasServerChanged(git, commit))) {
    console.log("The server's code has not changed.");
    return 0;
  }
  if (cases.includes("counts")) await needStrace();
  if (cases.includes("instructions")) await needValgrind();
  const accepted = await acceptedSlower(git, commit);
  for (const word of accepted) {
    if (!CASES.includes(word)) progress(`a commit says "Slower: ${word}"; the cases are ${CASES.join(", ")}`);
  }

  const peers = await peersOf([commit, "rookery"]);
  const options = { ...readFlags([], PAIR_FLAGS), seconds, data };
  const measure = async (keys: readonly string[]) => {
    const standalone = STANDALONE.filter((key) => keys.includes(key));
    return [
      ...(standalone.length > 0 ? await measureCases(peers, 1, standalone, options) : []),
      ...(keys.includes("ensemble") ? await measureCases(peers, 3, ["writes"], options) : []),
      ...(keys.includes("disk") ? await measureDisk(peers, [FULL_SPEED], { ...readFlags([], DISK_FLAGS), data }) : []),
    ];
  };
  // A case fails only if it is worse in every start, so one that is not needs no further start.
  const starts: Reading[][] = [];
  let slower = Object.keys(TIMED).filter((key) => cases.includes(key));
  while (slower.length > 0 && starts.length < STARTS) {
    progress(`start ${starts.length + 1}: ${slower.join(", ")}`);
    starts.push(await measure(slower));
    slower = slower.filter((key) => isAlwaysSlower(starts, TIMED[key] as Timed));
    printFigures(peers, figuresOf(starts), false);
  }

  const builds = [peers[0] as Subject, peers[1] as Subject] as const;
  if (cases.includes("instructions") && (await checkInstructions(builds, { loads, functions, data }))) {
    slower.push("instructions");
  }
  if (cases.includes("counts")) {
    const { before, after, risen } = await checkCounts(...builds, data);
    console.log([`\n${countsTable("Per write: work tree (before)", after, before)}`, ...risen].join("\n"));
    if (risen.length > 0) slower.push("counts");
  }
  for (const key of slower) console.log(`${key}: slower${accepted.includes(key) ? ", as a commit says" : ""}`);
  if (slower.length === 0) console.log("No case is slower.");
  return slower.every((key) => accepted.includes(key)) ? 0 : 1;
}

function isAlwaysSlower(starts: readonly (readonly Reading[])[], { name, margin }: Timed): boolean {
  return alwaysWorse(starts, margin).some(
    (figure) => figure.name === name && [RATE.unit, CPU.unit].includes(figure.unit),
  );
}
