/** Options that locks and elections share. */
import { type Acl, type OptionRules, rules } from "@rookery/client";
import { LOSS_POLICY } from "./checks.ts";
import type { LossPolicy } from "./lease.ts";

/** Options of a holder or contender and its znodes. */
export interface ContenderOptions {
  /** The name that this contender gives itself, for others to see. It is the znode's data. Default: empty. */
  readonly id?: string | undefined;
  /** The ACL of the znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
  /** Default `connection`. */
  readonly lossPolicy?: LossPolicy | undefined;
}

export interface CheckedContender {
  readonly id: string;
  readonly acl: readonly Acl[] | undefined;
  readonly lossPolicy: LossPolicy;
}

export const CONTENDER_RULES: OptionRules<ContenderOptions> = {
  id: rules.string,
  acl: rules.acl,
  lossPolicy: LOSS_POLICY,
};

/** Fills in the defaults. */
export function contenderOptions({ id = "", acl, lossPolicy = "connection" }: ContenderOptions): CheckedContender {
  return { id, acl, lossPolicy };
}
