/** `tools/interop/image` tests such key stores with a server and with Java. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAuthority, issue, keyPkcs12, readKeyStore, toPem } from "@rookery/credentials";
import { afterAll, expect, it } from "vitest";
import { importIntoStore } from "./store-import.ts";

const directory = mkdtempSync(join(tmpdir(), "rookery-"));
afterAll(() => rmSync(directory, { recursive: true }));
const at = (name: string) => join(directory, name);
const days = { from: new Date("2020-01-01"), to: new Date("2040-01-01") };
const root = createAuthority({ commonName: "root", ...days });
const own = issue(root, { commonName: "own", ...days });
writeFileSync(at("own.p12"), await keyPkcs12(own, [root.certificate], "", "old"));
writeFileSync(at("own.der"), own.certificate);
writeFileSync(at("root.pem"), `\uFEFF${toPem(root.certificate).replaceAll("\n", "\r\n")}`);

const SOURCE = ["-importkeystore", "-srckeystore", at("own.p12"), "-srcstorepass", "old"];
const key = (store: string) => importIntoStore([...SOURCE, "-destkeystore", at(store), "-deststorepass", "new"]);
const trust = (file: string, store: string) =>
  importIntoStore(["-import", "-file", at(file), "-keystore", at(store), "-storepass", "new", "-noprompt"]);
const content = (store: string) => readKeyStore(readFileSync(at(store)), "new");

it("a key keeps its chain under the new password, and no certificate replaces it", async () => {
  await key("key.jks");
  await key("key.jks");
  await expect(trust("root.pem", "key.jks")).rejects.toThrow("holds a key");
  expect((await content("key.jks")).entries.map(({ chain }) => chain)).toEqual([[own.certificate, root.certificate]]);
});

it("a trust store gets each certificate once, and no key replaces them", async () => {
  for (const file of ["root.pem", "root.pem", "own.der"]) await trust(file, "trust.jks");
  await expect(key("trust.jks")).rejects.toThrow("has other entries");
  expect((await content("trust.jks")).trusted).toEqual([root.certificate, own.certificate]);
});

it.each([
  [["-genkeypair"], "unknown command"],
  [["-import", "-storepass", "two", "words"], "argument 3 after the command"],
  [["-import", "-file"], "-file is missing"],
])("the keytool command %j is refused", async (args, reason) => {
  await expect(importIntoStore(args)).rejects.toThrow(reason);
});
