/** Recursive commands on a subtree whose znodes vanish or appear while they run. */
import { type Client, connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { expect, it } from "vitest";
import { openShell } from "../test/shell.ts";

const METHODS = ["childPages", "get", "getAcl", "set", "setAcl", "transaction"] as const;

/** Lets the shell's own session delete `/app/gone` just before its first use of `method` there, or on anything. */
function vanishBefore(zk: Client, method: (typeof METHODS)[number]): () => boolean {
  const original = zk[method].bind(zk) as (...given: unknown[]) => unknown;
  let hasVanished = false;
  Object.assign(zk, {
    [method](...given: unknown[]) {
      if (!hasVanished && (given[0] ?? "/app/gone") === "/app/gone") {
        hasVanished = true;
        void zk.delete("/app/gone");
      }
      return original(...given);
    },
  });
  return () => hasVanished;
}

it.each([
  ["setAcl -R /app world:anyone:crda", "setAcl"],
  ["setAcl -R /app world:anyone:crda", "childPages"],
  ["deleteall /app", "transaction"],
  ["deleteall /app", "childPages"],
  ["ls -R /app", "childPages"],
  ["tree /app", "childPages"],
  ["find /app", "childPages"],
  ["du /app", "childPages"],
  ["grep x /app", "get"],
  ["cp /app /copy", "getAcl"],
  ["cp --overwrite /other /app", "set"],
  ["cp --overwrite /other /app", "setAcl"],
  ["cp --overwrite /other /app", "transaction"],
] as const)("%s succeeds if a znode vanishes before %s", async (line, method) => {
  await using server = await startTestServer();
  await using zk = await connect(server.connectString);
  for (const path of ["/app", "/app/gone", "/app/stays", "/other"]) await zk.create(path, "x");
  await zk.create("/other/gone", "y", { acl: [{ scheme: "world", id: "anyone", perms: 29 }] });
  await zk.delete((await zk.create("/other/gone/once")).path);
  await using test = openShell(server.connectString);
  await test.shell.connected();
  const hasVanished = vanishBefore(test.shell.client as Client, method);
  await test.outputOf(line);
  expect([hasVanished(), test.err, test.shell.exitCode]).toEqual([true, "", 0]);
  if (line.startsWith("setAcl")) expect((await zk.getAcl("/app/stays")).acl).toMatchObject([{ perms: 29 }]);
});

it.each([
  [2, "", false],
  [Number.POSITIVE_INFINITY, "Failed to delete some node(s) in the subtree!\n", true],
])("deleteall starts over if a znode appears meanwhile, but not for ever: %d times", async (times, said, isLeft) => {
  await using server = await startTestServer();
  await using test = openShell(server.connectString);
  await test.outputOf("create /app");
  const zk = test.shell.client as Client;
  const transaction = zk.transaction.bind(zk);
  let added = 0;
  zk.transaction = () => {
    if (added < times) void zk.create(`/app/new-${added++}`);
    return transaction();
  };
  expect([await test.outputOf("deleteall /app"), (await zk.exists("/app")) !== undefined]).toEqual([said, isLeft]);
});
