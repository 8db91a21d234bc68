/** A member on real sockets and clocks. */
import { randomBytes, randomInt } from "node:crypto";
import type { AddressInfo } from "node:net";
import { StoreError } from "@rookery/credentials";
import { type StorageEngine, StorageError } from "@rookery/storage";
import { type Memory, memoryOfProcess } from "@rookery/storage/internal";
import type { Tree } from "@rookery/tree";
import type { AuditLog } from "./audit/event.ts";
import { hostsOf } from "./ensemble/addresses.ts";
import type { PeerNetwork } from "./ensemble/peer-network-interface.ts";
import { type Logger, SILENT } from "./logger.ts";
import { Member } from "./member/member.ts";
import type { Drain } from "./member/roles/drainer.ts";
import { fetchState } from "./member/snapshots/corrupt-state-recovery.ts";
import { budgetOf, type MemoryBudget } from "./memory-budget.ts";
import { watchMemory } from "./memory-limit-watcher.ts";
import type { AnswerWord } from "./net/client-link.ts";
import { type ClientAddresses, Listener } from "./net/listener.ts";
import { canTransferSockets } from "./net/threads/io-threads.ts";
import { UtilizationMonitor } from "./net/threads/utilization.ts";
import { DEFAULT_OPTIONS, type EnsembleOptions, type ServerOptions, type SettledOptions } from "./options.ts";
import { meshSettingsOf } from "./peer/mesh-options.ts";
import { PeerMesh } from "./peer/peer-mesh.ts";
import { PeerSecurity } from "./peer/peer-security.ts";
import type { AdminApi } from "./report/admin-api.ts";
import { adminApiOf } from "./report/member-admin-api.ts";
import { Report } from "./report/report.ts";
import { answerWord } from "./report/words.ts";
import { RUNTIME } from "./runtime.ts";
import type { Runtime } from "./runtime-interfaces.ts";
import { PeerLogin } from "./sasl/peer-login.ts";
import { TlsIdentity } from "./secure/key-store-reloader.ts";
import { diallingOf } from "./secure/material.ts";
import { isSecurePortIdle } from "./secure/tls-options.ts";
import { LargeFrames } from "./sockets/large-frames.ts";
import { isEveryAddress } from "./sockets/listen.ts";
import { checkedOptions, type StartOptions } from "./start-options.ts";

export interface RunningServer extends AsyncDisposable {
  /** Where clients connect. If the option was 0, this has the port that the system chose. */
  readonly address: { readonly host: string; readonly port: number };
  /**
   * Where clients connect over TLS; undefined if there is no such port. If it is the only port, `address` is the same.
   */
  readonly secureAddress?: { readonly host: string; readonly port: number } | undefined;
  /**
   * Resolves when clients are served for the first time. A standalone server serves at once; an ensemble serves when it
   * has a leader.
   */
  readonly serving: Promise<void>;
  /** Resolves when the member has stopped because `stop` was called; rejects with its error when it failed. */
  readonly stopped: Promise<void>;
  /**
   * Resolves when the engine's state holds everything that was acknowledged before the call. A backup needs that. While
   * the disk is full, it rejects with the `StorageError` `FULL`, and only the log holds everything.
   */
  commit(): Promise<void>;
  /**
   * Like `commit`, and resolves to whether a leader confirmed that nothing is missing. It waits up to `timeoutMs` for
   * one. Without a leader, the state is what this server has, and other servers may have acknowledged more.
   */
  commitConfirmed(timeoutMs?: number): Promise<boolean>;
  /** What tools for operators may ask and do. */
  readonly admin: AdminApi;
  readonly drain: Drain;
  /** Takes no more connections, lets what is in flight finish, closes clients and the engine. */
  stop(): Promise<void>;
  /**
   * Like `stop`, for all members at once: it does not transfer the leadership, and waits for nothing that is in flight.
   */
  halt(): Promise<void>;
  /** Closes the ports for clients permanently, and their connections. The member goes on to vote. */
  sendClientsAway(): void;
  /**
   * Multiplies `maxClientCnxns` and `maxCnxns` for new connections, while other servers' clients are here. 1 undoes it.
   */
  scaleConnectionLimits(factor: number): void;
}

/**
 * Replaces the connections to other Rookery servers. It is for Rookery's own packages, and has no compatibility
 * guarantee.
 */
export interface OwnPeers extends PeerNetwork {
  /** Is called once, after `start`. The tree may be read while it is not busy, and must not be changed. */
  opened(tree: () => Tree): void;
}

/**
 * Recovers the data, listens, and serves. From now on the engine belongs to the server and is closed with it, also when
 * this call rejects. It rejects with the system's error if the port is unavailable, and with a `StorageError` if the
 * engine's content cannot be used. An unknown or malformed option is a `TypeError`.
 */
export async function startServer(
  engine: StorageEngine,
  options: StartOptions = {},
  logger: Logger = SILENT,
  ports: {
    readonly audit?: AuditLog | undefined;
    readonly peers?: OwnPeers | undefined;
    /** Like `peers`, for Rookery's own packages: while it returns true, sessions get ZooKeeper's passwords. */
    readonly isTakingOver?: (() => boolean) | undefined;
  } = {},
): Promise<RunningServer> {
  let checked: Partial<ServerOptions>;
  try {
    checked = checkedOptions(options);
  } catch (error) {
    await engine.close();
    throw error;
  }
  return startServerOn(RUNTIME, engine, checked, logger, ports);
}

/** {@link startServer} with another clock. */
export async function startServerOn(
  runtime: Runtime,
  engine: StorageEngine,
  options: Partial<ServerOptions>,
  logger: Logger,
  { audit, peers: own, isTakingOver }: Parameters<typeof startServer>[3] = {},
): Promise<RunningServer> {
  const ioThreads = usableThreads(options, logger);
  const memory = memoryOfProcess();
  const budget = checkedBudget(memory, { ...options, ioThreads }, logger);
  const { options: shares, limits, largeFrameBytesMax, replyCacheBytesMax } = budget;
  const bounds = { ...budget.bounds, replyCacheBytesMax };
  const full: SettledOptions = { ...DEFAULT_OPTIONS, ...options, ...shares, ioThreads };
  const bootId = randomInt(1, 2 ** 48 - 1);
  let member: Member | undefined;
  let identity: TlsIdentity | undefined;
  let closeListener = () => {};
  try {
    identity = await clientTls(full, logger);
    if (engine.recovery.stateLost !== undefined) {
      if (full.ensemble === undefined) throw new StorageError("CORRUPT", engine.recovery.stateLost);
      // The members may have changed, and the lost state had the current ones.
      const open = { ...full, reconfigEnabled: true };
      await fetchState(engine, await meshOf(open, full.ensemble, engine, bootId, runtime, logger), runtime, logger);
    }
    const peers = own ?? (full.ensemble && (await meshOf(full, full.ensemble, engine, bootId, runtime, logger)));
    const random = { bootId, jitterSeed: randomInt(0, 2 ** 32), secret: randomBytes(32) };
    const ports = { engine, runtime, logger, ...random, audit, isTakingOver, bounds, limits };
    // A replay may wait for disk space. No port is open yet, so nothing else would keep the process running.
    const keepAlive = setInterval(() => {}, 60_000);
    const opening = Member.open(full, peers === undefined ? ports : { ...ports, peers });
    member = await opening.finally(() => clearInterval(keepAlive));
    const { base } = member;
    own?.opened(() => base.tree);
    const report = new Report(member, runtime);
    const answer: AnswerWord = (word, argument, asker) => answerWord(word, argument, asker, report);
    const largeFrames = new LargeFrames(largeFrameBytesMax, runtime);
    const listener = new Listener(member, runtime, logger, answer, identity, largeFrames, ioThreads);
    closeListener = () => listener.close();
    const bound = await listener.listen(full.ensemble === undefined ? 1 : listenAttempts(full.ensemble));
    report.clientPort = bound.plain?.port ?? -1;
    report.clientHosts = { plain: bound.plain?.address, secure: bound.secure?.address };
    report.outstandingHandshakes = () => listener.outstandingHandshakes;
    report.certificateExpiryMs = () => identity?.expiryMs ?? Number.POSITIVE_INFINITY;
    report.certificateRenewalMs = () => identity?.renewalMs ?? Number.POSITIVE_INFINITY;
    report.secureClientPort = bound.secure?.port ?? -1;
    const addresses = {
      plain: bound.plain && reachable(full.clientPortAddress, bound.plain),
      secure: bound.secure && reachable(full.secureClientPortAddress ?? full.clientPortAddress, bound.secure),
    };
    const server = running(engine, member, listener, addresses, identity, adminApiOf(report));
    const monitor = new UtilizationMonitor(runtime, logger, listener.threads?.loops ?? []);
    report.threadGauges = () => monitor.gauges;
    const watch = watchMemory(runtime, memory, (changed) => {
      logger.info({ code: "MEMORY_LIMIT_CHANGED", bytes: changed.processBytes }, "the memory limit has changed");
      const next = checkedBudget(changed, { ...options, ioThreads }, logger);
      member?.resize(next);
      largeFrames.resize(next.largeFrameBytesMax);
    });
    const stopMonitors = () => {
      monitor.stop();
      watch.stop();
    };
    server.stopped.then(stopMonitors, stopMonitors);
    return server;
  } catch (error) {
    closeListener();
    identity?.close();
    await member?.stop();
    await engine.close();
    throw error;
  }
}

function checkedBudget(memory: Memory, options: Partial<ServerOptions>, logger: Logger): MemoryBudget {
  const budget = budgetOf(memory, options);
  if (budget.excess !== undefined)
    logger.warn(
      { code: "MEMORY_OVERCOMMITTED", ...budget.excess },
      "the memory settings exceed the process's memory: it may be killed before a limit is reached",
    );
  return budget;
}

/** How many I/O threads this Node can run of those that are configured. */
function usableThreads({ ioThreads = 0 }: Partial<ServerOptions>, logger: Logger): number {
  if (ioThreads === 0 || canTransferSockets()) return ioThreads;
  logger.warn(
    { code: "IO_THREADS_UNSUPPORTED", ioThreads, node: process.versions.node },
    "ignoring ioThreads: this Node cannot transfer sockets between threads; use Node 24.24 or newer",
  );
  return 0;
}

/** The server's identity for clients over TLS; undefined if clients come without TLS. */
async function clientTls(options: SettledOptions, logger: Logger): Promise<TlsIdentity | undefined> {
  if (options.secureClientPort === undefined && !options.clientPortUnification) return undefined;
  if (isSecurePortIdle(options)) {
    logger.warn(
      { code: "SECURE_PORT_CLOSED", port: options.secureClientPort },
      "secureClientPort stays closed, because ssl.keyStore.location is not set; serving only the plaintext port",
    );
    return undefined;
  }
  const identity = await TlsIdentity.open("clients", options.tls, RUNTIME, logger);
  if (identity.material.trusted === 0 && identity.options.clientAuth !== "none") {
    const who =
      identity.options.clientAuth === "need" ? "no client can connect over TLS" : "a client's certificate is refused";
    logger.warn({ code: "TRUST_STORE_MISSING" }, `${who}: set ssl.trustStore.location, or ssl.clientAuth=none`);
  }
  return identity;
}

function reachable(asked: string, { address, port }: AddressInfo): RunningServer["address"] {
  return { host: isEveryAddress(asked) ? address : asked, port };
}

/** The default is ZooKeeper's. */
function listenAttempts({ listenAttempts = 3 }: EnsembleOptions): number {
  return listenAttempts;
}

/** Connections to the other servers of the ensemble. */
export async function meshOf(
  options: SettledOptions,
  ensemble: EnsembleOptions,
  engine: StorageEngine,
  bootId: number,
  runtime: Runtime,
  logger: Logger,
): Promise<PeerNetwork> {
  const { members } = ensemble;
  const settings = meshSettingsOf(options, ensemble, engine);
  const login = ensemble.sasl === undefined ? undefined : await PeerLogin.open(ensemble.sasl, hostsOf(members), logger);
  const security = await peerTls(ensemble, logger);
  return new PeerMesh({
    ...settings,
    ...(security && { security }),
    ...(login && { authenticate: login.authenticate, loginDemanded: login.isDemanded }),
    // Servers in the settings are admitted too: this one may have missed a reconfiguration and know an old membership.
    onMembers: (all) => login?.admit(hostsOf([...all, ...members])),
    bootId,
    listenAttempts: listenAttempts(ensemble),
    runtime,
    random: Math.random,
    logger,
  });
}

/** The server's identity for other servers over TLS; undefined if they talk without TLS. */
export async function peerTls(
  { secure = false, secureAndPlain = false, tls }: Pick<EnsembleOptions, "secure" | "secureAndPlain" | "tls">,
  logger: Logger,
): Promise<PeerSecurity | undefined> {
  if (!secure && !secureAndPlain) return undefined;
  const identity = await TlsIdentity.open("other servers", { checkClientHostNames: true, ...tls }, RUNTIME, logger);
  if (diallingOf(identity.material).trusted === 0) {
    identity.close();
    throw new StoreError(
      "TLS between servers needs a trust store with the peers' CA: set ssl.quorum.trustStore.location",
    );
  }
  return new PeerSecurity(identity, secure, secureAndPlain, RUNTIME);
}

function running(
  engine: StorageEngine,
  member: Member,
  listener: Listener,
  { plain, secure }: { readonly [K in keyof ClientAddresses]: RunningServer["address"] | undefined },
  identity: TlsIdentity | undefined,
  admin: AdminApi,
): RunningServer {
  const address = plain ?? secure;
  if (address === undefined) throw new Error("there is no client port: set clientPort or secureClientPort");
  let settle: { resolve(): void; reject(error: Error): void };
  const stopped = new Promise<void>((resolve, reject) => {
    settle = { resolve, reject };
  });
  // A program that only calls `stop()` need not handle a rejection of this promise.
  stopped.catch(() => {});
  member.onFailed = (error) => {
    listener.close();
    settle.reject(error);
  };
  // Storage may have failed while the port was being opened. Nobody was listening for that then.
  if (member.base.failure !== undefined) member.onFailed(member.base.failure);
  let stopping: Promise<void> | undefined;
  const end = (isGentle: boolean) => {
    stopping ??= (async () => {
      listener.close();
      identity?.close();
      await member.stop(isGentle);
      await listener.threads?.flushed();
      await engine.close();
      settle.resolve();
    })();
    return stopping;
  };
  const stop = () => end(true);
  return {
    address,
    secureAddress: secure,
    serving: member.roleChanges.firstServing,
    stopped,
    commit: async () => void (await member.commits.commitAcknowledged()),
    commitConfirmed: (timeoutMs) => member.commits.commitAcknowledged(timeoutMs),
    admin,
    drain: member.drainer,
    stop,
    halt: () => end(false),
    scaleConnectionLimits(factor) {
      listener.limitFactor = factor;
    },
    sendClientsAway() {
      listener.close();
      admin.shedConnections(100);
    },
    [Symbol.asyncDispose]: stop,
  };
}
