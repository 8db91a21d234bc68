/** No metric is always 0: an alert on it would never fire. */
import { readFileSync } from "node:fs";
import { CreateFlag, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../test/cluster.ts";
import { request } from "../../test/harness.ts";
import { metrics } from "./metrics.ts";
import { Report } from "./report.ts";
import { ZERO_COUNTERS, ZERO_LATENCIES, ZERO_SUMMARIES } from "./zero-metrics.ts";

const REPOSITORY = new URL("../../../../", import.meta.url);
const ZERO: readonly string[] = [...ZERO_COUNTERS, ...ZERO_SUMMARIES, ...ZERO_LATENCIES];

/** Metrics that need sockets, the admin port, a real disk or a long set-up, by the test that changes them. */
const MOVED_ELSEWHERE: Readonly<Record<string, readonly string[]>> = {
  "packages/admin/src/snapshots.test.ts": [
    "snapshot_error_count",
    "snapshot_rate_limited_count",
    "restore_error_count",
    "restore_rate_limited_count",
    "restore_time",
  ],
  "packages/admin/src/insecure-connections.test.ts": ["insecure_admin_count"],
  "packages/admin/test/overload.integration.test.ts": ["large_requests_rejected"],
  "packages/server/src/member/admission/gates/throttle.test.ts": ["stale_requests", "stale_requests_dropped"],
  "packages/server/src/member/scheduling/prefetching.test.ts": ["state_cold_percent"],
  "packages/server/src/member/ensemble.test.ts": ["digest_mismatches_count"],
  "packages/server/src/member/startup/boot.test.ts": ["disks_replaced"],
  "packages/server/src/secure/client-tls.test.ts": [
    "tls_handshake_exceeded",
    "outstanding_tls_handshake",
    "unsuccessful_handshake",
    "non_mtls_local_conn_count",
  ],
  "packages/server/src/server.test.ts": ["sessionless_connections_expired"],
  "apps/rookery/src/capacity.integration.test.ts": ["dbinittime"],
};

/** An ensemble whose metrics are read after each step. A summary has moved when its sum has. */
class Watched {
  private xid = 0;

  constructor(
    readonly cluster: Cluster,
    private readonly moved: Map<string, boolean>,
  ) {}

  read(): void {
    const { cluster, moved } = this;
    for (const sid of cluster.sids.filter((each) => cluster.isRunning(each))) {
      for (const { name, kind, value } of metrics(new Report(cluster.member(sid), cluster.runtime))) {
        if (kind !== "text") moved.set(name, moved.get(name) || (kind === "summary" ? value.sum : value) > 0);
      }
    }
  }

  async ask(client: ClusterClient, ...frames: readonly ((xid: number) => Buffer)[]): Promise<void> {
    await this.cluster.ask(client, ...frames.map((frame) => frame(++this.xid)));
    this.read();
  }

  async advance(ms: number): Promise<void> {
    await this.cluster.advance(ms);
    this.read();
  }

  async until(isSo: () => boolean): Promise<void> {
    for (let step = 0; !isSo(); step++) {
      if (step === 200) throw new Error(`not so within ten seconds: ${isSo}`);
      await this.advance(50);
    }
  }

  /** From now on, messages take 20 ms, and flushes up to 40. */
  slowDown(): void {
    const { cluster } = this;
    let isLate = false;
    cluster.network.pass = (message, from, to) => {
      if (isLate) return message;
      cluster.runtime.after(20, () => {
        isLate = true;
        if (cluster.isRunning(from)) cluster.member(from).base.peers?.send(to, message);
        isLate = false;
      });
      return undefined;
    };
    cluster.runtime.every(40, () => {
      for (const sid of cluster.sids.filter((each) => cluster.isRunning(each))) {
        cluster.engine(sid).release();
        cluster.engine(sid).hold();
      }
    });
  }
}

const create =
  (path: string, data = "", flags = 0) =>
  (xid: number) =>
    requests.create(xid, path, data, flags);
const get = (path: string) => (xid: number) => requests.get(xid, path, true);
const auth = (scheme: string, credentials: string) => () => requests.auth(-4, scheme, credentials);

const SCENES: Readonly<Record<string, readonly [ClusterOptions, (watched: Watched) => Promise<void>]>> = {
  operations: [
    { options: { enforceQuota: true, containerCheckIntervalMs: 100, ensembleNames: ["ours"], reconfigEnabled: true } },
    async (watched) => {
      const { cluster } = watched;
      const client = await cluster.open(cluster.leader);
      const path = "/a";
      const watch = (xid: number) => requests.children(xid, path, true);
      await watched.ask(client, (xid) => requests.exists(xid, path, true), create(path), get(path), watch);
      await watched.ask(
        client,
        (xid) => requests.set(xid, path, "data"),
        create("/a/e", "", CreateFlag.EPHEMERAL),
        create("/a/s", "", CreateFlag.PERSISTENT_SEQUENTIAL),
        (xid) => request(xid, OpCode.createTTL, { path: "/t", data: null, acl: OPEN_ACL, flags: 5, ttl: 1n }),
        (xid) => request(xid, OpCode.getACL, { path }),
        (xid) => request(xid, OpCode.setACL, { path, acl: OPEN_ACL, version: -1 }),
        (xid) => request(xid, OpCode.getEphemerals, { prefixPath: "/" }),
        (xid) => request(xid, OpCode.getAllChildrenNumber, { path }),
        (xid) => request(xid, OpCode.addWatch, { path, mode: 0 }),
        (xid) => request(xid, OpCode.checkWatches, { path, type: 3 }),
        (xid) => request(xid, OpCode.removeWatches, { path, type: 3 }),
        (xid) => request(xid, OpCode.multiRead, { operations: [] }),
        (xid) => request(xid, OpCode.whoAmI, undefined),
        (xid) =>
          request(xid, OpCode.setWatches, { relativeZxid: 0n, dataWatches: [], existWatches: [], childWatches: [] }),
        (xid) => requests.multi(xid, { type: "check", path }),
        (xid) => requests.reconfig(xid, {}),
        (xid) => requests.sync(xid),
        requests.ping,
        get("/a/e"),
        (xid) => requests.delete(xid, "/a/e"),
      );
      await watched.ask(client, create("/q"), create("/zookeeper/quota/q"));
      await watched.ask(client, create("/zookeeper/quota/q/zookeeper_limits", "count=5,bytes=5=;countHardLimit=2"));
      await watched.ask(client, create("/zookeeper/quota/q/zookeeper_stats", "count=0,bytes=0"));
      await watched.ask(client, create("/q/1", "x"), create("/q/2"), create("/q/3"));
      await watched.ask(
        client,
        create("/a/f", "", CreateFlag.EPHEMERAL),
        auth("ensemble", "ours"),
        auth("ensemble", ""),
      );
      await watched.ask(client, requests.close);
      await watched.ask(await cluster.open(1), (xid) => request(xid, OpCode.check, { path, version: -1 }));
      await watched.ask(await cluster.open(1), auth("ensemble", "theirs"));
      await watched.ask(await cluster.open(1), auth("unknown", ""));
      const [follower] = cluster.followers as [number];
      cluster.crash(follower);
      await cluster.restart(follower);
      await cluster.add(4);
      await watched.advance(15_000);
    },
  ],
  "slow disks and links": [
    { observers: 1, options: { slowFlushMs: 20, throttledRequestsMax: 2 }, ports: { logEntriesKept: 0 } },
    async (watched) => {
      const { cluster } = watched;
      const { leader } = cluster;
      const [follower, other] = cluster.followers as [number, number];
      const client = await cluster.open(follower);
      const near = await cluster.open(leader);
      watched.slowDown();
      cluster.member(follower).base.stats.reset();
      await watched.advance(50);
      await watched.ask(near, (xid) => requests.sync(xid));
      for (const each of [client, near]) await watched.ask(each, create("/a"), get("/a"), create("/b"), create("/c"));
      await watched.until(() => client.lines.length >= 4 && near.lines.length >= 5);
      cluster.runtime.stall(600);
      await cluster.connect(other, { session: client });
      cluster.crash(4);
      await watched.advance(6000);
      cluster.replaceDisk(4);
      await cluster.restart(4);
      await watched.until(() => cluster.serves(4));
      cluster.crash(leader);
      await watched.until(() => !cluster.serves(follower));
      await cluster.connect(follower);
      await watched.until(() => cluster.others(leader).every((sid) => cluster.serves(sid)));
    },
  ],
  "unhealthy servers": [
    { options: { slowFlushMs: 20 }, ports: { bounds: { dirtyMax: 1, dirtyCommit: 1 } } },
    async (watched) => {
      const { cluster } = watched;
      const [hung, full] = cluster.followers as [number, number];
      const client = await cluster.open(cluster.leader);
      const syncing = await cluster.open(cluster.leader);
      for (const sid of cluster.sids) cluster.engine(sid).hold();
      await watched.ask(client, create("/awaited"));
      await watched.ask(syncing, (xid) => requests.sync(xid));
      for (const sid of cluster.others(hung)) cluster.engine(sid).release();
      for (let at = 0; at < 5; at++) await watched.ask(client, create(`/${at}`));
      await watched.advance(3000);
      cluster.engine(hung).release();
      for (const sid of [full, cluster.leader]) cluster.engine(sid).setSpace("low");
      await watched.ask(client, create("/refused"));
      const member = cluster.member(full);
      member.base.engine.compact = () => new Promise((done) => cluster.runtime.after(100, () => done(undefined)));
      void member.compactions.request();
      await watched.until(() => member.base.stats.metrics.compaction_time.count > 0);
      cluster.crash(hung);
      await cluster.restart(hung);
      await watched.advance(2000);
    },
  ],
  "clients at limits": [
    {
      options: { connectionTokens: 3, connectionTokenFillMs: 1e6, connectionFreezeMs: 0, clientPortUnification: true },
      ensemble: { localSessions: true, localSessionsUpgrading: true },
      ports: { bounds: { step: 2 } },
    },
    async (watched) => {
      const { cluster } = watched;
      const writer = await cluster.open(2);
      await watched.ask(writer, create("/large"), ...Array.from({ length: 100 }, (_, at) => create(`/large/${at}`)));
      // After a restart, the list is read from the store.
      await cluster.stop(1);
      await cluster.restart(1);
      await cluster.untilAllServe();
      const client = await cluster.open(1);
      client.pendingBytes = () => 1000;
      await watched.ask(await cluster.open(1), (xid) => requests.set(xid, "/large", Buffer.alloc(5000)));
      await watched.ask(client, get("/large"));
      await watched.ask(client, (xid) => requests.children(xid, "/large"));
      for (let count = 0; count < 6; count++) {
        await cluster.connect(1);
        await watched.advance(10);
      }
    },
  ],
};

describe("the metrics", () => {
  it("every metric changes, unless it measures a part that only ZooKeeper has", async () => {
    const moved = new Map<string, boolean>();
    for (const [options, play] of Object.values(SCENES)) await play(new Watched(await Cluster.start(options), moved));
    const still = [...moved].flatMap(([name, hasMoved]) => (hasMoved ? [] : name));
    const expected = [...ZERO, ...Object.values(MOVED_ELSEWHERE).flat()];
    // Only Linux has /proc, where these are counted.
    if (process.platform !== "linux") expected.push("open_file_descriptor_count", "max_file_descriptor_count");
    expect(still.filter((name) => !expected.includes(name))).toEqual([]);
    expect(ZERO.filter((name) => moved.get(name))).toEqual([]);
    for (const [file, names] of Object.entries(MOVED_ELSEWHERE)) {
      const test = readFileSync(new URL(file, REPOSITORY), "utf8");
      expect(
        names.filter((name) => !test.includes(name)),
        file,
      ).toEqual([]);
    }
  });
});
