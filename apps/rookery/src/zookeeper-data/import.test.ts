import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { importData } from "./import.ts";

it.each([
  ["notes", "is not empty"],
  ["myid", "but --myid is 1"],
])("import refuses a target with the file %s before it reads the source", async (name, refusal) => {
  const directory = testDirectory();
  await writeFile(join(directory, name), "2\n");
  const { signal } = new AbortController();
  const request = { dataDir: join(testDirectory(), "unreadable"), directory, sid: 1, signal };
  await expect(importData(request)).rejects.toThrow(refusal);
});
