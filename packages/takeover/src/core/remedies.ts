/** Messages about missing credentials and permissions. Each names its remedy. */
import { CONTROL_PATH } from "../control-messages.ts";
import type { Settings } from "../settings.ts";

export const SET_CREDENTIALS =
  "Set the same takeover.credentials=rookery:PASSWORD on every host, with a long random password";

/** The message for an error `NO_AUTH`. */
export function deniedText(settings: Settings, error: unknown): string {
  const { path, operation } = error as { readonly path?: string; readonly operation?: string };
  if (path === CONTROL_PATH && operation === "create") return `${lacksRight(settings, "create", "/zookeeper")}.`;
  return `${CONTROL_PATH} belongs to other credentials. ${SET_CREDENTIALS}.`;
}

export function lacksRight({ login: credentials }: Settings, right: string, path: string): string {
  const remedy =
    credentials === undefined
      ? "Set takeover.credentials to digest credentials that have it"
      : `Grant it to the digest user ${credentials.split(":")[0]} of takeover.credentials`;
  return `the ACL of ${path} does not give Rookery the ${right} permission. ${remedy}`;
}
