/**
 * An HTTP server that shares the event loop with the clients of the member. So its share of the time and its
 * connections are bounded.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { getRequestListener } from "@hono/node-server";
import type { SecurePort } from "@rookery/server";
import { DescriptorBudget, listenOnce } from "@rookery/server/internal";
import type { Hono } from "hono";
import { Share } from "./event-loop-budget.ts";
import type { AdminEnv } from "./route-context.ts";

// An import would read all exports of the module, and so load the WebSocket client at each start.
const { createServer } = process.getBuiltinModule("node:http");

/** How many connections may be open at a time. */
const CONNECTIONS_MAX = 256;
/** How many pipelined requests one connection may have unanswered. A connection that sends more is closed. */
const UNANSWERED_MAX = 8;
/**
 * How long the headers of a request may take to arrive, and the whole request, which may be a large snapshot. In
 * milliseconds.
 */
const HEADERS_MS = 30_000;
const REQUEST_MS = 600_000;

export interface HttpOptions {
  /** `*` stands for all addresses. */
  readonly address: string;
  readonly port: number;
  readonly secure?: SecurePort | undefined;
  readonly idleTimeoutMs: number;
}

export interface HttpServer {
  readonly address: { readonly host: string; readonly port: number };
  stop(): Promise<void>;
}

/**
 * Rejects with the system's error if it cannot listen on the port.
 * @param onInsecure - Called for each connection without TLS on a port that offers it.
 */
export async function serveHttp(
  app: Hono<AdminEnv>,
  options: HttpOptions,
  onInsecure: () => void = () => {},
): Promise<HttpServer> {
  const listener = getRequestListener(app.fetch as Parameters<typeof getRequestListener>[0], {
    overrideGlobalObjects: false,
    // HTTP/1.0 needs no Host header, and load balancers send none.
    hostname: "localhost",
  });
  const share = new Share(() => performance.now(), cpuMs);
  const server = createServer(
    { keepAliveTimeout: options.idleTimeoutMs, headersTimeout: HEADERS_MS, requestTimeout: REQUEST_MS },
    (request, response) => {
      response.on("timeout", () => onIdle(request, options.idleTimeoutMs));
      admit(share, listener, request, response);
    },
  );
  if (options.secure !== undefined) terminateTls(server, options.secure, onInsecure);
  evictIdleConnections(server, new DescriptorBudget());
  server.maxConnections = CONNECTIONS_MAX;
  server.setTimeout(options.idleTimeoutMs);
  try {
    await listenOnce(server, { host: options.address, port: options.port });
    server.on("error", () => {});
  } catch (error) {
    options.secure?.close();
    throw error;
  }
  const { address: host, port } = server.address() as AddressInfo;
  return {
    address: { host, port },
    async stop() {
      share.stop();
      options.secure?.close();
      await new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      });
    },
  };
}

/**
 * Near the limit of open files, a new connection takes the place of the oldest idle one. Idle connections then cannot
 * lock a probe out.
 */
function evictIdleConnections(server: Server, descriptors: DescriptorBudget): void {
  /** Oldest first, by the caller's address: a request over TLS has another socket than its connection. */
  const open = new Map<string, { readonly socket: Socket; requests: number }>();
  const nameOf = ({ remoteAddress, remotePort }: Socket) => `${remoteAddress} ${remotePort}`;
  server.on("connection", (socket: Socket) => {
    const others = [...open.values()].filter(({ socket }) => !socket.destroyed);
    // The new connection may reuse the low file descriptor of one that was just evicted, so the descriptors of all
    // connections are checked.
    const isCrowded = [{ socket }, ...others].some(({ socket }) => !descriptors.admits("idleOperator", socket));
    if (isCrowded) others.find(({ requests }) => requests === 0)?.socket.destroy();
    if (!descriptors.admits("operator", socket)) return void socket.destroy();
    const name = nameOf(socket);
    open.set(name, { socket, requests: 0 });
    socket.once("close", () => open.delete(name));
  });
  server.on("request", (request, response) => {
    const connection = open.get(nameOf(request.socket));
    if (connection === undefined) return;
    connection.requests++;
    response.once("close", () => connection.requests--);
  });
}

/** Connections go through `secure` before the server sees them. */
function terminateTls(server: Server, secure: SecurePort, onInsecure: () => void): void {
  const [serve] = server.listeners("connection") as ((this: Server, socket: Socket) => void)[];
  if (serve === undefined) throw new Error("Node's HTTP server does not listen for connections");
  server.off("connection", serve);
  server.on("connection", (socket: Socket) =>
    secure.accept(socket, (stream, subject) => {
      if (!("encrypted" in stream)) onInsecure();
      subjects.set(stream, subject);
      serve.call(server, stream);
    }),
  );
}

const subjects = new WeakMap<Socket, string | undefined>();

/** The name in the trusted certificate that the caller has shown, if any. */
export function subjectOf(socket: Socket): string | undefined {
  return subjects.get(socket);
}

/**
 * Closes a connection whose caller does not send or read. The time in which the server works on a request does not
 * count.
 */
function onIdle({ socket, complete, readableLength }: IncomingMessage, idleTimeoutMs: number): void {
  if (socket.writableLength > 0 || (!complete && readableLength === 0)) socket.destroy();
  else socket.setTimeout(idleTimeoutMs);
}

function isProbe({ url = "" }: IncomingMessage): boolean {
  return /^\/(livez|readyz)\b/.test(url);
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

type Listener = ReturnType<typeof getRequestListener>;

/** Unanswered requests by connection. */
const unanswered = new WeakMap<Socket, number>();

/**
 * Handles a request when the time budget allows. Nothing more is read from a connection whose request waits, since
 * parsing takes time too, and requests beyond the budget must not slow the member's clients.
 */
function admit(share: Share, listener: Listener, request: IncomingMessage, response: ServerResponse): void {
  const { socket } = request;
  const count = (unanswered.get(socket) ?? 0) + 1;
  unanswered.set(socket, count);
  response.once("close", () => unanswered.set(socket, (unanswered.get(socket) ?? 1) - 1));
  let waits = true;
  const run = () => {
    waits = false;
    socket.resume();
    return answer(listener, request, response);
  };
  const outcome = count > UNANSWERED_MAX ? "full" : share.take(run, isProbe(request), () => response.destroyed);
  if (outcome === "full") socket.destroy();
  // Node resumes reading after it has emitted a request, so the pause must come after that.
  if (outcome === "later") process.nextTick(() => waits && socket.pause());
}

async function answer(listener: Listener, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (response.destroyed) return;
  await listener(request, response);
}
