import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { bundledIn, layOut, packageIn } from "./packages.mjs";
import { sbomOf } from "./sbom.mjs";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "rookery-"));
});
afterEach(() => rmSync(root, { recursive: true }));

function installed(path: string, manifest: object) {
  mkdirSync(join(root, path, "dist"), { recursive: true });
  writeFileSync(join(root, path, "package.json"), JSON.stringify({ version: "1", license: "MIT", ...manifest }));
  return packageIn(join(root, path));
}

it("each package finds the version that it had in the workspace", () => {
  installed("node_modules/a", { name: "a", dependencies: { b: "2" }, optionalDependencies: { "a-for-plan9": "1" } });
  installed("node_modules/a/node_modules/b", { name: "b", version: "2" });
  installed("node_modules/b", { name: "b", dependencies: { a: "1" } });
  const layout = layOut([installed("app", { name: "app", dependencies: { a: "1", b: "1" } })]);
  expect([...layout].map(([location, { version }]) => `${location.replaceAll(sep, "/")} ${version}`)).toEqual([
    "node_modules/app 1",
    "node_modules/a 1",
    "node_modules/b 1",
    "node_modules/a/node_modules/b 2",
  ]);
});

it("a sibling that is only re-exported stays out of the release", () => {
  for (const name of ["server", "recipes"]) installed(`node_modules/${name}`, { name });
  const app = installed("app", { name: "app", dependencies: { server: "workspace:*", recipes: "workspace:~" } });
  expect([...layOut([app]).values()].map(({ name }) => name)).toEqual(["app", "server"]);
});

it("a dependency that is missing stops the release", () => {
  expect(() => layOut([installed("app", { name: "app", dependencies: { lost: "1" } })])).toThrow("app needs lost");
});

it("the list of contents names what a bundler has taken in, and Node", () => {
  installed("node_modules/@scope/inner", { name: "@scope/inner" });
  const app = installed("app", { name: "app" });
  const sources = ["../src/a.ts", "../../node_modules/@scope/inner/lib/a.js", "../../node_modules/@scope/inner/b.js"];
  writeFileSync(join(root, "app/dist/cli.mjs.map"), JSON.stringify({ sources }));
  const { components } = sbomOf(app, [app, ...bundledIn(app)], "24.0.0");
  expect(components.map(({ purl }) => purl)).toEqual(["pkg:generic/node@24.0.0", "pkg:npm/%40scope/inner@1"]);
});
