/** `followEnsemble: "config"` where the members' own addresses do not answer the client, as behind a load balancer. */
import { connect, createServer } from "node:net";
import { startTestEnsemble, startTestGate } from "@rookery/server/testing";
import { expect, it, onTestFinished } from "vitest";
import { connectIn } from "../src/client.ts";
import { type Environment, realEnvironment } from "../src/environment.ts";
import { untilState } from "./support.ts";

/** A client of the gate whose connections to any other address open and stay silent. */
async function behindBalancer() {
  const ensemble = await startTestEnsemble();
  const gate = await startTestGate({ server: (await ensemble.leader()).port });
  const silent = createServer((socket) => socket.on("error", () => {}).resume());
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const dials: ("balancer" | "member")[] = [];
  const environment: Environment = {
    ...realEnvironment,
    dial(address, host, tls) {
      dials.push(host.port === gate.port ? "balancer" : "member");
      if (host.port === gate.port) return realEnvironment.dial(address, host, tls);
      return connect((silent.address() as { port: number }).port, "127.0.0.1");
    },
  };
  const zk = await connectIn(environment, gate.connectString, { followEnsemble: "config", sessionTimeoutMs: 40_000 });
  onTestFinished(async () => {
    await zk.close();
    silent.close();
    await Promise.all([gate.stop(), ensemble.stop()]);
  });
  // The configuration is read first.
  await zk.sync();
  dials.length = 0;
  return { zk, gate, dials };
}

it("a client that follows the configuration tries the last working address before the members' addresses", async () => {
  const { zk, gate, dials } = await behindBalancer();
  await Promise.all([untilState(zk, "suspended"), gate.dropConnections()]);
  await zk.sync();
  expect(dials).toEqual(["balancer"]);
});

it("a client that follows the configuration retries the last working address while a member is silent", async () => {
  const { zk, gate, dials } = await behindBalancer();
  gate.refuseConnections(true);
  await Promise.all([untilState(zk, "suspended"), gate.dropConnections()]);
  await expect.poll(() => dials).toContain("member");
  gate.heal();
  await zk.sync();
  expect([zk.stats.sessions, dials.at(-1)]).toEqual([1, "balancer"]);
  expect(dials.filter((dial) => dial === "member").length).toBeLessThan(3);
});
