/**
 * Authorizes the restricted commands of the admin port. ZooKeeper's rule is that the caller must have permissions on
 * the root. Rookery requires all permissions, and rejects a wrong password of `super`. A root that is open to everyone,
 * as it is by default, identifies no operator: it is enough only where nothing else is protected either. Where
 * authentication is configured, neither does an ACL that any client could have written while the root was open.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import { type Acl, digestId, Permission } from "@rookery/protocol/client";
import { ipMatches } from "@rookery/protocol/internal";
import type { AclList, Identity } from "@rookery/tree";
import { authenticate, isOpenToAll, permits } from "@rookery/tree/internal";
import { isLocalCaller } from "../ensemble/addresses.ts";
import type { MemberContext } from "../member/context.ts";
import { certificateIdentities } from "../secure/x509-scheme.ts";

/**
 * `unknown`: the credentials are invalid. `denied`: the caller lacks a permission on the root. `unverified`: the caller
 * passes ZooKeeper's rule only because the root is open to everyone or has an ACL that no operator set, and the server
 * has authentication or ACLs that the command would bypass.
 */
export type Permit = "granted" | "unknown" | "denied" | "unverified";

/**
 * What a restricted command reaches. `maintenance` changes nothing that a client can observe, `control` affects clients
 * or the ensemble, and `data` reads or replaces znodes regardless of their ACLs. `history` reads an earlier state,
 * whose ACLs cannot be checked any more.
 */
export type AdminScope = "maintenance" | "control" | "data" | "history";

export interface Caller {
  readonly scheme: string;
  readonly credentials: string;
  readonly address: string;
  /** The name in the trusted certificate of the connection. */
  readonly subject: string | undefined;
}

/** A tree with more distinct ACLs counts as protected, so that the check takes a bounded time. */
const ACLS_CHECKED_MAX = 1000;

export function permitOf(
  base: MemberContext,
  { scheme, credentials, address, subject }: Caller,
  scope: AdminScope,
): Permit {
  const { options, tree } = base;
  const proof = Buffer.from(credentials, "utf8");
  const { superDigest, digestEnabled, digestAlgorithm } = options;
  if (scheme === "digest" && digestEnabled) {
    if (superDigest !== undefined && isSame(digestId(proof, digestAlgorithm), superDigest)) return "granted";
    if (credentials.startsWith("super:")) return "unknown";
  }
  const identities =
    scheme === "x509" && subject !== undefined
      ? certificateIdentities(subject, options.x509SuperUser)
      : authenticate(scheme, proof, address, options);
  if (identities === undefined) return "unknown";
  if (identities.some((identity) => identity.scheme === "super")) return "granted";

  const root = tree.find("/")?.acl ?? { entries: [] };
  const hasAll = (entry: Acl) => (entry.perms & Permission.ALL) === Permission.ALL && names(entry, identities);
  if (!options.skipAcl && !root.entries.some(hasAll)) return "denied";
  // While everyone may change the root's ACL, its other entries prove nothing either.
  if (!isOpenToAll(root, options) && !(tree.isRootUnconfirmed && hasAuthentication(base))) return "granted";

  // `rookery compact` on the server's own machine needs no password.
  if (scope === "maintenance" && scheme === "ip" && isLocalCaller(address)) return "granted";
  if (hasAuthentication(base)) return "unverified";
  if (scope === "maintenance" || scope === "control" || options.skipAcl) return "granted";
  if (scope === "history") return "unverified";
  return tree.everyAcl((acl) => hidesNothing(acl, identities, base), ACLS_CHECKED_MAX) ? "granted" : "unverified";
}

/** Whether any authentication is configured, for clients, servers or operators. */
function hasAuthentication({ options }: MemberContext): boolean {
  const { superDigest, x509SuperUser, sasl, enforceAuthSchemes, ensemble } = options;
  const hasClientTls = options.secureClientPort !== undefined || options.clientPortUnification === true;
  return (
    [superDigest, x509SuperUser, sasl, enforceAuthSchemes, ensemble?.sasl].some((option) => option !== undefined) ||
    (options.authenticationProviders ?? []).length > 0 ||
    (hasClientTls && options.tls?.clientAuth !== "none") ||
    ensemble?.secure === true
  );
}

/**
 * Whether the caller could read both the data and the complete ACL as a client. Only the permission ADMIN reveals an
 * ACL's digests.
 */
function hidesNothing(acl: AclList, identities: readonly Identity[], { options }: MemberContext): boolean {
  if (permits(acl, Permission.ADMIN, identities, options)) return true;
  return permits(acl, Permission.READ, identities, options) && acl.entries.every(({ scheme }) => scheme === "world");
}

function names(entry: Acl, identities: readonly Identity[]): boolean {
  const matches = ({ scheme, id }: Identity) =>
    scheme === entry.scheme && (scheme === "ip" ? ipMatches(id, entry.id) : isSame(id, entry.id));
  return entry.scheme === "world" || identities.some(matches);
}

/** Compares two strings in constant time. */
export function isSame(one: string, other: string): boolean {
  return timingSafeEqual(hashOf(one), hashOf(other));
}

function hashOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
