/** Refuses a protection that is asked for, and that would not be in force because its other half is missing. */

import { type Finding, problem } from "./input.ts";
import type { SaslConfiguration } from "./jaas.ts";
import type { Ensemble } from "./resolve-ensemble.ts";
import type { Selection } from "./selection.ts";
import type { SettingKey, Values } from "./settings.ts";

/** The settings, below `ssl.` or `ssl.quorum.`, that show that the operator expects TLS. */
const TLS_REQUESTS = [
  "keyStore.location",
  "trustStore.location",
  "server.trustStore.location",
  "clientAuth",
  "crl",
  "crlFiles",
  "ocsp",
] as const;

/** Every client can get an identity in these schemes, so requiring one of them keeps nobody out. */
const OPEN_SCHEMES: ReadonlyMap<string, string> = new Map([
  ["digest", "any name and password pass"],
  ["ip", "every client has an address"],
]);

/** From 3.10 on, this property of Java's is ZooKeeper's default of `ssl.crl` and `ssl.quorum.crl`. */
const JAVA_REVOCATION = "com.sun.net.ssl.checkRevocation";

/** @param properties - The system properties that a JVM would have. */
export function* checkProtections(
  chosen: Selection,
  ensemble: Ensemble | undefined,
  logins: SaslConfiguration,
  properties: ReadonlyMap<string, string>,
): Generator<Finding> {
  yield* checkSwitches(chosen, ensemble);
  yield* checkEnforcedSchemes(chosen, logins);
  if (properties.get(JAVA_REVOCATION)?.toLowerCase() === "true") yield* checkRevocation(chosen.values);
}

/**
 * A switch that is set to false is the operator's decision, as in a rolling change. Only a missing one is a mistake.
 */
function* checkSwitches(chosen: Selection, ensemble: Ensemble | undefined): Generator<Finding> {
  const { values } = chosen;
  const lacks = (...keys: readonly SettingKey[]) => keys.every((key) => values[key] === undefined);
  const refuse = (keys: readonly SettingKey[], remedy: string) => {
    const key = keys.find((key) => values[key] !== undefined && values[key] !== false && values[key] !== "none");
    return key === undefined ? [] : chosen.blame(key, `has no effect without ${remedy}`);
  };

  if (lacks("enforce.auth.enabled") && values.sessionRequireClientSASLAuth !== true)
    yield* refuse(["enforce.auth.schemes"], "enforce.auth.enabled=true: add that, or remove this setting");
  if (lacks("audit.enable")) yield* refuse(["audit.file"], "audit.enable=true: add that, or remove this setting");
  if (lacks("metricsProvider.httpsPort") && values["metricsProvider.className"] === true) {
    yield* refuse(
      [
        "metricsProvider.ssl.keyStore.location",
        "metricsProvider.ssl.trustStore.location",
        "metricsProvider.ssl.need.client.auth",
      ],
      "metricsProvider.httpsPort: add that, or remove the metricsProvider.ssl settings",
    );
  }

  const hasAdminTls = values["admin.forceHttps"] === true || values["admin.portUnification"] === true;
  if ((!hasAdminTls || lacks("admin.forceHttps")) && values["admin.enableServer"] !== false) {
    yield* refuse(
      ["admin.needClientAuth"],
      "admin.forceHttps=true: add that. To serve plain HTTP without a certificate too, set it to false and admin.portUnification to true",
    );
  }

  // The admin port uses the stores of either side, and the clients' trust store names its callers. It has its own
  // switch for client certificates.
  const requests = TLS_REQUESTS.filter((name) => !hasAdminTls || name === "clientAuth");
  const hasSecureLine = ensemble?.members.some(({ secureClientPort }) => secureClientPort !== undefined) === true;
  if (lacks("secureClientPort", "client.portUnification") && !hasSecureLine) {
    yield* refuse(
      requests.map((name) => `ssl.${name}` as const),
      "a TLS port: set secureClientPort, or client.portUnification=false to serve only plaintext",
    );
  }
  if (ensemble !== undefined && lacks("sslQuorum") && values.portUnification !== true) {
    yield* refuse(
      requests.map((name) => `ssl.quorum.${name}` as const),
      "sslQuorum=true: add that, or sslQuorum=false to keep plaintext between servers",
    );
  }
}

/** A server that requires authentication must offer a way to authenticate, and none that everybody passes. */
function* checkEnforcedSchemes(chosen: Selection, { sasl, providers }: SaslConfiguration): Generator<Finding> {
  const { values } = chosen;
  const hasSasl = sasl?.users !== undefined || sasl?.kerberos !== undefined;
  if (values.sessionRequireClientSASLAuth === true && !hasSasl) {
    const key = "java.security.auth.login.config";
    const lack =
      values[key] === undefined ? `${key}, which defines the credentials` : "users or a keytab in the JAAS file";
    yield* chosen.blame("sessionRequireClientSASLAuth", `needs ${lack}`);
  }
  if (values["enforce.auth.enabled"] !== true) return;
  const schemes = values["enforce.auth.schemes"];
  if (schemes === undefined) {
    const message = "requires enforce.auth.schemes, the schemes with which clients must authenticate";
    return yield* chosen.blame("enforce.auth.enabled", message);
  }
  const open = schemes.find((scheme) => OPEN_SCHEMES.has(scheme));
  if (open !== undefined) {
    const remedy = "Require sasl, with the users in a JAAS file, or x509";
    return yield* chosen.blame(
      "enforce.auth.schemes",
      `keeps nobody out with ${open}: ${OPEN_SCHEMES.get(open)}. ${remedy}`,
    );
  }
  // The schemes of other providers are known once the server has loaded them, and it checks the names then.
  if (providers.length > 0) return;
  const usable: Readonly<Record<string, boolean>> = {
    sasl: hasSasl,
    x509: values["ssl.keyStore.location"] !== undefined && values["ssl.clientAuth"] !== "none",
    super: true,
    ensemble: false,
  };
  const unknown = schemes.find((scheme) => !Object.hasOwn(usable, scheme));
  if (unknown !== undefined)
    yield* chosen.blame("enforce.auth.schemes", `names ${unknown}, which is neither sasl nor x509`);
  else if (!schemes.some((scheme) => usable[scheme]))
    yield* chosen.blame("enforce.auth.schemes", "names no scheme that is configured, so no client could authenticate");
}

/** Java downloads CRLs, and Node does not. */
function* checkRevocation(values: Values): Generator<Finding> {
  for (const side of ["ssl", "ssl.quorum"] as const) {
    const isDecided = (["crl", "crlFiles", "ocsp"] as const).some((name) => values[`${side}.${name}`] !== undefined);
    if (isDecided || values[`${side}.keyStore.location`] === undefined) continue;
    yield problem(
      { key: `-D${JAVA_REVOCATION}`, value: "true", place: "JVM flags", source: "jvm", near: `${side}.crl` },
      `checks no certificate here: set ${side}.crlFiles or ${side}.ocsp=true, or ${side}.crl=false to go without`,
    );
  }
}
