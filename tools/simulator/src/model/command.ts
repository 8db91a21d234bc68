/** The swarm `model`: runs cores, and lets spin validate each trace against the model. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { asViolation, Violation } from "../violation.ts";
import { describe, EPOCHS_MAX, type Step } from "./trace.ts";
import { type ModelRun, runForModel } from "./world.ts";

export interface ModelCommand {
  readonly seeds: Iterable<number>;
  /** One seed was asked for. Its trace is printed if it fails. */
  readonly isSingle: boolean;
  /** Print every trace. */
  readonly transcript: boolean;
  readonly failuresMax: number;
}

const CHECK = "packages/consensus/spec/check.sh";
/** The model's settings: all properties, and no bound that a trace could reach. */
const SETTINGS = {
  localCommits: "1",
  oneLeader: "1",
  durability: "1",
  availability: "1",
  stableVote: "1",
  permit: "1",
  singleEntries: "1",
  epochsMax: `${EPOCHS_MAX}`,
  writesMax: "99",
  faultsMax: "99",
  resizesMax: "99",
  movesMax: "99",
};

const SCENARIOS = { plain: {}, edits: { singleEditsMax: "99" }, markers: { markers: "1" } };

/** Runs the seeds, prints failures, and returns the exit code. */
export function modelCommand({ seeds, isSingle, transcript, failuresMax }: ModelCommand): number {
  const validator = buildValidator(process.cwd());
  const totals = { seeds: 0, events: 0, failures: 0, "left the model": 0 };
  const counts = new Map<string, number>();
  for (const seed of seeds) {
    const { steps, events, violation, hasLeft } = validate(validator, seed);
    totals.seeds++;
    totals.events += events;
    if (hasLeft) totals["left the model"]++;
    for (const { action } of steps) counts.set(action, (counts.get(action) ?? 0) + 1);
    if (transcript || (isSingle && violation !== undefined)) console.log(steps.map(describe).join("\n"));
    if (violation === undefined) continue;
    console.log(`seed ${seed} FAILED at 0 ms: ${violation.rule}: ${violation.message}`);
    console.log(`replay: pnpm simulate --swarm model --seed ${seed}`);
    if (++totals.failures >= failuresMax) break;
  }
  const listed = (all: Iterable<[string, number]>) => [...all].map(([what, count]) => `${count} ${what}`).join(", ");
  console.log(`${listed(Object.entries(totals))}; steps: ${listed([...counts].sort())}`);
  return totals.failures === 0 ? 0 : 1;
}

interface Verdict {
  /** The steps that the model has checked. */
  readonly steps: readonly Step[];
  readonly events: number;
  readonly violation?: Violation;
  /** The rest of the trace depends on something that the model leaves out. */
  readonly hasLeft?: boolean;
}

function validate(validator: string, seed: number): Verdict {
  let run: ModelRun;
  try {
    run = runForModel(seed);
  } catch (error) {
    return { steps: [], events: 0, violation: asViolation(error) };
  }
  const { lines, scenario, trace, events } = run;
  const { stdout, stderr, error } = spawnSync(validator, ["-w8", "-m2000", "-n"], {
    input: trace.text,
    env: { ...SETTINGS, ...SCENARIOS[scenario], serverLines: `${lines}` },
    cwd: tmpdir(),
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  const [checked = "", rest] = stdout.split("outside the model");
  const steps = trace.steps.slice(0, checked.match(/^line \d+$/gm)?.length);
  if (/^valid$/m.test(stdout) && /errors: 0$/m.test(stdout)) return { steps, events, hasLeft: rest !== undefined };
  const property = /assertion violated \( *!\((\w+)\)/.exec(stdout)?.[1];
  const last = steps.at(-1);
  if (property === undefined || last === undefined)
    throw new Error(`the validator gave no verdict: ${stdout}${stderr}`);
  const what = property === "allowed" ? "is no step of the model" : `violates ${property}`;
  return { steps, events, violation: new Violation("model", `step ${steps.length}, "${describe(last)}", ${what}`) };
}

/**
 * Returns the path of the program. It looks for the model from `directory` upwards, since a mutant's bundle lies
 * outside the repository.
 */
function buildValidator(directory: string): string {
  const check = join(directory, CHECK);
  if (existsSync(check))
    return execFileSync(check, ["--validator"], { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }).trim();
  if (dirname(directory) === directory) throw new Error(`${CHECK} was not found: run this inside the repository`);
  return buildValidator(dirname(directory));
}
