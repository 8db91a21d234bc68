import { describe, expect, it } from "vitest";
import { catchWarnings } from "../../test/warnings.ts";
import { untilAborted, worldOfTest } from "../../test/world.ts";
import { Deferred } from "../support/deferred.ts";
import { MultiLock, Mutex, ReadWriteLock, Semaphore } from "./index.ts";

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

describe("re-entrant objects with one path", () => {
  async function keyed() {
    catchWarnings("ROOKERY_NESTED_LOCK");
    const world = await worldOfTest();
    const zk = await world.client();
    return { world, zk, key: (path = "/k") => new Mutex(zk, path, { reentrant: true }) };
  }

  it("another object does not get the chain's znode, and neither does a lock inside its MultiLock", async () => {
    const { world, key } = await keyed();
    const inner = key();
    for (const outer of [key(), new MultiLock([inner])]) {
      await outer.withLock(async () => {
        expect(await inner.tryAcquire()).toBeUndefined();
        await expect(inner.acquire({ timeoutMs: 20 })).rejects.toMatchObject({ code: "TIMEOUT" });
      });
    }
    await world.expectNothingLeft("/k");
  });

  it("tasks and timers that the function only starts wait for its end, and keep their places", async () => {
    const { world, zk, key } = await keyed();
    for (const outer of [key(), new MultiLock([key()])]) {
      const order: string[] = [];
      const task = (name: string, lock = key()) => lock.withLock(() => void order.push(name));
      const tasks: Promise<void>[] = [];
      await outer.withLock(async () => {
        tasks.push(task("task"), task("plain", new Mutex(zk, "/k")));
        setImmediate(() => tasks.push(task("timer")));
        const tried = key()
          .tryAcquire()
          .then((lease) => void order.push(`try ${lease}`));
        await expect.poll(() => order).toHaveLength(1);
        await tried;
        await expect.poll(() => world.children("/k")).toHaveLength(4);
        order.push("outer");
      });
      await Promise.all(tasks);
      expect(order).toEqual(["try undefined", "outer", "task", "plain", "timer"]);
    }
    await world.expectNothingLeft("/k");
  });

  it("a task that the function only starts ends with its timeout", async () => {
    const { world, key } = await keyed();
    await key().withLock(async () => {
      const failed = new Deferred<unknown>();
      key()
        .acquire({ timeoutMs: 20 })
        .catch((error) => failed.resolve(error));
      expect(await failed.promise).toMatchObject({ code: "TIMEOUT" });
    });
    await world.expectNothingLeft("/k");
  });

  it("a writer that a reader only starts follows it", async () => {
    const { world, zk } = await keyed();
    const lock = () => new ReadWriteLock(zk, "/k", { reentrant: true });
    const { writing } = await lock().read.withLock(async () => {
      const writing = lock().write.withLock(() => "written");
      await expect.poll(() => world.children("/k")).toHaveLength(2);
      return { writing };
    });
    expect(await writing).toBe("written");
  });

  it("a function that queues again and releases its lease at once gets a new znode", async () => {
    const { world, zk, key } = await keyed();
    const lock = () => new ReadWriteLock(zk, "/k", { reentrant: true });
    for (const [outer, inner] of [
      [key(), key()],
      [lock().read, lock().write],
    ] as const)
      await outer.withLock(async (lease) => {
        const [path] = await Promise.all([inner.withLock((next) => next.path), lease.release()]);
        expect(path).not.toBe(lease.path);
      });
    await world.expectNothingLeft("/k");
  });

  it("a function whose znode is gone gets a new one through another object", async () => {
    const { world, key } = await keyed();
    await key().withLock(async ({ path, signal }) => {
      await (await world.client()).delete(path);
      await untilAborted(signal);
      expect(await key().withLock((lease) => lease.path)).not.toBe(path);
    });
    await world.expectNothingLeft("/k");
  });

  it("a function whose session has expired gets a new znode through another object", async () => {
    const { world, zk, key } = await keyed();
    await key().withLock(async ({ path }) => {
      await world.server.expireSession(zk.sessionId);
      await expect.poll(() => zk.stats.sessions).toBe(2);
      expect(await key().withLock((lease) => lease.path)).not.toBe(path);
    });
    await world.expectNothingLeft("/k");
  });

  it("another session, path or kind, and an object that is not re-entrant, stay outside", async () => {
    const { world, zk, key } = await keyed();
    const other = await world.client();
    await key().withLock(async ({ path }) => {
      expect(await new Mutex(other, "/k", { reentrant: true }).tryAcquire()).toBeUndefined();
      expect(await new Mutex(zk, "/k").tryAcquire()).toBeUndefined();
      expect(await new ReadWriteLock(zk, "/k", { reentrant: true }).write.tryAcquire()).toBeUndefined();
      expect(await key("/k2").withLock((lease) => lease.path)).not.toBe(path);
    });
  });

  it("a MultiLock re-enters the objects that its caller holds, and so do the calls inside it", async () => {
    const { world, key } = await keyed();
    const a = key("/a");
    const both = new MultiLock([new MultiLock([a]), key("/b")]);
    await a.withLock(async ({ path }) => {
      expect(await both.withLock(() => a.withLock((lease) => lease.path))).toBe(path);
    });
    await world.expectNothingLeft("/a", "/b");
  });
});

it("a timeout says when the caller's own client holds the lock", async () => {
  const world = await worldOfTest();
  const zk = await world.client();
  const other = await world.client();
  const locks = (client = zk) => [
    new Mutex(client, "/m"),
    new Semaphore(client, "/s", { limit: 1 }),
    new MultiLock([new Mutex(client, "/a")]),
  ];
  const messages = (client = zk) =>
    Promise.all(locks(client).map((lock) => lock.acquire({ timeoutMs: 20 }).catch(({ message }) => message)));
  await Promise.all(locks().map((lock) => lock.acquire()));
  for (const message of await messages()) expect(message).toMatch(/; the caller's own client holds it$/);
  for (const message of await messages(other)) expect(message).toMatch(/^(?!.*own client).*longer than/);
});
