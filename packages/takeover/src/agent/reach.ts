import type { Reach } from "../host.ts";

export type Failure = Exclude<Reach, { readonly outcome: "connected" }>;

const RANKS = { absent: 0, timeout: 1, refused: 2 } as const;

/** A refusal names a cause, which silence and a closed port must not hide. Of two equal ones, this is the first. */
export function moreInformative(first: Failure, second: Failure): Failure {
  return RANKS[second.outcome] > RANKS[first.outcome] ? second : first;
}
