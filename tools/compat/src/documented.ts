/**
 * A name that the user docs of a release show stays in the product, or leaves with an upgrade step. This compares words
 * only, so it sees neither a changed behaviour nor a name that survives in a comment or a message.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { resolveCommit } from "@rookery/testkit/history";
import { outputOf, run } from "@rookery/testkit/process";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";

/** In the directory of a release. */
const LIST = "documented.txt";
const USER_DOCS = [
  "README.md",
  "SECURITY.md",
  "apps/docs/pages/*.md",
  "apps/rookery/*.md",
  "packages/*/README.md",
  "packaging/README.md",
  ":!*CHANGELOG.md",
  ":!*.api.md",
  ":!*/src/*",
];
/** The product computes some names, such as flags and metrics. These pages are generated from it, and show them. */
const GENERATED = ["apps/rookery/CONFIGURATION.md", "apps/docs/pages/commands.md", "apps/docs/pages/metrics.md"];
const CODE = /```[\s\S]*?```|`[^`\n]+`/g;

export function documentedChecks(releases: readonly Release[]): Check[] {
  return releases
    .filter(({ directory }) => existsSync(join(directory, LIST)))
    .map(({ commit, directory }) => ({
      name: `documented/${commit}`,
      async run(context) {
        const dropped = await droppedSilently(context.root, await resolveCommit(commit), directory);
        if (dropped.length > 0)
          context.report(`these names are gone: ${dropped.join(" ")}. Give each its upgrade step in a changeset`);
      },
    }));
}

/** Lists, in `directory`, the names that the built checkout has and that its user docs show as code. */
export async function writeDocumented(root: string, directory: string): Promise<void> {
  const product = await productWords(root);
  const shown = (await textsOf(root, USER_DOCS)).flatMap((page) => page.match(CODE) ?? []);
  // A short or plain lower-case word would be found in any build.
  const names = [...wordsOf(shown)].filter((name) => product.has(name) && /[A-Z_-]/.test(name) && name.length > 3);
  writeFileSync(join(directory, LIST), `${names.sort().join("\n")}\n`);
}

/** The names in the list of `directory` that the built checkout lacks, and that no note since `commit` mentions. */
export async function droppedSilently(root: string, commit: string, directory: string): Promise<string[]> {
  const product = await productWords(root);
  const announced = wordsOf(await notesSince(root, commit));
  const names = readFileSync(join(directory, LIST), "utf8").trim().split(/\r?\n/);
  return names.filter((name) => !product.has(name) && !announced.has(name));
}

async function productWords(root: string): Promise<Set<string>> {
  const manifests = await pathsOf(root, ["packages/*/package.json", "apps/rookery/package.json"]);
  const built = manifests
    .map((manifest) => join(root, dirname(manifest), "dist"))
    .filter((dist) => existsSync(dist))
    .flatMap((dist) => readdirSync(dist, { recursive: true, encoding: "utf8" }).map((name) => join(dist, name)))
    .filter((file) => /\.(m?js|d\.ts)$/.test(file))
    .map((file) => readFileSync(file, "utf8"));
  const packaging = await textsOf(root, ["packaging", ":!*.md", ":!*.test.*"]);
  return wordsOf([...built, ...(await textsOf(root, GENERATED)), ...packaging]);
}

/** The pending changesets, and the changelogs' sections for the versions that `commit` did not have yet. */
async function notesSince(root: string, commit: string): Promise<string[]> {
  const notes = await textsOf(root, [".changeset/*.md", ":!.changeset/README.md"]);
  for (const path of await pathsOf(root, ["*CHANGELOG.md"])) {
    // This prints nothing for a package that is newer than the commit.
    const { stdout } = await run(["git", "show", `${commit}:${path}`], { cwd: root });
    const released = sectionsOf(stdout);
    for (const [version, text] of sectionsOf(readFileSync(join(root, path), "utf8"))) {
      if (!released.has(version)) notes.push(text);
    }
  }
  return notes;
}

/** The text of each version. */
function sectionsOf(changelog: string): Map<string, string> {
  const sections = changelog.split(/^## /m).slice(1);
  return new Map(sections.map((text) => [text.split(/\s/, 1).join(), text]));
}

/** Identifiers and long flags. */
function wordsOf(texts: readonly string[]): Set<string> {
  const words = new Set<string>();
  for (const text of texts) {
    for (const pattern of [/[A-Za-z_]\w*/g, /--[a-z][a-z-]+/g]) {
      for (const word of text.match(pattern) ?? []) words.add(word);
    }
  }
  return words;
}

async function textsOf(root: string, pathspecs: readonly string[]): Promise<string[]> {
  return (await pathsOf(root, pathspecs)).map((path) => readFileSync(join(root, path), "utf8"));
}

/** The files that git tracks or would track. */
async function pathsOf(root: string, pathspecs: readonly string[]): Promise<string[]> {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ...pathspecs];
  const paths = (await outputOf(["git", ...list], { cwd: root })).split("\0");
  return paths.filter((path) => path !== "" && existsSync(join(root, path)));
}
