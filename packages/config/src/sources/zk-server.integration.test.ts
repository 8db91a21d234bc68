/**
 * What our zkServer.sh hands to the server. tools/interop/authentication compares it with ZooKeeper's, in more shells.
 */
import { spawnSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";

/** Stands in for the server. It ends with the script that has started it in the background. */
const SERVER = `#!/bin/sh
echo "flags=$JVMFLAGS sourced=\${ZOOENVDIR:+yes} listens"
[ -z "$ROOKERY_ROTATED_LOG_FILE" ] || while kill -0 $PPID; do sleep 0.1; done
`;

describe.each(["bash", "sh"])("zkServer.sh in a bash that is called %s", (shell) => {
  function install(javaEnv: string | Buffer, zookeeperEnv = "") {
    const root = testDirectory();
    const at = (path: string): string => join(root, path);
    cpSync(join(import.meta.dirname, "../../../../packaging/bin"), at("bin"), { recursive: true });
    writeFileSync(at("bin/rookery"), SERVER);
    symlinkSync("/bin/bash", at(shell));
    mkdirSync(at("conf"));
    writeFileSync(at("conf/zoo.cfg"), `dataDir=${at("data")}\n`);
    writeFileSync(at("conf/java.env"), javaEnv);
    writeFileSync(at("conf/zookeeper-env.sh"), zookeeperEnv);
    // The mark of an earlier start must count for nothing.
    const env = { PATH: process.env.PATH, ZOOENVDIR: at("conf") };
    const run = (command = "start-foreground") =>
      spawnSync(at(shell), [at("bin/zkServer.sh"), command], { env, encoding: "utf8" });
    return { at, run };
  }

  it.each(["JVMFLAGS=-Da\n", "\uFEFFJVMFLAGS=-Da\r\n"])("passes on the flags of %j", (script) => {
    expect(install(script, "set -eu").run().stdout).toBe("flags=-Da sourced= listens\n");
  });

  it("leaves the scripts to the server, also if it has not reached one", () => {
    expect(install("JVMFLAGS=-Da", "set -a; break").run().stdout).toBe("flags= sourced= listens\n");
  });

  it("keeps a command that a script calls from running that script again", () => {
    const { stdout } = install('"$ZOOBINDIR/rookery"; JVMFLAGS=-Da').run();
    expect(stdout).toBe("flags= sourced=yes listens\nflags=-Da sourced= listens\n");
  });

  it("starts a server although a line that was added to zkEnv.sh has failed", () => {
    const { at, run } = install("JVMFLAGS=-Da");
    appendFileSync(at("bin/zkEnv.sh"), "[ -f /none ] && . /none\n");
    expect(run().stdout).toBe("flags=-Da sourced= listens\n");
  });

  it("starts no server if the shell cannot parse zkEnv.sh", () => {
    const { at, run } = install("JVMFLAGS=-Da");
    writeFileSync(at("bin/zkEnv.sh"), readFileSync(at("bin/zkEnv.sh"), "utf8").replace(/^for /m, "fi; for "));
    const { status, stdout } = run();
    expect([status === 0, stdout]).toEqual([false, ""]);
  });

  it.each(["set -e", "set -euCo pipefail"])("starts a server after a script with %s", (script) => {
    const { at, run } = install(script);
    expect(run("start")).toMatchObject({ status: 0, stdout: "Starting zookeeper ... STARTED\n" });
    expect(readFileSync(at("data/zookeeper_server.pid"), "utf8")).toMatch(/^\d+$/);
  });

  it.each(["set -e\nfalse\ntrue\n", "set -e\r\nfalse\r\ntrue\r\n", "exit 0"])(
    "refuses the start after %j",
    (script) => {
      const stderr = expect.stringMatching(/java\.env ended the shell.*move its settings/);
      expect(install(script).run()).toMatchObject({ status: 2, stdout: "", stderr });
    },
  );

  it.each(["\n", "\r\n"])("leaves a missing include to the server, except as sh, with the line ending %j", (end) => {
    expect(install(`. /none${end}`).run().status).toBe(shell === "sh" ? 2 : 0);
  });
});
