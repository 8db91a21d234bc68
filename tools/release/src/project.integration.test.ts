/**
 * Installs small stand-ins with the real npm and pnpm, offline. tools/interop/install/run.sh runs the whole command
 * with the real packages.
 */
import { execSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { reproducible } from "./archive.mjs";
import { findProject, installInto, OLD_NAME } from "./project.mjs";

const scratch = mkdtempSync(join(tmpdir(), "rookery-install-"));
beforeAll(() => void vi.stubEnv("npm_config_offline", "true").stubEnv("npm_config_loglevel", "error"));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(scratch, { recursive: true });
});

const sh = (cwd: string, command: string): string => execSync(command, { cwd, encoding: "utf8" }).trim();

function directoryWith(files: Record<string, string | object>): string {
  const directory = mkdtempSync(join(scratch, "a project-"));
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), typeof contents === "string" ? contents : JSON.stringify(contents));
  }
  return directory;
}

/** A package that exports its label, followed by what its dependency exports. */
function pack(name: string, label: string, [dependency, spec]: readonly string[] = []): string {
  const directory = directoryWith({
    "package/package.json": { name, version: "1.0.0", dependencies: dependency ? { [dependency]: spec } : {} },
    "package/index.js": `module.exports = "${label}"${dependency ? ` + " " + require("${dependency}")` : ""};`,
  });
  const archive = join(scratch, `rookery-${label}.tgz`);
  sh(directory, `tar czf "${archive}" package`);
  return archive;
}

const client = { name: "@rookery/client", path: pack("@rookery/client", "client") };
const above = (name: string, label: string) => pack(`@rookery/${name}`, label, [client.name, "^1.0.0"]);
const recipes = { name: "@rookery/recipes", path: above("recipes", "recipes") };
const dropIn = { name: OLD_NAME, path: above(OLD_NAME, "drop-in") };
const library = pack("library", "library", [OLD_NAME, `file:${pack(OLD_NAME, "old")}`]);
const dependencies = { library: `file:${library}` };
const FROZEN = { npm: "npm ci --no-audit", pnpm: "pnpm install --frozen-lockfile" };
const AUTHOR = "-c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
const exportOf = (directory: string, name: string) => sh(directory, `node -p "require('${name}')"`);

it.for(["npm", "pnpm"] as const)(
  "installs into a project of %s, whose clone then needs only its own files",
  (manager) => {
    const directory = directoryWith({
      "package.json": { private: true, dependencies },
      ".gitignore": "node_modules\n*.tgz\n",
    });
    sh(directory, `${manager} install`);
    expect(exportOf(directory, "library")).toBe("library old");
    const project = findProject(directory);
    expect(project.manager).toBe(manager);
    installInto(project, [client, dropIn]);
    expect(exportOf(directory, "library")).toBe("library drop-in client");

    // A later run brings other contents under the same version.
    installInto(project, [{ ...client, path: pack(client.name, "newer") }, recipes]);
    const archives = readdirSync(join(directory, "vendor")).map((name) => name.replace(/-\w{8}\.tgz$/, ""));
    expect(archives.sort()).toEqual([".gitignore", "rookery-drop-in", "rookery-newer", "rookery-recipes"]);
    const moved = directoryWith({});
    sh(directory, `git init -q && git add --all && git ${AUTHOR} commit -qm Install && git clone -q . "${moved}"`);
    rmSync(directory, { recursive: true });
    sh(moved, FROZEN[manager]);
    expect([exportOf(moved, "library"), exportOf(moved, recipes.name)]).toEqual([
      "library drop-in newer",
      "recipes newer",
    ]);
  },
);

it.for([
  ["npm", { "package.json": { private: true, workspaces: ["apps/*"] } }],
  ["pnpm", { "package.json": {}, "pnpm-workspace.yaml": "packages: [apps/*]\noverrides:\n  other: 1.0.0 # kept\n" }],
] as const)("installs into a member of a workspace of %s", ([manager, files]) => {
  const root = directoryWith({ ...files, "apps/a/package.json": { name: "a", dependencies } });
  sh(root, `${manager} install`);
  installInto(findProject(join(root, "apps/a")), [client, dropIn]);
  expect(exportOf(join(root, "apps/a"), "library")).toBe("library drop-in client");
  if (manager === "pnpm") expect(readFileSync(join(root, "pnpm-workspace.yaml"), "utf8")).toContain("1.0.0 # kept");
});

it("warns if Git ignores the whole vendor directory, and keeps what else is in it", () => {
  const own = { "vendor/.gitignore": "*.log", "vendor/other-12345678.tgz": "" };
  const directory = directoryWith({ "package.json": {}, ".gitignore": "vendor/\n", ...own });
  sh(directory, "git init -q");
  using warn = vi.spyOn(console, "error").mockImplementation(() => {});
  installInto(findProject(directory), [client]);
  expect(warn.mock.calls.join()).toMatch(/Git ignores.*git add --force vendor\/rookery-client-/s);
  expect(readFileSync(join(directory, "vendor/.gitignore"), "utf8")).toMatch(/^\*\.log\n#/);
  expect(readdirSync(join(directory, "vendor"))).toContain("other-12345678.tgz");
});

it("gives the same archive for manifests that differ only in the order of their dependencies", () => {
  const archiveWith = (devDependencies: object) => {
    const manifest = JSON.stringify({ exports: { b: "./b", a: "./a" }, devDependencies }, undefined, 2);
    const directory = directoryWith({ "package/index.js": "x".repeat(600), "package/package.json": manifest });
    const files = ["package/index.js", "package/package.json"];
    for (const file of files) utimesSync(join(directory, file), 1, 1);
    return execSync(`tar czf - ${files.join(" ")}`, { cwd: directory });
  };
  const sorted = archiveWith({ a: "1", bb: "2" });
  const unsorted = archiveWith({ bb: "2", a: "1" });
  expect(reproducible(unsorted).equals(reproducible(sorted))).toBe(true);
  expect(gunzipSync(reproducible(unsorted)).equals(gunzipSync(sorted))).toBe(true);
});

it("restores the project's files when the installation fails", () => {
  const manifest = '{ "dependencies": { "missing": "file:missing.tgz" } }';
  const directory = directoryWith({ "package.json": manifest });
  expect(() => installInto(findProject(directory), [client, dropIn])).toThrow("files are as before");
  expect(readFileSync(join(directory, "package.json"), "utf8")).toBe(manifest);
  expect(readdirSync(join(directory, "vendor"))).toEqual([]);
});

it("refuses a directory that is no project, and a package manager that it does not know", () => {
  expect(() => findProject(directoryWith({}))).toThrow("has no package.json");
  expect(() => findProject(directoryWith({ "package.json": {}, "yarn.lock": "" }))).toThrow("uses yarn");
});
