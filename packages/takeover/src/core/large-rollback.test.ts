import { describe, expect, it, vi } from "vitest";
import { type Replies, runFor, SETTINGS } from "../../test/virtual-clock.ts";
import type { Base } from "../agent/stage-file.ts";
import {
  type Answer,
  type Command,
  type PlannedPause,
  type Status,
  sessionsOf,
  type View,
} from "../control-messages.ts";
import { AgentState } from "./agent-state.ts";
import { planReturn } from "./commands.ts";
import { serve } from "./stages.ts";
import { startAndAwait } from "./zookeeper-start.ts";

const MINUTE = 60_000;
const CUTOVER = { zxid: "0x100000001" };
const SERVERS = [1, 2, 3];

function newAgent(): AgentState {
  const agent = new AgentState(SETTINGS, { checksLinks: true, seesStart: true });
  agent.record = { stage: "taken", isAlone: false, order: "go", base: { mark: CUTOVER } as Base };
  return agent;
}

describe("the wait for ZooKeeper's start", () => {
  function start(agent: AgentState, loadedBytes: (agent: AgentState) => number) {
    return runFor(60 * MINUTE, agent, startAndAwait(agent), {
      canStartZooKeeper: () => true,
      findZooKeeper: () => ({}),
      askSrvr: () => [],
      isZooKeeperUp: ({ nowMs }) => nowMs > 25 * MINUTE,
      loadedBytes,
    });
  }

  it("lasts as long as ZooKeeper reads its snapshot", () => {
    expect(start(newAgent(), ({ nowMs }) => nowMs)).toBeDefined();
  });

  it("ends ten minutes after the last progress, also if ZooKeeper starts over again and again", () => {
    const agent = newAgent();
    const loadedBytes = ({ nowMs }: AgentState) => Math.min(nowMs % (3 * MINUTE), 2 * MINUTE);
    expect(() => start(agent, loadedBytes)).toThrow("no progress");
    expect(Math.floor(agent.nowMs / MINUTE)).toBe(12);
  });
});

describe("the plan of a rollback that pauses for longer than the takeover's own sessions last", () => {
  function planWith(timeoutMs: number, anyway = false) {
    const own = [1n, 2n, 3n, 4n].map((id) => ({
      id,
      timeoutMs: 20_000,
      ephemerals: [`/zookeeper/rookery/server-${id}`],
    }));
    const sessions = sessionsOf([...own, { id: 9n, timeoutMs, ephemerals: ["/lock"] }]);
    const facts = { question: "0x5", znodes: 10e6, stateBytes: 0, connections: 0, sessions };
    const statusOf = (id: number) => ({ answer: { ...facts, mode: id === 1 ? "leader" : "follower" } as Answer });
    const view = { statuses: new Map(SERVERS.map((id) => [id, statusOf(id)])) } as unknown as View;
    const settings = { ...SETTINGS, members: SETTINGS.members.map((one) => ({ ...one, weight: 1, group: 0 })) };
    return planReturn({ settings, present: SERVERS, view, question: "0x5", id: "", say() {} }, { anyway });
  }

  it("counts only the sessions of other clients", () => {
    expect(planWith(200_000)?.pause).toMatchObject({ ms: 85_000, msMax: 198_000 });
    expect(() => planWith(40_000)).toThrow("--anyway");
  });

  it("allows any pause with --anyway", () => {
    expect(planWith(40_000, true)?.pause?.msMax).toBeUndefined();
  });
});

describe("a server that prepares a rollback", () => {
  interface Scene {
    readonly pause: PlannedPause;
    readonly testLoadMs: number;
    /** How long after the members' stop ZooKeeper serves on the early servers. */
    readonly quorumMs?: number;
  }

  /** The other two servers are the early ones. */
  function rollBack({ pause, testLoadMs, quorumMs = 0 }: Scene) {
    const agent = newAgent();
    let command: Command = { kind: "prepare", id: "back", servers: SERVERS, early: [2, 3], pause };
    let stoppedMs = Number.POSITIVE_INFINITY;
    let startedAfterMs: number | undefined;
    const publishStatus = vi.fn();
    const statuses = new Map(SERVERS.map((id) => [id, { id, stage: "prepared", order: "back" }]));
    const replies: Replies = {
      readRecord: () => agent.record,
      rereadSettings: () => SETTINGS,
      engineFacts: () => ({ belongs: true, hasPromised: true, acceptedEpoch: 1, last: { epoch: 1, counter: 2 } }),
      memberMode: () => "leader",
      readControl: () => ({ cutover: CUTOVER, command, commandZxid: 2n << 32n, commandMs: 0, statuses }),
      writeSnapshot: () => 1,
      publishStatus,
      issueCommand(_, issued) {
        command = issued as Command;
      },
      stopMember({ nowMs }) {
        stoppedMs = nowMs;
      },
      canStartZooKeeper: () => true,
      startZooKeeper({ nowMs }) {
        startedAfterMs = nowMs - stoppedMs;
      },
      isZooKeeperUp: () => true,
      askSrvr: ({ nowMs }) => (nowMs - stoppedMs >= quorumMs ? [{ isRookery: false }] : []),
    };
    runFor(10 * MINUTE, agent, serve(agent), replies, { proveLoad: testLoadMs });
    const pauseMs = publishStatus.mock.calls.map(([, status]) => (status as Status).pauseMs).find(Boolean);
    return { command, pauseMs, startedAfterMs, stage: agent.record.stage };
  }

  it("publishes a longer pause if its test load is slow", () => {
    const pause = { ms: 5000, testLoadMs: 3000 };
    expect([1000, 9000].map((testLoadMs) => rollBack({ pause, testLoadMs }).pauseMs)).toEqual([5000, 15_000]);
  });

  // kills mutation: refuse-measured-pause
  it("aborts the rollback if a session may not outlast that pause", () => {
    const pause = { ms: 5000, testLoadMs: 3000, msMax: 8000 };
    expect(rollBack({ pause, testLoadMs: 4000 }).stage).toBe("returned");
    expect(rollBack({ pause, testLoadMs: 9000 })).toMatchObject({
      stage: "taken",
      command: { kind: "stay", why: expect.stringContaining("about 15 s") },
    });
  });

  // kills mutation: early-servers-first
  it("starts ZooKeeper when the clients have found the early servers, or at twice the expected pause", () => {
    const scene = { pause: { ms: 20_000, testLoadMs: 30_000 }, testLoadMs: 30_000 };
    const secondsUntilStart = (quorumMs: number) =>
      Math.floor((rollBack({ ...scene, quorumMs }).startedAfterMs as number) / 1000);
    expect([10_000, 60_000].map(secondsUntilStart)).toEqual([12, 40]);
  });

  // kills mutation: confirm-after-whole-load
  it("leaves a new leader as much more time as the test load took", () => {
    const scene = { pause: { ms: 1000, testLoadMs: 2 * MINUTE }, testLoadMs: 2 * MINUTE };
    const { startedAfterMs, stage } = rollBack({ ...scene, quorumMs: 2 * MINUTE });
    expect([stage, (startedAfterMs as number) < MINUTE]).toEqual(["returned", true]);
  });
});
