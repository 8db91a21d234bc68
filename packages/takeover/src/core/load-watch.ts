/** Tells a ZooKeeper server that loads a large tree from one that hangs. */
import type { AgentState } from "./agent-state.ts";
import { perform, type Task } from "./machine.ts";

/** How long ZooKeeper may load its data without progress. */
export const STALL_MS = 600_000;
export const STALLED = "it has made no progress with its data for ten minutes";
const LOOK_MS = 10_000;

export class LoadWatch {
  readonly #agent: AgentState;
  /** The most that was ever read. A server that is restarted again and again makes no progress. */
  #bytes = 0;
  #movedMs: number;
  #lookedMs: number;

  constructor(agent: AgentState) {
    this.#agent = agent;
    this.#movedMs = agent.nowMs;
    this.#lookedMs = agent.nowMs;
  }

  *hasStalled(): Task<boolean> {
    const { nowMs } = this.#agent;
    if (nowMs - this.#lookedMs < LOOK_MS) return false;
    this.#lookedMs = nowMs;
    const bytes = yield* perform("loadedBytes");
    if (bytes > this.#bytes) [this.#bytes, this.#movedMs] = [bytes, nowMs];
    return nowMs - this.#movedMs >= STALL_MS;
  }
}
