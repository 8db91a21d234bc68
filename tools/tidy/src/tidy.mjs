/**
 * `pnpm tidy`: runs this repository's own checks (`checks.mjs`) and sees that generated files are what their
 * generators make. Prints every complaint, then fails if there was one.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { documentsHold, importDirection, manifests, mapNamesAll, testTiers, versionsAgree } from "./checks.mjs";
import { citationsLead } from "./citations.mjs";
import { declarationProblems } from "./declarations.mjs";
import { serverLayers } from "./layers.mjs";
import { entriesOf, published, root } from "./published.mjs";
import { siblingVersions } from "./siblings.mjs";

/** @import { Manifest, Member } from "./checks.mjs" */

const SKIPPED = new Set(["node_modules", "dist", "temp", "coverage", "rookery-data", ".cache", ".git", ".turbo"]);

const members = ["packages", "apps", "tools"]
  .flatMap((shelf) => readdirSync(join(root, shelf)).map((name) => `${shelf}/${name}`))
  .filter((directory) => existsSync(join(root, directory, "package.json")))
  .map(readMember);
/** @type {Manifest} */
const rootManifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const paths = [...files(root)];
const documents = new Map(
  paths
    .filter((path) => path.endsWith(".md") && !path.startsWith(".changeset/") && !path.endsWith("CHANGELOG.md"))
    .map((path) => [path, readFileSync(join(root, path), "utf8")]),
);

const problems = [
  ...importDirection(members),
  ...serverLayers(members),
  ...testTiers(members),
  ...manifests(members, rootManifest),
  ...siblingVersions(members, documents),
  ...versionsAgree(members, rootManifest, text("pnpm-workspace.yaml") ?? ""),
  ...mapNamesAll(members, text("ARCHITECTURE.md")),
  ...citationsLead(members, documents),
  ...documentsHold(documents, (path) => existsSync(join(root, path)), rootManifest),
  ...declarationProblems(
    published()
      .flatMap(entriesOf)
      .map(({ types }) => types),
  ),
  ...generatedDrift(),
];
for (const problem of problems) console.error(problem);
console.log(problems.length === 0 ? "tidy" : `tidy: ${problems.length} to put right`);
process.exitCode = problems.length === 0 ? 0 : 1;

/** Runs every `generate` script; a file that changes was not what its generator makes. @returns {readonly string[]} */
function generatedDrift() {
  return members
    .filter(({ manifest }) => manifest.scripts?.generate !== undefined)
    .flatMap(({ directory }) => {
      const before = fingerprints(directory);
      try {
        execFileSync("pnpm", ["--silent", "run", "generate"], {
          cwd: join(root, directory),
          stdio: ["ignore", "ignore", 2],
        });
      } catch {
        return [`${directory}: its \`generate\` script failed; does it need \`pnpm build\`?`];
      }
      const after = fingerprints(directory);
      return [...new Set([...before.keys(), ...after.keys()])]
        .filter((path) => before.get(path) !== after.get(path))
        .map((path) => `${directory}/${path} was not what \`pnpm generate\` makes; it is now: commit it`);
    });
}

/** @param {string} directory @returns {ReadonlyMap<string, string>} */
function fingerprints(directory) {
  return new Map(
    [...files(join(root, directory))].map((path) => [
      path,
      createHash("sha256")
        .update(readFileSync(join(root, directory, path)))
        .digest("hex"),
    ]),
  );
}

/** @param {string} directory @returns {Member} */
function readMember(directory) {
  return {
    directory,
    manifest: JSON.parse(readFileSync(join(root, directory, "package.json"), "utf8")),
    readme: text(`${directory}/README.md`),
    sources: new Map(
      [...files(join(root, directory))]
        .filter((path) => /\.m?[tj]s$/.test(path))
        .map((path) => [path, readFileSync(join(root, directory, path), "utf8")]),
    ),
  };
}

/** @param {string} path @returns {string | undefined} */
function text(path) {
  return existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8") : undefined;
}

/** @param {string} top @param {string} [directory] @returns {Generator<string>} paths relative to `top` */
function* files(top, directory = top) {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (SKIPPED.has(entry.name)) continue;
    const path = join(directory, entry.name);
    if (entry.isDirectory()) yield* files(top, path);
    else if (entry.isFile()) yield relative(top, path);
  }
}
