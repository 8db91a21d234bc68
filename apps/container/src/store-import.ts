/**
 * The two keytool commands with which Bitnami's chart converts PEM files to key stores. Like Java, both write PKCS12
 * whatever the file's extension. Both are idempotent, since an init container may run again.
 */
import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { type KeyStore, keyPkcs12, readKeyStore, trustPkcs12 } from "@rookery/credentials";
import { Refusal } from "./container.ts";

const USAGE = `This image has no Java, and supports only these two forms:
  keytool -importkeystore -srckeystore FILE [-srcstoretype TYPE] -srcstorepass PASSWORD -destkeystore FILE -deststorepass PASSWORD
  keytool -importcert -noprompt -file FILE -keystore FILE -storepass PASSWORD`;
const EMPTY: KeyStore = { entries: [], trusted: [] };

type Option = (name: string) => string;

/** @param args - The command line of keytool. */
export async function importIntoStore([command, ...args]: readonly string[]): Promise<void> {
  if (command === "-importkeystore")
    await importKey(
      optionsOf(args, ["-srckeystore", "-srcstoretype", "-srcstorepass", "-destkeystore", "-deststorepass"]),
    );
  else if (command === "-import" || command === "-importcert")
    await importCertificate(optionsOf(args, ["-file", "-keystore", "-storepass"]));
  else throw new Refusal(`unknown command. ${USAGE}`);
}

async function importKey(option: Option): Promise<void> {
  const source = option("-srckeystore");
  const path = option("-destkeystore");
  const password = option("-deststorepass");
  const { entries, trusted } = await open(source, option("-srcstorepass"));
  const [entry] = entries;
  const [certificate, ...chain] = entry?.chain ?? [];
  if (entry === undefined || certificate === undefined || entries.length + trusted.length > 1)
    throw new Refusal(`${source} must hold one key with its certificates, and nothing else`);
  const alias = entry.alias || "1";
  const before = existsSync(path) ? await open(path, password) : EMPTY;
  if (before.trusted.length > 0 || before.entries.some((one) => one.alias !== alias))
    throw new Refusal(`${path} has other entries. Give the key a file of its own`);
  replace(path, await keyPkcs12({ certificate, key: entry.key }, chain, alias, password));
}

/** Only the file's first certificate is trusted, as in Java. */
async function importCertificate(option: Option): Promise<void> {
  const source = option("-file");
  const path = option("-keystore");
  const password = option("-storepass");
  const { raw } = await reading(source, (bytes) => new X509Certificate(bytes));
  const { entries, trusted } = existsSync(path) ? await open(path, password) : EMPTY;
  if (entries.length > 0) throw new Refusal(`${path} holds a key. Give trusted certificates a file of their own`);
  replace(path, await trustPkcs12([...trusted.filter((one) => !one.equals(raw)), raw], password));
}

/** An error names an invalid argument by its position, since it may be part of a password. */
function optionsOf(args: readonly string[], known: readonly string[]): Option {
  const values = new Map<string, string | undefined>();
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? "";
    if (known.includes(arg)) values.set(arg, args[++at]);
    else if (arg !== "-noprompt") throw new Refusal(`unknown argument ${at + 1} after the command. ${USAGE}`);
  }
  return (name) => {
    const value = values.get(name);
    if (value === undefined) throw new Refusal(`${name} is missing. ${USAGE}`);
    return value;
  };
}

function open(path: string, password: string): Promise<KeyStore> {
  return reading(path, (bytes) => readKeyStore(bytes, password));
}

async function reading<T>(path: string, parse: (bytes: Buffer) => T | Promise<T>): Promise<T> {
  try {
    return await parse(readFileSync(path));
  } catch (error) {
    throw new Refusal(`${path} cannot be used: ${(error as Error).message}`);
  }
}

function replace(path: string, bytes: Buffer): void {
  writeFileSync(`${path}.tmp`, bytes, { mode: 0o640, flush: true });
  renameSync(`${path}.tmp`, path);
}
