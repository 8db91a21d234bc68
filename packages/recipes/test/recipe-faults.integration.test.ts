/**
 * Each recipe, with a fault at every step. The harness checks that a `not-applied` outcome is true; each case checks
 * what its result claims.
 */
import type { Client, Zxid } from "@rookery/client";
import { type Ending, FAULTS, type Run, type Tree } from "@rookery/testkit/fault-injection";
import { describe, expect, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { Deferred } from "../src/support/deferred.ts";
import { below, dataBelow, ensurePaths, faultCases } from "./fault-cases.ts";

const survives = faultCases();
const text = { codec: recipes.textCodec };

/** A check of the tree for the case that the call has succeeded. */
function onSuccess<Result>(check: (tree: Tree, result: Result) => void) {
  return (_: Run<Client>, { told, atEnd }: Ending<Result, unknown>) => {
    if (told.status === "fulfilled") check(atEnd, told.value);
  };
}

function ephemerals(tree: Tree): string[] {
  return below(tree, "/r").filter((path) => {
    const owner = tree.get(path)?.owner ?? 0n;
    return owner !== 0n && BigInt.asUintN(64, owner) !== 1n << 63n;
  });
}

/**
 * For a recipe that holds ephemerals below /r. They are removed in the background when it gives up, and at its release.
 * The rival takes the same, and releases it at once.
 *
 * @param isExclusive - Whether the rival must wait while the caller's znodes are there.
 */
function holds<Held>(
  name: string,
  take: (run: Run<Client>) => Promise<Held>,
  claims: (held: Held, tree: Tree, session: bigint) => void,
  release: (held: Held) => Promise<unknown>,
  { isExclusive = false, rival = take } = {},
): void {
  const holders = new WeakMap<Client, Set<Client>>();
  /** Each run has its own observer. */
  const holdersOf = ({ observer }: Run<Client>) =>
    holders.get(observer) ?? (holders.set(observer, new Set()).get(observer) as Set<Client>);
  const enter = async (run: Run<Client>, act: typeof take) => {
    const held = await act(run);
    if (isExclusive) expect(holdersOf(run).size, "two hold it").toBe(0);
    holdersOf(run).add(run.client);
    return held;
  };
  const leave = (run: Run<Client>, held: Held) => {
    holdersOf(run).delete(run.client);
    return release(held);
  };
  survives(name, {
    prepare: ({ observer }) => ensurePaths(observer, "/r"),
    act: (run) => enter(run, take),
    async rival(run) {
      const held = await enter(run, rival);
      await run.tree();
      await leave(run, held);
    },
    async checkRival(run, { told }, other) {
      if (told.status === "fulfilled") await run.tree().then(() => leave(run, told.value));
      expect([told, await other]).toMatchObject([{ status: "fulfilled" }, { status: "fulfilled" }]);
      await expect.poll(async () => ephemerals(await run.tree())).toEqual([]);
    },
    mayChange: (path) => path.startsWith("/r/"),
    async check({ tree }, { told, atEnd, sessionAtEnd }) {
      if (told.status === "fulfilled") {
        claims(told.value, atEnd, sessionAtEnd);
        await release(told.value);
      }
      await expect.poll(async () => ephemerals(await tree())).toEqual([]);
    },
  });
}

/**
 * An old session's ephemeral holds up its own client until the servers end it, which the harness does only after the
 * call.
 */
function waitsInLine(run: Run<Client>): Run<Client>["limits"] {
  const stop = new AbortController();
  run.limits.signal.addEventListener("abort", () => stop.abort());
  run.client.events.on("state", (state) => {
    if (state === "expired" && run.injected.includes("client-expiry")) stop.abort();
  });
  return { ...run.limits, signal: stop.signal };
}

function isHeld(lease: recipes.Lease, tree: Tree, session: bigint): void {
  if (!lease.signal.aborted) expect(tree.get(lease.path)?.owner).toBe(session);
}

/** Closes a recipe whose start has failed, as `await using` would. */
async function started<Recipe extends AsyncDisposable>(recipe: Recipe, start: (recipe: Recipe) => Promise<unknown>) {
  try {
    await start(recipe);
    return recipe;
  } catch (error) {
    void recipe[Symbol.asyncDispose]();
    throw error;
  }
}

const exclusive = { isExclusive: true };
const release = (lease: recipes.Lease) => lease.release();
const dispose = async (recipe: AsyncDisposable) => recipe[Symbol.asyncDispose]();

describe("locks and elections", () => {
  holds("Mutex", (run) => new recipes.Mutex(run.client, "/r").acquire(waitsInLine(run)), isHeld, release, exclusive);

  holds(
    "ReadWriteLock, with a downgrade",
    async (run) => {
      const limits = waitsInLine(run);
      const lease = await new recipes.ReadWriteLock(run.client, "/r").write.acquire(limits);
      return lease.downgrade(limits).finally(() => void lease.release());
    },
    isHeld,
    release,
  );

  holds(
    "Semaphore",
    (run) => new recipes.Semaphore(run.client, "/r", { limit: 1 }).acquire(waitsInLine(run)),
    isHeld,
    release,
    exclusive,
  );

  holds(
    "MultiLock",
    (run) =>
      new recipes.MultiLock(["/r", "/r/b"].map((path) => new recipes.Mutex(run.client, path))).acquire(
        waitsInLine(run),
      ),
    ({ leases }, tree, session) => {
      for (const lease of leases) isHeld(lease, tree, session);
    },
    release,
    exclusive,
  );

  holds(
    "LeaderLatch",
    (run) => {
      const limits = waitsInLine(run);
      return started(new recipes.LeaderLatch(run.client, "/r"), async (latch) => {
        await latch.start(limits);
        await latch.awaitLeadership(limits);
      });
    },
    ({ lease }, tree, session) => lease && isHeld(lease, tree, session),
    dispose,
    exclusive,
  );

  holds(
    "LeaderSelector",
    async (run) => {
      const terms: Parameters<typeof isHeld>[] = [];
      const lead = async (lease: recipes.Lease) => {
        const tree = await run.tree();
        const session = run.client.sessionId;
        if (!lease.signal.aborted)
          terms.push([{ ...lease, path: lease.path, signal: new AbortController().signal }, tree, session]);
      };
      await new recipes.LeaderSelector(run.client, "/r", lead).run(waitsInLine(run));
      return terms;
    },
    (terms) => {
      for (const term of terms) isHeld(...term);
    },
    async () => {},
  );
});

describe("members", () => {
  const hasOwn = (path: string) => (_: unknown, tree: Tree, session: bigint) =>
    expect(tree.get(path)?.owner).toBe(session);

  holds(
    "PersistentNode",
    (run) => started(new recipes.PersistentNode(run.client, "/r/node"), (node) => node.ready(waitsInLine(run))),
    hasOwn("/r/node"),
    dispose,
    exclusive,
  );

  holds(
    "GroupMember",
    (run) => started(new recipes.GroupMember(run.client, "/r", "a"), (member) => member.ready(waitsInLine(run))),
    (member) => expect([...member.group.members().keys()]).toEqual(["a"]),
    dispose,
    { rival: (run) => started(new recipes.GroupMember(run.client, "/r", "b"), (member) => member.ready()) },
  );

  holds(
    "Party",
    (run) => started(new recipes.Party(run.client, "/r", "a"), (party) => party.join(waitsInLine(run))),
    (_, tree) => expect(dataBelow(tree, "/r")).toEqual(["a"]),
    dispose,
  );

  holds(
    "ServiceDiscovery",
    (run) =>
      started(new recipes.ServiceDiscovery(run.client, "/r"), (discovery) =>
        discovery.register(recipes.serviceInstance({ name: "mail", id: "1", address: "a" }), run.limits),
      ),
    hasOwn("/r/mail/1"),
    dispose,
    {
      rival: (run) =>
        started(new recipes.ServiceDiscovery(run.client, "/r"), (discovery) =>
          discovery.register(recipes.serviceInstance({ name: "mail", id: "2", address: "b" })),
        ),
    },
  );

  holds(
    "SetPartitioner",
    (run) =>
      started(new recipes.SetPartitioner(run.client, "/r", ["a"], { settleMs: 1 }), async (partitioner) => {
        const { items } = await partitioner.acquired(waitsInLine(run));
        // The rival may have the item.
        if (!run.injected.includes("rival")) expect(items).toEqual(["a"]);
      }),
    (_, tree) => expect(ephemerals(tree)).toHaveLength(2),
    dispose,
  );

  holds(
    "DoubleBarrier",
    async (run) => {
      const barrier = new recipes.DoubleBarrier(run.client, "/r", 1);
      await barrier.enter(waitsInLine(run));
      return barrier;
    },
    (_, tree) => expect(tree.has("/r/ready")).toBe(true),
    (barrier) => barrier.leave(),
  );
});

describe("writes that continue in the background", () => {
  const node = async ({ client }: Run<Client>, mode: "ephemeral" | "persistent") => {
    const made = new recipes.PersistentNode(client, "/n", { data: "1", mode });
    await made.ready();
    return made;
  };

  survives("Lease.release", {
    prepare: ({ client }) => new recipes.Mutex(client, "/r").acquire(),
    act: ({ limits }, lease) => lease.release(limits),
    rival: ({ client }) => new recipes.Mutex(client, "/r").acquire(),
    async checkRival({ tree }, _, other) {
      const { path } = ((await other) as PromiseFulfilledResult<recipes.Lease>).value;
      expect(ephemerals(await tree())).toEqual([path]);
    },
    check: ({ tree }) => expect.poll(async () => ephemerals(await tree())).toEqual([]),
  });

  survives("PersistentNode.setData", {
    prepare: (run) => node(run, "persistent"),
    act: ({ limits }, made) => made.setData("2", limits),
    rival: ({ client }) => client.delete("/n"),
    checkRival: ({ tree }, _, other) =>
      other.then(() => expect.poll(async () => (await tree()).get("/n")?.data).toBe("2")),
    check: ({ tree }) => expect.poll(async () => (await tree()).get("/n")?.data).toBe("2"),
  });

  for (const mode of ["ephemeral", "persistent"] as const)
    survives(`PersistentNode.close, ${mode}`, {
      prepare: (run) => node(run, mode),
      act: ({ limits }, made) => made.close(limits),
      needsOpenParent: true,
      async rival({ client }) {
        await client.transaction().delete("/n").create("/n", "successor", { mode: "ephemeral" }).commit();
      },
      async checkRival({ tree, injected }, _, other) {
        // Only an ephemeral has an owner to recognise it by. A znode that replaces it after the caller's read may be
        // deleted too.
        const isSpared = mode === "ephemeral" && injected[0] === "outage" && (await other).status === "fulfilled";
        expect(isSpared ? ["successor"] : ["successor", undefined]).toContain((await tree()).get("/n")?.data);
      },
      check: ({ tree }) => expect.poll(async () => (await tree()).has("/n")).toBe(false),
    });

  survives("PersistentNode.close, while it replaces the znode of its last session", {
    replay: "client-expiry@1",
    prepare: (run) => node(run, "ephemeral"),
    async act({ client, injected }, made) {
      const closed = new Deferred<void>();
      const transaction = client.transaction.bind(client);
      vi.spyOn(client, "transaction").mockImplementation(() => {
        queueMicrotask(() => void made.close().then(() => closed.resolve()));
        return transaction();
      });
      await client.sync("/").catch(() => {});
      await (injected.length === 0 ? made.close() : closed.promise);
    },
    rival: async () => {},
    check: (_, { atEnd }) => expect(atEnd.has("/n")).toBe(false),
  });

  survives("DoubleBarrier.leave", {
    async prepare({ client }) {
      const barrier = new recipes.DoubleBarrier(client, "/r", 1);
      await barrier.enter();
      return barrier;
    },
    act: (run, barrier) => barrier.leave(waitsInLine(run)),
    async rival({ client }) {
      const barrier = new recipes.DoubleBarrier(client, "/r", 1);
      await barrier.enter();
      await barrier.leave();
    },
    checkRival: async ({ tree }, { told }, other) =>
      expect([told.status, (await other).status, ephemerals(await tree())]).toEqual(["fulfilled", "fulfilled", []]),
    check: ({ tree }) => expect.poll(async () => ephemerals(await tree())).toEqual([]),
  });
});

describe("values", () => {
  // kills mutation: earlier-write
  survives("Barrier.set", {
    inGate: ["lost-reply", "abort"],
    pairsInGate: Number.POSITIVE_INFINITY,
    act: ({ client, limits }) => new recipes.Barrier(client, "/b").set(limits),
    check: onSuccess((tree) => expect(tree.has("/b")).toBe(true)),
  });

  survives("Barrier.remove", {
    needsOpenParent: true,
    prepare: ({ observer }) => ensurePaths(observer, "/b"),
    act: ({ client, limits }) => new recipes.Barrier(client, "/b").remove(limits),
    check: onSuccess((tree) => expect(tree.has("/b")).toBe(false)),
  });

  const prepareValue = async ({ observer }: Run<Client>) => {
    await ensurePaths(observer, "/v-marks");
    await observer.create("/v", "1");
  };

  survives("Counter", {
    prepare: prepareValue,
    act: ({ client, limits }) => new recipes.Counter(client, "/v").increment(limits),
    async check({ tree }, { told }) {
      const { data } = (await tree()).get("/v") ?? {};
      expect(told.status === "fulfilled" ? [String(told.value)] : ["1", "2"]).toContain(data);
      expect(["1", "2"]).toContain(data);
    },
  });

  survives("AtomicValue.compareAndSet", {
    prepare: prepareValue,
    act: ({ client, limits }) => new recipes.AtomicValue(client, "/v", text).compareAndSet("1", "2", limits),
    check: onSuccess((tree, isSet) => expect([isSet, tree.get("/v")?.data]).toEqual([true, "2"])),
  });

  survives("IdGenerator", {
    act: ({ client, limits }) => new recipes.IdGenerator(client, "/v", { blockSize: 1 }).next(limits),
    // A block that nobody gets is a gap, which ids may have.
    mayChange: (path) => path.startsWith("/v"),
    check: onSuccess((tree, id: bigint) =>
      expect(Buffer.from(tree.get("/v")?.data ?? "", "latin1").readBigInt64BE()).toBe(id),
    ),
  });

  survives("SharedCount.start", {
    act: ({ client, limits }) => new recipes.SharedCount(client, "/v", { initial: 7 }).start(limits),
    check: onSuccess((tree, count: recipes.SharedCount) => expect([count.value, tree.has("/v")]).toEqual([7, true])),
  });

  survives("SharedValue.set", {
    async prepare(run) {
      await prepareValue(run);
      return new recipes.SharedValue(run.client, "/v", { initial: "", ...text }).start();
    },
    act: ({ limits }, shared) => shared.set("2", limits).then(() => shared.value),
    rival: ({ client }) => new recipes.AtomicValue(client, "/v", text).set("3"),
    checkRival: async ({ tree }, { prepared }, other) => {
      await other;
      const { data, version } = (await tree()).get("/v") ?? {};
      expect(version).toBe(2);
      await expect.poll(() => prepared.value).toBe(data);
    },
    check: onSuccess((tree, value) =>
      expect([value, tree.get("/v")?.data, tree.get("/v")?.version]).toEqual(["2", "2", 1]),
    ),
  });

  survives("Config.set", {
    async prepare({ client, observer }) {
      await ensurePaths(observer, "/c");
      const config = new recipes.Config(client, "/c", { schema: { size: recipes.setting.number({ default: 1 }) } });
      await config.ready();
      return config;
    },
    act: ({ limits }, config) => config.set("size", 2, limits).then(() => config.values.size),
    rival: ({ client }) =>
      client
        .create("/c/size", "2")
        .catch(() => {})
        .then(() => {}),
    check: onSuccess((tree, size) => expect([size, tree.get("/c/size")?.data]).toEqual([2, "2"])),
  });

  survives("Config.update", {
    async prepare({ client, observer }) {
      await observer.create("/c/size", "1", { parents: true });
      const config = new recipes.Config(client, "/c", { schema: { size: recipes.setting.number({ default: 1 }) } });
      await config.ready();
      return config;
    },
    act: ({ limits }, config) => config.update("size", (size) => size + 1, limits),
    async rival({ client }) {
      await using config = new recipes.Config(client, "/c", {
        schema: { size: recipes.setting.number({ default: 1 }) },
      });
      return await config.update("size", (size) => size * 10);
    },
    check: onSuccess((tree, size) => expect([size, tree.get("/c/size")?.data]).toEqual([2, "2"])),
  });

  survives("TreeCache", {
    prepare: ({ observer }) => ensurePaths(observer, "/t/a"),
    async act({ client, limits }) {
      const cache = await started(new recipes.TreeCache(client, "/t"), (each) => each.ready(limits));
      return [...cache.snapshot().keys()].sort();
    },
    check: onSuccess((_, paths) => expect(paths).toEqual(["/t", "/t/a"])),
  });

  /** Each append has its value at the position that it has reported. */
  const hasBothEntries =
    (value: string) =>
    async (
      { observer }: Run<Client>,
      { told }: Ending<number, unknown>,
      other: Promise<PromiseSettledResult<unknown>>,
    ) => {
      const positions = [told, await other].map((each) => (each as PromiseFulfilledResult<number>).value);
      const entries = await new recipes.Log(observer, "/l", text).read(0);
      expect(positions.map((position) => entries[position]?.value)).toEqual([value, "rival"]);
      expect(entries).toHaveLength(Math.max(...positions) + 1);
    };

  survives("Log.append", {
    prepare: ({ observer }) => new recipes.Log(observer, "/l", text).append("first"),
    act: ({ client, limits }) => new recipes.Log(client, "/l", text).append("second", limits),
    rival: ({ client }) => new recipes.Log(client, "/l", text).append("rival"),
    checkRival: hasBothEntries("second"),
    async check({ observer }, { told }) {
      const values = (await new recipes.Log(observer, "/l", text).read(0)).map(({ value }) => value);
      if (told.status === "fulfilled") expect([told.value, values]).toEqual([1, ["first", "second"]]);
      else expect(values.length).toBeLessThanOrEqual(2);
    },
  });

  survives("the first Log.append", {
    act: ({ client, limits }) => new recipes.Log(client, "/l", text).append("first", limits),
    rival: ({ client }) => new recipes.Log(client, "/l", text).append("rival"),
    checkRival: hasBothEntries("first"),
    // An empty log is created first. The random name of its segments' parent may end in digits, too.
    mayChange: (path) => path.startsWith("/l") && !/\/\d+$/.test(path),
    check: onSuccess((_, position) => expect(position).toBe(0)),
  });

  survives("Log.truncateBefore", {
    prepare: ({ observer }) => new recipes.Log(observer, "/l", text).appendAll(["a", "b"]),
    act: ({ client, limits }) => new recipes.Log(client, "/l", text).truncateBefore(1, limits),
    async check({ observer }, { told }) {
      if (told.status === "fulfilled")
        expect(await new recipes.Log(observer, "/l").bounds()).toEqual({ first: 1, next: 2 });
    },
  });

  survives("Log.fence", {
    prepare: ({ observer }) => new recipes.Log(observer, "/l", text).append("a"),
    act: ({ client, limits }) => new recipes.Log(client, "/l", text).fence({ token: 7n as Zxid }, limits),
    async check({ observer }, { told }) {
      if (told.status === "fulfilled")
        await expect(new recipes.Log(observer, "/l", text).append("b")).rejects.toMatchObject({ token: 7n });
    },
  });

  survives("TransactionCoordinator.recover", {
    async prepare({ observer }) {
      const coordinator = new recipes.TransactionCoordinator(observer, "/x");
      for (const id of ["first", "second"]) {
        await coordinator.begin(["a"], { id });
        await observer.create(`/x/transactions/${id}/votes/a`, "commit");
      }
    },
    act: ({ client, limits }) => new recipes.TransactionCoordinator(client, "/x").recover(limits),
    // It reads the leader's clock with a write that changes no data.
    mayChange: (path) => path === "/x/transactions",
    check: onSuccess((_, { committed }: recipes.Recovery) => expect(committed).toEqual(["first", "second"])),
  });

  survives("TransactionCoordinator.abort", {
    prepare: ({ observer }) => new recipes.TransactionCoordinator(observer, "/x").begin(["a"]),
    act: ({ client, limits }, id) => new recipes.TransactionCoordinator(client, "/x").abort(id, limits),
    async check({ observer }, { told, prepared }) {
      const { decision } = await new recipes.TransactionCoordinator(observer, "/x").status(prepared);
      if (told.status === "fulfilled") expect([told.value, decision]).toEqual(["abort", "abort"]);
    },
  });

  survives("TransactionCoordinator.begin", {
    prepare: ({ observer }) => new recipes.TransactionCoordinator(observer, "/x").begin(["a"]),
    act: ({ client, limits }) => new recipes.TransactionCoordinator(client, "/x").begin(["a"], limits),
    check: onSuccess((tree, id) => expect(tree.has(`/x/transactions/${id}`)).toBe(true)),
  });

  survives("TransactionCoordinator.forget", {
    async prepare({ observer }) {
      const coordinator = new recipes.TransactionCoordinator(observer, "/x");
      const id = await coordinator.begin(["a"]);
      await coordinator.abort(id);
      return id;
    },
    act: ({ client, limits }, id) => new recipes.TransactionCoordinator(client, "/x").forget(id, limits),
    // Both may succeed.
    async checkRival({ tree }, { told }, other) {
      for (const each of [told, await other]) {
        if (each.status === "rejected") expect(each.reason.code).toBe("NO_NODE");
      }
      expect(below(await tree(), "/x/transactions")).toEqual([]);
    },
    check: onSuccess((tree) => expect(below(tree, "/x/transactions")).toEqual([])),
  });

  survives("TransactionParticipant", {
    inGate: ["lost-reply"],
    faults: FAULTS.filter((fault) => fault !== "abort" && fault !== "timeout"),
    prepare: ({ observer }) => new recipes.TransactionCoordinator(observer, "/x").begin(["a"]),
    async act({ client, observer }, id) {
      const calls = new Set<string>();
      const note = (call: string) => () => void calls.add(call);
      const callbacks = { prepare: note("prepare"), commit: note("commit"), rollback: note("rollback") };
      await using participant = new recipes.TransactionParticipant(client, "/x", "a", callbacks);
      await participant.start();
      const coordinator = new recipes.TransactionCoordinator(observer, "/x");
      calls.add(await coordinator.decide(id));
      await coordinator.complete(id);
      return [...calls];
    },
    check: (_, { told }) => expect(told).toMatchObject({ value: ["prepare", "commit"] }),
    rival: ({ client }, id) => new recipes.TransactionCoordinator(client, "/x").abort(id),
    async checkRival(_, { told }, other) {
      const aborted = await other;
      // A rival that comes after the end finds no transaction.
      const decision = aborted.status === "fulfilled" ? aborted.value : aborted.reason.code === "NO_NODE" && "commit";
      const calls = (told as PromiseFulfilledResult<string[]>).value.filter((call) => call !== "prepare");
      expect(calls.sort()).toEqual(decision === "commit" ? ["commit"] : ["abort", "rollback"]);
    },
  });
});

describe("queues", () => {
  const prepare = ({ observer }: Run<Client>) => ensurePaths(observer, "/q/ids", "/q-locks", "/q-failed");
  const jobs = (tree: Tree) => below(tree, "/q").filter((path) => /\d{10}$/.test(path));

  survives("Queue.offerAll", {
    prepare,
    act: ({ client, limits }) => new recipes.Queue(client, "/q").offerAll(["a", "b"], limits),
    async check({ tree }, { told }) {
      expect(told.status === "fulfilled" ? [2] : [0, 2]).toContain(jobs(await tree()).length);
    },
  });

  survives("PriorityQueue.take", {
    async prepare(run) {
      await prepare(run);
      await new recipes.PriorityQueue(run.observer, "/q").offerAll(["a", "b"]);
    },
    act: ({ client, limits }) => new recipes.PriorityQueue(client, "/q", text).take(limits),
    check: onSuccess((tree, item) =>
      expect([item, ...jobs(tree).map((path) => tree.get(path)?.data)]).toEqual(["a", "b"]),
    ),
  });

  survives("IdQueue.removeId", {
    async prepare(run) {
      await prepare(run);
      await new recipes.IdQueue(run.observer, "/q").offerAll(["a", "b"], "id");
    },
    act: ({ client, limits }) => new recipes.IdQueue(client, "/q").removeId("id", limits),
    // It removes the items one by one.
    async checkRival({ tree }, { told }, other) {
      const [own, theirs] = [told, await other].map((each) => (each as PromiseFulfilledResult<number>).value);
      expect([Number(own) + Number(theirs), jobs(await tree())]).toEqual([2, []]);
    },
    check: onSuccess((tree, count) => expect([count, jobs(tree)]).toEqual([2, []])),
  });

  survives("JobQueue.add, with an id", {
    prepare,
    act: ({ client, limits }) => new recipes.JobQueue(client, "/q").add("a", { jobId: "id", ...limits }),
    check(_, { told, atEnd }) {
      expect(jobs(atEnd)).toHaveLength(atEnd.has("/q/ids/id") ? 1 : 0);
      if (told.status === "fulfilled") expect([told.value, jobs(atEnd).length]).toEqual([true, 1]);
    },
  });

  survives("the first JobQueue.add with an id", {
    act: ({ client, limits }) => new recipes.JobQueue(client, "/q").add("a", { jobId: "id", ...limits }),
    mayChange: (path) => ["/q", "/q/ids", "/q-locks"].includes(path),
    check: onSuccess((tree, isAdded) => expect([isAdded, jobs(tree).length]).toEqual([true, 1])),
  });

  survives("JobQueue.remove", {
    async prepare(run) {
      await prepare(run);
      await new recipes.JobQueue(run.observer, "/q").add("a", { jobId: "id" });
    },
    act: ({ client, limits }) => new recipes.JobQueue(client, "/q").remove("id", limits),
    check: onSuccess((tree, isRemoved) => expect([isRemoved, jobs(tree)]).toEqual([true, []])),
  });

  survives("JobQueue.schedule", {
    prepare: (run) => ensurePaths(run.observer, "/q/schedules", "/q-locks"),
    act: ({ client, limits }) => new recipes.JobQueue(client, "/q").schedule("s", "a", { everyMs: 1e9, ...limits }),
    check: onSuccess((tree) => expect(tree.has("/q/schedules/s")).toBe(true)),
  });

  survives("restoreAll", {
    async prepare(run) {
      await prepare(run);
      for (const at of [1, 2]) await run.observer.ensurePath(`/q-failed/qn-000000000${at}-a/reason`);
    },
    act: ({ client, limits }) => new recipes.Queue(client, "/q").restoreAll(limits),
    check(_, { told, atEnd }) {
      expect(jobs(atEnd).length + below(atEnd, "/q-failed").length / 2).toBe(2);
      if (told.status === "fulfilled") expect([told.value, jobs(atEnd).length]).toEqual([2, 2]);
    },
  });

  survives("a schedule fires once for two consumers", {
    rival: ({ client }) => new recipes.JobQueue(client, "/q").schedule("s", "job", { everyMs: 2e12 }),
    checkRival: async ({ tree }, _, other) =>
      expect([(await other).status, jobs(await tree()).length]).toEqual(["fulfilled", 1]),
    faults: ["disconnect", "lost-reply", "expiry"],
    inGate: ["lost-reply"],
    async prepare(run) {
      await prepare(run);
      await new recipes.JobQueue(run.observer, "/q").schedule("s", "job", { everyMs: 1e12 });
      const schedule = JSON.parse((await run.observer.get("/q/schedules/s")).data.toString());
      await run.observer.set("/q/schedules/s", JSON.stringify({ ...schedule, nextMs: Date.now() }));
    },
    async act({ client, observer, tree }) {
      const stop = new AbortController();
      const options = { signal: stop.signal, concurrency: () => 0 };
      const first = new recipes.JobQueue(client, "/q").consume(() => {}, options);
      // The rival changes the schedule too, so only a job shows that it has fired.
      for (;;) {
        const changed = new Deferred<void>();
        await observer.exists("/q/schedules/s", { watch: () => changed.resolve() });
        if (jobs(await tree()).length > 0) break;
        await changed.promise;
      }
      const second = new recipes.JobQueue(observer, "/q").consume(() => {}, options);
      // The first consumer recovers from its fault meanwhile.
      for (let calls = 0; calls < 4; calls++) await client.sync("/").catch(() => {});
      stop.abort();
      await Promise.all([first, second]);
    },
    check: async ({ tree }) => expect(jobs(await tree())).toHaveLength(1),
  });
});
