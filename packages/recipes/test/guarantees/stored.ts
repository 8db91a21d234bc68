/** What was stored stays as it was: no recipe changes a value on its way, or lets a record vanish. */
import { randomUUID } from "node:crypto";
import { type Client, isCoordinationError } from "@rookery/client";
import { expect } from "vitest";
import * as recipes from "../../src/index.ts";
import { usesOf } from "../uses.ts";
import { queueRows } from "./queues.ts";
import { type Cell, caseOf, cellsOf, expectInterrupted, type Rule } from "./rule.ts";

interface Row {
  write(zk: Client, value: unknown, limits?: recipes.WaitOptions): Promise<unknown>;
  read(zk: Client): Promise<unknown>;
}

const PATH = "/it";
const json = { codec: recipes.jsonCodec<unknown>() };
const schema = { a: recipes.setting.json<unknown>({ default: null }) };

const VALUES: Record<string, Row> = {
  "AtomicValue value": {
    write: (zk, value, limits) => new recipes.AtomicValue(zk, PATH, json).set(value, limits),
    read: async (zk) => (await new recipes.AtomicValue(zk, PATH, json).get())?.value,
  },
  "Config value": {
    async write(zk, value, limits) {
      await using config = new recipes.Config(zk, PATH, { schema });
      await config.set("a", value, limits);
    },
    async read(zk) {
      await using config = new recipes.Config(zk, PATH, { schema });
      await config.ready();
      return config.values.a;
    },
  },
  "Log value": {
    write: (zk, value, limits) => new recipes.Log(zk, PATH).append(value, limits),
    read: async (zk) => (await new recipes.Log(zk, PATH).read(0))[0]?.value,
  },
  "ServiceDiscovery value": {
    write(zk, payload, limits) {
      const instance = recipes.serviceInstance({ name: "a", id: "1", address: "a", serviceType: "STATIC", payload });
      return new recipes.ServiceDiscovery(zk, PATH).register(instance, limits);
    },
    read: async (zk) => (await new recipes.ServiceDiscovery(zk, PATH).find("a", "1"))?.payload,
  },
  "SharedValue value": {
    write: async (zk, initial, limits) => new recipes.SharedValue(zk, PATH, { ...json, initial }).start(limits),
    read: async (zk) => (await new recipes.SharedValue<unknown>(zk, PATH, { ...json, initial: null }).start()).value,
  },
  ...queueRows<Row>("value", (open) => ({
    write: (zk, value, limits) => open(zk, PATH, json).put(value, limits),
    read: (zk) => open(zk, PATH, json).queue.peek(),
  })),
};

const sample = () => ({ text: "é😀\u0000", numbers: [Number.MAX_SAFE_INTEGER, 0.1, 1e21], empty: [{}, null] });
const circle: Record<string, unknown> = {};
circle.self = circle;
const NOT_JSON: Record<string, unknown> = {
  Set: new Set([1]),
  Map: new Map([[1, 2]]),
  Date: new Date(0),
  Buffer: Buffer.from("a"),
  RegExp: /a/,
  Error: new Error("a"),
  Order: new (class Order {})(),
  Infinity: Number.POSITIVE_INFINITY,
  NaN: Number.NaN,
  bigint: 1n,
  function: { toJSON: () => 1 },
  symbol: Symbol("a"),
  undefined: [undefined],
  holes: Array(2),
  circular: circle,
};

function valueCell({ write, read }: Row): Cell {
  return {
    underFaults: caseOf({
      act({ client, limits }) {
        const value = sample();
        const written = write(client, value, limits);
        // The caller goes on using its object.
        value.numbers.pop();
        return written;
      },
      async check(run, { told }) {
        expectInterrupted(run, told);
        const stored = (await read(run.observer)) ?? undefined;
        expect(told.status === "fulfilled" ? [sample()] : [sample(), undefined]).toContainEqual(stored);
      },
    }),
    checks: {
      async "what JSON cannot hold is refused, and its place is named"({ client }) {
        const zk = await client();
        for (const [name, value] of Object.entries(NOT_JSON)) {
          await expect(write(zk, { list: [value] }), name).rejects.toMatchObject({
            code: "BAD_ARGUMENTS",
            message: expect.stringMatching(new RegExp(`${name}.* at .*list\\[0\\]`)),
          });
        }
        expect(await zk.exists(PATH)).toBeUndefined();
      },
    },
  };
}

/** Resolves when the server has deleted the containers that are empty now. */
export async function sweep(zk: Client): Promise<void> {
  // The pass that deletes the first of these may go on, but it has ended when a later pass deletes the second.
  for (const path of [`/${randomUUID()}`, `/${randomUUID()}`]) {
    await zk.create(path, "", { mode: "container" });
    await zk.transaction().create(`${path}/a`).delete(`${path}/a`).commit();
    await expect.poll(() => zk.exists(path), { interval: 10 }).toBeUndefined();
  }
}

const ORDER = "/orders/17";

function recordCell(name: string): Cell {
  return {
    underFaults: caseOf({
      act: async ({ client, limits }) => usesOf(client, limits)[name]?.(`${ORDER}/recipe`, `${ORDER}/own`),
      async check(run, { told }) {
        const { client, observer } = run;
        expectInterrupted(run, told);
        const refusal = await observer.createOrSet(ORDER, "paid", { parents: true }).catch((error: unknown) => error);
        if (isCoordinationError(refusal)) {
          expect(refusal).toMatchObject({ code: "NO_AUTH", message: expect.stringContaining("Mutex") });
          return;
        }
        await client.close();
        for (const child of (await observer.getChildren(ORDER)).children) {
          await observer.deleteRecursive(`${ORDER}/${child}`);
        }
        await sweep(observer);
        expect(`${(await observer.get(ORDER)).data}`).toBe("paid");
      },
    }),
  };
}

const records = Object.keys(usesOf(undefined as never, {})).map((name) => [`${name} below a record`, recordCell(name)]);

export const STORED_STAYS: Rule = {
  cells: { ...cellsOf(VALUES, valueCell), ...Object.fromEntries(records) },
  exempt: {},
};
