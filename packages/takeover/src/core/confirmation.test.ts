import { CoordinationError } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import { type Replies, runFor, SETTINGS } from "../../test/virtual-clock.ts";
import type { TakeoverRecord } from "../agent/stage-file.ts";
import { AgentState } from "./agent-state.ts";
import { confirmRollback } from "./confirmation.ts";
import type { EngineFacts } from "./operations.ts";
import { ServingStage } from "./serving.ts";
import { serve } from "./stages.ts";

const RUN_MS = 70_000;
const VIEW = { cutover: { zxid: "0x1" }, command: { kind: "go", id: "go" }, commandMs: 0, statuses: new Map() };

function agentWith(record: Partial<TakeoverRecord>): AgentState {
  const agent = new AgentState(SETTINGS, { checksLinks: true, seesStart: true });
  agent.record = { stage: "taken", isAlone: false, ...record };
  return agent;
}

function refuse(): never {
  throw new CoordinationError("CONNECTION_LOSS", "the certificate has expired");
}

describe("a rollback whose ZooKeeper is up", () => {
  function outcomeOf(replies: Replies) {
    const agent = agentWith({ stage: "returning", doneWith: "go", handedOver: "unused" });
    const all = {
      canStartZooKeeper: () => true,
      fingerprint: () => "unused",
      readControl: () => VIEW,
      askSrvr: () => [],
    };
    const hasEnded = runFor(RUN_MS, agent, confirmRollback(agent, 0), { ...all, ...replies }) !== undefined;
    return { ...agent.record, seconds: hasEnded ? Math.floor(agent.nowMs / 1000) : undefined };
  }

  // kills mutation: announce-turn-back
  it("a rollback ends with a write through ZooKeeper, and turns a standing `go` into `return`", () => {
    const issueCommand = vi.fn();
    expect(outcomeOf({ askSrvr: () => [{ isRookery: false }], issueCommand })).toMatchObject({
      stage: "returned",
      seconds: 0,
    });
    expect(issueCommand.mock.calls[0]?.[1]).toMatchObject({ kind: "return", id: "go", servers: [1, 2, 3] });
  });

  // kills mutation: reclaimed-vote-is-unconfirmed
  it("a returned vote is reclaimed after 30 s without a quorum, and is then unconfirmed", () => {
    expect(outcomeOf({})).toMatchObject({ stage: "taken", unconfirmed: "go", seconds: 30 });
  });

  // kills mutation: turn-back-when-outvoted
  it("a returned vote is reclaimed sooner while Rookery serves", () => {
    expect(outcomeOf({ askSrvr: () => [{ isRookery: true }] })).toMatchObject({ stage: "taken", seconds: 10 });
  });

  it("a host keeps waiting, and records the cause, if ZooKeeper has used the vote and admits no client", () => {
    const stopZooKeeper = vi.fn();
    expect(outcomeOf({ fingerprint: () => "used", connect: refuse, stopZooKeeper })).toMatchObject({
      stage: "returning",
      problem: expect.stringContaining("the certificate has expired"),
      seconds: undefined,
    });
    expect(stopZooKeeper).not.toHaveBeenCalled();
  });

  // kills mutation: restart-after-late-use
  it("a rollback starts over if ZooKeeper uses the vote just as it is stopped", () => {
    const fingerprint = ({ record }: AgentState) => (record.isReclaiming === true || hasStopped ? "used" : "unused");
    let hasStopped = false;
    const stopZooKeeper = () => {
      hasStopped = true;
    };
    expect(outcomeOf({ fingerprint, stopZooKeeper })).toMatchObject({ stage: "returning", seconds: 30 });
  });
});

describe("a member that has a leader after `go`", () => {
  function lockedOutFrom(fromMs: number, replies: Replies = {}) {
    const agent = agentWith({ order: "go", unconfirmed: "go" });
    const engine = { hasPromised: true, last: { epoch: 1, counter: 2 } } as EngineFacts;
    const ended = runFor(RUN_MS, agent, new ServingStage(agent, engine).supervise(), {
      engineFacts: () => engine,
      memberMode: () => "follower",
      canStartZooKeeper: () => true,
      askSrvr: () => [],
      readControl: () => VIEW,
      connect: ({ nowMs }) => nowMs < fromMs || refuse(),
      ...replies,
    });
    return { outcome: ended?.value, problem: agent.record.problem, unconfirmed: agent.record.unconfirmed };
  }

  it("a member with a leader returns its vote if no client has ever written", () => {
    expect(lockedOutFrom(0).outcome).toEqual({
      next: "return",
      command: "go",
      why: "Rookery has a quorum, but no client can write through it (the certificate has expired).",
    });
  });

  // kills mutation: confirm-cutover, record-lockout
  it("a confirmed member keeps its vote, and records the cause, if clients are locked out later", () => {
    expect(lockedOutFrom(1000)).toEqual({
      outcome: undefined,
      problem: expect.stringContaining("no client can write"),
      unconfirmed: undefined,
    });
  });

  it("a member keeps serving while a full disk cannot record the confirmation, and records it later", () => {
    const writeRecord = ({ nowMs }: AgentState) => {
      if (nowMs < 50_000) throw new Error("ENOSPC: no space left on device");
    };
    expect(lockedOutFrom(RUN_MS, { writeRecord })).toEqual({
      outcome: undefined,
      problem: undefined,
      unconfirmed: undefined,
    });
  });
});

describe("a vote that finds no quorum on either side", () => {
  const engine = { hasPromised: true, last: { epoch: 1, counter: 2 } } as EngineFacts;
  const replies = {
    engineFacts: () => engine,
    canStartZooKeeper: () => true,
    fingerprint: () => "unused",
    askSrvr: () => [],
    connect: refuse,
  };

  /** The seconds of each stay, as the vote goes from Rookery to ZooKeeper and back under the command `command`. */
  function staysOf(agent: AgentState, command: string, rounds: number): number[] {
    const secondsIn = (stage: Partial<TakeoverRecord>, run: () => unknown) => {
      agent.record = { ...agent.record, ...stage };
      agent.nowMs = 0;
      run();
      return Math.floor(agent.nowMs / 1000);
    };
    const onRookery = () => runFor(10 * RUN_MS, agent, new ServingStage(agent, engine).supervise(), replies);
    const onZooKeeper = () => runFor(10 * RUN_MS, agent, confirmRollback(agent, 0), replies);
    return Array.from({ length: rounds }).flatMap(() => [
      secondsIn({ stage: "taken", unconfirmed: command }, onRookery),
      secondsIn({ stage: "returning", doneWith: command, handedOver: "unused" }, onZooKeeper),
    ]);
  }

  // kills mutation: stay-long-on-new-side
  it("every third stay on the new side outlasts one on the side that served last", () => {
    expect(staysOf(agentWith({ order: "go" }), "go", 4)).toEqual([30, 60, 30, 60, 90, 60, 30, 60]);
    expect(staysOf(agentWith({ order: "go" }), "return", 4)).toEqual([60, 30, 60, 30, 60, 90, 60, 30]);
  });

  it("the first stay under another command is short", () => {
    const agent = agentWith({ order: "go" });
    staysOf(agent, "go", 2);
    agent.record = { ...agent.record, order: "again" };
    expect(staysOf(agent, "again", 1)).toEqual([30, 60]);
  });
});

describe("a member that has promised an epoch, and does not start again", () => {
  function endOf(unconfirmed: string | undefined) {
    const agent = agentWith({ order: "go", unconfirmed });
    const ended = runFor(RUN_MS, agent, serve(agent), {
      readRecord: () => agent.record,
      engineFacts: () => ({ belongs: true, hasPromised: true, acceptedEpoch: 1, last: { epoch: 1, counter: 2 } }),
      startMember: () => 1,
      canStartZooKeeper: () => true,
      isZooKeeperUp: () => true,
      askSrvr: () => [{ isRookery: false }],
      readControl: () => VIEW,
    });
    return [ended?.value, agent.record.stage];
  }

  // kills mutation: turn-back-without-member
  it("a member that does not restart returns an unconfirmed vote, and keeps a confirmed one", () => {
    expect([endOf("go"), endOf(undefined)]).toEqual([
      [0, "returned"],
      [1, "taken"],
    ]);
  });
});
