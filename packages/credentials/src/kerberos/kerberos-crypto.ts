/**
 * The encryption of Kerberos: AES with SHA-1 (types 17 and 18, RFC 3962) or SHA-2 (19 and 20, RFC 8009), and RC4 (23).
 */
import { createCipheriv, createDecipheriv, createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { SaslError } from "../logins/exchange.ts";
import { hmacMd5, RC4, rc4, rc4KeyFor, rc4Sign } from "./rc4.ts";

export interface KerberosKey {
  readonly type: number;
  readonly key: Buffer;
}

interface Profile {
  readonly keyBytes: number;
  readonly hash: string;
  readonly sumBytes: number;
  /** Whether RFC 8009 applies. It derives keys in another way, and its checksum is over the encrypted bytes. */
  readonly sha2: boolean;
}

const PROFILES: Readonly<Record<number, Profile>> = {
  17: { keyBytes: 16, hash: "sha1", sumBytes: 12, sha2: false },
  18: { keyBytes: 32, hash: "sha1", sumBytes: 12, sha2: false },
  19: { keyBytes: 16, hash: "sha256", sumBytes: 16, sha2: true },
  20: { keyBytes: 32, hash: "sha384", sumBytes: 24, sha2: true },
};

/** The known types, in the order in which they are asked for. */
export const TYPES: readonly number[] = [18, 17, 20, 19, RC4];
const CHECKSUM_TYPES: Readonly<Record<number, number>> = { 17: 15, 18: 16, 19: 19, 20: 20, 23: -138 };

const NAMES: Readonly<Record<number, string>> = {
  1: "DES",
  3: "DES",
  16: "3DES",
  23: "RC4",
  25: "Camellia",
  26: "Camellia",
};

const BLOCK = 16;
const ZERO = Buffer.alloc(BLOCK);
/** The purposes for which a key is derived. */
const ENCRYPTION = 0xaa;
const INTEGRITY = 0x55;
const CHECKSUM = 0x99;

/** The checksum type number of what {@link sign} makes with this key. */
export function checksumTypeOf({ type }: KerberosKey): number {
  return CHECKSUM_TYPES[type] ?? 0;
}

export function nameOfType(type: number): string {
  return type in PROFILES ? "AES" : (NAMES[type] ?? "unknown");
}

function profileOf({ type, key }: KerberosKey): Profile {
  const profile = PROFILES[type];
  if (profile === undefined)
    throw new SaslError(
      `encryption type ${type} (${nameOfType(type)}) is not supported: create AES keys for the principal`,
    );
  if (key.length !== profile.keyBytes) throw new SaslError(`a key of type ${type} with ${key.length} bytes`);
  return profile;
}

/** The n-fold function of RFC 3961, section 5.1. */
export function nFold(bytes: Buffer, size: number): Buffer {
  const width = BigInt(bytes.length * 8);
  const value = BigInt(`0x${bytes.toString("hex")}`);
  const mask = (1n << width) - 1n;
  let total = bytes.length;
  while (total % size !== 0) total += bytes.length;
  let all = 0n;
  for (let i = 0; i < total / bytes.length; i++) {
    const turn = BigInt(13 * i) % width;
    all = (all << width) | (((value >> turn) | (value << (width - turn))) & mask);
  }
  const one = (1n << BigInt(size * 8)) - 1n;
  let sum = 0n;
  for (; all > 0n; all >>= BigInt(size * 8)) sum += all & one;
  while (sum > one) sum = (sum & one) + (sum >> BigInt(size * 8));
  return Buffer.from(sum.toString(16).padStart(size * 2, "0"), "hex");
}

function encryptCbc(key: Buffer, text: Buffer): Buffer {
  const cipher = createCipheriv(`aes-${key.length * 8}-cbc`, key, ZERO).setAutoPadding(false);
  return Buffer.concat([cipher.update(text), cipher.final()]);
}

function decryptCbc(key: Buffer, text: Buffer, iv: Buffer): Buffer {
  const cipher = createDecipheriv(`aes-${key.length * 8}-cbc`, key, iv).setAutoPadding(false);
  return Buffer.concat([cipher.update(text), cipher.final()]);
}

function derive({ type, key }: KerberosKey, { sha2, hash, sumBytes }: Profile, usage: number, purpose: number): Buffer {
  const constant = Buffer.alloc(5);
  constant.writeUInt32BE(usage);
  constant[4] = purpose;
  if (sha2) {
    const size = purpose === ENCRYPTION ? key.length : sumBytes;
    const tail = Buffer.alloc(5);
    tail.writeUInt32BE(size * 8, 1);
    const counter = Buffer.from([0, 0, 0, 1]);
    return createHmac(hash, key)
      .update(Buffer.concat([counter, constant, tail]))
      .digest()
      .subarray(0, size);
  }
  const first = encryptCbc(key, nFold(constant, BLOCK));
  return type === 17 ? first : Buffer.concat([first, encryptCbc(key, first)]);
}

function checksumOf(key: KerberosKey, usage: number, purpose: number, parts: readonly Buffer[]): Buffer {
  const profile = profileOf(key);
  const hmac = createHmac(profile.hash, derive(key, profile, usage, purpose));
  for (const part of parts) hmac.update(part);
  return hmac.digest().subarray(0, profile.sumBytes);
}

/** Makes a checksum that only an owner of the key can make. */
export function sign(key: KerberosKey, usage: number, ...parts: readonly Buffer[]): Buffer {
  return key.type === RC4 ? rc4Sign(key.key, usage, parts) : checksumOf(key, usage, CHECKSUM, parts);
}

export function verify(key: KerberosKey, usage: number, sum: Buffer, ...parts: readonly Buffer[]): void {
  isSameChecksum(sign(key, usage, ...parts), sum);
}

export function isSameChecksum(right: Buffer, given: Buffer): void {
  if (right.length !== given.length || !timingSafeEqual(right, given))
    throw new SaslError("a Kerberos token was encrypted with a different key, or was modified in transit");
}

export function encrypt(key: KerberosKey, usage: number, text: Buffer): Buffer {
  if (key.type === RC4) return encryptRc4(rc4KeyFor(key.key, usage), text);
  const profile = profileOf(key);
  const plain = Buffer.concat([randomBytes(BLOCK), text]);
  const padded = Buffer.concat([plain, Buffer.alloc((BLOCK - (plain.length % BLOCK)) % BLOCK)]);
  const blocks = encryptCbc(derive(key, profile, usage, ENCRYPTION), padded);
  // Ciphertext stealing: the last two blocks change places, and the last one is cut to the length of the text's last
  // block.
  const last = plain.length % BLOCK || BLOCK;
  const sealed =
    blocks.length === BLOCK
      ? blocks
      : Buffer.concat([
          blocks.subarray(0, -2 * BLOCK),
          blocks.subarray(-BLOCK),
          blocks.subarray(-2 * BLOCK, last - 2 * BLOCK),
        ]);
  const sum = checksumOf(key, usage, INTEGRITY, profile.sha2 ? [ZERO, sealed] : [plain]);
  return Buffer.concat([sealed, sum]);
}

/** Throws {@link SaslError} for bytes that were not encrypted with this key for this usage. */
export function decrypt(key: KerberosKey, usage: number, bytes: Buffer): Buffer {
  if (key.type === RC4) return decryptRc4(rc4KeyFor(key.key, usage), bytes);
  const profile = profileOf(key);
  if (bytes.length < BLOCK + profile.sumBytes) throw new SaslError("a Kerberos token is too short");
  const sealed = bytes.subarray(0, -profile.sumBytes);
  const sum = bytes.subarray(-profile.sumBytes);
  if (profile.sha2) isSameChecksum(checksumOf(key, usage, INTEGRITY, [ZERO, sealed]), sum);
  const plain = decryptCts(derive(key, profile, usage, ENCRYPTION), sealed);
  if (!profile.sha2) isSameChecksum(checksumOf(key, usage, INTEGRITY, [plain]), sum);
  return plain.subarray(BLOCK);
}

function encryptRc4(key: Buffer, text: Buffer): Buffer {
  const plain = Buffer.concat([randomBytes(8), text]);
  const sum = hmacMd5(key, plain);
  return Buffer.concat([sum, rc4(hmacMd5(key, sum), plain)]);
}

function decryptRc4(key: Buffer, bytes: Buffer): Buffer {
  const sum = bytes.subarray(0, 16);
  const plain = rc4(hmacMd5(key, sum), bytes.subarray(16));
  isSameChecksum(hmacMd5(key, plain), sum);
  return plain.subarray(8);
}

function decryptCts(key: Buffer, sealed: Buffer): Buffer {
  if (sealed.length === BLOCK) return decryptCbc(key, sealed, ZERO);
  const last = sealed.length % BLOCK || BLOCK;
  const head = sealed.subarray(0, sealed.length - BLOCK - last);
  const full = sealed.subarray(head.length, head.length + BLOCK);
  const short = sealed.subarray(head.length + BLOCK);
  const mixed = decryptCbc(key, full, ZERO);
  const before = Buffer.concat([short, mixed.subarray(last)]);
  const tail = Buffer.alloc(last);
  for (let i = 0; i < last; i++) tail[i] = (mixed[i] as number) ^ (short[i] as number);
  return Buffer.concat([decryptCbc(key, Buffer.concat([head, before]), ZERO), tail]);
}
