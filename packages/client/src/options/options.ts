/**
 * The options of `connect`. They are checked here, so that a mistake fails at once, with an error that says what is
 * allowed.
 */
import type { ConnectionOptions } from "node:tls";
import { type Acl, OPEN_ACL } from "@rookery/protocol/client";
import { unknownName } from "@rookery/protocol/internal";
import type { SaslCredentials } from "../auth/authenticator.ts";
import { isBytes, ownBytes } from "../calls/bytes.ts";
import { POLICY_RULES } from "../calls/retry.ts";
import { badArgument } from "../errors.ts";
import { type ConnectTarget, parseConnectString } from "../servers/connect-string.ts";
import type { RetryPolicy, SessionCredentials } from "../types.ts";
import type { AuthInfo, SessionOptions } from "./session-options.ts";
import { checkArgument, checkOptions, INT32_MAX, type OptionRules, type Rule, rules } from "./validation.ts";

export interface ConnectOptions {
  /**
   * How long the session lives without contact to a server, in milliseconds. The server may shorten or lengthen it to
   * its own bounds. Default 30_000.
   */
  readonly sessionTimeoutMs?: number | undefined;
  /**
   * How long `connect` waits for a session before it fails, in milliseconds. Default 30_000. Later reconnects have no
   * limit.
   */
  readonly connectTimeoutMs?: number | undefined;
  /**
   * The `timeoutMs` of calls that have none of their own. Default: none, so that calls wait for as long as the session
   * lives.
   */
  readonly callTimeoutMs?: number | undefined;
  /** Aborting it ends the attempt to connect. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called for each failed attempt to reach a server, during `connect` and at every later reconnect. The message names
   * the server and the reason. The client goes on trying.
   */
  readonly onConnectError?: ((error: Error) => void) | undefined;
  /** Accepts a read-only server while no other one can be reached. Default false. */
  readonly readOnly?: boolean | undefined;
  /** Whether a new session begins by itself after an expiry. Default true; false closes the client instead. */
  readonly renewSession?: boolean | undefined;
  /** Resumes this session, if it has not expired. */
  readonly session?: SessionCredentials | undefined;
  /**
   * The identities of this client. They are sent on every connection, ahead of all calls. `digest` credentials are
   * `user:password`.
   */
  readonly auth?: readonly { readonly scheme: string; readonly credentials: string | Uint8Array }[] | undefined;
  /**
   * SASL authentication on every connection: `{ user, password }` for DIGEST-MD5, or `{ mechanism: "GSSAPI" }` for
   * Kerberos. Kerberos needs the npm package `kerberos` beside this one, even if the application is bundled. The
   * session opens only if the server accepts the credentials. While the KDC is unreachable, the client keeps trying.
   *
   * A function is called for each connection, so that a rotated password is used. If a server refuses its result,
   * `connect` fails with `AUTH_FAILED`. Any later refusal is a failed attempt: it goes to `onConnectError`, or else
   * into a process warning, and the client calls the function again. A refusal of fixed credentials ends the client, in
   * the state `auth-failed`.
   */
  readonly sasl?: SaslCredentials | (() => SaslCredentials | Promise<SaslCredentials>) | undefined;
  /** TLS options of `node:tls`. A function is called for each connection, so that renewed certificates are used. */
  readonly tls?: ConnectionOptions | (() => ConnectionOptions | Promise<ConnectionOptions>) | undefined;
  /** The ACL of znodes that are created without one. Default: everybody may do everything. */
  readonly acl?: readonly Acl[] | undefined;
  /** How many calls may be sent and not answered; further calls wait. Default 1000. */
  readonly inFlightMax?: number | undefined;
  /** How many calls may wait for capacity or for a connection; further calls fail with `OVERLOADED`. Default 65_536. */
  readonly waitingMax?: number | undefined;
  /** The longest request, in bytes, as in the servers' `jute.maxbuffer`. Default 1_048_575. */
  readonly requestBytesMax?: number | undefined;
  /**
   * The longest reply, in bytes. A call with a longer reply fails with `REPLY_TOO_LARGE`, and a longer event closes the
   * client. Default 16 MiB.
   */
  readonly replyBytesMax?: number | undefined;
  /**
   * Repeats a request that fails with `CONNECTION_LOSS` or `THROTTLED`, unless it is a write that may have been
   * applied. A write is repeated only while no later call has been made, so that writes keep their order. Default:
   * nothing is repeated.
   */
  readonly retry?: RetryPolicy | undefined;
  /**
   * Follows changes of the ensemble's members. `config` watches `/zookeeper/config`, and keeps the given servers as a
   * last resort. The configuration must have client ports, secure ones with `tls`. A client that is connected by an
   * address which it does not list, such as a load balancer's, tries the given servers first. `dns` looks the given SRV
   * names up every `dnsRefreshMs`. Default: neither.
   */
  readonly followEnsemble?: "config" | "dns" | undefined;
  /** For `followEnsemble: "dns"`, in milliseconds. Default 30_000. */
  readonly dnsRefreshMs?: number | undefined;
}

/**
 * The servers of one ensemble: a connect string, a list of connect strings, or a function that is called before each
 * round of attempts.
 *
 * They are tried in random order, and names are resolved each time. While one server does not respond, the next is
 * tried in parallel. An address may be a load balancer's. An SRV name, `dns-srv://zk.example.org` or Kubernetes'
 * `_client._tcp.zk.default.svc.cluster.local`, stands for all its targets, with priorities and weights as in RFC 2782.
 * If a lookup fails or takes a second, the client uses the last known addresses.
 */
export type Servers = string | readonly string[] | (() => string | Promise<string>);

/**
 * The longest credentials, in bytes. They are sent on every connection, and no server accepts longer ones in its
 * frames.
 */
const AUTH_BYTES_MAX = 65_536;

const SASL: Rule = {
  must: '{ user: string, password: string }, or { mechanism: "GSSAPI" } for Kerberos',
  allows: isSaslCredentials,
};

const CONNECT_RULES: OptionRules<ConnectOptions> = {
  sessionTimeoutMs: orNull(rules.integer(1, INT32_MAX)),
  connectTimeoutMs: orNull(rules.integer(1, INT32_MAX)),
  callTimeoutMs: rules.integer(1, INT32_MAX),
  signal: rules.signal,
  onConnectError: rules.function,
  readOnly: orNull(rules.boolean),
  renewSession: orNull(rules.boolean),
  session: { must: "{ id: bigint, password: 16 bytes }, as another client's credentials are", allows: isSession },
  auth: { ...rules.array, must: "a list of { scheme, credentials }" },
  sasl: { ...rules.either(SASL, rules.function), must: `${SASL.must}, or a function that returns one of them` },
  tls: { ...rules.either(rules.object, rules.function), must: "options of node:tls, or a function that returns them" },
  acl: rules.acl,
  retry: { ...rules.object, must: "{ retries, pauseMs, pauseMsMax }" },
  followEnsemble: rules.oneOf("config", "dns"),
  dnsRefreshMs: rules.integer(1, INT32_MAX),
  inFlightMax: orNull(rules.integer(1, 1_000_000)),
  waitingMax: orNull(rules.integer(0, 10_000_000)),
  requestBytesMax: orNull(rules.integer(1024, INT32_MAX)),
  replyBytesMax: orNull(rules.integer(1024, INT32_MAX)),
};

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function sessionOptions(options: ConnectOptions): SessionOptions {
  checkOptions("connect", options, CONNECT_RULES);
  // An unknown option is an error, and programs rely on that: an ignored setting, such as `ssl`, would weaken the whole
  // session.
  for (const [name, value] of Object.entries(options)) {
    if (value !== undefined && !Object.hasOwn(CONNECT_RULES, name))
      throw badArgument(unknownName(name, "an option of connect", Object.keys(CONNECT_RULES).sort()));
  }
  checkOptions("retry", options.retry, POLICY_RULES);
  const { session, tls, sasl, auth = [] } = options;
  return {
    sessionTimeoutMs: options.sessionTimeoutMs ?? 30_000,
    connectTimeoutMs: options.connectTimeoutMs ?? 30_000,
    callTimeoutMs: options.callTimeoutMs,
    readOnly: options.readOnly ?? false,
    renewSession: options.renewSession ?? true,
    inFlightMax: options.inFlightMax ?? 1000,
    waitingMax: options.waitingMax ?? 65_536,
    requestBytesMax: options.requestBytesMax ?? 1_048_575,
    replyBytesMax: options.replyBytesMax ?? 16 << 20,
    session: session === undefined ? undefined : { id: session.id, password: Uint8Array.from(session.password) },
    auth: auth.map((each) => authInfo(each?.scheme, each?.credentials)),
    sasl: typeof sasl === "function" ? () => resultOf("sasl", sasl, SASL) : sasl,
    tls:
      tls === undefined ? undefined : typeof tls === "function" ? () => resultOf("tls", tls, rules.object) : () => tls,
    retry: options.retry,
    onConnectError: options.onConnectError,
  };
}

/** Without this check, a function that returns nothing would give an unencrypted or anonymous connection. */
async function resultOf<T>(name: string, option: () => T | Promise<T>, rule: Rule): Promise<T> {
  const given = await option();
  // The message leaves the result out, since it may be a secret.
  if (!rule.allows(given)) throw badArgument(`The result of ${name} must be ${rule.must}.`);
  return given;
}

/** A configuration file in JSON or YAML has null for a setting that is left at its default. */
function orNull({ must, allows }: Rule): Rule {
  return { must, allows: (value) => value === null || allows(value) };
}

function isSaslCredentials(sasl: unknown): boolean {
  if (typeof sasl !== "object" || sasl === null) return false;
  const { mechanism, user, password, begin, ...rest } = sasl as Readonly<Record<string, unknown>>;
  if (mechanism === undefined) return typeof user === "string" && user !== "" && typeof password === "string";
  if (begin !== undefined && typeof begin !== "function") return false;
  const names = ["principal", "service", "host"];
  const isKnown = ([name, value]: readonly [string, unknown]) =>
    names.includes(name) && (value === undefined || (typeof value === "string" && value !== ""));
  return mechanism === "GSSAPI" && user === undefined && password === undefined && Object.entries(rest).every(isKnown);
}

function isSession(session: unknown): boolean {
  const { id, password } = (session ?? {}) as Partial<SessionCredentials>;
  return typeof id === "bigint" && id !== 0n && isBytes(password) && password.length === 16;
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

/** A copy, since the request may be encoded later. @throws CoordinationError `BAD_ARGUMENTS` */
export function aclOption(acl: readonly Acl[] | undefined): readonly Acl[] {
  if (acl === undefined) return OPEN_ACL;
  checkArgument("acl", acl, rules.acl);
  return acl.map(({ perms, scheme, id }) => ({ perms, scheme, id }));
}

/** The hosts and the chroot of the connect strings. For a function, returns one that calls it again each time. */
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
