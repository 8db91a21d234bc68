// Compiles with @types/node-zookeeper-client, and so must compile with this package's declarations. It never runs.
import { promisify } from "node:util";
import zookeeper, { ACL, type Client, Event, Exception, Id, State, type Transaction } from "node-zookeeper-client";

import required = require("node-zookeeper-client");

const client: zookeeper.Client = required.createClient("127.0.0.1:2181", { sessionTimeout: 10_000 });
const options: required.Option = { sessionTimeout: 1, spinDelay: 1, retries: 1 };
const isException = (error: unknown): error is Exception => error instanceof Exception;

client.on("state", (state) => state.name.split("_").map((part) => part.length));
client.once("state", (state) => state === State.EXPIRED).addListener("expired", () => options);
client.remove("/a", (error) => (error instanceof Exception ? error.getPath().length : error?.message));
client.remove("/a", 1, (error) => (error instanceof Error ? error.message : error?.getCode()));
client.exists("/a", (error) => error && ("code" in error ? error.code : error.message));
client.getACL("/a", (error, acls) => (isException(error) ? error.code : (error?.name ?? acls[0].perms + 1)));
client.create("/a", Buffer.from("1"), [new ACL(1, new Id("ip", "::1"))], 0, (error, path) => error ?? path.length);
client.setACL("/a", [{ perms: 1, id: { scheme: "world", id: "anyone" } }], (error, stat) => error ?? stat.aversion);
client.getData(
  "/a",
  (event) => event.getType() === Event.NODE_DELETED,
  (error: Error | Exception | null, data: Buffer, stat: zookeeper.Stat) => error ?? data.length + stat.version,
);
client
  .transaction()
  .create("/a")
  .commit((error, results) => error ?? results[0].path.length);

export const promised: Promise<unknown>[] = [
  promisify(client.remove.bind(client))("/a"),
  promisify(client.setData.bind(client))("/a", null),
  promisify(client.setACL.bind(client))("/a", []),
  promisify(client.create.bind(client))("/a"),
  promisify(client.mkdirp.bind(client))("/a"),
  promisify(client.getData.bind(client))("/a"),
  promisify<string, Buffer, number, string>(client.create.bind(client))("/a", Buffer.alloc(0), 0),
];
export const all: Parameters<Client["create"]> = ["/a", Buffer.alloc(0), [], 0, (_, path) => path.length];
export const version: Parameters<Client["remove"]>[1] = -1;

// What tests of such programs do.
export const failing: Pick<Client, "getACL"> = {
  getACL: (_, callback) => callback(new Error("injected"), [], {} as zookeeper.Stat),
};
export const transaction: Transaction = {
  create: () => transaction,
  setData: () => transaction,
  check: () => transaction,
  remove: () => transaction,
  commit: (callback) => callback(null, []),
};
const exception = new Exception(Exception.NO_NODE, "NO_NODE", Exception);
exception.path = new Event(1, "NODE_CREATED", "/a").path;
exception.code = Exception.NODE_EXISTS;
new Event(1, "NODE_CREATED", "/a").type = 2;
new State("OWN", 9).name = "OTHER";
