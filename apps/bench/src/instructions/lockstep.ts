/**
 * Runs servers one at a time, each until it has nothing left to do. The others are stopped meanwhile, and so are all
 * while a client sends. So a server finds the same batches in its sockets in every run, whatever the machine's load.
 */
import { readdirSync, readFileSync } from "node:fs";
import { setImmediate as nextIteration, setTimeout as sleep } from "node:timers/promises";
import type { Process } from "@rookery/testkit/process";
import { settle } from "../load/connection.ts";
import { STEP } from "./clock-commands.ts";

/** It only catches hangs. A server's start under valgrind takes about five seconds. */
const TIMEOUT_MS = 300_000;
/** Work that outlasts this many passes waits for a timer, so the clock advances. */
const PASSES_PER_STEP = 50;

export class Lockstep {
  readonly #servers: readonly Process[];

  constructor(servers: readonly Process[]) {
    this.#servers = servers;
    this.#signal("SIGSTOP");
  }

  /** Each server takes the command when it runs next. */
  tell(command: string): void {
    for (const server of this.#servers) server.write(command);
  }

  /** Gives each server one turn. */
  async pass(): Promise<void> {
    for (const server of this.#servers) {
      server.signal("SIGCONT");
      await untilIdle(server);
      server.signal("SIGSTOP");
    }
    // The event loop polls the clients' sockets between these two.
    await nextIteration();
    await nextIteration();
  }

  /** Makes passes until the work has ended. */
  async drive<Result>(work: Promise<Result>): Promise<Result> {
    let hasEnded = false;
    const end = () => {
      hasEnded = true;
    };
    work.then(end, end);
    const deadline = performance.now() + TIMEOUT_MS;
    for (let passes = 1; !hasEnded; passes++) {
      if (performance.now() > deadline) throw (this.#servers[0] as Process).error("did not answer");
      if (passes % PASSES_PER_STEP === 0) this.tell(STEP);
      await this.pass();
    }
    return work;
  }

  /** Lets all servers run during work that has no batches, and so needs no turns. */
  async release<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#signal("SIGCONT");
    const { promise: late, reject } = settle<never>();
    const timer = setTimeout(() => reject((this.#servers[0] as Process).error("did not answer")), TIMEOUT_MS);
    const result = await Promise.race([work(), late]).finally(() => clearTimeout(timer));
    for (const server of this.#servers) await untilIdle(server);
    this.#signal("SIGSTOP");
    return result;
  }

  #signal(signal: NodeJS.Signals): void {
    for (const server of this.#servers) server.signal(signal);
  }
}

/** A process is idle if all its threads sleep, and none has run between two looks at them. */
async function untilIdle(server: Process): Promise<void> {
  const deadline = performance.now() + TIMEOUT_MS;
  for (;;) {
    if (!server.isRunning) throw server.error("has ended");
    if (performance.now() > deadline) throw server.error("never became idle");
    const first = switchesIfAsleep(server.pid);
    if (first !== undefined && first === switchesIfAsleep(server.pid)) return;
    await sleep(1);
  }
}

/** The context switches of all threads. Undefined if one is running, waits for the disk, or has just ended. */
function switchesIfAsleep(pid: number): number | undefined {
  let switches = 0;
  try {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const status = readFileSync(`/proc/${pid}/task/${thread}/status`, "latin1");
      if (!status.includes("\nState:\tS")) return undefined;
      switches += Number(/\nvoluntary_ctxt_switches:\t(\d+)/.exec(status)?.[1]);
    }
  } catch {
    return undefined;
  }
  return switches;
}
