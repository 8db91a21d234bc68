/** Steps run side by side, and the suites of tools/interop share what they download. */
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { ROOT } from "./common.mjs";

/** A download ends only when the other suite has begun its own, or has asked for the lock. */
const SUITE = `
source lib.sh
flock() { echo >>arrivals; command flock "$@"; }
fetch() {
  echo >>downloads
  until [ "$(wc -l <downloads)" = 2 ] || [ "$(wc -l <arrivals)" = 2 ]; do sleep 0.01; done
  mkdir -p temp/zookeeper-1
}
mvn() { fetch; }
micromamba() { fetch; }
"$@"
`;

it.runIf(process.platform === "linux").each(["fetch_release 1", "fetch_by_conda zookeeper-1 a=1"])(
  "two suites that call %s at once download once, so that neither deletes the other's files",
  async (call) => {
    const root = mkdtempSync(join(tmpdir(), "rookery-caches-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const cwd = join(root, "tools/interop");
    mkdirSync(cwd, { recursive: true });
    cpSync(join(ROOT, "tools/interop/lib.sh"), join(cwd, "lib.sh"));
    writeFileSync(join(cwd, "arrivals"), "");
    const suite = () => promisify(execFile)("bash", ["-c", SUITE, "suite", ...call.split(" ")], { cwd });
    await Promise.all([suite(), suite()]);
    expect(readFileSync(join(cwd, "downloads"), "utf8")).toBe("\n");
  },
);
