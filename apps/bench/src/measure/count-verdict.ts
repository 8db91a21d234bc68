/** What is counted for a write, and when a count has risen: the rule of `check`, without anything that measures. */

/** Of one server. */
export interface Counts {
  /** System calls, by name. */
  readonly calls: Readonly<Record<string, number>>;
  readonly wakeUps: number;
  /** Sent to peers. */
  readonly messages: number;
  readonly promises: number;
  readonly heapBytes: number;
  readonly externalBytes: number;
  /** The heap bytes for one of ClickHouse's inserts, a multi of six operations. */
  readonly multiBytes: number;
  /** The heap bytes for one claim in a busy queue: a create, a page of the few claims, and a delete. */
  readonly queueBytes: number;
}

/** By the server's role. */
export type RoleCounts = Readonly<Record<string, Counts>>;

export interface Metric {
  readonly name: string;
  readonly of: (counts: Counts) => number;
  /** It has risen if it exceeds the earlier count by this share of it, plus `slack`. */
  readonly share: number;
  readonly slack: number;
}

export const SYSTEM_CALLS: Metric = {
  name: "system calls",
  of: (counts) => sumOfCalls(counts),
  share: 0.1,
  slack: 0.5,
};

/** Counting is exact, but scheduling decides how often two events share a batch. Wake-ups depend on it most. */
export const METRICS: readonly Metric[] = [
  SYSTEM_CALLS,
  { name: "wake-ups", of: (counts) => counts.wakeUps, share: 0.15, slack: 0.3 },
  { name: "peer messages sent", of: (counts) => counts.messages, share: 0.05, slack: 0.2 },
  { name: "promises", of: (counts) => counts.promises, share: 0.05, slack: 0.3 },
  { name: "heap bytes", of: (counts) => counts.heapBytes, share: 0.15, slack: 200 },
  { name: "external bytes", of: (counts) => counts.externalBytes, share: 0.1, slack: 400 },
  { name: "heap bytes of a multi", of: (counts) => counts.multiBytes, share: 0.1, slack: 200 },
  { name: "heap bytes of a queue's claim", of: (counts) => counts.queueBytes, share: 0.2, slack: 400 },
];

/** Without the calls in which threads wait, the sum is steady enough to show one more call per write. */
const GUARDED: readonly Metric[] = [
  ...METRICS,
  {
    name: "system calls other than futex and epoll",
    of: (counts) => sumOfCalls(counts, /^(futex|epoll_p?wait)/),
    share: 0.05,
    slack: 0.3,
  },
];

/** Two builds that got the same writes at the same time. */
export interface CountPair {
  readonly before: RoleCounts;
  readonly after: RoleCounts;
}

/** The counts that have risen in every pair, as "leader: promises". Noise seldom hits the same count each time. */
export function risenCounts(pairs: readonly CountPair[]): readonly string[] {
  return Object.keys(pairs[0]?.before ?? {}).flatMap((role) =>
    GUARDED.filter((metric) => pairs.every((pair) => hasRisen(metric, pair, role))).map(
      ({ name }) => `${role}: ${name}`,
    ),
  );
}

function hasRisen({ of, share, slack }: Metric, pair: CountPair, role: string): boolean {
  const before = pair.before[role];
  const after = pair.after[role];
  if (before === undefined || after === undefined) throw new Error(`there are no counts of the ${role}`);
  return of(after) > of(before) * (1 + share) + slack;
}

const PAIRS_MAX = 3;

/** Measures again, on new servers, while a count has risen in all pairs so far. */
export async function measureUntilDecided(measure: () => Promise<CountPair>): Promise<readonly CountPair[]> {
  const pairs = [await measure()];
  while (pairs.length < PAIRS_MAX && risenCounts(pairs).length > 0) pairs.push(await measure());
  return pairs;
}

function sumOfCalls({ calls }: Counts, except?: RegExp): number {
  return Object.entries(calls).reduce((sum, [name, count]) => (except?.test(name) ? sum : sum + count), 0);
}
