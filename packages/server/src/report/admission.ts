/**
 * Decides whether a visitor of the admin port may reach the tree at all. The visitor must show what a client port would
 * demand of a client at the same address. Only a super user, whom the settings name, is exempt.
 */
import type { Identity } from "@rookery/tree";
import { isLoopback } from "../ensemble/addresses.ts";
import type { ServerOptions } from "../options.ts";
import { TLS_DEFAULTS } from "../secure/tls-options.ts";

/** The addresses to which the client ports are bound; undefined for a port that is closed. */
export interface ClientHosts {
  readonly plain: string | undefined;
  readonly secure: string | undefined;
}

type Settings = Pick<ServerOptions, "tls" | "clientPortUnification" | "enforceAuthSchemes">;

const CERTIFICATE = "present a client certificate to the admin port (admin.forceHttps and admin.needClientAuth)";
const PASSWORD = "authenticate with the password of a user in the JAAS file";
const LOCAL =
  "connect from the server's own machine without a proxy, for example through ssh -L or kubectl port-forward";
const SUPER = "authenticate as the super user (superDigest)";

/** Undefined if the visitor is admitted. Otherwise it says what the client ports demand, and how to get in. */
export function demandOf(
  hosts: ClientHosts,
  { tls, clientPortUnification, enforceAuthSchemes: required }: Settings,
  isLocal: boolean,
  identities: readonly Identity[],
): string | undefined {
  const has = (wanted: string) => identities.some(({ scheme }) => scheme === wanted);
  if (has("super")) return undefined;

  const reaches = (host: string | undefined) => host !== undefined && (!isLoopback(host) || isLocal);
  const plain = reaches(hosts.plain);
  const secure = reaches(hosts.secure);
  const { clientAuth, trustStore, serverTrustStore, checkHostNames, checkClientHostNames } = {
    ...TLS_DEFAULTS,
    ...tls,
  };
  // The admin port does not compare a certificate with its holder's address. Where a client port does, none counts.
  const takesCertificate =
    (secure || (plain && clientPortUnification === true)) &&
    clientAuth !== "none" &&
    (serverTrustStore ?? trustStore) !== undefined &&
    !(checkHostNames && checkClientHostNames);
  const shows = (scheme: string) => has(scheme) && (scheme !== "x509" || takesCertificate);

  const local = hosts.plain !== undefined && LOCAL;
  if (!plain && !secure) return sentence("accepts clients only from its own machine", [LOCAL]);
  if (!plain && clientAuth !== "none" && clientAuth !== "want" && !shows("x509"))
    return sentence("requires a certificate of its clients", [local, takesCertificate && CERTIFICATE]);
  if (required === undefined || required.some(shows)) return undefined;
  return sentence(`requires its clients to authenticate with ${required.join(" or ")}`, [
    required.includes("sasl") && PASSWORD,
    required.includes("x509") && takesCertificate && CERTIFICATE,
  ]);
}

function sentence(demand: string, ways: readonly (string | false)[]): string {
  const remedy = [...ways.filter(Boolean), SUPER].join("; or ");
  return `Not authorized: this server ${demand}, so the admin port does not show or change znodes for you. To get in, ${remedy}`;
}
