/** Runs a task of the core as server 1 of three, on a virtual clock and with scripted results. */
import type { AgentState } from "../src/core/agent-state.ts";
import { type Event, machineOf, step, type Task } from "../src/core/machine.ts";
import type { Operations } from "../src/core/operations.ts";
import type { Settings } from "../src/settings.ts";

export type Replies = Partial<Record<keyof Operations, (agent: AgentState, ...args: unknown[]) => unknown>>;

export const SETTINGS = {
  sid: 1,
  clientPlace: { host: "host-1", port: 2181 },
  members: [1, 2, 3].map((sid) => ({ sid, role: "participant", host: `host-${sid}`, clientPort: 2181 })),
} as unknown as Settings;

/**
 * Operations without a reply succeed. Undefined if the task still runs after `runMs`.
 * @param durations - Of the operations that take more than a millisecond.
 */
export function runFor<T>(
  runMs: number,
  agent: AgentState,
  task: Task<T>,
  replies: Replies,
  durations: Partial<Record<keyof Operations, number>> = {},
): { value: T } | undefined {
  const machine = machineOf(agent, task);
  const resultOf = (id: number, name: keyof Operations, args: readonly unknown[]): Event => {
    try {
      return { type: "done", id, value: replies[name]?.(agent, ...args) };
    } catch (error) {
      return { type: "failed", id, error };
    }
  };
  const due: { nowMs: number; event: Event }[] = [{ nowMs: 0, event: { type: "start" } }];
  for (let next = due.shift(); next !== undefined && next.nowMs < runMs; next = due.shift()) {
    for (const effect of step(machine, { ...next, dateMs: 0 })) {
      if (effect.type === "return") return { value: effect.value as T };
      if (effect.type === "throw") throw effect.error;
      const { id } = effect;
      if (effect.type === "call")
        due.push({
          nowMs: next.nowMs + (durations[effect.call.name] ?? 1),
          event: resultOf(id, effect.call.name, effect.call.args),
        });
      if (effect.type === "startTimer")
        due.push({ nowMs: next.nowMs + effect.ms, event: { type: "done", id, value: undefined } });
    }
    due.sort((a, b) => a.nowMs - b.nowMs);
  }
  return undefined;
}
