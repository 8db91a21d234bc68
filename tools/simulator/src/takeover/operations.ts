/**
 * The core's operations, performed on the model of a host. `packages/takeover/src/agent/handlers.ts` has the real ones.
 */
import type { Base, Cutover, Launch } from "@rookery/takeover";
import { TakeoverError } from "@rookery/takeover";
import { hex, type Operations } from "@rookery/takeover/internal";
import { contains, createCutover, GENESIS, issueCommand, renewCutover, type Transaction, upTo } from "./history.ts";
import type { Host, Program, Replica, Script, Session } from "./parts.ts";
import { SimulatedSession } from "./session.ts";

export type Handlers = {
  readonly [Name in keyof Operations]: (
    ...args: Parameters<Operations[Name]>
  ) => ReturnType<Operations[Name]> | Script<ReturnType<Operations[Name]>>;
};

const LAUNCH: Launch = { command: ["java"], folder: "/", variables: {}, output: undefined, unit: undefined };
const NO_SESSIONS = { timeouts: [], shortest: [] };
const NOTHING = (): undefined => undefined;

export function handlersOf(program: Program): Handlers {
  return {
    ...programHandlers(program),
    ...zooKeeperHandlers(program),
    ...engineHandlers(program),
    ...copyHandlers(program),
    ...memberHandlers(program),
    ...rollbackHandlers(program),
    ...ensembleHandlers(program),
  };
}

function programHandlers({ host }: Program) {
  const { world } = host;
  return {
    readRecord: () => host.record,
    writeRecord(record) {
      host.record = record;
    },
    removeRecord() {
      host.record = undefined;
    },
    rereadSettings: () => host.settings,
    newSecret: () => world.newId(),
    checkStart: () =>
      world.plan.rookeryFault === "links" ? [{ level: "stop", text: "the certificate is refused" }] : [],
    say(line) {
      host.lastLine = line;
    },
    logProblem: (problem) => host.note(`problem: ${problem}`),
    logFailedRollback: (problem) => host.note(`failed rollback: ${problem}`),
    logZooKeeperDown() {
      if (host.image === "Rookery") world.after(world.restartDelay(), () => world.faults.restoreImage(host));
      else host.startZooKeeperSoon();
    },
  } satisfies Partial<Handlers>;
}

function zooKeeperHandlers({ host }: Program) {
  const { zooKeeper, world } = host;
  let lastStart: { failure?: string } = {};
  return {
    block() {
      zooKeeper.isBlocked = true;
    },
    unblock() {
      zooKeeper.isBlocked = false;
    },
    isBlocked: () => zooKeeper.isBlocked,
    fenceEpoch() {
      zooKeeper.isEpochFenced = !world.isStandalone;
    },
    unfenceEpoch(epoch) {
      if (zooKeeper.isEpochFenced && epoch !== undefined) zooKeeper.files.currentEpoch = epoch;
      zooKeeper.isEpochFenced = false;
    },
    isFenced: () => zooKeeper.isFenced,
    readEpoch: (name) => (world.isStandalone ? 0 : zooKeeper.files[name]),
    hasEpochFile: () => !world.isStandalone,
    findZooKeeper: () => zooKeeper.process && LAUNCH,
    isZooKeeperRunning: () => zooKeeper.process !== undefined,
    isZooKeeperUp: () => !world.isStandalone && zooKeeper.server !== undefined,
    loadedBytes: () => 0,
    stopZooKeeper(mayRefuse) {
      if (mayRefuse && zooKeeper.process !== undefined && host.hasFault("ZooKeeper", "stop"))
        throw new TakeoverError("REFUSED", "ZooKeeper is still running, since takeover.stopCommand has failed.");
      zooKeeper.wasStopped = true;
      zooKeeper.kill("stopped by Rookery");
    },
    canStartZooKeeper: (launch) => launch !== undefined && !world.plan.manual.includes(host.id),
    startZooKeeper() {
      const start: typeof lastStart = {};
      lastStart = start;
      zooKeeper.start((why) => {
        start.failure = why;
      });
    },
    startFailure: () => lastStart.failure,
  } satisfies Partial<Handlers>;
}

function engineHandlers({ host }: Program) {
  const { files } = host.zooKeeper;
  const { world } = host;
  let isOpen = false;
  const expectOpen = (expected: boolean) => {
    if (isOpen !== expected) world.checker.fail("assertion", `the engine is ${isOpen ? "open" : "closed"}`);
  };
  const disk = () => {
    expectOpen(true);
    return host.disk as Replica;
  };
  return {
    hasData: () => host.disk !== undefined,
    removeData() {
      expectOpen(false);
      host.disk = undefined;
    },
    *importBase(wanted): Script<Base> {
      expectOpen(false);
      yield world.dice.between(10, 2000);
      const end = { zxid: hex(files.last.zxid), timeMs: world.dateMs, secret: world.newId() };
      const cutover = wanted === "end" ? end : wanted === "stored" ? files.last.view.cutover : wanted;
      const at = cutover && upTo(files.last, BigInt(cutover.zxid));
      const isInGap =
        at !== undefined && files.gap !== undefined && at.index > files.gap.from && at.index < files.gap.to;
      if (cutover === undefined || at?.zxid !== BigInt(cutover.zxid) || isInGap)
        throw new TakeoverError("STALE", "ZooKeeper's files do not lead to a baseline zxid.");
      host.disk = { ...emptyDisk(), last: at, applied: at, currentEpoch: at.epoch, clusterId: clusterOf(cutover) };
      return { mark: cutover, digest: 1, hasDigests: true };
    },
    openEngine() {
      expectOpen(false);
      isOpen = true;
      host.disk ??= emptyDisk();
    },
    closeEngine() {
      isOpen = false;
    },
    engineFacts() {
      const { belongs, hasPromised, acceptedEpoch, currentEpoch, last, applied, clusterId } = disk();
      const counter = currentEpoch > last.epoch ? 0 : Number(last.zxid & 0xffff_ffffn);
      return {
        belongs,
        hasPromised,
        acceptedEpoch,
        last: { epoch: currentEpoch, counter },
        appliedIndex: applied.index,
        clusterId,
      };
    },
    stateBytes: () => 0,
    needsCredentials: () => false,
    appendLogTail(currentEpoch) {
      disk().last = readLogFrom(host, disk().last, files.last);
      disk().currentEpoch = Math.max(currentEpoch, files.last.epoch);
    },
    grantVote({ mark: cutover }, acceptedEpoch) {
      Object.assign(disk(), { clusterId: clusterOf(cutover), acceptedEpoch, hasPromised: false, belongs: true });
    },
    revokeVote() {
      disk().belongs = false;
    },
    truncateUnapplied() {
      Object.assign(disk(), { last: disk().applied, currentEpoch: disk().applied.epoch });
    },
  } satisfies Partial<Handlers>;
}

function copyHandlers({ host }: Program) {
  const { world } = host;
  const { files } = host.zooKeeper;
  const disk = () => host.disk as Replica;
  const apply = (last: Transaction) => {
    if (last === disk().applied) return;
    Object.assign(disk(), { last, applied: last, currentEpoch: last.epoch });
    world.checker.onCopied(host, last);
  };
  let openedAt = 0n;
  let called: readonly number[] = [];
  return {
    showProgress: NOTHING,
    offerCopy: NOTHING,
    openCopy() {
      apply(disk().last);
      openedAt = disk().last.zxid;
    },
    readLog(applied) {
      const until = upTo(files.last, applied);
      if (until.zxid > disk().last.zxid) apply(readLogFrom(host, disk().last, until));
      return false;
    },
    commitCopy: NOTHING,
    closeCopy: NOTHING,
    copyFacts() {
      const { zxid, view } = disk().applied;
      const asked = BigInt(view.question ?? 0);
      const atQuestion = asked > openedAt ? { zxid: asked, fingerprint: "same" } : undefined;
      return { zxid, compared: 0, znodes: 0, sessions: 0, atQuestion };
    },
    copyView: () => disk().applied.view,
    examineCopy: () => [],
    describeCopy: ({ mark: cutover }) => ({ clusterId: clusterOf(cutover), sessions: NO_SESSIONS }),
    beginRepair: () => files.gap !== undefined,
    repairGap(statuses) {
      const { last, clusterId } = disk();
      const source = world.hosts.find(
        (other) =>
          statuses.get(other.id)?.stage === "following" &&
          other.disk?.clusterId === clusterId &&
          other.disk.applied.index >= (files.gap?.to ?? 0) &&
          contains(other.disk.applied, last),
      );
      if (source?.disk !== undefined) apply(source.disk.applied);
      return { state: source === undefined ? "failed" : "repaired" };
    },
    relayEntries: NOTHING,
    beginLinkCheck(_, statuses) {
      called = [...statuses.keys()].filter((id) => id !== host.id);
    },
    linkCheck() {
      const problem = world.plan.rookeryFault === "links" ? "the certificate is refused" : undefined;
      return { result: { links: called.map((id) => ({ id, problem })) }, isOver: true };
    },
    endLinkCheck: NOTHING,
    refusalOfMembers: NOTHING,
  } satisfies Partial<Handlers>;
}

function memberHandlers(program: Program) {
  const { host } = program;
  return {
    startMember() {
      if (host.cannotStartMember) return 1;
      host.startMember();
      if (!program.isStopping) return undefined;
      host.stopMember();
      return 0;
    },
    memberMode: () => host.member?.mode,
    describeMember() {
      const { mode, zxid = 0n } = host.member ?? {};
      return { mode, zxid, znodes: 0, connections: 0, sessions: NO_SESSIONS, triesLoad: true };
    },
    commitMember: NOTHING,
    closePorts() {
      if (host.member !== undefined) host.member.takesClients = false;
    },
    scaleConnectionLimits: NOTHING,
    stopMember: () => host.stopMember(),
    *awaitMember(): Script<number> {
      while (host.member !== undefined) yield 2000;
      return 0;
    },
  } satisfies Partial<Handlers>;
}

function rollbackHandlers(program: Program) {
  const { host } = program;
  const { zooKeeper, world } = host;
  const { files } = zooKeeper;
  const disk = () => host.disk as Replica;
  const empty = () => Object.assign(files, { last: GENESIS, applied: GENESIS, gap: undefined });
  let isCancelled = false;
  function* work(): Script<void> {
    yield world.dice.between(10, 3000);
    if (isCancelled) throw new TakeoverError("REFUSED", "cancelled");
  }
  return {
    checkOwnVote(isLate) {
      if (host.votes && !disk().belongs && !isLate)
        throw new TakeoverError("REFUSED", "This server's disk has no vote yet.");
    },
    emptyDirectories() {
      empty();
      [zooKeeper.areOldFilesAside, zooKeeper.hasBarrier] = [true, false];
    },
    areOldFilesAside: () => zooKeeper.areOldFilesAside,
    removeOldFiles(isTaken) {
      if (isTaken) empty();
      zooKeeper.areOldFilesAside = false;
    },
    *writeSnapshot(): Script<number> {
      const { applied } = disk();
      isCancelled = false;
      yield* work();
      Object.assign(files, { last: applied, applied });
      zooKeeper.snapshots++;
      return applied.index;
    },
    *proveLoad(): Script<void> {
      yield* work();
      if (world.plan.zooKeeperFault === "load" && zooKeeper.cannotStart)
        throw new TakeoverError("REFUSED", "In the test load, ZooKeeper ended.");
    },
    cancelSnapshot() {
      isCancelled = true;
    },
    unpinLog: NOTHING,
    writeLog() {
      files.last = disk().last;
    },
    writeAcceptedEpoch(epoch) {
      files.acceptedEpoch = epoch;
    },
    fingerprint(epochs = [files.acceptedEpoch, files.currentEpoch]) {
      return [...(world.isStandalone ? [] : epochs), files.last.zxid, zooKeeper.snapshots].join();
    },
    canMakeBarrier: () => true,
    makeBarrier() {
      zooKeeper.hasBarrier = true;
    },
    *awaitBarrier(ms): Script<boolean> {
      // The command tells the operator to start it.
      if (world.plan.manual.includes(host.id)) host.startZooKeeperSoon();
      if (zooKeeper.process?.isAtBarrier !== true) yield ms;
      program.holdsBarrier = zooKeeper.process?.isAtBarrier === true;
      return program.holdsBarrier;
    },
    openBarrier() {
      if (!program.holdsBarrier) return;
      [program.holdsBarrier, zooKeeper.hasBarrier] = [false, false];
      if (zooKeeper.process !== undefined) zooKeeper.process.isAtBarrier = false;
    },
    closeBarrier() {
      program.holdsBarrier = false;
    },
    removeBarriers() {
      const had = zooKeeper.hasBarrier;
      zooKeeper.hasBarrier = false;
      if (had && zooKeeper.process?.isAtBarrier === true) zooKeeper.kill("its log ends early");
      return had;
    },
  } satisfies Partial<Handlers>;
}

function ensembleHandlers(program: Program) {
  const { host } = program;
  const { world } = host;
  const session = () => program.session as Session;
  const onChange = () => world.after(world.latency(), () => program.deliver({ type: "changed" }));
  const serverAt = (address: string) => {
    const other = world.hostAt(address);
    // A server that refuses a client's TLS does not answer `srvr` either. One that refuses its SASL does.
    const answers = world.plan.seed % 2 === 0 ? other.server?.admitsClients : other.server?.takesClients;
    return host.reaches(other) && answers === true ? other.server : undefined;
  };
  function* open(cutover: Pick<Cutover, "secret" | "blank">): Script<void> {
    yield* session().write(createCutover(cutover));
  }
  return {
    askSrvr: (addresses) =>
      addresses.map(serverAt).map((server) => {
        if (server?.mode === undefined) return undefined;
        const { side, mode, zxid } = server;
        return { isRookery: side === "Rookery", version: "3.9.5", mode, zxid, znodes: 0, connections: 0 };
      }),
    doesAnyAnswer: (addresses) => addresses.some((address) => serverAt(address) !== undefined),
    isEnsembleOurs: (addresses) =>
      addresses.map(serverAt).some((one) => one?.side === "Rookery" && one.mode !== undefined && one.admitsClients),
    warnOfZooKeepers: NOTHING,
    *connect(addresses): Script<void> {
      if (program.session !== undefined) return;
      const opening = new SimulatedSession(host, addresses);
      yield* opening.connect(2000 * addresses.length);
      program.session = opening;
    },
    disconnect() {
      program.session?.end(true);
      program.session = undefined;
    },
    hasSession: () => program.session !== undefined,
    updateServers(addresses) {
      if (program.session !== undefined) program.session.addresses = addresses;
    },
    *readCutoverZxid(timeoutMs) {
      const { cutover } = yield* session().read(timeoutMs);
      return { cutover: cutover && BigInt(cutover.zxid), applied: session().lastZxid };
    },
    *readControl(watches) {
      const view = yield* session().read();
      if (watches) session().watch = onChange;
      return view;
    },
    syncControl: () => session().sync(),
    probeControl: () => session().sync(),
    openControl: () => open({ secret: world.newId() }),
    *issueCommand(command, view) {
      return (yield* session().write(issueCommand(command, view))) !== undefined;
    },
    *renewCutover(view) {
      return (yield* session().write(renewCutover({ secret: world.newId() }, view))) !== undefined;
    },
    *replaceCutover(view, secret) {
      const cutover = { secret, blank: host.id };
      yield* open(cutover);
      const now = yield* session().read();
      if (now.cutover?.zxid === view.cutover?.zxid) yield* session().write(renewCutover(cutover, now));
    },
    publishStatus: (status, view, timeoutMs) => program.session?.publish(status, view, timeoutMs),
    examineFromAfar: () => [],
  } satisfies Partial<Handlers>;
}

/** Reads ZooKeeper's log from behind `from`, and returns `to`. */
function readLogFrom({ zooKeeper: { files } }: Host, from: Transaction, to: Transaction): Transaction {
  const isGap = files.gap !== undefined && from.index < files.gap.to && to.index > files.gap.from;
  if (!isGap && contains(to, from)) return to;
  throw new TakeoverError(
    "STALE",
    "ZooKeeper's log does not continue the copy.",
    isGap ? { cause: { code: "GAP" } } : {},
  );
}

function emptyDisk(): Replica {
  return {
    acceptedEpoch: 0,
    currentEpoch: 0,
    last: GENESIS,
    applied: GENESIS,
    clusterId: "",
    belongs: false,
    hasPromised: false,
  };
}

function clusterOf({ zxid, secret }: Cutover): string {
  return `${zxid} ${secret}`;
}
