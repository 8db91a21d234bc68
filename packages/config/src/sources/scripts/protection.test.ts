import { expect, it } from "vitest";
import { effectOf, protectionsOff } from "./protection.ts";

it.each([
  ["ssl.clientAuth", "NEED", "protects"],
  ["ssl.clientAuth", "want", "weakens"],
  ["ssl.quorum.hostnameVerification", "false", "weakens"],
  ["ssl.enabledProtocols", "TLSv1.3", "protects"],
  ["ssl.enabledProtocols", "TLSv1.3,TLSv1.1", "weakens"],
  ["ssl.x509.clientCertIdType", "SAN", "protects"],
  ["authProvider.1", "a", "protects"],
  ["admin.snapshot.enabled", "false", "protects"],
  ["DigestAuthenticationProvider.superDigest", "a", "weakens"],
  ["X509AuthenticationProvider.superUser", "a", "weakens"],
  ["superUser.1", "a", "weakens"],
  ["4lw.commands.whitelist", "*", "weakens"],
  ["4lw.commands.whitelist", "ruok,srvr", "none"],
  ["sslQuorum", "true", "none"],
])("the effect of the property zookeeper.%s=%s on security is: %s", (key, value, effect) => {
  expect(effectOf(`zookeeper.${key}`, value)).toBe(effect);
});

const SASL = "-Dzookeeper.sessionRequireClientSASLAuth";

it.each<[string, text: string, flag: string, setting: string | undefined, isOff: boolean]>([
  ["that is skipped", `[ -f x ] && F="${SASL}=true"`, "", undefined, true],
  ["of unknown value", `F=${SASL}=$X`, `${SASL}=`, undefined, true],
  ["that zoo.cfg turns off", `F=${SASL}=true`, `${SASL}=true`, "false", true],
  ["that is in force", `F=${SASL}=true`, `${SASL}=true`, undefined, false],
  ["that zoo.cfg turns on", `F=${SASL}=true`, "", "true", false],
  ["that the script turns off", `F="${SASL}=false"; G=${SASL}='false'`, "", undefined, false],
  ["that is the default", "F=-Dzookeeper.skipACL=no", "", undefined, false],
  ["in a comment", `F=1 # ${SASL}=true\n  #F="${SASL}=true"`, "", undefined, false],
  ["for the client", `export CLIENT_JVMFLAGS="-Da ${SASL}=true"`, "", undefined, false],
])("only a protection that is off is reported: one %s", (_, text, word, setting, isOff) => {
  const settings = new Map(setting === undefined ? [] : [["sessionRequireClientSASLAuth", setting]]);
  expect([...protectionsOff({ path: "env", text }, [{ word }], settings)]).toEqual(isOff ? [`${SASL} (env:1)`] : []);
});
