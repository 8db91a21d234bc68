/** A write happens once, or its caller learns that it may have. That also holds inside `retry`. */
import { type Client, isCoordinationError, retry } from "@rookery/client";
import { expect } from "vitest";
import * as recipes from "../../src/index.ts";
import { OPCODE } from "../world.ts";
import { type OpenQueue, queueRows, TEXT } from "./queues.ts";
import {
  BARRIERS,
  type Bench,
  CACHES,
  type Case,
  type Cell,
  caseOf,
  cellsOf,
  ELECTIONS,
  expectInterrupted,
  LOCKS,
  MEMBERS,
  type Rule,
} from "./rule.ts";

export interface Writer<Recipe = unknown> {
  open(zk: Client, path: string): Recipe | Promise<Recipe>;
  write(recipe: Recipe, limits: recipes.WaitOptions): Promise<unknown>;
  /** How often the write has taken effect. It gets a recipe that was opened afterwards. */
  count(recipe: Recipe): number | Promise<number>;
  /** True if it reports a lost reply to its caller, and does not find out what became of the write. */
  readonly reportsLoss?: boolean;
}

const writer = <Recipe>(given: Writer<Recipe>) => given as Writer;
const PATH = "/it";
/** No recipe sends this operation. */
const GET_ACL = 6;
const schema = { size: recipes.setting.number({ default: 0 }) };

/** The writes that any number of clients may make at once. */
export const WRITERS: Record<string, Writer> = {
  "AtomicValue update": writer({
    open: (zk, path) => new recipes.AtomicValue(zk, path, TEXT),
    write: (value, limits) => value.update((old = "") => `${old}a`, limits),
    count: async (value) => (await value.get())?.value.length ?? 0,
  }),
  "Config update": writer({
    async open(zk, path) {
      const config = new recipes.Config(zk, path, { schema });
      await config.ready();
      return config;
    },
    write: (config, limits) => config.update("size", (size) => size + 1, limits),
    count: (config) => config.values.size,
    reportsLoss: true,
  }),
  "Counter increment": writer({
    open: (zk, path) => new recipes.Counter(zk, path),
    write: (counter, limits) => counter.increment(limits),
    count: async (counter) => Number(await counter.get()),
  }),
  "Log append": writer({
    open: (zk, path) => new recipes.Log(zk, path, TEXT),
    write: (log, limits) => log.append("a", limits),
    count: async (log) => (await log.bounds()).next,
  }),
  "TransactionCoordinator begin": writer({
    open: (zk, path) => new recipes.TransactionCoordinator(zk, path),
    write: (coordinator, limits) => coordinator.begin(["a"], limits),
    count: async (coordinator) => (await coordinator.list()).length,
  }),
  ...queueRows("put", (open) =>
    writer<OpenQueue<string>>({
      open: (zk, path) => open(zk, path, TEXT),
      write: ({ put }, limits) => put("a", limits),
      count: ({ queue }) => queue.size(),
    }),
  ),
};

function raising(open: Writer<recipes.SharedValue<number>>["open"]): Writer {
  return writer({
    open,
    write: async (shared, limits) => expect(await shared.trySet(shared.value + 1, undefined, limits)).toBe(true),
    count: (shared) => shared.value,
  });
}

const ROWS: Record<string, Writer> = {
  ...WRITERS,
  "SharedCount trySet": raising((zk, path) => new recipes.SharedCount(zk, path).start()),
  "SharedValue trySet": raising((zk, path) =>
    new recipes.SharedValue(zk, path, { initial: 0, codec: recipes.numberCodec }).start(),
  ),
};

async function countOf({ open, count }: Writer, zk: Client): Promise<number> {
  await zk.sync();
  return count(await open(zk, PATH));
}

function writtenOnce(row: Writer): Case {
  return caseOf({
    prepare: async ({ client }) => row.open(client, PATH),
    act: ({ client, limits }, recipe) =>
      retry(async () => {
        await row.write(recipe, limits);
        await client.exists(PATH);
      }),
    async check(run, { told }) {
      expectInterrupted(run, told);
      const allowed = told.status === "fulfilled" ? [1] : told.reason.outcome === "unknown" ? [0, 1] : [0];
      expect(allowed).toContain(await countOf(row, run.observer));
    },
  });
}

function lostReplies(row: Writer): NonNullable<Cell["checks"]> {
  return {
    async "retry does not repeat the write after a later step has failed"({ server, client }) {
      const zk = await client();
      const recipe = await row.open(zk, PATH);
      const act = async () => {
        await row.write(recipe, {});
        await Promise.all([server.loseNextReply({ opcode: GET_ACL, session: zk.sessionId }), zk.getAcl("/")]);
      };
      await expect(retry(act)).rejects.toMatchObject({ code: "CONNECTION_LOSS", outcome: "unknown" });
      expect(await countOf(row, zk)).toBe(1);
    },
    "a write takes effect once after a lost reply": (bench) => afterLostReply(bench, row, false),
    "a write is not reported as not applied after a lost reply and an expiry": (bench) =>
      afterLostReply(bench, row, true),
  };
}

async function afterLostReply({ server, client }: Bench, row: Writer, isExpired: boolean): Promise<void> {
  const zk = await client();
  const { sessionId } = zk;
  const recipe = await row.open(zk, PATH);
  await row.write(recipe, {});
  const lost = server.loseNextReply({ opcode: OPCODE.multi, session: sessionId });
  const writing = row.write(recipe, {}).catch((error: unknown) => error);
  await lost;
  if (isExpired) {
    await server.expireSession(sessionId);
  } else if (row.reportsLoss !== true) {
    expect(await writing).not.toBeInstanceOf(Error);
  }
  const result = await writing;
  expect(isCoordinationError(result) ? result.outcome : "unknown").toBe("unknown");
  expect(await countOf(row, await client())).toBe(2);
}

const TAKERS = queueRows<Cell>("take", (open) => ({
  underFaults: caseOf({
    prepare: ({ observer }) => open(observer, PATH, TEXT).put("a"),
    act: ({ client, limits }) => open(client, PATH, TEXT).queue.take(limits),
    async check(run, { told }) {
      expectInterrupted(run, told);
      const size = await open(run.observer, PATH, TEXT).queue.size();
      if (told.status === "fulfilled") {
        expect([told.value, size]).toEqual(["a", 0]);
      } else if (told.reason instanceof recipes.ItemInDoubtError) {
        expect(told.reason).toMatchObject({ value: "a", outcome: "unknown" });
      } else {
        expect(size).toBe(1);
      }
    },
  }),
}));

/** An id may be skipped, but it is never given twice. */
const IDS: Cell = {
  underFaults: caseOf({
    act: ({ client, limits }) => new recipes.IdGenerator(client, PATH).next(limits),
    async check(run, { told }) {
      expectInterrupted(run, told);
      const next = await new recipes.IdGenerator(run.observer, PATH).next();
      expect(next).toBeGreaterThan(told.status === "fulfilled" ? told.value : -1);
    },
  }),
};

export const WRITTEN_ONCE: Rule = {
  cells: {
    ...cellsOf(ROWS, (row) => ({ underFaults: writtenOnce(row), checks: lostReplies(row) })),
    ...TAKERS,
    "IdGenerator next": IDS,
  },
  exempt: {
    "only reads": CACHES,
    "writes only its place in a queue, which the rules of leases cover": [...LOCKS, ...ELECTIONS, "SetPartitioner"],
    "writes a znode of a fixed name, so a repetition changes nothing": [
      ...BARRIERS,
      ...MEMBERS,
      "ServiceDiscovery",
      "TransactionParticipant",
    ],
  },
};
