/** What becomes of items whose handler throws. */
import { type Client, CoordinationError, isCoordinationError, Permission } from "@rookery/client";
import { afterEach, describe, expect, it, vi } from "vitest";
import { OPCODE, worldOfTest } from "../../test/world.ts";
import { textCodec } from "../support/codec.ts";
import { Deferred } from "../support/deferred.ts";
import { type ConsumeOptions, DelayQueue, type ItemContext, PriorityQueue, Queue } from "./index.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

describe("an item whose handler throws", () => {
  it("an item whose handler throws stays locked by the next consumer when the reply to its release was lost", async () => {
    const { client, server } = await worldOfTest();
    const zk = await client();
    const other = await client();
    const queue = new Queue(zk, "/queue");
    await queue.offer("bad");
    const stop = new AbortController();
    const lost = new Deferred<unknown>();
    const fail = () => {
      server.refuseConnections(true);
      void server.loseNextReply({ opcode: OPCODE.multi }).then((reply) => lost.resolve(reply));
      throw new Error("no");
    };
    const consuming = queue.consume(fail, {
      signal: stop.signal,
      failurePauseMs: 0,
      onFailure: () => "release",
    });
    await lost.promise;
    const { path } = await other.create("/queue-locks/qn-0000000000", "other", { mode: "ephemeral" });
    server.heal();
    await zk.sync("/").catch(() => zk.sync("/"));
    stop.abort();
    await consuming;
    expect((await other.get(path)).data.toString()).toBe("other");
  });

  it.each([1, 2])(
    "an item whose handler throws is free for others when an ACL forbids recording its failure (attemptsMax: %i)",
    async (attemptsMax) => {
      const zk = await (await worldOfTest()).client();
      const acl = [{ scheme: "world", id: "anyone", perms: Permission.READ }];
      await zk.create("/queue");
      await zk.create("/queue/qn-", "bad", { sequential: true, acl });
      await zk.create("/closed", "", { acl });
      const queue = new Queue(zk, "/queue", { failedPath: "/closed/failed" });
      await queue.offer("good");
      const problems: unknown[] = [];
      queue.events.on("problem", (error) => problems.push(error));
      const stop = new AbortController();
      const work = (item: Buffer) => (`${item}` === "good" ? stop.abort() : Promise.reject(new Error("no")));
      await queue.consume(work, { signal: stop.signal, attemptsMax, onFailure: () => "retry" });
      expect(problems[0]).toMatchObject({ code: "NO_AUTH" });
      expect(await zk.exists("/queue-locks/qn-0000000000")).toBeUndefined();
    },
  );

  it("an item whose handler throws is tried again by a consumer that may not write to it", async () => {
    const { client } = await worldOfTest();
    const acl = [{ scheme: "world", id: "anyone", perms: Permission.READ }];
    const zk = await client();
    await zk.create("/queue");
    await zk.create("/queue/qn-", "bad", { sequential: true, acl });
    const stop = new AbortController();
    let times = 0;
    const work = () => (++times < 3 ? Promise.reject(new Error("no")) : stop.abort());
    await new Queue(zk, "/queue").consume(work, { signal: stop.signal, failurePauseMs: 1, onFailure: () => "retry" });
    expect(times).toBe(3);
  });

  it("an item whose handler throws is tried again in a queue whose ACL lets nobody write", async () => {
    const { client } = await worldOfTest();
    const acl = [{ scheme: "world", id: "anyone", perms: Permission.READ | Permission.CREATE | Permission.DELETE }];
    const zk = await client();
    const queue = new Queue(zk, "/queue", { codec: textCodec, acl });
    await zk.create("/queue");
    await zk.create("/queue/qn-", "bad", { sequential: true, acl });
    const stop = new AbortController();
    let times = 0;
    const work = () => (++times < 3 ? Promise.reject(new Error("no")) : stop.abort());
    await queue.consume(work, { signal: stop.signal, failurePauseMs: 1, onFailure: () => "retry" });
    expect(times).toBe(3);
    expect((await zk.getChildren("/queue")).children).toEqual([]);
  });

  it("an item whose handler throws keeps its place and its attempt count, and backs off longer each time, on any consumer", async () => {
    const { client } = await worldOfTest();
    const queue = new Queue(await client(), "/queue", { codec: textCodec });
    await queue.offerAll(["bad", "good"]);
    const stop = new AbortController();
    const seen: string[] = [];
    const times: number[] = [];
    const work = (item: string, { attempt }: ItemContext) => {
      seen.push(`${item} ${attempt}`);
      if (item === "good") return;
      times.push(performance.now());
      if (attempt < 4) throw new Error("no");
      stop.abort();
    };
    const options: ConsumeOptions = { signal: stop.signal, failurePauseMs: 60, onFailure: () => "retry" };
    const other = new Queue(await client(), "/queue", { codec: textCodec });
    await Promise.all([queue.consume(work, options), other.consume(work, options)]);
    expect(seen.filter((each) => each !== "good 1")).toEqual(["bad 1", "bad 2", "bad 3", "bad 4"]);
    expect(seen).toContain("good 1");
    const [first = 0, second = 0, third = 0, fourth = 0] = times;
    expect(second - first).toBeGreaterThanOrEqual(59);
    expect(third - second).toBeGreaterThanOrEqual(119);
    expect(fourth - third).toBeGreaterThanOrEqual(239);
    expect(await queue.size()).toBe(0);
  });

  it("an item whose handler throws keeps its count and its backoff when its consumer ends", async () => {
    const { client, children } = await worldOfTest();
    const zk = await client();
    const queue = new Queue(zk, "/queue", { codec: textCodec });
    await queue.offer("bad");
    const stop = new AbortController();
    const fail = () => {
      throw new Error("no");
    };
    const consuming = queue.consume(fail, { signal: stop.signal, failurePauseMs: 60_000, onFailure: () => "retry" });
    await expect.poll(async () => (await zk.exists("/queue/qn-0000000000"))?.version).toBe(1);
    stop.abort();
    await consuming;
    expect((await children("/queue-locks")).filter((name) => !name.endsWith("-mark"))).toEqual(["qn-0000000000.state"]);
    expect([await queue.peek(), await queue.poll()]).toEqual([undefined, undefined]);
    await queue.offer("good");
    const next = new AbortController();
    const attempts: string[] = [];
    const work = (item: string, { attempt }: ItemContext) => {
      attempts.push(`${item} ${attempt}`);
      if (item === "good") vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 60_001 });
      else next.abort();
    };
    await queue.consume(work, next);
    expect(attempts).toEqual(["good 1", "bad 2"]);
  });

  it.each(["queue", "priorities", "delays"])(
    "an item whose handler throws becomes a dead letter after `attemptsMax`, and can be restored: %s",
    async (kind) => {
      vi.spyOn(process, "emitWarning").mockImplementation(() => {});
      const { client } = await worldOfTest();
      const zk = await client();
      const queue = await filled(zk, kind);
      const stop = new AbortController();
      let times = 0;
      const fail = () => {
        times++;
        throw new Error("the table has no such column");
      };
      const failing = queue.consume(fail, { signal: stop.signal, failurePauseMs: 1, attemptsMax: 3 });
      await vi.waitFor(async () => expect(await queue.failures()).toHaveLength(1), 10_000);
      stop.abort();
      await failing;
      expect(times).toBe(3);
      expect(await queue.size()).toBe(0);
      const [failed] = await queue.failures();
      expect(failed).toMatchObject({
        item: "job",
        attempts: 3,
        error: expect.stringContaining("no such column"),
        path: expect.stringMatching(/^\/queue-failed\//),
      });
      expect(Math.abs((failed?.failedMs ?? 0) - Date.now())).toBeLessThan(60_000);
      expect(failed && (await queue.restore(failed))).toBe(true);
      expect(failed && (await queue.restore(failed))).toBe(false);
      expect(await queue.failures()).toEqual([]);
      expect(await queue.take()).toBe("job");
    },
  );

  it("`restore` refuses a path that is not a dead letter of its queue", async () => {
    const { client } = await worldOfTest();
    const queue = new Queue(await client(), "/queue");
    for (const path of ["/queue/qn-0000000001", "/queue-failed/other", "/elsewhere/qn-0000000001-a"])
      await expect(queue.restore({ path })).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });

  it("an item whose handler throws causes a process warning, unless there is an `onFailure`", async () => {
    const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const { client } = await worldOfTest();
    const queue = new Queue(await client(), "/queue");
    const failOnce = async (error: string, options: ConsumeOptions) => {
      await queue.offer("job");
      const stop = new AbortController();
      const fail = () => {
        stop.abort();
        throw new Error(error);
      };
      await queue.consume(fail, { ...options, signal: stop.signal });
    };
    await failOnce("nobody knows", {});
    await failOnce("somebody knows", { onFailure: () => "delete" });
    const texts = warnings.mock.calls.map(([text]) => String(text));
    expect(texts).toEqual([expect.stringMatching(/^\/queue\/qn-\d+: attempt 1 failed: nobody knows$/)]);
  });
});

it("the concurrency can change while a queue is consumed", async () => {
  const { client } = await worldOfTest();
  const queue = new Queue(await client(), "/queue");
  await queue.offerAll(["a", "b", "c", "d"]);
  const stop = new AbortController();
  const done = new Deferred<void>();
  let slots = 0;
  let working = 0;
  let most = 0;
  const work = async () => {
    most = Math.max(most, ++working);
    await done.promise;
    working--;
    if ((await queue.size()) === 1) stop.abort();
  };
  const consuming = queue.consume(work, { signal: stop.signal, concurrency: () => slots });
  await queue.size();
  expect(working).toBe(0);
  slots = 1;
  await vi.waitFor(() => expect(working).toBe(1), 5000);
  slots = 3;
  await vi.waitFor(() => expect(working).toBe(3), 5000);
  slots = 1;
  done.resolve();
  await consuming;
  expect(most).toBe(3);
});

it("consume rejects a fractional concurrency with a clear error", async () => {
  const { client } = await worldOfTest();
  const queue = new Queue(await client(), "/queue");
  await queue.offer("a");
  const error = await queue.consume(() => {}, { concurrency: () => 1.5 }).catch((failure) => failure);
  expect(isCoordinationError(error, "BAD_ARGUMENTS") && error.message).toContain("1.5");
});

async function filled(zk: Client, kind: string) {
  const codec = textCodec;
  if (kind === "queue") {
    const queue = new Queue(zk, "/queue", { codec });
    await queue.offer("job");
    return queue;
  }
  if (kind === "priorities") {
    const queue = new PriorityQueue(zk, "/queue", { codec });
    await queue.offer("job", { priority: 7 });
    return queue;
  }
  const queue = new DelayQueue(zk, "/queue", { codec });
  await queue.offer("job", { delayMs: 0 });
  return queue;
}

it("a consumer with a concurrency of 0 ends with its client", async () => {
  const zk = await (await worldOfTest()).client();
  const ended = new Queue(zk, "/queue").consume(() => {}, { concurrency: () => 0 }).catch((error) => error);
  await zk.close();
  expect(await ended).toMatchObject({ code: "CLOSED" });
});

it("a transient error of onFailure is reported, and the consumer retries the job", async () => {
  const zk = await (await worldOfTest()).client();
  const queue = new Queue(zk, "/queue");
  await queue.offer("job");
  const timeout = new CoordinationError("TIMEOUT", "a pause");
  const problems: Error[] = [];
  queue.events.on("problem", (error) => problems.push(error));
  const stop = new AbortController();
  const handle = (_: unknown, { attempt }: { attempt: number }) =>
    attempt === 1 ? Promise.reject(new Error("no")) : stop.abort();
  await queue.consume(handle, { signal: stop.signal, failurePauseMs: 0, onFailure: () => Promise.reject(timeout) });
  expect(problems).toEqual([timeout]);
});
