/** What ACLs can name in addition to world, auth, digest and ip: `sasl`, `x509`, and the schemes that operators add. */

import { parseKerberosName } from "@rookery/credentials/internal";
import type { AclScheme } from "@rookery/tree";
import type { ServerOptions } from "../options.ts";
import type { Refusals } from "../rejection-log.ts";
import { X509_SCHEME } from "../secure/x509-scheme.ts";
import type { AuthenticationProvider } from "./authentication-provider.ts";

/** How long a provider may take while requests wait, in milliseconds. A provider that takes longer is reported. */
const SLOW_MS = 10;

/** @param refusals - Notified when a provider throws or is slow. */
export function aclSchemes(options: ServerOptions, refusals: Refusals): ReadonlyMap<string, AclScheme> {
  const { sasl, authenticationProviders = [], secureClientPort, clientPortUnification } = options;
  const schemes = new Map<string, AclScheme>();
  if (secureClientPort !== undefined || clientPortUnification === true || options.x509Acls === true)
    schemes.set("x509", X509_SCHEME);
  if (sasl !== undefined) schemes.set("sasl", saslScheme(sasl.anyUserId));
  for (const provider of authenticationProviders)
    schemes.set(
      provider.scheme,
      schemeOf(provider, (reason) => reportProviderFailure(refusals, provider.scheme, reason)),
    );
  return schemes;
}

export function reportProviderFailure(refusals: Refusals, scheme: string, reason: string, address?: string): void {
  refusals.record(
    `authProvider ${scheme}`,
    { code: "AUTH_PROVIDER_FAILED", scheme, reason, address },
    "an authentication provider failed",
  );
}

/** Source: ZooKeeper 3.9, SASLAuthenticationProvider. */
function saslScheme(anyUserId: string | undefined): AclScheme {
  return {
    isValid: (id) => parseKerberosName(id) !== undefined,
    matches: (identity, aclId) => identity === aclId || identity === "super" || aclId === anyUserId,
    authenticates: true,
  };
}

/** A provider that throws denies access, and must not stop the server. */
function schemeOf(provider: AuthenticationProvider, onFault: (reason: string) => void): AclScheme {
  const asked = (question: () => boolean): boolean => {
    const beganMs = performance.now();
    try {
      return question() === true;
    } catch (error) {
      onFault(`it threw during an ACL check: ${error instanceof Error ? error.message : String(error)}`);
      return false;
    } finally {
      const ms = Math.round(performance.now() - beganMs);
      if (ms > SLOW_MS) onFault(`it blocked the server for ${ms} ms during an ACL check`);
    }
  };
  return {
    isValid: (id) => asked(() => provider.isValidId?.(id) ?? id !== ""),
    matches: (identity, aclId, path, permissions) =>
      asked(() => provider.permits?.(identity, aclId, { path, permissions }) ?? identity === aclId),
    authenticates: true,
  };
}
