import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { REAL_FILES } from "../logins/files.ts";
import { JavaLogins } from "../logins/java-login.ts";
import { Fields, itemsOf, makeDer, makeInteger, numberOf, readDer } from "./fields.ts";
import { GssapiServer, ReplayCache } from "./gssapi.ts";
import { serviceTicket, tgsPrincipalOf } from "./kdc-exchanges.ts";
import { TYPES } from "./kerberos-crypto.ts";
import { makeEncryptedData, makeFields, makeName, makeRealm, makeTime, principalOf, USAGE } from "./kerberos-values.ts";
import { Keytab } from "./keytab.ts";
import { readKrb5Conf } from "./krb5-conf.ts";
import { policyOf, requestedTypes } from "./policy.ts";
import { type Asked, clientWith, keytabOf, newKey } from "./test-kdc.ts";

const directory = mkdtempSync(join(tmpdir(), "rookery-policy-"));
afterAll(() => rmSync(directory, { recursive: true }));

const SERVICE = "zookeeper/h1@US.CORP.TEST";
const BOB = "bob@EU.CORP.TEST";
const NOW = Date.parse("2026-05-04T03:02:01Z");
const AES = newKey(18);
const RC4 = newKey(23);
writeFileSync(join(directory, "keytab"), keytabOf([AES, RC4].map((key) => ({ principal: SERVICE, version: 1, key }))));
const keytab = new Keytab(join(directory, "keytab"), SERVICE);

const confOf = (text: string) =>
  readKrb5Conf("/k", { read: () => ({ text: `[libdefaults]\n${text}` }), list: () => [] });
const capaths = (...lines: readonly string[]) => `[capaths]\nEU.CORP.TEST = {\n${lines.join("\n")}\n}`;
const tokenOf = (change: Partial<Asked>) =>
  clientWith({ client: BOB, service: SERVICE, key: AES, version: 1, nowMs: NOW, ...change }).token;

function serviceWith(conf: string) {
  const service = { ...policyOf(confOf(conf), SERVICE), keytab, principal: SERVICE, replays: new ReplayCache() };
  return (token: Buffer, nowMs = NOW) => new GssapiServer({ ...service, nowMs: () => nowMs }).step(token);
}

describe("a service under krb5.conf", () => {
  it.each<[string, Partial<Asked>]>([
    ["allow_weak_crypto = true", { key: RC4 }],
    ["permitted_enctypes = aes128-cts", { sessionType: 17 }],
    ["permitted_enctypes = AES256-CTS-HMAC-SHA1-96, arcfour-hmac\nallow_weak_crypto = YES", { sessionType: 23 }],
    ["clockskew = 600", { sentMs: NOW - 600_000, endsMs: NOW - 600_000 }],
    ["clockskew = 10s", { sentMs: NOW + 300_000 }],
    ["", { through: "CORP.TEST" }],
    ["", { through: "," }],
    ["", { client: "bob@A.B.OTHER.ORG", through: "ORG,OTHER.,B.,TEST,CORP." }],
    [capaths("US.CORP.TEST = HUB.ORG", "HUB.ORG = FIRST.ORG"), { through: "FIRST.ORG,HUB.ORG" }],
  ])("a service with %j in krb5.conf accepts a ticket (%#)", (conf, change) => {
    expect(serviceWith(conf)(tokenOf(change)).token).not.toBeNull();
  });

  it.each<[string, Partial<Asked>, string]>([
    ["permitted_enctypes = aes256-cts", { sessionType: 23 }, "type 23 (RC4), which permitted_enctypes"],
    ["permitted_enctypes = aes256-cts", { sessionType: 17 }, "type 17"],
    ["", { key: RC4 }, "type 23"],
    ["", { sessionType: 23 }, "type 23"],
    ["permitted_enctypes = aes rc4", { sessionType: 23 }, "type 23"],
    ["allow_weak_crypto = flase", { sessionType: 23 }, "type 23"],
    ["permitted_enctypes = aes\nallow_weak_crypto = true", { key: RC4, sessionType: 18 }, "type 23"],
    ["permitted_enctypes = DEFAULT -rc4\nallow_weak_crypto = true", { sessionType: 23 }, "type 23"],
    ["allow_weak_crypto = false", { sessionType: 23 }, "type 23"],
    ["permitted_enctypes = des3-cbc-sha1", {}, "permits no supported encryption type"],
    ["clockskew = 10", { sentMs: NOW + 11_000 }, "more than 10 s"],
    ["clockskew = 0xa", { endsMs: NOW - 11_000 }, "not valid now"],
    ["", { through: "CORP.TEST,ASIA." }, "to trust ASIA.CORP.TEST, add the path"],
    ["", { through: "CORP.TEST,".repeat(200) }, "cannot be read"],
    [capaths("US.CORP.TEST = ."), { through: "CORP.TEST" }, "other realms"],
    [capaths("US.CORP.TEST = ."), { through: "," }, "other realms"],
    [capaths("OTHER.TEST = HUB.ORG"), { through: "HUB.ORG" }, "other realms"],
  ])("a service with %j in krb5.conf refuses a ticket (%#)", (conf, change, reason) => {
    expect(() => serviceWith(conf)(tokenOf(change))).toThrow(reason);
  });

  describe.each(["include", "includedir"])("with an %s", (directive) => {
    function including(name: string) {
      const path = join(directory, "krb5.conf");
      writeFileSync(path, `${directive} ${join(directory, name)}\n[libdefaults]\ndefault_realm = R\nclockskew = 9`);
      const read = (file: string) =>
        file.endsWith("closed") ? { text: undefined, missing: false, reason: "EACCES" } : REAL_FILES.read(file);
      const list = (file: string) => (file.endsWith("closed") ? undefined : REAL_FILES.list(file));
      return new JavaLogins(new Map(), { KRB5_CONFIG: path }, { read, list });
    }

    it("an unreadable include fails a service's policy, although a client skips it", () => {
      const java = including("closed");
      expect(() => java.policyOf(SERVICE)).toThrow("closed cannot be read");
      expect(java.defaultRealm).toBe("R");
    });

    it("a missing include leaves the policy of the other files in force, and is reported", () => {
      const java = including("absent");
      expect(java.policyOf(SERVICE).clockSkewMs).toBe(9000);
      expect([...java.missingIncludes]).toEqual([join(directory, "absent")]);
    });
  });

  it("the replay cache keeps an authenticator for as long as a larger clock skew admits it", () => {
    const accept = serviceWith("clockskew = 900");
    const token = tokenOf({});
    accept(token, NOW - 900_000);
    expect(() => accept(token, NOW + 900_000)).toThrow("used before");
  });
});

describe("a ticket client under krb5.conf", () => {
  /** `kdcs` has the ticket that is issued for each request. A request for a referral ends in a question mark. */
  async function fetched(service: string, kdcs: Readonly<Record<string, string>>, conf = "") {
    const { ticket } = clientWith({ client: BOB, service: tgsPrincipalOf(BOB), key: AES, version: 1, nowMs: NOW });
    const ask = async (_: string, message: Buffer) => {
      const body = new Fields(new Fields(readDer(readDer(message).body)).get(4));
      expect(itemsOf(body.get(8)).map(numberOf)).toEqual(requestedTypes(confOf(conf), "default_tgs_enctypes"));
      const asked = principalOf(body, 2);
      const name = kdcs[`${asked}${body.get(0).body[2] === 1 ? "?" : ""}`];
      if (name === undefined) return makeDer(0x7e, makeFields({ 6: makeInteger(7) }));
      const key = makeFields({ 0: makeInteger(18), 1: makeDer(4, ticket.session.key) });
      const part = makeFields({
        0: key,
        2: body.get(7).raw,
        7: makeTime(NOW),
        9: makeRealm(asked),
        10: makeName(`${name}@`),
      });
      const sealed = makeEncryptedData(ticket.session, USAGE.serviceReply, makeDer(0x7a, part));
      return makeDer(0x6d, makeFields({ 5: ticket.bytes, 6: sealed }));
    };
    return (await serviceTicket(ticket, service, { conf: confOf(conf), ask, nowMs: () => NOW })).service;
  }
  const ISSUES = { [SERVICE]: "zookeeper/h1" };
  const trusts = (from: string, to: string) => ({ [`krbtgt/${to}@${from}`]: `krbtgt/${to}` });
  const through = (realm: string) => ({
    ...ISSUES,
    ...trusts("EU.CORP.TEST", realm),
    ...trusts(realm, "US.CORP.TEST"),
  });
  const LOCAL = "zookeeper/h1@EU.CORP.TEST";
  const REFERS = { [`${LOCAL}?`]: "krbtgt/CORP.TEST" };

  it("the ticket client follows referrals through several realms", async () => {
    const kdcs = { ...ISSUES, ...REFERS, "zookeeper/h1@CORP.TEST?": "krbtgt/US.CORP.TEST" };
    expect(await fetched(LOCAL, kdcs, "default_tgs_enctypes = aes256-cts")).toBe(SERVICE);
  });

  it("the ticket client fails on a referral loop, and on a ticket for another service", async () => {
    await expect(fetched(LOCAL, { ...REFERS, "zookeeper/h1@CORP.TEST?": "krbtgt/EU.CORP.TEST" })).rejects.toThrow(
      "more than 8",
    );
    await expect(fetched(LOCAL, { [`${LOCAL}?`]: "other/h1" })).rejects.toThrow("instead of");
  });

  it("the ticket client goes through the parent domain, or follows [capaths] even if the KDC suggests another path", async () => {
    expect(await fetched(SERVICE, through("CORP.TEST"))).toBe(SERVICE);
    await expect(fetched(SERVICE, through("HUB.ORG"))).rejects.toThrow("error 7");
    const kdcs = { ...through("HUB.ORG"), "krbtgt/US.CORP.TEST@EU.CORP.TEST": "krbtgt/CORP.TEST" };
    expect(await fetched(SERVICE, kdcs, capaths("US.CORP.TEST = HUB.ORG"))).toBe(SERVICE);
  });

  it.each([
    ["", [18, 17, 20, 19]],
    ["allow_weak_crypto = true", TYPES],
    ["permitted_enctypes = aes128-cts aes256-cts", [18, 17]],
    ["default_tgs_enctypes = rc4-hmac aes128-cts\nallow_weak_crypto = no", [17]],
    ["default_tgs_enctypes = des3-cbc-sha1 rc4-hmac\npermitted_enctypes = aes256-cts", [18]],
  ])("the ticket client with %j requests the encryption types %j", (conf, types) => {
    expect(requestedTypes(confOf(conf), "default_tgs_enctypes")).toEqual(types);
  });
});
