/** An operator's tasks on a server that has only a TLS port, and demands a password. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, CREATOR_ALL_ACL, connect } from "@rookery/client";
import { connectOptionsOf } from "@rookery/shell/internal";
import { expect, it } from "vitest";
import { freePorts, useRookery } from "../../test/processes.ts";

const rookery = useRookery();
const EVENTUALLY = { timeout: 60_000 };
const MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule required";

const at = (name: string) => join(rookery.directory, name);
const setUsers = (options: string) => writeFileSync(at("server.jaas"), `Server { ${MODULE} ${options}; };`);

async function secured() {
  const port = await freePorts();
  expect(rookery.run("certs", "--dir=certs", "--client=ops").code).toBe(0);
  setUsers('user_app="first"');
  writeFileSync(at("client.jaas"), `Client { ${MODULE} username="app" password="first"; };`);
  const properties = readFileSync(at("certs/ops.properties"), "utf8");
  writeFileSync(at("ops.properties"), `${properties}\njava.security.auth.login.config=client.jaas\n`);
  const server = await rookery.start(
    "--config=certs/server.cfg",
    "--data-dir=data",
    `--secure-client-port=${port}`,
    "--java-security-auth-login-config=server.jaas",
    "--session-require-client-sasl-auth",
    "--extended-types-enabled",
  );
  const options = await connectOptionsOf(at("certs/ops.properties"), {});
  const address = `localhost:${port}`;
  return {
    address,
    open: (password?: string) => connect(address, { ...options, ...(password && { sasl: { user: "app", password } }) }),
    logged: (code: string) => server.problems().split(`"code":"${code}"`).length - 1,
  };
}

it("a password is rotated without a restart, and refused clients are logged", { timeout: 120_000 }, async () => {
  const { open, logged } = await secured();
  const outcome = async (password?: string) => {
    try {
      await using zk = await open(password);
      await zk.exists("/");
      return "admitted";
    } catch {
      return "refused";
    }
  };
  await using running = await open("first");
  setUsers('user_app="second" old_password_app="first"');
  await expect.poll(() => logged("JAAS_RELOADED"), EVENTUALLY).toBe(1);
  expect([await outcome("first"), await outcome("second")]).toEqual(["admitted", "admitted"]);
  setUsers('user_app="second"');
  await expect.poll(() => logged("JAAS_RELOADED"), EVENTUALLY).toBe(2);
  expect([await outcome("first"), await outcome("second"), await outcome()]).toEqual([
    "refused",
    "admitted",
    "refused",
  ]);
  expect(await running.exists("/")).toBeDefined();
  await expect.poll(() => [logged("SASL_FAILED"), logged("CLIENT_UNAUTHENTICATED")], EVENTUALLY).toEqual([1, 1]);
});

it("a subtree is found in the backups, and restored as of a zxid", { timeout: 240_000 }, async () => {
  const { address, open, logged } = await secured();
  await using zk = await open("first");
  const acl = CREATOR_ALL_ACL;
  const backUp = (...flags: string[]) => expect(rookery.run("backup", "backups/", "-d", "data", ...flags).code).toBe(0);
  mkdirSync(at("temporary"));
  const restore = (...flags: string[]) => {
    const client = [`--server=${address}`, "--client-configuration=ops.properties"];
    const { code, out, problem } = rookery.run(
      { TMPDIR: at("temporary") },
      "restore-subtree",
      "backups/",
      ...client,
      ...flags,
    );
    return `exit ${code}: ${out}${problem}`;
  };
  for (const path of ["/app", "/app/db", "/app/db/queue", "/app/db-other"]) await zk.create(path, "old", { acl });
  backUp();
  await zk.create("/app/db/queue/item-", Buffer.from([0, 255]), { acl, sequential: true });
  await zk.delete((await zk.create("/app/db/queue/item-", "done", { acl, sequential: true })).path);
  await zk.create("/app/db/null", null, { acl, mode: "ttl", ttlMs: 3_600_000 });
  await zk.create("/app/db/lock", "", { mode: "ephemeral" });
  backUp("--incremental");
  const { mzxid } = await zk.set("/app/db", "wanted");
  const before = await contentsOf(zk, "/app/db");
  await zk.deleteRecursive("/app");
  backUp("--incremental");
  await expect.poll(() => logged("BACKUP_SERVED"), EVENTUALLY).toBe(3);

  const increments = readdirSync(at("backups")).filter((name) => name.includes("increment"));
  const { out } = rookery.run("log", "backups", "--path=/app/db/null");
  expect(out).toMatch(/^.*create \/app\/db\/null.*\n.*delete \/app\/db\/null.*\n$/);
  expect(rookery.run("log", ...increments.map((name) => `backups/${name}`), "--path=/app/db/null").out).toBe(out);

  const wanted = ["--path=/app/db", `--to-zxid=0x${mzxid.toString(16)}`];
  expect(restore(...wanted)).toMatch(/^exit 1: \/app does not exist\. Restore it instead/);
  await zk.create("/app", "new", { acl });
  expect(restore("--path=/app/db")).toMatch(/^exit 1: .*\/app\/db did not exist as of zxid/s);
  expect(restore(...wanted, "--dry-run")).toMatch(/^exit 0: .*Nothing was done. It would be: 4 created/s);
  expect(await zk.exists("/app/db")).toBeUndefined();
  expect(restore(...wanted)).toMatch(/^exit 0: Restored \/app\/db as of .* 4 created.*1 ephemeral left out/);
  expect(await contentsOf(zk, "/app/db")).toEqual({ ...before, "/app/db/lock": undefined });
  expect((await zk.create("/app/db/queue/item-", "", { sequential: true })).path).toBe("/app/db/queue/item-0000000002");
  expect([(await zk.getChildren("/app")).children, readdirSync(at("temporary"))]).toEqual([["db"], []]);
});

async function contentsOf(zk: Client, root: string): Promise<object> {
  const contents: Record<string, unknown> = {};
  for await (const path of zk.subtree(root)) {
    const { data, isNull } = await zk.get(path);
    contents[path] = { data, isNull, acl: (await zk.getAcl(path)).acl };
  }
  return contents;
}
