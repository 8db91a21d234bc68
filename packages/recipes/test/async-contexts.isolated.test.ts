/** Whatever a short request begins and leaves running must not stay in that request's async context. */
import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { tracingChannel } from "node:diagnostics_channel";
import { type CallTrace, type Client, createClient } from "@rookery/client";
import { expect, it, onTestFinished, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { HOLDERS } from "./lease-holders.ts";
import { OPCODE, worldOfTest } from "./world.ts";

const storage = new AsyncLocalStorage<string>();
const text = { codec: recipes.textCodec };
const noop = async () => {};

/** Records the context in which each request of a client begins, as a tracer does. */
function traceCalls() {
  const spans: { readonly context: string | undefined; readonly call: string }[] = [];
  const onStart = (message: unknown) => {
    const { operation, path } = message as CallTrace;
    spans.push({ context: storage.getStore(), call: `${operation} ${path}` });
  };
  const { start } = tracingChannel("rookery:client:call");
  start.subscribe(onStart);
  onTestFinished(() => void start.unsubscribe(onStart));
  return spans;
}

async function started<Recipe extends AsyncDisposable>(recipe: Recipe, start: (recipe: Recipe) => Promise<unknown>) {
  onTestFinished(async () => recipe[Symbol.asyncDispose]());
  await start(recipe);
}

const ready = (recipe: { ready(): Promise<unknown> }) => recipe.ready();
const start = (recipe: { start(): Promise<unknown> }) => recipe.start();

/** Each begins something that makes requests below `/it` later: by itself, or after the session has expired. */
const BEGINNINGS: Record<string, (zk: Client) => Promise<unknown>> = {
  "a kept key": (zk) => new recipes.Locks(zk, "/it").withLock("key", noop),
  "a cache": (zk) => started(new recipes.TreeCache(zk, "/it"), ready),
  "a configuration": (zk) =>
    started(new recipes.Config(zk, "/it", { schema: { a: recipes.setting.number({ default: 1 }) } }), ready),
  "a persistent node": (zk) => started(new recipes.PersistentNode(zk, "/it"), ready),
  "a node with a TTL": (zk) => started(new recipes.PersistentNode(zk, "/it", { mode: "ttl", ttlMs: 200 }), ready),
  "a group member": (zk) => started(new recipes.GroupMember(zk, "/it", "a"), ready),
  "a party": (zk) => started(new recipes.Party(zk, "/it", "a"), (party) => party.join()),
  "a registration and a provider": (zk) =>
    started(new recipes.ServiceDiscovery(zk, "/it"), async (discovery) => {
      await discovery.register(recipes.serviceInstance({ name: "mail", id: "1", address: "a" }));
      await discovery.provider("mail").ready();
    }),
  "a shared value": (zk) => started(new recipes.SharedValue(zk, "/it", { initial: "", codec: text.codec }), start),
  "a latch": (zk) =>
    started(new recipes.LeaderLatch(zk, "/it"), (latch) => latch.start().then(() => latch.awaitLeadership())),
  "a partitioner": (zk) =>
    started(new recipes.SetPartitioner(zk, "/it", ["a"], { settleMs: 1 }), (each) => each.acquired()),
  "a participant": (zk) =>
    started(new recipes.TransactionParticipant(zk, "/it", "a", { prepare: noop, commit: noop, rollback: noop }), start),
};

// kills mutation: background-detached
it.each(Object.entries(BEGINNINGS))("%s adds no span to the request that has begun it", async (_, begin) => {
  const world = await worldOfTest();
  const spans = traceCalls();
  const zk = await storage.run("request", async () => {
    const client = await world.client();
    await begin(client);
    return client;
  });
  spans.length = 0;
  const expired = zk.sessionId;
  await world.server.expireSession(expired);
  await expect.poll(() => zk.sessionId !== expired && zk.state).toBe("connected");
  await expect.poll(() => spans.length).toBeGreaterThan(0);
  await expect.poll(() => zk.stats.inFlight).toBe(0);
  expect(spans.filter(({ context }) => context !== undefined)).toEqual([]);
});

it("a lease that outlives its request is renewed, watched and released in no request's trace", async () => {
  const world = await worldOfTest();
  const spans = traceCalls();
  const lease = await storage.run("request", async () => new recipes.Mutex(await world.client(), "/it").acquire());
  spans.length = 0;
  await world.server.dropConnections();
  await expect.poll(() => spans.map(({ call }) => call)).toEqual(expect.arrayContaining(["multi undefined"]));
  await (await world.client()).set(lease.path, "changed");
  await expect.poll(() => spans.map(({ call }) => call)).toContain(`getData ${lease.path}`);
  expect(spans.filter(({ context }) => context !== undefined)).toEqual([]);
  void world.server.loseNextReply({ opcode: OPCODE.delete });
  spans.length = 0;
  await storage.run("release", () => lease.release({ timeoutMs: 60_000 }));
  const deletes = spans.filter(({ call }) => call.startsWith("delete"));
  expect(deletes.map(({ context }) => context)).toEqual(["release", undefined]);
});

it("callers that share a queue or a log have their own requests in their own traces", async () => {
  const world = await worldOfTest();
  const zk = await world.client();
  await zk.create("/lock");
  const log = new recipes.Log(zk, "/log", { codec: text.codec, writer: "one" });
  await log.append("first", { sequence: 1 });
  const spans = traceCalls();
  const callers = ["a", "b", "c"];
  const contextsOf = (operation: string) =>
    spans.filter(({ call }) => call.startsWith(operation)).map(({ context }) => context);
  await Promise.all(callers.map((name, at) => storage.run(name, () => log.append(name, { sequence: 2 + at }))));
  expect(contextsOf("multi")).toEqual(callers);
  // The client's sequencer sends each create again after this.
  const create = vi.spyOn(zk, "create");
  for (const _ of callers) {
    create.mockImplementationOnce(() => zk.get("/missing") as never);
  }
  await Promise.all(callers.map((name) => storage.run(name, () => new recipes.Mutex(zk, "/lock").withLock(noop))));
  expect(contextsOf("create")).toEqual(callers);
});

it("the retention of a log and the reservation of ids are in no request's trace", async () => {
  const zk = await (await worldOfTest()).client();
  const log = new recipes.Log(zk, "/log", { codec: text.codec, segmentEntries: 1, retention: { entries: 1 } });
  const spans = traceCalls();
  await storage.run("request", async () => {
    await log.appendAll(["a", "b", "c"]);
    await new recipes.IdGenerator(zk, "/ids").next();
  });
  const background = () => spans.filter(({ call }) => /^delete \/log|\/ids/.test(call));
  await expect.poll(() => background().some(({ call }) => call.startsWith("delete"))).toBe(true);
  expect(background().filter(({ context }) => context !== undefined)).toEqual([]);
});

// kills mutation: session-context
it("a lazy client's listeners run where it was created, whichever request connects or moves it", async () => {
  const { server } = await worldOfTest();
  const zk = storage.run("program", () => createClient(server.connectString));
  onTestFinished(() => zk.close());
  const contexts = new Set<string | undefined>();
  const record = vi.fn(() => void contexts.add(storage.getStore()));
  await storage.run("first", () => zk.watch("/it", { onEvent: record }));
  zk.events.on("state", record);
  await zk.create("/it");
  record.mockClear();
  storage.run("second", () => zk.updateServers(`localhost:${server.port}`));
  await expect.poll(() => record).toHaveBeenCalledWith(expect.objectContaining({ type: "gap" }));
  expect(contexts).toEqual(new Set(["program"]));
});

it.each(Object.entries(HOLDERS))("the function of a %s runs in its caller's context", async (_, holder) => {
  const zk = await (await worldOfTest()).client();
  const contexts: unknown[] = [];
  const work = async () => void contexts.push(storage.getStore());
  for (const name of ["first", "second"]) {
    await storage.run(name, () => holder(zk, "/it", work));
  }
  expect(contexts).toEqual(["first", "second"]);
});

// kills mutation: caller-context
it("the listeners and callbacks of background work run in the context that has passed them", async () => {
  const zk = await (await worldOfTest()).client();
  const seen: Record<string, unknown> = {};
  const record = (name: string) => () => {
    seen[name] = storage.getStore();
  };
  await using cache = new recipes.NodeCache(zk, "/cache");
  storage.run("change", () => cache.events.on("change", record("change")));
  await using latch = new recipes.LeaderLatch(zk, "/latch");
  latch.events.once("elected", record("elected"));
  await storage.run("start of the latch", () => latch.start());
  const partition = () => {
    record("partition")();
    return [];
  };
  await using _ = storage.run(
    "partition",
    () => new recipes.SetPartitioner(zk, "/set", [], { settleMs: 1, partition }),
  );
  const callbacks = { prepare: record("prepare"), commit: record("commit"), rollback: noop };
  await using participant = new recipes.TransactionParticipant(zk, "/commits", "a", callbacks);
  await storage.run("start", () => participant.start());
  const coordinator = new recipes.TransactionCoordinator(zk, "/commits");
  await coordinator.decide(await coordinator.begin(["a"]));
  await expect.poll(() => Object.keys(seen)).toHaveLength(5);
  expect(seen).toEqual({
    change: "change",
    elected: "start of the latch",
    partition: "partition",
    prepare: "start",
    commit: "start",
  });
});

it("a captured context tells a detector of open handles that it keeps no process alive", async () => {
  const { server } = await worldOfTest();
  const hasRef: Record<string, unknown> = {};
  const hook = createHook({
    init(_id, type, _trigger, resource: { hasRef?(): boolean }) {
      if (type.startsWith("Rookery")) {
        hasRef[type] = resource.hasRef?.();
      }
    },
  }).enable();
  onTestFinished(() => void hook.disable());
  await using zk = createClient(server.connectString);
  await new recipes.Mutex(zk, "/lock").withLock(noop);
  expect(hasRef).toEqual({ RookeryClient: false, RookeryCaller: false });
});
