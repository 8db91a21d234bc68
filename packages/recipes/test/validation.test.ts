/** Every public entry point refuses input that it would otherwise ignore. */
import type { Client } from "@rookery/client";
import { afterAll, beforeAll, expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { startWorld, type World } from "./world.ts";

const noop = async () => {};
const callbacks = { prepare: noop, commit: noop, rollback: noop };
const schema = { size: recipes.setting.number({ default: 1 }) };

/** For each recipe: the arguments between its path and its options, and the options that it needs. */
const RECIPES: Readonly<Record<string, readonly [between: readonly unknown[], options?: object]>> = {
  ...Object.fromEntries(
    `AtomicValue Barrier ChildrenCache Counter DelayQueue Group IdGenerator IdQueue JobQueue LeaderLatch Log Mutex NodeCache
    PersistentNode PriorityQueue Queue ReadWriteLock ServiceDiscovery SharedCount TransactionCoordinator TreeCache`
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
  LeaderLatch: { start: [], awaitLeadership: [], changes: [], leader: [], participants: [], close: [] },
  LeaderSelector: { run: [], leader: [], close: [] },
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

it("the table has every recipe that takes a client, a path and options", () => {
  const others = /^(Base|QueueLock|ReadLock|WriteLock|ServiceCache|ServiceProvider|MultiLock|HashRing|Party)|Error$/;
  const classes = Object.keys(recipes).filter((name) => /^[A-Z]/.test(name) && !others.test(name));
  expect(Object.keys(RECIPES).sort()).toEqual(classes.sort());
});

it.each(Object.keys(RECIPES))(
  "%s refuses an unknown option, a relative path and a client that was not awaited",
  (name) => {
    expect(() => make(name, zk, "/a", { acls: [] })).toThrow(refusal("acls is not an option"));
    expect(() => make(name, zk, "a")).toThrow(refusal("The path of"));
    expect(() => make(name, Promise.resolve(zk), "/a")).toThrow(refusal("The client of"));
  },
);

it.each(Object.keys(METHODS))("the methods of %s refuse an unknown option, and a number for options", async (name) => {
  const recipe = make(name, zk, `/${name}`);
  for (const [method, args] of Object.entries(METHODS[name] ?? {})) {
    const call = async (options: unknown) =>
      (await (recipe[method]?.(...args, options) as Anything | undefined))?.next?.();
    await expect(call({ timeout: 100 }), method).rejects.toEqual(refusal("timeout is not an option"));
    await expect(call(100), method).rejects.toEqual(refusal("they must be an object"));
  }
  await recipe.close?.();
});

it("functions, nested options and arguments are validated, too", () => {
  const wrong = { mni: 1 } as never;
  const uses = [
    ...[recipes.setting.number, recipes.setting.string, recipes.setting.boolean, recipes.setting.json].map(
      (of: (options: never) => unknown) => () => of(wrong),
    ),
    () => recipes.strategies.consistentHash(wrong),
    () => recipes.serviceInstance(wrong),
    () => new recipes.HashRing([], wrong),
    () => new recipes.Log(zk, "/a", { retention: wrong }),
    () => new recipes.Semaphore(zk, "/a", { limit: wrong }),
    () => new recipes.ServiceDiscovery(zk, "/a").provider("a", { down: wrong }),
    () => new recipes.Config(zk, "/a", { schema: wrong }),
  ];
  for (const use of uses) expect(use).toThrow(refusal("mni"));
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

it("an item that is no bytes needs a codec", async () => {
  await expect(new recipes.Queue(zk, "/a").offer({} as never)).rejects.toEqual(refusal("jsonCodec"));
});
