import { expect, it } from "vitest";
import { pendingChangesets, releaseProblems, sharedChangesets, sizesIn } from "./changesets.mjs";
import { ROOT } from "./ci/common.mjs";

function problemsOf(...frontMatters: string[]): string[] {
  return releaseProblems(
    frontMatters.map((lines) => ({ file: "a.md", sizes: sizesIn(`---\n${lines}\n---\n\nText.`) })),
  );
}

it("a changeset's sizes are read with any quotes and line ends, and only from its front matter", () => {
  const text = `---\r\nrookery: minor\r\n"@rookery/a-b": 'patch'\r\n'@rookery/c' : "major"\r\n---\r\n\r\nlevel: minor\r\n`;
  expect(Object.fromEntries(sizesIn(text))).toEqual({
    rookery: "minor",
    "@rookery/a-b": "patch",
    "@rookery/c": "major",
  });
});

it.each([
  ['"@rookery/recipes": patch'],
  ['"@rookery/client": patch', '"@rookery/recipes": patch'],
  ['rookery: minor\n"@rookery/recipes": minor'],
  ['"@rookery/server": minor', '"@rookery/client": major'],
])("a release may have the changesets %j %j", (...frontMatters) => {
  expect(problemsOf(...frontMatters)).toEqual([]);
});

it.each([
  ["", "no changeset names a package"],
  ['"@rookery/client": patch\n"@rookery/shell": patch', "a.md names @rookery/client and @rookery/shell"],
  ['rookery: patch\n"@rookery/recipes": minor', "add a minor changeset for rookery"],
])("a release with the changeset %j is refused", (frontMatter, problem) => {
  expect(problemsOf(frontMatter)).toEqual([expect.stringContaining(problem)]);
});

it("each pending changeset describes one package", () => {
  expect(sharedChangesets(pendingChangesets(ROOT))).toEqual([]);
});
