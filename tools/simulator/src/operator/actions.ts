/**
 * What the random operator does, on purpose or by mistake. An action leaves something out only where consistency.md
 * lists an exception, and names that exception.
 */
import { Membership } from "@rookery/consensus/internal";
import { OpCode } from "@rookery/protocol/client";
import { reconfigRequest } from "@rookery/protocol/internal";
import type { Story } from "../ensembles/world.ts";
import { askOnce } from "../members/operator.ts";
import { ConfigFile, serverLine, WILDCARD } from "./file.ts";
import type { Machine } from "./machine.ts";
import { ELECTION_TIMEOUTS_MS, type Machines, SITE_SIZE } from "./machines.ts";
import { rebuild, restoreOn, survivorsAmong } from "./recovery.ts";

export type Action = (world: Machines) => Story | void;

/** Each action, with its weight. */
export const ACTIONS: readonly (readonly [Action, number])[] = [
  [crash, 3],
  [startAll, 3],
  [partition, 2],
  [pause, 1],
  [editOne, 5],
  [editAll, 3],
  [addObserver, 1],
  [renumber, 2],
  [reconfigure, 3],
  [wipe, 2],
  [createInitialize, 1],
  [rollBack, 1],
  [backUp, 1],
  [clone, 2],
  [recover, 1],
  [failOver, 1],
  [powerUpRetired, 3],
  [restoreElsewhere, 1],
  [recoverTwo, 1],
];

/** How long an ensemble may take to elect, or to take a server in, in milliseconds. */
export const SETTLE_MS = 15_000;
/** How long a disk that was rolled back may take to be refused or to serve, in milliseconds. */
const NOTICED_MS = 10_000;

// ── Faults ───────────────────────────────────────────────────────────────────────────────────────────────────

function crash(world: Machines): void {
  const machine = anyRunning(world);
  if (world.chance.happens(0.6)) world.restart(machine);
  else world.process(machine.host).crash("is killed");
}

function startAll(world: Machines): void {
  for (const machine of world.production) {
    if (!world.isUp(machine) && isListed(world, machine)) world.restart(machine);
  }
}

function partition(world: Machines): void {
  const { chance, links } = world;
  const hosts = world.all.map(({ host }) => host);
  const some = chance.some(world.production, chance.between(1, 2)).map(({ host }) => host);
  const rest = hosts.filter((host) => !some.includes(host));
  const isLoud = chance.happens(0.5);
  links.cut(some, rest, isLoud);
  links.cut(rest, some, isLoud);
  world.after(1000 * chance.between(100, 5000), () => links.heal());
}

function pause(world: Machines): void {
  world.process(anyRunning(world).host).pause(world.chance.between(100, 3000));
}

// ── Files ────────────────────────────────────────────────────────────────────────────────────────────────────

function editOne(world: Machines): void {
  const machine = anyRunning(world);
  machine.file = anyEdit(world)(machine);
  world.restart(machine);
}

/** The same edit on every server, with a rolling restart that does not wait for anything. */
function* editAll(world: Machines): Story {
  const edit = anyEdit(world);
  const pauseMs = world.chance.one([0, 100, 1500]);
  for (const machine of world.chance.some(world.production, SITE_SIZE)) {
    machine.file = edit(machine);
    if (isListed(world, machine)) world.restart(machine);
    yield* world.wait(pauseMs);
  }
}

function anyEdit(world: Machines): (machine: Machine) => ConfigFile {
  const { chance } = world;
  const { id, address } = chance.one(world.production);
  const some = chance.some(world.ids, chance.between(1, SITE_SIZE));
  const nowhere = world.newAddress(0);
  const timeout = chance.one(ELECTION_TIMEOUTS_MS);
  const weight = chance.one(["0", "3", undefined]);
  return chance.one<(machine: Machine) => ConfigFile>([
    ({ file }) => file.withServer(id, address, false),
    ({ file }) => file.withServer(id, address, false),
    ({ file }) => file.withServer(id, address, true),
    ({ file, id: self }) => file.withoutServers(id === self ? [] : [id]),
    ({ file, id: self }) => file.withoutServers(world.ids.filter((other) => other !== self)),
    ({ file, id: self }) => world.withLines(file, [...new Set([...some, self])]),
    ({ file, id: self }) => (id === self ? file : file.withServer(id, nowhere)),
    ({ file, id: self }) => file.withServer(self, WILDCARD),
    ({ file }) => file.with("electionTimeout", `${timeout}`),
    ({ file }) => (file.ids.includes(id) ? file.with(`weight.${id}`, weight) : file),
  ]);
}

export function addObserver(world: Machines): void {
  const observer = world.production.find((machine) => !isListed(world, machine));
  if (observer === undefined) return;
  observer.file = anyRunning(world).file;
  for (const machine of world.production) {
    machine.file = machine.file.withServer(observer.id, observer.address, true);
    if (world.isUp(machine) || machine === observer) world.restart(machine);
  }
}

/** Machines get new addresses, and all files are corrected. */
function renumber(world: Machines): void {
  const { chance, production } = world;
  const running = production.filter((machine) => world.isUp(machine));
  for (const moved of chance.some(production, chance.one([1, 2, SITE_SIZE, SITE_SIZE]))) {
    moved.address = world.newAddress(moved.host);
    for (const machine of production) machine.file = withAddress(machine.file, moved);
  }
  for (const { host } of running) world.process(host).crash("is stopped");
  for (const machine of running) world.restart(machine);
}

function reconfigure(world: Machines): void {
  const { chance } = world;
  const { host } = anyRunning(world);
  const server = chance.one(world.production);
  const isLeaving = chance.happens(0.3);
  if (!isLeaving && !world.isUp(server)) world.restart(server);
  askReconfig(world, host, server, isLeaving ? "leaves" : chance.happens(0.3) ? "observes" : "votes");
}

/** Sends a `reconfig` to a host, if that serves clients. */
export function askReconfig(
  world: Machines,
  host: number,
  server: Machine,
  how: "votes" | "observes" | "leaves",
): void {
  const isLeaving = how === "leaves";
  const request = {
    joiningServers: isLeaving ? null : `server.${server.id}=${serverLine(server.address, how === "observes")}`,
    leavingServers: isLeaving ? `${server.id}` : null,
    newMembers: null,
    curConfigId: -1n,
  };
  if (!world.serves(host)) return;
  askOnce(
    OpCode.reconfig,
    (out) => reconfigRequest.encode(out, request),
    (end) => world.dial(host, end),
    (code) => world.say(host, () => `answers ${code} to ${request.joiningServers ?? `-${request.leavingServers}`}`),
  );
}

// ── Disks ────────────────────────────────────────────────────────────────────────────────────────────────────

function wipe(world: Machines): void {
  for (const machine of world.chance.some(world.production, world.chance.one([1, 1, 1, 2]))) {
    const wasUp = world.isUp(machine);
    const losesOne = world.habits.hasLogDirectory && world.chance.happens(0.5);
    world.empty(machine, losesOne ? [world.chance.one(world.directories)] : world.directories);
    if (wasUp) world.restart(machine);
  }
}

/** The file lasts until its server serves or restarts. It is also a permit to bootstrap. */
function* createInitialize(world: Machines): Story {
  const machine = world.chance.one(world.production);
  const process = world.process(machine.host);
  process.vouched = true;
  world.restart(machine);
  yield* world.wait(world.chance.between(100, 3000));
  process.vouched = false;
}

/**
 * Only the servers that saw what a disk acknowledged can refuse an old copy of it: "A disk is put back from an old
 * copy".
 */
function* rollBack(world: Machines): Story {
  const { chance, checker } = world;
  const machine = chance.one(world.production);
  const { host, sid } = machine;
  const process = world.process(host);
  const { leader } = world;
  // A voter that is a quorum by its weight asks nobody.
  const isAlone = () => new Membership(leader?.replication.core.configurations ?? []).isQuorum((one) => one === sid);
  const isWitnessed = () =>
    world.leader === leader &&
    leader?.replication.core.learners.get(sid)?.active === true &&
    isCalm(world) &&
    !isAlone();
  if (!isWitnessed()) return;
  const copy = process.copyDisk();
  checker.write(machine);
  yield* world.wait(chance.between(100, 1500));
  if (!isWitnessed()) return;
  checker.rolledBack = machine;
  world.replaceDisk(machine, copy);
  world.restart(machine);
  for (let left = NOTICED_MS; left > 0 && !world.serves(host) && machine.exitRemedies === undefined; left -= 100)
    yield* world.wait(100);
  checker.rolledBack = undefined;
  if (world.serves(host)) return;
  world.hasLostDisks = true;
  world.replaceDisk(machine);
  world.restart(machine);
}

function backUp(world: Machines): void {
  const [machine] = survivorsAmong(world, [anyRunning(world)]);
  if (machine !== undefined) world.backup = world.process(machine.host).copyDisk();
}

/**
 * All disks are copied to the second site, or one is, for `recover --clone`. Files that lead back would put a majority of
 * the disks back, which `forks.integration.test.ts` tries.
 */
function* clone(world: Machines): Story {
  const { chance, production } = world;
  const [survivor] = survivorsAmong(world, [anyRunning(world)]);
  if (world.inUse("spare").length < SITE_SIZE || survivor === undefined) return;
  const isRecovered = chance.happens(0.3);
  for (const original of production) {
    const copy = world.twinOf(original);
    copy.use = "staging";
    copy.file = production.reduce((file, one) => withAddress(file, world.twinOf(one)), original.file);
    if (!isRecovered) copy.file = copy.file.withServer(copy.id, copy.address);
    if (!isRecovered) world.replaceDisk(copy, world.process(original.host).copyDisk());
  }
  if (isRecovered)
    yield* restoreOn(world, world.twinOf(survivor), world.process(survivor.host).copyDisk(), { isClone: true });
  for (const original of production) {
    if (isListed(world, original)) world.restart(world.twinOf(original));
  }
}

/**
 * A backup is restored at the second site with `--clone`, while production goes on. Empty servers there get the
 * restored data.
 */
function* restoreElsewhere(world: Machines): Story {
  const { chance } = world;
  const [survivor] = survivorsAmong(world, [anyRunning(world)]);
  if (world.inUse("spare").length < SITE_SIZE || survivor === undefined) return;
  const copies = world.inUse("spare");
  const voters = copies.slice(0, 3);
  const file = voters.reduce((next, { id, address }) => next.withServer(id, address), new ConfigFile(""));
  for (const copy of copies) Object.assign(copy, { use: "staging", file });
  const first = chance.one(voters);
  const kept = yield* restoreOn(world, first, world.process(survivor.host).copyDisk(), { isClone: true });
  const others = voters.filter((copy) => copy !== first);
  for (const { host } of others) world.process(host).vouched = chance.happens(0.5);
  for (const copy of [first, ...others]) world.restart(copy);
  yield* world.until("L2", "the restored ensemble serves the data", SETTLE_MS, () => {
    world.check("I22", voters.some(({ host }) => world.refusals.has(host)) && "the restored server is refused");
    return voters.every(({ host }) => world.has(host, kept));
  });
  const isSource = ({ host }: Machine) => world.clusterId(host) === world.checker.clusterId;
  world.check("I22", voters.some(isSource) && "the restored ensemble has the id of its source");
  yield* world.write(chance.one(voters).host, "/restored");
  const hasLeaked = world.production.some(({ host }) => world.has(host, ["/restored"]));
  world.check("I22", hasLeaked && "production has a write of the restored ensemble");
}

// ── Disasters ────────────────────────────────────────────────────────────────────────────────────────────────

/** The operator recovers an ensemble that may be healthy, and may forget some servers, which go on with their data. */
function* recover(world: Machines): Story {
  const { chance } = world;
  const [survivor] = survivorsAmong(world, [anyRunning(world)]);
  const members = world.production.filter((one) => isListed(world, one) && chance.happens(0.8));
  world.hasLostDisks = true;
  yield* rebuild(world, chance.happens(0.8) ? survivor : undefined, members);
}

/** Two survivors are recovered, one after the other. The first may be serving by then. */
function* recoverTwo(world: Machines): Story {
  const { chance, production } = world;
  const survivors = survivorsAmong(world, production);
  if (survivors.length < 2) return;
  const [first, second] = chance.some(survivors, 2) as [Machine, Machine];
  const others = production.filter((one) => one !== second && isListed(world, one));
  world.process(second.host).crash("is stopped");
  world.hasLostDisks = true;
  yield* rebuild(world, first, others);
  yield* world.wait(chance.one([25, 1500, 5000]));
  yield* rebuild(world, second, []);
}

/** Some machines are lost with their disks intact, and their twins at the second site take their ids. */
export function* failOver(world: Machines, name: (lost: readonly Machine[]) => void = () => {}): Story {
  const { chance } = world;
  if (world.inUse("spare").length < SITE_SIZE) return;
  const lost = chance.some(world.production, chance.between(2, SITE_SIZE));
  for (const machine of lost) {
    world.process(machine.host).crash("is lost with its site");
    machine.use = "retired";
    Object.assign(world.twinOf(machine), { use: "production", file: machine.file });
  }
  name(lost);
  const [survivor] = survivorsAmong(world, world.production);
  const voters = [...new Set([(survivor ?? world.first).id, ...chance.some(world.ids, chance.between(0, 4))])];
  for (const machine of world.production)
    machine.file = world.withLines(machine.file, [...new Set([...voters, machine.id])]);
  for (const { host } of world.production) world.process(host).crash("is stopped");
  world.hasLostDisks = true;
  yield* rebuild(
    world,
    survivor,
    voters.map((id) => world.withId(id)),
  );
}

function powerUpRetired(world: Machines): void {
  for (const machine of world.inUse("retired")) {
    if (!world.isUp(machine)) world.restart(machine);
  }
}

// ── Helpers ──────────────────────────────────────────────────────────────────────────────────────────────────

export function anyRunning(world: Machines): Machine {
  const running = world.production.filter((machine) => world.isUp(machine));
  return world.chance.one(running.length > 0 ? running : world.production);
}

/** Whether the server runs, or a running server's file names it. */
export function isListed(world: Machines, machine: Machine): boolean {
  const running = world.production.filter((other) => world.isUp(other));
  return running.length === 0 || running.some(({ file }) => file.ids.includes(machine.id));
}

/** Whether every running server of production serves, and none is paused or cut off. */
export function isCalm(world: Machines): boolean {
  const running = world.production.filter((machine) => world.isUp(machine));
  const leader = world.leader?.replication.core;
  const isHeard = (sid: number) => sid === leader?.role.leader || leader?.learners.get(sid)?.active === true;
  return running.every(
    ({ host, sid }) => world.serves(host) && isHeard(sid) && world.process(host).pausedUntil <= world.now,
  );
}

/** Corrects the line of a machine, if the file has one with an address. */
export function withAddress(file: ConfigFile, { id, address }: Machine): ConfigFile {
  return [undefined, WILDCARD].includes(file.hostOf(id)) ? file : file.withServer(id, address);
}
