/**
 * Every kind of lock under the checks of `lock-liveness.ts`. With `FAULT_PAIRS` in the environment there are more keys,
 * and more numbers of clients. `PROPERTY_SEED` chooses the seed.
 */
import type { Client } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import { LeaderLatch, LeaderSelector, Locks, MultiLock, Mutex, ReadWriteLock, Semaphore } from "../src/index.ts";
import { lookUpAfterMs } from "../src/support/waiter-load-shedding.ts";
import { bestRate, checkTidying, checkWinners, type Kind, offer, times } from "./lock-liveness.ts";
import { inVirtualTime, type VirtualWorld } from "./virtual-world.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const IS_FULL = process.env.FAULT_PAIRS !== undefined;
const CLIENT_COUNTS = IS_FULL ? [1, 3, 40] : [8];
const TIMEOUT_MS = 600;

function keyAt(zk: Client, path: string) {
  const slash = path.lastIndexOf("/");
  return new Locks(zk, path.slice(0, slash) || "/").get(path.slice(slash + 1));
}

const KINDS = {
  mutex: { lock: (zk, path) => new Mutex(zk, path), holdersMax: 1, znodes: [""] },
  key: { lock: keyAt, holdersMax: 1, znodes: [""] },
  "write lock": { lock: (zk, path) => new ReadWriteLock(zk, path).write, holdersMax: 1, znodes: [""] },
  "lock of readers and writers": {
    lock: (zk, path, caller) => new ReadWriteLock(zk, path)[caller % 2 === 0 ? "read" : "write"],
    holdersMax: Number.POSITIVE_INFINITY,
    znodes: [""],
  },
  semaphore: {
    lock: (zk, path) => new Semaphore(zk, path, { limit: 3 }),
    holdersMax: 3,
    znodes: ["/locks", "/leases", ""],
  },
  MultiLock: {
    lock: (zk, path) => new MultiLock([new Mutex(zk, `${path}/a`), new Mutex(zk, `${path}/b`)]),
    holdersMax: 1,
    znodes: ["/a", "/b", ""],
  },
} satisfies Record<string, Kind>;
const EACH = Object.entries<Kind>(KINDS);

// kills mutation: try-keeps-znode
describe("tries for a free lock", () => {
  it.each(EACH)("one of several tries for a new %s wins", (_, kind) =>
    inVirtualTime(SEED, (world) => checkWinners(world, kind, IS_FULL ? 400 : 40)),
  );
});

// kills mutation: tidied-path
describe("a path that somebody tidies", () => {
  it.each(EACH)("a %s is acquired although its empty path is deleted", (_, kind) =>
    inVirtualTime(SEED, (world) => checkTidying(world, kind)),
  );

  it("a mutex is acquired although its empty path is deleted for longer than the client tries", () =>
    inVirtualTime(SEED, async ({ client, sleep }) => {
      const [distant, tidy] = await Promise.all([client(40), client(4)]);
      const acquiring = new Mutex(distant, "/key").acquire();
      acquiring.catch(() => {});
      for (const endMs = performance.now() + 3000; performance.now() < endMs; await sleep(1))
        await tidy.delete("/key").catch(() => {});
      expect((await acquiring).signal.aborted).toBe(false);
    }));

  it("the client creates parents again that are deleted at once", () =>
    inVirtualTime(SEED, async ({ client, sleep }) => {
      const [distant, tidy] = await Promise.all([client(40), client(1)]);
      const tidyOnce = async (path: string) => {
        while ((await tidy.exists(path)) === undefined);
        await tidy.delete(path);
      };
      await Promise.all([distant.create("/a/b", "", { parents: true }), tidyOnce("/a")]);
      expect(await tidy.exists("/a/b")).toBeDefined();
      // The missing levels are created together, so only one that existed before can go meanwhile.
      const deletes = new Set<string>();
      for (let ms = 0; ms < 400; ms += 10) {
        await tidy.create(`/${ms}`);
        const tidied = sleep(ms).then(() => tidy.delete(`/${ms}`));
        const [, [{ status }]] = await Promise.all([distant.ensurePath(`/${ms}/c/d`), Promise.allSettled([tidied])]);
        deletes.add(status);
        expect(await tidy.exists(`/${ms}/c/d`)).toBeDefined();
      }
      // The first delete came before the call's writes and the last after them, so others came in between.
      expect([...deletes]).toEqual(["fulfilled", "rejected"]);
    }));
});

describe("overload", () => {
  const keepsItsRate = (kind: Kind) => async () => {
    for (const clients of CLIENT_COUNTS) {
      for (const factor of [4, 10])
        await inVirtualTime(SEED, async (world) => {
          const best = await bestRate(world, kind, clients);
          // With many clients, the count of one second varies by a quarter from seed to seed.
          const load = { clients, rate: factor * best, measuredMs: clients > 8 ? 4000 : 1000 };
          const rate = await offer(world, kind, { ...load, timeoutMs: () => TIMEOUT_MS });
          expect(rate, `grants per second with ${clients} clients at ${factor} times the load`).toBeGreaterThan(
            best / 2,
          );
        });
    }
  };
  const triesWin = (kind: Kind) => async () => {
    for (const clients of CLIENT_COUNTS)
      await inVirtualTime(SEED, async (world) => {
        const best = await bestRate(world, kind, clients);
        const usual = await offer(world, kind, { clients, rate: best });
        const rate = await offer(world, kind, { clients, rate: 10 * best });
        expect(rate, `grants per second with ${clients} clients`).toBeGreaterThan(usual / 3);
      });
  };

  // kills mutation: overload-sheds
  it("an overloaded semaphore keeps most of its best rate", keepsItsRate(KINDS.semaphore));
  // kills mutation: overload-random
  it("an overloaded mutex keeps most of its best rate", keepsItsRate(KINDS.mutex));
  // kills mutation: lost-try-reads
  it("a stream of tries keeps winning a mutex", triesWin(KINDS.mutex));
  for (const [name, kind] of EACH) {
    if (kind !== KINDS.mutex) it(`a stream of tries keeps winning a ${name}`, triesWin(kind));
    if (kind !== KINDS.mutex && kind !== KINDS.semaphore)
      it(`an overloaded ${name} keeps most of its best rate`, keepsItsRate(kind));
  }

  it("clients that each call once keep an overloaded mutex serving with the README's jitter", () =>
    inVirtualTime(SEED, async (world) => {
      const best = await bestRate(world, KINDS.mutex, 6);
      const timeoutMs = () => TIMEOUT_MS * world.chance.uniform(0.5, 1);
      const rate = await offer(world, KINDS.mutex, { clients: Number.POSITIVE_INFINITY, rate: 4 * best, timeoutMs });
      expect(rate).toBeGreaterThan(best / 2);
    }));

  /** `waits` returns how long each of so many simultaneous callers waits for a lock that moves, but not far enough. */
  async function movingQueue({ client, sleep }: VirtualWorld) {
    const zk = await client(1, 0);
    const rival = new Mutex(await client(1, 0), "/l");
    const waitedMs = async (options: object) => {
      const startMs = performance.now();
      await new Mutex(zk, "/l").acquire(options).catch(() => {});
      return Math.round(performance.now() - startMs);
    };
    const waits = async (callers: number, timeoutMs: number, { bySignal = false, moves = true } = {}) => {
      const first = await rival.acquire();
      const second = rival.acquire();
      if (!moves) await first.release();
      await sleep(5);
      const stop = new AbortController();
      void sleep(timeoutMs).then(() => stop.abort());
      const waiting = Promise.all(times(callers, () => waitedMs(bySignal ? stop : { timeoutMs })));
      await sleep(lookUpAfterMs(timeoutMs) + 10);
      await first.release();
      const result = await waiting;
      await (await second).release();
      return result;
    };
    return { zk, waits };
  }

  // kills mutation: overload-ends
  it("waiters give up early only for a while after a timeout like theirs in a crowded queue", () =>
    inVirtualTime(SEED, async (world) => {
      const { waits } = await movingQueue(world);
      const expectExact = async (callers: number, timeoutMs: number) =>
        expect(await waits(callers, timeoutMs)).toEqual(times(callers, () => timeoutMs));
      await expectExact(2, 400);
      await expectExact(20, 100);
      await expectExact(20, 400);
      await expectExact(2, 400);
      const [next, ...others] = await waits(20, 400, { moves: false });
      expect(next).toBe(400);
      expect(Math.min(...others)).toBeGreaterThanOrEqual(240);
      expect(others.filter((ms) => ms < 400).length).toBeGreaterThan(10);
      await world.sleep(4000);
      await expectExact(20, 400);
    }));

  // kills mutation: overload-relieved
  it("a timeout does not affect a later batch, once the lock serves again", () =>
    inVirtualTime(SEED, async (world) => {
      const { sleep } = world;
      const { zk, waits } = await movingQueue(world);
      const mutex = new Mutex(zk, "/l");
      const batch = (callers: number) =>
        Promise.allSettled(times(callers, () => mutex.withLock(() => sleep(20), { timeoutMs: 1000 })));
      await waits(5, 1000);
      expect((await batch(40)).filter(({ status }) => status === "rejected")).toEqual([]);
    }));

  it("a signal ends a wait at its time in an overloaded queue", () =>
    inVirtualTime(SEED, async (world) => {
      const { waits } = await movingQueue(world);
      await waits(20, 400);
      expect(await waits(20, 400, { bySignal: true })).toEqual(times(20, () => 400));
    }));
});

describe("one slow holder", () => {
  const WAIT_MS = 2500;
  const HOLD_MS = 4000;

  /**
   * Groups of callers arrive while the lock is held. Returns how long those have waited that failed early meanwhile.
   */
  const earlyFailures = (lock: Kind["lock"], clientCount: number, group: number, roundTripMs = 10) =>
    inVirtualTime(SEED, async ({ client, sleep }) => {
      const clients = await Promise.all(times(clientCount, () => client(roundTripMs)));
      const lease = await lock(await client(roundTripMs), "/l", 1).acquire();
      const failures: number[] = [];
      const call = async (zk: Client) => {
        const startMs = performance.now();
        const granted = await lock(zk, "/l", 1)
          .acquire({ timeoutMs: WAIT_MS })
          .catch(() => undefined);
        // The callers that are left after the release may overload a distant lock.
        if (granted === undefined && !lease.signal.aborted) failures.push(Math.round(performance.now() - startMs));
        await granted?.release();
      };
      const calls: Promise<void>[] = [];
      for (const endMs = performance.now() + HOLD_MS; performance.now() < endMs; await sleep(200))
        times(group, () => calls.push(call(clients[calls.length % clientCount] as Client)));
      await lease.release();
      await Promise.all(calls);
      expect(failures.length).toBeGreaterThan(5);
      return failures.filter((ms) => ms < WAIT_MS);
    });

  // kills mutation: overload-not-holder
  it("a slow holder makes nobody give up early, although callers time out together", async () => {
    for (const { lock } of [KINDS.mutex, KINDS.key, KINDS["write lock"], KINDS.MultiLock]) {
      for (const clients of [1, 4]) expect(await earlyFailures(lock, clients, 3)).toEqual([]);
    }
  });

  // kills mutation: overload-not-distant
  it("a slow holder makes nobody give up early, although the server is distant", async () => {
    expect(await earlyFailures(KINDS.mutex.lock, 1, 3, 140)).toEqual([]);
  });

  // kills mutation: overload-not-leases
  it("a slow holder of a semaphore makes nobody give up early", async () => {
    const lock = (zk: Client, path: string) => new Semaphore(zk, path, { limit: 1 });
    expect(await earlyFailures(lock, 1, 1, 2)).toEqual([]);
    expect(await earlyFailures(lock, 4, 3)).toEqual([]);
  });
});

describe("the round trips of an uncontended lock on a new key, with its release", () => {
  const ROUND_TRIP_MS = 100;
  // Curator's mutex sends these one after the other: a create that fails, at least one check for the parent, the
  // parent's create, the create again, a listing and a delete. Its semaphore does the same for its queue and its lease,
  // and also creates their parent.
  it.each([
    ["key", 2, 6],
    ["mutex", 5, 6],
    ["write lock", 5, 6],
    ["semaphore", 11, 13],
  ] as const)("a %s takes %i, and Curator's at least %i", (name, roundTrips, _curators) =>
    inVirtualTime(SEED, async ({ client }) => {
      const zk = await client(ROUND_TRIP_MS, 0);
      await zk.create("/keys");
      for (const method of ["acquire", "tryAcquire"] as const) {
        const startMs = performance.now();
        await (await KINDS[name].lock(zk, `/keys/${method}`)[method]())?.release();
        expect(Math.round((performance.now() - startMs) / ROUND_TRIP_MS), method).toBe(roundTrips);
      }
    }),
  );
});

it("a semaphore with free leases serves a queue of many clients at three round trips a caller", () =>
  inVirtualTime(SEED, async ({ client }) => {
    const clients = await Promise.all(times(20, () => client(100, 0)));
    const granted = (zk: Client) => new Semaphore(zk, "/s", { limit: 50 }).withLock(() => performance.now());
    await granted(clients[0] as Client);
    const grants = await Promise.all(clients.map(granted));
    expect(Math.round((Math.max(...grants) - Math.min(...grants)) / 100)).toBe(3 * (clients.length - 1));
  }));

// kills mutation: semaphore-counts-own
it("a semaphore grants no lease because of a count that came before its create", () =>
  inVirtualTime(SEED, async ({ client, sleep }) => {
    const zk = await client(10, 0);
    const semaphore = new Semaphore(zk, "/s", { limit: 1 });
    await semaphore.acquire();
    const create = zk.create.bind(zk);
    vi.spyOn(zk, "create").mockImplementation((...args) => sleep(1).then(() => create(...args)));
    expect(await semaphore.tryAcquire()).toBeUndefined();
  }));

it("a handover of a mutex takes two round trips, also in a long queue of many clients", () =>
  inVirtualTime(SEED, async ({ client, sleep }) => {
    const clients = await Promise.all(times(40, () => client(100, 0)));
    const lease = await new Mutex(await client(100, 0), "/l").acquire();
    const granted = clients.map((zk) => new Mutex(zk, "/l").withLock(() => performance.now()));
    await sleep(1000);
    const startMs = performance.now();
    await lease.release();
    expect(Math.round((Math.max(...(await Promise.all(granted))) - startMs) / 100)).toBe(2 * clients.length);
  }));

// kills mutation: short-terms
describe("terms of leadership", () => {
  type Candidate = (zk: Client, lead: () => Promise<void>) => { close(): Promise<void> };
  const CANDIDATES: Record<string, Candidate> = {
    selector(zk, lead) {
      const selector = new LeaderSelector(zk, "/leader", lead, { autoRequeue: true });
      const running = selector.run();
      return { close: () => selector.close().then(() => running) };
    },
    latch(zk, lead) {
      const latch = new LeaderLatch(zk, "/leader");
      latch.events.on("elected", (lease) => lead().then(() => lease.release()));
      void latch.start();
      return latch;
    },
  };
  const termsInTenSeconds = (candidate: Candidate, termMs: number) =>
    inVirtualTime(SEED, async ({ client, sleep }) => {
      let terms = 0;
      const lead = () => {
        terms++;
        return sleep(termMs);
      };
      const candidates = (await Promise.all(times(2, () => client(2)))).map((zk) => candidate(zk, lead));
      await sleep(10_000);
      await Promise.all(candidates.map((each) => each.close()));
      return terms;
    });

  it.each(Object.entries(CANDIDATES))("a %s backs off when its terms end at once, and goes on", async (_, each) => {
    const terms = await termsInTenSeconds(each, 5);
    expect(terms).toBeGreaterThan(20);
    expect(terms).toBeLessThan(50);
  });

  it.each(Object.entries(CANDIDATES))("a %s does not pause between terms that do some work", async (_, each) => {
    expect(await termsInTenSeconds(each, 100)).toBeGreaterThan(90);
  });
});
