import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { rotate } from "./log-rotation.ts";

it("keeps one older part of a log that is open for appending", async () => {
  const path = join(testDirectory(), "out");
  const log = await open(path, "a");
  for (const line of ["first line\n", "second line\n", "third\n"]) {
    await log.write(line);
    await rotate(path, 10);
  }
  await log.close();
  expect([await readFile(`${path}.1`, "utf8"), await readFile(path, "utf8")]).toEqual(["second line\n", "third\n"]);
});
