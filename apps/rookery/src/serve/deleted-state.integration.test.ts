import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { expect, it, onTestFinished } from "vitest";
import { ask, createZnode, ELECTION_TIMEOUT, freePorts, readZnode, useRookery } from "../../test/processes.ts";

const rookery = useRookery();
const { run, start } = rookery;
const EVENTUALLY = { timeout: 120_000, interval: 200 };

/** Deletes the state and the log, as a cleanup job would. */
function deleteFiles(name: string): void {
  const directory = join(rookery.directory, name);
  for (const path of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
    if (/\.(mdb|wal|log)$/.test(path)) rmSync(join(directory, path), { force: true });
  }
}

it("a server whose state is deleted rejects writes, and its data can be read, backed up and saved", async () => {
  const admin = await freePorts();
  const serve = () => start("--client-port=0", "--data-dir=data", { ROOKERY_ADMIN_SERVER_PORT: `${admin}` });
  const server = await serve();
  const client = await RawClient.open(server.port);
  onTestFinished(() => client.drop());
  await createZnode(server.port, "/before", "kept");
  deleteFiles("data");
  await expect.poll(server.problems, EVENTUALLY).toMatch(/STATE_FILE_LOST.*rookery backup/);
  const request = { path: "/refused", data: Buffer.of(), acl: OPEN_ACL, flags: 0 };
  await expect(client.call(OpCode.create, request)).rejects.toThrow("SYSTEMERROR");
  await expect(client.call(OpCode.delete, { path: "/before", version: -1 })).rejects.toThrow("SYSTEMERROR");
  expect(String((await client.call(OpCode.getData, { path: "/before", watch: false })).data)).toBe("kept");
  await expect.poll(server.problems, EVENTUALLY).toContain("SERVER_UNHEALTHY");
  expect(run("status", `127.0.0.1:${server.port}`).out).toMatch(/Unhealthy: .*STATE_FILE_LOST.*\nMode: standalone\n$/);
  expect(run("backup", "saved.backup", "--data-dir=data")).toMatchObject({ code: 0 });
  expect(run("restore", "saved.backup", "--data-dir=restored")).toMatchObject({ code: 0 });
  expect(await readZnode((await start("--client-port=0", "--data-dir=restored")).port, "/before")).toBe("kept");

  expect(run("compact", `127.0.0.1:${admin}`)).toMatchObject({ code: 0 });
  await expect.poll(server.problems, EVENTUALLY).toContain("WRITES_RESUMED");
  expect(server.problems()).not.toMatch(/disk space|little space/);
  await createZnode(server.port, "/after", "too");
  server.child.kill();
  await server.ended;
  const { port } = await serve();
  expect([await readZnode(port, "/before"), await readZnode(port, "/after")]).toEqual(["kept", "too"]);
});

it("an ensemble goes on when its leader's state is deleted, and that server stays up", {
  timeout: 300_000,
}, async () => {
  const base = await freePorts();
  const sids = [1, 2, 3];
  const lines = sids.map(
    (sid) => `--server=${sid}=127.0.0.1:${base + sid}:${base + 3 + sid};127.0.0.1:${base + 6 + sid}`,
  );
  const serve = (sid: number) => start(...lines, ELECTION_TIMEOUT, `--myid=${sid}`, `--data-dir=${sid}`);
  const servers = await Promise.all(sids.map(serve));
  const modes = () => Promise.all(servers.map(async ({ port }) => /Mode: (\w+)/.exec(await ask(port, "srvr"))?.[1]));
  await expect.poll(modes, EVENTUALLY).not.toContain(undefined);
  const at = (await modes()).indexOf("leader");
  const [victim = expect.fail("no leader"), other = victim] = [servers[at], servers[(at + 1) % 3]];
  await createZnode(other.port, "/before", "kept");
  deleteFiles(`${at + 1}`);
  await expect.poll(victim.problems, EVENTUALLY).toContain("STATE_FILE_LOST");
  let attempt = 0;
  await expect.poll(() => createZnode(other.port, `/after${++attempt}`, "too"), EVENTUALLY).toBeTruthy();
  await expect.poll(victim.problems, EVENTUALLY).toContain("SNAPSHOT_NO_DISK_SPACE");
  expect(victim.problems()).not.toMatch(/disk space|little space/);
  expect(run("backup", "saved.backup", `--data-dir=${at + 1}`).out).toContain("Backed up");
  expect([victim.child.exitCode, await createZnode(other.port, "/later", "")]).toEqual([null, "/later"]);
});
