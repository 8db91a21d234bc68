/** The one error that calls of this package fail with. */
import { type ErrorName, errorName } from "@rookery/protocol/client";
import { parentPath } from "@rookery/protocol/internal";

/** Maps the names of servers' errors to codes. ZooKeeper's documentation has the numbers. */
const SERVER_CODES = {
  SYSTEMERROR: "SYSTEM_ERROR",
  RUNTIMEINCONSISTENCY: "RUNTIME_INCONSISTENCY",
  DATAINCONSISTENCY: "DATA_INCONSISTENCY",
  CONNECTIONLOSS: "CONNECTION_LOSS",
  MARSHALLINGERROR: "MARSHALLING_ERROR",
  UNIMPLEMENTED: "UNIMPLEMENTED",
  OPERATIONTIMEOUT: "TIMEOUT",
  BADARGUMENTS: "BAD_ARGUMENTS",
  UNKNOWNSESSION: "SESSION_EXPIRED",
  NEWCONFIGNOQUORUM: "NEW_CONFIG_NO_QUORUM",
  RECONFIGINPROGRESS: "RECONFIG_IN_PROGRESS",
  APIERROR: "API_ERROR",
  NONODE: "NO_NODE",
  NOAUTH: "NO_AUTH",
  BADVERSION: "BAD_VERSION",
  NOCHILDRENFOREPHEMERALS: "NO_CHILDREN_FOR_EPHEMERALS",
  NODEEXISTS: "NODE_EXISTS",
  NOTEMPTY: "NOT_EMPTY",
  SESSIONEXPIRED: "SESSION_EXPIRED",
  INVALIDACL: "INVALID_ACL",
  AUTHFAILED: "AUTH_FAILED",
  SESSIONMOVED: "SESSION_MOVED",
  NOTREADONLY: "NOT_READ_ONLY",
  EPHEMERALONLOCALSESSION: "EPHEMERAL_ON_LOCAL_SESSION",
  NOWATCHER: "NO_WATCHER",
  RECONFIGDISABLED: "RECONFIG_DISABLED",
  SESSIONCLOSEDREQUIRESASLAUTH: "AUTH_REQUIRED",
  QUOTAEXCEEDED: "QUOTA_EXCEEDED",
  THROTTLEDOP: "THROTTLED",
} as const satisfies Partial<Record<ErrorName, string>>;

/**
 * Why a call failed. Besides the servers' codes, there are those that this client makes itself:
 *
 * - `CONNECTION_LOSS`: the connection broke before the answer came, or none could be made in time.
 * - `SESSION_EXPIRED`: the session is over, and its ephemerals with it.
 * - `TIMEOUT`: the call's `timeoutMs` passed.
 * - `ABORTED`: the call's `signal` was aborted; `cause` is the signal's reason.
 * - `CLOSED`: the client was closed.
 * - `OVERLOADED`: more calls wait for a connection or for capacity than `waitingMax` allows.
 * - `REQUEST_TOO_LARGE`, `REPLY_TOO_LARGE`: the frame is above `requestBytesMax` or `replyBytesMax`.
 * - `PROTOCOL_ERROR`: the server broke ZooKeeper's protocol; the session is closed.
 * - `BAD_ARGUMENTS`: a path, an option or a connect string is malformed; nothing was sent. Servers send this code, too.
 * - `LEASE_LOST`: a recipe's lease was lost before the work under it had ended.
 * - `UNKNOWN`: the server sent an error number that has no name; the message has the number.
 */
export type CoordinationErrorCode =
  | (typeof SERVER_CODES)[keyof typeof SERVER_CODES]
  | "ABORTED"
  | "CLOSED"
  | "OVERLOADED"
  | "REQUEST_TOO_LARGE"
  | "REPLY_TOO_LARGE"
  | "PROTOCOL_ERROR"
  | "LEASE_LOST"
  | "UNKNOWN";

/**
 * `not-applied`: the server has not carried out the request and will not. `unknown`: the request was sent and may have
 * been carried out, or a call with several steps has carried out some of them.
 */
export type Outcome = "not-applied" | "unknown";

export interface CoordinationErrorOptions {
  /** What led to this error. */
  readonly cause?: unknown;
  readonly outcome?: Outcome;
  readonly path?: string | undefined;
  readonly operation?: string | undefined;
}

/**
 * Makes `instanceof` also true for errors of another installed copy of this package. Two copies are there when a
 * program and a library that it uses want different versions.
 */
export function recogniseCopies(type: new (...args: never[]) => Error, name: string): void {
  const mark = Symbol.for(`@rookery/client ${name}`);
  Object.defineProperty(type.prototype, mark, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // Classes that extend this one inherit the function, and have no mark of their own.
      if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === "object" && value !== null && mark in value;
    },
  });
}

/** Why a call failed. Programs switch on `code`, which is stable; `message` is for people. */
export class CoordinationError extends Error {
  override readonly name: string;
  readonly code: CoordinationErrorCode;
  /** Whether the write may have been applied. Reads are always `not-applied`. */
  readonly outcome: Outcome;
  /** The znode that the call was about. */
  readonly path: string | undefined;
  /** The operation by its name in the protocol: `create`, `setData` … */
  readonly operation: string | undefined;

  constructor(code: CoordinationErrorCode, message: string, options: CoordinationErrorOptions = {}) {
    super(message, options);
    // Node's own functions throw an error of this name when their signal is aborted, so one check covers both.
    this.name = code === "ABORTED" ? "AbortError" : "CoordinationError";
    this.code = code;
    this.outcome = options.outcome ?? "not-applied";
    this.path = options.path;
    this.operation = options.operation;
  }
}

recogniseCopies(CoordinationError, "CoordinationError");

/** Whether `error` is a {@link CoordinationError}, with one of these codes if any are given. */
export function isCoordinationError(
  error: unknown,
  ...codes: readonly CoordinationErrorCode[]
): error is CoordinationError {
  return error instanceof CoordinationError && (codes.length === 0 || codes.includes(error.code));
}

/** Server errors after which the write may still have been applied. */
const OUTCOME_UNKNOWN_CODES: ReadonlySet<CoordinationErrorCode> = new Set([
  "SYSTEM_ERROR",
  "DATA_INCONSISTENCY",
  "CONNECTION_LOSS",
  "TIMEOUT",
  "API_ERROR",
  "UNKNOWN",
]);

/** The reply does not say why a write is denied, and this cause is the one that a user would not suspect. */
const DATA_AT_CONTAINER =
  "If a recipe, such as a Mutex, Locks or a LeaderLatch, has created it as its path or a parent, it is a container " +
  "that takes no data: create the znode before the lock, or give the recipe a path of its own";

/** The error for a number in a reply. */
export function serverError(
  err: number,
  operation: string,
  path: string | undefined,
  isWrite: boolean,
): CoordinationError {
  const name = errorName(err);
  const code = codeOf(err);
  const about = path === undefined ? operation : `${operation} ${path}`;
  const text = code === "UNKNOWN" ? `error ${err}` : (explanationOf(code, operation, path) ?? name);
  const outcome = isWrite && OUTCOME_UNKNOWN_CODES.has(code) ? "unknown" : "not-applied";
  return new CoordinationError(code, `${about}: ${text}`, { operation, path, outcome });
}

function explanationOf(code: CoordinationErrorCode, operation: string, path: string | undefined): string | undefined {
  if (code === "NO_NODE" && operation === "create" && path !== undefined) return missingParent(path);
  if (code === "NO_AUTH" && operation === "setData") return `${TEXTS.NO_AUTH}. ${DATA_AT_CONTAINER}`;
  if (code === "BAD_ARGUMENTS" && operation === "multiRead")
    return "the batch is too large: read less at once, or raise multiRead.maxOps (1000) or multiRead.maxResponseBytes on the servers";
  return TEXTS[code];
}

function missingParent(path: string): string {
  const parent = parentPath(path);
  return parent === "/"
    ? 'the chroot of this client does not exist: ensurePath("/") creates it'
    : `its parent ${parent} does not exist: the option parents creates what is missing`;
}

function codeOf(err: number): CoordinationErrorCode {
  const name = errorName(err);
  return (name !== undefined && (SERVER_CODES as Partial<Record<string, CoordinationErrorCode>>)[name]) || "UNKNOWN";
}

/** Human-readable explanations. An error without one is shown by its name in the protocol. */
const TEXTS: Partial<Record<CoordinationErrorCode, string>> = {
  RUNTIME_INCONSISTENCY: "not tried, since an operation before it failed",
  MARSHALLING_ERROR: "the server could not read the request",
  UNIMPLEMENTED: "the server does not know this operation, or it is switched off there",
  BAD_ARGUMENTS: "the server refuses the arguments",
  NO_NODE: "there is no such znode",
  NO_AUTH: "the znode's ACL does not allow it",
  BAD_VERSION: "the znode has another version",
  NO_CHILDREN_FOR_EPHEMERALS: "an ephemeral znode cannot have children",
  NODE_EXISTS: "the znode exists already",
  NOT_EMPTY: "the znode has children",
  SESSION_EXPIRED: "the session is over",
  INVALID_ACL: "the ACL is not valid",
  AUTH_FAILED: "the server does not accept the credentials",
  NOT_READ_ONLY: "the server is in read-only mode",
  EPHEMERAL_ON_LOCAL_SESSION: "the session is local to one server and cannot have ephemeral znodes",
  NO_WATCHER: "there is no such watch",
  RECONFIG_DISABLED: "reconfiguration is disabled on the server",
  RECONFIG_IN_PROGRESS: "another reconfiguration is in progress",
  NEW_CONFIG_NO_QUORUM: "too few servers of the new configuration are in sync with the leader",
  AUTH_REQUIRED: "the server requires authentication first",
  QUOTA_EXCEEDED: "a quota would be exceeded",
  THROTTLED: "the server is overloaded, and did not execute the request",
};

/**
 * Throws an error that was made where the reply was read, with a new stack that names the caller. Must be called where
 * a promise is rejected: only there does V8 know the functions that await it. A call that succeeds pays about 60 ns for
 * this. A stack taken at each call would cost 2 µs.
 */
export function throwAtCaller(error: unknown): never {
  if (error instanceof CoordinationError) Error.captureStackTrace(error, throwAtCaller);
  throw error;
}

/**
 * The error of a call with several steps, after an earlier step was or may have been applied. The outcome of the step
 * that failed says nothing about the call then.
 */
export function afterEarlierWrite(error: unknown, operation: string, path: string | undefined): unknown {
  if (!isCoordinationError(error) || (error.outcome === "unknown" && error.operation === operation)) return error;
  const message = `${operation}${path === undefined ? "" : ` ${path}`} may have been applied: ${error.message}`;
  return new CoordinationError(error.code, message, { operation, path, outcome: "unknown", cause: error });
}

/** The error for a mistake of the caller. */
export function badArgument(message: string, path?: string): CoordinationError {
  return new CoordinationError("BAD_ARGUMENTS", message, { path });
}

/** @param cause - What the servers answered. */
export function connectTimeout(timeoutMs: number, cause: Error | undefined): CoordinationError {
  const text = `no server granted a session within ${timeoutMs} ms`;
  const detail = cause === undefined ? text : `${text}: ${cause.message}`;
  return new CoordinationError("CONNECTION_LOSS", detail, { operation: "connect", cause });
}

export function closedError(operation: string, path?: string): CoordinationError {
  return new CoordinationError("CLOSED", `${operation}: the client is closed`, { operation, path });
}

export function protocolError(cause: Error): CoordinationError {
  return new CoordinationError("PROTOCOL_ERROR", `The server does not speak ZooKeeper's protocol: ${cause.message}`, {
    cause,
    outcome: "unknown",
  });
}
