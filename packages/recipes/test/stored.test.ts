/** The codecs are exact, and a lock's path takes no record. `guarantees/stored.ts` applies that to each recipe. */
import { runInNewContext } from "node:vm";
import { type Client, connect } from "@rookery/client";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { sweep } from "./guarantees/stored.ts";

let server: TestServer;
let zk: Client;
let paths = 0;
beforeAll(async () => {
  server = await startTestServer({ containerCheckIntervalMs: 50 });
  zk = await connect(server.connectString);
});
afterAll(async () => {
  await zk.close();
  await server.stop();
});

const codec = recipes.jsonCodec<unknown>();
const schema = { a: recipes.setting.json<unknown>({ default: null }) };

it("jsonCodec keeps every JSON value, also one of another realm or with a shared part", () => {
  const again = (value: unknown) => codec.decode(Buffer.from(codec.encode(value)));
  fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      expect(JSON.stringify(again([value, value]))).toBe(JSON.stringify([value, value]));
    }),
  );
  expect(again(runInNewContext("({ a: [1], b: undefined })"))).toStrictEqual({ a: [1] });
});

const NUMBER_READERS: Record<string, (text: string) => unknown> = {
  jsonCodec: (text) => (codec.decode(Buffer.from(`["\\\\\\"12345678901234567890",${text}]`)) as unknown[])[1],
  numberCodec: (text) => recipes.numberCodec.decode(Buffer.from(text)),
  "setting.json": (text) => schema.a.parse(text),
  "setting.number": (text) => recipes.setting.number().parse(text),
  jsonInstances: (text) => recipes.jsonInstances.decode(Buffer.from(`{"name":"a","id":"1","payload":${text}}`)).payload,
};

it.each(Object.entries(NUMBER_READERS))("%s reads a number only if writing it again keeps its value", (_, read) => {
  for (const text of ["9007199254740992", "1.50", "-1E3", "0.0", "1e21", "0.1", "2.2250738585072014e-308"])
    expect(read(text), text).toBe(Number(text));
  for (const text of ["1234567890123456789", "-9007199254740993", "0.1234567890123456789", "1e999", "1e-999"])
    expect(() => read(text), text).toThrow();
});

it("text that UTF-8 cannot hold is neither written nor read", async () => {
  const value = new recipes.AtomicValue(zk, `/${++paths}`, { codec: recipes.textCodec });
  await expect(value.set("😀".slice(0, 1))).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  const latin1 = Buffer.from('"é"', "latin1");
  for (const each of [recipes.textCodec, codec]) expect(() => each.decode(latin1)).toThrow("not UTF-8");
});

const LONG_ID = '{"id":1234567890123456789}';

it("an update of a value with a 64-bit id is refused, and leaves the id", async () => {
  const path = `/${++paths}`;
  await using config = new recipes.Config(zk, path, { schema });
  config.events.on("problem", () => {});
  await config.set("a", { id: 1 });
  await zk.set(`${path}/a`, LONG_ID);
  const change = (old: unknown) => ({ ...(old as object), size: 2 });
  await expect(config.update("a", change)).rejects.toThrow("1234567890123456789");
  await expect(new recipes.AtomicValue(zk, `${path}/a`, { codec }).update(change)).rejects.toThrow("would become");
  expect(`${(await zk.get(`${path}/a`)).data}`).toBe(LONG_ID);
});

it("a lock's path takes no record, and its unused parents are deleted", async () => {
  const root = `/${++paths}`;
  await new recipes.Mutex(zk, `${root}/17/lock`).withLock(async () => {
    for (const path of [`${root}/17/lock`, `${root}/17`, root])
      await expect(zk.createOrSet(path, "paid")).rejects.toMatchObject({ code: "NO_AUTH", outcome: "not-applied" });
  });
  await expect.poll(() => zk.exists(root), { timeout: 20_000 }).toBeUndefined();
});

it("a record that was created before its lock takes writes, and stays", async () => {
  const order = `/${++paths}`;
  await zk.create(order, "new");
  await new recipes.Mutex(zk, `${order}/lock`).withLock(() => zk.createOrSet(order, "paid"));
  await expect.poll(() => zk.exists(`${order}/lock`), { timeout: 20_000 }).toBeUndefined();
  await sweep(zk);
  expect(`${(await zk.get(order)).data}`).toBe("paid");
});

it("an instance whose payload has a 64-bit number can be used without its payload", () => {
  const record = '{"name":"a","id":"1","port":80,"payload":{"node":1234567890123456789}}';
  const instance = recipes.jsonInstances.decode(Buffer.from(record));
  expect(instance.port).toBe(80);
  expect(() => instance.payload).toThrow("1234567890123456789");
});
