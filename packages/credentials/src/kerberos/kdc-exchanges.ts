/** The AS and TGS exchanges: a keytab gets the TGT, and the TGT gets service tickets. Source: RFC 4120, 3.1 and 3.3. */
import { randomInt } from "node:crypto";
import { SaslError } from "../logins/exchange.ts";
import { Fields, itemsOf, makeDer, makeInteger, numberOf, readDer, timeOf, within } from "./fields.ts";
import { apRequest, type Ticket } from "./gssapi-caller.ts";
import { checksumTypeOf, decrypt, sign } from "./kerberos-crypto.ts";
import {
  type EncryptedData,
  encryptedDataOf,
  keyOf,
  makeEncryptedData,
  makeFields,
  makeFlags,
  makeName,
  makeRealm,
  makeTime,
  principalOf,
  realmOf,
  USAGE,
} from "./kerberos-values.ts";
import type { Keytab } from "./keytab.ts";
import type { Krb5Conf } from "./krb5-conf.ts";
import { requestedTypes } from "./policy.ts";
import { configuredPath, hierarchicalPath } from "./realms.ts";

export interface KdcPorts {
  readonly conf: Krb5Conf;
  /** Sends a message to a KDC of the realm, and resolves with its answer. */
  readonly ask: (realm: string, message: Buffer) => Promise<Buffer>;
  /** By the wall clock. */
  readonly nowMs: () => number;
}

const Message = { first: 10, service: 12, error: 30 } as const;
const PreauthType = { ticket: 1, timestamp: 2, types: 19 } as const;
const UNKNOWN_SERVICE = 7;
const PREAUTH_REQUIRED = 25;
/** The flag, in its second byte, and the name type with which a KDC may refer a request to another realm. */
const CANONICALIZE = 0x01;
const HOST_BASED = 3;
const REALMS_MAX = 8;
/** The requested ticket lifetime. The KDC shortens it. */
const TICKET_LIFETIME_MS = 86_400_000;
const ERRORS: Readonly<Record<number, string>> = {
  6: "the client principal is unknown",
  7: "the service principal is unknown: check its host, and quorum.auth.kerberos.servicePrincipal or zookeeper.server.principal",
  12: "the KDC's policy forbids it",
  14: "the KDC supports none of the keys' encryption types",
  18: "the client principal is locked",
  23: "the client's key has expired",
  24: "the key in the keytab does not match the KDC's: export the keytab again",
  32: "the ticket in the cache has expired: run kinit",
  37: "the clock skew is too great",
};

/** A KDC has answered with an error. */
class KdcError extends SaslError {
  readonly kdcCode: number;

  constructor({ client, service }: KdcRequest, code: number) {
    super(`the KDC denied ${client} a ticket for ${service}: ${ERRORS[code] ?? "see its log"} (error ${code})`);
    this.kdcCode = code;
  }
}

export function tgsPrincipalOf(client: string): string {
  return `krbtgt/${realmOf(client)}@${realmOf(client)}`;
}

export async function requestTgt(keytab: Keytab, { conf, ask, nowMs }: KdcPorts): Promise<Ticket> {
  const client = keytab.principal;
  const types = requestedTypes(conf, "default_tkt_enctypes");
  const keys = keytab.newest().filter(({ type }) => types.includes(type));
  if (keys.length === 0)
    throw new SaslError(
      `the keytab ${keytab.path} has no key for ${client} of the types that krb5.conf permits (${types.join(", ")})`,
    );
  const own = keys.map(({ type }) => type);
  // The KDC picks the first encryption type for which it has a key. The types after the keytab's may be used for the
  // session key.
  const kdcRequest = kdcRequestFor(client, tgsPrincipalOf(client), [...new Set([...own, ...types])], nowMs());
  let answer = await ask(realmOf(client), request(Message.first, kdcRequest));
  const error = errorOf(answer);
  if (error !== undefined && numberOf(error.get(6)) === PREAUTH_REQUIRED) {
    const wanted = typesIn(error) ?? own;
    const key = keys.find(({ type }) => wanted.includes(type));
    if (key === undefined)
      throw new SaslError(
        `the keytab ${keytab.path} has no key for ${client} of the KDC's types (${wanted.join(", ")})`,
      );
    const stamp = makeEncryptedData(
      key,
      USAGE.timestamp,
      makeFields({ 0: makeTime(nowMs()), 1: makeInteger(randomInt(1e6)) }),
    );
    answer = await ask(realmOf(client), request(Message.first, kdcRequest, preauthData(PreauthType.timestamp, stamp)));
  }
  return ticketInReply(answer, Message.first, kdcRequest, (sealed) => keytab.open(USAGE.firstReply, sealed));
}

/**
 * Gets a TGT for the service's realm, and asks there. A KDC that does not know the service may refer to the realm that
 * does. Source: RFC 4120, section 1.2; RFC 6806, section 8.
 */
export async function serviceTicket(first: Ticket, service: string, ports: KdcPorts): Promise<Ticket> {
  const name = service.slice(0, service.lastIndexOf("@"));
  let granter = first;
  let realm = realmOf(service);
  for (let hops = 0; hops <= REALMS_MAX; hops++) {
    if (realmOfTgt(granter) !== realm) {
      granter = await tgtTowards(realm, granter, realmOf(first.client), ports);
      continue;
    }
    const ask = (mayRefer: boolean) => requestWithTgt(granter, `${name}@${realm}`, ports, mayRefer);
    const ticket = await ask(false).catch((error) => {
      if (!(error instanceof KdcError && error.kdcCode === UNKNOWN_SERVICE)) throw error;
      return ask(true);
    });
    if (ticket.service === `${name}@${realm}`) return ticket;
    [granter, realm] = [ticket, realmOfTgt(ticket)];
  }
  throw new SaslError(`more than ${REALMS_MAX} realms lie between ${first.client} and ${service}`);
}

/** The realm whose KDC accepts a TGT. */
function realmOfTgt({ service }: Ticket): string {
  return service.slice("krbtgt/".length, service.lastIndexOf("@"));
}

/**
 * Gets a TGT for the realm that is nearest to `target`. If the KDC has none for a realm of the path, its own suggestion
 * is accepted.
 */
async function tgtTowards(target: string, granter: Ticket, home: string, ports: KdcPorts): Promise<Ticket> {
  const here = realmOfTgt(granter);
  const configured = configuredPath(ports.conf, home, target);
  const path = configured ?? hierarchicalPath(here, target);
  const ahead = [...path.slice(path.indexOf(here) + 1), target].reverse();
  let offPath: Ticket | undefined;
  let denial: unknown;
  for (const realm of ahead) {
    try {
      const ticket = await requestWithTgt(granter, `krbtgt/${realm}@${here}`, ports);
      if (configured === undefined || ahead.includes(realmOfTgt(ticket))) return ticket;
      offPath ??= ticket;
    } catch (error) {
      if (!(error instanceof KdcError)) throw error;
      denial ??= error;
    }
  }
  if (offPath === undefined) throw denial;
  return offPath;
}

async function requestWithTgt(
  first: Ticket,
  service: string,
  { conf, ask, nowMs }: KdcPorts,
  mayRefer = false,
): Promise<Ticket> {
  const { client, session } = first;
  const kdcRequest = kdcRequestFor(client, service, requestedTypes(conf, "default_tgs_enctypes"), nowMs(), mayRefer);
  const sum = { type: checksumTypeOf(session), bytes: sign(session, USAGE.requestSum, kdcRequest.body) };
  const { bytes } = apRequest(first, USAGE.kdcAuthenticator, sum, nowMs());
  const answer = await ask(
    realmOf(service),
    request(Message.service, kdcRequest, preauthData(PreauthType.ticket, bytes)),
  );
  return ticketInReply(answer, Message.service, kdcRequest, (sealed) =>
    decrypt(session, USAGE.serviceReply, sealed.bytes),
  );
}

/** The code of a KDC's error; undefined for a reply. Throws for bytes that are neither. */
export function errorCodeOf(answer: Buffer): number | undefined {
  if ([Message.first, Message.service].some((type) => readDer(answer).tag === 0x61 + type)) return undefined;
  return numberOf(new Fields(within(readDer(answer), 0x60 + Message.error)).get(6));
}

type KdcRequest = ReturnType<typeof kdcRequestFor>;

function kdcRequestFor(client: string, service: string, types: readonly number[], nowMs: number, mayRefer = false) {
  const nonce = randomInt(2 ** 31);
  const body = makeFields({
    0: makeFlags(0, mayRefer ? CANONICALIZE : 0),
    1: service === tgsPrincipalOf(client) ? makeName(client) : undefined,
    2: makeRealm(service),
    3: makeName(service, mayRefer ? HOST_BASED : undefined),
    5: makeTime(nowMs + TICKET_LIFETIME_MS),
    7: makeInteger(nonce),
    8: makeDer(0x30, ...types.map(makeInteger)),
  });
  return { client, service, nonce, body };
}

function request(type: number, { body }: KdcRequest, proofs?: Buffer): Buffer {
  return makeDer(0x60 + type, makeFields({ 1: makeInteger(5), 2: makeInteger(type), 3: proofs, 4: body }));
}

function preauthData(type: number, value: Buffer): Buffer {
  return makeDer(0x30, makeFields({ 1: makeInteger(type), 2: makeDer(4, value) }));
}

function errorOf(answer: Buffer): Fields | undefined {
  const { tag, body } = readDer(answer);
  return tag === 0x60 + Message.error ? new Fields(readDer(body)) : undefined;
}

/** The encryption types that the KDC accepts for pre-authentication. Undefined if it lists none. */
function typesIn(error: Fields): readonly number[] | undefined {
  const listIn = (bytes: Buffer | undefined) => bytes && itemsOf(readDer(bytes)).map((item) => new Fields(item));
  const hint = listIn(error.find(12)?.body)?.find((one) => numberOf(one.get(1)) === PreauthType.types);
  return listIn(hint?.get(2).body)?.map((entry) => numberOf(entry.get(0)));
}

function ticketInReply(
  answer: Buffer,
  type: number,
  kdcRequest: KdcRequest,
  open: (sealed: EncryptedData) => Buffer,
): Ticket {
  const { client, service, nonce } = kdcRequest;
  const code = errorCodeOf(answer);
  if (code !== undefined) throw new KdcError(kdcRequest, code);
  const reply = new Fields(within(readDer(answer), 0x61 + type));
  // The outer tag of the encrypted part differs between KDCs. Only this part of the reply is authenticated.
  const part = new Fields(readDer(readDer(open(encryptedDataOf(reply.get(6)))).body));
  if (numberOf(part.get(2)) !== nonce) throw new SaslError("the KDC's reply does not match the request");
  const named = principalOf(part, 9);
  // The KDC may answer with a TGT for a realm on the way.
  const isOnTheWay = named.startsWith("krbtgt/") && realmOf(named) === realmOf(service);
  if (named !== service && !(type === Message.service && isOnTheWay))
    throw new SaslError(`the KDC issued a ticket for ${named} instead of ${service}`);
  return { client, service: named, bytes: reply.get(5).raw, session: keyOf(part.get(0)), endsMs: timeOf(part.get(7)) };
}
