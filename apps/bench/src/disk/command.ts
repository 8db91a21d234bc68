/** `disk`: a large tree on disks like a cloud's network volumes. The peers run one after the other. */
import { join } from "node:path";
import { type Flag, oneOf, readFlags, seconds, text, UsageError, whether, wholeNumber } from "@rookery/testkit/flags";
import { SETTINGS } from "../commands/arguments.ts";
import { ageTree, fillTree, ZNODE_OVERHEAD_BYTES } from "../load/large-tree.ts";
import { peerOf } from "../peers/peers.ts";
import type { Subject } from "../peers/servers.ts";
import { count } from "../report/comparison.ts";
import { progress } from "../report/progress.ts";
import { describeMachine, machine } from "../system/machine.ts";
import { fromCaller } from "../system/processes.ts";
import { untilWritten } from "./phase.ts";
import { describeStep, hasFailed, incidentsOf, type PeerResult, type Step, tableOf } from "./results.ts";
import { SCENARIOS, type Scenario, type Setup } from "./scenarios.ts";
import { type Machine, Site, type SiteOptions } from "./site.ts";

const RATES: Flag<readonly number[] | undefined> = {
  placeholder: "n,…",
  help: "writes a second in each phase; 0 is full speed (the scenario's)",
  fallback: undefined,
  read(text) {
    if (!/^\d+(,\d+)*$/.test(text)) throw new UsageError("whole numbers with commas between them");
    return text.split(",").map(Number);
  },
};

export const DISK_FLAGS = {
  scenario: oneOf("what is measured", ["writes", "follower", "cold"], "writes"),
  peers: text("zookeeper, rookery, commits or built checkouts; the last is judged (the scenario's)", "peer,…"),
  servers: optional("servers of each peer (the scenario's)", 1, 9),
  memory: optional("memory limit of each server in MiB; 0: none (the scenario's)", 0, 1_000_000),
  znodes: optional("znodes (a million; with a memory limit, four times what fits into it)", 1, 100_000_000),
  size: wholeNumber("bytes of a value", 200, 0, 1_000_000),
  age: wholeNumber("percent of the znodes that are overwritten before the run", 20, 0, 10_000),
  rates: RATES,
  seconds: seconds("seconds of each phase", 25, 1),
  connections: wholeNumber("connections, spread over the servers", 32, 1, 10_000),
  depth: wholeNumber("unanswered requests of a connection at full speed", 16, 1, 1024),
  iops: wholeNumber("reads and writes a second of each disk; 0: no limit", 3000, 0, 1_000_000),
  bandwidth: wholeNumber("its MB a second; 0: no limit", 125, 0, 100_000),
  latency: wholeNumber("microseconds that each of its requests takes at least", 700, 0, 100_000),
  pin: whether("keep Rookery's files in the page cache, on a machine that evicts idle pages"),
  heap: text("ZooKeeper's -Xmx (3g)", "size"),
  set: SETTINGS,
  logs: text("directory in which the servers' logs are kept", "directory"),
  json: whether("print one JSON line instead of a table"),
};
type Options = ReturnType<typeof readFlags<typeof DISK_FLAGS>>;

const ZNODES = 1_000_000;
const TREE_TO_MEMORY = 4;

export async function disk(words: readonly string[]): Promise<number> {
  const options = readFlags(words, DISK_FLAGS);
  const scenario: Scenario = SCENARIOS[options.scenario];
  const { defaults } = scenario;
  const { servers = defaults.servers, memory: memoryMib = defaults.memoryMib, peers = defaults.peers } = options;
  if (options.pin && (memoryMib > 0 || options.scenario === "cold"))
    throw new UsageError("--pin would defeat a memory limit and a cold start");
  const setup = setupOf(options, memoryMib, options.rates ?? defaults.rates);
  const subjects: (readonly [word: string, subject: Subject])[] = [];
  for (const word of peers.split(",")) subjects.push([word, await subjectOf(word, options)]);

  const results: PeerResult[] = [];
  for (const [at, [word, subject]] of subjects.entries()) {
    const logPrefix = options.logs && join(fromCaller(options.logs), `${options.scenario}-peer${at + 1}`);
    const site = { servers, memoryMib, logPrefix, pin: options.pin && word !== "zookeeper" };
    results.push(await measure(subject, site, scenario, setup, options.age));
  }

  const { tree, limits } = setup;
  const settings = { scenario: options.scenario, servers, memoryMib, ...setup };
  process.stdout.write(
    options.json
      ? `${JSON.stringify({ machine: machine(), settings, results })}\n`
      : `\n${tableOf(results)}\n${results.flatMap(incidentsOf).join("\n") || "No election, disconnect or error."}\n` +
          `${count(tree.znodes)} znodes of ${count(tree.size)} bytes; servers: ${servers}${memoryMib > 0 ? `, with ${memoryMib} MiB` : ""}. ` +
          `Disks: ${count(limits.iops)} IOPS, ${limits.megabytesPerSecond} MB/s, ${limits.latencyUs} µs.\n${describeMachine()}\n`,
  );
  return hasFailed(results) ? 1 : 0;
}

function setupOf(options: Options, memoryMib: number, rates: readonly number[]): Setup {
  const { size, seconds, connections, depth } = options;
  const beyondMemory = Math.ceil((TREE_TO_MEMORY * memoryMib * 2 ** 20) / (size + ZNODE_OVERHEAD_BYTES));
  const tree = { znodes: options.znodes ?? (memoryMib > 0 ? beyondMemory : ZNODES), size };
  const limits = { latencyUs: options.latency, iops: options.iops, megabytesPerSecond: options.bandwidth };
  return { tree, limits, rates, seconds, connections, depth };
}

async function subjectOf(word: string, options: Options): Promise<Subject> {
  const { subject } = await peerOf(word, options.heap ?? "3g");
  if (subject === undefined)
    throw new UsageError(`--peers must be zookeeper, rookery, commits or checkouts, not '${word}'`);
  return word === "zookeeper" ? subject : { ...subject, settings: { ...subject.settings, ...options.set } };
}

/** The tree is filled and aged before the disks get their limits. */
async function measure(
  subject: Subject,
  siteOptions: SiteOptions,
  scenario: Scenario,
  setup: Setup,
  agePercent: number,
): Promise<PeerResult> {
  const { tree, limits } = setup;
  const site = await Site.prepare(subject, siteOptions);
  const steps: Step[] = [];
  const record = (step: Step) => {
    steps.push(step);
    progress(`${subject.name}: ${describeStep(step)}`);
  };
  try {
    await site.start();
    const { address } = (site.machines[0] as Machine).server;
    progress(`filling ${subject.name} with ${count(tree.znodes)} znodes`);
    await fillTree(address, tree);
    await ageTree(address, tree, Math.ceil((tree.znodes * agePercent) / 100));
    await Promise.all(site.machines.map(untilWritten));
    await site.settle();
    record({ name: "filled", diskMib: site.diskBytes / 2 ** 20 });
    for (const { disk } of site.machines) disk.limit(limits);
    for await (const step of scenario.run(site, setup)) record(step);
    return { peer: subject.name, steps };
  } catch (error) {
    return { peer: subject.name, steps, failure: site.crash ?? (error as Error).message };
  } finally {
    await site.remove();
  }
}

function optional(help: string, min: number, max: number): Flag<number | undefined> {
  return { ...wholeNumber(help, min, min, max), help, fallback: undefined };
}
