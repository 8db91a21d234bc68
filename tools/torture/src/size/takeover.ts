/** Rookery takes over a large, busy ZooKeeper ensemble, and gives it back, as from-zookeeper.md says. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createCgroup, inCgroup } from "@rookery/testkit/cgroups";
import { type Process, run, start, until } from "@rookery/testkit/process";
import { planEnsemble, rookeryCommand, type Server, type Settings } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { Load } from "./load.ts";
import type { SizeOptions } from "./operation.ts";
import { TIMEOUT_MS } from "./site.ts";
import { demand, Steps, secondsText } from "./steps.ts";
import { compareTree, createTree, WIDE, WIDE_CHILDREN, withClient } from "./tree.ts";

const ENV = { ROOKERY_TAKEOVER_CREDENTIALS: "rookery:a-password-of-the-test" };
/** The rollback may pause writes for so many times as long as it has announced. */
const PAUSE_FACTOR_MAX = 1.5;
/** Each `status` starts a process, whose CPU time the copies need. */
const STATUS_EVERY_MS = 5000;
/** Three ZooKeepers with ten million znodes must fit on one machine, so the heaps are nearly full. */
const HEAP_MIB = { base: 1000, perMillion: 430 };
/** Without these, the collector would mark such a heap without a pause. */
const FULL_HEAP_FLAGS = ["-XX:-G1UseAdaptiveIHOP", "-XX:InitiatingHeapOccupancyPercent=88", "-XX:G1ReservePercent=5"];
/** What the creation of a znode takes in ZooKeeper's log. */
const LOGGED_BYTES = 170;

export async function runTakeover({ directory, znodes }: SizeOptions): Promise<void> {
  const heapMib = HEAP_MIB.base + Math.ceil((HEAP_MIB.perMillion * (znodes + WIDE_CHILDREN)) / 1e6);
  // Two ZooKeepers and Rookery for each host. The cgroup also ends the ZooKeepers that Rookery starts.
  const cgroup = createCgroup(`rookery-size-${process.pid}`, 3 * 3 * heapMib);
  const program = await zookeeper({ flags: [`-Xmx${heapMib}m`, ...FULL_HEAP_FLAGS] });
  const hosts = await planEnsemble(3, {
    directory,
    program: (config) => inCgroup(cgroup, program(config)),
    settings: { initLimit: 10, syncLimit: 5, ...snapshotSettings(znodes) },
  });
  await Promise.all(hosts.map((host) => host.start().serving()));
  const addresses = hosts.map(({ address }) => address).join();
  const checksum = await withClient(addresses, async (client) => {
    await createTree(client, znodes);
    return compareTree(client, { versions: new Uint32Array(znodes), mzxids: new BigUint64Array(znodes) });
  });
  const load = await Load.start(addresses, znodes);
  const steps = new Steps(load);
  const first = hosts[0] as Server;
  const agents: Process[] = [];
  await steps.run("Rookery copies the data", async () => {
    await Promise.all(hosts.map((host) => takeover(host, "check")));
    for (const host of hosts) {
      const command = inCgroup(cgroup, rookeryCommand(["serve", "--config", host.config]));
      agents.push(start(command, { env: ENV, logFile: join(host.directory, "rookery.log") }));
    }
    const isReady = async () => {
      await sleep(STATUS_EVERY_MS);
      return (await run(takeoverCommand(first, "status"), { env: ENV })).code === 0;
    };
    await until("all copies", agents, isReady, { timeoutMs: TIMEOUT_MS });
  });
  await steps.run("the cutover", () => takeover(first, "go"));
  let announcedMs = 0;
  const { pauseMs } = await steps.run("the rollback", async () => {
    announcedMs = 1000 * Number(/writes will pause for about (\d+) s/.exec(await takeover(first, "return"))?.[1]);
  });
  await steps.finish();
  console.log("  every ZooKeeper has the same tree");
  for (const host of hosts) {
    await withClient(host.address, async (client) => {
      demand((await compareTree(client, load.expected())) === checksum, `the Stats on ${host.address} have changed`);
      demand((await client.exists(WIDE))?.numChildren === WIDE_CHILDREN, `${host.address} lacks children of ${WIDE}`);
    });
  }
  cgroup.remove();
  demand(
    pauseMs <= PAUSE_FACTOR_MAX * announcedMs,
    `the rollback announced a pause of ${secondsText(announcedMs)}, and paused for ${secondsText(pauseMs)}`,
  );
}

/**
 * By default ZooKeeper would write a snapshot of a larger tree all the time, and fill the disk with them. With these
 * settings it writes one while the second half of the tree is created, and few after that.
 */
function snapshotSettings(znodes: number): Settings {
  return znodes <= 1e6 ? {} : { snapCount: znodes / 4, snapSizeLimitInKb: Math.ceil((znodes * LOGGED_BYTES) / 1024) };
}

function takeoverCommand({ config }: Server, name: string) {
  return rookeryCommand(["takeover", name, "--config", config]);
}

/** Runs a command that must succeed. Returns and prints its output. */
async function takeover(host: Server, name: string): Promise<string> {
  const running = start(takeoverCommand(host, name), { env: ENV, input: "" });
  const { code } = await running.exit({ timeoutMs: TIMEOUT_MS });
  if (code !== 0) throw running.error(`ended with ${code}`);
  if (name !== "check") console.log(running.output.trimEnd().replace(/^/gm, "    > "));
  return running.output;
}
