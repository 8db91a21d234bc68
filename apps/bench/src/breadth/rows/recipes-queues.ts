/** Queues. `curator/QueueRows.java` has Curator's under the same names. */
import type { Client } from "@rookery/client";
import { type BaseQueue, DelayQueue, IdQueue, JobQueue, PriorityQueue, Queue } from "@rookery/recipes";
import { clientsOf, createAll, deleteAll } from "../fixtures.ts";
import { byCallers, inTurn, type Round, type Row, range, SMALL, type Stage, times } from "../row.ts";
import { type Shape, withClient } from "./client.ts";
import { CALLERS } from "./recipes-locks.ts";

const NO_PEER = "Curator has no such call";
const CLIENTS = 8;
const HOUR_MS = 3_600_000;

function addItems(zk: Client, path: string, count: number): Promise<void> {
  return createAll(zk, count, () => `${path}/qn-`, undefined, { sequential: true });
}

const BACKLOG: Shape = {
  sizes: [10, 10_000],
  async given({ setup, path, size }) {
    await setup.create(path);
    await addItems(setup, path, size);
  },
};

/** Offers so many items in batches. */
function offerAll(count: number, offer: (items: Buffer[]) => Promise<void>): Promise<number> {
  return times(Math.ceil(count / 500), (at) => offer(range(Math.min(500, count - 500 * at)).map(() => SMALL)));
}

/** Consumes until so many items are done. */
async function consume(queues: readonly BaseQueue<Buffer>[], count: number, concurrency = 1): Promise<number> {
  const stop = new AbortController();
  let left = count;
  const onCompleted = () => --left === 0 && stop.abort();
  for (const { events } of queues) events.on("completed", onCompleted);
  await Promise.all(queues.map((queue) => queue.consume(() => {}, { concurrency, signal: stop.signal })));
  for (const { events } of queues) events.off("completed", onCompleted);
  return count;
}

/** Each repetition starts consumers on a backlog of the row's size, and stops them at its end. */
function draining({ setup, size, fresh }: Stage, clients: readonly Client[], concurrency?: number): Round {
  let paths: string[] = [];
  const drain = (path: string) =>
    consume(
      clients.map((zk) => new Queue(zk, path)),
      size,
      concurrency,
    );
  return {
    before(repeats) {
      paths = range(repeats).map(fresh);
      return times(repeats, (at) => BACKLOG.given?.({ setup, size, path: paths[at] as string }));
    },
    run: async (repeats) => size * (await times(repeats, (at) => drain(paths[at] as string))),
  };
}

/** Each repetition has a queue whose object has listed the items that others then took. */
function afterOthers(open: (zk: Client, path: string) => Queue | PriorityQueue) {
  return (zk: Client, { setup, size, fresh }: Stage): Round => {
    let queues: BaseQueue<Buffer>[] = [];
    const fallBehind = async ({ path }: BaseQueue<Buffer>, at: number) => {
      await offerAll(size + 2, (items) => open(setup, path).offerAll(items));
      await queues[at]?.take();
      const names = (await setup.getChildren(path)).children.toSorted().slice(0, size);
      await deleteAll(
        setup,
        names.map((name) => `${path}/${name}`),
      );
    };
    return {
      before(repeats) {
        queues = range(repeats).map(() => open(zk, fresh()));
        return times(repeats, (at) => fallBehind(queues[at] as BaseQueue<Buffer>, at));
      },
      run: inTurn((at) => queues[at]?.take()),
    };
  };
}

const JOBS: Shape = {
  sizes: [10, 2000],
  alone: NO_PEER,
  given({ setup, path, size }) {
    const queue = new JobQueue(setup, path);
    return times(size, (at) => queue.add(SMALL, { jobId: `job ${at}`, delayMs: HOUR_MS }));
  },
};

export const QUEUE_ROWS: readonly Row[] = [
  withClient(
    "Queue.offer, # callers",
    { ...CALLERS, buys: "an item is put once, even if the reply is lost" },
    (zk, { path, size }) => {
      const queue = new Queue(zk, path);
      return byCallers(size, () => queue.offer(SMALL));
    },
  ),
  withClient("Queue.take from a backlog of #", BACKLOG, (zk, { setup, path }) => {
    const queue = new Queue(zk, path);
    return { before: (repeats) => addItems(setup, path, repeats), run: inTurn(() => queue.take()) };
  }),
  {
    name: `Queue.take by ${CLIENTS} clients, from a backlog of #`,
    ...BACKLOG,
    sizes: [10, 2000],
    async prepare(stage) {
      const queues = (await clientsOf(stage, CLIENTS)).map((zk) => new Queue(zk, stage.path));
      return {
        before: (repeats) => addItems(stage.setup, stage.path, CLIENTS * repeats),
        run: async (repeats) =>
          repeats * (await times(CLIENTS, (at) => times(repeats, () => queues[at]?.take()), CLIENTS)),
      };
    },
  },
  withClient(
    "Queue.take after others took #",
    { sizes: [10, 2000], buys: "names that are kept, so that most takes list nothing" },
    afterOthers((zk, path) => new Queue(zk, path)),
  ),
  withClient(
    "PriorityQueue.take after others took #",
    { sizes: [10, 2000], alone: NO_PEER },
    afterOthers((zk, path) => new PriorityQueue(zk, path)),
  ),
  withClient(
    "Queue.peek and size of #",
    { ...BACKLOG, isLinear: true, buys: "current answers, without locked items or other znodes" },
    (zk, { path }) => {
      const queue = new Queue(zk, path);
      return inTurn(async () => {
        await queue.peek();
        await queue.size();
      });
    },
  ),
  withClient(
    "Queue.offer and take at a bound of #",
    { ...BACKLOG, isLinear: true, alone: NO_PEER },
    (zk, { path, size }) => {
      const queue = new Queue(zk, path, { maxItems: size });
      return inTurn(() => Promise.all([queue.offer(SMALL), queue.take()]));
    },
  ),
  withClient("Queue.consume, for each of # items", { sizes: [10, 200] }, (zk, stage) => draining(stage, [zk])),
  withClient(
    "Queue.consume with concurrency 32, for each of # items",
    { sizes: [10, 200], buys: "items that begin in their order, and a stored count of their crashes" },
    (zk, stage) => draining(stage, [zk], 32),
  ),
  {
    name: `Queue.consume by ${CLIENTS} clients, for each of # items`,
    sizes: [10, 100],
    varies: "consumers that meet pause for a random time",
    prepare: async (stage) => draining(stage, await clientsOf(stage, CLIENTS)),
  },
  withClient(
    "PriorityQueue.offer and take, beside # items",
    {
      sizes: [10, 10_000],
      alone: NO_PEER,
      given: ({ setup, path, size }) => offerAll(size, (items) => new PriorityQueue(setup, path).offerAll(items)),
    },
    (zk, { path }) => {
      const queue = new PriorityQueue(zk, path);
      return inTurn(async () => {
        await queue.offer(SMALL);
        await queue.take();
      });
    },
  ),
  withClient(
    "DelayQueue.offer and take, beside # items that are not due",
    {
      sizes: [10, 10_000],
      isLinear: true,
      alone: NO_PEER,
      given: ({ setup, path, size }) =>
        offerAll(size, (items) => new DelayQueue(setup, path).offerAll(items, { delayMs: HOUR_MS })),
    },
    (zk, { path }) => {
      const queue = new DelayQueue(zk, path);
      return inTurn(async () => {
        await queue.offer(SMALL, { notBefore: 1 });
        await queue.take();
      });
    },
  ),
  withClient(
    "IdQueue.offer and removeId, beside # items",
    {
      sizes: [10, 10_000],
      isLinear: true,
      buys: "writes that are applied once, and no removal of an item that a consumer holds",
      async given(stage) {
        await offerAll(stage.size, (items) => new IdQueue(stage.setup, stage.path).offerAll(items, "other"));
      },
    },
    (zk, { path }) => {
      const queue = new IdQueue(zk, path);
      return inTurn(async () => {
        await queue.offer(SMALL, "own");
        await queue.removeId("own");
      });
    },
  ),
  withClient("JobQueue.add, get and remove, beside # jobs", { ...JOBS, isLinear: true }, (zk, { path }) => {
    const queue = new JobQueue(zk, path);
    return inTurn(async () => {
      await queue.add(SMALL, { jobId: "own" });
      await queue.get("own");
      await queue.remove("own");
    });
  }),
  withClient("JobQueue.counts and list of # jobs", { ...JOBS, isLinear: true }, (zk, { path }) => {
    const queue = new JobQueue(zk, path);
    return inTurn(async () => {
      await queue.counts();
      await queue.list();
    });
  }),
  withClient(
    "JobQueue.consume of 50, beside # jobs that are not due",
    { ...JOBS, isLinear: true },
    (zk, { setup, path }) => {
      const queue = new JobQueue(zk, path);
      const producer = new JobQueue(setup, path);
      return {
        before: (repeats) => times(50 * repeats, () => producer.add(SMALL)),
        run: (repeats) => consume([queue], 50 * repeats),
      };
    },
  ),
];
