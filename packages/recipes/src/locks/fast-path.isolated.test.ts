/** The grant in one round trip, in virtual time. A distant client's requests arrive after half of a round trip. */
import type { Client } from "@rookery/client";
import { expect, it, vi } from "vitest";
import { inVirtualTime, type VirtualWorld } from "../../test/virtual-world.ts";
import { type Lock, Locks, MultiLock, Mutex, ReadWriteLock } from "./index.ts";

const TRIP_MS = 100;
const LOCKS = Object.entries<(zk: Client) => Lock>({
  mutex: (zk) => new Mutex(zk, "/l"),
  "read lock": (zk) => new ReadWriteLock(zk, "/l").read,
  "write lock": (zk) => new ReadWriteLock(zk, "/l").write,
  key: (zk) => new Locks(zk, "/l").get("key"),
});
/** Every permission but READ. */
const UNREADABLE = [{ perms: 30, scheme: "world", id: "anyone" }];

function withClients(act: (distant: Client, near: Client, world: VirtualWorld) => Promise<void>): Promise<void> {
  return inVirtualTime(1, async (world) => {
    const [distant, near] = await Promise.all([world.client(TRIP_MS, 0), world.client(1, 0)]);
    await near.create("/l");
    await act(distant, near, world);
  });
}

// kills mutation: create-confirms
it.each(LOCKS)("a free %s is granted after one round trip, again and again", (_, lock) =>
  withClients(async (zk) => {
    for (const method of ["acquire", "tryAcquire", "acquire"] as const) {
      const startMs = performance.now();
      const lease = await lock(zk)[method]();
      expect(Math.round((performance.now() - startMs) / TRIP_MS)).toBe(1);
      expect(lease?.signal.aborted).toBe(false);
      await lease?.release();
    }
  }),
);

// kills mutation: fast-path-count
it("the newest ticket is not granted while an older one exists", () =>
  withClients(async (zk, near) => {
    await new Mutex(near, "/l").acquire();
    expect(await new Mutex(zk, "/l").tryAcquire()).toBeUndefined();
  }));

// kills mutation: fast-path-zxid
it("a ticket is not granted because of a read that saw only the holder's", () =>
  withClients(async (zk, near, { sleep }) => {
    await new Mutex(near, "/l").acquire();
    const create = zk.create.bind(zk);
    // A create that is repeated arrives behind the read in the same way.
    vi.spyOn(zk, "create").mockImplementation((...args) => sleep(1).then(() => create(...args)));
    expect(await new Mutex(zk, "/l").tryAcquire()).toBeUndefined();
  }));

it.each(LOCKS)("a %s whose ticket is deleted before, at or after the setting of its watch is lost", (_, lock) =>
  withClients(async (zk, near, { sleep }) => {
    const { path } = lock(zk);
    for (const trips of [0.6, 1, 1.4, 1.485, 1.6, 2.1]) {
      const acquiring = lock(zk).acquire();
      await sleep(trips * TRIP_MS);
      await near.delete(`${path}/${(await near.getChildren(path)).children[0]}`);
      await sleep(1.5 * TRIP_MS);
      expect((await acquiring).signal.reason, `after ${trips} round trips`).toMatchObject({ code: "NO_NODE" });
    }
  }),
);

// kills mutation: fast-path-closing
it("a client that is closed during the round trip is granted nothing", () =>
  withClients(async (zk, _, { sleep }) => {
    const outcome = new Mutex(zk, "/l").acquire().catch((error) => error);
    await sleep(TRIP_MS / 4);
    await zk.close();
    expect(await outcome).toMatchObject({ code: "CLOSED" });
  }));

// kills mutation: fast-path-unwatched
it("a holder that may not read its ticket loses its lease, and a caller that tries again gets the error", () =>
  withClients(async (zk, _, { sleep }) => {
    const mutex = new Mutex(zk, "/l", { acl: UNREADABLE });
    const lease = await mutex.acquire();
    await sleep(1.1 * TRIP_MS);
    expect(lease.signal.reason).toMatchObject({ code: "NO_AUTH" });
    await lease.release();
    await expect(mutex.acquire()).rejects.toMatchObject({ code: "NO_AUTH" });
    await expect(new MultiLock([mutex, new Mutex(zk, "/m")]).acquire()).rejects.toMatchObject({ code: "NO_AUTH" });
  }));

it("a lock needs only the permissions to create, read and delete, and no answer to the read of its path", () =>
  withClients(async (zk, near) => {
    const acl = [{ perms: 1 | 4 | 8, scheme: "world", id: "anyone" }];
    await near.setAcl("/l", acl);
    const isHeld = () => new Locks(zk, "/l", { acl }).withLock("key", ({ signal }) => !signal.aborted);
    expect(await isHeld()).toBe(true);
    vi.spyOn(zk, "exists").mockRejectedValue(new Error("refused"));
    expect(await isHeld()).toBe(true);
  }));

// kills mutation: fast-path-skipped
it("a free mutex costs four requests, and one that stays contended six", () =>
  withClients(async (zk, near, { sleep }) => {
    const requests = async (isContended: boolean) => {
      const lease = isContended ? await new Mutex(near, "/l").acquire() : undefined;
      const before = zk.stats.callsSent;
      await Promise.all([new Mutex(zk, "/l").withLock(() => {}), sleep(4 * TRIP_MS).then(() => lease?.release())]);
      return zk.stats.callsSent - before;
    };
    const counts = [];
    for (const isContended of [false, true, true, true, false, false]) counts.push(await requests(isContended));
    expect(counts).toEqual([4, 7, 6, 6, 4, 4]);
  }));

it("a mutex whose holder leaves between the create and the listing costs four requests after its first call", () =>
  withClients(async (zk, near, { sleep }) => {
    const before = zk.stats.callsSent;
    for (let call = 0; call < 5; call++) {
      const lease = await new Mutex(near, "/l").acquire();
      await Promise.all([new Mutex(zk, "/l").withLock(() => {}), sleep(TRIP_MS).then(() => lease.release())]);
    }
    expect(zk.stats.callsSent - before).toBe(5 * 4 + 1);
  }));

it.each(
  Object.entries<(near: Client) => Promise<unknown>>({
    "another client's reader": (near) => new ReadWriteLock(near, "/l").read.acquire(),
    "a child that is no ticket": (near) => near.create("/l/inner"),
  }),
)("a lock that is granted beside %s costs four requests after its first call", (_, addChild) =>
  withClients(async (zk, near) => {
    await addChild(near);
    const before = zk.stats.callsSent;
    for (let call = 0; call < 5; call++) await new ReadWriteLock(zk, "/l").read.withLock(() => {});
    expect(zk.stats.callsSent - before).toBe(5 * 4 + 1);
  }),
);

it.each(LOCKS)("a %s takes one round trip after a burst of its own client's calls", (_, lock) =>
  withClients(async (zk) => {
    await Promise.all(Array.from({ length: 20 }, async () => (await lock(zk).acquire()).release()));
    const startMs = performance.now();
    await lock(zk).acquire();
    expect(Math.round((performance.now() - startMs) / TRIP_MS)).toBe(1);
  }),
);

it("a holder at the server's limit of watches keeps its lease, and notices the deletion of its ticket", () =>
  inVirtualTime(
    1,
    async ({ client, sleep }) => {
      const [zk, other] = await Promise.all([client(2), client(2)]);
      await other.create("/l");
      await other.create("/zookeeper/config/limits", JSON.stringify({ "address:*": { watches: 1 } }));
      await sleep(2000);
      await zk.exists("/", { watch: () => {} });
      await expect(zk.exists("/l", { watch: () => {} })).rejects.toMatchObject({ code: "TIMEOUT" });
      const lease = await new Mutex(zk, "/l").acquire();
      await sleep(5000);
      expect(lease.signal.aborted).toBe(false);
      await other.delete(lease.path);
      await sleep(1100);
      expect(lease.signal.reason).toMatchObject({ code: "NO_NODE" });
    },
    { skipAcl: true },
  ));
