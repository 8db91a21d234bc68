/** Implements the `Host` of `@rookery/takeover`: this server's settings, engine, ports and member. */

import { resolve } from "node:path";
import { connect } from "@rookery/client";
import { type SettingKey, toOptions } from "@rookery/config";
import {
  DEFAULT_DATA_DIR,
  DEFAULT_ENGINE,
  isPropertyName,
  isSecret,
  isSetting,
  listOfKey,
  namesX509,
} from "@rookery/config/internal";
import { propertyOf, wordsOf } from "@rookery/config/internal/text";
import { ask } from "@rookery/protocol/internal";
import { type OwnPeers, type RunningServer, STATE_TABLES } from "@rookery/server";
import { DEFAULT_OPTIONS } from "@rookery/server/internal";
import { addressesOf, connectOptionsOf } from "@rookery/shell/internal";
import type { StorageEngine } from "@rookery/storage";
import { removeLmdbData } from "@rookery/storage-lmdb/internal";
import type { Host, Member, Settings } from "@rookery/takeover";
import { TakeoverError } from "@rookery/takeover";
import { oldServer, openPeerProbe, REAL_FILES } from "@rookery/takeover/internal";
import type { Logger } from "pino";
import { BackupService, openControl } from "../control/control.ts";
import { engineNameIn, openEngine } from "../engine.ts";
import { configurationOf, type ReadSettings, type SettingsRequest } from "../read-settings.ts";
import type { OperatorPorts } from "../serve/admin.ts";
import { serveMember } from "../serve/member.ts";
import type { Signal } from "../serve/signals.ts";
import { Progress } from "../stored-data/progress.ts";
import { importElsewhere, logProgress } from "./importer.ts";
import { showProgress } from "./ports.ts";
import { connectionFactsOf, memberLimitsOf, tryStart } from "./readiness.ts";

const ANSWER_MS = 1500;
/** The session timeout. It outlasts the rollback of a large tree, if the servers grant it. */
const SESSION_MS = 20_000;

/** @param stopping - Resolves when the program is asked to stop. */
export async function hostOf(
  request: SettingsRequest,
  first: ReadSettings,
  logger: Logger,
  stopping: Promise<Signal>,
): Promise<Host> {
  let configuration = first;
  const { values } = first;
  if ((values.storageEngine ?? DEFAULT_ENGINE) !== DEFAULT_ENGINE)
    throw new TakeoverError(
      "REFUSED",
      "A takeover needs the default storage engine. Unset storageEngine, or use `rookery import`.",
    );
  const client = await connectOptionsOf(values["takeover.clientConfig"], process.env, ownPrincipal(first)).catch(
    (error: Error) => {
      throw new TakeoverError("REFUSED", error.message);
    },
  );
  const isSecure = client.tls !== undefined;
  const security = isSecure ? "tls" : client.sasl === undefined ? undefined : "sasl";
  let settings = settingsOf(first, security);
  if (!isSecure && values.clientPort === undefined && values.secureClientPort !== undefined) {
    throw new TakeoverError(
      "REFUSED",
      "ZooKeeper accepts only TLS clients, and Rookery must connect as one. Set takeover.clientConfig to a client configuration file.",
    );
  }
  const progress = new Progress("reading");
  const engineOptions = () => ({
    ...toOptions(configuration.values).engine,
    folder: settings.dataDir,
    tables: STATE_TABLES,
    sid: settings.sid,
  });
  return {
    get settings() {
      return settings;
    },
    files: REAL_FILES,
    old: oldServer(() => settings, isSecret),
    logger,
    steps: progress.begin,
    loggedSteps: (what, totalBytes) =>
      new Progress(what, undefined, (line) => logProgress(logger, line)).begin(what, totalBytes),
    say(line) {
      progress.end();
      process.stdout.write(`${line}\n`);
    },
    async reread() {
      const read = await configurationOf(request);
      const next = read && settingsOf(read, security);
      if (read === undefined || next === undefined)
        throw new Error("the configuration is no longer valid. See Rookery's log");
      if (next.dataDir !== settings.dataDir || next.sid !== settings.sid || next.login !== settings.login)
        throw new Error("dataDir, myid or takeover.credentials has changed. Restart Rookery");
      [configuration, settings] = [read, next];
    },
    flagsMissing: (command) => flagsMissing(command, configuration),
    openEngine: () => openEngine(undefined, { ...engineOptions(), stateElsewhere: false, logger }),
    hasData: () => engineNameIn(settings.dataDir) !== undefined,
    removeData: () => removeLmdbData(settings.dataDir),
    importBase: (cutover, signal) => importElsewhere({ settings, cutover, engine: engineOptions() }, logger, signal),
    connect(addresses, signal, connectTimeoutMs) {
      const auth = settings.login === undefined ? [] : [{ scheme: "digest", credentials: settings.login }];
      return connect([...addresses], { ...client, auth, sessionTimeoutMs: SESSION_MS, connectTimeoutMs, signal });
    },
    ask(address, word) {
      const [endpoint = { host: address, port: 0 }] = addressesOf(address);
      return ask(endpoint, word, {
        timeoutMs: ANSWER_MS,
        tls: typeof client.tls === "object" ? client.tls : undefined,
      });
    },
    show: (progress) => showProgress(configuration, progress, logger),
    async offer(engine, commit) {
      const control = await openControl(settings.dataDir, new BackupService(engine, commit));
      return () => control.close();
    },
    tryStart: (testClient) => tryStart(configuration, testClient),
    memberLimits: () => memberLimitsOf(configuration),
    async openPeerProbe() {
      const { ensemble, logins } = configuration;
      return ensemble && openPeerProbe({ ...ensemble, sasl: logins.peers });
    },
    startMember: (engine) => startMember(configuration, engine, logger, stopping),
  };
}

/** This host's server and the test servers are reached by an address, which does not reveal their principal. */
function ownPrincipal({ values, logins }: ReadSettings): ReadonlyMap<string, string> {
  const principal = logins.sasl?.kerberos?.principal;
  const hosts = ["127.0.0.1", values.clientPortAddress, values.secureClientPortAddress];
  return new Map(hosts.flatMap((host) => (host === undefined || principal === undefined ? [] : [[host, principal]])));
}

function settingsOf(
  { values, ensemble, logins, origins }: ReadSettings,
  clientSecurity: Settings["clientSecurity"],
): Settings {
  const { clientPort = DEFAULT_OPTIONS.clientPort, clientPortAddress = "*", secureClientPort } = values;
  const hasTls = secureClientPort !== undefined || toOptions(values).server.clientPortUnification === true;
  const providers = logins.providers.length === 0 ? [] : ["*"];
  const jvmFlags = wordsOf(values["takeover.jvmFlags"] ?? "");
  // ZooKeeper reads neither Rookery's flags nor its environment variables, and jute.maxbuffer not from zoo.cfg.
  const comesFrom = (key: SettingKey, ...sources: string[]) => sources.includes(origins.get(key)?.source ?? "");
  const { frameBytesMax } = comesFrom("jute.maxbuffer", "jvm") ? toOptions(values).server : DEFAULT_OPTIONS;
  return {
    dataDir: resolve(values.dataDir ?? DEFAULT_DATA_DIR),
    dataLogDir: values.dataLogDir && resolve(values.dataLogDir),
    sid: ensemble?.sid ?? 1,
    members: ensemble?.members ?? [],
    clientPlace:
      clientSecurity === "tls" && secureClientPort !== undefined
        ? { host: values.secureClientPortAddress ?? "*", port: secureClientPort }
        : { host: clientPortAddress, port: clientPort },
    clientSecurity,
    dynamicConfigFile: values.dynamicConfigFile && resolve(values.dynamicConfigFile),
    login: values["takeover.credentials"],
    stopCommand: values["takeover.stopCommand"],
    startCommand: values["takeover.startCommand"],
    jvmFlags,
    triesLoad: values["takeover.testLoad"],
    hasTestLoadSidecar: values["takeover.testLoadSidecar"],
    comparesDigests: values["takeover.compareDigests"] ?? true,
    flushes: values.forceSync !== "no",
    hasTtl: values.extendedTypesEnabled === true && comesFrom("extendedTypesEnabled", "jvm", "file"),
    isQuorumSecure: ensemble?.secure === true,
    schemes: [
      "world",
      "digest",
      "ip",
      ...(hasTls || namesX509(values.authProvider) ? ["x509"] : []),
      ...(logins.sasl === undefined ? [] : ["sasl"]),
      ...providers,
    ],
    frameBytesMax: frameBytesMax ?? DEFAULT_OPTIONS.frameBytesMax,
  };
}

function flagsMissing(command: readonly string[], { origins }: ReadSettings): readonly string[] {
  return command.flatMap((word) => {
    const [name = ""] = propertyOf(word) ?? [];
    const bare = name.replace(/^zookeeper\./, "");
    const key = listOfKey(bare) ?? bare;
    // Rookery supports TTL znodes by default.
    if (!isSetting(key) || !isPropertyName(name) || origins.has(key) || key === "extendedTypesEnabled") return [];
    return [`-D${name}`];
  });
}

export async function startMember(
  configuration: ReadSettings,
  engine: StorageEngine,
  logger: Logger,
  stopping: Promise<Signal>,
  peers?: OwnPeers,
): Promise<Member | number> {
  let halt = () => {};
  const halted = new Promise<"halt">((resolve) => {
    halt = () => resolve("halt");
  });
  type Started = { readonly server: RunningServer; readonly ports: OperatorPorts };
  let onStarted: (started: Started) => void = () => {};
  const started = new Promise<Started>((resolve) => {
    onStarted = resolve;
  });
  // A server closes its engine when it stops. The rollback reads the log after that, and opening it again would
  // lengthen the pause.
  const { close } = engine;
  engine.close = async () => {};
  let isFinished = false;
  const takeover = {
    engine,
    peers,
    isUnderWay: () => !isFinished,
    onStarted: (server: RunningServer, ports: OperatorPorts) => onStarted({ server, ports }),
  };
  const ended = serveMember(configuration, logger, Promise.race([stopping, halted]), takeover).finally(() => {
    engine.close = close;
  });
  const first = await Promise.race([started, ended]);
  if (typeof first === "number") return first;
  const { server, ports } = first;
  const { admin } = server;
  return {
    ended,
    facts() {
      const { mode, zxid, znodes, connections } = admin.server();
      return {
        mode: admin.serving && mode !== "read-only" ? mode : undefined,
        zxid,
        znodes,
        connections,
        sessions: admin.sessions(),
      };
    },
    connectionFacts: () => connectionFactsOf(admin, configuration),
    commit: () => server.commit(),
    scaleConnectionLimits: (factor) => server.scaleConnectionLimits(factor),
    onFinished() {
      isFinished = true;
    },
    async closePorts() {
      server.sendClientsAway();
      await ports.stop();
    },
    async stop() {
      halt();
      await ended;
    },
  };
}
