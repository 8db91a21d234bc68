import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { expect, it, onTestFinished } from "vitest";
import { Tests } from "./tests.ts";

const REPOSITORY = fileURLToPath(new URL("../../../..", import.meta.url));
const SUITE = `
import { expect, it, vi } from "vitest";
import { value } from "./value.js";
it("asserts", () => expect(value).toBe(1));
it("awaits", () => (value === 1 ? undefined : new Promise(() => {})), value === 1 ? 0 : 10);
it("polls", () => expect.poll(() => value, { timeout: value === 1 ? 60_000 : 10 }).toBe(1));
it("waits", () => vi.waitFor(() => expect(value).toBe(1), 10));
`;

it("counts a time-out as a kill only if the mutation is marked as one that hangs", async () => {
  const root = temporaryDirectory("rookery-mutant-");
  const file = join(root, "a.test.js");
  const source = join(root, "value.js");
  symlinkSync(join(REPOSITORY, "node_modules"), join(root, "node_modules"));
  writeFileSync(file, SUITE);
  writeFileSync(source, "export const value = 1;");
  const test = { setupFiles: [join(REPOSITORY, "vitest.setup.ts")] };
  writeFileSync(join(root, "vitest.config.mjs"), `export default ${JSON.stringify({ test, cacheDir: "cache" })};`);
  const tests = new Tests(root, 100_000);
  onTestFinished(() => tests.close());
  const kill = (pattern: string, hangs: boolean) =>
    tests.verifyKill({ files: [file], pattern }, new Map([[source, "export const value = 2;"]]), hangs);

  expect(await kill("asserts", false)).toContain("expected 2 to be 1");
  for (const name of ["awaits", "polls", "waits"]) await expect(kill(name, false)).rejects.toThrow("only timed out");
  expect(await kill("awaits", true)).toContain("timed out");
});
