/** Messages about missing credentials and permissions. Each names its remedy. */
import { MARK } from "../control-messages.ts";
import type { Settings } from "../settings.ts";

export const MAKE_LOGIN = "Give every host the same takeover.login=rookery:PASSWORD, with a long random password";

/** What is in the way, for an error `NO_AUTH`. */
export function deniedText(settings: Settings, error: unknown): string {
  const { path, operation } = error as { readonly path?: string; readonly operation?: string };
  if (path === MARK && operation === "create") return `${lacksRight(settings, "create", "/zookeeper")}.`;
  return `${MARK} belongs to another login. ${MAKE_LOGIN}.`;
}

export function lacksRight({ login }: Settings, right: string, path: string): string {
  const remedy =
    login === undefined
      ? "Set takeover.login to digest credentials that have it"
      : `Grant it to the digest user ${login.split(":")[0]} of takeover.login`;
  return `the ACL of ${path} does not give Rookery the ${right} permission. ${remedy}`;
}
