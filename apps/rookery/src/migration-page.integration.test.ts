/** The procedures of from-zookeeper.md that need several machines. The commands are taken from the page. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { connect } from "@rookery/client";
import { environment } from "@rookery/testkit/process";
import { describe, expect, it } from "vitest";
import { ask, createZnode, freePorts, readZnode, useRookery } from "../test/processes.ts";

const PAGE = readFileSync(new URL("../../docs/pages/from-zookeeper.md", import.meta.url), "utf8");
const MAIN = fileURLToPath(new URL("../dist/main.js", import.meta.url));
const at = useRookery();

/** The first block of commands below a heading. */
function commandsOf(heading: string): string {
  return new RegExp(`^## ${heading}\\n.*?^\`\`\`sh\\n(.*?)^\`\`\``, "ms").exec(PAGE)?.[1] as string;
}

/** Runs commands without the programs that need root. */
function sh(script: string): void {
  const functions = `rookery() { "${process.execPath}" "${MAIN}" "$@"; }; chown() { :; }; systemctl() { :; }; runuser() { shift 3; "$@"; }`;
  const { status, stderr } = spawnSync("bash", ["-ec", `${functions}\n${script}`], { env: environment({}) });
  expect(status, stderr.toString()).toBe(0);
}

describe("the migration from ZooKeeper", { timeout: 300_000 }, () => {
  // The steps are for Debian, and use GNU's sed.
  it.runIf(process.platform === "linux")("with downtime, the ensemble serves without ZooKeeper's files", async () => {
    const base = await freePorts();
    const ids = [1, 2, 3];
    const lines = ids.map((id) => `server.${id}=127.0.0.1:${base + id}:${base + 3 + id};127.0.0.1:${base + 6 + id}\n`);
    const on = (id: number, text: string) => text.replace(/(?<!\w)\/(etc|var)\//g, `${at.directory}/${id}/$1/`);
    const source = await at.start("--client-port=0", "--data-dir=source");
    await createZnode(source.port, "/orders", "kept");
    expect(at.run("export", on(2, "/var/lib/zookeeper"), "--data-dir=source").code).toBe(0);
    for (const id of ids) {
      const settings = ["/etc/zookeeper/conf_example", "/etc/default", "/etc/rookery"];
      for (const path of [...settings, "/var/lib/zookeeper", "/var/lib/rookery"]) {
        mkdirSync(on(id, path), { recursive: true });
      }
      // Debian links the directory, and ZooKeeper writes the real path.
      symlinkSync("conf_example", on(id, "/etc/zookeeper/conf"));
      const dynamic = "/etc/zookeeper/conf_example/zoo.cfg.dynamic.100000000";
      const files = {
        "/var/lib/zookeeper/myid": `${id}\n`,
        [dynamic]: lines.join(""),
        "/etc/zookeeper/conf/zoo.cfg": `dataDir=/var/lib/zookeeper\nreconfigEnabled=true\ndynamicConfigFile=${dynamic}\n`,
        "/etc/zookeeper/conf/jaas.conf":
          'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_a="b"; };\n',
        "/etc/default/zookeeper": "JAVA_OPTS=-Dzookeeper.superUser=ann\n",
        "/etc/zookeeper/conf/java.env":
          "SERVER_JVMFLAGS=-Djava.security.auth.login.config=/etc/zookeeper/conf/jaas.conf\n",
      };
      for (const [path, text] of Object.entries(files)) writeFileSync(on(id, path), on(id, text), { mode: 0o644 });
      const isForOthers = (line: string) => line.startsWith(id === 2 ? "touch " : "rookery import ");
      // An export stands in for ZooKeeper's directory, and has no log.
      const steps = commandsOf("Migrate with downtime").replace("rookery import ", "$&--without-log ").split("\n");
      sh(on(id, steps.filter((line) => !isForOthers(line)).join("\n")));
      for (const path of ["/etc/zookeeper", "/var/lib/zookeeper"]) rmSync(on(id, path), { recursive: true });
      sh(on(id, "if grep -r /etc/zookeeper /etc/rookery >&2; then exit 1; fi"));
      sh(on(id, "rookery serve --config /etc/rookery/zoo.cfg --show-config | grep superUser.*ann"));
    }
    await Promise.all(ids.map((id) => at.start(`--config=${on(id, "/etc/rookery/zoo.cfg")}`)));
    for (const id of ids) {
      await expect.poll(() => ask(base + 6 + id, "srvr"), { timeout: 120_000 }).toContain("Mode: ");
      expect(await readZnode(base + 6 + id, "/orders")).toBe("kept");
    }
  });

  it("by a copy, the second run and a rollback each leave the source's tree, without deleted znodes", async () => {
    const [old, next] = await Promise.all([
      at.start("--client-port=0", "--data-dir=old"),
      at.start("--client-port=0", "--data-dir=new"),
    ]);
    const copy = (from: number, to: number) =>
      sh(commandsOf("Copy the tree").replace("old:2181", `127.0.0.1:${from}`).replace("new:2181", `127.0.0.1:${to}`));
    await using before = await connect(`127.0.0.1:${old.port}`);
    await using after = await connect(`127.0.0.1:${next.port}`);
    for (const path of ["/jobs", "/jobs/done", "/jobs/waiting"]) await before.create(path);
    copy(old.port, next.port);
    await before.delete("/jobs/done");
    copy(old.port, next.port);
    expect((await after.getChildren("/jobs")).children).toEqual(["waiting"]);
    await after.delete("/jobs/waiting");
    copy(next.port, old.port);
    expect((await before.getChildren("/jobs")).children).toEqual([]);
  });
});
