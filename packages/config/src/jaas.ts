/** Turns a JAAS file and the settings of SASL into options of the server. */
import { resolve } from "node:path";
import { type JaasModule, SaslError } from "@rookery/credentials";
import { isKerberos, JavaLogins, type KerberosLogin } from "@rookery/credentials/internal";
import type { PeerSaslOptions, SaslOptions, SaslSecrets } from "@rookery/server";
import { type ConfigurationInput, type Finding, warning } from "./input.ts";
import type { Selection } from "./selection.ts";
import { isExternalProvider, SASL_CLASS } from "./settings/sasl.ts";
import type { SettingKey, Values } from "./settings.ts";
import { jaasFilePath } from "./text/jvm-flags.ts";

export interface SaslConfiguration {
  readonly sasl: SaslOptions | undefined;
  /** For authentication among the servers. */
  readonly peers: PeerSaslOptions | undefined;
  /** The packages and files of authentication providers. */
  readonly providers: readonly string[];
  /** The JAAS file, if there is one. */
  readonly file?: {
    readonly path: string;
    readonly text: string;
    /** What another text of the file would mean under the same settings, or why it cannot be used. */
    resolve(text: string): Pick<SaslConfiguration, "sasl" | "peers"> | string;
  };
}

type Sections = ReadonlyMap<string, readonly JaasModule[]>;
type ReportProblem = (key: SettingKey, message: string) => undefined;

const JAAS_FILE = "java.security.auth.login.config";
const CLIENT_SECTION = "sasl.serverconfig";
const KRB5_CONF = "java.security.krb5.conf";
/** The prefix of a user's second password. ZooKeeper ignores such an option. */
const OLD_PASSWORD = "old_password_";

/** @param flags - The system properties that a JVM would have. */
export function* resolveSasl(
  input: ConfigurationInput,
  chosen: Selection,
  flags: ReadonlyMap<string, string>,
  isEnsemble: boolean,
): Generator<Finding, SaslConfiguration> {
  const problems: Finding[] = [];
  const blame: ReportProblem = (key, message) => void problems.push(...chosen.blame(key, message));
  const { read, list = () => [], variables } = input;
  const krb5Conf = chosen.values[KRB5_CONF];
  const properties = new Map(chosen.values[JAAS_FILE] === undefined ? [] : flags);
  if (krb5Conf === undefined) properties.delete(KRB5_CONF);
  else properties.set(KRB5_CONF, krb5Conf);
  let logins: SaslConfiguration = { sasl: undefined, peers: undefined, providers: [] };
  const java = new JavaLogins(properties, variables, { read, list });
  try {
    logins = reloadableSaslOf(input, chosen.values, java, isEnsemble, blame);
  } catch (error) {
    if (!(error instanceof SaslError)) throw error;
    blame(JAAS_FILE, `needs the Kerberos configuration, but ${error.message}`);
  }
  for (const path of java.missingIncludes)
    yield warning(
      "KRB5_INCLUDE_MISSING",
      `an include of krb5.conf does not exist, so any permitted_enctypes in it are not in force: ${path}`,
    );
  yield* problems;
  const password = chosen.origins.get("SASLAuthenticationProvider.superPassword");
  if (password !== undefined && logins.sasl?.users?.has("super") !== true)
    yield warning(
      "SUPER_PASSWORD_IGNORED",
      `SASLAuthenticationProvider.superPassword has no effect without user_super in the JAAS file (${password.place})`,
    );
  return logins;
}

/** Like {@link saslOf}, with the means to resolve a later version of the file. */
function reloadableSaslOf(
  input: ConfigurationInput,
  values: Values,
  java: JavaLogins,
  isEnsemble: boolean,
  blame: ReportProblem,
): SaslConfiguration {
  const given = values[JAAS_FILE];
  if (given === undefined) return saslOf(input, values, java, isEnsemble, blame);
  const path = resolve(jaasFilePath(given));
  const first = input.read(path);
  // A file may do without a section for clients, unless a setting names it. A later version must not lose that section.
  let hasClientSection = true;
  const logins = saslOf({ read: () => first }, values, java, isEnsemble, (key, message) => {
    if (key === CLIENT_SECTION) hasClientSection = false;
    return blame(key, message);
  });
  const resolveText = (text: string) => {
    const problems: string[] = [];
    try {
      const note: ReportProblem = (key, message) => {
        if (key !== CLIENT_SECTION || hasClientSection) problems.push(`${key} ${message}`);
      };
      const next = saslOf({ read: () => ({ text }) }, values, java, isEnsemble, note);
      return problems[0] ?? next;
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      return error.message;
    }
  };
  return first.text === undefined ? logins : { ...logins, file: { path, text: first.text, resolve: resolveText } };
}

function saslOf(
  { read }: Pick<ConfigurationInput, "read">,
  values: Values,
  java: JavaLogins,
  isEnsemble: boolean,
  blame: ReportProblem,
) {
  const { authProvider = [] } = values;
  const providers = authProvider.filter(isExternalProvider);
  const name = values[CLIENT_SECTION] ?? "Server";
  const hasPeers = isEnsemble && values["quorum.auth.enableSasl"] === true;
  const used = [name, ...(hasPeers ? [peerSection(values, "server"), peerSection(values, "learner")] : [])];
  const sections = sectionsOf(values, read, (text) => java.sectionsOf(text, used), blame);
  // A standalone server has no use for the sections of peers.
  const peers = settlePeers(values, sections, java, isEnsemble ? blame : () => undefined);
  const modules = sections?.get(name);
  if (sections !== undefined && modules === undefined)
    blame(CLIENT_SECTION, `is not in the JAAS file ${values[JAAS_FILE]}, which has ${[...sections.keys()]}`);
  const secrets =
    modules === undefined ? {} : secretsOf(modules, java, (message) => blame(JAAS_FILE, `${name}: ${message}`));
  const { users } = secrets;
  const password = values["SASLAuthenticationProvider.superPassword"];
  if (modules === undefined && !authProvider.includes(SASL_CLASS)) return { sasl: undefined, peers, providers };
  const realm = defaultRealmOf(java);
  return {
    peers,
    providers,
    sasl: {
      ...secrets,
      ...(users === undefined || password === undefined || !users.has("super")
        ? {}
        : { users: new Map([...users, ["super", password]]) }),
      superUsers: values.superUser ?? [],
      ...(values.letAnySaslUserDoX === undefined ? {} : { anyUserId: values.letAnySaslUserDoX }),
      admitFailed: values.allowSaslFailedClients ?? false,
      naming: {
        authToLocal: values["security.auth_to_local"] ?? "DEFAULT",
        ...(realm === undefined ? {} : { defaultRealm: realm }),
        removeHost: values["kerberos.removeHostFromPrincipal"] ?? false,
        removeRealm: values["kerberos.removeRealmFromPrincipal"] ?? false,
      },
    },
  };
}

/** ZooKeeper's three steps to authentication among the servers. Each step needs the one before. */
function settlePeers(
  values: Values,
  sections: Sections | undefined,
  java: JavaLogins,
  blame: ReportProblem,
): PeerSaslOptions | undefined {
  const logsIn = values["quorum.auth.learnerRequireSasl"] === true;
  const demanded = values["quorum.auth.serverRequireSasl"] === true;
  if (values["quorum.auth.enableSasl"] !== true) {
    const key = demanded ? "quorum.auth.serverRequireSasl" : "quorum.auth.learnerRequireSasl";
    return logsIn || demanded ? blame(key, "needs quorum.auth.enableSasl=true") : undefined;
  }
  if (demanded && !logsIn)
    return blame(
      "quorum.auth.serverRequireSasl",
      "needs quorum.auth.learnerRequireSasl=true, or the servers would reject each other",
    );
  const lack = `needs ${JAAS_FILE}, a JAAS file with the sections QuorumServer and QuorumLearner`;
  if (sections === undefined) return values[JAAS_FILE] ? undefined : blame("quorum.auth.enableSasl", lack);
  const section = (key: "server" | "learner"): readonly JaasModule[] | undefined => {
    const name = peerSection(values, key);
    const modules = sections.get(name);
    return modules ?? blame(JAAS_FILE, `has no section ${name}, which quorum.auth.enableSasl needs`);
  };
  const server = section("server");
  const learner = section("learner");
  if (server === undefined || learner === undefined) return undefined;
  const service = values["quorum.auth.kerberos.servicePrincipal"] ?? "zkquorum/localhost";
  const login = logsIn ? java.loginOf(learner) : undefined;
  if (logsIn && login === undefined)
    return blame(JAAS_FILE, "has neither username and password nor a Krb5LoginModule in the section for learners");
  const secrets = secretsOf(server, java, (message) => blame(JAAS_FILE, `QuorumServer: ${message}`));
  const credentials = login === undefined || "password" in login ? login : { ...login, service };
  return { server: secrets, learner: credentials, demanded };
}

function peerSection(values: Values, side: "server" | "learner"): string {
  return values[`quorum.auth.${side}.saslLoginContext`] ?? (side === "server" ? "QuorumServer" : "QuorumLearner");
}

/** The sections of the JAAS file. Undefined if there is no file, or if it cannot be used. */
function sectionsOf(
  values: Values,
  read: ConfigurationInput["read"],
  parse: (text: string) => Sections,
  blame: ReportProblem,
): Sections | undefined {
  const path = values[JAAS_FILE];
  if (path === undefined) return undefined;
  const file = read(resolve(jaasFilePath(path)));
  if (file.text === undefined) return blame(JAAS_FILE, `cannot be read: ${file.reason}`);
  try {
    return parse(file.text);
  } catch (error) {
    return blame(JAAS_FILE, `is not a valid JAAS file: ${(error as Error).message}`);
  }
}

/** The secrets of one section, against which credentials are checked. */
function secretsOf(modules: readonly JaasModule[], java: JavaLogins, blame: (message: string) => void): SaslSecrets {
  const users = new Map<string, string>();
  const oldPasswords = new Map<string, string>();
  for (const entry of modules) {
    const { module, options } = entry;
    const before = users.size;
    for (const [name, value] of options) {
      if (name.startsWith("user_")) users.set(name.slice("user_".length), value);
      // An emptied value must end the overlap, and not admit the empty password.
      if (name.startsWith(OLD_PASSWORD) && value !== "") oldPasswords.set(name.slice(OLD_PASSWORD.length), value);
    }
    // ZooKeeper does not ask the module about users either: many files name a module of Kafka's.
    if (users.size === before && !isKerberos(entry) && !module.endsWith("DigestLoginModule"))
      blame(`${module} is a Java class that cannot be loaded, and it names no user_NAME="PASSWORD"`);
  }
  const logins = modules.filter(isKerberos).map((module) => java.kerberosOf(module));
  const login = logins.find(({ keytab }) => keytab !== undefined) ?? logins[0];
  const keys = login && keysOf(login, blame);
  const kerberos = keys && { ...keys, ...java.policyOf(keys.principal) };
  return {
    ...(users.size === 0 ? {} : { users }),
    ...(oldPasswords.size === 0 ? {} : { oldPasswords }),
    ...(kerberos === undefined ? {} : { kerberos }),
  };
}

function keysOf({ principal, keytab }: KerberosLogin, blame: (message: string) => void): SaslSecrets["kerberos"] {
  if (keytab === undefined) blame('a server needs a keytab to accept tickets: set useKeyTab=true and keyTab="FILE"');
  else if (principal === undefined)
    blame('has no principal="zookeeper/HOST@REALM", the name that clients ask the KDC for');
  else if (!principal.includes("@"))
    blame(`the principal ${principal} has no realm, and krb5.conf names no default_realm`);
  else return { principal, keytab };
  return undefined;
}

/** A server without Kerberos does not depend on krb5.conf. One with Kerberos has read it by now. */
function defaultRealmOf(java: JavaLogins): string | undefined {
  try {
    return java.defaultRealm;
  } catch {
    return undefined;
  }
}
