import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFinished, vi } from "vitest";
import { AuditFile } from "./file.ts";

it.each([
  ["stays", 5],
  ["is removed a moment later", 0],
])("if the audit file is moved during a write, and the file %s, %i bytes count as written", async (fate, bytes) => {
  const directory = testDirectory();
  const file = new AuditFile(join(directory, "new"), 1000, 1);
  onTestFinished(() => file.close());
  const handle = await file.open();
  const old = join(directory, "old");
  vi.spyOn(handle, "write").mockImplementationOnce(async (line) => {
    renameSync(file.path, old);
    const written = await handle.write(line);
    expect(readFileSync(old, "utf8")).toBe("line\n");
    if (fate !== "stays") setTimeout(() => rmSync(old), 100);
    return written;
  });
  expect(await file.append(Buffer.from("line\n"))).toBe(bytes);
});

it("a rotation that is repeated after it failed halfway removes no further file", async () => {
  const path = join(testDirectory(), "audit");
  // The first attempt has shifted the older files, and could not rename the newest.
  writeFileSync(`${path}.2`, "older\n");
  writeFileSync(`${path}.3`, "oldest\n");
  const file = new AuditFile(path, 1, 3);
  onTestFinished(() => file.close());
  await file.append(Buffer.from("line\n"));
  await file.rotateIfFull();
  expect([1, 2, 3].map((number) => readFileSync(`${path}.${number}`, "utf8"))).toEqual([
    "line\n",
    "older\n",
    "oldest\n",
  ]);
});
