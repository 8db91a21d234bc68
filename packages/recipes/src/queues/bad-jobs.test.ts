/** One bad job, or one worker with a wrong clock, does not stop the others. */
import { type Client, Permission } from "@rookery/client";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { untilAborted, worldOfTest } from "../../test/world.ts";
import { textCodec } from "../support/codec.ts";
import { type BaseQueue, type ConsumeOptions, type ItemContext, JobQueue, Queue } from "./index.ts";

const text = { codec: textCodec };
const ITEM = "/q/qn-0000000000";
const DAY_MS = 86_400_000;

afterEach(() => void vi.restoreAllMocks());

/** Consumes until the job `last` has run. Other jobs go to `other`. Resolves with all runs. */
async function consumeUntil(
  queue: BaseQueue<string>,
  last: string,
  other: (job: string, context: ItemContext) => unknown = () => {},
  options: ConsumeOptions = {},
): Promise<string[]> {
  const stop = new AbortController();
  const runs: string[] = [];
  const work = async (job: string, context: ItemContext) => {
    runs.push(job);
    if (job === last) stop.abort();
    else await other(job, context);
  };
  await queue.consume(work, { ...options, signal: stop.signal });
  return runs;
}

it.each(["retry", "fail", "requeue", "release", "delete"] as const)(
  "the decision %s does not idle the worker",
  async (decision) => {
    const queue = new Queue(await (await worldOfTest()).client(), "/q", text);
    await queue.offerAll(["bad", "good"]);
    const other = async (job: string) => {
      if (job === "bad") throw new Error("no");
      // This one queues behind a requeued job.
      await queue.offer("last");
    };
    const options = { failurePauseMs: DAY_MS, onFailure: () => decision };
    expect(await consumeUntil(queue, "last", other, options)).toEqual(["bad", "good", "last"]);
  },
);

describe("a job that loses its lock at every run", () => {
  const loseLock = async (zk: Client, { path, signal }: ItemContext) => {
    await zk.delete(path.replace("/q/", "/q-locks/"));
    await untilAborted(signal);
    signal.throwIfAborted();
  };

  it("a job that loses its lock at every run lets the less urgent jobs run, and is not blamed", async () => {
    const zk = await (await worldOfTest()).client();
    const queue = new JobQueue(zk, "/q", text);
    await queue.add("bad", { priority: 1 });
    await queue.add("good");
    await consumeUntil(queue, "good", (_, context) => loseLock(zk, context), { crashesMax: 1, attemptsMax: 1 });
    expect(await queue.counts()).toMatchObject({ waiting: 1, failed: 0 });
  });

  it("a job that loses its lock at every run becomes a dead letter if it has blocked the event loop", async () => {
    const zk = await (await worldOfTest()).client({ sessionTimeoutMs: 40_000 });
    const queue = new Queue(zk, "/q", text);
    await queue.offerAll(["bad", "good"]);
    queue.events.on("deadLettered", () => {});
    // The consumer blames a lost lock on the job if the event loop stalled for a third of this.
    const timeout = vi.spyOn(zk, "sessionTimeoutMs", "get").mockReturnValue(40_000);
    queue.events.on("started", () => timeout.mockReturnValueOnce(30));
    const block = (_: string, context: ItemContext) => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
      return loseLock(zk, context);
    };
    expect(await consumeUntil(queue, "good", block, { crashesMax: 2 })).toEqual(["bad", "bad", "good"]);
    expect(await queue.failures()).toMatchObject([{ item: "bad", crashes: 2 }]);
  });
});

describe.each([
  { flaw: "forbids reading", code: "NO_AUTH", data: "bad", perms: Permission.ADMIN },
  { flaw: "is longer than a reply may be", code: "REPLY_TOO_LARGE", data: "x".repeat(5000), perms: 31 },
])("a job that $flaw", ({ code, data, perms }) => {
  async function queueWithIt() {
    const world = await worldOfTest();
    const zk = await world.client({ replyBytesMax: 2000 });
    const queue = new Queue(zk, "/q", text);
    await queue.offerAll([data, "good"]);
    await zk.setAcl(ITEM, [{ perms, scheme: "world", id: "anyone" }]);
    // The test's clean-up cannot delete what it may not read.
    onTestFinished(() => zk.delete(ITEM));
    return { world, queue };
  }

  it("consume skips an unreadable job, with a warning", async () => {
    const { world, queue } = await queueWithIt();
    const warning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    expect(await consumeUntil(queue, "good")).toEqual(["good"]);
    expect(warning).toHaveBeenCalledWith(expect.stringContaining(`${ITEM} is skipped`), expect.anything());
    expect([
      await world.children("/q"),
      await world.children("/q-locks").then((names) => names.filter((name) => !name.endsWith("-mark"))),
    ]).toEqual([["qn-0000000000"], []]);
  });

  it("peek and poll fail on an unreadable job only if there is no other", async () => {
    const { queue } = await queueWithIt();
    expect([await queue.peek(), await queue.poll()]).toEqual(["good", "good"]);
    await expect(queue.poll()).rejects.toMatchObject({ code });
  });
});

it.each(["release", "requeue"] as const)("two consumers do not spin on a job that they %s", async (decision) => {
  const world = await worldOfTest();
  const zk = await world.client();
  const queues = [new Queue(zk, "/q", text), new Queue(await world.client(), "/q", text)] as const;
  const stop = new AbortController();
  let failures = 0;
  for (const queue of queues) queue.events.on("failed", () => failures++);
  const work = (job: string) => (job === "bad" ? Promise.reject(new Error("no")) : undefined);
  const options = { signal: stop.signal, failurePauseMs: DAY_MS, onFailure: () => decision };
  await zk.ensurePath("/q-locks");
  await queues[0].offer("bad");
  const consuming = queues.map((queue) => queue.consume(work, options));
  await expect.poll(() => failures, { timeout: 20_000 }).toBeGreaterThanOrEqual(2);
  // These round trips give a spinning job the time to show itself.
  for (let trip = 0; trip < 50; trip++) await zk.set("/q", "");
  stop.abort();
  await Promise.all(consuming);
  expect(failures).toBe(2);
  // A run creates and deletes a lock and a state. Each consumer may lock each of the three names of a requeued job.
  expect((await zk.exists("/q-locks"))?.cversion).toBeLessThanOrEqual(24);
});

it("a job is retried with its own data, whatever its handler has done to the buffer", async () => {
  const queue = new Queue(await (await worldOfTest()).client(), "/q");
  await queue.offer("data");
  const stop = new AbortController();
  const seen: string[] = [];
  const work = (job: Buffer) => {
    if (seen.push(job.toString()) === 2) stop.abort();
    job.fill(0);
    throw new Error("no");
  };
  await queue.consume(work, { signal: stop.signal, attemptsMax: 2, failurePauseMs: 0, onFailure: () => "retry" });
  await queue.restoreAll({ where: ({ item }) => Boolean(item?.fill(0)) });
  expect([...seen, `${await queue.poll()}`]).toEqual(["data", "data", "data"]);
});

describe("after a worker whose clock was a day ahead", () => {
  async function edit(zk: Client, path: string, change: (stored: Record<string, number>) => object): Promise<void> {
    const stored = JSON.parse((await zk.get(path)).data.toString());
    await zk.set(path, JSON.stringify({ ...stored, ...change(stored) }));
  }

  it.each([{ everyMs: 20 }, { cron: "* * * * * *" }])(
    "a schedule of %j continues after a worker whose clock was a day ahead",
    async (timing) => {
      const zk = await (await worldOfTest()).client();
      const queue = new JobQueue(zk, "/q", text);
      await queue.schedule("s", "tick", timing);
      await edit(zk, "/q/schedules/s", () => ({ nextMs: Date.now() + DAY_MS }));
      expect(await consumeUntil(queue, "tick")).toEqual(["tick"]);
    },
  );

  it("a backoff is not lengthened by a worker whose clock was a day ahead", async () => {
    const zk = await (await worldOfTest()).client();
    const queue = new Queue(zk, "/q", text);
    await queue.offer("job");
    const stop = new AbortController();
    const onFailure = () => {
      stop.abort();
      return "retry" as const;
    };
    await queue.consume(() => Promise.reject(new Error("no")), { signal: stop.signal, failurePauseMs: 20, onFailure });
    await edit(zk, "/q-locks/qn-0000000000.state", ({ notBeforeMs = 0, writtenMs = 0 }) => ({
      notBeforeMs: notBeforeMs + DAY_MS,
      writtenMs: writtenMs + DAY_MS,
    }));
    expect(await queue.take()).toBe("job");
  });
});

it("a schedule whose timing changes keeps a run that is due, and no other", async () => {
  const queue = new JobQueue(await (await worldOfTest()).client(), "/q", text);
  const nextMs = async () => (await queue.schedules())[0]?.nextMs ?? 0;
  await queue.schedule("s", "tick", { everyMs: DAY_MS });
  await queue.schedule("s", "tick", { everyMs: 1 });
  const dueMs = await nextMs();
  await expect.poll(() => Date.now()).toBeGreaterThan(dueMs);
  await queue.schedule("s", "tick", { everyMs: DAY_MS });
  expect(await nextMs()).toBe(dueMs);
  expect(await consumeUntil(queue, "tick")).toEqual(["tick"]);
});
