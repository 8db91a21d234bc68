import { describe, expect, it } from "vitest";
import { usualTerms } from "./wording.mjs";

const check = (text: string) => usualTerms(new Map([["a.md", text]]));

describe("the wording of a document", () => {
  it("is flagged with its line and the usual term, also across a line break", () => {
    expect(check("```\ncode\n```\nFolders.\nThe way\nback")).toEqual([
      'a.md:4: for "Folders", use the usual term: directory',
      'a.md:5: for "way back", use the usual term: rollback',
    ]);
  });

  it("is free in code, link targets, quotations and longer words", () => {
    expect(check('`folder` [a](src/folder) "begins anew" recommended\n\n    rm folder\n\n```\nfolder\n```\n')).toEqual(
      [],
    );
  });

  it("is free in a column of messages, but not in their explanations", () => {
    const table = "| Message | Action |\n| --- | --- |\n| no folder | fix it |\n| no disk | mend it |\n";
    expect(check(table)).toEqual(['a.md:4: for "mend", use the usual term: fix']);
  });

  it("is free in a generated document", () => {
    expect(check("<!-- Made by `rookery settings` -->\n\nfolder")).toEqual([]);
  });
});
