/** Limits on a server's memory and disk. A process enters a cgroup by writing its id to `cgroup.procs` there. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { atExit, sendSignal } from "./cleanup.mjs";
import { type Command, NotRun } from "./process.mjs";

export interface Cgroup {
  readonly path: string;
  /** Kills its processes and removes it. That also happens when this process ends. */
  remove(): void;
}

const ROOT = "/sys/fs/cgroup";
const REMOVAL_TRIES = 400;
const REMOVAL_PAUSE_MS = 25;

/** @throws NotRun */
export function createCgroup(name: string, memoryMib: number): Cgroup {
  const own = ownCgroup("memory");
  // In version 2, a cgroup with processes cannot have children with limits. The root is exempt.
  const path = own === undefined ? join(ROOT, name) : join(own, name);
  const bytes = memoryMib * 2 ** 20;
  const [limit, swapLimit, swap] =
    own === undefined
      ? ["memory.max", "memory.swap.max", 0]
      : ["memory.limit_in_bytes", "memory.memsw.limit_in_bytes", bytes];
  try {
    const cgroup = create(path, { [limit]: bytes });
    if (existsSync(join(path, swapLimit))) writeFileSync(join(path, swapLimit), `${swap}`);
    return cgroup;
  } catch (cause) {
    throw new NotRun(`needs root and the memory controller of cgroups: ${(cause as Error).message}`);
  }
}

/**
 * Limits the reads from the disk of a directory.
 * @throws NotRun
 */
export function createReadThrottle(name: string, directory: string, iops: number, bytesPerSecond: number): Cgroup {
  const { dev } = statSync(directory);
  const device = `${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  try {
    const own = ownCgroup("blkio");
    if (own === undefined) throw new Error("no controller blkio");
    return create(join(own, name), {
      "blkio.throttle.read_iops_device": `${device} ${iops}`,
      "blkio.throttle.read_bps_device": `${device} ${bytesPerSecond}`,
    });
  } catch (cause) {
    const needs = "root, cgroups of version 1, and a directory on a whole block device";
    throw new NotRun(`needs ${needs}: ${(cause as Error).message}`);
  }
}

/** The command that runs another within a cgroup. */
export function inCgroup({ path }: Cgroup, command: Command): Command {
  return ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', path, ...command];
}

/** Takes the files of a directory out of the page cache, as a reboot does. */
export function dropCaches(directory: string): void {
  execFileSync("find", [
    directory,
    "-type",
    "f",
    "-exec",
    "dd",
    "if={}",
    "iflag=nocache",
    "count=0",
    "status=none",
    ";",
  ]);
}

/** The directory of this process's cgroup. Undefined unless the controller has version 1. */
function ownCgroup(controller: string): string | undefined {
  const own = new RegExp(`^\\d+:${controller}:(.*)$`, "m").exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  return own === undefined ? undefined : join(ROOT, controller, own);
}

function create(path: string, files: Readonly<Record<string, string | number>>): Cgroup {
  mkdirSync(path);
  const remove = atExit(() => removeCgroup(path));
  for (const [file, value] of Object.entries(files)) writeFileSync(join(path, file), `${value}`, { flag: "r+" });
  return { path, remove };
}

/** Synchronous, because it also runs at exit. A killed process leaves its cgroup only after its memory is freed. */
function removeCgroup(path: string): void {
  for (let tries = 1; ; tries++) {
    const pids = readFileSync(join(path, "cgroup.procs"), "utf8").match(/[1-9]\d*/g) ?? [];
    for (const pid of pids) sendSignal(Number(pid), "SIGKILL");
    try {
      rmdirSync(path);
      return;
    } catch (error) {
      if (tries === REMOVAL_TRIES) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, REMOVAL_PAUSE_MS);
    }
  }
}
