/** Every public entry point refuses a likely mistake, and ignores other fields of its options. */
import { type Client, pathSegment } from "@rookery/client";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { startWorld, type World } from "./world.ts";

const noop = async () => {};
const callbacks = { prepare: noop, commit: noop, rollback: noop };
const schema = { size: recipes.setting.number({ default: 1 }) };

/** For each recipe: the arguments between its path and its options, and the options that it needs. */
const RECIPES: Readonly<Record<string, readonly [between: readonly unknown[], options?: object]>> = {
  ...Object.fromEntries(
    `AtomicValue Barrier ChildrenCache Counter DelayQueue Group IdGenerator IdQueue JobQueue LeaderLatch Locks Log Mutex
    NodeCache PersistentNode PriorityQueue Queue ReadWriteLock ServiceDiscovery SharedCount TransactionCoordinator
    TreeCache`
      .split(/\s+/)
      .map((name) => [name, [[]]]),
  ),
  Config: [[], { schema }],
  DoubleBarrier: [[1]],
  GroupMember: [["id"]],
  LeaderSelector: [[noop]],
  Semaphore: [[], { limit: 1 }],
  SetPartitioner: [[["a"]]],
  SharedValue: [[], { initial: "", codec: recipes.textCodec }],
  TransactionParticipant: [["name", callbacks]],
};

/** For each recipe: its methods that take options, with the arguments before those. */
const QUEUE = {
  size: [],
  counts: [],
  peek: [],
  poll: [],
  take: [],
  items: [],
  consume: [noop],
  failures: [],
  restoreAll: [],
  discardAll: [],
};
const LOCK = { acquire: [], tryAcquire: [], withLock: [noop] };
const METHODS: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  AtomicValue: { get: [], set: ["a"], trySet: ["a", 0], compareAndSet: ["a", "b"], update: [noop] },
  Barrier: { set: [], remove: [], isSet: [], wait: [] },
  Config: { ready: [], changes: [], set: ["size", 1], setAll: [{}], unset: ["size"], update: ["size", noop] },
  Counter: { get: [], set: [1], add: [1], increment: [], decrement: [], compareAndSet: [0, 1] },
  DelayQueue: { offer: ["a"], offerAll: [[]] },
  DoubleBarrier: { enter: [], leave: [] },
  GroupMember: { ready: [], setData: ["a"], close: [] },
  IdGenerator: { next: [] },
  IdQueue: { offer: ["a", "id"], hasId: ["id"], removeId: ["id"] },
  JobQueue: {
    ...QUEUE,
    add: ["a"],
    has: ["id"],
    remove: ["id"],
    schedule: ["s", "a"],
    unschedule: ["s"],
    schedules: [],
  },
  LeaderLatch: {
    start: [],
    awaitLeadership: [],
    changes: [],
    leader: [],
    participants: [],
    proclaim: ["a"],
    close: [],
  },
  LeaderSelector: { run: [], proclaim: ["a"], leader: [], close: [] },
  Locks: { withLock: ["key", noop] },
  Log: {
    append: [1],
    bounds: [],
    read: [0],
    tail: [0],
    fence: [{ token: 1n }],
    truncateBefore: [0],
    applyRetention: [],
  },
  Mutex: { ...LOCK, contenders: [], requestRelease: [] },
  PersistentNode: { ready: [], setData: ["a"], close: [] },
  PriorityQueue: { offer: ["a"] },
  Queue: { ...QUEUE, offer: ["a"], offerAll: [[]] },
  Semaphore: { ...LOCK, acquireMany: [1], holders: [] },
  ServiceDiscovery: {
    register: [{}],
    update: [{}],
    unregister: [{}],
    names: [],
    query: ["a"],
    find: ["a", "b"],
    provider: ["a"],
    close: [],
  },
  SetPartitioner: { acquired: [], release: [], states: [], run: [noop], close: [] },
  SharedCount: { start: [], changes: [] },
  TransactionCoordinator: {
    begin: [["a"]],
    run: [["a"]],
    decide: ["a"],
    abort: ["a"],
    complete: ["a"],
    forget: ["a"],
    status: ["a"],
    list: [],
    recover: [],
  },
  TransactionParticipant: { start: [] },
  TreeCache: { ready: [], changes: [] },
};

type Anything = Record<string, (...args: unknown[]) => unknown>;

let world: World;
let zk: Client;
beforeAll(async () => {
  world = await startWorld();
  zk = await world.client();
});
afterAll(() => world[Symbol.asyncDispose]());

function make(name: string, client: unknown, path: unknown, extra: object = {}): Anything {
  const [between, options] = RECIPES[name] ?? [[]];
  const Recipe = (recipes as Record<string, unknown>)[name] as new (...args: unknown[]) => Anything;
  return new Recipe(client, path, ...between, { ...options, ...extra });
}

function refusal(text: string) {
  return expect.objectContaining({ code: "BAD_ARGUMENTS", message: expect.stringContaining(text) });
}

it("the validation table has every recipe that takes a client, a path and options", () => {
  const others = /^(Base|QueueLock|ReadLock|WriteLock|ServiceCache|ServiceProvider|MultiLock|HashRing|Party)|Error$/;
  const classes = Object.keys(recipes).filter((name) => /^[A-Z]/.test(name) && !others.test(name));
  expect(Object.keys(RECIPES).sort()).toEqual(classes.sort());
});

/** A near miss for each recipe that has no option `acl`, and does not refuse one. */
const MISSPELT: Readonly<Record<string, string>> = {
  ChildrenCache: "maxNodes",
  Group: "maxNodes",
  NodeCache: "maxNodes",
  TreeCache: "maxNodes",
};

it.each(Object.keys(RECIPES))(
  "%s refuses a misspelt option, a relative path and a client that was not awaited",
  (name) => {
    const option = MISSPELT[name] ?? "acls";
    expect(() => make(name, zk, "/a", { [option]: [] })).toThrow(refusal(`${option} is not an option`));
    expect(() => make(name, zk, "a")).toThrow(refusal("The path of"));
    expect(() => make(name, Promise.resolve(zk), "/a")).toThrow(refusal("The client of"));
  },
);

it.each(Object.keys(RECIPES))("%s ignores the other fields of its options", async (name) => {
  await make(name, zk, `/wider-${name}`, { timeoutMs: 5, requestId: "r1", pid: 7 }).close?.();
});

it.each(Object.keys(METHODS))("the methods of %s refuse a misspelt option, and a number for options", async (name) => {
  const recipe = make(name, zk, `/${name}`);
  for (const [method, args] of Object.entries(METHODS[name] ?? {})) {
    const call = async (options: unknown) =>
      (await (recipe[method]?.(...args, options) as Anything | undefined))?.next?.();
    const misspelt = method === "provider" ? "stratgey" : "singal";
    await expect(call({ colour: 1, [misspelt]: 1 }), method).rejects.toEqual(refusal(`${misspelt} is not an option`));
    await expect(call({ timeout: 100 }), method).rejects.toEqual(refusal("timeout is not an option"));
    await expect(call(100), method).rejects.toEqual(refusal("they must be an object"));
  }
  await recipe.close?.();
});

it("a queue refuses what only another kind of queue can do", async () => {
  const refused = [
    new recipes.Queue(zk, "/a").offer("a", { delayMs: 5 } as never),
    new recipes.Queue(zk, "/a").offerAll([], { priority: 1 } as never),
    new recipes.IdQueue(zk, "/a").offer("a", "id", { notBefore: 5 } as never),
    new recipes.PriorityQueue(zk, "/a").offer("a", { jobId: "id" } as never),
    new recipes.DelayQueue(zk, "/a").offer("a", { delayMs: 5, priority: 1 } as never),
    new recipes.JobQueue(zk, "/a").schedule("s", "a", { everyMs: 5, delayMs: 5 } as never),
  ];
  await Promise.all(refused.map((call) => expect(call).rejects.toEqual(refusal("is not an option"))));
});

it("options beside a job's context apply, and the context's own id is ignored", async () => {
  const jobs = new recipes.JobQueue(zk, "/context", { codec: recipes.textCodec });
  const next = new recipes.JobQueue(zk, "/context-next", { codec: recipes.textCodec });
  await jobs.add("first", { jobId: "first" });
  const stop = new AbortController();
  const handle = async (_: string, context: recipes.ItemContext) => {
    stop.abort();
    await next.add("plain", context);
    await next.add("urgent", { ...context, priority: 1 });
    await next.add("named", { ...context, jobId: "named" });
    await new recipes.Queue(zk, "/context-plain").offer("a", context);
  };
  await jobs.consume(handle, { signal: stop.signal, onFailure: (error) => Promise.reject(error) });
  expect([await next.has("first"), await next.has("named")]).toEqual([false, true]);
  expect([await next.poll(), await next.poll(), await next.poll()]).toEqual(["urgent", "plain", "named"]);
});

it("functions, nested options and arguments are validated, too", () => {
  const wrong = { mni: 1 } as never;
  const misspelt = (name: string) => ({ [name]: 1 }) as never;
  const uses = [
    ...[recipes.setting.number, recipes.setting.string, recipes.setting.boolean, recipes.setting.json].map(
      (of: (options: never) => unknown) => () => of(misspelt("defualt")),
    ),
    () => recipes.strategies.consistentHash(misspelt("wieght")),
    () => recipes.serviceInstance(misspelt("adress")),
    () => new recipes.HashRing([], misspelt("point")),
    () => new recipes.Log(zk, "/a", { retention: misspelt("age") }),
    () => new recipes.Semaphore(zk, "/a", { limit: misspelt("paht") }),
    () => new recipes.ServiceDiscovery(zk, "/a").provider("a", { down: misspelt("error") }),
  ];
  for (const use of uses) expect(use).toThrow(refusal("Did you mean"));
  expect(() => new recipes.Config(zk, "/a", { schema: wrong })).toThrow(refusal("mni"));
  expect(() => new recipes.SetPartitioner(zk, "/a", "abc")).toThrow(refusal("items"));
  expect(() => new recipes.MultiLock(["/a"] as never)).toThrow(refusal("a lock"));
  expect(() => new recipes.Party(zk, "/a", wrong)).toThrow(refusal("identifier"));
});

it("a refused release keeps the lease, and a lease or an AbortController may stand for its signal", async () => {
  const lease = await new recipes.Mutex(zk, "/held").acquire(new AbortController());
  await expect(lease.release({ timeout: 1 } as never)).rejects.toEqual(refusal("Did you mean timeoutMs?"));
  await new recipes.Queue(zk, "/held-queue").offer("a", lease);
  expect(lease.signal.aborted).toBe(false);
});

it("a SharedCount may stand for the limit of a Semaphore", async () => {
  await using limit = new recipes.SharedCount(zk, "/limit", { initial: 1 });
  await limit.start();
  const semaphore = new recipes.Semaphore(zk, "/limited", { limit });
  await using _ = await semaphore.acquire();
  expect(await semaphore.tryAcquire()).toBeUndefined();
});

it("an item that is not bytes needs a codec", async () => {
  await expect(new recipes.Queue(zk, "/a").offer({} as never)).rejects.toEqual(refusal("jsonCodec"));
});

it("a path with a URL in it is refused for its empty segment, and pathSegment repairs it", async () => {
  const url = "https://example.org/a";
  expect(() => new recipes.Mutex(zk, `/locks/${url}`)).toThrow(/empty segment.*pathSegment/);
  await expect(zk.get(`/locks/${url}`)).rejects.toThrow(/empty component.*pathSegment/);
  await using lease = await new recipes.Mutex(zk, `/locks/${pathSegment(url)}`).acquire();
  expect(lease.path).toMatch(/^\/locks\/[^/]+\/[^/]+$/);
});

it.each([
  ["NodeCache", recipes.NodeCache],
  ["TreeCache", recipes.TreeCache],
  ["Mutex", recipes.Mutex],
] as const)("%s refuses a codec, since its data are bytes", (name, Recipe) => {
  expect(() => new Recipe(zk, "/coded", { codec: recipes.textCodec } as object)).toThrow(
    expect.objectContaining({ code: "BAD_ARGUMENTS", message: expect.stringContaining(`${name} takes no codec`) }),
  );
});

it("a cache warns of a listener for an event that it lacks", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  await using cache = new recipes.NodeCache(zk, "/listened");
  (cache.events as NodeJS.EventEmitter).on("changed", () => {});
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    'A cache has no event "changed". Its events are: change, problem.',
  ]);
});
