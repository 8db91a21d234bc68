/** The mutation gate's command line: `pnpm mutate --help`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { type Mutation, readMutations, writeKiller } from "./mutation/list.ts";
import { findMarkers, markerOf, mutantOf, testsOf } from "./mutation/markers.ts";
import { Simulations } from "./mutation/simulations.ts";
import { Tests } from "./mutation/tests.ts";

const HELP = `Usage: pnpm mutate [core|members] [words] [--only seeds|tests] [--part I/N] [--update] [--remake]

Applies each mutation in tools/simulator/mutations.txt, and checks that its seeds, script or test kill it.

  core       only the mutations of packages/consensus
  members    only the others: server, storage, backup, takeover and recipes
  words      only those with one of the words in their name or markers
  --only     only those that seeds kill, or only those that tests kill
  --part     only every Nth of them, beginning with the Ith
  --update   write each killer to the front of its seeds in mutations.txt, so that the next run needs no search
  --remake   regenerate scripts that no longer fail with their mutation
`;

const WORKERS = 2;
/** Only ends a hang. Searches are limited by counts of seeds and events, so a busy machine gets the same verdicts. */
const HANG_MS = 30 * 60_000;

const home = fileURLToPath(new URL("..", import.meta.url));
const repository = resolve(home, "../..");
const markers = findMarkers(repository);

process.exitCode = await main().catch((error: Error) => {
  console.error(error.message);
  return 2;
});

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      part: { type: "string", default: "1/1" },
      only: { type: "string" },
      update: { type: "boolean", default: false },
      remake: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  const [part = 0, parts = 0] = /^(\d+)\/(\d+)$/.exec(values.part)?.slice(1).map(Number) ?? [];
  if (part < 1 || part > parts) throw new Error(`--part must be I/N, with I from 1 to N, not "${values.part}"`);
  const { only } = values;
  if (only !== undefined && only !== "seeds" && only !== "tests")
    throw new Error(`--only must be seeds or tests, not "${only}"`);
  const queue = select(positionals)
    .filter(({ test }) => only !== (test === undefined ? "tests" : "seeds"))
    .filter((_, at) => at % parts === part - 1);
  const total = queue.length;
  if (total === 0) throw new Error(`No mutation matches: ${positionals.join(" ")}`);

  const beganMs = Date.now();
  const scratch = mkdtempSync(join(tmpdir(), "rookery-mutate-"));
  const onKiller = (mutation: Mutation, seed: number) => {
    if (values.update) writeKiller(repository, mutation, seed);
  };
  const simulations = new Simulations({ home, scratch, remake: values.remake, hangMs: HANG_MS, onKiller });
  const failures: string[] = [];
  const work = async (): Promise<void> => {
    const tests = new Tests(repository, HANG_MS);
    for (let mutation = queue.shift(); mutation !== undefined; mutation = queue.shift()) {
      try {
        const mutant = mutantOf(mutation, markers);
        const evidence = await (mutation.test === undefined
          ? simulations.verifyKill(mutation, mutant)
          : tests.verifyKill(testsOf(mutation, markers), mutant, mutation.hangs !== undefined));
        console.log(`ok      ${mutation.name}: ${evidence}`);
      } catch (error) {
        console.log(`FAILED  ${mutation.name}: ${(error as Error).message}`);
        failures.push(mutation.name);
      }
    }
    await tests.close();
  };
  await Promise.all(Array.from({ length: WORKERS }, work)).finally(() => rmSync(scratch, { recursive: true }));

  console.log(`\n${total} mutations in ${Math.round((Date.now() - beganMs) / 1000)} s, ${failures.length} failed`);
  for (const name of failures) console.log(`replay: pnpm mutate "${name.replace(/["$`\\]/g, "\\$&")}"`);
  return failures.length === 0 ? 0 : 1;
}

function select(args: readonly string[]): Mutation[] {
  const gate = args[0] === "core" || args[0] === "members" ? args[0] : undefined;
  const words = args.slice(gate === undefined ? 0 : 1);
  const isNamed = ({ name, edits }: Mutation) =>
    words.length === 0 ||
    words.some((word) => name.includes(word) || edits.some(({ marker }) => marker.includes(word)));
  return readMutations(repository).filter((one) => isNamed(one) && (gate === undefined || gateOf(one) === gate));
}

function gateOf({ edits: [{ marker }] }: Mutation): "core" | "members" {
  const path = relative(repository, markerOf(marker, markers).file);
  return path.startsWith(join("packages", "consensus") + sep) ? "core" : "members";
}
