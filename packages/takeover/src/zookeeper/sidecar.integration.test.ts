import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished } from "vitest";
import { sidecarRunner } from "./sidecar.ts";
import { testLoad } from "./test-load.ts";

const TIMEOUT = { timeout: 60_000 };

/** @param server - Stands in for `zkServer.sh start-foreground`. Without it, the pod has no sidecar. */
function pod(server?: string, config = "zoo.cfg") {
  const home = testDirectory();
  const directory = join(home, "test-load");
  writeFileSync(join(home, "snapshot.5"), "");
  writeFileSync(join(home, "zoo.cfg"), "server.1=a:1:2\nextendedTypesEnabled=true\n");
  const loop = 'until [ -e test-load/run.sh ]; do sleep 0.05; done; exec sh test-load/run.sh "$@"';
  const args = ["-c", loop, "sh", config, "sh", "-c", server ?? "", "server"];
  const sidecar = server === undefined ? undefined : spawn("sh", args, { cwd: home, stdio: "ignore" });
  const ended = sidecar && once(sidecar, "exit");
  onTestFinished(() => void sidecar?.kill());
  const stop = new AbortController();
  const runner = sidecarRunner(server === undefined ? 0 : TIMEOUT.timeout);
  const load = testLoad(runner, join(home, "snapshot.5"), directory, (output) => `: ${output}`, stop.signal);
  return { home, directory, load, stop, ended };
}

describe.skipIf(process.platform === "win32")("a test load in a sidecar", TIMEOUT, () => {
  it("a test load starts a standalone server with the sidecar's zoo.cfg, and reports why it has ended", async () => {
    const { home, directory, load } = pod('cp "$1" seen; echo java.lang.OutOfMemoryError; echo bye; exit 3');
    await expect(load).rejects.toThrow("In the test load, ZooKeeper exited with code 3: java.lang.OutOfMemoryError");
    const seen = readFileSync(join(home, "seen"), "utf8");
    expect([seen.includes("extendedTypesEnabled=true"), seen.includes("server.1")]).toEqual([true, false]);
    expect(existsSync(directory)).toBe(false);
  });

  it("a sidecar's test server is stopped when the rollback is aborted", async () => {
    const { home, load, stop, ended } = pod("echo $$ >draft; mv draft pid; exec sleep 600");
    await expect.poll(() => existsSync(join(home, "pid")), TIMEOUT).toBe(true);
    stop.abort();
    await expect(load).rejects.toMatchObject({ code: "ABORT_ERR" });
    await ended;
    expect(() => process.kill(Number(readFileSync(join(home, "pid"), "utf8")), 0)).toThrow("ESRCH");
  });

  it("a test load fails if the sidecar has no zoo.cfg", async () => {
    await expect(pod("", "missing.cfg").load).rejects.toThrow(/cannot read ZooKeeper's configuration: .*missing.cfg/);
  });

  it("a test load fails if no sidecar runs", async () => {
    await expect(pod().load).rejects.toThrow("No sidecar has run");
  });
});
