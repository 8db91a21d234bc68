/**
 * `fetch` through an HTTP proxy or with other CAs, which Node's own cannot do on all versions. It follows no redirects.
 * undici is loaded only for such a request.
 */
import { unescape as percentDecoded } from "node:querystring";
import type { Dispatcher } from "undici";
import { type Environment, proxyFor } from "./proxy.ts";

const CONNECT_MS = 20_000;
const WITHOUT_BODY: readonly number[] = [204, 205, 304];

interface Route {
  /** Has the proxy's variables. */
  readonly env: Environment;
  /** The CA certificates to trust in place of the system's, in PEM format. */
  readonly ca?: string | undefined;
}

export function fetchWith(
  { env, ca }: Route,
  request: Request,
  init: Pick<RequestInit, "redirect" | "signal">,
): Promise<Response> {
  const proxy = proxyFor(new URL(request.url), env);
  if (proxy === undefined && ca === undefined) return fetch(request, init);
  return fetchThrough(proxy, request, init.signal ?? undefined, ca);
}

/** HTTPS goes through a tunnel, and is verified end to end. Plain HTTP is forwarded by the proxy. */
export async function fetchThrough(
  proxy: URL | undefined,
  request: Request,
  signal?: AbortSignal,
  ca?: string,
): Promise<Response> {
  const { Agent, buildConnector, Pool, ProxyAgent } = await import("undici");
  const url = new URL(request.url);
  const connect = { timeout: CONNECT_MS, ...(ca !== undefined && { ca }) };
  const body = request.body === null ? null : Buffer.from(await request.arrayBuffer());
  const headers = { ...Object.fromEntries(request.headers), host: url.host };
  const direct = { origin: url.origin, path: url.pathname + url.search, method: request.method, headers, body };
  if (proxy === undefined) return send(new Agent({ connect }), direct, signal);
  // Without a server name, undici derives it from the proxy's address, and not from the Host header.
  const connector = buildConnector(connect);
  const toProxy: typeof connector = (target, done) => connector({ ...target, servername: "" }, done);
  const credentials = credentialsOf(proxy);
  try {
    // ProxyAgent would tunnel plain HTTP through an HTTPS proxy, and proxies allow CONNECT only to port 443.
    if (url.protocol === "http:") {
      const forwarded = { origin: proxy.origin, path: url.href, headers: { ...headers, ...credentials } };
      return await send(new Agent({ connect: toProxy }), { ...direct, ...forwarded }, signal);
    }
    const tunnel = new ProxyAgent({
      uri: proxy.origin,
      headers: credentials,
      requestTls: connect,
      clientFactory: (origin) => new Pool(origin, { connect: toProxy, headersTimeout: CONNECT_MS }),
    });
    return await send(tunnel, direct, signal);
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    throw new Error(`through the proxy ${proxy.origin}: ${message || code}`);
  }
}

/** Uses the dispatcher for one request. undici's `fetch` would decompress an object that has a Content-Encoding. */
async function send(dispatcher: Dispatcher, options: Dispatcher.RequestOptions, signal: AbortSignal | undefined) {
  signal?.throwIfAborted();
  // A request's own signal has no effect until it is connected.
  const abort = () => void dispatcher.destroy(signal?.reason);
  signal?.addEventListener("abort", abort);
  try {
    const { statusCode: status, headers, body } = await dispatcher.request({ ...options, signal, reset: true });
    const pairs = Object.entries(headers).map(([name, value = ""]) => [name, [value].flat().join(", ")]);
    const hasBody = !WITHOUT_BODY.includes(status);
    if (!hasBody) await body.dump();
    return new Response(hasBody ? body : null, { status, headers: Object.fromEntries(pairs) });
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener("abort", abort);
  }
}

function credentialsOf({ username, password }: URL): Record<string, string> {
  const encoded = Buffer.from(percentDecoded(`${username}:${password}`)).toString("base64");
  return username === "" ? {} : { "proxy-authorization": `Basic ${encoded}` };
}
