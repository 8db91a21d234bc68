/** Creates, uses and drops each recipe once. */
import type { Client } from "@rookery/client";
import * as recipes from "../src/index.ts";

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
export function usesOf(
  zk: Client,
  limits: recipes.WaitOptions,
): Record<string, (path: string, own: string) => Promise<unknown>> {
  return {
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
    Mutex: (_, own) => new recipes.Mutex(zk, own).withLock(noop, limits),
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
    ReadWriteLock: (path) => new recipes.ReadWriteLock(zk, path).write.withLock(noop, limits),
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
}
