/** Kerberos principals, and the shorter names that an operator gives them. */
import { SaslError } from "../logins/exchange.ts";
import { javaPattern } from "./java-pattern.ts";

/** `service/host@REALM`. A plain user has only a service. */
export interface KerberosName {
  readonly service: string;
  readonly host: string | undefined;
  readonly realm: string | undefined;
}

/**
 * Returns undefined for names that ZooKeeper calls malformed: those with more than two components, or with several `@`.
 */
export function parseKerberosName(text: string): KerberosName | undefined {
  const match = /^([^/@]*)(?:\/([^/@]*))?@([^/@]*)$/.exec(text);
  if (match === null) return text.includes("@") ? undefined : { service: text, host: undefined, realm: undefined };
  const [, service = "", host, realm] = match;
  return { service, host, realm };
}

/** How a principal becomes the id that stands in ACLs and in the list of super users. */
export interface KerberosNaming {
  /**
   * The rules `DEFAULT` and `RULE:[n:format](regex)s/from/to/g`, separated by blanks. zookeeper.security.auth_to_local
   */
  readonly authToLocal?: string;
  /** The realm whose principals match `DEFAULT`. */
  readonly defaultRealm?: string | undefined;
  /** zookeeper.kerberos.removeHostFromPrincipal, removeRealmFromPrincipal */
  readonly removeHost?: boolean;
  readonly removeRealm?: boolean;
}

/** Says what is wrong with rules of `auth_to_local`; undefined when nothing is. */
export function validateKerberosRules(rules: string): string | undefined {
  try {
    parseRules(rules, undefined);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

type Rule = (parts: readonly string[]) => string | undefined;

const RULE = /\s*(?:(DEFAULT)|RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?)/y;

/**
 * Throws a readable `Error`. It says which rule is wrong, and what a rule looks like. A principal that no rule shortens
 * keeps its full name, with the realm, so it cannot pass for a user of another realm. Rules without `DEFAULT` are an
 * allow list: for such a principal, the returned function throws {@link SaslError}.
 */
export function kerberosNamer(naming: KerberosNaming): (principal: string) => string {
  const { authToLocal = "DEFAULT", defaultRealm, removeHost = false, removeRealm = false } = naming;
  const rules = parseRules(authToLocal, defaultRealm);
  const isStrict = isAllowList(authToLocal);
  return (principal) => {
    const name = parseKerberosName(principal);
    if (name === undefined) throw new SaslError(`malformed Kerberos name ${JSON.stringify(principal.slice(0, 200))}`);
    const { service, host, realm } = name;
    const short = realm === undefined ? service : shortened([realm, service, ...(host === undefined ? [] : [host])]);
    if (short === undefined && isStrict)
      throw new SaslError(
        `no rule of security.auth_to_local matches ${principal.slice(0, 200)}: add one, or append the rule DEFAULT to admit every principal`,
      );
    if (short === undefined) return principal;
    const withHost = removeHost || host === undefined ? short : `${short}/${host}`;
    return removeRealm || realm === undefined ? withHost : `${withHost}@${realm}`;
  };

  function shortened(parts: readonly string[]): string | undefined {
    for (const rule of rules) {
      const result = rule(parts);
      if (result !== undefined) return /[/@]/.test(result) ? undefined : result;
    }
    return undefined;
  }
}

/** Whether valid rules reject the principals that they do not match. */
export function isAllowList(rules: string): boolean {
  const all = [...rules.matchAll(new RegExp(RULE, "gy"))];
  return all.length > 0 && all.every(([, isDefault]) => isDefault === undefined);
}

function parseRules(text: string, defaultRealm: string | undefined): readonly Rule[] {
  const rules: Rule[] = [];
  const trimmed = text.trim();
  RULE.lastIndex = 0;
  while (RULE.lastIndex < trimmed.length) {
    const from = RULE.lastIndex;
    const match = RULE.exec(trimmed);
    if (match === null) {
      const rest = trimmed.slice(from).trim();
      throw new Error(
        `invalid rule at ${JSON.stringify(rest.slice(0, 60))}: expected DEFAULT, or a rule such as RULE:[1:$1@$0](.*@EXAMPLE\\.COM)s/@.*//`,
      );
    }
    const [whole, isDefault, count = "", format = "", fits, pattern, replacement = "", global] = match;
    if (isDefault !== undefined) {
      rules.push(([realm, service]) => (realm === defaultRealm ? service : undefined));
      continue;
    }
    const components = Number(count);
    const beyond = [...format.matchAll(/\$(\d*)/g)].find(([, n = ""]) => n === "" || Number(n) > components);
    if (beyond !== undefined)
      throw new Error(`${whole.trim()} may only refer to $0 (the realm) and $1 to $${components}`);
    const { wanted, replace } = translated(whole, () => ({
      wanted: fits === undefined ? undefined : javaPattern(fits),
      replace: pattern === undefined ? undefined : javaPattern(pattern).replacer(replacement, global !== undefined),
    }));
    rules.push((parts) => {
      if (parts.length - 1 !== components) return undefined;
      const base = format.replace(/\$(\d+)/g, (_, n: string) => parts[Number(n)] as string);
      if (wanted !== undefined && !wanted.matches(base)) return undefined;
      return replace === undefined ? base : replace(base);
    });
  }
  return rules;
}

function translated<T>(rule: string, translate: () => T): T {
  try {
    return translate();
  } catch (error) {
    throw new Error(`${rule.trim()} is invalid in Java, or cannot be translated: it has ${(error as Error).message}`);
  }
}
