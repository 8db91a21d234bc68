/**
 * Authentication by `Authorization: digest user:password`, `ip` or `x509`, as for ZooKeeper's admin commands, with a
 * bound on how often passwords may be guessed. The member decides whether the proven identity is enough.
 */
import type { AdminApi, AdminScope, Permit } from "@rookery/server";

/**
 * How many wrong credentials all callers together may send in a minute. After that, passwords are refused unchecked.
 */
const FAILED_ATTEMPTS_MAX = 60;
const MINUTE_MS = 60_000;
/** The longest `Authorization` header that is parsed, in characters. */
const HEADER_MAX = 4096;

export type Verdict = Permit | "missing" | "too many";

/** The error for a caller whose permissions on the root are ones that any client could have. */
export const UNVERIFIED =
  "Not authorized: the ACL of / identifies no operator, because everyone may change it or no operator has set it, and this server has " +
  "authentication or ACLs to protect. Use a super user's credentials, or let a super user set an ACL on / that names the operators. " +
  "admin.trustOpenRoot=true restores ZooKeeper's rule";

/** Source of the first three: ZooKeeper 3.9.5. */
const PERMIT_ERRORS = {
  missing: ["Auth info is missing for the command", 401],
  unknown: ["Not authenticated", 401],
  denied: ["Not authorized", 403],
  unverified: [UNVERIFIED, 403],
  "too many": ["Too many wrong credentials: try again in a minute", 429],
} as const;

/** What a route demands of its caller. */
export interface Access {
  /** The scope for which the caller must be an operator. Undefined if the route is not restricted. */
  readonly scope: AdminScope | undefined;
  /** Whether the route shows or changes znodes, or only their paths. The client ports must then admit the caller. */
  readonly usesTree: boolean;
}

/** An error and its status. */
export type Rejection = readonly [error: string, status: 401 | 403 | 429];

export interface Caller {
  /** The value of `Authorization`. */
  readonly header: string | undefined;
  readonly address: string;
  readonly isRelayed: boolean;
  /** The name in the trusted certificate of the connection. */
  readonly subject?: string | undefined;
}

/** Commands and the console share one instance, and so one limit on wrong guesses. */
export class Authentication {
  private readonly nowMs: () => number;
  private readonly trustOpenRoot: boolean;
  private failedAttempts = 0;
  private sinceMs = 0;

  constructor(nowMs: () => number, trustOpenRoot: boolean) {
    this.nowMs = nowMs;
    this.trustOpenRoot = trustOpenRoot;
  }

  /** Undefined if the caller may use a route with this access. */
  rejection(api: AdminApi | undefined, caller: Caller, { scope, usesTree }: Access): Rejection | undefined {
    if (api === undefined) return PERMIT_ERRORS.denied;
    // Maintenance differs from control only in that a local caller needs no password, and a relayed one is not local.
    const needed = scope === "maintenance" && caller.isRelayed ? "control" : scope;
    const verdict = needed === undefined ? "granted" : this.permit(api, caller, needed);
    if (verdict !== "granted") return PERMIT_ERRORS[verdict];
    return usesTree ? this.admit(api, caller) : undefined;
  }

  private permit(api: AdminApi, { header, address, subject }: Caller, scope: AdminScope): Verdict {
    if (header === undefined) return "missing";
    // The connection itself proves `ip` and `x509`, so the limit on guesses does not apply.
    const [, proven] = /^(ip|x509)(?: \S*)?$/.exec(header) ?? [];
    if (proven !== undefined) return this.decide(api.authorize(proven, "", address, subject, scope));
    const parts = header.length > HEADER_MAX ? [] : header.split(" ");
    const [scheme = "", credentials = ""] = parts;
    return this.attempt(() =>
      parts.length === 2 ? api.authorize(scheme, credentials, address, undefined, scope) : "unknown",
    );
  }

  /** @param credentials - `user:password`. */
  permitDigest(api: AdminApi, credentials: string, address: string, scope: AdminScope): Verdict {
    return this.attempt(() => api.authorize("digest", credentials, address, undefined, scope));
  }

  private admit(api: AdminApi, { header = "", ...visitor }: Caller): Rejection | undefined {
    const { demand } = api.console.admit(visitor);
    if (demand === undefined) return undefined;
    const [, credentials] = header.length > HEADER_MAX ? [] : (/^digest (.+)$/.exec(header) ?? []);
    if (credentials === undefined)
      return [`${demand}. A password goes into the header Authorization: digest USER:PASSWORD`, 403];
    const verdict = this.attempt(() =>
      api.console.admit({ ...visitor, credentials }).demand === undefined ? "granted" : "denied",
    );
    if (verdict === "granted") return undefined;
    return verdict === "too many" ? PERMIT_ERRORS[verdict] : [demand, 403];
  }

  /** Whether the settings or the JAAS file have this `user:password`. */
  verify(api: AdminApi, credentials: string, address: string): Verdict {
    return this.attempt(() => {
      const { identities } = api.console.admit({ address, credentials });
      return identities.some(({ scheme }) => scheme === "super" || scheme === "sasl") ? "granted" : "unknown";
    });
  }

  private attempt(authorize: () => Permit): Verdict {
    const nowMs = this.nowMs();
    if (nowMs - this.sinceMs >= MINUTE_MS) {
      this.sinceMs = nowMs;
      this.failedAttempts = 0;
    }
    if (this.failedAttempts >= FAILED_ATTEMPTS_MAX) return "too many";
    const permit = this.decide(authorize());
    if (permit !== "granted") this.failedAttempts++;
    return permit;
  }

  private decide(permit: Permit): Permit {
    return permit === "unverified" && this.trustOpenRoot ? "granted" : permit;
  }
}
