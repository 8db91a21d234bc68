/** SASL for clients, as one server offers it: its mechanisms, and the names of its users in ACLs. */

import { type KerberosNaming, type KerberosPolicy, kerberosNamer, SaslError } from "@rookery/credentials";
import {
  CLIENT_SCOPE,
  DigestMd5Server,
  type DigestScope,
  GssapiServer,
  type GssapiService,
  hasMd5,
  Keytab,
  RC4,
  ReplayCache,
  type SaslExchange,
  type SaslStep,
} from "@rookery/credentials/internal";
import type { Logger } from "../logger.ts";

/** The passwords and keys with which authentications are checked. */
export interface SaslSecrets {
  /** The passwords by user, for DIGEST-MD5. Both maps are consulted at each authentication, so they may change. */
  readonly users?: ReadonlyMap<string, string>;
  /** A second password for some of these users, which is accepted while their clients move to the new one. */
  readonly oldPasswords?: ReadonlyMap<string, string>;
  /** For GSSAPI: the server's own principal as `service/host@REALM`, a file with its keys, and its policy. */
  readonly kerberos?: { readonly principal: string; readonly keytab: string } & KerberosPolicy;
}

/** SASL for clients. Without users and keytab, ACLs can name the scheme `sasl`, but nobody can authenticate. */
export interface SaslOptions extends SaslSecrets {
  /** The users who may do everything. zookeeper.superUser, zookeeper.superUser.* */
  readonly superUsers?: readonly string[];
  /** An id that stands for everybody who has authenticated. zookeeper.letAnySaslUserDoX */
  readonly anyUserId?: string;
  /** Whether a client whose authentication failed may go on without one. zookeeper.allowSaslFailedClients */
  readonly admitFailed?: boolean;
  /** How Kerberos principals become ids. */
  readonly naming?: KerberosNaming;
}

/** A setting of SASL that this server cannot work with. The message is for people. */
export class SaslSetupError extends Error {
  override readonly name = "SaslSetupError";
  readonly code = "SASL_SETUP";
}

/**
 * Returns a factory of SASL exchanges; undefined if there are neither passwords nor a keytab. Throws
 * {@link SaslSetupError}.
 */
export function exchanges(
  secrets: SaslSecrets,
  logger: Logger,
  scope: DigestScope = CLIENT_SCOPE,
  mutual = false,
): (() => SaslExchange) | undefined {
  const { users, kerberos } = secrets;
  const digest = users === undefined || users.size === 0 ? undefined : digestOf(secrets, scope);
  const gssapi = kerberos === undefined ? undefined : gssapiOf(serviceOf(kerberos, mutual, logger));
  if (digest === undefined || gssapi === undefined) return digest ?? gssapi;
  return () => new NegotiatedExchange(digest, gssapi);
}

/** The passwords with which a user may authenticate. An old password counts only while the user exists. */
export function passwordsOf({ users, oldPasswords }: SaslSecrets, user: string): readonly string[] {
  if (users?.has(user) !== true) return [];
  return [users.get(user), oldPasswords?.get(user)].filter((password) => password !== undefined);
}

function digestOf(secrets: SaslSecrets, scope: DigestScope): () => SaslExchange {
  if (!hasMd5()) {
    throw new SaslSetupError(
      "this Node's OpenSSL runs in FIPS mode and has no MD5, which SASL's DIGEST-MD5 needs: authenticate clients with Kerberos or " +
        "certificates, and remove the users from the JAAS file, or run Node without FIPS mode",
    );
  }
  return () => new DigestMd5Server(scope, (user) => passwordsOf(secrets, user));
}

function gssapiOf(service: GssapiService): () => SaslExchange {
  return () => new GssapiServer(service);
}

function serviceOf(
  { principal, keytab: path, ...policy }: NonNullable<SaslSecrets["kerberos"]>,
  mutual: boolean,
  logger: Logger,
): GssapiService {
  const keytab = openKeytab(path, principal);
  if (keytab.newest().every(({ type }) => type === RC4) && policy.encryptionTypes?.includes(RC4) !== true) {
    throw new SaslSetupError(
      `the keytab ${path} has only an RC4 key: give ${principal} AES keys, or permit RC4 with allow_weak_crypto = true in krb5.conf`,
    );
  }
  const onWeak = watchForRc4(keytab, logger);
  return {
    ...policy,
    keytab,
    principal: keytab.principal,
    replays: new ReplayCache(),
    nowMs: Date.now,
    mutual,
    onWeak,
  };
}

/**
 * Warns once about RC4: now if the keytab has no better key, or else when the returned function is called for an
 * authentication with RC4.
 */
export function watchForRc4(keytab: Keytab, logger: Logger): (user?: string) => void {
  let hasWarned = false;
  const warnOnce = (user?: string) => {
    const fields = { keytab: keytab.path, principal: keytab.principal, user };
    if (!hasWarned)
      logger.warn(
        { code: "KERBEROS_RC4", ...fields },
        "Kerberos uses RC4, which is weak; create AES keys for the principal",
      );
    hasWarned = true;
  };
  if (keytab.newest().every(({ type }) => type === RC4)) warnOnce();
  return warnOnce;
}

/** Throws {@link SaslSetupError}. */
export function openKeytab(path: string, principal: string | undefined): Keytab {
  try {
    return new Keytab(path, principal);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = REASONS[code ?? ""] ?? (code === undefined ? message : `cannot be read (${code})`);
    throw new SaslSetupError(`the keytab ${path} ${reason}`);
  }
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "does not exist",
  EACCES: "is not readable by this user",
  EISDIR: "is a directory",
};

/** Chooses the mechanism by the first token. Kerberos begins with a ticket, DIGEST-MD5 with an empty token. */
class NegotiatedExchange implements SaslExchange {
  private readonly digest: () => SaslExchange;
  private readonly gssapi: () => SaslExchange;
  private chosen: SaslExchange | undefined;

  constructor(digest: () => SaslExchange, gssapi: () => SaslExchange) {
    this.digest = digest;
    this.gssapi = gssapi;
  }

  step(token: Buffer): SaslStep {
    this.chosen ??= token[0] === 0x60 ? this.gssapi() : this.digest();
    return this.chosen.step(token);
  }
}

export class SaslLogin {
  /** If it is undefined, clients are told that there is no SASL. */
  readonly begin: (() => SaslExchange) | undefined;
  readonly admitFailed: boolean;
  private readonly nameOf: (principal: string) => string;
  private readonly superUsers: readonly string[];

  constructor(options: SaslOptions, logger: Logger) {
    this.begin = exchanges(options, logger);
    this.admitFailed = options.admitFailed ?? false;
    this.superUsers = options.superUsers ?? [];
    const realm = options.kerberos?.principal.split("@")[1];
    try {
      this.nameOf = kerberosNamer({ defaultRealm: realm, ...options.naming });
    } catch (error) {
      throw new SaslSetupError(`security.auth_to_local: ${(error as Error).message}`);
    }
  }

  /** The identities of a client that has authenticated as `user`. */
  identitiesOf(user: string): readonly { readonly scheme: string; readonly id: string }[] {
    const id = this.nameOf(user);
    if (id === "") throw new SaslError("a user without a name");
    const own = { scheme: "sasl", id };
    return this.superUsers.includes(id) ? [own, { scheme: "super", id: "" }] : [own];
  }
}
