/** How a client finds its servers and moves among them. In these tests the system resolver resolves no name. */
import { startTestGate, startTestServer, type TestServer } from "@rookery/server/testing";
import { stream } from "@rookery/stage/chance";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { connectIn } from "../src/client.ts";
import { type Environment, realEnvironment } from "../src/environment.ts";
import { addressesOf, parseSearchList, type SystemResolver, serversOfService } from "../src/servers/dns.ts";
import { parseMembers } from "../src/servers/following.ts";
import { byWeight } from "../src/servers/spread.ts";
import { startNameServer } from "./name-server.ts";
import { statesOf, untilState } from "./support.ts";

const system: SystemResolver = {
  lookup: (host) => Promise.reject(new Error(`the system does not know ${host}`)),
  searchList: async () => parseSearchList("search ns.test test # a comment\noptions ndots:5\n", {}),
};
const environment: Environment = {
  ...realEnvironment,
  resolve: async (host, isTarget) => (host === "127.0.0.1" ? [host] : addressesOf(system, host, isTarget)),
  serversOf: (service) => serversOfService(system, service),
};

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

/** Another address of the same server. */
async function gate() {
  const made = await startTestGate({ server: server.port });
  onTestFinished(() => made.stop());
  return made;
}

describe.each(["fails", "silent"] as const)("with a name server in mode %s", (mode) => {
  it.each(["dns-srv://zk.test.", "one.test:PORT"])("a client of %s reconnects in the same session", async (servers) => {
    const names = await startNameServer();
    names.hosts.add("one.test");
    names.services.set("zk.test", [[0, 1, server.port, "one.test"]]);
    await using zk = await connectIn(environment, servers.replace("PORT", String(server.port)));
    const states = statesOf(zk);
    names.mode = mode;
    await server.dropConnections({ session: zk.sessionId });
    await expect.poll(() => states).toEqual(["suspended", "connected"]);
  });

  it("host names that do not resolve hide no other server", async () => {
    (await startNameServer()).mode = mode;
    await using zk = await connectIn(environment, `_client._tcp.zk.test.,one.test,${server.connectString}`);
    expect(zk.state).toBe("connected");
  });
});

describe("SRV records", () => {
  it("SRV records are looked up by the search list, unless the name ends in a dot", async () => {
    const names = await startNameServer();
    names.services.set("_client._tcp.zk.test", [[1, 2, 2181, "one.test"]]);
    expect(await environment.serversOf("_client._tcp.zk")).toEqual([
      { host: "one.test", port: 2181, priority: 1, weight: 2 },
    ]);
    await expect(environment.serversOf("_client._tcp.zk.")).rejects.toMatchObject({ code: "ENOTFOUND" });
    expect(names.asked).toEqual(["_client._tcp.zk.ns.test", "_client._tcp.zk.test", "_client._tcp.zk"]);
  });

  it("SRV records with the target . offer no server", async () => {
    (await startNameServer()).services.set("zk.test", [[0, 0, 0, "."]]);
    await expect(environment.serversOf("zk.test.")).rejects.toThrow("the service is not available");
  });

  it("SRV records of a lower priority are used only when no other server answers", async () => {
    const [names, best, backup] = await Promise.all([startNameServer(), gate(), gate()]);
    names.hosts.add("one.test");
    names.services.set("zk.test", [
      [20, 60_000, backup.port, "one.test"],
      [10, 0, best.port, "one.test"],
    ]);
    await using zk = await connectIn(environment, "dns-srv://zk.test.");
    await best.dropConnections();
    await expect.poll(() => zk.stats.connections).toBe(2);
    expect(zk.server).toContain(`:${best.port} `);
    best.refuseConnections(true);
    await best.dropConnections();
    await expect.poll(() => zk.server).toContain(`:${backup.port} `);
  });

  it("SRV records distribute clients by weight", () => {
    const chance = stream(1);
    const hosts = [1, 3, 0].map((weight) => ({ host: "h", port: 1, weight }));
    const firsts = Array.from({ length: 4000 }, () => byWeight(hosts, () => chance.unit())[0]?.weight);
    expect(hosts.map(({ weight }) => Math.round(firsts.filter((one) => one === weight).length / 200))).toEqual([
      5, 15, 0,
    ]);
  });

  it("SRV records are followed when they change", async () => {
    const [names, next] = await Promise.all([startNameServer(), gate()]);
    names.hosts.add("one.test");
    names.services.set("zk.test", [[0, 1, server.port, "one.test"]]);
    await using zk = await connectIn(environment, "dns-srv://zk.test.", { followEnsemble: "dns", dnsRefreshMs: 20 });
    const states = statesOf(zk);
    names.services.set("zk.test", [[0, 1, next.port, "one.test"]]);
    await expect.poll(() => zk.server).toContain(`:${next.port} `);
    expect(states).toEqual([]);
  });
});

describe("a client that updateServers moves", () => {
  it("a client that updateServers moves stays connected, so that its leases last", async () => {
    const next = await gate();
    await using zk = await connectIn(environment, server.connectString);
    const states = statesOf(zk);
    zk.updateServers(next.connectString);
    await zk.sync();
    expect([zk.server, states]).toEqual([`${next.connectString} (127.0.0.1)`, []]);
  });

  it("a client that updateServers moves is suspended before its session can expire, if it finds no server", async () => {
    const next = await gate();
    next.refuseConnections(true);
    let aheadMs = 0;
    const skipping = { ...environment, nowMs: () => environment.nowMs() + aheadMs };
    await using zk = await connectIn(skipping, server.connectString, { sessionTimeoutMs: 60_000 });
    zk.updateServers(next.connectString);
    expect(zk.state).toBe("connected");
    aheadMs = 40_000;
    await untilState(zk, "suspended");
    expect(zk.stats.sessions).toBe(1);
  });
});

it("parseMembers reads the client addresses of a configuration", () => {
  const text = [
    "server.1=zk1:2888:3888:participant;0.0.0.0:2181",
    "server.2=[fd00::2]:2888:3888|b:2888:3888:observer;[0:0:0:0:0:0:0:0]:2182;2282",
    "server.3=zk3:2888:3888:participant;public3:2183",
    "server.4=zk4:2888:3888:participant",
    "version=100000000",
  ].join("\n");
  expect(parseMembers(text, false)).toEqual([
    { host: "zk1", port: 2181 },
    { host: "fd00::2", port: 2182 },
    { host: "public3", port: 2183 },
  ]);
  expect(parseMembers(text, true)).toEqual([{ host: "fd00::2", port: 2282 }]);
});
