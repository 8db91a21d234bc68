import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { exitOnSignals } from "@rookery/testkit/cleanup";
import { addRelease } from "./add.ts";
import { mainOf } from "./context.ts";
import { dataChecks } from "./data/check.ts";
import { readOnlyChecks } from "./data/read-only.ts";
import { documentedChecks } from "./documented.ts";
import { RELEASES, REPOSITORY, readReleases } from "./releases.ts";
import { reusedValuesChecks } from "./reused-values.ts";
import { JOBS, matches, runChecks, secondsSince } from "./runner.ts";
import { sharingChecks } from "./sharing.ts";
import { upgradeChecks } from "./upgrade.ts";

const HELP = `Usage: pnpm compat [options] [SELECTOR...]
       pnpm compat add COMMIT

Checks this checkout against earlier releases: their data opens, an upgrade works, and a documented name
is only removed with an upgrade step.
A selector is one or more parts of a check's name: data, ed334a1, data/killed.
"add" builds a commit, and records its archives and documented names as a new release.

Options:
  --all           also run the takeovers, which need java and mvn
  --quick         skip the read-only and chart checks, and of the releases between the oldest and the previous,
                  the upgrades, and the data that repeats a storage format; also skip the upgrades with default settings
  --list          print the names of the selected checks, and run none
  --jobs N        run N checks at a time (default: ${JOBS})
  --checkout DIR  the built checkout to test (default: this one)
  --releases DIR  the directory of the releases (default: tools/compat/releases)
  -h, --help      print this text

Exit code: 0 if all passed, 1 if a check failed, 2 if nothing could be checked.`;

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      all: { type: "boolean" },
      quick: { type: "boolean" },
      list: { type: "boolean" },
      jobs: { type: "string", default: `${JOBS}` },
      checkout: { type: "string", default: REPOSITORY },
      releases: { type: "string", default: RELEASES },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return print(HELP, 0);
  if (!/^[1-9]\d?$/.test(values.jobs)) throw new Error(`--jobs must be from 1 to 99, not ${values.jobs}`);
  if (values.all && values.quick) throw new Error("--all and --quick exclude each other");
  const root = resolve(values.checkout);
  const parent = resolve(values.releases);
  const jobs = Number(values.jobs);
  if (positionals[0] === "add") {
    if (positionals.length !== 2) throw new Error("add takes one commit");
    return addRelease(positionals[1] as string, parent, jobs);
  }
  if (!existsSync(mainOf(root))) throw new Error(`${root} is not built: run pnpm build`);

  const releases = readReleases(parent);
  // The longest checks start first.
  const checks = [
    upgradeChecks,
    sharingChecks,
    dataChecks,
    readOnlyChecks,
    reusedValuesChecks,
    documentedChecks,
  ].flatMap((checksOf) => checksOf(releases));
  for (const selector of positionals) {
    if (!checks.some((check) => matches(check, selector))) throw new Error(`no check matches ${selector}: see --list`);
  }
  const matching = checks.filter(
    (check) => positionals.length === 0 || positionals.some((each) => matches(check, each)),
  );
  const selected = matching.filter(({ isExhaustive }) => !(values.quick && isExhaustive));
  if (values.list) return print(selected.map(({ name }) => name).join("\n"), 0);

  const skipped = selected.length < matching.length ? [`${matching.length - selected.length} by --quick`] : [];
  const runnable = selected.filter(({ name, needsAll, skipped: reason }) => {
    const why = needsAll && !values.all && !positionals.includes(name) ? "needs --all" : reason;
    if (why !== undefined) skipped.push(`${name} (${why})`);
    return why === undefined;
  });
  if (runnable.length === 0) throw new Error(`nothing was checked: ${skipped.join(", ")}`);
  const startedMs = performance.now();
  const failed = await runChecks(runnable, root, jobs);
  const summary = `${runnable.length} checks in ${secondsSince(startedMs)} s`;
  const rest = skipped.length === 0 ? "" : `; skipped: ${skipped.join(", ")}`;
  if (failed.length === 0) return print(`ok: ${summary}${rest}`, 0);
  return print(`FAILED: ${failed.length} of ${summary}${rest}. Rerun: pnpm compat ${failed.join(" ")}`, 1);
}

function print(text: string, exitCode: number): number {
  console.log(text);
  return exitCode;
}

exitOnSignals();
const exitCode = await main().catch((error: Error) => {
  console.error(`compat: ${error.message}`);
  return 2;
});
// A check that timed out may still have timers.
process.stdout.write("", () => process.exit(exitCode));
