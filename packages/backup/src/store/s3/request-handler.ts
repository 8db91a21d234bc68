/**
 * Sends the SDK's requests with undici. The SDK's own handler knows neither proxies nor `AWS_CA_BUNDLE`, and takes
 * 25 MiB more memory for a download.
 */
import { unescape as percentDecoded } from "node:querystring";
import { Readable } from "node:stream";
import { buildQueryString, type HttpRequest, HttpResponse } from "@smithy/core/protocols";
import { Agent, buildConnector, type Dispatcher, Pool, ProxyAgent } from "undici";
import { caBundleOf, type Profile } from "./aws-settings.ts";
import { proxyFor } from "./proxy.ts";

const SLICE_BYTES = 256 * 1024;
const CONNECT_MS = 20_000;
/** How long a response may take to begin, or pause. It must allow the upload of one part over a slow link. */
const TIMEOUTS = { headersTimeout: 600_000, bodyTimeout: 600_000 };

/** @param ownSignal - Aborts the requests that have no signal. */
export function requestHandlerOf(profile: Profile, ownSignal?: AbortSignal) {
  const dispatchers = new Map<string, Dispatcher>();
  return {
    async handle(request: HttpRequest, { abortSignal: signal = ownSignal }: { abortSignal?: AbortSignal } = {}) {
      const url = originOf(request);
      const proxy = proxyFor(url, profile.env);
      const dispatcher = dispatchers.get(url.origin) ?? (await dispatcherFor(url, proxy, profile));
      dispatchers.set(url.origin, dispatcher);
      signal?.throwIfAborted();
      // A request's own signal has no effect until it is connected.
      const abort = () => {
        dispatchers.delete(url.origin);
        void dispatcher.destroy();
      };
      signal?.addEventListener("abort", abort);
      try {
        const { method } = request;
        const body = request.body instanceof Uint8Array ? Readable.from(slicesOf(request.body)) : request.body;
        const response = await dispatcher.request({ ...routeOf(request, proxy), ...TIMEOUTS, method, body, signal });
        const pairs = Object.entries(response.headers).map(([name, value = ""]) => [name, `${value}`]);
        return { response: new HttpResponse({ ...response, headers: Object.fromEntries(pairs) }) };
      } catch (error) {
        const { message, code } = error as NodeJS.ErrnoException;
        const route = proxy === undefined ? "" : `through the proxy ${proxy.origin}: `;
        throw Object.assign(new Error(route + (message || code)), { $retryable: {} });
      } finally {
        signal?.removeEventListener("abort", abort);
      }
    },
  };
}

export function originOf({ protocol, hostname, port }: HttpRequest): URL {
  return new URL(`${protocol}//${hostname}:${port ?? ""}`);
}

/** HTTPS goes through a proxy's tunnel, and is verified end to end. */
async function dispatcherFor({ protocol }: URL, proxy: URL | undefined, profile: Profile): Promise<Dispatcher> {
  // Only a request that needs TLS may fail for the CAs.
  const ca = [protocol, proxy?.protocol].includes("https:") ? await caBundleOf(profile) : undefined;
  const requestTls = { timeout: CONNECT_MS, ...(ca !== undefined && { ca }) };
  if (proxy === undefined) return new Agent({ connect: requestTls });
  // Without a server name, undici derives it from the proxy's address, and not from the Host header.
  const connector = buildConnector(requestTls);
  const connect: typeof connector = (target, done) => connector({ ...target, servername: "" }, done);
  if (protocol === "http:") return new Agent({ connect });
  const clientFactory = (origin: URL) => new Pool(origin, { connect, headersTimeout: CONNECT_MS });
  return new ProxyAgent({ uri: proxy.origin, headers: credentialsOf(proxy), requestTls, clientFactory });
}

/** A proxy forwards plain HTTP. ProxyAgent would tunnel it, and proxies allow CONNECT only to port 443. */
function routeOf(request: HttpRequest, proxy: URL | undefined) {
  const { origin } = originOf(request);
  const path = `${request.path}?${buildQueryString(request.query)}`.replace(/\?$/, "");
  if (proxy === undefined || request.protocol === "https:") return { origin, path, headers: request.headers };
  return { origin: proxy.origin, path: origin + path, headers: { ...request.headers, ...credentialsOf(proxy) } };
}

/** TLS copies all that it is given at once, so a part in one write would take three times its size. */
function* slicesOf(bytes: Uint8Array): Generator<Uint8Array, void> {
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) yield bytes.subarray(at, at + SLICE_BYTES);
}

function credentialsOf({ username, password }: URL): Record<string, string> {
  const encoded = Buffer.from(percentDecoded(`${username}:${password}`)).toString("base64");
  return username === "" ? {} : { "proxy-authorization": `Basic ${encoded}` };
}
