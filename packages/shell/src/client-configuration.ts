/**
 * Reads the TLS and SASL settings of a Java client, for the shell. They are in the file of `-client-configuration`, and
 * in the `-D` flags of CLIENT_JVMFLAGS and JVMFLAGS, which zkCli.sh passes on. The file takes precedence.
 */
import { readFile } from "node:fs/promises";
import type { ConnectionOptions, SecureVersion } from "node:tls";
import type { ConnectOptions } from "@rookery/client";
import {
  faultOfFlag,
  jaasFilePath,
  parseProperties,
  propertyOf,
  trimmed,
  wordsOf,
} from "@rookery/config/internal/text";
import { JaasError, opensslCiphers, readKeyStore, toPem, usableSuites } from "@rookery/credentials";
import {
  chosenEntries,
  decodeText,
  JavaLogins,
  keyOptions,
  NOT_TEXT,
  passwordIn,
  REAL_FILES,
} from "@rookery/credentials/internal";
import { closest } from "@rookery/protocol/internal";
import { Failure } from "./failure.ts";
import { type KnownPrincipals, kerberosCredentials } from "./kerberos-credentials.ts";

/** The properties by their names, with and without `zookeeper.`. */
type Properties = ReadonlyMap<string, string>;

const JAAS_FILE = "java.security.auth.login.config";
const SWITCH = [/^(true|false)$/i, "true or false"] as const;
const PROTOCOLS = [/^((TLS(v1(\.[123])?)?|SSLv3|SSLv2Hello)\s*(,\s*|$))*$/, "a list such as TLSv1.2,TLSv1.3"] as const;
/** The allowed values. Java reads any other as false or as the default, which would turn TLS off without a message. */
const FORMS = {
  "client.secure": SWITCH,
  "sasl.client": SWITCH,
  "sasl.client.canonicalize.hostname": SWITCH,
  "ssl.hostnameVerification": SWITCH,
  "ssl.protocol": PROTOCOLS,
  "ssl.enabledProtocols": PROTOCOLS,
  "jute.maxbuffer": [/^(\d*|0x[\da-f]+)$/i, "a number of bytes"],
} as const;

/** @throws Failure that names the file or property. */
export async function connectOptionsOf(
  path: string | undefined,
  environment: NodeJS.ProcessEnv,
  known: KnownPrincipals = new Map(),
): Promise<ConnectOptions> {
  const properties = await propertiesOf(path, environment);
  for (const [key, value] of properties) {
    const name = closest(key, Object.keys(FORMS), 1);
    if (name === undefined) continue;
    const [form, allowed] = FORMS[name as keyof typeof FORMS];
    if (name !== key) throw new Failure(`${key} is not a property: did you mean ${name}?`);
    if (!form.test(value)) throw new Failure(`${name} must be ${allowed}, not ${JSON.stringify(value)}`);
  }
  const requestBytesMax = Number(properties.get("jute.maxbuffer") ?? 0);
  return {
    ...(properties.get("client.secure")?.toLowerCase() === "true" ? { tls: await tlsOf(properties) } : {}),
    ...(await loginOf(properties, environment, known)),
    ...(requestBytesMax > 1024 ? { requestBytesMax } : {}),
  };
}

async function propertiesOf(path: string | undefined, environment: NodeJS.ProcessEnv): Promise<Properties> {
  const flags = ["JVMFLAGS", "CLIENT_JVMFLAGS"].flatMap((name) => flagsIn(name, environment[name]));
  const { entries, problems } = parseProperties(path === undefined ? "" : decodeText(await read(path)).text);
  if (problems[0] !== undefined) throw new Failure(`${path}, line ${problems[0].line}: ${problems[0].message}`);
  const all = [...flags, ...entries.map(({ key, value }) => [trimmed(key), value] as const)];
  return new Map(
    all.flatMap(([key, value]) => [key, key.replace(/^zookeeper\./, "")].map((name) => [name, value.trim()])),
  );
}

function flagsIn(name: string, value = "") {
  const words = wordsOf(value);
  const fault = words.map(faultOfFlag).find(Boolean);
  if (fault !== undefined) throw new Failure(`A word of ${name} ${fault}`);
  return words.map(propertyOf).filter((property) => property !== undefined);
}

async function read(path: string): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (error) {
    throw new Failure(`${path} cannot be read: ${(error as Error).message}`);
  }
}

async function tlsOf(properties: Properties): Promise<ConnectionOptions> {
  const own = (await storeOf(properties, "ssl.client.keyStore")) ?? (await storeOf(properties, "ssl.keyStore"));
  const trust = await storeOf(properties, "ssl.trustStore");
  const versions = (properties.get("ssl.enabledProtocols") ?? properties.get("ssl.protocol") ?? "")
    .split(",")
    .map((each) => each.trim())
    .filter((each) => /^TLSv1(\.[123])?$/.test(each))
    .sort();
  const suites = (properties.get("ssl.ciphersuites") ?? "").split(",").filter((each) => each.trim() !== "");
  const ciphers = opensslCiphers(usableSuites(suites.map((each) => each.trim())).usable);
  if ("unknown" in ciphers) throw new Failure(`zookeeper.ssl.ciphersuites: Node's OpenSSL has no ${ciphers.unknown}`);
  return {
    ...(own === undefined ? {} : keyOptions(chosenEntries(own, "client"))),
    // Without a trust store, the CAs that Node knows are trusted. Java's client does the same with its own.
    ...(trust === undefined ? {} : { ca: trust.trusted.map(toPem), allowPartialTrustChain: true }),
    ...(versions.length === 0
      ? {}
      : { minVersion: versions[0] as SecureVersion, maxVersion: versions.at(-1) as SecureVersion }),
    ...(ciphers.ciphers === "" ? {} : { ciphers: ciphers.ciphers }),
    ...(properties.get("ssl.hostnameVerification")?.toLowerCase() === "false"
      ? { checkServerIdentity: () => undefined }
      : {}),
  };
}

async function storeOf(properties: Properties, name: "ssl.client.keyStore" | "ssl.keyStore" | "ssl.trustStore") {
  const path = properties.get(`${name}.location`);
  if (path === undefined || path === "") return undefined;
  const passwordPath = properties.get(`${name}.passwordPath`);
  const password =
    passwordPath === undefined ? (properties.get(`${name}.password`) ?? "") : passwordIn(await read(passwordPath));
  if (password === undefined) throw new Failure(`${passwordPath} ${NOT_TEXT}`);
  const bytes = await read(path);
  try {
    return await readKeyStore(bytes, password);
  } catch (error) {
    throw new Failure(`${path} (zookeeper.${name}.location) cannot be used: ${(error as Error).message}`);
  }
}

/** The credentials in the section `Client` of the JAAS file, unless SASL is switched off. */
async function loginOf(
  properties: Properties,
  environment: NodeJS.ProcessEnv,
  known: KnownPrincipals,
): Promise<Pick<ConnectOptions, "sasl">> {
  const path = properties.get(JAAS_FILE);
  if (path === undefined || properties.get("sasl.client")?.toLowerCase() === "false") return {};
  const section = properties.get("sasl.clientconfig") ?? "Client";
  const java = new JavaLogins(properties, environment, REAL_FILES);
  const { text } = decodeText(await read(jaasFilePath(path)));
  try {
    const modules = java.sectionsOf(text).get(section);
    // A file that is only for servers has no credentials for a client.
    if (modules === undefined && !properties.has("sasl.clientconfig")) return {};
    const login = java.loginOf(modules ?? []);
    if (login === undefined) throw new Error(`no section ${section} has username and password, or a Krb5LoginModule`);
    return {
      sasl: "password" in login ? login : await kerberosCredentials(login, java, properties, environment, known),
    };
  } catch (error) {
    throw new Failure(`${path}${error instanceof JaasError ? "," : ":"} ${(error as Error).message}`);
  }
}
