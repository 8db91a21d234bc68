import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { mkdir, open, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { canMountAt } from "../../test/small-disks.ts";
import { rotate } from "./log-rotation.ts";

it("log rotation keeps one older file of a log that is open for appending", async () => {
  const path = join(testDirectory(), "out");
  const log = await open(path, "a");
  for (const line of ["first line\n", "second line\n", "third\n"]) {
    await log.write(line);
    await rotate(path, 10);
  }
  await log.close();
  expect([await readFile(`${path}.1`, "utf8"), await readFile(path, "utf8")]).toEqual(["second line\n", "third\n"]);
});

it("log rotation loses no line that is written during the copy", async () => {
  const path = join(testDirectory(), "out");
  let text = "x".repeat(1 << 20);
  await writeFile(path, text);
  let isDone = false;
  const rotating = rotate(path, 10).finally(() => (isDone = true));
  for (let line = 0; !isDone; line++) {
    appendFileSync(path, `${line}\n`);
    text += `${line}\n`;
    await new Promise(setImmediate);
  }
  expect(await rotating).toBeUndefined();
  expect((await readFile(`${path}.1`, "utf8")) + (await readFile(path, "utf8")) === text).toBe(true);
});

it("log rotation keeps the log if its copy cannot be written", async () => {
  const path = join(testDirectory(), "out");
  await writeFile(path, "an audit line\n");
  await mkdir(`${path}.1`);
  expect(await rotate(path, 10)).toMatchObject({ code: "EISDIR" });
  expect(await readFile(path, "utf8")).toBe("an audit line\n");
});

it("log rotation keeps the log and the older file on a full disk", async ({ skip }) => {
  const directory = testDirectory();
  skip(!canMountAt(directory), "it needs the right to mount a tmpfs");
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", directory]);
  try {
    const path = join(directory, "out");
    await writeFile(path, Buffer.alloc(700_000));
    await writeFile(`${path}.1`, "older\n");
    expect((await rotate(path, 10))?.message).toBe("no disk space for a copy of 700000 bytes");
    expect([(await readFile(path)).length, await readFile(`${path}.1`, "utf8")]).toEqual([700_000, "older\n"]);
  } finally {
    execFileSync("umount", [directory]);
  }
});
