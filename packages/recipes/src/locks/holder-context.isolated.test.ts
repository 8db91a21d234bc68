/** The warnings are limited for the whole process, so each test loads the locks anew. */
import { afterEach, expect, it, vi } from "vitest";
import { worldOfTest } from "../../test/world.ts";
import { Deferred } from "../support/deferred.ts";

const NESTED = { type: "CoordinationWarning", code: "ROOKERY_NESTED_LOCK" };
const noop = () => {};

type Recipes = typeof import("./index.ts");
type Hold = (act: () => unknown, options?: { signal: AbortSignal }) => Promise<unknown>;

afterEach(() => void vi.restoreAllMocks());

async function open() {
  vi.resetModules();
  const recipes: Recipes = await import("./index.ts");
  const world = await worldOfTest();
  const zk = await world.client();
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(noop).mock.calls;
  const key = () => new recipes.Locks(zk, "/l").get("a");
  const holds = {
    mutex: (act, options?) => new recipes.Mutex(zk, "/l/a").withLock(act, options),
    key: (act, options?) => key().withLock(act, options),
    reader: (act, options?) => new recipes.ReadWriteLock(zk, "/l/a").read.withLock(act, options),
    MultiLock: (act, options?) => new recipes.MultiLock([key(), new recipes.Mutex(zk, "/m")]).withLock(act, options),
  } satisfies Record<string, Hold>;
  return { ...recipes, world, zk, warnings, holds };
}

// kills mutation: nested-call-warns, chain-by-path
it.each([
  ["key", "key"],
  ["key", "mutex"],
  ["key", "reader"],
  ["MultiLock", "MultiLock"],
  ["MultiLock", "key"],
] as const)("a %s that waits for a nested %s gets a warning with the path and the remedy", async (outer, inner) => {
  const { holds, warnings } = await open();
  const stop = new AbortController();
  const ended = expect(holds[outer](() => holds[inner](noop, stop))).rejects.toThrow("aborted");
  await expect.poll(() => warnings).toEqual([[expect.stringMatching(/^\/l\/a: .*pass its lease on/), NESTED]]);
  stop.abort();
  await ended;
});

it("calls that need not wait or have outlived their holder get no warning", async () => {
  const { Mutex, holds, warnings, world, zk } = await open();
  await holds.key(() => new Mutex(zk, "/l/a").tryAcquire());
  await Promise.all([holds.key(noop), holds.key(noop)]);
  for (const hold of [holds.MultiLock, holds.key]) {
    const later = new Deferred<void>();
    const tasks: Promise<unknown>[] = [];
    await hold(() => tasks.push(later.promise.then(() => hold(noop))));
    await hold(async () => {
      later.resolve();
      await expect.poll(() => world.children("/l/a")).toHaveLength(2);
    });
    await Promise.all(tasks);
  }
  expect(warnings).toEqual([]);
});

it("a program that queues behind itself on purpose gets five warnings an hour, each for another path", async () => {
  const { Locks, warnings, world, zk } = await open();
  const locks = new Locks(zk, "/l");
  const queueBehind = async (key: string) => {
    const tasks = await locks.withLock(key, async () => {
      const started = [locks.withLock(key, noop), locks.withLock(key, noop)];
      await expect.poll(() => world.children(`/l/${key}`), { interval: 1 }).toHaveLength(3);
      // The first reply follows those to the creates, and the second those to the tickets' own reads.
      for (let trips = 0; trips < 2; trips++) await zk.sync("/");
      return started;
    });
    await Promise.all(tasks);
  };
  const paths = () => warnings.map(([text]) => String(text).split(":")[0]);
  for (const key of "aabcdefg") await queueBehind(key);
  expect(paths()).toEqual(["/l/a", "/l/b", "/l/c", "/l/d", "/l/e"]);
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 3_600_000);
  const later = new Locks(await world.client(), "/l");
  const stop = new AbortController();
  const ended = expect(later.withLock("g", () => later.withLock("g", noop, stop))).rejects.toThrow("aborted");
  await expect.poll(paths).toContain("/l/g");
  stop.abort();
  await ended;
});

// kills mutation: callback-is-no-holder
it("a listener that a holder has added waits for its lock without a warning", async () => {
  const { holds, warnings, world, zk } = await open();
  const { NodeCache } = await import("../caches/index.ts");
  await using cache = new NodeCache(zk, "/cache");
  await cache.ready();
  const served = new Deferred<unknown>();
  await holds.key(async () => {
    cache.events.once("change", () => holds.key(noop).then(served.resolve, served.reject));
    await zk.create("/cache");
    await expect.poll(() => world.children("/l/a")).toHaveLength(2);
    // The first reply follows that to the create, and the second that to the ticket's own read.
    for (let trips = 0; trips < 2; trips++) await zk.sync("/");
  });
  await served.promise;
  expect(warnings).toEqual([]);
});
