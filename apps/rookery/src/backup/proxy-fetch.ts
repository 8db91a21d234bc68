/**
 * `fetch` through an HTTP proxy or with other CAs, which Node's own cannot do on all versions. It follows no redirects.
 */
import { once } from "node:events";
import http, { type ClientRequest, type IncomingMessage } from "node:http";
import https, { type RequestOptions } from "node:https";
import { isIP, type Socket } from "node:net";
import { unescape as percentDecoded } from "node:querystring";
import { Duplex } from "node:stream";
import { connect } from "node:tls";
import { type Environment, hostOf, portOf, proxyFor } from "./proxy.ts";

/** How long a connection may be silent. Node's `fetch` allows the same. */
const IDLE_MS = 300_000;
const CONNECT_MS = 20_000;
const WITHOUT_BODY: readonly number[] = [204, 205, 304];

export interface Route {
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
  const url = new URL(request.url);
  const body = request.body === null ? undefined : Buffer.from(await request.arrayBuffer());
  const options = {
    method: request.method,
    headers: { ...Object.fromEntries(request.headers), host: url.host },
    signal,
    ca,
  };
  const exchange = async (outgoing: ClientRequest) => {
    const [incoming] = await once(withTimeout(outgoing, IDLE_MS).end(body), "response");
    return responseOf(incoming);
  };
  if (proxy === undefined)
    return exchange((url.protocol === "https:" ? https : http).request(url, { ...options, agent: false }));
  try {
    return await exchange(
      url.protocol === "https:"
        ? overTls(url, await openTunnel(proxy, url, options), options)
        : toProxy(proxy, { ...options, path: url.href }),
    );
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    throw new Error(`through the proxy ${proxy.origin}: ${message || code}`);
  }
}

async function openTunnel(proxy: URL, url: URL, { signal, ca }: RequestOptions): Promise<Socket> {
  const path = `${url.hostname}:${portOf(url)}`;
  const outgoing = toProxy(proxy, { method: "CONNECT", path, headers: { host: path }, signal, ca });
  const connected = await once(withTimeout(outgoing, CONNECT_MS).end(), "connect");
  const [{ statusCode = 0 }, socket] = connected as [IncomingMessage, Socket];
  if (statusCode >= 200 && statusCode < 300) return socket.setTimeout(0);
  socket.destroy();
  throw new Error(`CONNECT was refused with status ${statusCode}`);
}

function overTls(url: URL, tunnel: Socket, options: RequestOptions): ClientRequest {
  const host = hostOf(url);
  // Node 24.24 closes a connected socket that has unread bytes when a request takes it, and the server's handshake can
  // be that quick. A stream delivers nothing before the next event-loop iteration.
  const socket = Duplex.from({ readable: tunnel, writable: tunnel });
  const createConnection = () => connect({ socket, host, ca: options.ca, servername: serverNameOf(host) });
  return https.request(url, { ...options, createConnection });
}

function toProxy(proxy: URL, options: RequestOptions): ClientRequest {
  const { protocol, username, password } = proxy;
  const credentials = Buffer.from(percentDecoded(`${username}:${password}`)).toString("base64");
  const headers = { ...options.headers, ...(username !== "" && { "proxy-authorization": `Basic ${credentials}` }) };
  const host = hostOf(proxy);
  // Without a server name, Node would verify the proxy's certificate against the Host header.
  const target = { host, port: portOf(proxy), servername: serverNameOf(host), agent: false };
  return (protocol === "https:" ? https : http).request({ ...options, ...target, headers });
}

/** SNI does not allow IP addresses. */
function serverNameOf(host: string): string {
  return isIP(host) === 0 ? host : "";
}

function withTimeout(outgoing: ClientRequest, ms: number): ClientRequest {
  // `setTimeout` of the request would not count while the socket connects.
  outgoing.once("socket", (socket) => socket.setTimeout(ms, () => outgoing.destroy(new Error("timed out"))));
  // After the response has begun, its body reports errors.
  return outgoing.on("error", () => {});
}

function responseOf(incoming: IncomingMessage): Response {
  const { statusCode: status = 0, headersDistinct } = incoming;
  const headers = Object.entries(headersDistinct).map(([name, values = []]) => [name, values.join(", ")]);
  const hasBody = !WITHOUT_BODY.includes(status);
  if (!hasBody) incoming.resume();
  return new Response(hasBody ? incoming : null, { status, headers: Object.fromEntries(headers) });
}
