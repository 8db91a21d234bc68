/**
 * After the faults, one side must come to serve. An operator may help only where the hosts cannot safely decide by
 * themselves.
 */
import { giveBackStopped, remedyOf } from "@rookery/takeover/internal";
import { COMMAND_MS } from "./faults.ts";
import type { Host, Script, Side, World } from "./parts.ts";
import type { Plan } from "./plan.ts";

/** Longer than the automatic abort takes, so that a side which serves this long is not about to be stopped. */
const STABLE_MS = 35_000;
const RECOVERY_MS = 120_000;
/** Hosts that are out of step meet on the new side during their third stay there. */
const MEETING_MS = 3 * RECOVERY_MS;

export function* expectOneSideServes(world: World): Script<void> {
  if (!(yield* comesToServe(world)) && !(mustMeetOnNewSide(world) && (yield* comesToServe(world, MEETING_MS)))) {
    if (!needsOperator(world)) return fail(world, "serves", "neither side serves");
    const silent = world.hosts.find((host) => isLockedOut(host) && host.record?.problem === undefined);
    if (silent !== undefined) return fail(world, "cause", `no client can write, and host ${silent.id} has no cause`);
    world.counts.remedies++;
    if (world.hosts.some(isKeptWhileTaking)) yield* giveBackWhereAsked(world);
    yield* followStatus(world);
    if (!(yield* comesToServe(world)))
      return fail(world, "remedy", "neither side serves after the commands that `status` prints");
  }
  const leftOut = () => world.hosts.find(isLeftOut);
  // A host that has returned its vote by hand has no process that could cancel `go`. The command then ends by its
  // timeout.
  if (leftOut() !== undefined && world.hosts.some(({ record }) => record?.stage === "returned")) {
    world.stepDate(COMMAND_MS);
    yield STABLE_MS;
  }
  if (leftOut() !== undefined && world.members.term === undefined) yield* giveBackWhereAsked(world);
  const left = leftOut();
  if (left !== undefined)
    fail(world, "rejoins", `host ${left.id} does not join ${world.members.term ? "Rookery" : "ZooKeeper"}`);
  else yield* expectTrueStatuses(world);
}

/** Whether votes still change sides, and the side that served before their command cannot work. */
function mustMeetOnNewSide(world: World): boolean {
  const isFaulty = (side: Side) => {
    const linked = world.hosts.filter((host) => host.votes && !host.hasFault(side, "links-later"));
    return !works(world.plan, side, linked);
  };
  const hasFaultyOldSide = ({ record }: Host) => {
    const command = record?.stage === "returning" ? record.doneWith : record?.unconfirmed;
    return command !== undefined && isFaulty(command === record?.order ? "ZooKeeper" : "Rookery");
  };
  return !needsOperator(world) && world.hosts.some(hasFaultyOldSide);
}

/** `go` waits until each member reports that it serves. */
function* expectTrueStatuses(world: World): Script<void> {
  const isStale = ({ id, member, record }: Host) =>
    record?.stage === "taken" &&
    member?.mode !== undefined &&
    world.members.term?.committed.view.statuses.get(id)?.stage === "member";
  const suspects = world.hosts.filter(isStale);
  if (suspects.length > 0) yield STABLE_MS;
  const stale = suspects.find(isStale);
  if (stale !== undefined) fail(world, "status", `host ${stale.id} serves, and its status says that it waits`);
  const { term } = world.members.term === undefined ? world.zooKeepers : world.members;
  const isSilent = (host: Host) => isStuck(host) && term?.committed.view.statuses.get(host.id)?.problem === undefined;
  if (world.hosts.some(isSilent)) yield STABLE_MS;
  const silent = world.hosts.find(isSilent);
  if (silent !== undefined) fail(world, "cause", `host ${silent.id} cannot join, and its status has no cause`);
}

/** Whether Rookery runs here, and has failed to stop or to restart ZooKeeper. */
function isStuck(host: Host): boolean {
  const { world, record, zooKeeper, program } = host;
  if (program === undefined) return false;
  if (world.members.term !== undefined) return host.hasFault("ZooKeeper", "stop") && zooKeeper.process !== undefined;
  return record?.stage === "following" && mayRetake(host);
}

/** Whether Rookery runs here beside a server that has long had a quorum, although no client can write. */
function isLockedOut({ world, server, program, record }: Host): boolean {
  const isAttended = program !== undefined && (record?.stage === "taken" || record?.stage === "returning");
  const term = server?.term;
  if (!isAttended || term === undefined || world.now - term.sinceMs < RECOVERY_MS + STABLE_MS) return false;
  return !world.hosts.some((other) => other.server?.term === term && other.server.admitsClients);
}

/** Also gives each host its time to join. That begins when it can read the commands as a client, and has to join. */
function* comesToServe(world: World, limitMs = RECOVERY_MS): Script<boolean> {
  const beganMs = world.now;
  const dueSinceMs = new Map<Host, number>();
  const hasTimeLeft = (host: Host) => isLeftOut(host) && world.now - (dueSinceMs.get(host) ?? beganMs) < STABLE_MS;
  let isStable = false;
  let awaited: readonly Host[] = [];
  for (; world.now < beganMs + limitMs + STABLE_MS; yield 1000) {
    const term = world.members.term ?? world.zooKeepers.term;
    const isOpen = world.hosts.some(({ server }) => server?.mode !== undefined && server.admitsClients);
    for (const host of world.hosts) {
      if (!isOpen || mayBeLeftOut(host)) dueSinceMs.set(host, world.now);
    }
    isStable = term !== undefined && isOpen && world.now - Math.max(term.sinceMs, beganMs) >= STABLE_MS;
    // Otherwise a host whose vote goes back and forth would be awaited only until its stage excuses it.
    const relapsed = awaited.find((host) => host.record?.stage === "returning" && !isFaultyMember(host));
    if (isStable && world.members.term !== undefined && relapsed !== undefined)
      fail(world, "rejoins", `host ${relapsed.id} returns its vote instead of joining Rookery`);
    awaited = isStable ? world.hosts.filter(hasTimeLeft) : [];
    if (isStable && awaited.length === 0) break;
  }
  return isStable;
}

function isLeftOut(host: Host): boolean {
  return host.server?.mode === undefined && !mayBeLeftOut(host);
}

/** Whether neither side has a majority of votes that work, also with those that may move by themselves. */
function needsOperator({ hosts, plan }: World): boolean {
  const voters = hosts.filter(({ votes }) => votes);
  const isZooKeepers = (host: Host) =>
    !isFaultyZooKeeper(host) &&
    host.image !== "Rookery" &&
    !isKeptWhileTaking(host) &&
    (!isTaken(host) || mayAbort(host));
  const isRookerys = (host: Host) =>
    !isFaultyMember(host) && (mayRetake(host) || (host.disk?.belongs === true && (isTaken(host) || mayReclaim(host))));
  // A member that has missed a rollback cannot vote with those of the next takeover.
  const members = voters.filter(isRookerys);
  const clusters = members.map((one) => members.filter(({ disk }) => disk?.clusterId === one.disk?.clusterId));
  const isRookeryWorking = clusters.some((one) => works(plan, "Rookery", one));
  return !works(plan, "ZooKeeper", voters.filter(isZooKeepers)) && !isRookeryWorking;
}

/** Whether these voters are a majority on that side, and one of them admits clients. */
function works({ voters }: Plan, side: Side, servers: readonly Host[]): boolean {
  return 2 * servers.length > voters && servers.some((host) => !host.hasFault(side, "clients-later"));
}

/** The cases that DESIGN.md lists under "Where an operator is needed". */
function mayBeLeftOut(host: Host): boolean {
  const { world, zooKeeper, record, disk } = host;
  const { term } = world.members;
  // It has missed a rollback, and the others have begun another takeover.
  if (term !== undefined && disk?.belongs === true && disk.clusterId !== term.leader.disk.clusterId) return true;
  if (term !== undefined)
    return (
      isFaultyMember(host) ||
      host.hasFault("ZooKeeper", "stop") ||
      record?.stage === "returned" ||
      record?.stage === "returning" ||
      host.image === "ZooKeeper"
    );
  if (isFaultyZooKeeper(host) || host.image === "Rookery") return true;
  if (isTaken(host) && disk?.hasPromised !== true) return record?.order === undefined;
  if (isTaken(host)) {
    const { command } = world.zooKeepers.term?.committed.view ?? {};
    const isOfRollback = command?.kind === "prepare" || command?.kind === "return" || command?.kind === "stay";
    return !isOfRollback || command.id === record?.doneWith;
  }
  // ZooKeeper's leader admits a server with a higher promise only after its next election.
  return zooKeeper.files.acceptedEpoch > (world.zooKeepers.term?.epoch ?? 0);
}

function isTaken({ record, disk }: Host): boolean {
  return record === undefined ? disk?.belongs === true : record.stage === "taken";
}

/**
 * Its member cannot start, and the vote does not go back by itself: it had no command, or ZooKeeper is started by hand.
 */
function isKeptWhileTaking(host: Host): boolean {
  const { record, disk } = host;
  if (record?.stage !== "taking" || !isFaultyMember(host)) return false;
  return record.order === undefined || (disk?.hasPromised === true && !canStartZooKeeper(host));
}

function mayAbort(host: Host): boolean {
  const isNeverConfirmed = host.world.hosts.every((one) => one.hasFault("Rookery", "clients-later"));
  const isOpen = host.disk?.hasPromised === false || isNeverConfirmed;
  return host.record?.order !== undefined && isOpen && canStartZooKeeper(host);
}

/** Rookery ends after `return --here`, so nothing reclaims that vote. */
function mayReclaim(host: Host): boolean {
  if (host.isReturnedByHand && host.record?.stage === "returned") return false;
  return isFaultyZooKeeper(host) && host.record?.doneWith !== undefined && host.record.launch !== undefined;
}

/** Whether it has released its vote by itself, to a ZooKeeper that does not start again. */
function mayRetake(host: Host): boolean {
  const { world, record, zooKeeper } = host;
  const isReleased = record?.stage === "following" && record.base !== undefined && world.plan.story !== "by-hand";
  return isReleased && zooKeeper.cannotStart && canStartZooKeeper(host);
}

function isFaultyZooKeeper(host: Host): boolean {
  const { cannotStart, server } = host.zooKeeper;
  return (cannotStart && server === undefined) || host.hasFault("ZooKeeper", "links-later");
}

/** Rookery needs to have seen the process. */
function canStartZooKeeper({ id, world, record }: Host): boolean {
  return record?.launch !== undefined && !world.plan.manual.includes(id);
}

function isFaultyMember(host: Host): boolean {
  if (host.world.plan.rookeryFault === "links" || host.hasFault("Rookery", "links-later")) return true;
  return host.cannotStartMember && host.member === undefined;
}

/** Repairs ZooKeeper, and does on each host what `status` prints there. */
function* followStatus(world: World): Script<void> {
  world.note("an operator helps");
  world.isZooKeeperRepaired = true;
  for (const host of world.hosts) {
    const remedy = host.record === undefined ? undefined : remedyOf(host.record);
    if (remedy === "repair ZooKeeper") host.killZooKeeper();
    if (remedy !== "return --here" && !(remedy === undefined && isTaken(host))) continue;
    host.endProgram("for return --here");
    host.run((agent) => giveBackStopped(agent, "return"));
  }
  yield 20_000;
  for (const host of world.hosts) {
    if (host.image === "Rookery" && !host.zooKeeper.isFenced) world.faults.restoreImage(host);
    host.startZooKeeperSoon();
  }
}

/**
 * Runs the command that `serve` names where a member cannot start, and has taken its vote without a command or has
 * promised an epoch.
 */
function* giveBackWhereAsked(world: World): Script<void> {
  for (const host of world.hosts) {
    const { lastLine } = host;
    const how = host.disk?.hasPromised === true ? "return" : "release";
    const isKept = isKeptWhileTaking(host) || (how === "return" && isTaken(host));
    if (!isKept || !isFaultyMember(host) || !lastLine.includes(`${how} --here`)) continue;
    world.counts.remedies++;
    host.endProgram(`for ${how} --here`);
    host.run((agent) => giveBackStopped(agent, how));
    yield STABLE_MS;
  }
}

function fail(world: World, rule: string, what: string): void {
  const stages = world.hosts.map(
    ({ record, server }) => `${record?.stage ?? "no stage"} (${server?.side ?? "no server"})`,
  );
  world.checker.fail(rule, `${what}: ${stages.join(", ")}`);
}
