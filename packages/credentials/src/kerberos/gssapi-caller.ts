/**
 * The client side of SASL GSSAPI with Kerberos 5 (RFC 4752, 4121). The server must prove that it can read the ticket.
 */
import { randomInt } from "node:crypto";
import { SaslError } from "../logins/exchange.ts";
import { Fields, makeDer, makeInteger, numberOf, readDer, timeOf, within } from "./fields.ts";
import { framed, NO_LAYER, TOKEN, unframed, unwrap, wrap } from "./gss-tokens.ts";
import { decrypt, type KerberosKey } from "./kerberos-crypto.ts";
import {
  encryptedDataOf,
  makeEncryptedData,
  makeFields,
  makeFlags,
  makeName,
  makeRealm,
  makeTime,
  USAGE,
} from "./kerberos-values.ts";

export interface Ticket {
  readonly client: string;
  readonly service: string;
  /** What the service gets, in DER. */
  readonly bytes: Buffer;
  readonly session: KerberosKey;
  readonly endsMs: number;
}

const MUTUAL = 0x20;
/**
 * GSS-API puts its flags in the place of a checksum: no channel binding, mutual authentication, and signed messages.
 */
const GSS_FLAGS = { type: 0x8003, bytes: Buffer.from(`10000000${"00".repeat(16)}22000000`, "hex") };

/** The AP-REQ: a ticket with its authenticator. */
export function apRequest(
  ticket: Ticket,
  usage: number,
  sum: { type: number; bytes: Buffer },
  nowMs: number,
): { bytes: Buffer; micros: number; sequence: number } {
  // The microseconds only make the authenticator unique.
  const micros = randomInt(1_000_000);
  const sequence = randomInt(2 ** 30);
  const authenticator = makeFields({
    0: makeInteger(5),
    1: makeRealm(ticket.client),
    2: makeName(ticket.client),
    3: makeFields({ 0: makeInteger(sum.type), 1: makeDer(4, sum.bytes) }),
    4: makeInteger(micros),
    5: makeTime(nowMs),
    7: makeInteger(sequence),
  });
  const request = makeFields({
    0: makeInteger(5),
    1: makeInteger(14),
    2: makeFlags(usage === USAGE.authenticator ? MUTUAL : 0),
    3: ticket.bytes,
    4: makeEncryptedData(ticket.session, usage, makeDer(0x62, authenticator)),
  });
  return { bytes: makeDer(0x6e, request), micros, sequence };
}

/** One authentication exchange. */
export class GssapiCaller {
  /** Whether the other side has proved itself, and the last token has been made. */
  isComplete = false;
  private readonly steps: Generator<Buffer, void, Buffer>;

  constructor(ticket: Ticket, nowMs: number) {
    this.steps = this.exchange(ticket, nowMs);
  }

  /** The first token that is handed in is empty. Throws {@link SaslError}. */
  answer(token: Buffer): Buffer {
    const step = this.steps.next(token);
    if (step.done) throw new SaslError("the Kerberos exchange has already ended");
    return step.value;
  }

  private *exchange(ticket: Ticket, nowMs: number): Generator<Buffer, void, Buffer> {
    const { bytes, micros, sequence } = apRequest(ticket, USAGE.authenticator, GSS_FLAGS, nowMs);
    const reply = unframed(TOKEN.reply, yield framed(TOKEN.request, bytes));
    if (reply === undefined) throw new SaslError("the peer did not complete mutual authentication");
    const sealed = encryptedDataOf(new Fields(within(readDer(reply), 0x6f)).get(2));
    const proof = new Fields(within(readDer(decrypt(ticket.session, USAGE.apReply, sealed.bytes)), 0x7b));
    if (timeOf(proof.get(0)) !== nowMs - (nowMs % 1000) || numberOf(proof.get(1)) !== micros)
      throw new SaslError("the peer's reply belongs to another authentication exchange");
    const [layers = 0] = unwrap(ticket.session, "acceptor", yield Buffer.alloc(0));
    if ((layers & 1) === 0) throw new SaslError("the peer requires a SASL security layer");
    this.isComplete = true;
    yield wrap(ticket.session, "initiator", sequence, NO_LAYER);
  }
}
