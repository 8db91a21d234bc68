/** `rookery serve`: turns settings into a running server, and a signal into a clean stop. */
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { access, constants, mkdir, readdir, readFile, rm, stat } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import type { AuditSink, AuthenticationProvider, RunningServer } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import picocolors from "picocolors";
import { type DestinationStream, destination, type Logger, pino, stdTimeFunctions } from "pino";
import { type OperatorPorts, openOperatorPorts } from "./admin.ts";
import { slipIn, unquoted } from "./as-typed.ts";
import { openAudit, tellServer } from "./audit.ts";
import type { Control } from "./backup/control.ts";
import { DRAFT } from "./backup/draft.ts";
import type { Replacement } from "./backup/replacement.ts";
import { CONFIG_VARIABLE, type Configuration, configure, DEV_VARIABLE } from "./configuration.ts";
import { openEngine } from "./engine.ts";
import { loadProviders } from "./providers.ts";
import { discreet, type FileRead, type Given, isSecret, type Problem, type Said } from "./said.ts";
import { type EnsembleMember, type EnsembleOptions, idOf, joined } from "./server-line.ts";
import type { Setting } from "./settings/setting.ts";
import { DEFAULT_DATA_DIR } from "./settings/where.ts";
import { SETTING_KEYS, SETTINGS, type Wired, wired } from "./settings.ts";
import { decodeText, type TextFile } from "./text-file.ts";

export interface ServeRequest {
  readonly flags: Said["flags"];
  readonly numberedFlags: Said["numberedFlags"];
  readonly configPath: string | undefined;
  readonly showConfig: boolean;
}

/** The exit codes, as in ZooKeeper's ExitCode where it has them. */
const OK = 0;
const FAILED = 1;
const INVALID_INVOCATION = 2;
const UNABLE_TO_ACCESS_DATADIR = 3;

/** ZooKeeper's name for the file by which an operator vouches that a server with an empty folder may vote. */
const VOUCHED_FILE = "initialize";

/** Resolves to the exit code when the server has stopped. */
export async function serve(request: ServeRequest): Promise<number> {
  const configuration = await configurationOf(request);
  if (configuration === undefined) return INVALID_INVOCATION;
  if (request.showConfig) {
    process.stdout.write(shown(configuration));
    return OK;
  }
  const logger = openLog(configuration.values.logLevel ?? "warn", standardError());
  announce(configuration, logger);
  const folder = resolve(configuration.values.dataDir ?? DEFAULT_DATA_DIR);
  const obstacle = await prepareFolder(folder, configuration.values["datadir.autocreate"] ?? true);
  if (obstacle !== undefined) {
    complain(obstacle);
    return UNABLE_TO_ACCESS_DATADIR;
  }
  const { values, ensemble } = configuration;
  const options = wired(values);
  const { sasl, peers, providers } = configuration.logins;
  let authenticationProviders: readonly AuthenticationProvider[];
  try {
    authenticationProviders = await loadProviders(providers);
  } catch (error) {
    complain(sentence(error));
    return INVALID_INVOCATION;
  }
  // Listen on every address, as ZooKeeper does, unless somebody only tries a server.
  const everywhere = configuration.file !== undefined || ensemble !== undefined ? { clientPortAddress: "*" } : {};
  const server = { ...everywhere, ...portsOf(options.server), ...options.server, sasl, authenticationProviders };
  const vouched = existsSync(join(folder, VOUCHED_FILE));
  const own = ensemble === undefined ? undefined : { ...ensemble, vouched, sasl: peers };
  let audit: AuditSink | undefined;
  try {
    audit = await openAudit(values, logger);
  } catch (error) {
    complain(`The audit log cannot be written: ${(error as Error).message}. Choose another file with audit.file.`);
    return FAILED;
  }
  const admin = await openOperatorPorts(values, shown(configuration), logger);
  try {
    return await runServer(folder, { ...options, server }, own, logger, {
      admin,
      audit,
      storageEngine: values.storageEngine,
    });
  } finally {
    await admin.stop();
    await audit?.close();
  }
}

/** As with ZooKeeper, a server with a port for TLS and no other has no port without TLS. */
function portsOf({ clientPort, secureClientPort }: Wired["server"]): Wired["server"] {
  return clientPort === undefined && secureClientPort !== undefined ? { clientPort: -1 } : {};
}

/** The settings from flags, variables and a file. Undefined if they cannot be used; the operator has been told why then. */
export async function configurationOf({
  flags,
  numberedFlags = {},
  configPath: said,
}: Omit<ServeRequest, "showConfig">): Promise<(Configuration & { readonly file: Said["file"] }) | undefined> {
  const configPath = unquoted(said ?? process.env[CONFIG_VARIABLE] ?? "") || undefined;
  let file: Said["file"];
  if (configPath !== undefined) {
    const read = await readConfig(configPath);
    if (read === undefined) return undefined;
    file = { path: configPath, ...read };
  }
  const outcome = configure({ flags, numberedFlags, variables: process.env, file, read: readIfThere, holdsData });
  if (outcome.ok) return { ...outcome.configuration, file };
  complain(explain(outcome.problems));
  return undefined;
}

interface Surroundings {
  readonly admin: OperatorPorts;
  readonly audit: AuditSink | undefined;
  readonly storageEngine: string | undefined;
}

/** Resolves to the exit code. A server whose data is replaced stops, and starts again in the same process. */
async function runServer(
  folder: string,
  options: Wired,
  ensemble: EnsembleOptions | undefined,
  logger: Logger,
  surroundings: Surroundings,
): Promise<number> {
  const stopping = firstSignal();
  exitOnSurprise(logger);
  let ended: number | Replacement | undefined;
  while (typeof ended !== "number")
    ended = await runOnce(folder, options, ensemble, logger, surroundings, stopping, ended);
  return ended;
}

/**
 * @param replacement - Takes the place of the data before the server starts.
 * @returns The exit code, or what is to take the place of the data now.
 */
async function runOnce(
  folder: string,
  { server: options, engine: engineOptions }: Wired,
  ensemble: EnsembleOptions | undefined,
  logger: Logger,
  { admin, audit, storageEngine }: Surroundings,
  stopping: Promise<"SIGTERM" | "SIGINT">,
  replacement: Replacement | undefined,
): Promise<number | Replacement> {
  const { DEFAULT_OPTIONS, STATE_TABLES, startServer } = await import("@rookery/server");
  const { Backed, openControl } = await import("./backup/control.ts");
  const { takeSnapshot, watchCopies } = await import("./backup/snapshots.ts");
  const { restoreSnapshot } = await import("./backup/replacement.ts");
  let server: RunningServer;
  let control: Control | undefined;
  let onWanted: (replacement: Replacement) => void = () => {};
  const wanted = new Promise<Replacement>((resolve) => {
    onWanted = resolve;
  });
  try {
    // A server that runs alone is member 1. So its folder can later become that of an ensemble's first server, and of no other.
    const sid = ensemble?.sid ?? 1;
    const stateElsewhere = (ensemble?.members.length ?? 1) > 1;
    const engine = await openEngine(storageEngine, {
      ...engineOptions,
      folder,
      tables: STATE_TABLES,
      sid,
      stateElsewhere,
      logger,
    });
    const { tornAt, tornBytes, ...recovery } = engine.recovery;
    logger.info({ folder, ...recovery }, "storage is open");
    if (tornAt !== undefined) {
      logger.warn({ tornAt, tornBytes }, "cut an unfinished write off the log; nobody was told that it had succeeded");
    }
    if (replacement !== undefined) await install(replacement, folder, engine, logger);
    const starting = startServer(
      engine,
      { ...options, dataFolder: folder, logFolder: engineOptions.logFolder, ensemble },
      logger,
      { audit },
    );
    // The server may wait for its own name or port without end, so a signal must end that wait. The data on the disk is whole at any
    // moment.
    const started = await Promise.race([starting, stopping]);
    if (typeof started === "string") {
      logger.info({ signal: started }, "stopped before it served");
      return OK;
    }
    server = started;
    const backed = new Backed(engine, (patienceMs) => started.commitConfirmed(patienceMs));
    control = await openControl(folder, backed).catch((error: Error) => {
      logger.warn({ error: error.message }, "backups of this server can only be taken while it is stopped");
      return undefined;
    });
    const endWatching = watchCopies(folder, engine, logger);
    server.stopped.then(endWatching, endWatching);
    admin.attach(
      server.admin,
      () => takeSnapshot(folder, backed),
      ensemble === undefined ? (bytes) => restoreSnapshot(bytes, onWanted) : undefined,
    );
    replacement?.succeeded();
    await tellServer(audit, "serverStart", "success");
    if (ensemble?.vouched === true) void forgetVouching(server, folder, logger);
  } catch (error) {
    replacement?.failed(error as Error);
    await tellServer(audit, "serverStart", "failure");
    const { code, message } = whyNotStarted(error, {
      folder,
      host: options.clientPortAddress ?? DEFAULT_OPTIONS.clientPortAddress,
      port: options.clientPort ?? DEFAULT_OPTIONS.clientPort,
      own: ownOf(ensemble),
    });
    if (message === undefined) logger.error({ err: error }, "the server could not start");
    else complain(message);
    return code;
  }
  if (replacement === undefined) {
    greet(server, folder, ensemble, admin);
    notifySystemd("READY=1");
  }
  logger.info(server.address, "serving");
  const ended = await Promise.race([stopping, server.stopped.then(none, asFailure), wanted]);
  if (typeof ended !== "string") {
    if (ended === undefined) return OK;
    if (!("failure" in ended)) {
      admin.detach("the server's data is being replaced");
      await control?.close();
      await server.stop();
      return ended;
    }
    const refusal = whyRefused(ended.failure, folder);
    if (refusal !== undefined) {
      complain(refusal);
      return FAILED;
    }
    logger.error({ err: ended.failure }, "the server failed and has stopped; what was acknowledged is on disk");
    return FAILED;
  }
  logger.info({ signal: ended }, "stopping");
  await tellServer(audit, "serverStop", "invoked");
  notifySystemd("STOPPING=1");
  try {
    await control?.close();
    await server.stop();
    await server.stopped;
  } catch (error) {
    logger.error({ err: error }, "the server failed while it stopped");
    return FAILED;
  }
  logger.info({}, "stopped");
  return OK;
}

/** Without room on the disk the data stays as it was, and the server goes on with it. */
async function install(replacement: Replacement, folder: string, engine: StorageEngine, logger: Logger): Promise<void> {
  try {
    const { path } = await replacement.install(folder, engine);
    logger.warn({ before: path }, "the data was replaced over the admin port; this snapshot has what was there before");
  } catch (error) {
    replacement.failed(error as Error);
    logger.error({ error: (error as Error).message }, "the data could not be replaced, and stays as it was");
  }
}

/** Removes the file with which the operator vouched for the server. Once the server takes part, its disk speaks for itself. */
async function forgetVouching({ serving }: RunningServer, folder: string, logger: Logger): Promise<void> {
  await serving;
  try {
    await rm(join(folder, VOUCHED_FILE), { force: true });
  } catch (error) {
    logger.warn(
      { error: (error as Error).message },
      `remove ${VOUCHED_FILE} from the data folder: it is not needed any more`,
    );
  }
}

function none(): undefined {
  return undefined;
}

function asFailure(failure: unknown): { readonly failure: unknown } {
  return { failure };
}

function ownOf(ensemble: EnsembleOptions | undefined): EnsembleMember | undefined {
  return ensemble?.members.find(({ sid }) => sid === ensemble.sid);
}

/**
 * Resolves with the first SIGTERM or SIGINT. A second one ends the process at once, since somebody who asks twice wants that. A server that
 * `rookery dev` has started stops with it, however that ended.
 */
function firstSignal(): Promise<"SIGTERM" | "SIGINT"> {
  return new Promise((resolve) => {
    let asked = false;
    const onSignal = (signal: "SIGTERM" | "SIGINT") => {
      if (asked) process.exit(signal === "SIGTERM" ? 143 : 130);
      asked = true;
      resolve(signal);
    };
    process.on("SIGTERM", onSignal);
    process.on("SIGINT", onSignal);
    if (process.env[DEV_VARIABLE] !== undefined) process.once("disconnect", () => onSignal("SIGTERM"));
  });
}

/**
 * Ends the process after an error that nobody expected. It may be a bug, or one of the rejections that lmdb raises beside the one that its
 * caller sees (a full disk). In either case memory may no longer match the disk, and only a new start makes sure that it does.
 */
function exitOnSurprise(logger: Logger): void {
  const onSurprise = (error: unknown) => {
    logger.error({ err: error }, "something failed that nothing was prepared for; the process ends");
    process.exit(FAILED);
  };
  process.on("uncaughtException", onSurprise);
  process.on("unhandledRejection", onSurprise);
}

/** Prints one line for people. Everything else that the server says is a log line. */
function greet(
  { address, secureAddress }: RunningServer,
  folder: string,
  ensemble: EnsembleOptions | undefined,
  admin: OperatorPorts,
): void {
  const { bold } = picocolors.createColors(colour(process.stdout));
  const plain = address === secureAddress ? [] : [bold(joined(address.host, address.port))];
  const secure = secureAddress && `${bold(joined(secureAddress.host, secureAddress.port))} (TLS)`;
  const where = [...plain, ...(secure === undefined ? [] : [secure])].join(" and ");
  const data = relative(process.cwd(), folder);
  const shortest = data !== "" && !data.startsWith("..") ? `./${data}` : folder;
  const own = ownOf(ensemble);
  const who = own === undefined ? "" : `, server ${idOf(own)} of ${ensemble?.members.length},`;
  process.stdout.write(`Rookery${who} listens on ${where}, keeps its data in ${shortest} and stops on Ctrl+C.\n`);
  // Only for people, since programs read one line from standard output.
  const { consoleAddress, consoleScheme } = admin;
  if (consoleAddress === undefined || process.stderr.isTTY !== true) return;
  const { host, port } = consoleAddress;
  const place = host === "0.0.0.0" || host === "::" ? "127.0.0.1" : host;
  process.stderr.write(`Its console is ${consoleScheme}://${joined(place, port)}/\n`);
}

/** Log lines that cannot be written, as on a full disk, are kept up to a bound. Beyond that they are lost, and the server goes on. */
function standardError(): DestinationStream {
  const stream = destination({ dest: 2, sync: true, maxLength: LOG_BYTES_WAITING_MAX });
  stream.on("error", () => {});
  return stream;
}

const LOG_BYTES_WAITING_MAX = 1 << 20;

function openLog(level: string, stream: DestinationStream): Logger {
  const formatters = { level: (label: string) => ({ level: label }) };
  return pino({ level, base: { pid: process.pid }, timestamp: stdTimeFunctions.isoTime, formatters }, stream);
}

function announce(configuration: Configuration, logger: Logger): void {
  for (const warning of configuration.warnings) logger.warn({}, warning);
  for (const idle of configuration.withoutEffect) logger[idle.harmless === true ? "info" : "warn"]({}, idleLine(idle));
}

async function readConfig(path: string): Promise<TextFile | undefined> {
  try {
    return decodeText(await readFile(path));
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    const slip = slipIn(path);
    complain(`The configuration file ${path} cannot be read: ${reason}${slip === undefined ? "" : `; ${slip}`}.`);
    return undefined;
  }
}

/** Reads a file that a setting names. */
function readIfThere(path: string): FileRead {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    return { text: undefined, missing: codeOf(error) === "ENOENT", reason };
  }
}

/** Whether a folder is the data folder of a server. Such a folder has a log. */
function holdsData(folder: string): boolean {
  return existsSync(join(folder, "log"));
}

/** Why the folder cannot be used, and what to do. Undefined if it can. */
async function prepareFolder(folder: string, make: boolean): Promise<string | undefined> {
  try {
    if (make) await mkdir(folder, { recursive: true });
    if (!(await stat(folder)).isDirectory())
      return `The data folder ${folder} is not a folder. Choose another with --data-dir.`;
    await access(folder, constants.R_OK | constants.W_OK | constants.X_OK);
    const names = await readdir(folder);
    if (names.includes(DRAFT)) {
      return (
        `The data folder ${folder} holds a restore or an import that was not finished (${DRAFT}).\n` +
        "Run that command again: it begins anew. Or empty the folder, but for myid."
      );
    }
    if (names.includes("version-2") && !names.includes("log")) {
      return (
        `The data folder ${folder} holds ZooKeeper's data (version-2), which this server does not serve as it is.\n` +
        `Copy it into a new folder: rookery import ${folder} --data-dir NEW. Then start with --data-dir NEW.`
      );
    }
    return undefined;
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    const hint =
      codeOf(error) === "ENOENT" ? "Make it, or let datadir.autocreate be true." : "Choose another with --data-dir.";
    return `The data folder ${folder} cannot be used: ${reason}.\n${hint}`;
  }
}

/** Why the system refuses a path, by the code of its error. */
export const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "it does not exist",
  EACCES: "this user may not",
  EPERM: "this user may not",
  EISDIR: "it is a folder",
  EEXIST: "a file of that name is in the way",
  ENOTDIR: "a part of its path is a file",
  EROFS: "the file system is read-only",
  ENOSPC: "the disk is full",
};

/** The folder, address and port that the server tried to start with. */
export interface Attempt {
  readonly folder: string;
  readonly host: string;
  readonly port: number;
  /** The server's own line of the ensemble. Undefined if the server runs alone. */
  readonly own: EnsembleMember | undefined;
}

/** The exit code, and what to tell the operator. Without a message nobody foresaw the error, and the log should have all of it. */
export function whyNotStarted(
  error: unknown,
  { folder, host, port, own }: Attempt,
): { readonly code: number; readonly message: string | undefined } {
  const peer = own !== undefined && portOf(error) === own.peerPort && own.peerPort !== port ? own : undefined;
  const tried = portOf(error) ?? port;
  const flag = tried === port ? "--client-port" : "--secure-client-port";
  switch (codeOf(error)) {
    case "EADDRINUSE":
      return failed(
        peer === undefined
          ? `Port ${tried} on ${host} is taken by another program, perhaps another server.\n` +
              `Stop that one, or choose another port: rookery serve ${flag} ${tried < 65_535 ? tried + 1 : tried - 1}`
          : `Port ${peer.peerPort} on ${peer.host}, for the other servers, is taken by another program.\n` +
              `Stop that one, or choose another first port in server.${idOf(peer)}, on every server of the ensemble.`,
      );
    case "EACCES":
      if ((error as NodeJS.ErrnoException).syscall !== "listen") break;
      return failed(
        peer === undefined
          ? `This user may not listen on port ${tried}. Choose one above 1023 with ${flag}.`
          : `This user may not listen on port ${peer.peerPort}. Choose one above 1023 in server.${idOf(peer)}, on every server.`,
      );
    case "EADDRNOTAVAIL":
    case "ENOTFOUND":
    case "EAI_AGAIN":
    case "EINVAL":
      return failed(
        peer === undefined
          ? `${host} is not an address of this machine, so the server cannot listen on it.\n${
              own?.clientHost === host
                ? `Choose another behind the semicolon of server.${idOf(own)}, on every server; 0.0.0.0 is all of them.`
                : "Choose another with --client-port-address; 0.0.0.0 is all of them."
            }`
          : `${peer.host} is not an address of this machine, so server.${idOf(peer)} cannot listen on it for the others.\n` +
              "Is this the right myid? A name that is published later is waited for with --election-port-bind-retry=0;\n" +
              "behind a translated address, --quorum-listen-on-all-ips listens on all there are.",
      );
    case "EMFILE":
      return failed(
        "This process may open too few files. Raise the limit: ulimit -n 1024, or LimitNOFILE= of the systemd unit.",
      );
    case "LOCKED":
    case "UNUSABLE":
    case "NEWER_FORMAT":
      return {
        code: UNABLE_TO_ACCESS_DATADIR,
        message: `The data folder ${folder} cannot be used.\n${sentence(error)}${whose()}`,
      };
    case "TLS":
      return failed(`The server cannot speak TLS with its settings.\n${sentence(error)}`);
    case "SASL_SETUP":
      return { code: INVALID_INVOCATION, message: sentence(error) };
    case "CORRUPT":
    case "FULL":
    case "FAILED":
      return failed(`The server cannot start from its data in ${folder}.\n${sentence(error)}`);
  }
  return { code: FAILED, message: whyRefused(error, folder) };

  function failed(message: string) {
    return { code: FAILED, message };
  }

  /**
   * Storage only knows the numbers of members. This says what makes this server the member that it is, and which member a server alone
   * counts as.
   */
  function whose(): string {
    const owner = /belongs to member (\d+)/.exec((error as Error).message)?.[1];
    if (owner === undefined) return "";
    if (own === undefined) {
      return (
        "\nThis server has no server.N lines, so it runs alone and counts as member 1.\n" +
        "If it is one of an ensemble, give it the server.N lines of that; if not, choose its own folder with --data-dir."
      );
    }
    const wrong =
      `\nThis server is member ${own.sid} of its ensemble, as its myid says.\n` +
      "If this folder is the right one, correct myid; if not, choose this server's own with --data-dir.";
    return owner === "1"
      ? `${wrong}\nThe data of a server that ran alone counts as member 1's: in an ensemble only server.1 can go on with it.`
      : wrong;
  }
}

/** Why consensus does not let this server take part with its disk, for the operator. Undefined for any other failure. */
function whyRefused(error: unknown, folder: string): string | undefined {
  return ["emptied", "rolledBack", "diverged"].includes(codeOf(error))
    ? `The server cannot take part in its ensemble with its data in ${folder}.\n${sentence(error)}`
    : undefined;
}

function portOf(error: unknown): number | undefined {
  return error instanceof Error && "port" in error && typeof error.port === "number" ? error.port : undefined;
}

/** The error's message as a sentence. Storage and consensus say what is wrong, where, and what to do. */
function sentence(error: unknown): string {
  const { message } = error as Error;
  return `${message.slice(0, 1).toUpperCase()}${message.slice(1)}${/[.!?]$/.test(message) ? "" : "."}`;
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

/** Describes every problem: the given value, its place, and what to do about it. */
export function explain(problems: readonly Problem[]): string {
  const { bold, dim } = picocolors.createColors(colour(process.stderr));
  const lines = problems.map(({ key, value, place, message, secret }) => {
    const shownValue = secret === true || isHidden(key) ? "(hidden)" : JSON.stringify(discreet(value));
    const said = key === "" ? "" : `${bold(visible(key))} = ${shownValue}  `;
    return `  ${said}${dim(`(${place})`)}\n    ${message}`;
  });
  const count = problems.length === 1 ? "One setting is" : `${problems.length} settings are`;
  return `${count} wrong, and the server does not start:\n\n${lines.join("\n")}\n\n\`rookery settings\` explains every setting.`;
}

/** Escapes control characters. A file that is no text would otherwise send them to the terminal. */
function visible(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  return /[\x00-\x1f]/.test(text) ? JSON.stringify(text) : text;
}

/** The settings that count, as a configuration file with the same meaning. Defaults are comments. */
export function shown(configuration: Configuration): string {
  const { values, origins, numbered, withoutEffect } = configuration;
  const warnings = configuration.warnings.map((warning) => `# Warning: ${warning}`);
  const servers = numbered.filter(
    (line) => !withoutEffect.some(({ key, place }) => key === line.key && place === line.place),
  );
  const lines = SETTING_KEYS.map((key) => {
    const setting: Setting = SETTINGS[key];
    const given = origins.get(key);
    if (given === undefined || values[key] === undefined) return `# ${key}: ${setting.fallback} (default)`;
    // The lines of that file follow below.
    if (key === "dynamicConfigFile") return `# ${key}=${given.value} (${given.place})`;
    return setting.secret === true
      ? `# ${key}: hidden (${given.place})`
      : `# ${given.place}\n${key}=${discreet(given.value).replaceAll("\\", "\\\\")}`;
  });
  const members = servers.map(({ key, value, place }) => `# ${place}\n${key}=${value}`);
  const idle = withoutEffect.map((given) => `# ${idleLine(given)}`);
  return `${[...warnings, ...lines, ...members, ...idle].join("\n")}\n`;
}

function isHidden(key: string): boolean {
  const settings: Readonly<Record<string, Setting>> = SETTINGS;
  return Object.hasOwn(settings, key) ? settings[key]?.secret === true : isSecret(key);
}

/** Says that a setting has no effect, and what takes its place. Printed at the start, and with `--show-config`. */
function idleLine({ key, value, place, why }: Given): string {
  const said = `${key}=${isHidden(key) ? "(hidden)" : discreet(value)} (${place}) has no effect`;
  return why === undefined ? said : `${said}: ${why}`;
}

export function complain(message: string): void {
  const { red } = picocolors.createColors(colour(process.stderr));
  process.stderr.write(`${red("rookery:")} ${message}\n`);
}

/** picocolors looks only at standard output. It also honours NO_COLOR and FORCE_COLOR. */
function colour(stream: NodeJS.WriteStream): boolean {
  return picocolors.isColorSupported && (stream.isTTY || process.env.FORCE_COLOR !== undefined);
}

/**
 * Tells systemd, if it started this process. Node has no datagram Unix sockets, so another program does it, and the unit needs
 * NotifyAccess=all.
 */
function notifySystemd(state: "READY=1" | "STOPPING=1"): void {
  if (process.env.NOTIFY_SOCKET === undefined) return;
  // The program waits until systemd has read the message. Without that wait, systemd may not see the message of a server with User=.
  const child = spawn("systemd-notify", [state], { stdio: "ignore" });
  // If the program is missing, nobody waits for the message either.
  child.on("error", () => {});
  child.unref();
}
