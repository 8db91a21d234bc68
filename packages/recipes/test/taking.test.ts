/** An item that leaves its queue reaches the caller, as a result or in an error. */
import { once } from "node:events";
import type { Client } from "@rookery/client";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { OPCODE, startWorld, type World } from "./world.ts";

let world: World;
let producer: Client;
let paths = 0;
beforeAll(async () => {
  world = await startWorld();
  producer = await world.client();
});
afterEach(() => {
  vi.useRealTimers();
  world.server.heal();
});
afterAll(() => world[Symbol.asyncDispose]());

const text = { codec: recipes.textCodec };
type Queue = recipes.BaseQueue<string>;
type Taking = (queue: Queue, options: recipes.WaitOptions) => Promise<unknown>;

const QUEUES: Record<
  string,
  [new (zk: Client, path: string, options: typeof text) => Queue, (path: string) => Promise<unknown>]
> = {
  DelayQueue: [recipes.DelayQueue, (path) => new recipes.DelayQueue(producer, path, text).offer("a", { notBefore: 0 })],
  IdQueue: [recipes.IdQueue, (path) => new recipes.IdQueue(producer, path, text).offer("a", "id")],
  JobQueue: [recipes.JobQueue, (path) => new recipes.JobQueue(producer, path, text).add("a", { jobId: "id" })],
  PriorityQueue: [recipes.PriorityQueue, (path) => new recipes.PriorityQueue(producer, path, text).offer("a")],
  Queue: [recipes.Queue, (path) => new recipes.Queue(producer, path, text).offer("a")],
};

const TAKINGS: Record<string, Taking> = {
  take: (queue, options) => queue.take(options),
  poll: (queue, options) => queue.poll(options),
  items: async (queue, { signal }) => (await queue.items({ signal }).next()).value,
};

const CASES = Object.keys(QUEUES).flatMap((queue) =>
  Object.keys(TAKINGS).flatMap((call) => (queue === "Queue" || call === "take" ? [{ queue, call }] : [])),
);

describe.each(CASES)("$call of a $queue", ({ queue: kind, call }) => {
  const [Queue, offer] = QUEUES[kind] as (typeof QUEUES)[string];

  /** Begins the call, and resolves when its removal is sent. `onSend` runs just before that. */
  async function untilRemoval(options: recipes.WaitOptions, onSend: () => void) {
    const path = `/${++paths}`;
    await offer(path);
    const zk = await world.client({ sessionTimeoutMs: 40_000 });
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    const transaction = zk.transaction.bind(zk);
    const sent = new Promise<void>((resolve) => {
      vi.spyOn(zk, "transaction").mockImplementationOnce(() => {
        onSend();
        resolve();
        return transaction();
      });
    });
    const told = Promise.allSettled([(TAKINGS[call] as Taking)(new Queue(zk, path, text), options)]);
    await sent;
    return { zk, told, size: () => new Queue(producer, path, text).size() };
  }

  const inDoubt = (code: string) => [{ reason: { code, outcome: "unknown", value: "a" } }];

  for (const way of ["requests", "replies"] as const)
    it(`${call} of a ${kind} returns its item after an abort, when the ${way} are a second late`, async () => {
      const stop = new AbortController();
      const { told, size } = await untilRemoval(stop, () => world.server.pause(way));
      stop.abort();
      await vi.advanceTimersByTimeAsync(1000);
      world.server.resume();
      expect(await told).toMatchObject([{ value: "a" }]);
      expect(await size()).toBe(0);
    });

  it.skipIf(call === "items")(`${call} of a ${kind} returns its item after its timeout and a lost reply`, async () => {
    const { zk, told, size } = await untilRemoval({ timeoutMs: 20_000 }, () => {
      void world.server.loseNextReply({ opcode: OPCODE.multi });
      world.server.refuseConnections(true);
    });
    await once(zk.events, "state");
    vi.advanceTimersByTime(21_000);
    world.server.heal();
    expect(await told).toMatchObject([{ value: "a" }]);
    expect(await size()).toBe(0);
  });

  it(`${call} of a ${kind} reports its item if the client is closed before the reply`, async () => {
    const { zk, told } = await untilRemoval({}, () => world.server.pause("replies"));
    await zk.close({ timeoutMs: 1 });
    expect(await told).toMatchObject(inDoubt("CLOSED"));
    expect(await told).toMatchObject([{ reason: expect.any(recipes.ItemInDoubtError) }]);
  });

  it(`${call} of a ${kind} reports its item, and no abort, after a session timeout without a reply`, async () => {
    const stop = new AbortController();
    const { zk, told } = await untilRemoval(stop, () => world.server.pause("replies"));
    stop.abort();
    await vi.advanceTimersByTimeAsync(zk.sessionTimeoutMs + 1000);
    expect(await told).toMatchObject(inDoubt(expect.stringMatching(/CONNECTION_LOSS|SESSION_EXPIRED/)));
    await zk.close({ timeoutMs: 1 });
  });
});
