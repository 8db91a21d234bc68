/** The servers of one peer, each on a slow disk of its own and, if it has a memory limit, in a cgroup. */
import { appendFileSync, mkdirSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createCgroup } from "@rookery/testkit/cgroups";
import { freePort } from "@rookery/testkit/ports";
import { Server as Plan, type Program } from "@rookery/testkit/server";
import { launch, planEnsemble, type Server, type Subject, untilAnswered, untilLed } from "../peers/servers.ts";
import { makeDirectory } from "../system/processes.ts";
import { NO_LIMITS, SlowDisk } from "../system/slow-disk.ts";

export interface SiteOptions {
  readonly servers: number;
  /** Of each server. 0 is no limit. */
  readonly memoryMib: number;
  /** Keeps the servers' files in the page cache. */
  readonly pin: boolean;
  /** The path of a server's log, up to its id. */
  readonly logPrefix: string | undefined;
}

/** One server with its disk. */
export interface Machine {
  readonly disk: SlowDisk;
  /** Of the latest start. */
  readonly server: Server;
}

const IN_CGROUP = 'echo $$ > "$1/cgroup.procs" && shift && exec "$@"';
const SETTLE_PAUSE_MS = 1500;
const SETTLE_PAUSES_MAX = 40;
const SETTLED_BYTES_MAX = 2 ** 20;

export class Site {
  readonly #options: SiteOptions;
  readonly #disks: readonly SlowDisk[];
  readonly #plans: readonly Plan[];
  readonly #cgroups;
  #machines: readonly Machine[] = [];

  /** Starts nothing. @throws NotRun */
  static async prepare(subject: Subject, options: SiteOptions): Promise<Site> {
    const home = makeDirectory(undefined);
    const disks = Array.from({ length: options.servers }, (_, at) => new SlowDisk(join(home, `${at + 1}`)));
    const plans =
      options.servers === 1
        ? [new Plan(await freePort(), { ...subject, directory: join(home, "1") })]
        : await planEnsemble(subject, home, options.servers);
    return new Site(options, disks, plans);
  }

  private constructor(options: SiteOptions, disks: readonly SlowDisk[], plans: readonly Plan[]) {
    this.#options = options;
    this.#disks = disks;
    this.#plans = plans;
    this.#cgroups = (options.memoryMib === 0 ? [] : plans).map((plan) => {
      const cgroup = createCgroup(`rookery-disk-${process.pid}-${plan.port}`, options.memoryMib);
      plan.program = inCgroup(plan.program, cgroup.path);
      return cgroup;
    });
    if (options.pin) for (const disk of disks) disk.pin();
  }

  get machines(): readonly Machine[] {
    return this.#machines;
  }

  /** What the first server's files take. */
  get diskBytes(): number {
    const { blocks, bfree, bsize } = statfsSync((this.#disks[0] as SlowDisk).directory);
    return (blocks - bfree) * bsize;
  }

  /** The status and the last output of a server that has ended by itself. */
  get crash(): string | undefined {
    const ended = this.#machines.map(({ server }) => server.process).find(({ status }) => status !== undefined);
    return ended?.error(`ended with ${ended.status}`).message;
  }

  /** Resolves when every server serves. */
  async start(): Promise<void> {
    this.#machines = this.#plans.map((plan, at) => ({ disk: this.#disks[at] as SlowDisk, server: launch(plan) }));
    const servers = this.#machines.map(({ server }) => server);
    await Promise.all(servers.map((server) => untilAnswered(server, "/")));
    if (servers.length > 1) await untilLed(servers);
  }

  /** Resolves when the servers have stopped writing in the background, or after a minute. */
  async settle(): Promise<void> {
    const written = () => {
      for (const disk of this.#disks) disk.sync();
      return this.#disks.reduce((sum, disk) => sum + disk.counters().writtenBytes, 0);
    };
    for (let pauses = 0; pauses < SETTLE_PAUSES_MAX; pauses++) {
      const before = written();
      await sleep(SETTLE_PAUSE_MS);
      if (written() - before <= SETTLED_BYTES_MAX) return;
    }
  }

  async kill(): Promise<void> {
    const { logPrefix } = this.#options;
    const started = this.#plans.slice(0, this.#machines.length);
    this.#machines = [];
    await Promise.all(started.map((plan) => plan.kill()));
    if (logPrefix === undefined) return;
    mkdirSync(join(logPrefix, ".."), { recursive: true });
    for (const [at, plan] of started.entries()) appendFileSync(`${logPrefix}-${at + 1}.log`, plan.process.output);
  }

  async remove(): Promise<void> {
    // A killed process ends only when its writes are done.
    for (const disk of this.#disks) disk.limit(NO_LIMITS);
    await this.kill();
    for (const part of [...this.#cgroups, ...this.#disks]) part.remove();
  }
}

function inCgroup(program: Program, cgroup: string): Program {
  return (config) => ["sh", "-c", IN_CGROUP, "sh", cgroup, ...program(config)];
}
