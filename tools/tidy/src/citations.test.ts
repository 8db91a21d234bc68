import { describe, expect, it } from "vitest";
import type { Member } from "./checks.mjs";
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
