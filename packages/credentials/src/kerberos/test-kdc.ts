/** The parts of Kerberos that a test needs to play a KDC and a client: keytabs, tickets and requests with them. */
import { randomBytes } from "node:crypto";
import { makeDer, makeInteger } from "./fields.ts";
import { encrypt, type KerberosKey, sign } from "./kerberos-crypto.ts";

const KEY_BYTES: Readonly<Record<number, number>> = { 17: 16, 18: 32, 19: 16, 20: 32 };

export function newKey(type: number): KerberosKey {
  return { type, key: randomBytes(KEY_BYTES[type] ?? 16) };
}

function short(text: string): Buffer {
  const bytes = Buffer.from(text);
  return Buffer.concat([Buffer.from([bytes.length >> 8, bytes.length & 0xff]), bytes]);
}

export function keytabOf(entries: readonly { principal: string; version: number; key: KerberosKey }[]): Buffer {
  const parts = entries.map(({ principal, version, key }) => {
    const [name = "", realm = ""] = principal.split("@");
    const names = name.split("/");
    const tail = Buffer.alloc(13);
    tail.writeUInt32BE(1);
    tail[8] = version & 0xff;
    tail.writeUInt16BE(key.type, 9);
    tail.writeUInt16BE(key.key.length, 11);
    const long = Buffer.alloc(4);
    long.writeUInt32BE(version);
    const body = Buffer.concat([
      Buffer.from([0, names.length]),
      short(realm),
      ...names.map(short),
      tail,
      key.key,
      long,
    ]);
    const size = Buffer.alloc(4);
    size.writeInt32BE(body.length);
    return Buffer.concat([size, body]);
  });
  return Buffer.concat([Buffer.from([5, 2]), ...parts]);
}

const text = (value: string) => makeDer(0x1b, Buffer.from(value));
const time = (ms: number) => makeDer(0x18, Buffer.from(`${new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, "")}`));
const sequence = (...fields: readonly (readonly [number, Buffer])[]) =>
  makeDer(0x30, ...fields.map(([number, value]) => makeDer(0xa0 + number, value)));
const nameOf = (principal: string) =>
  sequence([0, makeInteger(1)], [1, makeDer(0x30, ...(principal.split("@")[0] ?? "").split("/").map(text))]);
const realmOf = (principal: string) => text(principal.split("@")[1] ?? "");
const sealed = (key: KerberosKey, usage: number, plain: Buffer, version?: number) =>
  sequence([0, makeInteger(key.type)], ...(version === undefined ? [] : [[1, makeInteger(version)] as const]), [
    2,
    makeDer(4, encrypt(key, usage, plain)),
  ]);
const keyDer = ({ type, key }: KerberosKey) => sequence([0, makeInteger(type)], [1, makeDer(4, key)]);

export interface Asked {
  readonly client: string;
  readonly service: string;
  /** The service's key, as in its keytab. */
  readonly key: KerberosKey;
  readonly version: number;
  readonly nowMs: number;
  readonly mutual?: boolean;
  /** By the client's clock. */
  readonly sentMs?: number;
  readonly endsMs?: number;
  /** The client principal that the authenticator names. */
  readonly bearer?: string;
  /** Realms that the ticket came through. */
  readonly through?: string;
  /** The encryption type of the session key. The default is that of the service's key. */
  readonly sessionType?: number;
}

/** A client that has a ticket, and the first token it sends. */
export function clientWith(asked: Asked) {
  const { client, service, key, version, nowMs, mutual = false } = asked;
  const { sentMs = nowMs, endsMs = nowMs + 3_600_000, bearer = client, through = "" } = asked;
  const session = newKey(asked.sessionType ?? key.type);
  const granted = sequence(
    [0, makeDer(3, Buffer.from([0, 0, 0, 0, 0]))],
    [1, keyDer(session)],
    [2, realmOf(client)],
    [3, nameOf(client)],
    [4, sequence([0, makeInteger(1)], [1, makeDer(4, Buffer.from(through))])],
    [5, time(nowMs)],
    [7, time(endsMs)],
  );
  const ticket = makeDer(
    0x61,
    sequence(
      [0, makeInteger(5)],
      [1, realmOf(service)],
      [2, nameOf(service)],
      [3, sealed(key, 2, makeDer(0x63, granted), version)],
    ),
  );
  const authenticator = sequence(
    [0, makeInteger(5)],
    [1, realmOf(bearer)],
    [2, nameOf(bearer)],
    [4, makeInteger(123_456)],
    [5, time(sentMs)],
    [7, makeInteger(77)],
  );
  const request = sequence(
    [0, makeInteger(5)],
    [1, makeInteger(14)],
    [2, makeDer(3, Buffer.from([0, mutual ? 0x20 : 0, 0, 0, 0]))],
    [3, ticket],
    [4, sealed(session, 11, makeDer(0x62, authenticator))],
  );
  const oid = Buffer.from("06092a864886f712010202", "hex");
  return {
    session,
    ticket: { client, service, session, endsMs, bytes: ticket },
    token: makeDer(0x60, oid, Buffer.from([1, 0]), makeDer(0x6e, request)),
    /** The client's final token: no security layer, and an authorization id. */
    wish(layer = 1, identity = ""): Buffer {
      const head = Buffer.from([5, 4, 0, 0xff, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 77]);
      const wished = Buffer.concat([Buffer.from([layer, 0, 0, 0]), Buffer.from(identity)]);
      const sum = sign(session, 24, wished, head);
      head.writeUInt16BE(sum.length, 4);
      return Buffer.concat([head, wished, sum]);
    },
  };
}
