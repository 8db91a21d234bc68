/** What the recipes keep in znodes: a release writes it, and this checkout continues with it. */
import { until } from "@rookery/testkit/process";
import type { Context } from "../context.ts";
import { connectLibrary, LIMIT } from "./library.ts";

export interface RecipesState {
  /** The position of the log's first entry. */
  readonly first: number;
  readonly lastId: string;
}

async function open(context: Context, address: string) {
  const library = await connectLibrary(context, address);
  const { zk, recipes: r, text } = library;
  const schema = { limit: r.setting.number(), mode: r.setting.string(), more: r.setting.json() };
  const calls: string[] = [];
  return {
    ...library,
    log: new r.Log(zk, "/r/log", { ...text, segmentEntries: 4, writer: "w" }),
    queue: new r.Queue(zk, "/r/queue", text),
    priority: new r.PriorityQueue(zk, "/r/priority", text),
    delay: new r.DelayQueue(zk, "/r/delay", text),
    byId: new r.IdQueue(zk, "/r/id", text),
    counter: new r.Counter(zk, "/r/text"),
    int64: new r.Counter(zk, "/r/int64", { format: "int64" }),
    int32: new r.Counter(zk, "/r/int32", { format: "int32" }),
    atomic: new r.AtomicValue(zk, "/r/atomic", text),
    shared: await new r.SharedCount(zk, "/r/shared", { initial: 3 }).start(),
    ids: new r.IdGenerator(zk, "/r/ids", { blockSize: 10 }),
    openConfig: () => new r.Config(zk, "/r/config", { schema }),
    coordinator: new r.TransactionCoordinator(zk, "/r/commits"),
    calls,
    participant: (name: string) =>
      new r.TransactionParticipant(zk, "/r/commits", name, {
        prepare: () => void calls.push(`${name} prepare`),
        commit: ({ data }) => void calls.push(`${name} commit ${data}`),
        rollback: () => void calls.push(`${name} rollback`),
      }),
  };
}

export async function writeRecipes(context: Context, address: string): Promise<RecipesState> {
  const { zk, recipes, log, priority, delay, ids, coordinator, ...more } = await open(context, address);
  const first = await log.append("entry 0", { sequence: 1 });
  for (let at = 1; at < 11; at++) await log.append(`entry ${at}`, { sequence: at + 1 });
  await log.truncateBefore(first + 5);
  await more.queue.offerAll(["1", "2", "3"]);
  await priority.offer("later", { priority: 9 });
  await priority.offer("sooner", { priority: 1 });
  await delay.offer("in thirty years", { notBefore: Date.now() + 1e12 });
  await delay.offer("due", { delayMs: 1 });
  await more.byId.offer("item", "its id");
  await Promise.all([more.counter.add(5), more.int64.add(2n ** 40n), more.int32.add(-7), more.shared.set(4)]);
  await more.atomic.update(() => "value");
  for (let at = 0; at < 12; at++) await ids.next();
  const lastId = `${await ids.next()}`;
  for (const [name, value] of Object.entries({ limit: "5", mode: "fast", more: '{"a":[1]}' }))
    await zk.create(`/r/config/${name}`, value, { parents: true });
  const config = more.openConfig();
  await config.ready();
  await config.setAll({ limit: 6, more: { a: [2] } });
  const service = { name: "web", id: "one", address: "10.0.0.1", port: 80, payload: { zone: "a" } };
  const instance = recipes.serviceInstance({ ...service, serviceType: "STATIC" });
  await zk.create("/r/services/web/one", recipes.jsonInstances.encode(instance), { parents: true });
  const node = new recipes.PersistentNode(zk, "/r/kept", { mode: "persistent", data: "kept" });
  await node.ready();
  // A transaction that one of two participants has prepared.
  const participant = more.participant("a");
  await participant.start();
  await coordinator.begin(["a", "b"], { id: "in-doubt", data: "order", decisionTimeoutMs: 2 ** 31 - 1 });
  await until("a vote", [], async () => ((await coordinator.status("in-doubt"))?.votes.size ?? 0) > 0);
  await Promise.all([participant.stop(), more.shared.close(), config.close(), node.close({ keep: true })]);
  await zk.close();
  return { first, lastId };
}

export async function checkRecipes(context: Context, address: string, { first, lastId }: RecipesState): Promise<void> {
  const { zk, expect, log, queue, priority, delay, byId, atomic, coordinator, ...more } = await open(context, address);
  const entries = (await log.read(first + 5)).map(({ position, value }) => [position - first, value]);
  expect(
    "Log.read",
    entries,
    [5, 6, 7, 8, 9, 10].map((at) => [at, `entry ${at}`]),
  );
  expect("a repeated Log.append", await log.append("entry 10", { sequence: 11, ...LIMIT }), first + 10);
  expect("Log.append", await log.append("entry 11", { sequence: 12, ...LIMIT }), first + 11);
  await queue.offer("4");
  for (const item of ["1", "2", "3", "4"]) expect("Queue", await queue.take(LIMIT), item);
  for (const item of ["sooner", "later"]) expect("PriorityQueue", await priority.take(LIMIT), item);
  expect("DelayQueue", [await delay.take(LIMIT), await delay.poll(LIMIT), await delay.size()], ["due", undefined, 1]);
  expect("IdQueue", [await byId.hasId("its id"), await byId.take(LIMIT)], [true, "item"]);
  const counts = await Promise.all([more.counter.increment(), more.int64.increment(), more.int32.increment()]);
  expect("Counter", counts, [6, 2n ** 40n + 1n, -6]);
  expect("AtomicValue.get", (await atomic.get())?.value, "value");
  expect("AtomicValue.update", (await atomic.update((was) => `${was}!`)).value, "value!");
  expect("SharedCount", more.shared.value, 4);
  expect("whether IdGenerator has a new id", (await more.ids.next()) > BigInt(lastId), true);
  const config = more.openConfig();
  await config.ready(LIMIT);
  expect("Config", { ...config.values }, { limit: 6, mode: "fast", more: { a: [2] } });
  const discovery = new more.recipes.ServiceDiscovery(zk, "/r/services");
  const [one] = await discovery.query("web");
  expect("ServiceDiscovery", [one?.id, one?.address, one?.port, one?.payload], ["one", "10.0.0.1", 80, { zone: "a" }]);
  expect("PersistentNode", `${(await zk.get("/r/kept")).data}`, "kept");
  const participants = ["a", "b"].map(more.participant);
  await Promise.all(participants.map((each) => each.start(LIMIT)));
  expect("TransactionCoordinator.decide", await coordinator.decide("in-doubt", LIMIT), "commit");
  await coordinator.complete("in-doubt", LIMIT);
  expect("two-phase commit", more.calls.sort(), ["a commit order", "b commit order", "b prepare"]);
  await Promise.all([
    ...participants.map((each) => each.stop()),
    more.shared.close(),
    config.close(),
    discovery.close(),
  ]);
  await zk.close();
}
