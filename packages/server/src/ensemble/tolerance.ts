/**
 * The failure tolerance: how many voters may fail now, whichever they are, while the others still commit writes.
 *
 * Only voters that are ready count, and only a set of them in which all are connected to each other. A voter that
 * reaches just a part of the others may be enough under the present leader, but not to elect the next one.
 *
 * **Invariant**: the result is never too high. It may be too low on a server that misses the reports of some voters.
 */
import type { Configuration, MemberSpec } from "@rookery/consensus";
import { Membership } from "@rookery/consensus/internal";
import type { VoterReport } from "@rookery/protocol/peer";

/** What a server knows of a voter. One that has not reported yet counts as disconnected. */
export type VoterState = VoterReport | "disconnected";

/** Why the tolerance may be lower than the configuration allows. */
export type Weakness =
  | { readonly kind: "disconnected"; readonly sid: number }
  | { readonly kind: "notReady"; readonly sid: number; readonly problem: string }
  | { readonly kind: "apart"; readonly sid: number; readonly other: number };

export interface Tolerance {
  /** So many voters may fail. 0 also if there is no quorum now. */
  readonly failures: number;
  /** The tolerance of these configurations while nothing is wrong. */
  readonly configured: number;
  readonly weaknesses: readonly Weakness[];
}

/** How many sets of voters are searched after the first complete one. Only many broken links need more. */
const SETS_MAX = 1000;

type Configurations = readonly Pick<Configuration, "members">[];
type Link = readonly [number, number];

/**
 * @param configurations - Those in force. Each needs its quorum.
 * @param stateOf - Called for each voter, including this server.
 */
export function toleranceOf(configurations: Configurations, stateOf: (sid: number) => VoterState): Tolerance {
  const { voters } = new Membership(configurations as readonly Configuration[]);
  const states = new Map(voters.map((sid) => [sid, stateOf(sid)]));
  const weaknesses: Weakness[] = [];
  const ready: number[] = [];
  for (const [sid, state] of states) {
    if (typeof state === "string") weaknesses.push({ kind: state, sid });
    else if (state.problem !== undefined) weaknesses.push({ kind: "notReady", sid, problem: state.problem });
    else ready.push(sid);
  }
  const misses = (sid: number, other: number) => {
    const state = states.get(sid);
    return typeof state === "object" && !state.connected.includes(other);
  };
  ready.sort((a, b) => a - b);
  const broken: Link[] = [];
  for (const sid of ready) {
    for (const other of ready) {
      // mutation: tolerance-needs-links
      if (sid < other && (misses(sid, other) || misses(other, sid))) broken.push([sid, other]);
    }
  }
  for (const [sid, other] of broken) weaknesses.push({ kind: "apart", sid, other });
  const failures = bestOf(configurations, ready, broken);
  return {
    failures,
    configured: bestOf(configurations, voters, []),
    weaknesses,
  };
}

/** The highest tolerance of any subset of these voters that has no broken link. */
function bestOf(configurations: Configurations, voters: readonly number[], broken: readonly Link[]): number {
  let best = 0;
  let left = voters.length + SETS_MAX;
  const search = (set: ReadonlySet<number>): void => {
    if (left-- <= 0) return;
    // No subset has a higher tolerance than its set.
    const failures = Math.min(...configurations.map(({ members }) => failuresToLoseQuorum(members, set))) - 1;
    if (failures <= best) return;
    const link = broken.find(([one, other]) => set.has(one) && set.has(other));
    if (link === undefined) best = failures;
    else {
      for (const end of link) search(new Set([...set].filter((sid) => sid !== end)));
    }
  };
  if (configurations.length > 0) search(new Set(voters));
  return best;
}

/**
 * The fewest of these voters whose failure leaves no quorum. A quorum is more than half of the weight in more than half
 * of the groups, so the heaviest voters of the weakest groups go first.
 */
function failuresToLoseQuorum(members: readonly MemberSpec[], present: ReadonlySet<number>): number {
  const voters = members.filter(({ role, weight }) => role === "participant" && weight > 0);
  const costs = [...new Set(voters.map(({ group }) => group))].map((id) => {
    const group = voters.filter((member) => member.group === id);
    const half = sum(group.map(({ weight }) => weight)) / 2;
    const weights = group.flatMap(({ sid, weight }) => (present.has(sid) ? [weight] : [])).sort((a, b) => b - a);
    let failed = 0;
    for (let rest = sum(weights); rest > half; failed++) rest -= weights[failed] as number;
    return failed;
  });
  return sum(costs.sort((a, b) => a - b).slice(0, Math.ceil(costs.length / 2)));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
