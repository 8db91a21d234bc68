import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { corruptFiles } from "./corruption.ts";

it("flipInFiles corrupts every copy of a value, and fails if the files hide it", async () => {
  const directory = await mkdtemp(join(tmpdir(), "rookery-corruption-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  expect(await corruptFiles(directory, "limit")).toBe(false);
  await mkdir(join(directory, "state"));
  await writeFile(join(directory, "state", "data"), "a limit, a limit");
  expect(await corruptFiles(directory, "limit")).toBe(true);
  expect(await readFile(join(directory, "state", "data"), "utf8")).toBe("a himit, a himit");
  await expect(corruptFiles(directory, "limit")).rejects.toThrow("pass the suite the option `damage`");
});
