import { expect, it } from "vitest";
import { watches } from "../../test/watches.ts";
import { OPCODE, untilAborted, worldOfTest } from "../../test/world.ts";
import { requestRevocation } from "../locks/index.ts";
import { LeaderLatch, LeaderSelector, observeLeader } from "./index.ts";

const NOBODY = { done: false, value: undefined };

async function open() {
  const world = await worldOfTest();
  const zk = await world.client();
  const candidates = await world.client();
  const stop = new AbortController();
  const join = async (id: string) => {
    const latch = new LeaderLatch(candidates, "/e/leader", { id });
    await latch.start();
    return latch;
  };
  return { world, zk, candidates, stop, join, leaders: observeLeader(zk, "/e/leader", stop) };
}

it("an observer yields each leader of latches, and undefined while there is none", async () => {
  const { world, candidates, join, leaders } = await open();
  expect(await leaders.next()).toEqual(NOBODY);
  const a = await join("a");
  const b = await join("b");
  const { path, token } = await a.awaitLeadership();
  expect((await leaders.next()).value).toEqual({ id: "a", path, token, session: candidates.sessionId, isLeader: true });
  const next = leaders.next();
  // Neither a change of the leader's data nor another candidate is a new leader.
  await candidates.set(path, "renamed");
  await (await join("c")).close();
  await a.close();
  expect((await next).value?.id).toBe("b");
  await b.close();
  expect(await leaders.next()).toEqual(NOBODY);
  const afterTidying = leaders.next();
  await candidates.delete("/e/leader");
  const d = await join("d");
  expect((await afterTidying).value?.id).toBe("d");
  await d.close();
  await leaders.return();
  await world.expectNothingLeft("/e/leader");
});

it("an observer follows a selector, and watches nothing but the leader's znode", async () => {
  const { world, candidates, leaders } = await open();
  await candidates.ensurePath("/e/leader/other-0000000000");
  await using selector = new LeaderSelector(candidates, "/e/leader", ({ signal }) => untilAborted(signal), { id: "s" });
  void selector.run();
  await expect.poll(() => selector.isLeader).toBe(true);
  expect((await leaders.next()).value?.id).toBe("s");
  await expect
    .poll(() => watches(world.server.port, world.server.chroot))
    .toEqual([expect.stringContaining(selector.lease?.path as string)]);
  await leaders.return();
});

it("an observer with followData yields each value that the leader proclaims, and no request for revocation", async () => {
  const { zk, join } = await open();
  const leaders = observeLeader(zk, "/e/leader", { followData: true });
  const a = await join("a");
  const b = await join("b");
  const { path, token } = await a.awaitLeadership();
  expect((await leaders.next()).value?.id).toBe("a");
  await a.proclaim("a:1");
  expect((await leaders.next()).value).toMatchObject({ id: "a:1", token });
  const next = leaders.next();
  await a.proclaim("a:1");
  await requestRevocation(zk, path);
  // The observer's two reads come before the third reply.
  for (let trips = 0; trips < 3; trips++) await zk.sync("/");
  await a.proclaim("a:2");
  expect((await next).value?.id).toBe("a:2");
  expect([a.isLeader, (await b.leader())?.id]).toEqual([true, "a:2"]);
  await a.close();
  expect((await leaders.next()).value?.id).toBe("b");
});

it("only a leader proclaims, and its value ends with its znode", async () => {
  const { join } = await open();
  const a = await join("a");
  const b = await join("b");
  const lease = await a.awaitLeadership();
  await expect(b.proclaim("b:1")).rejects.toThrow("only the leader");
  await expect(a.proclaim("__REVOKE__")).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  await a.proclaim("a:1");
  const [, late] = await Promise.allSettled([a.proclaim("a:2"), a.proclaim("a:3"), lease.release()]);
  expect(late).toMatchObject({ reason: { code: "ABORTED" } });
  await expect.poll(async () => (await b.participants()).map(({ id }) => id)).toEqual(["b", "a"]);
});

it("the last value that a selector proclaims wins although a reply is lost", async () => {
  const { world, candidates } = await open();
  const lead = async () => {
    void world.server.loseNextReply({ opcode: OPCODE.setData, session: candidates.sessionId });
    await Promise.all(["1", "2", "3"].map((value) => selector.proclaim(value)));
    expect((await selector.leader())?.id).toBe("3");
  };
  const selector = new LeaderSelector(candidates, "/e/leader", lead);
  await selector.run();
});

it("a leader that is deposed while it proclaims learns that the outcome is unknown", async () => {
  const { world, candidates, join } = await open();
  const a = await join("a");
  await a.awaitLeadership();
  void world.server.loseNextReply({ opcode: OPCODE.setData, session: candidates.sessionId });
  candidates.events.once("state", () => void a.lease?.release());
  await expect(a.proclaim("a:1")).rejects.toMatchObject({ code: "ABORTED", outcome: "unknown" });
});

it("an observer survives a broken connection and an expired session", async () => {
  const { world, zk, join, leaders } = await open();
  const a = await join("a");
  const b = await join("b");
  await join("c");
  expect((await leaders.next()).value?.id).toBe("a");
  await world.server.dropConnections({ session: zk.sessionId });
  await a.close();
  expect((await leaders.next()).value?.id).toBe("b");
  const next = leaders.next();
  await world.server.expireSession(zk.sessionId);
  await b.close();
  expect((await next).value?.id).toBe("c");
});

it.each(["its signal", "its client"])("an observer that waits ends with %s, and leaves no watch", async (cause) => {
  const { world, zk, stop, leaders } = await open();
  await leaders.next();
  const ended = Promise.allSettled([leaders.next()]);
  if (cause === "its signal") stop.abort();
  else await zk.close();
  expect(await ended).toMatchObject([
    cause === "its signal" ? { value: { done: true } } : { reason: { code: "CLOSED" } },
  ]);
  await world.expectNothingLeft();
});

it("an observer refuses an invalid path or option at once", async () => {
  const { zk } = await open();
  expect(() => observeLeader(zk, "leader")).toThrow("The path of observeLeader");
  expect(() => observeLeader(zk, "/leader", { onProblem: 1 as never })).toThrow("onProblem");
});
