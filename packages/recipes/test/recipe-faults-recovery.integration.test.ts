/**
 * Each recipe that runs until it is closed, with a refusal or foreign data at every step. The merge gate has time for
 * one of each for a step. With `FAULT_PAIRS` in the environment every step gets all.
 */
import { type Client, connect } from "@rookery/client";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { injectRefusals, type RecoveryScenario } from "@rookery/testkit/recovery-faults";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import * as recipes from "../src/index.ts";
import { untilAborted } from "./world.ts";

const SYSTEM_ERROR = -1;
/** A full disk, a lost quorum, a quota and an ACL. */
const COMMON = [SYSTEM_ERROR, -119, -125, -102];
/**
 * Every error number of ZooKeeper's `KeeperException.Code`, and one without a name. Left out are the answers about a
 * znode's state (-101, -103, -110, -111) and the errors that end a client (-115, -124).
 */
const REFUSALS = [
  ...COMMON,

  -2,
  -3,
  -4,
  -5,
  -6,
  -7,
  -8,
  -12,
  -13,
  -14,
  -100,
  -108,
  -112,
  -113,
  -114,
  -118,
  -120,
  -121,
  -122,
  -123,
  -127,
  -999,
];
const FOREIGN_DATA = [Buffer.of(0xff, 0xfe, 0), Buffer.from("null"), Buffer.from("{}"), Buffer.alloc(0)];
const isExhaustive = process.env.FAULT_PAIRS !== undefined;

const numbers = { codec: recipes.numberCodec };
/** An iterator throws what it cannot decode, and other errors than the common refusals. */
const ITERATOR = { refusals: COMMON, foreignData: [] };

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

type Scenario = RecoveryScenario<Client>;

function recovers(name: string, start: Scenario["start"], options: Partial<Scenario> = {}): void {
  it(`${name} recovers from refusals and foreign data`, { timeout: 1_200_000 }, async () => {
    const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => warnings.mockRestore());
    const runs = await injectRefusals<Client>({
      server,
      connect: (servers) => connect(servers),
      start,
      refusals: isExhaustive ? REFUSALS : COMMON,
      lasting: isExhaustive ? COMMON : [SYSTEM_ERROR],
      foreignData: FOREIGN_DATA,
      isExhaustive,
      ...options,
    });
    expect(runs).toBeGreaterThan(1);
  });
}

/** Runs a loop until the returned function is called. */
function inBackground(loop: (signal: AbortSignal) => Promise<unknown>, onEnd: (error: unknown) => void) {
  const stop = new AbortController();
  const ended = loop(stop.signal).then(onEnd, onEnd);
  return async () => {
    stop.abort();
    await ended;
  };
}

recovers("LeaderLatch", async ({ client, onProblem, onEnd }) => {
  const latch = new recipes.LeaderLatch(client, "/r");
  latch.events.on("problem", onProblem).on("failed", onEnd);
  await latch.start();
  return {
    async works({ signal }) {
      const lease = await latch.awaitLeadership({ signal });
      // The latch itself must retry a refused release.
      await lease.release().catch(() => {});
      await latch.awaitLeadership({ signal });
    },
    close: () => latch.close(),
  };
});

recovers("LeaderSelector", async ({ client, onProblem, onEnd }) => {
  const lead = ({ signal }: recipes.Lease) => untilAborted(signal);
  const selector = new recipes.LeaderSelector(client, "/r", lead, { autoRequeue: true });
  selector.events.on("problem", onProblem);
  selector.run().then(onEnd, onEnd);
  return {
    async works({ until }) {
      await until(() => selector.interrupt());
      await until(() => selector.isLeader);
    },
    close: () => selector.close(),
  };
});

recovers("SetPartitioner", async ({ client, onProblem, onEnd }) => {
  const partitioner = new recipes.SetPartitioner(client, "/r", ["a"], { settleMs: 1 });
  partitioner.events.on("problem", onProblem);
  partitioner.run((_, signal) => untilAborted(signal)).then(onEnd, onEnd);
  return {
    async works({ signal }) {
      await partitioner.acquired({ signal });
      await partitioner.release();
      expect((await partitioner.acquired({ signal })).items).toEqual(["a"]);
    },
    close: () => partitioner.close(),
  };
});

recovers("PersistentNode", async ({ client, observer, onProblem }) => {
  const node = new recipes.PersistentNode(client, "/r/node");
  node.events.on("problem", onProblem);
  return {
    async works({ number, signal }) {
      await node.setData(`${number}`, { signal });
      await observer.delete("/r/node");
      await node.setData(`${number} again`, { signal });
    },
    close: () => node.close(),
  };
});

recovers("SharedValue", async ({ client, observer, onProblem, onEnd }) => {
  const shared = await new recipes.SharedValue(client, "/v", { initial: 0, ...numbers }).start();
  shared.events.on("problem", onProblem);
  let seen = 0;
  const follow = async (signal: AbortSignal) => {
    for await (const { value } of shared.changes({ signal })) seen = value;
  };
  const stop = inBackground(follow, onEnd);
  return {
    async works({ number, until }) {
      await observer.set("/v", `${number}`);
      await until(() => seen === number && shared.value === number);
    },
    close: () => stop().then(() => shared.close()),
  };
});

recovers("Config", async ({ client, observer, onProblem }) => {
  await observer.create("/c/size", "0", { parents: true });
  const config = new recipes.Config(client, "/c", { schema: { size: recipes.setting.number({ default: 0 }) } });
  config.events.on("problem", onProblem);
  await config.ready();
  return {
    async works({ number, until }) {
      await observer.set("/c/size", `${number}`);
      await until(() => config.values.size === number && config.state === "live");
    },
    close: () => config.close(),
  };
});

recovers("TreeCache", async ({ client, observer, onProblem }) => {
  await observer.ensurePath("/t/a/0");
  const cache = new recipes.TreeCache(client, "/t");
  cache.events.on("problem", onProblem);
  await cache.ready();
  return {
    async works({ number, until }) {
      await observer
        .transaction()
        .delete(`/t/a/${number - 1}`)
        .create(`/t/a/${number}`)
        .commit();
      await until(() => cache.children("/t/a").join() === `${number}` && cache.state === "live");
    },
    close: () => cache.close(),
  };
});

recovers("ServiceDiscovery", async ({ client, observer, onProblem }) => {
  const discovery = new recipes.ServiceDiscovery(client, "/s");
  const instance = (port: number) => recipes.serviceInstance({ name: "mail", id: "1", address: "a", port });
  discovery.events.on("problem", onProblem);
  await discovery.register(instance(100));
  const provider = discovery.provider("mail");
  provider.cache.events.on("problem", onProblem);
  await provider.ready();
  return {
    async works({ number, signal, until }) {
      await discovery.update(instance(number), { signal });
      await until(async () => provider.get()?.port === number && (await observer.exists("/s/mail/1")));
    },
    close: () => discovery.close(),
  };
});

recovers("a consumer", async ({ client, observer, onProblem, onEnd }) => {
  const queue = new recipes.Queue(client, "/q", numbers);
  const producer = new recipes.Queue(observer, "/q", numbers);
  queue.events.on("problem", onProblem);
  const done = new Set<number>();
  const work = (job: number) => (job < 0 ? Promise.reject(new Error("no")) : done.add(job));
  const stop = inBackground((signal) => queue.consume(work, { signal, attemptsMax: 2, failurePauseMs: 1 }), onEnd);
  return {
    async works({ number, until }) {
      await producer.offerAll([number, -number]);
      await until(async () => done.has(number) && (await producer.size()) === 0);
      expect((await producer.failures()).map(({ item }) => item)).toContain(-number);
    },
    close: stop,
  };
});

recovers("a schedule", async ({ client, observer, onProblem, onEnd }) => {
  const queue = new recipes.JobQueue(client, "/q", numbers);
  queue.events.on("problem", onProblem);
  const done = new Set<number>();
  const stop = inBackground((signal) => queue.consume((job) => done.add(job), { signal, attemptsMax: 1 }), onEnd);
  return {
    async works({ number, until }) {
      const schedule = { everyMs: 1e12, priority: 1, nextMs: Date.now(), data: btoa(`${number}`) };
      await observer.create(`/q/schedules/${number}`, JSON.stringify(schedule), { parents: true });
      await until(() => done.has(number));
    },
    close: stop,
  };
});

recovers("TransactionParticipant", async ({ client, observer, onProblem }) => {
  const ended = new Set<string>();
  const end = ({ id }: { id: string }) => void ended.add(id);
  const callbacks = { prepare() {}, commit: end, rollback: end };
  const participant = new recipes.TransactionParticipant(client, "/x", "a", callbacks, { onError: onProblem });
  await participant.start();
  const coordinator = new recipes.TransactionCoordinator(observer, "/x");
  return {
    async works({ signal }) {
      const id = await coordinator.begin(["a"], { signal });
      await coordinator.decide(id, { signal });
      await coordinator.complete(id, { signal });
      expect(ended).toContain(id);
    },
    close: () => participant.stop(),
  };
});

recovers(
  "Queue.items",
  async ({ client, observer, onProblem, onEnd }) => {
    const queue = new recipes.Queue(client, "/q", numbers);
    queue.events.on("problem", onProblem);
    const taken: number[] = [];
    const take = async (signal: AbortSignal) => {
      for await (const item of queue.items({ signal })) taken.push(item);
    };
    return {
      async works({ number, until }) {
        await new recipes.Queue(observer, "/q", numbers).offer(number);
        await until(() => taken.length === number);
      },
      close: inBackground(take, onEnd),
    };
  },
  ITERATOR,
);

recovers(
  "observeLeader",
  async ({ client, observer, onProblem, onEnd }) => {
    let id: string | undefined;
    const observe = async (signal: AbortSignal) => {
      for await (const leader of recipes.observeLeader(client, "/r", { signal, onProblem })) id = leader?.id;
    };
    return {
      async works({ number, until }) {
        await using latch = new recipes.LeaderLatch(observer, "/r", { id: `${number}` });
        await latch.start();
        await until(() => id === `${number}`);
      },
      close: inBackground(observe, onEnd),
    };
  },
  { foreignData: [] },
);

recovers(
  "Log.tail",
  async ({ client, observer, onEnd }) => {
    const values: number[] = [];
    const tail = async (signal: AbortSignal) => {
      for await (const { value } of new recipes.Log(client, "/l", numbers).tail(0, { signal })) values.push(value);
    };
    return {
      async works({ number, until }) {
        await new recipes.Log(observer, "/l", numbers).append(number);
        await until(() => values.length === number);
        expect(values.at(-1)).toBe(number);
      },
      close: inBackground(tail, onEnd),
    };
  },
  // It reports by a warning of the process.
  { ...ITERATOR, lasting: [] },
);
