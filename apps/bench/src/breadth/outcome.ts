/** What was measured of a row, what that means, and how it is shown. Nothing here measures. */
import type { Figure } from "../measure/figures.ts";
import { amount } from "../report/table.ts";
import type { Counts } from "./relay.ts";

export interface Outcome {
  /** Named `PART: ROW`. Its values are the microseconds of one operation, with Rookery's last. */
  readonly cpu: Figure;
  /** In the order of the values. Absent if the row sends nothing through the relay. */
  readonly counts?: readonly Counts[];
  /** At the large size: how much faster Rookery's cost has grown than its work, from a tenth of that size. */
  readonly growth?: number;
  readonly buys?: string;
}

export const CPU_UNIT = "CPU time, µs";
export const GROWTH_UNIT = "growth";
/** No row may cost more than this multiple of its peer's CPU time, unless it says what that buys. */
export const RATIO_MAX = 1.5;
/** Caches miss more often in larger inputs, and short rounds are noisy. A cost of the wrong order shows as 10. */
export const GROWTH_MAX = 3;

/** Undefined if the row has no peer. */
export function ratioOf({ values, ratio }: Figure): number | undefined {
  return values.length > 1 ? ratio?.[0] : undefined;
}

export function growthOf(largeUs: number, tenthUs: number, isLinear = false): number {
  return largeUs / tenthUs / (isLinear ? 10 : 1);
}

export function figuresOfOutcome({ cpu, growth }: Outcome): Figure[] {
  return growth === undefined ? [cpu] : [cpu, { name: cpu.name, unit: GROWTH_UNIT, better: "less", values: [growth] }];
}

export const HEADING = ["", CPU_UNIT, "ratio", GROWTH_UNIT, "requests", "round trips", "bytes", ""];

export function cellsOf({ cpu, counts, growth, buys }: Outcome): string[] {
  const ratio = ratioOf(cpu);
  const each = (of: keyof Counts) => counts?.map((side) => short(side[of])).join(" / ") ?? "";
  const remarks = [
    (ratio ?? 0) > RATIO_MAX && `behind${buys === undefined ? "" : `, for ${buys}`}`,
    (growth ?? 0) > GROWTH_MAX && "grows",
  ];
  return [
    cpu.name,
    cpu.values.map(amount).join(" / "),
    ratio?.toFixed(2) ?? "",
    growth?.toFixed(1) ?? "",
    each("requests"),
    each("roundTrips"),
    each("bytes"),
    remarks.filter(Boolean).join("; "),
  ];
}

function short(value: number): string {
  return value.toLocaleString("en-US", { maximumSignificantDigits: 3 });
}
