import { readdirSync, readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import { describe, expect, it } from "vitest";
import { createAuthority, issue } from "../certificates/certificates.ts";
import { StoreError } from "../der.ts";
import { identityOptions, readKeyStore } from "./key-store.ts";
import { toPem } from "./pem.ts";
import { keyPkcs12, trustPkcs12 } from "./pkcs12-writer.ts";

const directory = new URL("../../test/stores/", import.meta.url);
const read = (name: string, password = "secret1") => readKeyStore(readFileSync(new URL(name, directory)), password);

/** The kinds of keys with the lengths of their chains, and how many certificates are trusted. */
const CONTENT: Readonly<Record<string, readonly [keys: string, trusted: number]>> = {
  "all.pem": ["rsa+2", 2],
  "certfirst.pem": ["rsa+2", 2],
  "enc-pkcs8.pem": ["rsa+2", 2],
  "enc-pbe-sha1-3des.pem": ["rsa+1", 1],
  "enc-traditional.pem": ["rsa+1", 1],
  "pkcs1.pem": ["rsa+1", 1],
  "java17.p12": ["rsa+2", 0],
  "java8style.p12": ["rsa+2", 0],
  "openssl3.p12": ["rsa+2", 0],
  "openssl-legacy.p12": ["rsa+2", 0],
  "openssl-trust.p12": ["", 1],
  "java-trust.p12": ["", 2],
  "java-trust-legacy.p12": ["", 2],
  "java-trust-nopw.p12": ["", 1],
  "java-trust.jks": ["", 2],
  "key.jks": ["rsa+2", 0],
  "key.bcfks": ["rsa+2", 0],
  "trust.bcfks": ["", 1],
};

describe("a key store", () => {
  it("every test store is listed, as readable or with the reason why not", () => {
    const others = ["enc-pbe-md5-des.pem", "openssl-empty.p12", "two.jks"];
    const stores = readdirSync(directory).filter((name) => !name.startsWith("."));
    expect([...Object.keys(CONTENT), ...others].sort()).toEqual(stores.sort());
  });

  it.each(Object.entries(CONTENT))(
    "a key store is read, and OpenSSL accepts its content: %s",
    async (name, [keys, trusted]) => {
      const store = await read(name);
      expect(store.entries.map(({ key, chain }) => `${key.asymmetricKeyType}+${chain.length}`).join(" ")).toBe(keys);
      expect(store.trusted).toHaveLength(trusted);
      createSecureContext({ ...identityOptions(store), ca: store.trusted.map(toPem) });
    },
  );

  it("a key store may have an empty password", async () => {
    expect((await read("openssl-empty.p12", "")).entries).toHaveLength(1);
  });

  it.each(["java17.p12", "key.jks", "key.bcfks", "enc-pkcs8.pem"])(
    "a wrong key store password is reported: %s",
    async (name) => {
      await expect(read(name, "secret2")).rejects.toThrow(/password/);
    },
  );

  it("a key that cannot be decrypted is reported with a remedy", async () => {
    await expect(read("two.jks")).rejects.toThrow(/keytool -keypasswd/);
    await expect(read("enc-pbe-md5-des.pem")).rejects.toThrow(/openssl pkcs8 -topk8/);
  });

  it("a truncated or modified key store fails with a StoreError", async () => {
    // These are the formats whose passwords cost little. They are cut off at many lengths, and bits are changed here
    // and there.
    for (const name of ["key.jks", "java-trust-nopw.p12", "all.pem"]) {
      const whole = readFileSync(new URL(name, directory));
      for (let length = 0; length < whole.length; length += 61) {
        const flipped = Buffer.from(whole);
        flipped[length] = (flipped[length] as number) ^ 0x11;
        for (const bytes of [whole.subarray(0, length), flipped]) {
          try {
            await readKeyStore(bytes, "secret1");
          } catch (error) {
            expect(error).toBeInstanceOf(StoreError);
          }
        }
      }
    }
  });

  it("written key stores and trust stores are read back intact", async () => {
    const validity = { from: new Date("2026-01-01"), to: new Date("2060-01-01") };
    const authority = createAuthority({ commonName: "A", ...validity });
    const server = issue(authority, { commonName: "server", hosts: ["localhost", "127.0.0.1", "::1"], ...validity });
    const store = await readKeyStore(await keyPkcs12(server, [authority.certificate], "mine", "pässword"), "pässword");
    expect(store.entries).toMatchObject([{ alias: "mine", chain: [server.certificate, authority.certificate] }]);
    expect(store.entries[0]?.key.equals(server.key)).toBe(true);
    const trust = await readKeyStore(await trustPkcs12([authority.certificate], "p"), "p");
    expect(trust).toEqual({ entries: [], trusted: [authority.certificate] });
  });
});
