/** What an operator sees of a job queue and does to it, and how a consumer ends. */
import { once } from "node:events";
import { hostname } from "node:os";
import { type Client, digestId } from "@rookery/client";
import { afterEach, describe, expect, it, vi } from "vitest";
import { canRestart, untilAborted, worldOfTest } from "../../test/world.ts";
import { textCodec } from "../support/codec.ts";
import { Deferred } from "../support/deferred.ts";
import {
  type ConsumeOptions,
  type FailureDecision,
  type Handler,
  type ItemContext,
  JobQueue,
  type JobSelection,
  Queue,
} from "./index.ts";
import { removeJob } from "./job-control.ts";
import { clientStore } from "./queue-store.ts";

const text = { codec: textCodec };
const HOUR_MS = 3_600_000;
const forever = () => new Promise<never>(() => {});

afterEach(() => {
  vi.restoreAllMocks();
});

/** The same queue for an operator and for a worker, each with a session of its own. */
async function open() {
  const world = await worldOfTest();
  const queueOf = async () => new JobQueue(await world.client(), "/q", text);
  return { world, queue: await queueOf(), worker: await queueOf() };
}

function consume(queue: JobQueue<string>, handler: Handler<string>, options: ConsumeOptions<string> = {}) {
  const stop = new AbortController();
  const consuming = queue.consume(handler, { graceMs: 0, ...options, signal: stop.signal });
  return {
    [Symbol.asyncDispose]() {
      stop.abort();
      return consuming;
    },
  };
}

/** Lets the next job fail once, with a backoff of an hour. */
async function failOne(queue: JobQueue<string>, decision: FailureDecision): Promise<void> {
  const stop = new AbortController();
  const work = (job: string) => {
    stop.abort();
    throw new Error(`${job} is broken`);
  };
  const backoff = { failurePauseMs: HOUR_MS, failurePauseMsMax: HOUR_MS };
  await queue.consume(work, { signal: stop.signal, onFailure: () => decision, ...backoff });
}

async function idsOf(queue: JobQueue<string>, selection: JobSelection = {}): Promise<string[]> {
  const ids: string[] = [];
  let after: string | undefined;
  do {
    const page = await queue.list({ ...selection, after });
    expect(page.jobs.length).toBeLessThanOrEqual(selection.limit ?? 100);
    ids.push(...page.jobs.map(({ id }) => id));
    after = page.next;
  } while (after !== undefined);
  return ids;
}

async function fill(zk: Client, path: string, count: number): Promise<void> {
  await zk.ensurePath(path);
  for (let from = 0; from < count; from += 1000) {
    const all = zk.transaction();
    for (let at = from; at < Math.min(count, from + 1000); at++)
      all.create(`${path}/job-100-0--`, "job", { sequential: true });
    await all.commit();
  }
}

describe("listing jobs", () => {
  it("shows each job's state, attempts, last error, start time and worker", async () => {
    const { queue, worker } = await open();
    for (const [jobId, decision] of [
      ["dead", "fail"],
      ["flaky", "retry"],
      ["stuck", "retry"],
    ] as const) {
      await queue.add(jobId, { jobId });
      await failOne(worker, decision);
    }
    await queue.retry("stuck");
    await using _ = consume(worker, (_job, { signal }) => untilAborted(signal));
    await once(worker.events, "started");
    await queue.add("next", { priority: 7 });
    await queue.add("later", { jobId: "later", notBefore: 4e12 });
    const time = expect.closeTo(Date.now(), -6);
    const error = (job: string) => expect.stringMatching(new RegExp(`^Error: ${job} is broken\n +at `));
    const common = { path: expect.any(String), priority: 100, crashes: 0 };
    const jobs = [
      { ...common, id: "job-007-0--0000000004", state: "waiting", priority: 7, attempts: 0, addedMs: time },
      {
        ...common,
        id: "flaky",
        state: "retrying",
        attempts: 1,
        addedMs: time,
        lastError: error("flaky"),
        dueMs: expect.closeTo(Date.now() + HOUR_MS, -6),
      },
      {
        ...common,
        id: "stuck",
        state: "active",
        attempts: 1,
        addedMs: time,
        lastError: error("stuck"),
        startedMs: time,
        worker: `${hostname()}:${process.pid}`,
      },
      { ...common, id: "later", state: "delayed", attempts: 0, addedMs: time, dueMs: 4e12 },
    ] as const;
    const dead = { ...common, id: "dead", state: "failed", attempts: 1, lastError: error("dead"), failedMs: time };
    expect(await queue.list()).toStrictEqual({ jobs, next: undefined });
    for (const job of [...jobs, dead]) {
      const [listed, ...others] = (await queue.list({ state: job.state as "failed" })).jobs;
      expect([listed, others]).toEqual([job, []]);
      const details = { ...job, item: job.state === "waiting" ? "next" : job.id };
      expect([await queue.get(job.id), await queue.get(listed?.path as string)]).toEqual([details, details]);
    }
    for (const id of ["nobody", "a/b", "/q/ids", "/q-failed/x", "..", "job-100-0--0000000099"])
      expect(await queue.get(id)).toBeUndefined();
  });

  it.each([1, 7, 200, 1000])("has each job on one page, with a limit of %i", async (limit) => {
    const { queue } = await open();
    const count = limit === 1 ? 3 : 410;
    await fill(queue.client, "/q", count);
    await queue.add("later", { jobId: "later", delayMs: HOUR_MS });
    const ids = await idsOf(queue, { limit });
    expect([ids.length, new Set(ids).size]).toEqual([count + 1, count + 1]);
    expect(await idsOf(queue, { limit, state: "delayed" })).toEqual(["later"]);
  });

  it("misses no job although the server ends its pages early", async () => {
    const { queue } = await open();
    // A page has at most 16 names of this length.
    const ids = Array.from({ length: 40 }, (_, at) => `${"語".repeat(199)}${String.fromCodePoint(0x4e00 + at)}`);
    await Promise.all(ids.map((jobId) => queue.add("job", { jobId })));
    expect((await idsOf(queue)).sort()).toEqual(ids);
    expect(await Promise.all(ids.map((id) => queue.remove(id)))).toEqual(ids.map(() => true));
    expect(await queue.size()).toBe(0);
  });

  it("finds a job that becomes a dead letter while it is read", async () => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    const get = queue.client.get.bind(queue.client);
    vi.spyOn(queue.client, "get").mockImplementation(async (path, options) => {
      if (path.startsWith("/q/job-")) await failOne(worker, "fail");
      return get(path, options);
    });
    expect(await queue.get("job")).toMatchObject({ state: "failed", item: "job" });
  });

  // ZooKeeper has no pagination.
  it.runIf(canRestart)("a page, and a job by its id, cost the same in a queue of 20,000 as in one of 200", async () => {
    const { queue } = await open();
    const { client } = queue;
    const costs = async (path: string, count: number) => {
      await fill(client, path, count - 1);
      const jobs = new JobQueue(client, path, text);
      await jobs.add("last", { jobId: "last" });
      const { next } = await jobs.list({ limit: 50 });
      const calls = [
        () => jobs.list(),
        () => jobs.list({ after: next, limit: 50 }),
        ...(["waiting", "delayed", "active", "retrying", "failed"] as const).map((state) => () => jobs.list({ state })),
        () => jobs.get("last"),
      ];
      const all: { requests: number; bytes: number }[] = [];
      for (const call of calls) {
        const before = client.stats;
        await call();
        const after = client.stats;
        all.push({ requests: after.callsSent - before.callsSent, bytes: after.bytesReceived - before.bytesReceived });
      }
      return all;
    };
    const [short, long] = [await costs("/a", 200), await costs("/b", 20_000)];
    expect(long.map(({ requests }) => requests)).toEqual(short.map(({ requests }) => requests));
    // A full page has up to 50 names more than the rest of the short queue.
    for (const [at, { bytes }] of long.entries()) expect(bytes).toBeLessThan((short[at]?.bytes as number) + 2000);
  });

  it("finds a job whose id was reserved by release 1.8, and lists one that an ACL hides", async () => {
    const { queue } = await open();
    await queue.add("old", { jobId: "old" });
    await queue.client.set("/q/ids/old", "");
    const acl = [{ perms: 31, scheme: "digest", id: digestId("ann:secret") }];
    await queue.client.create("/q/job-100-0-secret-", "secret", { sequential: true, acl });
    expect(await queue.get("old")).toMatchObject({ item: "old" });
    expect(await idsOf(queue)).toEqual(["old", "secret"]);
    expect(await queue.get("job-100-0-secret-0000000002")).toMatchObject({ state: "waiting", item: undefined });
    // On a shared server, the test's clean-up could not list it.
    await queue.client.delete("/q/job-100-0-secret-0000000002");
  });

  it("add gives the id on request, also after a lost reply, and its boolean otherwise", async () => {
    const { world, queue } = await open();
    expect([await queue.add("a"), await queue.add("b", { jobId: "b", returnId: true })]).toEqual([true, "b"]);
    expect(await queue.add("b", { jobId: "b", returnId: true })).toBe(false);
    void world.server.loseNextReply();
    const id = await queue.add("c", { returnId: true });
    expect([(await queue.get(id as string))?.item, await queue.size()]).toEqual(["c", 3]);
  });
});

describe("a scheduled job", () => {
  it("is told its tick in every run, also as a restored dead letter", async () => {
    const { queue, worker } = await open();
    await queue.schedule("often", "job", { everyMs: 5, jobId: "often" });
    const [{ nextMs } = { nextMs: 0 }] = await queue.schedules();
    const ticks: unknown[] = [];
    const done = new Deferred<void>();
    const work = async (_job: string, context: ItemContext) => {
      await queue.unschedule("often");
      if (ticks.push(context.tickMs) < 3) throw new Error("no");
      await queue.add("child", { ...context, delayMs: HOUR_MS });
      done.resolve();
    };
    await using _ = consume(worker, work, { attemptsMax: 2, failurePauseMs: 0, onFailure: () => "retry" });
    await once(worker.events, "deadLettered");
    expect(await queue.get("often")).toMatchObject({ state: "failed", tickMs: nextMs });
    await queue.retry("often");
    await done.promise;
    expect(ticks).toEqual([nextMs, nextMs, nextMs]);
    expect((await queue.list({ state: "delayed" })).jobs).toEqual([expect.not.objectContaining({ tickMs: nextMs })]);
  });
});

describe("a paused queue", () => {
  // kills mutation: job-pause-checked
  it("begins no job, even in a consumer that has not heard of the pause, until it is resumed", async () => {
    const { queue, worker } = await open();
    await queue.add("job");
    const transaction = worker.client.transaction.bind(worker.client);
    const refused = new Deferred<unknown>();
    vi.spyOn(worker.client, "transaction").mockImplementationOnce(() => {
      const all = transaction();
      const commit = all.commit.bind(all);
      all.commit = async (options) => {
        await queue.pause();
        const committing = commit(options);
        committing.then(refused.resolve, refused.resolve);
        return committing;
      };
      return all;
    });
    await using _ = consume(worker, () => {});
    expect(await refused.promise).toMatchObject({ code: "BAD_VERSION", path: "/q" });
    expect([await queue.add("more"), await worker.isPaused(), await worker.size()]).toEqual([true, true, 2]);
    await queue.resume();
    await expect.poll(() => queue.size()).toBe(0);
    expect(await worker.isPaused()).toBe(false);
  });

  // kills mutation: take-pause-checked
  it("gives nothing to poll or take, whatever they have cached", async () => {
    const { queue, worker } = await open();
    const plain = new Queue(worker.client, "/q", text);
    await plain.offerAll(["a", "b", "c"]);
    expect(await plain.poll()).toBe("a");
    await queue.pause();
    expect([await plain.poll(), await worker.poll()]).toEqual([undefined, undefined]);
    const exists = vi.spyOn(worker.client, "exists");
    const taking = plain.take();
    await vi.waitFor(() =>
      expect(exists).toHaveBeenCalledWith("/q", expect.objectContaining({ watch: expect.anything() })),
    );
    await queue.resume();
    expect(await taking).toBe("b");
  });

  it("keeps the data of the queue's znode, and refuses the pause", async () => {
    const { queue } = await open();
    await queue.client.create("/q", "record");
    await expect(queue.pause()).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    await queue.resume();
    expect([await queue.isPaused(), String((await queue.client.get("/q")).data)]).toEqual([false, "record"]);
  });

  it("applies one client's pause, resume, add, retry and remove in their order", async () => {
    const { queue } = await open();
    const calls = [queue.pause(), queue.add("a", { jobId: "a" }), queue.retry("a"), queue.isPaused()];
    expect(await Promise.all(calls)).toEqual([undefined, true, false, true]);
    const more = [queue.pause(), queue.resume(), queue.remove("a"), queue.get("a"), queue.isPaused()];
    expect(await Promise.all(more)).toEqual([undefined, undefined, true, undefined, false]);
  });
});

describe("retry and remove", () => {
  // kills mutation: job-backoff-ended
  it.each(["consume", "take"])("retry ends a backoff that %s waits for, and keeps the attempts", async (how) => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    await failOne(worker, "retry");
    const get = vi.spyOn(worker.client, "get");
    const started = how === "take" ? worker.take() : once(worker.events, "started");
    await using _ = how === "take" ? undefined : consume(worker, () => {});
    await vi.waitFor(() => expect(get).toHaveBeenCalledWith(expect.stringMatching(/state$/), expect.anything()));
    expect(await queue.retry("job")).toBe(true);
    expect(await started).toEqual(how === "take" ? "job" : [expect.objectContaining({ attempt: 2 })]);
  });

  it("retry restores the last dead letter of an id once, though its reply is lost", async () => {
    const { world, queue, worker } = await open();
    for (const item of ["first", "second"]) {
      await queue.add(item, { jobId: "id" });
      await failOne(worker, "fail");
    }
    const transaction = queue.client.transaction.bind(queue.client);
    vi.spyOn(queue.client, "transaction").mockImplementationOnce(() => {
      void world.server.loseNextReply();
      return transaction();
    });
    expect(await queue.retry("id")).toBe(true);
    const [{ path } = { path: "" }, ...others] = (await queue.list({ state: "failed" })).jobs;
    expect([others, await queue.retry(path), await queue.poll()]).toEqual([[], false, "second"]);
    expect([await queue.remove("id"), await queue.remove(path), await queue.get("id")]).toEqual([
      false,
      true,
      undefined,
    ]);
  });

  it("remove leaves nothing of a job without an id, or of one in its backoff", async () => {
    const { world, queue, worker } = await open();
    await queue.add("flaky", { jobId: "flaky" });
    await failOne(worker, "retry");
    await queue.add("plain");
    for (const id of await idsOf(queue))
      expect([await queue.remove(id), await queue.remove(id)]).toEqual([true, false]);
    expect([await world.children("/q"), await world.children("/q/ids")]).toEqual([["ids"], []]);
    expect((await world.children("/q-locks")).filter((name) => !name.endsWith("-mark"))).toEqual([]);
  });

  // kills mutation: job-revocation
  it("a forced retry tells the handler, and lets it end before the next run begins", async () => {
    const { world, queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    const seen: string[] = [];
    const work = async (_job: string, { signal, attempt }: ItemContext) => {
      if (seen.push(`attempt ${attempt}`) > 1) return;
      await untilAborted(signal);
      seen.push(`told while ${(await worker.get("job"))?.state}`);
      throw signal.reason;
    };
    await using _first = consume(worker, work);
    await once(worker.events, "started");
    await using _second = consume(new JobQueue(await world.client(), "/q", text), work);
    expect([await queue.retry("job"), await queue.remove("job"), seen.length]).toEqual([false, false, 1]);
    expect(await queue.retry("job", { force: true })).toBe(true);
    await expect.poll(() => queue.size()).toBe(0);
    expect(seen).toEqual(["attempt 1", "told while active", "attempt 1"]);
  });

  it("a forced remove deletes a job whose handler ignores its signal, and frees its slot", async () => {
    const { queue, worker } = await open();
    await queue.add("hung", { jobId: "hung" });
    await queue.add("next");
    const seen: string[] = [];
    await using _ = consume(worker, (job) => (seen.push(job) === 1 ? forever() : undefined));
    await once(worker.events, "started");
    expect(await queue.remove("hung", { force: true })).toBe(true);
    expect(await queue.get("hung")).toBeUndefined();
    await expect.poll(() => queue.size()).toBe(0);
    expect(seen).toEqual(["hung", "next"]);
  });

  it("a forced retry runs the job again although its handler returns at the signal", async () => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    let runs = 0;
    await using _ = consume(worker, (_job, { signal }) => (++runs === 1 ? untilAborted(signal) : undefined));
    await once(worker.events, "started");
    const completed = once(worker.events, "completed");
    expect(await queue.retry("job", { force: true })).toBe(true);
    await completed;
    expect(runs).toBe(2);
  });

  it("a forced remove reaches a run whose signal was aborted before", async () => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    const deciding = new Deferred<void>();
    const onFailure = () => {
      deciding.resolve();
      return forever();
    };
    await using _ = consume(worker, forever, { jobTimeoutMs: 1, onFailure });
    await deciding.promise;
    expect([await queue.remove("job", { force: true }), await queue.size()]).toEqual([true, 0]);
  });

  it.each(["retry", "fail", "requeue", "release"] as const)(
    "a forced remove leaves nothing of a job whose onFailure then decides %s",
    async (decision) => {
      const { queue, worker } = await open();
      await queue.add("job");
      const deciding = new Deferred<string>();
      const onFailure = async (_error: unknown, { path, signal }: ItemContext) => {
        deciding.resolve(path);
        await untilAborted(signal);
        return decision;
      };
      await using _ = consume(worker, () => Promise.reject(new Error("no")), { onFailure, failurePauseMs: HOUR_MS });
      const path = await deciding.promise;
      await queue.pause();
      expect(await queue.remove(path, { force: true })).toBe(true);
      expect([await queue.size(), (await queue.counts()).failed]).toEqual([0, 0]);
    },
  );

  it("remove follows a job that is requeued meanwhile, and does not only free its id", async () => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    const exists = queue.client.exists.bind(queue.client);
    let isRequeued = false;
    vi.spyOn(queue.client, "exists").mockImplementation(async (path, options) => {
      if (path.startsWith("/q/job-") && !isRequeued) {
        isRequeued = true;
        await failOne(worker, "requeue");
      }
      return exists(path, options);
    });
    expect([await queue.remove("job"), await queue.size()]).toEqual([true, 0]);
  });

  it("a jobId that is the path of another job names the job with that id", async () => {
    const { queue, worker } = await open();
    await queue.add("parent");
    const jobId = (await queue.list()).jobs[0]?.path as string;
    await queue.add("child", { jobId, priority: 0 });
    expect([(await queue.get(jobId))?.item, await queue.remove(jobId)]).toEqual(["child", true]);
    expect(await queue.poll()).toBe("parent");
    await queue.add("child", { jobId });
    await failOne(worker, "fail");
    expect(await queue.get(jobId)).toMatchObject({ state: "failed", item: "child" });
  });

  it("a forced remove reaches a run that begins between its reads", async () => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    const lock = "/q-locks/job-100-0-job-0000000001";
    await queue.client.create(`${lock}.state`, JSON.stringify({ runs: ["crashed"], notBeforeMs: 0 }));
    const store = clientStore({ ...queue, acl: undefined }, new AbortController().signal);
    const earlier = [await store.get(`${lock}.state`)];
    await using _ = consume(worker, (_job, { signal }) => untilAborted(signal));
    await once(worker.events, "started");
    const get = async (path: string) => (path.endsWith(".state") ? earlier.pop() : undefined) ?? store.get(path);
    expect([await removeJob({ ...store, get }, "job", true), await queue.size()]).toEqual(["done", 0]);
  });

  it("a lock is never taken from a worker that does not give it up", async () => {
    const { queue, worker } = await open();
    await queue.add("job", { jobId: "job" });
    const lock = "/q-locks/job-100-0-job-0000000001";
    const uuid = "3f2b8c1e-0000-4000-8000-000000000000";
    await worker.client.create(lock, uuid, { mode: "ephemeral" });
    expect(await queue.get("job")).toEqual(expect.not.objectContaining({ worker: expect.anything() }));
    await expect(queue.retry("job", { force: true })).rejects.toThrow(/release 1\.8\. Stop its process/);
    await worker.client.set(lock, `${uuid} frozen:7`);
    const store = { ...clientStore({ ...queue, acl: undefined }, new AbortController().signal), sleep: async () => {} };
    const message = expect.stringContaining("frozen:7");
    await expect(removeJob(store, "job", true)).rejects.toMatchObject({ code: "TIMEOUT", outcome: "unknown", message });
    expect(await queue.get("job")).toMatchObject({ state: "active", worker: "frozen:7" });
  });
});

describe("the grace period", () => {
  // kills mutation: job-grace
  it("ends consume although a handler and an onFailure hang, and uses up nothing of the hung job", async () => {
    const { queue, worker } = await open();
    for (const jobId of ["hung", "heeding", "failing"]) await queue.add(jobId, { jobId });
    const signals: AbortSignal[] = [];
    const stop = new AbortController();
    const work = async (job: string, { signal }: ItemContext) => {
      if (signals.push(signal) === 3) stop.abort();
      if (job === "failing") throw new Error("no");
      await (job === "hung" ? forever() : untilAborted(signal));
      signal.throwIfAborted();
    };
    await worker.consume(work, { signal: stop.signal, graceMs: 10, concurrency: 3, onFailure: forever });
    expect(signals.map(({ reason }) => reason.message)).toEqual(Array(3).fill(expect.stringContaining("grace period")));
    await expect
      .poll(async () => (await queue.list()).jobs)
      .toMatchObject([
        { id: "failing", state: "retrying", attempts: 1 },
        { id: "heeding", state: "waiting", attempts: 0, crashes: 0 },
        { id: "hung", state: "waiting", attempts: 0, crashes: 0 },
      ]);
  });

  it("puts back a job whose handler returns at the signal", async () => {
    const { queue, worker } = await open();
    await queue.add("job");
    const stop = new AbortController();
    const work = (_job: string, { signal }: ItemContext) => {
      stop.abort();
      return untilAborted(signal);
    };
    await worker.consume(work, { signal: stop.signal, graceMs: 10 });
    await expect.poll(async () => (await queue.list()).jobs).toMatchObject([{ state: "waiting", attempts: 0 }]);
  });

  it("lets a job end undisturbed, and does not outlast it", async () => {
    const { queue, worker } = await open();
    await queue.add("job");
    const stop = new AbortController();
    const work = async (_job: string, { signal }: ItemContext) => {
      stop.abort();
      await worker.size();
      signal.throwIfAborted();
    };
    await worker.consume(work, { signal: stop.signal, graceMs: HOUR_MS });
    await expect.poll(() => queue.size()).toBe(0);
  });
});
