/** What a program's functions return, and the buffers that it can still change. */
import { tracingChannel } from "node:diagnostics_channel";
import { expect, it, onTestFinished } from "vitest";
import * as recipes from "../src/index.ts";
import { worldOfTest } from "./world.ts";

const text = { codec: recipes.textCodec };
const later = (async () => false) as never;
const refusal = { code: "BAD_ARGUMENTS" };

it.each(["discardAll", "restoreAll"] as const)(
  "%s takes only the dead letters that its filter chooses",
  async (method) => {
    const zk = await (await worldOfTest()).client();
    for (const [at, item] of ["test", "real"].entries())
      await zk.create(`/q-failed/qn-000000000${at}-a`, item, { parents: true });
    const queue = new recipes.Queue(zk, "/q", text);
    await expect(queue[method]({ where: later })).rejects.toMatchObject(refusal);
    for (const options of [{ filter: () => false }, { limit: 1 }, { after: { path: "/q-failed/qn-0000000000-a" } }])
      await expect(queue[method](options as never)).rejects.toMatchObject(refusal);
    expect(await queue[method]({ where: () => undefined as never })).toBe(0);
    expect(await queue[method]({ where: ({ item }) => item?.match(/test/) as never })).toBe(1);
    expect(await queue.failures()).toMatchObject([{ item: "real" }]);
  },
);

it("a callback's promise or missing result is refused, and nothing is stored", async () => {
  const zk = await (await worldOfTest()).client();
  const json = { codec: recipes.jsonCodec() };
  const forgetful = { codec: { encode: (() => {}) as never, decode: String as never } };
  const schema = { any: recipes.setting.json({ default: 1 }) };
  await using config = new recipes.Config(zk, "/config", { schema });
  await zk.ensurePath("/tree/a");
  const uses = [
    () => new recipes.AtomicValue(zk, "/v", json).update(later),
    () => new recipes.AtomicValue(zk, "/v", text).update((() => {}) as never),
    () => new recipes.AtomicValue(zk, "/v", forgetful).set(Buffer.of(1)),
    () => new recipes.SharedValue(zk, "/v", { ...forgetful, initial: 1 }),
    () => new recipes.Log(zk, "/log", forgetful).append(1),
    () => new recipes.Queue(zk, "/q", json).offer(Promise.resolve(1)),
    () =>
      new recipes.ServiceDiscovery(zk, "/s", forgetful).register(recipes.serviceInstance({ name: "a", address: "a" })),
    () => config.update("any", later),
    () => recipes.setting.json({ default: 1, check: later }),
    () => new recipes.TreeCache(zk, "/tree", { include: later }).ready(),
    () => new recipes.HashRing(["a", "b"], { id: (() => {}) as never }),
  ];
  for (const use of uses) await expect((async () => use())(), String(use)).rejects.toMatchObject(refusal);
  expect((await zk.getChildren("/")).children.filter((name) => name !== "zookeeper")).toEqual(["tree"]);
});

it("a provider refuses an asynchronous filter", async () => {
  await using discovery = new recipes.ServiceDiscovery(await (await worldOfTest()).client(), "/s");
  await discovery.register(recipes.serviceInstance({ name: "a", address: "a" }));
  const provider = discovery.provider("a", { filter: later });
  await provider.ready();
  expect(() => provider.get()).toThrow("is a promise");
});

it("a recipe stores the bytes that it was given, even if the caller changes them afterwards", async () => {
  const zk = await (await worldOfTest()).client();
  const data = Buffer.from("given");
  const queue = new recipes.Queue(zk, "/q");
  await using shared = new recipes.SharedValue(zk, "/d", { initial: data, codec: recipes.bytesCodec });
  const calls = [
    queue.offer(data),
    new recipes.AtomicValue(zk, "/a").set(data),
    new recipes.AtomicValue(zk, "/b").trySet(data, -1),
    new recipes.AtomicValue(zk, "/c").compareAndSet(undefined, data),
    shared.start(),
  ];
  data.fill(0);
  await Promise.all(calls);
  for (const path of ["/a", "/b", "/c", "/d", "/q/qn-0000000000"])
    expect(`${(await zk.get(path)).data}`, path).toBe("given");
});

it("a cache reads gzip data, and goes on below a znode with other data", async () => {
  const zk = await (await worldOfTest()).client();
  await zk.create("/t/plain", "text", { parents: true });
  await zk.create("/t/plain/zipped", "one", { gzip: true });
  await using cache = new recipes.TreeCache(zk, "/t", { gzip: true });
  const problems: unknown[] = [];
  cache.events.on("problem", (problem) => problems.push(problem));
  await cache.ready();
  expect([cache.get("/t/plain")?.data, `${cache.get("/t/plain/zipped")?.data}`]).toEqual([undefined, "one"]);
  expect(problems).toMatchObject([{ code: "MARSHALLING_ERROR", path: "/t/plain" }]);
  await zk.set("/t/plain/zipped", "two", { gzip: true });
  await expect.poll(() => `${cache.get("/t/plain/zipped")?.data}`).toBe("two");
});

it("traces show the program's own NO_NODE as an error, and not those that recipes expect", async () => {
  const zk = await (await worldOfTest()).client();
  const channel = tracingChannel<unknown, { path: string; expectedCode?: string }>("rookery:client:call");
  const errors: string[] = [];
  const expected: unknown[] = [];
  const handlers = {
    start() {},
    end() {},
    asyncStart() {},
    asyncEnd: ({ expectedCode }: { expectedCode?: string }) => void expected.push(expectedCode),
    error: ({ path }: { path: string }) => void (path?.startsWith("/traced") && errors.push(path)),
  };
  channel.subscribe(handlers);
  onTestFinished(() => void channel.unsubscribe(handlers));
  await new recipes.Mutex(zk, "/traced/a/mutex").withLock(() => {});
  await new recipes.Semaphore(zk, "/traced/b/semaphore", { limit: 1 }).withLock(() => {});
  await new recipes.Counter(zk, "/traced/c/counter").increment();
  await new recipes.JobQueue(zk, "/traced/d/jobs").add("a", { jobId: "a" });
  await new recipes.Log(zk, "/traced/e/log").append(1);
  await new recipes.Barrier(zk, "/traced/f").remove();
  await new recipes.ServiceDiscovery(zk, "/traced/g").names();
  await using cache = new recipes.TreeCache(zk, "/traced/h");
  await cache.ready();
  await expect(zk.get("/traced/own")).rejects.toMatchObject({ code: "NO_NODE" });
  expect(errors).toEqual(["/traced/own"]);
  expect(expected).toContain("NO_NODE");
});
