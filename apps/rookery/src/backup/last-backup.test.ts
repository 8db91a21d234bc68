import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { recordBackup } from "./last-backup.ts";

it("records a backup without writing through a link in the data directory", async () => {
  const folder = await mkdtemp(join(tmpdir(), "last-backup-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "other"), "kept");
  await symlink("other", join(folder, "last-backup.new"));
  await recordBackup(folder);
  expect(await readFile(join(folder, "other"), "utf8")).toBe("kept");
  expect((await readdir(folder)).sort()).toEqual(["last-backup", "other"]);
});
