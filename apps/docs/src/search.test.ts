import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { sourcesIn } from "./files.ts";
import { ANSWERS } from "./queries.ts";
import { Search } from "./search.ts";
import { entriesOf, readSite } from "./site.ts";

describe("the search", () => {
  const search = new Search(entriesOf(readSite(sourcesIn(fileURLToPath(new URL("../../../", import.meta.url))))));

  it.each(Object.entries(ANSWERS))("leads from %j to %s within three results", (query, answer) => {
    const found = search.find(query, 3).map(({ url }) => url);
    expect(found.filter((url) => url.startsWith(answer)).length, found.join(" ")).toBeGreaterThan(0);
  });

  it("matches other forms of a word, and a word that is still being typed", () => {
    const entry = { url: "a.html", page: "A", heading: "", text: "Migration of corrupted data", weight: 1 };
    const small = new Search([entry]);
    for (const query of ["migrate", "migrating", "corruption", "migrati"]) expect(small.find(query)).toEqual([entry]);
    expect(small.find("backup")).toEqual([]);
  });

  it("prefers a section that has the typed words side by side", () => {
    const entry = (heading: string, text: string) => ({ url: "", page: "", heading, text, weight: 1 });
    const question = entry("What is a znode?", "A node of the tree");
    const other = entry("Znodes", "Edit a znode");
    expect(new Search([other, question]).find("what is a znode")).toEqual([question, other]);
  });

  it("prefers a word to its completions and to similar words", () => {
    const entry = (heading: string, text: string) => ({ url: "", page: "", heading, text, weight: 1 });
    const exact = entry("", "Use the CLI and ulimit");
    const near = entry("Client limit", "A client limit");
    for (const query of ["cli", "ulimit"]) expect(new Search([near, exact]).find(query)).toEqual([exact]);
  });
});
