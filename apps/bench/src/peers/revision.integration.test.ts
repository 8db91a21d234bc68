import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { outputOf } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import { type Git, hasServerChanged, revisionToCompare } from "./revision.ts";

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

it("a file that git does not track leaves main compared with an earlier commit", async () => {
  const cwd = temporaryDirectory("rookery-revision-");
  const settings = ["user.name=a", "user.email=a@example.com", "commit.gpgSign=false"].flatMap((each) => ["-c", each]);
  const git: Git = (...words) => outputOf(["git", ...settings, ...words], { cwd });
  await git("init", "--quiet");
  for (const message of ["first", "second"]) await git("commit", "--quiet", "--allow-empty", "--message", message);
  writeFileSync(join(cwd, "ci.log"), "");
  expect((await revisionToCompare(git, undefined)).commit).toBe((await git("rev-parse", "HEAD~1")).trim());
});
