/** What commands print reaches a reader that is slower than they are. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
const BACKUP = fileURLToPath(
  new URL("../../../../packages/backup/test/golden/backups/rookery-0000000100000050-full.backup", import.meta.url),
);

it("prints the whole state into a pipe", { timeout: 120_000 }, () => {
  const script = `"$0" "$1" state "$2" --json | { read -r first; cat; } | wc -c`;
  const piped = execFileSync("bash", ["-c", script, process.execPath, MAIN, BACKUP], { encoding: "utf8" });
  expect(Number(piped)).toBeGreaterThan(600_000);
});
