/** @rookery/recipes: each family with its documented options. */
import { type Client, connect, OPEN_ACL } from "@rookery/client";
import {
  type AppendOptions,
  AtomicValue,
  type AtomicValueOptions,
  Barrier,
  BaseQueue,
  buildUri,
  bytesCodec,
  type CacheChange,
  type CachedNode,
  type CacheOptions,
  type CacheState,
  ChildrenCache,
  type Codec,
  Config,
  type ConsumeOptions,
  type Contender,
  Counter,
  type CounterOptions,
  type Decision,
  DelayQueue,
  DoubleBarrier,
  everyNth,
  Group,
  type GroupChange,
  GroupMember,
  HashRing,
  IdGenerator,
  IdQueue,
  type InstanceOptions,
  int32Codec,
  int64Codec,
  jsonCodec,
  jsonInstances,
  LeaderLatch,
  type LeaderLatchOptions,
  LeaderSelector,
  type LeaderSelectorOptions,
  type Lease,
  type Lock,
  type LockLease,
  Log,
  type LogEntry,
  LogFencedError,
  type LogOptions,
  LogTruncatedError,
  MultiLock,
  Mutex,
  type MutexOptions,
  NodeCache,
  numberCodec,
  type ParticipantOptions,
  type PartitionerOptions,
  type PartitionState,
  Party,
  PersistentNode,
  type PersistentNodeOptions,
  PriorityQueue,
  Queue,
  QueueLock,
  type QueueOptions,
  ReadLock,
  ReadWriteLock,
  requestRevocation,
  Semaphore,
  type SemaphoreOptions,
  ServiceDiscovery,
  type ServiceInstance,
  SetPartitioner,
  SharedCount,
  SharedValue,
  type SharedValueOptions,
  type Strategy,
  serviceInstance,
  setting,
  strategies,
  TransactionCoordinator,
  TransactionParticipant,
  type TransactionStatus,
  TreeCache,
  textCodec,
  type WaitOptions,
  WriteLock,
} from "@rookery/recipes";
import { startTestServer } from "@rookery/server/testing";
import { check as checkOne, done, equal, failure, has, ok, pause, until } from "./support.ts";

const server = await startTestServer();
const zk = await connect(server.connectString);
const other = await connect(server.connectString);
const wait: WaitOptions = { timeoutMs: 30_000, signal: new AbortController().signal };
const acl = OPEN_ACL;
/** All at once: each has a path of its own. */
const checks: Promise<void>[] = [];
const check: typeof checkOne = async (what, act) => {
  checks.push(checkOne(what, act));
};

void check("Mutex, contenders, revocation", async () => {
  const options: MutexOptions = { acl, id: "me" };
  const mutex = new Mutex(zk, "/mutex", options);
  const lease: LockLease = await mutex.acquire(wait);
  equal(
    [typeof lease.token, lease.signal.aborted, lease.revocation.aborted, lease.path.startsWith("/mutex/")],
    ["bigint", false, false, true],
  );
  const rival = new Mutex(other, "/mutex");
  equal(await rival.tryAcquire(wait), undefined);
  const [holder]: readonly Contender[] = await rival.contenders(wait);
  has(holder, { id: "me", path: lease.path, session: zk.sessionId, token: lease.token });
  const waiting = rival.withLock(({ signal, token }) => {
    equal(signal.aborted, false);
    return token;
  }, wait);
  equal(await rival.requestRelease(wait), true);
  await until(() => lease.revocation.aborted, "the holder is asked to release");
  equal(await requestRevocation(other, lease.path, wait), true);
  await lease.release(wait);
  ok((await waiting) > lease.token, "tokens ascend");
  has(await failure(() => new Mutex(zk, "nonsense")), { code: "BAD_ARGUMENTS" });
  ok(rival instanceof QueueLock, "a Mutex is a QueueLock");
});

void check("a lock that is given up: TIMEOUT and ABORTED", async () => {
  await using held = await new Mutex(zk, "/limits").acquire();
  equal(held.signal.aborted, false);
  has(await failure(() => new Mutex(other, "/limits").acquire({ timeoutMs: 30 })), { code: "TIMEOUT" });
  has(await failure(() => new Mutex(other, "/limits").acquire({ signal: AbortSignal.timeout(30) })), {
    code: "ABORTED",
    name: "AbortError",
  });
});

void check("ReadWriteLock, downgrade", async () => {
  const lock = new ReadWriteLock(zk, "/rw", { acl, id: "w" });
  ok(lock.read instanceof ReadLock && lock.write instanceof WriteLock, "its two sides");
  const write = await lock.write.acquire(wait);
  const rival = new ReadWriteLock(other, "/rw");
  equal(await rival.read.tryAcquire(), undefined);
  const read: LockLease = await write.downgrade(wait);
  const shared = await rival.read.acquire(wait);
  equal((await lock.contenders(wait)).map(({ kind }) => kind).includes("read"), true);
  await Promise.all([read.release(), shared.release()]);
});

void check("Semaphore, its limit a number or shared; MultiLock", async () => {
  const options: SemaphoreOptions = { limit: 2, acl, id: "s" };
  const semaphore = new Semaphore(zk, "/semaphore", options);
  const [one, two] = await semaphore.acquireMany(2, wait);
  equal(
    [await semaphore.tryAcquire(wait), await semaphore.tryAcquireMany(1), (await semaphore.holders(wait)).length],
    [undefined, undefined, 2],
  );
  await Promise.all([one?.release(), two?.release()]);
  equal(await semaphore.withLock(() => "in", wait), "in");
  const count = await new SharedCount(zk, "/semaphore-limit", { initial: 1 }).start();
  await using single = await new Semaphore(zk, "/semaphore2", {
    limit: { path: "/semaphore-limit", format: "int32" },
  }).acquire(wait);
  equal(
    [
      single.signal.aborted,
      await new Semaphore(zk, "/semaphore2", { limit: { path: "/semaphore-limit" } }).tryAcquire(),
    ],
    [false, undefined],
  );
  await count.close();
  const locks: readonly Lock[] = [new Mutex(zk, "/multi/a"), semaphore];
  const multi = new MultiLock(locks);
  equal(await multi.withLock(({ leases, token }) => `${leases.length} ${typeof token}`, wait), "2 bigint");
  const lease = await multi.acquire(wait);
  equal(await new MultiLock([new Mutex(other, "/multi/a"), new Mutex(other, "/multi/b")]).tryAcquire(), undefined);
  await lease.release();
});

void check("LeaderLatch", async () => {
  const options: LeaderLatchOptions = { id: "a", acl };
  const latch = new LeaderLatch(zk, "/latch", options);
  const events: string[] = [];
  latch.events.on("elected", (lease) => events.push(`elected ${typeof lease.token}`));
  latch.events.on("deposed", (reason) => events.push(`deposed ${reason.name}`));
  latch.events.on("failed", () => events.push("failed"));
  await latch.start(wait);
  const lease: Lease = await latch.awaitLeadership(wait);
  equal([latch.isLeader, latch.lease?.token, latch.id, latch.path], [true, lease.token, "a", "/latch"]);
  const next = new LeaderLatch(other, "/latch", { id: "b" });
  await next.start();
  has(await next.leader(wait), { id: "a", isLeader: true });
  await until(async () => (await next.participants(wait)).length === 2, "two participants");
  await latch.close(wait);
  await next.awaitLeadership(wait);
  equal(events, ["elected bigint", `deposed ${events[1]?.split(" ")[1]}`]);
  for await (const current of next.changes()) {
    equal(current?.signal.aborted, false);
    break;
  }
  await next.close();
});

void check("LeaderSelector", async () => {
  const led: string[] = [];
  const options: LeaderSelectorOptions = { autoRequeue: true, id: "a", acl };
  const selector = new LeaderSelector(
    zk,
    "/selector",
    async ({ signal }) => {
      led.push("a");
      if (led.length < 3) return;
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
    options,
  );
  const running = selector.run();
  await until(() => led.length === 3 && selector.isLeader, "it leads again and again");
  equal(
    [
      (await selector.leader(wait))?.id,
      (await selector.participants()).length,
      selector.lease?.signal.aborted,
      selector.interrupt(),
    ],
    ["a", 1, false, true],
  );
  await selector.close(wait);
  await running;
});

void check("Barrier and DoubleBarrier", async () => {
  const barrier = new Barrier(zk, "/barrier", { acl });
  await barrier.set(wait);
  equal(await barrier.isSet(wait), true);
  const through = new Barrier(other, "/barrier").wait(wait);
  await barrier.remove(wait);
  await through;
  const both = [new DoubleBarrier(zk, "/double", 2, { acl }), new DoubleBarrier(other, "/double", 2)];
  await Promise.all(both.map((each) => each.enter(wait)));
  await Promise.all(both.map((each) => each.leave(wait)));
  equal(both[0]?.count, 2);
});

void check("Queue: offer, take, poll, peek, size, iteration, options", async () => {
  const options: QueueOptions<{ readonly n: number }> = {
    codec: jsonCodec<{ readonly n: number }>(),
    maxItems: 10,
    locksPath: "/queue-locks",
    acl,
  };
  const queue = new Queue(zk, "/queue", options);
  await queue.offer({ n: 1 }, wait);
  await queue.offerAll([{ n: 2 }, { n: 3 }, { n: 4 }], wait);
  equal(
    [await queue.size(wait), await queue.peek(wait), await queue.take(wait), await queue.poll(wait)],
    [4, { n: 1 }, { n: 1 }, { n: 2 }],
  );
  const items: number[] = [];
  for await (const { n } of queue) {
    items.push(n);
    if (n === 3) break;
  }
  for await (const { n } of queue.items({ signal: new AbortController().signal })) {
    items.push(n);
    break;
  }
  equal([items, await queue.poll()], [[3, 4], undefined]);
  has(await failure(() => queue.take({ timeoutMs: 20 })), { code: "TIMEOUT" });
  const plain = new Queue(zk, "/queue-bytes");
  ok(plain instanceof BaseQueue, "a Queue is a BaseQueue");
  await plain.offer("text");
  await plain.offer(Buffer.from([1]));
  equal([`${await plain.take()}`, await plain.take()], ["text", Buffer.from([1])]);
});

void check("consume of each queue", async () => {
  const end = new AbortController();
  const queues = {
    queue: new Queue(zk, "/w/q"),
    priority: new PriorityQueue(zk, "/w/p"),
    delay: new DelayQueue(zk, "/w/d"),
    id: new IdQueue(zk, "/w/i"),
  };
  const seen: string[] = [];
  const options: ConsumeOptions = {
    concurrency: 2,
    failurePauseMs: 1,
    signal: end.signal,
    onFailure: (_error, { path }) => (path.startsWith("/w/q") ? "delete" : "requeue"),
  };
  const consuming = Object.entries(queues).map(([name, queue]) =>
    queue.consume((item: Buffer, { path, signal, token }) => {
      if (seen.push(`${name} ${item} ${path.startsWith("/w/")} ${signal.aborted} ${typeof token}`) === 1)
        throw new Error("once");
    }, options),
  );
  await queues.queue.offer("x");
  await queues.queue.offer("y");
  await queues.priority.offer("x", { priority: 5 });
  await queues.delay.offer("x", { delayMs: 1 });
  await queues.id.offer("x", "id");
  await until(() => new Set(seen).size === 5, "every item is handled");
  end.abort();
  await Promise.all(consuming);
  ok(seen.includes("delay x true false bigint"), "what a handler is given");
});

void check("PriorityQueue, DelayQueue, IdQueue", async () => {
  const priority = new PriorityQueue<string>(zk, "/priority", { codec: textCodec });
  await priority.offer("late", { priority: 200 });
  await priority.offer("middle");
  await priority.offerAll(["soon", "soon, too"], { priority: 1 });
  equal(
    [await priority.take(), await priority.take(), await priority.take(), await priority.take()],
    ["soon", "soon, too", "middle", "late"],
  );
  const delay = new DelayQueue<string>(zk, "/delay", { codec: textCodec });
  await delay.offerAll(["later"], { notBefore: new Date(Date.now() + 60_000) });
  await delay.offer("now", { delayMs: 1 });
  await delay.offer("at", { notBefore: Date.now() + 20 });
  equal([await delay.take(wait), await delay.take(wait), await delay.poll()], ["now", "at", undefined]);
  const ids = new IdQueue<string>(zk, "/ids", { codec: textCodec });
  await ids.offer("a", "1");
  await ids.offerAll(["b", "c"], "2");
  equal(
    [await ids.hasId("2", wait), await ids.removeId("2", wait), await ids.hasId("2"), await ids.take()],
    [true, 2, false, "a"],
  );
});

void check("AtomicValue, Counter, SharedValue, SharedCount, IdGenerator, codecs", async () => {
  const options: AtomicValueOptions<number> = {
    codec: numberCodec,
    lockPath: "/atomic-lock",
    marksPath: "/atomic-marks",
    optimisticTries: 3,
    acl,
  };
  const value = new AtomicValue(zk, "/atomic", options);
  equal(await value.get(wait), undefined);
  await value.set(1, wait);
  equal(
    [
      await value.compareAndSet(1, 2, wait),
      await value.compareAndSet(1, 3),
      (await value.update((current) => (current ?? 0) * 10, wait)).previous,
    ],
    [true, false, 2],
  );
  const { value: now, version } = (await value.get()) ?? { value: 0, version: 0 };
  equal([now, (await value.trySet(7, version, wait))?.value, await value.trySet(8, version)], [20, 7, undefined]);
  const counters: { [F in "text" | "int64" | "int32"]: CounterOptions<F> } = {
    text: { format: "text", initial: 5 },
    int64: { format: "int64", initial: 5n, acl },
    int32: { format: "int32" },
  };
  equal(await new Counter(zk, "/counter/text", counters.text).add(2, wait), { previous: 5, value: 7 });
  equal(
    [
      await new Counter(zk, "/counter/int64", counters.int64).increment(wait),
      await new Counter(zk, "/counter/int32", counters.int32).decrement(),
    ],
    [6n, -1],
  );
  const counter = new Counter(zk, "/counter/text");
  await counter.set(1);
  equal([await counter.compareAndSet(1, 2), await counter.get()], [true, 2]);
  const initial: SharedValueOptions<string> = { codec: textCodec, initial: "first", marksPath: "/shared-marks", acl };
  await using shared = await new SharedValue(zk, "/shared", initial).start(wait);
  equal([shared.value, shared.current.value], ["first", "first"]);
  await shared.set("second", wait);
  equal([await shared.trySet("third"), await shared.trySet("never", 0, wait)], [true, false]);
  for await (const { value, version } of shared) {
    equal([value, typeof version], ["third", "number"]);
    break;
  }
  for await (const { value } of shared.changes({ signal: new AbortController().signal })) {
    equal(value, "third");
    break;
  }
  const ids = new IdGenerator(zk, "/id", { blockSize: 3, acl });
  const given = [await ids.next(wait), await ids.next(), await ids.next(), await ids.next()];
  equal([new Set(given).size, typeof given[0]], [4, "bigint"]);
  const codecs: readonly [Codec<never>, unknown, string][] = [
    [int32Codec, -2, "fffffffe"],
    [int64Codec, 5n, "0000000000000005"],
    [numberCodec, 1.5, "312e35"],
    [textCodec, "ä", "c3a4"],
    [bytesCodec, Buffer.from([7]), "07"],
    [jsonCodec(), { a: 1 }, "7b2261223a317d"],
  ] as never;
  for (const [codec, value, hex] of codecs)
    equal(
      [Buffer.from(codec.encode(value as never)).toString("hex"), codec.decode(Buffer.from(hex, "hex"))],
      [hex, value],
    );
});

void check("PersistentNode, Group, GroupMember, Party", async () => {
  const kinds: readonly PersistentNodeOptions[] = [
    { data: "1", mode: "ephemeral", foreign: "replace", acl, parents: true },
    { mode: "persistent", parents: "container" },
    { mode: "ttl", ttlMs: 60_000 },
    { sequential: true, foreign: "wait" },
  ];
  for (const [at, options] of kinds.entries()) {
    const node = new PersistentNode(zk, `/kept/${at}`, options);
    const created: string[] = [];
    node.events.on("created", (path) => created.push(path));
    node.events.on("problem", (error) => {
      throw error;
    });
    await node.ready(wait);
    await node.setData("2", wait);
    ok(node.current !== undefined && created.includes(node.current), "it says where it is");
    equal([`${(await zk.get(node.current)).data}`, Buffer.from(node.data).toString()], ["2", "2"]);
    if (at === 0) {
      await zk.delete(node.current);
      await until(() => created.length === 2, "it is created again");
    }
    await node.close({ ...wait, keep: at === 1 });
    equal((await zk.exists(created.at(-1) as string)) !== undefined, at === 1, "it stays");
  }
  const member = new GroupMember(zk, "/group", "a", { data: "1" });
  await member.ready(wait);
  await using group = new Group(other, "/group", { nodesMax: 100, readsMax: 4 });
  await group.ready(wait);
  equal(
    [[...group.members()].map(([id, { data }]) => `${id} ${data}`), group.state, member.id],
    [["a 1"], "live", "a"],
  );
  const seen: string[] = [];
  const changes = group.changes({ bufferMax: 100 });
  await member.setData("2");
  await member.close(wait);
  for await (const change of changes) {
    const of: GroupChange | { type: "resync" } = change;
    seen.push(of.type);
    if (of.type === "left") break;
  }
  equal(seen, ["changed", "left"]);
  await using party = new Party(zk, "/party", "me");
  await party.join(wait);
  equal(
    [await party.size(), await party.participants(), party.participating, party.identifier],
    [1, ["me"], true, "me"],
  );
  await party.leave();
});

void check("NodeCache, ChildrenCache, TreeCache", async () => {
  await zk.create("/cache/a/b", "1", { parents: true });
  const options: CacheOptions = { data: true, dataBytesMax: 1 << 20, nodesMax: 1000, readsMax: 10 };
  const node = new NodeCache(zk, "/cache/a/b", options);
  const children = new ChildrenCache(zk, "/cache", { ...options, include: (name) => name !== "hidden" });
  const tree = new TreeCache(zk, "/cache", { ...options, depthMax: 5, include: (path) => !path.endsWith("hidden") });
  const types: string[] = [];
  tree.events.on("change", (change: CacheChange) => types.push(change.type));
  tree.events.on("problem", (error) => {
    throw error;
  });
  await Promise.all([node, children, tree].map((cache) => cache.ready(wait)));
  const cached: CachedNode | undefined = node.node;
  equal(
    [`${cached?.data}`, cached?.path, cached?.stat.version, node.state satisfies CacheState],
    ["1", "/cache/a/b", 0, "live"],
  );
  equal([children.size, children.get("a")?.path, [...children.snapshot().keys()]], [1, "/cache/a", ["a"]]);
  equal(
    [tree.children("/cache"), tree.get("/cache/a/b")?.stat.version, tree.size, tree.snapshot().size],
    [["a"], 0, 3, 3],
  );
  const changes = node.changes({ bufferMax: 10, signal: new AbortController().signal });
  await zk.set("/cache/a/b", "2");
  await zk.create("/cache/hidden");
  await zk.create("/cache/c");
  const seen: string[] = [];
  for await (const change of changes) {
    seen.push(change.type);
    if (change.type === "changed") {
      equal([`${change.previous.data}`, `${change.node.data}`], ["1", "2"]);
      break;
    }
  }
  await until(() => children.size === 2 && tree.size === 4, "caches follow");
  ok(
    types.includes("initialized") && types.includes("created") && types.includes("changed"),
    `the types of changes, ${types}`,
  );
  await Promise.all([node, children, tree].map((cache) => cache.close()));
  equal(tree.state, "closed");
});

void check("ServiceDiscovery, providers, strategies, HashRing", async () => {
  interface Payload {
    readonly zone: string;
  }
  await using discovery = new ServiceDiscovery<Payload>(zk, "/services", { codec: undefined });
  const options: InstanceOptions<Payload> = {
    name: "web",
    id: "1",
    address: "10.0.0.1",
    port: 80,
    sslPort: 443,
    payload: { zone: "a" },
    registrationTimeUTC: 5,
    serviceType: "DYNAMIC",
    uriSpec: "{scheme}://{address}:{port}",
    enabled: true,
  };
  const one: ServiceInstance<Payload> = serviceInstance(options);
  await discovery.register(one, wait);
  await discovery.register(serviceInstance({ ...options, id: "2", serviceType: "STATIC" }));
  equal(
    [
      buildUri(one, { scheme: "http" }),
      await discovery.names(),
      (await discovery.query("web", wait)).length,
      (await discovery.find("web", "1"))?.payload,
    ],
    ["http://10.0.0.1:80", ["web"], 2, { zone: "a" }],
  );
  equal(
    JSON.parse(`${(await zk.get("/services/web/1")).data}`),
    JSON.parse(`${jsonInstances.encode(one)}`),
    "an instance's znode",
  );
  const all: readonly Strategy<Payload>[] = [
    strategies.random(() => 0),
    strategies.roundRobin(),
    strategies.sticky(strategies.roundRobin()),
    strategies.weighted(() => 1, Math.random),
    strategies.leastConnections(),
    strategies.consistentHash({ points: 10, weight: () => 1 }),
  ];
  for (const strategy of all) {
    await using provider = discovery.provider("web", {
      strategy,
      down: { errors: 1, downMs: 1000 },
      filter: ({ enabled }) => enabled,
      nowMs: Date.now,
    });
    await provider.ready(wait);
    equal([provider.all().length, provider.get("key")?.name, provider.cache.state], [2, "web", "live"]);
    const use = provider.use("key");
    ok(use !== undefined, "an instance to use");
    provider.noteError(use.instance);
    use.release();
    equal(provider.all().length >= 1, true);
  }
  await using cache = discovery.cache("web");
  await cache.ready(wait);
  const changes = cache.changes();
  await discovery.update({ ...one, port: 81 }, wait);
  await discovery.unregister({ name: "web", id: "2" });
  const types: string[] = [];
  for await (const change of changes) {
    types.push(change.type);
    if (types.length === 2) break;
  }
  equal([types.sort(), cache.instances.length, discovery.instances.length], [["changed", "removed"], 1, 1]);
  const ring = new HashRing(["a", "b", "c"], { id: (node) => node, points: 100, weight: () => 1 });
  equal([ring.get("key"), ring.getMany("key", 2), ring.nodes.size], ["a", ["a", "c"], 3], "where keys belong");
});

void check("SetPartitioner", async () => {
  const options: PartitionerOptions = { identifier: "a", settleMs: 20, partition: everyNth };
  await using first = new SetPartitioner(zk, "/partition", ["x", "y", "z"], options);
  const states: PartitionState[] = [];
  const feed = first.states();
  const share = await first.acquired(wait);
  equal(
    [share.items, share.signal.aborted, first.state, first.items, first.identifier],
    [["x", "y", "z"], false, "acquired", ["x", "y", "z"], "a"],
  );
  const second = new SetPartitioner(other, "/partition", ["x", "y", "z"], { ...options, identifier: "b" });
  await until(() => first.state === "release", "a new member makes it release");
  await first.release(wait);
  equal([(await first.acquired()).items, (await second.acquired()).items], [["x", "z"], ["y"]]);
  for await (const state of feed) {
    if (typeof state === "string") states.push(state);
    if (states.length > 1) break;
  }
  const end = new AbortController();
  await second
    .run(
      async (items) => {
        equal(items, ["y"]);
        end.abort();
      },
      { signal: end.signal },
    )
    .catch((error) => {
      if (!end.signal.aborted) throw error;
    });
  await second.close(wait);
});

void check("Config and setting", async () => {
  const schema = {
    limit: setting.number({ default: 5, min: 1, max: 10, integer: true }),
    mode: setting.string({ default: "slow", oneOf: ["slow", "fast"] }),
    name: setting.string({ default: "abc", pattern: /^[a-z]+$/, lengthMin: 1, lengthMax: 9 }),
    on: setting.boolean({ default: false }),
    more: setting.json<{ readonly a: number }>({
      default: { a: 1 },
      check: (value) => value as { readonly a: number },
      allowed: "an object",
    }),
  };
  await using config = new Config(zk, "/config", { schema });
  await config.ready(wait);
  const { limit, mode }: { limit: number; mode: "slow" | "fast" } = config.values;
  equal(
    [limit, mode, config.values.on, config.values.more, config.versions.limit, config.state, config.problems.size],
    [5, "slow", false, { a: 1 }, undefined, "live", 0],
  );
  const changes = config.changes();
  await config.set("limit", 6, { version: "absent", timeoutMs: 5000 });
  await config.setAll({ mode: "fast", on: true }, { versions: { mode: "absent" }, timeoutMs: 5000 });
  equal(await config.update("limit", (value) => value + 1, wait), 7);
  await config.unset("on");
  for await (const change of changes)
    if (change.type === "changed" && change.names.includes("limit")) {
      equal([change.previous.limit, change.values.limit], [5, 6]);
      break;
    }
  await until(() => config.values.limit === 7 && !config.values.on, "values follow");
  await zk.set("/config/limit", "nonsense");
  await until(() => config.problems.size === 1, "a bad value is a problem");
  has(config.problems.get("limit"), { name: "limit", path: "/config/limit", allowed: "an integer from 1 to 10" });
  equal([config.values.limit, `${(await zk.get("/config/mode")).data}`], [7, "fast"]);
});

void check("two-phase commit", async () => {
  const coordinator = new TransactionCoordinator(zk, "/2pc", { decisionTimeoutMs: 60_000, acl });
  const did: string[] = [];
  const options: ParticipantOptions = { acl, retryPauseMsMax: 100, onError: () => {} };
  const callbacks = (name: string) => ({
    prepare: ({ data }: { readonly data: Buffer }) => {
      did.push(`${name} prepare ${data}`);
      if (`${data}` === "bad" && name === "b") throw new Error("no");
    },
    commit: () => {
      did.push(`${name} commit`);
    },
    rollback: () => {
      did.push(`${name} rollback`);
    },
  });
  await using a = new TransactionParticipant(zk, "/2pc", "a", callbacks("a"), options);
  await using b = new TransactionParticipant(other, "/2pc", "b", callbacks("b"));
  await Promise.all([a.start(wait), b.start()]);
  const first: { readonly id: string; readonly decision: Decision } = await coordinator.run(["a", "b"], {
    data: "good",
    decisionTimeoutMs: 60_000,
    id: "one",
    ...wait,
  });
  equal(first, { id: "one", decision: "commit" });
  const id = await coordinator.begin(["a", "b"], { data: "bad" });
  equal(await coordinator.decide(id, wait), "abort");
  await until(async () => (await coordinator.status(id)).acknowledged.size === 2, "all carry the decision out");
  equal(did.sort(), [
    "a commit",
    "a prepare bad",
    "a prepare good",
    "a rollback",
    "b commit",
    "b prepare bad",
    "b prepare good",
    "b rollback",
  ]);
  const status: TransactionStatus = await coordinator.status(id);
  has(status, { id, participants: ["a", "b"], decision: "abort", decisionTimeoutMs: 60_000 });
  equal(
    [
      `${status.data}`,
      status.acknowledged.size,
      status.votes.get("b"),
      (await coordinator.list()).length,
      await coordinator.inDoubt(),
    ],
    ["bad", 2, "abort", 2, []],
  );
  await coordinator.forget(id);
  await coordinator.complete("one", wait);
  has(await failure(() => coordinator.status(id)), { code: "NO_NODE" });
  has(await coordinator.recover({ keepMs: 0, ...wait }), { aborted: [], undecided: [], unfinished: [] });
  const never = await coordinator.begin(["nobody"]);
  equal(await coordinator.abort(never), "abort");
});

void check("Log", async () => {
  const options: LogOptions<string> = {
    codec: textCodec,
    segmentEntries: 4,
    writer: "w",
    appendBytesMax: 100_000,
    entryBytesMax: 10_000,
    waitingMax: 100,
    retention: { entries: 1000, ageMs: 1e9, onError: () => {} },
    acl,
  };
  const log = new Log(zk, "/log", options);
  const append: AppendOptions = { sequence: 1, ...wait };
  const first = await log.append("a", append);
  equal(
    [await log.append("a", append), await log.appendAll(["b", "c", "d", "e"], { sequence: 2 })],
    [first, first + 1],
    "positions",
  );
  has(await log.lastAppend(wait), { sequence: 2, count: 4, position: first + 1 });
  equal(await log.bounds(), { first, next: first + 5 });
  const entries: LogEntry<string>[] = await log.read("first", { limit: 10 });
  equal(
    entries.map(({ position, value }) => `${position - first} ${value}`),
    ["0 a", "1 b", "2 c", "3 d", "4 e"],
  );
  ok(typeof entries[0]?.zxid === "bigint" && Math.abs(entries[0].timeMs - Date.now()) < 60_000, "zxid and timeMs");
  const tailed: string[] = [];
  for await (const { value } of log.tail(first + 3, { readAhead: 2, signal: new AbortController().signal })) {
    tailed.push(value);
    if (value === "e") break;
  }
  equal([tailed, await log.read("next")], [["d", "e"], []]);
  equal(
    [await log.truncateBefore(first + 4, wait), await log.applyRetention()].every((n) => typeof n === "number"),
    true,
  );
  const error = await failure(() => log.read(first));
  ok(error instanceof LogTruncatedError && error.position === first, "what was truncated is a LogTruncatedError");
  await using lease = await new Mutex(zk, "/log-writers").acquire();
  await log.fence(lease);
  const fenced = await failure(() =>
    new Log(other, "/log", { codec: textCodec }).append("x", { lease: { token: 1n as never } }),
  );
  ok(fenced instanceof LogFencedError && fenced.token === lease.token, "an older token is a LogFencedError");
});

await Promise.all(checks);
await checkOne("closing leaves nothing", async () => {
  await Promise.all([zk, other].map((client: Client) => client.close()));
  await server.stop();
  await pause(0);
});
done();
