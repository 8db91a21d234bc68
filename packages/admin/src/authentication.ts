/**
 * Authentication by `Authorization: digest user:password`, `ip` or `x509`, as for ZooKeeper's admin commands, with a
 * bound on how often passwords may be guessed. The member decides whether the proven identity is enough.
 */
import type { AdminPort, AdminScope, Permit } from "@rookery/server";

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

export interface Caller {
  /** The value of `Authorization`. */
  readonly header: string | undefined;
  readonly address: string;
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

  permit(port: AdminPort, { header, address, subject }: Caller, scope: AdminScope): Verdict {
    if (header === undefined) return "missing";
    // The connection itself proves `ip` and `x509`, so the limit on guesses does not apply.
    const [, proven] = /^(ip|x509)(?: \S*)?$/.exec(header) ?? [];
    if (proven !== undefined) return this.decide(port.authorize(proven, "", address, subject, scope));
    const parts = header.length > HEADER_MAX ? [] : header.split(" ");
    const [scheme = "", credentials = ""] = parts;
    return this.attempt(() =>
      parts.length === 2 ? port.authorize(scheme, credentials, address, undefined, scope) : "unknown",
    );
  }

  /** @param credentials - `user:password`. */
  permitDigest(port: AdminPort, credentials: string, address: string, scope: AdminScope): Verdict {
    return this.attempt(() => port.authorize("digest", credentials, address, undefined, scope));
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
