import { connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { describe, expect, it } from "vitest";
import {
  type Answer,
  blockers,
  CONTROL_PATH,
  earlyServers,
  earlyServersHoldAll,
  type Go,
  holdAllClients,
  isDue,
  plan,
  type Status,
  sessionsBelow,
  sessionsOf,
} from "./control-messages.ts";
import { ControlZnodes } from "./control-znodes.ts";
import type { Voter } from "./settings.ts";

const voters = (...weights: number[]): Voter[] =>
  weights.map((weight, at) => ({
    sid: at + 1,
    role: weight === 0 ? "observer" : "participant",
    weight: weight || 1,
    group: 0,
  }));
const idsOf = (servers: readonly Voter[]) => servers.map(({ sid }) => sid);
const statusesOf = (stages: Record<number, Partial<Status>>) =>
  new Map(
    Object.entries(stages).map(([id, rest]) => [
      Number(id),
      { id: Number(id), address: "", stage: "following", ...rest } as const,
    ]),
  );

describe("the plan of a takeover", () => {
  it.each([
    { servers: voters(1), leader: 1, first: [], rest: [] },
    { servers: voters(1, 1), leader: 1, first: [], rest: [2] },
    { servers: voters(1, 1, 1), leader: 1, first: [2], rest: [3] },
    { servers: voters(1, 1, 1, 1, 1), leader: 3, first: [1, 2], rest: [4, 5] },
    { servers: voters(0, 1, 1, 1), leader: 4, first: [2], rest: [1, 3] },
    { servers: voters(3, 1, 1), leader: 3, first: [2], rest: [1] },
  ])(
    "the plan leaves ZooKeeper its quorum until the rest switches at once: $first, then $rest",
    ({ servers, leader, first, rest }) => {
      expect(plan(servers, idsOf(servers), [], leader)).toEqual({ first, rest, leader });
    },
  );

  it("the plan counts servers that are left out, or already taken, as lost to ZooKeeper", () => {
    expect(plan(voters(1, 1, 1), [1, 2], [], 2)).toEqual({ first: [], rest: [1], leader: 2 });
    expect(plan(voters(1, 1, 1), [1, 2, 3], [3], 2)).toEqual({ first: [3], rest: [1], leader: 2 });
  });

  it("a server is due when those before it are members, and the leader after a follower", () => {
    const command: Go = { kind: "go", id: "", first: [1, 2], rest: [4, 5], leader: 3, isDry: false };
    const due = (stages: Record<number, Partial<Status>>) =>
      [1, 2, 3, 4, 5, 6].filter((id) => isDue(command, id, voters(1, 1, 1, 1, 1, 1), statusesOf(stages)));
    expect(due({ 1: { stage: "taking" } })).toEqual([1]);
    expect(due({ 1: { stage: "member" } })).toEqual([1, 2]);
    expect(due({ 1: { stage: "member" }, 2: { stage: "member" } })).toEqual([1, 2, 4, 5]);
    expect(due({ 1: { stage: "member" }, 2: { stage: "member" }, 5: { stage: "taking" } })).toEqual([1, 2, 3, 4, 5]);
  });

  it("a missing, lagging or unhealthy server blocks the takeover, and so do copies that differ", () => {
    const answer = (rest: Partial<Answer> = {}) => ({
      answer: { question: "q", clusterId: "c", fingerprint: "f", findings: [], ...rest } as Answer,
    });
    const found = (stages: Record<number, Partial<Status>>, present = [1, 2, 3]) =>
      blockers(voters(1, 1, 1), present, statusesOf({ 1: answer(), 2: answer(), ...stages }), "q").join();
    expect(found({ 3: answer() })).toBe("");
    expect(found({}, [1, 2])).toBe("");
    expect(found({}, [1])).toContain("no majority");
    expect(found({})).toContain("server 3 does not follow");
    expect(found({ 3: answer({ question: "earlier" }) })).toContain("server 3 is behind");
    expect(found({ 3: answer({ findings: [{ level: "stop", text: "no room" }] }) })).toBe("server 3: no room");
    expect(found({ 3: answer({ fingerprint: "g" }) })).toContain("copies of the servers differ");
    expect(found({ 3: answer({ clusterId: "d" }) })).toContain("copies of the servers differ");
  });
});

describe("the rollback", () => {
  it("a rollback starts ZooKeeper early on a quorum without the leader, or nowhere", () => {
    expect(earlyServers(voters(1, 1, 1, 1, 1), [1, 2, 3, 4, 5], 2)).toEqual([1, 3, 4]);
    expect(earlyServers(voters(1, 1, 1), [1, 2], 2)).toEqual([]);
  });

  it("a rollback closes ports early only if the others can hold all clients, and reports ZooKeeper's lower limits", () => {
    const three = (last: Partial<Answer>, all: Partial<Answer> = {}) =>
      new Map([1, 2, 3].map((id) => [id, { connections: 30, ...all, ...(id === 3 && last) } as Answer]));
    const holds = [undefined, 1000, 80, 0].map((connectionsMax) => holdAllClients(three({ connectionsMax }), [1, 2]));
    expect(holds).toEqual([true, true, false, false]);
    expect([0.5, 0.9].map((limitShare) => earlyServersHoldAll(three({}, { limitShare }), [1, 2]))).toEqual([
      true,
      false,
    ]);
  });

  it("sessions below a timeout are counted in a report of bounded size", () => {
    const sessions = sessionsOf(Array.from({ length: 5000 }, (_, at) => ({ id: BigInt(at), timeoutMs: 9000 - at })));
    expect([sessionsBelow(sessions, 4011), sessionsBelow(sessions), sessions.shortest[0]]).toEqual([
      10,
      5000,
      ["0x1387", 4001],
    ]);
    expect(JSON.stringify(sessions).length).toBeLessThan(2000);
  });
});

describe("the control znodes", () => {
  const FINISH = { kind: "finish", id: "1" } as const;
  const boardOf = async (address: string, credentials: string | undefined) =>
    new ControlZnodes(
      await connect(address, {
        auth: credentials === undefined ? [] : [{ scheme: "digest", credentials: credentials }],
      }),
      credentials,
    );

  it("the control znodes shut out clients without the credentials, and ignore their commands", async () => {
    await using server = await startTestServer();
    const stranger = await boardOf(server.connectString, undefined);
    const operator = await boardOf(server.connectString, "ann:secret");
    await stranger.open();
    expect(await stranger.issue(FINISH, await stranger.read())).toBe(true);
    expect([(await stranger.read()).command, (await operator.read()).command]).toEqual([FINISH, undefined]);
    await operator.open();
    await expect(stranger.client.set(`${CONTROL_PATH}/order`, "")).rejects.toMatchObject({ code: "NO_AUTH" });
    await Promise.all([stranger.close(), operator.close()]);
  });

  it("one view of the control znodes allows a command or a new baseline zxid, and never both", async () => {
    await using server = await startTestServer();
    const control = await boardOf(server.connectString, "ann:secret");
    await control.open();
    const first = await control.read();
    expect([await control.issue(FINISH, first), await control.renew(first)]).toEqual([true, false]);
    const second = await control.read();
    expect([await control.renew(second), await control.issue(FINISH, second)]).toEqual([true, false]);
    expect((await control.read()).cutover?.secret).not.toBe(first.cutover?.secret);
    await control.close();
  });
});
