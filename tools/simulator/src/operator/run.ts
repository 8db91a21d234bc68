/**
 * The swarm `operator` of tier 2: a random operator, the usual faults, and then the remedies that the servers print.
 */
import { lineageIn, type Member } from "@rookery/server/internal";
import { stream } from "@rookery/stage";
import { clockEpoch } from "../ensembles/backups.ts";
import { type EnsemblesResult, runStory } from "../ensembles/run.ts";
import type { Story } from "../ensembles/world.ts";
import { ACTIONS, MORE_ACTIONS, SETTLE_MS } from "./actions.ts";
import { ConfigFile, WILDCARD } from "./file.ts";
import { falseStarts, replaceWrongly } from "./first-starts.ts";
import { callsInVain, cron, HARSH_ACTIONS, untilStopped } from "./harsh-actions.ts";
import type { Machine } from "./machine.ts";
import { type Habits, Machines, PLAIN } from "./machines.ts";
import { followRemedies } from "./remedies.ts";

/** How often a client writes through some server, in milliseconds. */
const WRITE_MS = 400;

/**
 * Runs a seed to its end or to the first violation. Never rejects.
 * @param isMild - Without TLS, cron, {@link Habits} and {@link HARSH_ACTIONS}, so that the seeds which guard fixes
 *   keep their actions.
 */
export function runOperator(
  seed: number,
  { trace, isMild = false }: { readonly trace?: (line: string) => void; readonly isMild?: boolean } = {},
): Promise<EnsemblesResult> {
  const world = new Machines(seed, trace, isMild ? PLAIN : habitsOf(seed));
  return runStory(world, () => operate(world, isMild));
}

function habitsOf(seed: number): Habits {
  const chance = stream(seed, "habits");
  // The servers map 0 and ids above 255 to internal ones.
  const firstId = chance.one([1, 0, 0, 11, 1001]);
  // The seeds that guard earlier fixes end in other digits, and keep their actions.
  const isBeginner = seed % 10 === 5;
  return { firstId, hasLogDirectory: chance.happens(0.5), isObedient: chance.happens(0.5), isBeginner };
}

function* operate(world: Machines, isMild: boolean): Story {
  const { chance, checker } = world;
  world.hasTls = !isMild && chance.happens(0.5);
  yield* bootstrap(world);
  world.invariants.set("operator", () => {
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
  const actions = world.plan.seed % 10 < 3 ? [...ACTIONS, ...MORE_ACTIONS] : ACTIONS;
  const deck = [...actions, ...(isMild ? [] : HARSH_ACTIONS)]
    .filter(() => chance.happens(0.7))
    .concat(world.habits.isBeginner === true ? [[replaceWrongly, 12]] : [])
    .flatMap(([action, weight]) => Array.from({ length: weight }, () => action));
  for (let left = deck.length === 0 ? 0 : chance.between(3, 12); left > 0; left--) {
    const action = chance.one(deck);
    world.say(0, () => `action ${action.name}`);
    world.counts.actions++;
    yield* action(world) ?? [];
    yield* world.wait(chance.one([25, 100, 500, 1500, 3000]));
    if (!isMild) yield* cron(world);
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
  // Without this setting, consistency.md has the exception "Empty servers bootstrap".
  const settings = new ConfigFile("db.autocreate=false");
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

/**
 * A retired server stops once it calls a server of production: any, if that has the record of its replacement, and
 * otherwise a voter that it misses, unless an address has a running server in both ensembles (I21).
 */
function* leftoversStop(world: Machines): Story {
  const retired = world.inUse("retired");
  if (retired.length === 0) return;
  for (const machine of retired) {
    if (!world.isUp(machine)) world.restart(machine);
  }
  const isExposed = (machine: Machine) => {
    const old = world.member(machine.host);
    const id = old?.identity?.own;
    if (old === undefined || id === undefined || id === world.checker.clusterId) return false;
    // A guest without a log has no record of a restore, so it cannot tell which ensemble is the later one.
    if (old.replication.core.last.index === 0) return world.serves(machine.host);
    return world.production.some((other) => {
      const member = world.member(other.host);
      if (member?.role.serving !== true || !callsInVain(world, machine, other)) return false;
      // A machine that production's lines no longer name may still serve an earlier ensemble.
      if (world.clusterId(other.host) !== world.checker.clusterId) return false;
      const lineage = lineageIn(member.base.engine.state);
      if (lineage?.replaces?.includes(id) === true) return true;
      // Restores of one source are ordered by their first epochs. One that is ahead of the clock counts as later.
      const began = lineageIn(old.base.engine.state)?.epoch ?? 0;
      const ranksLater = lineage !== undefined && began > Math.max(lineage.epoch, clockEpoch(world.now / 1000));
      if (ranksLater && !lineage.sources.includes(id) && !world.serves(machine.host)) return false;
      const addressesOf = ({ membership }: Member) =>
        membership.ensemble?.members.map(({ sid, host }) => `${sid} ${host}`) ?? [];
      // A wildcard in the old server's own line stands for the address of its machine.
      const shared = addressesOf(old)
        .map((address) => (address === `${machine.sid} ${WILDCARD}` ? `${machine.sid} ${machine.address}` : address))
        .filter((address) => addressesOf(member).includes(address));
      const isMissed = (address: string) => old.replication.core.missing.includes(Number.parseInt(address, 10));
      // A guest is no member of its ensemble, but it runs at the address of its own line.
      const isInBoth =
        addressesOf(member).includes(`${machine.sid} ${machine.loaded.hostOf(machine.id)}`) &&
        !member.replication.core.missing.includes(machine.sid);
      return shared.includes(`${other.sid} ${other.address}`) && shared.every(isMissed) && !isInBoth;
    });
  };
  yield* untilStopped(world, "the leftovers stop", retired, isExposed);
  yield* followRemedies(world);
}
