/**
 * Reads keytabs as MIT's tools write them. A keytab has the keys with which a server reads the tickets that are made
 * for it.
 */
import { readFileSync, statSync } from "node:fs";
import { SaslError } from "../logins/exchange.ts";
import { decrypt, type KerberosKey, nameOfType, TYPES } from "./kerberos-crypto.ts";
import type { EncryptedData } from "./kerberos-values.ts";

export interface KeytabEntry extends KerberosKey {
  readonly principal: string;
  readonly version: number;
}

/** Throws a readable `Error` when the bytes are no keytab. */
export function parseKeytab(bytes: Buffer): readonly KeytabEntry[] {
  if (bytes.length < 2 || bytes.readUInt16BE(0) !== 0x0502) throw new Error("is not a keytab of version 2");
  const entries: KeytabEntry[] = [];
  for (let at = 2; at + 4 <= bytes.length;) {
    const size = bytes.readInt32BE(at);
    at += 4;
    const end = at + Math.abs(size);
    if (end > bytes.length) throw new Error("is truncated");
    // A negative size marks a hole that a deleted entry has left.
    if (size > 0) entries.push(entryOf(bytes.subarray(at, end)));
    at = end;
  }
  return entries;
}

function entryOf(bytes: Buffer): KeytabEntry {
  try {
    let at = 0;
    const text = () => {
      const from = at + 2;
      at = from + bytes.readUInt16BE(at);
      if (at > bytes.length) throw new RangeError();
      return bytes.toString("utf8", from, at);
    };
    const parts = bytes.readUInt16BE(0);
    at = 2;
    const realm = text();
    const names: string[] = [];
    while (names.length < parts) names.push(text());
    // This skips the type of the name, and when the entry was made.
    at += 8;
    const short = bytes.readUInt8(at);
    const type = bytes.readUInt16BE(at + 1);
    const end = at + 5 + bytes.readUInt16BE(at + 3);
    if (end > bytes.length) throw new RangeError();
    const long = bytes.length >= end + 4 ? bytes.readUInt32BE(end) : 0;
    const key = Buffer.from(bytes.subarray(at + 5, end));
    return { principal: `${names.join("/")}@${realm}`, type, version: long || short, key };
  } catch {
    throw new Error("has a corrupt entry");
  }
}

/** How many keys are tried on one ticket. */
const TRIES_MAX = 4;

/**
 * A keytab on the disk. Each use checks whether the file has changed, so added keys work and removed keys stop working
 * without a restart.
 */
export class Keytab {
  readonly path: string;
  /** The principal whose keys are used, with its realm. */
  readonly principal: string;
  private entries: readonly KeytabEntry[] = [];
  private changed = "";

  /**
   * Throws a readable `Error` when the file cannot be used, or has no key of a known type for the principal.
   * @param wanted - A principal. If it is undefined or has no realm, the first matching entry completes it.
   */
  constructor(path: string, wanted: string | undefined) {
    this.path = path;
    this.read();
    const fitting = this.entries.find((entry) => wanted === undefined || entry.principal.startsWith(`${wanted}@`));
    const principal = fitting?.principal ?? wanted ?? "anybody";
    this.principal = principal;
    const own = this.entries.filter((entry) => entry.principal === principal);
    if (own.length === 0) {
      const held = [...new Set(this.entries.map((entry) => entry.principal))].slice(0, 5).join(", ") || "nobody";
      throw new Error(`has no key for ${principal}, only for ${held}`);
    }
    if (!own.some(({ type }) => TYPES.includes(type)))
      throw new Error(`has no AES key for ${principal}, only ${own.map(({ type }) => nameOfType(type)).join(", ")}`);
  }

  /** The key with the highest version of each known type. Higher versions come first, and then better types. */
  newest(): readonly KeytabEntry[] {
    this.readAgain();
    return TYPES.flatMap((type) => this.keysOf(type).slice(0, 1)).sort((a, b) => b.version - a.version);
  }

  /**
   * Decrypts what the KDC has encrypted for the principal. The key version number only decides which key is tried
   * first: `ktutil` and `ktpass` write whatever number they are given, and the one in a ticket is not signed.
   */
  open(usage: number, sealed: EncryptedData): Buffer {
    this.readAgain();
    const { type, version, bytes } = sealed;
    const isNamed = (entry: KeytabEntry) => version === undefined || [version, version & 0xff].includes(entry.version);
    const keys = this.keysOf(type).sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)));
    let failure: unknown;
    for (const key of keys.slice(0, TRIES_MAX)) {
      try {
        return decrypt(key, usage, bytes);
      } catch (error) {
        failure ??= error;
      }
    }
    if (keys.some(isNamed)) throw failure;
    const which = `${this.principal}, encryption type ${type} (${nameOfType(type)}), version ${version ?? "unknown"}`;
    throw new SaslError(`the keytab ${this.path} has no key for ${which}: export it again from the KDC`);
  }

  /** The principal's keys, the newest first. */
  private keysOf(type: number): KeytabEntry[] {
    const keys = this.entries.filter((entry) => entry.principal === this.principal && entry.type === type);
    return keys.reverse().sort((a, b) => b.version - a.version);
  }

  /** A file that is gone, unreadable or empty has no keys. A corrupt one changes nothing, as in Java. */
  private readAgain(): void {
    try {
      this.read();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === undefined) return;
      this.entries = [];
      this.changed = "";
    }
  }

  private read(): void {
    const { mtimeMs, ctimeMs, size, ino } = statSync(this.path);
    const changed = `${mtimeMs} ${ctimeMs} ${size} ${ino}`;
    if (changed === this.changed) return;
    this.changed = changed;
    if (size === 0) this.entries = [];
    if (size > KEYTAB_BYTES_MAX) throw new Error(`is longer than ${KEYTAB_BYTES_MAX} bytes`);
    this.entries = parseKeytab(readFileSync(this.path));
  }
}

const KEYTAB_BYTES_MAX = 1 << 20;
