/**
 * After the faults, the operator does only what the servers ask for. That must lead to an ensemble that serves the data
 * (L10).
 */
import type { Member, Remedy } from "@rookery/server/internal";
import type { Story } from "../ensembles/world.ts";
import { askReconfig, withAddress } from "./actions.ts";
import type { ConfigFile } from "./file.ts";
import type { Machine } from "./machine.ts";
import type { Machines } from "./machines.ts";
import { rebuild, survivorsAmong } from "./recovery.ts";

/**
 * How long the operator gives the servers before asking them again, in milliseconds. It is longer than an election
 * round.
 */
const ROUND_MS = 7000;
const ROUNDS_MAX = 10;

export function* followRemedies(world: Machines): Story {
  world.links.heal();
  // A leader that is still paused would look healthy, and hide the need for a remedy.
  while (world.all.some(({ host }) => world.process(host).pausedUntil > world.now)) yield;
  for (const machine of world.production) {
    if (!world.isUp(machine)) start(world, machine);
  }
  let idleRounds = 0;
  const earlierAdvice = new Set<string>();
  for (let round = 0; ; round++) {
    for (let left = ROUND_MS; left > 0; left -= 100) {
      if (isHealthy(world)) return;
      yield* world.wait(100);
    }
    // The last remedy has had its time. The operator's own pause before a recovery is no failure of the remedies.
    if (round >= ROUNDS_MAX && idleRounds !== 1) break;
    // No server can say how to get back data that no disk has. disaster-recovery.md does.
    if (world.leader === undefined && survivorsAmong(world, world.production).length === 0) {
      yield* restoreAll(world);
      continue;
    }
    const advice = [...world.production, ...world.inUse("retired")].flatMap((machine) =>
      chosen(world, machine, adviceOf(world, machine)).map((remedy) => ({ machine, remedy })),
    );
    const text = advice
      .map(({ machine, remedy }) => `${machine.host}: ${JSON.stringify(remedy, withoutDetails)}`)
      .join("; ");
    world.say(0, () => text);
    const isAlignment = ({ remedy }: (typeof advice)[number]) => remedy.action === "alignLines";
    const performed = (all: typeof advice) =>
      all.filter(({ machine, remedy }) => perform(world, machine, remedy)).length;
    // Servers that know different members can ask for each other's opposite. Once the advice repeats, a server whose
    // best remedy is a recovery or an alignment gets its turn. For a recovery, it must have the newest data.
    const best = earlierAdvice.has(text) ? advice.filter(({ machine }, at) => machine !== advice[at - 1]?.machine) : [];
    earlierAdvice.add(text);
    const [newest] = survivorsAmong(world, world.production);
    const decisive = best.find(({ machine }) => machine === newest)?.remedy;
    if (decisive?.action === "recover" && world.leader === undefined) {
      yield* recover(world, [decisive]);
      idleRounds = 0;
      continue;
    }
    const shrink = advice.find(({ remedy }) => remedy.action === "shrink");
    if (
      shrink?.remedy.action === "shrink" &&
      world.leader === undefined &&
      (yield* goOnWithout(world, shrink.machine, shrink.remedy.without))
    )
      continue;
    // Otherwise the alignment comes last, because it would hide whether the more precise remedies work.
    const done =
      performed(best.filter(isAlignment)) ||
      performed(advice.filter((one) => !isAlignment(one))) ||
      performed(advice.filter(isAlignment)) ||
      connectRejected(world) ||
      stopTwinsOfServing(world) ||
      Number(stopStandIns(world));
    world.counts.remedies += done;
    idleRounds = done > 0 ? 0 : idleRounds + 1;
    const recoveries = advice.flatMap(({ remedy }) => (remedy.action === "recover" ? [remedy] : []));
    if (idleRounds < 2 || world.leader !== undefined) continue;
    yield* recover(world, recoveries);
    idleRounds = 0;
  }
  world.check("L10", "the remedies do not lead to an ensemble whose members all serve the data");
}

/** Whether production has a leader, and all its members serve every acknowledged write, the voters with their votes. */
function isHealthy(world: Machines): boolean {
  const { leader, checker } = world;
  const members = leader?.membership.ensemble?.members;
  if (members === undefined || leader?.replication.core.configurations.length !== 1) return false;
  const { expected } = checker;
  const hasData = ({ identity, role, base: { tree } }: Member) =>
    identity?.own === checker.clusterId && role.serving && !tree.busy && expected.every((path) => tree.find(path));
  return members.every(({ sid, id = sid }) => {
    const member = world.member(world.withId(id).host);
    return (
      member !== undefined && hasData(member) && !leader.replication.core.lostDisks.some((lost) => lost.sid === sid)
    );
  });
}

/**
 * With TLS, a server tells a caller without a line nothing of its ensemble. The leader then only logs PEER_REJECTED,
 * which asks for that line, or for a `reconfig` where the lines no longer decide. Returns how many members got one.
 */
function connectRejected(world: Machines): number {
  const { leader, leading } = world;
  if (leader === undefined || leading === undefined || !world.hasTls) return 0;
  const others = (leader.membership.ensemble?.members ?? []).map(({ sid, id = sid }) => world.withId(id));
  const rejecting = others.filter(({ file }) => !file.ids.includes(leading.id));
  const edited = rejecting.filter((other) => connect(world, leading, other)).length;
  if (edited > 0) return edited;
  const lacksLeader = ({ host }: Machine) =>
    world.member(host)?.membership.located.every(({ sid }) => sid !== leading.sid);
  const reconfigured = others.filter((other) => world.serves(other.host) && lacksLeader(other));
  for (const { host } of reconfigured) askReconfig(world, host, leading, "observes");
  return reconfigured.length;
}

/**
 * A server that serves clients has no diagnosis. If a member refuses it for a second process with its id, both log
 * PEER_INCOMPATIBLE, which says to stop one of the two. Returns how many servers had such a twin.
 */
function stopTwinsOfServing(world: Machines): number {
  return world.production.filter((machine) => {
    const remedy = world.member(machine.host)?.identity?.whyRefused?.remedies[0];
    return remedy?.action === "stopTwin" && perform(world, machine, remedy);
  }).length;
}

/**
 * A retired machine that was emptied may have taken the place of an absent member. The ensemble is then whole, and asks
 * for nothing. The operator wants that member on its own machine.
 */
function stopStandIns(world: Machines): boolean {
  return switchOff(world, ({ host }) => world.serves(host) && world.clusterId(host) === world.checker.clusterId);
}

/** The end of a log may move while the advice stays the same. */
function withoutDetails(key: string, value: unknown): unknown {
  return key === "writes" || key === "attempts" ? undefined : value;
}

/** What `rookery status` or the last message of a server say. */
function adviceOf(world: Machines, machine: Machine): readonly Remedy[] {
  if (machine.exitRemedies !== undefined) return machine.exitRemedies;
  const member = world.member(machine.host);
  if (member === undefined) return [];
  const { role, leaderless, voteless, identity } = member;
  return (role.serving ? (voteless.diagnosis ?? identity?.whyMissing) : leaderless.diagnosis)?.remedies ?? [];
}

/** Where a server offers a choice between two ensembles, the operator keeps production. */
function chosen({ checker }: Machines, machine: Machine, remedies: readonly Remedy[]): readonly Remedy[] {
  // The lines of production do not lead to a machine that was given up, and nobody wants it to serve again.
  if (machine.use === "retired") return remedies.filter(({ action }) => action === "stopTwin");
  return remedies.filter((remedy) => remedy.action !== "discard" || remedy.kept === checker.clusterId);
}

/** `rookery recover` on one of two voters. It announces no loss, so there must be none. Returns whether it was run. */
function* goOnWithout(world: Machines, machine: Machine, without: number): Story<boolean> {
  const { checker } = world;
  // The other remedy puts the lines back.
  if (world.chance.happens(0.5) || survivorsAmong(world, [machine]).length === 0) return false;
  world.process(world.withId(without).host).crash("is stopped");
  const { expected } = checker;
  yield* rebuild(world, machine, []);
  const lost = expected.find((path) => !checker.expected.includes(path));
  world.check("I26", lost !== undefined && `going on without server ${without} loses ${lost}`);
  // A line without a vote keeps it a member, and the warning PEER_UNREACHABLE asks for its start.
  if (machine.file.ids.includes(without)) start(world, world.withId(without));
  world.counts.remedies++;
  return true;
}

/** Returns whether anything had to be done. A recovery is the last resort, and is left to {@link recover}. */
function perform(world: Machines, machine: Machine, remedy: Remedy): boolean {
  switch (remedy.action) {
    case "connect":
    case "checkLines":
      return remedy.servers.filter((id) => connect(world, machine, world.withId(id))).length > 0;
    case "checkRoute":
      return connect(world, machine, world.withId(remedy.server));
    case "restoreLines": {
      const observers = remedy.servers.includes(machine.id) ? [] : [machine.id];
      let file = world.withLines(machine.file, remedy.servers, observers);
      for (const { id, weight } of remedy.weights ?? []) file = file.with(`weight.${id}`, `${weight}`);
      return save(world, machine, file);
    }
    case "promote": {
      const { id, address } = machine;
      const promoted = ({ file }: Machine) => file.withServer(id, address, false).with(`weight.${id}`, undefined);
      return world.production.filter((one) => save(world, one, promoted(one))).length > 0;
    }
    case "finishUpgrade":
      return false;
    case "alignLines":
      return alignLines(world);
    case "discard":
      return discard(world, remedy);
    case "rejoin":
      return rejoin(world, machine, remedy);
    case "unsetClusterId":
      if (machine.clusterId === world.checker.clusterId) return false;
      machine.clusterId = undefined;
      world.restart(machine);
      return true;
    case "replaceDisk":
      empty(world, machine, remedy);
      return true;
    case "stopTwin": {
      if (switchOff(world, ({ id }) => id === remedy.sid)) return true;
      if (machine.use !== "production") return false;
      const misled = world.production.filter(({ file }) => withAddress(file, machine).text !== file.text);
      for (const other of misled) save(world, other, withAddress(other.file, machine));
      return misled.length > 0;
    }
    case "vouch":
      world.process(machine.host).vouched = true;
      world.restart(machine);
      return true;
    case "vouchFor":
      return vouchFor(world, world.withId(remedy.linesOf), remedy.servers);
    // There has been an ensemble, so the condition for a bootstrap does not hold.
    case "bootstrap":
    case "startOver":
    case "undoReplacement":
    case "salvage":
    case "shrink":
    case "recover":
    case "wait":
      return false;
  }
}

/** Switches off the retired machines that a remedy names. Returns whether any was running. */
function switchOff(world: Machines, isNamed: (machine: Machine) => boolean): boolean {
  const machines = world.inUse("retired").filter((machine) => world.isUp(machine) && isNamed(machine));
  for (const machine of machines) {
    world.process(machine.host).crash("is switched off");
    machine.use = "spare";
  }
  return machines.length > 0;
}

/** Lets servers join the only voter of production. The remedy warns against doing so for any other ensemble. */
function vouchFor(world: Machines, { host, file }: Machine, ids: readonly number[]): boolean {
  if (world.clusterId(host) !== world.checker.clusterId) return false;
  const lines = file.ids.reduce((next, id) => next.withServer(id, world.withId(id).address), file);
  const isReady = (machine: Machine) =>
    world.isUp(machine) && world.process(machine.host).vouched && machine.loaded.text === lines.text;
  const others = ids.map((id) => world.withId(id)).filter((machine) => !isReady(machine));
  for (const machine of others) {
    world.process(machine.host).vouched = true;
    machine.file = lines;
    start(world, machine);
  }
  return others.length > 0;
}

/** Empties the machines of production that belong to the other ensemble, and switches its retired ones off. */
function discard(world: Machines, remedy: Extract<Remedy, { action: "discard" }>): boolean {
  // Another remedy may just have restarted the server, and then only its disk tells.
  const isNamed = ({ host }: Machine) =>
    (world.clusterId(host) ?? world.process(host).copyDisk().meta?.clusterId) === remedy.loss.clusterId;
  const servers = world.production.filter(isNamed);
  const hadRetired = switchOff(world, isNamed);
  for (const { host } of servers) world.process(host).crash("is stopped");
  for (const server of servers) empty(world, server, remedy);
  return hadRetired || servers.length > 0;
}

function rejoin(world: Machines, machine: Machine, remedy: Extract<Remedy, { action: "rejoin" }>): boolean {
  const { epoch = 0, counter = 0 } = remedy.loss?.writes ?? {};
  const disk = world.process(machine.host).copyDisk();
  const last = disk.entries.at(-1) ?? disk.base;
  const isNamed = (epoch - last.epoch || counter - last.counter) >= 0;
  world.check("I26", !isNamed && `host ${machine.host} advises to discard writes that it does not name`);
  world.check(
    "I26",
    survivorsAmong(world, [machine]).length > 0 && `host ${machine.host} advises to discard production`,
  );
  world.process(machine.host).crash("is stopped");
  empty(world, machine, remedy);
  return true;
}

function empty(world: Machines, machine: Machine, remedy: Remedy): void {
  world.emptyAsAdvised(machine, remedy);
  start(world, machine);
}

/**
 * Corrects the addresses of both servers. PEER_REJECTED asks for a line that one of them lacks, and says that the lines
 * differ if only one of them has both as observers.
 */
function connect(world: Machines, one: Machine, other: Machine): boolean {
  const named = ({ file }: Machine, { id, address }: Machine, by: Machine) =>
    file.withServer(id, address, (file.ids.includes(id) ? file : by.file).isObserver(id));
  const changes = [save(world, one, named(one, other, other)), save(world, other, named(other, one, one))];
  const hasObservers = ({ file }: Machine) => file.isObserver(one.id) && file.isObserver(other.id);
  return changes.includes(true) || (hasObservers(one) !== hasObservers(other) && alignLines(world));
}

/**
 * Every server gets the lines of the leader, or else of the server with the newest data. Servers that these lack are
 * observers.
 */
function alignLines(world: Machines): boolean {
  const { production } = world;
  const model = world.leading ?? survivorsAmong(world, production)[0] ?? world.first;
  const file = production.reduce(
    (next, { id, address }) => next.withServer(id, address, !next.ids.includes(id) || next.isObserver(id)),
    model.file,
  );
  return production.filter((machine) => save(world, machine, file)).length > 0;
}

function* recover(world: Machines, remedies: readonly Extract<Remedy, { action: "recover" }>[]): Story {
  const advised = remedies.map(({ servers }) => servers);
  const { production } = world;
  const survivors = survivorsAmong(world, production);
  world.check("L10", advised.length === 0 && "there is no leader, and no server has a remedy");
  world.check("L10", !world.hasLostDisks && "only a recovery helps, although no disk was lost");
  const named = survivors.filter(({ id }) => advised.some((ids) => ids.length === 0 || ids.includes(id)));
  world.check("L10", named.length === 0 && "the recovery names no server with data");
  world.counts.remedies++;
  yield* rebuild(world, named[0], production, { remedy: remedies[0] });
}

function* restoreAll(world: Machines): Story {
  world.check("L10", !world.hasLostDisks && "production has no data, although no disk was lost");
  yield* rebuild(world, undefined, world.production);
}

/** Writes a file and restarts its server, unless that runs with the same text. */
function save(world: Machines, machine: Machine, file: ConfigFile): boolean {
  if (file.text === machine.loaded.text && world.isUp(machine)) return false;
  machine.file = file;
  start(world, machine);
  return true;
}

/** Starts a server. If it refuses its file, the message names the line, and the operator corrects that. */
function start(world: Machines, machine: Machine): void {
  const { id, address } = machine;
  machine.file = withAddress(machine.file, machine);
  if (!machine.file.ids.includes(id)) machine.file = machine.file.withServer(id, address);
  if (typeof machine.file.members === "string") machine.file = world.withLines(machine.file, machine.file.ids);
  world.restart(machine);
}
