import { GENESIS, type LogEntry, openMemoryEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../../test/cluster.ts";
import { DEFAULT_BOUNDS } from "../scheduling/bounds.ts";
import { LogRetention } from "./log-retention.ts";

const SILENT = { debug() {}, info() {}, warn() {}, error() {} };
const CHECK_MS = 10_000;

/** A leader whose state has all of its log, and a learner 2 whose progress the test sets. */
function leaderWith(logBytesMax?: number) {
  const engine = openMemoryEngine({ tables: STATE_TABLES, ...(logBytesMax !== undefined && { logBytesMax }) });
  const { runtime } = new Cluster();
  const warnings: object[] = [];
  const logger = { ...SILENT, warn: (fields: object) => void warnings.push(fields) };
  const learner = { match: 0, active: true };
  const core = { learners: new Map([[2, learner]]) } as unknown as ConstructorParameters<typeof LogRetention>[1];
  const retention = new LogRetention({ engine, runtime, logger, bounds: DEFAULT_BOUNDS }, core, undefined);
  async function write(count: number, bytes = 10): Promise<void> {
    const payload = Buffer.alloc(bytes);
    const entries = entriesAfter(engine.log.last.index === 0 ? GENESIS : engine.log.last, count, () => payload);
    await engine.log.append(entries, 0);
    await engine.state.commit([], entries.at(-1) as LogEntry);
    await engine.log.trim(retention.trimTo);
  }
  return { engine, log: engine.log, retention, learner, warnings, write, check: () => runtime.advance(CHECK_MS) };
}

describe("the retention of the log", () => {
  // kills mutation: bytes-decide-retention
  it("follows the engine's limit in bytes, however many entries that allows", async () => {
    const { log, write } = leaderWith(1_500_000);
    await write(140_000);
    expect(log.firstIndex).toBe(1);
    await write(20_000);
    expect(log.firstIndex).toBe(10_001);
  });

  it("is 100,000 entries on an engine without such a limit", async () => {
    const { log, write } = leaderWith();
    await write(100_007);
    expect(log.firstIndex).toBe(8);
  });

  // kills mutation: no-snapshot-after-snapshot
  it("offers a snapshot for more than 100,000 entries and 64 MiB, but not right after another one", async () => {
    const { retention, write } = leaderWith(1 << 30);
    await write(100, 1 << 20);
    await write(99_990);
    expect([0, 30, 40, 90].map((index) => retention.prefersSnapshot(index))).toEqual([true, true, false, false]);
    retention.hold(2, 20);
    expect([0, 30].map((index) => retention.prefersSnapshot(index))).toEqual([true, false]);
  });

  it("offers a snapshot of a large state only for a log of more than a quarter of its size, and 64 MiB", async () => {
    const { engine, retention, write } = leaderWith(1 << 30);
    await write(200, 1 << 20);
    await write(100_000);
    engine.sizes = () => ({ stateBytes: 800 << 20, stateUsedBytes: 400 << 20, logBytes: 0 });
    expect([30, 40].map((index) => retention.prefersSnapshot(index))).toEqual([true, false]);
  });

  it("offers no snapshot for few entries, however large they are", async () => {
    const { retention, write } = leaderWith(1 << 30);
    await write(100, 1 << 20);
    expect(retention.prefersSnapshot(0)).toBe(false);
  });
});

describe("the log after a snapshot", () => {
  async function afterSnapshot() {
    const leader = leaderWith(1000);
    await leader.write(50);
    leader.retention.hold(2, 50);
    await leader.write(500);
    return leader;
  }

  it("stays for as long as its receiver gains, and goes as that acknowledges it", async () => {
    const { log, learner, warnings, write, check } = await afterSnapshot();
    for (learner.match = 50; learner.match < 3000; learner.match += 60) {
      await check();
      await write(50);
      expect(log.firstIndex).toBe(Math.min(learner.match, log.last.index - 100) + 1);
    }
    learner.match = log.last.index;
    await check();
    await write(500);
    expect(log.last.index - log.firstIndex).toBe(99);
    expect(warnings).toEqual([]);
  });

  it("stays for a receiver that pauses for 100 s, and then takes minutes to make up for that", async () => {
    const { log, learner, warnings, write, check } = await afterSnapshot();
    for (let checks = 0; checks < 60; checks++) {
      learner.match = 50 + 55 * Math.max(0, checks - 10);
      await write(50);
      await check();
    }
    expect({ hasLog: log.firstIndex <= learner.match + 1, warnings }).toEqual({ hasLog: true, warnings: [] });
  });

  it("goes after two minutes without a gain, with a warning that names the receiver", async () => {
    const { log, learner, warnings, write, check } = await afterSnapshot();
    for (let checks = 0; checks <= 12; checks++) {
      expect(warnings).toEqual([]);
      learner.match = 50 + 40 * checks;
      await write(50);
      await check();
    }
    expect(warnings).toMatchObject([{ code: "CATCH_UP_TOO_SLOW", peer: 2, reason: "it does not gain on the log" }]);
    await write(1);
    expect(log.last.index - log.firstIndex).toBe(99);
  });

  it("goes without a warning if the receiver has gone away", async () => {
    const { log, learner, warnings, write, check } = await afterSnapshot();
    learner.active = false;
    for (let checks = 0; checks <= 12; checks++) await check();
    await write(1);
    expect({ kept: log.last.index - log.firstIndex + 1, warnings }).toEqual({ kept: 100, warnings: [] });
  });

  it("goes with a warning when the engine needs its disk space, while a later receiver keeps its part", async () => {
    const { log, retention, warnings, write } = await afterSnapshot();
    retention.hold(3, 300);
    (log as unknown as { expirePins(index: number): void }).expirePins(200);
    await write(1);
    expect(log.firstIndex).toBe(301);
    expect(warnings).toMatchObject([{ code: "CATCH_UP_TOO_SLOW", peer: 2, reason: expect.stringMatching(/disk/) }]);
  });
});

describe("a follower that has missed far more than the state holds", () => {
  async function rejoined(settings: ClusterOptions = {}) {
    const bounds = { replayedEntries: 20, replayedExtraBytes: 1000 };
    const cluster = await Cluster.start({ ...settings, ports: { bounds, limits: { tailEntries: 2 } } });
    const [behind] = cluster.followers as [number];
    const client = await cluster.open(cluster.leader, { timeoutMs: 20_000 });
    await cluster.ask(client, requests.create(1, "/n"));
    /** Resolves to the milliseconds from its restart until it serves. */
    async function miss(): Promise<number> {
      cluster.crash(behind);
      for (let xid = 2; xid < 100; xid++) await cluster.ask(client, requests.set(xid, "/n", "x".repeat(1000)));
      await cluster.rows(cluster.leader);
      await cluster.restart(behind);
      return cluster.untilAllServe();
    }
    await miss();
    return { cluster, behind, miss };
  }

  // kills mutation: snapshot-of-small-state
  it("gets a snapshot, although the log has its entries", async () => {
    const { cluster, behind } = await rejoined();
    expect(cluster.engine(cluster.leader).log.firstIndex).toBe(1);
    expect(cluster.member(cluster.leader).base.stats.metrics.snap_count).toBe(1);
    expect(await cluster.rows(behind)).toEqual(await cluster.rows(cluster.leader));
  });

  // kills mutation: overtaken-snapshot-is-dropped
  it("gets a new snapshot at once if that happens again while the last one is still kept", async () => {
    const { cluster, miss } = await rejoined();
    await cluster.advance(CHECK_MS);
    expect(await miss()).toBeLessThan(2000);
    expect(cluster.member(cluster.leader).base.stats.metrics.snap_count).toBe(2);
  });

  // kills mutation: finished-transfer-cannot-stall
  it("is not reported as stalled when the last credits arrive after the transfer's end", async () => {
    const warnings: object[] = [];
    const logger = { ...SILENT, warn: (fields: object) => void warnings.push(fields) };
    const { cluster, behind } = await rejoined({ logger });
    const position = cluster.engine(behind).state.applied;
    cluster.member(behind).replication.send(cluster.leader, { type: "snapshotCredit", position, credits: 1 });
    await cluster.advance(70_000);
    expect(warnings).not.toContainEqual(expect.objectContaining({ code: "SNAPSHOT_STALLED" }));
  });
});
