/** How long the znode of a key stays, in virtual time. */
import { type Client, OPEN_ACL } from "@rookery/client";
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

// kills mutation: close-at-once
it("a client that keeps a key writes the end of its session before close returns", () =>
  inScene(async ({ zk, locks }) => {
    await locks.withLock("key", noop);
    const before = zk.stats.bytesSent;
    const closed = zk.close();
    // A length, an xid and an opcode.
    expect(zk.stats.bytesSent - before).toBe(12);
    await closed;
  }));

it("a closing client sends only the end of its session, and the servers delete its keys within a minute", () =>
  inScene(async ({ zk, locks, keys, sleep }) => {
    await Promise.all(Array.from({ length: 100 }, (_, key) => locks.withLock(`${key}`, noop)));
    const before = zk.stats.callsSent;
    await zk.close();
    expect(zk.stats.callsSent - before).toBe(1);
    expect(await keys()).toHaveLength(100);
    await sleep(61_000);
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

// kills mutation: keys-tidy-own
it("a znode that a program has created, replaced or written to outlasts its key", () =>
  inScene(async ({ other, locks, keys, sleep }) => {
    vi.spyOn(process, "emitWarning").mockImplementation(noop);
    await other.create("/l/old");
    for (const key of ["old", "replaced", "reused", "written", "plain"]) await locks.withLock(key, noop);
    await other.setAcl("/l/written", OPEN_ACL);
    await other.set("/l/written", "a record");
    for (const path of ["/l/replaced", "/l/reused"])
      await other.transaction().delete(path).create(path, "a record").commit();
    await other.transaction().create("/l/replaced/child").delete("/l/replaced/child").commit();
    await locks.withLock("reused", noop);
    await sleep(3000);
    expect(await keys()).toEqual(["old", "replaced", "reused", "written"]);
    expect(await other.exists("/l/replaced")).toMatchObject({ numChildren: 0 });
  }));

it("data that is written to keys in spite of their ACL gives one warning", async () => {
  vi.resetModules();
  const fresh = await import("./index.ts");
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(noop).mock.calls;
  await inScene(async ({ zk, sleep }) => {
    await zk.create("/l/persistent");
    for (const key of ["persistent", "bob", "eve"])
      await new fresh.Locks(zk, "/l").withLock(key, () =>
        Promise.all([zk.setAcl(`/l/${key}`, OPEN_ACL), zk.set(`/l/${key}`, "a record")]),
      );
    await sleep(3000);
  });
  expect(warnings).toEqual([
    [
      expect.stringMatching(/^\/l\/bob: .*path of their own/),
      { type: "CoordinationWarning", code: "ROOKERY_DATA_AT_LOCK" },
    ],
  ]);
});
