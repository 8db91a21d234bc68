/** TLS, terminated by a proxy in this process in front of a server. */
import { once } from "node:events";
import { type AddressInfo, connect as connectTcp } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { createAuthority, issue, pemPair } from "@rookery/credentials";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { connect } from "../src/index.ts";
import { errorAfterOneRound, errorOf, untilState } from "./support.ts";

/** A CA. What it issues is valid for `localhost` and 127.0.0.1, as a server or as a client. */
function certificateAuthority(name = "test authority") {
  const validity = { from: new Date("2020-01-01"), to: new Date("2049-12-31") };
  const ca = createAuthority({ commonName: name, ...validity });
  const hosts = ["localhost", "127.0.0.1"];
  return { ...pemPair(ca), issue: (commonName: string) => pemPair(issue(ca, { commonName, hosts, ...validity })) };
}

const authority = certificateAuthority();
const identity = authority.issue("a server");

let server: TestServer;
let proxy: Server;
let port: number;
/** The certificate names of the clients that have connected. */
let clients: (string | undefined)[];
const sockets = new Set<TLSSocket>();

beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

beforeEach(async () => {
  clients = [];
  proxy = createServer({ ...identity, ca: authority.cert, requestCert: true, rejectUnauthorized: true }, (socket) => {
    sockets.add(socket);
    clients.push(socket.getPeerCertificate().subject.CN as string | undefined);
    const inner = connectTcp(server.port, "127.0.0.1");
    socket.pipe(inner).pipe(socket);
    inner.on("error", () => socket.destroy());
    socket.on("error", () => inner.destroy());
    socket.on("close", () => sockets.delete(socket));
  });
  proxy.on("tlsClientError", () => {});
  proxy.listen(0, "127.0.0.1");
  await once(proxy, "listening");
  port = (proxy.address() as AddressInfo).port;
});

afterEach(async () => {
  for (const socket of sockets) socket.destroy();
  proxy.close();
  await once(proxy, "close");
});

it("a TLS client uses certificates on both sides, with a host name or an address", async () => {
  for (const host of ["localhost", "127.0.0.1"]) {
    await using zk = await connect(`${host}:${port}`, {
      tls: { ca: authority.cert, ...authority.issue(`of ${host}`) },
    });
    const data = Buffer.alloc(300_000, host);
    await zk.create(`/${host}`, data);
    expect((await zk.get(`/${host}`)).data.equals(data)).toBe(true);
    expect(clients.at(-1)).toBe(`of ${host}`);
  }
});

it("a TLS client loads its options for each connection, so that renewed certificates are used", async () => {
  let asked = 0;
  const tls = async () => ({ ca: authority.cert, ...authority.issue(`number ${++asked}`) });
  // `localhost` may also stand for ::1, and an attempt there would take a number.
  await using zk = await connect(`127.0.0.1:${port}`, { tls });
  await zk.sync();
  const suspended = untilState(zk, "suspended");
  for (const socket of sockets) socket.destroy();
  await suspended;
  await zk.sync();
  expect(clients[0]).toBe("number 1");
  expect(clients.at(-1)).toBe(`number ${asked}`);
  expect(asked).toBeGreaterThan(1);
});

it.each([
  [
    "whose certificate nobody vouches for",
    () => ({ ca: certificateAuthority("another").cert, ...authority.issue("c") }),
  ],
  ["that asks for a certificate and gets none", () => ({ ca: authority.cert })],
])("a TLS client refuses a server %s", async (_, tls) => {
  const error = await errorAfterOneRound(`localhost:${port}`, { tls: tls() });
  expect(error).toMatchObject({ code: "CONNECTION_LOSS", cause: expect.any(Error) });
  expect(String(error)).toMatch(/certificate|alert|closed/i);
  expect(clients).toEqual([]);
});

it("a TLS client refuses a server whose certificate is for another name", async () => {
  const tls = { ca: authority.cert, ...authority.issue("c"), servername: "elsewhere.example" };
  const error = await errorAfterOneRound(`localhost:${port}`, { tls });
  expect(String(error)).toContain("does not match");
});

it("a TLS client fails connect with the reason if the options cannot be loaded", async () => {
  const tls = () => Promise.reject(new Error("no such file"));
  const error = await errorAfterOneRound(`localhost:${port}`, { tls });
  expect(String(error)).toContain("no such file");
});

it("a TLS client reports a server that does not speak TLS", async () => {
  const error = await errorOf(connect(server.connectString, { tls: { ca: authority.cert }, connectTimeoutMs: 100 }));
  expect(error).toMatchObject({ code: "CONNECTION_LOSS" });
});
