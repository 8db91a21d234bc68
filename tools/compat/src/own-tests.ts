/**
 * Runs a release's own tests against the built packages of the checkout: those of its examples, and those of its
 * packages that use only the public API. They pass what users pass, which a list of names and types does not show.
 */
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { git, resolveCommit } from "@rookery/testkit/history";
import { outputOf } from "@rookery/testkit/process";
import type { Context } from "./context.ts";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";

/** What the tests of a check cover, as directories of the repository. The packages are those that applications call. */
const SUBJECTS = {
  examples: ["apps/examples"],
  tests: ["packages/client", "packages/admin"],
  // A patch of the recipes needs only these.
  "recipe-tests": ["packages/recipes"],
} as const;
/** Tests that search for faults or leaks, or measure time. Their successors run in this checkout. */
const SEARCHES = /\b(soak|leak|faults|promises|one-way|sleep|property|flood|overload)\.[\w.]*test\.ts$/;
/**
 * Matches the names of all tests but those that compare a README or a table with the exports, look for leaks in private
 * fields, or compile against the directories beside their own, which have no build here.
 */
const WANTED_NAMES =
  "^(?!.*(README (names|has) every|table has every recipe|memory is flat|a CommonJS project with module node16))";
const THIRD_PARTY = ["node_modules", "apps/examples/node_modules"];
const IMPORT = /^(?:import|export) (type )?(?:([\w*{}\s,]+?) from )?"([^"]+)";/gm;
/** Fewer tests than this mean that the selection is broken. */
const PASSED_MIN = 20;
const TIMEOUT_MS = 1_100_000;

interface Results {
  readonly numPassedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    /** Why the file could not be loaded. */
    readonly message: string;
    readonly assertionResults: readonly { fullName: string; status: string; failureMessages: readonly string[] }[];
  }[];
}

export function ownTestChecks(releases: readonly Release[]): Check[] {
  return Object.entries(SUBJECTS).flatMap(([name, directories]) =>
    releases.map((release) => ({
      name: `${name}/${release.commit}`,
      releases: release.isPrevious ? ["previous"] : [],
      needsAll: true,
      runsAlone: true,
      run: (context) => runTests(context, release, directories),
    })),
  );
}

async function runTests(context: Context, release: Release, subjects: readonly string[]): Promise<void> {
  const directories = await install(context, release, subjects);
  const include = directories.flatMap((directory) => publicTestsIn(context, directory));
  const test = {
    include: include.map((path) => relative(context.directory, path)),
    testNamePattern: WANTED_NAMES,
    setupFiles: ["vitest.setup.ts"].filter((name) => existsSync(context.path(name))),
    // The first releases have tests that assume a quiet machine.
    retry: 2,
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 30_000 } },
    maxWorkers: 2,
  };
  // Node loads the packages, as it does for users.
  const server = "server: { deps: { external: [/\\/packages\\/[\\w-]+\\/dist\\//] } }";
  context.write("vitest.config.mjs", `export default { test: { ...${JSON.stringify(test)}, ${server} } };`);
  // The JSON report omits unhandled errors. The other reporter prints them.
  const reporters = ["--reporter=dot", "--reporter=json", "--outputFile.json=results.json"];
  const command = ["node_modules/vitest/vitest.mjs", "run", ...reporters];
  const { status, stderr } = await context
    .spawn([process.execPath, ...command], { input: "" })
    .exit({ timeoutMs: TIMEOUT_MS });
  if (!existsSync(context.path("results.json"))) throw new Error(`vitest ended with ${status}:\n${stderr}`);

  const { numPassedTests, testResults }: Results = JSON.parse(readFileSync(context.path("results.json"), "utf8"));
  const failures = testResults.flatMap(({ name, message, assertionResults }) => [
    ...(message === "" ? [] : [`${basename(name)}: ${message}`]),
    ...assertionResults
      .filter((result) => result.status === "failed")
      .map(
        ({ fullName, failureMessages: [why = ""] }) => `${basename(name)}: ${fullName}: ${why.split("\n    at ")[0]}`,
      ),
  ]);
  const accepted = Object.keys(release.accepted ?? {});
  for (const line of failures) {
    if (!accepted.some((start) => line.startsWith(start))) context.report(line);
  }
  if (status !== 0 && failures.length === 0) context.report(`vitest ended with ${status}:\n${stderr}`);
  if (numPassedTests < PASSED_MIN) context.report(`only ${numPassedTests} tests passed, in ${include.length} files`);
}

/**
 * Unpacks the release's sources into the context, whose packages are the checkout's. Returns the subjects that the
 * release has.
 */
async function install(context: Context, { commit }: Release, subjects: readonly string[]): Promise<string[]> {
  const id = await resolveCommit(commit);
  const tools = ["tools/testkit", "tools/stage"];
  const wanted = [...subjects, ...tools, "tsconfig.base.json", "vitest.setup.ts"];
  const present = (await git("ls-tree", "--name-only", id, ...wanted)).trim().split("\n");
  await git("archive", "--output", context.path("sources.tar"), id, ...present);
  await outputOf(["tar", "-xf", "sources.tar"], { cwd: context.directory });
  for (const tool of tools.filter((each) => present.includes(each)))
    symlinkSync(context.path(tool), context.path("node_modules/@rookery", basename(tool)));
  for (const directory of THIRD_PARTY.map((each) => join(context.root, each))) {
    for (const name of readdirSync(directory).filter((each) => !each.startsWith("."))) {
      if (!existsSync(context.path("node_modules", name)))
        symlinkSync(join(directory, name), context.path("node_modules", name));
    }
  }
  const directories = subjects.filter((each) => present.includes(each));
  // With its name and exports, a package would import itself.
  for (const directory of directories) context.write(join(directory, "package.json"), '{ "type": "module" }\n');
  return directories;
}

/**
 * The test files that need nothing but public exports. Their imports of the package's sources are redirected to the
 * checkout's package.
 */
function publicTestsIn(context: Context, directory: string): string[] {
  const files = readdirSync(context.path(directory), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .map((name) => context.path(directory, name));
  const index = context.path(directory, "src/index.ts");
  const isPackage = directory.startsWith("packages/");
  const isSource = (path: string) => isPackage && path.startsWith(`${dirname(index)}/`) && !path.endsWith(".test.ts");
  const exported = new Set(isPackage ? importsOf(index).flatMap(({ names }) => names) : []);
  const isPublic = (file: string, seen = new Set<string>()): boolean =>
    seen.has(file) ||
    importsOf(file).every(({ from, names }) => {
      if (!from.startsWith(".")) return !from.endsWith("/internal");
      const path = resolve(dirname(file), from);
      return isSource(path) ? names.every((name) => exported.has(name)) : isPublic(path, seen.add(file));
    });
  // A mock does not reach a built package.
  const hasMock = (file: string) => readFileSync(file, "utf8").includes("vi.mock(");
  const tests = files.filter(
    (file) => file.endsWith(".test.ts") && !SEARCHES.test(file) && !hasMock(file) && isPublic(file),
  );
  if (!isPackage) return tests;

  const name = `@rookery/${basename(directory)}`;
  for (const file of files.filter((each) => !isSource(each))) {
    const redirect = (match: string, from: string) =>
      isSource(resolve(dirname(file), from)) ? `from "${name}"` : match;
    writeFileSync(file, readFileSync(file, "utf8").replace(/from "(\.[^"]+)"/g, redirect));
  }
  // For the programs that tests write at run time.
  writeFileSync(index, `export * from "${name}";\n`);
  return tests;
}

/** What a file imports or re-exports at run time. */
function importsOf(file: string): { readonly from: string; readonly names: readonly string[] }[] {
  return [...readFileSync(file, "utf8").matchAll(IMPORT)]
    .filter(([, typesOnly]) => typesOnly === undefined)
    .map(([, , list = "", from = ""]) => ({
      from,
      names: list
        .split(/[{},]/)
        .map((each) => each.trim().split(" ")[0] as string)
        .filter((name) => name !== "" && name !== "type"),
    }));
}
