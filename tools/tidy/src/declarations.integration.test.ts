import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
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

it("finds a dependency whose declarations do not compile", () => {
  const directory = mkdtempSync(join(tmpdir(), "rookery-tidy-"));
  const dependency = join(directory, "node_modules/broken/index.d.ts");
  mkdirSync(dirname(dependency), { recursive: true });
  writeFileSync(dependency, "export type Broken = Missing;\n");
  const file = join(directory, "index.d.ts");
  writeFileSync(file, 'export type { Broken } from "broken";\n');
  expect(declarationProblems([file])).toEqual([`${dependency}:1: Cannot find name 'Missing'.`]);
  rmSync(directory, { recursive: true });
});
