import { describe, expect, it } from "vitest";
import type { Settings } from "../settings.ts";
import { AgentState } from "./agent-state.ts";
import { type Event, fork, machineOf, perform, step, type Task, waitUntil } from "./machine.ts";

function started(main: (agent: AgentState) => Task<unknown>) {
  const agent = new AgentState({ members: [] } as unknown as Settings, { checksLinks: false, seesStart: false });
  const machine = machineOf(agent, main(agent));
  const feed = (event: Event, nowMs = 0) => step(machine, { event, nowMs, dateMs: 0 });
  return { feed, first: feed({ type: "start" }) };
}

const call = (id: number, name: string) => ({ type: "call", id, call: { name, args: [] } });

describe("a step", () => {
  it("`step` returns the next effect only when the previous one has its result", () => {
    const { feed, first } = started(function* (agent) {
      yield* perform("block");
      return [yield* perform("isFenced"), agent.nowMs];
    });
    expect(first).toEqual([call(1, "block")]);
    expect(feed({ type: "changed" })).toEqual([]);
    expect(feed({ type: "done", id: 1, value: undefined })).toEqual([call(2, "isFenced")]);
    expect(feed({ type: "done", id: 2, value: true }, 7)).toEqual([{ type: "return", value: [true, 7] }]);
  });

  it("`step` lets a task clean up after a failed effect, and then reports the error", () => {
    const error = new Error("no space left on device");
    const { feed } = started(function* () {
      try {
        yield* perform("block");
      } finally {
        yield* perform("disconnect");
      }
    });
    expect(feed({ type: "failed", id: 1, error })).toEqual([call(2, "disconnect")]);
    expect(feed({ type: "done", id: 2, value: undefined })).toEqual([{ type: "throw", error }]);
  });

  it("a stop request ends a pause, and its timer is ignored if it still fires", () => {
    const { feed, first } = started(function* (agent) {
      yield* agent.pause(500);
      yield* perform("disconnect");
    });
    expect(first).toEqual([{ type: "startTimer", id: 1, ms: 500 }]);
    expect(feed({ type: "stop" })).toEqual([{ type: "cancelTimer", id: 1 }, call(2, "disconnect")]);
    expect(feed({ type: "done", id: 1, value: undefined })).toEqual([]);
  });

  it("`step` wakes a task that waits for a forked one", () => {
    let isWritten = false;
    function* write(): Task<void> {
      yield* perform("writeLog");
      isWritten = true;
    }
    const { feed, first } = started(function* () {
      yield* fork(write());
      yield* waitUntil(() => isWritten);
    });
    expect(first).toEqual([call(2, "writeLog")]);
    expect(feed({ type: "done", id: 2, value: undefined })).toEqual([{ type: "return", value: undefined }]);
  });
});
