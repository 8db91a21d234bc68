import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";

it("an engine package with only an import export is loaded from the working directory", async () => {
  const cwd = await testDirectory();
  const installed = join(cwd, "node_modules", "my-engine");
  mkdirSync(installed, { recursive: true });
  writeFileSync(join(installed, "package.json"), JSON.stringify({ exports: { ".": { import: "./index.mjs" } } }));
  writeFileSync(join(installed, "index.mjs"), 'export function openEngine() { throw new Error("mine was opened"); }');
  const { stdout, stderr } = await run(
    rookeryCommand(["serve", "--storage-engine", "my-engine", "--data-dir", "data"]),
    { cwd },
  );
  expect(stdout + stderr).toContain("mine was opened");
});
