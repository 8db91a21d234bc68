import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import type { AdminApi } from "@rookery/server";
import { expect, it, onTestFinished } from "vitest";
import { Ensemble } from "./ensemble.ts";
import type { History } from "./event-history.ts";
import { notServing } from "./refusal.ts";

/** Server 1 of three that accept only TLS clients. Nobody can ask them for metrics. */
function apiOf(leader: number, missing: readonly number[]): AdminApi {
  const members = [1, 2, 3].map((sid) => ({ sid, host: `h${sid}`, role: "participant" }));
  const total = { count: 0, sum: 0 };
  return {
    configuration: () => ({ ensemble: { members }, clientPort: -1 }),
    server: () => ({ sid: 1, mode: "follower", zxid: 5n, version: "3.9.5-1", latencyMs: { average: 0, max: 0 } }),
    console: {
      clientAddress: undefined,
      moment: () => ({ leader, missing, serving: true, behind: 0, behindMs: 0, latency: total, flushes: total }),
      freeBytes: () => 1,
    },
  } as unknown as AdminApi;
}

it("the ensemble view shows roles and missing servers when they accept only TLS clients", async () => {
  const ensemble = new Ensemble({ lostSince: new Map([[3, 700]]) } as unknown as History, () => 1000);
  const servers = await ensemble.poll(apiOf(2, [3]));
  expect(servers.map(({ port, role, silentSince }) => [port, role, silentSince])).toEqual([
    [undefined, "follower", undefined],
    [undefined, "leader", undefined],
    [undefined, undefined, 700],
  ]);
});

it("the ensemble view does not assume its own client port for other servers on its host", async () => {
  const members = [1, 2, 3].map((sid) => ({ sid, host: "127.0.0.1", role: "participant" }));
  const port = { ...apiOf(0, [2, 3]), configuration: () => ({ clientPort: 1, ensemble: { members } }) };
  const ensemble = new Ensemble({ lostSince: new Map() } as unknown as History, () => 1000);
  expect((await ensemble.poll(port as unknown as AdminApi)).map(({ port }) => port)).toEqual([1, undefined, undefined]);
});

const OWN_REASON = "Server 3 is the leader. This server serves no clients until it has caught up.";

/** Server 1 does not serve, and neither does server 2, which gives this answer to `well`. */
async function beside(well: string, leader: number): Promise<AdminApi> {
  const other = createServer((socket) => {
    socket.once("data", (word) => {
      socket.end(`${word}` === "well" ? well : "This ZooKeeper instance is not currently serving requests\n");
    });
  });
  await once(other.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void other.close());
  const clientPort = (other.address() as AddressInfo).port;
  const members = [
    { sid: 1, host: "127.0.0.1", role: "participant" },
    { sid: 2, host: "127.0.0.1", role: "participant", clientPort },
  ];
  const api = apiOf(leader, []);
  const moment = { ...api.console.moment(), serving: false };
  return {
    ...api,
    configuration: () => ({ ensemble: { members }, clientPort: -1 }),
    health: () => [{ name: "leader", ok: false, why: OWN_REASON }],
    console: { ...api.console, moment: () => moment },
  } as unknown as AdminApi;
}

it.each([
  { leader: 3, well: "It is installing it.\n", role: "not serving", problem: "It is installing it." },
  { leader: 3, well: "", role: "not serving", problem: undefined },
  { leader: 0, well: "There is no leader.\n", role: "no leader", problem: "There is no leader." },
])(
  "the ensemble view shows servers that do not serve with their own reasons: %j",
  async ({ leader, well, ...shown }) => {
    const ensemble = new Ensemble({ lostSince: new Map() } as unknown as History, () => 1000);
    expect(await ensemble.poll(await beside(well, leader))).toMatchObject([
      { role: shown.role, problem: OWN_REASON },
      shown,
    ]);
  },
);

it("the console refuses a request with the server's own reason for not serving", async () => {
  expect(notServing(await beside("", 3)).message).toBe(`This server cannot do that at the moment: ${OWN_REASON}`);
});
