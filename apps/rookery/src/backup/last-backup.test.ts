import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { recordBackup } from "./last-backup.ts";

it("recording a backup's time does not follow a symbolic link in the data directory", async ({ skip }) => {
  skip(process.platform === "win32", "Windows lets no ordinary user create a symbolic link");
  const directory = await mkdtemp(join(tmpdir(), "last-backup-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, "other"), "kept");
  await symlink("other", join(directory, "last-backup.new"));
  await recordBackup(directory);
  expect(await readFile(join(directory, "other"), "utf8")).toBe("kept");
  expect((await readdir(directory)).sort()).toEqual(["last-backup", "other"]);
});
