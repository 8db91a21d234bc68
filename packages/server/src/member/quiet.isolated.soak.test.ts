/** Days pass in virtual time. Under load, writes share the buffers that they keep, which hides what this finds. */
import { getHeapSpaceStatistics } from "node:v8";
import { collectGarbage } from "@rookery/stage/instances";
import { expect, it } from "vitest";
import { Cluster, requests } from "../../test/cluster.ts";

const HOUR_MS = 3_600_000;
const PING_MS = 10_000;
const WRITE_MS = 600_000;
/** For all three servers in a day. Its 144 entries do stay in the log's tail, with some 300 bytes on each server. */
const GROWTH_BYTES_MAX = 512 * 1024;

it("a quiet ensemble does not grow on its second day", { timeout: 3_600_000 }, async () => {
  // A heartbeat each second. The default of five would take longer, and show nothing else.
  const cluster = await Cluster.start({ options: { tickTimeMs: 2000 }, ensemble: { electionTimeoutMs: 10_000 } });
  cluster.network.copiesFrames = true;
  const { leader } = cluster;
  const clients = await Promise.all(cluster.sids.map((sid) => cluster.open(sid, { timeoutMs: 3 * PING_MS })));
  let writes = 0;

  async function sizesAfter(ms: number): Promise<{ heap: number; buffers: number }> {
    for (let passedMs = 0; passedMs < ms; passedMs += PING_MS) {
      const writer = passedMs % WRITE_MS === 0 ? clients[writes++ % clients.length] : undefined;
      if (writer !== undefined) expect(await cluster.ask(writer, requests.set(1, "/", "x"))).toEqual(["1: ok"]);
      for (const client of clients) client.send(requests.ping());
      await cluster.advance(PING_MS);
      for (const client of clients) client.take();
    }
    await collectGarbage();
    // V8 is still compiling the rare paths on the second day, so code does not count.
    const spaces = getHeapSpaceStatistics().filter((space) => !/code|trusted/.test(space.space_name));
    const heap = spaces.reduce((bytes, space) => bytes + space.space_used_size, 0);
    return { heap, buffers: process.memoryUsage().arrayBuffers };
  }

  const before = await sizesAfter(24 * HOUR_MS);
  const after = await sizesAfter(24 * HOUR_MS);
  const grown = { heap: after.heap - before.heap, buffers: after.buffers - before.buffers };
  console.log("bytes grown on the second day:", grown);
  expect(grown.heap).toBeLessThan(GROWTH_BYTES_MAX);
  expect(grown.buffers).toBeLessThan(GROWTH_BYTES_MAX);
  expect(cluster.leader).toBe(leader);
});
