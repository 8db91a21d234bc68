/**
 * Protects against cross-origin requests. A page of another origin must not read from this port, or change anything
 * through it, by way of an authorised user's browser. The guard recognises a browser by headers that a page cannot
 * suppress. Scripts, probes and Prometheus do not send them, and pass.
 */
import { isIP } from "node:net";
import { hostname } from "node:os";
import type { MiddlewareHandler } from "hono";

/**
 * A guard for all routes of a port. It checks each request, and adds security headers to each response.
 * @param changes - Whether a GET of this path has side effects.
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
  // Node's fetch sends the mode like a browser, but not the site. Every browser sends both, and no page can leave the
  // site out.
  const isNode = has("sec-fetch-mode") && !has("sec-fetch-site");
  const isBrowser = !isNode && BROWSER_HEADERS.some(has);
  if (!isBrowser) return undefined;
  const host = headers.get("host") ?? "";
  // DNS rebinding: a foreign name may resolve to this machine, and the browser would then treat its page as
  // same-origin.
  if (!isAllowedHost(nameOf(host), hosts)) return unknown(host);
  const origin = headers.get("origin") ?? undefined;
  const site = headers.get("sec-fetch-site") ?? undefined;
  if (origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`) {
    if (site !== "same-origin")
      return "a page of another origin may not use this port; a proxy in front of it must pass the header Host on";
    // The browser reports a same-origin request. So a proxy has rewritten Host, and the name in Origin is the one to
    // check.
    const shown = origin.replace(/^https?:\/\//, "");
    if (!isAllowedHost(nameOf(shown), hosts)) return unknown(shown);
  }
  if (site === "cross-site" || site === "same-site") {
    // Navigation by a link is allowed: the user sees the page, and the linking page cannot read it.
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

function isAllowedHost(name: string, hosts: readonly string[]): boolean {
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
