/**
 * Keeps web pages of other origins out. Such a page must not read this port, or change anything by it, through the browser of somebody who
 * may. The guard knows a browser by headers that no page can keep it from sending. Scripts, probes and Prometheus do not send them, and
 * pass.
 */
import { isIP } from "node:net";
import { hostname } from "node:os";
import type { MiddlewareHandler } from "hono";

/**
 * A guard for all routes of a port. It checks each request, and adds headers to each answer that restrict pages.
 * @param changes - Whether a GET of this path does more than answer a question.
 */
export function guard(hosts: readonly string[], changes: (path: string) => boolean): MiddlewareHandler {
  return async (context, next) => {
    const { method, path } = context.req;
    const isQuestion = (method === "GET" || method === "HEAD") && !changes(path);
    const why = rejection({ get: (name) => context.req.header(name) }, !isQuestion, hosts);
    if (why === undefined) await next();
    else context.res = context.json({ error: why }, 403);
    const { headers } = context.res;
    for (const [name, value] of Object.entries(SECURITY_HEADERS)) headers.set(name, value);
    if (!headers.has("Cache-Control")) headers.set("Cache-Control", "no-store");
  };
}

interface Headers {
  get(name: string): string | null | undefined;
}

/** Undefined if the request may pass, otherwise the reason why it may not. */
function rejection(headers: Headers, changes: boolean, hosts: readonly string[]): string | undefined {
  const has = (name: string) => (headers.get(name) ?? undefined) !== undefined;
  // Node's fetch sends the mode like a browser, but not the site. Every browser sends both, and no page can leave the site out.
  const isNode = has("sec-fetch-mode") && !has("sec-fetch-site");
  const isBrowser = !isNode && BROWSER_HEADERS.some(has);
  if (!isBrowser) return undefined;
  const host = headers.get("host") ?? "";
  // Somebody else's name may lead to this machine. The browser would then take that page for one of this origin (DNS rebinding).
  if (!isOurs(nameOf(host), hosts)) return unknown(host);
  const origin = headers.get("origin") ?? undefined;
  const site = headers.get("sec-fetch-site") ?? undefined;
  if (origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`) {
    if (site !== "same-origin")
      return "a page of another origin may not use this port; a proxy in front of it must pass the header Host on";
    // The browser says that the page asks its own origin. So a proxy has put another name into Host, and the page's name counts.
    const shown = origin.replace(/^https?:\/\//, "");
    if (!isOurs(nameOf(shown), hosts)) return unknown(shown);
  }
  if (site === "cross-site" || site === "same-site") {
    // A person who follows a link to this port may see the page. The page that has the link does not see it.
    if (changes || headers.get("sec-fetch-mode") !== "navigate")
      return "a page of another origin may not use this port";
  }
  if (changes && site === undefined && origin === undefined && !has("x-requested-with"))
    return "this changes something, and the browser sent no origin: send X-Requested-With, or use curl";
  return undefined;
}

function unknown(host: string): string {
  return `this port is not known as ${JSON.stringify(host)}: use its address, or add the name to admin.hosts`;
}

const BROWSER_HEADERS = ["accept-language", "origin", "referer", "sec-fetch-site", "sec-fetch-mode", "cookie"];

function isOurs(name: string, hosts: readonly string[]): boolean {
  const own = hostname().toLowerCase();
  return (
    isIP(name) !== 0 ||
    name === "localhost" ||
    name.endsWith(".localhost") ||
    name === own ||
    hosts.some((host) => host === "*" || host.toLowerCase() === name)
  );
}

/** The name without the port, and an IPv6 address without its brackets. */
function nameOf(host: string): string {
  const [, bracketed] = /^\[([^\]]*)\]/.exec(host) ?? [];
  return bracketed ?? host.replace(/:\d*$/, "").toLowerCase();
}

/** Headers of every answer. They allow nothing to other origins, and let our own page load nothing from elsewhere. */
const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  "Content-Security-Policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; font-src 'self'; " +
    "base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
};
