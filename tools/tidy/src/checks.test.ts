import { describe, expect, it } from "vitest";
import {
  documentsHold,
  importDirection,
  importsOf,
  type Manifest,
  type Member,
  manifests,
  mapNamesAll,
  testTiers,
  versionsAgree,
} from "./checks.mjs";

const ROOT: Manifest = {
  name: "root",
  license: "Apache-2.0",
  engines: { node: ">=20" },
  packageManager: "pnpm@10.0.0+sha512.ab",
};

function member(directory: string, sources: Record<string, string>, manifest: Partial<Manifest> = {}): Member {
  const short = directory.split("/")[1];
  return {
    directory,
    manifest: {
      name: `@rookery/${short}`,
      version: "1.0.0",
      description: "x",
      license: "Apache-2.0",
      type: "module",
      sideEffects: false,
      engines: { node: ">=20" },
      files: ["dist", "src"],
      main: "d",
      types: "t",
      exports: {
        ".": { "@rookery/source": "s", types: "t", default: "d" },
        "./package.json": { types: "./package.json", default: "./package.json" },
      },
      scripts: { build: "", types: "", prepack: "" },
      ...manifest,
    },
    readme: `# @rookery/${short}\n`,
    sources: new Map(Object.entries(sources)),
  };
}

describe("finding imports", () => {
  it("sees static, type, bare, dynamic and re-exported modules, with their lines", () => {
    const text = `import a from "a";
import type { B,
  C } from 'b';
import "c";
export { d } from "d";
export type { X } from "x";
const e = await import("e");
const f: import("f").F = 1;
`;
    expect(importsOf(text).map(({ from, line }) => `${from} ${line}`)).toEqual(
      ["a 1", "b 3", "c 4", "d 5", "x 6", "e 7", "f 8"], //
    );
  });

  it("takes no string after other words for an import", () => {
    expect(importsOf(`const s = "import"; f("x"); export const from = "y";\n`)).toEqual([]);
  });
});

describe("import direction", () => {
  const storage = member("packages/storage", {});
  const lmdb = member("packages/storage-lmdb", {});

  it("lets a package use what lies below it", () => {
    const tree = member("packages/tree", { "src/a.ts": `import { x } from "@rookery/storage/conformance";` });
    expect(importDirection([storage, tree])).toEqual([]);
  });

  it("refuses an import that points up or sideways", () => {
    const server = member("packages/server", { "src/a.ts": `\nimport { x } from "@rookery/storage-lmdb";` });
    expect(importDirection([storage, lmdb, server])).toEqual([
      "packages/server/src/a.ts:2: server may use consensus, credentials, tree, storage, protocol, not storage-lmdb",
    ]);
  });

  it("lets tests use what sources may not", () => {
    const server = member("packages/server", { "src/a.test.ts": `import { x } from "@rookery/storage-lmdb";` });
    expect(importDirection([lmdb, server])).toEqual([]);
  });

  it("keeps the stage out of what is published", () => {
    const line = `import { Clock } from "@rookery/stage";`;
    const binary = member("apps/rookery", { "src/a.ts": line, "src/a.test.ts": line });
    const simulator = member("tools/simulator", { "src/a.ts": line }, { private: true });
    expect(importDirection([member("tools/stage", {}), binary, simulator])).toEqual([
      "apps/rookery/src/a.ts:1: nothing may import tools/stage",
    ]);
  });

  it("refuses a relative path into another package", () => {
    const tree = member("packages/tree", { "src/a.ts": `import "../../storage/src/log.ts"; import "../x.ts";` });
    expect(importDirection([tree])).toEqual([
      "packages/tree/src/a.ts:1: ../../storage/src/log.ts leaves its package: import the package by name",
    ]);
  });

  it("asks for a rule when a package is new", () => {
    expect(importDirection([member("packages/nest", {})])).toEqual([
      "packages/nest: say in tools/tidy/src/checks.mjs which packages it may use",
    ]);
  });
});

describe("manifests", () => {
  it("are complete", () => {
    expect(manifests([member("packages/tree", {})], ROOT)).toEqual([]);
  });

  it("bring only dependencies that were agreed on, as ranges", () => {
    const server = member("packages/storage-lmdb", {}, { dependencies: { lodash: "4.0.0" } });
    expect(manifests([server], ROOT)).toEqual([
      "packages/storage-lmdb/package.json: dependency lodash is not among those agreed on (tools/tidy/src/checks.mjs)",
      "packages/storage-lmdb/package.json: dependency lodash must be a ^ range, so that users can share it",
    ]);
  });

  it("pin a dependency whose undocumented behaviour is used", () => {
    const engine = (lmdb: string) => [member("packages/storage-lmdb", {}, { dependencies: { lmdb } })];
    expect(manifests(engine("3.5.9"), ROOT)).toEqual([]);
    expect(manifests(engine("^3.5.9"), ROOT)).toEqual([
      "packages/storage-lmdb/package.json: dependency lmdb must be an exact version",
    ]);
  });

  it("give the binary the entry points that it has after an install from a git URL", () => {
    const root = { ...ROOT, exports: { "./client": { require: "r", types: "t", default: "d" } } };
    const own = { "./package.json": { default: "./package.json" } };
    const problems = (exports: object) =>
      manifests([member("apps/rookery", {}, { bin: { rookery: "main.js" }, exports: { ...own, ...exports } })], root);
    expect(problems(root.exports)).toEqual([]);
    const expected = [expect.stringContaining('exports["./client"] must give require, types, default')];
    expect(problems({})).toEqual(expected);
    expect(problems({ "./client": { types: "t", default: "d" } })).toEqual(expected);
  });

  it("name main and types for the older resolutions", () => {
    expect(manifests([member("packages/tree", {}, { main: "other" })], ROOT)).toEqual([
      "packages/tree/package.json: main and types must be those of exports, for the older resolutions of TypeScript",
    ]);
  });

  it("let users' tools read them", () => {
    const exports = { ".": { "@rookery/source": "s", types: "t", default: "d" } };
    expect(manifests([member("packages/tree", {}, { exports })], ROOT)).toEqual([
      'packages/tree/package.json: exports must have "./package.json": tools of users read it',
    ]);
  });

  it("name the versions of Node that the root names", () => {
    expect(manifests([member("packages/tree", {}, { engines: { node: ">=18" } })], ROOT)).toEqual([
      'packages/tree/package.json: engines.node must be ">=20", as at the root',
    ]);
  });
});

describe("documents", () => {
  it("mention every directory on the map", () => {
    expect(mapNamesAll([member("packages/tree", {})], "packages/storage")).toEqual([
      "ARCHITECTURE.md does not mention packages/tree",
    ]);
  });

  it("link to what exists, and name the pnpm that is pinned", () => {
    const documents = new Map([["docs/a.md", "[x](../b.md#c) [y](https://z) [gone](no.md)\nnpx pnpm@9.1.0 start\n"]]);
    expect(documentsHold(documents, (path) => path === "b.md", ROOT)).toEqual([
      "docs/a.md: the link to no.md leads nowhere",
      "docs/a.md: says pnpm@9.1.0, but package.json pins pnpm@10.0.0",
    ]);
  });
});

describe("the root's versions, which a git URL installs", () => {
  const workspace = "packages:\n  - packages/*\n\ncatalog:\n  typescript: 6.0.3\n";
  const members = [member("packages/a", {}, { dependencies: { lmdb: "^3.5.6", "@rookery/b": "workspace:^" } })];

  it("are the catalog's, and cover what is published", () => {
    const root = {
      ...ROOT,
      devDependencies: { typescript: "6.0.3", turbo: "2.0.0" },
      dependencies: { lmdb: "^3.5.6" },
    };
    expect(versionsAgree(members, root, workspace)).toEqual([]);
  });

  it("are named where they differ or are missing", () => {
    expect(versionsAgree(members, { ...ROOT, devDependencies: { typescript: "5.9.3" } }, workspace)).toEqual([
      "package.json: typescript must have the catalog's version, 6.0.3",
      "package.json: needs the dependency lmdb ^3.5.6, for who installs from a git URL",
    ]);
  });
});

describe("a test that starts processes", () => {
  it.each(["node:child_process", "@rookery/testkit/server", "../test/processes.ts"])(
    "through %s must be an integration test",
    (from) => {
      const text = `import { x } from "${from}";`;
      const sources = Object.fromEntries(
        ["", ".isolated.test", ".integration.test", ".soak.test"].map((suffix) => [`src/a${suffix}.ts`, text]),
      );
      expect(testTiers([member("apps/rookery", sources)])).toEqual([
        "apps/rookery/src/a.isolated.test.ts starts processes: rename it to *.integration.test.ts",
      ]);
    },
  );
});
