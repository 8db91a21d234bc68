/** What a mesh reports about its peers: failed attempts, their own reports, and warnings. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, describe, expect, it } from "vitest";
import { TestCertificates, validity } from "../../test/certificates.ts";
import { freePorts, listening, member, PATIENCE_MS, runtimeOf, type Station, station } from "../../test/stations.ts";
import { SILENT } from "../logger.ts";
import { TlsIdentity } from "../secure/key-store-reloader.ts";
import { Interruptions } from "./handshake-warnings.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import { PeerSecurity } from "./peer-security.ts";

const certificates = new TestCertificates();
afterAll(() => certificates[Symbol.dispose]());
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: PATIENCE_MS });
const codesOf = ({ logged }: Station) => logged.join().match(/PEER_\w+/g) ?? [];

let stores = 0;
async function tls(days = validity(-1, 365)): Promise<Partial<PeerMeshOptions>> {
  const credential = certificates.issue({ commonName: "server", hosts: ["127.0.0.1"], ...days });
  const keyStore = certificates.store(`${++stores}.pem`, credential);
  const options = { keyStore, trustStore: `${certificates.directory}/ca.pem` };
  const identity = await TlsIdentity.open("other servers", options, runtimeOf(1), SILENT);
  return { security: new PeerSecurity(identity, true, true, runtimeOf(1)) };
}

async function twoLines() {
  const [a = 0, b = 0] = await freePorts(2);
  return { a, b, lines: [member(1, a), member(2, b)] };
}

/** A runtime whose clock only the test moves. Its timers are real, and ten times as fast. */
function manualClock() {
  const clock = { nowMs: 0, runtime: { ...runtimeOf(1), every: runtimeOf(10).every, monotonicMs: () => clock.nowMs } };
  return clock;
}

describe("the last failed attempt", () => {
  it("has the address to which the name resolved, and is forgotten when the peer connects", async () => {
    const { a, b, lines } = await twoLines();
    const one = station(1, [member(1, a), { ...member(2, b), host: "zk2" }], {
      findAddresses: (_, found) => setImmediate(found, null, [{ address: "127.0.0.1", family: 4 }]),
    });
    await one.mesh.start();
    const closed = { host: "zk2", port: b, address: "127.0.0.1", cause: "closed" };
    await eventually(() => one.mesh.failedAttemptOf(2)).toMatchObject(closed);
    const two = station(2, lines);
    two.mesh.report(undefined);
    await two.mesh.start();
    await eventually(() => one.mesh.stateOf(2)).not.toBe("disconnected");
    expect(one.mesh.failedAttemptOf(2)).toBeUndefined();
  });

  it("tells a name that does not resolve", async () => {
    const { a, b } = await twoLines();
    const one = station(1, [member(1, a), { ...member(2, b), host: "zk2" }], {
      findAddresses: (_, found) => setImmediate(found, Object.assign(new Error("no"), { code: "ENOTFOUND" })),
    });
    await one.mesh.start();
    await eventually(() => one.mesh.failedAttemptOf(2)).toMatchObject({ address: undefined, cause: "unresolved" });
  });

  it("tells both servers whose certificate has expired", async () => {
    const { lines } = await twoLines();
    const one = station(1, lines, await tls());
    const two = station(2, lines, await tls(validity(-9, -1)));
    for (const { mesh } of [one, two]) await mesh.start();
    await eventually(() => one.mesh.failedAttemptOf(2)?.error).toMatch(/^the handshake failed: .*has expired/);
    await eventually(() => two.mesh.failedAttemptOf(1)?.error).toMatch(/^it rejects this server: .*has expired/);
  });

  it("is logged once when the peer has been unreachable for longer than a restart takes", async () => {
    const { b, lines } = await twoLines();
    const clock = manualClock();
    const one = station(1, lines, { runtime: clock.runtime });
    await one.mesh.start();
    await eventually(() => one.mesh.failedAttemptOf(2)).toBeDefined();
    expect(one.logged).toEqual([]);
    clock.nowMs = 30_000;
    await eventually(() => one.logged).toEqual([
      expect.stringContaining(`server 2 at 127.0.0.1:${b}: the port is closed`),
    ]);
  });
});

it("a peer's report counts until it changes or its connection ends, and a peer without one does not count", async () => {
  const { lines } = await twoLines();
  const one = station(1, lines);
  const two = station(2, lines);
  two.mesh.report("its disk is full");
  for (const { mesh } of [one, two]) await mesh.start();
  await eventually(() => one.mesh.stateOf(2)).toEqual({ connected: [1], problem: "its disk is full" });
  await eventually(() => two.mesh.stateOf(1)).toBe("disconnected");
  two.mesh.report(undefined);
  await eventually(() => one.mesh.stateOf(2)).toEqual({ connected: [1] });
  await two.mesh.close();
  await eventually(() => one.mesh.stateOf(2)).toBe("disconnected");
});

describe("an interrupted TLS handshake", () => {
  it("of a server that stops causes no warning at the caller", async () => {
    const { b, lines } = await twoLines();
    const stopping = await listening(b);
    stopping.on("connection", (socket: Socket) => socket.once("data", () => socket.destroy()));
    const clock = manualClock();
    const one = station(1, lines, { ...(await tls()), runtime: clock.runtime });
    await one.mesh.start();
    await eventually(() => one.mesh.failedAttemptOf(2)?.error).toMatch(/within the TLS handshake/);
    expect(codesOf(one)).toEqual([]);
    clock.nowMs = 2000;
    await eventually(() => codesOf(one)).toEqual(["PEER_REJECTED"]);
  });

  it("of a caller that gives up causes no warning at the server", async () => {
    const { a, lines } = await twoLines();
    const clock = manualClock();
    const one = station(1, lines, { ...(await tls()), runtime: clock.runtime });
    await one.mesh.start();
    const giveUp = () => once(connect(a, "127.0.0.1").end("\x16\x03\x01").resume(), "close");
    await giveUp();
    await giveUp();
    expect(codesOf(one)).toEqual([]);
    clock.nowMs = 2000;
    await giveUp();
    await eventually(() => codesOf(one)).toEqual(["PEER_UNKNOWN"]);
  });

  it("starts a new series after a connection, and after a pause", () => {
    const interruptions = new Interruptions();
    const at = (...times: number[]) => times.map((ms) => interruptions.isLasting(2, ms));
    expect(at(0, 1500, 3000, 9000)).toEqual([false, false, true, false]);
    interruptions.onConnected(2, "10.0.0.2");
    expect(at(11_000)).toEqual([false]);
  });
});
