/**
 * Preloaded into a server whose instructions are counted (`node --import`). Under valgrind a server is many times
 * slower, and slower still on a busy machine, so its timers and time slices would depend on the machine. Here, time
 * passes only when a command on standard input says so.
 */
import { syncBuiltinESMExports } from "node:module";
import promises from "node:timers/promises";
import { getHeapCodeStatistics } from "node:v8";
import { isMainThread } from "node:worker_threads";
import { COLLECT, SCAVENGE, STEP, STEP_MS } from "./clock-commands.ts";

type Task = (...args: readonly unknown[]) => void;

const timers = new Set<Timer>();
let nowMs = 0;

class Timer {
  dueMs = 0;
  readonly #run: () => void;
  readonly #ms: number;
  readonly #repeats: boolean;

  constructor(run: () => void, ms: number | undefined, repeats: boolean) {
    this.#run = run;
    this.#ms = Math.max(1, ms ?? 1);
    this.#repeats = repeats;
    this.refresh();
  }

  fire(): void {
    if (this.#repeats) this.refresh();
    this.#run();
  }

  refresh(): this {
    this.dueMs = nowMs + this.#ms;
    timers.add(this);
    return this;
  }

  // Standard input keeps the process alive.
  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

if (isMainThread) {
  replaceClock();
  process.stdin.on("data", (commands: Buffer) => {
    for (const command of commands.toString("latin1")) {
      if (command === STEP) step();
      else if (command === COLLECT) collect();
      else if (command === SCAVENGE) globalThis.gc?.({ type: "minor" });
    }
  });
}

function replaceClock(): void {
  const realNow = performance.now.bind(performance);
  const startMs = Date.now();
  // The real clock is still read, so that each new call has its cost.
  performance.now = () => (realNow() < 0 ? 0 : nowMs);
  Date.now = () => startMs + nowMs;
  const clear = (timer: Timer) => void timers.delete(timer);
  Object.assign(globalThis, {
    setTimeout: (task: Task, ms?: number, ...args: unknown[]) => new Timer(() => task(...args), ms, false),
    setInterval: (task: Task, ms?: number, ...args: unknown[]) => new Timer(() => task(...args), ms, true),
    clearTimeout: clear,
    clearInterval: clear,
  });
  Object.assign(promises, {
    setTimeout: (ms?: number, value?: unknown) => new Promise((resolve) => setTimeout(resolve, ms, value)),
  });
  syncBuiltinESMExports();
}

function step(): void {
  nowMs += STEP_MS;
  // A timer that a task sets is due later, so the loop ends.
  for (const timer of timers) {
    if (timer.dueMs > nowMs) continue;
    timers.delete(timer);
    timer.fire();
  }
}

function collect(): void {
  globalThis.gc?.();
  // V8 would sweep later, piece by piece. It must finish that before it walks the heap.
  getHeapCodeStatistics();
}
