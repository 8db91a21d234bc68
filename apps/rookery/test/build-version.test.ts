import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { expect, it } from "vitest";
import { buildVersion, RELEASED_DIGEST, sourcesDigest } from "../build-version.mjs";

const BETWEEN_RELEASES = /^1\.2\.0\+dev\.[0-9a-f]{8}$/;

/** The sources of release 1.2.0, without `.git`. */
function released() {
  const root = temporaryDirectory("rookery-version-");
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const dependencies = { "@rookery/shell": "workspace:*", "@rookery/recipes": "workspace:~", pino: "^1.0.0" };
  write("apps/rookery/package.json", JSON.stringify({ version: "1.2.0", dependencies }));
  const below = { "@rookery/client": "workspace:*", "@rookery/tree": "workspace:*" };
  write("packages/shell/package.json", JSON.stringify({ dependencies: below }));
  for (const name of ["client", "recipes", "tree"]) write(`packages/${name}/package.json`, "{}");
  write("packages/tree/src/tree.ts", "one\ntwo\n");
  write(RELEASED_DIGEST, `${sourcesDigest(root)}\n`);
  return { root, write };
}

it.each([
  ["packages/tree/src/tree.ts", "one\r\ntwo\r\n"],
  ["packages/tree/src/tree.test.ts", "a test"],
  ["packages/tree/src/.#tree.ts", "an editor's lock"],
  ["packages/tree/dist/index.js", "a build"],
  ["packages/recipes/src/locks/mutex.ts", "a package that the binary does not load"],
  ["tools/compat/releases/1234567/release.json", "{}"],
  [".changeset/README.md", "no changeset"],
])("a release keeps its plain version when %s is written", (path, text) => {
  const { root, write } = released();
  write(path, text);
  expect(buildVersion(root)).toBe("1.2.0");
});

it.each([
  "packages/tree/src/tree.ts",
  "packages/client/src/calls/new.ts",
  "apps/rookery/launcher/main.js",
  "apps/console/src/main.tsx",
  ".changeset/pending.md",
])("each change of %s gives another development version", (path) => {
  const { root, write } = released();
  const versions = ["a", "b"].map((text) => {
    write(path, text);
    return buildVersion(root);
  });
  expect(versions).toEqual([expect.stringMatching(BETWEEN_RELEASES), expect.stringMatching(BETWEEN_RELEASES)]);
  expect(versions[0]).not.toBe(versions[1]);
});

it("sources without a recorded release are a development version", () => {
  const { root } = released();
  rmSync(join(root, RELEASED_DIGEST));
  expect(buildVersion(root)).toMatch(BETWEEN_RELEASES);
});
