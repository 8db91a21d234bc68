/** `consume`, with a fault at every step. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@rookery/client";
import { FAULTS, type Run, type Tree } from "@rookery/testkit/fault-injection";
import { describe, expect } from "vitest";
import { type ItemContext, Queue, textCodec } from "../src/index.ts";
import { follow } from "../src/support/waiting.ts";
import { below, dataBelow, ensurePaths, faultCases } from "./fault-cases.ts";

const survives = faultCases();
const ITEM = "/q/qn-0000000000";
const LOCK = "/q-locks/qn-0000000000";
/** `consume` has no timeout. */
const faults = FAULTS.filter((fault) => fault !== "timeout");
const ownFaults = { "lock-deleted": ({ observer }: Run<Client>) => observer.delete(LOCK).catch(() => {}) };

async function prepare({ observer }: Run<Client>): Promise<void> {
  await ensurePaths(observer, "/q", "/q-locks", "/q-failed");
  await observer.create("/q/qn-", "job", { sequential: true });
}

function stopOf({ limits }: Run<Client>): AbortController {
  const stop = new AbortController();
  follow(stop, [limits.signal]);
  return stop;
}

/** Consumes a job that honours its signal, and has no fault of its own. */
async function consumeHealthy(run: Run<Client>) {
  const { client } = run;
  const stop = stopOf(run);
  const seen = { done: 0, failures: 0, unnoticed: 0 };
  const work = async (_: string, { signal, token }: ItemContext) => {
    const lock = await client.exists(LOCK).catch(() => undefined);
    // Timers that the events before this reply have set fire first.
    await sleep(1);
    signal.throwIfAborted();
    if (lock?.czxid !== token) seen.unnoticed++;
    seen.done++;
    stop.abort();
  };
  const onFailure = () => {
    seen.failures++;
    stop.abort();
    return "retry" as const;
  };
  let stoppedMs = 0;
  stop.signal.addEventListener("abort", () => {
    stoppedMs = performance.now();
  });
  await new Queue(client, "/q", { codec: textCodec }).consume(work, { signal: stop.signal, attemptsMax: 1, onFailure });
  return { ...seen, stoppingMs: performance.now() - stoppedMs };
}

/** The rival adds a job, and takes one. */
const rivalTakes = {
  async rival({ client }: Run<Client>) {
    const queue = new Queue(client, "/q", { codec: textCodec });
    await queue.offer("job");
    return queue.poll();
  },
  async checkRival({ tree }: Run<Client>, _: unknown, rival: Promise<PromiseSettledResult<unknown>>) {
    expect(await rival).toMatchObject({ value: "job" });
    await expect.poll(async () => [...below(await tree(), "/q"), ...below(await tree(), "/q-locks")]).toEqual([]);
  },
};

describe("an interruption", () => {
  survives("a healthy job is done, uses up no attempt, and is counted as no crash", {
    prepare,
    faults,
    inGate: ["lost-reply", "expiry"],
    ...rivalTakes,
    act: consumeHealthy,
    async check({ tree, injected }, { told }) {
      const { done, failures } = (told as PromiseFulfilledResult<{ done: number; failures: number }>).value;
      expect({ failures, deadLetters: below(await tree(), "/q-failed") }).toEqual({ failures: 0, deadLetters: [] });
      if (!injected.includes("abort")) expect(done).toBe(1);
      await expect.poll(async () => below(await tree(), "/q-locks")).toEqual([]);
      expect((await tree()).get(ITEM)?.version).toBe(done === 1 ? undefined : 0);
    },
  });
});

// kills mutation: job-lock-deleted
describe("a deleted lock", () => {
  survives("a job whose lock was deleted is told so at once, and is done in the end", {
    prepare,
    faults: [],
    inGate: [],
    ownFaults,
    ...rivalTakes,
    act: consumeHealthy,
    async check({ tree }, { told, atEnd }) {
      expect(told).toMatchObject({ value: { unnoticed: 0, done: 1, failures: 0 } });
      const leftIn = (all: Tree) => [...below(all, "/q"), ...below(all, "/q-locks"), ...below(all, "/q-failed")];
      // A consumer that stops waits 3 s for the job's removal. On a busy machine that ends in the background.
      if (told.status === "fulfilled" && told.value.stoppingMs < 2900) expect(leftIn(atEnd)).toEqual([]);
      else await expect.poll(async () => leftIn(await tree())).toEqual([]);
    },
  });
});

survives("a job that always fails is tried attemptsMax times, and becomes one dead letter", {
  prepare,
  faults: faults.filter((fault) => fault !== "abort"),
  inGate: [],
  ownFaults,
  rival: ({ client }) => new Queue(client, "/q").restoreAll({ where: () => false }),
  checkRival: ({ tree }) => expect.poll(async () => dataBelow(await tree(), "/q-failed")).toHaveLength(2),
  async act(run) {
    const stop = stopOf(run);
    const attempts: number[] = [];
    const onFailure = (_: unknown, { attempt }: ItemContext) => {
      attempts.push(attempt);
      if (attempt === 2) stop.abort();
      return "retry" as const;
    };
    const options = { signal: stop.signal, attemptsMax: 2, failurePauseMs: 0, onFailure };
    await new Queue(run.client, "/q").consume(() => Promise.reject("no"), options);
    return attempts;
  },
  async check({ tree }, { told }) {
    expect(told).toMatchObject({ value: [1, 2] });
    await expect.poll(async () => dataBelow(await tree(), "/q-failed")).toEqual(["job", '{"error":"no","attempts":2}']);
    expect([...below(await tree(), "/q"), ...below(await tree(), "/q-locks")]).toEqual([]);
  },
});
