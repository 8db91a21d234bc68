/** The options of `connect`. They are checked here, so that a mistake fails at once, with an error that says what is allowed. */
import type { ConnectionOptions } from "node:tls";
import { type Acl, OPEN_ACL } from "@rookery/protocol/client";
import { isSignal } from "./aborts.ts";
import { isBytes, ownBytes } from "./bytes.ts";
import { type ConnectTarget, parseConnectString } from "./connect-string.ts";
import { badArgument } from "./errors.ts";
import type { SaslCredentials } from "./login.ts";
import type { AuthInfo, SessionOptions } from "./session-options.ts";
import type { CallOptions, SessionCredentials, VersionOptions } from "./types.ts";

export interface ConnectOptions {
  /**
   * How long the session lives without contact to a server, in milliseconds. The server may shorten or lengthen it to its own bounds.
   * Default 30_000.
   */
  readonly sessionTimeoutMs?: number | undefined;
  /** How long `connect` waits for a session before it fails, in milliseconds. Default 30_000. Later reconnects have no limit. */
  readonly connectTimeoutMs?: number | undefined;
  /** The `timeoutMs` of calls that have none of their own. Default: none, so that calls wait for as long as the session lives. */
  readonly callTimeoutMs?: number | undefined;
  /** Aborting it ends the attempt to connect. */
  readonly signal?: AbortSignal | undefined;
  /** Accepts a read-only server while no other one can be reached. Default false. */
  readonly readOnly?: boolean | undefined;
  /** Whether a new session begins by itself after an expiry. Default true; false closes the client instead. */
  readonly renewSession?: boolean | undefined;
  /** Takes up this session, if the servers still know it. */
  readonly session?: SessionCredentials | undefined;
  /** The identities of this client. They are sent on every connection, ahead of all calls. `digest` credentials are `user:password`. */
  readonly auth?: readonly { readonly scheme: string; readonly credentials: string | Uint8Array }[] | undefined;
  /**
   * A login by SASL on every connection: `{ user, password }` for DIGEST-MD5, or `{ mechanism: "GSSAPI" }` for Kerberos. Kerberos needs the
   * npm package `kerberos` beside this one.
   */
  readonly sasl?: SaslCredentials | undefined;
  /** TLS options of `node:tls`. A function is called for each connection, so that renewed certificates are used. */
  readonly tls?: ConnectionOptions | (() => ConnectionOptions | Promise<ConnectionOptions>) | undefined;
  /** The ACL of znodes that are created without one. Default: everybody may do everything. */
  readonly acl?: readonly Acl[] | undefined;
  /** How many calls may be sent and not answered; further calls wait. Default 1000. */
  readonly inFlightMax?: number | undefined;
  /** How many calls may wait for room or for a connection; further calls fail with `OVERLOADED`. Default 65_536. */
  readonly waitingMax?: number | undefined;
  /** The longest request, in bytes, as in the servers' `jute.maxbuffer`. Default 1_048_575. */
  readonly requestBytesMax?: number | undefined;
  /** The longest reply, in bytes. A call with a longer reply fails with `REPLY_TOO_LARGE`. Default 16 MiB. */
  readonly replyBytesMax?: number | undefined;
}

/** The servers of one ensemble: a connect string, a list of connect strings, or a function that is called before each round of attempts. */
export type Servers = string | readonly string[] | (() => string | Promise<string>);

const INT32_MAX = 0x7fff_ffff;
/** The longest credentials, in bytes. They are sent on every connection, and no server accepts longer ones in its frames. */
const AUTH_BYTES_MAX = 65_536;

const NAMES: ReadonlySet<string> = new Set<keyof ConnectOptions>([
  "sessionTimeoutMs",
  "connectTimeoutMs",
  "callTimeoutMs",
  "signal",
  "readOnly",
  "renewSession",
  "session",
  "auth",
  "sasl",
  "tls",
  "acl",
  "inFlightMax",
  "waitingMax",
  "requestBytesMax",
  "replyBytesMax",
]);

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function sessionOptions(options: ConnectOptions, servers: SessionOptions["servers"]): SessionOptions {
  if (typeof options !== "object" || options === null)
    throw badArgument(`The options of connect are ${String(options)}: they must be an object.`);
  for (const name of Object.keys(options))
    if (!NAMES.has(name))
      throw badArgument(`${name} is not an option of connect. There are: ${[...NAMES].sort().join(", ")}.`);
  const { session, tls, sasl, auth = [], signal } = options;
  if (signal !== undefined && !isSignal(signal)) throw badArgument("signal must be an AbortSignal.");
  if (session !== undefined && !isSession(session))
    throw badArgument("session must be { id: bigint, password: 16 bytes }, as another client's credentials are.");
  if (sasl !== undefined && !isLogin(sasl))
    throw badArgument('sasl must be { user: string, password: string }, or { mechanism: "GSSAPI" } for Kerberos.');
  if (!Array.isArray(auth)) throw badArgument("auth must be a list of { scheme, credentials }.");
  if (tls !== undefined && typeof tls !== "function" && (typeof tls !== "object" || tls === null))
    throw badArgument("tls must be options of node:tls, or a function that gives them.");
  const callTimeoutMs =
    options.callTimeoutMs === undefined ? undefined : integer(options, "callTimeoutMs", 0, 1, INT32_MAX);
  return {
    sessionTimeoutMs: integer(options, "sessionTimeoutMs", 30_000, 1, INT32_MAX),
    connectTimeoutMs: integer(options, "connectTimeoutMs", 30_000, 1, INT32_MAX),
    callTimeoutMs,
    readOnly: flag(options, "readOnly", false),
    renewSession: flag(options, "renewSession", true),
    inFlightMax: integer(options, "inFlightMax", 1000, 1, 1_000_000),
    waitingMax: integer(options, "waitingMax", 65_536, 0, 10_000_000),
    requestBytesMax: integer(options, "requestBytesMax", 1_048_575, 1024, INT32_MAX),
    replyBytesMax: integer(options, "replyBytesMax", 16 << 20, 1024, INT32_MAX),
    session: session === undefined ? undefined : { id: session.id, password: Uint8Array.from(session.password) },
    auth: auth.map((each) => authInfo(each?.scheme, each?.credentials)),
    sasl,
    tls: tls === undefined || typeof tls === "function" ? tls : () => tls,
    servers,
  };
}

function isLogin(sasl: unknown): boolean {
  if (typeof sasl !== "object" || sasl === null) return false;
  const { mechanism, user, password, ...rest } = sasl as Readonly<Record<string, unknown>>;
  if (mechanism === undefined) return typeof user === "string" && user !== "" && typeof password === "string";
  const names = ["principal", "service", "host"];
  const isKnown = ([name, value]: readonly [string, unknown]) =>
    names.includes(name) && (value === undefined || (typeof value === "string" && value !== ""));
  return mechanism === "GSSAPI" && user === undefined && password === undefined && Object.entries(rest).every(isKnown);
}

function isSession({ id, password }: SessionCredentials): boolean {
  return typeof id === "bigint" && id !== 0n && isBytes(password) && password.length === 16;
}

/** Checks the limits of a call. @throws CoordinationError `BAD_ARGUMENTS` */
export function checkLimits({ signal, timeoutMs }: CallOptions, path: string | undefined): void {
  if (signal !== undefined && !isSignal(signal)) throw badArgument("signal must be an AbortSignal.", path);
  if (timeoutMs !== undefined) checkTimeout(timeoutMs, path);
}

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function checkTimeout(timeoutMs: number, path: string | undefined): void {
  if (typeof timeoutMs !== "number" || !(timeoutMs > 0 && timeoutMs <= INT32_MAX))
    throw badArgument(`timeoutMs is ${String(timeoutMs)}: it must be above 0 and at most ${INT32_MAX}.`, path);
}

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function versionOf(options: Pick<VersionOptions, "version"> | undefined): number {
  if (options !== undefined) checkNames(options, VERSION_NAMES);
  const version = options?.version ?? -1;
  if (!Number.isInteger(version) || version < -(2 ** 31) || version > INT32_MAX)
    throw badArgument(`version is ${String(version)}: it must be a Stat's version, or −1 for any.`);
  return version;
}

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function authInfo(scheme: string, credentials: string | Uint8Array): AuthInfo {
  if (typeof scheme !== "string" || scheme === "")
    throw badArgument('The scheme of an identity must be a name, such as "digest".');
  if (typeof credentials !== "string" && !isBytes(credentials))
    throw badArgument(`The credentials for scheme ${scheme} must be a string or bytes, such as "user:password".`);
  const auth = ownBytes(credentials);
  if (auth.length > AUTH_BYTES_MAX)
    throw badArgument(`The credentials for scheme ${scheme} take ${auth.length} bytes, more than ${AUTH_BYTES_MAX}.`);
  return { scheme, auth };
}

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function aclOption(acl: readonly Acl[] | undefined): readonly Acl[] {
  if (acl === undefined) return OPEN_ACL;
  if (!Array.isArray(acl) || acl.length === 0)
    throw badArgument("acl must be a list of { perms, scheme, id }, and not empty.");
  for (const each of acl as readonly (Acl | undefined)[])
    if (!Number.isInteger(each?.perms) || typeof each?.scheme !== "string" || typeof each.id !== "string")
      throw badArgument("Each entry of acl must be { perms: number, scheme: string, id: string }.");
  return acl;
}

/** The hosts and the chroot of the connect strings. For a function, returns one that asks it anew each time. */
export function serversOption(servers: Servers): ConnectTarget | (() => Promise<ConnectTarget>) {
  if (typeof servers === "function") return async () => parseConnectString(await servers());
  if (typeof servers === "string") return parseConnectString(servers);
  if (!Array.isArray(servers) || servers.length === 0)
    throw badArgument('Give servers to connect to, such as "zk1:2181,zk2:2181/chroot".');
  const targets = (servers as readonly string[]).map((text) => parseConnectString(text));
  const chroots = new Set(targets.map(({ chroot }) => chroot));
  if (chroots.size > 1)
    throw badArgument(`All connect strings of a list must have the same chroot, not ${[...chroots].join(" and ")}.`);
  return { hosts: targets.flatMap(({ hosts }) => hosts), chroot: targets[0]?.chroot ?? "" };
}

type NumberOption =
  | "sessionTimeoutMs"
  | "connectTimeoutMs"
  | "callTimeoutMs"
  | "inFlightMax"
  | "waitingMax"
  | "requestBytesMax"
  | "replyBytesMax";

function integer(options: ConnectOptions, name: NumberOption, unset: number, least: number, most: number): number {
  const value = options[name] ?? unset;
  if (!Number.isInteger(value) || value < least || value > most)
    throw badArgument(`${name} is ${String(value)}: it must be an integer from ${least} to ${most}.`);
  return value;
}

function flag(options: ConnectOptions, name: "readOnly" | "renewSession", unset: boolean): boolean {
  const value = options[name] ?? unset;
  if (typeof value !== "boolean") throw badArgument(`${name} is ${String(value)}: it must be true or false.`);
  return value;
}

const CALL_NAMES = ["signal", "timeoutMs"];
const VERSION_NAMES: ReadonlySet<string> = new Set(["version", ...CALL_NAMES]);
export const CREATE_NAMES: ReadonlySet<string> = new Set([
  "mode",
  "sequential",
  "ttlMs",
  "acl",
  "parents",
  "protect",
  ...CALL_NAMES,
]);
export const WATCH_NAMES: ReadonlySet<string> = new Set(["recursive", "bufferMax", "onEvent", ...CALL_NAMES]);

/**
 * Refuses options that do not exist. A misspelt option would have no effect: a delete would not check its version, or a znode would stay
 * that should be ephemeral.
 *
 * @throws CoordinationError `BAD_ARGUMENTS`
 */
export function checkNames(options: object, names: ReadonlySet<string>): void {
  if (typeof options !== "object" || options === null)
    throw badArgument(`The options are ${String(options)}: they must be an object, of ${[...names].join(", ")}.`);
  for (const name in options)
    if (!names.has(name))
      throw badArgument(`${name} is not an option of this call. There are: ${[...names].join(", ")}.`);
}
