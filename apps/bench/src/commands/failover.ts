/**
 * `failover`: how long an ensemble takes no writes when its leader is killed, whom that disconnects, and how long
 * writers pause when a killed follower comes back. The ensembles take turns, under a small and steady load: a writer
 * for each server.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { createRequest, ErrorCode, OPEN_ACL, OpCode, requestHeader } from "@rookery/protocol/client";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { readFlags, seconds, wholeNumber } from "@rookery/testkit/flags";
import type { Server as Plan } from "@rookery/testkit/server";
import { Connection, nameOfError, pipeline } from "../load/connection.ts";
import { payload } from "../load/requests.ts";
import { Writer } from "../load/writer.ts";
import { type Reading, readingsOf } from "../measure/figures.ts";
import { fromFreshStarts, inRandomOrder, START_FLAGS } from "../measure/pairs.ts";
import { Pauses } from "../measure/pauses.ts";
import { peersFlag, peersOf } from "../peers/peers.ts";
import { launch, modesOf, planEnsemble, type Server, type Subject, untilAnswered, untilLed } from "../peers/servers.ts";
import { progress } from "../report/progress.ts";
import { printFigures } from "../report/table.ts";
import { makeDirectory } from "../system/processes.ts";
import { HALF_BROKEN, pauseUnder } from "./half-broken.ts";

export const FAILOVER_FLAGS = {
  peers: peersFlag(),
  rounds: wholeNumber("times the leader is killed after each start, and times a follower is", 3, 1, 99),
  servers: wholeNumber("servers of the ensemble", 3, 3, 9),
  interval: wholeNumber("milliseconds from one write of a writer to its next", 10, 1, 1000),
  size: wholeNumber("bytes of a value; more than a packet, so that no write passes a wrong MTU", 2048, 0, 1_000_000),
  steady: seconds("seconds of load before anything is killed", 2, 0.5),
  down: seconds("seconds that a killed follower is gone: what is written meanwhile it has to catch up", 1, 0),
  broken: seconds("instead of kills: seconds of a wrong MTU, a throttled disk and a slow link at the leader", 0, 0),
  ...START_FLAGS,
};

type Failover = ReturnType<typeof readFlags<typeof FAILOVER_FLAGS>>;

/** One round, in milliseconds. */
interface Round {
  /** From the kill of the leader to the first write that the next leader committed and a client saw acknowledged. */
  readonly firstWrite: number;
  /** The same, until every writer has had such an acknowledgement. */
  readonly everyWriter: number;
  /** How many writers lost their connection to a server that kept running. */
  readonly disconnected: number;
  /** The longest any writer waited from one acknowledgement to the next, with nothing amiss. */
  readonly steadyPause: number;
  /** The same from the start of the killed follower's process until it had served for a second. */
  readonly rejoinPause: number;
  /** From the start of the killed follower's process until it answered a request. */
  readonly rejoined: number;
}

interface Ensemble {
  readonly plans: readonly Plan[];
  /** As many as plans; a killed one stays in its place until it is started again. */
  readonly servers: Server[];
}

const ROOT = "/failover";
/** No failover may take longer: the servers' own time limits are 20 s with this configuration. */
const FAILOVER_TIMEOUT_MS = 60_000;
/** A server that has answered once may still have work to do that holds others up. */
const REJOINED_MS = 1000;

export async function failover(words: readonly string[]): Promise<number> {
  const options = readFlags(words, FAILOVER_FLAGS);
  const peers = await peersOf(options.peers);
  const measure = options.broken > 0 ? measureBroken : measureKills;
  printFigures(peers, await fromFreshStarts(options.starts, () => measure(peers, options)), options.json);
  return 0;
}

async function measureBroken(subjects: readonly Subject[], options: Failover): Promise<Reading[]> {
  const ready = async (servers: Server[]) => {
    await allReady({ servers });
    await prepare(servers[0] as Server, options);
    return servers.map((_, at) => pathOf(at));
  };
  const readings: Reading[] = [];
  for (const name of Object.keys(HALF_BROKEN) as (keyof typeof HALF_BROKEN)[]) {
    progress(name);
    const values = await inRandomOrder(subjects, (one) => pauseUnder(name, one, { ...options, prepare: ready }));
    readings.push({ name, unit: "longest pause of another server's writer, ms", better: "less", values });
  }
  return readings;
}

async function measureKills(subjects: readonly Subject[], options: Failover): Promise<Reading[]> {
  const directory = makeDirectory(options.data);
  const ensembles: Ensemble[] = [];
  try {
    for (const subject of subjects) {
      const plans = await planEnsemble(subject, makeDirectory(directory), options.servers);
      const ensemble = { plans, servers: plans.map(launch) };
      ensembles.push(ensemble);
      await allReady(ensemble);
      await prepare(ensemble.servers[0] as Server, options);
    }
    const readings: Reading[] = [];
    for (let round = 1; round <= options.rounds; round++) {
      progress(`round ${round} of ${options.rounds}`);
      const results = await inRandomOrder(ensembles, (ensemble) => oneRound(ensemble, options));
      readings.push(
        ...readingsOf("leader killed", results, [
          ["first write, ms", "less", ({ firstWrite }) => firstWrite],
          ["every writer's next write, ms", "less", ({ everyWriter }) => everyWriter],
          ["writers of other servers disconnected", "less", ({ disconnected }) => disconnected],
        ]),
        ...readingsOf("follower back", results, [
          ["longest pause of a writer, ms", "less", ({ rejoinPause }) => rejoinPause],
          ["first reply, ms", "less", ({ rejoined }) => rejoined],
        ]),
        ...readingsOf("no failure", results, [["longest pause of a writer, ms", "less", (one) => one.steadyPause]]),
      );
    }
    return readings;
  } finally {
    await Promise.all(ensembles.flatMap(({ servers }) => servers).map((server) => server.process.kill()));
    removeDirectory(directory);
  }
}

async function allReady({ servers }: Pick<Ensemble, "servers">): Promise<void> {
  await Promise.all(servers.map((server) => untilAnswered(server, "/")));
  await untilLed(servers);
}

/** A znode for each writer. */
async function prepare(server: Server, { servers, size }: Failover): Promise<void> {
  const connection = await new Connection(server.address).open();
  const errors = await pipeline(connection, { count: servers + 1, depth: 1 }, (out, i) => {
    requestHeader.encode(out, { xid: i + 1, type: OpCode.create });
    createRequest.encode(out, { path: i === 0 ? ROOT : pathOf(i - 1), data: payload(size), acl: OPEN_ACL, flags: 0 });
  });
  for (const err of errors.values()) {
    if (err !== ErrorCode.OK) throw new Error(`cannot prepare the znodes below ${ROOT}: ${nameOfError(err)}`);
  }
  await connection.close();
}

function pathOf(writer: number): string {
  return `${ROOT}/w${writer}`;
}

/** Kills the leader, brings it back, kills a follower, brings it back. Ends as it began: with all servers there. */
async function oneRound(ensemble: Ensemble, options: Failover): Promise<Round> {
  const { servers } = ensemble;
  const { interval: intervalMs, size } = options;
  const addresses = servers.map((server) => server.address);
  // Writer N begins at server N and goes around from there.
  const writers = addresses.map((_, i) => {
    const hosts = [...addresses.slice(i), ...addresses.slice(0, i)];
    return new Writer({ hosts, path: pathOf(i), size, intervalMs });
  });
  const failed = Promise.race(writers.map((writer) => writer.ended)).then(() => {
    throw new Error("a writer stopped by itself");
  });
  const whileWriting = <T>(what: Promise<T>): Promise<T> => Promise.race([what, failed]);
  failed.catch(() => {}); // At the end of the round all of them stop.

  await whileWriting(inTime("the first writes", Promise.all(writers.map((writer) => writer.ackAfter(0)))));
  watchPauses(writers);
  await whileWriting(sleep(options.steady * 1000));
  const steadyPause = longestPause(writers);

  const { firstWrite, everyWriter, disconnected } = await whileWriting(killLeader(ensemble, writers));
  await whileWriting(sleep(options.steady * 1000));

  const follower = await indexOf(servers, "follower");
  await (servers[follower] as Server).process.kill();
  await whileWriting(sleep(options.down * 1000));
  watchPauses(writers);
  const rejoined = await whileWriting(bringBack(ensemble, follower));
  await whileWriting(sleep(REJOINED_MS));
  const rejoinPause = longestPause(writers);

  await Promise.all(writers.map((writer) => writer.stop()));
  return { firstWrite, everyWriter, disconnected, steadyPause, rejoinPause, rejoined };
}

async function killLeader(ensemble: Ensemble, writers: readonly Writer[]) {
  const leader = await indexOf(ensemble.servers, "leader");
  const epoch = Math.max(...writers.map((writer) => writer.epoch));
  const acks = writers.map((writer) => writer.ackAfter(epoch));
  const killedAt = performance.now();
  await (ensemble.servers[leader] as Server).process.kill();
  const times = await inTime("a failover", Promise.all(acks));
  const { port } = (ensemble.servers[leader] as Server).address;
  const disconnected = writers.filter(({ lost }) => lost.some((host) => host.port !== port)).length;
  await bringBack(ensemble, leader);
  await untilLed(ensemble.servers);
  return {
    firstWrite: Math.min(...times) - killedAt,
    everyWriter: Math.max(...times) - killedAt,
    disconnected,
  };
}

async function indexOf(servers: readonly Server[], mode: string): Promise<number> {
  const modes = await modesOf(servers);
  const index = modes.indexOf(mode);
  if (index === -1) throw new Error(`no server says that it is a ${mode}; they say: ${modes.join(", ")}`);
  return index;
}

/** @returns How long it took until it answered, in milliseconds. */
async function bringBack({ plans, servers }: Ensemble, index: number): Promise<number> {
  const server = launch(plans[index] as Plan);
  servers[index] = server;
  await untilAnswered(server, ROOT);
  return performance.now() - server.startedAt;
}

function watchPauses(writers: readonly Writer[]): void {
  for (const writer of writers) writer.pauses = new Pauses(performance.now());
}

function longestPause(writers: readonly Writer[]): number {
  return Math.max(...writers.map((writer) => writer.pauses.longest(performance.now())));
}

async function inTime<T>(what: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    const message = `${what} took more than ${FAILOVER_TIMEOUT_MS / 1000} s`;
    timer = setTimeout(() => reject(new Error(message)), FAILOVER_TIMEOUT_MS);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
