/** An abort stops what runs until it is stopped, and never passes for the result that a caller waits for. */
import type { Client } from "@rookery/client";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import * as recipes from "../src/index.ts";
import { startWorld, untilAborted, type World } from "./world.ts";

let world: World;
let zk: Client;
let paths = 0;
beforeAll(async () => {
  world = await startWorld();
  zk = await world.client();
});
afterAll(() => world[Symbol.asyncDispose]());

type Limits = { readonly signal: AbortSignal };
const text = { codec: recipes.textCodec };
/** The reason that `AbortSignal.timeout` gives. */
const TIMED_OUT = new DOMException("timed out", "TimeoutError");

function closing<T extends AsyncDisposable>(recipe: T): T {
  onTestFinished(() => recipe[Symbol.asyncDispose]());
  return recipe;
}

const ITERATORS: Record<
  string,
  (path: string, limits: Limits) => AsyncIterator<unknown> | Promise<AsyncIterator<unknown>>
> = {
  Config: (path, limits) =>
    closing(new recipes.Config(zk, path, { schema: { a: recipes.setting.number({ default: 0 }) } })).changes(limits),
  Group: (path, limits) => closing(new recipes.Group(zk, path)).changes(limits),
  LeaderLatch: (path, limits) => closing(new recipes.LeaderLatch(zk, path)).changes(limits),
  async Log(path, limits) {
    const log = new recipes.Log(zk, path, text);
    await log.appendAll(["a", "b"]);
    const tail = log.tail(0, limits);
    await tail.next();
    return tail;
  },
  observeLeader: (path, limits) => recipes.observeLeader(zk, path, limits),
  Queue: (path, limits) => new recipes.Queue(zk, path, text).items(limits),
  SetPartitioner: (path, limits) => closing(new recipes.SetPartitioner(zk, path, ["a"])).states(limits),
  SharedValue: async (path, limits) => (await closing(new recipes.SharedCount(zk, path)).start()).changes(limits),
  TreeCache: (path, limits) => closing(new recipes.TreeCache(zk, path)).changes(limits),
};

describe.each(Object.entries(ITERATORS))("the iterator of %s", (_, open) => {
  async function nextAfter(reason: unknown) {
    const stop = new AbortController();
    const iterator = await open(`/${++paths}`, { signal: stop.signal });
    stop.abort(reason);
    return iterator.next();
  }

  it("is done when it is stopped", async () => {
    expect(await nextAfter(new Error("SIGTERM"))).toEqual({ done: true, value: undefined });
  });

  it("fails when its signal has timed out", async () => {
    await expect(nextAfter(TIMED_OUT)).rejects.toMatchObject({ code: "ABORTED", cause: TIMED_OUT });
  });
});

describe.each([
  ["stopped", undefined],
  ["timed out", TIMED_OUT],
])("the run of a selector whose signal is %s", (_, reason) => {
  async function outcomeOf(lead: ((lease: recipes.Lease) => Promise<void>) | undefined, autoRequeue: boolean) {
    const path = `/${++paths}`;
    const stop = new AbortController();
    await using _holder = lead === undefined ? await new recipes.Mutex(zk, path).acquire() : undefined;
    await using selector = new recipes.LeaderSelector(zk, path, lead ?? (() => expect.unreachable()), { autoRequeue });
    const running = selector.run({ signal: stop.signal }).then(
      () => "resolved",
      (error) => error.code,
    );
    await expect.poll(async () => selector.isLeader || (await selector.participants()).length === 2).toBe(true);
    stop.abort(reason);
    return await running;
  }
  const returns = ({ signal }: recipes.Lease) => untilAborted(signal);
  const throws = ({ signal }: recipes.Lease) => untilAborted(signal).then(() => signal.throwIfAborted());

  it("resolves with autoRequeue", async () => {
    for (const lead of [undefined, returns, throws]) expect(await outcomeOf(lead, true)).toBe("resolved");
  });

  it("fails without autoRequeue, also if its function returns at the signal", async () => {
    for (const lead of [undefined, returns, throws]) expect(await outcomeOf(lead, false)).toBe("ABORTED");
  });
});
