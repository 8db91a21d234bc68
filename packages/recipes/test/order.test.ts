/** Several writes of one recipe that are not awaited take effect in their order. */
import { once } from "node:events";
import type { Client, Zxid } from "@rookery/client";
import { afterAll, beforeAll, expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { startWorld, type World } from "./world.ts";

let world: World;
let writer: Client;
let paths = 0;
beforeAll(async () => {
  world = await startWorld();
  writer = await world.client();
});
afterAll(() => world[Symbol.asyncDispose]());

const text = { codec: recipes.textCodec };
const schema = { size: recipes.setting.number({ default: 0 }) };

it.each<[string, (path: string) => Promise<unknown[]>, unknown]>([
  [
    "Barrier",
    (path) => {
      const barrier = new recipes.Barrier(writer, `${path}/below`);
      return Promise.all([barrier.set(), barrier.remove(), barrier.isSet()]);
    },
    false,
  ],
  [
    "Config",
    async (path) => {
      await using config = new recipes.Config(writer, path, { schema });
      const calls = [config.set("size", 1), config.update("size", (size) => size + 1), config.set("size", 7)];
      return [await Promise.all(calls), config.values.size];
    },
    7,
  ],
  [
    "Counter",
    (path) => {
      const counter = new recipes.Counter(writer, path);
      return Promise.all([counter.increment(), counter.increment(), counter.set(7), counter.get()]);
    },
    7,
  ],
  [
    "JobQueue",
    (path) => {
      const jobs = new recipes.JobQueue(writer, path, text);
      const id = { jobId: "id" };
      return Promise.all([jobs.add("old", id), jobs.remove("id"), jobs.add("new", id), jobs.poll()]);
    },
    "new",
  ],
  [
    "Party",
    async (path) => {
      await using party = new recipes.Party(writer, path, "a");
      return await Promise.all([party.join(), party.leave(), party.join(), party.size()]);
    },
    1,
  ],
  [
    "Queue",
    (path) => {
      const queue = new recipes.Queue(writer, path, text);
      return Promise.all([queue.offerAll(["a", "b", "c"]), queue.poll(), queue.take(), queue.peek()]);
    },
    "c",
  ],
  [
    "ServiceDiscovery",
    async (path) => {
      await using discovery = new recipes.ServiceDiscovery(writer, path);
      const at = (port: number) => recipes.serviceInstance({ name: "mail", id: "1", address: "a", port });
      const calls = [
        discovery.register(at(1)),
        discovery.unregister(at(1)),
        discovery.register(at(2)),
        discovery.update(at(3)),
      ];
      return await Promise.all([...calls, discovery.find("mail", "1").then((found) => found?.port)]);
    },
    3,
  ],
  [
    "TransactionCoordinator",
    (path) => {
      const coordinator = new recipes.TransactionCoordinator(writer, path);
      const calls = [coordinator.begin(["a"], { id: "1" }), coordinator.abort("1"), coordinator.forget("1")];
      return Promise.all([...calls, coordinator.list().then(({ length }) => length)]);
    },
    0,
  ],
  [
    "Log",
    (path) => {
      const log = new recipes.Log(writer, path, text);
      return Promise.all([
        log.append("a"),
        log.append("b"),
        log.truncateBefore(2),
        log.bounds().then(({ first }) => first),
      ]);
    },
    2,
  ],
])("the last of the writes of a %s that were not awaited stays", async (_, act, last) => {
  expect((await act(`/${++paths}`)).at(-1)).toBe(last);
});

it("the update of an instance that another process has replaced holds up no query", async () => {
  const path = `/${++paths}`;
  const at = (port: number) => recipes.serviceInstance({ name: "mail", id: "1", address: "a", port });
  await using discovery = new recipes.ServiceDiscovery(writer, path);
  await using other = new recipes.ServiceDiscovery(await world.client(), path);
  const replaced = once(discovery.events, "problem");
  await discovery.register(at(1));
  await other.register(at(2));
  await replaced;
  const updated = discovery.update(at(3));
  expect(await discovery.query("mail")).toMatchObject([{ port: 2 }]);
  await other.close();
  await updated;
  expect(await discovery.query("mail")).toMatchObject([{ port: 3 }]);
});

it("an append to a log comes after an earlier fence and before a later one", async () => {
  const log = new recipes.Log(writer, `/${++paths}`, text);
  await log.append("first");
  const calls = [
    log.append("before"),
    log.fence({ token: 5n as Zxid }),
    log.append("behind"),
    log.append("owner", { lease: { token: 5n as Zxid } }),
  ];
  expect(await Promise.allSettled(calls)).toMatchObject([
    { value: 1 },
    { status: "fulfilled" },
    { reason: expect.any(recipes.LogFencedError) },
    { value: 2 },
  ]);
});

it("an append to a log stays behind a fence if the calls between them are aborted", async () => {
  const log = new recipes.Log(writer, `/${++paths}`, text);
  await log.append("first");
  const stop = new AbortController();
  const calls = [log.fence({ token: 5n as Zxid }), log.truncateBefore(1, stop), log.append("a", stop), log.append("b")];
  stop.abort();
  const aborted = { reason: { code: "ABORTED", outcome: "not-applied" } };
  const fenced = { reason: expect.any(recipes.LogFencedError) };
  expect(await Promise.allSettled(calls)).toMatchObject([{ status: "fulfilled" }, aborted, aborted, fenced]);
});

it("an append to a log waits for an earlier truncation, but not for the deletion of its entries", async () => {
  const log = new recipes.Log(writer, `/${++paths}`, { ...text, segmentEntries: 1, retention: { entries: 100 } });
  await log.appendAll([..."abcdefghij"]);
  const early = await Promise.allSettled([log.truncateBefore(11), log.append("k")]);
  expect(early).toMatchObject([{ reason: { code: "BAD_ARGUMENTS" } }, { value: 10 }]);
  const truncated = log.truncateBefore(11).then(() => "truncated");
  expect(await Promise.race([truncated, log.append("l")])).toBe(11);
  await truncated;
});

it("a log refuses to read without a sync", async () => {
  const log = new recipes.Log(writer, `/${++paths}`);
  const options = (sync: boolean) => ({ sync }) as object;
  await expect(log.read(0, options(false))).rejects.toThrow(/sync.*must be left out/);
  await expect(log.bounds(options(false))).rejects.toThrow(/sync.*must be left out/);
  expect(await log.read(0, options(true))).toEqual([]);
});
