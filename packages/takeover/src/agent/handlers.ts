/**
 * Performs the core's operations on a real host, and holds what they open. `core/operations.ts` says what each does.
 */
import { existsSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { StorageEngine } from "@rookery/storage";
import { CONTROL_PATH, sessionsOf } from "../control-messages.ts";
import { type ControlZnodes, cutoverText, newSecret, viewOfTree } from "../control-znodes.ts";
import type { AgentState } from "../core/agent-state.ts";
import { isCopyFresh, progressOf } from "../core/following.ts";
import type { Event } from "../core/machine.ts";
import type { CopyFacts, Operations } from "../core/operations.ts";
import type { Host, Member } from "../host.ts";
import { idOf, ownId } from "../settings.ts";
import { messageOf } from "../takeover-error.ts";
import {
  block,
  epochOf,
  fenceEpoch,
  isBlocked,
  isFenced,
  logDirectory,
  snapshotDirectory,
  unblock,
  unfenceEpoch,
} from "../zookeeper/fence.ts";
import { LoadBarrier } from "../zookeeper/load-barrier.ts";
import { isEnsembleOurs, srvrOf } from "../zookeeper/srvr.ts";
import { openSession, testClientOf } from "./client-session.ts";
import { GapRelay, GapRepair } from "./gap-repair.ts";
import { ImportSpace } from "./import-space.ts";
import { identityOf } from "./initial-import.ts";
import { LinkCheck, refusalOfMembers } from "./link-check.ts";
import { appendRest, LiveCopy, tailAfter } from "./live-copy.ts";
import { checkStart, findingsOf, needsCredentials, remoteFindings } from "./preflight.ts";
import {
  areOldFilesAside,
  emptyDirectories,
  fingerprintOf,
  makeBarrier,
  type Prepared,
  refuseOthersVote,
  removeOld,
  writeLogFile,
  writeSnapshotFile,
} from "./rollback-files.ts";
import { canTryLoad, proveLoad } from "./rollback-proof.ts";
import { readRecord, removeRecord, writeRecord } from "./stage-file.ts";

const CONNECT_MS = 2000;

export type Handlers = {
  readonly [Name in keyof Operations]: (
    ...args: Parameters<Operations[Name]>
  ) => ReturnType<Operations[Name]> | Promise<ReturnType<Operations[Name]>>;
};

interface Context {
  readonly host: Host;
  readonly signal: AbortSignal;
  /** Only read, for reports of progress. */
  readonly agent: AgentState;
  readonly deliver: (event: Event) => void;
}

/** The resources that several groups of operations share. */
interface SharedResources {
  engine?: StorageEngine | undefined;
  control?: ControlZnodes | undefined;
  copy?: LiveCopy | undefined;
}

export function handlersOf(context: Context): Handlers {
  const held: SharedResources = {};
  return {
    ...programHandlers(context),
    ...zooKeeperHandlers(context),
    ...engineHandlers(context, held),
    ...copyHandlers(context, held),
    ...linkHandlers(context, held),
    ...memberHandlers(context, held),
    ...rollbackHandlers(context, held),
    ...ensembleHandlers(context, held),
  };
}

function programHandlers({ host }: Context) {
  return {
    readRecord: () => readRecord(host.settings.dataDir),
    writeRecord: (record) => writeRecord(host.files, host.settings.dataDir, record),
    rereadSettings: () => host.reread().then(() => host.settings),
    newSecret,
    checkStart: () => checkStart(host),
    say: (line) => host.say(line),
    logProblem: (problem) =>
      host.logger.warn({ code: "TAKEOVER_BLOCKED", problem }, "the takeover is blocked; retrying"),
    logFailedRollback: (problem) =>
      host.logger.error(
        { code: "TAKEOVER_ROLLBACK_FAILED", problem },
        "cannot roll back to ZooKeeper; Rookery keeps the vote",
      ),
  } satisfies Partial<Handlers>;
}

function zooKeeperHandlers({ host }: Context) {
  let lastStart: { failure?: string } = {};
  const logZooKeeperDown = (why: string) =>
    host.logger.warn({ code: "TAKEOVER_ZOOKEEPER_DOWN", why }, "rolled back, but ZooKeeper is not running; start it");
  return {
    logZooKeeperDown,
    block: () => block(host),
    unblock: () => unblock(host),
    isBlocked: () => isBlocked(host.settings),
    fenceEpoch: () => fenceEpoch(host),
    unfenceEpoch: (epoch) => unfenceEpoch(host, epoch),
    isFenced: () => isFenced(host.settings),
    readEpoch: (name) => epochOf(host.settings, name),
    hasEpochFile: () => existsSync(join(snapshotDirectory(host.settings), "currentEpoch")),
    findZooKeeper: async () => (await host.old.find())?.launch,
    isZooKeeperRunning: () => host.old.isRunning(),
    isZooKeeperUp: () => host.old.isUp?.() ?? false,
    loadedBytes: () => host.old.loadedBytes?.() ?? 0,
    stopZooKeeper: (mayRefuse) => host.old.stop(mayRefuse),
    canStartZooKeeper: (launch) => host.old.canStart(launch),
    startZooKeeper(launch, logsFailure) {
      const start: typeof lastStart = {};
      lastStart = start;
      return host.old.start(launch, (why) => {
        start.failure = why;
        if (logsFailure) logZooKeeperDown(why);
      });
    },
    startFailure: () => lastStart.failure,
  } satisfies Partial<Handlers>;
}

function engineHandlers({ host, signal }: Context, held: SharedResources) {
  const engine = () => opened(held.engine);
  const space = new ImportSpace(host.settings.dataDir);
  return {
    hasData: () => host.hasData(),
    removeData: () => host.removeData(),
    importBase: (cutover) =>
      space.attempt(() => {
        if (typeof cutover !== "string")
          host.logger.info(
            { code: "TAKEOVER_IMPORTING", mark: cutover.zxid },
            "importing ZooKeeper's data up to the baseline zxid",
          );
        return host.importBase(cutover, signal);
      }),
    async openEngine() {
      held.engine = await host.openEngine();
    },
    closeEngine() {
      const closing = engine();
      [held.engine, held.copy] = [undefined, undefined];
      return closing.close();
    },
    engineFacts() {
      const { meta, log, state } = engine();
      const { belongs, acceptedEpoch, clusterId } = meta;
      const last = { epoch: log.last.epoch, counter: log.last.counter };
      const hasPromised = meta.acceptedLeader !== 0;
      return { belongs, hasPromised, acceptedEpoch, last, appliedIndex: state.applied.index, clusterId };
    },
    stateBytes: () => engine().sizes().stateBytes,
    needsCredentials: () => needsCredentials(host.settings, held.engine?.state),
    async appendLogTail(currentEpoch, isBehindCopy) {
      const tail = isBehindCopy ? opened(held.copy).tail : await tailAfter(engine(), host.settings);
      await appendRest(engine(), tail, currentEpoch);
    },
    grantVote(base, acceptedEpoch) {
      const identity = identityOf(host.settings, base);
      return engine().writeMeta({ ...engine().meta, ...identity, acceptedEpoch, acceptedLeader: 0, belongs: true });
    },
    revokeVote: () => engine().writeMeta({ ...engine().meta, founders: [], belongs: false }),
    async truncateUnapplied() {
      const { log, state } = engine();
      if (log.last.index > state.applied.index) await log.truncate(state.applied.index);
    },
  } satisfies Partial<Handlers>;
}

function copyHandlers({ host, agent }: Context, held: SharedResources) {
  const copy = () => opened(held.copy);
  let endShow: (() => Promise<void>) | undefined;
  let endOffer: (() => Promise<void>) | undefined;
  let repair: GapRepair | undefined;
  let relay = new GapRelay();
  return {
    async showProgress(isShown) {
      await endShow?.();
      endShow = undefined;
      if (isShown)
        endShow = await host.show(() => progressOf(agent, held.copy && factsOf(held.copy), performance.now()));
    },
    async openCopy() {
      held.copy = await LiveCopy.open(opened(held.engine), host.settings, host.loggedSteps);
      relay = new GapRelay();
    },
    async offerCopy(isOffered) {
      await endOffer?.();
      endOffer = undefined;
      if (!isOffered) return;
      const offered = copy();
      endOffer = await host.offer(opened(held.engine), async () => {
        await offered.commit();
        return isCopyFresh(agent, performance.now());
      });
    },
    readLog: (applied) => copy().applyBatch(applied, performance.now()),
    commitCopy: () => copy().commit(),
    closeCopy() {
      [held.copy, repair] = [undefined, undefined];
    },
    copyFacts: () => factsOf(copy()),
    copyView: () => viewOfTree(copy().tree, host.settings.login),
    examineCopy: (srvr) => findingsOf(host, srvr, opened(held.control).client, opened(held.engine).state),
    describeCopy: (base) => ({
      clusterId: identityOf(host.settings, base).clusterId,
      // A session's password follows from its id, and a copy has no aliases.
      sessions: { ...sessionsOf(copy().tree.sessions.values()), shortest: [] },
    }),
    async beginRepair(applied, problem) {
      repair = await GapRepair.begin(host.settings, copy(), applied);
      if (repair === undefined) return false;
      host.logger.info(
        { code: "TAKEOVER_FETCHING", problem },
        "fetching transactions that ZooKeeper's log lacks from another server",
      );
      return true;
    },
    async repairGap(statuses) {
      const state = await opened(repair).step(opened(held.control), statuses, performance.now());
      return { state, missing: repair?.missing };
    },
    relayEntries: (statuses) => relay.serve(opened(held.control), host.settings, opened(held.engine), statuses),
  } satisfies Partial<Handlers>;
}

function linkHandlers({ host }: Context, held: SharedResources) {
  let links: LinkCheck | undefined;
  const freePort = (): void => void links?.close();
  return {
    beginLinkCheck(question, statuses, listens) {
      links = new LinkCheck(host, question, statuses, listens);
      // ZooKeeper closes its clients' connections when an election begins, and needs the quorum port if it wins.
      opened(held.control).client.events.off("state", freePort).on("state", freePort);
    },
    linkCheck: (statuses) => ({ result: links?.result, isOver: links?.isOver(statuses) === true }),
    endLinkCheck() {
      held.control?.client.events.off("state", freePort);
      return links?.close();
    },
    refusalOfMembers: (sids) => refusalOfMembers(host, sids),
  } satisfies Partial<Handlers>;
}

function memberHandlers({ host, deliver }: Context, held: SharedResources) {
  let running: Member | undefined;
  const member = () => opened(running);
  return {
    async removeRecord() {
      await removeRecord(host.files, host.settings.dataDir);
      running?.onFinished?.();
    },
    async startMember() {
      running = undefined;
      const started = await host.startMember(opened(held.engine));
      if (typeof started === "number") return started;
      running = started;
      const onEnd = () => running === started && deliver({ type: "memberEnded" });
      started.ended.then(onEnd, onEnd);
      return undefined;
    },
    memberMode: () => member().facts().mode,
    describeMember(record) {
      const { mode, zxid, znodes, connections, sessions } = member().facts();
      const facts = { mode, zxid, znodes, connections, sessions: sessionsOf(sessions) };
      return { ...facts, triesLoad: canTryLoad(host, record), ...member().connectionFacts?.() };
    },
    commitMember: () => member().commit(),
    closePorts: () => member().closePorts(),
    scaleConnectionLimits: (factor) => member().scaleConnectionLimits?.(factor),
    stopMember: () => member().stop(),
    awaitMember: () => member().ended,
  } satisfies Partial<Handlers>;
}

function rollbackHandlers({ host }: Context, held: SharedResources) {
  let snapshot: Prepared | undefined;
  let cancellation = new AbortController();
  let barrier: LoadBarrier | undefined;
  return {
    checkOwnVote: (isLate) => refuseOthersVote(host.settings, opened(held.engine), isLate),
    emptyDirectories: () => emptyDirectories(host),
    areOldFilesAside: () => areOldFilesAside(host.settings),
    removeOldFiles: (isTaken) => removeOld(host, isTaken),
    async writeSnapshot(record) {
      cancellation = new AbortController();
      snapshot = await writeSnapshotFile(host, opened(held.engine), record, cancellation.signal);
      return snapshot.position.index;
    },
    proveLoad(record) {
      const { signal } = cancellation;
      // A program that only moves votes on the disk may provide no network.
      const client = "connect" in host ? testClientOf(host, signal) : undefined;
      return proveLoad(host, record, opened(snapshot), signal, client);
    },
    cancelSnapshot: () => cancellation.abort(),
    unpinLog() {
      snapshot?.pin.release();
      snapshot = undefined;
    },
    writeLog: () => writeLogFile(host, opened(held.engine), opened(snapshot)),
    writeAcceptedEpoch: (epoch) =>
      host.files.write(join(snapshotDirectory(host.settings), "acceptedEpoch"), `${epoch}`),
    fingerprint: (epochs) => fingerprintOf(host.settings, epochs),
    canMakeBarrier: () => LoadBarrier.isPossible(),
    async makeBarrier() {
      barrier = await makeBarrier(host, opened(snapshot));
    },
    awaitBarrier: (ms) => opened(barrier).arrival(ms),
    openBarrier: () => barrier?.open(),
    closeBarrier: () => barrier?.close(),
    removeBarriers: () => LoadBarrier.removeIn(host, logDirectory(host.settings)),
  } satisfies Partial<Handlers>;
}

function ensembleHandlers({ host, signal, deliver }: Context, held: SharedResources) {
  const control = () => opened(held.control);
  const onChange = () => deliver({ type: "changed" });
  const disconnect = async () => {
    const closing = held.control;
    held.control = undefined;
    await closing?.close();
  };
  return {
    askSrvr: (addresses) => Promise.all(addresses.map((address) => srvrOf(host, address))),
    async doesAnyAnswer(addresses) {
      const answers = await Promise.allSettled(addresses.map((address) => host.ask(address, "srvr")));
      return answers.some(({ status }) => status === "fulfilled");
    },
    isEnsembleOurs: (addresses) => isEnsembleOurs(host, addresses),
    warnOfZooKeepers: () => warnOfZooKeepers(host),
    async connect(addresses) {
      if (held.control?.client.state === "auth-failed") await disconnect();
      held.control ??= await openSession(host, addresses, signal, CONNECT_MS * addresses.length);
    },
    disconnect,
    hasSession: () => held.control !== undefined,
    updateServers: (addresses) => held.control?.client.updateServers(addresses),
    async readCutoverZxid(timeoutMs) {
      const { client } = control();
      const stat = await client.exists(CONTROL_PATH, { timeoutMs });
      return { cutover: stat?.mzxid, applied: client.lastZxid };
    },
    readControl: (watches) => control().read(watches ? onChange : undefined),
    syncControl: () => control().sync(),
    probeControl: () => control().probe(),
    openControl: () => control().open(),
    issueCommand: (command, view) => control().issue(command, view),
    renewCutover: (view) => control().renew(view),
    replaceCutover: (view, secret) => control().replace(view, cutoverText(secret, ownId(host.settings))),
    publishStatus: (status, view, timeoutMs) => held.control?.publish(status, view, timeoutMs),
    examineFromAfar: (srvr) => remoteFindings(host.settings, srvr, control().client),
  } satisfies Partial<Handlers>;
}

/**
 * Logs an error for each other host on which ZooKeeper runs. An open election port shows that, since Rookery does not
 * listen there.
 */
function warnOfZooKeepers({ settings, logger }: Host): void {
  for (const other of settings.members.filter((member) => idOf(member) !== ownId(settings))) {
    const { host, electionPort: port } = other;
    const socket = connect({ host, port, timeout: 2000 }, () => {
      socket.destroy();
      logger.error(
        { code: "TAKEOVER_STRAY_ZOOKEEPER", server: idOf(other), host, port },
        "ZooKeeper is running at a member's address; a majority of such servers would serve stale data; stop it",
      );
    });
    socket
      .on("timeout", () => socket.destroy())
      .on("error", (error) => logger.debug({ host, port, error: messageOf(error) }, "no ZooKeeper there"));
    socket.unref();
  }
}

function factsOf({ zxid, compared, tree, atQuestion }: LiveCopy): CopyFacts {
  return { zxid, compared, znodes: tree.nodeCount, sessions: tree.sessions.size, atQuestion };
}

function opened<T>(resource: T | undefined): T {
  if (resource === undefined) throw new Error("the takeover used a resource that is not open");
  return resource;
}
