/** The machines of the size check: each server and each command has its own memory limit, and each server a volume. */
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Cgroup, createCgroup, inCgroup } from "@rookery/testkit/cgroups";
import { freePort, HOST } from "@rookery/testkit/ports";
import { type Ended, NotRun, start, until } from "@rookery/testkit/process";
import { modeOf, rookery, rookeryCommand, Server, type Settings } from "@rookery/testkit/server";
import { PoweredDisk } from "../power.ts";
import { commandMib, volumeMib } from "./manual.ts";
import { demand, judge, secondsText } from "./report.ts";

/** It only catches hangs. */
export const TIMEOUT_MS = 3_600_000;
/** A command that is silent for longer shows no progress. */
const SILENCE_MS_MAX = 60_000;
/** Runs the following command on a pseudo-terminal, and exits with its code. */
const ON_TERMINAL = [
  "python3",
  "-c",
  "import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))",
] as const;
const SAMPLE_MS = 50;
/** Takes back what the test kit sets, apart from addresses. */
const DEFAULTS: Settings = { maxClientCnxns: undefined, "4lw.commands.whitelist": undefined };

export class Site {
  readonly directory: string;
  readonly #znodes: number;
  readonly #serverMib: number;
  readonly #adminPorts = new Map<Server, number>();
  readonly #disks = new Map<Server, PoweredDisk>();
  #cgroups = 0;

  constructor(directory: string, znodes: number, serverMib: number) {
    if (!PoweredDisk.isPossible()) throw new NotRun("needs root, loop devices, mkfs.ext4 and perl");
    this.directory = directory;
    this.#znodes = znodes;
    this.#serverMib = serverMib;
  }

  /** A server on an empty volume, not started. Its log is in `NAME.log`. */
  async plan(name: string, id?: number): Promise<Server> {
    const disk = new PoweredDisk(join(this.directory, `volume-${name}`), `${volumeMib(this.#znodes)}m`, () => false);
    await disk.bypassCache();
    const cgroup = this.cgroup(this.#serverMib);
    const adminPort = await freePort();
    const server = new Server(await freePort(), {
      ...(id !== undefined && { id }),
      program: (config) => inCgroup(cgroup, rookery()(config)),
      directory: join(this.directory, name),
      logFile: join(this.directory, `${name}.log`),
      settings: {
        ...DEFAULTS,
        dataDir: join(disk.directory, "data"),
        "admin.enableServer": undefined,
        "admin.serverPort": adminPort,
        logLevel: "info",
      },
    });
    this.#adminPorts.set(server, adminPort);
    this.#disks.set(server, disk);
    return server;
  }

  /** Ends a server, and gives up its volume. */
  async discard(server: Server): Promise<void> {
    await server.kill();
    this.#disks.get(server)?.remove();
    this.#disks.delete(server);
  }

  /** An image keeps the size of all that was ever written to its volume, until that is trimmed. */
  async trim(): Promise<void> {
    for (const disk of this.#disks.values()) await disk.trim();
  }

  cgroup(memoryMib: number): Cgroup {
    return createCgroup(`rookery-size-${process.pid}-${++this.#cgroups}`, memoryMib);
  }

  adminAddress(server: Server): string {
    return `${HOST}:${this.#adminPorts.get(server)}`;
  }

  async metric(server: Server, name: string): Promise<number> {
    const text = await (await fetch(`http://${this.adminAddress(server)}/metrics`)).text();
    const value = new RegExp(`^${name} (\\S+)$`, "m").exec(text)?.[1];
    demand(value !== undefined, `${server.address} does not report ${name}`);
    return Number(value);
  }

  /**
   * Runs `rookery` with the memory that the manual names. It must succeed, and must not be silent for long.
   * @param row - The words by which the manual's table names the command.
   */
  async command(args: readonly string[], row = `\`${args[0]}\``, code = 0): Promise<Ended> {
    const limitMib = commandMib(row);
    const cgroup = this.cgroup(limitMib);
    const beganMs = performance.now();
    const command = inCgroup(cgroup, rookeryCommand(args));
    // The shell shows its progress only on a terminal.
    const running = start(args[0] === "shell" ? [...ON_TERMINAL, ...command] : command, {
      cwd: this.directory,
      input: "",
    });
    let heardMs = beganMs;
    let silenceMs = 0;
    let peakMib = 0;
    for (const stream of [running.child.stdout, running.child.stderr]) {
      stream.on("data", () => {
        heardMs = performance.now();
      });
    }
    const sampler = setInterval(() => {
      silenceMs = Math.max(silenceMs, performance.now() - heardMs);
      peakMib = Math.max(peakMib, anonymousMib(cgroup));
    }, SAMPLE_MS);
    const ended = await running.exit({ timeoutMs: TIMEOUT_MS }).finally(() => {
      clearInterval(sampler);
      cgroup.remove();
    });
    console.log(`    rookery ${args[0]}: ${secondsText(performance.now() - beganMs)}, ${peakMib} of ${limitMib} MiB`);
    if (ended.code !== code) throw running.error(`ended with ${ended.status}`);
    judge(silenceMs <= SILENCE_MS_MAX, `rookery ${args[0]} showed no progress for ${secondsText(silenceMs)}`);
    return ended;
  }
}

/** Gives a stopped server an empty data directory. */
export function wipe({ dataDir }: Server): void {
  for (const name of readdirSync(dataDir)) {
    if (name !== "myid") rmSync(join(dataDir, name), { recursive: true });
  }
}

export async function leaderOf(servers: readonly Server[]): Promise<Server> {
  let leader: Server | undefined;
  await until("a leader", [], async () => {
    const modes = await Promise.all(servers.map(({ port }) => modeOf(port)));
    leader = servers[modes.indexOf("leader")];
    return leader !== undefined;
  });
  return leader as Server;
}

export function anonymousMib({ path }: Cgroup): number {
  try {
    const [pid] = readFileSync(join(path, "cgroup.procs"), "utf8").split("\n");
    return Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) >> 10;
  } catch {
    // It has ended.
    return 0;
  }
}
