/**
 * Locks by key are re-entered, whatever the compiler's target and the runtime. It throws if something fails. It
 * has no top-level `await`, which ES2016 lacks.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "@rookery/client";
import { Locks } from "@rookery/recipes";
import { startTestServer } from "@rookery/server/testing";

const limits = { timeoutMs: 60_000 };

async function main(): Promise<void> {
  const server = await startTestServer();
  const zk = await connect(server.connectString);
  const warnings: string[] = [];
  process.on("warning", ({ message }) => warnings.push(message));
  const withOrder = <T>(act: (lease: { path: string }) => Promise<T>) =>
    new Locks(zk, "/orders").withLock("a/b", act, limits);

  let holders = 0;
  const caller = () =>
    withOrder(async () => {
      assert.equal(++holders, 1);
      await zk.sync();
      holders--;
    });
  await Promise.all([caller(), caller(), caller()]);
  // The key's znode goes a second after its last use.
  await new Promise((watch) => zk.exists("/orders/a%2Fb", { watch }).then((stat) => stat ?? watch(undefined)));
  assert.deepEqual((await zk.getChildren("/orders")).children, []);
  assert.deepEqual(warnings, []);

  const plain = new Locks(zk, "/plain");
  const stop = new AbortController();
  const nested = plain.withLock("a", async () => await plain.withLock("a", () => {}, stop));
  assert.match((await once(process, "warning"))[0].message, /^\/plain\/a: /);
  stop.abort();
  await assert.rejects(nested, { code: "ABORTED" });

  await zk.close();
  await server.stop();
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
