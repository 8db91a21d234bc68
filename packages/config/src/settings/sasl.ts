/** SASL authentication, of clients and among servers, and the schemes that ACLs can name. */
import { validateKerberosRules } from "@rookery/credentials";
import * as z from "zod";
import { exactTrueOrFalse, kind, trueOrFalse } from "./kinds.ts";
import { setting } from "./setting.ts";

const file = () => kind(z.string().min(1), "the path of a file", "file");
const section = () => kind(z.string().min(1), "the name of a section", "section");

/** Several values in one line, or in one line each: `superUser=a,b`, or `superUser=a` and `superUser.2=b`. */
function several(allowed: string, placeholder: string, accepts: RegExp) {
  const schema = z
    .string()
    .transform((text) => text.split(",").map((item) => item.trim()))
    .pipe(z.array(z.string().regex(accepts)).min(1));
  return kind(schema, allowed, placeholder);
}

/** ZooKeeper's class names for the providers that are built in. */
const CLASSES = /^org\.apache\.zookeeper\.server\.auth\.(SASL|Digest|IP|X509|Ensemble)AuthenticationProvider$/;
const PACKAGE = /^(?:@[\w.~-]+\/)?[a-z0-9~-][\w.~-]*(?:\/[\w./-]+)?$/;
const PROVIDER = new RegExp(`${CLASSES.source}|^\\.{0,2}/.+|(?!^(?:\\w+\\.)+[A-Z]\\w*$)${PACKAGE.source}`);

export const SASL_CLASS = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

/** Whether `authProvider` names ZooKeeper's provider of the scheme `x509`. */
export function namesX509(providers: readonly string[] = []): boolean {
  return providers.includes("org.apache.zookeeper.server.auth.X509AuthenticationProvider");
}

/** Whether a provider is not built in, but a package or a file. */
export function isExternalProvider(provider: string): boolean {
  return !CLASSES.test(provider);
}

export const SASL = {
  "java.security.auth.login.config": setting(file(), {
    group: "SASL",
    protection: "restricts",
    to: "program",
    fallback: "none; JVMFLAGS=-Djava.security.auth.login.config=FILE also works",
    help: "The JAAS file. Its section Server has the users and passwords, or the keytab, for client authentication.",
  }),
  authProvider: setting(
    several(
      "ZooKeeper's class for SASL, Digest, IP, X509 or Ensemble, or an npm package or file of a provider (a Java class cannot be loaded)",
      "provider",
      PROVIDER,
    ),
    {
      group: "SASL",
      protection: "restricts",
      to: "program",
      fallback: "the built-in providers",
      help: "Authentication providers: one per authProvider.N, or a comma-separated list. All servers need the same providers.",
    },
  ),
  superUser: setting(several("a comma-separated list of names", "user", /^[^,\s][^,]*$/), {
    group: "SASL",
    protection: "permits",
    to: "program",
    fallback: "none",
    help: "SASL users who bypass ACLs. In zoo.cfg and JVM flags, each needs its own key: superUser, superUser.1 and so on.",
  }),
  "SASLAuthenticationProvider.superPassword": setting(kind(z.string().min(1), "a password", "password"), {
    group: "SASL",
    protection: "restricts",
    to: "program",
    fallback: "from the JAAS file",
    help: "Password of the user super, who must be in the JAAS file as user_super.",
    secret: true,
  }),
  letAnySaslUserDoX: setting(kind(z.string().min(1), "an id", "id"), {
    group: "SASL",
    protection: "permits",
    to: "program",
    fallback: "none",
    help: "ACL id that matches every SASL-authenticated client.",
  }),
  allowSaslFailedClients: setting(trueOrFalse(), {
    group: "SASL",
    protection: "permits",
    to: "program",
    fallback: "false",
    help: "Let clients whose SASL authentication fails continue unauthenticated.",
  }),
  sessionRequireClientSASLAuth: setting(trueOrFalse(), {
    group: "SASL",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Require SASL authentication before any other request. Equivalent to enforce.auth.schemes=sasl.",
  }),
  "sasl.serverconfig": setting(section(), {
    group: "SASL",
    protection: "restricts",
    to: "program",
    fallback: "Server",
    help: "Section of the JAAS file for clients of this server.",
  }),
  "security.auth_to_local": setting(
    kind(
      z.string().refine((rules) => validateKerberosRules(rules) === undefined),
      "space-separated rules, such as DEFAULT or RULE:[1:$1@$0]s/@.*//",
      "rules",
    ),
    {
      group: "SASL",
      protection: "restricts",
      to: "program",
      fallback: "DEFAULT",
      help: "Rules that map Kerberos principals to short names. The patterns are Java's. A principal that matches no rule keeps its full name if the rules include DEFAULT, and is rejected otherwise.",
    },
  ),
  "kerberos.removeHostFromPrincipal": setting(exactTrueOrFalse(), {
    group: "SASL",
    protection: "permits",
    to: "program",
    fallback: "false",
    help: "In ACLs, kafka/host1@EXAMPLE.COM is kafka@EXAMPLE.COM.",
  }),
  "kerberos.removeRealmFromPrincipal": setting(exactTrueOrFalse(), {
    group: "SASL",
    protection: "permits",
    to: "program",
    fallback: "false",
    help: "In ACLs, alice@EXAMPLE.COM is alice.",
  }),
  "java.security.krb5.conf": setting(file(), {
    group: "SASL",
    protection: "restricts",
    to: "program",
    fallback: "KRB5_CONFIG, or else /etc/krb5.conf",
    help: "The Kerberos configuration. The rule DEFAULT matches its default_realm, and its KDCs issue the tickets for other servers.",
  }),

  "quorum.auth.enableSasl": setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Accept SASL authentication from other servers, with the users of the JAAS file. Step 1 of a rolling change.",
  }),
  "quorum.auth.learnerRequireSasl": setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Authenticate to other servers with SASL. Step 2, once all servers have enableSasl.",
  }),
  "quorum.auth.serverRequireSasl": setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Require other servers to authenticate with SASL. Step 3, once all servers have learnerRequireSasl.",
  }),
  "quorum.auth.server.saslLoginContext": setting(section(), {
    group: "Ensemble",
    protection: "restricts",
    to: "program",
    fallback: "QuorumServer",
    help: "Section of the JAAS file that authenticates other servers.",
  }),
  "quorum.auth.learner.saslLoginContext": setting(section(), {
    group: "Ensemble",
    protection: "restricts",
    to: "program",
    fallback: "QuorumLearner",
    help: "Section of the JAAS file with this server's credentials for other servers.",
  }),
  "quorum.auth.kerberos.servicePrincipal": setting(
    kind(z.string().regex(/^[^/@\s]+\/[^/@\s]+(@[^/@\s]+)?$/), "a principal, as zkquorum/_HOST", "principal"),
    {
      group: "Ensemble",
      protection: "restricts",
      to: "program",
      fallback: "zkquorum/localhost",
      help: "Kerberos principal of the other servers; _HOST is the host of each one's server line.",
    },
  ),
};

/** The settings whose values may be spread over numbered keys. */
export const LIST_KEYS = ["authProvider", "superUser"] as const;

/** The list that a numbered key belongs to, such as `authProvider` for `authProvider.1`. Undefined for other keys. */
export function listOfKey(key: string): (typeof LIST_KEYS)[number] | undefined {
  return LIST_KEYS.find((list) => key.startsWith(`${list}.`) && key !== `${list}.`);
}
