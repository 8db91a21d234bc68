/** The servers of a part, and how each side's CPU time is read. */
import { OpCode } from "@rookery/protocol/client";
import { type Server, type ServerOptions, startServer } from "@rookery/testkit/server";
import { progress } from "../report/progress.ts";
import { makeDirectory } from "../system/processes.ts";
import { cpuBetween, endedChildrenMs, JVM_COMPILERS, Usage } from "../system/usage.ts";
import { openSetup, SESSION_TIMEOUT_MS } from "./fixtures.ts";
import type { Contestant, Side } from "./measure.ts";
import type { Player } from "./players.ts";
import { Relay } from "./relay.ts";
import { range, type Stage, times } from "./row.ts";
import {
  closeSessions,
  create,
  get,
  multi,
  openSession,
  type Request,
  remove,
  request,
  send,
  set,
} from "./rows/requests.ts";

export type Later = Stage["later"];

/** A server, with what every side that uses it shares. */
export interface Venue extends Omit<Contestant, "player"> {
  readonly server: Server;
}

const SETTINGS = { maxSessionTimeout: SESSION_TIMEOUT_MS, extendedTypesEnabled: true, enforceQuota: true };
/** The short rounds warm a JVM further, so this is less strict than `COLD_SHARE`. */
const WARM_SHARE = 0.1;
/** With this flag, V8's own threads do nothing but compile. A server runs without it, so all its threads count. */
export const GC_ON_MAIN_THREAD = "--single-threaded-gc";
const PLAYER_COMPILERS = new RegExp(`${JVM_COMPILERS.source}|V8Worker`);
const WARM_TURN_MS = 1000;
const WARM_TURNS_MIN = 3;

export async function openVenue(later: Later, data: string | undefined, options: ServerOptions = {}): Promise<Venue> {
  const settings = { ...SETTINGS, ...options.settings };
  const server = await startServer({ ...options, settings, directory: makeDirectory(data) });
  later({ close: () => server.discard() });
  const setup = later(await openSetup(server.port));
  return { server, serverPort: server.port, setup, relay: later(await Relay.open(server.port)) };
}

/** @param whose - "children" are the programs that a row runs to their end. */
export function sideOf(venue: Venue, player: Player, whose: "server" | "player" | "children"): Side {
  const server = [venue.server.process.pid];
  const measured = () => ({ server, player: player.pids(), children: [] })[whose];
  const measuredMs =
    whose === "children" ? endedChildrenMs : meterOf(measured, whose === "player" ? PLAYER_COMPILERS : JVM_COMPILERS);
  const othersMs = meterOf(() => (whose === "player" ? server : []));
  return { ...venue, player, measured, measuredMs, othersMs };
}

/** Without the threads that only compile, whose work would end if a row ran for longer. */
function meterOf(pids: () => readonly number[], compilers = JVM_COMPILERS): () => number {
  const usage = new Usage(pids);
  return () =>
    [...usage.sample().values()].reduce((ms, { name, runMs }) => (compilers.test(name) ? ms : ms + runMs), 0);
}

/** Sends common requests until the server has little left to compile, or has used so many seconds of CPU time. */
export async function warmServer(name: string, { server, serverPort }: Venue, secondsMax: number): Promise<void> {
  progress(`${name}: warming up`);
  const usage = new Usage(() => [server.process.pid]);
  const session = await openSession(serverPort);
  const steps = range(100).flatMap((at): Request[] => {
    const path = `/warm-${at}`;
    const reads = [OpCode.exists, OpCode.getChildren2].map((type) => request(type, { path, watch: false }));
    return [create(path, at % 2), get(path, true), ...reads, set(path), multi([set(path), set(path)]), remove(path)];
  });
  for (let turns = 1; turns <= secondsMax; turns++) {
    const before = usage.sample();
    do {
      await send(session, steps.length, (at) => steps[at] as Request);
      await times(10, async () => closeSessions([await openSession(serverPort)]), 5);
    } while (cpuBetween(before, usage.sample()).processMs < WARM_TURN_MS);
    if (turns >= WARM_TURNS_MIN && cpuBetween(before, usage.sample()).compilerShare < WARM_SHARE) break;
  }
  await closeSessions([session]);
}
