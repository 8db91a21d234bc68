import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { Manifest, Member } from "./checks.mjs";
import { siblingVersions } from "./siblings.mjs";

const CLIENT = "@rookery/client";

function member(short: string, manifest: Partial<Manifest> = {}, sources: Record<string, string> = {}): Member {
  return {
    directory: `packages/${short}`,
    manifest: { name: `@rookery/${short}`, ...manifest },
    readme: undefined,
    sources: new Map(Object.entries(sources)),
  };
}

/** The problems of a package whose API imports `type` from the client. */
function problemsOf(manifest: Partial<Manifest>, type = "Options", sources: Record<string, string> = {}) {
  const reports = new Map([
    ["packages/client/api/client.api.md", "export class Client {\n}\nexport interface Options {\n}"],
    ["packages/recipes/api/recipes.api.md", `import { ${type} } from '${CLIENT}';`],
  ]);
  return siblingVersions([member("client"), member("recipes", manifest, sources)], reports);
}

it("the binary pins its siblings, and so does every package below it", () => {
  const problems = (top: string, below: string) =>
    siblingVersions(
      [
        member("rookery", { name: "rookery", dependencies: { "@rookery/server": top, pino: "^1.0.0" } }),
        member("server", { dependencies: { "@rookery/tree": "workspace:*" } }),
        member("tree", { dependencies: { "@rookery/storage": below } }),
        member("storage"),
      ],
      new Map(),
    );
  expect(problems("workspace:*", "workspace:*")).toEqual([]);
  expect(problems("workspace:^", "workspace:^")).toEqual([
    'packages/rookery/package.json: dependency @rookery/server must be "workspace:*", because the binary installs it',
    'packages/tree/package.json: dependency @rookery/storage must be "workspace:*", because the binary installs it',
  ]);
});

it("the binary accepts patches of the recipes, and does not load them", () => {
  const problems = (range: string, source = "") => {
    const dependencies = { "@rookery/recipes": range };
    const binary = member("rookery", { name: "rookery", dependencies }, { "src/cli.ts": source });
    const recipes = member("recipes", { dependencies: { [CLIENT]: "workspace:^" } });
    return siblingVersions([binary, recipes, member("client")], new Map());
  };
  expect(problems("workspace:~")).toEqual([]);
  expect(problems("workspace:*")).toEqual([expect.stringContaining('must be "workspace:~"')]);
  expect(problems("workspace:~", 'import "@rookery/recipes";')).toEqual([expect.stringContaining("not be imported")]);
});

it("a sibling whose class is part of the API is a peer, with a range that begins at the tested version", () => {
  const range = { [CLIENT]: "workspace:^" };
  const peer = { peerDependencies: range, devDependencies: range };
  expect(problemsOf(peer, "Client")).toEqual([]);
  expect(problemsOf({ dependencies: range }, "Client")).toEqual([expect.stringContaining("its class Client")]);
  for (const wrong of [{ peerDependencies: { [CLIENT]: "^1.0.0" } }, { dependencies: range }, { devDependencies: {} }])
    expect(problemsOf({ ...peer, ...wrong }, "Client")).toEqual([expect.stringContaining("in peerDependencies")]);
  expect(problemsOf(peer, "Client", { "src/a.ts": `import "${CLIENT}/internal";` })).toEqual([
    expect.stringContaining("must not be imported"),
  ]);
});

it("any other sibling is pinned if, and only if, its internals are imported outside tests", () => {
  const problems = (path: string, range: string) =>
    problemsOf({ dependencies: { [CLIENT]: range } }, "Options", { [path]: `import "${CLIENT}/internal";` });
  expect(problems("src/a.ts", "workspace:*")).toEqual([]);
  expect(problems("src/a.ts", "workspace:^")).toEqual([expect.stringContaining("its /internal is imported")]);
  expect(problems("src/a.test.ts", "workspace:^")).toEqual([]);
  expect(problems("src/a.test.ts", "workspace:*")).toEqual([expect.stringMatching(/must be "workspace:\^"$/)]);
});

it.each([
  `import { a } from "${CLIENT}/internal/text";`,
  `import type { A } from "${CLIENT}/internal";`,
  `export { a } from "${CLIENT}/internal";`,
  `const { a } = await import("${CLIENT}/internal");`,
])("internals are imported only across an exact pin: %s", (source) => {
  const problems = (manifest: Partial<Manifest>) => problemsOf(manifest, "Options", { "src/a.ts": source });
  const range = { [CLIENT]: "workspace:^" };
  expect(problems({ dependencies: { [CLIENT]: "workspace:*" } })).toEqual([]);
  expect(problems({ dependencies: range })).toEqual([expect.stringContaining("its /internal is imported")]);
  expect(problems({ peerDependencies: range, devDependencies: range })).toEqual([
    expect.stringContaining("must not be imported"),
  ]);
});

it("changesets gives no package a major version for a minor release of its peer", () => {
  const config = JSON.parse(readFileSync(new URL("../../../.changeset/config.json", import.meta.url), "utf8"));
  expect(config.___experimentalUnsafeOptions_WILL_CHANGE_IN_PATCH.onlyUpdatePeerDependentsWhenOutOfRange).toBe(true);
});
