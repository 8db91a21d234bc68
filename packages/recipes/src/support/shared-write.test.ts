import { once } from "node:events";
import { type Client, CoordinationError, retry } from "@rookery/client";
import { describe, expect, it, vi } from "vitest";
import { OPCODE, worldOfTest } from "../../test/world.ts";
import { Counter, JobQueue, Queue, textCodec } from "../index.ts";

const TEXT = { codec: textCodec };

function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

/** Calls `act` just before the client begins its second transaction from now on, and resolves then. */
function atSecondWrite(zk: Client, act: () => void): Promise<void> {
  const transaction = zk.transaction.bind(zk);
  return new Promise((resolve) => {
    vi.spyOn(zk, "transaction")
      .mockImplementationOnce(transaction)
      .mockImplementationOnce(() => {
        act();
        resolve();
        return transaction();
      });
  });
}

/** A queue whose znodes exist, so that each offer is one transaction. */
async function usedQueue(zk: Client): Promise<Queue<string>> {
  const queue = new Queue(zk, "/q", TEXT);
  await queue.offer("old");
  await queue.take();
  return queue;
}

async function itemsOf(queue: Queue<string>): Promise<string[]> {
  const items: string[] = [];
  for (let item = await queue.poll(); item !== undefined; item = await queue.poll()) items.push(item);
  return items;
}

describe("calls that wait together", () => {
  it("share one write of a counter, also across its objects, and each gets its own number", async () => {
    const zk = await (await worldOfTest()).client();
    const numbers = await Promise.all(range(100).map(() => new Counter(zk, "/n").increment()));
    expect(numbers).toEqual(range(100).map((at) => at + 1));
    expect(await zk.get("/n")).toMatchObject({ data: Buffer.from("100"), stat: { version: 1 } });
  });

  it("share no write across another call", async () => {
    const counter = new Counter(await (await worldOfTest()).client(), "/n");
    const add = () => counter.increment();
    const calls = [add(), add(), add(), counter.get(), add(), counter.set(10), add(), add()];
    expect(await Promise.all(calls)).toEqual([1, 2, 3, 3, 4, undefined, 11, 12]);
  });

  it("do not fail with one whose sum is too large", async () => {
    const counter = new Counter(await (await worldOfTest()).client(), "/n", { format: "int32" });
    const told = await Promise.allSettled([1, 1, 2 ** 31 - 1, 1].map((delta) => counter.add(delta)));
    expect(told).toMatchObject([
      { value: { value: 1 } },
      { value: { value: 2 } },
      { reason: { code: "BAD_ARGUMENTS", outcome: "not-applied" } },
      { value: { value: 3 } },
    ]);
  });

  it("do not fail with one whose job id is taken", async () => {
    const jobs = new JobQueue(await (await worldOfTest()).client(), "/jobs", TEXT);
    const added = await Promise.all([..."abbc"].map((jobId) => jobs.add(jobId, { jobId })));
    expect(added).toEqual([true, true, false, true]);
    expect([await jobs.take(), await jobs.take(), await jobs.take(), await jobs.poll()]).toEqual([..."abc", undefined]);
  });

  it("put their items in order, in requests that stay small", async () => {
    const zk = await (await worldOfTest()).client({ requestBytesMax: 50_000 });
    const queue = await usedQueue(zk);
    const items = range(40).map((at) => `${at}`.padEnd(5000));
    const { callsSent } = zk.stats;
    await Promise.all(items.map((item) => queue.offer(item)));
    // The first goes alone, and six fit into 32 KiB.
    expect(zk.stats.callsSent - callsSent).toBe(8);
    expect(await itemsOf(queue)).toEqual(items);
  });

  it("share no write across namespaces, whose paths differ", async () => {
    const zk = await (await worldOfTest()).client();
    const options = { ...TEXT, locksPath: "/locks" };
    const [outer, inner] = [new Queue(zk, "/app/q", options), new Queue(zk.namespace("/app"), "/q", options)];
    await zk.create("/q");
    await Promise.all([outer.offer("a"), outer.offer("b"), inner.offer("c")]);
    expect(await itemsOf(outer)).toEqual(["a", "b", "c"]);
  });

  it("count as writes of their tries in retry", async () => {
    const counter = new Counter(await (await worldOfTest()).client(), "/n");
    const failing = () =>
      retry(async () => {
        await counter.increment();
        throw new CoordinationError("CONNECTION_LOSS", "a later step has failed");
      });
    const told = await Promise.allSettled(range(3).map(failing));
    expect(told).toMatchObject(range(3).map(() => ({ reason: { outcome: "unknown" } })));
    expect(await counter.get()).toBe(3);
  });
});

describe("a caller that gives up a shared write", () => {
  // kills mutation: shared-stops-unsent
  it("leaves nothing behind if the write is not sent yet", async () => {
    const { server, client } = await worldOfTest();
    const zk = await client();
    const queue = await usedQueue(zk);
    server.refuseConnections(true);
    await Promise.all([once(zk.events, "state"), server.dropConnections()]);
    const [first, second] = [new AbortController(), new AbortController()];
    const shared = atSecondWrite(zk, () => {});
    const given = Promise.allSettled([queue.offer("a", first), queue.offer("b", second)]);
    const kept = [queue.offer("c"), queue.offer("d")];
    await vi.waitFor(() => expect(zk.transaction).toHaveBeenCalledOnce());
    first.abort();
    await shared;
    second.abort();
    expect(await given).toMatchObject(range(2).map(() => ({ reason: { code: "ABORTED", outcome: "not-applied" } })));
    server.heal();
    await Promise.all(kept);
    expect(await itemsOf(queue)).toEqual(["c", "d"]);
  });

  // kills mutation: shared-in-doubt, shared-followed-up
  it("learns that it may have been applied, while the others learn that it was", async () => {
    const { server, client } = await worldOfTest();
    const zk = await client();
    const queue = await usedQueue(zk);
    const stop = new AbortController();
    const shared = atSecondWrite(zk, () => {
      void server.loseNextReply({ opcode: OPCODE.multi });
      server.refuseConnections(true);
    });
    const [a, b, c] = [queue.offer("a"), queue.offer("b", stop), queue.offer("c")];
    await Promise.all([a, shared, once(zk.events, "state")]);
    stop.abort();
    await expect(b).rejects.toMatchObject({ code: "ABORTED", outcome: "unknown" });
    server.heal();
    await c;
    expect(await itemsOf(queue)).toEqual(["a", "b", "c"]);
  });

  it("fails no other by interrupting the creation of the queue", async () => {
    const zk = await (await worldOfTest()).client();
    const queue = new Queue(zk, "/q", TEXT);
    const stop = new AbortController();
    const create = zk.create.bind(zk);
    vi.spyOn(zk, "create").mockImplementation((path, ...rest) => {
      const creating = create(path, ...rest);
      if (path === "/q") stop.abort();
      return creating;
    });
    const told = await Promise.allSettled([queue.peek(), queue.offer("a", stop), queue.offer("b")]);
    expect(told.slice(1)).toMatchObject([
      { reason: { code: "ABORTED", outcome: "not-applied" } },
      { status: "fulfilled" },
    ]);
    expect(await itemsOf(queue)).toEqual(["b"]);
  });

  it("is not repeated by retry if the write may have been applied", async () => {
    const { server, client } = await worldOfTest();
    const zk = await client();
    const queue = await usedQueue(zk);
    const stop = new AbortController();
    const shared = atSecondWrite(zk, () => {
      void server.loseNextReply({ opcode: OPCODE.multi });
      server.refuseConnections(true);
    });
    const kept = [queue.offer("a"), queue.offer("b")];
    const attempt = vi.fn(async () => {
      await queue.offer("c", stop).catch(() => {});
      throw new CoordinationError("CONNECTION_LOSS", "a later step has failed");
    });
    const retried = retry(attempt, { retries: 1 });
    await Promise.all([shared, once(zk.events, "state")]);
    stop.abort();
    await expect(retried).rejects.toMatchObject({ outcome: "unknown" });
    expect(attempt).toHaveBeenCalledOnce();
    server.heal();
    await Promise.all(kept);
  });

  it("gets its result if the reply comes within the grace period", async () => {
    const zk = await (await worldOfTest()).client();
    const queue = await usedQueue(zk);
    const stop = new AbortController();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    using _ = { [Symbol.dispose]: () => void vi.useRealTimers() };
    const shared = atSecondWrite(zk, () => {});
    const offers = Promise.all([queue.offer("a"), queue.offer("b"), queue.offer("c", stop)]);
    await shared;
    stop.abort();
    await offers;
    expect(await itemsOf(queue)).toEqual(["a", "b", "c"]);
  });
});
