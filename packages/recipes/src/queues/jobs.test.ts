/** Interruptions, crashes, time limits, events and counts. */
import type { Client } from "@rookery/client";
import { afterEach, describe, expect, it, vi } from "vitest";
import { OPCODE, untilAborted, type World, worldOfTest } from "../../test/world.ts";
import { textCodec } from "../support/codec.ts";
import { Deferred } from "../support/deferred.ts";
import { type BaseQueue, type ConsumeOptions, type ItemContext, JobQueue, PriorityQueue, Queue } from "./index.ts";

const text = { codec: textCodec };
const ITEM = "/q/qn-0000000000";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** The names of a queue's events, with the attempts. */
function eventsOf(queue: BaseQueue<string>): string[] {
  const seen: string[] = [];
  for (const name of ["started", "completed", "failed", "interrupted", "deadLettered"] as const)
    queue.events.on(name, ({ attempt }: { attempt: number }) => void seen.push(`${name} ${attempt}`));
  return seen;
}

/** A worker that dies once it has begun `count` jobs. Resolves with them. */
async function crash({ client }: World, count: number, options: ConsumeOptions = {}): Promise<string[]> {
  const zk = await client();
  const begun: string[] = [];
  const work = (job: string, { signal }: ItemContext) => {
    if (begun.push(job) === count) void zk.close();
    return untilAborted(signal);
  };
  await expect(new Queue(zk, "/q", text).consume(work, options)).rejects.toMatchObject({ code: "CLOSED" });
  await zk.close();
  return begun;
}

/** Consumes until the handler was called `count` times. */
async function take(queue: BaseQueue<string>, count: number, options: ConsumeOptions = {}): Promise<string[]> {
  const stop = new AbortController();
  const seen: string[] = [];
  const work = (job: string) => void (seen.push(job) === count && stop.abort());
  await queue.consume(work, { ...options, signal: stop.signal });
  return seen;
}

// kills mutation: job-interruption
describe("an interruption", () => {
  it("an interruption by the consumer's own signal uses up no attempt", async () => {
    const zk = await (await worldOfTest()).client();
    const queue = new Queue(zk, "/q", text);
    const events = eventsOf(queue);
    await queue.offer("job");
    const stop = new AbortController();
    const work = () => {
      stop.abort();
      throw new Error("the request failed", { cause: stop.signal.reason });
    };
    await queue.consume(work, { signal: stop.signal, attemptsMax: 1 });
    expect(events).toEqual(["started 1", "interrupted 1"]);
    expect(await queue.counts()).toEqual({ waiting: 1, delayed: 0, active: 0, retrying: 0, failed: 0 });
  });

  it("an interruption of the handler's own call uses up no attempt, although the lock outlasts it", async () => {
    const { client, server } = await worldOfTest();
    const zk = await client();
    const queue = new Queue(zk, "/q", text);
    const events = eventsOf(queue);
    await queue.offer("job");
    const stop = new AbortController();
    const work = async () => {
      stop.abort();
      void server.loseNextReply({ opcode: OPCODE.setData });
      await zk.set("/q", "");
    };
    await queue.consume(work, { signal: stop.signal, attemptsMax: 1 });
    expect(events).toEqual(["started 1", "interrupted 1"]);
  });

  it("an interruption is no crash once it is reported, although another consumer has taken over", async () => {
    const { client } = await worldOfTest();
    const a = await client();
    const b = await client();
    const first = new Queue(a, "/q", text);
    const second = new Queue(b, "/q", text);
    await first.offer("job");
    const stopFirst = new AbortController();
    const stopSecond = new AbortController();
    const takenOver = new Deferred<void>();
    let other: Promise<void> | undefined;
    const takeOver = async () => {
      takenOver.resolve();
      await interrupted;
      stopSecond.abort();
      throw stopSecond.signal.reason;
    };
    const interrupted: Promise<void> = first.consume(async (_, { signal }) => {
      stopFirst.abort();
      await b.delete("/q-locks/qn-0000000000");
      other = second.consume(takeOver, stopSecond);
      await Promise.all([takenOver.promise, untilAborted(signal)]);
      throw signal.reason;
    }, stopFirst);
    await interrupted;
    await other;
    expect(await take(first, 1, { crashesMax: 1 })).toEqual(["job"]);
  });

  // kills mutation: job-fence
  it("an interrupted handler's late success deletes neither the item nor the lock of the consumer that took over", async () => {
    const { client } = await worldOfTest();
    const a = await client();
    const b = await client();
    await new Queue(b, "/q").offer("job");
    const stopFirst = new AbortController();
    const stopSecond = new AbortController();
    const takenOver = new Deferred<void>();
    let other: Promise<void> | undefined;
    // The event of the deletion is still on its way when the first handler ends.
    const exists = a.exists.bind(a);
    vi.spyOn(a, "exists").mockImplementation((path) => exists(path));
    await new Queue(a, "/q").consume(async () => {
      stopFirst.abort();
      await b.delete("/q-locks/qn-0000000000");
      const hold = () => {
        takenOver.resolve();
        return untilAborted(stopSecond.signal);
      };
      other = new Queue(b, "/q").consume(hold, stopSecond);
      await takenOver.promise;
    }, stopFirst);
    expect((await b.exists("/q-locks/qn-0000000000"))?.ephemeralOwner).toBe(b.sessionId);
    expect(await b.exists(ITEM)).toBeDefined();
    stopSecond.abort();
    await other;
    expect(await b.exists(ITEM)).toBeUndefined();
  });
});

describe("a job that kills its workers", () => {
  it("a job that kills its workers becomes a dead letter after crashesMax of them, with no attempt counted, and the next job is done", async () => {
    const world = await worldOfTest();
    const queue = new Queue(await world.client(), "/q", text);
    const events = eventsOf(queue);
    await queue.offerAll(["huge", "small"]);
    for (let deaths = 0; deaths < 5; deaths++) expect(await crash(world, 1, { attemptsMax: 1 })).toEqual(["huge"]);
    expect(await take(queue, 1)).toEqual(["small"]);
    expect(events).toEqual(["deadLettered 1", "started 1", "completed 1"]);
    const error = expect.stringContaining("5 workers crashed");
    expect(await queue.failures()).toMatchObject([{ item: "huge", attempts: 0, crashes: 5, error }]);
  });

  // kills mutation: job-alone
  it("a job that kills its workers runs alone during its last run", async () => {
    const world = await worldOfTest();
    const queue = new Queue(await world.client(), "/q", text);
    await queue.offer("huge");
    await crash(world, 1);
    await queue.offer("new");
    const stop = new AbortController();
    const events: string[] = [];
    const work = async (job: string) => {
      events.push(`${job} begins`);
      // More round trips than the start of another job takes.
      for (let calls = 0; calls < 10; calls++) await queue.size();
      events.push(`${job} ends`);
      if (job === "new") stop.abort();
    };
    await queue.consume(work, { crashesMax: 2, concurrency: 3, signal: stop.signal });
    expect(events).toEqual(["huge begins", "huge ends", "new begins", "new ends"]);
  });

  it("a job that kills its workers causes no other job to become a dead letter", async () => {
    const world = await worldOfTest();
    const queue = new Queue(await world.client(), "/q", text);
    const options = { crashesMax: 2, concurrency: 3 };
    await queue.offerAll(["before", "huge", "after"]);
    await crash(world, 3, options);
    const zk = await world.client();
    let running = 0;
    const work = async (job: string) => {
      expect(++running).toBe(1);
      for (let calls = 0; calls < 5; calls++) await zk.sync("/");
      if (job === "huge") await zk.close();
      running--;
    };
    await expect(new Queue(zk, "/q", text).consume(work, options)).rejects.toMatchObject({ code: "CLOSED" });
    eventsOf(queue);
    expect(await take(queue, 1, options)).toEqual(["after"]);
    expect(await queue.failures()).toMatchObject([{ item: "huge" }]);
  });

  it("a job that kills its workers does not count against a later item with the same name, after the queue was deleted", async () => {
    const world = await worldOfTest();
    const zk = await world.client();
    const queue = new Queue(zk, "/q", text);
    await queue.offer("huge");
    await crash(world, 1);
    await zk.deleteRecursive("/q");
    await queue.offer("new");
    expect(await take(queue, 1, { crashesMax: 1 })).toEqual(["new"]);
  });

  it("a job that kills its workers leaves no state behind when another program takes it", async () => {
    const world = await worldOfTest();
    const zk = await world.client();
    const queue = new Queue(zk, "/q", text);
    await queue.offerAll(["huge", "next"]);
    await crash(world, 1);
    await zk.delete(ITEM);
    await take(queue, 1);
    expect((await world.children("/q-locks")).filter((name) => !name.endsWith("-mark"))).toEqual([]);
  });
});

it("a job that outlasts jobTimeoutMs has failed, even if its handler never ends", async () => {
  const queue = new Queue(await (await worldOfTest()).client(), "/q", text);
  const events = eventsOf(queue);
  await queue.offerAll(["hangs", "quick"]);
  const stop = new AbortController();
  const signals: AbortSignal[] = [];
  const work = (job: string, { signal }: ItemContext) => {
    signals.push(signal);
    return job === "hangs" ? new Promise(() => {}) : stop.abort();
  };
  const jobTimeoutMs = (job: string) => (job === "hangs" ? 1 : undefined);
  await queue.consume(work, { signal: stop.signal, jobTimeoutMs, attemptsMax: 1, failurePauseMs: 0 });
  expect(signals.map(({ reason }) => reason?.code)).toEqual(["TIMEOUT", undefined]);
  expect(events).toEqual(["started 1", "deadLettered 1", "failed 1", "started 1", "completed 1"]);
  expect((await queue.failures())[0]?.error).toContain("took longer than 1 ms");
});

it("a job that keeps failing does not starve the jobs behind it", async () => {
  const queue = new PriorityQueue(await (await worldOfTest()).client(), "/q", text);
  await queue.offerAll(["bad", "good"]);
  const stop = new AbortController();
  const work = (job: string) => (job === "bad" ? Promise.reject("no") : stop.abort());
  await queue.consume(work, { signal: stop.signal, failurePauseMs: 0, onFailure: () => "retry" });
  expect(await queue.counts()).toMatchObject({ waiting: 0, retrying: 1 });
});

describe("a priority queue is listed once", () => {
  const listings = (zk: Client) => {
    const childPages = vi.spyOn(zk, "childPages");
    return () => childPages.mock.calls.filter(([path]) => path === "/q").length;
  };

  it("a consumer lists a priority queue once, while jobs keep coming", async () => {
    const { client } = await worldOfTest();
    const zk = await client();
    const producer = new PriorityQueue(await client(), "/q", text);
    await producer.offerAll(["a", "b", "c"]);
    const count = listings(zk);
    const stop = new AbortController();
    const seen: string[] = [];
    await new PriorityQueue(zk, "/q", text).consume(async (job) => {
      if (seen.push(job) === 6) stop.abort();
      if (job.length === 1) await producer.offer(`after ${job}`, { priority: seen.length });
    }, stop);
    expect(seen).toEqual(["a", "after a", "b", "after b", "c", "after c"]);
    expect(count()).toBe(1);
  });

  it("take lists a priority queue once, while items of known priorities keep coming", async () => {
    const { client } = await worldOfTest();
    const zk = await client();
    const producer = new PriorityQueue(await client(), "/q", text);
    await producer.offerAll(["a", "b", "c"]);
    await producer.offer("urgent", { priority: 1 });
    const count = listings(zk);
    const queue = new PriorityQueue(zk, "/q", text);
    const seen = [await queue.take(), await queue.take()];
    await producer.offer("d");
    await producer.offer("urgent again", { priority: 1 });
    seen.push(await queue.take(), await queue.take());
    expect(count()).toBe(1);
    await producer.offer("a new priority", { priority: 2 });
    seen.push(await queue.take(), await queue.take(), await queue.take());
    expect(seen).toEqual(["urgent", "a", "urgent again", "b", "a new priority", "c", "d"]);
  });
});

describe("dead letters", () => {
  async function withDeadLetters(count: number) {
    const zk = await (await worldOfTest()).client();
    const all = zk.transaction().create("/q-failed");
    for (let at = 0; at < count; at++) {
      const path = `/q-failed/qn-${String(at).padStart(10, "0")}-a`;
      all.create(path, String(at));
      if (at !== 3) all.create(`${path}/reason`, JSON.stringify({ error: at % 2 === 0 ? "even" : "odd", attempts: 1 }));
    }
    await all.commit();
    return { zk, queue: new Queue(zk, "/q", text) };
  }

  it("dead letters keep an item that does not fit into one request together with its error", async () => {
    const queue = new Queue(await (await worldOfTest()).client({ requestBytesMax: 10_000 }), "/q", text);
    const item = "i".repeat(9000);
    const error = "e".repeat(3000);
    await queue.offer(item);
    const stop = new AbortController();
    queue.events.once("failed", () => stop.abort());
    await queue.consume(() => Promise.reject(error), { signal: stop.signal, attemptsMax: 1 });
    expect([await queue.size(), await queue.failures()]).toMatchObject([0, [{ item, error }]]);
  });

  it("dead letters are read page by page, with a bounded number of calls in flight", async () => {
    const { zk, queue } = await withDeadLetters(150);
    const first = await queue.failures({ limit: 40 });
    expect(await queue.discard(first[39] as { path: string })).toBe(true);
    const rest = await queue.failures({ after: first.at(-1) });
    expect([...first, ...rest].map(({ item }) => Number(item))).toEqual(Array.from({ length: 150 }, (_, at) => at));
    let most = 0;
    const get = zk.get.bind(zk);
    vi.spyOn(zk, "get").mockImplementation((path, options) => {
      most = Math.max(most, zk.stats.inFlight + zk.stats.waiting);
      return get(path, options);
    });
    await queue.failures();
    expect(most).toBeLessThanOrEqual(64);
  });

  it("dead letters are restored and discarded in bulk, each once although two operators try", async () => {
    const { queue } = await withDeadLetters(80);
    const even = { where: ({ error }: { error: string }) => error === "even" };
    const [one, other] = await Promise.all([queue.restoreAll(even), queue.restoreAll(even)]);
    expect(one + other).toBe(40);
    expect(await queue.counts()).toMatchObject({ waiting: 40, failed: 40 });
    expect(await queue.discardAll()).toBe(40);
    expect(await queue.counts()).toMatchObject({ waiting: 40, failed: 0 });
  });
});

describe("a job queue", () => {
  async function open(): Promise<JobQueue<string>> {
    return new JobQueue(await (await worldOfTest()).client(), "/q", text);
  }

  it("a job queue gives due jobs by priority, and takes over the items of older queues", async () => {
    const queue = await open();
    await new Queue(queue.client, "/q").offer("old");
    await new PriorityQueue(queue.client, "/q").offer("old and urgent", { priority: 5 });
    await queue.add("later", { priority: 0, delayMs: 3_600_000 });
    await queue.add("new");
    await queue.add("urgent", { priority: 1, notBefore: new Date(1) });
    expect(await queue.counts()).toMatchObject({ waiting: 4, delayed: 1 });
    expect(await take(queue, 4)).toEqual(["urgent", "old and urgent", "old", "new"]);
  });

  it.each(["order/7", ".", "ü-0000000001", "50% \u0000"])(
    "a job queue has only one job with the id %j until that is done",
    async (jobId) => {
      const queue = await open();
      const other = new JobQueue(queue.client.namespace("/"), "/q", text);
      expect(await Promise.all([queue.add("a", { jobId }), other.add("b", { jobId })])).toEqual([true, false]);
      const stop = new AbortController();
      let seen: unknown[] = [];
      await queue.consume(async (job, context) => {
        seen = [job, context.jobId, await queue.add("c", { jobId }), await queue.remove(jobId)];
        stop.abort();
      }, stop);
      expect(seen).toEqual(["a", jobId, false, false]);
      expect([await queue.has(jobId), await queue.add("d", { jobId }), await queue.has(jobId)]).toEqual([
        false,
        true,
        true,
      ]);
      expect([await queue.poll(), await queue.add("e", { jobId })]).toEqual(["d", true]);
      expect([await queue.remove(jobId), await queue.has(jobId), await queue.size()]).toEqual([true, false, 0]);
    },
  );

  it("a job queue keeps the id of a requeued job, frees that of a dead letter, and restores no duplicate", async () => {
    const queue = await open();
    await queue.add("first", { jobId: "id" });
    for (const decision of ["requeue", "fail"] as const) {
      expect(await queue.has("id")).toBe(true);
      const stop = new AbortController();
      queue.events.once("failed", () => stop.abort());
      await queue.consume(() => Promise.reject("no"), { signal: stop.signal, onFailure: () => decision });
    }
    expect(await queue.add("second", { jobId: "id" })).toBe(true);
    expect([await queue.restoreAll(), await queue.take(), await queue.restoreAll()]).toEqual([0, "second", 1]);
    expect(await queue.has("id")).toBe(true);
  });

  it("a job queue recovers from a job or an id that was deleted with another tool", async () => {
    const queue = await open();
    await queue.add("a", { jobId: "a" });
    await queue.add("b", { jobId: "b" });
    await queue.client.delete("/q/ids/a");
    expect(await take(queue, 1)).toEqual(["a"]);
    const [name] = (await queue.client.getChildren("/q")).children.filter((each) => each !== "ids");
    await queue.client.delete(`/q/${name}`);
    expect([await queue.remove("b"), await queue.add("b", { jobId: "b" })]).toEqual([false, true]);
  });

  // kills mutation: schedule-once
  it("a job queue fires a schedule once for all workers, and once for all times that were missed", async () => {
    const { client } = await worldOfTest();
    const queues = await Promise.all([1, 2, 3].map(async () => new JobQueue(await client(), "/q", text)));
    const [queue, late] = queues as [JobQueue<string>, JobQueue<string>];
    vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2030-03-28T12:00:00Z") });
    const timing = { cron: "0 8 * * *", timeZone: "Europe/Paris" };
    await Promise.all(queues.map((each) => each.schedule("daily", "report", timing)));
    vi.setSystemTime(Date.parse("2030-03-30T12:00:00Z"));
    await queue.schedule("daily", "report", timing);
    const next = async () => (await queue.schedules()).map(({ nextMs }) => new Date(nextMs).toISOString());
    expect(await next()).toEqual(["2030-03-29T07:00:00.000Z"]);
    const stop = new AbortController();
    const seen: string[] = [];
    const consume = (each: JobQueue<string>) => each.consume((job) => void seen.push(job), stop);
    // One worker finds the schedule due in its cache, and reads it only after another has fired it.
    const isDue = new Deferred<void>();
    const isFired = new Deferred<void>();
    const exists = late.client.exists.bind(late.client);
    vi.spyOn(late.client, "exists").mockImplementation(async (path, options) => {
      if (path === "/q/schedules" && options?.signal !== undefined) {
        isDue.resolve();
        await isFired.promise;
      }
      return exists(path, options);
    });
    const consuming = [consume(late)];
    await isDue.promise;
    consuming.push(...queues.filter((each) => each !== late).map(consume));
    await vi.waitFor(() => expect(seen).toContain("report"));
    isFired.resolve();
    // Firing takes three requests, and replies keep their order.
    for (let trip = 0; trip < 4; trip++) await exists("/q");
    stop.abort();
    await Promise.all(consuming);
    expect([seen, await queue.size(), await next()]).toEqual([["report"], 0, ["2030-03-31T06:00:00.000Z"]]);
    expect([await queue.unschedule("daily"), await queue.unschedule("daily"), await next()]).toEqual([true, false, []]);
  });

  it("a job queue skips the times of a schedule with an id while its job is there", async () => {
    const queue = await open();
    const stop = new AbortController();
    const consuming = queue.consume(() => {}, { signal: stop.signal, concurrency: () => 0 });
    await queue.schedule("often", "job", { everyMs: 5, jobId: "often" });
    await expect.poll(async () => (await queue.client.exists("/q/schedules/often"))?.version).toBeGreaterThan(2);
    stop.abort();
    await consuming;
    expect(await queue.size()).toBe(1);
  });

  it.each([
    {},
    { everyMs: 1, cron: "* * * * *" },
    { cron: "61 * * * *" },
    { cron: "0 0 31 2 *" },
    { cron: "* * * * *", timeZone: "Mars/Base" },
  ])("a job queue refuses the schedule %j", async (timing) => {
    await expect((await open()).schedule("s", "job", timing)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });
});
