/** Measures one Rookery and one ZooKeeper with the tree of the size check, and prints the benchmark page's table. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@rookery/client";
import { stream } from "@rookery/stage/chance";
import { exitOnSignals, temporaryDirectory } from "@rookery/testkit/cleanup";
import { readFlags, wholeNumber } from "@rookery/testkit/flags";
import { freePort } from "@rookery/testkit/ports";
import { start } from "@rookery/testkit/process";
import { rookeryCommand, Server } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { TIMEOUT_MS } from "./site.ts";
import { BATCH, createTree, dataOf, pathOf, withClient } from "./tree.ts";

const FLAGS = { znodes: wholeNumber(`rounded up to a multiple of ${BATCH}`, 10_000_000, 10_000, 1e8) };
/** About 1.7 times what the tree needs. */
const HEAP_MIB = { base: 1000, perMillion: 600 };
/** The JVM needs many seconds to compile the path of a request. */
const WARM_UP_ROUNDS = 7;
const ROUNDS = WARM_UP_ROUNDS + 5;
const ROUND_MS = 3000;
const IN_FLIGHT = 256;

const znodes = BATCH * Math.ceil(readFlags(process.argv.slice(2), FLAGS).znodes / BATCH);
const chance = stream(1, "comparison");
exitOnSignals();
await compare(temporaryDirectory("rookery-comparison-"));
process.exit(0);

async function compare(directory: string): Promise<void> {
  const heapMib = HEAP_MIB.base + Math.ceil((HEAP_MIB.perMillion * znodes) / 1e6);
  const program = await zookeeper({ flags: [`-Xmx${heapMib}m`] });
  const theirs = new Server(await freePort(), { program, directory: join(directory, "zookeeper") });
  const ours = new Server(await freePort(), { directory: join(directory, "rookery") });
  const both = [theirs, ours];
  await ours.start().serving();
  await withClient(ours.address, (client) => createTree(client, znodes));
  await command("export", theirs.dataDir, "--config", ours.config);
  // ZooKeeper writes a snapshot of its own when it starts.
  await theirs.start().serving({ timeoutMs: TIMEOUT_MS });
  const snapshotMib = newestSnapshotBytes(theirs) / 2 ** 20;
  console.log("|  | ZooKeeper | Rookery |\n| --- | ---: | ---: |");
  printRow("random reads/s", await rates(both, (client, znode) => client.get(pathOf(znode))));
  printRow("random writes/s", await rates(both, (client, znode) => client.set(pathOf(znode), dataOf(znode, 1))));
  printRow("anonymous memory after those, MiB", both.map(anonymousMib));
  await Promise.all(both.map((server) => server.kill()));
  const directoryMib = Number.parseInt(execFileSync("du", ["-sm", ours.dataDir], { encoding: "utf8" }), 10);
  printRow("disk space, MiB: one snapshot, and the whole data directory", [snapshotMib, directoryMib]);
  const imported = await secondsOf(() => command("import", theirs.dataDir, "--data-dir", join(directory, "imported")));
  const restarts = [];
  for (const server of both) {
    restarts.push(
      await secondsOf(async () => {
        await server.start().serving({ timeoutMs: TIMEOUT_MS });
        await withClient(server.address, (client) => client.get(pathOf(0)));
      }),
    );
  }
  printRow("first reply after a kill, s", restarts);
  printRow("anonymous memory then, MiB", both.map(anonymousMib));
  printRow("that start of ZooKeeper, and `rookery import` of the same files, s", [restarts[0] as number, imported]);
}

/** The median rate of each server. They take turns. */
async function rates(servers: readonly Server[], act: (client: Client, znode: number) => Promise<unknown>) {
  const rounds = servers.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [at, { address }] of servers.entries()) {
      const rate = await withClient(address, async (client) => {
        const untilMs = performance.now() + ROUND_MS;
        let count = 0;
        const lane = async () => {
          for (; performance.now() < untilMs; count++) await act(client, chance.below(znodes));
        };
        const seconds = await secondsOf(() => Promise.all(Array.from({ length: IN_FLIGHT }, lane)));
        return count / seconds;
      });
      if (round >= WARM_UP_ROUNDS) rounds[at]?.push(rate);
    }
  }
  return rounds.map((all) => all.sort((a, b) => a - b)[all.length >> 1] as number);
}

async function command(...args: readonly string[]): Promise<void> {
  const running = start(rookeryCommand(args), { input: "" });
  const { code } = await running.exit({ timeoutMs: TIMEOUT_MS });
  if (code !== 0) throw running.error(`ended with ${code}`);
}

async function secondsOf(act: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await act();
  return (performance.now() - beganMs) / 1000;
}

function newestSnapshotBytes({ dataDir }: Server): number {
  const directory = join(dataDir, "version-2");
  const names = readdirSync(directory).filter((name) => name.startsWith("snapshot."));
  return statSync(join(directory, names.sort().at(-1) as string)).size;
}

function anonymousMib(server: Server): number {
  return Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${server.process.child.pid}/status`, "utf8"))?.[1]) / 1024;
}

function printRow(name: string, values: readonly number[]): void {
  console.log(
    `| ${name} | ${values.map((value) => value.toLocaleString("en", { maximumSignificantDigits: 3 })).join(" | ")} |`,
  );
}
