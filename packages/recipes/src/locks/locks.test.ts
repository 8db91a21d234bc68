import { pathSegment } from "@rookery/client";
import { expect, it } from "vitest";
import { worldOfTest } from "../../test/world.ts";
import { Deferred } from "../support/deferred.ts";
import { Locks, Mutex } from "./index.ts";

async function open() {
  const world = await worldOfTest();
  return { world, zk: await world.client() };
}

it.each([false, true])("callers of one key exclude each other across clients (reentrant: %s)", async (reentrant) => {
  const { world, zk } = await open();
  const all = [zk, await world.client()].map((client) => new Locks(client, "/l", { reentrant }));
  const tokens: bigint[] = [];
  let holders = 0;
  const caller = async (locks: Locks) => {
    for (let round = 0; round < 10; round++)
      await locks.withLock("key", async ({ token }) => {
        expect(++holders).toBe(1);
        tokens.push(token);
        await zk.exists("/");
        holders--;
      });
  };
  await Promise.all([...all, ...all].map(caller));
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => Number(a - b)));
  await world.expectNothingLeft("/l/key");
});

it("any string is a key of its own, which is the mutex at its escaped path", async () => {
  const { zk } = await open();
  const locks = new Locks(zk, "/l", { id: "me" });
  const hold = async ([key, ...rest]: string[]): Promise<void> => {
    if (key === undefined) return;
    await locks.withLock(key, async () => {
      const mutex = new Mutex(zk, `/l/${pathSegment(key)}`);
      expect(await mutex.contenders()).toMatchObject([{ id: "me" }]);
      expect(await mutex.tryAcquire()).toBeUndefined();
      await hold(rest);
    });
  };
  await hold(["", ".", "..", "a", "a/b", "a%2Fb", "https://example.org/?q", "\0", "\ud800", "0000000001"]);
  await expect(locks.withLock(7 as never, () => {})).rejects.toThrow("The key of withLock");
});

// kills mutation: keys-share-object
it("a key is re-entered through a callback, also by an equal instance", async () => {
  const { zk } = await open();
  const locks = () => new Locks(zk.namespace("/"), "/l", { reentrant: true });
  const inner = new Deferred<string>();
  await locks().withLock("key", async ({ path }) => {
    setImmediate(() =>
      locks()
        .withLock("key", (lease) => inner.resolve(lease.path), { timeoutMs: 0 })
        .catch(inner.reject),
    );
    expect(await inner.promise).toBe(path);
  });
});

it("a call that outlives its holder keeps the key locked, and can re-enter it", async () => {
  const { world, zk } = await open();
  const locks = new Locks(zk, "/l", { reentrant: true });
  const done = new Deferred<void>();
  const { task } = await locks.withLock("key", () => ({
    task: locks.withLock("key", () => done.promise.then(() => locks.withLock("key", () => "in"))),
  }));
  await expect(locks.withLock("key", () => {}, { timeoutMs: 20 })).rejects.toMatchObject({ code: "TIMEOUT" });
  done.resolve();
  expect(await task).toBe("in");
  await world.expectNothingLeft("/l/key");
});

it("instances with other options keep their own", async () => {
  const { zk } = await open();
  const [first, second] = ["a", "b"].map((id) => new Locks(zk, "/l", { id })) as [Locks, Locks];
  const holder = async ({ path }: { path: string }) => `${(await zk.get(path)).data}`;
  expect(await Promise.all([first.withLock("key", holder), second.withLock("key", holder)])).toEqual(["a", "b"]);
});

// kills mutation: keys-are-dropped
it("keys leave no znodes, whether their work succeeds or fails", async () => {
  const { world, zk } = await open();
  const locks = new Locks(zk, "/a/b/l");
  for (let key = 0; key < 200; key++) await locks.withLock(`${key}`, () => {});
  await expect(locks.withLock("fails", () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  await world.expectNothingLeft("/a/b/l");
});

it("the last of several clients deletes a key's znode", async () => {
  const { world, zk } = await open();
  const other = new Locks(await world.client(), "/l");
  const { waiting } = await new Locks(zk, "/l").withLock("key", async () => {
    const waiting = other.withLock("key", () => zk.sync("/"));
    await expect.poll(() => world.children("/l/key")).toHaveLength(2);
    return { waiting };
  });
  await waiting;
  await world.expectNothingLeft("/l");
});

it("a call that is aborted already creates nothing", async () => {
  const { zk } = await open();
  await expect(new Locks(zk, "/l").withLock("key", () => {}, { signal: AbortSignal.abort() })).rejects.toThrow(
    "aborted",
  );
  for (let trips = 0; trips < 2; trips++) expect(await zk.exists("/l")).toBeUndefined();
});

// kills mutation: keys-tidy-own
it("a key's znode stays if it existed before, or if somebody has written to it", async () => {
  const { world, zk } = await open();
  await zk.ensurePath("/l/old");
  const locks = new Locks(zk, "/l");
  await locks.withLock("old", () => {});
  await locks.withLock("written", () => zk.set("/l/written", "data"));
  await zk.sync("/");
  expect(await world.children("/l")).toEqual(["old", "written"]);
});
