/** The options by which an item is delayed. */
import { isDate } from "node:util/types";
import { CoordinationError, type OptionRules, rules } from "@rookery/client";
import { NUMBER } from "../support/checks.ts";

interface Delay {
  readonly delayMs?: number | undefined;
  readonly notBefore?: Date | number | undefined;
}

export const DELAY_RULES: OptionRules<Delay> = {
  delayMs: NUMBER,
  notBefore: rules.either({ must: "a Date", allows: isDate }, NUMBER),
};

/** The latest time that fits into a znode's name. Curator reads the time as a positive long. */
const TIME_MS_MAX = Number.MAX_SAFE_INTEGER;

/** Milliseconds since 1970; undefined without either option. @throws CoordinationError `BAD_ARGUMENTS` */
export function dueMsOf({ delayMs, notBefore }: Delay, path: string): number | undefined {
  if (delayMs === undefined && notBefore === undefined) return undefined;
  if (delayMs !== undefined && notBefore !== undefined)
    throw new CoordinationError("BAD_ARGUMENTS", "Give either delayMs or notBefore.", { path });
  const time = Math.ceil(delayMs === undefined ? Number(notBefore) : Date.now() + delayMs);
  if (time >= 0 && time <= TIME_MS_MAX) return time;
  const given = delayMs === undefined ? `notBefore is ${String(notBefore)}` : `delayMs is ${delayMs}`;
  throw new CoordinationError("BAD_ARGUMENTS", `${given}: no such time.`, { path });
}
