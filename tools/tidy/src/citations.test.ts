import { describe, expect, it } from "vitest";
import type { Member } from "./checks.mjs";
import { circlesOf, importCircles } from "./circles.mjs";
import { citationsLead, DESIGN, SPECIFICATION } from "./citations.mjs";

const DOCUMENTS = new Map([
  [DESIGN, "# Design\n\n## 7. Logs\n\n### 7.2 Where two logs part\n"],
  [SPECIFICATION, "# Protocol\n\n## 4. Operations\n\n### 4.3 create (1)\n"],
]);

function member(directory: string, sources: Record<string, string>): Member {
  return { directory, manifest: { name: directory }, readme: "", sources: new Map(Object.entries(sources)) };
}

describe("sections that comments cite", () => {
  it("are looked for in the design within consensus, and in the specification elsewhere", () => {
    const members = [
      member("packages/consensus", { "src/a.ts": "/** Where they part (§7.2). */" }),
      member("packages/tree", { "src/b.ts": "/** Source: specification §4.3, §4. */" }),
      member("packages/server", { "src/c.ts": "// §7 of the consensus design" }),
    ];
    expect(citationsLead(members, DOCUMENTS)).toEqual([]);
  });

  it("are named with file and line when there is no such heading", () => {
    const members = [member("packages/tree", { "src/b.ts": "\n// specification §4.9" })];
    expect(citationsLead(members, DOCUMENTS)).toEqual([
      "packages/tree/src/b.ts:2: §4.9 is no section of packages/protocol/SPECIFICATION.md",
    ]);
  });

  it("may be of an RFC, which is not ours", () => {
    expect(citationsLead([member("packages/client", { "src/a.ts": "// RFC 2831 §2.1.2.1" })], DOCUMENTS)).toEqual([]);
  });
});

describe("import circles", () => {
  it("are found through types, too, and named once", () => {
    const sources = {
      "src/a.ts": 'import type { B } from "./b.ts";',
      "src/b.ts": 'import { c } from "./inner/c.ts";',
      "src/inner/c.ts": 'import { a } from "../a.ts";',
      "src/d.ts": 'import { a } from "./a.ts";',
    };
    expect(importCircles([member("packages/x", sources)])).toEqual([
      "packages/x: src/a.ts → src/b.ts → src/inner/c.ts → src/a.ts import each other in a circle",
    ]);
  });

  it("include a file that imports itself, and are none without a way back", () => {
    expect(circlesOf(new Map([["a", ["a"]]]))).toEqual([["a", "a"]]);
    expect(
      circlesOf(
        new Map([
          ["a", ["b"]],
          ["b", []],
        ]),
      ),
    ).toEqual([]);
  });
});
