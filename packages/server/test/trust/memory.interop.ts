/** Nothing that a caller can do before it is authenticated makes a server's memory grow. Linux only. */
import { writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { Duplex } from "node:stream";
import { connect as connectTls, createSecureContext, type SecureContext } from "node:tls";
import { pemPair, toPem } from "@rookery/credentials";
import { Extension, octets, sequence } from "@rookery/credentials/internal";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort, HOST } from "@rookery/testkit/ports";
import { type Server, startServer } from "@rookery/testkit/server";
import { afterAll, beforeAll, expect, it } from "vitest";
import { authority, extension, type Forged, forge, text } from "../forge.ts";

const CONNECTIONS = 100;
/** Over that many connections. A leaked chain costs 50 MB, and a leaked socket 500 KB of heap. */
const HEAP_GROWTH_MAX = 400 << 10;
const RESIDENT_GROWTH_MAX = 12 << 20;
/** Runs in the server: on SIGUSR2 it collects garbage and prints what is left. */
const REPORTER = `let count = 0;
process.on("SIGUSR2", () => { gc(); setTimeout(() => { gc();
  const { heapUsed, external } = process.memoryUsage();
  const resident = /RssAnon:\\s+(\\d+)/.exec(require("node:fs").readFileSync("/proc/self/status", "utf8"))[1] * 1024;
  console.log("memory", ++count, heapUsed + external, resident);
}, 100); });`;

const directory = temporaryDirectory("rookery-memory-");
const securePort = await freePort();
const adminPort = await freePort();
const peerPort = await freePort();
const electionPort = await freePort();
const root = forge("root", undefined, [authority()]);
const padded = [authority(), extension("1.2.3", octets(Buffer.alloc(25_000)))];
const foreign = forge("foreign", undefined, padded);
const issuing = forge("issuing", root, padded);
const unrelated = [forge("a", undefined, padded), forge("b", undefined, padded)];
let server: Server;
let reports = 0;

function file(name: string, content: string): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

beforeAll(async () => {
  const own = pemPair(forge(HOST, root, [extension(Extension.hosts, sequence(text(0x82, "localhost")))]));
  const keys = file("own.pem", own.key + own.cert);
  const trust = file("trust.pem", toPem(root.certificate));
  const logins = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_alice="secret"; };';
  server = await startServer({
    id: 1,
    env: { NODE_OPTIONS: `--expose-gc --require ${file("reporter.cjs", REPORTER)}` },
    settings: {
      standaloneEnabled: false,
      initLimit: 10,
      syncLimit: 5,
      "server.1": `${HOST}:${peerPort}:${electionPort}`,
      secureClientPort: securePort,
      "ssl.keyStore.location": keys,
      "ssl.trustStore.location": trust,
      sslQuorum: true,
      "ssl.quorum.keyStore.location": keys,
      "ssl.quorum.trustStore.location": trust,
      "admin.enableServer": true,
      "admin.serverPort": adminPort,
      "admin.forceHttps": false,
      "admin.portUnification": true,
      "admin.needClientAuth": true,
      "java.security.auth.login.config": file("jaas.conf", logins),
    },
  });
}, 120_000);
afterAll(() => server.discard());

async function memory(): Promise<{ readonly heap: number; readonly resident: number }> {
  server.process.signal("SIGUSR2");
  const [, heap, resident] = await server.process.waitFor(new RegExp(`memory ${++reports} (\\d+) (\\d+)\\n`));
  return { heap: Number(heap), resident: Number(resident) };
}

/** Sends these bytes, ends the connection, and waits until the server has closed it. */
function send(socket: Socket, bytes: Buffer | string): Promise<unknown> {
  socket
    .on("error", () => {})
    .resume()
    .end(bytes);
  return new Promise((resolve) => socket.once("close", resolve));
}

function showing(by: Forged): SecureContext {
  const leaf = forge("somebody", by);
  const cert = [leaf, by, ...unrelated].map(({ certificate }) => toPem(certificate)).join("");
  return createSecureContext({ key: pemPair(leaf).key, cert, ca: [] });
}

function frame(...parts: readonly (number | string | Buffer)[]): Buffer {
  const int = (value: number) => Buffer.from(new Int32Array([value]).buffer).reverse();
  const encoded = parts.map((part) => {
    if (typeof part === "string") return Buffer.concat([int(part.length), Buffer.from(part)]);
    return typeof part === "number" ? int(part) : part;
  });
  return Buffer.concat([int(Buffer.concat(encoded).length), ...encoded]);
}

const clientHello = await new Promise<Buffer>((resolve) => {
  connectTls({ socket: new Duplex({ read() {}, write: resolve }) });
});
const plain = (port: () => number, bytes: Buffer | string) => () => send(connect(port(), HOST), bytes);
const secure = (port: number, by: Forged) => () =>
  send(connectTls({ port, host: HOST, secureContext: showing(by), rejectUnauthorized: false }), "ruok");
const tlsPorts = Object.entries({ clients: securePort, operators: adminPort, servers: peerPort });
const OPEN_SESSION = frame(0, Buffer.alloc(8), 4000, Buffer.alloc(8), "\0".repeat(16));
const CLOSE_SESSION = frame(9, -11);

it.each<readonly [what: string, visit: () => Promise<unknown>]>([
  ...tlsPorts.flatMap(([name, port]) => [
    [`a long chain of a foreign authority, at the port for ${name}`, secure(port, foreign)] as const,
    [`half a handshake, at the port for ${name}`, plain(() => port, clientHello)] as const,
    [
      `half a large frame, at the port for ${name}`,
      plain(() => port, frame(Buffer.alloc(500_000)).subarray(0, -1)),
    ] as const,
  ]),
  ["a long chain of a trusted authority", secure(securePort, issuing)],
  ["half a large frame, at the plain port", plain(() => server.port, frame(Buffer.alloc(500_000)).subarray(0, -1))],
  ["a four-letter word", plain(() => server.port, "srvr")],
  [
    "wrong HTTP credentials",
    plain(() => adminPort, "GET /commands/snapshot HTTP/1.1\r\nHost: localhost\r\nAuthorization: digest a:b\r\n\r\n"),
  ],
  ["a SASL login that is abandoned", () => sendInSession(frame(1, 102, ""))],
  ["an unknown authentication scheme", () => sendInSession(frame(-4, 100, 0, "none", "x".repeat(50_000)))],
])("memory does not grow with %s", { timeout: 300_000 }, async (_, visit) => {
  const round = async () => {
    for (let count = 0; count < CONNECTIONS; count++) await visit();
    return memory();
  };
  // Compiled code and bounded caches grow at first. A leak grows in every round.
  let before = await round();
  const growths: (readonly [heap: number, resident: number])[] = [];
  const isLevel = ([heap, resident]: readonly [number, number]) =>
    heap < HEAP_GROWTH_MAX && resident < RESIDENT_GROWTH_MAX;
  while (growths.length < 3 && !growths.some(isLevel)) {
    const after = await round();
    growths.push([after.heap - before.heap, after.resident - before.resident]);
    before = after;
  }
  expect(growths.some(isLevel), `growth of heap and resident memory: ${JSON.stringify(growths)}`).toBe(true);
});

async function sendInSession(request: Buffer): Promise<void> {
  const socket = connect(server.port, HOST);
  socket.write(OPEN_SESSION);
  await new Promise((resolve, reject) => socket.once("data", resolve).once("error", reject));
  await send(socket, Buffer.concat([request, CLOSE_SESSION]));
}
