/** The servers' CPU time and memory, from /proc. They are sampled, since a thread or a server may end at any time. */
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** Totals since the thread started. */
export interface Scheduled {
  readonly runMs: number;
  /** The time in which it was runnable and had no core. */
  readonly waitMs: number;
}

export interface Thread extends Scheduled {
  readonly name: string;
}

/** By thread id. */
export type Threads = ReadonlyMap<string, Thread>;

export interface Cpu {
  /** Of all threads. V8's compiler shares its threads with the collector, so the JVM's counts too. */
  readonly processMs: number;
  readonly busiestThreadMs: number;
  readonly busiestThread: string;
  /** How long that thread waited for a core. */
  readonly busiestThreadWaitMs: number;
  /** The share of all CPU time that the JVM's compiler threads took. A warm JVM has little to compile. */
  readonly compilerShare: number;
}

/** Above this {@link Cpu.compilerShare}, ZooKeeper is not warm, and its cost says little. */
export const COLD_SHARE = 0.03;
export const JVM_COMPILERS = /^C[12] Compiler/;

export function cpuBetween(before: Threads, after: Threads): Cpu {
  const used = [...after].map(([id, { name, runMs, waitMs }]) => {
    const earlier = before.get(id);
    return { name, runMs: runMs - (earlier?.runMs ?? 0), waitMs: waitMs - (earlier?.waitMs ?? 0) };
  });
  const sum = (threads: readonly Scheduled[]) => threads.reduce((total, { runMs }) => total + runMs, 0);
  const working = used.filter(({ name }) => !JVM_COMPILERS.test(name)).sort((a, b) => b.runMs - a.runMs);
  const [busiest = { name: "", runMs: 0, waitMs: 0 }] = working;
  return {
    processMs: sum(used),
    busiestThreadMs: busiest.runMs,
    busiestThread: busiest.name,
    busiestThreadWaitMs: busiest.waitMs,
    compilerShare: sum(used) > 0 ? 1 - sum(working) / sum(used) : 0,
  };
}

/** @param directory - Of a process or thread in /proc. */
export function scheduled(directory: string): Scheduled {
  const [runNs, waitNs] = readFileSync(`${directory}/schedstat`, "latin1").split(" ");
  return { runMs: Number(runNs) / 1e6, waitMs: Number(waitNs) / 1e6 };
}

/** A process that never rests is not waited for longer. */
const IDLE_WAIT_MS = 10_000;
/** On a busy machine, frequent polls would take the core from the process that they wait for. */
const IDLE_PAUSE_MS_MAX = 16;

/** Resolves when no thread of these processes can run, except the JVM's compilers. That has no event, so it polls. */
export async function untilIdle(pids: readonly number[]): Promise<void> {
  const deadline = performance.now() + IDLE_WAIT_MS;
  for (let pauseMs = 1; pids.some(isRunnable) && performance.now() < deadline; pauseMs *= 2) {
    await sleep(Math.min(pauseMs, IDLE_PAUSE_MS_MAX));
  }
}

function isRunnable(pid: number): boolean {
  return readdirSync(`/proc/${pid}/task`).some((id) => {
    try {
      const [, name = "", state] =
        /^\d+ \((.*)\) (\w)/s.exec(readFileSync(`/proc/${pid}/task/${id}/stat`, "latin1")) ?? [];
      return state === "R" && !JVM_COMPILERS.test(name);
    } catch {
      return false; // The thread has just ended.
    }
  });
}

/** The CPU time of this process's children that have ended, in steps of 10 ms. */
export function endedChildrenMs(): number {
  const fields = readFileSync("/proc/self/stat", "latin1").split(") ").at(-1)?.split(" ") ?? [];
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

export class Usage {
  anonymousMib = 0;
  residentMib = 0;
  readonly #pids: () => Iterable<number>;
  readonly #threads = new Map<string, Thread>();

  /** @param pids - The process of each running server. */
  constructor(pids: () => Iterable<number>) {
    this.#pids = pids;
  }

  sample(): Threads {
    for (const pid of this.#pids()) {
      try {
        this.#sampleServer(`/proc/${pid}`);
      } catch (error) {
        // A thread or the process has just ended. The next sample has the remaining threads.
        if (!["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
      }
    }
    return new Map(this.#threads);
  }

  #sampleServer(directory: string): void {
    const status = readFileSync(`${directory}/status`, "latin1");
    const mib = (key: string) => Number(new RegExp(`^${key}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0) / 1024;
    this.anonymousMib = Math.max(this.anonymousMib, mib("RssAnon"));
    this.residentMib = Math.max(this.residentMib, mib("VmHWM"));
    for (const id of readdirSync(`${directory}/task`)) {
      const task = `${directory}/task/${id}`;
      const times = scheduled(task);
      // A thread is named after its start, so the name is read again whenever the thread has run.
      if (times.runMs === this.#threads.get(id)?.runMs) continue;
      this.#threads.set(id, { name: readFileSync(`${task}/comm`, "latin1").trim(), ...times });
    }
  }
}
