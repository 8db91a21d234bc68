/** Turns settings into a running server, and a signal into a clean stop. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { formatConfiguration, type ResolvedOptions, toOptions } from "@rookery/config";
import { DEFAULT_DATA_DIR, type EnsembleOptions, namesX509, ownOf } from "@rookery/config/internal";
import type { AuthenticationProvider, OwnPeers, RunningServer } from "@rookery/server";
import type { AuditSink } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import type { Logger } from "pino";
import type { Control } from "../control/control.ts";
import type { Replacement } from "../control/replacement.ts";
import { printError, sentence } from "../errors.ts";
import { FAILED, INVALID_INVOCATION, OK } from "../exit-codes.ts";
import type { ReadSettings } from "../read-settings.ts";
import { type OperatorPorts, openOperatorPorts } from "./admin.ts";
import { auditServerEvent, openAudit } from "./audit.ts";
import { includeInReports } from "./diagnostics.ts";
import { JaasReloader } from "./jaas-reloader.ts";
import { keepExitReasonIn } from "./log.ts";
import { loadProviders } from "./providers.ts";
import { canRewriteLines, lastingSources } from "./rewritable-lines.ts";
import { exitOnUncaughtError, firstSignal, notifySystemd, type Signal } from "./signals.ts";
import { whyNotStarted, whyRefused } from "./start-failure.ts";
import { printReadyLine } from "./startup-messages.ts";
import { answerOldServers, recordSuperseded, refuseSuperseded } from "./superseded.ts";

/** ZooKeeper's name for the file with which an operator allows a server with an empty directory to vote. */
const INITIALIZE_FILE = "initialize";

/** What a takeover needs of the member that it starts. */
export interface TakeoverHooks {
  /** The engine, which the takeover has already opened. */
  readonly engine: StorageEngine;
  /** The peer network of an observer of ZooKeeper, which prints its own start message. */
  readonly peers?: OwnPeers | undefined;
  /** False once the takeover is finished. */
  readonly isUnderWay: () => boolean;
  onStarted(server: RunningServer, ports: OperatorPorts): void;
}

/** Resolves when the server must stop. `halt` stops it without a leadership transfer, and the process goes on. */
type Stopping = Promise<Signal | "halt">;

/** Resolves to the exit code when the server has stopped. @param stopping - Default: the first signal. */
export async function serveMember(
  configuration: ReadSettings,
  logger: Logger,
  stopping?: Stopping,
  takeover?: TakeoverHooks,
  onStarted?: RunContext["onStarted"],
): Promise<number> {
  const { values, ensemble } = configuration;
  const directory = resolve(values.dataDir ?? DEFAULT_DATA_DIR);
  const options = toOptions(values);
  const jaas = new JaasReloader(configuration.logins, logger);
  const { sasl, peers } = jaas.secrets;
  let authenticationProviders: readonly AuthenticationProvider[];
  try {
    authenticationProviders = await loadProviders(configuration.logins.providers);
  } catch (error) {
    printError(sentence(error));
    return INVALID_INVOCATION;
  }
  // Listen on every address, as ZooKeeper does, unless there is neither a configuration file nor an ensemble.
  const everywhere = configuration.file !== undefined || ensemble !== undefined ? { clientPortAddress: "*" } : {};
  const x509Acls = namesX509(values.authProvider);
  const server = {
    ...everywhere,
    ...portsOf(options.server),
    ...options.server,
    sasl,
    authenticationProviders,
    x509Acls,
  };
  const vouched = existsSync(join(directory, INITIALIZE_FILE));
  // During a takeover the files are ZooKeeper's.
  const sources =
    takeover === undefined && values.reconfigEnabled === true ? lastingSources(configuration.sources) : undefined;
  const own = ensemble && { ...ensemble, vouched, sasl: peers, rewritesLines: canRewriteLines(ensemble, sources) };
  let audit: AuditSink | undefined;
  try {
    audit = await openAudit(values, logger);
  } catch (error) {
    printError(`The audit log cannot be written: ${(error as Error).message}. Choose another file with audit.file.`);
    return FAILED;
  }
  const admin = await openOperatorPorts(values, formatConfiguration(configuration), logger);
  if (stopping === undefined) exitOnUncaughtError(logger);
  const context = {
    admin,
    audit,
    storageEngine: values.storageEngine,
    stopping: stopping ?? firstSignal(),
    takeover,
    sources,
    standaloneSources: ensemble === undefined && takeover === undefined ? configuration.sources : undefined,
    onStarted,
  };
  const stopReloading = jaas.start();
  try {
    // A server whose data is replaced stops, and starts again in the same process.
    let ended: number | Replacement | undefined;
    while (typeof ended !== "number")
      ended = await runOnce(directory, { ...options, server }, own, logger, context, ended);
    return ended;
  } finally {
    stopReloading();
    await admin.stop();
    await audit?.close();
  }
}

/** As in ZooKeeper, a server with only `secureClientPort` has no plaintext port. */
function portsOf({ clientPort, secureClientPort }: ResolvedOptions["server"]): ResolvedOptions["server"] {
  return clientPort === undefined && secureClientPort !== undefined ? { clientPort: -1 } : {};
}

interface RunContext {
  readonly admin: OperatorPorts;
  readonly audit: AuditSink | undefined;
  readonly storageEngine: string | undefined;
  readonly stopping: Stopping;
  readonly takeover: TakeoverHooks | undefined;
  /** Set if a reconfig is written into the configuration files. */
  readonly sources: ReadSettings["sources"];
  /** The sources of the settings, if the server is standalone. */
  readonly standaloneSources: ReadSettings["sources"];
  readonly onStarted: ((server: RunningServer, engine: StorageEngine) => void) | undefined;
}

/**
 * @param replacement - Replaces the data before the server starts.
 * @returns The exit code, or the next replacement of the data. Undefined means that the server must start again, and
 *   fetch a peer's state.
 */
async function runOnce(
  directory: string,
  { server: options, engine: engineOptions }: ResolvedOptions,
  ensemble: EnsembleOptions | undefined,
  logger: Logger,
  { admin, audit, storageEngine, stopping, takeover, sources, standaloneSources, onStarted }: RunContext,
  replacement: Replacement | undefined,
): Promise<number | Replacement | undefined> {
  const { DEFAULT_OPTIONS } = await import("@rookery/server/internal");
  const { STATE_TABLES, startServer } = await import("@rookery/server");
  const { BackupService, openControl } = await import("../control/control.ts");
  const { takeSnapshot, watchSnapshotSpace } = await import("../control/snapshots.ts");
  const { restoreSnapshot } = await import("../control/replacement.ts");
  const { openOwnData } = await import("./own-data.ts");
  const { textOf } = await import("@rookery/server/internal");
  const stateElsewhere = (ensemble?.members.length ?? 1) > 1;
  let server: RunningServer;
  let control: Control | undefined;
  let onWanted: (replacement: Replacement) => void = () => {};
  const wanted = new Promise<Replacement>((resolve) => {
    onWanted = resolve;
  });
  try {
    const opening = { ...engineOptions, folder: directory, tables: STATE_TABLES, stateElsewhere, logger };
    const engine = takeover?.engine ?? (await openOwnData(storageEngine, opening, ensemble, options, logger));
    await keepExitReasonIn(directory, logger);
    await refuseSuperseded(directory, engine);
    const { tornAt, tornBytes, ...recovery } = engine.recovery;
    logger.info({ code: "STORAGE_READY", folder: directory, ...recovery }, "storage is open");
    if (tornAt !== undefined) {
      logger.warn(
        { code: "LOG_TAIL_TRUNCATED", tornAt, tornBytes },
        "truncated an incomplete write at the end of the log; it was never acknowledged",
      );
    }
    if (replacement !== undefined) await install(replacement, directory, engine, logger);
    const starting = startServer(
      engine,
      { ...options, dataDirectory: directory, logDirectory: engineOptions.logFolder, ensemble },
      logger,
      { audit, peers: takeover?.peers, isTakingOver: takeover?.isUnderWay },
    );
    // The server may wait for its own name or port without end, so a signal must end that wait. The data on the disk is
    // consistent at all times.
    const started = await Promise.race([starting, stopping]);
    if (typeof started === "string") {
      logger.info({ code: "SERVER_STOPPED_EARLY", signal: started }, "stopped during startup");
      return OK;
    }
    server = started;
    onStarted?.(server, engine);
    includeInReports(server);
    if (standaloneSources !== undefined) await answerOldServers(started, engine, standaloneSources, logger);
    const backups = new BackupService(engine, (timeoutMs) => started.commitConfirmed(timeoutMs), logger);
    control = await openControl(directory, backups, started.drain).catch((error: Error) => {
      logger.warn(
        { code: "CONTROL_SOCKET_FAILED", error: error.message },
        "cannot open the control socket; online backups are unavailable",
      );
      return undefined;
    });
    const snapshotSpace = watchSnapshotSpace(directory, engine, logger);
    server.stopped.then(snapshotSpace.stop, snapshotSpace.stop);
    admin.attach(
      server.admin,
      () => takeSnapshot(directory, backups).finally(snapshotSpace.resume),
      ensemble === undefined && takeover === undefined
        ? (bytes) => restoreSnapshot(directory, bytes, onWanted)
        : undefined,
    );
    if (ensemble !== undefined && sources?.file !== undefined)
      (await import("./dynamic-config-writer.ts")).followReconfigs(server, sources, logger);
    replacement?.succeeded();
    await auditServerEvent(audit, "serverStart", "success");
    if (ensemble?.vouched === true) void removeInitializeFile(server, directory, logger);
  } catch (error) {
    replacement?.failed(error as Error);
    await auditServerEvent(audit, "serverStart", "failure");
    const { code, message } = whyNotStarted(error, {
      directory,
      logDirectory: engineOptions.logFolder,
      host: options.clientPortAddress ?? DEFAULT_OPTIONS.clientPortAddress,
      port: options.clientPort ?? DEFAULT_OPTIONS.clientPort,
      own: ownOf(ensemble),
      corruptionAdvice: textOf({ problem: "", remedies: [{ action: stateElsewhere ? "replaceDisk" : "salvage" }] }),
    });
    if (message === undefined) logger.error({ code: "SERVER_START_FAILED", err: error }, "the server failed to start");
    else printError(message);
    return code;
  }
  if (replacement === undefined) {
    if (takeover?.peers === undefined) printReadyLine(server, directory, ensemble, admin);
    notifySystemd("READY=1");
  }
  logger.info({ code: "SERVER_STARTED", ...server.address }, "serving");
  takeover?.onStarted(server, admin);
  const ended = await Promise.race([stopping, server.stopped.then(none, asFailure), wanted]);
  if (typeof ended !== "string") {
    if (ended === undefined) return OK;
    const close = async () => {
      admin.detach("the server's data is being replaced");
      await control?.close();
      await server.stop();
    };
    if (!("failure" in ended)) return close().then(() => ended);
    if (ended.failure instanceof Error && ended.failure.name === "StateDiscarded") {
      logger.warn(
        { code: "STATE_DISCARDED", folder: directory },
        "discarding this server's outdated state: the disk has no space for the leader's snapshot beside it",
      );
      return close().then(none);
    }
    await recordSuperseded(directory, ended.failure, logger);
    const refusal = whyRefused(ended.failure, directory, engineOptions.logFolder);
    if (refusal !== undefined) {
      printError(refusal);
      return FAILED;
    }
    logger.error(
      { code: "SERVER_FAILED", err: ended.failure },
      "the server failed and has stopped; acknowledged writes are on disk",
    );
    return FAILED;
  }
  logger.info({ code: "SERVER_STOPPING", signal: ended }, "stopping");
  await auditServerEvent(audit, "serverStop", "invoked");
  if (ended !== "halt") notifySystemd("STOPPING=1");
  try {
    await control?.close();
    await (ended === "halt" ? server.halt() : server.stop());
    await server.stopped;
  } catch (error) {
    logger.error({ code: "SERVER_STOP_FAILED", err: error }, "the server failed during shutdown");
    return FAILED;
  }
  logger.info({ code: "SERVER_STOPPED" }, "stopped");
  return OK;
}

/** Without disk space the data stays as it was, and the server continues with it. */
async function install(
  replacement: Replacement,
  directory: string,
  engine: StorageEngine,
  logger: Logger,
): Promise<void> {
  try {
    const { path } = await replacement.install(directory, engine);
    logger.warn(
      { code: "ADMIN_RESTORE_DONE", before: path },
      "the data was replaced over the admin port; this snapshot has what was there before",
    );
  } catch (error) {
    replacement.failed(error as Error);
    logger.error(
      { code: "ADMIN_RESTORE_FAILED", error: (error as Error).message },
      "the restore failed; the data is unchanged",
    );
  }
}

/** Removes the file `initialize`. Once the server takes part, its disk records its vote. */
async function removeInitializeFile({ serving }: RunningServer, directory: string, logger: Logger): Promise<void> {
  await serving;
  try {
    await rm(join(directory, INITIALIZE_FILE), { force: true });
  } catch (error) {
    logger.warn(
      { code: "INITIALIZE_FILE_LEFT", error: (error as Error).message },
      `cannot remove the file ${INITIALIZE_FILE} from the data directory; remove it manually`,
    );
  }
}

function none(): undefined {
  return undefined;
}

function asFailure(failure: unknown): { readonly failure: unknown } {
  return { failure };
}
