/** The client's rows through the API of the npm package node-zookeeper-client, which our drop-in has too. */
import { once } from "node:events";
import type dropIn from "@rookery/node-zookeeper-client";
import { HOST } from "@rookery/testkit/ports";
import { childOf, SESSION_TIMEOUT_MS } from "../fixtures.ts";
import { byCallers, inTurn, type Round, type Row, SMALL, type Stage, times } from "../row.ts";
import { CLIENT_ROWS, deleting, levels } from "./client.ts";

type Library = Pick<typeof dropIn, "createClient">;
type Client = dropIn.Client;
type Done<T> = (error: unknown, result?: T) => void;

function call<T>(act: (done: Done<T>) => void): Promise<T | undefined> {
  return new Promise((resolve, reject) => act((error, result) => (error ? reject(error) : resolve(result))));
}

function ignore(): void {}

async function connect(library: Library, port: number): Promise<Client> {
  const zk = library.createClient(`${HOST}:${port}`, { sessionTimeout: SESSION_TIMEOUT_MS, spinDelay: 0 });
  const connected = once(zk, "connected");
  zk.connect();
  await connected;
  return zk;
}

function close(zk: Client): Promise<unknown> {
  const disconnected = once(zk, "disconnected");
  zk.close();
  return disconnected;
}

const ROUNDS: Readonly<Record<string, (zk: Client, stage: Stage, library: Library) => Round>> = {
  "get of # B": (zk, { path }) => inTurn(() => call((done) => zk.getData(path, done))),
  "set of # B"(zk, { path, size }) {
    const data = Buffer.alloc(size, "v");
    return inTurn(() => call((done) => zk.setData(path, data, done)));
  },
  "get, # in flight": (zk, { path, size }) => byCallers(size, () => call((done) => zk.getData(path, done))),
  "set, # in flight": (zk, { path, size }) => byCallers(size, () => call((done) => zk.setData(path, SMALL, done))),
  "get that finds nothing, # in flight": (zk, { path, size }) =>
    byCallers(size, () => call((done) => zk.getData(`${path}/missing`, done)).catch(ignore)),
  "getChildren of #": (zk, { path }) => inTurn(() => call((done) => zk.getChildren(path, done))),
  "listChildren of #, which are childPages, sorted": (zk, { path }) =>
    inTurn(async () => (await call<string[]>((done) => zk.getChildren(path, done)))?.sort()),
  "get with a watch, for each of # znodes":
    (zk, { path, size }) =>
    (repeats) =>
      times(repeats * size, (at) => call((done) => zk.getData(childOf(path, at % size), ignore, done)), 100),
  "transaction of #": (zk, { path, size }) =>
    inTurn(() => {
      const steps = zk.transaction();
      for (let at = 0; at < size; at++) steps.setData(childOf(path, at), SMALL);
      return call((done) => steps.commit(done));
    }),
  "ensurePath of # levels that exist": (zk, { path, size }) =>
    inTurn(() => call((done) => zk.mkdirp(path + levels(size), done))),
  "ensurePath of # new levels": (zk, { fresh, size }) =>
    inTurn(() => call((done) => zk.mkdirp(fresh() + levels(size), done))),
  "deleteRecursive of #": (zk, stage) => deleting(stage, (path) => call((done) => zk.removeRecursive(path, -1, done))),
  "connect, addAuth, exists and close, # at once": (_zk, { port, size }, library) =>
    byCallers(size, async () => {
      const zk = await connect(library, port);
      zk.addAuthInfo("digest", Buffer.from("bob:secret"));
      await call((done) => zk.exists("/", done));
      await close(zk);
    }),
};

/** The rows of our client that this API can play too. */
export const SHARED_ROWS = CLIENT_ROWS.filter(({ name }) => name in ROUNDS);

export function callbackRows(library: Library): readonly Row[] {
  return SHARED_ROWS.map((row) => ({
    ...row,
    async prepare(stage) {
      const zk = await connect(library, stage.port);
      stage.later({ close: () => close(zk) });
      return ROUNDS[row.name]?.(zk, stage, library) as Round;
    },
  }));
}
