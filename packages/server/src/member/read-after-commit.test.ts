/** A busy server finds a commit and then a read in its sockets, within one event-loop iteration. */
import type { PeerMessage } from "@rookery/protocol/peer";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../test/cluster.ts";
import type { PeerNetwork } from "../ensemble/peer-network-interface.ts";

async function start(settings: ClusterOptions = {}) {
  const cluster = await Cluster.start(settings);
  await cluster.ask(await cluster.open(cluster.leader), requests.create(1, "/a", "old"));
  await cluster.advance(1000);
  return cluster;
}

/** Lets server `to` read what was held from server `from`, and calls `next` in the same iteration. */
async function releaseAheadOf(cluster: Cluster, from: number, to: number, next: () => void): Promise<void> {
  const { handlers } = cluster.member(to).replication.ports.peers as PeerNetwork;
  const { onTurnEnd } = handlers;
  handlers.onTurnEnd = () => {
    handlers.onTurnEnd = onTurnEnd;
    onTurnEnd();
    next();
  };
  cluster.release(from, to);
  await cluster.settle();
}

/** Holds the leader's messages to a server, from the first one that `isFirst` accepts. */
function holdFrom(cluster: Cluster, sid: number, isFirst: (message: PeerMessage) => boolean): void {
  cluster.network.pass = (message, from, to) => {
    if (to === sid && isFirst(message)) {
      cluster.hold(from, to);
    }
    return message;
  };
}

describe("a read that arrives behind a commit", () => {
  // kills mutation: commit-before-read
  it.each([
    { who: "a follower of three voters", settings: {} },
    { who: "a follower of five voters", settings: { voters: 5 } },
  ])("sees the write on $who, behind its event", async ({ settings }) => {
    const cluster = await start(settings);
    const { leader } = cluster;
    const [sid = 0] = cluster.followers;
    const writer = await cluster.open(leader);
    const reader = await cluster.open(sid);
    await cluster.ask(reader, requests.get(1, "/a", true));
    holdFrom(cluster, sid, (message) => message.type === "append" && message.entries.length === 0);
    expect(await cluster.ask(writer, requests.set(1, "/a", "new"))).toEqual(["1: ok"]);
    expect(reader.take()).toEqual([]);
    await releaseAheadOf(cluster, leader, sid, () => reader.send(requests.get(2, "/a")));
    expect(reader.take()).toEqual(["event 3 /a", '2: "new"']);
  });

  it("sees the write if the commit travels with the next entries", async () => {
    const cluster = await start();
    const { leader } = cluster;
    const [sid = 0] = cluster.followers;
    const writer = await cluster.open(leader);
    const reader = await cluster.open(sid);
    cluster.network.pass = (message, _, to) =>
      to === sid && message.type === "append" && message.entries.length === 0 ? undefined : message;
    await cluster.ask(writer, requests.set(1, "/a", "new"));
    expect(await cluster.ask(reader, requests.get(1, "/a"))).toEqual(['1: "old"']);
    cluster.hold(leader, sid);
    await cluster.ask(writer, requests.create(2, "/b"));
    await releaseAheadOf(cluster, leader, sid, () => reader.send(requests.get(2, "/a")));
    expect(reader.take()).toEqual(['2: "new"']);
  });

  it("sees the write on an observer, which gets the entry with its commit", async () => {
    const cluster = await start({ observers: 1 });
    const { leader } = cluster;
    const writer = await cluster.open(leader);
    const reader = await cluster.open(4);
    cluster.hold(leader, 4);
    await cluster.ask(writer, requests.set(1, "/a", "new"));
    await releaseAheadOf(cluster, leader, 4, () => reader.send(requests.get(1, "/a")));
    expect(reader.take()).toEqual(['1: "new"']);
  });

  it("sees on the leader a write that a follower has committed and acknowledged", async () => {
    const cluster = await start();
    const { leader } = cluster;
    const [follower = 0, other = 0] = cluster.followers;
    const writer = await cluster.open(follower);
    const reader = await cluster.open(leader);
    cluster.hold(other, leader);
    holdFrom(cluster, leader, (message) => message.type === "appendAck");
    expect(await cluster.ask(writer, requests.set(1, "/a", "new"))).toEqual(["1: ok"]);
    expect(await cluster.ask(reader, requests.get(1, "/a"))).toEqual(['1: "old"']);
    cluster.network.pass = (message) => message;
    await releaseAheadOf(cluster, follower, leader, () => reader.send(requests.get(2, "/a")));
    expect(reader.take()).toEqual(['2: "new"']);
  });
});

describe("writes that arrive behind an acknowledgement", () => {
  it("stay one batch", async () => {
    const cluster = await start();
    const { leader } = cluster;
    const [follower = 0, other = 0] = cluster.followers;
    const first = await cluster.open(leader);
    const second = await cluster.open(leader);
    const third = await cluster.open(leader);
    cluster.hold(other, leader);
    cluster.hold(follower, leader);
    await cluster.ask(first, requests.set(1, "/a", "new"));
    const batches: number[] = [];
    cluster.network.pass = (message, _, to) => {
      if (to === follower && message.type === "append" && message.entries.length > 0) {
        batches.push(message.entries.length);
      }
      return message;
    };
    await releaseAheadOf(cluster, follower, leader, () => {
      second.send(requests.create(1, "/b"));
      expect(first.take()).toEqual([]);
      third.send(requests.create(1, "/c"));
    });
    expect(batches).toEqual([2]);
  });
});
