/**
 * ZooKeeper lists a session's ephemerals in the transaction that ends it, and cannot read that transaction if it
 * exceeds `jute.maxbuffer` (ZOOKEEPER-4306). comparison.md says that Rookery has no such limit.
 */
import { OpCode } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { expect, it } from "vitest";
import { ask, createZnode, ELECTION_TIMEOUT, readZnode, useRookery } from "../../test/processes.ts";

/** Together 2.3 MB, which is more than twice the default `jute.maxbuffer`. */
const EPHEMERALS = 2300;
const PATH_BYTES = 1000;
const EPHEMERAL = 1;
const EVENTUALLY = { timeout: 120_000, interval: 200 };

const { startDev } = useRookery();

it("three servers remove 2.3 MB of ephemeral names of a dead session, and serve on, also after a restart", async () => {
  const ensemble = await startDev("--", ELECTION_TIMEOUT);
  await ensemble.said("Ready.");
  const ports = [0, 1, 2].map((offset) => ensemble.clientPort + offset);
  for (const port of ports) await expect.poll(() => ask(port, "srvr"), EVENTUALLY).toMatch(/^Mode: (leader|follower)/m);
  const owner = await RawClient.open(ensemble.clientPort, { timeoutMs: 10_000 });
  await owner.create("/owned");
  const paths = Array.from({ length: EPHEMERALS }, (_, index) => `/owned/${index}-`.padEnd(PATH_BYTES, "x"));
  await Promise.all(paths.map((path) => owner.create(path, EPHEMERAL)));
  const { stat } = await owner.call(OpCode.exists, { path: "/owned", watch: false });
  expect(stat.numChildren).toBe(EPHEMERALS);

  owner.drop();
  for (const port of ports) await expect.poll(() => childrenAt(port), EVENTUALLY).toBe(0);
  await createZnode(ensemble.clientPort, "/before", "kept");

  for (const sid of [1, 2, 3]) {
    ensemble.type(`k ${sid}`);
    await ensemble.said(`server ${sid} was killed`);
  }
  for (const sid of [1, 2, 3]) ensemble.type(`s ${sid}`);
  for (const port of ports) {
    await expect.poll(() => readZnode(port, "/before"), EVENTUALLY).toBe("kept");
    await expect.poll(() => childrenAt(port), EVENTUALLY).toBe(0);
  }
}, 600_000);

async function childrenAt(port: number): Promise<number> {
  const client = await RawClient.open(port);
  const { stat } = await client.call(OpCode.exists, { path: "/owned", watch: false }).finally(() => client.drop());
  return stat.numChildren;
}
