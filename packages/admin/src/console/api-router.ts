/**
 * Adds routes to the console's API, each kind with its own access rule. It also finds out who a request's visitor is,
 * and keeps that visitor's login in a cookie.
 */
import type { AdminPort, AdminScope } from "@rookery/server";
import type { Context, Hono } from "hono";
import { getCookie } from "hono/cookie";
import type { Authentication } from "../authentication.ts";
import { callerAddress } from "../caller-address.ts";
import type { AdminOptions } from "../options.ts";
import type { AdminEnv, Attached } from "../route-context.ts";
import { CONSOLE_HEADER } from "./api.ts";
import { type DemandOperator, operatorCheck } from "./authorization.ts";
import { notServing, Refused, refusalOf } from "./refusal.ts";
import type { TreeVisit } from "./tree.ts";
import type { Visitor, Visitors } from "./visitors.ts";

const API = "/console/api";
/** The longest body of a request, in bytes. Use `rookery shell` for znodes with more data than fits. */
const BODY_MAX = 8 << 20;
/** The longest body for a visitor without a login, in bytes. */
const SMALL_BODY_MAX = 256 << 10;
/** Refusal for a server that takes clients with TLS only, since the console has no certificate of its own. */
const NEEDS_TLS =
  "This server takes clients with TLS alone, so its console cannot read or change data. With a clientPort on 127.0.0.1 it can.";

interface RouterParts {
  readonly app: Hono<AdminEnv>;
  readonly attached: Attached;
  readonly options: Pick<AdminOptions, "behindProxy">;
  readonly authentication: Authentication;
  readonly visitors: Visitors;
  readonly nowMs: () => number;
}

export class ApiRouter {
  constructor(private readonly parts: RouterParts) {}

  /** Adds a read-only route, which answers with JSON or a refusal. */
  get(name: string, answer: (context: Context<AdminEnv>) => unknown): void {
    this.parts.app.get(`${API}/${name}`, (context) => answered(context, () => answer(context)));
  }

  /** Adds a read-only route, which answers with a response of its own or a refusal. */
  stream(name: string, answer: (context: Context<AdminEnv>) => Promise<Response>): void {
    this.parts.app.get(`${API}/${name}`, (context) =>
      answer(context).catch((error) => refused(context, refusalOf(error))),
    );
  }

  /** Adds a route that no link and no form of another page can call. */
  post(name: string, answer: (context: Context<AdminEnv>, body: unknown) => unknown): void {
    this.parts.app.post(`${API}/${name}`, (context) =>
      answered(context, async () => {
        if (context.req.header(CONSOLE_HEADER) === undefined)
          throw new Refused("denied", `Requests that change something carry the header ${CONSOLE_HEADER}.`);
        const isLoggedIn = this.visitorOf(context).user !== undefined;
        return answer(context, await bodyOf(context, isLoggedIn ? BODY_MAX : SMALL_BODY_MAX));
      }),
    );
  }

  /** Adds a route that changes the tree, for visitors with a login. */
  change(name: string, answer: (visit: TreeVisit, body: unknown) => unknown): void {
    this.post(name, (context, body) => {
      const visitor = this.visitorOf(context);
      if (visitor.user === undefined) throw new Refused("login", "This requires authentication.");
      return answer(this.visitOf(context, visitor), body);
    });
  }

  /** Adds a route for operators only. */
  operate(name: string, scope: AdminScope, answer: (port: AdminPort, body: unknown) => unknown): void {
    this.post(name, (context, body) => {
      const admin = this.serving();
      this.operatorCheckOf(context, admin, this.visitorOf(context).credentials)(scope);
      return answer(admin, body);
    });
  }

  /** The running member. @throws {@link Refused} while there is none. */
  serving(): AdminPort {
    const { attached } = this.parts;
    const { port } = attached;
    if (port !== undefined) return port;
    const { text = "This server is starting, or stops.", isWell } = attached.standby?.() ?? {};
    throw new Refused("not serving", text, { isWell });
  }

  visitorOf(context: Context<AdminEnv>): Visitor {
    return this.parts.visitors.find(loginOf(context));
  }

  /** The visitor's access to the tree. */
  visitOf(context: Context<AdminEnv>, visitor = this.visitorOf(context)): TreeVisit {
    const { options, authentication, visitors, nowMs } = this.parts;
    const admin = this.serving();
    if (!admin.serving) throw notServing(admin);
    const from = callerAddress(context, options);
    let identities = visitor.identities.get(from);
    if (identities === undefined) {
      identities = admin.console.identities(visitor.credentials, from);
      if (visitor.identities.size >= 100) visitor.identities.clear();
      visitor.identities.set(from, identities);
    }
    const client = () => {
      const { clientAddress } = admin.console;
      if (clientAddress === undefined) throw new Refused("not serving", NEEDS_TLS);
      return visitors.client(visitor, clientAddress);
    };
    return {
      port: admin.console,
      client,
      identities,
      nowMs: nowMs(),
      bypassesAuthentication: admin.console.bypassesAuthentication?.(from) === true,
      demandOperator: operatorCheck(authentication, admin, visitor.credentials, from),
    };
  }

  operatorCheckOf(context: Context<AdminEnv>, admin: AdminPort, credentials: string | undefined): DemandOperator {
    const { authentication, options } = this.parts;
    return operatorCheck(authentication, admin, credentials, callerAddress(context, options));
  }
}

/** The token in the login cookie. */
export function loginOf(context: Context<AdminEnv>): string | undefined {
  return getCookie(context, cookieOf(context));
}

async function answered(context: Context<AdminEnv>, answer: () => unknown): Promise<Response> {
  try {
    return context.json((await answer()) as object);
  } catch (error) {
    return refused(context, refusalOf(error));
  }
}

function refused(context: Context<AdminEnv>, { refusal, status }: Refused): Response {
  return context.json(refusal, status);
}

/**
 * Browsers send a host's cookies to all of its ports, and the servers of `rookery dev` share one host. So the name has
 * the port.
 */
function cookieOf({ req }: Context<AdminEnv>): string {
  return `rookery-console-${new URL(req.url).port || "default"}`;
}

/**
 * Sets or clears the login cookie. It has no Path attribute, so the browser scopes it to the API's path as the browser
 * sees it. Other pages behind the same proxy then do not get it, and each console there has its own.
 */
export function setLogin(context: Context<AdminEnv>, token: string | undefined): void {
  const { req } = context;
  const secure = (req.header("origin") ?? req.url).startsWith("https:") ? "; Secure" : "";
  const value = token ?? "; Max-Age=0";
  context.header("Set-Cookie", `${cookieOf(context)}=${value}; HttpOnly${secure}; SameSite=Strict`);
}

async function bodyOf({ env }: Context<AdminEnv>, max: number): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of env.incoming as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > max) throw new Refused("too much", "This is longer than the server takes.");
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString("utf8"));
  } catch {
    throw new Refused("bad request", "The body must be JSON.");
  }
}
