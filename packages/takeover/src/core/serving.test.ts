import { CoordinationError } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import { type Replies, runFor, SETTINGS } from "../../test/virtual-clock.ts";
import type { Base } from "../agent/stage-file.ts";
import type { Command, Status } from "../control-messages.ts";
import { AgentState } from "./agent-state.ts";
import type { EngineFacts } from "./operations.ts";
import { type ServeOutcome, ServingStage } from "./serving.ts";

const RUN_MS = 20_000;
const CUTOVER = { zxid: "0x100000001" };
const PREPARE: Command = { kind: "prepare", id: "back", servers: [1, 2, 3], early: [] };

function newAgent(doneWith?: string): AgentState {
  const agent = new AgentState(SETTINGS, { checksLinks: true, seesStart: true });
  agent.record = { stage: "taken", isAlone: false, order: "go", base: { mark: CUTOVER } as Base, doneWith };
  return agent;
}

/** Undefined if the member keeps running. */
function outcomeOf(hasPromised: boolean, replies: Replies, agent = newAgent()): ServeOutcome["next"] | undefined {
  const engine = { hasPromised, last: { epoch: 1, counter: 2 } } as EngineFacts;
  const all: Replies = { engineFacts: () => engine, rereadSettings: () => SETTINGS, ...replies };
  const ended = runFor(RUN_MS, agent, new ServingStage(agent, engine).supervise(), all);
  if (ended === undefined) expect(agent.problem).toBeUndefined();
  return ended?.value.next;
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
    it("a member releases its vote if the others have returned to ZooKeeper", () => {
      expect(beside({ isRookery: false }, undefined)).toBe("release");
    });

    // kills mutation: ignore-earlier-takeover
    it("a member keeps its vote if the command is left from an earlier takeover", () => {
      const readControl = () => ({ ...viewOf(command), commandZxid: 1n });
      expect(outcomeOf(false, { readControl, askSrvr: () => [{ isRookery: false }] })).not.toBe("release");
    });

    it("a member keeps its vote if Rookery serves, or if no server answers", () => {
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
  it("a cut-off member keeps its vote while another server's test load may still fail", () => {
    expect(cutOff(false)).toBe("restart");
  });

  it("a cut-off member returns its vote once all test loads have passed, since the others may have returned", () => {
    expect(cutOff(true)).toBe("return");
  });
});

describe.each<Command>([PREPARE, { kind: "stay", id: "back", why: "" }])(
  "a member that has promised an epoch, and reads $kind",
  (command) => {
    const replies: Replies = { readControl: () => viewOf(command), askSrvr: () => [{ isRookery: false }] };

    // kills mutation: follow-uncommanded-return
    it("a cut-off member returns its vote if the others have returned to ZooKeeper", () => {
      expect(outcomeOf(true, replies)).toBe("return");
    });

    it("a cut-off member keeps its vote if Rookery serves, or if no server answers", () => {
      expect(outcomeOf(true, { ...replies, memberMode: () => "follower" })).toBeUndefined();
      for (const others of [[{ isRookery: true }, { isRookery: false }], [undefined]])
        expect(outcomeOf(true, { ...replies, askSrvr: () => others })).toBeUndefined();
    });

    it("a cut-off member does not repeat a return that has failed", () => {
      expect(outcomeOf(true, replies, newAgent("back"))).toBeUndefined();
    });
  },
);

// kills mutation: close-ports-once
it("a member aborts a rollback for which it had to reopen its ports, and does not close them again", () => {
  const agent = newAgent();
  const statuses = [1, 2, 3].map(
    (id): Status => ({ id, address: `host-${id}:2181`, stage: "preparing", order: "back", isProved: true }),
  );
  const view = viewOf({ kind: "prepare", id: "back", servers: [1, 2, 3], early: [1, 3] }, statuses);
  const closePorts = vi.fn();
  const issueCommand = vi.fn();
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
