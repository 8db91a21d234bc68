import { expect, it } from "vitest";
import { weakens } from "./system-properties.ts";

it.each([
  ["ssl.clientAuth", "NEED", false],
  ["ssl.clientAuth", "want", true],
  ["ssl.quorum.hostnameVerification", "false", true],
  ["ssl.enabledProtocols", "TLSv1.3", false],
  ["ssl.enabledProtocols", "TLSv1.3,TLSv1.1", true],
  ["ssl.x509.clientCertIdType", "SAN", false],
  ["authProvider.1", "a", false],
  ["admin.snapshot.enabled", "false", false],
  ["DigestAuthenticationProvider.superDigest", "a", true],
  ["X509AuthenticationProvider.superUser", "a", true],
  ["superUser.1", "a", true],
  ["4lw.commands.whitelist", "*", true],
  ["4lw.commands.whitelist", "ruok,srvr", false],
  ["sslQuorum", "true", false],
])("the property zookeeper.%s=%s weakens a protection: %s", (key, value, expected) => {
  expect(weakens(`-Dzookeeper.${key}=${value}`)).toBe(expected);
});
