/** How long the znode of a key stays, in virtual time. */
import type { Client } from "@rookery/client";
import { afterEach, expect, it, vi } from "vitest";
import { listeners } from "../../test/listeners.ts";
import { inVirtualTime, type VirtualWorld } from "../../test/virtual-world.ts";
import { Locks, Mutex } from "./index.ts";

const noop = () => {};

interface Scene extends VirtualWorld {
  readonly zk: Client;
  readonly other: Client;
  readonly locks: Locks;
  keys(): Promise<string[]>;
}

afterEach(() => void vi.restoreAllMocks());

function inScene(act: (scene: Scene) => Promise<void>): Promise<void> {
  return inVirtualTime(1, async (world) => {
    const [zk, other] = await Promise.all([world.client(2, 0), world.client(2, 0)]);
    await zk.create("/l");
    // A client takes real time that passes for a sleep, so an idle one would lose its connection on a busy machine.
    const keys = async () => {
      await using fresh = await world.client(1, 0);
      return [...(await fresh.getChildren("/l")).children].sort();
    };
    await act({ ...world, zk, other, keys, locks: new Locks(zk, "/l") });
  });
}

// kills mutation: keys-stay
it("a key is created once while it is busy, and goes a second after its last use", () =>
  inScene(async ({ zk, locks, keys, sleep }) => {
    const create = vi.spyOn(zk, "create");
    for (let round = 0; round < 5; round++) {
      await locks.withLock("key", noop);
      await sleep(990);
      expect(await keys()).toEqual(["key"]);
    }
    expect(create.mock.calls.filter(([path]) => path === "/l/key")).toHaveLength(1);
    await sleep(300);
    expect(await keys()).toEqual([]);
    expect(listeners(zk)).toEqual([]);
  }));

// kills mutation: keys-used-by-others
it("a key stays while only others keep it busy", () =>
  inScene(async ({ other, locks, keys, sleep }) => {
    await locks.withLock("key", noop);
    for (let round = 0; round < 6; round++) {
      await sleep(700);
      expect(await keys()).toEqual(["key"]);
      await new Mutex(other, "/l/key").withLock(noop);
    }
    await sleep(2100);
    expect(await keys()).toEqual([]);
  }));

// kills mutation: keys-are-dropped
it("a kept key that somebody deletes is created again, and deleted after its use", () =>
  inScene(async ({ other, locks, keys, sleep }) => {
    await locks.withLock("key", noop);
    await other.deleteRecursive("/l");
    expect(await locks.withLock("key", keys)).toEqual(["key"]);
    await sleep(1300);
    expect(await keys()).toEqual([]);
  }));

it.each([0, 50])("new keys with pauses of %i ms cost at most six requests each, and at most 256 are kept", (pauseMs) =>
  inScene(async ({ zk, locks, keys, sleep }) => {
    const before = zk.stats.callsSent;
    for (let key = 0; key < 300; key++) await locks.withLock(`${key}`, noop).then(() => sleep(pauseMs));
    await zk.sync("/");
    expect((await keys()).length).toBeLessThanOrEqual(256);
    await sleep(1300);
    expect(await keys()).toEqual([]);
    expect((zk.stats.callsSent - before) / 300).toBeLessThanOrEqual(6);
  }),
);

// kills mutation: keys-go-at-close
it("a client that is closed leaves no key", () =>
  inScene(async ({ zk, locks, keys }) => {
    await Promise.all(Array.from({ length: 300 }, (_, key) => locks.withLock(`${key}`, noop)));
    await (await new Locks(zk.namespace("/l"), "/").get("last").acquire()).release();
    await zk.close();
    expect(await keys()).toEqual([]);
    expect(listeners(zk)).toEqual([]);
  }));

it("a client that is closed leaves no key, although it has more keys than capacity for calls", () =>
  inScene(async ({ client, keys }) => {
    const zk = await client(2, 0, { inFlightMax: 2 });
    for (const key of "abcde") await new Locks(zk, "/l").withLock(key, noop);
    await zk.close();
    expect(await keys()).toEqual([]);
  }));

// kills mutation: keys-count-bytes
it("a client that is closed leaves no key, however long, with requests of at most 32 KiB", () =>
  inScene(async ({ client, keys }) => {
    for (const length of [96, 98, 5000]) {
      const zk = await client(2, 0, { requestBytesMax: 32 * 1024 });
      const locks = new Locks(zk, "/l");
      await Promise.all(Array.from({ length: 256 }, (_, key) => locks.withLock(`${key}`.padEnd(length, "x"), noop)));
      await zk.close();
      expect(await keys()).toHaveLength(0);
    }
  }));

it("a closing client reads at most 32 KiB of keys, although aborted calls have left more", () =>
  inScene(async ({ client, keys, sleep }) => {
    const zk = await client(2, 0, { requestBytesMax: 32 * 1024 });
    const locks = new Locks(zk, "/l");
    const shutdown = new AbortController();
    const calls = Array.from({ length: 300 }, (_, key) =>
      locks.withLock(`${key}`.padEnd(197, "x"), noop, { signal: shutdown.signal }),
    );
    await sleep(0);
    shutdown.abort();
    await Promise.allSettled(calls);
    await sleep(100);
    expect(await keys()).toHaveLength(300);
    await zk.close();
    expect(await keys()).toHaveLength(300 - 128);
  }));

// kills mutation: exit-ends-session
it("a closing client ends its session without waiting for its keys if the process exits", () =>
  inScene(async ({ zk, locks, keys }) => {
    await zk.create("/l/ephemeral", "", { mode: "ephemeral" });
    await locks.withLock("key", noop);
    const others = process.listeners("exit");
    const closed = zk.close();
    for (const listener of process.listeners("exit")) if (!others.includes(listener)) listener(0);
    await closed;
    expect(await keys()).toEqual(["key"]);
    expect(process.listeners("exit")).toEqual(others);
  }));

it("the end of a session waits behind at most five requests for its keys", () =>
  inScene(async ({ zk, locks, keys }) => {
    await Promise.all(Array.from({ length: 100 }, (_, key) => locks.withLock(`${key}`, noop)));
    const before = zk.stats.callsSent;
    await zk.close();
    expect(zk.stats.callsSent - before).toBeLessThanOrEqual(5 + 1);
    expect(await keys()).toEqual([]);
  }));

it("the namespaces of a closing client share those five requests, even for the same key", () =>
  inScene(async ({ zk, other }) => {
    const tenants = Array.from({ length: 20 }, (_, tenant) => `/l/${tenant}`);
    for (const path of tenants) await zk.create(path);
    await new Locks(zk, "/l/0").withLock("key", noop);
    await Promise.all(tenants.map((path) => new Locks(zk.namespace(path), "/").withLock("key", noop)));
    const before = zk.stats.callsSent;
    await zk.namespace("/l/0").close();
    expect(zk.stats.callsSent - before).toBeLessThanOrEqual(5 + 1);
    for (const path of tenants) expect(await other.exists(path)).toMatchObject({ numChildren: 0 });
    expect(listeners(zk)).toEqual([]);
  }));

it("a client ends its session although the read of a kept key gets no reply", () =>
  inScene(async ({ zk, locks, keys }) => {
    await zk.create("/l/ephemeral", "", { mode: "ephemeral" });
    await locks.withLock("key", noop);
    const reads = zk.reads();
    vi.spyOn(reads, "commit").mockReturnValue(new Promise(noop));
    vi.spyOn(Object.getPrototypeOf(zk), "reads").mockReturnValue(reads);
    await zk.close({ timeoutMs: 200 });
    expect(await keys()).toEqual(["key"]);
  }));

it("a client that does not announce its close keeps no key", () =>
  inScene(async ({ zk, locks, keys }) => {
    Reflect.deleteProperty(zk.events, Symbol.for("rookery.client.closing"));
    await locks.withLock("key", noop);
    await zk.sync("/");
    expect(await keys()).toEqual([]);
  }));

it("the namespaces of a client keep 256 keys together, and a deleted key frees its place", () =>
  inScene(async ({ zk, locks, keys, sleep }) => {
    const inner = new Locks(zk.namespace("/l"), "/");
    await Promise.all(Array.from({ length: 300 }, (_, key) => (key < 150 ? locks : inner).withLock(`${key}`, noop)));
    await zk.sync("/");
    expect(await keys()).toHaveLength(256);
    await sleep(1300);
    await locks.withLock("later", noop);
    await zk.sync("/");
    expect(await keys()).toEqual(["later"]);
  }));

const ENDS = {
  "a second": ({ sleep }: Scene) => sleep(3000),
  "the close": ({ zk }: Scene) => zk.close(),
};

const keepsRecords = (end: keyof typeof ENDS) => () =>
  inScene(async (scene) => {
    const { other, locks, keys } = scene;
    vi.spyOn(process, "emitWarning").mockImplementation(noop);
    await other.create("/l/old");
    for (const key of ["old", "replaced", "reused", "written", "plain"]) await locks.withLock(key, noop);
    await other.set("/l/written", "a record");
    for (const path of ["/l/replaced", "/l/reused"])
      await other.transaction().delete(path).create(path, "a record").commit();
    await other.transaction().create("/l/replaced/child").delete("/l/replaced/child").commit();
    await locks.withLock("reused", noop);
    await ENDS[end](scene);
    expect(await keys()).toEqual(["old", "replaced", "reused", "written"]);
    expect(await other.exists("/l/replaced")).toMatchObject({ numChildren: 0 });
  });

// kills mutation: keys-tidy-own
it("a znode that a program has created, replaced or written to outlasts its key", keepsRecords("a second"));
// kills mutation: keys-close-guard
it("a znode that a program has created, replaced or written to outlasts the client", keepsRecords("the close"));

it.each(Object.entries(ENDS))("data that is written to keys gives one warning, after %s", async (_, end) => {
  vi.resetModules();
  const fresh = await import("./index.ts");
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(noop).mock.calls;
  await inScene(async (scene) => {
    const { zk } = scene;
    await zk.create("/l/persistent");
    for (const key of ["persistent", "bob", "eve"])
      await new fresh.Locks(zk, "/l").withLock(key, () => zk.set(`/l/${key}`, "a record"));
    await end(scene);
  });
  expect(warnings).toEqual([
    [
      expect.stringMatching(/^\/l\/bob: .*path of their own/),
      { type: "CoordinationWarning", code: "ROOKERY_DATA_AT_LOCK" },
    ],
  ]);
});
