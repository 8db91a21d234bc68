/**
 * What a JAAS file means to a JVM with given system properties. Servers, the shell and the takeover all read their
 * sections through this. Source: the JDK's Krb5LoginModule, KeyTab and Config.
 */
import { homedir, tmpdir, userInfo } from "node:os";
import { delimiter, join, resolve, sep } from "node:path";
import { type Krb5Conf, readKrb5Conf } from "../kerberos/krb5-conf.ts";
import { type KerberosPolicy, policyOf } from "../kerberos/policy.ts";
import type { Files } from "./files.ts";
import { type JaasModule, readJaas } from "./jaas.ts";

/** Where a Kerberos client finds its tickets, or a service its keys. */
export interface KerberosLogin {
  /** With its realm, if that is known. The default is the owner of the ticket cache. */
  readonly principal?: string;
  readonly keytab?: string;
  readonly ticketCache?: string;
  /** The file that names the KDCs, if a property names it. */
  readonly krb5Conf?: string;
  /** KDCs that replace those of krb5.conf, by realm. */
  readonly kdcs?: Readonly<Record<string, string>>;
}

export type Login = { readonly user: string; readonly password: string } | KerberosLogin;

/** The properties that concern Kerberos, beside `java.security.krb5.conf`. */
export const KERBEROS_PROPERTIES = {
  realm: "java.security.krb5.realm",
  kdc: "java.security.krb5.kdc",
  principal: "sun.security.krb5.principal",
} as const;

const BUILT_IN = new Map<string, () => string>([
  ["user.home", homedir],
  ["user.name", () => userInfo().username],
  ["user.dir", () => process.cwd()],
  ["java.io.tmpdir", tmpdir],
  ["file.separator", () => sep],
]);

/** The methods that need krb5.conf throw a `SaslError` if it exists and cannot be read. */
export class JavaLogins {
  private readonly properties: ReadonlyMap<string, string>;
  private readonly files: Files;
  private readonly confPaths: string;
  private read: Krb5Conf | undefined;
  /** The includes of krb5.conf that did not exist when a policy was read. */
  readonly missingIncludes = new Set<string>();

  constructor(properties: ReadonlyMap<string, string>, variables: NodeJS.ProcessEnv, files: Files) {
    this.properties = properties;
    this.files = files;
    this.confPaths = properties.get("java.security.krb5.conf") ?? variables.KRB5_CONFIG ?? "/etc/krb5.conf";
  }

  /** Throws `JaasError`, but not for a fault inside a section that is not `used`. */
  sectionsOf(text: string, used?: readonly string[]): ReadonlyMap<string, readonly JaasModule[]> {
    return readJaas(text, (name) => this.property(name), used);
  }

  get conf(): Krb5Conf {
    const { files } = this;
    // An included file may be for another program, and readable only by that one's user.
    const read = (path: string) => {
      const file = files.read(resolve(path));
      return this.confPaths.split(delimiter).includes(path) ? file : { text: file.text };
    };
    this.read ??= readKrb5Conf(this.confPaths, { ...files, read });
    return this.read;
  }

  get defaultRealm(): string | undefined {
    return this.properties.get(KERBEROS_PROPERTIES.realm) ?? this.conf.get("libdefaults default_realm")?.[0];
  }

  /** What krb5.conf demands of the tickets that a service accepts. Any included file may hold that policy. */
  policyOf(service: string): KerberosPolicy {
    const files = { ...this.files, read: (path: string) => this.files.read(resolve(path)) };
    return policyOf(
      readKrb5Conf(this.confPaths, files, (path) => this.missingIncludes.add(path)),
      service,
    );
  }

  /** The credentials with which a section authenticates to others. Undefined if it has none. */
  loginOf(modules: readonly JaasModule[]): Login | undefined {
    const logins = modules.flatMap((module): Login[] => {
      const user = module.options.get("username");
      const password = module.options.get("password");
      if (user !== undefined && password !== undefined) return [{ user, password }];
      if (!isKerberos(module)) return [];
      const { keytab, ...rest } = this.kerberosOf(module);
      // Java looks into the ticket cache first, so it does not miss a keytab that it could not use.
      const isUsable =
        keytab !== undefined && rest.principal !== undefined && this.files.read(keytab).text !== undefined;
      const isSpare = isOn(module, "useTicketCache") && !isUsable;
      return [keytab === undefined || isSpare || !usesKeytab(module) ? rest : { ...rest, keytab }];
    });
    // A keytab outlasts the tickets in a cache.
    return logins.find((login) => "password" in login || login.keytab !== undefined) ?? logins[0];
  }

  /** The options of a Krb5LoginModule. */
  kerberosOf(module: JaasModule): KerberosLogin {
    const { options } = module;
    const name = this.properties.get(KERBEROS_PROPERTIES.principal) ?? options.get("principal");
    const realm = this.defaultRealm;
    const principal = name === undefined || name.includes("@") || realm === undefined ? name : `${name}@${realm}`;
    // IBM's module names the file in another option, as a URL.
    const named = options.get("keyTab") ?? options.get("useKeytab");
    const keytab = named === undefined ? usesKeytab(module) && this.defaultKeytab() : keytabPath(named);
    const ticketCache = options.get("ticketCache");
    const krb5Conf = this.properties.get("java.security.krb5.conf");
    const kdc = this.properties.get(KERBEROS_PROPERTIES.kdc);
    return {
      ...(principal && { principal }),
      ...(keytab && { keytab }),
      ...(ticketCache && { ticketCache }),
      ...(krb5Conf && { krb5Conf }),
      // Colons separate the hosts in this property.
      ...(kdc && realm && { kdcs: { [realm]: kdc.replaceAll(":", " ") } }),
    };
  }

  private defaultKeytab(): string {
    const named = this.conf.get("libdefaults default_keytab_name")?.[0]?.split(/\s+/).map(keytabPath);
    const paths = named ?? [join(this.property("user.home") ?? "", "krb5.keytab"), "/etc/krb5.keytab"];
    return paths.find((path) => this.files.read(path).missing !== true) ?? (paths.at(-1) as string);
  }

  private property(name: string): string | undefined {
    try {
      return this.properties.get(name) ?? BUILT_IN.get(name)?.();
    } catch {
      // A container's user may have no name.
      return undefined;
    }
  }
}

export function isKerberos({ module }: JaasModule): boolean {
  return module.endsWith("Krb5LoginModule");
}

function usesKeytab(module: JaasModule): boolean {
  return isOn(module, "useKeyTab") || module.options.has("useKeytab");
}

function isOn({ options }: JaasModule, name: string): boolean {
  return options.get(name)?.toLowerCase() === "true";
}

function keytabPath(name: string): string {
  return resolve(name.replace(/^(?:(?:ANY:|WR)?FILE|SRVTAB):/i, ""));
}
