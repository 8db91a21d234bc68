/** What commands print reaches a reader that is slower than they are. */
import { execFileSync, spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { useRookery } from "../../test/processes.ts";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
const BACKUP = fileURLToPath(
  new URL("../../../../packages/backup/test/golden/backups/rookery-0000000100000050-full.backup", import.meta.url),
);

it("rookery state prints its complete output into a pipe", { timeout: 120_000 }, () => {
  const script = `"$0" "$1" state "$2" --json | { read -r first; cat; } | wc -c`;
  const piped = execFileSync("bash", ["-c", script, process.execPath, MAIN, BACKUP], { encoding: "utf8" });
  expect(Number(piped)).toBeGreaterThan(600_000);
});

it("rookery state fails if a file takes only a part of its last write", { timeout: 120_000 }, () => {
  // The limit is in KiB, so only four bytes of the output fit.
  const script = `{ ulimit -f 1; head -c 1020 /dev/zero; "$0" "$1" state "$2" --largest 1; } > list`;
  const options = { cwd: testDirectory(), encoding: "utf8" } as const;
  const { status, stderr } = spawnSync("bash", ["-c", script, process.execPath, MAIN, BACKUP], options);
  expect([status, stderr]).toEqual([1, expect.stringContaining("EFBIG")]);
});

describe("a backup to standard output", { timeout: 120_000 }, () => {
  const at = useRookery();

  it("a backup to standard output fails on a short write, and restore prints only its own zxid", () => {
    const { out, problem } = at.run("restore", BACKUP, "--replace", "--data-dir=data");
    expect(out).toMatch(/^Restored \d+ records up to zxid 0x100000050 into .*\n$/);
    expect(problem).toMatch(/^This replaces ensemble/);
    const backUp = (before: string) => {
      const script = `{ ${before}; "$0" "$1" backup - --data-dir=data; } > copy`;
      return spawnSync("bash", ["-c", script, process.execPath, MAIN], { cwd: at.directory, encoding: "utf8" });
    };
    expect(backUp("true").status).toBe(0);
    expect(at.run("verify", "copy").code).toBe(0);
    // The limit is in KiB. Bytes before the backup put only its last byte beyond the limit.
    const { size } = statSync(join(at.directory, "copy"));
    const padding = 1024 - ((size - 1) % 1024);
    const limited = backUp(`ulimit -f ${(size + padding - 1) / 1024}; head -c ${padding} /dev/zero`);
    expect([limited.status, limited.stderr]).toEqual([1, expect.stringContaining("EFBIG")]);
  });
});
