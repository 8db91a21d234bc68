/** Programs are asked to shut down at the worst times, and many are killed ten seconds later. */
import { setImmediate } from "node:timers/promises";
import type { Client } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import {
  ChildrenCache,
  Config,
  DelayQueue,
  GroupMember,
  LeaderLatch,
  LeaderSelector,
  MultiLock,
  Mutex,
  Party,
  PersistentNode,
  Queue,
  ReadWriteLock,
  Semaphore,
  ServiceDiscovery,
  SetPartitioner,
  SharedValue,
  serviceInstance,
  setting,
  TransactionCoordinator,
  TransactionParticipant,
  textCodec,
} from "../src/index.ts";
import { CLEAN_UP_MS } from "../src/support/await-clean-up.ts";
import { Deferred } from "../src/support/deferred.ts";
import { type RecipeServer, worldOfTest } from "./world.ts";

/** The fake clock moves in steps of so many milliseconds, and sockets are served between them. */
const STEP_MS = 10;
/** Each wait in a row may end one step late. */
const LATE_MS = 10 * STEP_MS;

/** Both last until the test ends. The client notices the second one only when the session's time is nearly over. */
const OUTAGES: Readonly<Record<string, (server: RecipeServer) => Promise<unknown> | void>> = {
  "without a server": (server) => {
    server.refuseConnections(true);
    return server.dropConnections();
  },
  "while the network is silent": (server) => server.pause(),
};

type Stop = () => unknown;

/** Each starts a recipe, and resolves with the function that stops it as a program would. */
const RUNNING: Readonly<Record<string, (zk: Client, path: string) => Promise<Stop>>> = {
  async "an item in work"(zk, path) {
    const stop = new AbortController();
    const begun = new Deferred<void>();
    const done = new Deferred<void>();
    const queue = new Queue(zk, path);
    await queue.offerAll(["a", "b"]);
    const work = () => {
      begun.resolve();
      return done.promise;
    };
    const consuming = queue.consume(work, stop);
    await begun.promise;
    return () => {
      stop.abort();
      done.resolve();
      return consuming;
    };
  },
  async "an item that fails"(zk, path) {
    const stop = new AbortController();
    const begun = new Deferred<void>();
    const done = new Deferred<void>();
    const queue = new DelayQueue(zk, path);
    await queue.offer("a", { delayMs: 0 });
    const work = () => {
      begun.resolve();
      return done.promise;
    };
    const consuming = queue.consume(work, { signal: stop.signal, onFailure: () => "delete" });
    await begun.promise;
    return () => {
      stop.abort();
      done.reject(new Error("no"));
      return consuming;
    };
  },
  async "an empty queue"(zk, path) {
    const stop = new AbortController();
    const consuming = new Queue(zk, path).consume(() => {}, stop);
    await zk.sync("/");
    return () => {
      stop.abort();
      return consuming;
    };
  },
  async "a share of work"(zk, path) {
    const stop = new AbortController();
    const begun = new Deferred<void>();
    const partitioner = new SetPartitioner(zk, path, ["a", "b"], { settleMs: 10 });
    const running = partitioner.run(async () => begun.resolve(), stop);
    await begun.promise;
    return async () => {
      stop.abort();
      await running;
      await partitioner.close();
    };
  },
  async "a lock"(zk, path) {
    const lease = await new Mutex(zk, path).acquire();
    return () => lease[Symbol.asyncDispose]();
  },
  async "several locks"(zk, path) {
    const lease = await new MultiLock([new Mutex(zk, `${path}/a`), new Mutex(zk, `${path}/b`)]).acquire();
    return () => lease[Symbol.asyncDispose]();
  },
  async "work under a lock"(zk, path) {
    return underLock((work) => new Mutex(zk, path).withLock(work));
  },
  async "work under a writer's lock"(zk, path) {
    return underLock((work) => new ReadWriteLock(zk, path).write.withLock(work));
  },
  async "work under a semaphore"(zk, path) {
    return underLock((work) => new Semaphore(zk, path, { limit: 1 }).withLock(work));
  },
  async "work under several locks"(zk, path) {
    return underLock((work) => new MultiLock([new Mutex(zk, path)]).withLock(work));
  },
  async "work as a leader"(zk, path) {
    return underLock((work) => new LeaderSelector(zk, path, work).run());
  },
  async leadership(zk, path) {
    const latch = new LeaderLatch(zk, path);
    await latch.start();
    await latch.awaitLeadership();
    return () => latch[Symbol.asyncDispose]();
  },
  async "a member"(zk, path) {
    const member = new GroupMember(zk, path, "a");
    await member.ready();
    return () => member[Symbol.asyncDispose]();
  },
  async "a participant of a party"(zk, path) {
    const party = new Party(zk, path, "a");
    await party.join();
    return () => party[Symbol.asyncDispose]();
  },
  async "a znode"(zk, path) {
    const node = new PersistentNode(zk, path);
    await node.ready();
    return () => node[Symbol.asyncDispose]();
  },
  async "a service"(zk, path) {
    const discovery = new ServiceDiscovery(zk, path);
    await discovery.register(serviceInstance({ name: "mail", id: "1", port: 25 }));
    await discovery.provider("mail").ready();
    return () => discovery[Symbol.asyncDispose]();
  },
  async "a cache"(zk, path) {
    const cache = new ChildrenCache(zk, path);
    await cache.ready();
    return () => cache[Symbol.asyncDispose]();
  },
  async "a configuration, and a value on its way"(zk, path) {
    const config = new Config(zk, path, { schema: { size: setting.number({ default: 1 }) } });
    await config.ready();
    return async () => {
      const set = expect(config.set("size", 2)).rejects.toMatchObject({ code: "CLOSED" });
      await config[Symbol.asyncDispose]();
      await set;
    };
  },
  async "a shared value"(zk, path) {
    const shared = new SharedValue(zk, path, { initial: "a", codec: textCodec });
    await shared.start();
    return () => shared[Symbol.asyncDispose]();
  },
  async "a vote"(zk, path) {
    const begun = new Deferred<void>();
    const done = new Deferred<void>();
    const prepare = () => {
      begun.resolve();
      return done.promise;
    };
    const participant = new TransactionParticipant(zk, path, "stock", { prepare, commit() {}, rollback() {} });
    await participant.start();
    await new TransactionCoordinator(zk, path).begin(["stock"]);
    await begun.promise;
    return () => {
      done.resolve();
      return participant[Symbol.asyncDispose]();
    };
  },
};

/** Work that ends when the program is to stop. */
async function underLock(use: (work: () => Promise<void>) => Promise<void>): Promise<Stop> {
  const begun = new Deferred<void>();
  const done = new Deferred<void>();
  const used = use(() => {
    begun.resolve();
    return done.promise;
  });
  await begun.promise;
  return () => {
    done.resolve();
    return used;
  };
}

/**
 * Runs `work` for `ms` milliseconds of a fake clock, which the machine's load does not affect. Throws if it has failed
 * by then.
 */
async function onFakeClock(ms: number, work: () => Promise<unknown>): Promise<void> {
  let nowMs = performance.now();
  const now = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    const failures: unknown[] = [];
    work().catch((error: unknown) => failures.push(error));
    for (const endMs = nowMs + ms; nowMs < endMs;) {
      await setImmediate();
      nowMs += STEP_MS;
      await vi.advanceTimersByTimeAsync(STEP_MS);
    }
    expect(failures).toEqual([]);
  } finally {
    vi.useRealTimers();
    now.mockRestore();
  }
}

describe.each(Object.keys(OUTAGES))("outage: %s", (outage) => {
  it("every recipe stops within its time limit during an outage", async () => {
    const { server, client } = await worldOfTest();
    const begun = Object.entries(RUNNING).map(async ([name, run], at) => {
      const zk = await client();
      return { name, zk, stop: await run(zk, `/stopping/${at}`) };
    });
    const running = await Promise.all(begun);
    await OUTAGES[outage]?.(server);
    const late = new Set(Object.keys(RUNNING));
    const stopOne = async ({ name, stop }: (typeof running)[number]) => {
      await stop();
      late.delete(name);
    };
    await onFakeClock(CLEAN_UP_MS + LATE_MS, () => Promise.all(running.map(stopOne)));
    expect([...late]).toEqual([]);
  });

  it("stopping all recipes of one program takes no longer than stopping one", async () => {
    const { server, client } = await worldOfTest();
    const zk = await client();
    const leases = await Promise.all(["/a", "/b", "/c", "/d"].map((path) => new Mutex(zk, path).acquire()));
    await OUTAGES[outage]?.(server);
    let released = 0;
    await onFakeClock(CLEAN_UP_MS + LATE_MS, async () => {
      for (const lease of leases) {
        await lease.release();
        released++;
      }
    });
    expect(released).toBe(leases.length);
  });

  it("closing a persistent znode during an outage fails with TIMEOUT", async () => {
    const { server, client } = await worldOfTest();
    const node = new PersistentNode(await client(), "/node", { mode: "persistent" });
    await node.ready();
    await OUTAGES[outage]?.(server);
    await expect(node.close()).rejects.toMatchObject({ code: "TIMEOUT" });
  });
});

it("leftover znodes are deleted after a reconnect, and the next release waits for its own znode", async () => {
  const { server, client, children } = await worldOfTest();
  const zk = await client();
  const mutex = new Mutex(zk, "/lock");
  const lease = await mutex.acquire();
  server.pause();
  await lease.release();
  server.resume();
  await expect.poll(() => children("/lock")).toEqual([]);
  await (await mutex.acquire()).release();
  expect(await children("/lock")).toEqual([]);
});

it("a release with its own timeout reports that the znode still exists", async () => {
  const { server, client } = await worldOfTest();
  const lease = await new Mutex(await client(), "/lock").acquire();
  server.pause();
  await expect(lease.release({ timeoutMs: 10 })).rejects.toMatchObject({ code: "TIMEOUT" });
  server.resume();
  await lease.release({ timeoutMs: 60_000 });
});
