/** How the calls that hold a lease end, and what they refuse and report. */
import { once } from "node:events";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, CoordinationError, retry } from "@rookery/client";
import { expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { OPCODE, worldOfTest } from "./world.ts";

it("withLock rejects with the work's result if only its release finds that the znode was deleted", async () => {
  const { client, server } = await worldOfTest();
  const zk = await client();
  const work = async ({ path }: recipes.Lease) => {
    await zk.sync();
    server.pause("replies");
    zk.delete(path).catch(() => {});
    setImmediate(() => server.resume());
    return "booked";
  };
  const message = expect.stringContaining("catch the code LEASE_LOST");
  const expected = { code: "LEASE_LOST", message, result: "booked", cause: { code: "NO_NODE" } };
  await expect(new recipes.Mutex(zk, "/it").withLock(work)).rejects.toMatchObject(expected);
});

it("withLock resolves if its work has given the lease up", async () => {
  const zk = await (await worldOfTest()).client();
  const { write } = new recipes.ReadWriteLock(zk, "/it");
  await write.withLock((lease) => lease.release());
  await write.withLock(async (lease) => (await lease.downgrade()).release());
});

it.each<[string, (zk: Client, options: object) => unknown]>([
  ["Mutex", (zk, options) => new recipes.Mutex(zk, "/it", options)],
  ["Locks", (zk, options) => new recipes.Locks(zk, "/it", options)],
  ["ReadWriteLock", (zk, options) => new recipes.ReadWriteLock(zk, "/it", options)],
  ["Semaphore", (zk, options) => new recipes.Semaphore(zk, "/it", { ...options, limit: 1 })],
  ["LeaderLatch", (zk, options) => new recipes.LeaderLatch(zk, "/it", options)],
  ["LeaderSelector", (zk, options) => new recipes.LeaderSelector(zk, "/it", async () => {}, options)],
  [
    "consume",
    (zk, options) => new recipes.Queue(zk, "/it").consume(() => {}, { ...options, signal: AbortSignal.abort() }),
  ],
])("%s refuses the former loss policies with the upgrade step", async (_, create) => {
  const zk = await (await worldOfTest()).client();
  for (const lossPolicy of ["connection", "session"]) {
    await expect(async () => create(zk, { lossPolicy })).rejects.toThrow(/lossPolicy.*must be left out/);
  }
  await create(zk, { lossPolicy: "timeout" });
});

it("a latch refuses to close in silence", async () => {
  const zk = await (await worldOfTest()).client();
  const message = /must be left out.*deposed/;
  expect(() => new recipes.LeaderLatch(zk, "/it", { closeMode: "silent" } as object)).toThrow(message);
  await expect(new recipes.LeaderLatch(zk, "/it").close({ mode: "silent" } as object)).rejects.toThrow(message);
});

it("retry repeats a withLock whose work only read, and no selector that wrote", async () => {
  const { client, server } = await worldOfTest();
  const zk = await client();
  const mutex = new recipes.Mutex(zk, "/it");
  const lostRead = () => Promise.all([server.loseNextReply({ opcode: OPCODE.getData }), zk.get("/")]);
  expect(await retry((attempt) => mutex.withLock(() => (attempt === 0 ? lostRead().then(() => 0) : attempt)))).toBe(1);
  const selector = new recipes.LeaderSelector(zk, "/it", async () => void (await zk.create("/once").then(lostRead)));
  await expect(retry(() => selector.run())).rejects.toMatchObject({ code: "CONNECTION_LOSS", outcome: "unknown" });
});

it.each<[string, (zk: Client) => Promise<AsyncDisposable>]>([
  ["a group", async (zk) => new recipes.GroupMember(zk, "/it", "a")],
  ["a partitioned set", async (zk) => new recipes.SetPartitioner(zk, "/it", ["a"])],
  [
    "an election",
    async (zk) => {
      const latch = new recipes.LeaderLatch(zk, "/it");
      return latch.start().then(() => latch);
    },
  ],
  [
    "a party",
    async (zk) => {
      const party = new recipes.Party(zk, "/it", "a");
      return party.join().then(() => party);
    },
  ],
  [
    "a service",
    async (zk) => {
      const discovery = new recipes.ServiceDiscovery(zk, "/it");
      return discovery.register(recipes.serviceInstance({ name: "mail", address: "a" })).then(() => discovery);
    },
  ],
])("retry does not join %s twice", async (_, join) => {
  const zk = await (await worldOfTest()).client();
  const members: AsyncDisposable[] = [];
  const act = async () => {
    members.push(await join(zk));
    throw new CoordinationError("CONNECTION_LOSS", "a read was not answered");
  };
  await expect(retry(act, { retries: 1, pauseMs: 1 })).rejects.toMatchObject({ outcome: "unknown" });
  expect(members).toHaveLength(1);
  await members[0]?.[Symbol.asyncDispose]();
});

it("a holder names its host and pid, unless it has an id", async () => {
  const zk = await (await worldOfTest()).client();
  const { read } = new recipes.ReadWriteLock(zk, "/it");
  await read.acquire();
  await new recipes.ReadWriteLock(zk, "/it", { id: "" }).read.acquire();
  expect(await read.contenders()).toMatchObject([{ id: `${hostname()}:${process.pid}` }, { id: "" }]);
});

it.each(["LeaderSelector", "SetPartitioner"])(
  "the run of a %s resolves at an abort, after its work has ended",
  async (name) => {
    const zk = await (await worldOfTest()).client();
    await using partitioner = new recipes.SetPartitioner(zk, "/set", ["a"], { settleMs: 1 });
    const runWith = (cleanUp: () => Promise<unknown>, autoRequeue = false) => {
      const stop = new AbortController();
      const work = (signal: AbortSignal) => {
        stop.abort();
        return sleep(60_000, undefined, { signal }).finally(cleanUp);
      };
      return name === "SetPartitioner"
        ? partitioner.run((_, signal) => work(signal), stop)
        : new recipes.LeaderSelector(zk, "/it", ({ signal }) => work(signal), { autoRequeue }).run(stop);
    };
    await runWith(() => zk.sync().then(() => zk.create("/cleaned")), true);
    expect(await zk.exists("/cleaned")).toBeDefined();
    await expect(runWith(() => Promise.reject(new Error("the clean-up failed")))).rejects.toThrow(
      "the clean-up failed",
    );
  },
);

it("a partitioner reports a share that lacks the items of a slow member", async () => {
  const zk = await (await worldOfTest()).client();
  await new recipes.Mutex(zk, "/it/locks/b").acquire();
  await using partitioner = new recipes.SetPartitioner(zk, "/it", ["a", "b"], { settleMs: 1 });
  const [[problem], { items }] = await Promise.all([once(partitioner.events, "problem"), partitioner.acquired()]);
  expect([items, problem.message]).toEqual([
    ["a"],
    expect.stringContaining('lacks 1 of this member\'s items, such as "b"'),
  ]);
});
