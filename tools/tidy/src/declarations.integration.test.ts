import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { declarationProblems } from "./declarations.mjs";

it("finds what an older target does not know in declarations", () => {
  const directory = mkdtempSync(join(tmpdir(), "rookery-tidy-"));
  const file = join(directory, "index.d.ts");
  writeFileSync(
    file,
    "export interface Good extends AsyncDisposable {}\nexport interface Newer extends ErrorOptions {}\n",
  );
  expect(declarationProblems([file])).toEqual([`${file}:2: Cannot find name 'ErrorOptions'.`]);
  rmSync(directory, { recursive: true });
});
