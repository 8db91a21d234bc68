/**
 * `stale`: how often a read without `sync` misses a write that another server has just acknowledged. One process writes
 * through one server, and reads through another as soon as it has the reply.
 */
import { OpCode } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { readFlags, wholeNumber } from "@rookery/testkit/flags";
import type { Reading } from "../measure/figures.ts";
import { fromFreshStarts, inRandomOrder, START_FLAGS } from "../measure/pairs.ts";
import { peersFlag, peersOf, type Started, withStarted } from "../peers/peers.ts";
import { progress } from "../report/progress.ts";
import { printFigures } from "../report/table.ts";

export const STALE_FLAGS = {
  peers: peersFlag(),
  writes: wholeNumber("writes that count, for each system, route and start", 3000, 100, 1_000_000),
  ...START_FLAGS,
};

const PATH = "/stale";
/** The systems take turns after so many writes. */
const WRITES_PER_SLICE = 100;

/** The servers that take the write and the read, as positions among two followers and then their leader. */
const ROUTES = [
  { name: "write on the leader, read on a follower", writer: 2, reader: 0 },
  { name: "write on a follower, read on the leader", writer: 0, reader: 2 },
  { name: "write on a follower, read on the other", writer: 0, reader: 1 },
] as const;

type Route = (typeof ROUTES)[number];

export async function stale(words: readonly string[]): Promise<number> {
  const options = readFlags(words, STALE_FLAGS);
  const peers = await peersOf(options.peers);
  const slices = Math.ceil(options.writes / WRITES_PER_SLICE);
  const oneStart = () => withStarted(peers, 3, options.data, (systems) => measure(systems, slices));
  printFigures(peers, await fromFreshStarts(options.starts, oneStart), options.json);
  return 0;
}

async function measure(systems: readonly Started[], slices: number): Promise<Reading[]> {
  const sessions = await Promise.all(systems.map(({ hosts }) => Promise.all(hosts.map((at) => RawClient.open(at)))));
  for (const [first] of sessions) {
    await first?.create(PATH);
  }
  progress("warming up");
  for (const route of ROUTES) {
    await staleShares(sessions, route, Math.ceil(slices / 2));
  }
  const readings: Reading[] = [];
  for (const route of ROUTES) {
    progress(route.name);
    const values = await staleShares(sessions, route, slices);
    readings.push({ name: route.name, unit: "stale reads, %", better: "less", values });
  }
  await Promise.all(sessions.flat().map((session) => session.close()));
  return readings;
}

/** The percentage of stale reads of each system. */
async function staleShares(systems: readonly (readonly RawClient[])[], route: Route, slices: number) {
  let totals = systems.map(() => 0);
  for (let slice = 0; slice < slices; slice++) {
    const counts = await inRandomOrder(systems, (sessions) => countStale(sessions, route));
    totals = totals.map((total, at) => total + (counts[at] as number));
  }
  return totals.map((total) => (100 * total) / (slices * WRITES_PER_SLICE));
}

async function countStale(sessions: readonly RawClient[], route: Route): Promise<number> {
  const writer = sessions[route.writer] as RawClient;
  const reader = sessions[route.reader] as RawClient;
  // A raw client sends no pings, so these also keep the idle session alive.
  await Promise.all(sessions.map((session) => session.call(OpCode.sync, { path: PATH })));
  let count = 0;
  for (let done = 0; done < WRITES_PER_SLICE; done++) {
    const written = await writer.call(OpCode.setData, { path: PATH, data: null, version: -1 });
    const read = await reader.call(OpCode.getData, { path: PATH, watch: false });
    count += Number(read.stat.version < written.stat.version);
  }
  return count;
}
