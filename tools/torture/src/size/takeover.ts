/** Rookery takes over a large, busy ZooKeeper ensemble, and gives it back, as from-zookeeper.md says. */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { createCgroup, inCgroup } from "@rookery/testkit/cgroups";
import { type Process, start, until } from "@rookery/testkit/process";
import { planEnsemble, rookeryCommand, type Server, type Settings } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { Load } from "./load.ts";
import type { SizeOptions } from "./operation.ts";
import { demand, judge, reporting, secondsText, timed } from "./report.ts";
import { TIMEOUT_MS } from "./site.ts";
import { Steps } from "./steps.ts";
import { compareTree, fill, WIDE, WIDE_CHILDREN, withClient } from "./tree.ts";

const ENV = { ROOKERY_TAKEOVER_CREDENTIALS: "rookery:a-password-of-the-test" };
/** The rollback may pause writes for so many times as long as it has announced. */
const PAUSE_FACTOR_MAX = 1.5;
/** Each command starts a process, whose CPU time the copies need. */
const ASK_EVERY_MS = 5000;
const ATTEMPTS = 30;
const LINE_CHARS_MAX = 200;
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
    settings: { ...limitSettings(znodes), ...snapshotSettings(znodes) },
  });
  await Promise.all(hosts.map((host) => host.start().serving()));
  const addresses = hosts.map(({ address }) => address).join();
  const checksum = await fill(addresses, znodes);
  const load = await Load.start(addresses, znodes, sessionTimeoutMs(znodes));
  const steps = new Steps(load);
  const first = hosts[0] as Server;
  const agents: Process[] = [];
  const runStep = (name: string, work: () => Promise<unknown>) =>
    steps.run(name, () => reporting(() => agents.map((agent) => `\n      ${lastLineOf(agent)}`).join(""), work));
  // All hosts have the same tree to read, and `status` repeats the other checks on each.
  await steps.run("the check", () =>
    takeover(first, ["check"], (output) => !output.includes("Rookery can") || output.includes("try again")),
  );
  await runStep("Rookery copies the data", async () => {
    for (const host of hosts) {
      const command = inCgroup(cgroup, rookeryCommand(["serve", "--config", host.config]));
      agents.push(start(command, { env: ENV, logFile: join(host.directory, "rookery.log") }));
    }
    const following = new Set<Process>();
    await until(
      "all copies",
      agents,
      async () => {
        await sleep(1000);
        for (const agent of agents) if (agent.output.includes("Rookery follows")) following.add(agent);
        return following.size === agents.length;
      },
      { timeoutMs: TIMEOUT_MS },
    );
    await untilSays(first, ["status"], "Next: rookery takeover go");
  });
  await runStep("the cutover", () => takeover(first, ["go"], (output) => output.includes("The takeover is refused")));
  // A connection attempt that the cutover has interrupted may leave a session behind, until its timeout.
  await runStep("the rollback's dry run", () => untilSays(first, ["return", "--dry-run"], "have longer timeouts"));
  let announcedMs = 0;
  const { pauseMs } = await runStep("the rollback", async () => {
    const estimates = [
      ...(await takeover(first, ["return"], isUnasked)).matchAll(/writes will pause for about (\d+) s/g),
    ];
    announcedMs = 1000 * Number(estimates.at(-1)?.[1]);
  });
  judge(
    pauseMs <= PAUSE_FACTOR_MAX * announcedMs,
    `the rollback announced a pause of ${secondsText(announcedMs)}, and paused for ${secondsText(pauseMs)}`,
  );
  await steps.finish();
  const expected = load.expected();
  const compare = ({ address }: Server) =>
    withClient(address, async (client) => {
      demand((await compareTree(client, expected)) === checksum, `the Stats on ${address} have changed`);
      demand((await client.exists(WIDE))?.numChildren === WIDE_CHILDREN, `${address} lacks children of ${WIDE}`);
    });
  await timed("every ZooKeeper has the same tree", () => Promise.all(hosts.map(compare)));
  cgroup.remove();
}

/** A server has not answered in time, so that nothing was changed. */
function isUnasked(output: string): boolean {
  return output.includes("does not answer. Start it") || output.includes("rookery: The ensemble is ZooKeeper's");
}

/** Longer than the pause that the rollback announces, as the manual asks. */
function sessionTimeoutMs(znodes: number): number {
  return 40_000 * Math.ceil(znodes / 1e6);
}

/**
 * A large tree needs longer limits in any ZooKeeper. Its followers wait while a new leader writes a snapshot, and a full
 * garbage collection takes seconds for each million znodes.
 */
function limitSettings(znodes: number): Settings {
  const millions = Math.ceil(znodes / 1e6);
  return { initLimit: 20 * millions - 10, syncLimit: 5 * millions, maxSessionTimeout: sessionTimeoutMs(znodes) };
}

/**
 * By default ZooKeeper would write a snapshot of a larger tree all the time, and fill the disk with them. With these
 * settings it writes one while the second half of the tree is created, and few after that.
 */
function snapshotSettings(znodes: number): Settings {
  return znodes <= 1e6 ? {} : { snapCount: znodes / 4, snapSizeLimitInKb: Math.ceil((znodes * LOGGED_BYTES) / 1024) };
}

function lastLineOf({ output }: Process): string {
  return output.trimEnd().split("\n").at(-1)?.slice(-LINE_CHARS_MAX) ?? "";
}

/** Repeats a command that changes nothing, until its output has the text. */
function untilSays(host: Server, words: readonly string[], text: string): Promise<string> {
  return takeover(host, words, (output) => !output.includes(text));
}

/**
 * Runs a command that must succeed. Prints its output as it comes, and returns it.
 * @param isTooEarly - Whether an operator would run it again, as when ZooKeeper has paused for its garbage collection.
 */
async function takeover(
  { config }: Server,
  words: readonly string[],
  isTooEarly: (output: string) => boolean = () => false,
): Promise<string> {
  for (let attempt = 1; ; attempt++) {
    const beganMs = performance.now();
    const running = start(rookeryCommand(["takeover", ...words, "--config", config]), { env: ENV, input: "" });
    for (const input of [running.child.stdout, running.child.stderr]) {
      createInterface({ input }).on("line", (line) =>
        console.log(`    ${secondsText(performance.now() - beganMs)} > ${line}`),
      );
    }
    const { code } = await running.exit({ timeoutMs: TIMEOUT_MS });
    const isAgain = isTooEarly(running.output);
    if (!isAgain && code === 0) return running.output;
    if (!isAgain || attempt === ATTEMPTS) throw running.error(`ended with ${code} in attempt ${attempt}`);
    await sleep(ASK_EVERY_MS);
  }
}
