/**
 * Reads and writes ASN.1 in DER, of which certificates and key stores are made. Other files know what the values mean.
 */

/** The file is not what it should be, or the password does not open it. The message is for the operator. */
export class StoreError extends Error {
  override readonly name = "StoreError";
  readonly code = "TLS";
}

export interface DerNode {
  readonly tag: number;
  readonly body: Buffer;
  /** The value with its tag and length. */
  readonly raw: Buffer;
  /** Where the next value begins, in the buffer that was read. */
  readonly end: number;
  /** The parts of a constructed value. */
  readonly children: readonly DerNode[];
}

export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  null: 0x05,
  oid: 0x06,
  enumerated: 0x0a,
  utf8: 0x0c,
  universal: 0x1c,
  bmp: 0x1e,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

const DEPTH_MAX = 32;
/** The time to read an identifier grows with the square of its length. */
const OID_BYTES_MAX = 128;

/** Reads one value. It accepts the indefinite lengths that some writers of PKCS12 use. */
export function readDer(bytes: Buffer, at = 0, depth = 0): DerNode {
  if (depth > DEPTH_MAX) throw new StoreError("it is nested too deeply");
  if (bytes[at + 1] === 0x80) return readIndefinite(bytes, at, bytes[at] as number, depth);
  const node = readFlat(bytes, at);
  if ((node.tag & 0x20) === 0) return node;
  const children: DerNode[] = [];
  for (let next = node.end - node.body.length; next < node.end;) {
    const child = readDer(bytes, next, depth + 1);
    if (child.end > node.end) throw truncated();
    children.push(child);
    next = child.end;
  }
  return { ...node, children };
}

/** Reads one value of a definite length, and leaves its children unread. */
export function readFlat(bytes: Buffer, at: number): DerNode {
  if (at + 2 > bytes.length) throw truncated();
  const tag = bytes[at] as number;
  // No format here has a tag of several bytes.
  if ((tag & 31) === 31) throw truncated();
  let length = bytes[at + 1] as number;
  let start = at + 2;
  if (length >= 0x80) {
    const size = length & 0x7f;
    if (size < 1 || size > 4 || start + size > bytes.length) throw truncated();
    length = bytes.readUIntBE(start, size);
    start += size;
  }
  const end = start + length;
  if (end > bytes.length) throw truncated();
  return { tag, body: bytes.subarray(start, end), raw: bytes.subarray(at, end), end, children: [] };
}

/** The values that follow each other, without their children. */
export function* valuesIn(bytes: Buffer): Generator<DerNode> {
  for (let at = 0; at < bytes.length;) {
    const value = readFlat(bytes, at);
    yield value;
    at = value.end;
  }
}

function readIndefinite(bytes: Buffer, at: number, tag: number, depth: number): DerNode {
  const start = at + 2;
  const children: DerNode[] = [];
  let next = start;
  while (bytes[next] !== 0 || bytes[next + 1] !== 0) {
    const child = readDer(bytes, next, depth + 1);
    children.push(child);
    next = child.end;
  }
  return { tag, body: bytes.subarray(start, next), raw: bytes.subarray(at, next + 2), end: next + 2, children };
}

function truncated(): StoreError {
  return new StoreError("it is truncated or corrupt");
}

/** The child at that index. Throws if there is none. */
export function child({ children }: DerNode, at: number): DerNode {
  const found = children[at];
  if (found === undefined) throw truncated();
  return found;
}

/** For example `1.2.840.113549.1.9.1`. */
export function oidOf({ body }: DerNode): string {
  if (body.length > OID_BYTES_MAX) throw truncated();
  const parts: bigint[] = [];
  let value = 0n;
  for (const byte of body) {
    value = (value << 7n) | BigInt(byte & 127);
    if (byte >= 128) continue;
    parts.push(value);
    value = 0n;
  }
  const [first = 0n, ...rest] = parts;
  const top = first < 80n ? first / 40n : 2n;
  return [top, first - 40n * top, ...rest].join(".");
}

export function integerOf({ body }: DerNode): number {
  if (body.length === 0 || body.length > 6) throw new StoreError("it contains a number that is too large");
  return body.readUIntBE(0, body.length);
}

/** The bytes of an octet string, even if it was written in pieces. */
export function octetsOf(node: DerNode): Buffer {
  return node.children.length === 0 ? node.body : Buffer.concat(node.children.map(octetsOf));
}

// ── Writing ────────────────────────────────────────────────────────────────────────────────────────────────────

export function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  if (body.length < 0x80) return Buffer.concat([Buffer.from([tag, body.length]), body]);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  const digits = length.subarray(length.findIndex((byte) => byte !== 0));
  return Buffer.concat([Buffer.from([tag, 0x80 | digits.length]), digits, body]);
}

export function sequence(...parts: readonly Uint8Array[]): Buffer {
  return der(Tag.sequence, ...parts);
}

export function set(...parts: readonly Uint8Array[]): Buffer {
  return der(Tag.set, ...parts);
}

/** An integer that is not negative. Bytes are taken as they are, the most significant first. */
export function integer(value: number | Uint8Array): Buffer {
  const hex = typeof value === "number" ? value.toString(16) : "";
  let bytes = typeof value === "number" ? Buffer.from(hex.padStart(hex.length + (hex.length % 2), "0"), "hex") : value;
  while (bytes.length > 1 && bytes[0] === 0) bytes = bytes.subarray(1);
  return (bytes[0] as number) >= 0x80 ? der(Tag.integer, Buffer.of(0), bytes) : der(Tag.integer, bytes);
}

export function oid(dotted: string): Buffer {
  const [top = 0, second = 0, ...rest] = dotted.split(".").map(Number);
  const bytes: number[] = [];
  for (const part of [40 * top + second, ...rest]) {
    const digits = [part % 128];
    for (let left = Math.floor(part / 128); left > 0; left = Math.floor(left / 128)) digits.unshift(128 | (left % 128));
    bytes.push(...digits);
  }
  return der(Tag.oid, Buffer.from(bytes));
}

export function octets(bytes: Uint8Array): Buffer {
  return der(Tag.octets, bytes);
}

/** A bit string of whole bytes. */
export function bits(bytes: Uint8Array, unused = 0): Buffer {
  return der(Tag.bits, Buffer.of(unused), bytes);
}

/** `[number] EXPLICIT` */
export function tagged(number: number, ...parts: readonly Uint8Array[]): Buffer {
  return der(0xa0 | number, ...parts);
}

export const NULL: Buffer = der(Tag.null);
