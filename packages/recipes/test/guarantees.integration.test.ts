/** The rows of `guarantees.ts` under each fault. `tools/interop/client/run.sh` runs this on ZooKeeper too. */
import { type Client, isCoordinationError } from "@rookery/client";
import { describe, expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { Deferred } from "../src/support/deferred.ts";
import { column, ROWS } from "./guarantees.ts";
import type { Holder, Work } from "./lease-holders.ts";
import { usesOf } from "./uses.ts";
import { OPCODE, untilAborted, type World, worldOfTest } from "./world.ts";

/** Classes that a program gets only from a recipe, or that make no calls. */
const PARTS = ["BaseQueue", "HashRing", "QueueLock", "ReadLock", "ServiceCache", "ServiceProvider", "WriteLock"];

it("every exported recipe has a row, and a use", () => {
  const names = Object.entries<unknown>(recipes)
    .filter(([name, value]) => typeof value === "function" && /^[A-Z]/.test(name) && !name.endsWith("Error"))
    .map(([name]) => name)
    .filter((name) => !PARTS.includes(name))
    .sort();
  expect(Object.keys(ROWS).sort()).toEqual(names);
  expect(Object.keys(usesOf(undefined as never, {})).sort()).toEqual(names);
});

/** Works until `finish` is called. `ended` has the error of the recipe's call, if there is one. */
function start(holder: Holder, zk: Client) {
  const granted = new Deferred<Parameters<Work>[0]>();
  const finished = new Deferred<void>();
  const work: Work = (lease) => {
    granted.resolve(lease);
    return finished.promise;
  };
  const ended = holder(zk, "/it", work).catch((error: unknown) => error);
  return { granted: granted.promise, finish: () => finished.resolve(), ended };
}

type Fault = (world: World, zk: Client) => Promise<unknown>;

const SURVIVED = Object.entries<Fault>({
  "a broken connection": ({ server }, zk) => server.dropConnections({ session: zk.sessionId }),
  "a lost reply": ({ server }, zk) =>
    Promise.all([
      server.loseNextReply({ opcode: OPCODE.setData, session: zk.sessionId }),
      zk.set("/", "").catch(() => {}),
    ]),
});

const FATAL = Object.entries<Fault>({
  "an expired session": ({ server }, zk) => server.expireSession(zk.sessionId),
  "a closed client": (_, zk) => zk.close(),
  async "a deleted znode"({ client }, zk) {
    const operator = await client();
    for (const path of await zk.getEphemerals()) {
      await operator.delete(path).catch(() => {});
    }
  },
});

/** The work of these is the body of a call, which must not report success. The others only yield their leases. */
const WITH_RESULT = ["LeaderSelector", "Locks", "MultiLock", "Mutex", "ReadWriteLock", "Semaphore"];

describe.each(column("holder"))("the lease of a %s", (name, holder) => {
  async function open() {
    const world = await worldOfTest();
    const [zk, other] = await Promise.all([world.client(), world.client()]);
    const first = start(holder, zk);
    const lease = await first.granted;
    return { world, zk, first, lease, next: start(holder, other) };
  }

  it.each(SURVIVED)("a lease survives %s, and the next holder begins after its work", async (_, fault) => {
    const { world, zk, first, lease, next } = await open();
    let isWorking = true;
    const overlaps = next.granted.then(() => isWorking);
    await fault(world, zk);
    await expect.poll(() => zk.stats.connections, { interval: 5 }).toBe(2);
    await zk.sync();
    expect(lease.signal.aborted).toBe(false);
    isWorking = false;
    first.finish();
    expect([await first.ended, await overlaps]).toEqual([undefined, false]);
    expect((await next.granted).token).toBeGreaterThan(lease.token);
    next.finish();
    await next.ended;
  });

  // kills mutation: lost-lease-rejects
  it.each(FATAL)("a lease ends with %s, and its caller learns of it", async (_, fault) => {
    const { world, zk, first, lease, next } = await open();
    await fault(world, zk);
    await untilAborted(lease.signal);
    first.finish();
    const error = await first.ended;
    if (WITH_RESULT.includes(name)) {
      expect(error).toBeInstanceOf(recipes.LeaseLostError);
      expect(error).toMatchObject({ code: "LEASE_LOST", outcome: "unknown", cause: lease.signal.reason });
    }
    expect((await next.granted).token).toBeGreaterThan(lease.token);
    next.finish();
    await next.ended;
  });

  // kills mutation: close-tells-first
  it("a holder is notified before its closing client sends anything", async () => {
    const { zk, first, lease, next } = await open();
    let sentAtAbort: number | undefined;
    lease.signal.addEventListener("abort", () => {
      sentAtAbort = zk.stats.callsSent;
    });
    const sent = zk.stats.callsSent;
    const closed = zk.close();
    expect([sentAtAbort, lease.signal.reason]).toEqual([sent, expect.objectContaining({ code: "CLOSED" })]);
    first.finish();
    next.finish();
    await Promise.all([closed, first.ended, next.ended]);
  });
});

it("withLock rejects with the work's result if only its release finds that the znode was deleted", async () => {
  const { client, server } = await worldOfTest();
  const zk = await client();
  const work = async ({ path }: recipes.Lease) => {
    await zk.sync();
    server.pause("replies");
    zk.delete(path).catch(() => {});
    setImmediate(() => server.resume());
    return "booked";
  };
  const expected = { code: "LEASE_LOST", result: "booked", cause: { code: "NO_NODE" } };
  await expect(new recipes.Mutex(zk, "/it").withLock(work)).rejects.toMatchObject(expected);
});

it("withLock resolves if its work has given the lease up", async () => {
  const zk = await (await worldOfTest()).client();
  const { write } = new recipes.ReadWriteLock(zk, "/it");
  await write.withLock((lease) => lease.release());
  await write.withLock(async (lease) => (await lease.downgrade()).release());
});

describe.each(column("writer"))("the write of a %s", (_, writer) => {
  it.each(["a lost reply", "a lost reply and an expired session"])(
    "a write takes effect once after %s, or reports that its outcome is unknown",
    async (fault) => {
      const { client, server } = await worldOfTest();
      const zk = await client();
      const { sessionId } = zk;
      const { write, count } = writer(zk, "/it");
      await write({});
      const lost = server.loseNextReply({ opcode: OPCODE.multi, session: sessionId });
      const writing = write({}).catch((error: unknown) => error);
      await lost;
      if (fault === "a lost reply") {
        expect(await writing).not.toBeInstanceOf(Error);
      } else {
        await server.expireSession(sessionId);
      }
      const result = await writing;
      expect(isCoordinationError(result) ? result.outcome : "unknown").toBe("unknown");
      expect(await count()).toBe(2);
    },
  );
});

it.each<[string, (zk: Client, options: object) => unknown]>([
  ["Mutex", (zk, options) => new recipes.Mutex(zk, "/it", options)],
  ["Locks", (zk, options) => new recipes.Locks(zk, "/it", options)],
  ["ReadWriteLock", (zk, options) => new recipes.ReadWriteLock(zk, "/it", options)],
  ["Semaphore", (zk, options) => new recipes.Semaphore(zk, "/it", { ...options, limit: 1 })],
  ["LeaderLatch", (zk, options) => new recipes.LeaderLatch(zk, "/it", options)],
  ["LeaderSelector", (zk, options) => new recipes.LeaderSelector(zk, "/it", async () => {}, options)],
  [
    "consume",
    (zk, options) => new recipes.Queue(zk, "/it").consume(() => {}, { ...options, signal: AbortSignal.abort() }),
  ],
])("%s refuses the former loss policies with the upgrade step", async (_, create) => {
  const zk = await (await worldOfTest()).client();
  for (const lossPolicy of ["connection", "session"]) {
    await expect(async () => create(zk, { lossPolicy })).rejects.toThrow(/lossPolicy.*must be left out/);
  }
  await create(zk, { lossPolicy: "timeout" });
});

it("a latch refuses to close in silence", async () => {
  const zk = await (await worldOfTest()).client();
  const message = /must be left out.*deposed/;
  expect(() => new recipes.LeaderLatch(zk, "/it", { closeMode: "silent" } as object)).toThrow(message);
  await expect(new recipes.LeaderLatch(zk, "/it").close({ mode: "silent" } as object)).rejects.toThrow(message);
});
