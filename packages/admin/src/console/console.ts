/**
 * The console: its page at `/`, and the page's API below `/console/api/`. Requests arrive here only after the
 * cross-origin guard. Everybody who can reach the port may read. Every change needs a login, and a header that no form
 * can send.
 */
import type { AdminPort, AdminScope } from "@rookery/server";
import type { Context, Hono } from "hono";
import { getCookie } from "hono/cookie";
import type { Authentication } from "../authentication.ts";
import { callerAddress } from "../caller-address.ts";
import type { AdminOptions } from "../options.ts";
import type { AdminEnv, Attached } from "../route-context.ts";
import { CONSOLE_HEADER, type StateAnswer } from "./api.ts";
import { Capacity } from "./capacity.ts";
import { liveEvents } from "./change-stream.ts";
import { Ensemble } from "./ensemble.ts";
import { setLimits } from "./limits.ts";
import { operatorCheck } from "./operator.ts";
import { asset, indexPage } from "./page.ts";
import { Recorder } from "./recorder.ts";
import { notServing, Refused, refusalOf, whyNotServing } from "./refusal.ts";
import { fieldsOf, pathIn, textIn } from "./request-fields.ts";
import { endSession, session, sessions } from "./sessions.ts";
import { Top } from "./top.ts";
import { children, create, isVisible, remove, set, setAcl, type TreeVisit, versions, znode } from "./tree.ts";
import { type Visitor, Visitors } from "./visitors.ts";

const API = "/console/api";
/** The longest body of a request, in bytes. Use `rookery shell` for znodes with more data than fits. */
const BODY_MAX = 8 << 20;
/** The longest body for a visitor without a login, in bytes. */
const SMALL_BODY_MAX = 256 << 10;
/** Refusal for a server that takes clients with TLS only, since the console has no certificate of its own. */
const NEEDS_TLS =
  "This server takes clients with TLS alone, so its console cannot read or change data. With a clientPort on 127.0.0.1 it can.";
/** How many live views may be open at a time. */
const LIVE_MAX = 32;

export interface ConsoleOptions extends Pick<AdminOptions, "behindProxy"> {
  /** The directory of the built page; undefined if there is none. */
  readonly consoleFolder: URL | undefined;
}

export interface Console {
  /** The member has stopped, so the console's sessions with it are over. */
  detach(): void;
  stop(): void;
}

/** Adds the console's routes. */
export function addConsole(
  app: Hono<AdminEnv>,
  attached: Attached,
  options: ConsoleOptions,
  authentication: Authentication,
): Console {
  const consoleDirectory = options.consoleFolder;
  const addressOf = (context: Context<AdminEnv>) => callerAddress(context, options);
  const nowMs = () => Date.now();
  const port = () => attached.port;
  const visitors = new Visitors(nowMs);
  const recorder = new Recorder(port, () => visitors.sweep());
  const { history, samples } = recorder;
  const ensemble = new Ensemble(history, nowMs);
  const top = new Top(nowMs);
  const capacity = new Capacity(recorder.disk, nowMs);
  let live = 0;

  const serving = (): AdminPort => {
    const now = port();
    if (now !== undefined) return now;
    const { text = "This server is starting, or stops.", isWell } = attached.standby?.() ?? {};
    throw new Refused("not serving", text, { isWell });
  };
  const visitorOf = (context: Context<AdminEnv>) => visitors.find(getCookie(context, cookieOf(context)));
  const visitOf = (context: Context<AdminEnv>, visitor: Visitor = visitorOf(context)): TreeVisit => {
    const admin = serving();
    if (!admin.serving) throw notServing(admin);
    const from = addressOf(context);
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
  };

  /** Adds a read-only route, which answers with JSON or a refusal. */
  const get = (name: string, answer: (context: Context<AdminEnv>) => unknown) =>
    app.get(`${API}/${name}`, (context) => answered(context, () => answer(context)));
  /** Adds a route that no link and no form of another page can call. */
  const post = (name: string, answer: (context: Context<AdminEnv>, body: unknown) => unknown) =>
    app.post(`${API}/${name}`, (context) =>
      answered(context, async () => {
        if (context.req.header(CONSOLE_HEADER) === undefined)
          throw new Refused("denied", `Requests that change something carry the header ${CONSOLE_HEADER}.`);
        const isLoggedIn = visitorOf(context).user !== undefined;
        return answer(context, await bodyOf(context, isLoggedIn ? BODY_MAX : SMALL_BODY_MAX));
      }),
    );
  const change = (name: string, answer: (visit: TreeVisit, body: unknown) => unknown) =>
    post(name, (context, body) => {
      const visitor = visitorOf(context);
      if (visitor.user === undefined) throw new Refused("login", "This requires authentication.");
      return answer(visitOf(context, visitor), body);
    });
  /** Adds a route for operators only. */
  const operate = (name: string, scope: AdminScope, answer: (port: AdminPort, body: unknown) => unknown) =>
    post(name, (context, body) => {
      const admin = serving();
      operatorCheck(authentication, admin, visitorOf(context).credentials, addressOf(context))(scope);
      return answer(admin, body);
    });

  app.get("/", () => indexPage(consoleDirectory));
  app.get("/console/assets/:name", async (context) => {
    return (await asset(consoleDirectory, context.req.param("name"))) ?? context.notFound();
  });

  get("state", async (context): Promise<StateAnswer> => {
    const admin = serving();
    const servers = await ensemble.poll(admin);
    const { reigns, marks, sinceMs: since } = history;
    const why = admin.serving ? undefined : whyNotServing(admin);
    return {
      now: nowMs(),
      self: admin.server().sid,
      user: visitorOf(context).user,
      servers,
      why,
      tolerance: admin.console.tolerance?.(),
      reigns,
      marks,
      since,
    };
  });
  get("load", ({ req }) => {
    const now = nowMs();
    const last = Number(req.query("last") ?? 900_000);
    const from = Number(req.query("from") ?? now - last);
    const to = Number(req.query("to") ?? now);
    if (!(from <= to)) throw new Refused("bad request", "from and to must be times, from the earlier one.");
    return samples.answer(now, from, Math.min(to, now));
  });
  get("top", () => top.answer(serving()));
  get("sessions", async ({ req }) =>
    sessions(serving(), (req.query("find") ?? "").slice(0, 100), await visitors.sessions(), nowMs()),
  );
  get("session", async ({ req }) => session(serving(), req.query("id") ?? "", await visitors.sessions(), nowMs()));

  get("children", (context) => {
    const { after, from = "", limit = "500", ...query } = context.req.query();
    const start = after === undefined ? { from } : { after };
    return children(visitOf(context), pathIn(query), start, Number.parseInt(limit, 10) || 1);
  });
  get("znode", (context) => znode(visitOf(context), pathIn(context.req.query())));
  post("versions", (context, body) => versions(visitOf(context), body));
  change("set", set);
  change("create", create);
  change("delete", remove);
  change("acl", setAcl);
  operate("end-session", "control", (admin, body) => {
    endSession(admin, body);
    return {};
  });

  get("capacity", () => capacity.answer(serving()));
  operate("compact", "maintenance", (admin) => {
    capacity.compact(admin);
    return capacity.answer(admin);
  });

  get("limits", () => ({ limits: serving().limits?.() ?? {} }));
  operate("limits", "control", setLimits);

  post("login", (context, body) => {
    const fields = fieldsOf(body);
    const user = textIn(fields, "user", 1000);
    const password = textIn(fields, "password", 1000);
    if (user === "" || user.includes(":"))
      throw new Refused("bad request", "A user's name is not empty and has no colon.");
    // The server can verify only the password of `super`. Other users' credentials matter only where an ACL names them.
    if (user === "super") operatorCheck(authentication, serving(), `${user}:${password}`, addressOf(context))("data");
    setLogin(context, visitors.login(user, password));
    return { user };
  });
  post("logout", (context) => {
    visitors.logout(getCookie(context, cookieOf(context)));
    setLogin(context, undefined);
    return {};
  });

  app.get(`${API}/live`, async (context) => {
    if (live >= LIVE_MAX) return refused(context, new Refused("too much", `There are ${LIVE_MAX} live views already.`));
    live++;
    try {
      const visit = visitOf(context);
      const path = pathIn(context.req.query());
      if (!visit.port.permits(path, 1, visit.identities)) throw new Refused("denied", "The ACL does not allow this.");
      const events = await liveEvents(
        await visit.client(),
        path,
        (at) => isVisible(visit, at),
        nowMs,
        () => live--,
      );
      // Without the last header, nginx holds events back until its buffer is full.
      return new Response(events, {
        headers: { "Content-Type": "text/event-stream", "Cache-Control": "no-store", "X-Accel-Buffering": "no" },
      });
    } catch (error) {
      live--;
      return refused(context, refusalOf(error));
    }
  });

  return {
    detach: () => visitors.disconnect(),
    stop() {
      recorder.stop();
      visitors.disconnect();
    },
  };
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
function setLogin(context: Context<AdminEnv>, token: string | undefined): void {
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
