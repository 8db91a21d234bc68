/** The frame of GSS-API around Kerberos' messages, and signed messages. Sources: RFC 4121 for AES, RFC 4757 for RC4. */
import { randomBytes } from "node:crypto";
import { SaslError } from "../logins/exchange.ts";
import { makeDer, readDer } from "./fields.ts";
import { decrypt, isSameChecksum, type KerberosKey, sign, verify } from "./kerberos-crypto.ts";
import { hmacMd5, RC4, rc4, rc4KeyFor } from "./rc4.ts";

/** The object identifier of Kerberos 5, with tag and length. */
const KERBEROS = Buffer.from("06092a864886f712010202", "hex");
export const TOKEN = { request: 0x0100, reply: 0x0200, wrapped: 0x0201 } as const;
/** The SASL value for "no security layer", followed by the maximum size of wrapped messages, which is 0. */
export const NO_LAYER: Buffer = Buffer.from([1, 0, 0, 0]);

/** Each side marks its messages with its direction, against reflection attacks. */
const SENDERS = {
  initiator: { usage: 24, flag: 0, direction: 0 },
  acceptor: { usage: 22, flag: 1, direction: 0xff },
} as const;
type Sender = keyof typeof SENDERS;

/** Says that a message is signed with HMAC, and not encrypted. */
const RC4_HEAD = Buffer.from("02011100ffffffff", "hex");
const RC4_SEALED = 0x1000;
const RC4_USAGE = 13;

export function framed(kind: number, ...parts: readonly Buffer[]): Buffer {
  return makeDer(0x60, KERBEROS, Buffer.of(kind >> 8, kind & 255), ...parts);
}

/** The content of a token. Undefined if it is of another kind. */
export function unframed(kind: number, token: Buffer): Buffer | undefined {
  const { tag, body } = readDer(token);
  const head = readDer(framed(kind)).body;
  return tag === 0x60 && body.subarray(0, head.length).equals(head) ? body.subarray(head.length) : undefined;
}

export function wrap(key: KerberosKey, sender: Sender, sequence: number, text: Buffer): Buffer {
  if (key.type === RC4) return wrapRc4(key, sender, sequence, text);
  const { usage, flag } = SENDERS[sender];
  const head = Buffer.from([5, 4, flag, 0xff, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(sequence, 12);
  const sum = sign(key, usage, text, head);
  head.writeUInt16BE(sum.length, 4);
  return Buffer.concat([head, text, sum]);
}

export function unwrap(key: KerberosKey, sender: Sender, token: Buffer): Buffer {
  if (key.type === RC4) return unwrapRc4(key, sender, token);
  const { usage, flag } = SENDERS[sender];
  const flags = token[2] ?? 0;
  if (token.length <= 16 || token.readUInt16BE(0) !== 0x0504 || (flags & 1) !== flag) throw notWrapped();
  const head = Buffer.from(token.subarray(0, 16));
  const extra = head.readUInt16BE(4);
  const body = token.subarray(16);
  const turn = head.readUInt16BE(6) % body.length;
  const data = Buffer.concat([body.subarray(turn), body.subarray(0, turn)]);
  if ((flags & 2) !== 0) {
    const plain = decrypt(key, usage, data);
    return plain.subarray(0, Math.max(0, plain.length - 16 - extra));
  }
  if (extra > data.length) throw notWrapped();
  head.fill(0, 4, 8);
  const text = data.subarray(0, data.length - extra);
  verify(key, usage, data.subarray(data.length - extra), text, head);
  return text;
}

/** Layout: head, number, checksum and random bytes, eight bytes each; the text; one byte of padding. */
function wrapRc4(key: KerberosKey, sender: Sender, sequence: number, text: Buffer): Buffer {
  const data = Buffer.concat([randomBytes(8), text, Buffer.of(1)]);
  const sum = sign(key, RC4_USAGE, RC4_HEAD, data).subarray(0, 8);
  const number = Buffer.alloc(8, SENDERS[sender].direction);
  number.writeUInt32BE(sequence);
  return framed(TOKEN.wrapped, RC4_HEAD.subarray(2), masked(key.key, sum, number), sum, data);
}

function unwrapRc4(key: KerberosKey, sender: Sender, token: Buffer): Buffer {
  const body = unframed(TOKEN.wrapped, token);
  if (body === undefined || body.length <= 30) throw notWrapped();
  const sum = body.subarray(14, 22);
  const number = masked(key.key, sum, body.subarray(6, 14));
  if (number.subarray(4).some((byte) => byte !== SENDERS[sender].direction)) throw notWrapped();
  let data = body.subarray(22);
  if (body.readUInt16BE(2) === RC4_SEALED)
    data = masked(Buffer.from(key.key.map((byte) => byte ^ 0xf0)), number.subarray(0, 4), data);
  isSameChecksum(sign(key, RC4_USAGE, RC4_HEAD.subarray(0, 2), body.subarray(0, 6), data).subarray(0, 8), sum);
  return data.subarray(8, -data.readUInt8(data.length - 1));
}

function masked(key: Buffer, salt: Buffer, text: Buffer): Buffer {
  return rc4(hmacMd5(rc4KeyFor(key, 0), salt), text);
}

function notWrapped(): SaslError {
  return new SaslError("not a wrapped Kerberos message");
}
