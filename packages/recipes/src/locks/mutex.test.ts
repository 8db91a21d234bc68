import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { OPCODE, startWorld, untilAborted, type World } from "../../test/world.ts";
import type { LockLease } from "../support/lock-lease.ts";
import { plainName } from "../support/protected-create.ts";
import { MultiLock } from "./multi-lock.ts";
import { Mutex } from "./mutex.ts";
import { requestRevocation } from "./queue-lock.ts";

const PATH = "/locks/one";

let world: World;
beforeEach(async () => {
  world = await startWorld();
});
afterEach(() => world[Symbol.asyncDispose]());

async function mutexes(count: number, options = {}): Promise<Mutex[]> {
  return Promise.all(Array.from({ length: count }, async () => new Mutex(await world.client(), PATH, options)));
}

/** Resolves when this many clients hold or wait. */
async function queued(count: number): Promise<void> {
  await expect.poll(async () => (await world.children(PATH)).length).toBe(count);
}

describe("a mutex", () => {
  it("a mutex has one holder at a time, in request order, with ascending tokens", async () => {
    const all = await mutexes(4);
    const order: number[] = [];
    const tokens: bigint[] = [];
    let holders = 0;
    const everybody = new AbortController();
    const done: Promise<void>[] = [];
    for (const [at, mutex] of all.entries()) {
      done.push(
        mutex.withLock(async (lease) => {
          expect(++holders).toBe(1);
          await untilAborted(everybody.signal);
          order.push(at);
          tokens.push(lease.token);
          holders--;
        }),
      );
      await queued(at + 1);
    }
    everybody.abort();
    await Promise.all(done);
    expect(order).toEqual([0, 1, 2, 3]);
    expect([...tokens].sort((a, b) => Number(a - b))).toEqual(tokens);
    await world.expectNothingLeft(PATH);
  });

  it("a mutex gives leases that serialise to JSON, with their tokens as text", async () => {
    const zk = await world.client();
    await using lease = await new Mutex(zk, PATH).acquire();
    const json = { path: lease.path, token: String(lease.token) };
    expect(JSON.parse(JSON.stringify({ lease }))).toEqual({ lease: json });
    await using both = await new MultiLock([new Mutex(zk, "/both")]).acquire();
    expect(JSON.parse(JSON.stringify(both))).toMatchObject({
      token: String(both.token),
      leases: [{ path: both.path }],
    });
  });

  it("a mutex has Curator's layout", async () => {
    const [mutex] = (await mutexes(1)) as [Mutex];
    await using lease = await mutex.acquire();
    const name = lease.path.slice(PATH.length + 1);
    expect(name).toMatch(/^_c_[0-9a-f-]{36}-lock-[0-9]{10}$/);
    expect(plainName(name)).toMatch(/^lock-[0-9]{10}$/);
  });

  it("a mutex waits for any contender with a lower sequence number, whatever its name", async () => {
    const client = await world.client();
    const kazoo = await client.create(`${PATH}/abc__lock__`, "", {
      mode: "ephemeral",
      sequential: true,
      parents: true,
    });
    const [mutex] = (await mutexes(1)) as [Mutex];
    expect(await mutex.tryAcquire()).toBeUndefined();
    const waiting = mutex.acquire();
    await queued(2);
    await client.delete(kazoo.path);
    await (await waiting).release();
  });

  it("a mutex wakes one waiter when it is released", async () => {
    const all = await mutexes(4);
    const first = await (all[0] as Mutex).acquire();
    const clients = await Promise.all([1, 2, 3].map(() => world.client()));
    const waiting: Promise<LockLease>[] = [];
    for (const [at, client] of clients.entries()) {
      waiting.push(new Mutex(client, PATH).acquire());
      await queued(at + 2);
      // The predecessor is watched before anything else happens.
      await expect.poll(() => client.stats.inFlight).toBe(0);
    }
    const before = clients.map(({ stats }) => stats.eventsReceived);
    await first.release();
    const second = await (waiting[0] as Promise<LockLease>);
    expect(clients.map(({ stats }, at) => stats.eventsReceived - (before[at] as number))).toEqual([1, 0, 0]);
    await second.release();
    for (const each of waiting.slice(1)) await (await each).release();
    await world.expectNothingLeft(PATH);
  });

  it("tryAcquire does not wait for a held mutex, and leaves nothing behind", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const lease = await a.tryAcquire();
    expect(lease?.path).toMatch(/^.+-lock-\d{10}$/);
    expect(await b.tryAcquire()).toBeUndefined();
    await queued(1);
    await lease?.release();
    const next = await b.tryAcquire();
    expect(next?.token).toBeGreaterThan(lease?.token as bigint);
    await next?.release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex lists its holder and its waiters", async () => {
    const a = new Mutex(await world.client(), PATH, { id: "a" });
    const b = new Mutex(await world.client(), PATH, { id: "b" });
    expect(await a.contenders()).toEqual([]);
    const lease = await a.acquire();
    const waiting = b.acquire();
    await queued(2);
    const [first, second] = await b.contenders();
    expect(first).toMatchObject({ id: "a", path: lease.path, token: lease.token });
    expect(second?.id).toBe("b");
    await lease.release();
    await (await waiting).release();
  });

  it("a mutex is released when the function of withLock fails", async () => {
    const [mutex] = (await mutexes(1)) as [Mutex];
    const failing = mutex.withLock(() => {
      throw new Error("no");
    });
    await expect(failing).rejects.toThrow("no");
    await world.expectNothingLeft(PATH);
  });

  it("a mutex aborts the signal of a lease that is released, and releases once", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const lease = await a.acquire();
    const released = lease.release();
    expect(lease.signal.aborted).toBe(true);
    expect(lease.signal.reason).toMatchObject({ code: "ABORTED" });
    await released;
    await using next = await b.acquire();
    await lease.release();
    expect(next.signal.aborted).toBe(false);
  });

  it("a mutex refuses invalid options", async () => {
    const client = await world.client();
    const refused = (act: () => unknown) => expect(act).toThrow(expect.objectContaining({ code: "BAD_ARGUMENTS" }));
    refused(() => new Mutex(client, "locks"));
    refused(() => new Mutex(client, "/locks/"));
    refused(() => new Mutex(client, PATH, { lossPolicy: "never" as never }));
    refused(() => new Mutex(client, PATH, { id: 5 as never }));
    await expect(new Mutex(client, PATH).acquire({ timeoutMs: -1 })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("a mutex names its holder in a timeout error", async () => {
    const holder = new Mutex(await world.client(), PATH, { id: "worker 7" });
    const other = new Mutex(await world.client(), PATH);
    const lease = await holder.acquire();
    const message = expect.stringMatching(/longer than 20 ms: it is held by "worker 7", session 0x.*, \/locks\/one\//);
    // The call does not wait for a server that is slow to report who the holder is.
    await vi.waitFor(() =>
      expect(other.acquire({ timeoutMs: 20 })).rejects.toMatchObject({ code: "TIMEOUT", message }),
    );
    await lease.release();
  });

  it("a mutex asks only one holder to release it although the reply was lost", async () => {
    const worker = await world.client();
    const asker = await world.client();
    const first = await new Mutex(worker, PATH).acquire();
    first.revocation.addEventListener("abort", () => first.release());
    const next = new Mutex(worker, PATH).acquire();
    void world.server.loseNextReply({ opcode: OPCODE.setData, session: asker.sessionId });
    expect(await new Mutex(asker, PATH).requestRelease()).toBe(true);
    const { revocation } = await next;
    await asker.sync(PATH);
    expect(revocation.aborted).toBe(false);
  });
});

describe("giving up waiting for a mutex", () => {
  it("a wait for a mutex that times out leaves nothing behind, and unblocks the next waiter", async () => {
    const [a, b, c] = (await mutexes(3)) as [Mutex, Mutex, Mutex];
    const lease = await a.acquire();
    const second = b.acquire({ timeoutMs: 60 });
    const third = c.acquire();
    await expect(second).rejects.toMatchObject({ code: "TIMEOUT" });
    await queued(2);
    await lease.release();
    await (await third).release();
    await world.expectNothingLeft(PATH);
  });

  it("a wait for a mutex that is aborted leaves nothing behind", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const lease = await a.acquire();
    const controller = new AbortController();
    const waiting = b.acquire({ signal: controller.signal });
    waiting.catch(() => {});
    await queued(2);
    controller.abort("enough");
    await expect(waiting).rejects.toMatchObject({ code: "ABORTED", name: "AbortError", cause: "enough" });
    await queued(1);
    await lease.release();
    await world.expectNothingLeft(PATH);
  });

  it("a wait for a mutex that is given up before anything was sent does nothing", async () => {
    const [mutex] = (await mutexes(1)) as [Mutex];
    await expect(mutex.acquire({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "ABORTED" });
    await world.expectNothingLeft(PATH);
  });

  it("a wait for a mutex that is given up during its create deletes its znode", async () => {
    const client = await world.client();
    const mutex = new Mutex(client, PATH);
    // The holder keeps the container from being deleted, so that the create succeeds.
    const lease = await new Mutex(await world.client(), PATH).acquire();
    const stop = new AbortController();
    world.server.pause("replies");
    const acquiring = mutex.acquire({ signal: stop.signal });
    // The create, and the read of the lock's path behind it.
    await expect.poll(() => client.stats.inFlight).toBe(2);
    stop.abort();
    await expect(acquiring).rejects.toMatchObject({ code: "ABORTED" });
    world.server.resume();
    await client.sync();
    await lease.release();
    await world.expectNothingLeft(PATH);
  });

  it("a wait for a mutex that is given up while it watches a znode that has just gone leaves no watch on the server", async () => {
    const lease = await new Mutex(await world.client(), PATH).acquire();
    const client = await world.client();
    const stop = new AbortController();
    const exists = client.exists.bind(client);
    // The waiter has listed the holder, and now sets its watch. The holder goes first, and the abort precedes the
    // reply.
    const watching = vi.spyOn(client, "exists").mockImplementation(async (path, options) => {
      if (path === PATH) return exists(path, options);
      await lease.release();
      const reply = exists(path, options);
      stop.abort();
      return reply;
    });
    await expect(new Mutex(client, PATH).acquire({ signal: stop.signal })).rejects.toMatchObject({ code: "ABORTED" });
    expect(watching.mock.calls[1]).toEqual([lease.path, { watch: expect.any(Function) }]);
    await expect(watching.mock.results[1]?.value).resolves.toBeUndefined();
    await world.expectNothingLeft(PATH);
  });

  it("a wait for a mutex that is given up without a connection ends at once, and its znode is deleted later", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const lease = await a.acquire();
    const controller = new AbortController();
    const waiting = b.acquire(controller);
    waiting.catch(() => {});
    await queued(2);
    world.server.refuseConnections(true);
    await world.server.dropConnections();
    controller.abort();
    await expect(waiting).rejects.toMatchObject({ code: "ABORTED" });
    world.server.refuseConnections(false);
    await lease.release();
    await world.expectNothingLeft(PATH);
  });

  it("a wait for a mutex fails with CLOSED when the client is closed", async () => {
    const [a] = (await mutexes(1)) as [Mutex];
    const client = await world.client();
    const lease = await a.acquire();
    const waiting = new Mutex(client, PATH).acquire();
    waiting.catch(() => {});
    await queued(2);
    await client.close();
    await expect(waiting).rejects.toMatchObject({ code: "CLOSED" });
    await lease.release();
    await world.expectNothingLeft(PATH);
  });
});

describe("a mutex and an unreliable network", () => {
  it("a mutex leaves no orphan when the reply to its create is lost", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    await (await a.acquire()).release();
    const lost = world.server.loseNextReply({ opcode: OPCODE.create });
    const lease = await a.acquire();
    expect((await lost).error).toBe(0);
    expect(await world.children(PATH)).toHaveLength(1);
    expect(lease.signal.aborted).toBe(false);
    await lease.release();
    await (await b.acquire({ timeoutMs: 20_000 })).release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex is released although the reply to the delete is lost", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const lease = await a.acquire();
    void world.server.loseNextReply({ opcode: OPCODE.delete });
    await lease.release();
    await (await b.acquire({ timeoutMs: 20_000 })).release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex leaves no orphan when the caller gives up after a lost reply", async () => {
    const [a] = (await mutexes(1)) as [Mutex];
    await (await a.acquire()).release();
    const lost = world.server.loseNextReply({ opcode: OPCODE.create });
    const controller = new AbortController();
    const waiting = a.acquire(controller);
    waiting.catch(() => {});
    world.server.refuseConnections(true);
    await lost;
    controller.abort();
    await expect(waiting).rejects.toMatchObject({ code: "ABORTED" });
    world.server.refuseConnections(false);
    await world.expectNothingLeft(PATH);
  });

  it("a mutex keeps the lease across a broken connection", async () => {
    const client = await world.client();
    const lease = await new Mutex(client, PATH).acquire();
    const { connections } = client.stats;
    await world.server.dropConnections({ session: client.sessionId });
    await expect.poll(() => client.stats.connections).toBe(connections + 1);
    expect(lease.signal.aborted).toBe(false);
    await world.server.expireSession(client.sessionId);
    await untilAborted(lease.signal);
    await lease.release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex keeps a waiter's place across a broken connection", async () => {
    const [a] = (await mutexes(1)) as [Mutex];
    const client = await world.client();
    const lease = await a.acquire();
    const waiting = new Mutex(client, PATH).acquire();
    await queued(2);
    const names = await world.children(PATH);
    await world.server.dropConnections({ session: client.sessionId });
    await expect.poll(() => client.stats.connections).toBe(2);
    await lease.release();
    const next = await waiting;
    expect(names).toContain(next.path.slice(PATH.length + 1));
    expect(next.signal.aborted).toBe(false);
    await next.release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex notices a release that happened while the connection was broken", async () => {
    const [a] = (await mutexes(1)) as [Mutex];
    const client = await world.client();
    const lease = await a.acquire();
    const waiting = new Mutex(client, PATH).acquire();
    await queued(2);
    await expect.poll(() => client.stats.inFlight).toBe(0);
    world.server.refuseConnections(true);
    await world.server.dropConnections({ session: client.sessionId });
    await lease.release();
    world.server.refuseConnections(false);
    await (await waiting).release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex aborts the lease of an expired session, and admits the next holder with a greater token", async () => {
    const client = await world.client();
    const [b] = (await mutexes(1)) as [Mutex];
    const lease = await new Mutex(client, PATH).acquire();
    const waiting = b.acquire();
    await queued(2);
    await world.server.expireSession(client.sessionId);
    const next = await waiting;
    await untilAborted(lease.signal);
    expect(next.token > lease.token).toBe(true);
    await lease.release();
    expect(next.signal.aborted).toBe(false);
    await next.release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex queues a waiter again when its session expires", async () => {
    const [a] = (await mutexes(1)) as [Mutex];
    const client = await world.client();
    const lease = await a.acquire();
    const waiting = new Mutex(client, PATH).acquire();
    await queued(2);
    await world.server.expireSession(client.sessionId);
    await expect.poll(() => client.stats.sessions).toBe(2);
    await queued(2);
    await lease.release();
    const next = await waiting;
    expect(next.signal.aborted).toBe(false);
    await next.release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex notices the deletion of a holder's or a waiter's znode", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const admin = await world.client();
    const lease = await a.acquire();
    const waiting = b.acquire();
    await queued(2);
    const [, second] = await a.contenders();
    await admin.delete(second?.path ?? "");
    await queued(2);
    await admin.delete(lease.path);
    await untilAborted(lease.signal);
    expect(lease.signal.reason).toMatchObject({ code: "NO_NODE" });
    await (await waiting).release();
    await lease.release();
    await world.expectNothingLeft(PATH);
  });

  it("a mutex aborts the lease when the client is closed", async () => {
    const client = await world.client();
    const lease = await new Mutex(client, PATH).acquire();
    await client.close();
    expect(lease.signal.aborted).toBe(true);
    await lease.release();
    await world.expectNothingLeft(PATH);
  });
});

describe("asking the holder of a mutex to let go", () => {
  it("a revocation request aborts the holder's `revocation`, and leaves its lease valid", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    expect(await b.requestRelease()).toBe(false);
    const lease = await a.acquire();
    expect(lease.revocation.aborted).toBe(false);
    expect(await b.requestRelease()).toBe(true);
    await untilAborted(lease.revocation);
    expect(lease.signal.aborted).toBe(false);
    const waiting = b.acquire();
    await lease.release();
    const next = await waiting;
    expect(next.revocation.aborted).toBe(false);
    await next.release();
    await world.expectNothingLeft(PATH);
  });

  it("a revocation request reaches a contender that does not hold the lock yet", async () => {
    const [a, b] = (await mutexes(2)) as [Mutex, Mutex];
    const lease = await a.acquire();
    const waiting = b.acquire();
    await queued(2);
    const [, second] = await a.contenders();
    await requestRevocation(await world.client(), second?.path ?? "");
    await lease.release();
    const next = await waiting;
    await untilAborted(next.revocation);
    await next.release();
    expect(await requestRevocation(await world.client(), next.path)).toBe(false);
    await world.expectNothingLeft(PATH);
  });

  it("other data in a holder's znode is not a revocation request", async () => {
    const [a] = (await mutexes(1)) as [Mutex];
    const admin = await world.client();
    const lease = await a.acquire();
    await admin.set(lease.path, "something");
    await admin.set(lease.path, "__REVOKE__");
    await untilAborted(lease.revocation);
    await lease.release();
    await world.expectNothingLeft(PATH);
  });
});
