/**
 * The console: its page at `/`, and the page's API below `/console/api/`. Requests arrive here only after the
 * cross-origin guard. Everybody who can reach the port may read. Every change needs a login, and a header that no form
 * can send.
 */
import type { Hono } from "hono";
import type { Authentication } from "../authentication.ts";
import type { AdminOptions } from "../options.ts";
import type { AdminEnv, Attached } from "../route-context.ts";
import type { StateAnswer } from "./api.ts";
import { ApiRouter, loginOf, setLogin } from "./api-router.ts";
import { Capacity } from "./capacity.ts";
import { liveEvents } from "./change-stream.ts";
import { Ensemble } from "./ensemble.ts";
import { setLimits } from "./limits.ts";
import { asset, indexPage } from "./page.ts";
import { Recorder } from "./recorder.ts";
import { Refused, whyNotServing } from "./refusal.ts";
import { fieldsOf, pathIn, textIn } from "./request-fields.ts";
import { endSession, session, sessions } from "./sessions.ts";
import { Top } from "./top.ts";
import { children, create, isVisible, PERMISSION, remove, set, setAcl, versions, znode } from "./tree.ts";
import { Visitors } from "./visitors.ts";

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
  const visitors = new Visitors(nowMs);
  const recorder = new Recorder(
    () => attached.port,
    () => visitors.sweep(),
  );
  const api = new ApiRouter({ app, attached, options, authentication, visitors, nowMs });

  addPage(app, options.consoleFolder);
  addEnsembleScreen(api, recorder);
  addLoadScreen(api, recorder);
  addSessionsScreen(api, visitors);
  addTreeScreen(api);
  addLiveView(api);
  addCapacityScreen(api, recorder);
  addLimitsScreen(api);
  addLogin(api, visitors);

  return {
    detach: () => visitors.disconnect(),
    stop() {
      recorder.stop();
      visitors.disconnect();
    },
  };
}

function addPage(app: Hono<AdminEnv>, consoleDirectory: URL | undefined): void {
  app.get("/", () => indexPage(consoleDirectory));
  app.get("/console/assets/:name", async (context) => {
    return (await asset(consoleDirectory, context.req.param("name"))) ?? context.notFound();
  });
}

function addEnsembleScreen(api: ApiRouter, { history }: Recorder): void {
  const ensemble = new Ensemble(history, nowMs);
  api.get("state", async (context): Promise<StateAnswer> => {
    const admin = api.serving();
    const servers = await ensemble.poll(admin);
    const { reigns, marks, sinceMs: since } = history;
    const why = admin.serving ? undefined : whyNotServing(admin);
    return {
      now: nowMs(),
      self: admin.server().sid,
      user: api.visitorOf(context).user,
      servers,
      why,
      tolerance: admin.console.tolerance?.(),
      reigns,
      marks,
      since,
    };
  });
}

function addLoadScreen(api: ApiRouter, { samples }: Recorder): void {
  const top = new Top(nowMs);
  api.get("load", ({ req }) => {
    const now = nowMs();
    const last = Number(req.query("last") ?? 900_000);
    const from = Number(req.query("from") ?? now - last);
    const to = Number(req.query("to") ?? now);
    if (!(from <= to)) throw new Refused("bad request", "from and to must be times, from the earlier one.");
    return samples.answer(now, from, Math.min(to, now));
  });
  api.get("top", () => top.answer(api.serving()));
}

function addSessionsScreen(api: ApiRouter, visitors: Visitors): void {
  api.get("sessions", async ({ req }) =>
    sessions(api.serving(), (req.query("find") ?? "").slice(0, 100), await visitors.sessions(), nowMs()),
  );
  api.get("session", async ({ req }) =>
    session(api.serving(), req.query("id") ?? "", await visitors.sessions(), nowMs()),
  );
  api.operate("end-session", "control", (admin, body) => {
    endSession(admin, body);
    return {};
  });
}

function addTreeScreen(api: ApiRouter): void {
  api.get("children", (context) => {
    const { after, from = "", limit = "500", ...query } = context.req.query();
    const start = after === undefined ? { from } : { after };
    return children(api.visitOf(context), pathIn(query), start, Number.parseInt(limit, 10) || 1);
  });
  api.get("znode", (context) => znode(api.visitOf(context), pathIn(context.req.query())));
  api.post("versions", (context, body) => versions(api.visitOf(context), body));
  api.change("set", set);
  api.change("create", create);
  api.change("delete", remove);
  api.change("acl", setAcl);
}

function addLiveView(api: ApiRouter): void {
  let live = 0;
  api.stream("live", async (context) => {
    if (live >= LIVE_MAX) throw new Refused("too much", `There are ${LIVE_MAX} live views already.`);
    live++;
    try {
      const visit = api.visitOf(context);
      const path = pathIn(context.req.query());
      if (!visit.port.permits(path, PERMISSION.read, visit.identities))
        throw new Refused("denied", "The ACL does not allow this.");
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
      throw error;
    }
  });
}

function addCapacityScreen(api: ApiRouter, { disk }: Recorder): void {
  const capacity = new Capacity(disk, nowMs);
  api.get("capacity", () => capacity.answer(api.serving()));
  api.operate("compact", "maintenance", (admin) => {
    capacity.compact(admin);
    return capacity.answer(admin);
  });
}

function addLimitsScreen(api: ApiRouter): void {
  api.get("limits", () => ({ limits: api.serving().limits() }));
  api.operate("limits", "control", setLimits);
}

function addLogin(api: ApiRouter, visitors: Visitors): void {
  api.post("login", (context, body) => {
    const fields = fieldsOf(body);
    const user = textIn(fields, "user", 1000);
    const password = textIn(fields, "password", 1000);
    if (user === "" || user.includes(":"))
      throw new Refused("bad request", "A user's name is not empty and has no colon.");
    // The server can verify only the password of `super`. Other users' credentials matter only where an ACL names them.
    if (user === "super") api.operatorCheckOf(context, api.serving(), `${user}:${password}`)("data");
    setLogin(context, visitors.login(user, password));
    return { user };
  });
  api.post("logout", (context) => {
    visitors.logout(loginOf(context));
    setLogin(context, undefined);
    return {};
  });
}

function nowMs(): number {
  return Date.now();
}
