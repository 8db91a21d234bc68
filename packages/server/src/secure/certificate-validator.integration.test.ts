import { X509Certificate } from "node:crypto";
import { createServer, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { TLSSocket } from "node:tls";
import { toPem } from "@rookery/credentials";
import {
  Certificate,
  child,
  der,
  Extension,
  integer,
  NULL,
  octets,
  oid,
  Purpose,
  readDer,
  sequence,
  tagged,
  Usage,
} from "@rookery/credentials/internal";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { TestCertificates } from "../../test/certificates.ts";
import { type Chain, CLIENT_PORT, DOORS, listen, SERVED } from "../../test/doors.ts";
import {
  authority,
  extension,
  type Forged,
  forge,
  issuerKeyId,
  listOf,
  nameOf,
  ocspAnswer,
  purpose,
  rsa,
  text,
  usage,
} from "../../test/forge.ts";
import { SILENT } from "../logger.ts";
import { RUNTIME } from "../runtime.ts";
import { TlsIdentity } from "./key-store-reloader.ts";
import { OcspClient } from "./ocsp-client.ts";
import type { TlsOptions } from "./tls-options.ts";

const files = new TestCertificates();
afterAll(() => files[Symbol.dispose]());
afterEach(() => vi.restoreAllMocks());
const keyStore = files.store("own.pem", files.issue({ commonName: "server" }));

let count = 0;
function trusting(anchors: readonly Forged[], lists?: string): TlsOptions {
  const trustStore = files.file(`${++count}.pem`, anchors.map(({ certificate }) => toPem(certificate)).join(""));
  return { keyStore, trustStore, revocationLists: lists === undefined ? [] : [files.file(`${count}.crl`, lists)] };
}

const CA = [authority()];
const PAST = { days: [-9, -1] } as const;
const root = forge("root", undefined, CA);
const twin = forge("root", undefined, CA);
const issuing = forge("issuing", root, CA);
const lower = forge("lower", issuing, CA);
const alice = forge("alice", issuing);
const bob = forge("bob", root);
const carol = forge("carol", twin);
const ended = forge("ended", root, [], PAST);
const oldRoot = forge("old", undefined, CA, PAST);
const oldIssuing = forge("issuing", root, CA, { ...PAST, key: issuing.key });
const self = forge("self");
const noAuthority = forge("none", root, [extension(Extension.constraints, sequence())]);
const narrow = forge("narrow", root, [authority(0)]);
const rsaRoot = forge("root", undefined, CA, { key: rsa(2048) });
const rsaTwin = forge("root", undefined, CA, { key: rsa(2048) });
/** A new certificate, presented with these CA certificates. */
const below = (...above: [Forged, ...Forged[]]): Chain => [forge("somebody", above[0]), ...above];
const scope = (part: Buffer) => extension(Extension.listScope, sequence(part), true);
const place = tagged(0, tagged(0, text(0x86, "http://lists.invalid/1")));
const NOW = [-1, 9] as const;
const policy = (id: string) => extension(Extension.policies, sequence(sequence(oid(id))));
const requiresPolicy = extension(Extension.policyConstraints, sequence(der(0x80, Buffer.of(0))), true);
const mapsPolicy = extension(Extension.policyMappings, sequence(sequence(oid("1.2.3.1"), oid("1.2.3.2"))), true);
const partner = forge("partner", root, [...CA, policy("1.2.3.1"), requiresPolicy]);
const bridge = forge("bridge", partner, [...CA, policy("1.2.3.1"), mapsPolicy]);
const signingClient = forge("client", undefined, [usage(Usage.signs | Usage.signsCertificates)]);
const version1Root = forge("root", undefined, [], { isVersion1: true });
const excluding = (base: Buffer) =>
  forge("team", root, [...CA, extension(Extension.nameConstraints, sequence(tagged(1, sequence(base))), true)]);
const noAddresses = excluding(der(0x87, Buffer.alloc(8)));
const noAdmin = excluding(text(0x82, "admin"));
const ofOldKey = forge("x", root, [issuerKeyId(root.key)]);
const WITH_TLS_1_1 = { protocols: ["TLSv1.1", "TLSv1.2", "TLSv1.3"] } as const;

const GOOD: readonly [what: string, tls: TlsOptions, chain: Chain][] = [
  ["a chain up to a root", trusting([root]), [alice, issuing]],
  ["a chain in any order", trusting([root]), [forge("deep", lower), root, oldIssuing, self, issuing, lower]],
  ["a certificate of an authority that stands there without its root", trusting([issuing]), [alice]],
  ["a chain that goes on above that authority", trusting([issuing]), [alice, issuing, root]],
  ["a chain with the top authority first", trusting([root]), [forge("deep", lower), issuing, lower]],
  ["a chain with an expired copy of its authority first", trusting([root]), [alice, oldIssuing, issuing]],
  ["a certificate of a root of version 1", trusting([version1Root]), below(version1Root)],
  ["a certificate for any purpose", trusting([root]), [forge("x", root, [purpose(Purpose.any)])]],
  ["the policy that its authority requires", trusting([root]), [forge("x", partner, [policy("1.2.3.1")]), partner]],
  ["a policy that is mapped to it", trusting([root]), [forge("x", bridge, [policy("1.2.3.2")]), bridge, partner]],
  ["a pinned certificate", trusting([bob]), [bob]],
  ["one of two pinned certificates of one name", trusting([forge("self"), self]), [self]],
  ["a certificate of a root that has expired", trusting([oldRoot]), below(oldRoot)],
  ["a certificate of the first authority of a name", trusting([root, twin]), [bob]],
  ["a certificate of the second authority of a name", trusting([root, twin]), [carol]],
  ["the same with RSA, and the root in the chain", trusting([rsaRoot, rsaTwin]), below(rsaTwin)],
  [
    "a chain whose lists are in one file",
    trusting([root], `\uFEFF${listOf(root)}${listOf(issuing)}`.replaceAll("\n", "\r\n")),
    [alice, issuing],
  ],
  ["a certificate whose anchor is on no list", trusting([issuing], listOf(issuing)), [alice]],
  ["a number that only a namesake has revoked", trusting([root, twin], listOf(twin, [bob]) + listOf(root)), [bob]],
  ["what a later list has let go", trusting([root], listOf(root, [bob], [-5, 9]) + listOf(root)), [bob]],
  [
    "a certificate with the partial list that it names",
    trusting([root], listOf(root, [], NOW, scope(place))),
    [forge("x", root, [extension(Extension.listPlaces, sequence(sequence(place)))])],
  ],
];

const BAD: readonly [what: string, tls: TlsOptions, chain: Chain, reason: string][] = [
  ["what a pinned certificate has signed", trusting([bob]), below(bob), "is not a CA"],
  ["what a pinned one that signs itself has signed", trusting([self]), below(self), "is not a CA"],
  ["what a pinned one with CA:FALSE has signed", trusting([noAuthority]), below(noAuthority), "is not a CA"],
  ["what a pinned one with keyCertSign has signed", trusting([signingClient]), below(signingClient), "is not a CA"],
  ["a certificate without the required policy", trusting([root]), below(partner), "lacks a certificate policy"],
  [
    "another policy",
    trusting([root]),
    [forge("x", partner, [policy("1.2.3.2")]), partner],
    "lacks a certificate policy",
  ],
  [
    "a policy that was mapped away",
    trusting([root]),
    [forge("x", bridge, [policy("1.2.3.1")]), bridge, partner],
    "lacks a certificate policy",
  ],
  [
    "an excluded address as common name",
    trusting([root]),
    [forge("127.0.0.1", noAddresses), noAddresses],
    "name constr",
  ],
  [
    "an excluded host without a dot as common name",
    trusting([root]),
    [forge("admin", noAdmin), noAdmin],
    "name constr",
  ],
  [
    "MD5 while TLS 1.1 is on",
    { ...trusting([rsaRoot]), ...WITH_TLS_1_1 },
    [forge("x", rsaRoot, [], { hash: "md5" })],
    "weak hash",
  ],
  [
    "RSA with 512 bits while TLS 1.1 is on",
    { ...trusting([root]), ...WITH_TLS_1_1 },
    below(forge("x", root, CA, { key: rsa(512) })),
    "too short",
  ],
  [
    "what a root's renewed key revokes",
    trusting(
      [root, twin],
      listOf(root, [], NOW, issuerKeyId(root.key)) + listOf(twin, [ofOldKey], NOW, issuerKeyId(twin.key)),
    ),
    [ofOldKey],
    "been revoked",
  ],
  [
    "an IPv6 address below an excluded 0.0.0.0/0",
    trusting([root]),
    [forge("::1", noAddresses), noAddresses],
    "name constr",
  ],
  ["what a client has signed", trusting([root]), below(bob), "is not a CA"],
  ["a pinned name with another key", trusting([bob]), [forge("bob", root), root], "no CA"],
  ["a stranger who encloses a pinned certificate", trusting([self]), [forge("self"), self], "self-signed"],
  ["a certificate of the root above the anchor", trusting([issuing]), [bob, issuing, root], "no CA"],
  ["an authority's name with another key", trusting([root]), [carol, twin], "has a different key"],
  ["a third authority of one name", trusting([root, twin]), below(forge("root", undefined, CA)), "has a different key"],
  ["an expired certificate", trusting([issuing]), [forge("x", issuing, [], PAST)], "its certificate has expired"],
  ["an expired one of an expired root", trusting([oldRoot]), [forge("x", oldRoot, [], PAST)], "has expired"],
  ["an expired one that is pinned", trusting([ended]), [ended], "its certificate has expired"],
  ["an expired authority in the middle", trusting([root]), [alice, oldIssuing], "(CN=issuing) has expired"],
  ["a certificate of tomorrow", trusting([root]), [forge("x", root, [], { days: [1, 2] })], "not valid yet"],
  ["a chain that is too long for its anchor", trusting([narrow]), below(forge("x", narrow, CA)), "allows only 0"],
  [
    "an authority whose key is not for that",
    trusting([root]),
    below(forge("x", root, [...CA, usage(Usage.signs)])),
    "no CA",
  ],
  ["an unknown critical extension", trusting([root]), [forge("x", root, [extension("1.2.3", NULL, true)])], "(1.2.3)"],
  ["an authority with a short key", trusting([root]), below(forge("x", root, CA, { key: rsa(512) })), "too short"],
  ["a signature with SHA-1", trusting([issuing]), [forge("x", issuing, [], { hash: "sha1" })], "weak hash"],
  [
    "what the second list of a file revokes",
    trusting([root, twin], listOf(root) + listOf(twin, [carol])),
    [carol],
    "been revoked",
  ],
  [
    "a revoked authority",
    trusting([root], listOf(root, [issuing]) + listOf(issuing)),
    [alice, issuing],
    "(CN=issuing) has been revoked",
  ],
  [
    "an anchor below a revoked anchor",
    trusting([root, issuing, lower], listOf(root, [issuing]) + listOf(lower)),
    below(lower),
    "been revoked",
  ],
  ["a revoked certificate that is pinned", trusting([bob], listOf(root, [bob])), [bob], "been revoked"],
  [
    "what a later list revokes",
    trusting([root], listOf(root, [], [-5, 9]) + listOf(root, [bob])),
    [bob],
    "been revoked",
  ],
  ["a certificate with only a namesake's list", trusting([root, twin], listOf(twin)), [bob], "there is no CRL"],
  [
    "a certificate with only a delta",
    trusting([root], listOf(root, [], NOW, extension(Extension.delta, integer(1)))),
    [bob],
    "there is no CRL",
  ],
  [
    "a certificate with only a list of authorities",
    trusting([root], listOf(root, [], NOW, scope(der(0x82, Buffer.of(255))))),
    [bob],
    "there is no CRL",
  ],
  [
    "a certificate with only another part of the list",
    trusting([root], listOf(root, [], NOW, scope(place))),
    [bob],
    "there is no CRL",
  ],
  ["a certificate whose list has ended", trusting([root], listOf(root, [], PAST.days)), [bob], "CRL has expired"],
];

/** A responder that answers as told, and the extension that names it. */
async function responder(answer: (id: Buffer, response: ServerResponse) => Buffer | undefined) {
  const asked: Buffer[] = [];
  const server = createServer(async (request, response) => {
    const id = [0, 0, 0, 0].reduce(child, readDer(await buffer(request))).raw;
    asked.push(id);
    const bytes = answer(id, response);
    if (bytes !== undefined) response.end(bytes);
  });
  const url = `http://127.0.0.1:${await listen(server)}`;
  const named = [extension(Extension.access, sequence(sequence(oid("1.3.6.1.5.5.7.48.1"), text(0x86, url))))];
  return { url, named, asked };
}

function later(ms: number): void {
  vi.spyOn(RUNTIME, "wallMs").mockImplementation(() => Date.now() + ms);
  vi.spyOn(RUNTIME, "monotonicMs").mockImplementation(() => performance.now() + ms);
}

describe.each(DOORS)("$name", ({ open, side }) => {
  const verdict = async (tls: TlsOptions, chain: Chain) => (await (await open(tls))(chain)).verdict;

  it.each(GOOD)("certificate validation accepts %s", async (_, tls, chain) => {
    expect(await verdict(tls, chain)).toBe(SERVED);
    expect(await verdict({ ...tls, protocols: ["TLSv1.2"] }, chain)).toBe(SERVED);
  });

  it.each(BAD)("certificate validation refuses %s", async (_, tls, chain, reason) => {
    expect(await verdict(tls, chain)).toContain(reason);
  });

  it("SHA-1 signatures are accepted while TLS 1.1 is enabled", async () => {
    expect(await verdict({ ...trusting([root]), ...WITH_TLS_1_1 }, [forge("x", root, [], { hash: "sha1" })])).toBe(
      SERVED,
    );
  });

  it("a certificate that is meant for the other side of TLS is refused, also when it is pinned", async () => {
    const other = purpose(side === "client" ? Purpose.server : Purpose.client);
    const wrong = forge("x", issuing, [other]);
    expect(await verdict(trusting([issuing]), [forge("x", issuing, [purpose(Purpose[side])])])).toBe(SERVED);
    expect(await verdict(trusting([issuing]), [wrong])).toContain("not meant for this side");
    expect(await verdict(trusting([wrong]), [wrong])).toContain("not meant for this side");
    expect(await verdict(trusting([root]), below(forge("x", root, [...CA, other])))).toContain("not meant for this");
    expect(await verdict(trusting([root]), [forge("x", root, [usage(Usage.signsLists)])])).toContain(
      "not meant for TLS",
    );
  });

  it("an OCSP responder is asked once a minute, and a revocation also applies to a resumed TLS session", async () => {
    let status: "good" | "revoked" = "good";
    const { named, asked } = await responder((id) => ocspAnswer(id, root, status));
    const chain: Chain = [forge("x", root, named)];
    const knock = await open({ ...trusting([root]), ocsp: true });
    const visits = [...(await Promise.all([knock(chain), knock(chain)])), await knock(chain)];
    expect(visits.map((visit) => visit.verdict)).toEqual([SERVED, SERVED, SERVED]);
    expect(asked).toHaveLength(1);
    status = "revoked";
    later(61_000);
    expect((await knock(chain, { session: visits[0]?.session })).verdict).toContain("been revoked");
  });
});

describe.each(DOORS.filter(({ side }) => side === "client"))("a session that is resumed at $name", ({ open }) => {
  it.each(["TLSv1.2", "TLSv1.3"] as const)(
    "a resumed TLS session with %s is served until its CA expires",
    async (maxVersion) => {
      const chain = below(forge("brief", root, CA, { days: [-1, 1] }));
      const knock = await open(trusting([root]));
      const { session } = await knock(chain, { maxVersion });
      expect(await knock(chain, { maxVersion, session })).toMatchObject({ verdict: SERVED, resumed: true });
      later(2 * 86_400_000);
      expect((await knock(chain, { maxVersion, session })).verdict).toContain("(CN=brief) has expired");
    },
  );

  it("a resumed TLS session is refused if it was refused before", async () => {
    const { named } = await responder((id) => ocspAnswer(id, root, "revoked"));
    const chain: Chain = [forge("x", root, named)];
    const knock = await open({ ...trusting([root]), ocsp: true, protocols: ["TLSv1.2"] });
    const { session } = await knock(chain);
    expect(await knock(chain, { session })).toMatchObject({
      verdict: expect.stringContaining("revoked"),
      resumed: true,
    });
  });
});

const atClientPort = async (tls: TlsOptions, chain: Chain) => (await (await CLIENT_PORT.open(tls))(chain)).verdict;

describe("OCSP", () => {
  const tls = { ...trusting([root]), ocsp: true };
  const RESPONDS = [purpose(Purpose.responder)];

  it.each<[string, Parameters<typeof responder>[0], string]>([
    ["takes the word of the authority's responder", (id) => ocspAnswer(id, forge("r", root, RESPONDS), "good"), SERVED],
    ["refuses the word of a client", (id) => ocspAnswer(id, bob, "good"), "not signed by"],
    ["refuses the word of a namesake", (id) => ocspAnswer(id, twin, "good"), "not signed by"],
    [
      "refuses the word of a namesake's responder",
      (id) => ocspAnswer(id, forge("r", twin, RESPONDS), "good"),
      "not signed by",
    ],
    [
      "refuses the word of an expired responder",
      (id) => ocspAnswer(id, forge("r", root, RESPONDS, PAST), "good"),
      "not signed by",
    ],
    [
      "refuses the word of a responder with an unknown critical extension",
      (id) => ocspAnswer(id, forge("r", root, [...RESPONDS, extension("1.2.3", NULL, true)]), "good"),
      "not signed by",
    ],
    [
      "refuses a responder's certificate without its key",
      (id) => ocspAnswer(id, { ...forge("r", root, RESPONDS), key: bob.key }, "good"),
      "not signed by",
    ],
    ["refuses an old answer", (id) => ocspAnswer(id, root, "good", PAST.days), "outside its validity"],
    [
      "refuses an answer for another number",
      (id) =>
        ocspAnswer(
          sequence(
            ...readDer(id)
              .children.slice(0, 3)
              .map(({ raw }) => raw),
            bob.serial,
          ),
          root,
          "good",
        ),
      "another certificate",
    ],
    ["refuses a certificate that is not known", (id) => ocspAnswer(id, root, "unknown"), "does not know"],
    ["refuses half an answer", (id) => ocspAnswer(id, root, "good").subarray(0, 99), "truncated"],
    ["refuses an answer that is too long", () => Buffer.alloc(1 << 17), "longer than"],
    ["follows no redirection", (_, response) => void response.writeHead(302, { location: "/b" }).end(), "status 302"],
    ["gives up on an answer that never ends", (_, response) => void response.write("0"), "no response within"],
  ])("%s", async (_, answer, verdict) => {
    const { named } = await responder(answer);
    expect(await atClientPort(tls, [forge("x", root, named)])).toContain(verdict);
  });

  it("OCSP also checks the CAs below the trust anchor", async () => {
    const above = await responder((id) => ocspAnswer(id, root, "revoked"));
    const middle = forge("middle", root, [...CA, ...above.named]);
    const { named } = await responder((id) => ocspAnswer(id, middle, "good"));
    expect(await atClientPort(tls, [forge("x", middle, named), middle])).toContain("(CN=middle) has been revoked");
  });

  it("OCSP calls no address that an untrusted certificate names", async () => {
    const { named, asked } = await responder((id) => ocspAnswer(id, twin, "good"));
    expect(await atClientPort(tls, [forge("x", twin, named), twin])).toContain("no CA");
    expect(asked).toEqual([]);
  });

  it("OCSP requests are queued when very many certificates need the responder at once", async () => {
    const { url, asked } = await responder((id) => ocspAnswer(id, root, "good"));
    const responders = new OcspClient(url, { ...RUNTIME, monotonicMs: () => 0, after: () => ({ stop() {} }) });
    const [leaf, issuer] = [bob, root].map(({ certificate }) => new Certificate(new X509Certificate(certificate))) as [
      Certificate,
      Certificate,
    ];
    // The copies differ only in the id by which their answers are kept. The last two share one request.
    const copies = Array.from({ length: 262 }, (_, n) => Object.create(leaf, { id: { value: `${Math.min(n, 260)}` } }));
    const standings = await Promise.all(copies.map((copy) => responders.statusOf(copy, issuer)));
    expect([new Set(standings), asked.length]).toEqual([new Set(["good"]), 261]);
  });

  it("OCSP needs a configured responder or a CRL for a certificate that names no responder", async () => {
    const { url } = await responder((id) => ocspAnswer(id, root, "good"));
    const fixed = { ocsp: true, ocspResponder: url };
    expect(await atClientPort(tls, [bob])).toContain("no OCSP responder");
    expect(await atClientPort({ ...tls, ...fixed, checkRevocation: true }, [bob])).toBe(SERVED);
    expect(await atClientPort({ ...trusting([root], listOf(root)), ocsp: true }, [bob])).toBe(SERVED);
    expect(await atClientPort({ ...trusting([root], listOf(root, [bob])), ...fixed }, [bob])).toContain("been revoked");
    await expect(CLIENT_PORT.open({ ...tls, ...fixed, ocsp: false })).rejects.toThrow("needs ocsp=true");
  });
});

describe("name constraints", () => {
  const address = (...bytes: number[]) => der(0x87, Buffer.from(bytes));
  const texts = (tag: number, base: string, inside: string, outside: string) =>
    [text(tag, base), text(tag, inside), text(tag, outside)] as const;
  const limited = (list: number, base: Buffer) =>
    forge("limited", root, [...CA, extension(Extension.nameConstraints, sequence(tagged(list, sequence(base))), true)]);

  it.each<readonly [string, Buffer, Buffer, Buffer]>([
    ["hosts", ...texts(0x82, "example.org", "zk.EXAMPLE.org", "badexample.org")],
    ["mail", ...texts(0x81, "example.org", "a@example.org", "a@b.example.org")],
    ["URIs", ...texts(0x86, ".example.org", "spiffe://a.example.org/x", "spiffe://b.test/.example.org")],
    ["addresses", address(10, 0, 0, 0, 255, 0, 0, 0), address(10, 1, 2, 3), address(11, 1, 2, 3)],
  ])("name constraints permit and exclude %s", async (_, base, inside, outside) => {
    const served = async (by: Forged, name: Buffer) =>
      (await atClientPort(trusting([root]), [forge("x", by, [extension(Extension.hosts, sequence(name))]), by])) ===
      SERVED;
    expect([await served(limited(0, base), inside), await served(limited(0, base), outside)]).toEqual([true, false]);
    expect([await served(limited(1, base), inside), await served(limited(1, base), outside)]).toEqual([false, true]);
  });

  it.each([
    ["the subject", tagged(4, nameOf("ZK.example.org"))],
    ["a common name that stands for a host", text(0x82, "example.org")],
  ])("name constraints of an anchor hold for %s", async (_, base) => {
    const by = limited(0, base);
    expect(await atClientPort(trusting([by]), [forge("zk.example.org", by)])).toBe(SERVED);
    expect(await atClientPort(trusting([by]), [forge("zk.example.com", by)])).toContain("name constraints");
  });
});

describe("a server with TLS", () => {
  async function warningsOf(tls: TlsOptions): Promise<string> {
    const lines: string[] = [];
    const warn = (fields: object, message: string) => void lines.push(`${message} ${JSON.stringify(fields)}`);
    (await TlsIdentity.open("clients", tls, RUNTIME, { ...SILENT, warn })).close();
    return lines.join("\n");
  }
  const ending = forge("root", undefined, CA, { days: [-1, 20.5], key: root.key });

  it("a server warns weeks before a CA or a CRL expires", async () => {
    expect(await warningsOf(trusting([oldRoot, ending]))).toMatch(/^a CA .* within 21 days.*CN=root.*"count":2}$/);
    expect(await warningsOf(trusting([root], listOf(root, [], [-1, 12.5])))).toMatch(/^a CRL .* within 13 days.*\.crl/);
  });

  it("a server does not warn about a CA or a CRL that has been renewed", async () => {
    expect(await warningsOf(trusting([ending, root], listOf(root, [], PAST.days) + listOf(root)))).toBe("");
  });

  it("a server does not start with a file whose last CRL is truncated", async () => {
    await expect(warningsOf(trusting([root], listOf(root) + listOf(twin).slice(0, 99)))).rejects.toThrow(
      /crl is not a CRL/,
    );
  });

  it("a server takes a changed list into use, also for earlier TLS sessions", async () => {
    const dave = forge("dave", issuing);
    const tls = { ...trusting([root], listOf(root) + listOf(issuing)) };
    const knock = await CLIENT_PORT.open(tls);
    const hers = await knock([alice, issuing]);
    const his = await knock([dave, issuing]);
    files.file(`${count}.crl`, listOf(root) + listOf(issuing, [dave]));
    const again = async () => (await knock([dave, issuing], { session: his.session })).verdict;
    await expect.poll(again, { interval: 200 }).toContain("been revoked");
    expect((await knock([alice, issuing], { session: hers.session })).verdict).toBe(SERVED);
  });

  it("a server refuses a certificate that only OpenSSL objects to", async () => {
    const pinned = forge("x", root, [usage(Usage.signsLists)]);
    expect(await atClientPort(trusting([pinned]), [pinned])).toContain(
      "OpenSSL rejects its certificate chain (INVALID_PURPOSE)",
    );
  });

  it("a server reads only so many chains with Node's call that leaks them, and still serves chains that it has seen", async () => {
    const leaking = vi.spyOn(TLSSocket.prototype, "getPeerX509Certificate");
    const knock = await CLIENT_PORT.open(trusting([root]));
    const unordered = async () => (await knock([forge("deep", lower), issuing, lower])).verdict;
    expect([(await knock([alice, issuing])).verdict, await unordered(), await unordered()]).toEqual([
      SERVED,
      SERVED,
      SERVED,
    ]);
    expect(leaking).toHaveBeenCalledTimes(1);
    const large = forge("large", undefined, [...CA, extension("1.2.3", octets(Buffer.alloc(90_000)))]);
    const stranger = below(large);
    for (let tries = 0; tries < 3; tries++) await knock(stranger);
    expect(leaking).toHaveBeenCalledTimes(2);
    for (let strangers = 0; strangers < 10; strangers++) await knock(below(large));
    expect(leaking).toHaveBeenCalledTimes(7);
    expect(await unordered()).toBe(SERVED);
  });

  it("a server serves a chain that is out of order once the trust store has its root", async () => {
    const knock = await CLIENT_PORT.open({ ...trusting([twin]) });
    const chain: Chain = [forge("deep", lower), issuing, lower];
    expect((await knock(chain)).verdict).toContain("no CA");
    files.file(`${count}.pem`, toPem(root.certificate));
    await expect.poll(async () => (await knock([bob])).verdict, { interval: 200 }).toBe(SERVED);
    expect((await knock(chain)).verdict).toBe(SERVED);
  });

  it("path building gives up on CAs that all sign each other", async () => {
    const maze = Array.from({ length: 9 }, () => forge("root", twin, CA, { key: twin.key }));
    expect(await atClientPort(trusting([issuing]), [carol, ...maze])).toContain("no CA");
  });

  it("a server supports cipher suites with DHE, and names those that it leaves out", async () => {
    const cipherSuites = ["TLS_DHE_DSS_WITH_3DES_EDE_CBC_SHA", "TLS_DHE_RSA_WITH_AES_128_GCM_SHA256"];
    const tls = {
      ...trusting([root]),
      keyStore: files.store("rsa.pem", forge("s", root, [], { key: rsaRoot.key })),
      cipherSuites,
    };
    expect(await atClientPort(tls, [bob])).toBe(SERVED);
    expect(await warningsOf(tls)).toMatch(/ignoring cipher suites.*\["TLS_DHE_DSS_WITH_3DES_EDE_CBC_SHA"\]/);
  });
});
