/** A cache spread over nodes: started as a node, or as a program that uses the cache. */
import { setTimeout as pause } from "node:timers/promises";
import { openClient, type ProgramContext, runProgram, UsageError } from "../support/program.ts";
import { CacheClient } from "./cache-client.ts";
import { runNode } from "./node.ts";

const KEYS = 1000;
const REPORT_MS = 1000;
/** How many reads are in flight at a time. */
const CONCURRENCY = 20;

await runProgram({
  usage: `Usage: node dist/cache/main.js node NAME [--store redis|in-process] [--weight NUMBER] [--megabytes COUNT] [--root PATH]
       node dist/cache/main.js load [--root PATH]

A node starts redis-server, or keeps the values itself, and registers. A load reads ${KEYS} values through the cache, again and
again, and prints the hit rate each second.
  --store      the storage backend (redis if it is installed)
  --weight     its share of the keys, compared with the others' (1)
  --megabytes  the memory limit (64)
  --root       the znode that nodes are registered below (/caches)`,
  flags: ["store", "weight", "megabytes", "root"],
  async run(args, context) {
    const { signal, out } = context;
    const root = args.text("root", "/caches");
    if (args.first === "load") {
      args.exactly(1);
      await load(root, context);
    } else if (args.first === "node") {
      const [, id] = args.exactly(2) as [string, string];
      if (id.includes("/")) throw new UsageError(`${id} must be a name without slashes.`);
      const store = args.text("store");
      if (store !== undefined && store !== "redis" && store !== "in-process")
        throw new UsageError(`--store is ${store}: it must be redis or in-process.`);
      const weight = args.integer("weight", 1, 1);
      const bytesMax = args.integer("megabytes", 64, 1) * 2 ** 20;
      await using client = await openClient(context);
      await runNode({ client, root, id, weight, bytesMax, store, out, signal });
    } else throw new UsageError("Specify a command: node or load.");
  },
});

async function load(root: string, context: ProgramContext): Promise<void> {
  const { signal, out } = context;
  await using client = await openClient(context);
  await using cache = new CacheClient(client, {
    root,
    onRing: ({ nodes, moved }) =>
      out(`nodes: ${nodes.join(", ") || "none"}; ${(moved * 100).toFixed(1)} % of the keys moved to another node`),
  });
  await cache.ready(signal);
  // Stands in for a slow database.
  const source = async (key: string) => {
    await pause(5);
    return `value of ${key}`;
  };
  let before = cache.stats;
  let reportedMs = performance.now();
  for (let at = 0; ; at = (at + CONCURRENCY) % KEYS) {
    const keys = Array.from({ length: CONCURRENCY }, (_, offset) => `product-${at + offset}`);
    await Promise.all(keys.map((key) => cache.through(key, source)));
    if (performance.now() - reportedMs >= REPORT_MS) {
      const { hits, misses, fallbacks } = cache.stats;
      const hit = hits - before.hits;
      const missed = misses - before.misses;
      const share = ((hit * 100) / (hit + missed)).toFixed(1);
      out(`${hit + missed} reads, ${share} % cached, ${fallbacks - before.fallbacks} calls served by fallback nodes`);
      before = cache.stats;
      reportedMs = performance.now();
    }
    await pause(2, undefined, { signal });
  }
}
