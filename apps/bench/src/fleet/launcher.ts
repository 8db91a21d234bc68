/** Prepares what a run needs, starts its process, and cleans up after it. */
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createCgroup } from "@rookery/testkit/cgroups";
import { removeDirectory, temporaryDirectory } from "@rookery/testkit/cleanup";
import { UsageError } from "@rookery/testkit/flags";
import { type Command, NotRun, outputOf, run, succeeds } from "@rookery/testkit/process";
import { ROOKERY_MAIN, rookeryCommand } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { curatorJars } from "../load/lock-client.ts";
import { runWithLibrary } from "../system/interop.ts";
import { fromCaller, makeDirectory } from "../system/processes.ts";
import type { Job, Result, System } from "./job.ts";
import { type Scenario, VOTERS } from "./scenario.ts";
import { range } from "./writer.ts";

export interface LaunchOptions {
  readonly checkout: string | undefined;
  readonly node: string | undefined;
  readonly set: Readonly<Record<string, string>>;
  readonly data: string | undefined;
  readonly logs: string | undefined;
  readonly patience: number;
}

/** The package directory, as seen from the bundle in dist/. */
const SOURCES = fileURLToPath(new URL("..", import.meta.url));
/** A run has deadlines of its own. This one is for a run that hangs. */
const RUN_TIMEOUT_MS = 4 * 3_600_000;
/** What a JVM needs besides its heap: code, stacks, class data and buffers. */
const JVM_OVERHEAD_MIB = 176;
/** The open files of a process, besides the clients' connections. */
const OTHER_FILES = 1000;

export class Launcher {
  /** The version of the Node that runs Rookery. */
  readonly nodeVersion: string;
  readonly #options: LaunchOptions;
  readonly #rookery: Command;
  readonly #tools: string;

  /** @throws NotRun, UsageError */
  static async prepare(options: LaunchOptions): Promise<Launcher> {
    const main = options.checkout ? join(fromCaller(options.checkout), "apps/rookery/dist/main.js") : ROOKERY_MAIN;
    if (!existsSync(main)) throw new UsageError(`--checkout must be a built checkout, but ${main} is missing`);
    const node = options.node?.includes("/") ? fromCaller(options.node) : (options.node ?? process.execPath);
    const version = await run([node, "--version"]);
    if (version.status !== 0)
      throw new UsageError(`--node must be a program, but ${node} ended with ${version.status}`);
    await runWithLibrary("need ip iproute2; need tc iproute2; need nsenter util-linux; need cc gcc");
    const probe = "test -c /dev/net/tun && ip link add type veth && tc qdisc show && nsenter --version && cc --version";
    if (!succeeds("unshare", "--net", "sh", "-c", probe)) {
      throw new NotRun("needs Linux with veth and TUN devices, root, unshare, nsenter, ip, tc and cc");
    }
    const tools = temporaryDirectory("rookery-fleet-");
    await outputOf(["cc", "-O2", "-o", join(tools, "delay-line"), join(SOURCES, "link/delay-line.c")]);
    return new Launcher(options, [node, main, "serve", "--config"], version.stdout.trim(), tools);
  }

  private constructor(options: LaunchOptions, rookery: Command, nodeVersion: string, tools: string) {
    this.#options = options;
    this.#rookery = rookery;
    this.nodeVersion = nodeVersion;
    this.#tools = tools;
  }

  /**
   * Resolves to the reason if the run itself failed.
   *
   * @param other - The other system's result, whose requests this run repeats.
   * @throws NotRun
   */
  async run(scenario: Scenario, system: System, other?: Result): Promise<Result | string> {
    const { data, logs, patience, set } = this.#options;
    needOpenFiles(scenario);
    const directory = makeDirectory(data);
    const ids = range(VOTERS + scenario.observers).map((index) => index + 1);
    const cgroups = ids.map((id) => createCgroup(`rookery-fleet-${process.pid}-${id}`, scenario.memoryMib));
    try {
      const logDirectory = logs === undefined ? directory : fromCaller(logs);
      const logPrefix = join(logDirectory, `${scenario.name}-${system}`);
      mkdirSync(logDirectory, { recursive: true });
      for (const id of ids) rmSync(`${logPrefix}-${id}.log`, { force: true });
      const job: Job = {
        scenario,
        server: system === "rookery" ? this.#rookery : await zookeeperWithin(scenario.memoryMib),
        settings: system === "rookery" ? set : {},
        cgroups: cgroups.map(({ path }) => path),
        directory,
        logPrefix,
        delayProgram: join(this.#tools, "delay-line"),
        certificates: scenario.tls ? await this.#certificates() : undefined,
        curator: scenario.caches && (await curatorCaches()),
        patienceMs: patience * 1000,
        requests: other && { beforeSteps: other.requestsBeforeSteps, hold: other.steady?.requests ?? 0 },
        rehearsedSteps: other?.rehearsedSteps,
      };
      const main = fileURLToPath(new URL("fleet-run.js", import.meta.url));
      const options = { input: JSON.stringify(job), timeoutMs: RUN_TIMEOUT_MS };
      const { status, stdout, stderr } = await run(["unshare", "--net", process.execPath, main], options);
      return status === 0 ? (JSON.parse(stdout) as Result) : stderr.trim() || `the run ended with ${status}`;
    } finally {
      for (const cgroup of cgroups) cgroup.remove();
      removeDirectory(directory);
    }
  }

  async #certificates(): Promise<string> {
    const directory = join(this.#tools, "certificates");
    if (!existsSync(directory)) await outputOf(rookeryCommand(["certs", "--dir", directory]));
    return directory;
  }
}

/** @throws NotRun */
function needOpenFiles({ name, watchers, loads }: Scenario): void {
  const needed = [...watchers, ...loads].reduce((sum, { clients }) => sum + clients, OTHER_FILES);
  const limit = Number(/^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1]);
  if (needed > limit) throw new NotRun(`${name} needs ulimit -n ${needed}, and the limit is ${limit}`);
}

/**
 * ZooKeeper gets the largest heap that leaves the JVM within the limit. As under zkServer.sh, it ends when that is
 * exhausted.
 */
async function zookeeperWithin(memoryMib: number): Promise<Command> {
  const heapMib = Math.floor(Math.min(memoryMib * 0.75, memoryMib - JVM_OVERHEAD_MIB));
  const flags = [
    `-Xmx${heapMib}m`,
    "-XX:+ExitOnOutOfMemoryError",
    "-XX:-UsePerfData",
    "-Dzookeeper.jmx.log4j.disable=true",
  ];
  const [program, ...args] = (await zookeeper({ flags }))("");
  return [program, ...args.slice(0, -1)];
}

/** The clients' JVM uses only its fast compiler, which leaves more of the machine to the servers. */
async function curatorCaches(): Promise<Command> {
  const flags = ["-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"];
  return ["java", ...flags, "-cp", `${await curatorJars()}/*`, join(SOURCES, "curator/Caches.java")];
}
