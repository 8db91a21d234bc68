/**
 * The fault harness of all that a host decides by itself when a switch fails. A seed draws how the other side behaves,
 * when this side promises an epoch, and where the power is cut. The real stages run on real files, with a fake clock.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CoordinationError } from "@rookery/client";
import { stream } from "@rookery/stage/chance";
import type { StorageEngine } from "@rookery/storage";
import { KIND } from "@rookery/tree";
import { readZooKeeper } from "@rookery/zookeeper-files";
import { afterEach, describe, expect, it, vi } from "vitest";
import { at, StoppedHost, WITH_CUTOVER, written } from "../../test/stopped-host.ts";
import type { Host, Loaded, Member } from "../host.ts";
import type { Settings } from "../settings.ts";
import { isFenced, snapshotDirectory } from "../zookeeper/fence.ts";
import { MAIN_CLASSES } from "../zookeeper/launch.ts";
import { giveBackHere, runTakeover } from "./run.ts";
import { type Launch, readRecord, type TakeoverRecord, writeRecord } from "./stage-file.ts";

// The stages wait for nothing real here.
vi.mock("node:timers/promises", () => ({ setTimeout: async () => {} }));
afterEach(() => void vi.useRealTimers());

const SEEDS = Array.from({ length: Number(process.env.ABORT_SEEDS ?? 24) }, (_, at) => at + 1);
const LOG = [...WITH_CUTOVER, written(at(1, 3))];
const PROMISED = 2 ** 30;
const ZOOKEEPERS_EPOCH = `${PROMISED + 1}`;

function seededRandom(seed: number): (bound: number) => number {
  const chance = stream(seed);
  return (bound) => chance.below(bound);
}

const recordOf = async ({ settings }: StoppedHost) => (await readRecord(settings.dataDir)) as TakeoverRecord;
const promise = (engine: StorageEngine) =>
  engine.writeMeta({ ...engine.meta, acceptedEpoch: PROMISED, acceptedLeader: 2 });

async function taken(
  change: Partial<TakeoverRecord>,
  log = LOG,
  settings: Partial<Settings> = {},
): Promise<StoppedHost> {
  const host = await StoppedHost.with(log, 1, settings);
  await runTakeover(host, new AbortController().signal);
  await writeRecord(host.files, host.settings.dataDir, { ...(await recordOf(host)), stage: "taken", ...change });
  return host;
}

async function serving(...all: Parameters<typeof taken>): Promise<StoppedHost> {
  const host = await taken(...all);
  await using engine = await host.openEngine();
  await promise(engine);
  return host;
}

/** T1, at the moment when a member starts. */
async function expectNoZooKeeper(host: StoppedHost): Promise<void> {
  expect({ isFenced: await isFenced(host.settings), runs: host.isZooKeeperRunning }).toEqual({
    isFenced: true,
    runs: false,
  });
}

describe("a cutover after which neither side has a quorum", () => {
  // kills mutation: abort-without-quorum
  it.each(SEEDS)(
    "a cutover without a quorum returns the vote by the deadline, unless an epoch was promised: seed %i",
    async (seed) => {
      const dice = seededRandom(seed);
      const promises = (["never", "never", "while it waits", "as it stops"] as const)[dice(4)];
      const promiseAtMs = dice(30) * 1000;
      const hasCommand = dice(6) > 0;
      const host = await taken({ order: hasCommand ? "go" : undefined });
      vi.useFakeTimers({ toFake: ["performance"] });
      const stop = new AbortController();
      let engine = undefined as StorageEngine | undefined;
      let startedMs = 0;
      // A member whose write fails has promised nothing.
      const promiseIfPowered = async (opened: StorageEngine) => (host.writesLeft > 0 ? promise(opened) : undefined);
      // Each attempt to connect takes ten seconds.
      const connect = async (): Promise<never> => {
        vi.advanceTimersByTime(10_001);
        const waitedMs = performance.now() - startedMs;
        if (promises === "while it waits" && waitedMs > promiseAtMs && engine) await promiseIfPowered(engine);
        if (waitedMs > 50_000) stop.abort();
        throw new CoordinationError("TIMEOUT", "no quorum");
      };
      const startMember: Host["startMember"] = async (opened) => {
        await expectNoZooKeeper(host);
        [engine, startedMs] = [opened, performance.now()];
        const ended = new Promise<number>((resolve) => stop.signal.addEventListener("abort", () => resolve(0)));
        return {
          ended,
          facts: () => ({ mode: undefined }),
          stop: async () => (promises === "as it stops" && !stop.signal.aborted ? promiseIfPowered(opened) : undefined),
        } as Member;
      };
      // The stage `following` is not simulated.
      const show = () => {
        stop.abort();
        return host.offer();
      };
      Object.assign(host, { connect, startMember, show });
      await host.withPowerFor(dice(16), () => runTakeover(host, stop.signal));
      if (!stop.signal.aborted) await runTakeover(host, stop.signal);

      const mustStay = !hasCommand || host.engine?.meta.acceptedLeader !== 0;
      const { stage } = await recordOf(host);
      expect({ stage, isFenced: await isFenced(host.settings), runs: host.isZooKeeperRunning }).toEqual(
        mustStay
          ? { stage: "taken", isFenced: true, runs: false }
          : { stage: "following", isFenced: false, runs: true },
      );
    },
  );
});

describe("a member that has served, and whose data was removed from beside its stage", () => {
  async function emptied(): Promise<StoppedHost> {
    const host = await serving({ order: "go" });
    await host.removeData();
    return host;
  }

  async function expectFence(host: StoppedHost): Promise<void> {
    expect([(await recordOf(host)).stage, await isFenced(host.settings), host.starts]).toEqual(["taken", true, 0]);
  }

  // kills mutation: lost-disk-keeps-vote
  it.each(["finds no quorum", "does not start"])(
    "a member whose data was removed leaves ZooKeeper's old data fenced if it %s",
    async (fault) => {
      const host = await emptied();
      vi.useFakeTimers({ toFake: ["performance"] });
      const stop = new AbortController();
      let looks = 0;
      const connect = async (): Promise<never> => {
        vi.advanceTimersByTime(31_000);
        if (++looks === 2) stop.abort();
        throw new CoordinationError("TIMEOUT", "no quorum");
      };
      const ended = new Promise<number>((resolve) => stop.signal.addEventListener("abort", () => resolve(0)));
      const startMember = async () =>
        fault === "does not start" ? 1 : { ended, facts: () => ({}), stop: async () => {} };
      const show = () => {
        stop.abort();
        return host.offer();
      };
      await runTakeover(Object.assign(host, { connect, startMember, show }), stop.signal);
      await expectFence(host);
    },
  );

  it("a member whose data was removed refuses `return --here`", async () => {
    const host = await emptied();
    await expect(giveBackHere(host, "return")).rejects.toThrow("empty disk");
    await expectFence(host);
  });
});

describe("a rollback after which ZooKeeper does not start", () => {
  /** Plays a rollback whose command has arrived. A supervisor may get ZooKeeper going at one of the disk's writes. */
  async function play(failures: number, supervisorAt: number | undefined, cutAt: number, othersServe = false) {
    const host = await serving({ stage: "returning", doneWith: "return", addresses: ["b:1", "c:1"] });
    let hasVoted = false;
    const vote = () => {
      [host.isZooKeeperRunning, hasVoted] = [true, true];
      writeFileSync(join(snapshotDirectory(host.settings), "acceptedEpoch"), ZOOKEEPERS_EPOCH);
    };
    let starts = 0;
    let writes = 0;
    const { write } = host.files;
    host.files.write = async (...all) => {
      if (starts > 0 && writes++ === supervisorAt && !(await isFenced(host.settings))) vote();
      return write(...all);
    };
    Object.assign(host.old, {
      isUp: async () => host.isZooKeeperRunning,
      start: async (_: unknown, onFailure: (why: string) => void) =>
        starts++ < failures ? onFailure("code 1") : vote(),
    });
    const startMember = async () => {
      await expectNoZooKeeper(host);
      expect(hasVoted, "the member starts after ZooKeeper has used the vote").toBe(false);
      return 0;
    };
    const ask = async () => (othersServe || hasVoted ? "Zxid: 0x1\nMode: leader\n" : "");
    // A session at a ZooKeeper without the control znodes.
    const connect = async () => ({ updateServers() {}, async exists() {}, async set() {}, async close() {} });
    Object.assign(host, { startMember, ask, connect });
    const serve = () =>
      runTakeover(host, new AbortController().signal).catch((error) => {
        if (error.code !== "REFUSED") throw error;
      });
    if (!(await host.withPowerFor(cutAt, serve))) await serve();
    // ZooKeeper's promise is never written over.
    if (hasVoted) expect(host.epochText("acceptedEpoch")).toBe(ZOOKEEPERS_EPOCH);
    return { host, hasVoted, stage: (await recordOf(host)).stage };
  }

  it.each(SEEDS)(
    "a failed rollback leaves the vote with exactly one side, and with all data: seed %i",
    async (seed) => {
      const dice = seededRandom(seed);
      const failures = [0, 2, 99, 99, 99][dice(5)] as number;
      const { host, hasVoted, stage } = await play(failures, dice(2) === 0 ? dice(2) : undefined, dice(24));
      expect(hasVoted ? ["returned", "returning"] : ["taken"]).toContain(stage);
      expect(await isFenced(host.settings)).toBe(stage === "taken");
      if (stage !== "taken") expect((await readZooKeeper(host.settings)).tree.find("/100000003")).toBeDefined();
    },
  );

  // kills mutation: reclaim-only-unused, record-reclaim-first
  it("a vote that ZooKeeper has just used is never reclaimed, wherever the power is cut", async () => {
    for (let cutAt = 8; cutAt < 20; cutAt++) {
      const { host, hasVoted } = await play(99, 0, cutAt);
      expect([hasVoted, await isFenced(host.settings)]).toEqual([true, false]);
    }
  });

  it("a failed rollback stays in the stage `returning` if the other servers are ZooKeeper's", async () => {
    expect((await play(99, undefined, 99, true)).stage).toBe("returning");
  });
});

describe("the checks before a rollback", () => {
  function launchWith(...flags: string[]): Launch {
    const command = ["java", ...flags, MAIN_CLASSES[1] as string, "2181", "/data"];
    return { command, folder: "/", variables: {}, output: undefined, unit: undefined };
  }

  async function expectRefusal(host: StoppedHost, says: string): Promise<void> {
    await expect(giveBackHere(host, "return")).rejects.toThrow(says);
    expect([(await recordOf(host)).stage, await isFenced(host.settings), host.starts]).toEqual(["taken", true, 0]);
  }

  // kills mutation: zookeepers-own-limits
  it.each([
    {
      znode: written(at(1, 3), "/large", "x".repeat(3000)),
      says: "jute.maxbuffer of 1000",
      flag: "-Djute.maxbuffer=9000",
    },
    {
      znode: written(at(1, 3), "/ttl", "", KIND.ttl),
      says: "/ttl is a TTL znode",
      flag: "-Dzookeeper.extendedTypesEnabled=true",
    },
  ])(
    "a rollback checks the limits of ZooKeeper's command line, whatever Rookery's settings allow: $says",
    async ({ znode, says, flag }) => {
      const launch = launchWith("-Djute.maxbuffer=1000");
      const host = await serving({ launch }, [...WITH_CUTOVER, znode], { hasTtl: true });
      await expectRefusal(host, says);
      Object.assign(host, { settings: { ...host.settings, jvmFlags: [flag] } });
      expect(await giveBackHere(host, "return")).toBe("returned");
    },
  );

  // kills mutation: test-load
  it.each<{ load: () => Promise<Loaded>; says: string }>([
    { load: () => Promise.reject(new Error("OutOfMemoryError")), says: "OutOfMemoryError" },
    { load: async () => ({ znodes: 5, digest: undefined }), says: "kept 5 of 6 znodes" },
    { load: async () => ({ znodes: 6, digest: 1n }), says: "digest differed" },
  ])("a member keeps the vote if ZooKeeper fails its test load: $says", async ({ load, says }) => {
    const host = await serving({ launch: launchWith() });
    host.old.tryLoad = load;
    await expectRefusal(host, says);
  });

  // kills mutation: test-load-in-sidecar
  it("the test load runs in a pod's sidecar, where no command line is known", async () => {
    const host = await serving({}, LOG, { hasTestLoadSidecar: true });
    host.old.tryLoadInSidecar = async () => ({ znodes: 5, digest: undefined });
    await expectRefusal(host, "kept 5 of 6 znodes");
  });
});
