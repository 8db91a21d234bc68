/**
 * Writes each package's declarations into its `dist`, by its `tsconfig.build.json`. A package is compiled against its
 * siblings' declarations. What the compiler wrote is kept, so a package is compiled again only when a file that it
 * reads has changed.
 */
import { createHash } from "node:crypto";
import { join } from "node:path";
import ts from "typescript";
import { entriesOf, published } from "./published.mjs";

/** @typedef {{ readonly read: string, readonly written: Record<string, string> }} Compiled */

const host = ts.createCompilerHost({});
/** Each library is parsed once for all packages. @type {Map<string, ts.SourceFile | undefined>} */
const parsed = new Map();
const { getSourceFile } = host;
/** @type {typeof getSourceFile} */
const parseOnce = (path, how) => {
  if (!parsed.has(path)) parsed.set(path, getSourceFile(path, how));
  return parsed.get(path);
};
host.getSourceFile = parseOnce;

const packages = published().filter((one) => entriesOf(one).length > 0);
for (const { directory } of packages) {
  const path = join(directory, "tsconfig.build.json");
  const config = ts.parseJsonSourceFileConfigFileContent(
    ts.readJsonConfigFile(path, ts.sys.readFile),
    ts.sys,
    directory,
    undefined,
    path,
  );
  const program = ts.createProgram(config.fileNames, config.options, host, undefined, config.errors);
  const memo = join(directory, "node_modules/.cache/declarations.json");
  /** @type {Compiled | null} */
  const kept = JSON.parse(ts.sys.readFile(memo) ?? "null");
  const read = digestOf(program);
  const written = kept?.read === read ? kept.written : compile(program);
  ts.sys.writeFile(memo, JSON.stringify({ read, written }));
  for (const [file, text] of Object.entries(written)) ts.sys.writeFile(file, text);
}

/** A hash of all inputs of a program. @param {ts.Program} program */
function digestOf(program) {
  const hash = createHash("sha256").update(JSON.stringify([ts.version, program.getCompilerOptions()]));
  // The manifests say which files a package may import. A release's new versions change no declaration.
  hash.update(JSON.stringify(packages, (key, value) => (key === "version" ? undefined : value)));
  for (const file of program.getSourceFiles()) hash.update(`${file.fileName} ${file.impliedNodeFormat} ${file.text}\0`);
  return hash.digest("hex");
}

/** Ends the process at an error, since the packages above need this one. @param {ts.Program} program */
function compile(program) {
  /** @type {Compiled["written"]} */
  const written = {};
  const problems = [
    ...program.getConfigFileParsingDiagnostics(),
    ...program.getOptionsDiagnostics(),
    ...program.getSyntacticDiagnostics(),
    ...program.getGlobalDiagnostics(),
    ...program.getSemanticDiagnostics(),
    ...program.emit(undefined, (file, text) => Object.assign(written, { [file]: text })).diagnostics,
  ];
  if (problems.length === 0) return written;
  console.error(ts.formatDiagnostics(problems, host));
  process.exit(1);
}
