/** Options that locks and elections share. */
import { type Acl, type OptionRules, type Rule, rules } from "@rookery/client";
import { processLabel } from "./process-label.ts";

/** Options of a holder or contender and its znodes. */
export interface ContenderOptions {
  /** The name that this contender gives itself, for others to see. It is the znode's data. Default: `host:pid`. */
  readonly id?: string | undefined;
  /** The ACL of the znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
  /** @deprecated Every lease follows this rule. Leave the option out. */
  readonly lossPolicy?: "timeout" | undefined;
}

export interface CheckedContender {
  readonly id: string;
  readonly acl: readonly Acl[] | undefined;
}

/** The rule of an option that has one value left. The message of any other value has the upgrade step. */
export function onlyValue(value: unknown, upgradeStep: string): Rule {
  return { must: `left out. ${upgradeStep}`, allows: (given) => given === value };
}

export const LOSS_POLICY = onlyValue(
  "timeout",
  "Every lease now survives a reconnect, and ends before its session can expire. For longer outages, raise sessionTimeoutMs",
);

export const CONTENDER_RULES: OptionRules<ContenderOptions> = {
  id: rules.string,
  acl: rules.acl,
  lossPolicy: LOSS_POLICY,
};

/** Fills in the defaults. */
export function contenderOptions({ id = processLabel(), acl }: ContenderOptions): CheckedContender {
  return { id, acl };
}
