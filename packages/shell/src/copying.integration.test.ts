/** `cp` and `diff` between real servers and files. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect, OPEN_ACL, retry } from "@rookery/client";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { openShell } from "../test/shell.ts";

let here: TestServer;
let there: TestServer;
/** The session that has an ephemeral in the tree. */
let session: Client;
let directory: string;
let file: string;
beforeAll(async () => {
  [here, there] = await Promise.all([startTestServer(), startTestServer()]);
});
afterAll(async () => {
  await Promise.all([here.stop(), there.stop()]);
});
beforeEach(async () => {
  directory = testDirectory();
  file = join(directory, "tree.json");
  await using zk = await connect(here.connectString);
  await zk.create("/from", Buffer.from([0, 255, 10]));
  await zk.create("/from/null", null);
  await zk.create("/from/empty", "");
  await zk.create("/from/漢字 two", "text\n");
  await zk.create("/from/read-only", "x", { acl: [{ perms: 1, scheme: "world", id: "anyone" }] });
  session = await connect(here.connectString);
  await session.create("/from/e", "x", { mode: "ephemeral" });
  await zk.create("/from/queue");
  for (let count = 0; count < 3; count++) await zk.create("/from/queue/item-", `${count}`, { sequential: true });
  await zk.delete("/from/queue/item-0000000000");
  await zk.create("/from/closed");
  await zk.create("/from/closed/a", "1");
  await zk.setAcl("/from/closed", [{ perms: 1 + 16, scheme: "world", id: "anyone" }]);
});
afterEach(async () => {
  await session.close();
  for (const server of [here, there]) {
    await using zk = await connect(server.connectString);
    for (const path of ["/from", "/to"]) {
      // The znode may not be there.
      await zk.setAcl(`${path}/closed`, OPEN_ACL).catch(() => {});
      await zk.deleteRecursive(path);
    }
  }
});

describe("cp", () => {
  it("cp copies data, ACLs and counters exactly, leaves ephemerals out, and does nothing the second time", async () => {
    await using heard = openShell(here.connectString);
    const to = `zk://${there.connectString}/to`;
    expect(await heard.outputOf(`cp /from ${to}`)).toMatch(/: 10 created, 0 changed, .* 1 ephemeral left out\.\n$/);
    expect(await heard.outputOf(`cp /from ${to}`)).toMatch(/: 0 created, 0 changed, 0 deleted, 10 the same, 0 B/);
    await using zk = await connect(there.connectString);
    expect([...(await zk.get("/to")).data]).toEqual([0, 255, 10]);
    expect((await zk.get("/to/null")).isNull).toBe(true);
    expect((await zk.get("/to/empty")).isNull).toBeUndefined();
    expect((await zk.getAcl("/to/closed")).acl).toEqual([{ perms: 17, scheme: "world", id: "anyone" }]);
    expect((await zk.create("/to/queue/item-", "", { sequential: true })).path).toBe("/to/queue/item-0000000003");
  });

  it("cp writes a file that reads back the same, also after it is reformatted and reordered", async () => {
    await using heard = openShell(here.connectString);
    await heard.outputOf(`cp /from ${file}`);
    const document = JSON.parse(readFileSync(file, "utf8"));
    expect(document).toMatchObject({ format: "rookery-tree", version: 1, root: "/from", count: 10 });
    expect(await heard.outputOf(`diff ${file} /from`)).toBe("");
    document.znodes.reverse();
    writeFileSync(file, JSON.stringify(document, null, 2));
    expect(
      await heard.outputOf(`cp ${file} zk://${there.connectString}/to`, `diff /from zk://${there.connectString}/to`),
    ).toMatch(/^Copied .* 10 created.*\n$/);
  });

  // kills mutation: empty-parent-keeps-counter
  it.each(["directly", "through a file", "over an earlier copy"])(
    "cp keeps the counter of an empty parent, whatever its ACL, and diff compares it: %s",
    async (how) => {
      await using heard = openShell(here.connectString);
      const to = `zk://${there.connectString}/to`;
      await session.create("/from/blocks");
      if (how === "over an earlier copy") await heard.outputOf(`cp /from ${to}`);
      for (let count = 0; count < 4; count++)
        await session.delete((await session.create("/from/blocks/b-", "", { sequential: true })).path);
      await session.setAcl("/from/blocks", [{ perms: 1 + 4 + 16, scheme: "world", id: "anyone" }]);
      if (how === "over an earlier copy")
        expect(await heard.outputOf(`diff /from ${to}`)).toBe("~ /blocks  (acl, sequence)\n");
      await heard.outputOf(
        ...(how === "through a file" ? [`cp /from ${file}`, `cp ${file} ${to}`] : [`cp /from ${to}`]),
      );
      expect(heard.shell.exitCode).toBe(0);
      expect(await heard.outputOf(`diff /from ${to}`)).toBe("");
      await using zk = await connect(there.connectString);
      expect((await zk.create("/to/blocks/b-", "", { sequential: true })).path).toBe("/to/blocks/b-0000000004");
      await zk.setAcl("/to/blocks", OPEN_ACL);
    },
  );

  it("cp fails for a counter that it cannot reach, unless a flag gives it up", async () => {
    await using heard = openShell(here.connectString);
    writeFileSync(file, JSON.stringify({ znodes: [{ path: "/", sequence: 2_000_000_000 }] }));
    expect(await heard.outputOf(`cp ${file} /to`)).toMatch(/rookery import.*--without-counters/);
    expect(heard.shell.exitCode).toBe(1);
    await heard.outputOf(`cp --without-counters ${file} /to`);
    expect(heard.shell.exitCode).toBe(0);
  });

  // kills mutation: failed-copy-keeps-old-file
  it("cp leaves the old file if it cannot read a znode, and prints no tree that seems complete", async () => {
    await using heard = openShell(here.connectString);
    await heard.outputOf(`cp /from ${file}`, "setAcl /from/closed world:anyone:a");
    const good = readFileSync(file, "utf8");
    expect(await heard.outputOf(`cp /from ${file}`)).toContain("was not written");
    expect(heard.shell.exitCode).toBe(1);
    expect(readFileSync(file, "utf8")).toBe(good);
    expect(await heard.outputOf("cp /from file:-")).not.toMatch(/"count"|queue/);
  });

  // kills mutation: copy-spares-new-znode
  it.each(["another cluster", "a file"])(
    "cp from %s overwrites a znode that was created anew only on request",
    async (from) => {
      await using heard = openShell(here.connectString);
      const source = from === "a file" ? file : `zk://${there.connectString}/to`;
      await heard.outputOf(`cp /from/queue ${source}`);
      await session.deleteRecursive("/from/queue");
      // Creation times have a resolution of one millisecond.
      for (const copiedMs = Date.now(); Date.now() <= copiedMs;) await session.exists("/");
      await session.create("/from/queue");
      for (const job of ["first", "second"]) await session.create("/from/queue/item-", job, { sequential: true });
      const dataOf = async (number: number) => `${(await session.get(`/from/queue/item-000000000${number}`)).data}`;
      for (const command of ["cp --dry-run", "cp"]) {
        expect(await heard.outputOf(`${command} ${source} /from/queue`)).toMatch(/item-0000000001: .*--overwrite/);
        expect(heard.shell.exitCode).toBe(1);
      }
      expect(await Promise.all([0, 1, 2].map(dataOf))).toEqual(["first", "second", "2"]);
      await heard.outputOf(`cp --overwrite ${source} /from/queue`);
      expect(await dataOf(1)).toBe("1");
    },
  );

  it("cp goes by the time of each znode in a file, and applies data that was edited there", async () => {
    await using heard = openShell(here.connectString);
    const { mtimeMs } = (await session.get("/from/queue/item-0000000001")).stat;
    while (Date.now() <= mtimeMs) await session.exists("/");
    await session.create("/to");
    await session.create("/to/item-0000000001", "new job");
    expect(await heard.outputOf(`cp /from/queue ${file}`, `cp ${file} /to`)).toMatch(/item-0000000001: .*--overwrite/);
    expect(`${(await session.get("/to/item-0000000001")).data}`).toBe("new job");
    writeFileSync(file, readFileSync(file, "utf8").replace('"data":"2"', '"data":"edited"'));
    await heard.outputOf(`cp ${file} /to`);
    expect(`${(await session.get("/to/item-0000000002")).data}`).toBe("edited");
  });

  it("cp undoes a change of the znode that the file was copied from", async () => {
    await using heard = openShell(here.connectString);
    await heard.outputOf(`cp /from ${file}`, "set /from/closed/a mistake");
    expect(await heard.outputOf(`cp ${file} /from`)).toContain("0 created, 1 changed");
  });

  it("cp copies quotas after the znodes that they count", async () => {
    await using heard = openShell(here.connectString);
    await using other = openShell(there.connectString);
    await heard.outputOf("setquota -N 5 /from/queue", "setquota -b 100 /from/queue", "setquota -n 1 /from/null");
    const to = `zk://${there.connectString}/to`;
    await heard.outputOf(`cp /from ${file}`, `cp ${file} ${to}`);
    expect(await other.outputOf("listquota /to/queue")).toContain(
      "count=-1,bytes=100=;byteHardLimit=-1;countHardLimit=5",
    );
    expect(await heard.outputOf(`diff ${file} ${to}`)).toBe("");
    await heard.outputOf("delquota /from/null", "setquota -N 6 /from/queue");
    expect(await heard.outputOf(`diff /from ${to}`)).toBe("~ /null  (quota)\n~ /queue  (quota)\n");
    expect(await heard.outputOf(`cp /from ${to}`)).toContain("0 created, 1 changed");
    expect(await heard.outputOf(`cp --delete /from ${to}`)).toContain("0 created, 1 changed");
    expect(await other.outputOf("ls /zookeeper/quota/to")).toBe("[queue]\n");
    await heard.outputOf("delquota /from/queue");
    await other.outputOf("delquota /to/queue");
  });

  it("cp accepts an ACL with a duplicate entry", async () => {
    const twice = { perms: 31, scheme: "world", id: "anyone" };
    await session.setAcl("/from/empty", [twice, twice]);
    await using heard = openShell(here.connectString);
    expect(await heard.outputOf("cp /from/empty /to", "diff /from/empty /to")).toMatch(/^Copied .*\n$/);
  });

  it("cp has a dry run, and deletes znodes that the source lacks only on request", async () => {
    await using heard = openShell(here.connectString);
    await heard.outputOf(
      "cp /from /to",
      "create /to/new x",
      "create /to/new/below x",
      "set /to/empty full",
      "delete /to/null",
    );
    const rehearsed = await heard.outputOf("cp --dry-run --delete /from /to");
    expect(rehearsed.split("\n").slice(0, -2)).toEqual(["~ /empty  (data)", "- /new", "- /new/below", "+ /null"]);
    expect(await heard.outputOf("cp --overwrite /from /to")).toContain("1 created, 1 changed, 0 deleted");
    expect(await heard.outputOf("diff /from /to")).toBe("+ /new\n+ /new/below\n");
    expect(heard.shell.exitCode).toBe(1);
    expect(await heard.outputOf("cp --delete /from /to")).toContain("0 created, 0 changed, 2 deleted");
    expect(await heard.outputOf("diff /from /to")).toBe("");
  });

  it("cp continues after lost connections, with nothing missing and nothing twice", async () => {
    await session.transaction().create("/many").commit();
    await Promise.all(Array.from({ length: 2000 }, (_, at) => session.create(`/many/n${at}`, `${at}`)));
    await using heard = openShell(here.connectString);
    const copying = heard.outputOf(`cp /many zk://${there.connectString}/to`);
    await using zk = await connect(there.connectString);
    for (const some of [1, 500, 1500]) {
      while (((await retry(() => zk.exists("/to")))?.numChildren ?? 0) < some);
      await Promise.all([here.dropConnections(), there.dropConnections()]);
    }
    expect(await copying).toContain("2001 created");
    expect(await heard.outputOf(`diff /many zk://${there.connectString}/to`)).toBe("");
    await session.deleteRecursive("/many");
  });

  it("cp deletes nothing below what it may not read at the source", async () => {
    await using heard = openShell(here.connectString);
    await heard.outputOf("cp /from /to", "setAcl /from/closed world:anyone:a");
    expect(await heard.outputOf("cp --delete /from /to")).toContain("/closed: the source cannot be read");
    expect(heard.shell.exitCode).toBe(1);
    expect(await session.exists("/to/closed/a")).toBeDefined();
  });

  it("cp refuses a copy into itself, and truncated or corrupt files with the position of the error", async () => {
    await using heard = openShell(here.connectString);
    expect(await heard.outputOf("cp /from /from/copy")).toContain("one contains the other");
    await heard.outputOf(`cp /from ${file}`);
    const text = readFileSync(file, "utf8");
    const refused = async (changed: string) => {
      writeFileSync(file, changed);
      const said = await heard.outputOf(`cp ${file} /to`);
      expect(await session.exists("/to")).toBeUndefined();
      return said;
    };
    expect(await refused(text.split("\n").slice(0, 4).join("\n"))).toContain("is truncated after line");
    expect(await refused(text.replace('"data":""', '"data":5'))).toMatch(/line 3: data must be text/);
    expect(await refused(text.replace('"count":10', '"count":8'))).toContain("is corrupt: it declares 8 znodes");
    expect(await refused("[1, 2]")).toContain('no list "znodes"');
    expect(await refused(text.replace('"data":""', '"acls":[]'))).toMatch(/line 3: acls is not .* Did you mean acl\?/);
    expect(await refused(text.replace('"root"', '"acl":[],"root"'))).toContain("acl is not a key of a tree file");
    expect(await refused(text.replace('"data":""', '"data":{"base64":"p@ss"}'))).toContain("data must be text");
    expect(await refused(text + text)).toContain("there is text after the end of the tree");
  });

  it.each([0, 2])("cp reads a file in UTF-16 and refuses one in Windows-1252, with an indent of %i", async (indent) => {
    await using heard = openShell(here.connectString);
    const inLines = '{"format":"rookery-tree","znodes":[\r\n{"path":"/","data":"Köln"}\r\n]}';
    const text = indent === 0 ? inLines : JSON.stringify(JSON.parse(inLines), undefined, indent);
    writeFileSync(file, text, "latin1");
    expect(await heard.outputOf(`cp ${file} /encoded${indent}`)).toMatch(/line \d has bytes that are not UTF-8/);
    expect(await session.exists(`/encoded${indent}`)).toBeUndefined();
    writeFileSync(file, `\ufeff${text}`, "utf16le");
    await heard.outputOf(`cp ${file} /encoded${indent}`);
    expect(`${(await session.get(`/encoded${indent}`)).data}`).toBe("Köln");
  });
});

describe("an ACL whose password hashes the server masks", () => {
  const ADDAUTH = "addauth digest app:secret";
  const ACL = [`digest:${digestOf("app:secret")}:cdrwa`, "world:anyone:r"];
  const MASKED = "the password hashes in its ACL are masked";
  let source: TestServer;
  let target: TestServer;
  let to: string;
  beforeEach(async () => {
    [source, target] = await Promise.all([startTestServer(), startTestServer()]);
    to = `zk://${target.connectString}/orders`;
    await using owner = openShell(source.connectString);
    await owner.outputOf(ADDAUTH, `create /orders top ${ACL}`, `create /orders/a one ${ACL}`);
    return () => Promise.all([source.stop(), target.stop()]);
  });

  it.each(["cp", "cp --dry-run"])(
    "an ACL with masked password hashes fails %s, and a second run with the password copies it",
    async (command) => {
      await using reader = openShell(source.connectString);
      expect(await reader.outputOf(`${command} /orders ${to}`)).toContain(`/a: the source cannot be read: ${MASKED}`);
      expect(reader.shell.exitCode).toBe(1);
      expect(await reader.outputOf(ADDAUTH, `cp /orders ${to}`)).toContain("2 created, 0 changed");
      await using owner = openShell(target.connectString);
      expect(await owner.outputOf(ADDAUTH, "set /orders/a two")).toBe("");
    },
  );

  it("an ACL with masked password hashes fails an export, which writes no file", async () => {
    await using reader = openShell(source.connectString);
    expect(await reader.outputOf(`cp /orders ${file}`)).toContain("was not written: 2 of the znodes");
    expect(reader.shell.exitCode).toBe(1);
    expect(existsSync(file)).toBe(false);
  });

  it("an edited export is not copied until every mask in an ACL is replaced", async () => {
    const write = (other: string) =>
      writeFileSync(file, JSON.stringify({ znodes: [{ path: "/", acl: [ACL[0], `digest:${other}:cdrwa`] }] }));
    await using owner = openShell(source.connectString);
    write("other:x");
    expect(await owner.outputOf(ADDAUTH, `cp ${file} ${to}`)).toContain(MASKED);
    expect(owner.shell.exitCode).toBe(1);
    write(digestOf("other:secret"));
    expect(await owner.outputOf(`cp ${file} ${to}`)).toContain("1 created");
  });

  const NOT_COMPARED = "The password hashes in 2 ACLs are masked, and were not compared.";

  it.each([
    ["nothing", "get /orders", [], 0],
    ["data", "set /orders/a two", ["~ /a  (data)"], 1],
    ["permissions", `setAcl /orders/a digest:${digestOf("app:secret")}:crwa,world:anyone:r`, ["~ /a  (acl)"], 1],
    ["a user", `setAcl /orders/a digest:${digestOf("other:secret")}:cdrwa,world:anyone:r`, ["~ /a  (acl)"], 1],
    ["a child", `create /orders/a/b new ${ACL}`, ["+ /a/b"], 1],
  ])("diff compares everything but masked hashes, when %s has changed", async (_, change, listed, exitCode) => {
    await using owner = openShell(target.connectString);
    await owner.outputOf(ADDAUTH, `cp zk://${source.connectString}/orders /orders`, change);
    await using reader = openShell(source.connectString);
    const output = await reader.outputOf(`diff /orders ${to}`);
    expect(output.match(/^[~+-] .*/gm) ?? []).toEqual(listed);
    expect(output).toContain(NOT_COMPARED);
    expect(reader.shell.exitCode).toBe(exitCode);
  });

  it("diff lists changed data if hashes are masked on one side only, but never calls the trees equal", async () => {
    await using owner = openShell(source.connectString);
    await owner.outputOf(ADDAUTH, `cp /orders ${file}`);
    await using reader = openShell(source.connectString);
    expect(await reader.outputOf(`diff ${file} /orders`)).toContain(MASKED);
    expect(reader.shell.exitCode).toBe(2);
    await owner.outputOf("set /orders/a two");
    expect((await reader.outputOf(`diff ${file} /orders`)).match(/^[~+-] .*/gm)).toEqual(["~ /a  (data)"]);
    expect(reader.shell.exitCode).toBe(1);
  });

  it("an ACL with masked password hashes is not confused with a stored x that everybody may see", async () => {
    await using reader = openShell(source.connectString);
    await reader.outputOf("create /open data digest:app:x:r,world:anyone:ra");
    expect(await reader.outputOf("cp /open /copy", "diff /open /copy")).toMatch(/^Copied .* 1 created.* B\.\n$/);
  });
});

describe("a copy of the root's ACL", () => {
  const SUPER = "addauth digest super:real";
  const CLAIM = `world:anyone:cdrw,digest:${digestOf("me:invented")}:cdrwa`;
  const start = () => startTestServer({ superDigest: digestOf("super:real") });

  it.each(["directly", "through a file"])(
    "a copy of the root's ACL is exact, and comes with a note about operators, %s",
    async (how) => {
      await using source = await start();
      await using target = await start();
      await using stranger = openShell(source.connectString);
      await stranger.outputOf("create /app", `setAcl / ${CLAIM}`);
      await using operator = openShell(source.connectString);
      const to = `zk://${target.connectString}/`;
      const lines = how === "directly" ? [`cp / ${to}`] : [`cp / ${file}`, `cp ${file} ${to}`];
      expect(await operator.outputOf(SUPER, ...lines)).toContain("names no operators");
      expect(operator.shell.exitCode).toBe(0);
      expect(await operator.outputOf(...lines, `diff / ${to}`)).toMatch(/0 changed, 0 deleted, 2 the same, 0 B\.\n$/);
    },
  );

  it("a copy of the root's ACL fails where only an operator could set it, and the rest is copied", async () => {
    await using target = await start();
    await using operator = openShell(target.connectString);
    await operator.outputOf(SUPER, "setAcl / world:anyone:cdrw");
    writeFileSync(file, JSON.stringify({ znodes: [{ path: "/", acl: CLAIM.split(",") }, { path: "/app" }] }));
    expect(await operator.outputOf(`cp ${file} /`)).toMatch(/its ACL was not copied.*\n.* 1 created.* 1 failed/);
    expect(operator.shell.exitCode).toBe(1);
    expect(await operator.outputOf("getAcl /")).not.toContain("me:");
  });
});

it("setAcl -R fails for children that it cannot list", async () => {
  await using heard = openShell(here.connectString);
  await heard.outputOf("setAcl /from/closed world:anyone:a");
  expect(await heard.outputOf("setAcl -R /from/closed world:anyone:cdrwa")).toContain(
    "list the children of /from/closed",
  );
  expect(heard.shell.exitCode).toBe(1);
});

function digestOf(credentials: string): string {
  return `${credentials.split(":")[0]}:${createHash("sha1").update(credentials).digest("base64")}`;
}
