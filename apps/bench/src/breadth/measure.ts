/** One row at one size: the CPU time of each side in short alternating rounds, and its counts. */
import type { Client } from "@rookery/client";
import { inRandomOrder } from "../measure/pairs.ts";
import { untilIdle } from "../system/usage.ts";
import { removeTree } from "./fixtures.ts";
import type { Player } from "./players.ts";
import type { Counts, Relay } from "./relay.ts";
import type { Row } from "./row.ts";

/** A player, with the server that it uses. */
export interface Contestant {
  readonly player: Player;
  readonly serverPort: number;
  readonly setup: Client;
  readonly relay: Relay;
}

export interface Side extends Contestant {
  /** The processes whose CPU time is compared. */
  measured(): readonly number[];
  /** Their CPU time so far. */
  measuredMs(): number;
  /** That of a server which is not measured. It bounds the length of a round too. */
  othersMs(): number;
}

export interface Effort {
  /** The CPU time of all processes in one side's round. With 0, a round is one repetition, without a warm-up. */
  readonly roundMs: number;
  readonly rounds: number;
}

/** A round is at most so many times as long as the one before. */
const STEP_MAX = 30;
let rowsPlayed = 0;

/** Creates the row's znodes below a new root, and resolves to its path. */
export async function give(row: Row, size: number, setup: Client): Promise<string> {
  const path = `/r${String(rowsPlayed++).padStart(5, "0")}/n`;
  await setup.create(rootOf(path));
  await row.given?.({ setup, size, path });
  return path;
}

function rootOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

/** Gives each side the row's znodes, and removes them when `use` has ended. */
export async function withGiven<Result>(
  row: Row,
  size: number,
  sides: readonly Contestant[],
  use: (paths: readonly string[]) => Promise<Result>,
): Promise<Result> {
  const paths: string[] = [];
  for (const { setup } of sides) paths.push(await give(row, size, setup));
  try {
    return await use(paths);
  } finally {
    for (const [at, { setup, player }] of sides.entries()) {
      await player.finish();
      await removeTree(setup, rootOf(paths[at] as string));
    }
  }
}

export async function countRow(row: Row, size: number, path: string, side: Contestant): Promise<Counts> {
  const { player, relay, serverPort } = side;
  await player.prepare(row.name, { size, path, port: relay.port, serverPort });
  const count = async () => {
    await player.before(1);
    return relay.count(player.pids(), () => player.run(1));
  };
  // The first call also creates parents and sets watches. It runs in lockstep too, so that it leaves the same state.
  await count();
  const counts = await count();
  await player.finish();
  return counts;
}

/** For each round, the microseconds of one operation on each side. */
export async function timeRow(
  row: Row,
  size: number,
  paths: readonly string[],
  sides: readonly Side[],
  { roundMs, rounds }: Effort,
): Promise<number[][]> {
  const paced = await inRandomOrder([...sides.entries()], async ([at, side]) => {
    const { player, serverPort } = side;
    await player.prepare(row.name, { size, path: paths[at] as string, port: serverPort, serverPort });
    return { side, repeats: roundMs === 0 ? 1 : await warmUp(side, roundMs) };
  });
  const results: number[][] = [];
  while (results.length < rounds) {
    results.push(await inRandomOrder(paced, async ({ side, repeats }) => (await round(side, repeats)).us));
  }
  for (const { player } of sides) await player.finish();
  return results;
}

/** Lengthens the rounds until two have been long enough. Resolves to the repetitions of a round. */
async function warmUp(side: Side, roundMs: number): Promise<number> {
  // The first call loads code and creates parents.
  await round(side, 1);
  let repeats = 1;
  for (let long = 0; long < 2;) {
    const { totalMs } = await round(side, repeats);
    // One repetition that takes many rounds' time is warm-up enough.
    if (repeats === 1 && totalMs > 5 * roundMs) return 1;
    if (totalMs > roundMs / 2) long += 1;
    repeats = Math.max(1, Math.round(repeats * Math.min(STEP_MAX, roundMs / totalMs)));
  }
  return repeats;
}

async function round(side: Side, repeats: number): Promise<{ us: number; totalMs: number }> {
  const earlierMs = side.measuredMs() + side.othersMs();
  const before = await withOwnMs(() => side.player.before(repeats));
  await untilIdle(side.measured());
  const startMs = side.measuredMs();
  const run = await withOwnMs(() => side.player.run(repeats));
  // Work that follows the last reply counts too.
  await untilIdle(side.measured());
  const endMs = side.measuredMs();
  const totalMs = endMs + side.othersMs() - earlierMs + before.ms + run.ms;
  return { us: (1000 * (endMs - startMs)) / run.result, totalMs };
}

/** With the CPU time that this process has used meanwhile. */
async function withOwnMs<Result>(act: () => Promise<Result>): Promise<{ result: Result; ms: number }> {
  const start = process.cpuUsage();
  const result = await act();
  const { user, system } = process.cpuUsage(start);
  return { result, ms: (user + system) / 1000 };
}
