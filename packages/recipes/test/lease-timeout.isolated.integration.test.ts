/**
 * `lossPolicy: "timeout"` in virtual time, with the default session timeout of 30 s. With `FAULT_PAIRS` in the
 * environment there are more seeds. `PROPERTY_SEED` chooses the first one.
 */
import type { Client } from "@rookery/client";
import { afterEach, describe, expect, it, vi } from "vitest";
import { type LossPolicy, Mutex, ReadWriteLock } from "../src/index.ts";
import { Deferred } from "../src/support/deferred.ts";
import { HOLDERS, type Holder } from "./lease-holders.ts";
import { inVirtualTime, type Link, type VirtualWorld } from "./virtual-world.ts";
import { untilAborted } from "./world.ts";

const TIMEOUT = { lossPolicy: "timeout" } as const;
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
function hold(zk: Client, holder: Holder = HOLDERS.Mutex, lossPolicy: LossPolicy = "timeout"): Promise<AbortSignal> {
  return new Promise((resolve, reject) => {
    const work = ({ signal }: { signal: AbortSignal }) => new Promise<void>(() => resolve(signal));
    holder(zk, "/lock", { lossPolicy }, work).catch(reject);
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
      () => link.delay(way(), Math.min(ms, chance.between(0, 19_000))),
    ])();
  for (let count = chance.below(4); count > 0; count--) {
    fault(chance.between(0, 15_000));
    await sleep(chance.between(0, 20_000));
  }
  fault(chance.between(15_000, 60_000));
  await sleep(chance.between(0, 20_000));
  link.stall("requests", FOREVER_MS);
  await sleep(chance.between(0, 20_000));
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
    const ms = chance.between(0, 9500);
    link.busy(ms);
    await sleep(ms + chance.between(2, 500));
  }
}

// kills mutation: trust-ends-early, trust-needs-reply, trust-from-sending, job-watches-trust
describe("under one-way faults and with a busy event loop, a holder's signal is aborted before the next grant", () => {
  const seeds = Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at);
  it.each(seeds)("no second holder with seed %i", (seed) =>
    inScene(async (scene) => {
      const [name, holder] = ROWS[seed % ROWS.length] as [string, Holder];
      const signal = await hold(scene.zk, holder);
      const wasAborted = hold(scene.rival, holder, "connection").then(() => signal.aborted);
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

// kills mutation: trust-needs-sync
it("a server that answers pings and reads, but cannot reach its leader, confirms nothing", () =>
  inScene(async ({ zk, sleep }) => {
    const signal = await hold(zk);
    vi.spyOn(zk, "sync").mockReturnValue(new Promise(() => {}));
    await sleep(20_000);
    expect([zk.state, signal.aborted]).toEqual(["connected", true]);
  }));

it("a reply of a read-only server confirms nothing", () =>
  inScene(async ({ zk, sleep }) => {
    const signal = await hold(zk);
    // The client moves while the request waits, as after `updateServers`.
    const state = vi.spyOn(zk, "state", "get");
    vi.spyOn(zk, "sync").mockImplementation(async () => {
      state.mockReturnValueOnce("read-only");
    });
    await sleep(20_000);
    expect(signal.aborted).toBe(true);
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
    await new Mutex(zk, "/lock", TIMEOUT).withLock(() => {});
    const first = await new Mutex(rival, "/lock").acquire();
    const waiting = hold(zk);
    await sleep(19_000);
    await first.release();
    const signal = await waiting;
    outage(link, FOREVER_MS);
    expect(await msUntilAborted(signal)).toBeGreaterThan(19_900);
  }));

it("a downgraded lease and a re-entrant one keep the policy", () =>
  inScene(async ({ zk, link, sleep }) => {
    const entered = new Deferred<AbortSignal>();
    const mutex = new Mutex(zk, "/nested", { ...TIMEOUT, reentrant: true });
    void mutex.withLock(async () => {
      entered.resolve((await mutex.acquire()).signal);
      await new Promise(() => {});
    });
    const reader = await (await new ReadWriteLock(zk, "/table", TIMEOUT).write.acquire()).downgrade();
    const signals = [reader.signal, await entered.promise];
    outage(link, FOREVER_MS);
    await sleep(10_000);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, false]);
    await sleep(10_000);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
  }));

it("all leases of a client share ten requests per timeout, and none is sent without a lease", () =>
  inScene(async ({ zk, sleep }) => {
    const locks = Array.from({ length: 50 }, (_, at) => new Mutex(zk.namespace("/"), `/lock-${at}`, TIMEOUT));
    const leases = await Promise.all(locks.map((lock) => lock.acquire()));
    const before = zk.stats.callsSent;
    await sleep(31_000);
    expect(zk.stats.callsSent - before).toBe(10);
    await Promise.all(leases.map((lease) => lease.release()));
    const released = zk.stats.callsSent;
    await sleep(30_000);
    expect(zk.stats.callsSent).toBe(released);
  }));
