/**
 * The console: its page at `/`, and the page's API below `/console/api/`. Requests arrive here only after the
 * cross-origin guard. Only a visitor whom the client ports would admit reaches the tree. Every change needs a login,
 * and a header that no form can send.
 */
import type { Hono } from "hono";
import type { Authentication } from "../authentication.ts";
import type { AdminOptions } from "../options.ts";
import type { AdminEnv, Attached } from "../route-context.ts";
import type { LoginAnswer, StateAnswer } from "./api.ts";
import { ApiRouter, loginOf, setLogin } from "./api-router.ts";
import { Capacity } from "./capacity.ts";
import { liveEvents } from "./change-stream.ts";
import { Ensemble } from "./ensemble.ts";
import { changeJobs, jobs } from "./jobs.ts";
import { setLimits } from "./limits.ts";
import { asset, indexPage } from "./page.ts";
import { Recorder } from "./recorder.ts";
import { Refused, whyNotServing } from "./refusal.ts";
import { fieldsOf, pathIn, textIn } from "./request-fields.ts";
import { endSession, session, sessions } from "./sessions.ts";
import { Top } from "./top.ts";
import { allow, children, create, remove, set, setAcl, znode } from "./tree.ts";
import { Visitors } from "./visitors.ts";

/** How many live views may be open at a time. */
const LIVE_MAX = 32;

export interface ConsoleOptions extends Pick<AdminOptions, "behindProxy"> {
  /** The directory of the built page; undefined if there is none. */
  readonly consoleFolder: URL | undefined;
}

export interface Console {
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
    () => attached.api,
    () => visitors.sweep(),
  );
  const api = new ApiRouter({ app, attached, options, authentication, visitors, nowMs });

  addPage(app, options.consoleFolder);
  addEnsembleScreen(api, recorder);
  addLoadScreen(api, recorder);
  addSessionsScreen(api);
  addTreeScreen(api);
  addLiveView(api);
  addCapacityScreen(api, recorder);
  addLimitsScreen(api);
  addLogin(api, visitors);

  return { stop: () => recorder.stop() };
}

function addPage(app: Hono<AdminEnv>, consoleDirectory: URL | undefined): void {
  app.get("/", () => indexPage(consoleDirectory));
  app.get("/console/assets/:name", async (context) => {
    return (await asset(consoleDirectory, context.req.param("name"))) ?? context.notFound();
  });
}

function addEnsembleScreen(api: ApiRouter, { history }: Recorder): void {
  const ensemble = new Ensemble(history, nowMs);
  api.get("state", async (): Promise<StateAnswer> => {
    const admin = api.serving();
    const servers = await ensemble.poll(admin);
    const { reigns, marks, sinceMs: since } = history;
    const why = admin.serving ? undefined : whyNotServing(admin);
    return {
      now: nowMs(),
      self: admin.server().sid,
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
  api.getAdmitted("top", () => top.answer(api.serving()));
}

function addSessionsScreen(api: ApiRouter): void {
  api.get("sessions", ({ req }) => sessions(api.serving(), (req.query("find") ?? "").slice(0, 100), nowMs()));
  api.getAdmitted("session", ({ req }) => session(api.serving(), req.query("id") ?? "", nowMs()));
  api.operate("end-session", { scope: "control", usesTree: true }, (admin, body) => {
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
  api.change("set", set);
  api.change("create", create);
  api.change("delete", remove);
  api.change("acl", setAcl);
  api.get("jobs", (context) => jobs(api.visitOf(context), context.req.query()));
  api.change("jobs", changeJobs);
}

function addLiveView(api: ApiRouter): void {
  let live = 0;
  api.stream("live", async (context) => {
    if (live >= LIVE_MAX) throw new Refused("too much", `There are ${LIVE_MAX} live views already.`);
    live++;
    try {
      const visit = api.visitOf(context);
      const path = pathIn(context.req.query());
      allow(visit, path, "READ");
      const events = await liveEvents(visit, path, api.visitorOf(context).ending.signal, nowMs, () => live--);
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
  api.operate("compact", { scope: "maintenance", usesTree: false }, (admin) => {
    capacity.compact(admin);
    return capacity.answer(admin);
  });
}

function addLimitsScreen(api: ApiRouter): void {
  api.getAdmitted("limits", () => ({ limits: api.serving().limits() }));
  api.operate("limits", { scope: "control", usesTree: true }, setLimits);
}

function addLogin(api: ApiRouter, visitors: Visitors): void {
  api.get("login", (context): LoginAnswer => ({ user: api.visitorOf(context).user }));
  api.post("login", (context, body) => {
    const fields = fieldsOf(body);
    const user = textIn(fields, "user", 1000);
    const password = textIn(fields, "password", 1000);
    if (user === "" || user.includes(":"))
      throw new Refused("bad request", "A user's name is not empty and has no colon.");
    // Any other name is a valid digest identity with any password. It matters only where an ACL names it.
    if (user === "super") api.demandPassword(context, `${user}:${password}`);
    const token = visitors.login(user, password);
    // The new cookie replaces the old one, whose login nobody could end any more.
    visitors.logout(loginOf(context));
    setLogin(context, token);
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
