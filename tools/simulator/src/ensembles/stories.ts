/** What operators do to ensembles, on purpose or by mistake, and what must follow (DESIGN.md of the consensus, §13.5). */
import { FORMAT } from "@rookery/protocol/peer";
import { restoredCopy } from "./backups.ts";
import { AUTO_LEAVE_MS, FORMAT_BEFORE, HOSTS, ROLLBACK_WINDOW_MS, type Story, type World } from "./world.ts";

/** How long an ensemble may take to elect, or to take a server in, in milliseconds. */
const SETTLE_MS = 15_000;
/** How long two ensembles may both serve once they can reach each other: one pause between calls, and a little more. */
const MEET_MS = 1000;
/** The same, for an ensemble of which one server is heard: it must call again after an election timeout. */
const CONFIRM_MS = 3 * MEET_MS;
/** Long enough for empty servers to bootstrap, and for every server to call every other several times. */
const WATCH_MS = 3000;

/** The id of a disk to which a backup is restored. */
const RESTORED_DISK = 7;

/** A seed's story is the one at its remainder. */
export const STORIES: readonly ((world: World) => Story)[] = [
  initialMembersReturnEmpty,
  secondEnsemble,
  duplicateId,
  foreignCaller,
  strayDisk,
  comeAndGo,
  sameNames,
  restoredElsewhere,
  upgradeAndRollback,
];

/** An ensemble in which server n runs on host n. */
interface Ensemble {
  readonly id: string;
  /** The servers of the lines, those that have joined by `autoJoin`, and both. */
  readonly initial: readonly number[];
  readonly later: readonly number[];
  readonly all: readonly number[];
  /** Whether the later servers are a majority. */
  readonly survives: boolean;
}

/** The servers of the lines lose their disks at once. Something keeps them from bootstrapping: a setting, or a call of the others. */
function* initialMembersReturnEmpty(world: World): Story {
  const { chance, links } = world;
  const guard = chance.one(["permit", "clusterId", "call"] as const);
  const ensemble = yield* grown(world, guard === "permit");
  const { id, initial, later, all } = ensemble;
  world.invariants.set("I20", () => othersThan(world, id, all));
  for (const host of initial) world.process(host).renew();
  // A server that has not served since its start invites nobody.
  if (chance.happens(0.5)) for (const host of later) world.start(host);
  if (guard !== "call") links.cut(initial, later, true);
  // The others call again after a pause, which a new process does not cut short.
  else for (const a of initial) for (const b of later) links.flap(a, b, chance.between(1, 800_000));
  for (const host of initial) world.start(host, guard === "clusterId" ? { clusterId: id } : {});
  yield* world.wait(WATCH_MS);
  links.heal();
  yield* world.wait(MEET_MS);
  // The bootstrap job runs a second time.
  for (const host of initial) world.member(host)?.identity?.permit();
  yield* recovers(world, ensemble);
}

/** The empty servers hear nobody, and bootstrap. Then the network heals. */
function* secondEnsemble(world: World): Story {
  const { chance, links } = world;
  const isDeliberate = chance.happens(0.35);
  const ensemble = yield* grown(world, isDeliberate);
  const { id, initial, later, survives } = ensemble;
  const bystander = HOSTS;
  for (const host of initial) world.process(host).renew();
  links.cut([...initial, bystander], later, true);
  for (const host of initial) world.start(host);
  world.start(bystander, { sid: bystander, lines: linesOf([...initial, bystander]), clusterId: id });
  world.invariants.set("I22", () => othersThan(world, id, [bystander]));
  yield* bootstraps(world, initial);
  yield* world.write(1, "/younger");
  if (survives) yield* world.write(later[0] as number, "/older");
  world.invariants.set("I21", () => stopped(world, later));
  if (survives) yield* cutOffServerCalls(world, ensemble);
  // One server is enough to stop the whole ensemble. So is one caller.
  const callers = chance.happens(0.3) ? [chance.one(later)] : later;
  links.mend(chance.happens(0.5) ? [chance.one(initial)] : initial, callers);
  if (!survives) {
    yield* world.wait(WATCH_MS);
    world.check("I21", stopped(world, initial));
    yield* world.write(1, "/goes-on");
    return;
  }
  const limitMs = callers.length > 1 ? MEET_MS : CONFIRM_MS;
  yield* world.until("I21", "the younger stops", limitMs, () => initial.every((host) => world.superseded.has(host)));
  // The operator looks at the younger ensemble's data, with the older one out of reach.
  world.process(bystander).crash("is stopped");
  links.cut(initial, later, true);
  for (const host of initial) world.start(host);
  yield* world.until("I21", "the younger has its data", SETTLE_MS, () => initial.every(has(world, "/younger")));
  for (const host of initial) world.process(host).renew();
  links.heal();
  for (const host of initial) world.start(host, { clusterId: id });
  yield* recovers(world, ensemble);
}

/** A server of the older ensemble loses its quorum, and reaches the younger one before it has noticed that. */
function* cutOffServerCalls(world: World, { initial, later }: Ensemble): Story {
  const { links } = world;
  const caller = later.find((host) => world.member(host)?.role.mode === "follower") as number;
  const rest = later.filter((host) => host !== caller);
  links.cut([caller], rest, false);
  links.cut(rest, [caller], false);
  links.mend(initial, [caller]);
  yield* world.wait(WATCH_MS);
  world.check("I21", stopped(world, initial));
  links.cut(initial, [caller], true);
  links.mend([caller], rest);
  links.mend(rest, [caller]);
  for (const host of rest) links.flap(caller, host, 0);
  // The younger ensemble forgets the call.
  yield* world.wait(10_000);
  yield* world.write(caller, "/together");
}

/** Two ensembles in different namespaces have the same host names. A server of one goes away, and the other gets its address. */
function* sameNames(world: World): Story {
  const { chance, links } = world;
  const { initial, later, all } = yield* grown(world, chance.happens(0.5), [3, 5]);
  const namespace = all.length;
  const neighbours = initial.map((sid) => sid + namespace);
  for (const sid of initial) world.start(sid + namespace, { sid, lines: linesOf(initial), namespace });
  yield* bootstraps(world, neighbours);
  world.invariants.set("I21", () => stopped(world, [...all, ...neighbours]));
  const gone = chance.one(initial);
  world.process(gone).crash("is deleted");
  world.reusedAddresses.set(gone, gone + namespace);
  const isRefused = (host: number) => /belongs to ensemble/.test(world.refusals.get(host) ?? "");
  yield* world.until("I22", "the calls are refused", SETTLE_MS, () => later.every(isRefused));
  yield* world.wait(CONFIRM_MS);
  world.reusedAddresses.clear();
  links.heal();
  world.start(gone);
  yield* allVote(world, all);
  yield* world.write(gone + namespace, "/goes-on");
}

/** A backup is restored on other hosts, beside the ensemble from which it was taken. Empty servers get their data from the restored one. */
function* restoredElsewhere(world: World): Story {
  const { chance } = world;
  const { id, all } = yield* grown(world, false, chance.one([[3, 3] as const, [1, 3] as const]));
  const source = world.process(chance.one(all));
  source.restart(MEET_MS);
  yield* world.until("L1", "a server stops", SETTLE_MS, () => source.state === "down");
  const restoredSid = chance.one(all);
  const backup = yield* world.command(restoredCopy(source.copyDisk(), restoredSid, RESTORED_DISK));
  const lines = new Map(all.map((sid) => [sid, sid + all.length]));
  const hosts = [...lines.values()];
  const restored = lines.get(restoredSid) as number;
  world.invariants.set("I21", () => stopped(world, [...all, ...hosts]));
  world.invariants.set("I22", () => hosts.some((host) => world.refusals.has(host)) && "the restored server is refused");
  for (const [sid, host] of lines) {
    const process = world.start(host, { sid, lines, autoJoin: false });
    process.crash("is not started yet");
    if (host === restored) process.restoreFrom(backup);
    else process.vouched = true;
  }
  for (const host of [restored, ...hosts.filter((other) => other !== restored)]) world.start(host);
  yield* world.until("L2", "all have the data", SETTLE_MS, () => hosts.every(has(world, "/data")));
  world.check("I22", hosts.some((host) => world.clusterId(host) === id) && "the restored ensemble has the old id");
  yield* world.write(chance.one(hosts), "/restored");
  yield* world.write(chance.one(all), "/original");
  world.check("I22", all.some(has(world, "/restored")) && "the original ensemble has a write of the restored one");
}

/** An empty server starts elsewhere with the id of one that runs. It gets the vote only when that one is gone. */
function* duplicateId(world: World): Story {
  const { chance, links } = world;
  const { initial, all } = yield* grown(world, false, [3, chance.one([3, 4])]);
  const original = chance.one(initial);
  const others = all.filter((host) => host !== original);
  const duplicate = HOSTS;
  world.invariants.set("I23", () => world.serves(duplicate) && `a second server ${original} takes part`);
  const process = world.start(duplicate, { sid: original, lines: linesOf(initial).set(original, duplicate) });
  if (chance.happens(0.3)) {
    process.vouched = true;
    world.start(duplicate);
  }
  yield* world.until("I23", "both ends log the refusal", MEET_MS, () =>
    [duplicate, ...initial.filter((host) => host !== original)].every((host) =>
      /another process/.test(world.refusals.get(host) ?? ""),
    ),
  );
  for (let faults = chance.between(1, 3); faults > 0; faults--) {
    const host = chance.happens(0.7) ? original : chance.one(others);
    if (chance.happens(0.5)) world.process(host).crash("is killed");
    else for (const other of all) links.flap(host, other, chance.between(1, 1_500_000));
    yield* world.wait(chance.between(1, 1500));
    world.process(host).start();
    yield* world.until("I23", "all keep their votes", SETTLE_MS, () => all.every((each) => world.votes(each)));
    yield* world.wait(MEET_MS);
  }
  world.invariants.clear();
  world.process(original).crash("is gone for good");
  yield* world.until("L7", "the duplicate gets the vote", 10_000 + SETTLE_MS, () => world.votes(duplicate));
  yield* world.until("L2", "it has the data", SETTLE_MS, () => has(world, "/data")(duplicate));
}

/** A line of another ensemble leads to one of our servers, which then loses its disk. */
function* foreignCaller(world: World): Story {
  const { chance, links } = world;
  const ensemble = yield* grown(world, chance.happens(0.5), chance.one([[3, 3] as const, [1, 3] as const]));
  const { id, initial, all } = ensemble;
  // A server whose lines name nobody else has only itself to compare.
  const victim = chance.one(initial.length === 1 ? ensemble.later : initial);
  const foreign = [HOSTS - 2, HOSTS - 1];
  const lines = linesOf(foreign).set(victim, HOSTS);
  for (const [sid, host] of lines) world.start(host, { sid, lines });
  yield* bootstraps(world, [...foreign, HOSTS]);
  world.process(HOSTS).crash("is gone for good");
  world.invariants.set("I21", () => stopped(world, [...all, ...foreign]));
  world.invariants.set("I22", () => othersThan(world, id, all));
  for (const host of foreign) world.start(host, { lines: linesOf([...foreign, victim]) });
  yield* world.write(HOSTS - 1, "/foreign");
  yield* world.wait(MEET_MS);
  world.process(victim).renew();
  links.cut([victim], all, true);
  world.start(victim, chance.happens(0.3) ? { clusterId: id } : {});
  yield* world.wait(WATCH_MS);
  links.heal();
  yield* recovers(world, { ...ensemble, survives: true });
}

/** All disks are replaced to start over. Then somebody puts one of the old disks back, and starts a restored backup as a new server. */
function* strayDisk(world: World): Story {
  const { all } = yield* grown(world, false, [3, 3]);
  const stray = world.chance.one(all);
  const others = all.filter((host) => host !== stray);
  const disk = world.process(stray).copyDisk();
  for (const host of all) world.process(host).renew();
  for (const host of all) world.start(host);
  yield* bootstraps(world, all);
  yield* world.write(stray, "/new");
  world.invariants.set("I21", () => stopped(world, all));
  world.process(stray).putBack(disk, false);
  world.start(stray);
  yield* world.wait(WATCH_MS);
  world.check("I22", world.serves(stray) && "the old disk takes part");
  yield* world.write(others[0] as number, "/goes-on");
  const source = world.process(others[0] as number);
  source.restart(MEET_MS);
  yield* world.until("L1", "a server stops", SETTLE_MS, () => source.state === "down");
  const backup = yield* world.command(restoredCopy(source.copyDisk(), HOSTS, RESTORED_DISK));
  world.start(HOSTS, { sid: HOSTS, lines: linesOf([...all, HOSTS]) }).restoreFrom(backup);
  world.start(HOSTS);
  yield* world.until("I22", "the restored server is refused", SETTLE_MS, () => world.refusals.has(HOSTS));
  yield* world.wait(MEET_MS);
}

/**
 * Servers join by `autoJoin`, are away until `autoLeave` removes them, and return with their disks or without. In the end another ensemble
 * replaces theirs, and one of them is switched on again.
 */
function* comeAndGo(world: World): Story {
  const { chance } = world;
  const { id, initial, later, all } = yield* grown(world, chance.happens(0.5), [3, 5]);
  world.invariants.set("I20", () => othersThan(world, id, all));
  for (let rounds = 2; rounds > 0; rounds--) {
    const away = [chance.one(later), chance.one(all)];
    const present = all.filter((host) => !away.includes(host));
    const members = all.filter((host) => initial.includes(host) || !away.includes(host));
    for (const host of away) world.process(host).crash("is away");
    yield* world.wait(AUTO_LEAVE_MS / 2);
    world.check("L8", present.some((host) => !hasMembers(world, host, all)) && "a server is removed early");
    const areMembers = () => present.every((host) => world.serves(host) && hasMembers(world, host, members));
    yield* world.until("L8", `the members are ${members}`, 2 * AUTO_LEAVE_MS + SETTLE_MS, areMembers);
    yield* world.wait(WATCH_MS);
    world.check("L8", !areMembers() && "a server of the lines is removed");
    for (const host of away) if (chance.happens(0.5)) world.process(host).renew();
    for (const host of away) world.start(host);
    yield* allVote(world, all);
  }
  world.invariants.clear();
  for (const host of later) world.process(host).crash("is switched off");
  for (const host of initial) world.process(host).renew();
  const autoJoin = chance.happens(0.7);
  for (const host of initial) world.start(host, { autoJoin, autocreate: true });
  yield* bootstraps(world, initial);
  world.invariants.set("I21", () => stopped(world, all));
  const leftover = chance.one(later);
  world.refusals.delete(leftover);
  world.start(leftover);
  yield* world.until("I22", "the old server is refused", SETTLE_MS, () => world.refusals.has(leftover));
  yield* world.wait(CONFIRM_MS);
}

/**
 * An ensemble is upgraded, some of its servers are rolled back, and it is upgraded again. Meanwhile disks are replaced, and clocks jump.
 * The format changes a full rollback window after the last upgrade.
 */
function* upgradeAndRollback(world: World): Story {
  const { chance } = world;
  const all = [1, 2, 3];
  const areVoters = () => all.every((host) => world.votes(host));
  const formats = () => all.flatMap((host) => world.member(host)?.formats.inUse ?? []);
  let opensUs = Number.POSITIVE_INFINITY;
  function* roll(hosts: readonly number[], isOldRelease: boolean): Story {
    for (const host of hosts) {
      opensUs = isOldRelease ? Number.POSITIVE_INFINITY : world.now;
      world.start(host, { isOldRelease });
      yield* world.until("L1", `host ${host} votes with another release`, SETTLE_MS, areVoters);
    }
  }
  function* replaceDisk(): Story {
    const process = world.process(chance.one(all));
    process.renew();
    process.vouched = true;
    process.start();
    yield* world.until("L7", "the new disk votes", SETTLE_MS, areVoters);
    process.vouched = false;
  }
  for (const sid of all) world.start(sid, { sid, lines: linesOf(all), autoJoin: false, isOldRelease: true });
  yield* bootstraps(world, all);
  yield* world.write(1, "/data");
  world.invariants.set("I24", () => {
    // The clocks of servers run a little faster or slower.
    const isOpen = world.now < opensUs + 1000 * (ROLLBACK_WINDOW_MS - 10);
    return isOpen && formats().some((format) => format > FORMAT_BEFORE) && "the rollback window has closed early";
  });
  yield* roll(all, false);
  yield* world.wait(chance.between(1, ROLLBACK_WINDOW_MS / 2));
  const rolledBack = chance.some(all, chance.between(1, all.length));
  yield* roll(rolledBack, true);
  yield* world.wait(chance.between(MEET_MS, ROLLBACK_WINDOW_MS));
  for (let disks = chance.below(3); disks > 0; disks--) yield* replaceDisk();
  yield* roll(rolledBack, false);
  yield* world.wait(MEET_MS);
  if (chance.happens(0.5)) for (const host of all) world.process(host).jumpClock(10 * ROLLBACK_WINDOW_MS);
  if (chance.happens(0.5)) yield* replaceDisk();
  const isUpgraded = () => areVoters() && formats().every((format) => format === FORMAT);
  yield* world.until("L9", "the format changes", 2 * ROLLBACK_WINDOW_MS + SETTLE_MS, isUpgraded);
  yield* world.write(chance.one(all), "/upgraded");
  for (const host of all) world.start(host);
  yield* world.until("L2", "all have the data", SETTLE_MS, () => all.every(has(world, "/data")) && areVoters());
}

// ── Steps that stories share ─────────────────────────────────────────────────────────────────────────────────

/**
 * Bootstraps an ensemble, lets it grow, and writes /data.
 * @param needsPermit - The servers have `db.autocreate=false`.
 * @param size - How many servers the lines name, and how many there are in the end.
 */
function* grown(world: World, needsPermit: boolean, size?: readonly [number, number]): Story<Ensemble> {
  const [first, count] = size ?? world.chance.one([[1, 2] as const, [1, 3] as const, [3, 5] as const, [3, 7] as const]);
  const all = Array.from({ length: count }, (_, at) => at + 1);
  const initial = all.slice(0, first);
  for (const sid of all) world.start(sid, { sid, lines: linesOf([...initial, sid]), autocreate: !needsPermit });
  yield* bootstraps(world, initial);
  yield* allVote(world, all);
  yield* world.write(count, "/data");
  yield* world.until("L2", "all have the data", SETTLE_MS, () => all.every(has(world, "/data")));
  // The disks of the followers may lag a little behind their trees.
  yield* world.wait(200);
  const id = world.clusterId(1) as string;
  return { id, initial, later: all.slice(first), all, survives: 2 * (count - first) > count };
}

function* bootstraps(world: World, hosts: readonly number[]): Story {
  yield* world.until("L1", `hosts ${hosts} bootstrap`, SETTLE_MS, () => {
    for (const member of hosts.map((host) => world.member(host)))
      if (member?.base.options.ensemble?.autocreate === false) member.identity?.permit();
    return hosts.every((host) => world.votes(host));
  });
}

function* allVote(world: World, all: readonly number[]): Story {
  const isSettled = (host: number) =>
    world.votes(host) &&
    hasMembers(world, host, all) &&
    world.member(host)?.replication.core.configurations.length === 1;
  yield* world.until("L8", `servers ${all} vote`, 2 * SETTLE_MS, () => all.every(isSettled));
}

/** With a majority of its disks, the ensemble takes the empty servers in. Without, nobody serves. */
function* recovers(world: World, { all, survives }: Ensemble): Story {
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

function linesOf(sids: readonly number[]): Map<number, number> {
  return new Map(sids.map((sid) => [sid, sid]));
}

function has(world: World, path: string): (host: number) => boolean {
  return (host) => world.serves(host) && world.member(host)?.base.tree.find(path) !== undefined;
}

function hasMembers(world: World, host: number, sids: readonly number[]): boolean {
  return `${world.member(host)?.membership.ensemble?.members.map(({ sid }) => sid)}` === `${sids}`;
}

function othersThan(world: World, id: string, hosts: readonly number[]): string | false {
  const host = hosts.find((each) => (world.clusterId(each) ?? id) !== id);
  return host !== undefined && `host ${host} belongs to another ensemble than ${id}`;
}

function stopped(world: World, hosts: readonly number[]): string | false {
  const host = hosts.find((each) => world.superseded.has(each));
  return host !== undefined && `host ${host} has stopped for another ensemble`;
}
