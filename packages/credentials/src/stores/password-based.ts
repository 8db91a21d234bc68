/**
 * Derives keys from a store's password, and decrypts with them. The files for each format know which bytes are
 * encrypted. Work that takes long is done on other threads or in time slices, because a server reads its stores again
 * while it serves.
 */
import { createDecipheriv, createHmac, hash as digestOf, pbkdf2, scrypt, timingSafeEqual } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { promisify } from "node:util";
import { child, type DerNode, integerOf, oidOf, StoreError } from "../der.ts";
import { decryptRc2 } from "./rc2.ts";

/** HMACs and hashes, by their object identifiers. */
export const HMACS: Readonly<Record<string, string>> = {
  "1.2.840.113549.2.7": "sha1",
  "1.2.840.113549.2.9": "sha256",
  "1.2.840.113549.2.10": "sha384",
  "1.2.840.113549.2.11": "sha512",
};
export const HASHES: Readonly<Record<string, string>> = {
  "1.3.14.3.2.26": "sha1",
  "2.16.840.1.101.3.4.2.1": "sha256",
  "2.16.840.1.101.3.4.2.2": "sha384",
  "2.16.840.1.101.3.4.2.3": "sha512",
};

type BlockCipher = "aes-128-cbc" | "aes-192-cbc" | "aes-256-cbc" | "des-ede3-cbc";
type AeadCipher = "aes-128-ccm" | "aes-256-ccm";
const CIPHERS: Readonly<Record<string, readonly [name: BlockCipher | AeadCipher, keyBytes: number]>> = {
  "2.16.840.1.101.3.4.1.2": ["aes-128-cbc", 16],
  "2.16.840.1.101.3.4.1.22": ["aes-192-cbc", 24],
  "2.16.840.1.101.3.4.1.42": ["aes-256-cbc", 32],
  "1.2.840.113549.3.7": ["des-ede3-cbc", 24],
  "2.16.840.1.101.3.4.1.7": ["aes-128-ccm", 16],
  "2.16.840.1.101.3.4.1.47": ["aes-256-ccm", 32],
};
const PBES2 = "1.2.840.113549.1.5.13";
const SCRYPT = "1.3.6.1.4.1.11591.4.11";
/** The encryptions of PKCS12 itself: the number of key bytes, and the effective bits of RC2, or 0 for 3DES. */
const PKCS12_CIPHERS: Readonly<Record<string, readonly [keyBytes: number, rc2Bits: number]>> = {
  "1.2.840.113549.1.12.1.3": [24, 0],
  "1.2.840.113549.1.12.1.5": [16, 128],
  "1.2.840.113549.1.12.1.6": [5, 40],
};
/** More iterations would keep the server from starting for minutes. */
const ITERATIONS_MAX = 10_000_000;
const SCRYPT_BYTES_MAX = 256 << 20;
/** How many hash rounds run in one time slice. They take about 2 ms. */
const ROUNDS_PER_SLICE = 250;
const derivePbkdf2 = promisify(pbkdf2);
const deriveScrypt = promisify<Buffer, Buffer, number, object, Buffer>(scrypt);

/** Encodes a text with two bytes per character, the high byte first. */
export function utf16(text: string): Buffer {
  return Buffer.from(text, "utf16le").swap16();
}

/** Derives a key with PBKDF2 or scrypt, as an AlgorithmIdentifier says. */
export async function deriveKey(algorithm: DerNode, secret: Buffer, bytes: number): Promise<Buffer> {
  const parameters = child(algorithm, 1);
  const salt = child(parameters, 0).body;
  if (oidOf(child(algorithm, 0)) === SCRYPT) {
    const [N, r, p] = [1, 2, 3].map((at) => integerOf(child(parameters, at))) as [number, number, number];
    return await deriveScrypt(secret, salt, bytes, { N, r, p, maxmem: SCRYPT_BYTES_MAX });
  }
  const prf = parameters.children.find((node, at) => at > 1 && node.tag === 0x30);
  const hash = prf === undefined ? "sha1" : HMACS[oidOf(child(prf, 0))];
  if (hash === undefined) throw new StoreError("it uses an unsupported key derivation function");
  return await derivePbkdf2(secret, salt, bounded(integerOf(child(parameters, 1))), bytes, hash);
}

/** @param purpose - 1 for a key, 2 for an IV, 3 for a MAC. Source: RFC 7292, appendix B. */
export async function pkcs12Key(
  purpose: number,
  password: string,
  salt: Buffer,
  iterations: number,
  bytes: number,
  hash = "sha1",
): Promise<Buffer> {
  const block = hash === "sha1" || hash === "sha256" ? 64 : 128;
  const fill = (part: Buffer) => (part.length > 0 ? Buffer.alloc(block * Math.ceil(part.length / block), part) : part);
  const input = Buffer.concat([fill(salt), fill(utf16(`${password}\0`))]);
  const diversifier = Buffer.alloc(block, purpose);
  const parts: Buffer[] = [];
  const rounds = bounded(iterations);
  for (let have = 0; have < bytes;) {
    let part = digestOf(hash, Buffer.concat([diversifier, input]), "buffer");
    for (let round = 1; round < rounds; round++) {
      part = digestOf(hash, part, "buffer");
      if (round % ROUNDS_PER_SLICE === 0) await nextTurn();
    }
    parts.push(part);
    have += part.length;
    addToEach(input, part, block);
  }
  return Buffer.concat(parts).subarray(0, bytes);
}

/** Adds `part`, repeated, and 1 to each block of `input`. */
function addToEach(input: Buffer, part: Buffer, block: number): void {
  for (let start = 0; start < input.length; start += block) {
    let carry = 1;
    for (let at = block - 1; at >= 0; at--) {
      carry += (input[start + at] as number) + (part[at % part.length] as number);
      input[start + at] = carry & 255;
      carry >>= 8;
    }
  }
}

function bounded(iterations: number): number {
  if (iterations > ITERATIONS_MAX) throw new StoreError(`its iteration count of ${iterations} is out of range`);
  return iterations;
}

/** @param secret - The password as the format encodes it. PBES2 within PKCS12 uses UTF-8. */
export async function decrypt(
  algorithm: DerNode,
  data: Buffer,
  password: string,
  secret: Buffer = Buffer.from(password, "utf8"),
): Promise<Buffer> {
  const name = oidOf(child(algorithm, 0));
  const parameters = child(algorithm, 1);
  if (name === PBES2) return await decryptPbes2(parameters, data, secret);
  const [keyBytes, rc2Bits] = PKCS12_CIPHERS[name] ?? [0, 0];
  if (keyBytes === 0) throw new StoreError(`it uses an unsupported encryption scheme (${name})`);
  const salt = child(parameters, 0).body;
  const iterations = integerOf(child(parameters, 1));
  const key = await pkcs12Key(1, password, salt, iterations, keyBytes);
  const iv = await pkcs12Key(2, password, salt, iterations, 8);
  return rc2Bits > 0 ? decryptRc2(key, rc2Bits, iv, data) : decryptBlocks("des-ede3-cbc", key, iv, data);
}

async function decryptPbes2(parameters: DerNode, data: Buffer, secret: Buffer): Promise<Buffer> {
  const scheme = child(parameters, 1);
  const name = oidOf(child(scheme, 0));
  const [cipher, keyBytes] = CIPHERS[name] ?? [];
  if (cipher === undefined || keyBytes === undefined) {
    throw new StoreError(`it uses an unsupported cipher (${name})`);
  }
  const key = await deriveKey(child(parameters, 0), secret, keyBytes);
  const how = child(scheme, 1);
  if (cipher !== "aes-128-ccm" && cipher !== "aes-256-ccm") return decryptBlocks(cipher, key, how.body, data);
  const tag = how.children[1];
  const authTagLength = tag === undefined ? 12 : integerOf(tag);
  const decipher = createDecipheriv(cipher, key, child(how, 0).body, { authTagLength });
  decipher.setAuthTag(data.subarray(-authTagLength));
  return orWrongPassword(() => {
    // CCM needs the whole ciphertext in one `update`.
    const plain = decipher.update(data.subarray(0, -authTagLength));
    decipher.final();
    return plain;
  });
}

function decryptBlocks(cipher: BlockCipher, key: Buffer, iv: Buffer, data: Buffer): Buffer {
  const decipher = createDecipheriv(cipher, key, iv);
  return orWrongPassword(() => Buffer.concat([decipher.update(data), decipher.final()]));
}

function orWrongPassword<T>(step: () => T): T {
  try {
    return step();
  } catch {
    throw wrongPassword();
  }
}

function wrongPassword(): StoreError {
  return new StoreError("the password is wrong, or the file is corrupt");
}

/** Throws unless the two are equal. */
export function checkSame(computed: Buffer, stored: Buffer): void {
  if (computed.length !== stored.length || !timingSafeEqual(computed, stored)) throw wrongPassword();
}

export function checkHmac(hash: string, key: Buffer, data: Buffer, stored: Buffer): void {
  checkSame(createHmac(hash, key).update(data).digest(), stored);
}
