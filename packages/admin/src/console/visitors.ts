/**
 * The visitors of the console. Each login has its own session with this server, as any client has, so that the ACLs
 * hold for it. Passwords stay in memory, and go with the login. Visitors without a login share one session.
 */
import { randomBytes } from "node:crypto";
import { type Client, connect } from "@rookery/client";
import type { Identities } from "@rookery/server";
import { Refused } from "./refusal.ts";

/** How many logins there may be. One more ends the login that was unused for the longest time. */
const VISITORS_MAX = 100;
/** After how many milliseconds without use a login ends. Its session with the server ends sooner. */
const VISITOR_MS = 8 * 60 * 60 * 1000;
const CLIENT_MS = 5 * 60 * 1000;
/**
 * How many sessions with the server there may be. They count among the connections of this machine, which have a bound.
 */
const CLIENTS_MAX = 20;
/** How many logins all visitors together may try in a minute. */
const ATTEMPTS_MAX = 60;
const MINUTE_MS = 60_000;

export interface Visitor {
  /** Undefined for a visitor without a login. */
  readonly user: string | undefined;
  /** The credentials as `user:password`. */
  readonly credentials: string | undefined;
  usedMs: number;
  client: Promise<Client> | undefined;
  /** The visitor's identities by the address that the request comes from. */
  readonly identities: Map<string, Identities>;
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
    closeClient(visitor);
  }

  /** The visitor's session with the server. Requests that come together share one session. */
  client(visitor: Visitor, address: Address): Promise<Client> {
    if (visitor.client !== undefined) return visitor.client;
    const connected = [...this.all()].filter(({ client }) => client !== undefined);
    if (connected.length >= CLIENTS_MAX) {
      const [oldest] = connected.sort((a, b) => a.usedMs - b.usedMs);
      if (oldest !== undefined) closeClient(oldest);
    }
    const opening = open(visitor, address);
    visitor.client = opening;
    const forget = () => {
      if (visitor.client === opening) visitor.client = undefined;
    };
    opening.then((client) => {
      client.events.on("state", (state) => {
        if (state === "closed" || state === "auth-failed") forget();
      });
    }, forget);
    return opening;
  }

  /** The ids of the console's own sessions. */
  async sessions(): Promise<ReadonlySet<bigint>> {
    const ids = new Set<bigint>();
    for (const { client } of this.all()) {
      const held = await client?.catch(() => undefined);
      if (held !== undefined) ids.add(BigInt.asUintN(64, held.sessionId));
    }
    return ids;
  }

  /** Ends logins and sessions that have long been unused. Call it periodically. */
  sweep(): void {
    const nowMs = this.nowMs();
    for (const [token, visitor] of this.visitors) {
      if (nowMs - visitor.usedMs > VISITOR_MS) this.logout(token);
    }
    for (const visitor of this.all()) {
      if (nowMs - visitor.usedMs > CLIENT_MS) closeClient(visitor);
    }
  }

  /** Ends all sessions with the server, which stops or has stopped. Logins stay. */
  disconnect(): void {
    for (const visitor of this.all()) closeClient(visitor);
  }

  private *all(): Generator<Visitor> {
    yield this.anonymous;
    yield* this.visitors.values();
  }
}

interface Address {
  readonly host: string;
  readonly port: number;
}

function open({ credentials }: Visitor, { host, port }: Address): Promise<Client> {
  return connect(`${host.includes(":") ? `[${host}]` : host}:${port}`, {
    sessionTimeoutMs: 15_000,
    connectTimeoutMs: 5000,
    callTimeoutMs: 10_000,
    readOnly: true,
    replyBytesMax: 64 << 20,
    auth: credentials === undefined ? [] : [{ scheme: "digest", credentials }],
  });
}

function visitorOf(user: string | undefined, credentials: string | undefined): Visitor {
  return { user, credentials, usedMs: 0, client: undefined, identities: new Map() };
}

function closeClient(visitor: Visitor): void {
  const { client } = visitor;
  visitor.client = undefined;
  client?.then((held) => held.close({ timeoutMs: 1000 })).catch(() => {});
}
