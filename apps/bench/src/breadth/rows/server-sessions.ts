/** The server's operations on sessions and watches. */
import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { AddWatchMode, WatcherType } from "@rookery/protocol/internal";
import type { Connection } from "@rookery/testkit/client";
import { settle } from "../../load/connection.ts";
import { childOf, children, znode } from "../fixtures.ts";
import { inTurn, type Round, type Row, range, type Stage, times } from "../row.ts";
import {
  AUTH,
  closeSessions,
  create,
  FLAGS,
  get,
  load,
  multi,
  openSession,
  openSessions,
  type Request,
  request,
  send,
  sessionOf,
  sessionsOf,
  set,
} from "./requests.ts";

const OWNED = [10, 20_000] as const;
const SESSIONS = [10, 1000] as const;
const STEPS = 200;
const SHUTDOWN = "a shutdown of the socket, so that no reset discards the last reply";
const BOUNDED = "a bound on the memory of watches that charges each client its share, and time slices";

function createEphemerals(session: Connection, prefix: string, count: number): Promise<number> {
  const batch = (first: number) =>
    multi(range(Math.min(STEPS, count - first)).map((at) => create(`${prefix}-${first + at}`, FLAGS.ephemeral)));
  return send(session, Math.ceil(count / STEPS), (at) => batch(at * STEPS), { depth: 4 });
}

function watchMissing(session: Connection, path: string, count: number): Promise<number> {
  const exists = (at: number) => request(OpCode.exists, { path: childOf(path, at), watch: true });
  return send(session, count, exists, { depth: 500, error: ErrorCode.NONODE });
}

function addWatch(path: string): Request {
  return request(OpCode.addWatch, { path, mode: AddWatchMode.persistentRecursive });
}

/** Each repetition closes a session that `fill` has given something to own. */
function closing({ port }: Stage, fill: (session: Connection, at: number) => Promise<unknown>): Round {
  let sessions: Connection[] = [];
  return {
    async before(repeats) {
      sessions = await openSessions(port, repeats);
      await times(repeats, (at) => fill(sessions[at] as Connection, at), 8);
    },
    run: () => closeSessions(sessions),
  };
}

/** Each repetition sends `resume` on a session without watches, as after a reconnect. */
function resuming({ port, later }: Stage, resume: Request): Round {
  let sessions: Connection[] = [];
  later({ close: () => closeSessions(sessions) });
  return {
    async before(repeats) {
      await closeSessions(sessions);
      sessions = await openSessions(port, repeats);
    },
    run: (repeats) => times(repeats, (at) => send(sessions[at] as Connection, 1, () => resume), 8),
  };
}

function watchLists({ path, size }: Stage) {
  const paths = range(size).map((at) => childOf(path, at));
  return { paths, none: { relativeZxid: 2n ** 62n, dataWatches: [], existWatches: [], childWatches: [] } };
}

/** Resolves when each session has had so many further events. */
function events(sessions: readonly Connection[], each: number): Promise<void> {
  const { promise, resolve } = settle<void>();
  let left = sessions.length * each;
  for (const session of sessions) {
    session.onEvent = () => {
      if (--left === 0) resolve();
    };
  }
  return promise;
}

function beside(name: string, prepare: Row["prepare"]): Row {
  return {
    name: `${name}, beside # sessions`,
    sizes: SESSIONS,
    given: znode,
    async prepare(stage) {
      await sessionsOf({ ...stage, port: stage.serverPort }, stage.size);
      return prepare(stage);
    },
  };
}

export const SESSION_ROWS: readonly Row[] = [
  beside("ping", (stage) => load(stage, () => request(OpCode.ping, undefined))),
  beside(
    "a new session and closeSession",
    ({ port }) =>
      (repeats) =>
        times(repeats, async () => closeSessions([await openSession(port)]), 8),
  ),
  beside("a new session with auth and an ephemeral", ({ port, path }) => (repeats) => {
    const visit = async (at: number) => {
      const session = await openSession(port);
      await send(session, 1, () => AUTH);
      await send(session, 1, () => create(childOf(path, at), FLAGS.ephemeral));
      await closeSessions([session]);
    };
    return times(repeats, visit, 8);
  }),
  {
    name: "whoAmI with # identities",
    sizes: [1, 20],
    isLinear: true,
    prepare(stage) {
      const first = range(stage.size).map((at) =>
        request(OpCode.auth, { type: 0, scheme: "digest", auth: Buffer.from(`user${at}:secret`) }),
      );
      return load(stage, () => request(OpCode.whoAmI, undefined), { first });
    },
  },
  {
    name: "getEphemerals of #",
    sizes: OWNED,
    isLinear: true,
    given: znode,
    async prepare(stage) {
      const session = await sessionOf(stage);
      await createEphemerals(session, `${stage.path}/e`, stage.size);
      return (repeats) => send(session, repeats, () => request(OpCode.getEphemerals, { prefixPath: "/" }));
    },
  },
  {
    name: "closeSession with # ephemerals",
    buys: `removal from the state on disk, and ${SHUTDOWN}`,
    sizes: OWNED,
    isLinear: true,
    given: znode,
    prepare: (stage) => closing(stage, (session, at) => createEphemerals(session, `${stage.path}/${at}`, stage.size)),
  },
  {
    name: "closeSession with # watches",
    buys: `the upkeep of each client's share of the watches' memory, and ${SHUTDOWN}`,
    sizes: OWNED,
    isLinear: true,
    prepare: (stage) => closing(stage, (session) => watchMissing(session, stage.path, stage.size)),
  },
  {
    name: "setWatches of #",
    buys: BOUNDED,
    sizes: OWNED,
    isLinear: true,
    given: children,
    prepare(stage) {
      const { paths, none } = watchLists(stage);
      return resuming(stage, request(OpCode.setWatches, { ...none, dataWatches: paths }));
    },
  },
  {
    name: "setWatches2 of # persistent watches",
    buys: BOUNDED,
    sizes: [10, 5000],
    isLinear: true,
    given: children,
    prepare(stage) {
      const { paths, none } = watchLists(stage);
      const lists = { ...none, persistentWatches: paths, persistentRecursiveWatches: [] };
      return resuming(stage, request(OpCode.setWatches2, lists));
    },
  },
  {
    name: "addWatch, checkWatches and removeWatches, beside # watches",
    sizes: [10, 10_000],
    async prepare(stage) {
      const { path, size } = stage;
      const session = await sessionOf(stage);
      await watchMissing(session, path, size);
      const own = { path, type: WatcherType.PersistentRecursive };
      const steps = [addWatch(path), request(OpCode.checkWatches, own), request(OpCode.removeWatches, own)];
      return async (repeats) => (await send(session, 3 * repeats, (at) => steps[at % 3] as Request)) / 3;
    },
  },
  {
    name: "an event and the next getData, for each of # watchers",
    sizes: SESSIONS,
    given: znode,
    async prepare(stage) {
      const writer = await sessionOf(stage);
      const watchers = await sessionsOf(stage, stage.size);
      const change = inTurn(async () => {
        await Promise.all(watchers.map((watcher) => send(watcher, 1, () => get(stage.path, true))));
        await Promise.all([events(watchers, 1), send(writer, 1, () => set(stage.path))]);
      });
      return async (repeats) => stage.size * (await change(repeats));
    },
  },
  {
    name: "an event of a recursive watch, for each of # watchers",
    sizes: SESSIONS,
    given: znode,
    async prepare(stage) {
      const writer = await sessionOf(stage);
      const watchers = await sessionsOf(stage, stage.size);
      await Promise.all(watchers.map((watcher) => send(watcher, 1, () => addWatch(stage.path))));
      return async (repeats) => {
        await Promise.all([events(watchers, repeats), send(writer, repeats, () => set(stage.path), { depth: 1 })]);
        return stage.size * repeats;
      };
    },
  },
  {
    name: "setData beside # recursive watches on other paths",
    sizes: [10, 5000],
    given: ({ setup, path }) => setup.ensurePath(`${path}/${"d".repeat(110)}`),
    async prepare(stage) {
      const { path, size } = stage;
      await send(await sessionOf(stage), size, (at) => addWatch(`${path}/${"w".repeat(at % 100)}${at}`));
      return load(stage, () => set(`${path}/${"d".repeat(110)}`));
    },
  },
];
