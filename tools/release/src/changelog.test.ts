import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { withNewestOrdered } from "./changelog.mjs";

const OLDER = "## 1.0.0\n\n### Patch Changes\n\n- Old.\n- **Security:** Older.\n";
const WRITTEN = `# a

## 2.0.0

### Major Changes

- A break.

### Minor Changes

- A feature.

  - Its detail.

- **Action:** A step.

### Patch Changes

- A fix.
- **Data and locks:** A loss.
- **Security:** A hole.
- Another fix.

${OLDER}`;

describe("a changelog", () => {
  it("lists the newest release's entries by urgency, whatever their size, and leaves older releases alone", () => {
    expect(withNewestOrdered(WRITTEN, "A note.").split("\n\n")).toEqual([
      "# a",
      "## 2.0.0",
      "A note.",
      "### Security",
      "- A hole.",
      "### Lost data and locks",
      "- A loss.",
      "### Actions to take",
      "- A break.\n- A step.",
      "### Features",
      "- A feature.",
      "  - Its detail.",
      "### Fixes",
      "- A fix.\n- Another fix.",
      ...OLDER.split("\n\n"),
    ]);
  });

  it("of a package without a new release stays as it is", () => {
    const ordered = withNewestOrdered(WRITTEN, "A note.");
    expect(withNewestOrdered(ordered, "A note.")).toBe(ordered);
  });

  it("of a first release has no empty groups", () => {
    const first = "# a\n\n## 1.0.0\n\n### Minor Changes\n\n- New.\n";
    expect(withNewestOrdered(first)).toBe("# a\n\n## 1.0.0\n\n### Features\n\n- New.\n");
  });

  it("gets the note also for a release without entries", () => {
    expect(withNewestOrdered(`# a\n\n## 1.0.1\n\n${OLDER}`, "A note.")).toBe(`# a\n\n## 1.0.1\n\nA note.\n\n${OLDER}`);
  });

  it("is refused with a misspelt label", () => {
    expect(() => withNewestOrdered(WRITTEN.replace("Action:", "Acton:"))).toThrow(
      'unknown label "Acton"; the labels are: Security, Data and locks, Action',
    );
  });

  it("can take every pending changeset", () => {
    const directory = new URL("../../../.changeset/", import.meta.url);
    for (const name of readdirSync(directory).filter((name) => /(?<!^README)\.md$/.test(name))) {
      const summary = readFileSync(new URL(name, directory), "utf8").replace(/^---\n[\s\S]*?^---\s*/m, "");
      expect(() => withNewestOrdered(`# a\n\n## 1.0.1\n\n### Patch Changes\n\n- ${summary}`), name).not.toThrow();
    }
  });
});
