/**
 * Gets and keeps the tickets with which a client or a server authenticates. A ticket is used as long
 * as it is valid, so a KDC may be down meanwhile. krb5.conf, the keytab and the ticket cache are read again for each
 * new ticket.
 */
import { readFile } from "node:fs/promises";
import { SaslError } from "../logins/exchange.ts";
import { REAL_FILES } from "../logins/files.ts";
import type { Ticket } from "./gssapi-caller.ts";
import { requestTgt, serviceTicket, tgsPrincipalOf } from "./kdc-exchanges.ts";
import { KdcNetwork } from "./kdc-network.ts";
import { realmOf } from "./kerberos-values.ts";
import type { Keytab } from "./keytab.ts";
import { type Krb5Conf, readKrb5Conf } from "./krb5-conf.ts";
import { parseTicketCache } from "./ticket-cache.ts";

/** The minimum interval between two ticket requests for one service. Servers connect to each other much more often. */
const REQUEST_INTERVAL_MS = 5000;
const SERVICES_MAX = 1024;

export interface TicketSource {
  /** Whose ticket is taken from the cache. The default is the cache's owner. */
  readonly principal?: string | undefined;
  /** Without a keytab, the first ticket comes from the cache. */
  readonly keytab?: Keytab | undefined;
  /** As in KRB5CCNAME. By default, krb5.conf says where it is. */
  readonly ticketCache?: string | undefined;
  /** As in KRB5_CONFIG. */
  readonly krb5Conf: string;
  /** KDCs that replace those of krb5.conf, by realm. */
  readonly kdcs?: Readonly<Record<string, string>> | undefined;
}

/** Gets a new ticket for `service/host`. Without a realm, that of the client is meant. */
export type FetchTicket = (service: string) => Promise<Ticket>;

interface CachedTicket {
  ticket?: Ticket;
  renewMs: number;
  /** The last try, and when it ended. The time is undefined while the try goes on. */
  last?: { readonly outcome: Promise<Ticket>; endedMs?: number };
}

export class Tickets {
  private readonly held = new Map<string, CachedTicket>();
  private readonly fetch: FetchTicket;
  private readonly nowMs: () => number;

  constructor(fetch: FetchTicket, nowMs: () => number) {
    this.fetch = fetch;
    this.nowMs = nowMs;
  }

  /** A ticket that is past the middle of its life is renewed in the background. */
  async ticketFor(service: string): Promise<Ticket> {
    if (this.held.size >= SERVICES_MAX) this.held.clear();
    const held = this.held.get(service) ?? { renewMs: 0 };
    this.held.set(service, held);
    const { ticket } = held;
    if (ticket === undefined || ticket.endsMs <= this.nowMs()) return this.renew(service, held);
    // A failure is reported once the ticket has expired.
    if (held.renewMs <= this.nowMs()) this.renew(service, held).catch(() => {});
    return ticket;
  }

  /** Reports that an authentication with the ticket has failed. The service may have a new key. */
  reportFailure(service: string): void {
    const held = this.held.get(service);
    if (held !== undefined) held.renewMs = 0;
  }

  private renew(service: string, held: CachedTicket): Promise<Ticket> {
    const nowMs = this.nowMs();
    if (held.last !== undefined && Math.abs(nowMs - (held.last.endedMs ?? nowMs)) < REQUEST_INTERVAL_MS)
      return held.last.outcome;
    const outcome: Promise<Ticket> = this.fetch(service)
      .then((ticket) => {
        held.ticket = ticket;
        held.renewMs = (nowMs + ticket.endsMs) / 2;
        return ticket;
      })
      .finally(() => {
        held.last = { outcome, endedMs: this.nowMs() };
      });
    held.last = { outcome };
    return outcome;
  }
}

export function fromKdc(source: TicketSource, nowMs: () => number): FetchTicket {
  const network = new KdcNetwork();
  return async (service) => {
    const conf = new Map(readKrb5Conf(source.krb5Conf, REAL_FILES));
    for (const [realm, kdcs] of Object.entries(source.kdcs ?? {})) conf.set(`realms ${realm} kdc`, [kdcs]);
    const ports = { conf, nowMs, ask: (realm: string, message: Buffer) => network.ask(conf, realm, message) };
    const { keytab } = source;
    const first = await (keytab ? requestTgt(keytab, ports) : fromCache(source, conf));
    return serviceTicket(first, service.includes("@") ? service : `${service}@${realmOf(first.client)}`, ports);
  };
}

async function fromCache({ ticketCache, principal }: TicketSource, conf: Krb5Conf): Promise<Ticket> {
  const name = ticketCache ?? conf.get("libdefaults default_ccache_name")?.[0] ?? "/tmp/krb5cc_%{uid}";
  const path = name.replace(/^FILE:/, "").replace(/%\{e?uid\}/g, `${process.getuid?.()}`);
  if (/^[A-Z]{2,}:/.test(path))
    throw new SaslError(`the ticket cache ${path} is not a file: configure a keytab, or set KRB5CCNAME to a file`);
  const bytes = await readFile(path).catch(({ code }) => {
    throw new SaslError(`the ticket cache ${path} cannot be read (${code}): run kinit, or configure a keytab`);
  });
  const isOwn = (client: string) =>
    principal === undefined || client === principal || client.startsWith(`${principal}@`);
  const first = parseTicketCache(bytes).findLast(
    ({ client, service }) => isOwn(client) && service === tgsPrincipalOf(client),
  );
  if (first === undefined)
    throw new SaslError(`the ticket cache ${path} has no ticket for ${principal ?? "any principal"}: run kinit`);
  return first;
}
