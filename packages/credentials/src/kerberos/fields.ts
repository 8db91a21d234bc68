/** Kerberos' use of DER: numbered fields and signed integers. What is malformed is a {@link SaslError}. */
import { type DerNode as Der, der as makeDer, readFlat } from "../der.ts";
import { SaslError } from "../logins/exchange.ts";

export { type Der, makeDer };

/** Reads the value at `at`, without its children. */
export function readDer(bytes: Buffer, at = 0): Der {
  try {
    return readFlat(bytes, at);
  } catch {
    throw malformed();
  }
}

export function itemsOf({ body }: Der): readonly Der[] {
  const items: Der[] = [];
  for (let at = 0; at < body.length;) {
    const item = readDer(body, at);
    items.push(item);
    at += item.raw.length;
  }
  return items;
}

/** The value inside an outer tag of its own, such as `[APPLICATION 14]`. */
export function within(der: Der, tag: number): Der {
  if (der.tag !== tag) throw malformed();
  return readDer(der.body);
}

/** A SEQUENCE whose values are found by the numbers of their outer tags. */
export class Fields {
  private readonly items = new Map<number, Der>();

  constructor(sequence: Der) {
    if (sequence.tag !== 0x30) throw malformed();
    for (const item of itemsOf(sequence)) this.items.set(item.tag & 31, readDer(item.body));
  }

  get(number: number): Der {
    const found = this.items.get(number);
    if (found === undefined) throw malformed();
    return found;
  }

  find(number: number): Der | undefined {
    return this.items.get(number);
  }
}

export function numberOf({ tag, body }: Der): number {
  if (tag !== 2 || body.length === 0 || body.length > 6) throw malformed();
  return body.readIntBE(0, body.length);
}

/** Reads a GeneralizedTime. It is always in UTC and without fractions. */
export function timeOf({ body }: Der): number {
  const text = body.toString("latin1");
  const ms = /^\d{14}Z$/.test(text)
    ? Date.parse(text.replace(/(....)(..)(..)(..)(..)(..)Z/, "$1-$2-$3T$4:$5:$6Z"))
    : Number.NaN;
  if (Number.isNaN(ms)) throw malformed();
  return ms;
}

export function makeInteger(value: number): Buffer {
  let size = 1;
  while (value >= 2 ** (8 * size - 1) || value < -(2 ** (8 * size - 1))) size++;
  const bytes = Buffer.alloc(size);
  bytes.writeIntBE(value, 0, size);
  return makeDer(2, bytes);
}

function malformed(): SaslError {
  return new SaslError("malformed Kerberos token");
}
