/** What the default log level shows of an incident. */
import { expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../test/cluster.ts";
import { SILENT } from "../logger.ts";
import { reportExpiry } from "./sessions/expiry-report.ts";

/** `logged` returns the lines since its last call. */
async function logging(settings: ClusterOptions = {}) {
  const lines: { readonly code?: string }[] = [];
  const note = (fields: object) => void lines.push(fields);
  const cluster = await Cluster.start({ ...settings, logger: { ...SILENT, info: note, warn: note, error: note } });
  const logged = (wanted?: string) => lines.splice(0).filter(({ code }) => wanted === undefined || code === wanted);
  return { cluster, logged };
}

it("a healthy ensemble logs nothing while its clients come, write and go", async () => {
  const { cluster, logged } = await logging();
  logged();
  for (const sid of cluster.sids) {
    const client = await cluster.open(sid);
    await cluster.ask(client, requests.create(1, `/${sid}`), requests.close(2));
    await cluster.advance(30_000);
  }
  expect(logged()).toEqual([]);
});

it("each survivor logs the loss of the leader, and names the next one", async () => {
  const { cluster, logged } = await logging();
  logged();
  cluster.crash(cluster.leader);
  await cluster.untilAllServe();
  const { leader } = cluster;
  expect(logged("ROLE_CHANGED")).toMatchObject([{ role: "looking" }, { role: "looking" }, { leader }, { leader }]);
});

it.each([false, true])("an expired session is logged once, with localSessions=%s", async (localSessions) => {
  const { cluster, logged } = await logging({ ensemble: { localSessions } });
  const client = await cluster.open(cluster.followers[0] ?? 0, { timeoutMs: 4000 });
  client.disconnect();
  await cluster.advance(10_000);
  expect(logged("SESSION_EXPIRED")).toMatchObject([{ session: client.sessionId.toString(16), timeoutMs: 4000 }]);
});

it("a session of a server with an id above 127 is logged as its client prints it", async () => {
  const { cluster, logged } = await logging({ voters: 1 });
  reportExpiry(cluster.member(1).base, { id: BigInt.asIntN(64, 0xc8a2f67084a70000n), timeoutMs: 4000 });
  expect(logged("SESSION_EXPIRED")).toMatchObject([{ session: "c8a2f67084a70000" }]);
});

it("a client that has seen newer data than the server is logged", async () => {
  const { cluster, logged } = await logging();
  await cluster.connect(cluster.leader, { lastZxidSeen: 0x7_0000_0001n });
  expect(logged("CLIENT_AHEAD")).toMatchObject([{ address: expect.any(String), seen: "0x700000001" }]);
});
