/**
 * Compares what the packages export with the API reports of the releases: as they are published, and as npm installs
 * them from a git URL.
 */
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { outputOf } from "@rookery/testkit/process";
import type { Context } from "../context.ts";
import { listOf, Names } from "../names/names.ts";
import type { Release } from "../releases.ts";
import { REPOSITORY } from "../releases.ts";
import { type Entries, entriesOfCheckout, entriesOfPackage, entriesOfRelease } from "./entries.ts";
import type { Analysis, Job } from "./worker.ts";

const EXPORTS_MANIFEST = "exports its package.json";
/** Prints the exports of the modules in its arguments. For an object, it prints only the numeric members. */
const PRINT_EXPORTS = `
  const numbers = (value) => Object.entries(Array.isArray(value) ? {} : (value ?? {})).filter(([, each]) => typeof each === "number");
  const exportsOf = async (name) => Object.entries(await import(name)).map(([key, value]) => [key, numbers(value)]);
  const all = await Promise.all(process.argv.slice(1).map(async (name) => [name, Object.fromEntries(await exportsOf(name))]));
  console.log(JSON.stringify(Object.fromEntries(all)));`;

export async function packages(context: Context, names: Names, releases: readonly Release[]): Promise<void> {
  const exports = await compare(context, names, releases, entriesOfCheckout(context.root), (entry) => entry);
  addWireNumbers(names, exports["@rookery/protocol/client"]);
}

function addWireNumbers(names: Names, exports: Record<string, [string, number][]> = {}): void {
  for (const [name, numbers] of Object.entries(exports))
    names.add("@rookery/protocol/client", ...numbers.map(([member, number]) => `${name}.${member} = ${number}`));
}

/** Builds a copy as `npm install rookery@git+URL` does. Its entry points must match the packages of the same names. */
export async function gitInstall(context: Context, names: Names, releases: readonly Release[]): Promise<void> {
  const { root } = context;
  const copy = context.mkdir("clone");
  symlinkSync(copy, context.path("node_modules/rookery"));
  const files = await outputOf(["git", "ls-files", "--cached", "--others", "--exclude-standard"], { cwd: root });
  for (const [file] of files.matchAll(
    /^(apps\/(rookery|console)\/.*|packages\/.*|tools\/git-install\/.*|[^/\n]+)$/gm,
  )) {
    if (!/\.test\.tsx?$/.test(file) && existsSync(join(root, file))) cpSync(join(root, file), join(copy, file));
  }
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
  const { scripts, bin } = JSON.parse(readFileSync(join(copy, "package.json"), "utf8"));
  const env = { npm_config_user_agent: "npm/10.0.0 node" };
  await outputOf(["sh", "-c", scripts.prepare], { cwd: copy, env, timeoutMs: 900_000 });

  const entries = Object.entries(entriesOfPackage(copy, "rookery"));
  names.add("git install", ...entries.map(([entry]) => `import ${entry}`));
  for (const [command, file] of Object.entries<string>(bin)) {
    if (/^\d+\.\d+\.\d+/.test(await outputOf([process.execPath, join(copy, file), "--version"])))
      names.add("git install", `command ${command}`);
  }
  const current = Object.fromEntries(entries.map(([entry, file]) => [`@${entry}`, file]));
  const declared = new Names();
  const exports = await compare(context, declared, releases, current, (entry) =>
    entry in current ? entry.slice(1) : undefined,
  );
  addWireNumbers(declared, exports["rookery/protocol/client"]);
  const isOffered = (entry: string, line: string) => entry in current && line !== EXPORTS_MANIFEST;
  for (const release of releases) {
    const listed = listOf(release, { name: "api/packages" }).filter(isOffered);
    for (const line of listed.missingIn(declared)) context.report(`${release.commit}: ${line}`);
  }
}

/**
 * False breaks of every release from c779c3f on. The API report lacks the settings table, so its keys read as any key.
 * `names/packages.txt` has them.
 */
const REPORT_ARTIFACTS: readonly string[] = [
  "@rookery/config: SettingKey was string | number | symbol",
  "@rookery/config: Configuration.origins was string | number | symbol",
  "@rookery/config: ConfigurationInput.flags[] was removed",
  "@rookery/config: Values[] was removed",
];

/** The names that a list need not repeat. */
export async function namesInReports(commit: string): Promise<Names> {
  const names = new Names();
  const entries = await entriesOfRelease(commit, temporaryDirectory("rookery-reports-"));
  const analysis = await analyse(entries, [entries]);
  for (const [entry, lines] of analysis.names) names.add(entry, ...lines);
  for (const [entry, values] of analysis.released[0]?.values ?? [])
    names.add(entry, ...values.map((name) => `value ${name}`));
  return names;
}

/**
 * @param specifierOf - What a user imports for an entry point of a release. Undefined if this installation does not
 *   offer it.
 */
async function compare(
  context: Context,
  names: Names,
  releases: readonly Release[],
  current: Entries,
  specifierOf: (entry: string) => string | undefined,
) {
  const released: Entries[] = [];
  for (const { commit } of releases) {
    const entries = Object.entries(await entriesOfRelease(commit, context.path(commit)));
    released.push(Object.fromEntries(entries.filter(([entry]) => specifierOf(entry) !== undefined)));
  }
  const analysis = await analyse(current, released);
  for (const [entry, lines] of analysis.names) {
    if (entry.endsWith("/package.json")) names.add(entry.slice(0, -"/package.json".length), EXPORTS_MANIFEST);
    else names.add(entry, ...lines);
  }

  // Only vitest can import a conformance suite.
  const modules = Object.keys(current).filter((entry) => !/\/(conformance|package\.json)$/.test(entry));
  const specifiers = modules.flatMap((entry) => specifierOf(entry) ?? []);
  const printed = await outputOf([process.execPath, "--input-type=module", "--eval", PRINT_EXPORTS, ...specifiers], {
    cwd: context.directory,
  });
  const exports: Record<string, Record<string, [string, number][]>> = JSON.parse(printed);
  for (const entry of modules)
    names.add(entry, ...Object.keys(exports[specifierOf(entry) ?? ""] ?? {}).map((name) => `value ${name}`));
  for (const [at, { commit, accepted = {} }] of releases.entries()) {
    const { breaks = [], values = [] } = analysis.released[at] ?? {};
    for (const [entry, expected] of values.filter(([entry]) => modules.includes(entry))) {
      for (const name of expected) {
        if (!names.has(entry, `value ${name}`)) breaks.push(`${entry}: ${name} is not exported at run time`);
      }
    }
    const starts = [...REPORT_ARTIFACTS, ...Object.keys(accepted)];
    for (const line of breaks) {
      // A shared type is reported under the first entry point that leads to it, so `accepted` may leave that out.
      const forms = [line, line.slice(line.indexOf(": ") + 2)];
      if (!starts.some((start) => forms.some((form) => form.startsWith(start)))) context.report(`${commit}: ${line}`);
    }
  }
  return exports;
}

async function analyse(current: Entries, released: readonly Entries[]): Promise<Analysis> {
  const workerData: Job = { current, released, typeRoot: join(REPOSITORY, "node_modules/@types") };
  return (await once(new Worker(new URL("worker.js", import.meta.url), { workerData }), "message"))[0];
}
