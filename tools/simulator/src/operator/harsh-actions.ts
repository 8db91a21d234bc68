/** What the random operator does with names, standalone servers, drills and a backup directory. */
import { BackupError, type Part, restoreFromDirectory } from "@rookery/backup";
import type { MemoryDisk } from "@rookery/storage";
import { backUpTo, restored, writesIn } from "../ensembles/backups.ts";
import type { Story } from "../ensembles/world.ts";
import { type Action, addObserver, anyRunning, failOver, isCalm, isListed, SETTLE_MS } from "./actions.ts";
import { ConfigFile } from "./file.ts";
import type { Machine } from "./machine.ts";
import { type Machines, SITE_SIZE } from "./machines.ts";
import { rebuild, restoreOn, survivorsAmong } from "./recovery.ts";
import { followRemedies } from "./remedies.ts";

export const HARSH_ACTIONS: readonly (readonly [Action, number])[] = [
  [failOverByName, 2],
  [emptyRetired, 2],
  [goOnStandalone, 1],
  [drill, 2],
  [copyInNamespace, 1],
  [loseAllDisks, 1],
  [restoreEverywhere, 2],
  [startWithoutVolumes, 2],
];

/** How many full backups cron keeps. */
const KEEP = 2;
/** How long two ensembles run beside each other, in milliseconds. Their servers call each other several times. */
const BESIDE_MS = 2500;

/** The new machines get the names of the lost ones, perhaps under other ids. The old site has its own name tables. */
function* failOverByName(world: Machines): Story {
  const { chance } = world;
  yield* failOver(world, (lost) => {
    const heirs = chance.happens(0.5) ? lost : chance.some(lost, lost.length);
    for (const [at, { address, host }] of lost.entries()) {
      world.twinOf(heirs[at] as Machine).address = address;
      for (const old of lost) {
        if (chance.happens(0.7)) old.names.set(address, host);
      }
    }
  });
}

/** The machines of a lost site are emptied and started with their old files. */
function emptyRetired(world: Machines): void {
  for (const machine of world.inUse("retired")) {
    if (!world.chance.happens(0.7)) continue;
    world.replaceDisk(machine);
    world.restart(machine);
  }
}

/** A server is recovered, and serves standalone while the others return. Then it becomes an ensemble of one. */
function* goOnStandalone(world: Machines): Story {
  const { production, checker } = world;
  const [survivor] = survivorsAmong(world, [world.chance.one(production)]);
  if (survivor === undefined) return;
  const source = checker.clusterId;
  const others = production.filter((machine) => machine !== survivor && world.isUp(machine));
  for (const { host } of production) world.process(host).crash("is stopped");
  world.hasLostDisks = true;
  const alone = world.withLines(survivor.file, [survivor.id]);
  survivor.file = alone.with("standaloneEnabled", "true");
  yield* rebuild(world, survivor, []);
  for (const machine of others) world.restart(machine);
  const goesOn = (old: Machine) => world.clusterId(old.host) === source && callsInVain(world, old, survivor);
  yield* untilStopped(world, "the old servers stop for the standalone one", others, goesOn);
  survivor.file = alone;
  world.restart(survivor);
}

/** Waits until none of these servers of a replaced ensemble goes on (I21), whatever its settings say. */
export function* untilStopped(
  world: Machines,
  what: string,
  machines: readonly Machine[],
  goesOn: (machine: Machine) => boolean,
): Story {
  yield* world.wait(500);
  yield* world.until("I21", what, SETTLE_MS, () => !machines.some(goesOn));
}

/** Whether a running server misses a member, and calls `other` at that member's address. */
export function callsInVain(world: Machines, { host, sid }: Machine, other: Machine): boolean {
  const member = world.member(host);
  const leadsThere = (name: string) => world.resolve(host, name) === other.host && world.isFor(other.host, name);
  const isMissed = (one: number) => one !== sid && member?.replication.core.missing.includes(one) === true;
  return member?.membership.located.some((line) => isMissed(line.sid) && leadsThere(line.host)) === true;
}

/**
 * A backup is restored and served on a member's machine, with its id and its peer port, while voters restart.
 * The checker allows no server of production to stop.
 */
function* drill(world: Machines): Story {
  const { chance } = world;
  if (world.inUse("spare").length < SITE_SIZE) return;
  if (chance.happens(0.5)) addObserver(world);
  yield* world.wait(BESIDE_MS);
  const [source] = survivorsAmong(world, [anyRunning(world)]);
  if (source === undefined) return;
  const lender = anyRunning(world);
  const { address } = lender;
  const wasUp = world.isUp(lender);
  const backup = world.process(source.host).copyDisk();
  const copy = world.twinOf(lender);
  world.process(lender.host).crash("is stopped");
  [lender.address, copy.address] = [copy.address, address];
  Object.assign(copy, { use: "staging", file: new ConfigFile("").withServer(copy.id, address) });
  yield* restoreOn(world, copy, backup, { isClone: true });
  world.restart(copy);
  yield* world.wait(BESIDE_MS);
  for (const machine of world.production) {
    if (world.isUp(machine) && chance.happens(0.5)) world.restart(machine);
  }
  yield* world.wait(BESIDE_MS);
  release(world, [copy]);
  lender.address = address;
  if (wasUp) world.restart(lender);
}

/** A clone runs under production's names in another namespace, and one stale answer leads production there. */
function* copyInNamespace(world: Machines): Story {
  const { chance } = world;
  const [source] = survivorsAmong(world, [anyRunning(world)]);
  if (world.inUse("spare").length < SITE_SIZE || source === undefined) return;
  const copies = world.inUse("spare");
  for (const copy of copies) copy.address = world.twinOf(copy).address;
  const file = copies.reduce((next, { id, address }) => next.withServer(id, address), new ConfigFile(""));
  for (const copy of copies) {
    Object.assign(copy, { use: "staging", file });
    for (const { address, host } of copies) copy.names.set(address, host);
  }
  yield* restoreOn(world, chance.one(copies), world.process(source.host).copyDisk(), { isClone: true });
  for (const copy of copies) world.restart(copy);
  yield* world.until("L2", "the copy serves", SETTLE_MS, () => copies.every(({ host }) => world.serves(host)));
  // An empty server has only its lines to go by, and joins the ensemble to which they lead (N3).
  const [misled = source] = survivorsAmong(world, [anyRunning(world)]);
  const { address, host } = chance.one(copies);
  if (chance.happens(0.5)) world.process(chance.one(copies).host).crash("is stopped");
  misled.names.set(address, host);
  world.restart(misled);
  yield* world.wait(BESIDE_MS);
  misled.names.clear();
  release(world, copies);
}

function release(world: Machines, copies: readonly Machine[]): void {
  for (const copy of copies) {
    world.replaceDisk(copy);
    copy.names.clear();
    world.refusals.delete(copy.host);
    Object.assign(copy, { use: "spare", address: world.newAddress(copy.host) });
  }
}

/** Cron backs a serving server up, of either site, unless its disks are copies with the id of production. */
export function* cron(
  world: Machines,
  machine = world.chance.one(world.all),
  isFull = world.chance.happens(0.4),
): Story<readonly string[]> {
  const { host, use } = machine;
  const member = world.member(host);
  const id = world.clusterId(host);
  const isCopy = use === "staging" && !world.checker.isOfStaging(id);
  if (member?.role.serving !== true || isCopy) return [];
  const disk = world.process(host).copyDisk();
  // A running server's backup has all that it has applied, although the state on its disk may be far behind.
  disk.commitHint = Math.min(member.base.tree.applied.index, disk.base.index + disk.entries.length);
  if (disk.commitHint === 0 || disk.meta?.clusterId !== id) return [];
  const before = (yield* world.command(world.backups.catalog())).histories;
  const nowMs = Math.floor(member.base.runtime.wallMs());
  yield* world.command(backUpTo(world.backups, disk, { nowMs, incremental: !isFull, keep: KEEP }));
  world.counts.backups++;
  const after = yield* world.command(world.backups.catalog());
  const pruned = before.find((one) => {
    const left = after.history(one.clusterId);
    if (one.clusterId === id) return one.newest() !== undefined && left?.newest() === undefined;
    return left?.backups.length !== one.backups.length;
  });
  world.check("I28", pruned !== undefined && `retention has deleted a needed backup of ensemble ${pruned.clusterId}`);
  return yield* world.command(writesIn(disk, world.checker.expected));
}

/** A retired machine may have joined production. Its calls would rightly prevent the bootstrap (N1), so it stops. */
function* bootstrapAgain(world: Machines, voters: readonly Machine[]): Story {
  for (const { host } of world.inUse("retired")) {
    if (world.member(host)?.identity?.own === world.checker.clusterId) world.process(host).crash("is stopped");
  }
  yield* world.until("L1", "the empty servers bootstrap", 2 * SETTLE_MS, () => {
    for (const { host } of voters) world.member(host)?.identity?.permit();
    return voters.every(({ host }) => world.votes(host));
  });
}

/**
 * All disks are lost. The empty servers are bootstrapped, and cron backs them up before the operator restores. That
 * must yield the lost data, with `--ensemble` if the command asks for it.
 */
function* loseAllDisks(world: Machines): Story {
  const { checker, production } = world;
  const leader = world.leading;
  if (leader === undefined || world.inUse("spare").length < SITE_SIZE) return;
  const saved = yield* cron(world, leader, true);
  if (saved.length === 0) return;
  const lost = checker.clusterId;
  const voters = production.slice(0, 3);
  world.hasLostDisks = true;
  for (const machine of production) world.replaceDisk(machine);
  for (const machine of production)
    machine.file = world.withLines(machine.file, [...new Set([...voters, machine].map(({ id }) => id))]);
  checker.mayBootstrap = true;
  for (const machine of voters) world.restart(machine);
  yield* bootstrapAgain(world, voters);
  yield* world.wait(1500);
  for (const machine of voters) yield* cron(world, machine, true);
  checker.mayBootstrap = false;
  yield* rebuild(world, undefined, voters, {
    backup: (sid, nonce, how) => {
      const attempt = (parts: readonly Part[]) => restored(parts, sid, nonce, how);
      return restoreFromDirectory(world.backups, attempt).catch((error: unknown) => {
        if (!(error instanceof BackupError && error.message.includes("--ensemble"))) throw error;
        return restoreFromDirectory(world.backups, attempt, {}, lost);
      });
    },
  });
  const missing = saved.find((path) => !checker.expected.includes(path));
  world.check("I28", missing !== undefined && `the restore lacks ${missing}, which was backed up`);
}

/** As etcd would require, every server is restored from one backup, or recovered from its own data. */
function* restoreEverywhere(world: Machines): Story {
  const { chance } = world;
  const survivors = survivorsAmong(
    world,
    world.production.filter((machine) => world.isUp(machine) && isListed(world, machine)),
  );
  for (const { host } of survivors) world.process(host).crash("is stopped");
  const disks = survivors.map(({ host }) => world.process(host).copyDisk());
  const isRecovery = chance.happens(0.5);
  world.hasLostDisks = true;
  for (const [at, machine] of survivors.entries())
    yield* restoreOn(world, machine, disks[isRecovery ? at : 0] as MemoryDisk, { replaces: true });
  for (const machine of survivors) world.restart(machine);
  if (chance.happens(0.5)) yield* followRemedies(world);
}

/** All servers start without their volumes, and bootstrap an unrelated ensemble. Then only some volumes are back. */
function* startWithoutVolumes(world: Machines): Story {
  const { chance, checker } = world;
  const members = world.leader?.membership.ensemble?.members ?? [];
  const running = world.production.filter((machine) => world.isUp(machine));
  const isPlain = ({ sid, address }: Machine) =>
    members.some((one) => one.sid === sid && one.host === address && one.role === "participant" && one.weight === 1);
  const isWhole = running.length === members.length && running.every(isPlain) && isCalm(world);
  if (!isWhole || running.length < 3 || survivorsAmong(world, running).length < running.length) return;
  const ids = running.map(({ id }) => id);
  for (const { host } of running) world.process(host).crash("is stopped");
  const volumes = running.map(({ host }) => world.process(host).copyDisk());
  world.hasLostDisks = true;
  checker.mayBootstrap = true;
  for (const machine of running) {
    world.replaceDisk(machine);
    machine.file = world.withLines(machine.file, ids);
    world.restart(machine);
  }
  yield* bootstrapAgain(world, running);
  checker.mayBootstrap = false;
  yield* world.wait(1500);
  for (const { host } of running) world.process(host).crash("is stopped");
  for (const machine of chance.some(running, chance.between(1, running.length - 1)))
    world.replaceDisk(machine, volumes[running.indexOf(machine)]);
  for (const machine of running) world.restart(machine);
  yield* followRemedies(world);
}
