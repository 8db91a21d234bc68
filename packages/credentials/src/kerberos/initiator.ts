/** Begins Kerberos authentications with Rookery's own ticket client: for peers, the shell and the takeover. */
import type { KerberosLogin } from "../logins/java-login.ts";
import { GssapiCaller } from "./gssapi-caller.ts";
import type { Keytab } from "./keytab.ts";
import { fromKdc, Tickets } from "./tickets.ts";

export class Initiator {
  private readonly tickets: Tickets;

  /** @param keytab - That of `login`, opened. Without one, the tickets come from the ticket cache. */
  constructor(login: KerberosLogin, keytab: Keytab | undefined, variables: NodeJS.ProcessEnv) {
    const { ticketCache = variables.KRB5CCNAME, krb5Conf = variables.KRB5_CONFIG ?? "/etc/krb5.conf" } = login;
    this.tickets = new Tickets(fromKdc({ ...login, keytab, ticketCache, krb5Conf }, Date.now), Date.now);
  }

  /** @param service - `service/host`, with a realm if that is not the client's. */
  async begin(service: string): Promise<GssapiCaller> {
    return new GssapiCaller(await this.tickets.ticketFor(service), Date.now());
  }

  /** An authentication has failed. The service may have a new key. */
  onFailed(service: string): void {
    this.tickets.reportFailure(service);
  }
}
