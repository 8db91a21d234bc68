/**
 * Leases in virtual time, with the default session timeout of 30 s. With `FAULT_PAIRS` in the
 * environment there are more seeds. `PROPERTY_SEED` chooses the first one.
 */
import { type Client, CoordinationError } from "@rookery/client";
import { afterEach, describe, expect, it, vi } from "vitest";
import { LeaderLatch, MultiLock, Mutex, ReadWriteLock } from "../src/index.ts";
import { HOLDERS, type Holder } from "./lease-holders.ts";
import { inVirtualTime, type Link, type VirtualWorld } from "./virtual-world.ts";
import { untilAborted } from "./world.ts";

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1);
const SEEDS = process.env.FAULT_PAIRS === undefined ? 24 : 400;
const FOREVER_MS = 500_000;
const ROWS: [string, Holder][] = Object.entries(HOLDERS);

interface Scene extends VirtualWorld {
  readonly zk: Client;
  readonly rival: Client;
  readonly link: Link;
}

afterEach(() => void vi.restoreAllMocks());

function inScene(act: (scene: Scene) => Promise<void>, seed = 1): Promise<void> {
  return inVirtualTime(seed, async (world) => {
    const zk = await world.client(10);
    await act({ ...world, zk, rival: await world.client(10), link: world.linkOf(zk) });
  });
}

/** Resolves with the lease's signal, and never gives the lease up. */
function hold(zk: Client, holder: Holder = HOLDERS.Mutex): Promise<AbortSignal> {
  return new Promise((resolve, reject) => {
    const work = ({ signal }: { signal: AbortSignal }) => new Promise<void>(() => resolve(signal));
    holder(zk, "/lock", work).catch(reject);
  });
}

function outage(link: Link, ms: number): void {
  link.stall("requests", ms);
  link.stall("replies", ms);
  link.reset();
}

async function msUntilAborted(signal: AbortSignal): Promise<number> {
  const startMs = Date.now();
  await untilAborted(signal);
  return Date.now() - startMs;
}

/** One fault that may outlast the session, after up to three that it survives. */
async function injectFaults({ link, chance, sleep }: Scene): Promise<void> {
  const way = () => chance.one(["requests", "replies"] as const);
  const fault = (ms: number) =>
    chance.one([
      () => link.stall(way(), ms),
      () => outage(link, ms),
      () => link.delay(way(), Math.min(ms, chance.uniform(0, 19_000))),
    ])();
  for (let count = chance.below(4); count > 0; count--) {
    fault(chance.uniform(0, 15_000));
    await sleep(chance.uniform(0, 20_000));
  }
  fault(chance.uniform(15_000, 60_000));
  await sleep(chance.uniform(0, 20_000));
  link.stall("requests", FOREVER_MS);
  await sleep(chance.uniform(0, 20_000));
  if (chance.below(2) === 0) {
    link.reset();
  }
}

/** Blocks the holder's event loop again and again, for just under the third of the timeout that is the margin. */
async function keepBusy({ link, chance, sleep }: Scene, until: Promise<unknown>): Promise<void> {
  let isOver = false;
  void until.then(() => {
    isOver = true;
  });
  while (!isOver) {
    const ms = chance.uniform(0, 9500);
    link.busy(ms);
    await sleep(ms + chance.uniform(2, 500));
  }
}

// kills mutation: trust-ends-early, trust-needs-reply, trust-from-sending, job-watches-trust
describe("under one-way faults and with a busy event loop, a holder's signal is aborted before the next grant", () => {
  const seeds = Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at);
  it.each(seeds)("no second holder with seed %i", (seed) =>
    inScene(async (scene) => {
      const [name, holder] = ROWS[seed % ROWS.length] as [string, Holder];
      const signal = await hold(scene.zk, holder);
      const wasAborted = hold(scene.rival, holder).then(() => signal.aborted);
      const busy = seed % 3 === 0 ? undefined : keepBusy(scene, wasAborted);
      await Promise.all([injectFaults(scene), busy]);
      expect(await wasAborted, name).toBe(true);
    }, seed),
  );

  it("no second holder if the last reply was slow, and the requests have stopped long before it", () =>
    inScene(async ({ zk, rival, link, sleep }) => {
      const signal = await hold(zk);
      const wasAborted = hold(rival).then(() => signal.aborted);
      link.delay("replies", 15_000);
      await sleep(6500);
      link.stall("requests", FOREVER_MS);
      expect(await wasAborted).toBe(true);
    }));
});

describe.each(ROWS)("the lease of a %s", (_, holder) => {
  it("a lease survives reconnects, outages and a blocked event loop, and nobody else gets it", () =>
    inScene(async ({ zk, rival, link, sleep }) => {
      const signal = await hold(zk, holder);
      const isTaken = vi.fn();
      void hold(rival, holder).then(isTaken);
      const states: string[] = [];
      zk.events.on("state", (state) => states.push(state));
      for (const ms of [0, 400, 10_000]) {
        outage(link, ms);
        await sleep(ms + 8000);
      }
      link.busy(15_000);
      await sleep(40_000);
      expect(states.slice(0, 2)).toEqual(["suspended", "connected"]);
      expect(signal.aborted).toBe(false);
      expect(isTaken).not.toHaveBeenCalled();
    }));

  // kills mutation: lease-leaves-early
  it("a lease survives a server that falls silent", () =>
    inScene(async ({ zk, link, sleep }) => {
      const signal = await hold(zk, holder);
      link.silence();
      await sleep(60_000);
      expect([signal.aborted, zk.stats.connections]).toEqual([false, 2]);
    }));

  it("a lease ends 17 to 20 s into an outage, with CONNECTION_LOSS", () =>
    inScene(async ({ zk, link, sleep }) => {
      const signal = await hold(zk, holder);
      await sleep(8000);
      outage(link, FOREVER_MS);
      const ms = await msUntilAborted(signal);
      expect(ms).toBeGreaterThan(16_700);
      expect(ms).toBeLessThanOrEqual(20_000);
      expect(signal.reason).toMatchObject({ code: "CONNECTION_LOSS" });
    }));

  it("a lease whose znode was deleted during an outage ends as soon as the client is back", () =>
    inScene(async ({ zk, rival, link, sleep }) => {
      const signal = await hold(zk, holder);
      const ephemerals = await zk.getEphemerals();
      outage(link, 2000);
      for (const path of ephemerals) {
        await rival.delete(path).catch(() => {});
      }
      await sleep(1000);
      expect(signal.aborted).toBe(false);
      expect(await msUntilAborted(signal)).toBeLessThan(1100);
      expect(signal.reason).toMatchObject({ code: "NO_NODE" });
    }));
});

/** Lets every transaction of the client end like this, and all other calls as usual. */
function mockWrites(zk: Client, commit: () => Promise<never>): void {
  vi.spyOn(Object.getPrototypeOf(zk.transaction()), "commit").mockImplementation(commit);
}

// kills mutation: trust-needs-write
it("a server that answers pings, reads and syncs, but has no quorum, confirms nothing", () =>
  inScene(async ({ zk, sleep }) => {
    const signal = await hold(zk);
    mockWrites(zk, () => new Promise(() => {}));
    await sleep(20_000);
    expect([zk.state, signal.aborted]).toEqual(["connected", true]);
  }));

it.each([
  ["a read-only server confirms nothing", "NOT_READ_ONLY", true],
  ["a server that has not executed the request confirms nothing", "THROTTLED", true],
  ["a server with a full disk confirms the session", "SYSTEM_ERROR", false],
] as const)("%s", (_, code, isLost) =>
  inScene(async ({ zk, sleep }) => {
    const signal = await hold(zk);
    mockWrites(zk, () => Promise.reject(new CoordinationError(code, "refused")));
    await sleep(20_000);
    expect(signal.aborted).toBe(isLost);
  }),
);

it("a client without a lease waits for a server that is silent for half the timeout", () =>
  inScene(async ({ zk, link }) => {
    await new Mutex(zk, "/lock").withLock(() => {});
    link.stall("replies", 15_000);
    await zk.create("/slow");
    expect(zk.stats.connections).toBe(1);
  }));

it("a holder needs no permission on the root", () =>
  inScene(async ({ zk, sleep }) => {
    const signal = await hold(zk);
    await zk.setAcl("/", [{ perms: 16, scheme: "world", id: "anyone" }]);
    await sleep(60_000);
    expect(signal.aborted).toBe(false);
  }));

// kills mutation: lease-reads-clock
it("a holder that wakes from a long pause finds its lease lost before any timer has run", () =>
  inScene(async ({ zk, rival, block }) => {
    const latch = new LeaderLatch(rival, "/leader");
    await latch.start();
    await latch.awaitLeadership();
    const working = new MultiLock([new Mutex(zk, "/lock")]).withLock(() => {
      block(21_000);
      return latch.isLeader;
    });
    await expect(working).rejects.toMatchObject({ code: "LEASE_LOST", result: false });
  }));

it("a latch whose session outlives a long outage leads again with the same token", () =>
  inScene(async ({ zk, link }) => {
    const latch = new LeaderLatch(zk, "/leader");
    const deposed = vi.fn();
    latch.events.on("deposed", deposed);
    await latch.start();
    const first = await latch.awaitLeadership();
    outage(link, 22_000);
    await untilAborted(first.signal);
    expect(deposed).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ code: "CONNECTION_LOSS" }));
    expect((await latch.awaitLeadership()).token).toBe(first.token);
  }));

it("a lock that was lost in an outage stays taken until its release, if the session survives", () =>
  inScene(async ({ zk, rival, link, sleep }) => {
    const lease = await new Mutex(zk, "/lock").acquire();
    outage(link, 22_000);
    await sleep(60_000);
    expect(lease.signal.reason).toMatchObject({ code: "CONNECTION_LOSS" });
    expect(await new Mutex(rival, "/lock").tryAcquire()).toBeUndefined();
    await lease.release();
    await new Mutex(rival, "/lock").acquire();
  }));

// kills mutation: trust-counts-sleep
it("a lease ends at once after a sleep of the machine, which stops the monotonic clock", () =>
  inScene(async ({ zk, link, sleep, block }) => {
    const signal = await hold(zk);
    outage(link, FOREVER_MS);
    link.busy(25_000);
    await sleep(24_999);
    block(-24_999);
    await sleep(300);
    expect(signal.reason).toMatchObject({ code: "CONNECTION_LOSS" });
  }));

it("a wall clock that is set back does not prolong a lease", () =>
  inScene(async ({ zk, link, sleep }) => {
    const signal = await hold(zk);
    outage(link, FOREVER_MS);
    const { now } = Date;
    const stepped = vi.spyOn(Date, "now").mockImplementation(() => now() - 3_600_000);
    await sleep(20_000);
    stepped.mockRestore();
    expect(signal.aborted).toBe(true);
  }));

it("a waiter that gets the lock after a long wait begins with a fresh confirmation", () =>
  inScene(async ({ zk, rival, link, sleep }) => {
    await new Mutex(zk, "/lock").withLock(() => {});
    const first = await new Mutex(rival, "/lock").acquire();
    const waiting = hold(zk);
    await sleep(19_000);
    await first.release();
    const signal = await waiting;
    outage(link, FOREVER_MS);
    expect(await msUntilAborted(signal)).toBeGreaterThan(19_900);
  }));

it("a downgraded lease follows the same rule", () =>
  inScene(async ({ zk, link, sleep }) => {
    const reader = await (await new ReadWriteLock(zk, "/table").write.acquire()).downgrade();
    outage(link, FOREVER_MS);
    await sleep(10_000);
    expect(reader.signal.aborted).toBe(false);
    await sleep(10_000);
    expect(reader.signal.aborted).toBe(true);
  }));

it("all leases of a client share ten requests per timeout, and none is sent without a lease", () =>
  inScene(async ({ zk, sleep }) => {
    const locks = Array.from({ length: 50 }, (_, at) => new Mutex(zk.namespace("/"), `/lock-${at}`));
    const leases = await Promise.all(locks.map((lock) => lock.acquire()));
    const before = zk.stats.callsSent;
    await sleep(31_000);
    expect(zk.stats.callsSent - before).toBe(10);
    await Promise.all(leases.map((lease) => lease.release()));
    const released = zk.stats.callsSent;
    await sleep(30_000);
    expect(zk.stats.callsSent).toBe(released);
  }));

describe("a busy holder keeps its lease", () => {
  it("while its renewal waits behind its own writes", () =>
    inVirtualTime(1, async (world) => {
      const zk = await world.client(100, 0.2, { inFlightMax: 1 });
      await zk.create("/data");
      // One at a time, these take 40 s.
      const work = () => Promise.all(Array.from({ length: 400 }, () => zk.set("/data", "x")));
      expect(await new Mutex(zk, "/lock").withLock(work)).toHaveLength(400);
    }));

  it("while a large request is on its way", () =>
    inScene(async ({ zk, link }) => {
      await new Mutex(zk, "/lock").withLock(() => {
        link.stall("requests", 9000);
        return zk.create("/large", Buffer.alloc(900_000));
      });
      expect(zk.stats.connections).toBe(1);
    }));
});
