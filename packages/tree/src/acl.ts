/**
 * Access control lists: their stored form, and what they allow.
 * A list is kept as the client wire's `vector<ACL>`, since that is also how it is answered.
 */
import { type Acl, digestId, JuteReader, JuteWriter, Permission, ProtocolError } from "@rookery/protocol/client";
import { acl as aclCodec, ipMatches, isDigestAclId, isIpAclId } from "@rookery/protocol/internal";

/**
 * What a connection has authenticated as, in one scheme. A connection has several
 * identities. Their list is replaced, never changed in place.
 */
export interface Identity {
  readonly scheme: string;
  readonly id: string;
}

/**
 * Decoded entries take far more memory than the list's bytes. Above this length the garbage collector
 * may take them, and they are decoded again when needed.
 */
const ENTRIES_KEPT_BYTES = 4096;

/** A distinct ACL list. `OPEN` has id 1, and its uses are not counted. */
export class AclList {
  readonly id: number;
  readonly bytes: Uint8Array;
  /** The permissions that the list gives to anyone. */
  readonly world: number;
  /** How many znodes use the list. */
  uses = 0;
  /** How many znodes in memory use the list. */
  held = 0;
  /** The list has changed since the last commit. */
  dirty = false;
  /** `committing`: the list is part of the commit in flight. `unrecorded`: that commit does not have its record yet. */
  committing = false;
  unrecorded = false;
  private decoded?: readonly Acl[] | undefined;
  private collectable?: WeakRef<readonly Acl[]> | undefined;

  constructor(id: number, bytes: Uint8Array) {
    this.id = id;
    this.bytes = bytes;
    let world = 0;
    for (const entry of this.entries) {
      if (entry.scheme === "world" && entry.id === "anyone") world |= entry.perms;
    }
    this.world = world;
  }

  get entries(): readonly Acl[] {
    const known = this.decoded ?? this.collectable?.deref();
    if (known !== undefined) return known;
    const entries = decodeAcl(this.bytes);
    if (this.bytes.length <= ENTRIES_KEPT_BYTES) this.decoded = entries;
    else this.collectable = new WeakRef(entries);
    return entries;
  }
}

export const OPEN_ACL_BYTES: Uint8Array = encodeAcl([{ perms: 31, scheme: "world", id: "anyone" }]);

export function encodeAcl(entries: readonly Acl[]): Uint8Array {
  const out = new JuteWriter();
  out.int(entries.length);
  for (const entry of entries) aclCodec.encode(out, entry);
  return out.take();
}

function decodeAcl(bytes: Uint8Array): Acl[] {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const input = new JuteReader();
  input.reset(buffer, 0, buffer.length);
  const entries: Acl[] = [];
  for (let left = input.int(); left > 0; left--) entries.push(aclCodec.decode(input));
  return entries;
}

/**
 * What ACLs can say about identities of a scheme other than `digest` and `ip`. Every member must have the same schemes.
 */
export interface AclScheme {
  /** Whether a list may hold this id. */
  isValid(id: string): boolean;
  /**
   * Whether `identity` may do to `path` what a list allows to `aclId`. `permission` may have several bits, one of which
   * is enough.
   */
  matches(identity: string, aclId: string, path: string, permission: number): boolean;
  /** Whether an `auth` entry in a list stands for identities of this scheme, too. */
  readonly authenticates: boolean;
}

/** Which schemes exist and how they are configured. */
export interface AuthConfig {
  readonly skipAcl: boolean;
  readonly digestEnabled: boolean;
  /** The algorithm's name in `node:crypto`. */
  readonly digestAlgorithm: string;
  /** `super:<base64>`. */
  readonly superDigest: string | undefined;
  /** Schemes beside `world`, `auth`, `digest` and `ip`, by name. */
  readonly schemes?: ReadonlyMap<string, AclScheme>;
  /** Called when an ACL is refused because the client's identities make it larger than the bound of 1 MiB. */
  readonly onAclTooLarge?: (identities: readonly Identity[]) => void;
}

/**
 * Whether any of the identities may do any of `permission` to `path`. Source: ZooKeeper 3.9, ZooKeeperServer.checkACL.
 */
export function permits(
  acl: Pick<AclList, "entries" | "world">,
  permission: number,
  identities: readonly Identity[],
  config: AuthConfig,
  path = "",
): boolean {
  if ((acl.world & permission) !== 0 || config.skipAcl || acl.entries.length === 0) return true;
  for (const identity of identities) {
    if (identity.scheme === "super") return true;
  }
  for (const entry of acl.entries) {
    if ((entry.perms & permission) === 0) continue;
    for (const identity of identities) {
      if (identity.scheme === entry.scheme && matches(identity, entry.id, config, path, permission & entry.perms))
        return true;
    }
  }
  return false;
}

/** Whether any client may replace this ACL. */
export function isOpenToAll({ entries }: Pick<AclList, "entries">, { skipAcl }: Pick<AuthConfig, "skipAcl">): boolean {
  const isEveryone = ({ scheme, id }: Acl) => scheme === "world" || (scheme === "ip" && /\/[+-]?0+$/.test(id));
  return (
    skipAcl ||
    entries.length === 0 ||
    entries.some((entry) => (entry.perms & Permission.ADMIN) !== 0 && isEveryone(entry))
  );
}

function matches(identity: Identity, aclId: string, config: AuthConfig, path: string, permission: number): boolean {
  switch (identity.scheme) {
    case "digest":
      return config.digestEnabled && isSameDigest(identity.id, aclId);
    case "ip":
      return ipMatches(identity.id, aclId);
    default:
      return config.schemes?.get(identity.scheme)?.matches(identity.id, aclId, path, permission) ?? false;
  }
}

/**
 * Compares two texts `user:digest`. The time that it takes does not show how much of them is the same, or a client
 * could find out a digest character by character, and then the password without asking the server.
 */
function isSameDigest(one: string, other: string): boolean {
  if (one.length !== other.length) return false;
  let difference = 0;
  for (let at = 0; at < one.length; at++) difference |= one.charCodeAt(at) ^ other.charCodeAt(at);
  return difference === 0;
}

/**
 * The identities that a client gains by authenticating. Undefined when that fails. Source:
 * ZooKeeper 3.9, the providers' handleAuthentication.
 */
export function authenticate(
  scheme: string | null,
  auth: Uint8Array | null,
  address: string,
  config: AuthConfig,
): readonly Identity[] | undefined {
  if (scheme === "ip") return [{ scheme: "ip", id: address }];
  if (scheme !== "digest" || !config.digestEnabled || auth === null) return undefined;
  const id = digestId(auth, config.digestAlgorithm);
  return config.superDigest !== undefined && isSameDigest(id, config.superDigest)
    ? [{ scheme: "super", id: "" }, { scheme: "digest", id }] // biome-ignore format: one identity a column
    : [{ scheme: "digest", id }];
}

/** `held`, followed by those of `added` that it lacks. */
export function addIdentities(held: readonly Identity[], added: readonly Identity[]): readonly Identity[] {
  const fresh = added.filter((one) => !held.some((other) => other.scheme === one.scheme && other.id === one.id));
  return fresh.length === 0 ? held : [...held, ...fresh];
}

/** An ACL entry as a client sent it. */
export interface AskedAcl {
  readonly perms: number;
  readonly scheme: string | null;
  /** kazoo writes "" as null, which it does for `auth`. */
  readonly id: string | null;
}

/**
 * The longest list that is stored, in bytes on the wire. What a client can ask for in one frame can then be answered in
 * one frame.
 */
export const ACL_BYTES_MAX = 1 << 20;

/**
 * The list as it will be stored. Duplicates are removed, `auth` is replaced by the
 * client's identities, and each scheme has accepted its ids.
 *
 * Undefined when nothing is left, when an entry is not valid, or when identities times `auth` entries come to more than
 * {@link ACL_BYTES_MAX}. Throws `ProtocolError` for a null id. Source: ZooKeeper 3.9, PrepRequestProcessor.fixupACL.
 */
export function fixAcl(
  asked: readonly AskedAcl[] | null,
  identities: readonly Identity[],
  config: AuthConfig,
): readonly Acl[] | undefined {
  if (asked === null || asked.length === 0) return undefined;
  const fixed: Acl[] = [];
  const seen = new Set<string>();
  let bytes = 4;
  for (const { perms, scheme, id } of asked) {
    if (!isValid(scheme, id, config)) return undefined;
    const key = `${perms} ${scheme} ${id ?? ""}`;
    if (seen.has(key)) continue;
    seen.add(key);
    if (scheme !== "auth") {
      fixed.push({ perms, scheme: scheme as string, id: id as string });
      continue;
    }
    const before = fixed.length;
    for (const mine of identities) {
      if (mine.scheme !== "digest" && config.schemes?.get(mine.scheme)?.authenticates !== true) continue;
      bytes += 12 + mine.scheme.length + Buffer.byteLength(mine.id);
      if (bytes > ACL_BYTES_MAX) {
        config.onAclTooLarge?.(identities);
        return undefined;
      }
      fixed.push({ perms, scheme: mine.scheme, id: mine.id });
    }
    if (fixed.length === before) return undefined;
  }
  return fixed;
}

function isValid(scheme: string | null, id: string | null, config: AuthConfig): boolean {
  switch (scheme) {
    case "auth":
      return true;
    case "world":
      return text(id) === "anyone";
    case "digest":
      return config.digestEnabled && isDigestAclId(text(id));
    case "ip":
      return isIpAclId(text(id));
    case null:
      return false;
    default:
      return config.schemes?.get(scheme)?.isValid(text(id)) ?? false;
  }
}

/** If a scheme parses the id, a null id is a marshalling error. Source: specification §1.4. */
function text(id: string | null): string {
  if (id === null) throw new ProtocolError("NULL_VALUE", "an ACL entry without an id");
  return id;
}

/** What whoAmI may show of an identity. For a digest that is the user's name. Source: ZooKeeper 3.9, AuthUtil. */
export function shownUser({ scheme, id }: Identity): string {
  if (scheme !== "digest") return id;
  const colon = id.indexOf(":");
  return colon < 0 ? id : id.slice(0, colon);
}
