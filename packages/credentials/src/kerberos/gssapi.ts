/**
 * The server's side of SASL GSSAPI with Kerberos 5 (RFC 4752, 4121, 4120). It reads tickets with a keytab and never
 * talks to a KDC. Like ZooKeeper, it offers no integrity or privacy layer.
 */
import { createHash, randomInt } from "node:crypto";
import { SaslError, type SaslExchange, type SaslStep } from "../logins/exchange.ts";
import { Fields, makeDer, makeInteger, numberOf, readDer, timeOf, within } from "./fields.ts";
import { framed, NO_LAYER, TOKEN, unframed, unwrap, wrap } from "./gss-tokens.ts";
import { decrypt, type KerberosKey, nameOfType } from "./kerberos-crypto.ts";
import {
  type EncryptedData,
  encryptedDataOf,
  keyOf,
  makeEncryptedData,
  makeFields,
  principalOf,
  realmOf,
  USAGE,
} from "./kerberos-values.ts";
import type { Keytab } from "./keytab.ts";
import { type KerberosPolicy, STRONG_TYPES } from "./policy.ts";
import { RC4 } from "./rc4.ts";
import { hierarchicalPath, transitedRealms } from "./realms.ts";

const SKEW_MS = 300_000;
const TOKEN_BYTES_MAX = 1 << 16;
const TRANSITED_BYTES_MAX = 1024;

/**
 * Remembers the authenticators of the last minutes. A second use of one is a replay. All authentications that use the
 * same keytab share one cache.
 */
export class ReplayCache {
  private readonly seen = new Map<string, number>();
  private readonly max: number;

  constructor(max = 200_000) {
    this.max = max;
  }

  check(authenticator: Buffer, nowMs: number, skewMs = SKEW_MS): void {
    for (const [known, atMs] of this.seen) {
      if (atMs >= nowMs - 2 * skewMs) break;
      this.seen.delete(known);
    }
    const once = createHash("sha256").update(authenticator).digest("base64");
    if (this.seen.has(once)) throw new SaslError("this Kerberos token has been used before");
    if (this.seen.size >= this.max)
      throw new SaslError(`more than ${this.max} Kerberos authentications within ${skewMs / 500} s`);
    this.seen.set(once, nowMs);
  }
}

export interface GssapiService extends KerberosPolicy {
  readonly keytab: Keytab;
  /** The owner of the keys, as `service/host@REALM`. */
  readonly principal: string;
  readonly replays: ReplayCache;
  /** By the wall clock. */
  readonly nowMs: () => number;
  /** Whether the client must request mutual authentication. */
  readonly mutual?: boolean;
  /** Called with the owner of a good ticket that uses RC4. */
  readonly onWeak?: (user: string) => void;
}

type Stage = "ticket" | "agreed" | "layers" | "over";

/** One authentication exchange. */
export class GssapiServer implements SaslExchange {
  private readonly service: GssapiService;
  private stage: Stage = "ticket";
  private key: KerberosKey | undefined;
  private user = "";
  private sequence = randomInt(2 ** 30);

  constructor(service: GssapiService) {
    this.service = service;
  }

  step(token: Buffer): SaslStep {
    if (token.length > TOKEN_BYTES_MAX) throw new SaslError("the Kerberos token is too long");
    const { stage } = this;
    // If anything below throws, the authentication is over.
    this.stage = "over";
    switch (stage) {
      case "ticket":
        return this.takeTicket(token);
      case "agreed":
        this.stage = "layers";
        return { token: this.offer() };
      case "layers": {
        const wish = unwrap(this.key as KerberosKey, "initiator", token);
        if (wish[0] !== 1)
          throw new SaslError("the client requires a SASL security layer, which ZooKeeper does not support");
        // The client's requested authorization id follows. It is ignored: the ticket's identity is used.
        return { token: null, user: this.user };
      }
      default:
        throw new SaslError("the Kerberos exchange has already ended");
    }
  }

  private takeTicket(token: Buffer): SaslStep {
    const content = unframed(TOKEN.request, token);
    if (content === undefined) throw new SaslError("the client does not begin with a Kerberos ticket");
    const request = new Fields(within(readDer(content), 0x6e));
    const options = request.get(2).body;
    const ticket = new Fields(within(request.get(3), 0x61));
    const sealed = encryptedDataOf(ticket.get(3));
    const granted = new Fields(within(readDer(this.open(sealed, principalOf(ticket, 1))), 0x63));
    const session = keyOf(granted.get(1));
    const proof = new Fields(request.get(4)).get(2).body;
    const authenticator = new Fields(within(readDer(decrypt(session, USAGE.authenticator, proof)), 0x62));
    this.validateTicket(granted, authenticator);
    this.service.replays.check(proof, this.service.nowMs(), this.service.clockSkewMs);

    const subkey = authenticator.find(6);
    this.key = subkey === undefined ? session : keyOf(subkey);
    const isWeak = [sealed, session, this.key].some(({ type }) => type === RC4);
    // The JDK applies the list to the session key alone, and has no RC4 at all unless it is told to.
    const { encryptionTypes = STRONG_TYPES } = this.service;
    const refused = [session.type, ...(isWeak ? [RC4] : [])].find((type) => !encryptionTypes.includes(type));
    if (refused !== undefined)
      throw new SaslError(
        `the ticket of ${this.user} uses encryption type ${refused} (${nameOfType(refused)}), which permitted_enctypes or allow_weak_crypto in krb5.conf excludes`,
      );
    if (isWeak) this.service.onWeak?.(this.user);
    const isMutual = ((options[1] ?? 0) & 0x20) !== 0;
    if (isMutual) {
      this.stage = "agreed";
      return { token: this.reply(authenticator, session) };
    }
    if (this.service.mutual === true) throw new SaslError("the peer did not request mutual authentication");
    // Java's client does not request mutual authentication. Both sides then count from the client's sequence number.
    const theirs = authenticator.find(7);
    this.sequence = theirs === undefined ? 0 : numberOf(theirs) >>> 0;
    this.stage = "layers";
    return { token: this.offer() };
  }

  /**
   * Only the key decides whether a ticket is for this server. The service's name in a ticket is not signed, and may be
   * an alias. Source: RFC 6806, section 6.
   */
  private open(sealed: EncryptedData, asked: string): Buffer {
    const { principal, keytab } = this.service;
    try {
      return keytab.open(USAGE.ticket, sealed);
    } catch (error) {
      if (asked === principal) throw error;
      throw new SaslError(
        `the ticket is for ${asked.slice(0, 200)}, and this server is ${principal}, with another key`,
      );
    }
  }

  private validateTicket(granted: Fields, authenticator: Fields): void {
    const nowMs = this.service.nowMs();
    const { clockSkewMs = SKEW_MS } = this.service;
    const owner = principalOf(granted, 2);
    if (principalOf(authenticator, 1) !== owner)
      throw new SaslError("the Kerberos ticket belongs to another principal");
    const skewMs = Math.abs(timeOf(authenticator.get(5)) - nowMs);
    if (skewMs > clockSkewMs)
      throw new SaslError(
        `the clocks of ${owner} and this server are ${Math.round(skewMs / 1000)} s apart, more than ${clockSkewMs / 1000} s`,
      );
    const begin = granted.find(6);
    const isEarly = begin !== undefined && timeOf(begin) > nowMs + clockSkewMs;
    const flags = granted.get(0).body;
    // Bit 7 says that the ticket is not yet validated.
    if (timeOf(granted.get(7)) < nowMs - clockSkewMs || isEarly || ((flags[1] ?? 0) & 1) !== 0)
      throw new SaslError(`the Kerberos ticket of ${owner} is not valid now`);
    // Bit 12 says that the KDC has checked the realms between the client's and this one.
    if (((flags[2] ?? 0) & 0x08) === 0) this.validatePath(owner, new Fields(granted.get(4)));
    this.user = owner;
  }

  /** Active Directory leaves this check to the service. Source: RFC 4120, section 2.7; MS-KILE, section 3.1.5.4. */
  private validatePath(owner: string, transited: Fields): void {
    const { body } = transited.get(1);
    if (body.length === 0) return;
    if (numberOf(transited.get(0)) !== 1 || body.length > TRANSITED_BYTES_MAX)
      throw new SaslError(`the Kerberos ticket of ${owner} has a list of realms that cannot be read`);
    const { capaths = {}, principal } = this.service;
    const from = realmOf(owner);
    const to = realmOf(principal);
    const path = (Object.hasOwn(capaths, from) && capaths[from]) || hierarchicalPath(from, to);
    const others = transitedRealms(body.toString(), from, to).filter((realm) => ![from, to, ...path].includes(realm));
    if (others.length > 0)
      throw new SaslError(
        `the Kerberos ticket of ${owner} came through other realms that no KDC has checked: to trust ${others.join(", ").slice(0, 200)}, add the path from ${from} to ${to} to [capaths] in krb5.conf`,
      );
  }

  /** Proves that this server can read the ticket. */
  private reply(authenticator: Fields, session: KerberosKey): Buffer {
    const part = makeFields({
      0: authenticator.get(5).raw,
      1: authenticator.get(4).raw,
      3: makeInteger(this.sequence),
    });
    const sealed = makeEncryptedData(session, USAGE.apReply, makeDer(0x7b, part));
    return framed(TOKEN.reply, makeDer(0x6f, makeFields({ 0: makeInteger(5), 1: makeInteger(15), 2: sealed })));
  }

  private offer(): Buffer {
    return wrap(this.key as KerberosKey, "acceptor", this.sequence, NO_LAYER);
  }
}
