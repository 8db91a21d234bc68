/** The values of which Kerberos' messages are made, in both directions. Source: RFC 4120, section 5.2. */
import { type Der, Fields, itemsOf, makeDer, makeInteger, numberOf } from "./fields.ts";
import { encrypt, type KerberosKey } from "./kerberos-crypto.ts";

/** The key usages of RFC 4120, section 7.5.1. */
export const USAGE = {
  timestamp: 1,
  ticket: 2,
  firstReply: 3,
  requestSum: 6,
  kdcAuthenticator: 7,
  serviceReply: 8,
  authenticator: 11,
  apReply: 12,
} as const;

/** An EncryptedData. */
export interface EncryptedData {
  readonly type: number;
  /** The version of the key; undefined if the sender names none. */
  readonly version: number | undefined;
  readonly bytes: Buffer;
}

/** A SEQUENCE whose values have these numbers. */
export function makeFields(fields: Readonly<Record<number, Buffer | undefined>>): Buffer {
  const given = Object.entries(fields).flatMap(([number, value]) =>
    value ? [makeDer(0xa0 + Number(number), value)] : [],
  );
  return makeDer(0x30, ...given);
}

export function encryptedDataOf(der: Der): EncryptedData {
  const fields = new Fields(der);
  const version = fields.find(1);
  return { type: numberOf(fields.get(0)), version: version && numberOf(version), bytes: fields.get(2).body };
}

export function makeEncryptedData(key: KerberosKey, usage: number, plain: Buffer): Buffer {
  return makeFields({ 0: makeInteger(key.type), 2: makeDer(4, encrypt(key, usage, plain)) });
}

export function keyOf(der: Der): KerberosKey {
  const fields = new Fields(der);
  return { type: numberOf(fields.get(0)), key: Buffer.from(fields.get(1).body) };
}

/** Reads a principal as `service/host@REALM`. In every message, the name's field follows its realm's. */
export function principalOf(fields: Fields, realmAt: number): string {
  const parts = itemsOf(new Fields(fields.get(realmAt + 1)).get(1));
  return `${parts.map(({ body }) => body.toString()).join("/")}@${fields.get(realmAt).body.toString()}`;
}

export function realmOf(principal: string): string {
  return principal.slice(principal.lastIndexOf("@") + 1);
}

export function makeRealm(principal: string): Buffer {
  return makeDer(0x1b, Buffer.from(realmOf(principal)));
}

export function makeName(principal: string, type = principal.startsWith("krbtgt/") ? 2 : 1): Buffer {
  const parts = principal.slice(0, principal.lastIndexOf("@")).split("/");
  const texts = parts.map((part) => makeDer(0x1b, Buffer.from(part)));
  return makeFields({ 0: makeInteger(type), 1: makeDer(0x30, ...texts) });
}

export function makeTime(ms: number): Buffer {
  return makeDer(0x18, Buffer.from(new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, "")));
}

/** 32 flags, of which only the first sixteen can be set. */
export function makeFlags(first: number, second = 0): Buffer {
  return makeDer(3, Buffer.of(0, first, second, 0, 0));
}
