/** The logins of the console. Passwords stay in memory, and go with the login. */
import { randomBytes } from "node:crypto";
import { setMaxListeners } from "node:events";
import { Refused } from "./refusal.ts";

/** How many logins there may be. One more ends the login that was unused for the longest time. */
const VISITORS_MAX = 100;
/** After how many milliseconds without use a login ends. */
const VISITOR_MS = 8 * 60 * 60 * 1000;
/** How many logins all visitors together may try in a minute. */
const ATTEMPTS_MAX = 60;
const MINUTE_MS = 60_000;

export interface Visitor {
  /** Undefined for a visitor without a login. */
  readonly user: string | undefined;
  /** The credentials as `user:password`. */
  readonly credentials: string | undefined;
  usedMs: number;
  /** Aborts when the login ends. */
  readonly ending: AbortController;
}

export class Visitors {
  private readonly visitors = new Map<string, Visitor>();
  private readonly anonymous = visitorOf(undefined, undefined);
  private readonly nowMs: () => number;
  private attempts = 0;
  private attemptsSinceMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  /** The visitor with this login token, or the one that stands for all visitors without a login. */
  find(token: string | undefined): Visitor {
    const visitor = (token === undefined ? undefined : this.visitors.get(token)) ?? this.anonymous;
    visitor.usedMs = this.nowMs();
    return visitor;
  }

  /** Returns the login's token. The credentials are not verified here: they matter only where an ACL names them. */
  login(user: string, password: string): string {
    const nowMs = this.nowMs();
    if (nowMs - this.attemptsSinceMs > MINUTE_MS) {
      this.attemptsSinceMs = nowMs;
      this.attempts = 0;
    }
    if (++this.attempts > ATTEMPTS_MAX) throw new Refused("too much", "Too many logins in a minute. Wait a little.");
    const token = randomBytes(32).toString("base64url");
    const visitor = visitorOf(user, `${user}:${password}`);
    visitor.usedMs = nowMs;
    this.visitors.set(token, visitor);
    if (this.visitors.size > VISITORS_MAX) {
      const [oldest] = [...this.visitors].sort(([, a], [, b]) => a.usedMs - b.usedMs);
      if (oldest !== undefined) this.logout(oldest[0]);
    }
    return token;
  }

  logout(token: string | undefined): void {
    const visitor = token === undefined ? undefined : this.visitors.get(token);
    if (visitor === undefined) return;
    this.visitors.delete(token as string);
    visitor.ending.abort();
  }

  /** Ends logins that have long been unused. Call it periodically. */
  sweep(): void {
    const nowMs = this.nowMs();
    for (const [token, visitor] of this.visitors) {
      if (nowMs - visitor.usedMs > VISITOR_MS) this.logout(token);
    }
  }
}

function visitorOf(user: string | undefined, credentials: string | undefined): Visitor {
  const ending = new AbortController();
  // Each live view listens, and their number has a bound of its own.
  setMaxListeners(0, ending.signal);
  return { user, credentials, usedMs: 0, ending };
}
