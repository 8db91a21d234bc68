/**
 * Distinguishes a znode from another one that was created in its place. Versions do not, since each znode begins at 0.
 * But the number of znodes ever created below the parent never goes back, and servers expose it in the name of the next
 * sequential znode. So a write that depends on an earlier read also creates such a znode, checks its name, and deletes
 * it, all in one transaction.
 */
import { type Acl, isCoordinationError, type Stat } from "@rookery/client";
import type { AnyTransaction } from "./exactly-once-write.ts";

const NAME = "_same-";

/**
 * How many children have ever been created below a znode; undefined if its `cversion` has overflowed. Read this before,
 * or together with, the child that the write is about.
 */
export function creationsBelow({ cversion, numChildren }: Pick<Stat, "cversion" | "numChildren">): number | undefined {
  // `cversion` is creates plus deletes, and `numChildren` is creates minus deletes.
  return cversion < 0 ? undefined : (cversion + numChildren) / 2;
}

/** Adds three operations. They fail if anything was created below `parent` since the number of `creations` was read. */
export function addUnchanged(
  transaction: AnyTransaction,
  parent: string,
  creations: number,
  acl?: readonly Acl[],
): AnyTransaction {
  const prefix = `${parent === "/" ? "" : parent}/${NAME}`;
  const path = `${prefix}${String(creations).padStart(10, "0")}`;
  return transaction.create(prefix, undefined, { sequential: true, acl }).check(path).delete(path);
}

/**
 * Whether a transaction failed because something was created meanwhile. That need not be the znode that the write is
 * about.
 */
export function isChanged(error: unknown): boolean {
  return isCoordinationError(error, "NO_NODE") && isGuard(error.path);
}

/**
 * Whether the guard failed because this client may not create or delete siblings of the znode, or because the parent
 * has no sequence numbers left. The version check alone must then do.
 */
export function isUnguarded(error: unknown): boolean {
  return isCoordinationError(error, "NO_AUTH", "BAD_ARGUMENTS") && isGuard(error.path);
}

function isGuard(path: string | undefined): boolean {
  return path?.slice(path.lastIndexOf("/") + 1).startsWith(NAME) === true;
}
