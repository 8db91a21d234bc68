/** Access control lists, as node-zookeeper-client represents them. */
import type { Acl } from "@rookery/client";

export const Permission = { READ: 1, WRITE: 2, CREATE: 4, DELETE: 8, ADMIN: 16, ALL: 31 };

export class Id {
  static readonly ANYONE_ID_UNSAFE = new Id("world", "anyone");
  static readonly AUTH_IDS = new Id("auth", "");

  scheme: string;
  id: string;

  constructor(scheme: string, id: string) {
    if (typeof scheme !== "string" || scheme === "") throw new Error('The scheme must be a name, such as "digest".');
    if (typeof id !== "string") throw new Error(`The id in the scheme ${scheme} must be a string.`);
    this.scheme = scheme;
    this.id = id;
  }
}

export class ACL {
  static readonly OPEN_ACL_UNSAFE = [new ACL(Permission.ALL, Id.ANYONE_ID_UNSAFE)];
  static readonly CREATOR_ALL_ACL = [new ACL(Permission.ALL, Id.AUTH_IDS)];
  static readonly READ_ACL_UNSAFE = [new ACL(Permission.READ, Id.ANYONE_ID_UNSAFE)];

  /** A sum of `Permission`'s values. */
  // biome-ignore lint/suspicious/noExplicitAny: programs read it as a number, and leave it out of literals
  permission?: any;
  /** The name that `@types/node-zookeeper-client` has for `permission`. It is read only if `permission` is missing. */
  // biome-ignore lint/suspicious/noExplicitAny: as above
  declare perms?: any;
  id: Id;

  constructor(permission: number, id: Id) {
    if (!(typeof permission === "number" && permission >= 1 && permission <= Permission.ALL))
      throw new Error(`The permission must be a sum of Permission's values, from 1 to 31, not ${permission}.`);
    if (!(id instanceof Id)) throw new Error("The id of an ACL entry must be an Id.");
    this.permission = permission;
    this.id = id;
  }
}

export function toAcl({ permission, perms, id: { scheme, id } }: ACL): Acl {
  return { perms: permission ?? perms, scheme, id };
}

/** A server may hold an entry without permissions, which the constructor refuses. */
export function fromAcl({ perms, scheme, id }: Acl): ACL {
  return Object.assign(new ACL(Permission.ALL, new Id(scheme, id)), { permission: perms });
}
