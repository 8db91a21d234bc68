/**
 * After the faults, the operator does only what the servers ask for. That must lead to an ensemble that serves the data
 * (L10).
 */
import type { Loss, Member, Remedy } from "@rookery/server/internal";
import { restoredCopy, writesIn } from "../ensembles/backups.ts";
import type { Story } from "../ensembles/world.ts";
import { withAddress } from "./actions.ts";
import type { ConfigFile } from "./file.ts";
import type { Machine } from "./machine.ts";
import type { Machines } from "./machines.ts";
import { rebuild, recoverable, survivorsAmong, withData } from "./recovery.ts";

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
    if (world.habits.isObedient && (yield* obeyAll(world, earlierAdvice))) {
      idleRounds = 0;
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
    // An earlier remedy of this round may have made another ensemble production, which the operator then keeps.
    const chosenFor = world.checker.clusterId;
    const isOutdated = (remedy: Remedy) =>
      world.checker.clusterId !== chosenFor && "loss" in remedy && remedy.loss?.clusterId === world.checker.clusterId;
    const performed = (all: typeof advice) =>
      all.filter(({ machine, remedy }) => !isOutdated(remedy) && perform(world, machine, remedy)).length;
    // Servers that know different members can ask for each other's opposite. Once the advice repeats, a server whose
    // best remedy is a recovery or an alignment gets its turn. For a recovery, it must have the newest data.
    const best = earlierAdvice.has(text) ? advice.filter(({ machine }, at) => machine !== advice[at - 1]?.machine) : [];
    earlierAdvice.add(text);
    const [newest] = recoverable(world);
    // If production has lost all its disks, the servers' other advice cannot bring its data back.
    const isAllLost = survivorsAmong(world, world.production).length === 0 && round >= 2;
    const offers = isAllLost ? advice.filter(({ remedy }) => remedy.action === "recover") : best;
    const decisive = (offers.find(({ machine }) => machine === newest) ?? (isAllLost ? offers[0] : undefined))?.remedy;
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
      performed(advice.filter(isAlignment));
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

/**
 * Where a server offers a choice between two ensembles, the operator keeps production. The exception is a restore that
 * has acknowledged nothing, and whose first advice is to keep an ensemble that serves on machines of production.
 */
function chosen(world: Machines, machine: Machine, remedies: readonly Remedy[]): readonly Remedy[] {
  // The lines of production do not lead to a machine that was given up, and nobody wants it to serve again.
  if (machine.use === "retired") return remedies.filter(({ action }) => action === "stopTwin");
  const { clusterId, hasOwnWrites } = world.checker;
  const [first] = remedies;
  const isGivenUp = (id: string) => world.inUse("retired").some(({ host }) => world.clusterId(host) === id);
  if (first?.action === "rejoin" && !hasOwnWrites && isServing(world, first.clusterId) && !isGivenUp(first.clusterId))
    return [first];
  const keepsProduction = remedies.filter((remedy) => !("loss" in remedy) || remedy.loss?.clusterId !== clusterId);
  const choice = keepsProduction.find((remedy) => "loss" in remedy);
  return keepsProduction.filter((remedy) => !("loss" in remedy) || remedy === choice);
}

/** Whether this ensemble serves on a machine of production. */
function isServing(world: Machines, clusterId: string | undefined): boolean {
  return world.production.some(({ host }) => world.serves(host) && world.clusterId(host) === clusterId);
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
    case "empty": {
      const named = remedy.servers.map((id) => world.withId(id));
      // The remedy names servers by their id and their ensemble, so it may mean a retired machine that still calls.
      const isNamed = ({ id, host }: Machine) =>
        remedy.servers.includes(id) && world.clusterId(host) === remedy.loss.clusterId;
      return discard(world, named, remedy) || switchOff(world, isNamed);
    }
    case "discard":
      return discard(world, allServers(world), remedy);
    case "rejoin":
    case "join":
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
    case "askOthers":
    case "keep":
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

/** "All servers" of an ensemble include the retired ones that serve it, or they would call the emptied ones back. */
function allServers(world: Machines): Machine[] {
  return [...world.production, ...world.inUse("retired").filter(({ host }) => world.serves(host))];
}

/** Empties those of these machines that belong to the ensemble which the remedy names. */
function discard(world: Machines, machines: readonly Machine[], remedy: Remedy & { readonly loss: Loss }): boolean {
  const { clusterId } = remedy.loss;
  const servers = machines.filter(({ host }) => world.clusterId(host) === clusterId);
  for (const { host } of servers) world.process(host).crash("is stopped");
  for (const server of servers) empty(world, server, remedy);
  return servers.length > 0;
}

function rejoin(world: Machines, machine: Machine, remedy: Extract<Remedy, { action: "rejoin" | "join" }>): boolean {
  const { clusterId, loss } = remedy;
  const machines = leavers(world, machine, remedy);
  const { epoch = 0, counter = 0 } = loss?.writes ?? {};
  for (const { host } of machines) {
    const disk = world.process(host).copyDisk();
    const last = disk.entries.at(-1) ?? disk.base;
    const isNamed = (epoch - last.epoch || counter - last.counter) >= 0;
    world.check("I26", !isNamed && `host ${machine.host} advises to discard writes that it does not name`);
  }
  if (survivorsAmong(world, machines).length > 0) {
    if (clusterId === world.checker.clusterId) return false;
    world.checker.onRejoined(clusterId);
  }
  for (const { host } of machines) world.process(host).crash("is stopped");
  for (const one of machines) empty(world, one, remedy);
  return true;
}

/** The machines that a server's remedy tells to leave their ensemble. */
function leavers(world: Machines, machine: Machine, remedy: Remedy): Machine[] {
  if (remedy.action !== "rejoin" || remedy.along === undefined) return [machine];
  const isNamed = ({ id, host }: Machine) => id === remedy.along && world.clusterId(host) === remedy.loss?.clusterId;
  return [machine, ...world.all.filter(isNamed)];
}

function empty(world: Machines, machine: Machine, remedy: Remedy): void {
  world.emptyAsAdvised(machine, remedy);
  start(world, machine);
}

/** A remedy that discards the data of these machines, in favour of the ensemble `kept`. */
interface Erasure {
  readonly remedy: Remedy & { readonly loss: Loss | undefined };
  readonly machines: readonly Machine[];
  readonly kept: string | undefined;
}

/**
 * Asks all servers, and then follows each first remedy that discards data, all at the same time. The newest
 * acknowledged write must survive, unless a remedy has named its loss in favour of an ensemble that does survive (I26).
 * Returns whether it has followed any.
 */
function* obeyAll(world: Machines, earlierAdvice: Set<string>): Story<boolean> {
  const { production, checker } = world;
  const erasures = production.flatMap((machine) => erasureOf(world, machine) ?? []);
  if (erasures.length === 0) return false;
  const text = `obeys ${erasures.map(({ remedy }) => JSON.stringify(remedy)).join("; ")}`;
  // A server without data joins the ensemble that calls first, so it may be emptied again and again. The other remedies
  // then need a turn too. Advice that keeps a serving ensemble names `clusterId`, and must work by itself.
  const isContested = ({ remedy: { loss }, kept }: Erasure) =>
    loss?.writes === undefined && (loss?.clusterId === checker.clusterId || !isServing(world, kept));
  if (earlierAdvice.has(text) && erasures.every(isContested)) return false;
  earlierAdvice.add(text);
  world.say(0, () => text);
  const erased = new Map(erasures.flatMap(({ machines, remedy }) => machines.map((one) => [one, remedy] as const)));
  const disks = withData(world, production, () => true).map((machine) => ({
    machine,
    disk: world.process(machine.host).copyDisk(),
  }));
  const { acknowledged } = checker;
  const hadProduction = survivorsAmong(world, production).length > 0;
  for (const { host } of erased.keys()) world.process(host).crash("is stopped");
  for (const [machine, remedy] of erased) empty(world, machine, remedy);
  world.counts.remedies += erasures.length;
  const reading = disks.map(async ({ machine, disk }) => ({
    clusterId: disk.meta?.clusterId,
    isErased: erased.has(machine),
    paths: await writesIn(await restoredCopy(disk, machine.sid, 1), acknowledged),
  }));
  const before = yield* world.command(Promise.all(reading));
  const after = before.filter(({ isErased }) => !isErased);
  // An ensemble may have lost its last disk to a fault, or may have none at this site.
  const isLost = (id: string | undefined) =>
    before.some(({ clusterId }) => clusterId === id) && !after.some(({ clusterId }) => clusterId === id);
  const newest = acknowledged.find((path) => before.some(({ paths }) => paths.includes(path)));
  const holders = before.filter(({ paths }) => paths.includes(newest as string));
  const isAnnounced = erasures.some(
    ({ remedy, kept }) => holders.some(({ clusterId }) => clusterId === remedy.loss?.clusterId) && !isLost(kept),
  );
  const isGone = holders.length > 0 && holders.every(({ isErased }) => isErased);
  world.check("I26", isGone && !isAnnounced && `the remedies together discard the acknowledged ${newest}`);
  const [heir] = after;
  if (hadProduction && heir?.clusterId !== undefined && isLost(checker.clusterId))
    checker.onMade(heir.clusterId, [], true);
  return true;
}

function erasureOf(world: Machines, machine: Machine): Erasure | undefined {
  const [remedy] = adviceOf(world, machine);
  if (remedy === undefined || !("loss" in remedy)) return undefined;
  if (remedy.action === "rejoin" || remedy.action === "join")
    return { remedy, machines: leavers(world, machine, remedy), kept: remedy.clusterId };
  const named = remedy.action === "empty" ? remedy.servers.map((id) => world.withId(id)) : allServers(world);
  const machines = named.filter(({ host }) => world.clusterId(host) === remedy.loss.clusterId);
  return machines.length === 0 ? undefined : { remedy, machines, kept: world.clusterId(machine.host) };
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
  // With no data left, only disaster-recovery.md can help.
  world.check("L10", advised.length === 0 && survivors.length > 0 && "there is no leader, and no server has a remedy");
  world.check("L10", !world.hasLostDisks && "only a recovery helps, although no disk was lost");
  const named = recoverable(world).filter(({ id }) => advised.some((ids) => ids.length === 0 || ids.includes(id)));
  world.check("L10", named.length === 0 && survivors.length > 0 && "the recovery names no server with data");
  world.counts.remedies++;
  yield* rebuild(world, named[0], production, { remedy: remedies[0] });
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
