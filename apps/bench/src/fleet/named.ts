/** The named scenarios, in groups. */
import { DEFAULTS, data, type Load, list, type Scenario, type Step } from "./scenario.ts";

const CHANGE: Step = { type: "change" };
const RECONNECT: Step = { type: "reconnect" };
const UNLIMITED = { megabits: 0, roundTripMs: 0 };

const APPLICATIONS: readonly Scenario[] = [
  {
    ...DEFAULTS,
    name: "solr",
    about: "Solr nodes and clients read a large state.json after each change",
    placement: "leader",
    watchers: [{ clients: 1000, topics: [data(1, 700_000), list(300, 30)], registers: true }],
    warmSeconds: 5,
    steps: [CHANGE, { type: "kill", role: "leader", restarts: false }],
  },
  {
    ...DEFAULTS,
    name: "dubbo",
    about: "Dubbo consumers list the providers of a service again after each registration",
    link: { megabits: 10_000, roundTripMs: 2 },
    placement: "leader",
    sessionTimeoutMs: 18_000,
    watchers: [
      { clients: 2500, topics: [list(10_000, 24)], registers: true },
      { clients: 500, topics: [list(300, 600, 3)], registers: true },
    ],
    warmSeconds: 5,
    steps: [CHANGE, { type: "deploy" }, CHANGE],
  },
  {
    ...DEFAULTS,
    name: "helix",
    about: "Helix spectators watch every external view, and restore their watches after a failover",
    watchers: [{ clients: 102, topics: [data(5000, 1000, 100), list(100, 40)], registers: true }],
    steps: [CHANGE, { type: "kill", role: "follower", restarts: true }, CHANGE],
  },
  {
    ...DEFAULTS,
    name: "clickhouse",
    about: "ClickHouse replicas commit parts with multis, through a change of leader",
    watchers: [{ clients: 200, topics: [list(1000, 14)], registers: true }],
    loads: [
      { requests: "inserts", clients: 30, depth: 8 },
      { requests: "keeper-bench", clients: 10, depth: 8 },
    ],
    warmSeconds: 12,
    steps: [{ type: "hold", seconds: 10 }, { type: "kill", role: "leader", restarts: true }, CHANGE],
  },
  {
    ...DEFAULTS,
    name: "clickhouse-replicas",
    about: "ClickHouse's replicated tables lock, commit, replicate and clean up their parts",
    loads: [{ requests: "replicas", clients: 40, depth: 5 }],
    warmSeconds: 12,
    steps: [{ type: "hold", seconds: 10 }],
  },
  {
    ...DEFAULTS,
    name: "tls-storm",
    about: "distant clients with mutual TLS all reconnect at once",
    link: { megabits: 1000, roundTripMs: 150 },
    tls: true,
    sessionTimeoutMs: 18_000,
    watchers: [{ clients: 1200, topics: [data(1, 200)], registers: true }],
    warmSeconds: 2,
    steps: [RECONNECT, CHANGE],
  },
  {
    ...DEFAULTS,
    name: "observers",
    about: "clients with local sessions read from two observers, and one of those fails",
    link: { megabits: 1000, roundTripMs: 20 },
    observers: 2,
    watchers: [
      { clients: 2700, topics: [data(5, 10_000, 2)], registers: false },
      { clients: 300, topics: [list(200, 60)], registers: true },
    ],
    steps: [CHANGE, { type: "kill", role: "observer", restarts: false }, CHANGE],
  },
  {
    ...DEFAULTS,
    name: "curator",
    about: "Curator's caches follow a tree, and rebuild after a failover",
    link: { megabits: 1000, roundTripMs: 10 },
    caches: { clients: 20, topic: data(1000, 1000, 100) },
    warmSeconds: 5,
    steps: [CHANGE, { type: "kill", role: "leader", restarts: false }, CHANGE],
  },
  {
    ...DEFAULTS,
    name: "busy-storm",
    about: "sessions reconnect to servers that other clients keep busy",
    link: { megabits: 10_000, roundTripMs: 0 },
    sessionTimeoutMs: 18_000,
    watchers: [{ clients: 1500, topics: [data(1, 200)], registers: true }],
    loads: [{ requests: "lists", clients: 1200, depth: 1, size: 1000 }],
    warmSeconds: 5,
    steps: [{ type: "hold", seconds: 4 }, RECONNECT, CHANGE],
  },
];

const HERD_COST: Scenario = {
  ...DEFAULTS,
  name: "herd-cost",
  about: "the CPU time per reader when a herd reads a value or a list again",
  memoryMib: 4096,
  link: UNLIMITED,
  placement: "leader",
  sessionTimeoutMs: 40_000,
  watchers: [
    {
      clients: 1000,
      topics: [data(1, 100_000), data(1, 900_000), list(100, 600), list(1000, 600), list(1000, 24), list(10_000, 24)],
      registers: false,
    },
  ],
  warmSeconds: 12,
  steps: [{ type: "cost", seconds: 2 }],
};

const FLOODS: readonly Scenario[] = [
  flood({ requests: "reads", clients: 8, depth: 1000 }),
  flood({ requests: "writes", clients: 8, depth: 1000 }),
  flood({ requests: "large", clients: 4, depth: 8, size: 500_000 }),
  flood({ requests: "multis", clients: 1, depth: 10, size: 2000 }),
  flood({ requests: "lists", clients: 16, depth: 2, size: 50_000 }),
];

const LARGE = { ...DEFAULTS, memoryMib: 1024, link: UNLIMITED, sessionTimeoutMs: 40_000, warmSeconds: 0 };

const SIZES: readonly Scenario[] = [
  {
    ...LARGE,
    name: "many-znodes",
    about: "a follower restarts with a large tree",
    ballast: 300_000,
    steps: [{ type: "kill", role: "follower", restarts: true }],
  },
  {
    ...LARGE,
    name: "many-sessions",
    about: "one writer beside many idle sessions, which then all reconnect",
    watchers: [{ clients: 10_000, topics: [data(1, 200)], registers: true }],
    loads: [{ requests: "writes", clients: 1, depth: 1 }],
    steps: [{ type: "hold", seconds: 4 }, CHANGE, RECONNECT],
  },
  {
    ...LARGE,
    name: "many-watches",
    about: "a million watches, of which a tenth fire at once",
    watchers: [{ clients: 100, topics: [data(10_000, 100, 1000)], registers: false }],
    steps: [CHANGE, RECONNECT, CHANGE],
  },
  {
    ...LARGE,
    name: "many-children",
    about: "a very long list changes",
    watchers: [{ clients: 12, topics: [list(200_000, 12)], registers: false }],
    steps: [CHANGE, CHANGE],
  },
];

const GROUPS: Readonly<Record<string, readonly Scenario[]>> = {
  applications: APPLICATIONS,
  floods: FLOODS,
  sizes: SIZES,
  all: [...APPLICATIONS, HERD_COST, ...FLOODS, ...SIZES],
};

const ALL = GROUPS.all ?? [];

export const NAMES: readonly string[] = [...Object.keys(GROUPS), ...ALL.map(({ name }) => name)];

/** @param names - Of scenarios or groups. A scenario that is named twice is returned once. */
export function namedScenarios(names: readonly string[]): readonly Scenario[] {
  return [...new Set(names.flatMap((wanted) => GROUPS[wanted] ?? ALL.filter(({ name }) => name === wanted)))];
}

function flood(load: Load): Scenario {
  return {
    ...DEFAULTS,
    name: `flood-${load.requests}`,
    about: "quiet clients beside a flood of the leader",
    memoryMib: 1536,
    link: UNLIMITED,
    placement: "leader",
    loads: [load],
    warmSeconds: 20,
    steps: [{ type: "hold", seconds: 10 }],
  };
}
