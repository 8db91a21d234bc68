/**
 * Run by leak.soak.test.ts with --expose-gc: creates, uses and drops each recipe many times. Prints how much the heap
 * grew for each, in bytes, and what is left while the client is still open.
 */
import { AsyncResource } from "node:async_hooks";
import { getEventListeners } from "node:events";
import { connect } from "@rookery/client";
import { growth } from "@rookery/stage/heap";
import * as recipes from "../src/index.ts";
import { keysDropped, listeners } from "./listeners.ts";
import { watches } from "./watches.ts";

const [port = "", chroot = "", count = "", bytesMax = ""] = process.argv.slice(2);
const zk = await connect(`127.0.0.1:${port}${chroot}`);
/** It lives as long as the program, so each recipe must remove its listeners. */
const limits = { signal: new AbortController().signal };
const text = { codec: recipes.textCodec };
const noop = async () => {};
const instance = recipes.serviceInstance({ name: "mail", id: "1", address: "a" });

async function closing<Recipe extends AsyncDisposable>(recipe: Recipe, use: (recipe: Recipe) => Promise<unknown>) {
  await using _ = recipe;
  await use(recipe);
}

async function consumeOne(queue: recipes.BaseQueue<string>, offer: Promise<unknown>): Promise<void> {
  const stop = new AbortController();
  await offer;
  await queue.consume(() => stop.abort(), stop);
}

/** Each use has a path of its own where that leaves only empty znodes, so that a table by path would grow. */
const USES: Record<string, (path: string, own: string) => Promise<unknown>> = {
  AtomicValue: (path) => new recipes.AtomicValue(zk, path, text).update(() => "a", limits),
  Barrier: (_, own) => new recipes.Barrier(zk, own).wait(limits),
  ChildrenCache: (_, own) => closing(new recipes.ChildrenCache(zk, own), (cache) => cache.ready(limits)),
  Config: (_, own) =>
    closing(new recipes.Config(zk, own, { schema: { a: recipes.setting.number({ default: 1 }) } }), (config) =>
      config.ready(limits),
    ),
  Counter: (_, own) => new recipes.Counter(zk, own).increment(limits),
  async DelayQueue(path) {
    const queue = new recipes.DelayQueue(zk, path, text);
    await queue.offer("a", { delayMs: 0, ...limits });
    await queue.take(limits);
  },
  async DoubleBarrier(path) {
    const barrier = new recipes.DoubleBarrier(zk, path, 1);
    await barrier.enter(limits);
    await barrier.leave(limits);
  },
  Group: (_, own) => closing(new recipes.Group(zk, own), (group) => group.ready(limits)),
  GroupMember: (path) => closing(new recipes.GroupMember(zk, path, "a"), (member) => member.ready(limits)),
  IdGenerator: (path) => new recipes.IdGenerator(zk, path).next(limits),
  async IdQueue(path) {
    const queue = new recipes.IdQueue(zk, path, text);
    await queue.offer("a", "id", limits);
    await queue.removeId("id", limits);
  },
  JobQueue(path) {
    const queue = new recipes.JobQueue(zk, path, text);
    return consumeOne(queue, queue.add("a", { jobId: "id", ...limits }));
  },
  LeaderLatch: (path) =>
    closing(new recipes.LeaderLatch(zk, path), (latch) =>
      latch.start(limits).then(() => latch.awaitLeadership(limits)),
    ),
  LeaderSelector: (path) => new recipes.LeaderSelector(zk, path, noop).run(limits),
  Locks: (path, own) => new recipes.Locks(zk, path).withLock(own, noop, limits),
  Log: (path) => new recipes.Log(zk, path, text).append("a", limits),
  MultiLock: (path) => new recipes.MultiLock([new recipes.Mutex(zk, path)]).withLock(noop, limits),
  Mutex: (_, own) => new recipes.Mutex(zk, own, { reentrant: true }).withLock(noop, limits),
  NodeCache: (_, own) => closing(new recipes.NodeCache(zk, own), (cache) => cache.ready(limits)),
  Party: (path) => closing(new recipes.Party(zk, path, "a"), (party) => party.join(limits)),
  PersistentNode: (_, own) => closing(new recipes.PersistentNode(zk, own), (node) => node.ready(limits)),
  async PriorityQueue(path) {
    const queue = new recipes.PriorityQueue(zk, path, text);
    await queue.offer("a", limits);
    await queue.take(limits);
  },
  Queue(path) {
    const queue = new recipes.Queue(zk, path, text);
    return consumeOne(queue, queue.offer("a", limits));
  },
  ReadWriteLock: (path) => new recipes.ReadWriteLock(zk, path, { reentrant: true }).write.withLock(noop, limits),
  Semaphore: (path) => new recipes.Semaphore(zk, path, { limit: 1 }).withLock(noop, limits),
  ServiceDiscovery: (path) =>
    closing(new recipes.ServiceDiscovery(zk, path), async (discovery) => {
      await discovery.register(instance, limits);
      await discovery.provider("mail").ready(limits);
    }),
  SetPartitioner: (path) =>
    closing(new recipes.SetPartitioner(zk, path, ["a"], { settleMs: 1 }), (each) => each.acquired(limits)),
  SharedCount: (path) => closing(new recipes.SharedCount(zk, path), (shared) => shared.start(limits)),
  SharedValue: (path) =>
    closing(new recipes.SharedValue(zk, path, { initial: "", ...text }), (shared) => shared.start(limits)),
  async TransactionCoordinator(path) {
    const coordinator = new recipes.TransactionCoordinator(zk, path);
    const id = await coordinator.begin(["a"], limits);
    await coordinator.abort(id, limits);
    await coordinator.forget(id, limits);
  },
  TransactionParticipant: (path) =>
    closing(
      new recipes.TransactionParticipant(zk, path, "a", { prepare: noop, commit: noop, rollback: noop }),
      (each) => each.start(limits),
    ),
  TreeCache: (_, own) => closing(new recipes.TreeCache(zk, own), (cache) => cache.ready(limits)),
};

/** Before Node 24, each `AsyncLocalStorage` in use adds a symbol to every asynchronous resource. */
const storageCount = () => Object.getOwnPropertySymbols(new AsyncResource("probe")).length;

await USES.Mutex?.("", "/first");
const storagesAtFirst = storageCount();
const grown: Record<string, number> = {};
let serial = 0;
const measure = (name: string, use: (path: string, own: string) => Promise<unknown>) =>
  growth(100, Number(count), async () => void (await use(`/${name}`, `/own/${serial++}`)), {
    suspectBytes: Number(bytesMax),
    measurementsMax: 5,
    settle: () => keysDropped(zk),
  });
for (const [name, use] of Object.entries(USES)) grown[name] = await measure(name, use);
/** The planted leak: a table with a small record for each path. */
const table = new Map<string, unknown>();
const planted = await measure("planted", (path, own) => {
  table.set(own, { path, sinceMs: performance.now() });
  return USES.Barrier?.(path, own) as Promise<unknown>;
});
// The removals of watches are sent before this.
await zk.sync("/");
const left = {
  listeners: [...listeners(zk), ...getEventListeners(limits.signal, "abort").map(String)],
  storages: storageCount() - storagesAtFirst,
  timers: process.getActiveResourcesInfo().filter((type) => type === "Timeout").length,
  watches: await watches(Number(port), chroot),
  ephemerals: (await zk.getEphemerals()).filter((path) => !path.endsWith("-mark")),
};
await zk.close();
console.log(JSON.stringify({ grown, planted, left }));
