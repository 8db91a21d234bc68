/**
 * Three servers with little memory and a slow disk hold a tree that is far larger than their memory. No election may
 * take place.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { stream } from "@rookery/stage/chance";
import { dropCaches } from "@rookery/testkit/cgroups";
import { exitOnSignals, temporaryDirectory } from "@rookery/testkit/cleanup";
import { describeFlags, readFlags, text, UsageError, type Values, wholeNumber } from "@rookery/testkit/flags";
import { NotRun, until } from "@rookery/testkit/process";
import { fourLetterWord, planEnsemble, rookery, type Server } from "@rookery/testkit/server";
import { CHILDREN, createTree, kindsOf, use } from "./clients.ts";
import { limitedBy } from "./control-groups.ts";

const MIB = 2 ** 20;
const CATCH_UP_MS = 120_000;
const FLAGS = {
  znodes: wholeNumber("of 100 bytes each", 5_000_000, CHILDREN, 100_000_000),
  "memory-mib": wholeNumber("of each server, with its page cache", 256, 64, 2 ** 20),
  "read-iops": wholeNumber("of each server's disk, which also reads at most 50 MiB a second", 300, 1, 1e6),
  seconds: wholeNumber("of random requests, after a restart with an empty page cache", 120, 1, 86_400),
  watches: wholeNumber("that one client of each server restores at once", 100, 1, 20_000),
  seed: wholeNumber("of those requests", 1, 0, 2 ** 32 - 1),
  directory: text("keeps the tree there, and goes on with one that it finds", "path"),
  "create-election-ms": wholeNumber("electionTimeout while the tree is created, for a busy machine", 2000, 500, 9000),
};

exitOnSignals();
process.exit(await main(process.argv.slice(2)));

async function main(words: readonly string[]): Promise<number> {
  if (words.includes("--help")) {
    console.log(`pnpm large-tree [flags]: three servers with a tree larger than memory\n\n${describeFlags(FLAGS)}`);
    return 0;
  }
  try {
    await run(readFlags(words, FLAGS));
    console.log("PASSED");
    return 0;
  } catch (error) {
    console.error(`${error instanceof NotRun ? "not run" : "FAILED"}: ${(error as Error).message}`);
    if (error instanceof NotRun) return process.env.CI === "true" ? 1 : 77;
    return error instanceof UsageError ? 2 : 1;
  }
}

async function run(options: Values<typeof FLAGS>): Promise<void> {
  const directory = resolve(options.directory ?? temporaryDirectory("rookery-large-tree-"));
  const limits = { memoryBytes: options["memory-mib"] * MIB, readsPerSecond: options["read-iops"] };
  const servers = await planEnsemble(3, { directory, settings: { initLimit: 10, syncLimit: 5, logLevel: "info" } });
  for (const [at, server] of servers.entries()) {
    const prefix = limitedBy(`rookery-large-tree-${process.pid}-${at + 1}`, {
      ...limits,
      directory,
      readBytesPerSecond: 50 * MIB,
    });
    server.program = (config) => [...prefix, ...rookery()(config)];
    server.configure({ electionTimeout: options["create-election-ms"] });
  }
  const parents = Math.floor(options.znodes / CHILDREN);
  const onParent = (count: number) => count % 500 === 0 && console.log(`  ${count * CHILDREN} znodes`);
  await phase("create", servers, () => createTree((servers[0] as Server).port, parents, onParent));
  for (const server of servers) server.configure();
  dropCaches(directory);
  await phase("serve", servers, async () => {
    const kinds = Object.entries(kindsOf(options.watches)).map(async ([name, kind]) => {
      const clients = servers.flatMap(({ port }, server) =>
        Array.from({ length: kind.clients }, (_, client) =>
          use(port, kind, parents, stream(options.seed, `${name} ${server} ${client}`), options.seconds * 1000),
        ),
      );
      const latencies = await Promise.all(clients).catch((error: Error) => {
        throw new Error(`${name}: ${error.message}`);
      });
      const sorted = Float64Array.from(latencies.flat()).sort();
      const times = [0.5, 0.99, 1].map((share) => sorted[Math.ceil(share * sorted.length) - 1]?.toFixed(0));
      return `  ${name}: ${sorted.length} requests, p50 / p99 / max ${times.join(" / ")} ms`;
    });
    console.log((await Promise.all(kinds)).join("\n"));
  });
}

/** Starts the servers, runs `work`, and stops them. Rejects if a server has started an election meanwhile. */
async function phase(name: string, servers: readonly Server[], work: () => Promise<void>): Promise<void> {
  const beganMs = performance.now();
  const seconds = () => ((performance.now() - beganMs) / 1000).toFixed(0);
  try {
    await Promise.all(servers.map((server) => server.start().serving()));
    console.log(`${name}: the servers are up after ${seconds()} s`);
    const elections = async () => (await Promise.all(servers.map((server) => metric(server, "looking_count")))).join();
    const before = await elections();
    await work();
    const after = await elections();
    if (after !== before) throw new Error(`the counts of elections went from ${before} to ${after}`);
    for (const server of servers) console.log(`  ${await usageOf(server)}`);
    console.log(`${name}: no election in ${seconds()} s`);
    await Promise.all(servers.map((server) => server.stop()));
  } catch (error) {
    for (const { port, process } of servers) {
      const end = process.isRunning ? "running" : (await process.ended).status;
      console.error(`server on port ${port} (${end}):\n${process.output.slice(-4000)}`);
    }
    throw error;
  } finally {
    await Promise.all(servers.map((server) => server.kill()));
  }
}

async function usageOf(server: Server): Promise<string> {
  const proc = (file: string) => readFileSync(`/proc/${server.process.pid}/${file}`, "utf8");
  const [userTicks, systemTicks] = proc("stat").split(" ").slice(13, 15).map(Number) as [number, number];
  const anonymousKib = Number(/RssAnon:\s+(\d+)/.exec(proc("status"))?.[1]);
  return [
    `${await metric(server, "znode_count")} znodes`,
    `state ${Math.round((await metric(server, "state_file_bytes")) / MIB)} MiB`,
    `anonymous memory ${Math.round(anonymousKib / 1024)} MiB`,
    `longest pause ${await metric(server, "max_jvm_pause_time_ms")} ms`,
    `CPU ${Math.round((userTicks + systemTicks) / 100)} s`,
  ].join(", ");
}

/**
 * A quorum does not wait for its slowest follower, so one can lag behind writes at full speed. It reports no metrics
 * until it has caught up.
 */
async function metric({ port, process }: Server, name: string): Promise<number> {
  let value: string | undefined;
  const reports = async (): Promise<boolean> => {
    value = new RegExp(`^zk_${name}\t(\\d+)$`, "m").exec(await fourLetterWord(port, "mntr"))?.[1];
    return value !== undefined;
  };
  await until(`the server on port ${port} to report ${name}`, [process], reports, { timeoutMs: CATCH_UP_MS });
  return Number(value);
}
