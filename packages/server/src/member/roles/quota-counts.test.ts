import { OpCode } from "@rookery/protocol/client";
import { describe, expect, it, vi } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { request } from "../../../test/harness.ts";

const USAGE = "/zookeeper/quota/app/zookeeper_stats";

describe.each(["leader", "follower"])("a count for a client of the %s", (role) => {
  /** The leader's count, or the asked server's, begins only when the test lets it. */
  async function start(counter?: "asked") {
    const cluster = await Cluster.start({ ports: { bounds: { step: 1 } } });
    const sid = role === "leader" ? cluster.leader : (cluster.followers[0] as number);
    const asker = await cluster.open(sid);
    const other = await cluster.open(sid);
    const paths = ["/app", "/app/a", "/app/b", "/zookeeper/quota/app", "/zookeeper/quota/app/zookeeper_limits"];
    await cluster.ask(other, ...paths.map((path, at) => requests.create(at + 1, path, "")));
    const { longWork } = cluster.member(counter === undefined ? cluster.leader : sid).base;
    const delayed: (() => void)[] = [];
    const start = longWork.start.bind(longWork);
    longWork.start = (...task) => (task[0] === "read" ? void delayed.push(() => start(...task)) : start(...task));
    longWork.read = () => {};
    const proceed = async () => {
      for (const begin of delayed) begin();
      await cluster.advance(10);
    };
    const usages = () => cluster.sids.map((one) => cluster.member(one).base.tree.find(USAGE)?.data()?.toString());
    return { cluster, sid, asker, other, proceed, usages };
  }

  // kills mutation: adopt-tallies
  it("holds up only its own session, and no other server counts", async () => {
    const { cluster, asker, other, proceed, usages } = await start();
    const walks = cluster.followers.map((sid) => vi.spyOn(cluster.member(sid).base.tree, "visitDescendants"));
    expect(await cluster.ask(asker, requests.create(1, USAGE, ""), requests.create(2, "/app/later", "12"))).toEqual([]);
    expect(await cluster.ask(other, requests.create(6, "/app/c", "123"), requests.exists(7, "/app"))).toHaveLength(2);
    await proceed();
    expect(asker.take()).toHaveLength(2);
    expect(usages()).toEqual(Array(3).fill("count=5,bytes=5"));
    for (const walk of walks) expect(walk).not.toHaveBeenCalled();
  });

  // kills mutation: held-tally-stays
  it("is needed once for a multi with more quotas than a tree keeps tallies", async () => {
    const { cluster, asker, proceed } = await start();
    const quotas = Array.from({ length: 12 }, (_, at) => `/zookeeper/quota/${at}`);
    const paths = quotas.flatMap((quota) => [quota, `${quota}/zookeeper_stats`]);
    await cluster.ask(asker, requests.multi(1, ...paths.map((path) => ({ type: "create", path }) as const)));
    await proceed();
    expect(asker.take()).toEqual([`1: ${paths.map(() => "1:0").join(" ")}`]);
  });

  it("ends when its session moves, and the session's next write does not wait for it", async () => {
    const { cluster, asker, proceed, usages } = await start();
    await cluster.ask(asker, requests.create(1, USAGE, ""));
    const moved = await cluster.open(cluster.followers[1] as number, { session: asker });
    expect(await cluster.ask(moved, requests.create(2, "/app/c", ""))).toHaveLength(1);
    await proceed();
    expect(usages()).toEqual([undefined, undefined, undefined]);
  });

  it("fails its request if commits need the disk space that it holds", async () => {
    const { cluster, asker, proceed } = await start();
    vi.spyOn(cluster.member(cluster.leader).base.tree.tallies, "counting").mockImplementation(function* () {
      yield;
      return undefined;
    });
    await cluster.ask(asker, requests.create(1, USAGE, ""));
    await proceed();
    expect(asker.take()).toEqual(["1: error -1"]);
  });

  it.each([
    ["a quota", requests.create(1, USAGE, ""), undefined],
    ["getAllChildrenNumber", request(1, OpCode.getAllChildrenNumber, { path: "/app" }), "asked"],
  ] as const)("for %s keeps its connection for as long as the tree's size explains", async (_, frame, counter) => {
    const { cluster, sid, asker } = await start(counter);
    cluster.member(sid).base.tree.nodeCount += 200_000;
    expect(await cluster.ask(asker, frame, requests.ping())).toHaveLength(1);
    let seconds = 0;
    for (; asker.closed === "" && seconds < 100; seconds += 3) {
      await cluster.advance(3000);
      asker.send(requests.ping());
    }
    // A minute, and 20 s for the znodes.
    expect(seconds).toBeGreaterThan(80);
    expect(seconds).toBeLessThan(90);
  });
});
