/** `disk --memory`: random requests to a tree that is larger than the server's memory, beside the disk's limit. */
import { generate, type Load, xorshift } from "../load/generator.ts";
import { cachedReads, type LargeTree, scatteredReads, scatteredWrites } from "../load/large-tree.ts";
import type { Reading } from "../measure/figures.ts";
import { inRandomOrder, measurePairs, P50, type PairOptions, type Quantity, RATE } from "../measure/pairs.ts";
import { DiskSite } from "../peers/disk-site.ts";
import type { Subject } from "../peers/servers.ts";
import type { DiskLimits } from "../system/slow-disk.ts";

const SLICE_MS = 5000;
/** Long enough to fill the page cache. */
const FILLING_MS = 10_000;
const FULL: Load = { connections: 32, depth: 2 };
const PACED: Load = { connections: 32, depth: 160, rate: 1000 };
/** Another client, which reads one cached znode. */
const BYSTANDER: Load = { connections: 1, depth: 1, rate: 200 };

const quantity = (unit: string, better: Quantity["better"], name: string): Quantity => ({
  unit,
  better,
  of: ({ more }) => more?.[name] ?? Number.NaN,
});
const CACHED = quantity("p99 of a cached read, ms", "less", "cachedMs");
const AT_FULL_SPEED = [
  RATE,
  quantity("share of the disk's IOPS, %", "more", "diskPercent"),
  quantity("disk reads for each", "less", "readsEach"),
  CACHED,
];
const LOADS = [
  { name: "reads, full speed", load: FULL, requests: scatteredReads, quantities: AT_FULL_SPEED },
  { name: "1,000 reads a second", load: PACED, requests: scatteredReads, quantities: [P50, CACHED] },
  { name: "writes, full speed", load: FULL, requests: scatteredWrites, quantities: AT_FULL_SPEED },
  { name: "1,000 writes a second", load: PACED, requests: scatteredWrites, quantities: [P50, CACHED] },
];

/** One fresh start of a standalone server of each subject. No file is pinned. */
export async function measureBeyondMemory(
  subjects: readonly Subject[],
  limits: DiskLimits,
  options: LargeTree & PairOptions & { readonly memory: number },
): Promise<Reading[]> {
  const sites = subjects.map((subject) => new DiskSite(subject, options.data));
  try {
    await inRandomOrder(sites, async (site) => {
      await site.fill(options, limits);
      await site.limitMemory(options.memory);
      await using filling = await generate([site.server.address], FULL, (at) => scatteredReads(options, xorshift(-at)));
      await filling.slice(FILLING_MS);
    });
    const readings: Reading[] = [];
    for (const [stream, { name, load, requests, quantities }] of LOADS.entries()) {
      const requestsOf = (at: number) => requests(options, xorshift(1 + stream * load.connections + at));
      const clients = await Promise.all(sites.map((site) => connect(site, load, requestsOf, limits.iops)));
      const loaded = clients.map((client) => client.loaded);
      readings.push(...(await measurePairs({ name, quantities, sliceMs: SLICE_MS }, loaded, options)));
      await Promise.all(clients.map((client) => client.close()));
    }
    return readings;
  } finally {
    for (const site of sites) await site.remove();
  }
}

/** The clients of one load and the bystander. */
async function connect(site: DiskSite, load: Load, requestsOf: Parameters<typeof generate>[2], iops: number) {
  const main = await generate([site.server.address], load, requestsOf);
  const bystander = await generate([site.server.address], BYSTANDER, cachedReads);
  const loaded = site.loadedBy(async (ms) => {
    const before = site.disk.counts();
    const [slice, cached] = await Promise.all([main.slice(ms), bystander.slice(ms)]);
    const after = site.disk.counts();
    const reads = after.reads - before.reads;
    const perSecond = (1000 * (reads + after.writes - before.writes)) / slice.ms;
    const more = {
      diskPercent: iops === 0 ? 0 : (100 * perSecond) / iops,
      readsEach: reads / slice.latencies.count,
      cachedMs: cached.latencies.percentileUs(0.99) / 1000,
    };
    return { ...slice, more };
  });
  const close = async () => {
    site.signal("SIGCONT");
    await Promise.all([main[Symbol.asyncDispose](), bystander[Symbol.asyncDispose]()]);
  };
  return { loaded, close };
}
