import { describe, expect, it } from "vitest";
import { untilAborted, worldOfTest } from "../../test/world.ts";
import { ReadWriteLock } from "./read-write-lock.ts";

async function open() {
  const world = await worldOfTest();
  const lock = new ReadWriteLock(await world.client(), "/lock", { reentrant: true });
  return { world, lock, other: new ReadWriteLock(await world.client(), "/lock") };
}

describe("a re-entrant read-write lock", () => {
  it("a re-entrant read-write lock gives a writer both locks again on one znode, and excludes everybody else", async () => {
    const { world, lock, other } = await open();
    const tokens = await lock.write.withLock((outer) =>
      lock.read.withLock((reader) =>
        lock.write.withLock(async (inner) => {
          expect(await world.children("/lock")).toHaveLength(1);
          expect(await other.read.tryAcquire()).toBeUndefined();
          return [outer.token, reader.token, inner.token];
        }),
      ),
    );
    expect(new Set(tokens).size).toBe(1);
    await world.expectNothingLeft("/lock");
  });

  it("a re-entrant read-write lock lets a reader read again while a writer waits, but not write", async () => {
    const { world, lock, other } = await open();
    let writing: Promise<unknown> | undefined;
    await lock.read.withLock(async () => {
      writing = other.write.withLock(() => {});
      await expect.poll(() => world.children("/lock")).toHaveLength(2);
      expect(await lock.read.withLock(() => "again")).toBe("again");
      await expect(lock.write.withLock(() => {})).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
      expect(await lock.write.tryAcquire()).toBeUndefined();
    });
    await writing;
    await world.expectNothingLeft("/lock");
  });

  it("a re-entrant read-write lock keeps out other chains of calls on the same object", async () => {
    const { lock } = await open();
    let inside = 0;
    const write = () =>
      lock.write.withLock(async () => {
        expect(++inside).toBe(1);
        await lock.contenders();
        inside--;
      });
    await Promise.all([write(), write(), write()]);
  });

  it("a re-entrant read-write lock is downgraded by its only lease, and the chain goes on as a reader", async () => {
    const { world, lock, other } = await open();
    await lock.write.withLock(async (writer) => {
      await expect(lock.write.withLock((inner) => inner.downgrade())).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
      await using reader = await writer.downgrade();
      expect(writer.signal.aborted).toBe(true);
      expect(await lock.read.withLock(({ path }) => path)).toBe(reader.path);
      await other.read.withLock(() => {});
      await expect(lock.write.acquire()).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    });
    await world.expectNothingLeft("/lock");
  });

  it("a re-entrant read-write lock cannot be re-entered once it was lost", async () => {
    const { world, lock } = await open();
    await lock.write.withLock(async ({ path, signal }) => {
      await (await world.client()).delete(path);
      await untilAborted(signal);
      for (const half of [lock.read, lock.write])
        await expect(half.acquire()).rejects.toMatchObject({ code: "NO_NODE" });
    });
  });
});
