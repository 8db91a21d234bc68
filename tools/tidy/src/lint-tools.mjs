/** The programs that the linters need, and how each is installed without root. */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";

/**
 * @typedef {object} Tool
 * @property {string} name
 * @property {string} version With two numbers, any patch of it will do.
 * @property {string} [versionArg] What makes it print its version, if not `--version`.
 * @property {string} install A shell command that puts `$version` of the program into `./bin`.
 * @property {string} [fallback] A shell command that puts whichever version it can get into `./usr/bin`.
 */

/** @param {string} name Of conda-forge's package. */
const conda = (name) =>
  `micromamba create --quiet --yes --prefix "$PWD/env" --channel conda-forge "${name}=$version" && ln -s env/bin bin`;

/** @satisfies {Record<string, Tool>} */
export const TOOLS = {
  ruff: {
    name: "ruff",
    version: "0.17.8",
    install:
      'PIP_ROOT_USER_ACTION=ignore python3 -m pip install --quiet --only-binary :all: --target . "ruff==$version"',
  },
  mypy: {
    name: "mypy",
    version: "2.5.0",
    install:
      'python3 -m venv env && env/bin/pip install --quiet --only-binary :all: "mypy==$version" && ln -s env/bin bin',
  },
  shellcheck: {
    name: "shellcheck",
    version: "0.11.0",
    install: conda("shellcheck"),
    fallback: "apt-get download shellcheck && dpkg-deb --extract shellcheck_*.deb .",
  },
  go: { name: "go", version: "1.27", versionArg: "version", install: conda("go-nocgo") },
  actionlint: {
    name: "actionlint",
    version: "1.7.12",
    install: conda("actionlint"),
    fallback: 'GOBIN="$PWD/usr/bin" go install "github.com/rhysd/actionlint/cmd/actionlint@v$version"',
  },
  helm: { name: "helm", version: "4.2.0", versionArg: "version", install: conda("kubernetes-helm") },
};

const TIMEOUT_MS = 300_000;

/**
 * Finds the pinned version, and installs it below `cache` if necessary. If that fails, another version is used with a
 * warning.
 * @param {Tool} tool @param {string} cache @param {NodeJS.ProcessEnv} [base]
 * @returns {NodeJS.ProcessEnv} an environment whose PATH has the program
 * @throws if no version can be installed
 */
export function environmentFor(
  { name, version, versionArg = "--version", install, fallback },
  cache,
  base = process.env,
) {
  const directory = join(cache, `${name}-${version}`);
  const PATH = [join(directory, "bin"), base.PATH, join(directory, "usr/bin")].join(delimiter);
  const env = { ...base, PATH };
  const found = () => /\d+\.\d+\.\d+/.exec(spawnSync(name, [versionArg], { env, encoding: "utf8" }).stdout ?? "")?.[0];
  /** @param {string | undefined} actual */
  const isPinned = (actual) => `${actual}.`.startsWith(`${version}.`);
  /** @param {string} command */
  const run = (command) =>
    spawnSync("sh", ["-c", `version=${version}; ${command}`], {
      cwd: directory,
      stdio: ["ignore", 2, 2],
      timeout: TIMEOUT_MS,
    });

  if (isPinned(found())) return env;
  // An interrupted installation leaves files that would fail the next one.
  for (const part of ["bin", "env"]) rmSync(join(directory, part), { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  run(install);
  if (found() === undefined && fallback !== undefined) run(fallback);
  const actual = found();
  if (actual === undefined) throw new Error(`cannot install ${name} ${version}; install it by hand and put it on PATH`);
  if (!isPinned(actual)) console.error(`cannot install ${name} ${version}; using ${actual}, whose findings may differ`);
  return env;
}
