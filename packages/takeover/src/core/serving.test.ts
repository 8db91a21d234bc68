import { CoordinationError } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import type { Base } from "../agent/stage-file.ts";
import type { Command, Status } from "../control-messages.ts";
import type { Settings } from "../settings.ts";
import { AgentState } from "./agent-state.ts";
import { type Event, machineOf, step } from "./machine.ts";
import type { EngineFacts, Operations } from "./operations.ts";
import { type Served, Serving } from "./serving.ts";

type Replies = Partial<Record<keyof Operations, (agent: AgentState) => unknown>>;

const RUN_MS = 20_000;
const CUTOVER = { zxid: "0x100000001" };
const PREPARE: Command = { kind: "prepare", id: "back", servers: [1, 2, 3], early: [] };
const SETTINGS = {
  sid: 1,
  clientPlace: { host: "host-1", port: 2181 },
  members: [1, 2, 3].map((sid) => ({ sid, role: "participant", host: `host-${sid}`, clientPort: 2181 })),
} as unknown as Settings;

function newAgent(doneWith?: string): AgentState {
  const agent = new AgentState(SETTINGS, { checksLinks: true, seesStart: true });
  agent.record = { stage: "taken", isAlone: false, order: "go", base: { mark: CUTOVER } as Base, doneWith };
  return agent;
}

/** Runs server 1 on a virtual clock. Operations without a reply succeed. Undefined if the member keeps running. */
function outcomeOf(hasPromised: boolean, replies: Replies, agent = newAgent()): Served["next"] | undefined {
  const engine = { hasPromised, last: { epoch: 1, counter: 2 } } as EngineFacts;
  const all: Replies = { engineFacts: () => engine, rereadSettings: () => SETTINGS, ...replies };
  const machine = machineOf(agent, new Serving(agent, engine).attend());
  const resultOf = (id: number, name: keyof Operations): Event => {
    try {
      return { type: "done", id, value: all[name]?.(agent) };
    } catch (error) {
      return { type: "failed", id, error };
    }
  };
  const due: { nowMs: number; event: Event }[] = [{ nowMs: 0, event: { type: "start" } }];
  for (let next = due.shift(); next !== undefined && next.nowMs < RUN_MS; next = due.shift()) {
    for (const effect of step(machine, { ...next, dateMs: 0 })) {
      if (effect.type === "return") return (effect.value as Served).next;
      if (effect.type === "throw") throw effect.error;
      const { id } = effect;
      if (effect.type === "call") due.push({ nowMs: next.nowMs + 1, event: resultOf(id, effect.call.name) });
      if (effect.type === "startTimer")
        due.push({ nowMs: next.nowMs + effect.ms, event: { type: "done", id, value: undefined } });
    }
    due.sort((a, b) => a.nowMs - b.nowMs);
  }
  expect(agent.problem).toBeUndefined();
  return undefined;
}

function viewOf(command: Command, statuses: readonly Status[] = []) {
  return {
    cutover: CUTOVER,
    command,
    commandZxid: 2n << 32n,
    statuses: new Map(statuses.map((status) => [status.id, status])),
  };
}

describe.each<Command>([PREPARE, { kind: "stay", id: "back", why: "" }, { kind: "finish", id: "end" }])(
  "a member that has promised no epoch, and reads $kind",
  (command) => {
    const beside = (...others: unknown[]) =>
      outcomeOf(false, { readControl: () => viewOf(command), askSrvr: () => others });

    // kills mutation: release-after-uncommanded-return
    it("releases its vote if the others have returned to ZooKeeper", () => {
      expect(beside({ isRookery: false }, undefined)).toBe("release");
    });

    // kills mutation: ignore-earlier-takeover
    it("keeps its vote if the command is left from an earlier takeover", () => {
      const readControl = () => ({ ...viewOf(command), commandZxid: 1n });
      expect(outcomeOf(false, { readControl, askSrvr: () => [{ isRookery: false }] })).not.toBe("release");
    });

    it("keeps its vote if Rookery serves, or if no server answers", () => {
      expect(beside({ isRookery: true }, { isRookery: false })).not.toBe("release");
      expect(beside(undefined, undefined)).not.toBe("release");
    });
  },
);

describe("a member that is cut off after its own test load", () => {
  function cutOff(areOthersProved: boolean) {
    const isConnected = ({ nowMs }: AgentState) => nowMs < 2000;
    const statusOf = (id: number, isProved: boolean): Status => ({
      id,
      address: `host-${id}:2181`,
      stage: "preparing",
      order: "back",
      isProved,
    });
    return outcomeOf(true, {
      memberMode: (agent) => (isConnected(agent) ? "follower" : undefined),
      readControl(agent) {
        if (!isConnected(agent)) throw new CoordinationError("TIMEOUT", "cut off");
        return viewOf(PREPARE, [statusOf(1, agent.isProved === true), statusOf(2, true), statusOf(3, areOthersProved)]);
      },
    });
  }

  // kills mutation: all-proved-before-ports
  it("keeps its vote while another server's test load may still fail", () => {
    expect(cutOff(false)).toBe("restart");
  });

  it("returns its vote once all have passed, since the others may have returned", () => {
    expect(cutOff(true)).toBe("return");
  });
});

describe.each<Command>([PREPARE, { kind: "stay", id: "back", why: "" }])(
  "a member that has promised an epoch, and reads $kind",
  (command) => {
    const replies: Replies = { readControl: () => viewOf(command), askSrvr: () => [{ isRookery: false }] };

    // kills mutation: follow-uncommanded-return
    it("returns its vote if the others have returned to ZooKeeper", () => {
      expect(outcomeOf(true, replies)).toBe("return");
    });

    it("keeps its vote if Rookery serves, or if no server answers", () => {
      expect(outcomeOf(true, { ...replies, memberMode: () => "follower" })).toBeUndefined();
      for (const others of [[{ isRookery: true }, { isRookery: false }], [undefined]])
        expect(outcomeOf(true, { ...replies, askSrvr: () => others })).toBeUndefined();
    });

    it("does not repeat a return that has failed", () => {
      expect(outcomeOf(true, replies, newAgent("back"))).toBeUndefined();
    });
  },
);

// kills mutation: close-ports-once
it("aborts a rollback for which it had to reopen its ports, and does not close them again", () => {
  const agent = newAgent();
  const statuses = [1, 2, 3].map(
    (id): Status => ({ id, address: `host-${id}:2181`, stage: "preparing", order: "back" }),
  );
  const view = viewOf({ kind: "prepare", id: "back", servers: [1, 2, 3], early: [1, 3] }, statuses);
  const [closePorts, issueCommand] = [vi.fn(), vi.fn()];
  const replies: Replies = {
    closePorts,
    issueCommand,
    memberMode: () => "leader",
    canMakeBarrier: () => true,
    awaitBarrier: () => true,
  };
  const readUntilClosed = () => {
    if (closePorts.mock.calls.length > 0) throw new CoordinationError("TIMEOUT", "server 2 is cut off");
    return view;
  };
  expect(outcomeOf(true, { ...replies, readControl: readUntilClosed }, agent)).toBe("restart");
  expect(issueCommand).not.toHaveBeenCalled();
  outcomeOf(true, { ...replies, readControl: () => view }, agent);
  expect(closePorts).toHaveBeenCalledOnce();
  expect(issueCommand).toHaveBeenCalled();
});
