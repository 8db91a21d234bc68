/** ACLs in words. */
import type { AclEntry } from "@rookery/admin/internal/console";

export const PERMISSIONS = [
  [1, "read", "r"],
  [2, "write", "w"],
  [4, "create children", "c"],
  [8, "delete children", "d"],
  [16, "change this list", "a"],
] as const;

export const ALL = 31;

export function identityText({ scheme, id }: Pick<AclEntry, "scheme" | "id">): string {
  if (scheme === "world") return "Everybody";
  if (scheme === "ip") return `Clients from ${id}`;
  if (scheme === "digest") return id.split(":", 1)[0] || id;
  if (scheme === "sasl") return `${id} (SASL)`;
  if (scheme === "x509") return `${id} (certificate)`;
  return `${scheme} ${id}`;
}

export function permissionsText(perms: number): string {
  if ((perms & ALL) === ALL) return "everything";
  const names = PERMISSIONS.filter(([bit]) => (perms & bit) !== 0).map(([, name]) => name);
  return names.length === 0 ? "nothing" : names.join(", ");
}
