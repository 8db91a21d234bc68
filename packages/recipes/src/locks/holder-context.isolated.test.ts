/** The warnings are limited for the whole process, so each test loads the locks anew. */
import { afterEach, expect, it, vi } from "vitest";
import { untilAborted, worldOfTest } from "../../test/world.ts";
import { Deferred } from "../support/deferred.ts";

const NESTED = { type: "CoordinationWarning", code: "ROOKERY_NESTED_LOCK" };
const reentrant = { reentrant: true };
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
  const rw = () => new recipes.ReadWriteLock(zk, "/l/a", reentrant);
  const holds = {
    mutex: (act, options?) => new recipes.Mutex(zk, "/l/a", reentrant).withLock(act, options),
    "plain mutex": (act, options?) => new recipes.Mutex(zk, "/l/a").withLock(act, options),
    "plain key": (act, options?) => new recipes.Locks(zk, "/l").withLock("a", act, options),
    key: (act, options?) => new recipes.Locks(zk, "/l", reentrant).withLock("a", act, options),
    reader: (act, options?) => rw().read.withLock(act, options),
    writer: (act, options?) => rw().write.withLock(act, options),
    MultiLock: (act, options?) =>
      new recipes.MultiLock([new recipes.Mutex(zk, "/l/a", reentrant)]).withLock(act, options),
  } satisfies Record<string, Hold>;
  return { ...recipes, world, zk, warnings, holds };
}

// kills mutation: nested-call-warns, chain-by-path
it.each([
  ["mutex", "mutex"],
  ["mutex", "plain mutex"],
  ["plain key", "plain key"],
  ["writer", "reader"],
  ["reader", "writer"],
  ["MultiLock", "MultiLock"],
  ["MultiLock", "mutex"],
  ["mutex", "key"],
  ["key", "mutex"],
] as const)("a %s that waits for a nested %s gets a warning with the path and the remedy", async (outer, inner) => {
  const { holds, warnings } = await open();
  const stop = new AbortController();
  const ended = expect(holds[outer](() => holds[inner](noop, stop))).rejects.toThrow("aborted");
  await expect.poll(() => warnings).toEqual([[expect.stringMatching(/^\/l\/a: .*Locks.*reentrant: true/), NESTED]]);
  stop.abort();
  await ended;
});

// kills mutation: acquired-key-warns
it.each(["acquire", "tryAcquire"] as const)(
  "a call behind a re-entrant key of %s waits, and gets a warning",
  async (method) => {
    const { Locks, warnings, world, zk } = await open();
    const locks = new Locks(zk, "/l", reentrant);
    const lease = await locks.get("a")[method]();
    const waiting = locks.withLock("a", () => lease?.signal.aborted);
    await expect.poll(() => world.children("/l/a")).toHaveLength(2);
    expect(warnings).toEqual([[expect.stringMatching(/^\/l\/a: .*acquire.*with withLock/), NESTED]]);
    await lease?.release();
    expect(await waiting).toBe(true);
  },
);

it("a try, a released lease, a MultiLock and a key that is not re-entrant give no warning of acquire", async () => {
  const { Locks, MultiLock, warnings, zk } = await open();
  const locks = new Locks(zk, "/l", reentrant);
  const lease = await locks.get("a").acquire();
  await locks.get("a").tryAcquire();
  await lease.release();
  await new MultiLock([locks.get("a")]).withLock(() => locks.withLock("a", noop));
  await locks.withLock("a", async () => {
    await using _ = await locks.get("a").acquire();
    await locks
      .get("a")
      .acquire()
      .then((inner) => inner.release());
  });
  const plain = new Locks(zk, "/l");
  const held = await plain.get("a").acquire();
  await Promise.all([plain.withLock("a", noop), held.release()]);
  expect(warnings).toEqual([]);
});

it("calls that re-enter one object, need not wait or have outlived their holder get no warning", async () => {
  const { Mutex, holds, warnings, world, zk } = await open();
  await holds.key(() => holds.key(noop));
  await holds.reader(() => holds.reader(noop));
  await holds["plain key"](() => new Mutex(zk, "/l/a").tryAcquire());
  await Promise.all([holds.mutex(noop), holds.mutex(noop)]);
  for (const hold of [holds.mutex, holds["plain key"]]) {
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

it("a call that waits for a caller whose connection has broken gets the warning", async () => {
  const { Mutex, holds, warnings, world, zk } = await open();
  const stop = new AbortController();
  const held = new Mutex(zk, "/l/a", reentrant).withLock(async ({ signal }) => {
    await world.server.dropConnections({ session: zk.sessionId });
    await untilAborted(signal);
    await holds.mutex(noop, stop);
  });
  const ended = expect(held).rejects.toThrow("aborted");
  await expect.poll(() => warnings, { timeout: 10_000 }).toEqual([[expect.stringContaining("deadlock"), NESTED]]);
  stop.abort();
  await ended;
});

// kills mutation: nested-try-warns
it.each(["mutex", "MultiLock"] as const)(
  "a re-entrant try that loses to its calling %s gets a warning",
  async (outer) => {
    const { Mutex, holds, warnings, zk } = await open();
    expect(await holds[outer](() => new Mutex(zk, "/l/a", reentrant).tryAcquire())).toBeUndefined();
    expect(warnings).toEqual([[expect.stringMatching(/^\/l\/a: tryAcquire .*Locks.*reentrant: true/), NESTED]]);
  },
);

it("a reader's try for its own write lock, and a try that wins, get no warning", async () => {
  const { ReadWriteLock, holds, warnings, zk } = await open();
  const lock = new ReadWriteLock(zk, "/l/a", reentrant);
  expect(await lock.read.withLock(() => lock.write.tryAcquire())).toBeUndefined();
  expect(await holds.reader(() => lock.read.tryAcquire())).toBeDefined();
  expect(warnings).toEqual([]);
});
