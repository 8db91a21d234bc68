import { once } from "node:events";
import type { Contact } from "../identity/state.ts";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { type Credential, createAuthority, toPem } from "@rookery/credentials";
import { afterAll, describe, expect, it, vi } from "vitest";
import { TestCertificates, validity } from "../../test/certificates.ts";
import { authority, forge, purpose } from "../../test/forge.ts";
import { freePorts, HASTY, member, PATIENCE_MS, runtimeOf, type Station, station } from "../../test/stations.ts";
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { SILENT } from "../logger.ts";
import type { EnsembleMember } from "../options.ts";
import { TlsIdentity } from "../secure/key-store-reloader.ts";
import type { TlsOptions } from "../secure/tls-options.ts";
import type { PeerMeshOptions } from "./peer-mesh.ts";
import { PeerSecurity } from "./peer-security.ts";

const certificates = new TestCertificates();
afterAll(() => certificates[Symbol.dispose]());
const good = certificates.issue({ commonName: "server", hosts: ["127.0.0.1"] });

type Way = "plain" | "plain, takes both" | "TLS, takes both" | "TLS";

let stores = 0;
async function security(way: Way, by: Credential = good, tls: TlsOptions = {}): Promise<Partial<PeerMeshOptions>> {
  if (way === "plain") return {};
  const keyStore = certificates.store(`peer-${++stores}.pem`, by);
  const options = { keyStore, trustStore: `${certificates.directory}/ca.pem`, checkClientHostNames: true, ...tls };
  const identity = await TlsIdentity.open("other servers", options, runtimeOf(1), SILENT);
  return { security: new PeerSecurity(identity, way.startsWith("TLS"), way.endsWith("both"), runtimeOf(1)) };
}

async function pair(first: Partial<PeerMeshOptions>, second: Partial<PeerMeshOptions>, members?: EnsembleMember[]) {
  const [a = 0, b = 0] = await freePorts(2);
  const lines = members?.map((line, at) => ({ ...line, peerPort: at === 0 ? a : b })) ?? [member(1, a), member(2, b)];
  const both = [station(1, lines, first), station(2, lines, second)] as const;
  for (const { mesh } of both) await mesh.start();
  return both;
}

/** Resolves when the member's log has a line that matches. */
async function tells({ logged }: Station, pattern: RegExp): Promise<void> {
  await vi.waitFor(() => expect(logged.join("\n")).toMatch(pattern), { timeout: PATIENCE_MS });
}

describe("TLS between members", () => {
  it.each<[Way, Way]>([
    ["TLS", "TLS"],
    // These are the steps of an ensemble that is being switched to TLS, server by server, and back.
    ["plain", "plain, takes both"],
    ["plain, takes both", "plain"],
    ["plain, takes both", "plain, takes both"],
    ["TLS, takes both", "plain, takes both"],
    ["plain, takes both", "TLS, takes both"],
    ["TLS, takes both", "TLS"],
    ["TLS", "TLS, takes both"],
  ])("a member that speaks %s connects with one that speaks %s, both ways", async (one, other) => {
    const [first, second] = await pair(await security(one), await security(other));
    await Promise.all([first.hears("up 2"), second.hears("up 1")]);
    first.mesh.send(2, { type: "readIndex", id: 1 });
    second.mesh.send(1, { type: "readIndex", id: 2 });
    // This goes over the bulk connection, which the member with the higher id opens here.
    second.mesh.send(1, { type: "snapshotCredit", position: { index: 5, epoch: 1, counter: 4, chain: 3 }, credits: 1 });
    await Promise.all([second.hears("1: readIndex1"), first.hears("2: readIndex2"), first.hears("2: snapshotCredit")]);
  });

  // kills mutation: refusal-introduces
  it.each([
    ["has its id at another host", 2, { ...member(1, 1), host: "localhost" }],
    ["has another id than it expects", 3, member(1, 1)],
  ])("with TLS, a replaced server learns of its successor, if the server that answers %s", async (_, sid, line) => {
    const [a = 0, b = 0] = await freePorts(2);
    const old = station(1, [member(1, a), member(2, b)], await security("TLS"));
    const recovered = station(sid, [{ ...line, peerPort: a }, member(sid, b)], await security("TLS"));
    const source = "e".repeat(16);
    const successor = "f".repeat(16);
    const lineage = { sources: [source], epoch: 9, isClone: false, replaces: [source] };
    const guard = { isNew: false, rejectionReason: () => undefined, meet: () => "", onStopping: () => {} };
    recovered.mesh.guardWith({ ...guard, introduction: { clusterId: successor, lineage } });
    const met = new Promise<PeerIdentity>((resolve) => {
      const meet = (rival: Contact) => `${rival.dialledSid === undefined || resolve(rival)}`;
      old.mesh.guardWith({ ...guard, introduction: { clusterId: source }, meet });
    });
    for (const { mesh } of [recovered, old]) await mesh.start();
    expect(await met).toMatchObject({ clusterId: successor, lineage, fromSid: sid, dialledSid: 2 });
  });

  it("with TLS, a server does not introduce itself to an unrelated caller whose certificate fits no line", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const caller = station(1, [member(1, a), member(2, b)], await security("TLS"));
    const called = station(2, [{ ...member(1, a), host: "localhost" }, member(2, b)], await security("TLS"));
    const guard = { isNew: false, rejectionReason: () => undefined, meet: () => "", onStopping: () => {} };
    const meet = vi.fn((_: Contact) => "");
    called.mesh.guardWith({ ...guard, introduction: { clusterId: "f".repeat(16) } });
    caller.mesh.guardWith({ ...guard, introduction: { clusterId: "e".repeat(16) }, meet });
    for (const { mesh } of [called, caller]) await mesh.start();
    await tells(caller, /certificate.*localhost/);
    expect(meet.mock.calls.filter(([rival]) => rival.dialledSid !== undefined)).toEqual([]);
  });

  it("peer TLS refuses a member without it, and both sides log why", async () => {
    const [first, second] = await pair({}, await security("TLS"));
    await Promise.all([tells(first, /over TLS only: set sslQuorum=true there/), tells(second, /over TLS only/)]);
  });

  it("a member without TLS that is called with TLS logs what it is missing", async () => {
    const [first, second] = await pair(await security("TLS"), {});
    await tells(first, /neither sslQuorum nor portUnification/);
    await tells(second, /speaks something else: malformed: TLS, and this server has neither sslQuorum/);
  });

  const other = createAuthority({ commonName: "Other", ...validity(-1, 9) });
  it.each<[what: string, by: Credential, reason: RegExp]>([
    [
      "of another authority",
      certificates.issue({ commonName: "x", hosts: ["127.0.0.1"] }, other),
      /no CA in the trust/,
    ],
    [
      "for another host",
      certificates.issue({ commonName: "y", hosts: ["zk2"] }),
      /is not for 127.0.0.1, by which its server line/,
    ],
    [
      "that has expired",
      certificates.issue({ commonName: "z", hosts: ["127.0.0.1"], ...validity(-9, -1) }),
      /has expired/,
    ],
  ])("peer TLS refuses a certificate %s, whoever calls", async (_, by, reason) => {
    const [caller, called] = await pair(await security("TLS", by), await security("TLS"));
    await Promise.all([tells(called, reason), tells(caller, reason)]);
    expect([caller.count("up 2"), called.count("up 1")]).toEqual([0, 0]);
    const [calls] = await pair(await security("TLS"), await security("TLS", by));
    await tells(calls, reason);
    expect(calls.count("up 2")).toBe(0);
  });

  describe("with a CA and a certificate for each direction", () => {
    const side = (name: string, usage: string) => {
      const ca = forge(`${name} CA`, undefined, [authority()]);
      const own = forge(name, ca, [purpose(usage)]);
      const trust = certificates.file(`${name}-ca.pem`, toPem(ca.certificate));
      return { own, keys: certificates.store(`${name}.pem`, own), trust };
    };
    const called = side("called", "1.3.6.1.5.5.7.3.1");
    const calling = side("calling", "1.3.6.1.5.5.7.3.2");
    let made = 0;
    const stores = { trustStore: called.trust, serverTrustStore: calling.trust, clientKeyStore: calling.keys };
    const split = (tls: TlsOptions = {}) => security("TLS", called.own, { ...stores, checkHostNames: false, ...tls });

    it("members connect", async () => {
      const [first, second] = await pair(await split(), await split());
      await Promise.all([first.hears("up 2"), second.hears("up 1")]);
    });

    it("a server outside the configuration is admitted with the certificate that all servers call with", async () => {
      const [a = 0, b = 0] = await freePorts(2);
      const one = station(1, [member(1, a)], { ...(await split()), guests: true });
      const two = station(2, [member(1, a), member(2, b)], {
        ...(await split()),
        guests: true,
        clusterId: () => "0".repeat(16),
      });
      for (const { mesh } of [one, two]) await mesh.start();
      await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    });

    it.each<[string, TlsOptions]>([
      ["a caller that only the general trust store knows", { clientKeyStore: certificates.store("good.pem", good) }],
      ["a called server that only the server's trust store knows", { keyStore: certificates.store("good.pem", good) }],
    ])("peer TLS refuses %s", async (_, wrong) => {
      const both = (file: string) =>
        certificates.file(`both-${++made}.pem`, readFileSync(file, "utf8") + toPem(certificates.authority.certificate));
      const trusting =
        "keyStore" in wrong ? { serverTrustStore: both(calling.trust) } : { trustStore: both(called.trust) };
      const [first, second] = await pair(
        await split({ ...wrong, ...trusting }),
        await split({ ...wrong, ...trusting }),
      );
      await tells(first, /no CA in the trust/);
      expect([first.count("up 2"), second.count("up 1")]).toEqual([0, 0]);
    });
  });

  describe("with a server that no configuration names", () => {
    const client = certificates.issue({ commonName: "alice" });
    const elsewhere = certificates.issue({ commonName: "zk2", hosts: ["zk2"] });
    const shared = certificates.issue({ commonName: "all of us" });

    /** Server 2 comes to server 1, which knows only itself. */
    async function joining(
      by: Credential,
      own: Credential = good,
      more: Partial<PeerMeshOptions> = {},
      way: Way = "TLS",
    ) {
      const [a = 0, b = 0] = await freePorts(2);
      const findAddresses: PeerMeshOptions["findAddresses"] = (_, found) =>
        found(null, [{ address: "127.0.0.1", family: 4 }]);
      const open = { guests: true, silenceMs: 500, findAddresses, ...more };
      const one = station(1, [member(1, a)], { ...(await security(way, own)), ...open });
      const lines = [member(1, a), member(2, b)];
      const tls = await security("TLS", by, { checkHostNames: false });
      const two = station(2, lines, { ...tls, ...open, clusterId: () => "0".repeat(16) });
      for (const { mesh } of [one, two]) await mesh.start();
      return { one, two, lines };
    }

    // kills mutation: guest-needs-server-certificate
    it.each<[string, Credential]>([
      ["a client's certificate", client],
      ["a certificate for a host of its own", elsewhere],
    ])(
      "a server outside the configuration needs more than %s, and is admitted once it is named with its certificate's host",
      async (_, by) => {
        const { one, two, lines } = await joining(by);
        const reason = /server 2 is not in the configuration of this ensemble, and a client could have its certificate/;
        await Promise.all([tells(one, reason), tells(two, reason)]);
        one.mesh.connectTo(lines);
        await tells(one, /the certificate of server 2 is not for 127\.0\.0\.1/);
        expect([one.count("up 2"), two.count("up 1")]).toEqual([0, 0]);
        if (by === client) return;
        one.mesh.connectTo(lines.map((line) => (line.sid === 2 ? { ...line, host: "zk2" } : line)));
        await Promise.all([one.hears("up 2"), two.hears("up 1")]);
        // This is checked before the members change, and only for those whose line changes.
        expect(one.mesh.objectionToMembers(lines)).toMatch(/server 2 is not for 127\.0\.0\.1/);
        expect(one.mesh.objectionToMembers(lines.slice(0, 1))).toBeUndefined();
      },
    );

    it("a server outside the configuration is admitted with a certificate for one of the ensemble's hosts, or a shared one", async () => {
      const first = await joining(good);
      const second = await joining(shared, shared);
      await Promise.all([first.one.hears("up 2"), second.one.hears("up 2")]);
    });

    it("a server with the ensemble's data is admitted at any address, since this server may have missed a reconfig", async () => {
      const founders = () => [{ sid: 1, nonce: 12_345 }];
      const { one, two } = await joining(elsewhere, good, { founders });
      await Promise.all([one.hears("up 2"), two.hears("up 1")]);
      const others = await joining(elsewhere, good, { founders: () => [{ sid: 1, nonce: Math.random() }] });
      await tells(others.one, /a client could have its certificate/);
    });

    it("a server outside the configuration is admitted with credentials, and needs nothing while plain connections are taken", async () => {
      const authenticate = () => Promise.resolve();
      const first = await joining(client, good, { authenticate, loginDemanded: true });
      const second = await joining(client, good, {}, "TLS, takes both");
      await Promise.all([first.one.hears("up 2"), second.one.hears("up 2")]);
    });
  });

  it("a certificate with any name is accepted where host names are not checked", async () => {
    const anywhere = await security("TLS", certificates.issue({ commonName: "any" }), { checkHostNames: false });
    const [first, second] = await pair(anywhere, await security("TLS", good, { checkHostNames: false }));
    await Promise.all([first.hears("up 2"), second.hears("up 1")]);
  });

  it("renewed peer certificates are used in both directions, and open connections stay", async () => {
    const changing = async (name: string, by: Credential) => {
      const keyStore = certificates.store(name, by);
      const options = { keyStore, trustStore: `${certificates.directory}/ca.pem`, checkClientHostNames: true };
      const identity = await TlsIdentity.open("other servers", options, runtimeOf(1), SILENT);
      const renew = async (to: Credential) => {
        certificates.store(name, to);
        await identity.poll();
      };
      return { security: new PeerSecurity(identity, true, false, runtimeOf(1)), renew };
    };
    const expired = certificates.issue({ commonName: "old", hosts: ["127.0.0.1"], ...validity(-9, -1) });
    const one = await changing("one.pem", expired);
    const two = await changing("two.pem", expired);
    // Only the first reaches the other. If both called at once, the losing connection would go down.
    const [a = 0, b = 0, closed = 0] = await freePorts(3);
    const first = station(1, [member(1, a), member(2, b)], { security: one.security });
    const second = station(2, [member(1, closed), member(2, b)], { security: two.security });
    for (const { mesh } of [first, second]) await mesh.start();
    await tells(first, /has expired/);
    await one.renew(good);
    // Each shows its certificate to the other, whoever calls, so one that is renewed is not enough.
    expect([first.count("up 2"), second.count("up 1")]).toEqual([0, 0]);
    await two.renew(good);
    await Promise.all([first.hears("up 2"), second.hears("up 1")]);
    await one.renew(certificates.issue({ commonName: "new", hosts: ["127.0.0.1"] }));
    first.mesh.send(2, { type: "readIndex", id: 1 });
    second.mesh.send(1, { type: "readIndex", id: 2 });
    await Promise.all([second.hears("1: readIndex1"), first.hears("2: readIndex2")]);
    expect([first.count("down 2"), second.count("down 1")]).toEqual([0, 0]);
  });

  it("a peer handshake with TLS gets no more time than one without", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const quick = station(2, [member(1, a), member(2, b)], { ...(await security("TLS")), runtime: HASTY });
    await quick.mesh.start();
    const silent = connect(b, "127.0.0.1");
    silent.on("error", () => {});
    await once(silent.resume(), "close");
  });

  it("SASL authentication runs inside peer TLS, before the first message", async () => {
    const seen: string[] = [];
    const login = async (who: string): Promise<Partial<PeerMeshOptions>> => ({
      ...(await security("TLS")),
      authenticate: async (_, dialled) => {
        if (dialled === undefined && who === "2") throw new Error("nobody knows the password");
        seen.push(`${who} calls ${dialled?.sid}`);
      },
    });
    const [first, second] = await pair(await login("1"), await login("2"));
    await tells(second, /nobody knows the password/);
    expect(seen).toContain("1 calls 2");
    expect(first.count("up 2")).toBe(0);
  });
});
