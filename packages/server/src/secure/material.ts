/**
 * Loads key stores, trust stores and CRLs into options for Node's TLS. `key-store-reloader.ts` decides when they are
 * read.
 */
import { constants, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createSecureContext, type SecureContextOptions, type SecureVersion } from "node:tls";
import { type KeyStore, opensslCiphers, readKeyStore, StoreError, usableSuites } from "@rookery/credentials";
import {
  announced,
  Certificate,
  chainOf,
  chosenEntries,
  keyOptions,
  NOT_TEXT,
  nextChoiceMs,
  passwordIn,
  Revocation,
  type RevocationList,
  readRevocationLists,
  Trust,
} from "@rookery/credentials/internal";
import type { SettledTlsOptions, TlsVersion } from "./tls-options.ts";

/** What this server presents and trusts when it accepts a connection. */
export interface Material {
  readonly context: SecureContextOptions;
  /** This server's own certificate. */
  readonly certificate: X509Certificate;
  /** When another key of the store may be the better one, by the wall clock. Infinity if never. */
  readonly nextChoiceMs: number;
  /** How many certificates the trust store has. */
  readonly trusted: number;
  /** The chain that this server presents, for each of its keys in either direction. */
  readonly chains: readonly (readonly Certificate[])[];
  readonly trust: Trust;
  /** Undefined if revocation is not checked. */
  readonly revocation: Revocation | undefined;
  readonly lists: readonly { readonly file: string; readonly list: RevocationList }[];
  /** The content of each file that was read. An I/O thread builds the same material from it. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** Present if a store is for one direction only. Read it with {@link diallingOf}. */
  readonly dialling?: Material;
}

/** The files that the options name: each store with its password file, and each CRL file. */
export function sourcesOf(options: SettledTlsOptions): readonly (readonly string[])[] {
  const stores = (["keyStore", "trustStore", "serverTrustStore", "clientKeyStore"] as const)
    .filter((store) => options[store] !== undefined)
    .map((store) => [options[store], options[`${store}PasswordPath`]].filter((file) => file !== undefined));
  return [...stores, ...options.revocationLists.map((file) => [file])];
}

/** Throws a {@link StoreError} for settings that cannot work, whatever the files hold. */
export function checkTlsSettings(
  options: SettledTlsOptions,
): asserts options is SettledTlsOptions & { readonly keyStore: string } {
  const { keyStore, revocationLists, checkRevocation, ocsp, ocspResponder } = options;
  if (keyStore === undefined) throw new StoreError("TLS needs a key and a certificate: configure a key store");
  if (checkRevocation && revocationLists.length === 0 && !ocsp) {
    throw new StoreError("revocation checks (crl) need CRL files (crlFiles): Node does not download CRLs");
  }
  if (ocspResponder !== undefined && !(ocsp && /^https?:\/\//i.test(ocspResponder) && URL.canParse(ocspResponder)))
    throw new StoreError("ocspResponder must be a URL with http:// or https://, and needs ocsp=true");
  protocolOptions(options.protocols, usableSuites(options.cipherSuites).usable);
}

type Read = (path: string) => Promise<Buffer>;

/**
 * Rejects with a {@link StoreError} that names the file or the setting that is wrong.
 * @param preloaded - Files that are taken from here, and not from the disk. It is undefined at the start. Only then is
 *   a trust store without certificates a mistake: later it withdraws the last one.
 */
export async function loadMaterial(
  options: SettledTlsOptions,
  preloaded?: Material["files"],
  nowMs = Date.now(),
): Promise<Material> {
  checkTlsSettings(options);
  const files = new Map(preloaded);
  const read: Read = async (path) => {
    const bytes = files.get(path) ?? (await readNamed(path));
    files.set(path, bytes);
    return Buffer.from(bytes);
  };
  const openTrust = async (path?: string, password?: string, passwordPath?: string): Promise<Trust> => {
    if (path === undefined) return new Trust([]);
    const { trusted } = await openStore(read, path, password, passwordPath);
    if (trusted.length === 0 && preloaded === undefined) throw new StoreError(`${path} has no certificate to trust`);
    return new Trust(certificatesOf(trusted, path));
  };
  const openKeys = async (purpose: Keys["purpose"], path: string, password?: string, passwordPath?: string) => ({
    purpose,
    path,
    store: await openStore(read, path, password, passwordPath),
  });
  const { serverTrustStore, clientKeyStore } = options;
  const keys = await openKeys("server", options.keyStore, options.keyStorePassword, options.keyStorePasswordPath);
  const trust = await openTrust(options.trustStore, options.trustStorePassword, options.trustStorePasswordPath);
  const common = { options, lists: await listsOf(read, options), files, nowMs };
  if (serverTrustStore === undefined && clientKeyStore === undefined) return materialOf(keys, trust, [], common);

  const serverTrust =
    serverTrustStore === undefined
      ? trust
      : await openTrust(serverTrustStore, options.serverTrustStorePassword, options.serverTrustStorePasswordPath);
  const clientKeys =
    clientKeyStore === undefined
      ? keys
      : await openKeys("client", clientKeyStore, options.clientKeyStorePassword, options.clientKeyStorePasswordPath);
  const accepting = materialOf(keys, serverTrust, trust.anchors, common);
  const dialling = materialOf(clientKeys, trust, serverTrust.anchors, common);
  return {
    ...accepting,
    dialling,
    chains: clientKeys === keys ? accepting.chains : [...accepting.chains, ...dialling.chains],
    nextChoiceMs: Math.min(accepting.nextChoiceMs, dialling.nextChoiceMs),
  };
}

/** The material for the connections that this server opens. */
export function diallingOf(material: Material): Material {
  return material.dialling ?? material;
}

interface Keys {
  readonly purpose: "server" | "client";
  readonly path: string;
  readonly store: KeyStore;
}

/** @param issuers - The CAs of the other trust store. They may complete this server's chain, and are not trusted. */
function materialOf(
  { purpose, path, store }: Keys,
  trust: Trust,
  issuers: readonly Certificate[],
  common: Pick<Material, "lists" | "files"> & { readonly options: SettledTlsOptions; readonly nowMs: number },
): Material {
  const { options, lists, files, nowMs } = common;
  const chosen = chosenEntries(store, purpose, nowMs);
  const [first] = chosen.flatMap(({ chain }) => chain.slice(0, 1));
  if (first === undefined) throw new StoreError(`${path} has no private key with its certificate`);
  // A certificate that stands alone in the key store is shown with its CAs from the trust stores.
  const latestFirst = [...trust.anchors, ...issuers].sort((a, b) => b.toMs - a.toMs).map(({ x509 }) => x509.raw);
  const entries = chosen.map((entry) =>
    entry.chain.length > 1 ? entry : { ...entry, chain: chainOf(entry.chain[0], latestFirst) },
  );
  const context: SecureContextOptions = {
    ...keyOptions(entries),
    // This must not be absent, or Node would load every public CA.
    ca: announced(trust.anchors),
    ...protocolOptions(options.protocols, usableSuites(options.cipherSuites).usable),
  };
  try {
    createSecureContext(context);
  } catch (error) {
    throw new StoreError(`${path} cannot be used with these TLS settings: ${(error as Error).message}`);
  }
  const known = lists.map(({ list }) => list);
  return {
    context,
    certificate: new X509Certificate(first),
    nextChoiceMs: nextChoiceMs(store, nowMs),
    trusted: trust.anchors.length,
    chains: entries.map(({ chain }) => certificatesOf(chain, path)),
    trust,
    revocation: options.ocsp || lists.length > 0 ? new Revocation(trust, known) : undefined,
    lists,
    files,
  };
}

function certificatesOf(all: readonly Buffer[], path: string | undefined): readonly Certificate[] {
  try {
    return all.map((one) => new Certificate(new X509Certificate(one)));
  } catch (error) {
    throw new StoreError(`${path} has a certificate that cannot be used: ${(error as Error).message}`);
  }
}

async function listsOf(read: Read, options: SettledTlsOptions): Promise<Material["lists"]> {
  const { revocationLists, checkRevocation = revocationLists.length > 0 } = options;
  return checkRevocation ? (await Promise.all(revocationLists.map((file) => openLists(read, file)))).flat() : [];
}

async function openStore(read: Read, path: string, password = "", passwordPath: string | undefined): Promise<KeyStore> {
  const bytes = await read(path);
  const secret = passwordPath === undefined ? password : passwordIn(await read(passwordPath));
  if (secret === undefined) throw new StoreError(`${passwordPath} ${NOT_TEXT}`);
  try {
    return await readKeyStore(bytes, secret);
  } catch (error) {
    throw new StoreError(`${path} cannot be used: ${(error as Error).message}`);
  }
}

async function openLists(read: Read, file: string): Promise<Material["lists"]> {
  const bytes = await read(file);
  try {
    return (await readRevocationLists(bytes)).map((list) => ({ file, list }));
  } catch (error) {
    throw new StoreError(`${file} is not a CRL: ${(error as Error).message}`);
  }
}

async function readNamed(path: string): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reasons: Readonly<Record<string, string>> = { ENOENT: "it does not exist", EACCES: "permission denied" };
    throw new StoreError(`${path} cannot be read: ${reasons[code ?? ""] ?? message}`);
  }
}

const VERSIONS: readonly TlsVersion[] = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];

/**
 * The versions of TLS and the cipher suites. If all suites belong to one version, the other versions are turned off, as
 * in Java.
 */
function protocolOptions(protocols: readonly TlsVersion[], cipherSuites: readonly string[]): SecureContextOptions {
  const isNew = (suite: string) => /^TLS_(AES|CHACHA20)_/.test(suite);
  const fitting = VERSIONS.filter((version) => {
    const usable = cipherSuites.length === 0 || cipherSuites.some((suite) => isNew(suite) === (version === "TLSv1.3"));
    return protocols.includes(version) && usable;
  });
  const [minVersion] = fitting;
  const maxVersion = fitting.at(-1);
  if (minVersion === undefined || maxVersion === undefined) {
    throw new StoreError(`no cipher suite of ${cipherSuites.join(", ")} belongs to ${protocols.join(" or ")}`);
  }
  const result = opensslCiphers(cipherSuites);
  if ("unknown" in result) throw new StoreError(`Node's OpenSSL has no cipher suite ${result.unknown}`);
  // OpenSSL accepts the old versions only at its lowest security level.
  const old = minVersion === "TLSv1" || minVersion === "TLSv1.1" ? "@SECLEVEL=0" : "";
  const ciphers = result.ciphers || (old === "" ? "" : "DEFAULT");
  return {
    minVersion: minVersion as SecureVersion,
    maxVersion: maxVersion as SecureVersion,
    ...(ciphers === "" ? {} : { ciphers: `${ciphers}${old === "" ? "" : `:${old}`}` }),
    // OpenSSL passes over suites with DHE unless it has a group. This one is as strong as the server's key.
    ...(/(^|:)DHE-/i.test(result.ciphers) ? { dhparam: "auto" } : {}),
    // Node leaves a connection open whose client asks for renegotiation too often, so renegotiation is turned off.
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
  };
}
