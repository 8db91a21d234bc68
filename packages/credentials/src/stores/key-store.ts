/**
 * Reads key and trust stores as operators of ZooKeeper have them: PEM, PKCS12, JKS and BCFKS. The first bytes show the
 * type, so neither the file's name nor a setting has to. Opening a store may take most of a second of CPU time (50,000
 * rounds, Java 8), in time slices.
 */

import { X509Certificate } from "node:crypto";
import { child, readDer, StoreError, Tag } from "../der.ts";
import { readBcfks } from "./bcfks.ts";
import { readJks } from "./jks.ts";
import { readPem, toPem } from "./pem.ts";
import { readPkcs12 } from "./pkcs12.ts";
import type { KeyEntry, KeyStore } from "./store-content.ts";

const JKS_MAGIC = 0xfeedfeed;

/** Throws {@link StoreError} and nothing else. Its message completes "FILE cannot be used: ". */
export async function readKeyStore(bytes: Buffer, password: string): Promise<KeyStore> {
  try {
    return await readerOf(bytes)(bytes, password);
  } catch (error) {
    if (error instanceof StoreError) throw error;
    throw new StoreError(`it is corrupt, or Node's OpenSSL does not support its content (${(error as Error).message})`);
  }
}

function readerOf(bytes: Buffer): (bytes: Buffer, password: string) => KeyStore | Promise<KeyStore> {
  if (bytes.length < 12) throw new StoreError("it is empty or truncated");
  if (bytes.readUInt32BE(0) === JKS_MAGIC) return readJks;
  if (bytes[0] !== Tag.sequence) return readPem;
  return child(readDer(bytes), 0).tag === Tag.integer ? readPkcs12 : readBcfks;
}

/** What `tls.createSecureContext` takes from a store with keys: one key of each kind, as Java chooses among them. */
export function identityOptions(store: KeyStore): { readonly key: string[]; readonly cert: string[] } {
  return keyOptions(chosenEntries(store));
}

export function keyOptions(chosen: readonly KeyEntry[]): ReturnType<typeof identityOptions> {
  return {
    key: chosen.map(({ key }) => key.export({ type: "pkcs8", format: "pem" }) as string),
    cert: chosen.map(({ chain }) => chain.map(toPem).join("")),
  };
}

/** The extended key usages of TLS. */
const PURPOSES = { server: "1.3.6.1.5.5.7.3.1", client: "1.3.6.1.5.5.7.3.2", any: "2.5.29.37.0" } as const;

/**
 * The first key of each kind among those with the best certificates: one for the purpose is better than one for
 * another, and then a valid one is better than one that is expired or not yet valid. Source: the JDK's
 * X509KeyManagerImpl.
 */
export function chosenEntries(
  { entries }: KeyStore,
  purpose?: "server" | "client",
  nowMs: number = Date.now(),
): readonly KeyEntry[] {
  const ranked = entries.flatMap((entry) => {
    if (entry.chain[0] === undefined) return [];
    const { keyUsage, validFrom, validTo } = new X509Certificate(entry.chain[0]);
    const fits = purpose === undefined || keyUsage?.some((one) => one === PURPOSES[purpose] || one === PURPOSES.any);
    const isValid = Date.parse(validFrom) <= nowMs && nowMs <= Date.parse(validTo);
    return [{ entry, rank: (fits === false ? 0 : 2) + Number(isValid) }];
  });
  const best = Math.max(...ranked.map(({ rank }) => rank));
  const kinds = new Map<string | undefined, KeyEntry>();
  for (const { entry, rank } of ranked) {
    const kind = entry.key.asymmetricKeyType;
    if (rank === best && !kinds.has(kind)) kinds.set(kind, entry);
  }
  return [...kinds.values()];
}

/** When {@link chosenEntries} may next choose differently. Infinity if never. */
export function nextChoiceMs({ entries }: KeyStore, nowMs: number): number {
  const own = entries.flatMap(({ chain }) => chain.slice(0, 1)).map((bytes) => new X509Certificate(bytes));
  const changes = own.flatMap(({ validFrom, validTo }) => [Date.parse(validFrom), Date.parse(validTo) + 1]);
  return Math.min(...changes.filter((ms) => own.length > 1 && ms > nowMs));
}
