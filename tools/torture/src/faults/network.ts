/** Faults of the links between servers, and of their name servers. */
import { setTimeout as sleep } from "node:timers/promises";
import { abandonedLock, countedWrites, flood } from "../floods.ts";
import { released, serves } from "../waits.ts";
import { type Active, DEAD_TIMEOUT_MS, during, HAPPENS_MS_MAX, type Injection, write } from "./injection.ts";

const NARROW_BYTES_PER_SECOND = 1_000_000;
const SLOW_BYTES_PER_SECOND = 50_000;
const PACKET_BYTES_MAX = 1400;
const NAME_DELAY_MS = 4000;
/** Enough to fill the leader's window for a follower. */
const COUNTED_WRITES = { clients: 18, bytes: 1_000_000, writes: 20 } as const;

type Pair = readonly [from: number, to: number];

export function isolate(injection: Injection, server: number): Active {
  const { all } = injection;
  return cut(injection, `${server}`, [...pairsFrom(server, all), ...pairsTo(server, all)]);
}

export function muteLeader(injection: Injection): Active {
  const { all, leader } = injection;
  return cut(injection, `${leader}`, pairsFrom(leader, all));
}

export function deafenLeader(injection: Injection): Active {
  const { all, leader } = injection;
  return cut(injection, `${leader}`, pairsTo(leader, all));
}

export function cutLink(injection: Injection): Active {
  const { chance, all } = injection;
  const [a, b] = chance.shuffled(all) as [number, number];
  const pairs: Pair[] = [
    [a, b],
    [b, a],
  ];
  return cut(injection, `${a}-${b}`, pairs);
}

export function cutOneWay(injection: Injection): Active {
  const { chance, all } = injection;
  const [a, b] = chance.shuffled(all) as [number, number];
  return cut(injection, `${a}→${b}`, [[a, b]]);
}

export function leaveThreeOfFive(injection: Injection): Active {
  const { chance, voters } = injection;
  const [a, b, c, d, e] = chance.shuffled(voters) as [number, number, number, number, number];
  const pairs: Pair[] = [
    [a, d],
    [a, e],
    [b, e],
    [c, d],
    [d, e],
  ];
  return cut(injection, `${a}, ${b}, ${c}`, [...pairs, ...pairs.map(([one, other]): Pair => [other, one])]);
}

export async function flapLinks({ ensemble, chance, all, lastsMs }: Injection): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    for (const [from, to] of allPairs(all)) {
      if (chance.happens(0.3)) ensemble.links.cut(from, to);
    }
    await sleep(chance.uniform(100, 800));
    ensemble.links.heal();
    await sleep(chance.uniform(0, 400));
  }
}

export function resetLinks({ ensemble, on }: Injection): Active {
  ensemble.links.reset();
  return on("", () => {});
}

export function slowLinks({ ensemble, chance, all, on }: Injection): Active {
  for (const [from, to] of allPairs(all)) ensemble.links.delay(from, to, chance.uniform(20, 150));
  return on("", () => ensemble.links.heal());
}

export function narrowLinks(injection: Injection): Active {
  const { ensemble, chance, leader, follower, lastsMs, on } = injection;
  const pair = [leader, follower] as const;
  ensemble.links.narrow(...pair, NARROW_BYTES_PER_SECOND);
  ensemble.links.narrow(pair[1], pair[0], NARROW_BYTES_PER_SECOND);
  const writes = flood(ensemble.endpoints, chance, { clients: 4, ahead: 4, bytes: 100_000, writes: 200 }, lastsMs);
  return during(
    on(`${pair.join("-")}`, () => ensemble.links.heal()),
    writes,
  );
}

/** The links of one server carry only small packets, or few bytes. */
export function halfBreakLinks(injection: Injection): Active {
  const { fault, ensemble, chance, all, leader, follower, lastsMs, awaits, on } = injection;
  const server = chance.one([leader, follower]);
  for (const pair of [...pairsFrom(server, all), ...pairsTo(server, all)]) {
    if (fault.kind === "wrong-mtu") ensemble.links.limitPackets(...pair, PACKET_BYTES_MAX);
    else ensemble.links.narrow(...pair, SLOW_BYTES_PER_SECOND);
  }
  const others = ensemble.endpoints.filter((endpoint) => endpoint.server !== server);
  const writes = flood(others, chance, { clients: 4, ahead: 2, bytes: 4000, writes: 200 }, lastsMs);
  awaits(
    abandonedLock(others, chance, DEAD_TIMEOUT_MS).then((lock) => released(others, chance, lock, HAPPENS_MS_MAX)),
    `a dead client's lock stays while the links of server ${server} are half broken`,
  );
  return during(
    on(`${server}`, () => ensemble.links.heal()),
    writes,
  );
}

export function stallUnderLoad(injection: Injection): Active {
  const { fault, context, ensemble, chance, lastsMs } = injection;
  const writes = countedWrites(ensemble.endpoints, chance, COUNTED_WRITES, lastsMs).then((problems) => {
    for (const problem of problems) context.onIncident(problem);
  });
  return during({ detail: fault.kind, healed: stallConnections(injection) }, writes);
}

export async function slowNames({ context, ensemble, follower, awaits, on }: Injection): Promise<Active> {
  await ensemble.kill(follower);
  write(context.nameDelayFile(follower), String(NAME_DELAY_MS));
  ensemble.start(follower);
  awaits(
    serves(ensemble, follower, HAPPENS_MS_MAX),
    `server ${follower} found nobody while look-ups of names took 4 s each`,
  );
  return on(`${follower}`, () => write(context.nameDelayFile(follower), "0"));
}

function cut({ ensemble, on }: Injection, who: string, pairs: readonly Pair[]): Active {
  for (const [from, to] of pairs) ensemble.links.cut(from, to);
  return on(who, () => ensemble.links.heal());
}

/**
 * Stalls one connection between the leader and another server at a time, most often the one with the log's entries,
 * behind a large message. Then the connection goes on or breaks, or the leader dies.
 */
async function stallConnections({ ensemble, chance, all, lastsMs }: Injection): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    const leader = (await ensemble.leader()) ?? chance.one(all);
    const other = chance.one(all.filter((server) => server !== leader));
    const outgoing = ensemble.links.connections(leader, other);
    const isBusiest = chance.happens(0.7);
    const connection = isBusiest
      ? outgoing[0]
      : chance.shuffled([...outgoing, ...ensemble.links.connections(other, leader)])[0];
    connection?.stall(isBusiest ? COUNTED_WRITES.bytes : undefined);
    await sleep(chance.uniform(400, 1000));
    const ending = chance.one(["resume", "reset", "kill"]);
    if (ending === "kill") await ensemble.kill(leader);
    if (ending !== "resume") connection?.destroy();
    ensemble.links.heal();
    if (ending === "kill") ensemble.start(leader);
    await sleep(chance.uniform(100, 500));
  }
}

function pairsFrom(server: number, all: readonly number[]): Pair[] {
  return all.filter((other) => other !== server).map((other) => [server, other]);
}

function pairsTo(server: number, all: readonly number[]): Pair[] {
  return pairsFrom(server, all).map(([from, to]) => [to, from]);
}

function allPairs(all: readonly number[]): Pair[] {
  return all.flatMap((server) => pairsFrom(server, all));
}
