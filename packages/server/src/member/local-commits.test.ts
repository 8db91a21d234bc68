/** What clients see while a follower has committed more than its leader (rule B4 of the consensus). */
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../test/cluster.ts";

const EPHEMERAL = 1;

/**
 * An ensemble with a session on a follower and one on the leader. After `stall`, the leader hears no acknowledgement.
 */
async function start(settings: ClusterOptions = {}) {
  const cluster = await Cluster.start(settings);
  await cluster.advance(1000);
  const { leader } = cluster;
  const [follower, other] = cluster.followers as [number, number];
  const writer = await cluster.open(follower);
  const reader = await cluster.open(leader);
  const stall = () => {
    cluster.network.pass = (message) => (message.type === "appendAck" ? undefined : message);
  };
  const resume = async () => {
    cluster.network.pass = (message) => message;
    await cluster.advance(500);
  };
  return { cluster, leader, follower, other, writer, reader, stall, resume };
}

describe("a follower that is ahead of its leader", () => {
  it("a follower ahead of its leader answers a write, and the leader shows it after a sync, behind the event", async () => {
    const { cluster, writer, reader, stall, resume } = await start();
    stall();
    expect(await cluster.ask(writer, requests.create(1, "/a"))).toEqual(["1: /a"]);
    expect(await cluster.ask(reader, requests.exists(1, "/a", true))).toEqual(["1: error -101"]);
    expect(await cluster.ask(reader, requests.sync(2), requests.exists(3, "/a"))).toEqual([]);
    await resume();
    expect(reader.take()).toEqual(["event 1 /a", "2: ok", "3: ok"]);
  });

  it("the leader's next decisions take into account the writes that only a follower has committed", async () => {
    const { cluster, writer, reader, stall, resume } = await start();
    stall();
    expect(await cluster.ask(writer, requests.create(1, "/a"), requests.set(2, "/a", "x"))).toEqual(["1: /a", "2: ok"]);
    reader.send(requests.create(1, "/a"));
    await resume();
    expect(reader.take()).toEqual(["1: error -110"]);
  });

  // kills mutation: quota-after-local-commit
  it.each([
    ["a create that fills the quota", requests.create(6, "/q/b"), "7: error -125", 3],
    ["a delete that frees the quota", requests.delete(6, "/q/a"), "7: /q/c", 2],
  ])("the next write at a follower ahead of its leader is checked against %s", async (_, first, outcome, limit) => {
    const { cluster, leader, follower, other, writer } = await start({ options: { enforceQuota: true } });
    const quota = "/zookeeper/quota/q";
    await cluster.ask(
      writer,
      requests.create(1, "/q"),
      requests.create(2, "/q/a"),
      requests.create(3, quota),
      requests.create(4, `${quota}/zookeeper_limits`, `count=-1,bytes=-1=;countHardLimit=${limit}`),
      requests.create(5, `${quota}/zookeeper_stats`),
    );
    // A busy leader reads the acknowledgement and the next request in one event-loop iteration.
    cluster.hold(other, leader);
    cluster.network.pass = (message, from) => {
      if (message.type === "appendAck" && from === follower) cluster.hold(follower, leader);
      return message;
    };
    expect(await cluster.ask(writer, first)).toHaveLength(1);
    expect(await cluster.ask(writer, requests.create(7, "/q/c"))).toEqual([]);
    cluster.network.pass = (message) => message;
    cluster.release(follower, leader);
    await cluster.settle();
    expect(writer.take()).toEqual([outcome]);
  });

  it("the leader refuses the client of a follower that is ahead of it, until it has caught up", async () => {
    const { cluster, leader, writer, stall, resume } = await start();
    stall();
    await cluster.ask(writer, requests.create(1, "/a"));
    const moved = { session: writer, lastZxidSeen: writer.lastZxid };
    const early = await cluster.connect(leader, moved);
    expect([early.take(), early.closed === ""]).toEqual([[], false]);
    await resume();
    expect(await cluster.ask(await cluster.open(leader, moved), requests.exists(2, "/a"))).toEqual(["2: ok"]);
  });

  it("the leader does not report a session as expired that a follower ahead of it has granted", async () => {
    const { cluster, leader, follower, stall, resume } = await start();
    stall();
    // A client that has had no reply yet knows no zxid.
    const moved = await cluster.connect(leader, { session: await cluster.open(follower) });
    expect(moved.take()).toEqual([]);
    await resume();
    expect(moved.take()).toEqual(["opened"]);
  });

  it("the leader does not renew a session that a follower ahead of it has closed", async () => {
    const { cluster, leader, writer, reader, stall, resume } = await start();
    await cluster.ask(writer, requests.create(1, "/lock", "", EPHEMERAL));
    stall();
    expect(await cluster.ask(writer, requests.close(2))).toEqual(["2: ok"]);
    const moved = await cluster.connect(leader, { session: writer });
    await resume();
    expect(moved.take()).toEqual(["refused"]);
    expect(await cluster.ask(reader, requests.exists(1, "/lock"))).toEqual(["1: error -101"]);
  });

  it("a follower keeps a write that it has committed when the leader is cut off without having committed it", async () => {
    const { cluster, leader, other, writer, stall, resume } = await start();
    stall();
    cluster.cut([leader, other]);
    expect(await cluster.ask(writer, requests.create(1, "/a"))).toEqual(["1: /a"]);
    cluster.isolate(leader);
    await resume();
    await cluster.until(() => cluster.serves(other) && cluster.leader !== leader);
    cluster.heal();
    await cluster.untilAllServe();
    for (const sid of cluster.sids)
      expect(await cluster.ask(await cluster.open(sid), requests.exists(1, "/a"))).toEqual(["1: ok"]);
  });
});
