/** How operators add a scheme of their own: as an object, or as an npm package that the configuration names. */

/** What a provider learns about a connection. */
export interface AuthenticatingClient {
  /** For example `10.0.0.1` for IPv4, or `::1` for IPv6. */
  readonly address: string;
}

export interface Access {
  readonly path: string;
  /**
   * Bits as in `Permission` of `@rookery/protocol`: read 1, write 2, create 4, delete 8, administer 16. If several are
   * set, one of them is enough.
   */
  readonly permissions: number;
}

/**
 * A scheme by which clients authenticate and which ACLs can name. Every server of an ensemble needs the same one.
 * `isValidId` and `permits` are called while requests wait, so they must answer at once, from memory.
 */
export interface AuthenticationProvider {
  /** The name of the scheme, as in `scheme:id`. */
  readonly scheme: string;
  /**
   * Returns the identity that the credentials of an `addAuth` prove, as an id for ACLs. Undefined refuses the
   * credentials, and so does an error. If this returns a promise, the client's next requests wait for it, up to five
   * seconds.
   */
  identify(credentials: Uint8Array, client: AuthenticatingClient): string | undefined | Promise<string | undefined>;
  /** Whether an ACL may hold the id. By default, every id that is not empty is valid. */
  isValidId?(id: string): boolean;
  /**
   * Whether a client with the id `identity` may do what an ACL allows to `aclId`. By default, it may if the two are
   * equal.
   */
  permits?(identity: string, aclId: string, access: Access): boolean;
}

export const BUILT_IN_SCHEMES = ["world", "auth", "digest", "ip", "sasl", "x509", "super", "ensemble"];

/**
 * Says what is wrong with a provider, as the end of a sentence that begins with its name; undefined when nothing is.
 */
export function validateProvider(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "exports no authentication provider";
  const { scheme, identify, isValidId, permits } = value as Partial<Record<keyof AuthenticationProvider, unknown>>;
  if (typeof scheme !== "string" || !/^[\w.-]{1,64}$/.test(scheme))
    return "has no scheme: a name of letters, digits, dots, dashes and underscores";
  if (BUILT_IN_SCHEMES.includes(scheme)) return `has the scheme ${scheme}, which is built in`;
  if (typeof identify !== "function") return "has no function identify(credentials, client)";
  for (const [name, optional] of Object.entries({ isValidId, permits })) {
    if (optional !== undefined && typeof optional !== "function") return `has a ${name} that is not a function`;
  }
  return undefined;
}
