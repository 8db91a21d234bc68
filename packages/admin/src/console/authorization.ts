/** Decides which of the console's actions a visitor may take as an operator, by the rule of the admin commands. */
import type { AdminApi, AdminScope } from "@rookery/server";
import { type Authentication, UNVERIFIED, type Verdict } from "../authentication.ts";
import { Refused } from "./refusal.ts";

/** Throws unless the visitor is an operator for this scope. */
export type DemandOperator = (scope: AdminScope) => void;

/** @param credentials - `user:password`; undefined for an anonymous visitor. */
export function operatorCheck(
  authentication: Authentication,
  api: AdminApi,
  credentials: string | undefined,
  address: string,
): DemandOperator {
  return (scope) => {
    if (credentials === undefined) throw new Refused("login", "This requires authentication.");
    demandGranted(authentication.permitDigest(api, credentials, address, scope));
  };
}

export function demandPassword(
  authentication: Authentication,
  api: AdminApi,
  credentials: string,
  address: string,
): void {
  demandGranted(authentication.verify(api, credentials, address));
}

function demandGranted(verdict: Verdict): void {
  if (verdict === "granted") return;
  if (verdict === "too many") throw new Refused("too much", "Too many wrong credentials. Try again in a minute.");
  if (verdict === "unverified") throw new Refused("denied", `${UNVERIFIED}.`);
  throw new Refused(
    "denied",
    verdict === "unknown"
      ? "This is not the password of super, or super is not set up here."
      : "This requires credentials with all permissions on the root (cdrwa in the ACL of /).",
  );
}
