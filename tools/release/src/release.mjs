/**
 * `pnpm release`: makes everything that a release consists of, in `dist/release`. packaging/README.md describes the
 * files.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { makeDirectory } from "./directory.mjs";
import { glibcNeededBy, missingBuildTools, OLDEST_GLIBC, rebuildLmdb } from "./native.mjs";
import { packageIn } from "./packages.mjs";
import { THIS_MACHINE, targetOf } from "./target.mjs";

const repository = fileURLToPath(new URL("../../..", import.meta.url));
process.chdir(repository);
process.umask(0o022);
const { version } = packageIn("apps/rookery");
const NO_MAINTAINER = "maintainers@example.org";
/** @type {Readonly<Record<string, string>>} */
const DEBIAN_ARCHITECTURES = { x64: "amd64", arm64: "arm64" };
const target = orExit(() => (process.env.RELEASE_NODE ? targetOf(process.env.RELEASE_NODE) : THIS_MACHINE));
const isCrossBuild = target.arch !== process.arch;
/** Keeps the files for another architecture apart, so that both sets can be published together. */
const suffix = isCrossBuild ? `-${target.arch}` : "";
const OUT = `dist/release${suffix}`;
const WORK = `dist/work${suffix}`;
const DIRECTORY = `dist/rookery${suffix}`;
const stem = `rookery-${version}-${process.platform}-${target.arch}`;

/**
 * Each part needs one of its programs.
 * @type {Readonly<Record<string, { needs: string[], make: (program: string) => void }>>}
 */
const PARTS = {
  archive: { needs: ["tar"], make: makeArchive },
  deb: { needs: ["dpkg-deb"], make: makeDeb },
  chart: { needs: ["helm"], make: makeChart },
  image: { needs: ["podman", "docker"], make: makeImage },
};

orExit(() => release(process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PARTS)));

/** Reports a failure without a stack trace. @template T @param {() => T} work @returns {T} */
function orExit(work) {
  try {
    return work();
  } catch (error) {
    console.error(`release: ${/** @type {Error} */ (error).message}`);
    process.exit(1);
  }
}

/** @param {readonly string[]} names */
function release(names) {
  if (process.platform !== "linux") throw new Error("a release is made on Linux. `docker build .` works everywhere");
  if (isCrossBuild && names.includes("image"))
    throw new Error(
      `the image for ${target.arch} is built on such a machine. Name the parts: pnpm release archive deb`,
    );
  // Every release builds the directory. `folder` is its former name.
  const steps = [...new Set(names)].filter((name) => name !== "directory" && name !== "folder").map(stepOf);
  for (const directory of [OUT, WORK, DIRECTORY]) {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
  }
  makeDirectory(repository, DIRECTORY, target, WORK);
  if (names.includes("archive") || names.includes("deb")) makePortable();
  for (const step of steps) step();
  rmSync(WORK, { recursive: true });
  cpSync(join(DIRECTORY, "sbom.cdx.json"), join(OUT, `${stem}.cdx.json`));
  const sums = sumsOf("sha256", OUT, readdirSync(OUT));
  writeFileSync(join(OUT, `SHA256SUMS${suffix}`), sums);
  process.stdout.write(`${OUT} has:\n${sums}`);
}

/** The image brings its own glibc. The archive and the Debian package depend on the host's. */
function makePortable() {
  // Our compiler builds only for this machine, so the release keeps lmdb's prebuilt module.
  if (isCrossBuild) return console.log(`the release for ${target.arch} needs glibc ${glibcNeededBy(DIRECTORY)}`);
  const missing = missingBuildTools();
  if (missing.length === 0) rebuildLmdb(DIRECTORY, WORK);
  const needed = glibcNeededBy(DIRECTORY);
  if (needed === OLDEST_GLIBC) return;
  if (missing.length === 0) throw new Error(`${DIRECTORY} needs glibc ${needed}, and must run on ${OLDEST_GLIBC}`);
  console.warn(
    `release: WARNING: this release needs glibc ${needed}, so it will not start on RHEL 8, Debian 11 or Ubuntu 20.04. ` +
      `Install ${missing.join(" and ")} to build it for glibc ${OLDEST_GLIBC}.`,
  );
}

/** @param {string} name */
function stepOf(name) {
  const part = Object.hasOwn(PARTS, name) ? PARTS[name] : undefined;
  const all = `directory, ${Object.keys(PARTS).join(", ")}`;
  if (part === undefined) throw new Error(`there is no part "${name}". Name none for all, or some of: ${all}`);
  const program = part.needs.find((each) => spawnSync(each, ["--help"]).error === undefined);
  if (program === undefined)
    throw new Error(`the ${name} needs ${part.needs.join(" or ")}. Install it, or name the parts to make: ${all}`);
  return () => part.make(program);
}

/** @param {string} tar */
function makeArchive(tar) {
  const top = `rookery-${version}`;
  cpSync(DIRECTORY, join(WORK, top), { recursive: true });
  copyText("packaging/debian/zoo.cfg", join(WORK, top, "conf"), "zoo_sample.cfg");
  const same = ["--sort=name", "--owner=0", "--group=0", "--numeric-owner", `--mtime=@${commitTime()}`];
  run(tar, [...same, "-czf", join(OUT, `${stem}.tar.gz`), "-C", WORK, top]);
}

/** @param {string} dpkgDeb */
function makeDeb(dpkgDeb) {
  const root = join(WORK, "deb");
  const control = join(root, "DEBIAN");
  cpSync(DIRECTORY, join(root, "usr/lib/rookery"), { recursive: true });
  copyText("packaging/debian/zoo.cfg", join(root, "etc/rookery"), "zoo.cfg");
  copyText("packaging/debian/rookery.service", join(root, "usr/lib/systemd/system"), "rookery.service");
  copyText("packaging/debian/copyright", join(root, "usr/share/doc/rookery"), "copyright");
  mkdirSync(join(root, "usr/bin"));
  symlinkSync("../lib/rookery/bin/rookery", join(root, "usr/bin/rookery"));
  symlinkSync("/etc/rookery", join(root, "usr/lib/rookery/conf"));
  symlinkSync("/var/log/rookery", join(root, "usr/lib/rookery/logs"));
  for (const name of ["postinst", "prerm", "postrm"]) copyText(`packaging/debian/${name}`, control, name, 0o755);
  // To dpkg, 1.0.0~rc.1 is earlier than 1.0.0, and 1.0.0-rc.1 is later.
  const debVersion = version.replace("-", "~");
  const maintainer = maintainerOfDeb();
  const changelog = [
    `rookery (${debVersion}) stable; urgency=medium\n`,
    `  * Release ${version}. NEWS.gz lists the changes.\n`,
    ` -- ${maintainer}  ${new Date(1000 * Number(commitTime())).toUTCString().replace("GMT", "+0000")}\n`,
  ];
  const documents = { "changelog.gz": changelog.join("\n"), "NEWS.gz": readFileSync("apps/rookery/CHANGELOG.md") };
  for (const [name, text] of Object.entries(documents))
    writeFileSync(join(root, "usr/share/doc/rookery", name), gzipSync(text, { level: 9 }));
  const fields = [
    `Maintainer: ${maintainer}`,
    `Version: ${debVersion}`,
    `Architecture: ${DEBIAN_ARCHITECTURES[target.arch] ?? outputOf("dpkg", ["--print-architecture"])}`,
    `Installed-Size: ${Number.parseInt(outputOf("du", ["-sk", "--apparent-size", root]), 10)}`,
  ];
  // The file names the glibc that lmdb's prebuilt module needs. A rebuilt module needs an older one.
  const fixed = readFileSync("packaging/debian/control", "utf8").replace(
    /(?<=libc6 \(>= )[\d.]+/,
    glibcNeededBy(DIRECTORY),
  );
  writeFileSync(join(control, "control"), `${fixed}${fields.join("\n")}\n`);
  writeFileSync(join(control, "conffiles"), "/etc/rookery/zoo.cfg\n");
  const files = outputOf("find", [join(root, "usr"), "-type", "f", "-printf", "usr/%P\n"]).split("\n");
  writeFileSync(join(control, "md5sums"), sumsOf("md5", root, files));
  run(dpkgDeb, ["--root-owner-group", "-Zgzip", "-z6", "--build", root, OUT], { SOURCE_DATE_EPOCH: commitTime() });
}

/** From Debian's usual variables. A package for one's own use needs none, and gets a reserved address. */
function maintainerOfDeb() {
  const { DEBFULLNAME = "Rookery maintainers", DEBEMAIL } = process.env;
  if (!DEBEMAIL) console.warn(`DEBEMAIL is not set, so the Debian package names ${NO_MAINTAINER} as its maintainer`);
  return DEBEMAIL?.includes("<") ? DEBEMAIL : `${DEBFULLNAME} <${DEBEMAIL || NO_MAINTAINER}>`;
}

/** @param {string} helm */
function makeChart(helm) {
  run(helm, ["package", "packaging/helm/rookery", "--version", version, "--app-version", version, "-d", WORK]);
  renameSync(join(WORK, `rookery-${version}.tgz`), join(OUT, `rookery-${version}-chart.tgz`));
}

/** The directory replaces the Dockerfile's first stage, so the image matches the SBOM. @param {string} engine */
function makeImage(engine) {
  const tag = `rookery:${version}`;
  const built = join(repository, WORK, "built");
  cpSync(DIRECTORY, join(built, "clone", DIRECTORY), { recursive: true });
  run(engine, ["build", "--build-context", `build=${built}`, "--tag", tag, "."]);
  run(engine, ["save", "--output", join(OUT, `${stem}-image.tar`), tag]);
}

/** @param {string} from @param {string} directory @param {string} name */
function copyText(from, directory, name, mode = 0o644) {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), readFileSync(from), { mode });
}

/**
 * Lines as `sha256sum --check` reads them.
 * @param {string} hash
 * @param {string} directory
 * @param {readonly string[]} paths
 */
function sumsOf(hash, directory, paths) {
  /** @param {Buffer} bytes */
  const sumOf = (bytes) => createHash(hash).update(bytes).digest("hex");
  const lines = [...paths].sort().map((path) => `${sumOf(readFileSync(join(directory, path)))}  ${path}\n`);
  return lines.join("");
}

/** The timestamp of all packed files, in seconds. It makes the archives reproducible. */
function commitTime() {
  return existsSync(".git") ? outputOf("git", ["log", "-1", "--format=%ct"]) : `${Math.floor(Date.now() / 1000)}`;
}

/** @param {string} program @param {readonly string[]} args */
function run(program, args, variables = {}) {
  execFileSync(program, args, { stdio: "inherit", env: { ...process.env, ...variables } });
}

/** @param {string} program @param {readonly string[]} args */
function outputOf(program, args) {
  return execFileSync(program, args, { encoding: "utf8" }).trim();
}
