/** Kerberos for the shell and the takeover: which service to ask for, and where the tickets come from. */

import { lookup, lookupService } from "node:dns/promises";
import type { KerberosCredentials } from "@rookery/client";
import {
  type GssapiCaller,
  Initiator,
  type JavaLogins,
  type KerberosLogin,
  Keytab,
  realmOfHost,
} from "@rookery/credentials/internal";
import { loadKerberos } from "@rookery/protocol/internal";

/** The principals of servers, by a host name or address that does not reveal them. */
export type KnownPrincipals = ReadonlyMap<string, string>;

type Properties = ReadonlyMap<string, string>;

/** Throws a readable `Error` if the keytab cannot be used. */
export async function kerberosCredentials(
  login: KerberosLogin,
  java: JavaLogins,
  properties: Properties,
  environment: NodeJS.ProcessEnv,
  known: KnownPrincipals,
): Promise<KerberosCredentials> {
  const { principal } = login;
  const named = properties.get("server.principal");
  const service = properties.get("sasl.client.username") ?? "zookeeper";
  // The system's library also reads ticket caches that are no files.
  if (login.keytab === undefined && login.ticketCache === undefined && (await loadKerberos().catch(() => false))) {
    const [name = service, host] = named?.replace(/@.*/, "").split("/") ?? [];
    return { mechanism: "GSSAPI", principal, service: name, host };
  }
  const initiator = new Initiator(login, keytabOf(login), environment);
  const canonicalizes = (properties.get("sasl.client.canonicalize.hostname") ?? "true").toLowerCase() === "true";
  /** Source: ZooKeeper 3.9, SaslServerPrincipal; the JDK's PrincipalName. */
  const serviceAt = async (host: string): Promise<string> => {
    const name =
      named ?? known.get(host) ?? `${service}/${(canonicalizes ? await canonical(host) : host).toLowerCase()}`;
    const realm =
      properties.get("server.realm") ?? realmOfHost(java.conf, name.replace(/.*\//, "")) ?? java.defaultRealm;
    return name.includes("@") || realm === undefined ? name : `${name}@${realm}`;
  };
  const last = new Map<string, GssapiCaller>();
  return {
    mechanism: "GSSAPI",
    principal,
    async begin(host) {
      const asked = await serviceAt(host);
      if (last.get(asked)?.isComplete === false) initiator.onFailed(asked);
      const caller = await initiator.begin(asked);
      last.set(asked, caller);
      return caller;
    },
  };
}

function keytabOf({ keytab, principal }: KerberosLogin): Keytab | undefined {
  try {
    return keytab === undefined ? undefined : new Keytab(keytab, principal);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new Error(`the keytab ${keytab} ${code === undefined ? message : `cannot be read (${code})`}`);
  }
}

/** The name that the host's address resolves back to, or else the name as it is. */
async function canonical(host: string): Promise<string> {
  try {
    return (await lookupService((await lookup(host)).address, 0)).hostname;
  } catch {
    return host;
  }
}
