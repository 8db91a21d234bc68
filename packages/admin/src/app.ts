/** The routes of the admin port, and the middleware that they share. */
import { type Context, Hono } from "hono";
import { type Access, Authentication } from "./authentication.ts";
import { callerAddress, isRelayed } from "./caller-address.ts";
import { ROOKERY_COMMANDS } from "./commands/rookery.ts";
import { Commands } from "./commands/run.ts";
import { ZOOKEEPER_COMMANDS } from "./commands/zookeeper.ts";
import { addConsole, type Console } from "./console/console.ts";
import { guard } from "./cross-origin-guard.ts";
import { healthOf } from "./health.ts";
import { subjectOf } from "./http.ts";
import { type Json, writeJson } from "./json.ts";
import { answerMetrics } from "./metrics/app.ts";
import type { AdminOptions } from "./options.ts";
import type { AdminEnv, Attached } from "./route-context.ts";
import { addSnapshots } from "./snapshots.ts";
import { textOf } from "./time-slices.ts";

/** The longest body of a request, in bytes. */
const BODY_MAX = 1 << 20;

export interface AdminApp {
  readonly app: Hono<AdminEnv>;
  readonly console: Console;
}

export function makeApp(options: AdminOptions, attached: Attached, nowMs: () => number): AdminApp {
  const app = new Hono<AdminEnv>();
  const commands = new Commands([...ZOOKEEPER_COMMANDS, ...ROOKERY_COMMANDS]);
  const authentication = new Authentication(nowMs, options.trustOpenRoot === true);
  const { commandUrl } = options;

  app.use(guard(options.hosts, (path) => commands.find(nameIn(path, commandUrl))?.changes === true));
  app.get("/metrics", () => answerMetrics(attached, options));

  const health = (name: "livez" | "readyz") => (context: Context<AdminEnv>) => {
    const { api, stage, standby } = attached;
    const asker = context.req.query("for") ?? "clients";
    if (asker !== "clients" && asker !== "members")
      return context.text(`for=${JSON.stringify(asker.slice(0, 100))}: must be clients or members\n`, 400);
    const starting = { name: "leader", ok: false, why: standby?.().text ?? stage };
    const checks = api?.health(asker) ?? [{ name: "process", ok: true, why: undefined }, starting];
    const { status, text } = healthOf(name, checks, context.req.query("verbose") !== undefined);
    return context.text(text, status);
  };
  // HAProxy's health check uses OPTIONS unless a method is configured, and / unless a path is.
  app.on(["GET", "OPTIONS"], "/livez", health("livez"));
  app.on(["GET", "OPTIONS"], "/readyz", health("readyz"));
  app.options("/", health("readyz"));
  app.on("OPTIONS", ["/metrics", commandUrl, `${commandUrl}/*`], (context) => context.text(""));

  const rejectionOf = (context: Context<AdminEnv>, access: Access) => {
    const { socket } = context.env.incoming;
    const address = callerAddress(context, options);
    const caller = {
      header: context.req.header("authorization"),
      address,
      isRelayed: isRelayed(context, options),
      subject: subjectOf(socket),
    };
    return authentication.rejection(attached.api, caller, access);
  };
  addSnapshots(app, options, attached, rejectionOf, nowMs);

  const list = (context: Context<AdminEnv>) => context.html(linksTo(commands, commandUrl));
  app.get(commandUrl, list);
  app.get(`${commandUrl}/`, list);
  app.all(`${commandUrl}/:name`, async (context) => {
    const { req } = context;
    const name = req.param("name");
    const { api, standby } = attached;
    if (api === undefined && standby !== undefined && commands.find(name) === commands.find("monitor"))
      return answer(200, { ...standby().figures, command: "monitor", error: null });
    if (api === undefined) return answer(200, { command: name, error: NOT_SERVING });
    const body = req.method === "POST" ? await bodyOf(context) : undefined;
    if (body === TOO_LONG) return answer(413, { command: name, error: `the body is longer than ${BODY_MAX} bytes` });
    if (req.method === "POST" && !context.env.incoming.complete)
      return answer(400, { command: name, error: "the body broke off" });
    const rejection = (access: Access) => rejectionOf(context, access);
    const query = new URL(req.url).searchParams;
    const { status, json } = await commands.run({ method: req.method, name, api, options, query, body, rejection });
    return answer(status, json);
  });

  const console = addConsole(app, attached, options, authentication);
  app.notFound((context) => context.text(`Nothing is here. The commands are at ${commandUrl}.\n`, 404));
  return { app, console };
}

const NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

function answer(status: number, json: Json): Response {
  return new Response(textOf(writeJson(json)), { status, headers: { "Content-Type": "application/json" } });
}

function nameIn(path: string, commandUrl: string): string {
  return path.startsWith(`${commandUrl}/`) ? path.slice(commandUrl.length + 1) : "";
}

const TOO_LONG = Symbol("the body is too long");

/** The body as JSON. Undefined if there is no body, if it breaks off, or if it is not JSON. */
async function bodyOf({ env }: Context<AdminEnv>): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    // Without this option, an oversized body would close the connection before the caller could read the error.
    for await (const chunk of env.incoming.iterator({ destroyOnReturn: false })) {
      chunks.push(chunk as Buffer);
      bytes += (chunk as Buffer).length;
      if (bytes > BODY_MAX) return TOO_LONG;
    }
    return JSON.parse(Buffer.concat(chunks).toString("utf8"));
  } catch {
    return undefined;
  }
}

function linksTo(commands: Commands, commandUrl: string): string {
  // `restore` and `snapshot` do not answer in JSON, so they have routes of their own.
  const names = [...commands.all.map(({ names: [primary] }) => primary), "restore", "snapshot"].sort();
  return names.map((name) => `<a href="${commandUrl}/${name}">${name}</a>\n<br/>\n`).join("");
}
