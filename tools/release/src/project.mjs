/**
 * Installs packed packages into a user's project, with the project's npm or pnpm. The archives stay in its `vendor`
 * directory under relative paths, so the project installs again on a machine without this repository.
 */
import { execSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join, relative, resolve, sep } from "node:path";
import { parseDocument } from "yaml";
import { reproducible } from "./archive.mjs";

/**
 * @typedef {object} Project
 * @property {string} directory
 * @property {string} root the workspace's directory, which has the lockfile and the overrides; or `directory`
 * @property {"npm" | "pnpm"} manager
 *
 * @typedef {{ readonly name: string, readonly path: string }} Packed an archive, and the name to install it under
 * @typedef {Record<string, any>} Json
 */

export const OLD_NAME = "node-zookeeper-client";
const SECTIONS = ["dependencies", "devDependencies", "optionalDependencies"];
const MARKS = { pnpm: ["pnpm-lock.yaml", "pnpm-workspace.yaml"], yarn: ["yarn.lock"], bun: ["bun.lock", "bun.lockb"] };
const NPM_LOCKFILES = ["package-lock.json", "npm-shrinkwrap.json"];
const LOCKFILES = [...NPM_LOCKFILES, "pnpm-lock.yaml"];
/** The names that {@link vendorNameOf} gives to our archives. */
const OUR_ARCHIVE = /^rookery-.+-[0-9a-f]{8}\.tgz$/;
/** The usual .gitignore of a Node project has `*.tgz`. */
const UNIGNORE = "!rookery-*.tgz";

/** @param {string} directory @returns {Project} */
export function findProject(directory) {
  if (!existsSync(join(directory, "package.json")))
    throw new Error(`${directory} has no package.json. Name the directory of an existing project.`);
  const root = workspaceOf(directory) ?? directory;
  const [marked] = Object.entries(MARKS).find(([, files]) => files.some((file) => existsSync(join(root, file)))) ?? [];
  const manager = readJson(join(root, "package.json")).packageManager?.split("@")[0] ?? marked ?? "npm";
  if (manager !== "npm" && manager !== "pnpm")
    throw new Error(`${root} uses ${manager}, and this command supports npm and pnpm. Nothing was changed.`);
  return { directory, root, manager };
}

/** If the installation fails, the project's files are restored. @param {Project} project @param {Packed[]} packed */
export function installInto(project, packed) {
  const { directory, root, manager } = project;
  const files = new Files();
  /** @type {Map<string, string>} */
  const archives = new Map();
  try {
    for (const { name, path } of packed) {
      const contents = reproducible(readFileSync(path));
      const archive = join(root, "vendor", vendorNameOf(path, contents));
      archives.set(name, archive);
      files.write(archive, contents);
    }
    unignore(files, join(root, "vendor/.gitignore"));
    for (const lockfile of LOCKFILES) files.remember(join(root, lockfile));
    // npm's override refers to a dependency of the root.
    for (const each of new Set(manager === "npm" ? [directory, root] : [directory])) depend(files, each, archives);
    if (manager === "pnpm") overrideForPnpm(files, root, archives);
    else if (archives.has(OLD_NAME)) overrideForNpm(files, root);
    const flags = manager === "npm" ? "--no-audit --no-fund" : "--no-frozen-lockfile";
    execSync(`${manager} install ${flags}`, { cwd: root, env: usersEnvironment(), stdio: "inherit" });
  } catch (error) {
    files.restore();
    const advice = `The project's files are as before. Run "${manager} install" there to restore node_modules.`;
    throw new Error(`${/** @type {Error} */ (error).message}\n${advice}`, { cause: error });
  }
  removeReplaced(project);
  warnIfIgnored(root, [...archives.values()]);
}

/** @param {Files} files @param {string} path */
function unignore(files, path) {
  const before = existsSync(path) ? readFileSync(path, "utf8") : "";
  if (before.split(/\r?\n/).includes(UNIGNORE)) return;
  files.write(path, `${before.replace(/(?<=[^\n])$/, "\n")}# package.json needs these archives.\n${UNIGNORE}\n`);
}

/**
 * A rule in `vendor` has no effect if Git ignores the directory itself. @param {string} root @param {string[]} paths
 */
function warnIfIgnored(root, paths) {
  const names = paths.map((path) => pathFrom(root, path));
  // Without Git, or outside a repository, the status is not 0.
  const { status, stdout } = spawnSync("git", ["check-ignore", "--", ...names], { cwd: root, encoding: "utf8" });
  if (status !== 0) return;
  console.error(
    `Warning: Git ignores the archives, so a clone of the project cannot be installed. Run this in ${root}:\n` +
      `  git add --force ${stdout.trim().split("\n").join(" ")}`,
  );
}

/**
 * Another member of a workspace may still use an older archive, and the lockfile then names it.
 * @param {Project} project
 */
function removeReplaced({ directory, root }) {
  const lists = [...LOCKFILES, "node_modules/.package-lock.json", "package.json", "pnpm-workspace.yaml"];
  const named = [...lists.map((name) => join(root, name)), join(directory, "package.json")]
    .filter((path) => existsSync(path))
    .map((path) => readFileSync(path, "utf8"))
    .join("\n");
  for (const name of readdirSync(join(root, "vendor"))) {
    if (OUR_ARCHIVE.test(name) && !named.includes(name)) rmSync(join(root, "vendor", name));
  }
}

/** The nearest workspace that has the directory as a member. @param {string} directory */
function workspaceOf(directory) {
  for (let root = dirname(directory); root !== dirname(root); root = dirname(root)) {
    const yaml = join(root, "pnpm-workspace.yaml");
    const { workspaces } = readJson(join(root, "package.json"));
    /** @type {string[]} */
    const patterns = existsSync(yaml)
      ? (parseDocument(readFileSync(yaml, "utf8")).toJS()?.packages ?? [])
      : (workspaces?.packages ?? workspaces ?? []);
    const matching = patterns.filter((pattern) => matches(pattern.replace(/^!/, ""), pathFrom(root, directory)));
    if (matching.length > 0 && !matching.some((pattern) => pattern.startsWith("!"))) return root;
  }
  return undefined;
}

/** @param {string} pattern A glob with `*` and `**`. @param {string} path */
function matches(pattern, path) {
  const escaped = pattern.replace(/^\.\/|\/$/g, "").replace(/[^\w*/]/g, "\\$&");
  return new RegExp(`^${escaped.replace(/\*+/g, (stars) => (stars === "*" ? "[^/]*" : ".*"))}$`).test(path);
}

/**
 * Package managers cache a file by its path, so other contents need another name.
 * @param {string} path @param {Buffer} contents
 */
function vendorNameOf(path, contents) {
  return `${basename(path, ".tgz")}-${createHash("sha256").update(contents).digest("hex").slice(0, 8)}.tgz`;
}

/** @param {Files} files @param {string} directory @param {Map<string, string>} archives */
function depend(files, directory, archives) {
  files.changeJson(join(directory, "package.json"), (manifest) => {
    // The packages go where the project has the last of them, which needs the others.
    const top = [...archives.keys()].at(-1) ?? "";
    const section = SECTIONS.find((each) => manifest[each]?.[top] !== undefined) ?? "dependencies";
    for (const [name, archive] of archives) {
      const own = manifest.dependencies?.[name] === undefined ? section : "dependencies";
      for (const other of SECTIONS) {
        if (other !== own) delete manifest[other]?.[name];
      }
      manifest[own] = { ...manifest[own], [name]: `file:${pathFrom(directory, archive)}` };
    }
  });
}

/** @param {Files} files @param {string} root */
function overrideForNpm(files, root) {
  files.changeJson(join(root, "package.json"), (manifest) => {
    manifest.overrides = { ...manifest.overrides, [OLD_NAME]: `$${OLD_NAME}` };
  });
  // npm does not apply a new override to the copies that it has locked or installed.
  for (const lockfile of [...NPM_LOCKFILES, "node_modules/.package-lock.json"].map((name) => join(root, name))) {
    if (!existsSync(lockfile)) continue;
    files.changeJson(lockfile, ({ packages = {} }) => {
      for (const path of Object.keys(packages).filter((each) => `/${each}/`.includes(`/node_modules/${OLD_NAME}/`))) {
        delete packages[path];
        if (resolve(root, path).startsWith(root + sep)) rmSync(join(root, path), { recursive: true, force: true });
      }
    });
  }
}

/**
 * Without overrides, pnpm would look for the packages' dependencies on each other in the registry.
 * @param {Files} files @param {string} root @param {Map<string, string>} archives
 */
function overrideForPnpm(files, root, archives) {
  const overrides = Object.fromEntries([...archives].map(([name, path]) => [name, `file:${pathFrom(root, path)}`]));
  const path = join(root, "pnpm-workspace.yaml");
  const settings = parseDocument(existsSync(path) ? readFileSync(path, "utf8") : "");
  const version = execSync("pnpm --version", { cwd: root, env: usersEnvironment(), encoding: "utf8" });
  // pnpm 11 reads only this file. Earlier ones take all overrides from one of the two places.
  if (Number.parseInt(version, 10) >= 11 || settings.has("overrides")) {
    for (const [name, spec] of Object.entries(overrides)) settings.setIn(["overrides", name], spec);
    files.write(path, settings.toString());
  } else {
    files.changeJson(join(root, "package.json"), (manifest) => {
      manifest.pnpm = { ...manifest.pnpm, overrides: { ...manifest.pnpm?.overrides, ...overrides } };
    });
  }
}

/** Without the settings that this repository's pnpm hands to its scripts, and with the user's own pnpm first. */
function usersEnvironment() {
  const settings =
    "verify_deps|frozen|pm_on|save_exact|user_agent|local_prefix|call$|dir$|package$|catalog|ignored_built|allow_builds|npm_|_jsr";
  const isOurs = new RegExp(
    `^(npm_(package|lifecycle|command|execpath|node)|p?npm_config_(${settings})|PNPM_(SCRIPT|PACKAGE))`,
  );
  const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isOurs.test(name)));
  const key = Object.keys(environment).find((name) => name.toUpperCase() === "PATH") ?? "PATH";
  const directories = (environment[key] ?? "").split(delimiter);
  const isAdded = (/** @type {string} */ directory) => Number(directory.endsWith(join("node_modules", ".bin")));
  return { ...environment, [key]: directories.sort((a, b) => isAdded(a) - isAdded(b)).join(delimiter) };
}

/** @param {string} directory @param {string} path */
function pathFrom(directory, path) {
  return relative(directory, path).replaceAll(sep, "/");
}

/** @param {string} path @returns {Json} */
function readJson(path) {
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
}

/** Changes files, and can restore them. */
class Files {
  /** Undefined for a file that did not exist. @type {Map<string, Buffer | undefined>} */
  #before = new Map();

  /** @param {string} path */
  remember(path) {
    if (!this.#before.has(path)) this.#before.set(path, existsSync(path) ? readFileSync(path) : undefined);
  }

  /** @param {string} path @param {string | Buffer} contents */
  write(path, contents) {
    this.remember(path);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
  }

  /** Keeps the file's indentation. @param {string} path @param {(json: Json) => void} change */
  changeJson(path, change) {
    const indent = existsSync(path) ? /^[ \t]+/m.exec(readFileSync(path, "utf8"))?.[0] : undefined;
    const json = readJson(path);
    change(json);
    this.write(path, `${JSON.stringify(json, undefined, indent ?? 2)}\n`);
  }

  restore() {
    for (const [path, contents] of this.#before) {
      if (contents === undefined) rmSync(path, { force: true });
      else writeFileSync(path, contents);
    }
  }
}
