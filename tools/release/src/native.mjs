/**
 * Builds lmdb's native module for the oldest glibc that Node itself runs on. The module that lmdb ships needs glibc
 * 2.34, which RHEL 8, Debian 11 and Ubuntu 20.04 lack.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { packageIn } from "./packages.mjs";

export const OLDEST_GLIBC = "2.28";
const PLATFORM = { x64: "linux-64", arm64: "linux-aarch64" }[/** @type {string} */ (process.arch)];
/** From conda-forge: a compiler, and the headers and libraries of that glibc. */
const TOOLCHAIN = [`gxx_impl_${PLATFORM}=13`, `sysroot_${PLATFORM}=${OLDEST_GLIBC}`];
const TOOLCHAIN_DIRECTORY = ".cache/toolchain";

/** The programs that {@link rebuildLmdb} needs and this machine lacks. */
export function missingBuildTools() {
  return ["micromamba", "make", "python3"].filter((program) => spawnSync(program, ["--version"]).error !== undefined);
}

/**
 * Replaces the prebuilt module in a release directory.
 * @param {string} release @param {string} work an empty directory
 */
export function rebuildLmdb(release, work) {
  const installed = packageIn("packages/storage-lmdb/node_modules/lmdb").directory;
  const sources = resolve(work, "lmdb");
  cpSync(installed, sources, { recursive: true, filter: (path) => path !== join(installed, "node_modules") });
  cpSync(join(installed, "../node-addon-api"), join(sources, "node_modules/node-addon-api"), {
    recursive: true,
    dereference: true,
  });
  const compiler = fetchToolchain();
  const prefix = dirname(dirname(process.execPath));
  console.log(`building lmdb's native module for glibc ${OLDEST_GLIBC}`);
  const env = {
    ...process.env,
    CC: `${compiler}gcc`,
    CXX: `${compiler}g++`,
    // Those systems' libstdc++ is too old as well.
    LDFLAGS: "-static-libstdc++ -static-libgcc -pthread -s -Wl,--exclude-libs,ALL",
    // As in lmdb's own builds, which use only Node-API after Node 22.
    ENABLE_V8_FUNCTIONS: `${Number.parseInt(process.versions.node, 10) <= 22}`,
  };
  const args = [findNodeGyp(), "rebuild", `--nodedir=${prefix}`, "--jobs=max", "--loglevel=error"];
  execFileSync(process.execPath, args, { cwd: sources, env, stdio: "pipe", maxBuffer: 1 << 26 });
  const modules = join(release, "lib/node_modules");
  cpSync(join(sources, "build/Release/lmdb.node"), join(modules, "lmdb/build/Release/lmdb.node"));
  rmSync(join(modules, "@lmdb"), { recursive: true });
}

/**
 * The newest glibc that Node or a native module in a release directory needs, such as "2.28".
 * @param {string} release
 */
export function glibcNeededBy(release) {
  const files = readdirSync(release, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /(^|\.)node$/.test(entry.name))
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "latin1"));
  const minors = files.flatMap((bytes) =>
    [...bytes.matchAll(/\0GLIBC_2\.(\d+)(?=[.\0])/g)].map(([, minor]) => Number(minor)),
  );
  return `2.${Math.max(0, ...minors)}`;
}

/** That of Node's own npm, or else of one on PATH: a Node that was installed from the registry has no npm. */
function findNodeGyp() {
  const found = [dirname(process.execPath), ...(process.env.PATH ?? "").split(delimiter)]
    .map((bin) => join(bin, "../lib/node_modules/npm/node_modules/node-gyp/bin/node-gyp.js"))
    .find((path) => existsSync(path));
  if (found === undefined) throw new Error("lmdb's native module needs npm's node-gyp. Use a Node from nodejs.org");
  return found;
}

/** Returns the path prefix of the compilers. */
function fetchToolchain() {
  const directory = resolve(TOOLCHAIN_DIRECTORY);
  const stamp = join(directory, TOOLCHAIN.join(" "));
  if (!existsSync(stamp)) {
    console.log(`fetching ${TOOLCHAIN.join(" and ")} from conda-forge into ${TOOLCHAIN_DIRECTORY}`);
    rmSync(directory, { recursive: true, force: true });
    const args = ["create", "--quiet", "--yes", "--prefix", directory, "--channel", "conda-forge", ...TOOLCHAIN];
    execFileSync("micromamba", args, { stdio: ["ignore", "ignore", "inherit"] });
    writeFileSync(stamp, "");
  }
  return join(directory, "bin", `${process.arch === "x64" ? "x86_64" : "aarch64"}-conda-linux-gnu-`);
}
