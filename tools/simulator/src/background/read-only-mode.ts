/** A server without a quorum enters read-only mode by itself, and leaves it when the quorum is back. */
import { CreateFlag, ErrorCode } from "@rookery/protocol/client";
import type { Story, World } from "../ensembles/world.ts";
import { Connection, create, exists } from "./connection.ts";
import { allServe, isolate, othersThan, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

const RULE = "read-only";
/** How long a server is without a leader before it serves reads. A usual election is over sooner. */
const DELAY_MS = 2000;
/** How long a cut-off server may take to notice that. */
const NOTICE_MS = 1500;

export function* readOnlyMode(world: World): Story {
  const { chance } = world;
  yield* started(world, { readOnly: true, localSessions: true, localSessionsUpgrading: chance.happens(0.5) });
  world.invariants.set(RULE, () => {
    const host = SERVERS.find((one) => isReadOnly(world, one) && world.member(one)?.role.hasLeader === true);
    return host !== undefined && `host ${host} stays in read-only mode although it has a leader`;
  });
  for (const round of [1, 2]) yield* outage(world, chance.one(SERVERS), `/round-${round}`);
}

function* outage(world: World, host: number, path: string): Story {
  const { chance } = world;
  const others = othersThan(host);
  yield* world.write(host, `${path}-before`);
  const isPartition = chance.happens(0.7);
  if (isPartition) isolate(world, host);
  else {
    for (const other of others) world.process(other).crash("is killed");
  }
  const cutUs = world.now;
  yield* world.until(RULE, `host ${host} is read-only`, DELAY_MS + NOTICE_MS, () => isReadOnly(world, host));
  world.check(RULE, world.now - cutUs < 990 * DELAY_MS && `host ${host} is read-only before an election could end`);
  if (isPartition) yield* world.write(chance.one(others), `${path}-during`);
  const reader = yield* onlyReads(world, host, path);
  world.links.heal();
  for (const other of others) world.process(other).start();
  yield* world.until(RULE, "the reader is disconnected", SETTLE_MS, () => {
    reader.ping();
    return world.member(host)?.role.hasLeader === true;
  });
  yield* world.wait(50);
  world.check(RULE, reader.state !== "closed" && "a read-only client stays connected after the quorum is back");
  yield* allServe(world);
  yield* world.write(host, `${path}-after`);
  const has = (name: string) => world.member(host)?.base.tree.find(`${path}-${name}`) !== undefined;
  world.check(RULE, has("refused") && "a refused write was carried out");
  world.check(RULE, has("during") !== isPartition && `host ${host} lacks a write of the majority`);
}

/** Returns the connection of a client that accepts read-only mode. */
function* onlyReads(world: World, host: number, path: string): Story<Connection> {
  const writer = yield* Connection.open(world, host);
  world.check(RULE, writer.state !== "closed" && "a client that did not ask for read-only mode is served");
  const reader = yield* Connection.open(world, host, { acceptsReadOnly: true });
  world.check(RULE, !(reader.state === "open" && reader.isReadOnly) && "a client is not offered read-only mode");
  const read = yield* reader.ask(exists(`${path}-before`));
  world.check(RULE, read !== ErrorCode.OK && `a read gets ${read}`);
  const flags = world.chance.one([CreateFlag.PERSISTENT, CreateFlag.EPHEMERAL]);
  const written = yield* reader.ask(create(`${path}-refused`, flags));
  world.check(RULE, written !== ErrorCode.NOTREADONLY && `a write gets ${written}`);
  return reader;
}

function isReadOnly(world: World, host: number): boolean {
  return world.member(host)?.role.mode === "read-only";
}
