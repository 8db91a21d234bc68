import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

it("passes the flags of pnpm start on, to a process that has replaced the shell", () => {
  const { scripts } = JSON.parse(readFileSync(new URL("../../../package.json", import.meta.url), "utf8"));
  const cwd = mkdtempSync(join(tmpdir(), "start-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "tools/release/src"), { recursive: true });
  writeFileSync(
    join(cwd, "tools/release/src/start.mjs"),
    "console.log(JSON.stringify([process.pid, ...process.argv.slice(2)]))",
  );
  const { pid, stdout, stderr } = spawnSync(`${scripts.start} --data-dir "a b"`, {
    cwd,
    encoding: "utf8",
    shell: true,
  });
  expect(stderr).toBe("");
  // Windows cannot replace a process.
  expect(JSON.parse(stdout)).toEqual([process.platform === "win32" ? expect.any(Number) : pid, "--data-dir", "a b"]);
});
