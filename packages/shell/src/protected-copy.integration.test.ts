/** A copy into a tree that other clients use shows them nothing that its ACLs hide, and leaves them no permission. */
import { type Client, CREATOR_ALL_ACL, connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { expect, it, onTestFinished } from "vitest";
import { openShell } from "../test/shell.ts";

/** `/from` and its child belong to the shell's user. The stranger has the same address, and no credentials. */
async function protectedSource() {
  const server = await startTestServer();
  const auth = [{ scheme: "digest", credentials: "owner:password" }];
  const test = openShell(server.connectString, { connectOptions: { auth } });
  const stranger = await connect(server.connectString);
  onTestFinished(async () => {
    await Promise.all([stranger.close(), test.shell.close()]);
    await server[Symbol.asyncDispose]();
  });
  await test.shell.connected();
  const zk = test.shell.client as Client;
  for (const path of ["/from", "/from/child"]) await zk.create(path, "secret", { acl: CREATOR_ALL_ACL });
  return { test, zk, stranger };
}

/** Wraps the first call of `method` on `/to`. */
function around(zk: Client, method: "create" | "set", wrap: (call: () => Promise<unknown>) => Promise<unknown>): void {
  const original = zk[method].bind(zk) as (...given: unknown[]) => Promise<unknown>;
  Object.assign(zk, {
    [method](...given: unknown[]) {
      if (given[0] !== "/to") return original(...given);
      Object.assign(zk, { [method]: original });
      return wrap(() => original(...given));
    },
  });
}

/** Lets somebody create `/to`, open to all, after the copy has found it missing. */
function createMeanwhile(zk: Client, data: string): void {
  around(zk, "create", (create) => Promise.all([zk.create("/to", data), create()]));
}

it.each(["before", "during"])("data is never readable in an open znode that was made %s the copy", async (when) => {
  const { test, zk, stranger } = await protectedSource();
  if (when === "before") await stranger.create("/to");
  else createMeanwhile(zk, "");
  let seen: unknown;
  around(zk, "set", async (set) => {
    // The server answers a session in order, so this is the ACL under which the data is written.
    const [{ acl }] = await Promise.all([zk.getAcl("/to"), set()]);
    seen = new Set(acl.map(({ scheme }) => scheme));
  });
  expect(await test.outputOf("cp --overwrite /from /to")).toMatch(/^Copied/);
  expect([seen, await test.outputOf("diff /from /to")]).toEqual([new Set(["digest"]), ""]);
});

it("data is not written to a znode whose ACL lets others read, and cannot be changed", async () => {
  const { test, stranger } = await protectedSource();
  await stranger.create("/to", "", { acl: [{ scheme: "world", id: "anyone", perms: 15 }] });
  await test.outputOf("cp /from /to");
  expect([test.shell.exitCode, `${(await stranger.get("/to")).data}`]).toEqual([1, ""]);
});

it("a znode that somebody creates during the copy does not keep the temporary ACL", async () => {
  const { test, zk } = await protectedSource();
  await zk.setAcl("/from", [{ scheme: "auth", id: "", perms: 17 }]);
  createMeanwhile(zk, "secret");
  expect(await test.outputOf("cp /from /to")).toMatch(/^Copied/);
  expect((await zk.getAcl("/to")).acl).toEqual((await zk.getAcl("/from")).acl);
});
