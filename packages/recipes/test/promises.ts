/**
 * A workload for each recipe, which checks what the README guarantees. A {@link GuaranteeCheck} keeps its recipe busy
 * under faults, throws as soon as a guarantee is broken, and checks the final state after the faults are healed.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, isCoordinationError, retry, type SessionState } from "@rookery/client";
import type { Stream } from "@rookery/stage/chance";
import {
  AtomicValue,
  Config,
  Counter,
  DoubleBarrier,
  GroupMember,
  IdGenerator,
  LeaderLatch,
  LeaderSelector,
  type Lease,
  Log,
  Mutex,
  PersistentNode,
  Queue,
  ReadWriteLock,
  Semaphore,
  ServiceDiscovery,
  SetPartitioner,
  SharedValue,
  serviceInstance,
  setting,
  TransactionCoordinator,
  TransactionParticipant,
  TreeCache,
  textCodec,
} from "../src/index.ts";

export interface Work {
  readonly clients: readonly Client[];
  readonly chance: Stream;
  /** How long work under a lease takes at most, ms. Default 5. */
  readonly workMs?: number | undefined;
  /** Aborted when the faults have ended and no more work is to be started. */
  readonly over: AbortSignal;
}

/** Resolves when its work has ended and passed the checks. */
export type GuaranteeCheck = (work: Work) => Promise<void>;

/** A timeout that only stuck work reaches, in milliseconds. */
const LONG_MS = 30_000;
/** Producers outrun consumers. Without a limit, the time to drain a queue would grow with the length of the run. */
const BACKLOG_MAX = 200;

function must(isSo: boolean, what: string): void {
  if (!isSo) throw new Error(`broken promise: ${what}`);
}

/** Calls `act` repeatedly for each client. A call that is given up or has an unknown outcome is not a failure. */
async function repeat({ clients, over }: Work, act: (client: Client, at: number) => Promise<unknown>): Promise<void> {
  await Promise.all(
    clients.map(async (client, at) => {
      while (!over.aborted) {
        try {
          await act(client, at);
        } catch (error) {
          if (
            !isCoordinationError(error) ||
            (error.code !== "TIMEOUT" && error.outcome !== "unknown" && !isLoss(error))
          )
            throw error;
        }
        await sleep(1);
      }
    }),
  );
}

function isLoss(error: unknown): boolean {
  return isCoordinationError(error, "CONNECTION_LOSS", "SESSION_EXPIRED", "NO_NODE");
}

/** The leases whose holders consider them valid. */
class Holders {
  private readonly held = new Set<Lease>();
  private readonly what: string;
  private readonly most: number;
  private last = 0n;

  constructor(what: string, most: number) {
    this.what = what;
    this.most = most;
  }

  /** Works under a lease for some time. */
  async work(lease: Lease, { chance, workMs = 5 }: Work): Promise<void> {
    for (const each of this.held) {
      if (each.signal.aborted) this.held.delete(each);
    }
    if (!lease.signal.aborted) this.held.add(lease);
    must(this.held.size <= this.most, `${this.held.size} hold ${this.what} of ${this.most}`);
    if (this.most === 1)
      must(lease.token > this.last, `tokens of ${this.what} ascend: ${lease.token} after ${this.last}`);
    this.last = lease.token;
    await sleep(chance.unit() * workMs);
    this.held.delete(lease);
  }
}

async function expectEmpty(client: Client, path: string): Promise<void> {
  await settles(`nothing is left below ${path}`, async () => ((await client.exists(path))?.numChildren ?? 0) === 0);
}

/** Retries a call until it returns a result. On a busy machine, a session may expire during the call. */
async function answered<T>(call: () => Promise<T> | T): Promise<T> {
  return retry(async () => call(), { retries: 20 });
}

async function settles(what: string, isSo: () => Promise<boolean> | boolean): Promise<void> {
  const endMs = performance.now() + LONG_MS;
  while (!(await answered(isSo))) {
    must(performance.now() < endMs, what);
    await sleep(5);
  }
}

/** Timers run on while a process is suspended, so its test adds that time. */
const within = { timeoutMs: LONG_MS + Number(process.env.RECIPES_SUSPENDED_MS ?? 0) };

/** The checks, by the guarantee that each verifies. */
export const GUARANTEES: Readonly<Record<string, GuaranteeCheck>> = {
  async "a mutex is held by one at a time, in order"(work) {
    const holders = new Holders("/mutex", 1);
    await repeat(work, async (client) => {
      await new Mutex(client, "/mutex").withLock((lease) => holders.work(lease, work), within);
    });
    await expectEmpty(work.clients[0] as Client, "/mutex");
  },

  async "writers exclude each other and readers"(work) {
    const writers = new Holders("/rw", 1);
    let isWriting = false;
    await repeat(work, async (client) => {
      const lock = new ReadWriteLock(client, "/rw");
      if (work.chance.unit() < 0.6)
        await lock.read.withLock(
          ({ signal }) => must(signal.aborted || !isWriting, "nobody reads while one writes"),
          within,
        );
      else
        await lock.write.withLock(async (lease) => {
          isWriting = !lease.signal.aborted;
          lease.signal.addEventListener("abort", () => {
            isWriting = false;
          });
          await writers.work(lease, work);
          isWriting = false;
        }, within);
    });
    await expectEmpty(work.clients[0] as Client, "/rw");
  },

  async "a semaphore has no more holders than its limit"(work) {
    const holders = new Holders("/semaphore", 2);
    await repeat(work, async (client) => {
      await new Semaphore(client, "/semaphore", { limit: 2 }).withLock((lease) => holders.work(lease, work), within);
    });
    await expectEmpty(work.clients[0] as Client, "/semaphore/leases");
  },

  async "one leads at a time, by latch and by selector"(work) {
    const latched = new Holders("/latch", 1);
    const selected = new Holders("/selector", 1);
    const latches = repeat(work, async (client) => {
      await using latch = new LeaderLatch(client, "/latch");
      await latch.start(within);
      await latched.work(await latch.awaitLeadership(within), work);
    });
    const selectors = repeat(work, async (client) => {
      await using selector = new LeaderSelector(client, "/selector", (lease) => selected.work(lease, work));
      await selector.run(within);
    });
    await Promise.all([latches, selectors]);
    for (const path of ["/latch", "/selector"])
      must(
        ((await answered(() => work.clients[0]?.exists(path)))?.numChildren ?? 0) === 0,
        `nothing is left of ${path} after its close`,
      );
  },

  async "members of a double barrier begin together, round after round"({ clients, over }) {
    const begun = clients.map(() => 0);
    const isOut = clients.map(() => true);
    const healthy = clients.map(() => 0);
    const stop = new AbortController();
    // To the others, a member whose session has expired has left. After that the members' rounds may differ, so only a
    // weaker check applies.
    let isInStep = true;
    const onState = (state: SessionState) => {
      if (state === "expired") isInStep = false;
    };
    for (const { events } of clients) events.on("state", onState);
    const rounds = clients.map(async (client, at) => {
      const barrier = new DoubleBarrier(client, "/double", clients.length);
      for (let round = 1; ; round++) {
        begun[at] = round;
        isOut[at] = false;
        await barrier.enter({ ...within, signal: stop.signal });
        must(isOut.filter((each) => !each).length > 1, `member ${at} is alone`);
        must(!isInStep || Math.min(...begun) >= round, `${begun} have begun, and member ${at} is in round ${round}`);
        await barrier.leave(within);
        isOut[at] = true;
        healthy[at] = (healthy[at] ?? 0) + (over.aborted ? 1 : 0);
        if (Math.min(...healthy) > 1) stop.abort();
      }
    });
    const ends = await Promise.allSettled(rounds);
    for (const end of ends) {
      if (end.status === "rejected" && !isCoordinationError(end.reason, "ABORTED")) throw end.reason;
    }
    for (const { events } of clients) events.off("state", onState);
    await expectEmpty(clients[0] as Client, "/double");
  },

  async "an item is taken once, in order"(work) {
    const { clients, chance } = work;
    const open = (client: Client) => new Queue(client, "/queue", { codec: textCodec, maxItems: 20 });
    const offered = clients.map(() => [] as string[]);
    const unsure = new Set<string>();
    const taken: string[] = [];
    let lost = 0;
    const stop = new AbortController();
    const put = repeat(work, async (client, at) => {
      const item = `${at}:${offered[at]?.length}`;
      offered[at]?.push(item);
      // The item may have been put, unless the error says that it was not.
      unsure.add(item);
      await open(client).offer(item, within);
      unsure.delete(item);
      await sleep(chance.unit() * 3);
    });
    const take = async () => {
      for (;;) {
        try {
          const item = await open(clients[0] as Client).take({ signal: stop.signal });
          taken.push(item);
        } catch (error) {
          if (isCoordinationError(error) && error.outcome === "unknown") lost++;
          else if (stop.signal.aborted) return;
          else throw error;
        }
      }
    };
    const ended = take();
    await put;
    await settles("all items are taken", async () => (await open(clients[1] as Client).size()) === 0);
    stop.abort();
    await ended;
    must(new Set(taken).size === taken.length, "no item is taken twice");
    const missing = offered.flat().filter((item) => !unsure.has(item) && !taken.includes(item));
    must(missing.length <= lost, `${missing} were put and not taken, ${lost} takes were given up`);
    for (const [at, items] of offered.entries()) {
      const ofOne = taken.filter((item) => item.startsWith(`${at}:`));
      must(
        ofOne.join() === items.filter((item) => ofOne.includes(item)).join(),
        `items of one are taken in order: ${ofOne}`,
      );
    }
  },

  async "an item is worked off at least once"(work) {
    const open = (client: Client) => new Queue(client, "/jobs", { codec: textCodec });
    const done = new Set<string>();
    const put: string[] = [];
    const stop = new AbortController();
    const working = new Map<string, AbortSignal>();
    const consumers = work.clients.map((client) =>
      open(client).consume(async (item, { signal }) => {
        must(signal.aborted || working.get(item)?.aborted !== false, `one works on ${item}`);
        working.set(item, signal);
        await sleep(work.chance.unit() * 3);
        if (working.get(item) === signal) working.delete(item);
        done.add(item);
      }, stop),
    );
    await repeat(work, async (client, at) => {
      if (put.length - done.size >= BACKLOG_MAX) return;
      const item = `${at}:${put.length}`;
      await open(client).offer(item, within);
      put.push(item);
    });
    await settles("all items are worked off", async () => (await open(work.clients[0] as Client).size()) === 0);
    stop.abort();
    await Promise.all(consumers);
    must(
      put.every((item) => done.has(item)),
      "no item is lost",
    );
  },

  async "what is counted is counted once, and an id is given once"(work) {
    let counted = 0;
    let unsure = 0;
    const ids = new Set<bigint>();
    const generators = work.clients.map((client) => new IdGenerator(client, "/ids", { blockSize: 3 }));
    await repeat(work, async (client, at) => {
      unsure++;
      await new Counter(client, "/counter").increment(within);
      unsure--;
      counted++;
      const id = await (generators[at] as IdGenerator).next(within);
      must(!ids.has(id), `the id ${id} is given once`);
      ids.add(id);
    });
    const count = (await answered(() => new Counter(work.clients[0] as Client, "/counter").get())) ?? 0;
    must(
      count >= counted && count <= counted + unsure,
      `${count} after ${counted} counts and ${unsure} of unknown outcome`,
    );
  },

  async "what is shared is seen by all in the end"(work) {
    const { clients, chance } = work;
    const schema = { size: setting.number({ default: 0 }) };
    const shared = await Promise.all(
      clients.map((client) => new SharedValue(client, "/shared", { initial: "", codec: textCodec }).start()),
    );
    const configs = clients.map((client) => new Config(client, "/config", { schema }));
    const caches = clients.map((client) => new TreeCache(client, "/config"));
    let raised = 0;
    let unsure = 0;
    await repeat(work, async (_client, at) => {
      await shared[at]?.set(`${chance.unit()}`, within);
      unsure++;
      await configs[at]?.update("size", (size) => size + 1, within);
      unsure--;
      raised++;
    });
    const client = clients[0] as Client;
    const value = await answered(() => new AtomicValue(client, "/shared", { codec: textCodec }).get());
    await settles("all see the last value", () => shared.every((each) => each.value === value?.value));
    // On a slow machine this may be the first call that succeeds.
    await answered(() => {
      unsure++;
      return configs[0]?.update("size", (size) => size + 1, within);
    });
    unsure--;
    raised++;
    const size = Number((await answered(() => client.get("/config/size"))).data);
    must(size >= raised && size <= raised + unsure, `${size} after ${raised} updates and ${unsure} of unknown outcome`);
    await Promise.all(configs.map((config) => config.ready(within)));
    await settles("all have the last configuration", () => configs.every((config) => config.values.size === size));
    await settles("all caches are like the tree", () =>
      caches.every((cache) => cache.state === "live" && cache.get("/config/size")?.data?.toString() === `${size}`),
    );
    await Promise.all([...shared, ...configs, ...caches].map((each) => each.close()));
  },

  async "who is there is there again, and gone after its close"({ clients, over }) {
    const members = clients.map((client, at) => new GroupMember(client, "/group", `${at}`));
    const nodes = clients.map((client, at) => new PersistentNode(client, `/nodes/${at}`, { data: `${at}` }));
    const discoveries = clients.map((client) => new ServiceDiscovery(client, "/services"));
    const register = (at: number) => serviceInstance({ name: "api", id: `${at}`, address: "127.0.0.1", port: 1 });
    await Promise.all(discoveries.map((discovery, at) => discovery.register(register(at), within)));
    while (!over.aborted) await sleep(5);
    const client = clients[0] as Client;
    const isWhole = async (path: string) => (await client.exists(path))?.numChildren === clients.length;
    await settles("all members see each other", () =>
      members.every(({ group }) => group.members().size === clients.length),
    );
    for (const path of ["/nodes", "/services/api"]) await settles(`all of ${path} are there`, () => isWhole(path));
    // Without a timeout, `close` stops waiting after 3 seconds, and a client may still be reconnecting.
    await Promise.all([...members, ...nodes, ...discoveries].map((each) => each.close(within)));
    for (const path of ["/group", "/nodes", "/services/api"])
      must(
        ((await answered(() => client.exists(path)))?.numChildren ?? 0) === 0,
        `nothing is left of ${path} after its close`,
      );
  },

  async "an item of a set has one owner at a time, and one in the end"({ clients, over }) {
    const items = ["a", "b", "c", "d", "e"];
    const partitioners = clients.map((client) => new SetPartitioner(client, "/set", items, { settleMs: 10 }));
    const owners = new Map<string, AbortSignal>();
    const working = partitioners.map((partitioner) =>
      partitioner.run(async (share, signal) => {
        for (const item of share) {
          must(owners.get(item)?.aborted !== false, `${item} has one owner`);
          owners.set(item, signal);
        }
      }),
    );
    while (!over.aborted) await sleep(5);
    await settles("each item has an owner", () => items.every((item) => owners.get(item)?.aborted === false));
    await Promise.all([...partitioners.map((each) => each.close()), ...working]);
  },

  async "a transaction is committed by all or by none"(work) {
    const { clients, chance } = work;
    const ends = new Map<string, Set<string>>();
    const note = (id: string, end: string) => ends.set(id, (ends.get(id) ?? new Set()).add(end));
    const participants = ["one", "two"].map((name, at) => {
      const prepare = () => {
        if (chance.unit() < 0.2) throw new Error("no");
      };
      const commit = ({ id }: { readonly id: string }) => void note(id, "commit");
      const rollback = ({ id }: { readonly id: string }) => void note(id, "abort");
      return new TransactionParticipant(clients[at] as Client, "/commits", name, { prepare, commit, rollback });
    });
    await Promise.all(participants.map((each) => each.start(within)));
    const coordinator = new TransactionCoordinator(clients.at(-1) as Client, "/commits");
    await repeat({ ...work, clients: clients.slice(-1) }, async () => {
      const id = await coordinator.begin(["one", "two"], within);
      note(id, await coordinator.decide(id, within));
      await coordinator.complete(id, within);
    });
    for (const [id, end] of ends) must(end.size === 1, `transaction ${id} has one end and not ${[...end]}`);
    await Promise.all(participants.map((each) => each[Symbol.asyncDispose]()));
  },

  async "what is appended to a log is there once, in order"(work) {
    const appended = new Map<string, number>();
    const unsure = new Set<string>();
    const logs = work.clients.map((client) => new Log(client, "/log", { codec: textCodec }));
    let next = 0;
    await repeat(work, async (_client, at) => {
      const value = `${at}:${next++}`;
      unsure.add(value);
      appended.set(value, (await logs[at]?.append(value, within)) as number);
      unsure.delete(value);
    });
    const log = logs[0] as Log<string>;
    const { next: end } = await log.bounds();
    const found: string[] = [];
    while (found.length < end) found.push(...(await log.read(found.length)).map(({ value }) => value));
    must(new Set(found).size === found.length, "no entry is there twice");
    for (const [value, position] of appended) must(found[position] === value, `${value} is at ${position}`);
    must(
      found.every((value) => appended.has(value) || unsure.has(value)),
      "nothing is there that was refused",
    );
  },
};
