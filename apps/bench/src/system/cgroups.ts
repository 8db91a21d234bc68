/** Memory limits for the servers. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { atExit, sendSignal } from "@rookery/testkit/cleanup";
import { NotRun } from "@rookery/testkit/process";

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
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  // In version 2, a cgroup with processes cannot have children with limits. The root is exempt.
  const path = own === undefined ? join(ROOT, name) : join(ROOT, "memory", own, name);
  const bytes = memoryMib * 2 ** 20;
  const [limit, swapLimit, swap] =
    own === undefined
      ? ["memory.max", "memory.swap.max", 0]
      : ["memory.limit_in_bytes", "memory.memsw.limit_in_bytes", bytes];
  try {
    mkdirSync(path);
    const remove = atExit(() => removeCgroup(path));
    writeFileSync(join(path, limit), `${bytes}`, { flag: "r+" });
    if (existsSync(join(path, swapLimit))) writeFileSync(join(path, swapLimit), `${swap}`);
    return { path, remove };
  } catch (cause) {
    throw new NotRun(`needs root and the memory controller of cgroups: ${(cause as Error).message}`);
  }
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
