import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { SaslError } from "../logins/exchange.ts";
import { GssapiServer, ReplayCache } from "./gssapi.ts";
import { decrypt, encrypt, nFold, sign } from "./kerberos-crypto.ts";
import { Keytab, parseKeytab } from "./keytab.ts";
import { type Asked, clientWith, keytabOf, newKey } from "./test-kdc.ts";

const directory = mkdtempSync(join(tmpdir(), "rookery-keytab-"));
afterAll(() => rmSync(directory, { recursive: true }));

const SERVICE = "zookeeper/h1.example.com@EXAMPLE.COM";
const BOB = "bob@EXAMPLE.COM";
const NOW = Date.parse("2026-05-04T03:02:01Z");
const hex = (text: string) => Buffer.from(text.replaceAll(" ", ""), "hex");

function newService(type = 18) {
  const key = newKey(type);
  const path = join(directory, `${Math.random()}`);
  writeFileSync(path, keytabOf([{ principal: SERVICE, version: 3, key }]));
  const keytab = new Keytab(path, SERVICE);
  const replays = new ReplayCache();
  const asked: Asked = { client: BOB, service: SERVICE, key, version: 3, nowMs: NOW };
  const login = (mutual = false) => new GssapiServer({ keytab, principal: SERVICE, replays, nowMs: () => NOW, mutual });
  return { path, asked, login };
}

describe("Kerberos' encryption", () => {
  it("n-fold matches the test vectors of RFC 3961", () => {
    expect(nFold(Buffer.from("012345"), 8)).toEqual(hex("be072631276b1955"));
    expect(nFold(Buffer.from("password"), 7)).toEqual(hex("78a07b6caf85fa"));
  });

  it("decryption and checksums match the test vectors of RFC 8009", () => {
    const short = { type: 19, key: hex("3705D96080C17728A0E800EAB6E0D23C") };
    const long = { type: 20, key: hex("6D404D37FAF79F9DF0D33568D320669800EB4836472EA8A026D16B7182460C52") };
    const text = hex("000102030405060708090A0B0C0D0E0F1011121314");
    const empty = hex("EF85FB890BB8472F4DAB20394DCA781DAD877EDA39D50C870C0D5A0A8E48C718");
    expect(decrypt(short, 2, empty)).toHaveLength(0);
    expect(sign(short, 2, text)).toEqual(hex("D78367186643D67B411CBA9139FC1DEE"));
    expect(sign(long, 2, text)).toEqual(hex("45EE791567EEFCA37F4AC1E0222DE80D43C3BFA06699672A"));
  });

  it.each([17, 18, 19, 20, 23])(
    "encryption type %i round-trips texts of any length, and rejects modified ones",
    (type) => {
      const key = newKey(type);
      for (const length of [0, 1, 15, 16, 17, 31, 32, 33, 100]) {
        const sealed = encrypt(key, 2, Buffer.alloc(length, 7));
        expect(decrypt(key, 2, sealed)).toEqual(Buffer.alloc(length, 7));
        expect(() => decrypt(key, 3, sealed)).toThrow(SaslError);
        sealed[length] = (sealed[length] as number) ^ 1;
        expect(() => decrypt(key, 2, sealed)).toThrow(SaslError);
      }
    },
  );
});

describe("Kerberos authentication", () => {
  it.each([17, 18, 19, 20])(
    "a ticket of type %i authenticates its owner, whatever authorization id is requested",
    (type) => {
      const { asked, login } = newService(type);
      const client = clientWith(asked);
      const server = login();
      expect(server.step(client.token).token).toHaveLength(type === 19 ? 36 : type === 20 ? 44 : 32);
      expect(server.step(client.wish(1, "admin"))).toEqual({ token: null, user: BOB });
    },
  );

  it("a ticket for an alias with the server's key is accepted", () => {
    const { asked, login } = newService();
    const client = clientWith({ ...asked, service: "zookeeper/all@EXAMPLE.COM" });
    const server = login();
    server.step(client.token);
    expect(server.step(client.wish()).user).toBe(BOB);
  });

  it("the server proves its identity if the client requests mutual authentication", () => {
    const { asked, login } = newService();
    const client = clientWith({ ...asked, mutual: true });
    const server = login(true);
    const reply = server.step(client.token).token as Buffer;
    expect(reply[0]).toBe(0x60);
    expect(server.step(Buffer.alloc(0)).token?.subarray(16, 20)).toEqual(Buffer.from([1, 0, 0, 0]));
    expect(server.step(client.wish()).user).toBe(BOB);
    expect(() => server.step(client.wish())).toThrow("already ended");
    expect(() => login(true).step(clientWith(asked).token)).toThrow("did not request mutual");
  });

  it.each([
    [
      "a ticket for another service",
      { service: "zookeeper/h2@EXAMPLE.COM", key: newKey(18) },
      "this server is zookeeper/h1",
    ],
    [
      "a key that is gone",
      { version: 2, key: newKey(18) },
      "has no key for zookeeper/h1.example.com@EXAMPLE.COM, encryption type 18",
    ],
    ["a key that somebody made up", { key: newKey(18) }, "a different key"],
    ["a ticket that has ended", { endsMs: NOW - 400_000 }, "not valid now"],
    ["a client whose clock is wrong", { sentMs: NOW + 400_000 }, "are 400 s apart"],
    ["somebody else's ticket", { bearer: "eve@EXAMPLE.COM" }, "another principal"],
    ["a ticket through realms that nobody checked", { through: "EVIL.ORG" }, "other realms"],
  ])("the server refuses %s, with the reason", (_, change, reason) => {
    const { asked, login } = newService();
    expect(() => login().step(clientWith({ ...asked, ...change }).token)).toThrow(reason);
  });

  it("the server refuses a replayed token, and a security layer", () => {
    const { asked, login } = newService();
    const client = clientWith(asked);
    const server = login();
    server.step(client.token);
    expect(() => login().step(client.token)).toThrow("used before");
    expect(() => server.step(client.wish(2))).toThrow("security layer");
  });

  it("the server refuses authentications once its replay cache is full", () => {
    const replays = new ReplayCache(2);
    for (const token of ["a", "b"]) replays.check(Buffer.from(token), 0);
    expect(() => replays.check(Buffer.from("c"), 1000)).toThrow("more than 2 Kerberos authentications");
    replays.check(Buffer.from("c"), 700_000);
  });

  it("a malformed token causes a refusal, and no other error", () => {
    const { asked, login } = newService(17);
    const { token, wish } = clientWith(asked);
    for (let at = 0; at < token.length; at++) {
      const damaged = Buffer.from(token);
      damaged[at] = (damaged[at] as number) ^ (1 << (at % 8));
      for (const bytes of [damaged, token.subarray(0, at)]) {
        const server = login();
        try {
          server.step(bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(SaslError);
          continue;
        }
        // Bytes that no signature covers may change, such as the request for a proof. The last message still needs the
        // key.
        expect(() => server.step(Buffer.from(wish()).fill(9, 17))).toThrow(SaslError);
      }
    }
  });
});

describe("a keytab", () => {
  it("a keytab is read again when a ticket needs a newer key", () => {
    const { path, asked, login } = newService();
    const key = newKey(18);
    const newer = { ...asked, key, version: 260 };
    expect(() => login().step(clientWith(newer).token)).toThrow("no key for");
    const entries = [
      { principal: SERVICE, version: 3, key: asked.key },
      { principal: SERVICE, version: 260, key },
    ];
    writeFileSync(path, keytabOf(entries));
    expect(login().step(clientWith(newer).token).token).not.toBeNull();
    writeFileSync(path, "half of a");
    expect(() => login().step(clientWith({ ...asked, version: 9, key: newKey(18) }).token)).toThrow("no key for");
    expect(login().step(clientWith(asked).token).token).not.toBeNull();
  });

  it.each([
    ["removed", (path: string) => writeFileSync(path, keytabOf([{ principal: SERVICE, version: 4, key: newKey(17) }]))],
    ["emptied out", (path: string) => writeFileSync(path, "")],
    ["deleted with the file", (path: string) => rmSync(path)],
  ])("a key that was %s is no longer accepted, until it is restored", (_, withdraw) => {
    const { path, asked, login } = newService();
    expect(login().step(clientWith(asked).token).token).not.toBeNull();
    withdraw(path);
    expect(() => login().step(clientWith(asked).token)).toThrow("no key for");
    writeFileSync(path, keytabOf([{ principal: SERVICE, version: 3, key: asked.key }]));
    expect(login().step(clientWith(asked).token).token).not.toBeNull();
  });

  it("a ticket is decrypted with the matching key, whatever the key version numbers", () => {
    const { path, asked, login } = newService();
    for (const version of [1, 5]) expect(login().step(clientWith({ ...asked, version }).token).token).not.toBeNull();
    const key = newKey(18);
    writeFileSync(
      path,
      keytabOf([
        { principal: SERVICE, version: 3, key },
        { principal: BOB, version: 9, key: asked.key },
      ]),
    );
    expect(login().step(clientWith({ ...asked, key }).token).token).not.toBeNull();
    expect(() => login().step(clientWith({ ...asked, version: 9 }).token)).toThrow("no key for");
  });

  it("a keytab must have a key of a known type for the server's principal", () => {
    const path = join(directory, "other");
    writeFileSync(path, keytabOf([{ principal: BOB, version: 1, key: newKey(18) }]));
    expect(() => new Keytab(path, SERVICE)).toThrow(`has no key for ${SERVICE}, only for ${BOB}`);
    writeFileSync(path, keytabOf([{ principal: SERVICE, version: 1, key: { type: 16, key: Buffer.alloc(24) } }]));
    expect(() => new Keytab(path, SERVICE)).toThrow("no AES key");
  });

  it("a corrupt keytab is reported as corrupt", () => {
    const whole = keytabOf([{ principal: SERVICE, version: 1, key: newKey(18) }]);
    expect(() => parseKeytab(Buffer.from("[libdefaults]"))).toThrow("is not a keytab");
    expect(() => parseKeytab(whole.subarray(0, 40))).toThrow("is truncated");
    whole[8] = 0xff;
    expect(() => parseKeytab(whole)).toThrow("corrupt");
  });
});
