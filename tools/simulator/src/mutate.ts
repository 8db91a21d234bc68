/**
 * Builds the simulator around each mutated core, and runs it until it notices the mutation:
 * `pnpm --filter @rookery/simulator mutate`. With `--members` it mutates whole members, and with `--mends` it runs tests. Words from the names of mutations select some of them.
 * A seed counts if it breaks a rule that the mutation is about, and if it breaks no rule with the core as it is. With `--remake`,
 * scripts that do not fail any more are made anew.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { build } from "tsup";
import { MEMBERS_MUTATIONS, type MembersHunt } from "./members/mutations.ts";
import { runMembers } from "./members/world.ts";
import { MENDS, type Mend } from "./mends.ts";
import { type Edit, HARMLESS, type Hunt, MUTATIONS } from "./mutations.ts";
import { planOf } from "./plan.ts";
import { run } from "./run.ts";
import { SWARMS } from "./swarms.ts";

/** A run ends without a verdict after this many events, since some mutations keep members busy forever. */
const EVENTS_MAX = 300_000;
/** Time limits for one mutation, in seconds. They are only a guard, since the number of seeds ends the search. */
const SECONDS_MAX = 150;
const MEMBERS_SECONDS_MAX = 600;

interface Row {
  readonly name: string;
  readonly swarm: string;
  /** The rule that was broken. Undefined when the answer is not the expected one. */
  readonly rule: string | undefined;
  readonly text: string;
}

const home = fileURLToPath(new URL("..", import.meta.url));
const work = mkdtempSync(join(tmpdir(), "rookery-mutate-"));
const remake = process.argv.includes("--remake");
/** Whether to mutate the members instead of the core. */
const members = process.argv.includes("--members");
/** Whether to look for mistakes with tests instead of seeds. */
const mends = process.argv.includes("--mends");
const wanted = process.argv.slice(2).filter((word) => !word.startsWith("--"));
const began = Date.now();
const rows: (Row | undefined)[] = [];
let told = 0;

try {
  const all: { readonly name: string; readonly verdict: (out: string) => Promise<Row> }[] = mends
    ? MENDS.map((mend) => ({ name: mend.name, verdict: async () => mendVerdict(mend) }))
    : members
      ? MEMBERS_MUTATIONS.map((hunt) => ({ name: hunt.name, verdict: (out) => membersVerdict(hunt, out) }))
      : [
          ...MUTATIONS.map((hunt) => ({ name: hunt.name, verdict: (out: string) => verdict(hunt, undefined, out) })),
          ...HARMLESS.map((hunt) => ({ name: hunt.name, verdict: (out: string) => verdict(hunt, hunt.because, out) })),
        ];
  const tasks = all.filter(({ name }) => wanted.length === 0 || wanted.some((word) => name.includes(word)));
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let at = next++; at < tasks.length; at = next++) {
      rows[at] = await (tasks[at] as (typeof tasks)[number]).verdict(join(work, String(at)));
      // Print the rows in the order of the list.
      while (rows[told] !== undefined) print(rows[told++] as Row);
    }
  };
  if (mends) console.log("| Without the mend | Tests | Found |\n|---|---|---|");
  else console.log(`| Taken out of the ${members ? "members" : "core"} | Seeds | Found |\n|---|---|---|`);
  await Promise.all([worker(), worker()]);
} finally {
  rmSync(work, { recursive: true, force: true });
}
const missed = rows.filter((row) => row?.rule === undefined).length;
console.log(
  `\n${rows.length} mutations in ${Math.round((Date.now() - began) / 1000)} s: ` +
    `${missed === 0 ? "every answer is as expected" : `${missed} are not as expected`}`,
);
process.exitCode = missed === 0 ? 0 : 1;

function print({ name, swarm, rule, text }: Row): void {
  console.log(`| ${name} | ${swarm} | ${rule === undefined ? "**" : ""}${text}${rule === undefined ? "**" : ""} |`);
}

/** @param because - Why the mutation cannot be found. Undefined when it must be found. */
async function verdict(hunt: Hunt, because: string | undefined, out: string): Promise<Row> {
  const { name, seeds, from = 1, swarm } = hunt;
  const row = { name, swarm: `${swarm ?? "any"}, ${from}…${from + seeds - 1}` };
  const problem = await bundle(hunt.edits, out);
  if (problem !== undefined) return { ...row, rule: undefined, text: problem };
  const since = Date.now();
  const found = await seek(hunt, out);
  const took = `${((Date.now() - since) / 1000).toFixed(0)} s`;
  if (because !== undefined) {
    const { violation } = found;
    if (violation === undefined && found.complete)
      return { ...row, rule: "none", text: `not, since ${because}; ${took}` };
    return { ...row, rule: undefined, text: violation ?? `not looked for to the end: ${found.note}` };
  }
  if (found.violation === undefined) return { ...row, rule: undefined, text: `NOT FOUND: ${found.note}; ${took}` };
  let script = hunt.script === undefined ? "" : await replay(hunt.script, out);
  if (script === undefined && remake) {
    await makeScript(hunt, found.seed, out);
    script = await replay(hunt.script as string, out);
  }
  if (script === undefined)
    return { ...row, rule: undefined, text: `${hunt.script} does not fail; ${found.violation}` };
  return { ...row, rule: found.violation, text: `${found.violation}${script}; ${took}` };
}

async function membersVerdict({ name, edits, from, seeds }: MembersHunt, out: string): Promise<Row> {
  const row = { name, swarm: `${from}…${from + seeds - 1}` };
  const problem = await bundle(edits, out, "server[\\\\/]src[\\\\/]member");
  if (problem !== undefined) return { ...row, rule: undefined, text: problem };
  const since = Date.now();
  const range = `${from}..${from + seeds - 1}`;
  const child = simulate(out, [
    "--tier",
    "2",
    "--seeds",
    range,
    "--twice",
    "0",
    "--failures",
    "1000000",
    "--lines",
    "0",
  ]);
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const late = setTimeout(() => child.kill("SIGKILL"), MEMBERS_SECONDS_MAX * 1000);
  let found: { readonly rule: string; readonly text: string } | undefined;
  for await (const line of createInterface({ input: child.stdout as NodeJS.ReadableStream })) {
    const failure = /^seed (\d+) FAILED at \d+ ms: ([^:]+): (.*)/.exec(line);
    if (failure === null) continue;
    const [, seed = "", rule = "", what = ""] = failure;
    if ((await runMembers(Number(seed))).violation !== undefined) continue;
    found = { rule, text: `seed ${seed}, ${rule}: ${what.slice(0, 100)}` };
    child.kill("SIGKILL");
    break;
  }
  await ended;
  clearTimeout(late);
  const took = `${((Date.now() - since) / 1000).toFixed(0)} s`;
  return { ...row, rule: found?.rule, text: `${found?.text ?? "NOT FOUND"}; ${took}` };
}

/** Runs one test with the mistake in the sources. The test must fail. */
function mendVerdict({ name, edits, file, test }: Mend): Row {
  const row = { name, swarm: file };
  const root = join(home, "../..");
  const missing = edits.find((edit) => readFileSync(join(root, edit.file), "utf8").split(edit.find).length !== 2);
  if (missing !== undefined)
    return { ...row, rule: undefined, text: `DOES NOT FIT: ${missing.file} has not once: ${missing.find}` };
  const words = ["exec", "vitest", "run", "--config", "vitest.mends.config.ts", "--root", root, file, "-t", test];
  const env = { ...process.env, MENDS_EDITS: JSON.stringify(edits), NO_COLOR: "1" };
  const { stdout } = spawnSync("pnpm", words, { cwd: root, env, encoding: "utf8" });
  const failed = /Tests +(\d+) failed/.exec(stdout)?.[1];
  return failed === undefined
    ? { ...row, rule: undefined, text: `NOT FOUND: ${test}` }
    : { ...row, rule: "test", text: test };
}

interface Found {
  /** The seed and its message. Undefined when no seed breaks a rule. */
  readonly violation: string | undefined;
  readonly seed: string;
  /** True when every seed was run. */
  readonly complete: boolean;
  readonly note: string;
}

/** Runs the seeds until one breaks a rule that the mutation is about. */
async function seek({ seeds, from = 1, swarm, rules }: Hunt, out: string): Promise<Found> {
  const range = `${from}..${from + seeds - 1}`;
  const options = ["--seeds", range, "--twice", "0", "--failures", "1000000", "--events", String(EVENTS_MAX)];
  if (swarm !== undefined) options.push("--swarm", swarm);
  const child = simulate(out, options);
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const late = setTimeout(() => child.kill("SIGKILL"), SECONDS_MAX * 1000);
  const others = new Map<string, number>();
  let violation: string | undefined;
  let at = "";
  let complete = false;
  let note = "";
  for await (const line of createInterface({ input: child.stdout as NodeJS.ReadableStream })) {
    if (/^\d+ seeds, /.test(line)) {
      note = line.split(",", 1)[0] ?? "";
      complete = note === `${seeds} seeds`;
    }
    const failure = /^seed (\d+) FAILED at \d+ ms: ([^:]+): (.*)/.exec(line);
    if (failure === null) continue;
    const [, seed = "", rule = "", what = ""] = failure;
    if (!rules.includes(rule)) others.set(rule, (others.get(rule) ?? 0) + 1);
    else if (run(planOf(Number(seed), swarm === undefined ? undefined : SWARMS[swarm])).violation === undefined) {
      at = seed;
      violation = `seed ${seed}, ${rule}: ${what.slice(0, 100)}`;
      child.kill("SIGKILL");
      break;
    }
  }
  await ended;
  clearTimeout(late);
  const instead = [...others].map(([rule, count]) => `${rule} ${count} times`).join(", ");
  return { violation, seed: at, complete, note: [note, instead].filter((part) => part !== "").join(", instead ") };
}

/** Replays a plan that once failed. Resolves to undefined when it does not fail with this mutation. */
async function replay(script: string, out: string): Promise<string | undefined> {
  const file = join(home, "test/scripts", script);
  if (!existsSync(file)) return undefined;
  const child = simulate(out, ["--script", file, "--lines", "0", "--events", String(EVENTS_MAX)]);
  const late = setTimeout(() => child.kill("SIGKILL"), SECONDS_MAX * 1000);
  let rule: string | undefined;
  for await (const line of createInterface({ input: child.stdout as NodeJS.ReadableStream }))
    rule ??= /^seed \d+ FAILED at \d+ ms: ([^:]+): /.exec(line)?.[1];
  clearTimeout(late);
  return rule && `; ${script}: ${rule}`;
}

/** Cuts a failing seed down, and keeps it as the mutation's script. */
async function makeScript({ script = "", swarm }: Hunt, seed: string, out: string): Promise<void> {
  const options = ["--seed", seed, "--minimize", "--lines", "0"];
  if (swarm !== undefined) options.push("--swarm", swarm);
  const child = simulate(out, options);
  const late = setTimeout(() => child.kill("SIGKILL"), SECONDS_MAX * 1000);
  for await (const line of createInterface({ input: child.stdout as NodeJS.ReadableStream })) {
    const file = /^The plan is in (.*); replay/.exec(line)?.[1];
    if (file !== undefined) copyFileSync(file, join(home, "test/scripts", script));
  }
  clearTimeout(late);
}

function simulate(out: string, options: readonly string[]): ChildProcess {
  return spawn(process.execPath, [join(out, "simulate.js"), ...options], { stdio: ["ignore", "pipe", "inherit"] });
}

/** Builds the simulator with the edits in place. If an edit does not fit, resolves to the reason. */
async function bundle(
  edits: readonly Edit[],
  outDir: string,
  folder = "consensus[\\\\/]src",
): Promise<string | undefined> {
  const left = new Set(edits);
  await build({
    config: false,
    entry: [join(home, "src/simulate.ts")],
    format: "esm",
    target: "node20",
    outDir,
    silent: true,
    // Whole members belong to tier 2, and are left out here.
    external: folder.startsWith("consensus") ? ["./members/command.ts"] : [],
    esbuildOptions(options) {
      options.conditions = ["@rookery/source"];
    },
    esbuildPlugins: [
      {
        name: "mutate",
        setup(bundler) {
          const filter = new RegExp(`packages[\\\\/]${folder}[\\\\/].+\\.ts$`);
          bundler.onLoad({ filter }, ({ path }) => {
            let contents = readFileSync(path, "utf8");
            for (const edit of edits) {
              if (basename(edit.file) !== basename(path) || contents.split(edit.find).length !== 2) continue;
              contents = contents.replace(edit.find, () => edit.replace);
              left.delete(edit);
            }
            return { contents, loader: "ts" };
          });
        },
      },
    ],
  });
  const [missing] = left;
  return missing === undefined ? undefined : `DOES NOT FIT: ${missing.file} has not once: ${missing.find}`;
}
