/**
 * Decides whether somebody may change the server over the admin port. ZooKeeper's rule is that the caller must be allowed everything at the
 * root. Two things are stricter here. One permission at the root is not enough, and a wrong password of `super` counts for nobody.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import { digestId, ipMatches, Permission } from "@rookery/protocol/client";
import { authenticate } from "@rookery/tree";
import type { Base } from "../member/base/base.ts";
import { certificateIdentities } from "../secure/x509-scheme.ts";

/** `unknown`: the credentials prove nothing. `denied`: the caller may not do everything at the root. */
export type Permit = "granted" | "unknown" | "denied";

export function permitOf(
  { options, tree }: Base,
  scheme: string,
  credentials: string,
  address: string,
  subject: string | undefined,
): Permit {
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
  if (options.skipAcl || identities.some((identity) => identity.scheme === "super")) return "granted";
  for (const entry of tree.find("/")?.acl.entries ?? []) {
    if ((entry.perms & Permission.ALL) !== Permission.ALL) continue;
    if (entry.scheme === "world") return "granted";
    for (const { scheme, id } of identities) {
      if (scheme !== entry.scheme) continue;
      if (scheme === "ip" ? ipMatches(id, entry.id) : isSame(id, entry.id)) return "granted";
    }
  }
  return "denied";
}

/** Compares two texts. The time that it takes does not show where they differ. */
function isSame(one: string, other: string): boolean {
  return timingSafeEqual(hashOf(one), hashOf(other));
}

function hashOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
