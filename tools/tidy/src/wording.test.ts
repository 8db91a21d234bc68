import { describe, expect, it } from "vitest";
import { isReadByUsers, usualTerms } from "./wording.mjs";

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
});

describe("the wording of a source", () => {
  const lines = (path: string, ...source: string[]) =>
    usualTerms(new Map([[path, source.join("\n")]])).map((problem) => Number(problem.split(":")[1]));

  it("is flagged in strings, templates, placeholders and JSX text", () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is source text
    const template = "fail(`${a} is\ndamaged`);";
    expect(lines("a.tsx", 'fail("no folder");', 'usage("FOLDER");', "<p>No room</p>;", template)).toEqual([1, 2, 3, 5]);
  });

  it("is free in names, comments, keys, flags and import paths", () => {
    const source = [
      'import { folder } from "./folder.ts"; // a folder',
      'get("folder", "DAMAGED", "give --log-folder or `folder`");',
    ];
    expect(lines("a.ts", ...source)).toEqual([]);
  });

  it("is flagged in the comments and messages of packaging, but not in its variables", () => {
    expect(lines("packaging/a.sh", "# The folder", 'cd "$folder"', 'echo "no room"')).toEqual([1, 3]);
  });
});

it("checks documents, packaging and shipped sources", () => {
  const read = ["README.md", "packaging/helm/rookery/values.yaml", "packages/a/src/b.ts", "apps/console/src/a.tsx"];
  const others = ["packages/a/src/b.test.ts", "packages/a/CHANGELOG.md", "tools/torture/src/main.ts"];
  expect([...read, ...others].filter(isReadByUsers)).toEqual(read);
});
