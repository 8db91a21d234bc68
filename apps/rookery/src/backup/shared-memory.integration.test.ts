import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createCgroup } from "@rookery/testkit/cgroups";
import { NotRun, Process, run } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFinished } from "vitest";
import { shortageIn } from "./shared-memory.ts";

const MIB = 2 ** 20;

const backup = () => rookeryCommand(["backup", "-", "--data-dir", testDirectory()]);

/** The output of a backup without data, followed by one of its process's files in /proc. */
async function atEndOfBackup(name: string): Promise<string> {
  const probe = join(testDirectory(), "probe.cjs");
  writeFileSync(
    probe,
    `process.on("exit", () => console.error(require("fs").readFileSync("/proc/self/${name}", "utf8")));`,
  );
  return (await run(backup(), { env: { NODE_OPTIONS: `--require=${probe}` } })).stderr;
}

it.each([
  [231, 40, false],
  [233, 40, true],
  [250, 200, false],
])("with %i of 256 MiB in use, a command that holds %i stops: %s", (used, own, stops) => {
  const refusal = shortageIn([{ limitBytes: 256 * MIB, usedBytes: used * MIB }], () => own * MIB);
  expect(refusal !== undefined).toBe(stops);
});

it("a backup beside a process that fills their cgroup stops with a reason, and that process survives", async (test) => {
  let path: string;
  try {
    const cgroup = createCgroup(`rookery-test-${process.pid}`, 256);
    onTestFinished(cgroup.remove);
    ({ path } = cgroup);
  } catch (error) {
    if (error instanceof NotRun) return test.skip(error.message);
    throw error;
  }
  const inside = ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', path] as const;
  const commandKib = Number(/RssAnon:\s*(\d+)/.exec(await atEndOfBackup("status"))?.[1]);
  const script = `const held = []; const anonymous = () => /RssAnon:\\s*(\\d+)/.exec(fs.readFileSync("/proc/self/status", "utf8"))[1];
    while (anonymous() < ${242 * 1024 - commandKib}) held.push(Buffer.alloc(2 ** 20, 1));
    console.log("full"); process.on("SIGUSR2", () => console.log("alive", held.length)); setInterval(() => {}, 1e6);`;
  const server = new Process([...inside, process.execPath, "-e", script]);
  await server.waitFor(/full/);
  const { code, stderr } = await run([...inside, ...backup()]);
  expect([code, stderr]).toEqual([1, expect.stringContaining("shares a memory limit of 256 MiB")]);
  server.signal("SIGUSR2");
  await server.waitFor(/alive/);
});

it.runIf(process.platform === "linux")("a command makes itself the first victim of the OOM killer", async () => {
  expect(await atEndOfBackup("oom_score_adj")).toMatch(/^1000$/m);
});
