import { getEventListeners, once } from "node:events";
import type { Client } from "@rookery/client";
import { describe, expect, it } from "vitest";
import {
  Barrier,
  ChildrenCache,
  Config,
  Counter,
  DelayQueue,
  DoubleBarrier,
  Group,
  LeaderLatch,
  LeaderSelector,
  Log,
  MultiLock,
  Mutex,
  NodeCache,
  PersistentNode,
  PriorityQueue,
  Queue,
  ReadWriteLock,
  Semaphore,
  ServiceDiscovery,
  SetPartitioner,
  SharedValue,
  serviceInstance,
  setting,
  TransactionCoordinator,
  TreeCache,
  textCodec,
} from "../src/index.ts";
import { catchWarnings } from "./warnings.ts";
import { startWorld } from "./world.ts";

it("close and release end in time without a connection, and their znodes are deleted after a reconnect", async () => {
  await using world = await startWorld();
  const zk = await world.client();
  const latch = new LeaderLatch(zk, "/latch");
  await latch.start();
  await latch.awaitLeadership();
  const node = new PersistentNode(zk, "/node");
  await node.ready();
  const discovery = new ServiceDiscovery(zk, "/services");
  await discovery.register(serviceInstance({ name: "api", id: "1", address: "127.0.0.1", port: 1 }));
  const lease = await new Mutex(zk, "/lock").acquire();

  const suspended = once(zk.events, "state");
  world.server.refuseConnections(true);
  await world.server.dropConnections();
  await suspended;
  const soon = { timeoutMs: 10 };
  const endings = [latch.close(soon), node.close(soon), discovery.close(soon), lease.release(soon)];
  const late = { status: "rejected", reason: expect.objectContaining({ code: "TIMEOUT" }) };
  expect(await Promise.allSettled(endings)).toEqual(endings.map(() => late));

  world.server.refuseConnections(false);
  await Promise.all([latch.close(), node.close(), lease.release()]);
  await expect.poll(() => world.children("/services/api")).toEqual([]);
  expect(await world.children("/latch")).toEqual([]);
  expect(await world.children("/lock")).toEqual([]);
  expect(await zk.exists("/node")).toBeUndefined();
});

/** Each waits for something that never happens, so it ends only with its client. */
const WAITING: Readonly<Record<string, (zk: Client, blocker: Client) => Promise<readonly Promise<unknown>[]>>> = {
  async locks(zk, blocker) {
    await new Mutex(blocker, "/lock").acquire();
    await new ReadWriteLock(blocker, "/rw").write.acquire();
    await new Semaphore(blocker, "/semaphore", { limit: 1 }).acquire();
    return [
      new Mutex(zk, "/lock").acquire(),
      new ReadWriteLock(zk, "/rw").read.acquire(),
      new ReadWriteLock(zk, "/rw").write.acquire(),
      new Semaphore(zk, "/semaphore", { limit: 1 }).acquire(),
      new MultiLock([new Mutex(zk, "/free"), new Mutex(zk, "/lock")]).acquire(),
    ];
  },
  async elections(zk, blocker) {
    const leader = new LeaderLatch(blocker, "/latch");
    await leader.start();
    await leader.awaitLeadership();
    await new Mutex(blocker, "/selector").acquire();
    const latch = new LeaderLatch(zk, "/latch");
    await latch.start();
    const changes = async () => {
      for await (const _ of latch.changes());
    };
    return [latch.awaitLeadership(), changes(), new LeaderSelector(zk, "/selector", async () => {}).run()];
  },
  async barriers(zk) {
    await new Barrier(zk, "/gate").set();
    return [new Barrier(zk, "/gate").wait(), new DoubleBarrier(zk, "/party", 2).enter()];
  },
  async queues(zk) {
    const full = new Queue(zk, "/full", { maxItems: 1 });
    await full.offer("a");
    return [
      full.offer("b"),
      full.offer("c"),
      new Queue(zk, "/q").take(),
      new DelayQueue(zk, "/delayed").take(),
      new PriorityQueue(zk, "/priorities").consume(() => {}),
    ];
  },
  async "what is shared"(zk) {
    const shared = new SharedValue(zk, "/shared", { initial: "1", codec: textCodec });
    await shared.start();
    const changes = async () => {
      for await (const _ of shared.changes());
    };
    return [changes()];
  },
  async partitions(zk, blocker) {
    await new Mutex(blocker, "/jobs/locks/a").acquire();
    const partitioner = new SetPartitioner(zk, "/jobs", ["a"], { settleMs: 20 });
    return [
      partitioner.acquired(),
      partitioner.run(async () => {}),
      new SetPartitioner(zk, "/other", ["a"]).acquired(),
    ];
  },
  async "what is followed"(zk) {
    const schema = { name: setting.string() };
    const config = new Config(zk, "/config", { schema });
    const caches = [new NodeCache(zk, "/c"), new ChildrenCache(zk, "/c"), new TreeCache(zk, "/c"), new Group(zk, "/c")];
    await Promise.all(caches.map((cache) => cache.ready()));
    return [...caches, config].map(async (each) => {
      for await (const _ of each.changes());
    });
  },
  async "what is kept"(zk, blocker) {
    await blocker.create("/node", "", { mode: "ephemeral" });
    const node = new PersistentNode(zk, "/node");
    return [node.ready(), node.setData("a")];
  },
  async "logs and transactions"(zk) {
    const log = new Log(zk, "/log", { codec: textCodec });
    await log.append("a");
    const tail = async () => {
      for await (const _ of log.tail("next"));
    };
    const coordinator = new TransactionCoordinator(zk, "/transactions");
    const id = await coordinator.begin(["nobody"]);
    return [tail(), coordinator.decide(id), coordinator.complete(id)];
  },
};

describe.each(Object.keys(WAITING))("after its client was closed, nothing waits: %s", (name) => {
  it.each(["with a connection", "without one"])("waiting calls end after the client was closed %s", async (how) => {
    catchWarnings("ROOKERY_UNHEARD");
    await using world = await startWorld();
    const zk = await world.client();
    const blocker = await world.client();
    const waiting = (await WAITING[name]?.(zk, blocker)) ?? [];
    for (const each of waiting) each.catch(() => {});
    await zk.sync("/");
    if (how === "without one") {
      const suspended = once(zk.events, "state");
      world.server.refuseConnections(true);
      await world.server.dropConnections({ session: zk.sessionId });
      await suspended;
    }
    await zk.close({ timeoutMs: 100 }).catch(() => {});
    const ends = await Promise.all(
      waiting.map((each) =>
        each.then(
          () => "done",
          ({ code }) => code,
        ),
      ),
    );
    expect(ends.filter((end) => end !== "done" && end !== "CLOSED")).toEqual([]);
    await expect.poll(() => zk.events.listenerCount("state")).toBe(0);
  });
});

describe("after the session of a client that does not renew it has expired", () => {
  it.each(Object.keys(WAITING))("waiting calls end when the session expires and is not renewed: %s", async (name) => {
    catchWarnings("ROOKERY_UNHEARD");
    await using world = await startWorld();
    const zk = await world.client({ renewSession: false });
    const blocker = await world.client();
    const waiting = (await WAITING[name]?.(zk, blocker)) ?? [];
    const ends = Promise.all(waiting.map((each) => each.then(() => "done").catch(({ code }) => code)));
    await zk.sync("/");
    await world.server.expireSession(zk.sessionId);
    expect((await ends).filter((end) => !["done", "CLOSED", "SESSION_EXPIRED"].includes(end))).toEqual([]);
    await expect.poll(() => zk.events.listenerCount("state")).toBe(0);
  });

  // kills mutation: persist-ends
  it("new calls fail with the reason after a session has expired that is not renewed", async () => {
    await using world = await startWorld();
    const zk = await world.client({ renewSession: false });
    await world.server.expireSession(zk.sessionId);
    await expect.poll(() => zk.state).toBe("closed");
    const limits = { timeoutMs: 10_000 };
    const ends = await Promise.allSettled([
      new Barrier(zk, "/gate").wait(limits),
      new DoubleBarrier(zk, "/party", 2).enter(limits),
      new Counter(zk, "/counter").increment(limits),
      new Mutex(zk, "/lock").acquire(limits),
      new Queue(zk, "/queue").offer("a", limits),
      new Queue(zk, "/queue").take(limits),
      new Log(zk, "/log", { codec: textCodec }).append("a", limits),
      new TransactionCoordinator(zk, "/transactions").begin(["a"], limits),
    ]);
    expect(ends).toMatchObject(ends.map(() => ({ reason: { code: "SESSION_EXPIRED" } })));
  });
});

it("recipes add one listener to a signal, however many calls wait with it", async () => {
  await using world = await startWorld();
  const zk = await world.client();
  const blocker = await world.client();
  await new Mutex(blocker, "/lock").acquire();
  await new Barrier(zk, "/gate").set();
  await using cache = new TreeCache(zk, "/c");
  const controller = new AbortController();
  const { signal } = controller;
  const waits = () => [
    new Mutex(zk, "/lock").acquire({ signal }),
    new Barrier(zk, "/gate").wait({ signal }),
    new Queue(zk, "/queue").take({ signal }),
    new Queue(zk, "/queue").consume(() => {}, { signal }),
    cache.changes({ signal }).next(),
  ];
  const waiting = Array.from({ length: 4 }, waits).flat();
  await zk.sync("/");
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  controller.abort();
  const codes = await Promise.all(
    waiting.map((each) =>
      each.then(
        () => "done",
        ({ code }) => code,
      ),
    ),
  );
  expect(new Set(codes)).toEqual(new Set(["ABORTED", "done"]));
  expect(getEventListeners(signal, "abort")).toEqual([]);
});
