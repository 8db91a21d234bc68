import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { unnamedChanges } from "./unnamed.mjs";

/** Commits a change of the file after a release, and returns what is unnamed beside a changeset for the package. */
function unnamedAfter(path: string, named: string): string[] {
  const root = mkdtempSync(join(tmpdir(), "rookery-unnamed-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const settings = ["user.name=test", "user.email=test", "commit.gpgSign=false"].flatMap((each) => ["-c", each]);
  const git = (...args: string[]) => execFileSync("git", [...settings, ...args], { cwd: root });
  const commit = (file: string, content: object) => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), JSON.stringify(content, undefined, 2));
    git("add", "--all");
    git("commit", "--quiet", "--message", file);
  };
  git("init", "--quiet");
  const dependencies = {
    "@rookery/client": "workspace:*",
    "@rookery/recipes": "workspace:~",
    "@rookery/tree": "workspace:*",
  };
  commit("apps/rookery/package.json", { name: "rookery", version: "1.0.0", dependencies });
  commit("packages/client/src/released.ts", {});
  for (const name of ["client", "recipes", "tree"]) {
    commit(`packages/${name}/package.json`, { name: `@rookery/${name}`, version: "1.0.0" });
  }
  commit(path, {});
  return unnamedChanges(root, [{ file: "a.md", sizes: new Map([[named, "patch"]]) }]);
}

it.each([
  ["packages/tree/src/tree.ts", "rookery", ["@rookery/tree"]],
  ["packages/tree/tsup.config.ts", "@rookery/client", ["@rookery/tree"]],
  ["packages/tree/src/tree.ts", "@rookery/tree", []],
  ["packages/tree/src/tree.test.ts", "rookery", []],
  ["packages/tree/src/tree.ts", "@rookery/recipes", []],
  ["packages/recipes/src/mutex.ts", "rookery", []],
])("a change of %s with a changeset for %s also releases %j", (path, named, expected) => {
  expect(unnamedAfter(path, named)).toEqual(expected);
});
