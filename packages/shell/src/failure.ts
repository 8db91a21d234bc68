/** The reason why a command failed, with zkCli's messages and exit codes, and a hint about what can be done. */
import { type CoordinationError, isCoordinationError } from "@rookery/client";

export interface FailureOptions {
  /** What can be done about it. */
  readonly hint?: string | undefined;
  readonly exitCode?: number;
  /** The code that `--json` prints: an error code of the client, or `USAGE`. */
  readonly code?: string;
  readonly path?: string | undefined;
}

/** A failure that is printed without a stack. */
export class Failure extends Error {
  override readonly name = "Failure";
  readonly hint: string | undefined;
  readonly exitCode: number;
  readonly code: string;
  readonly path: string | undefined;

  constructor(message: string, { hint, exitCode = 1, code = "USAGE", path }: FailureOptions = {}) {
    super(message);
    this.hint = hint;
    this.exitCode = exitCode;
    this.code = code;
    this.path = path;
  }
}

/** A line that could be run only in part, or with a guess. It ends a script, whose later lines may depend on it. */
export class RefusedLine extends Failure {}

/** The exit code of a command that was stopped with Ctrl+C, as in other shells. */
export const INTERRUPTED = 130;

/** Turns an error that a command has thrown into the failure to print. */
export function failureOf(error: unknown): Failure {
  if (error instanceof Failure) return error;
  if (isCoordinationError(error)) {
    const { code, path } = error;
    return new Failure(keeperMessageOf(error), { code, path, hint: hintOf(error) });
  }
  const { message = String(error), code } = error as NodeJS.ErrnoException;
  return new Failure(message, { code: typeof code === "string" ? code : "FAILED" });
}

/** ZooKeeper's error messages, as zkCli prints them. Source: ZooKeeper 3.9.5, CliWrapperException, KeeperException. */
function keeperMessageOf(error: CoordinationError): string {
  const { code, path = "null" } = error;
  switch (code) {
    case "NO_NODE":
      return `Node does not exist: ${path}`;
    case "NO_CHILDREN_FOR_EPHEMERALS":
      return `Ephemerals cannot have children: ${path}`;
    case "NODE_EXISTS":
      return `Node already exists: ${path}`;
    case "NOT_EMPTY":
      return `Node not empty: ${path}`;
    case "NOT_READ_ONLY":
      return `Not a read-only call: ${path}`;
    case "INVALID_ACL":
      return `Acl is not valid : ${path}`;
    case "NO_AUTH":
      return `Insufficient permission : ${path}`;
    case "BAD_ARGUMENTS":
      // An error that the client raised itself has a more specific message.
      return error.operation === undefined ? error.message : `Arguments are not valid : ${path}`;
    case "BAD_VERSION":
      return `version No is not valid : ${path}`;
    case "RECONFIG_IN_PROGRESS":
      return "Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)";
    case "NEW_CONFIG_NO_QUORUM":
      return (
        "No quorum of new config is connected and up-to-date with the leader of last commmitted config - " +
        "try invoking reconfiguration after new servers are connected and synced"
      );
    case "QUOTA_EXCEEDED":
      return `Quota has exceeded : ${path}`;
    default: {
      const name = KEEPER_MESSAGES[code];
      if (name === undefined) return error.message;
      return `KeeperErrorCode = ${name}${error.path === undefined ? "" : ` for ${error.path}`}`;
    }
  }
}

const KEEPER_MESSAGES: Partial<Record<CoordinationError["code"], string>> = {
  SYSTEM_ERROR: "SystemError",
  CONNECTION_LOSS: "ConnectionLoss",
  MARSHALLING_ERROR: "MarshallingError",
  UNIMPLEMENTED: "Unimplemented",
  API_ERROR: "APIError",
  SESSION_EXPIRED: "Session expired",
  AUTH_FAILED: "AuthFailed",
  SESSION_MOVED: "Session moved",
  EPHEMERAL_ON_LOCAL_SESSION: "Ephemeral node on local session",
  NO_WATCHER: "No such watcher",
  RECONFIG_DISABLED: "Reconfig is disabled",
  AUTH_REQUIRED: "Session closed because client failed to authenticate",
  THROTTLED: "Op throttled due to high load",
};

function hintOf({ code, message, operation, outcome }: CoordinationError): string | undefined {
  switch (code) {
    case "NO_NODE":
      return operation === "create" ? "Its parent is missing: create that first." : undefined;
    case "NO_AUTH":
      return "`getAcl` shows the permissions; `addauth digest user:password` authenticates.";
    case "BAD_VERSION":
      return `It was changed concurrently: read it again with \`${operation === "reconfig" ? "config" : "get -s"}\`.`;
    case "BAD_ARGUMENTS":
      return operation === "reconfig"
        ? "A new server's line needs a client port, as in `server.4=HOST:2888:3888;2181`. The leader logs the exact reason as RECONFIG_REJECTED."
        : undefined;
    case "UNIMPLEMENTED":
      return operation === "reconfig" ? "A standalone server has no members to change." : undefined;
    case "NOT_EMPTY":
      return "`deleteall` deletes it with its descendants.";
    case "INVALID_ACL":
      return "An ACL is `scheme:id:perms`, as in `world:anyone:cdrwa`. The scheme `auth` needs `addauth` first.";
    case "NOT_READ_ONLY":
      return "The server has lost its quorum and only answers reads.";
    case "CONNECTION_LOSS":
      return outcome === "unknown"
        ? "The connection was lost: the change may have been applied. Check before you retry."
        : message;
    case "AUTH_FAILED":
      return message;
    case "RECONFIG_DISABLED":
      return "Set `reconfigEnabled=true` on the servers to enable it.";
    default:
      return undefined;
  }
}
