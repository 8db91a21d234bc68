/**
 * The public entry points of the packages: those of a built checkout, and those of a release as its API reports declare
 * them.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { git, resolveCommit } from "@rookery/testkit/history";

/** Import specifier → declaration file. */
export type Entries = Readonly<Record<string, string>>;

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, { readonly types: string }>>;
}

/** @param name - What users import the package as, if that is not its name. */
export function entriesOfPackage(directory: string, name?: string): Entries {
  const manifest: Manifest = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  const entries = Object.entries(manifest.exports).filter(([path]) => path !== "./internal" && !path.includes("*"));
  return Object.fromEntries(
    entries.map(([path, files]) => [`${name ?? manifest.name}${path.slice(1)}`, join(directory, files.types)]),
  );
}

export function entriesOfCheckout(root: string): Entries {
  const packages = readdirSync(join(root, "packages"))
    .map((name) => join(root, "packages", name))
    .filter((directory) => existsSync(join(directory, "package.json")));
  return Object.assign({}, ...packages.map((directory) => entriesOfPackage(directory)));
}

/** Writes the API reports of a commit into `directory` as declaration files that import each other. */
export async function entriesOfRelease(commit: string, directory: string): Promise<Entries> {
  mkdirSync(directory, { recursive: true });
  const entries: Record<string, string> = {};
  const paths = await git("ls-tree", "-r", "--name-only", await resolveCommit(commit), "packages");
  for (const [path, name, suffix = ""] of paths.matchAll(/^packages\/([\w-]+)\/api\/\1(-[\w-]+)?\.api\.md$/gm)) {
    const code = /^```ts\n(.*)^```/ms.exec(await git("show", `${commit}:${path}`))?.[1] ?? "";
    const file = join(directory, `${name}${suffix}.d.ts`);
    const linked = code.replace(/'@rookery\/([\w/-]+)'/g, (_, entry: string) => `'./${entry.replace("/", "-")}.js'`);
    // A report omits the `export` of a namespace. Without an export list, a declaration file would export its helpers
    // too.
    writeFileSync(file, `${linked.replace(/^declare namespace/gm, "export $&")}export {};\n`);
    if (suffix !== "-internal") entries[`@rookery/${name}${suffix.replace("-", "/")}`] = file;
  }
  if (Object.keys(entries).length === 0) throw new Error(`${commit} has no API reports`);
  return entries;
}
