import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { environmentFor } from "./lint-tools.mjs";
import { filesFor, LINTERS } from "./linters.mjs";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "rookery-linters-"));
});
afterEach(() => {
  rmSync(root, { recursive: true });
  vi.restoreAllMocks();
});

const fake = { name: "fake-linter", version: "1.2.3", install: "false" };
const installs = (directory: string, version: string) =>
  `mkdir -p ${directory} && cd ${directory} && printf '#!/bin/sh\\necho %s' ${version} >fake-linter && chmod +x fake-linter`;
const versionIn = (env: NodeJS.ProcessEnv) => execFileSync(fake.name, { env, encoding: "utf8" }).trim();

it("finds scripts by extension or shebang, also new ones, but not ignored or deleted ones", () => {
  const files = {
    ".gitignore": "ignored.*",
    "a.py": "",
    "a.sh": "",
    bash: "#!/usr/bin/env bash\n",
    "deleted.sh": "",
    "ignored.py": "",
    node: "#!/usr/bin/env node\n// sh python",
    posix: "#!/bin/sh -e\n",
    python: "#!/usr/bin/python3\n",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
  execFileSync("sh", ["-c", "git init --quiet && git add a.py deleted.sh && rm deleted.sh"], { cwd: root });
  const linters = LINTERS.filter(({ name }) => name === "ruff" || name === "shellcheck");
  expect(linters.map((linter) => filesFor(linter, root).toSorted())).toEqual([
    ["a.py", "python"],
    ["a.sh", "bash", "posix"],
  ]);
});

it("installs the pinned version once", () => {
  expect(versionIn(environmentFor({ ...fake, install: installs("bin", "$version") }, root))).toBe("1.2.3");
  expect(versionIn(environmentFor(fake, root))).toBe("1.2.3");
});

it("takes any patch of a version with two numbers, and no other version that begins like it", () => {
  const warn = vi.spyOn(console, "error").mockImplementation(() => {});
  environmentFor({ ...fake, version: "1.2", install: installs("bin", "1.2.9") }, root);
  expect(warn).not.toHaveBeenCalled();
  environmentFor({ ...fake, version: "1.3", install: installs("bin", "1.30.0") }, root);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("using 1.30.0"));
});

it("warns and uses another version if the pinned one cannot be installed", () => {
  const warn = vi.spyOn(console, "error").mockImplementation(() => {});
  expect(versionIn(environmentFor({ ...fake, fallback: installs("usr/bin", "1.0.0") }, root))).toBe("1.0.0");
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("using 1.0.0"));
});

it("fails if no version can be installed", () => {
  expect(() => environmentFor(fake, root)).toThrow("cannot install fake-linter 1.2.3");
});
