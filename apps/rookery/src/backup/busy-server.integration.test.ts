/** The backups of a server that writes much, with real processes. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { start, until } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it } from "vitest";
import { freePorts, readZnode, useRookery } from "../../test/processes.ts";

const at = useRookery();
const DATA = { ROOKERY_DATA_DIR: "data" };

/** Writes so many megabytes, and then the text "last". */
async function rewrite(port: number, megabytes: number): Promise<void> {
  const zk = await connect(`127.0.0.1:${port}`);
  for (let left = megabytes; left > 0; left--) await zk.createOrSet("/value", Buffer.alloc(1e6, left));
  await zk.createOrSet("/value", "last");
  await zk.close();
}

it("a server that outruns its log reports the gap, and keeps its older backups", { timeout: 240_000 }, async () => {
  const port = await freePorts();
  await at.start(DATA, `--client-port=${port}`, `--admin-server-port=${port + 1}`, "--log-bytes-max=128m");
  const metric = async (name: string) => {
    const metrics = await (await fetch(`http://127.0.0.1:${port + 1}/metrics`)).text();
    return Number(new RegExp(`^${name} (\\d+)$`, "m").exec(metrics)?.[1]);
  };
  const backUp = () => at.run("backup", "backups/", "-i", "--full-every=24h", "--keep=1", "--compress", DATA);
  await rewrite(port, 0);
  expect(backUp()).toMatchObject({ code: 0, problem: "" });
  await rewrite(port, 100);
  expect(backUp()).toMatchObject({ code: 0, problem: "", out: expect.stringContaining("-increment.backup") });
  expect(await metric("last_backup_gap_timestamp_seconds")).toBe(0);

  const beganSeconds = Math.floor(Date.now() / 1000);
  await rewrite(port, 300);
  expect(backUp()).toMatchObject({ code: 1, problem: expect.stringContaining("the backups have a gap") });
  expect(readdirSync(join(at.directory, "backups"))).toHaveLength(3);
  await until("the metric", [], async () => (await metric("last_backup_gap_timestamp_seconds")) >= beganSeconds);
  expect(backUp()).toMatchObject({ code: 0, problem: "" });
});

it("a restore that is killed halfway does not start, and succeeds when repeated", { timeout: 240_000 }, async () => {
  const port = await freePorts();
  const server = await at.start(DATA, `--client-port=${port}`);
  await rewrite(port, 0);
  expect(at.run("backup", "backups/", DATA).code).toBe(0);
  await rewrite(port, 150);
  expect(at.run("backup", "backups/", "--incremental", "--compress", DATA).code).toBe(0);
  server.child.kill();
  await server.ended;

  const restore = ["restore", "backups/", "--data-dir=restored"];
  const restoring = start(rookeryCommand(restore), { cwd: at.directory });
  const log = join(at.directory, "restored", "unfinished", "log");
  // The segments have 4 MiB, so the state has a part of the incremental backup when the tenth begins.
  const segments = new Set<string>();
  await until("ten segments", [restoring], async () => {
    for (const name of existsSync(log) ? readdirSync(log) : []) segments.add(name);
    return segments.size >= 10;
  });
  expect((await restoring.kill()).signal).toBe("SIGKILL");
  expect(at.run("serve", "--data-dir=restored", `--client-port=${port}`)).toMatchObject({ code: 3 });
  expect(at.run(...restore).code).toBe(0);
  await at.start("--data-dir=restored", `--client-port=${port}`);
  expect(await readZnode(port, "/value")).toBe("last");
});
