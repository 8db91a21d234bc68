import { describe, expect, it } from "vitest";
import { serverLayers } from "./layers.mjs";

function problemsOf(sources: Record<string, string>): readonly string[] {
  const manifest = { name: "@rookery/server" };
  return serverLayers([
    { directory: "packages/server", manifest, readme: "", sources: new Map(Object.entries(sources)) },
  ]);
}

describe("the layers of the server", () => {
  it("allow imports that point down or stay in their layer", () => {
    const sources = {
      "src/member/roles/a.ts": 'import { b } from "../replication/b.ts";\nimport { c } from "./c.ts";',
      "src/sasl/d.ts": 'import type { E } from "../options.ts";\nimport { f } from "@rookery/tree";',
    };
    expect(problemsOf(sources)).toEqual([]);
  });

  it("report an import that points up, even of a type, with its file and line", () => {
    expect(problemsOf({ "src/identity/a.ts": '\nimport type { B } from "../member/replication/b.ts";' })).toEqual([
      "packages/server/src/identity/a.ts:2: identity/ may not import member/replication/, which is above it in tools/tidy/src/layers.mjs",
    ]);
  });

  it("place a listed subdirectory below its parent, both as importer and as target", () => {
    expect(problemsOf({ "src/member/a.ts": 'import type { B } from "./metrics/b.ts";' })).toEqual([]);
    expect(problemsOf({ "src/member/metrics/b.ts": 'import { a } from "../a.ts";' })).toHaveLength(1);
  });

  it("ask for the layer of a new part, and ignore tests", () => {
    expect(problemsOf({ "src/new/a.ts": "", "src/identity/a.test.ts": 'import { b } from "../server.ts";' })).toEqual([
      "packages/server/src/new/a.ts: give it a layer in tools/tidy/src/layers.mjs",
    ]);
  });
});
