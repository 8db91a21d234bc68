/**
 * Adds routes to the console's API, each kind with its own access rule. It also finds out who a request's visitor is,
 * and keeps that visitor's login in a cookie.
 */
import type { AdminApi, AdminScope, Admission } from "@rookery/server";
import type { Context, Hono } from "hono";
import { getCookie } from "hono/cookie";
import type { Access, Authentication } from "../authentication.ts";
import { callerAddress, isRelayed } from "../caller-address.ts";
import { subjectOf } from "../http.ts";
import type { AdminOptions } from "../options.ts";
import type { AdminEnv, Attached } from "../route-context.ts";
import { CONSOLE_HEADER } from "./api.ts";
import { type DemandOperator, demandPassword, operatorCheck } from "./authorization.ts";
import { notServing, Refused, refusalOf } from "./refusal.ts";
import type { TreeVisit } from "./tree.ts";
import type { Visitor, Visitors } from "./visitors.ts";

const API = "/console/api";
/** The longest body of a request, in bytes. Use `rookery shell` for znodes with more data than fits. */
const BODY_MAX = 8 << 20;
/** The longest body for a visitor without a login, in bytes. */
const SMALL_BODY_MAX = 256 << 10;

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

  /** Adds a read-only route whose answer names znodes, or holds their data. */
  getAdmitted(name: string, answer: (context: Context<AdminEnv>) => unknown): void {
    this.get(name, (context) => {
      this.admit(context, this.serving());
      return answer(context);
    });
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
      const visit = this.visitOf(context);
      if (this.visitorOf(context).user === undefined) throw new Refused("login", "This requires authentication.");
      return answer(visit, body);
    });
  }

  /** Adds a route for operators only. */
  operate(
    name: string,
    { scope, usesTree }: Access & { readonly scope: AdminScope },
    answer: (api: AdminApi, body: unknown) => unknown,
  ): void {
    this.post(name, (context, body) => {
      const admin = this.serving();
      if (usesTree) this.admit(context, admin);
      this.operatorCheckOf(context, admin)(scope);
      return answer(admin, body);
    });
  }

  /** The running member. @throws {@link Refused} while there is none. */
  serving(): AdminApi {
    const { attached } = this.parts;
    const { api } = attached;
    if (api !== undefined) return api;
    const { text = "This server is starting, or stops.", isWell } = attached.standby?.() ?? {};
    throw new Refused("not serving", text, { isWell });
  }

  visitorOf(context: Context<AdminEnv>): Visitor {
    return this.parts.visitors.find(loginOf(context));
  }

  /** The visitor's access to the tree. */
  visitOf(context: Context<AdminEnv>): TreeVisit {
    const admin = this.serving();
    const user = this.admit(context, admin);
    if (!admin.serving) throw notServing(admin);
    return {
      api: admin.console,
      user,
      nowMs: this.parts.nowMs(),
      demandOperator: this.operatorCheckOf(context, admin),
    };
  }

  /** @throws {@link Refused} unless the server knows this `user:password`. */
  demandPassword(context: Context<AdminEnv>, credentials: string): void {
    const { authentication, options } = this.parts;
    demandPassword(authentication, this.serving(), credentials, callerAddress(context, options));
  }

  /** The limit on logins bounds the passwords that are tried here. */
  private admit(context: Context<AdminEnv>, admin: AdminApi): Admission {
    const admission = admin.console.admit({
      address: callerAddress(context, this.parts.options),
      isRelayed: isRelayed(context, this.parts.options),
      subject: subjectOf(context.env.incoming.socket),
      credentials: this.visitorOf(context).credentials,
    });
    if (admission.demand !== undefined) throw new Refused("not admitted", `${admission.demand}.`);
    return admission;
  }

  private operatorCheckOf(context: Context<AdminEnv>, admin: AdminApi): DemandOperator {
    const { authentication, options } = this.parts;
    return operatorCheck(authentication, admin, this.visitorOf(context).credentials, callerAddress(context, options));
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
