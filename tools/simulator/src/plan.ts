/**
 * What one run does, as data: the ensemble, its limits, the kinds of faults and how often they occur (a swarm
 * configuration), and the schedule of faults. Everything follows from the seed, and nothing here runs anything. So a
 * failing plan can be printed, minimized and replayed.
 */
import type { Limits, MemberSpec, Timeouts } from "@rookery/consensus";
import { type Rates, type Stream, stream } from "@rookery/stage";
import { type LocalCommits, localCommitsOf } from "./local-commits.ts";
import { isQuorum } from "./quorum.ts";

/** One self-contained fault: removing it leaves the others unchanged. Times are in milliseconds. */
export type Fault = { readonly at: number } & (
  | { readonly kind: "crash"; readonly member: number; readonly downMs: number }
  /** The member crashes right after it has sent the next message of this type. */
  | { readonly kind: "crashAfter"; readonly member: number; readonly type: string; readonly downMs: number }
  | { readonly kind: "pause"; readonly member: number; readonly ms: number }
  /** The machine of each leader is suspended: its process is paused, and its clock stands still. */
  | { readonly kind: "suspend"; readonly ms: number }
  /** Nothing gets from `from` to `to`. With `loud`, both ends see the connection break at once. */
  | {
      readonly kind: "cut";
      readonly from: readonly number[];
      readonly to: readonly number[];
      readonly ms: number;
      readonly loud: number;
    }
  | { readonly kind: "flap"; readonly member: number; readonly peer: number; readonly ms: number }
  /** Everything that one member sends to the other arrives late, and in order. */
  | { readonly kind: "clog"; readonly member: number; readonly peer: number; readonly ms: number }
  | { readonly kind: "slowDisk"; readonly member: number; readonly ms: number; readonly factor: number }
  /** The member's disk completes no write until the time is over. Its process detects that it is unhealthy. */
  | { readonly kind: "hang"; readonly member: number; readonly ms: number }
  | { readonly kind: "storageFailure"; readonly member: number; readonly downMs: number }
  /** The data directory is emptied while the process is down. */
  | { readonly kind: "wipe"; readonly member: number; readonly downMs: number }
  /** The data directory is copied, and the copy put back `backMs` later. */
  | {
      readonly kind: "rollBack";
      readonly member: number;
      readonly backMs: number;
      readonly downMs: number;
      /** With 1, an empty disk that was vouched for takes its place meanwhile. */
      readonly replaced?: number;
    }
  /** A notification that nobody sent. It may claim that any member leads, or follows any other. */
  | {
      readonly kind: "forge";
      readonly member: number;
      readonly peer: number;
      readonly state: number;
      readonly leader: number;
      readonly established: number;
      readonly round: number;
      readonly vote: readonly number[];
    }
  /** `count` messages that once went from `peer` to `member` arrive again. */
  | { readonly kind: "replay"; readonly member: number; readonly peer: number; readonly count: number }
  /** The leader is asked to change the members to these. */
  | {
      readonly kind: "reconfigure";
      readonly voters: readonly number[];
      /** The weight of each of these voters. */
      readonly weights: readonly number[];
      readonly observers: readonly number[];
    }
  /**
   * A server without a vote comes back with an empty disk. If it ever had a vote, its operator vouches for the disk.
   */
  | { readonly kind: "renew"; readonly member: number; readonly downMs: number }
  /**
   * The disk is lost while the others can spare it, and the server comes back with an empty one. With 1, its operator
   * vouches for that one.
   */
  | { readonly kind: "empty"; readonly member: number; readonly downMs: number; readonly vouched: number }
  /** The disk that the member lost last is found again, and is put back. */
  | { readonly kind: "oldDisk"; readonly member: number; readonly downMs: number }
  /** The member is away for long. */
  | { readonly kind: "sleep"; readonly member: number; readonly downMs: number }
  /** The member is started with server lines that name nobody else, and after `ms` with its own again. */
  | { readonly kind: "alone"; readonly member: number; readonly ms: number }
  /** The leader hands over to this member. 0: the leader chooses. */
  | { readonly kind: "transfer"; readonly to: number }
  /** The leader transfers leadership and shuts down gracefully. */
  | { readonly kind: "drain"; readonly downMs: number }
);

export type FaultKind = Fault["kind"];

export const FAULT_KINDS: readonly FaultKind[] = [
  "crash",
  "crashAfter",
  "pause",
  "suspend",
  "cut",
  "flap",
  "clog",
  "slowDisk",
  "hang",
  "storageFailure",
  "wipe",
  "rollBack",
  "forge",
  "replay",
  "reconfigure",
  "renew",
  "empty",
  "oldDisk",
  "sleep",
  "alone",
  "transfer",
  "drain",
];

export interface Plan {
  readonly seed: number;
  readonly voters: number;
  readonly observers: number;
  /** The weight of each voter. */
  readonly weights: readonly number[];
  /** The group of each voter. 0 without groups. */
  readonly groups: readonly number[];
  readonly timeouts: Timeouts;
  readonly limits: Limits;
  /** The operator vouches for the empty disks of the first start. */
  readonly vouched: boolean;
  /** Server 1 was alone before, and has data. The others are new. */
  readonly grown?: boolean;
  /** That data was restored from a backup or imported: a state without a log, and no initial members. */
  readonly restored?: boolean;
  /** How many additional servers start as non-members. Such a run has reconfigs. Undefined: it has none. */
  readonly joiners?: number;
  /**
   * Disks are lost again and again. True: the leader gives their votes to the disks that take their place. False: that
   * is switched off.
   */
  readonly replaces?: boolean;
  /** An operator vouches for every empty disk. */
  readonly vouchesForAll?: boolean;
  /** Which followers commit without waiting for the leader's commit index. Undefined: none. */
  readonly localCommits?: LocalCommits;
  /** How long faults go on, in milliseconds. The quiet phase follows. */
  readonly faultMs: number;
  readonly network: Network;
  readonly disk: { readonly meanUs: number; readonly tearing: number };
  /** The fraction by which clocks may run fast or slow. */
  readonly drift: number;
  /** Effects are taken once per instant, and not once per input. */
  readonly turns: boolean;
  /** Messages and entries are frozen, so that code which changes one in place is found out. */
  readonly freeze: boolean;
  /** Messages pass through the format of the wire, as bytes. */
  readonly codec: boolean;
  readonly state: {
    readonly applyUs: number;
    /** After how many entries the state is made durable again. */
    readonly persistEvery: number;
    /** How many entries the log keeps before the durable state's index. */
    readonly keep: number;
    readonly snapshotMs: number;
  };
  readonly workload: {
    readonly proposeUs: number;
    readonly burst: number;
    readonly readUs: number;
    readonly bytes: number;
  };
  readonly quiet: {
    /** True heals every undamaged member, and false only a bare quorum. */
    readonly everybody: boolean;
    /**
     * What becomes of the others. They are down, cut off, cut off in one direction only, or have a link to only one
     * healed member.
     */
    readonly others: "down" | "cut" | "deaf" | "mute" | "partly";
    /** The disk of one healed member hangs all the same, if the others can do without that member. */
    readonly hung?: boolean;
  };
  readonly faults: readonly Fault[];
}

/**
 * Connections keep order, and lose nothing without breaking. Only `loss`, `duplication` and `reordering` can change
 * that.
 */
export interface Network extends Rates {
  /** These put D6 to the test: messages are lost, repeated and overtaken, and nobody notices. */
  readonly loss: number;
  readonly duplication: number;
  readonly reordering: number;
}

/** Whether a fault makes a disk lose what it had acknowledged. Such a member is no voter any more. */
export function damages(fault: Fault): boolean {
  return fault.kind === "wipe" || fault.kind === "rollBack";
}

export function specsOf(plan: Pick<Plan, "voters" | "observers" | "weights" | "groups">): MemberSpec[] {
  return Array.from({ length: plan.voters + plan.observers }, (_, at) => ({
    sid: at + 1,
    role: at < plan.voters ? ("participant" as const) : ("observer" as const),
    weight: at < plan.voters ? (plan.weights[at] ?? 1) : 1,
    group: at < plan.voters ? (plan.groups[at] ?? 0) : 0,
  }));
}

/** The servers that are no members at first. By their own lines some are observers. */
export function joinersOf({
  voters,
  observers,
  joiners = 0,
}: Pick<Plan, "voters" | "observers" | "joiners">): MemberSpec[] {
  return Array.from({ length: joiners }, (_, at) => {
    const sid = voters + observers + at + 1;
    return { sid, role: sid % 3 === 0 ? ("observer" as const) : ("participant" as const), weight: 1, group: 0 };
  });
}

/** The members that a leader is asked for. */
export function membersOf(fault: Extract<Fault, { kind: "reconfigure" }>): MemberSpec[] {
  const { voters, weights, observers } = fault;
  return [
    ...voters.map((sid, at) => ({ sid, role: "participant" as const, weight: weights[at] ?? 1, group: 0 })),
    ...observers.map((sid) => ({ sid, role: "observer" as const, weight: 1, group: 0 })),
  ].sort((a, b) => a.sid - b.sid);
}

/** A plan without its schedule. */
export type Shape = Omit<Plan, "faults">;

/** A family of plans that look for something in particular. */
export interface Swarm {
  /** Changes the plan that the seed has by itself. */
  readonly shape: (plan: Shape) => Shape;
  /**
   * The only kinds of faults that occur. The value is the mean time between two faults of the kind, in election
   * timeouts.
   */
  readonly every?: { readonly [kind in RatedKind]?: number };
  /** Every seed puts a disk back, and nothing else goes wrong. With "replaced", another disk has its place first. */
  readonly rollBack?: true | "replaced";
}

/** The plan of a seed, by itself or within a swarm. */
export function planOf(seed: number, swarm?: Swarm): Plan {
  const chance = stream(seed, "plan");
  const voters = chance.one([1, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7, 7]);
  const observers = chance.one([0, 0, 0, 0, 1, 1, 2, 3]);
  const { weights, groups } = quorumsOf(chance, voters);
  const electionMs = chance.one([200, 300, 500, 1000]);
  const timeouts: Timeouts = {
    heartbeatMs: Math.max(10, Math.floor(electionMs / 10)),
    electionMs,
    syncMs: electionMs * chance.one([2, 5, 10]),
    finalizeMs: Math.max(5, Math.floor(electionMs / 40)),
    notifyMs: Math.max(10, Math.floor(electionMs / 20)),
  };
  const tiny = chance.happens(0.4);
  const limits: Limits = {
    uncommittedEntries: tiny ? chance.one([1, 2, 5, 20]) : 4096,
    uncommittedBytes: tiny && chance.happens(0.5) ? 400 : 64 << 20,
    appendEntries: tiny ? chance.one([1, 2, 4, 64]) : 2048,
    appendBytes: tiny && chance.happens(0.5) ? 100 : 1 << 20,
    windowBytes: tiny && chance.happens(0.5) ? 400 : 8 << 20,
    windowEntries: tiny ? chance.one([1, 2, 8, 64]) : 16_384,
    tailEntries: chance.one([4, 16, 100, 65_536]),
    tailBytes: chance.happens(0.2) ? 1000 : 32 << 20,
    logReads: chance.one([1, 2]),
    snapshotSends: chance.one([1, 2]),
    pendingReads: tiny ? 4 : 65_536,
    counterMax: chance.happens(0.3) ? 15 : 0xffff_fff0,
    epochRows: chance.happens(0.15) ? 64 : 1024,
  };
  const unreliable = chance.happens(0.35);
  const network: Network = {
    leastUs: chance.one([50, 200, 1000]),
    meanUs: chance.one([100, 500, 2000, electionMs * 20]),
    breaking: chance.happens(0.25) ? chance.one([0.0005, 0.003, 0.01]) : 0,
    loss: unreliable && chance.happens(0.6) ? chance.one([0.005, 0.03, 0.15]) : 0,
    duplication: unreliable && chance.happens(0.6) ? chance.one([0.01, 0.1]) : 0,
    reordering: unreliable && chance.happens(0.6) ? chance.one([0.01, 0.1, 0.5]) : 0,
  };
  const faultMs = electionMs * chance.one([4, 6, 8, 12, 20]);
  let drawn: Shape = {
    seed,
    voters,
    observers,
    weights,
    groups,
    timeouts,
    limits,
    vouched: chance.happens(0.3),
    faultMs,
    network,
    disk: { meanUs: chance.one([200, 1000, 4000, electionMs * 20]), tearing: chance.happens(0.5) ? 0.3 : 0 },
    drift: chance.one([0, 0.001, 0.05]),
    turns: chance.happens(0.5),
    freeze: chance.happens(0.05),
    codec: stream(seed, "codec").happens(0.1),
    state: {
      applyUs: chance.one([0, 100, 2000, 20_000]),
      persistEvery: chance.one([1, 3, 10, 50, 1000]),
      keep: chance.one([0, 0, 2, 20, 1000]),
      snapshotMs: Math.ceil(electionMs * chance.one([0.01, 0.1, 1])),
    },
    workload: {
      proposeUs: (electionMs * 1000) / chance.one([4, 20, 50, 200]),
      burst: chance.one([1, 1, 3, 20]),
      readUs: (electionMs * 1000) / chance.one([2, 10, 50]),
      bytes: chance.one([8, 8, 40, 200]),
    },
    quiet: { everybody: chance.happens(0.4), others: chance.one(["down", "cut", "deaf", "mute"] as const) },
  };
  const edges = stream(seed, "edges");
  const partly = edges.happens(0.12);
  const hung = edges.happens(0.15);
  if (partly) drawn = { ...drawn, quiet: { ...drawn.quiet, everybody: false, others: "partly" } };
  if (hung) drawn = { ...drawn, quiet: { ...drawn.quiet, hung } };
  const localCommits = localCommitsOf(seed);
  if (localCommits !== undefined) drawn = { ...drawn, localCommits };
  const changing = stream(seed, "members");
  if (swarm === undefined && changing.happens(0.2)) drawn = changingMembers({ ...drawn, joiners: changing.below(4) });
  const disks = stream(seed, "replaced disks");
  if (swarm === undefined && disks.happens(0.25)) drawn = losingDisks(drawn, disks.happens(0.85));
  const plan = swarm === undefined ? drawn : swarm.shape(drawn);
  const rollBack = swarm === undefined || swarm.rollBack !== undefined ? rollBackOf(plan, swarm) : undefined;
  if (rollBack === undefined) return { ...plan, faults: faultsOf(plan, swarm) };
  // The members that have seen the acknowledgements must survive to report them, so no other fault occurs.
  return { ...plan, network: { ...network, breaking: 0, loss: 0, duplication: 0, reordering: 0 }, faults: [rollBack] };
}

/** Avoids the quiet phase `partly`: a member with a single link left may not learn the current configuration. */
export function changingMembers(plan: Shape): Shape {
  const { others } = plan.quiet;
  return { ...plan, quiet: { ...plan.quiet, others: others === "partly" ? "cut" : others } };
}

/** Disks are lost, and others take their place. */
export function losingDisks(plan: Shape, replaces: boolean): Shape {
  return { ...changingMembers(plan), replaces };
}

/** Puts a disk back to what it was a little before. One seed of thirty does that, and every seed of such a swarm. */
function rollBackOf(plan: Shape, swarm: Swarm | undefined): Fault | undefined {
  const chance = stream(plan.seed, "faults roll back");
  const specs = specsOf(plan);
  if (
    plan.voters < 3 ||
    plan.joiners !== undefined ||
    plan.replaces !== undefined ||
    !chance.happens(swarm === undefined ? 1 / 30 : 1)
  )
    return undefined;
  const member = 1 + chance.below(plan.voters);
  const rest = specs.filter(({ sid }) => sid !== member).map(({ sid }) => sid);
  if (!isQuorum(specs, rest)) return undefined;
  const election = plan.timeouts.electionMs;
  const at = chance.below(plan.faultMs - 2 * election);
  const fault = { kind: "rollBack" as const, at, member };
  const times = { backMs: 1 + chance.around(election / 2), downMs: 1 + chance.around(election) };
  return swarm?.rollBack === "replaced" ? { ...fault, ...times, replaced: 1 } : { ...fault, ...times };
}

function quorumsOf(chance: Stream, voters: number): { weights: number[]; groups: number[] } {
  const ones = Array.from({ length: voters }, () => 1);
  const none = Array.from({ length: voters }, () => 0);
  if (voters < 3 || !chance.happens(0.12)) return { weights: ones, groups: none };
  if (chance.happens(0.5)) {
    // Voter 1 keeps its weight, so that there is at least one candidate.
    const weights = ones.map((one, at) => (at === 0 ? one : chance.one([0, 1, 1, 2, 3])));
    return { weights, groups: none };
  }
  return { weights: ones, groups: none.map((_, at) => 1 + (at % 3)) };
}

type RatedKind = Exclude<FaultKind, "wipe" | "rollBack">;

/** How many of all seeds have this kind of fault, and the mean time between two such faults, in election timeouts. */
const RATES: Readonly<Record<RatedKind, { readonly share: number; readonly every: readonly number[] }>> = {
  crash: { share: 0.6, every: [0.7, 2, 6] },
  crashAfter: { share: 0.35, every: [1, 3] },
  pause: { share: 0.35, every: [1, 4] },
  suspend: { share: 0, every: [2] },
  cut: { share: 0.5, every: [1, 3, 6] },
  flap: { share: 0.3, every: [0.5, 2] },
  clog: { share: 0.35, every: [0.5, 2] },
  slowDisk: { share: 0.25, every: [3, 6] },
  hang: { share: 0.15, every: [3, 8] },
  storageFailure: { share: 0.15, every: [4, 10] },
  forge: { share: 0.15, every: [0.02, 0.1, 0.5] },
  replay: { share: 0.3, every: [0.1, 0.5] },
  reconfigure: { share: 1, every: [0.3, 1, 3] },
  renew: { share: 0.5, every: [1, 3] },
  empty: { share: 1, every: [1, 2, 5] },
  oldDisk: { share: 0.3, every: [2, 5] },
  sleep: { share: 0.3, every: [4, 10] },
  alone: { share: 0.2, every: [4, 10] },
  transfer: { share: 0.35, every: [1, 4] },
  drain: { share: 0.25, every: [3, 8] },
};

const CRASH_POINTS = ["newEpoch", "ackEpoch", "append", "appendAck", "heartbeat", "join", "transferLead", "hail"];

function faultsOf(plan: Shape, swarm: Swarm | undefined): Fault[] {
  const { seed, faultMs, voters } = plan;
  const election = plan.timeouts.electionMs;
  const members = Array.from({ length: voters + plan.observers + (plan.joiners ?? 0) }, (_, at) => at + 1);
  const faults: Fault[] = [];
  for (const [kind, { share, every }] of Object.entries(RATES)) {
    if ((kind === "reconfigure" || kind === "renew") && plan.joiners === undefined) continue;
    const pinned = swarm?.every?.[kind as RatedKind];
    if (DISK_KINDS.includes(kind) && plan.replaces === undefined && pinned === undefined) continue;
    const chance = stream(seed, `faults ${kind}`);
    if (!chance.happens(swarm?.every === undefined ? share : Number(pinned !== undefined))) continue;
    const mean = (pinned ?? chance.one(every)) * election;
    const length = chance.one([0.1, 0.5, 2]) * election;
    const make = makers[kind as RatedKind];
    for (let at = chance.around(mean); at < faultMs; at += 1 + chance.around(mean)) {
      const fault = make(at, 1 + chance.around(length), chance, members, voters);
      if (fault !== undefined) faults.push(fault);
    }
  }
  // Only one disk has the data, and it cannot be spared.
  if (plan.grown !== true && plan.joiners === undefined && plan.replaces === undefined) faults.push(...damageOf(plan));
  return faults.sort((a, b) => a.at - b.at);
}

/** The faults of runs in which disks are lost again and again. */
const DISK_KINDS: readonly string[] = ["empty", "oldDisk", "sleep", "alone"];

/** Corrupts so few disks that the other voters are still a quorum. An ensemble cannot survive more. */
function damageOf(plan: Shape): Fault[] {
  const chance = stream(plan.seed, "faults damage");
  if (!chance.happens(0.25)) return [];
  const specs = specsOf(plan);
  const victims: number[] = [];
  for (const { sid } of chance.some(specs, specs.length)) {
    const rest = specs.filter((spec) => spec.sid !== sid && !victims.includes(spec.sid)).map((spec) => spec.sid);
    if (chance.happens(0.5) && isQuorum(specs, rest)) victims.push(sid);
  }
  const election = plan.timeouts.electionMs;
  return victims.map((member) => ({
    kind: "wipe" as const,
    at: chance.happens(0.3) ? chance.below(2 * election) : chance.below(plan.faultMs),
    member,
    downMs: 1 + chance.around(election),
  }));
}

type Maker = (at: number, ms: number, chance: Stream, members: readonly number[], voters: number) => Fault | undefined;

const makers: Readonly<Record<RatedKind, Maker>> = {
  crash: (at, downMs, chance, members) => ({ kind: "crash", at, member: chance.one(members), downMs }),
  crashAfter: (at, downMs, chance, members) => ({
    kind: "crashAfter",
    at,
    member: chance.one(members),
    type: chance.one(CRASH_POINTS),
    downMs,
  }),
  pause: (at, ms, chance, members) => ({ kind: "pause", at, member: chance.one(members), ms }),
  suspend: (at, ms) => ({ kind: "suspend", at, ms: 4 * ms }),
  cut: (at, ms, chance, members) => {
    const from = chance.some(members, chance.between(1, Math.max(1, members.length - 1)));
    const others = members.filter((sid) => !from.includes(sid));
    const to = chance.happens(0.7) ? others : chance.some(members, chance.between(1, members.length));
    const cut = { kind: "cut" as const, at, from, to, ms, loud: chance.below(2) };
    return to.length === 0 ? undefined : cut;
  },
  flap: (at, ms, chance, members) => {
    const [member, peer] = pair(chance, members);
    return { kind: "flap", at, member, peer, ms: Math.ceil(ms / 4) };
  },
  clog: (at, ms, chance, members) => {
    const [member, peer] = pair(chance, members);
    return { kind: "clog", at, member, peer, ms };
  },
  slowDisk: (at, ms, chance, members) => ({
    kind: "slowDisk",
    at,
    member: chance.one(members),
    ms,
    factor: chance.one([5, 50, 500]),
  }),
  hang: (at, ms, chance, members) => ({ kind: "hang", at, member: chance.one(members), ms: 4 * ms }),
  storageFailure: (at, downMs, chance, members) => ({
    kind: "storageFailure",
    at,
    member: chance.one(members),
    downMs,
  }),
  forge: (at, _, chance, members, voters) => {
    const [member, peer] = pair(chance, members);
    return {
      kind: "forge",
      at,
      member,
      peer,
      state: chance.below(3),
      leader: chance.happens(0.7) ? peer : 1 + chance.below(voters),
      established: chance.below(2),
      round: chance.happens(0.9) ? chance.below(30) : chance.below(100_000),
      vote: [chance.below(20), chance.below(40), 0, 1 + chance.below(voters)],
    };
  },
  replay: (at, _, chance, members) => {
    const [member, peer] = pair(chance, members);
    return { kind: "replay", at, member, peer, count: chance.between(1, 8) };
  },
  reconfigure: (at, _, chance, members) => {
    const voters = chance.some(members, chance.between(1, Math.min(5, members.length)));
    const observers = members.filter((sid) => !voters.includes(sid) && chance.happens(0.3));
    const weighted = chance.happens(0.15);
    // One voter has a weight in any case.
    const weights = voters.map((_, index) => (weighted && index > 0 ? chance.one([0, 1, 1, 2, 3]) : 1));
    return { kind: "reconfigure", at, voters, weights, observers };
  },
  renew: (at, downMs, chance, members) => ({ kind: "renew", at, member: chance.one(members), downMs }),
  empty: (at, ms, chance, members) => ({
    kind: "empty",
    at,
    member: chance.one(members),
    // Some disks are replaced at once, and some much later.
    downMs: chance.one([1, ms, 4 * ms]),
    vouched: Number(chance.happens(0.2)),
  }),
  oldDisk: (at, downMs, chance, members) => ({ kind: "oldDisk", at, member: chance.one(members), downMs }),
  sleep: (at, ms, chance, members) => ({ kind: "sleep", at, member: chance.one(members), downMs: 8 * ms }),
  alone: (at, ms, chance, members) => ({ kind: "alone", at, member: chance.one(members), ms }),
  transfer: (at, _, chance, _members, voters) => ({
    kind: "transfer",
    at,
    to: chance.happens(0.5) ? 0 : 1 + chance.below(voters),
  }),
  drain: (at, downMs) => ({ kind: "drain", at, downMs }),
};

/** Two different members. In an ensemble of one, twice the same member. */
function pair(chance: Stream, members: readonly number[]): [number, number] {
  const first = chance.one(members);
  const others = members.filter((sid) => sid !== first);
  return [first, others.length === 0 ? first : chance.one(others)];
}
