import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { outputOf } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import { type Git, hasServerChanged } from "./revision.ts";

it.each([
  ["packages/tree/src/tree.ts", true],
  ["apps/rookery/src/cli.ts", true],
  ["pnpm-lock.yaml", true],
  ["packages/tree/src/tree.test.ts", false],
  ["packages/tree/README.md", false],
  ["apps/docs/results.json", false],
])("a change of %s changes the server: %s", async (file, isChange) => {
  const cwd = temporaryDirectory("rookery-revision-");
  const git: Git = (...words) => outputOf(["git", ...words], { cwd });
  mkdirSync(dirname(join(cwd, file)), { recursive: true });
  writeFileSync(join(cwd, file), "before");
  await git("init", "--quiet");
  await git("add", ".");
  const tree = (await git("write-tree")).trim();
  expect(await hasServerChanged(git, tree)).toBe(false);
  writeFileSync(join(cwd, file), "after that");
  expect(await hasServerChanged(git, tree)).toBe(isChange);
});
