/**
 * The error that callbacks get. Programs compare its code, and some its name or message, so all three are
 * node-zookeeper-client's.
 */
import { type CoordinationErrorCode, isCoordinationError } from "@rookery/client";

export class Exception extends Error {
  static OK: number = 0;
  static SYSTEM_ERROR: number = -1;
  static RUNTIME_INCONSISTENCY: number = -2;
  static DATA_INCONSISTENCY: number = -3;
  static CONNECTION_LOSS: number = -4;
  static MARSHALLING_ERROR: number = -5;
  static UNIMPLEMENTED: number = -6;
  static OPERATION_TIMEOUT: number = -7;
  static BAD_ARGUMENTS: number = -8;
  static API_ERROR: number = -100;
  static NO_NODE: number = -101;
  static NO_AUTH: number = -102;
  static BAD_VERSION: number = -103;
  static NO_CHILDREN_FOR_EPHEMERALS: number = -108;
  static NODE_EXISTS: number = -110;
  static NOT_EMPTY: number = -111;
  static SESSION_EXPIRED: number = -112;
  static INVALID_CALLBACK: number = -113;
  static INVALID_ACL: number = -114;
  static AUTH_FAILED: number = -115;

  static create(code: number, path?: string): Exception {
    const [name] = Object.entries(CODES).find(([, each]) => each === code) ?? [];
    if (name === undefined) throw new Error(`${code} is no error code of ZooKeeper.`);
    return new Exception(code, name, path);
  }

  code: number;
  override name: string;
  path: string | undefined;

  /** @param path - A function in its place is ignored: node-zookeeper-client takes one last, to cut the stack. */
  constructor(code: number, name: string, path?: unknown, _caller?: unknown) {
    const known = typeof path === "string" ? path : undefined;
    super(`Exception: ${name}[${code}]${known ? `@${known}` : ""}`);
    this.code = code;
    this.name = name;
    this.path = known;
    // Libraries send errors to other processes as JSON.
    Object.defineProperty(this, "message", { enumerable: true });
  }

  getCode(): number {
    return this.code;
  }

  getName(): string {
    return this.name;
  }

  /** Undefined if the error has no path, although `@types/node-zookeeper-client` declares a string. */
  getPath(): string {
    return this.path as string;
  }

  override toString(): string {
    return this.message;
  }
}

/** Includes ZooKeeper's newer codes, for which node-zookeeper-client throws an uncaught error. */
const CODES: Readonly<Record<string, unknown>> = {
  ...Exception,
  SESSION_MOVED: -118,
  NOT_READ_ONLY: -119,
  EPHEMERAL_ON_LOCAL_SESSION: -120,
  AUTH_REQUIRED: -124,
  QUOTA_EXCEEDED: -125,
  THROTTLED: -127,
};

/** The client's codes that have another name here. */
const RENAMED: Partial<Record<CoordinationErrorCode, string>> = {
  CLOSED: "CONNECTION_LOSS",
  PROTOCOL_ERROR: "CONNECTION_LOSS",
  TIMEOUT: "OPERATION_TIMEOUT",
  OVERLOADED: "THROTTLED",
};

/** The client's error stays available as `cause`, with its path and outcome. */
export function exceptionOf(error: unknown): Exception {
  if (error instanceof Exception) return error;
  const code = isCoordinationError(error) ? CODES[RENAMED[error.code] ?? error.code] : undefined;
  const exception = Exception.create(typeof code === "number" ? code : Exception.SYSTEM_ERROR);
  return Object.defineProperty(exception, "cause", { value: error, writable: true, configurable: true });
}
