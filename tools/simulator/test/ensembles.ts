/** Set-up and steps for the tests that run whole servers on simulated hosts (DESIGN.md of the consensus, §13.5). */
import { expect } from "vitest";
import { runStory } from "../src/ensembles/run.ts";
import { type Story, World } from "../src/ensembles/world.ts";
import type { ProcessPlan } from "../src/members/process.ts";

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1);

/** How long an ensemble may take to elect, or to take a server in, in milliseconds. */
export const SETTLE_MS = 15_000;
/** How long two ensembles may both serve once they can reach each other: one pause between calls, and a little more. */
export const MEET_MS = 1000;
/** Long enough for empty servers to bootstrap, and for every server to call every other several times. */
export const WATCH_MS = 3000;

/** An ensemble in which server n runs on host n. */
export interface Ensemble {
  readonly id: string;
  /** The servers of the lines, those that have joined by `autoJoin`, and both. */
  readonly initial: readonly number[];
  readonly later: readonly number[];
  readonly all: readonly number[];
  /** Whether the later servers are a majority. */
  readonly survives: boolean;
}

/** Gives each case its own seed, which decides delays and the choices that the case leaves open. */
export function withSeeds<const Case extends object>(cases: readonly Case[]): (Case & { readonly seed: number })[] {
  return cases.map((one, at) => ({ ...one, seed: FIRST_SEED + at }));
}

/** Runs the steps in simulated time, and expects that they break no rule. */
export async function simulate(
  seed: number,
  steps: (world: World) => Story,
  plan?: Partial<ProcessPlan>,
  electionMsMax?: number,
): Promise<void> {
  const { violation, counts } = await runStory(new World(seed, undefined, plan, electionMsMax), steps);
  expect(violation).toBeUndefined();
  expect(counts.writes).toBeGreaterThan(0);
}

/**
 * Bootstraps an ensemble, lets it grow, and writes /data.
 * @param size - How many servers the lines name, and how many there are in the end.
 */
export function* grown(world: World, size: readonly [number, number]): Story<Ensemble> {
  const [first, count] = size;
  const all = Array.from({ length: count }, (_, at) => at + 1);
  const initial = all.slice(0, first);
  for (const sid of all) world.start(sid, { sid, lines: linesOf([...initial, sid]) });
  yield* bootstraps(world, initial);
  yield* allVote(world, all);
  yield* world.write(count, "/data");
  yield* world.until("L2", "all have the data", SETTLE_MS, () => all.every(has(world, "/data")));
  // The disks of the followers may lag a little behind their trees.
  yield* world.wait(200);
  const id = world.clusterId(1) as string;
  return { id, initial, later: all.slice(first), all, survives: 2 * (count - first) > count };
}

export function* bootstraps(world: World, hosts: readonly number[]): Story {
  yield* world.until("L1", `hosts ${hosts} bootstrap`, SETTLE_MS, () => {
    for (const host of hosts) world.member(host)?.identity?.permit();
    return hosts.every((host) => world.votes(host));
  });
}

export function* allVote(world: World, all: readonly number[]): Story {
  const isSettled = (host: number) =>
    world.votes(host) &&
    hasMembers(world, host, all) &&
    world.member(host)?.replication.core.configurations.length === 1;
  yield* world.until("L8", `servers ${all} vote`, 2 * SETTLE_MS, () => all.every(isSettled));
}

/** With a majority of its disks, the ensemble takes the empty servers in. Without, nobody serves. */
export function* recovers(world: World, { all, survives }: Ensemble): Story {
  if (survives) {
    yield* allVote(world, all);
    yield* world.until("L2", "all have the data", SETTLE_MS, () => all.every(has(world, "/data")));
    return;
  }
  yield* world.wait(WATCH_MS);
  world.check(
    "I20",
    all.some((host) => world.serves(host)) && "a server serves although a majority of the disks is lost",
  );
}

export function linesOf(sids: readonly number[]): Map<number, number> {
  return new Map(sids.map((sid) => [sid, sid]));
}

export function has(world: World, path: string): (host: number) => boolean {
  return (host) => world.has(host, [path]);
}

export function hasMembers(world: World, host: number, sids: readonly number[]): boolean {
  return `${world.member(host)?.membership.ensemble?.members.map(({ sid }) => sid)}` === `${sids}`;
}

export function othersThan(world: World, id: string, hosts: readonly number[]): string | false {
  const host = hosts.find((each) => (world.clusterId(each) ?? id) !== id);
  return host !== undefined && `host ${host} belongs to another ensemble than ${id}`;
}

export function stopped(world: World, hosts: readonly number[]): string | false {
  const host = hosts.find((each) => world.superseded.has(each));
  return host !== undefined && `host ${host} has stopped for another ensemble`;
}
