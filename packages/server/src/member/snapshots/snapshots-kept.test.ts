import { expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";

// kills mutation: reuse-finished-transfer
it("a fifth server gets a snapshot at once, although four finished transfers are still kept", async () => {
  const cluster = await Cluster.start({ observers: 5, ports: { logEntriesKept: 2, limits: { tailEntries: 2 } } });
  const behind = [4, 5, 6, 7, 8];
  for (const sid of behind) cluster.crash(sid);
  const client = await cluster.open(cluster.leader);
  for (let xid = 1; xid <= 30; xid++) await cluster.ask(client, requests.create(xid, `/n${xid}`));
  await cluster.rows(cluster.leader);
  for (const sid of behind) {
    await cluster.restart(sid);
    await cluster.until(() => cluster.serves(sid), 1000);
  }
  expect(cluster.member(cluster.leader).base.stats.metrics.snap_count).toBe(behind.length);
});
