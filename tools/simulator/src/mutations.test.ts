import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { MEMBERS_MUTATIONS } from "./members/mutations.ts";
import { MENDS } from "./mends.ts";
import { type Edit, HARMLESS, MUTATIONS } from "./mutations.ts";

const repository = fileURLToPath(new URL("../../../", import.meta.url));

describe("the mistakes that must be found", () => {
  it.each([
    ["the core", "packages/consensus/src/", [...MUTATIONS, ...HARMLESS]],
    ["whole members", "packages/server/src/member/", MEMBERS_MUTATIONS],
    ["mends", "", MENDS],
  ])(
    "can still be made in %s: each text occurs once",
    (_, folder, all: readonly { name: string; edits: readonly Edit[] }[]) => {
      const sources = new Map<string, string>();
      const read = (file: string): string => {
        const text = sources.get(file) ?? readFileSync(`${repository}${folder}${file}`, "utf8");
        sources.set(file, text);
        return text;
      };
      const stale = all.filter(({ edits }) => edits.some(({ file, find }) => read(file).split(find).length !== 2));
      expect(stale.map(({ name }) => name)).toEqual([]);
    },
  );
});
