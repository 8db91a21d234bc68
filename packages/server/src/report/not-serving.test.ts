/** What a server that does not serve tells its operator, while its ensemble has a leader. */
import type { PeerMessage } from "@rookery/protocol/peer";
import { StorageError } from "@rookery/storage";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../test/cluster.ts";
import { SessionTransport } from "../../test/harness.ts";
import type { Logger } from "../logger.ts";
import { transferLeadership } from "./control.ts";
import { checksOf } from "./health.ts";
import { Report } from "./report.ts";
import { answerWord } from "./words.ts";

const SHORT_LOG = { ports: { logEntriesKept: 10, limits: { tailEntries: 8 } } };
const CATCHES_UP = "This server serves no clients until it has caught up.";
/** Longer than a server waits before it logs why it does not serve. */
const LOGGED_MS = 6000;

/** An ensemble in which one follower is down, and misses 200 writes of so many bytes. */
async function withFollowerDown(settings: ClusterOptions = {}, bytes = 1) {
  const warnings: { code?: string; text: string }[] = [];
  const logger: Logger = {
    debug() {},
    info() {},
    warn: (fields, text) => warnings.push({ ...fields, text }),
    error() {},
  };
  const cluster = await Cluster.start({ ...settings, logger });
  const { leader } = cluster;
  const [sid = 0, other = 0] = cluster.followers;
  const client = await cluster.open(leader, { timeoutMs: 20_000 });
  cluster.crash(sid);
  const writes = Array.from({ length: 200 }, (_, n) => requests.create(n + 1, `/n${n}`, "d".repeat(bytes)));
  await cluster.ask(client, ...writes);
  await cluster.advance(7000);
  const explanations = () => warnings.filter(({ code }) => code === "NO_LEADER" || code === "CATCHING_UP");
  return { cluster, leader, sid, other, explanations };
}

/** Drops the messages to a server that `isDropped` accepts. Heartbeats still arrive, as on a slow link. */
function starve(cluster: Cluster, sid: number, isDropped: (message: PeerMessage) => boolean): void {
  cluster.network.pass = (message, _, to) => (to === sid && isDropped(message) ? undefined : message);
}

const isAppend = ({ type }: PeerMessage) => type === "append";

/** The answer to `well`, which `rookery status` prints. */
function well(cluster: Cluster, sid: number): string {
  const member = cluster.member(sid);
  const asker = member.connections.accept(new SessionTransport("10.0.1.1", 0));
  const answer = answerWord("well", Buffer.alloc(0), asker, new Report(member, cluster.runtime));
  member.connections.closed(asker);
  return [...(answer ?? "")].join("").trimEnd();
}

describe("a server that catches up", () => {
  // kills mutation: catching-up-names-leader
  it.each(["its own", "a replaced"])("names the leader and its progress, with %s disk", async (disk) => {
    const { cluster, leader, sid, explanations } = await withFollowerDown();
    if (disk === "a replaced") {
      cluster.replaceDisk(sid);
    }
    starve(cluster, sid, isAppend);
    await cluster.restart(sid);
    await cluster.advance(LOGGED_MS);
    const { applied } = cluster.member(sid).base.tree;
    const { commit } = cluster.member(leader).replication.core;
    const text = `Server ${leader} is the leader. ${CATCHES_UP} It has applied ${applied.index} of ${commit} committed log entries.`;
    expect(well(cluster, sid)).toBe(text);
    expect(explanations()).toEqual([{ code: "CATCHING_UP", leader, text }]);
    expect(checksOf(cluster.member(sid)).find(({ name }) => name === "leader")).toMatchObject({ ok: false, why: text });
    starve(cluster, sid, () => false);
    await cluster.until(() => well(cluster, sid) === "yes");
  });

  it("reports how much of a snapshot it has, and then that it installs it", async () => {
    const { cluster, sid } = await withFollowerDown(SHORT_LOG, 24 << 10);
    const texts: string[] = [];
    cluster.network.pass = (message, from) => {
      if (from === sid && message.type === "snapshotCredit") {
        texts.push(cluster.member(sid).leaderless.why);
      }
      return message;
    };
    await cluster.restart(sid);
    const { replication, leaderless } = cluster.member(sid);
    const { events } = replication;
    const { beforeReplace } = events;
    let atInstallation = "";
    events.beforeReplace = () => {
      atInstallation = leaderless.why;
      return beforeReplace();
    };
    await cluster.untilAllServe();
    const received = texts.map((text) => {
      const [, size, unit = ""] = /received ([\d.]+) (B|KiB|MiB) of the leader's snapshot/.exec(text) ?? [];
      return (Number(size) * 1024 ** ["B", "KiB", "MiB"].indexOf(unit)) / 1e6;
    });
    expect(received).toEqual(received.toSorted((a, b) => a - b));
    expect(received[0]).toBeLessThan(3);
    expect(received.at(-1)).toBeGreaterThan(4);
    expect(atInstallation).toContain("is installing it.");
  });

  it("names its full disk", async () => {
    const { cluster, leader, sid } = await withFollowerDown();
    cluster.engine(sid).setSpace("none");
    await cluster.restart(sid);
    await cluster.advance(LOGGED_MS);
    expect(well(cluster, sid)).toMatch(
      new RegExp(
        `^Server ${leader} is the leader\\..* This server is unhealthy: there is too little space on its disk\\.$`,
      ),
    );
  });

  it("reports a snapshot that does not fit on its disk", async () => {
    const { cluster, sid } = await withFollowerDown(SHORT_LOG);
    const engine = cluster.engine(sid);
    const sizes = { ...engine.sizes(), freeBytes: 1000 };
    engine.sizes = () => sizes;
    const install = engine.install.bind(engine);
    const put = () => Promise.reject(new StorageError("FULL", "no space left"));
    engine.install = async (position) => Object.assign(await install(position), { put });
    await cluster.restart(sid);
    await cluster.advance(LOGGED_MS);
    expect(well(cluster, sid)).toMatch(/is the leader\..* snapshot of [\d.]+ [KM]iB does not fit on its disk/);
  });

  it("names the leader while its disk hangs, and it cannot accept the leader's epoch", async () => {
    const { cluster, leader, sid, other } = await withFollowerDown();
    await cluster.restart(sid);
    await cluster.untilAllServe();
    cluster.engine(sid).hold();
    await Promise.all([transferLeadership(cluster.member(leader), other), cluster.advance(20_000)]);
    expect(well(cluster, sid)).toBe(
      `Server ${other} is the leader. ${CATCHES_UP} It has not begun to synchronise, which needs a write to its disk. ` +
        "This server is unhealthy: its disk does not take writes in time.",
    );
  });

  // kills mutation: catching-up-is-not-ready
  it("is not ready for the next step of a rolling restart, although it has served before", async () => {
    const { cluster, leader, sid } = await withFollowerDown();
    await cluster.restart(sid);
    await cluster.untilAllServe();
    cluster.isolate(sid);
    await cluster.advance(40_000);
    const isReady = () => checksOf(cluster.member(sid), "members").every(({ ok }) => ok);
    expect(isReady()).toBe(true);
    await cluster.ask(await cluster.open(leader), requests.create(1, "/missed"));
    starve(cluster, sid, isAppend);
    cluster.heal();
    await cluster.until(() => well(cluster, sid).includes("committed log entries"));
    expect(isReady()).toBe(false);
  });
});

describe("a leader whose quorum catches up", () => {
  it("reports that it was elected, and which server could help", async () => {
    const { cluster, leader, sid, other } = await withFollowerDown();
    cluster.crash(leader);
    starve(cluster, sid, isAppend);
    await cluster.restart(sid);
    await cluster.until(() => cluster.member(other).replication.role.phase === "synchronization");
    await cluster.advance(500);
    expect(well(cluster, other)).toMatch(
      new RegExp(`^This server was elected leader\\..* no connection to server ${leader}\\. Start the missing servers`),
    );
    expect(well(cluster, sid)).toMatch(new RegExp(`^Server ${other} is the leader\\. ${CATCHES_UP}`));
  });
});

describe("a server that reaches a follower, but not the leader", () => {
  // kills mutation: left-out-names-leader
  it.each(["its own", "a replaced"])("names the leader and the missing link, with %s disk", async (disk) => {
    const { cluster, leader, sid, other } = await withFollowerDown();
    if (disk === "a replaced") {
      cluster.replaceDisk(sid);
    }
    cluster.cut([sid, leader]);
    await cluster.restart(sid);
    await cluster.advance(LOGGED_MS);
    expect(well(cluster, sid)).toMatch(
      new RegExp(
        `^Server ${leader} is the leader, but this server has not joined.* no connection to server ${leader}\\.`,
      ),
    );
    expect(well(cluster, sid)).not.toMatch(/no leader|recover/);
    expect(await transferLeadership(cluster.member(sid))).toMatch(`server ${leader} is the leader`);

    cluster.crash(leader);
    cluster.crash(other);
    await cluster.advance(LOGGED_MS);
    expect(well(cluster, sid)).toMatch(/^There is no leader.*"rookery recover"/);
  });
});

describe("a server that has served", () => {
  it("names the leader, its progress and its disk when it falls behind", async () => {
    const cluster = await Cluster.start();
    const { leader } = cluster;
    const [sid = 0] = cluster.followers;
    cluster.engine(sid).setSpace("low");
    starve(cluster, sid, isAppend);
    await cluster.open(leader);
    await cluster.until(() => cluster.member(sid).role.isBehind);
    expect(well(cluster, sid)).toMatch(
      new RegExp(`^Server ${leader} is the leader\\..* applied \\d+ of \\d+ .* unhealthy: there is too little space`),
    );
  });

  it("names the leader that does not renew its lease", async () => {
    const cluster = await Cluster.start();
    const { leader } = cluster;
    const [sid = 0] = cluster.followers;
    await cluster.open(sid);
    await cluster.advance(1000);
    cluster.network.pass = (message, from) => (from === sid && message.type === "touch" ? undefined : message);
    await cluster.until(() => !cluster.serves(sid));
    expect(well(cluster, sid)).toMatch(`Server ${leader} is the leader, and has not renewed this server's lease`);
  });

  it("says that it is stopping while it answers its last requests", async () => {
    const cluster = await Cluster.start();
    const [sid = 0] = cluster.followers;
    const client = await cluster.open(sid);
    cluster.hold(sid, cluster.leader);
    await cluster.ask(client, requests.create(1, "/last"));
    const stopped = cluster.stop(sid);
    expect(well(cluster, sid)).toBe("the server is stopping");
    await stopped;
  });
});
