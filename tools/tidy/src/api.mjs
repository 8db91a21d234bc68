/**
 * Keeps each package's public API in `api/*.api.md`, one file per entry point, so that a change shows in a diff. Run it
 * after a build. It fails if the declarations differ from the reports; `--update` rewrites them. `./internal` and the
 * entry points below it have no report, because they guarantee nothing.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { CompilerState, Extractor, ExtractorConfig } from "@microsoft/api-extractor";
import { entriesOf, published, root } from "./published.mjs";

/** A user's compiler options: without our export condition, so that siblings resolve as they are published. */
const compilerOptions = {
  target: "ES2022",
  lib: ["ES2023", "ESNext.Disposable"],
  module: "NodeNext",
  moduleResolution: "NodeNext",
  types: ["node"],
  strict: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: true,
};
const update = process.argv.includes("--update");
const { $schema: _, ...shared } = JSON.parse(readFileSync(join(root, "api-extractor.base.json"), "utf8"));
const packages = published().filter((one) => publicEntriesOf(one).length > 0);
const entryPoints = packages.flatMap(publicEntriesOf).map(({ types }) => types);
/** One program has all entry points of all packages. @type {CompilerState | undefined} */
let compilerState;

for (const one of packages) {
  const { directory } = one;
  const reports = new Map(
    publicEntriesOf(one).map(({ entry, types }) => [reportName(basename(directory), entry), types]),
  );
  mkdirSync(join(directory, "api"), { recursive: true });
  for (const name of readdirSync(join(directory, "api")).filter((name) => !reports.has(name))) {
    if (update) rmSync(join(directory, "api", name));
    else complain(directory, `api/${name} belongs to no public entry point of package.json`);
  }
  for (const [file, types] of reports) {
    if (existsSync(types)) report(directory, file, types);
    else complain(directory, `${types} is missing: run \`pnpm build\` first`);
  }
}

/** @param {import("./published.mjs").Published} one */
function publicEntriesOf(one) {
  return entriesOf(one).filter(({ entry }) => !entry.startsWith("./internal"));
}

/** Compares, or writes, one report. @param {string} directory @param {string} file @param {string} types */
function report(directory, file, types) {
  const config = ExtractorConfig.prepare({
    configObject: {
      ...shared,
      projectFolder: directory,
      mainEntryPointFilePath: types,
      compiler: { overrideTsconfig: { compilerOptions, files: [types] } },
      apiReport: {
        ...shared.apiReport,
        enabled: true,
        reportFileName: file,
        reportFolder: join(directory, "api"),
        reportTempFolder: join(directory, "temp"),
      },
    },
    configObjectFullPath: undefined,
    packageJsonFullPath: join(directory, "package.json"),
  });
  compilerState ??= CompilerState.create(config, { additionalEntryPoints: entryPoints.filter(existsSync) });
  const result = Extractor.invoke(config, {
    compilerState,
    localBuild: update,
    messageCallback(message) {
      // Hides API Extractor's status messages, which are reported below. Its findings about the code are printed.
      if (message.messageId.startsWith("console-")) message.handled = true;
    },
  });
  if (result.succeeded || (update && result.errorCount === 0)) return;
  const changed = "no longer matches the declarations: if that is meant, run `pnpm api:update` and commit it";
  complain(directory, `api/${file} ${result.apiReportChanged ? changed : "has the problems above"}`);
}

/** @param {string} name @param {string} entry */
function reportName(name, entry) {
  return entry === "." ? `${name}.api.md` : `${name}-${entry.slice(2).replaceAll("/", "-")}.api.md`;
}

/** @param {string} directory @param {string} problem */
function complain(directory, problem) {
  console.error(`${relative(root, directory)}: ${problem}`);
  process.exitCode = 1;
}
