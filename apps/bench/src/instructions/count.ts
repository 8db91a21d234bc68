/** Starts a build of Rookery under callgrind, warms it up with a load, and counts the instructions of a request. */
import { removeDirectory } from "@rookery/testkit/cleanup";
import { freePort, HOST } from "@rookery/testkit/ports";
import { modeOf, type Program, Server } from "@rookery/testkit/server";
import { Connection, exchange } from "../load/connection.ts";
import { planEnsemble, type Subject } from "../peers/servers.ts";
import { makeDirectory } from "../system/processes.ts";
import { beginCounting, cleanUpAfter, endCounting, underCallgrind } from "./callgrind.ts";
import { COLLECT, SCAVENGE, STEP } from "./clock-commands.ts";
import type { Load, Traffic } from "./loads.ts";
import { Lockstep } from "./lockstep.ts";
import { type Profile, perRequest } from "./profile.ts";

/** The profile of one request on each counted server, by that server's mode: standalone, leader or follower. */
export type Profiles = ReadonlyMap<string, Profile>;

/** With fewer rounds, V8 is still optimising, and the counts are some percent too high. */
const WARM_ROUNDS = 900;
/** Five seconds of the server's time, so they have the state commit that is due by its age. */
const COUNTED_ROUNDS = 100;
/**
 * A full collection costs as much as ten rounds, so the counts must not depend on whether one falls among them. One is
 * forced this many rounds earlier, and the heap may then grow tenfold.
 */
const ROUNDS_AFTER_COLLECTION = 100;
const NODE_FLAGS = [
  "--predictable",
  "--hash-seed=1",
  "--expose-gc",
  "--heap-growing-percent=1000",
  // With these limits, the server does not restart itself to fit the machine.
  "--max-old-space-size=4096",
  "--min-semi-space-size=16",
  "--max-semi-space-size=16",
  `--import=${new URL("stepped-clock.js", import.meta.url).href}`,
];
const SESSION_TIMEOUT_MS = 40_000;
/** Real time, which passes much faster than a server's. */
const PATIENCE_MS = 300_000;

export async function countInstructions(subject: Subject, load: Load, data: string | undefined): Promise<Profiles> {
  const directory = makeDirectory(data);
  const { program, settings = {} } = subject;
  const servers =
    load.servers === 1
      ? [new Server(await freePort(), { program, directory, settings })]
      : await planEnsemble(subject, directory, load.servers);
  // The server with the lowest id never wins the first election, and valgrind is slow, so it runs without.
  const counted = servers.slice(-2);
  const started: Server[] = [];
  const cleanUps: (() => void)[] = [];
  const connections: Connection[] = [];
  try {
    for (const [at, server] of servers.entries()) {
      const stepped = withSteppedClock(program, at + 1);
      server.program = counted.includes(server) ? (config) => underCallgrind(stepped(config), directory) : stepped;
      started.push(server.start());
      cleanUps.push(cleanUpAfter(server.process.pid));
    }
    const lockstep = new Lockstep(servers.map((server) => server.process));
    const modes = await modesOnceServing(counted, lockstep);
    const { port } = counted[Math.max(0, modes.indexOf("follower"))] as Server;
    while (connections.length < load.connections) {
      const connection = new Connection({ host: HOST, port }, SESSION_TIMEOUT_MS);
      connections.push(connection);
      await lockstep.drive(connection.open({ waitMs: PATIENCE_MS }));
    }
    const rounds = await prepareRounds(load, connections, lockstep);
    await rounds(WARM_ROUNDS - ROUNDS_AFTER_COLLECTION);
    lockstep.tell(COLLECT);
    await rounds(ROUNDS_AFTER_COLLECTION);

    // One young collection takes 2 % of the count. With one at each end, their number depends only on what the counted
    // rounds allocate.
    const scavenge = () => {
      lockstep.tell(SCAVENGE);
      return lockstep.pass();
    };
    await scavenge();
    const pids = counted.map((server) => server.process.pid);
    await lockstep.release(() => Promise.all(pids.map((pid) => beginCounting(pid, directory))));
    await rounds(COUNTED_ROUNDS);
    await scavenge();
    const profiles = await lockstep.release(() => Promise.all(pids.map((pid) => endCounting(pid, directory))));
    const requests = COUNTED_ROUNDS * load.connections * load.depth * (load.repeats ?? 1);
    return new Map(profiles.map((profile, at) => [modes[at] as string, perRequest(profile, requests)]));
  } finally {
    for (const connection of connections) connection.drop();
    await Promise.all(started.map((server) => server.kill()));
    for (const cleanUp of cleanUps) cleanUp();
    removeDirectory(directory);
  }
}

function withSteppedClock(program: Program, seed: number): Program {
  return (config) => {
    const [node, ...args] = program(config);
    return [node, ...NODE_FLAGS, `--random-seed=${seed}`, ...args];
  };
}

async function modesOnceServing(servers: readonly Server[], lockstep: Lockstep): Promise<readonly string[]> {
  for (const deadline = performance.now() + PATIENCE_MS; performance.now() < deadline;) {
    lockstep.tell(STEP);
    await lockstep.pass();
    const modes = await lockstep.drive(Promise.all(servers.map(({ port }) => modeOf(port, PATIENCE_MS))));
    if (!modes.every((mode) => mode !== undefined)) continue;
    if (modes.length > 1 && !modes.includes("leader")) throw new Error("the server that is not counted is the leader");
    return modes;
  }
  throw (servers[0] as Server).process.error("does not serve");
}

/** Creates the load's znodes. @returns A function that sends so many rounds. */
async function prepareRounds(load: Load, connections: readonly Connection[], lockstep: Lockstep) {
  const traffic: Traffic = load.traffic();
  const { depth, repeats } = load;
  const first = connections[0] as Connection;
  for (const requests of traffic.setup) await lockstep.drive(exchange(first, Buffer.concat(requests), requests.length));
  const send = async () => {
    await Promise.all(connections.map((connection) => exchange(connection, traffic.take(depth), depth)));
    traffic.onApplied?.();
  };
  const repeat = async (count: number) => {
    for (let left = count; left > 0; left--) await send();
  };
  return async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      lockstep.tell(STEP);
      await (repeats === undefined ? lockstep.drive(send()) : lockstep.release(() => repeat(repeats)));
    }
  };
}
