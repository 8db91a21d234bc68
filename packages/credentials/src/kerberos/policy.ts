/**
 * The settings of krb5.conf that decide which tickets are accepted and requested.
 *
 * The JDK also reads these, which admit nobody: `ticket_lifetime`, `renew_lifetime`, `renewable`, `forwardable`,
 * `proxiable`, `kdc_default_options`, `noaddresses`, `no_addresses`, `extra_addresses`, `canonicalize`,
 * `dns_canonicalize_hostname`, `dns_lookup_realm`, `kdc_timeout`, `max_retries` and `udp_preference_limit`.
 */
import { SaslError } from "../logins/exchange.ts";
import { TYPES } from "./kerberos-crypto.ts";
import { realmOf } from "./kerberos-values.ts";
import type { Krb5Conf } from "./krb5-conf.ts";
import { RC4 } from "./rc4.ts";
import { configuredPath } from "./realms.ts";

/** What a service demands of a ticket, beyond its key. */
export interface KerberosPolicy {
  /** The numbers of the encryption types that session keys may have. The default is AES. permitted_enctypes */
  readonly encryptionTypes?: readonly number[];
  /** How far a client's clock may be off. The default is five minutes. clockskew */
  readonly clockSkewMs?: number;
  /**
   * By a client's realm: the realms that its tickets may come through, if no KDC has checked them. The default is the
   * path through the parent domains. [capaths]
   */
  readonly capaths?: Readonly<Record<string, readonly string[]>>;
}

/** RC4 needs `allow_weak_crypto = true`, as in the JDK. */
export const STRONG_TYPES = TYPES.filter((type) => type !== RC4);

/** The JDK's names, and MIT's names of families. */
const NAMES: readonly (readonly [RegExp, readonly number[]])[] = [
  [/^aes128-(cts|sha1|cts-hmac-sha1-96)$/, [17]],
  [/^aes256-(cts|sha1|cts-hmac-sha1-96)$/, [18]],
  [/^aes128-(sha2|cts-hmac-sha256-128)$/, [19]],
  [/^aes256-(sha2|cts-hmac-sha384-192)$/, [20]],
  [/^(rc4|rc4-hmac|arcfour-hmac|arcfour-hmac-md5)$/, [RC4]],
  [/^aes$/, [17, 18, 19, 20]],
  [/^default$/, TYPES],
];

/** Has only what krb5.conf sets. Throws {@link SaslError} if no ticket could pass. */
export function policyOf(conf: Krb5Conf, service: string): KerberosPolicy {
  const encryptionTypes = permittedTypes(conf);
  // The JDK takes any other spelling for the default.
  const [seconds] = /^(\+?\d+|0x[\da-fA-F]+)$/.exec(conf.get("libdefaults clockskew")?.[0] ?? "") ?? [];
  const paths = [...conf.keys()].flatMap((key) => {
    const [section, from = "", to] = key.split(" ");
    const path = section === "capaths" && to === realmOf(service) ? configuredPath(conf, from, to) : undefined;
    return path === undefined ? [] : [[from, path] as const];
  });
  return {
    ...(`${encryptionTypes}` !== `${STRONG_TYPES}` && { encryptionTypes }),
    ...(seconds !== undefined && { clockSkewMs: Number(seconds) * 1000 }),
    ...(paths.length > 0 && { capaths: Object.fromEntries(paths) }),
  };
}

/**
 * The types that a client asks for, the best first. A list without a permitted AES type is older than the KDC's keys,
 * so it does not count. Throws {@link SaslError}.
 */
export function requestedTypes(
  conf: Krb5Conf,
  key: "default_tkt_enctypes" | "default_tgs_enctypes",
): readonly number[] {
  const permitted = permittedTypes(conf);
  const listed = typesIn(conf, key).filter((type) => permitted.includes(type));
  return listed.some((type) => type !== RC4) ? listed : permitted;
}

function permittedTypes(conf: Krb5Conf): readonly number[] {
  const allowsRc4 = /^(true|yes)$/i.test(conf.get("libdefaults allow_weak_crypto")?.[0] ?? "");
  const types = typesIn(conf, "permitted_enctypes").filter((type) => type !== RC4 || allowsRc4);
  if (types.length > 0) return types;
  throw new SaslError("permitted_enctypes in krb5.conf permits no supported encryption type: add aes256-cts");
}

function typesIn(conf: Krb5Conf, key: string): readonly number[] {
  const list = conf.get(`libdefaults ${key}`)?.[0] ?? "default";
  const chosen = new Set<number>();
  for (const word of list.toLowerCase().split(/[\s,]+/)) {
    const [, types = []] = NAMES.find(([name]) => name.test(word.replace(/^[+-]/, ""))) ?? [];
    for (const type of types) chosen[word.startsWith("-") ? "delete" : "add"](type);
  }
  return TYPES.filter((type) => chosen.has(type));
}
