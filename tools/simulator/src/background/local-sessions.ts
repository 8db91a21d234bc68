/**
 * Each server expires its local sessions by itself. A session that creates an ephemeral becomes global, and the leader
 * expires it.
 */
import { ENTRY } from "@rookery/consensus/internal";
import { CreateFlag, ErrorCode } from "@rookery/protocol/client";
import { decodeTransaction, sessionIdOf } from "@rookery/tree/internal";
import type { Story, World } from "../ensembles/world.ts";
import { Connection, create } from "./connection.ts";
import { othersThan, SERVERS, started } from "./ensemble.ts";

const RULE = "local-session";
const CLIENTS = 6;
/** How much later than its timeout a session may end: two ticks, and the delay before a follower reports its pings. */
const LATE_MS = 2500;
const PING_MS = 500;

export function* localSessions(world: World): Story {
  const isUpgrading = world.chance.happens(0.7);
  const logged = new Set<bigint>();
  world.onApply = ({ kind, payload }) => {
    const transaction = kind === ENTRY.transaction ? decodeTransaction(payload) : undefined;
    if (transaction?.change.type === "createSession") logged.add(sessionIdOf(transaction));
  };
  yield* started(world, { localSessions: true, localSessionsUpgrading: isUpgrading });
  let clients = Array.from({ length: CLIENTS }, (_, at) => client(world, `/client-${at}`, isUpgrading, logged));
  for (; clients.length > 0; yield) clients = clients.filter((one) => one.next().done !== true);
}

/** One session, from its first request to its expiry. `logged` has the sessions that the log has created. */
function* client(world: World, path: string, isUpgrading: boolean, logged: ReadonlySet<bigint>): Story {
  const { chance } = world;
  const timeoutMs = chance.between(2000, 3000);
  yield* world.wait(chance.below(1000));
  let connection = yield* Connection.open(world, chance.one(SERVERS), { timeoutMs });
  const { session, host } = connection;
  const isEphemeral = chance.happens(0.6);
  const isGlobal = isEphemeral && isUpgrading;
  const code = yield* connection.ask(create(path, isEphemeral ? CreateFlag.EPHEMERAL : CreateFlag.PERSISTENT));
  const expected = isEphemeral && !isUpgrading ? ErrorCode.EPHEMERALONLOCALSESSION : ErrorCode.OK;
  world.check(RULE, code !== expected && `the creation of ${path} gets ${code} in place of ${expected}`);
  world.check(RULE, logged.has(session) !== isGlobal && `the session of ${path} is ${isGlobal ? "local" : "global"}`);
  if (chance.happens(0.6)) {
    connection.close();
    // Only a global session can move to another server.
    connection = yield* Connection.open(world, isGlobal ? chance.one(othersThan(host)) : host, { session, timeoutMs });
  }
  for (let leftMs = chance.below(2 * timeoutMs); leftMs > 0; leftMs -= PING_MS) {
    connection.ping();
    yield* world.wait(PING_MS);
  }
  yield* expires(world, connection, timeoutMs, path);
  const back = yield* Connection.open(world, host, { session, timeoutMs });
  world.check(RULE, back.state !== "expired" && `the expired session of ${path} is ${back.state} at host ${host}`);
  const remains = (one: number) => world.member(one)?.base.tree.find(path) !== undefined;
  yield* world.until(RULE, `only a persistent ${path} remains`, 1000, () =>
    SERVERS.every((one) => remains(one) !== isEphemeral),
  );
}

/** The client falls silent. Its connection must be closed after the timeout, and not before. */
function* expires(world: World, connection: Connection, timeoutMs: number, path: string): Story {
  yield* world.until(RULE, `the session of ${path} expires`, timeoutMs + LATE_MS, () => connection.state !== "open");
  const silentMs = (world.now - connection.sentUs) / 1000;
  world.check(RULE, silentMs < timeoutMs - 1 && `the session of ${path} ends after ${silentMs} of ${timeoutMs} ms`);
}
