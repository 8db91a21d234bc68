/** An operator drains servers. Each gives up the leadership and its clients by itself, and no session is lost. */
import type { Member } from "@rookery/server/internal";
import type { Story, World } from "../ensembles/world.ts";
import { Connection, create } from "./connection.ts";
import { allServe, othersThan, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

const RULE = "drain";
/** The manual's 10 s for the clients, and 3 s for a transfer of the leadership. */
const DRAIN_MS = 13_000;
/** Two election timeouts, and time for the reports. */
const CANCEL_MS = 3000;
const HELLO = { timeoutMs: 20_000 };

export function* drains(world: World): Story {
  yield* started(world, { reports: true });
  for (const round of [1, 2]) {
    yield* world.until("L2", "all are ready", SETTLE_MS, () =>
      SERVERS.every((host) => memberOf(world, host).resilience.summary?.failures === 1),
    );
    const leader = SERVERS.find((host) => memberOf(world, host).role.leading !== undefined);
    const host = (world.chance.happens(0.5) ? leader : undefined) ?? world.chance.one(SERVERS);
    yield* world.chance.one([movesClients, movesClients, losesAnother, allAtOnce])(world, host);
    for (const each of SERVERS) world.member(each)?.drainer.undo();
    yield* allServe(world);
    yield* world.write(host, `/after-${round}`);
  }
}

function* movesClients(world: World, host: number): Story {
  const { chance } = world;
  const clients = Array.from({ length: chance.one([1, 10, 100]) }, () => new Connection(world, host, HELLO));
  yield* world.until("L2", "the clients connect", SETTLE_MS, () => clients.every(({ state }) => state === "open"));
  if (chance.happens(0.25)) keepBusy(clients[0] as Connection);
  begin(world, host);
  const late = yield* Connection.open(world, host);
  world.check(RULE, late.state !== "closed" && "a drained server takes a new client");
  const moved = new Map<Connection, Connection>();
  yield* world.until(RULE, `host ${host} is drained`, DRAIN_MS, () => {
    const closed = clients.filter((client) => client.state === "closed" && !moved.has(client));
    world.check(RULE, closed.length > 5 && `${closed.length} clients are disconnected at once`);
    for (const client of closed)
      moved.set(client, new Connection(world, chance.one(othersThan(host)), { ...HELLO, session: client.session }));
    return moved.size === clients.length && memberOf(world, host).drainer.state.phase === "drained";
  });
  const resumed = [...moved.values()];
  yield* world.until(RULE, "the clients resume", SETTLE_MS, () => resumed.every(({ state }) => state !== "connecting"));
  world.check(RULE, resumed.some(({ state }) => state === "expired") && "a session has expired");
  for (const client of resumed) client.close();
  const second = memberOf(world, chance.one(othersThan(host))).drainer.begin();
  world.check(RULE, second === undefined && "a second server of three is drained");
}

/** A drained server still votes, and leaves the next election to the other survivor. */
function* losesAnother(world: World, host: number): Story {
  begin(world, host);
  yield* world.wait(world.chance.one([0, 100, 2000]));
  const lost = world.chance.one(othersThan(host));
  const [survivor = 0] = othersThan(host).filter((other) => other !== lost);
  world.process(lost).crash("is killed");
  yield* world.write(survivor, `/without-${lost}-${world.now}`);
  world.process(lost).start();
  yield* allServe(world);
  yield* world.until(RULE, `host ${host} does not lead`, DRAIN_MS, () => {
    const { phase } = memberOf(world, host).drainer.state;
    world.check(RULE, phase === "off" && "the drain has ended although another server takes clients");
    return phase === "drained";
  });
}

/** No server has heard of the others' drains when it begins its own. */
function* allAtOnce(world: World): Story {
  for (const host of SERVERS) begin(world, host);
  yield* world.until(RULE, "a server takes clients again", CANCEL_MS, () =>
    SERVERS.some((host) => memberOf(world, host).drainer.state.phase === "off"),
  );
}

function begin(world: World, host: number): void {
  const obstacle = memberOf(world, host).drainer.begin();
  world.check(RULE, obstacle !== undefined && `host ${host} cannot be drained: ${obstacle}`);
}

/** The server always has a write of this client in flight. */
function keepBusy(client: Connection): void {
  const write = (): void => client.send(create("/busy"), write);
  for (let count = 0; count < 4; count++) write();
}

function memberOf(world: World, host: number): Member {
  return world.member(host) as Member;
}
