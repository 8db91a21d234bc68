/** Finds the mistakes in an ACL that its author may be unable to undo, so that the console asks first. */
import { Permission } from "@rookery/client";
import type { ConsoleApi, Identities } from "@rookery/server";
import type { AclEntry } from "./api.ts";

/** `user:` and a hash of at least 16 bytes in base64. */
const DIGEST_ID = /^[^:]*:(?:[A-Za-z0-9+/]{4}){5,}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})$/;

/** Undefined if there is nothing to warn of, or if the server will refuse the ACL anyway. */
export function aclWarning(
  api: ConsoleApi,
  identities: Identities,
  path: string,
  acl: readonly AclEntry[],
): string | undefined {
  const loses = (permission: number) =>
    api.permits(path, permission, identities) && api.wouldPermit(path, acl, permission, identities) === false;
  const warnings = [
    acl.some(({ scheme, id }) => scheme === "digest" && id.includes(":") && !DIGEST_ID.test(id)) &&
      "A digest id is user:hash, and one here looks like user:password. It would match nobody, and be stored in clear text.",
    loses(Permission.READ) && "You would no longer be able to read this znode.",
    loses(Permission.ADMIN) && "You would no longer be able to change this ACL, so you could not undo this.",
  ];
  return warnings.filter(Boolean).join(" ") || undefined;
}
