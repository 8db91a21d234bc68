/** The console's refusals and their messages. Every error of a handler is turned into a response here. */
import { isCoordinationError } from "@rookery/client";
import type { AdminPort } from "@rookery/server";
import type { Refusal } from "./api.ts";

const STATUS = {
  "bad request": 400,
  login: 401,
  denied: 403,
  missing: 404,
  conflict: 409,
  "too much": 429,
  failed: 500,
  "not serving": 503,
} as const satisfies Record<Refusal["code"], number>;

export class Refused extends Error {
  override readonly name = "Refused";
  readonly refusal: Refusal;

  constructor(code: Refusal["code"], error: string, more: Pick<Refusal, "current" | "isWell"> = {}) {
    super(error);
    this.refusal = { code, error, ...more };
  }

  get status(): (typeof STATUS)[Refusal["code"]] {
    return STATUS[this.refusal.code];
  }
}

/** The server's own reason for serving no clients, or only reads. */
export function whyNotServing(admin: AdminPort): string | undefined {
  return admin.health().find(({ why }) => why !== undefined)?.why;
}

export function notServing(admin: AdminPort): Refused {
  return new Refused(
    "not serving",
    `This server cannot do that at the moment: ${whyNotServing(admin) ?? "try again."}`,
  );
}

/** Turns an error of the console's client into a message for the visitor. */
export function refusalOf(error: unknown): Refused {
  if (error instanceof Refused) return error;
  if (!(error instanceof Error)) return new Refused("failed", String(error));
  if (error.name === "TreeBusyError")
    return new Refused("not serving", "A long transaction is being applied. Try again.");
  if (!isCoordinationError(error)) return new Refused("failed", error.message);
  switch (error.code) {
    case "NO_NODE":
      return new Refused(
        "missing",
        error.operation === "create" ? "Its parent does not exist." : "There is no such znode.",
      );
    case "NO_AUTH":
      return new Refused("denied", "The ACL does not allow this. Try other credentials.");
    case "NODE_EXISTS":
      return new Refused("conflict", "This znode exists already.");
    case "NOT_EMPTY":
      return new Refused("conflict", "This znode has children. Delete them first.");
    case "BAD_VERSION":
      return new Refused("conflict", "Somebody has changed this znode meanwhile.");
    case "NO_CHILDREN_FOR_EPHEMERALS":
      return new Refused("bad request", "An ephemeral znode cannot have children.");
    case "INVALID_ACL":
      return new Refused("bad request", "The server does not accept this ACL: look at the schemes and ids.");
    case "BAD_ARGUMENTS":
    case "REQUEST_TOO_LARGE":
      return new Refused("bad request", error.message);
    case "QUOTA_EXCEEDED":
      return new Refused("denied", "A quota would be exceeded.");
    case "AUTH_FAILED":
    case "AUTH_REQUIRED":
      return new Refused("login", "This server requires authentication.");
    case "NOT_READ_ONLY":
      return new Refused("not serving", "This server is read-only at the moment: it has lost its quorum.");
    case "CONNECTION_LOSS":
    case "TIMEOUT":
    case "SESSION_EXPIRED":
      return new Refused(
        "not serving",
        error.outcome === "unknown"
          ? "The connection broke before the answer came. It may have been done: look before you try again."
          : "The server did not answer in time. Nothing was changed.",
      );
    default:
      return new Refused("failed", error.message);
  }
}
