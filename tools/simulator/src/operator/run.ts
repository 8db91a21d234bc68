/**
 * The swarm `operator` of tier 2: a random operator, the usual faults, and then the remedies that the servers print.
 */

import { stream } from "@rookery/stage";
import { lineageIn } from "@rookery/tree/internal";
import { type EnsemblesResult, runStory } from "../ensembles/run.ts";
import type { Story } from "../ensembles/world.ts";
import { ACTIONS, SETTLE_MS } from "./actions.ts";
import { ConfigFile } from "./file.ts";
import { falseStarts, replaceWrongly } from "./first-starts.ts";
import { callsInVain, cron, HARSH_ACTIONS, untilStopped } from "./harsh-actions.ts";
import type { Machine } from "./machine.ts";
import { type Habits, Machines } from "./machines.ts";
import { followRemedies } from "./remedies.ts";

/** How often a client writes through some server, in milliseconds. */
const WRITE_MS = 400;

/** Runs a seed to its end or to the first violation. Never rejects. */
export function runOperator(
  seed: number,
  { trace }: { readonly trace?: (line: string) => void } = {},
): Promise<EnsemblesResult> {
  const world = new Machines(seed, trace, habitsOf(seed));
  return runStory(world, () => operate(world));
}

function habitsOf(seed: number): Habits {
  const chance = stream(seed, "habits");
  // The servers map 0 and ids above 255 to internal ones.
  const firstId = chance.one([1, 0, 0, 11, 1001]);
  return {
    firstId,
    hasLogDirectory: chance.happens(0.5),
    isBeginner: seed % 10 === 5,
    hasWritableFiles: chance.happens(0.5),
  };
}

function* operate(world: Machines): Story {
  const { chance, checker } = world;
  world.hasTls = chance.happens(0.5);
  yield* bootstrap(world);
  world.invariants.set("operator", () => {
    world.followReconfigs();
    checker.check();
    return false;
  });
  let isWriting = true;
  const write = () => {
    const serving = world.all.filter(({ host }) => world.serves(host));
    if (serving.length > 0) checker.write(chance.one(serving));
    if (isWriting) world.after(1000 * chance.between(1, 2 * WRITE_MS), write);
  };
  write();
  // Each seed leaves out some kinds of action, so that the others meet more often.
  const deck = [...ACTIONS, ...HARSH_ACTIONS]
    .filter(() => chance.happens(0.7))
    .concat(world.habits.isBeginner === true ? [[replaceWrongly, 12]] : [])
    .flatMap(([action, weight]) => Array.from({ length: weight }, () => action));
  for (let left = deck.length === 0 ? 0 : chance.between(3, 12); left > 0; left--) {
    const action = chance.one(deck);
    world.say(0, () => `action ${action.name}`);
    world.counts.actions++;
    yield* action(world) ?? [];
    yield* world.wait(chance.one([25, 100, 500, 1500, 3000]));
    yield* cron(world);
  }
  isWriting = false;
  yield* followRemedies(world);
  yield* leftoversStop(world);
}

/** @param setting - The setting with which the ensemble can grow, or `none`. */
export function* bootstrap(world: Machines, size?: number, setting?: string): Story {
  const { chance, checker } = world;
  const growth = setting ?? chance.one(["none", "none", "reconfigEnabled", "autoJoin"]);
  const count = size ?? chance.one([1, 3, 3, 3, 5]);
  const voters = world.production.slice(0, count);
  // The settings are the defaults, unless the operator has followed the remedy of a refused reconfig.
  const settings = new ConfigFile(growth === "reconfigEnabled" && chance.happens(0.3) ? "db.autocreate=false" : "");
  for (const machine of world.all) world.install(machine.host, { sid: machine.sid, lines: new Map() });
  for (const machine of world.production) {
    const file = growth === "none" ? settings : settings.with(growth, "true");
    machine.file = world.withLines(file, [...new Set([...voters, machine].map(({ id }) => id))]);
  }
  if (world.habits.isBeginner === true) yield* falseStarts(world, voters);
  for (const machine of world.production) {
    if (voters.includes(machine) || (growth === "autoJoin" && chance.happens(0.7))) world.restart(machine);
  }
  yield* world.until("L1", "the servers bootstrap", SETTLE_MS, () => {
    for (const { host } of voters) world.member(host)?.identity?.permit();
    return voters.every(({ host }) => world.votes(host));
  });
  checker.onMade(world.clusterId(1) as string, [], true);
  // A standalone server that stays the only voter keeps its disk.
  for (const machine of voters) machine.isMistaken = false;
  yield* world.write(1, "/first");
  yield* world.wait(growth === "autoJoin" ? 3000 : 200);
  world.backup = world.process(1).copyDisk();
}

/** A retired server stops once it calls a server of production that has the record of its replacement (I21). */
function* leftoversStop(world: Machines): Story {
  const retired = world.inUse("retired");
  if (retired.length === 0) return;
  for (const machine of retired) {
    if (!world.isUp(machine)) world.restart(machine);
  }
  const isExposed = (machine: Machine) => {
    const id = world.member(machine.host)?.identity?.own;
    return world.production.some((other) => {
      const member = world.member(other.host);
      if (id === undefined || member?.role.serving !== true || !callsInVain(world, machine, other)) return false;
      return lineageIn(member.base.engine.state)?.replaces?.includes(id) === true;
    });
  };
  yield* untilStopped(world, "the leftovers stop", retired, isExposed);
  yield* followRemedies(world);
}
