/** The console's refusals and their messages. Every error of a handler is turned into a response here. */
import type { AdminApi } from "@rookery/server";
import type { Refusal } from "./api.ts";

const STATUS = {
  "bad request": 400,
  login: 401,
  "not admitted": 403,
  denied: 403,
  missing: 404,
  conflict: 409,
  unconfirmed: 409,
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
export function whyNotServing(admin: AdminApi): string | undefined {
  return admin.health().find(({ why }) => why !== undefined)?.why;
}

export function notServing(admin: AdminApi): Refused {
  return new Refused(
    "not serving",
    `This server cannot do that at the moment: ${whyNotServing(admin) ?? "try again."}`,
  );
}

/** The visitor's message for each of ZooKeeper's error codes that a change or a watch can get. */
const REQUEST_ERRORS: Readonly<Record<string, readonly [Refusal["code"], string]>> = {
  NONODE: ["missing", "This znode, or its parent, does not exist any more."],
  NOAUTH: ["denied", "The ACL does not allow this. Try other credentials."],
  NODEEXISTS: ["conflict", "This znode exists already."],
  NOTEMPTY: ["conflict", "This znode has children. Delete them first."],
  NOCHILDRENFOREPHEMERALS: ["bad request", "An ephemeral znode cannot have children."],
  INVALIDACL: ["bad request", "The server does not accept this ACL: look at the schemes and ids."],
  BADARGUMENTS: ["bad request", "The server does not allow this change here. The znodes below /zookeeper are its own."],
  UNIMPLEMENTED: ["bad request", "This server has no znodes with a time to live. Set extendedTypesEnabled=true."],
  TOOLARGE: ["bad request", "This is more data than the server takes in one request (jute.maxbuffer)."],
  QUOTAEXCEEDED: ["denied", "A quota would be exceeded."],
  THROTTLEDOP: ["too much", "The server is overloaded. Nothing was changed."],
  SYSTEMERROR: ["too much", "The server refused this, because its disk is full or a limit is reached."],
  NOTREADONLY: ["not serving", "This server is read-only at the moment: it has lost its quorum."],
  CONNECTIONLOSS: ["not serving", "The server gave no answer. It may have been done: look before you try again."],
};

/** Turns any error of a handler into a message for the visitor. */
export function refusalOf(error: unknown): Refused {
  if (error instanceof Refused) return error;
  if (!(error instanceof Error)) return new Refused("failed", String(error));
  if (error.name === "TreeBusyError")
    return new Refused("not serving", "A long transaction is being applied. Try again.");
  const known = REQUEST_ERRORS[codeOf(error)];
  return known === undefined ? new Refused("failed", error.message) : new Refused(...known);
}

export function codeOf(error: unknown): string {
  return String((error as { readonly code?: unknown }).code);
}
