/**
 * Copies an ACL onto a cluster's root without making anybody an operator.
 *
 * On Rookery, the root's ACL names the operators if an operator has set it. Any client can put itself into an open ACL,
 * and a server does not tell who has set one. So a copy must not be set with an operator's authority.
 */
import { type Acl, type Client, isCoordinationError, Permission } from "@rookery/client";
import { Failure } from "./failure.ts";
import { allowsAnyone, sameAcl } from "./tree-entry.ts";

export interface RootTarget {
  readonly zk: Client;
  /** Opens another session with the same cluster, without passwords and SASL. */
  readonly openAnonymous: () => Promise<Client>;
  readonly signal: AbortSignal;
}

/**
 * @returns Whether the ACL would name operators if an operator had set it.
 * @throws {@link Failure} if only an operator could set such an ACL.
 */
export async function copyRootAcl(acl: readonly Acl[], { zk, openAnonymous, signal }: RootTarget): Promise<boolean> {
  if (allowsAnyone(acl, Permission.ADMIN) || acl.every(({ perms }) => (perms & Permission.ADMIN) === 0)) {
    await zk.setAcl("/", acl, { signal });
    return false;
  }
  const { acl: current, stat } = await zk.getAcl("/", { signal });
  // An earlier attempt whose reply was lost has already set the ACL.
  if (sameAcl(current, acl)) return true;
  // Whoever may change a restricted ACL can be an operator.
  if (!allowsAnyone(current, Permission.ADMIN)) throw needsOperator();
  const how = { version: stat.aversion, signal };
  if (!(await isSuperUser(zk, signal))) {
    await zk.setAcl("/", acl, how);
    return true;
  }
  let anonymous: Client | undefined;
  try {
    anonymous = await openAnonymous();
    // The session still has the client certificate.
    if (await isSuperUser(anonymous, signal)) throw needsOperator();
    await anonymous.setAcl("/", acl, how);
    return true;
  } catch (error) {
    throw signal.aborted || isCoordinationError(error, "CONNECTION_LOSS") ? error : needsOperator();
  } finally {
    await anonymous?.close();
  }
}

async function isSuperUser(zk: Client, signal: AbortSignal): Promise<boolean> {
  try {
    return (await zk.whoAmI({ signal })).some(({ scheme }) => scheme === "super");
  } catch (error) {
    // ZooKeeper before 3.7 lacks `whoAmI`, and gives no meaning to who has set an ACL.
    if (isCoordinationError(error, "UNIMPLEMENTED")) return false;
    throw error;
  }
}

function needsOperator(): Failure {
  return new Failure("it would name the target's operators. Check the ACL, and set it with setAcl /");
}
