import { pathSegment } from "@rookery/client";
import { expect, it } from "vitest";
import { canRestart, OPCODE, worldOfTest } from "../../test/world.ts";
import { Locks, MultiLock, Mutex } from "./index.ts";

async function open() {
  const world = await worldOfTest();
  return { world, zk: await world.client() };
}

it("callers of one key exclude each other across clients", async () => {
  const { world, zk } = await open();
  const all = [zk, await world.client()].map((client) => new Locks(client, "/l"));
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

it("instances with other options keep their own", async () => {
  const { zk } = await open();
  const [first, second] = ["a", "b"].map((id) => new Locks(zk, "/l", { id })) as [Locks, Locks];
  const holder = async ({ path }: { path: string }) => `${(await zk.get(path)).data}`;
  expect(await Promise.all([first.withLock("key", holder), second.withLock("key", holder)])).toEqual(["a", "b"]);
});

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

it("the lock of a key is tried without waiting, and excludes withLock", async () => {
  const { world, zk } = await open();
  const ours = new Locks(zk, "/l");
  const theirs = new Locks(await world.client(), "/l");
  const lock = ours.get("a/b");
  expect(lock.path).toBe("/l/a%2Fb");
  expect(await zk.exists("/l")).toBeUndefined();
  expect(await theirs.withLock("a/b", () => lock.tryAcquire())).toBeUndefined();
  const lease = await lock.tryAcquire();
  await expect(theirs.withLock("a/b", () => {}, { timeoutMs: 20 })).rejects.toMatchObject({ code: "TIMEOUT" });
  await lease?.release();
  await world.expectNothingLeft("/l");
  expect(() => ours.get(7 as never)).toThrow("The key of get");
});

it("the lock of a key has withLock, and lists its contenders", async () => {
  const { world, zk } = await open();
  const locks = new Locks(zk, "/l", { id: "me" });
  const lock = locks.get("a/b");
  expect(await lock.contenders()).toEqual([]);
  expect(await zk.exists("/l")).toBeUndefined();
  const result = await lock.withLock(async ({ path, token, workSignal }) => {
    expect(await lock.contenders()).toEqual([{ path, token, id: "me", session: zk.sessionId }]);
    return workSignal.aborted;
  });
  expect(result).toBe(false);
  await expect(lock.withLock(7 as never)).rejects.toThrow("The function of withLock");
  await expect(lock.withLock(() => {}, { timeout: 1 } as never)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  await world.expectNothingLeft("/l");
});

it("MultiLocks of two keys in opposite orders take turns", async () => {
  const { world } = await open();
  let holders = 0;
  const caller = async (...keys: string[]) => {
    const zk = await world.client();
    const both = new MultiLock(keys.map((key) => new Locks(zk, "/l").get(key)));
    for (let round = 0; round < 10; round++)
      await both.withLock(async () => {
        expect(++holders).toBe(1);
        await zk.sync("/");
        holders--;
      });
  };
  await Promise.all([caller("a", "b"), caller("b", "a")]);
  await world.expectNothingLeft("/l");
});

// The test could not remove its znodes from an external server.
it.runIf(canRestart)(
  "a key whose path may not be created fails with the reason, and works once an operator has created it",
  async () => {
    const { zk } = await open();
    await zk.ensurePath("/l/made");
    await zk.setAcl("/l", [{ perms: 1, scheme: "world", id: "anyone" }]);
    for (const path of ["/l", "/l/missing/too"])
      await expect(new Locks(zk, path).withLock("key", () => {})).rejects.toMatchObject({ code: "NO_AUTH" });
    expect(await new Locks(zk, "/l").withLock("made", () => "in")).toBe("in");
  },
);

// kills mutation: keys-tidy-again
it("a key that never got a ticket is deleted, although replies are lost", async () => {
  const { world, zk } = await open();
  const stop = new AbortController();
  // The parent is missing, so the key is created a round trip after the ticket has failed.
  const lost = world.server.loseNextReply({ opcode: OPCODE.multiRead });
  const call = new Locks(zk, "/l").withLock("key", () => {}, stop);
  stop.abort();
  await expect(call).rejects.toMatchObject({ code: "ABORTED" });
  await lost;
  await world.expectNothingLeft("/l");
  expect(await zk.exists("/l")).toMatchObject({ cversion: 2 });
});
