/**
 * ZooKeeper's keys that are not settings here. Some are irrelevant, and may stay in the file. Others would change the
 * server's behaviour if it supported them, and are refused. ZooKeeper accepts any key as a system property, so typos go
 * unnoticed there. Here every valid key is in these lists or in `settings.ts`.
 */

import { getFips } from "node:crypto";
import { CLIENT_SETTING, WITHOUT_EFFECT } from "./ignored-keys.ts";
import { type Notice, warning } from "./input.ts";

/** What to do about a key with a value: nothing, warn the operator, or refuse it for a reason. */
export type Verdict =
  | { readonly type: "no-effect"; readonly why: string; readonly harmless?: true }
  | { readonly type: "warn"; readonly warning: Notice }
  | { readonly type: "refuse"; readonly message: string };

const SAME: Verdict = { type: "no-effect", why: "this is already the behaviour", harmless: true };

interface Rule {
  /** A key, or the beginning of several keys. A beginning ends in a dot, or in # for a number. */
  readonly key: string;
  readonly classify: (value: string) => Verdict;
}

const REVERSE = "reverse DNS is not trusted: add the IP address to the certificate, or remove this key";
const JAVA_CLASS = "a Java class cannot be loaded here: name a key store and a trust store";

const SUBJECT =
  "a client's identity is its certificate subject, as in ZooKeeper 3.9: use that in ACLs, and remove this key";

const RULES: readonly Rule[] = [
  ...WITHOUT_EFFECT.flatMap(([keys, why]) =>
    keys.split(" ").map((key): Rule => ({ key, classify: () => ({ type: "no-effect", why }) })),
  ),
  {
    key: "requireClientAuthScheme",
    classify: () => ({
      type: "warn",
      warning: warning(
        "AUTH_SCHEME_NOT_ENFORCED",
        "requireClientAuthScheme enforces nothing, as in ZooKeeper: to require authentication, set sessionRequireClientSASLAuth=true",
      ),
    }),
  },
  // `members.ts` validates server.N, weight.N and group.N, since it sees all of them.
  { key: "electionAlg", classify: refuseUnless("3", "must be 3, as in ZooKeeper") },
  { key: "version", classify: refuse("belongs in the file that dynamicConfigFile names") },
  { key: "oraclePath", classify: refuse("an oracle for two servers is not supported: three servers need none") },
  {
    key: "observerMasterPort",
    classify: (value) => (value === "0" ? SAME : { type: "no-effect", why: "observers follow the leader" }),
  },

  ...["ssl", "ssl.quorum"].flatMap((prefix): readonly Rule[] => [
    { key: `${prefix}.context.supplier.class`, classify: refuse(JAVA_CLASS) },
    { key: `${prefix}.allowReverseDnsLookup`, classify: refuseUnless("false", REVERSE) },
  ]),
  // Keys of later servers and of forks, by which another part of the certificate would name the client.
  { key: "ssl.x509.clientCertIdType", classify: refuseUnless("sdn", SUBJECT) },
  { key: "ssl.x509.", classify: refuse(SUBJECT) },
  { key: "X509AuthenticationProvider.", classify: refuse(SUBJECT) },
  {
    key: "X509ZNodeGroupAclProvider.",
    classify: refuse(
      "ACLs of groups are not supported: give the scheme x509, or a provider of your own (authProvider)",
    ),
  },
  // Node's TLS is always that of OpenSSL, whatever the file asks for.
  {
    key: "ssl.sslProvider",
    classify: () => ({ type: "no-effect", why: "TLS is provided by OpenSSL", harmless: true }),
  },
  {
    key: "ssl.authProvider",
    classify: refuseUnless("x509", "the certificates of clients are read by the scheme x509 only"),
  },
  { key: "client.secure", classify: () => ({ type: "no-effect", why: CLIENT_SETTING }) },
  { key: "fips-mode", classify: fipsMode },

  { key: "emulate353TTLNodes", classify: refuseUnless("false", "the encoding of ZooKeeper 3.5.3 is not supported") },
  { key: "controllerPort", classify: refuse("fault injection from outside is not supported") },
  { key: "testingonly.", classify: refuse("test settings of ZooKeeper's are not supported") },
  { key: "test.", classify: refuse("test settings of ZooKeeper's are not supported") },
];

/** Undefined if ZooKeeper, as far as we know, has no such key either. If several rules fit, the longest one decides. */
export function classifyZookeeperKey(key: string, value: string): Verdict | undefined {
  const fitting = RULES.filter((rule) => matchesKey(rule.key, key)).sort((a, b) => b.key.length - a.key.length);
  return fitting[0]?.classify(value);
}

/** Whether ignoring a refused key would admit others than ZooKeeper does, or under other identities. */
export function decidesAccess(key: string): boolean {
  return /^(ssl|X509\w+)\./.test(key) && !key.endsWith(".allowReverseDnsLookup");
}

/** The keys that a misspelt one is compared with. */
export const ZOOKEEPER_KEYS: readonly string[] = RULES.map(({ key }) => key).filter((key) => !/[.#]$/.test(key));

function matchesKey(rule: string, key: string): boolean {
  if (rule.endsWith("#")) return key.startsWith(rule.slice(0, -1)) && /^\d+$/.test(key.slice(rule.length - 1));
  return rule.endsWith(".") ? key.startsWith(rule) && key.length > rule.length : key === rule;
}

function refuse(message: string): Rule["classify"] {
  return () => ({ type: "refuse", message });
}

/** A rule that accepts only the value `harmless`. That is ZooKeeper's default, so setting it changes nothing. */
function refuseUnless(harmless: string, message: string): Rule["classify"] {
  return (value) => (value.toLowerCase() === harmless ? SAME : { type: "refuse", message });
}

/** ZooKeeper has this mode on by default, and only means that Java's own checks of certificates are used. */
function fipsMode(value: string): Verdict {
  if (value.toLowerCase() !== "true" || getFips() === 1) return SAME;
  return {
    type: "warn",
    warning: warning(
      "FIPS_MODE_OFF",
      "fips-mode=true: this Node does not run in FIPS mode, which needs OpenSSL's FIPS module; start it with node --force-fips",
    ),
  };
}
