/**
 * RC2 in CBC mode, for reading only. Java 8 and OpenSSL 1 encrypt the certificates of a PKCS12 file with it, and
 * OpenSSL 3 keeps it in a module that Node does not load. Source: RFC 2268, from which this table is.
 */
import { StoreError } from "../der.ts";

const PI = Buffer.from(
  "d978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82" +
    "54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb6266fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7" +
    "08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ecc2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731" +
    "2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a90d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad",
  "hex",
);
const BLOCK = 8;
const SHIFTS = [1, 2, 3, 5] as const;

/** @param effectiveBits - 40 or 128, whatever the key's length is. */
export function decryptRc2(key: Buffer, effectiveBits: number, iv: Buffer, data: Buffer): Buffer {
  if (data.length === 0 || data.length % BLOCK !== 0) throw new StoreError("it is truncated or corrupt");
  const words = expand(key, effectiveBits);
  const out = Buffer.alloc(data.length);
  let before = iv;
  for (let at = 0; at < data.length; at += BLOCK) {
    const block = data.subarray(at, at + BLOCK);
    decryptBlock(words, block, out.subarray(at, at + BLOCK));
    for (let i = 0; i < BLOCK; i++) out[at + i] = (out[at + i] as number) ^ (before[i] as number);
    before = block;
  }
  const padding = out.at(-1) as number;
  if (padding < 1 || padding > BLOCK) throw new StoreError("the password is wrong");
  return out.subarray(0, -padding);
}

function expand(key: Buffer, effectiveBits: number): Uint16Array {
  const bytes = Buffer.alloc(128);
  const at = (i: number) => bytes[i] as number;
  const effective = effectiveBits / 8;
  key.copy(bytes);
  for (let i = key.length; i < 128; i++) bytes[i] = PI[(at(i - 1) + at(i - key.length)) & 255] as number;
  bytes[128 - effective] = PI[at(128 - effective)] as number;
  for (let i = 127 - effective; i >= 0; i--) bytes[i] = PI[at(i + 1) ^ at(i + effective)] as number;
  return Uint16Array.from({ length: 64 }, (_, i) => bytes.readUInt16LE(2 * i));
}

function decryptBlock(words: Uint16Array, block: Buffer, out: Buffer): void {
  const r = Uint16Array.of(block.readUInt16LE(0), block.readUInt16LE(2), block.readUInt16LE(4), block.readUInt16LE(6));
  for (let round = 15; round >= 0; round--) {
    for (let i = 3; i >= 0; i--) {
      const shift = SHIFTS[i] as number;
      const value = r[i] as number;
      const a = r[(i + 3) & 3] as number;
      const b = r[(i + 2) & 3] as number;
      const c = r[(i + 1) & 3] as number;
      const turned = (value >> shift) | (value << (16 - shift));
      r[i] = turned - (words[4 * round + i] as number) - (a & b) - (~a & c);
    }
    if (round === 11 || round === 5) {
      for (let i = 3; i >= 0; i--) r[i] = (r[i] as number) - (words[(r[(i + 3) & 3] as number) & 63] as number);
    }
  }
  for (let i = 0; i < 4; i++) out.writeUInt16LE(r[i] as number, 2 * i);
}
