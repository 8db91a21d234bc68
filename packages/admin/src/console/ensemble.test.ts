import type { AdminPort } from "@rookery/server";
import { expect, it } from "vitest";
import { Ensemble } from "./ensemble.ts";
import type { History } from "./history.ts";

/** Server 1 of three that accept only TLS clients. Nobody can ask them for metrics. */
function portOf(leader: number, missing: readonly number[]): AdminPort {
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
  } as unknown as AdminPort;
}

it("the ensemble view shows roles and missing servers when they accept only TLS clients", async () => {
  const ensemble = new Ensemble({ lostSince: new Map([[3, 700]]) } as unknown as History, () => 1000);
  const servers = await ensemble.poll(portOf(2, [3]));
  expect(servers.map(({ port, role, silentSince }) => [port, role, silentSince])).toEqual([
    [undefined, "follower", undefined],
    [undefined, "leader", undefined],
    [undefined, undefined, 700],
  ]);
});

it("the ensemble view does not assume its own client port for other servers on its host", async () => {
  const members = [1, 2, 3].map((sid) => ({ sid, host: "127.0.0.1", role: "participant" }));
  const port = { ...portOf(0, [2, 3]), configuration: () => ({ clientPort: 1, ensemble: { members } }) };
  const ensemble = new Ensemble({ lostSince: new Map() } as unknown as History, () => 1000);
  expect((await ensemble.poll(port as unknown as AdminPort)).map(({ port }) => port)).toEqual([
    1,
    undefined,
    undefined,
  ]);
});
