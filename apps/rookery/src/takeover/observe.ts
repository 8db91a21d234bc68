/**
 * `rookery takeover observe`. The directories, the ports and the id in `zoo.cfg` are ZooKeeper's, so the observer's
 * flags replace them.
 */
import { existsSync, realpathSync } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { basename, dirname, join, resolve, sep } from "node:path";
import { toOptions, type Values } from "@rookery/config";
import { STATE_TABLES } from "@rookery/server";
import { addressesOf, DEFAULT_OPTIONS } from "@rookery/server/internal";
import { isFileManagerMetadata } from "@rookery/storage/internal";
import { lockDirectory, removeLmdbData } from "@rookery/storage-lmdb/internal";
import { type ObserverHost, observe } from "@rookery/takeover/internal";
import { openEngine } from "../engine.ts";
import { codeOf, printError, sentence } from "../errors.ts";
import { FAILED, INVALID_INVOCATION, UNABLE_TO_ACCESS_DATADIR } from "../exit-codes.ts";
import { configurationOf, type ReadSettings } from "../read-settings.ts";
import { reportOnSigquit } from "../serve/diagnostics.ts";
import { openLog } from "../serve/log.ts";
import { exitOnUncaughtError, firstSignal } from "../serve/signals.ts";
import { logSettingNotices } from "../serve/startup-messages.ts";
import { startMember } from "./host.ts";

export interface ObserveFlags {
  readonly config?: string;
  readonly myid: number;
  readonly clientPort?: number;
  readonly secureClientPort?: number;
  readonly clientPortAddress?: string;
  readonly adminPort?: number;
  readonly dataDir: string;
  readonly logLevel?: string;
}

/** Marks a data directory as an observer's, whose data may be removed. It is also the lock file. */
const MARKER = "observer.lock";

/** Resolves to the exit code. */
export async function observeZooKeeper(options: ObserveFlags): Promise<number> {
  const flags = options.logLevel === undefined ? {} : { logLevel: options.logLevel };
  const request = { flags, numberedFlags: {}, configPath: options.config, isOutsider: true, isServer: true };
  const theirs = await configurationOf(request);
  if (theirs === undefined) return INVALID_INVOCATION;
  const { ensemble } = theirs;
  if (ensemble === undefined) {
    printError(
      "An observer needs the zoo.cfg of an ensemble, with server.N lines. A standalone ZooKeeper has no quorum port.",
    );
    return INVALID_INVOCATION;
  }
  if (!hasOwnPorts(options, theirs)) return INVALID_INVOCATION;
  const directory = resolve(options.dataDir);
  const values = ownValues(theirs.values, options, directory);
  const lock = await claimDirectory(directory, theirs.values).catch((error) => {
    const why = codeOf(error) === "LOCKED" ? "Another observer is using it." : sentence(error);
    printError(`The data directory ${directory} cannot be used.\n${why} Choose another with --data-dir.`);
  });
  if (lock === undefined) return UNABLE_TO_ACCESS_DATADIR;
  const logger = openLog(values.logLevel ?? "warn");
  const stopping = firstSignal();
  const asked = new AbortController();
  void stopping.then(() => asked.abort());
  exitOnUncaughtError(logger);
  reportOnSigquit(logger);
  logSettingNotices(theirs, logger);
  const { server, engine: engineOptions } = toOptions(values);
  let hasGreeted = false;
  const host: ObserverHost = {
    id: options.myid,
    ensemble: { ...ensemble, sasl: theirs.logins.peers },
    tickTimeMs: server.tickTimeMs ?? DEFAULT_OPTIONS.tickTimeMs,
    reconfigEnabled: server.reconfigEnabled === true,
    comparesDigests: values["takeover.compareDigests"] ?? true,
    directory,
    logger,
    async emptyEngine() {
      await removeLmdbData(directory);
      return openEngine(undefined, {
        ...engineOptions,
        folder: directory,
        tables: STATE_TABLES,
        sid: options.myid,
        logger,
      });
    },
    async startMember(engine, own, peers) {
      const member = await startMember({ ...theirs, values, ensemble: own }, engine, logger, stopping, peers);
      if (typeof member === "number" || hasGreeted) return member;
      hasGreeted = true;
      const ports = [options.clientPort, options.secureClientPort && `${options.secureClientPort} (TLS)`];
      const where = ports.filter((port) => port !== undefined).join(" and ");
      process.stdout.write(`Rookery observes ZooKeeper, takes clients on port ${where} and stops on Ctrl+C.\n`);
      return member;
    },
  };
  try {
    return await observe(host, asked.signal);
  } catch (error) {
    if (codeOf(error) === "") throw error;
    printError(sentence(error));
    return FAILED;
  } finally {
    await removeLmdbData(directory);
    await lock.release();
  }
}

function ownValues(theirs: Values, options: ObserveFlags, directory: string): Values {
  const { clientPort, secureClientPort, clientPortAddress, adminPort } = options;
  const own = {
    ...theirs,
    ...(clientPortAddress && { clientPortAddress, secureClientPortAddress: clientPortAddress }),
    myid: options.myid,
    dataDir: directory,
    dataLogDir: undefined,
    storageEngine: undefined,
    clientPort,
    secureClientPort,
    "admin.enableServer": adminPort !== undefined,
    "admin.serverPort": adminPort,
    "metricsProvider.className": false,
    // The audit log goes to the observer's own output.
    "audit.file": undefined,
    // ZooKeeper's leader supports neither.
    clickhouseExtensions: false,
    autoJoin: false,
  };
  return Object.fromEntries(Object.entries(own).filter(([, value]) => value !== undefined)) as Values;
}

/** A ZooKeeper server that restarts on this host must find its ports free. Prints the reason if it returns false. */
function hasOwnPorts(
  { clientPort, secureClientPort, adminPort }: ObserveFlags,
  { values, ensemble }: ReadSettings,
): boolean {
  if (clientPort === undefined && secureClientPort === undefined) {
    printError("The observer needs a port for clients: give --client-port or --secure-client-port.");
    return false;
  }
  const theirs = [
    values.clientPort,
    values.secureClientPort,
    values["admin.enableServer"] === false ? undefined : (values["admin.serverPort"] ?? 8080),
    values["metricsProvider.className"] === true ? (values["metricsProvider.httpPort"] ?? 7000) : undefined,
    values["metricsProvider.httpsPort"],
    ...(ensemble?.members ?? []).flatMap((member) => [
      member.clientPort,
      member.secureClientPort,
      ...addressesOf(member).flatMap(({ peerPort, electionPort }) => [peerPort, electionPort]),
    ]),
  ];
  const taken = [clientPort, secureClientPort, adminPort].find((port) => port !== undefined && theirs.includes(port));
  if (taken !== undefined) printError(`Port ${taken} is configured for ZooKeeper. Choose another for the observer.`);
  return taken === undefined;
}

async function claimDirectory(directory: string, { dataDir, dataLogDir }: Values) {
  const own = join(realPathOf(directory), sep);
  const theirs = [dataDir, dataLogDir].flatMap((path) =>
    path === undefined ? [] : join(realPathOf(resolve(path)), sep),
  );
  if (theirs.some((path) => own.startsWith(path))) throw new Error("it is ZooKeeper's");
  if (theirs.some((path) => path.startsWith(own))) throw new Error("it contains a directory of ZooKeeper's");
  // Only the owner may enter, since the copy has all data regardless of its ACLs.
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const names = (await readdir(directory)).filter((name) => name !== "lost+found" && !isFileManagerMetadata(name));
  if (names.length > 0 && !names.includes(MARKER)) throw new Error("it is not empty, and no observer has made it");
  await mkdir(join(directory, MARKER), { recursive: true });
  return lockDirectory(join(directory, MARKER));
}

/** The path without links, as far as it exists. */
function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
}
