/** The linters and type checkers besides Biome and `pnpm types`, and which files each one checks. */
import { execFileSync } from "node:child_process";
import { lstatSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { TOOLS } from "./lint-tools.mjs";

/**
 * @typedef {object} Linter
 * @property {string} name
 * @property {RegExp} path
 * @property {RegExp} [shebang] It also checks the files that begin so.
 * @property {boolean} [hasExemptions] It leaves out the files in {@link EXEMPT}.
 * @property {readonly import("./lint-tools.mjs").Tool[]} [tools]
 * @property {string} command For bash, in the repository's root. `$@` is the files, and `$tidy` is tools/tidy.
 */

/** The files that are older than the linters with `hasExemptions`, one path on each line. */
export const EXEMPT = "tools/tidy/lint-exempt.txt";

const PYTHON = { path: /\.pyi?$/, shebang: /^#!.*\bpython/ };

/** Runs the command for each `$file`, also after a failure. @param {string} command */
const each = (command) => `status=0; for file; do { ${command}; } || status=1; done; exit $status`;

/** @type {readonly Linter[]} */
export const LINTERS = [
  { name: "ruff", ...PYTHON, tools: [TOOLS.ruff], command: 'ruff check --no-cache --quiet -- "$@"' },
  {
    name: "mypy",
    ...PYTHON,
    hasExemptions: true,
    tools: [TOOLS.mypy],
    // Scripts in different directories may have one name, which a single run refuses.
    command: each('mypy --config-file "$tidy/mypy.ini" --cache-dir "$tidy/.cache/mypy" -- "$file"'),
  },
  {
    name: "shellcheck",
    path: /\.(ba)?sh$/,
    shebang: /^#!.*[/ ](ba|da|k)?sh\b/,
    tools: [TOOLS.shellcheck],
    command: 'shellcheck -- "$@"',
  },
  {
    name: "tsc",
    // `pnpm types` checks all JavaScript of these three tools.
    path: /^(?!tools\/(release|testkit|tidy)\/src\/).*\.[cm]?js$/,
    hasExemptions: true,
    command: 'node "$tidy/src/lint-javascript.mjs" "$@"',
  },
  { name: "javac", path: /\.java$/, hasExemptions: true, command: each('"$tidy/src/lint-java.sh" "$file"') },
  {
    name: "gofmt",
    path: /\.go$/,
    hasExemptions: true,
    tools: [TOOLS.go],
    command: 'changes=$(gofmt -d "$@"); status=$?; echo "$changes"; [ "$status$changes" = 0 ]',
  },
  {
    name: "vet",
    path: /\.go$/,
    hasExemptions: true,
    tools: [TOOLS.go],
    command: each('go -C "$(dirname "$file")" vet .'),
  },
  {
    name: "gcc",
    // ZooKeeper's transaction logs have a zxid as their extension, which may be `c`.
    path: /(?<!\/log)\.[ch]$/,
    hasExemptions: true,
    command: `source "$tidy/../interop/lib.sh"; need gcc gcc; ! grep -q '<zookeeper/' "$@" || need_c_client; ${each(
      'gcc -std=c23 -D_GNU_SOURCE -Wall -Wextra -Werror -O2 -x c -c -o /dev/null "$file"',
    )}`,
  },
  {
    name: "actionlint",
    path: /^\.github\/workflows\/[^/]+\.ya?ml$/,
    tools: [TOOLS.shellcheck, TOOLS.actionlint],
    command: 'actionlint -pyflakes= "$@"',
  },
  {
    name: "helm",
    path: /(^|\/)Chart\.yaml$/,
    tools: [TOOLS.helm],
    command: each('helm lint --strict --quiet --set image.repository=rookery "$(dirname "$file")"'),
  },
];

/**
 * The files that a linter checks, of those that git tracks or would track.
 * @param {Linter} linter @param {string} root @returns {readonly string[]} paths relative to `root`
 */
export function filesFor({ path: pattern, shebang, hasExemptions }, root) {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const exempt = new Set(hasExemptions ? readFileSync(join(root, EXEMPT), "utf8").split("\n") : []);
  return execFileSync("git", list, { cwd: root, encoding: "utf8", maxBuffer: 64 << 20 })
    .split("\0")
    .filter((path) => !exempt.has(path) && lstatSync(join(root, path), { throwIfNoEntry: false })?.isFile())
    .filter((path) => pattern.test(path) || shebang?.test(readFileSync(join(root, path)).toString("latin1", 0, 256)));
}
