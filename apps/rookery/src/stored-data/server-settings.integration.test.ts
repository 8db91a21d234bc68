/** The commands for stored data, with the settings that `serve` has. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { createZnode, freePorts, readZnode, useRookery } from "../../test/processes.ts";

const ENGINE = new URL("../../../../packages/storage-lmdb/dist/index.js", import.meta.url);
const GOLDEN = fileURLToPath(new URL("../../../../packages/zookeeper-files/test/golden", import.meta.url));
const at = useRookery();
const write = (name: string, text: string) => writeFileSync(join(at.directory, name), text);
const read = (name: string) => readFileSync(join(at.directory, name), "utf8");

it("a server reports its last backup, and starts from a restore with its settings", { timeout: 120_000 }, async () => {
  const base = await freePorts();
  write("mine.mjs", `export { openEngine } from "${ENGINE}";\n`);
  write("zoo.cfg", "dataDir=data\ndataLogDir=fast\nstorageEngine=./mine.mjs\nclientPortAddress=127.0.0.1\n");
  const variables = {
    ROOKERY_CONFIG: "zoo.cfg",
    ROOKERY_CLIENT_PORT: `${base}`,
    ROOKERY_ADMIN_SERVER_PORT: `${base + 1}`,
  };
  const lastBackup = async () => {
    const metrics = await (await fetch(`http://127.0.0.1:${base + 1}/metrics`)).text();
    return Number(/^last_backup_timestamp_seconds (\d+)$/m.exec(metrics)?.[1]);
  };
  const first = await at.start(variables);
  await createZnode(base, "/orders", "first");
  expect(at.run("status", variables).out).toContain("Mode: standalone");
  expect(await lastBackup()).toBe(0);
  const beganSeconds = Math.floor(Date.now() / 1000) - 1;
  expect(at.run("backup", "backups/", "--incremental", "--full-every=24h", variables).code).toBe(0);
  await expect.poll(lastBackup).toBeGreaterThanOrEqual(beganSeconds);
  first.child.kill();
  await first.ended;
  rmSync(join(at.directory, "data"), { recursive: true });
  expect(at.run("restore", "backups/", "--data-dir=data", variables).code).toBe(0);
  await at.start(variables);
  expect(await readZnode(base, "/orders")).toBe("first");
});

it("an import takes the engine and the id from the settings", { timeout: 120_000 }, () => {
  write("mine.mjs", `export { openEngine } from "${ENGINE}";\n`);
  write("zoo.cfg", "dataDir=data\nserver.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\nserver.3=127.0.0.1:5:6\n");
  expect(at.run("import", GOLDEN, "--config=zoo.cfg")).toMatchObject({
    code: 2,
    problem: expect.stringContaining("myid"),
  });
  const variables = { ROOKERY_STORAGE_ENGINE: "./mine.mjs", ROOKERY_MYID: "2" };
  expect(at.run("import", GOLDEN, "--config=zoo.cfg", variables).code).toBe(0);
  expect([read("data/engine"), read("data/myid")]).toEqual([expect.stringContaining("mine.mjs"), "2\n"]);
});

it("the commands for stored data check only the settings that they use", { timeout: 120_000 }, () => {
  const others = { ROOKERY_MEMBERS: "a:2181,b:2181", ROOKERY_TICK_TIME: "soon", ROOKERY_DATA_DIR: "data" };
  expect(at.run("import", GOLDEN, others).code).toBe(0);
  expect(at.run("backup", "one.backup", others).code).toBe(0);
  expect(at.run("restore", "one.backup", "--data-dir=new", others).code).toBe(0);
  expect(at.run("restore", "one.backup", "--data-dir=other", { ...others, ROOKERY_MYID: "one" })).toMatchObject({
    code: 2,
    problem: expect.not.stringContaining("soon"),
  });
});
