/** `check-installed.mjs CLONE`: checks the packages that the current directory's project has from the registry. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";

const [clone] = process.argv.slice(2);
const read = (...path) => readFileSync(join(...path), "utf8");
const require = createRequire(resolve("package.json"));
const commit = execFileSync("git", ["rev-parse", "HEAD"], { cwd: clone, encoding: "utf8" }).trim();
const root = JSON.parse(read(clone, "package.json"));
const blobs = `${root.repository.url.replace(/^git\+|\.git$/g, "")}/blob/${commit}/`;

let links = 0;
const names = ["rookery", ...readdirSync("node_modules/@rookery").map((name) => `@rookery/${name}`)];
for (const name of names) {
  const installed = join("node_modules", name);
  const { repository } = JSON.parse(read(installed, "package.json"));
  assert.equal(JSON.parse(read(clone, repository.directory, "package.json")).name, name);
  assert.equal(read(installed, "LICENSE"), read(clone, "LICENSE"));
  const prose = read(installed, "README.md").replace(/^```[\s\S]*?^```/gm, "");
  for (const [, link] of prose.matchAll(/\]\(([^)#\s]+)/g)) {
    assert.match(link, /^https?:/, `${name} has the relative link ${link}`);
    if (!link.startsWith(blobs)) continue;
    assert.ok(existsSync(join(clone, link.slice(blobs.length))), link);
    links += 1;
  }
}
assert.ok(links > 0);

// The root's entry points are those of an install from a git URL. The conformance suite loads only within Vitest.
for (const [entry, conditions] of Object.entries(root.exports)) {
  const name = `rookery${entry.slice(1)}`;
  assert.ok(existsSync(require.resolve(name)));
  if (name.endsWith("/conformance")) continue;
  const own = require(name);
  const sibling = require(`@${name}`);
  assert.notEqual(Object.keys(sibling).length, 0);
  for (const key of Object.keys(sibling)) assert.equal(own[key], sibling[key], `${key} of ${name}`);
  if (conditions.require === undefined) continue;
  execFileSync(process.execPath, ["--no-experimental-require-module", "--eval", `require("${name}")`]);
}
require.resolve("rookery/package.json");
console.log(`${names.length} packages have their licence, their directory, and ${links} links to the repository.`);
