import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { AuditEvent } from "@rookery/server";
import { openAuditSink, SERVER_USER, SILENT } from "@rookery/server/internal";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { run } from "./running.ts";

/** What Apache ZooKeeper 3.9.5 logs for the same, but for the session's id. `tools/interop/admin` asks it again. */
const ZOOKEEPER = `
user=127.0.0.1 ip=127.0.0.1 operation=create znode=/a znode_type=persistent result=success
user=127.0.0.1 ip=127.0.0.1 operation=create znode=/a znode_type=persistent result=failure
user=127.0.0.1 ip=127.0.0.1 operation=create znode=/s-0000000001 znode_type=persistent_sequential result=success
user=127.0.0.1 ip=127.0.0.1 operation=create znode=/a/eph znode_type=ephemeral result=success
user=127.0.0.1 ip=127.0.0.1 operation=setData znode=/a result=success
user=127.0.0.1 ip=127.0.0.1 operation=setData znode=/none result=failure
user=127.0.0.1,boss ip=127.0.0.1 operation=setAcl znode=/a acl=auth::cdrwaworld:anyone:r result=success
user=127.0.0.1,boss ip=127.0.0.1 operation=create znode=/m znode_type=persistent result=success
user=127.0.0.1,boss ip=127.0.0.1 operation=setData znode=/a result=success
user=127.0.0.1,boss ip=127.0.0.1 operation=delete znode=/m result=success
user=127.0.0.1,boss ip=127.0.0.1 operation=multiOperation result=failure
user=127.0.0.1,boss ip=127.0.0.1 operation=delete znode=/a result=failure
user=${SERVER_USER} operation=ephemeralZNodeDeletionOnSessionCloseOrExpire znode=/a/eph result=success
`;

it("the audit log records who changed what, in ZooKeeper's format", async () => {
  const directory = testDirectory();
  const file = join(directory, "logs", "audit.log");
  const sink = await openAuditSink({ file, format: "text", fileBytesMax: 1 << 20, filesKept: 1 }, SILENT);
  const { connect, server } = await run({}, {}, sink);
  const client = await connect();
  const refused = async (asked: Promise<unknown>) => expect(asked).rejects.toThrow();
  await client.create("/a", "x");
  await refused(client.create("/a", "x"));
  await client.create("/s-", "x", { sequential: true });
  await client.create("/a/eph", "x", { mode: "ephemeral" });
  await client.set("/a", "y");
  await refused(client.set("/none", "y"));
  await client.addAuth("digest", "boss:pw");
  await client.setAcl("/a", [
    { scheme: "auth", id: "", perms: 31 },
    { scheme: "world", id: "anyone", perms: 1 },
  ]);
  await client.transaction().create("/m", "1").set("/a", "2").delete("/m").commit();
  await refused(client.transaction().create("/m", "1").delete("/none").commit());
  await refused(client.delete("/a"));
  await client.close();
  await server.stop();
  await sink.close();
  const lines = (await readFile(file, "utf8")).trimEnd().split("\n");
  expect(lines[0]).toMatch(
    /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} INFO audit\.Slf4jAuditLogger: session=0x[0-9a-f]+\tuser=/,
  );
  const told = lines.map((line) => line.replace(/^.*?Logger: session=\S+\t/, "").replaceAll("\t", " "));
  expect(told).toEqual(ZOOKEEPER.trim().split("\n"));
});

it("the audit log rotates by size, keeps the configured number of files, and can be JSON", async () => {
  const directory = testDirectory();
  const file = join(directory, "audit.log");
  const event: AuditEvent = { user: "me", operation: "delete", znode: "/tab\tbed", result: "success" };
  const write = async () => {
    const sink = await openAuditSink({ file, format: "json", fileBytesMax: 100, filesKept: 2 }, SILENT);
    sink.write(event);
    sink.write(event);
    // Wait until the file has been rotated.
    while (!(await readdir(directory)).includes("audit.log.1")) await new Promise((resolve) => setImmediate(resolve));
    await sink.close();
  };
  await write();
  expect(JSON.parse((await readFile(`${file}.1`, "utf8")).split("\n", 1)[0] as string)).toMatchObject(event);
});
