import { stream } from "@rookery/stage/chance";
import { describe, expect, it } from "vitest";
import { type Watcher, WatchManager } from "./watches.ts";

const ACL = undefined as never;
const BYTES_MAX = 200_000;
const pathOf = (name: string, n: number) => `/services/${name}/${1e9 + n}`;

class Client implements Watcher {
  readonly events: string[] = [];
  isEvicted = false;
  private next = 0;

  constructor(
    readonly name: string,
    private readonly watches: WatchManager,
  ) {}

  notify(type: number, path: string): void {
    this.events.push(`${type} ${path}`);
  }

  watch(path: string, isRestored = false): boolean {
    if (!this.watches.hasCapacity(this, 1, path.length, isRestored)) return false;
    this.watches.addData(path, this);
    return true;
  }

  /** Watches new paths until it is refused, and returns how many it got. */
  grow(count: number, isRestored = false): number {
    for (let n = 0; n < count; n++) {
      if (!this.watch(pathOf(this.name, this.next++), isRestored)) return n;
    }
    return count;
  }
}

/** Evicted clients are forgotten only by `finish`, as a server forgets large ones over several time slices. */
function server() {
  const leaving: Iterable<undefined>[] = [];
  const watches: WatchManager = new WatchManager({
    bytesMax: BYTES_MAX,
    perWatcherMax: Number.POSITIVE_INFINITY,
    evict(watcher) {
      (watcher as Client).isEvicted = true;
      leaving.push(watches.forgetting(watcher));
    },
  });
  const finish = () => void leaving.splice(0).flatMap((steps) => [...steps]);
  return { watches, finish, client: (name: string) => new Client(name, watches) };
}

function randomOf(seed: number): (below: number) => number {
  const chance = stream(seed);
  return (below) => chance.below(below);
}

describe("the memory for watches", () => {
  it("watch memory holds a shared path once, so that a further watch takes about 20 bytes at most", () => {
    const watches = new WatchManager();
    const clients = Array.from({ length: 210 }, () => new Client("", watches));
    for (const client of clients) {
      for (let n = 0; n < 210; n++) client.watch(pathOf("shared", n));
    }
    expect(watches.count).toBe(210 * 210);
    expect(watches.bytes / watches.count).toBeLessThan(25);
  });

  it("watch memory keeps nothing of a watcher whose last watch has fired", () => {
    const { watches, client } = server();
    client("a").watch("/a");
    watches.onDataChanged("/a", ACL, 1, 1);
    expect(watches.bytes).toBe(0);
  });

  // kills mutation: watch-reserve
  it("watch memory has a reserve that a leak cannot take, for small holders and for restored watches", () => {
    const { client } = server();
    const leak = client("leak");
    const small = client("small");
    const moved = client("moved");
    expect(leak.grow(10_000)).toBeLessThan(10_000);
    expect([small.grow(20), moved.grow(60, true), leak.grow(1), leak.isEvicted]).toEqual([20, 60, 0, false]);
  });

  it("watch memory lets the largest holder replace a watch that has fired, after a failover has taken the reserve", () => {
    const { watches, client } = server();
    const large = client("large");
    large.grow(10_000);
    client("moved").grow(60, true);
    watches.onDataChanged(pathOf("large", 0), ACL, 1, 1);
    expect([large.watch(pathOf("large", 0)), large.grow(1)]).toEqual([true, 0]);
  });

  // kills mutation: evict-larger-holder
  it("watch memory is never taken from a smaller holder for a larger one", () => {
    const { client } = server();
    const small = client("small");
    const large = client("large");
    small.grow(200);
    expect(large.grow(10_000, true)).toBeLessThan(10_000);
    expect([small.isEvicted, large.isEvicted]).toEqual([false, false]);
  });

  it("watch memory is taken from the holder of a few huge paths, and not from that of many short ones", () => {
    const { client } = server();
    const [many, ...huge] = [client("many"), client("a"), client("b")] as const;
    many.grow(100);
    for (const one of huge) {
      for (const letter of "xyz") one.watch(`/${letter.repeat(48_000)}`, true);
    }
    expect(client("moved").grow(250, true)).toBe(250);
    expect([many.isEvicted, huge.some(({ isEvicted }) => isEvicted)]).toEqual([false, true]);
  });

  it.each([1, 2, 3, 4, 5])(
    "watch memory serves every modest client beside leaks and failovers, within its limit: seed %i",
    (seed) => {
      const random = randomOf(seed);
      const { watches, finish, client } = server();
      let made = 0;
      const leaks = Array.from({ length: 1 + random(4) }, () => client(`leak${made++}`));
      const modest = Array.from({ length: 20 }, () => client(`modest${made++}`));
      let evictions = 0;
      for (let step = 0; step < 1500; step++) {
        const leak = random(leaks.length);
        const at = random(modest.length);
        if (leaks[leak]?.isEvicted === true) {
          evictions++;
          finish();
          leaks[leak] = client(`leak${made++}`);
        }
        leaks[leak]?.grow(random(50), random(4) === 0);
        if (random(3) === 0) {
          watches.forget(modest[at] as Client);
          modest[at] = client(`modest${made++}`);
          const count = random(15);
          expect(modest[at]?.grow(count, random(2) === 0)).toBe(count);
        }
        expect(modest.filter(({ isEvicted }) => isEvicted)).toEqual([]);
        if (random(2) === 0) continue;
        finish();
        expect(watches.bytes).toBeLessThan(1.02 * BYTES_MAX);
      }
      expect(evictions).toBeGreaterThan(0);
    },
  );
});

it.each([
  [1, 3, 400],
  [2, 400, 3],
  [3, 70, 70],
])("watches agree with a model while their tables grow and shrink: seed %i", (seed, pathCount, clientCount) => {
  const random = randomOf(seed);
  const watches = new WatchManager();
  const clients = Array.from({ length: clientCount }, () => ({
    client: new Client("", watches),
    data: new Set<string>(),
    persistent: new Set<string>(),
  }));
  for (let step = 0; step < 12_000; step++) {
    const { client, data, persistent } = clients[random(clientCount)] as (typeof clients)[number];
    const path = `/${random(pathCount)}`;
    const isFilling = step % 6000 < 3000;
    const action = random(1000);
    if (action < 2) {
      watches.forget(client);
      data.clear();
      persistent.clear();
    } else if (action < (isFilling ? 5 : 30)) {
      const expected = clients.map((one) => (one.data.delete(path) || one.persistent.has(path) ? `3 ${path}` : ""));
      watches.onDataChanged(path, ACL, 1, step);
      expect(clients.map((one) => one.client.events.splice(0).join())).toEqual(expected);
    } else if (!isFilling) {
      const had = [data.delete(path), persistent.delete(path)].includes(true);
      if (watches.remove(path, client, 3) !== had) expect.fail(`step ${step} removes wrongly`);
    } else if (action < 800) {
      watches.addData(path, client);
      data.add(path);
    } else {
      watches.addPersistent(path, client);
      persistent.add(path);
    }
    if (step % 100 !== 0) continue;
    const paths = new Set([...data, ...persistent]);
    expect(watches.dataPathsOf(client).toSorted()).toEqual([...paths].sort());
    expect(watches.countOf(client)).toBe(paths.size + persistent.size);
  }
  for (const { client } of clients) watches.forget(client);
  expect([watches.count, watches.bytes, watches.summary()]).toEqual([0, 0, { watchers: 0, paths: 0, total: 0 }]);
});

describe("a watcher that is forgotten in steps", () => {
  const watchAll = (client: Client, name: string) => {
    for (let n = 0; n < 5000; n++) client.watch(pathOf(name, n));
  };

  it.each([
    ["some", 3000],
    ["all", 5000],
  ])("a forgotten watcher takes no watch of a later one with it, when %s of its own fire between steps", (_, fired) => {
    const watches = new WatchManager();
    const leaves = new Client("leaves", watches);
    const later = new Client("later", watches);
    new Client("stays", watches).watch("/stays");
    const bytes = watches.bytes;
    watchAll(leaves, "old");
    const steps = watches.forgetting(leaves);
    expect(steps.next().done).toBe(false);
    for (let n = 0; n < fired; n++) watches.onDataChanged(pathOf("old", n), ACL, 1, n);
    // The new paths get the ids that the old ones had.
    watchAll(later, "new");
    while (steps.next().done !== true);
    expect(watches.countOf(leaves)).toBe(0);
    expect(watches.dataPathsOf(later)).toHaveLength(5000);
    expect(watches.summary()).toEqual({ watchers: 2, paths: 5001, total: 5001 });
    watches.forget(later);
    expect(watches.bytes).toBe(bytes);
  });
});

it("a watcher's paths are visited in the order in which they were first watched, as their memory lies", () => {
  const watches = new WatchManager();
  const client = new Client("a", watches);
  client.grow(500);
  expect(watches.dataPathsOf(client)).toEqual(Array.from({ length: 500 }, (_, n) => pathOf("a", n)));
});
