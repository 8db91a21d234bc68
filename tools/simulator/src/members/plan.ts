/**
 * The plan of a run, as data. It is drawn from the seed before the run begins, so a run can be printed, minimized and
 * replayed.
 */
import type { Limits } from "@rookery/consensus";
import type { Bounds, ServerOptions } from "@rookery/server/internal";
import { type Stream, stream } from "@rookery/stage";
import type { Lane } from "@rookery/storage";
import type { MeshPlan } from "../sockets/mesh.ts";
import type { ConnectionFault } from "../sockets/network.ts";
import type { NetworkRates } from "../sockets/pipe.ts";
import type { FileLogPlan } from "./file-log.ts";

interface LinksFault {
  readonly peer?: number;
  readonly member: number;
  readonly direction: "in" | "out" | "both";
  readonly ms: number;
}

/** Member 0 means the leader at the time of the fault. */
export type MemberFault = { readonly atMs: number } & (
  | { readonly kind: "crash"; readonly member: number; readonly downMs: number }
  /** The member, or all members, lose power as soon as that member writes to its log. */
  | { readonly kind: "powerCut"; readonly member: number; readonly all: boolean; readonly downMs: number }
  | { readonly kind: "restart"; readonly member: number; readonly downMs: number }
  | { readonly kind: "pause"; readonly member: number; readonly ms: number }
  | {
      readonly kind: "cut";
      readonly from: readonly number[];
      readonly to: readonly number[];
      readonly ms: number;
      readonly loud: boolean;
    }
  | { readonly kind: "isolate"; readonly member: number; readonly ms: number; readonly loud: boolean }
  /** The member and the observers are cut off from the other voters. */
  | { readonly kind: "strand"; readonly member: number; readonly ms: number; readonly loud: boolean }
  /** `peer` may be 0 too. */
  | { readonly kind: "flap"; readonly member: number; readonly peer: number; readonly ms: number }
  | { readonly kind: "clog"; readonly member: number; readonly peer: number; readonly ms: number }
  /** These two strike the member's link to `peer`, or else all its links, in the given direction. */
  | ({ readonly kind: "wrongMtu"; readonly bytesMax: number } & LinksFault)
  | ({ readonly kind: "narrow"; readonly bytesPerMs: number } & LinksFault)
  /** A new client writes once. With `withinMs`, it retries at the leader, and must succeed within that time. */
  | { readonly kind: "largeWrite"; readonly member: number; readonly bytes: number; readonly withinMs?: number }
  | { readonly kind: "breakBulk"; readonly member: number; readonly peer: number }
  /** Strikes one connection, in the direction from `member` to `peer`. Either may be 0. */
  | ({ readonly kind: "connection"; readonly member: number; readonly peer: number } & ConnectionFault)
  /** The member is killed again whenever it has run for `upMs`. */
  | { readonly kind: "crashLoop"; readonly member: number; readonly upMs: number; readonly ms: number }
  | { readonly kind: "slowDisk"; readonly member: number; readonly factor: number; readonly ms: number }
  | { readonly kind: "hangDisk"; readonly member: number; readonly ms: number }
  | { readonly kind: "storageFailure"; readonly member: number; readonly lane: Lane; readonly downMs: number }
  | { readonly kind: "space"; readonly member: number; readonly space: "low" | "none"; readonly ms: number }
  | { readonly kind: "mostFull"; readonly first: number; readonly space: "low" | "none"; readonly ms: number }
  | { readonly kind: "wipe"; readonly member: number; readonly downMs: number }
  /** The disk is lost while the others can spare it. The server comes back with an empty one, and nobody helps. */
  | { readonly kind: "empty"; readonly member: number; readonly downMs: number }
  /** While votes go by id, a voter gets an empty disk, and an operator vouches for it. */
  | { readonly kind: "vouch"; readonly member: number; readonly downMs: number }
  /** The member is started with lines that name nobody else, and after `ms` with its own again. */
  | { readonly kind: "alone"; readonly member: number; readonly ms: number }
  | { readonly kind: "rollBack"; readonly member: number; readonly backMs: number; readonly downMs: number }
  | { readonly kind: "clockJump"; readonly member: number; readonly ms: number }
  /** An operator asks any member for these voters and observers. */
  | { readonly kind: "reconfigure"; readonly voters: readonly number[]; readonly observers: readonly number[] }
  | { readonly kind: "transfer"; readonly member: number }
  /**
   * The member's clients resume their sessions elsewhere. Their old connections stay open, and deliver what was sent.
   * `closes`: they then close their sessions.
   */
  | { readonly kind: "clientsMove"; readonly member: number; readonly closes?: boolean }
  | { readonly kind: "clientsCrash"; readonly member: number; readonly silent: boolean }
  | { readonly kind: "clientCrash"; readonly client: number; readonly silent: boolean }
  | { readonly kind: "clientSever"; readonly client: number; readonly silent: boolean }
);

export interface OverloadPlan {
  /** How many clients flood, how many requests each keeps in flight, and how many operations a multi has. */
  readonly floods: number;
  readonly pipeline: number;
  readonly operations: number;
}

export interface LinkPlan {
  readonly bytesPerMs: number;
  /** The server's CPU time for a call that sends, and for each KiB in it. */
  readonly callUs: number;
  readonly kibibyteUs: number;
}

export interface FleetPlan {
  readonly herd: number;
  /** How many large values there are, and their length. */
  readonly values: number;
  readonly valueBytes: number;
  readonly link: LinkPlan;
  /** The mean time of the authentication provider. Undefined: nobody authenticates. */
  readonly providerUs: number | undefined;
  /** The limits per client. */
  readonly limits: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly options: Partial<ServerOptions>;
}

export interface TolerancePlan {
  /** When voters are stopped. `isCalm`: nothing else is wrong then. */
  readonly trials: readonly { readonly atMs: number; readonly isCalm: boolean }[];
}

export interface MembersPlan {
  readonly seed: number;
  readonly voters: number;
  readonly observers: number;
  /** How many servers run that are no members at first. The members change in such a run. Undefined: they stay. */
  readonly joiners?: number;
  /** New disks take the place of lost ones without help. */
  readonly replaces?: boolean;
  /** Clients flood the ensemble, during the other faults and after them. */
  readonly overload?: OverloadPlan;
  /** A herd of clients reads large replies, through the admission gates. */
  readonly fleet?: FleetPlan;
  /** As many voters are stopped as the failure tolerance allows. Undefined: the servers send no reports for it. */
  readonly tolerance?: TolerancePlan;
  /** Only the leader changes, so no client of a running server may lose its connection. */
  readonly keepsClients?: boolean;
  /** The clients only read, so the disks have nothing to write. */
  readonly isIdle?: boolean;
  /** Every other client sends all requests of a connection with one xid. No disk may be full in such a run. */
  readonly repeatsXids?: boolean;
  /** The length of the clients' values. Undefined: a few bytes. */
  readonly valueBytes?: number;
  /** The one server has no server lines. */
  readonly isStandalone?: boolean;
  readonly tickMs: number;
  readonly electionMs: number;
  readonly peers: MeshPlan;
  /**
   * Only a write of ordinary size through a working quorum meets `commit-bound`, and the mesh pads its messages. Plans
   * whose faults treat all sizes alike do without, so that their seeds keep the order of events that found their bugs.
   */
  readonly probesWrites?: boolean;
  /**
   * The probes do not pause after a write. A slow leader may take nearly `syncLimit` for a probe's session and again
   * for its write (§6.3), so `commit-bound` has no time to spare in which nobody tries to write.
   */
  readonly probesSteadily?: boolean;
  /** The story of the swarm `connections` gets no further faults. */
  readonly isCalm?: boolean;
  readonly network: NetworkRates;
  readonly disk: { readonly leastUs: number; readonly meanUs: number };
  /** All disks take so long for a flush during the faults, and a quorum runs. It must commit nevertheless. */
  readonly slowFlushMs?: number;
  /** How many appends a disk flushes at the same time. They end in any order. Undefined: one. */
  readonly appendsMax?: number;
  /** The log is the real one, in files. Undefined: it is that of the memory engine. */
  readonly fileLog?: FileLogPlan;
  /**
   * States turn cold and warm by turns, and a prefetch takes so many microseconds on average. Undefined: they are
   * always warm.
   */
  readonly prefetchUs?: number;
  readonly logEntriesKept: number;
  /** How often members write their states in addition to what they do by themselves, in milliseconds. 0: never. */
  readonly commitMs: number;
  readonly limits: Partial<Limits>;
  /** The members' queue bounds, far below the defaults. `outstandingLimit` applies to all clients together. */
  readonly bounds: Partial<Bounds>;
  readonly outstandingLimit: number;
  readonly clients: number;
  /** How many requests a client has under way at a time, and its mean pause between two requests, in microseconds. */
  readonly pipeline: number;
  readonly thinkUs: number;
  /** Timeout of the sessions, in ticks. */
  readonly sessionTicks: number;
  /** That of a session which has not been resumed yet. Undefined: the same. */
  readonly firstSessionTicks?: number;
  /** Sessions begin as local ones, and the clients upgrade them. */
  readonly hasLocalSessions?: boolean;
  readonly faultsMs: number;
  readonly faults: readonly MemberFault[];
}

const KINDS = [
  "crash",
  "crash",
  "restart",
  "pause",
  "cut",
  "isolate",
  "flap",
  "clog",
  "breakBulk",
  "slowDisk",
  "storageFailure",
  "space",
  "wipe",
  "rollBack",
  "clockJump",
  "clientCrash",
  "clientSever",
] as const;

/** Seeds up to this one have no reconfigs. Tests and mutations depend on their plans. */
const STATIC_SEEDS = 1000;

/**
 * @param edges - Adds small bounds, hanging disks and changes of the members. Without them, a seed has the same plan as
 *   before these were added.
 */
export function membersPlanOf(seed: number, edges = true): MembersPlan {
  const plan = unloadedPlanOf(seed, edges);
  return edges ? withRepeatedXids(withColdStates(withFileLog(withOverload(plan)))) : plan;
}

/** A write that is refused for lack of disk space leaves a gap, after which the checker could not match the entries. */
function withRepeatedXids(plan: MembersPlan): MembersPlan {
  const hasSpace = plan.fileLog === undefined && !plan.faults.some((fault) => "space" in fault);
  return { ...plan, repeatsXids: hasSpace && stream(plan.seed, "repeated xids").happens(0.5) };
}

/** The swarm `standalone`: one server, which is paused for longer than its election timeout, again and again. */
export function standalonePlanOf(seed: number): MembersPlan {
  const drawn = membersPlanOf(1 + (seed % STATIC_SEEDS));
  const chance = stream(seed, "standalone plan");
  const faults = drawn.faults.flatMap((fault): MemberFault[] => {
    if (!STANDALONE_KINDS.includes(fault.kind)) return [];
    return ["member" in fault ? { ...fault, member: 1 } : fault];
  });
  for (let atMs = chance.between(500, 2000); atMs < drawn.faultsMs; atMs += chance.between(2600, 4000))
    faults.push({ atMs, kind: "pause", member: 1, ms: chance.between(2100, 2500) });
  const alone = { voters: 1, observers: 0, isStandalone: true };
  // The checker reads what a start has replayed from the log.
  return { ...drawn, ...alone, seed, tickMs: 400, sessionTicks: 20, logEntriesKept: 100_000, faults };
}

const STANDALONE_KINDS: readonly MemberFault["kind"][] = [
  "crash",
  "restart",
  "pause",
  "slowDisk",
  "hangDisk",
  "space",
  "clockJump",
  "clientCrash",
  "clientSever",
];

function unloadedPlanOf(seed: number, edges: boolean): MembersPlan {
  const still = staticPlanOf(seed, edges);
  if (!edges || seed <= STATIC_SEEDS) return still;
  const plan = { ...still, limits: withLongEpochs(still.limits), appendsMax: seed % 2 === 1 ? 3 : 1 };
  const chance = stream(seed, "changes");
  const changing = chance.happens(0.25) ? changingPlan(plan, chance, chance.below(3)) : plan;
  const disks = stream(seed, "lost disks");
  if (disks.happens(0.35)) return losingPlan(changing, disks);
  const upgrades = stream(seed, "upgrades");
  return changing === plan && upgrades.happens(0.2) ? vouchingPlan(plan, upgrades) : changing;
}

/** Seeds from 4000 to 4999 have cold states. The others keep their plans, since tests and mutations name them. */
function withColdStates(plan: MembersPlan): MembersPlan {
  if (plan.seed < 4000 || plan.seed >= 5000) return plan;
  return { ...plan, prefetchUs: stream(plan.seed, "cold states").one([100, 2000]) };
}

/**
 * Two seeds in ten have the real log, with small segments and further power cuts. Their snapshots come in many chunks.
 */
function withFileLog(plan: MembersPlan): MembersPlan {
  if (plan.seed < 3000 || (plan.seed % 10 !== 0 && plan.seed % 10 !== 7)) return plan;
  const chance = stream(plan.seed, "file log");
  const fileLog = {
    segmentBytes: chance.one([16, 64]) << 10,
    bytesMax: chance.one([64 << 10, 1 << 30]),
    hasSideFiles: plan.seed % 10 === 7,
  };
  // A copy of a disk has no log files. And only servers that stay up can recognise an older disk.
  const faults: MemberFault[] = plan.faults.filter(({ kind }) => kind !== "rollBack");
  const members = plan.voters + plan.observers;
  for (let atMs = chance.around(800); atMs < plan.faultsMs; atMs += 1 + chance.around(800)) {
    const member = chance.between(0, members);
    faults.push({ atMs, kind: "powerCut", member, all: chance.happens(0.3), downMs: chance.one([1, 50, 400]) });
  }
  // A full disk can end a transfer of many chunks midway. The pause after that shrinks like the other timeouts.
  const bounds = { ...plan.bounds, snapshotChunkBytes: chance.one([200, 2000]), snapshotStalledMs: 3000 };
  return { ...plan, fileLog, bounds, faults };
}

/** One seed in ten has overload. The others keep their plans, since tests and mutations name them. */
function withOverload(plan: MembersPlan): MembersPlan {
  if (plan.seed < 2000 || plan.seed % 10 !== 8) return plan;
  const chance = stream(plan.seed, "overload plan");
  const overload = {
    floods: chance.between(2, 4),
    pipeline: chance.one([8, 24]),
    operations: chance.one([2, 6]),
  };
  // The floods fill either the scheduler's windows or the log's capacity.
  const hasWindows = chance.happens(0.5);
  return {
    ...plan,
    overload,
    faultsMs: Math.min(plan.faultsMs, 6000),
    disk: { leastUs: 2000, meanUs: 8000 },
    limits: hasWindows ? plan.limits : { ...plan.limits, uncommittedEntries: 2 },
    bounds: hasWindows ? { ...plan.bounds, sessionCostMax: chance.one([1, 8]), allCostMax: 12 } : plan.bounds,
  };
}

/** An operator replaces disks one after the other and vouches for them, amid the other faults. */
function vouchingPlan(plan: MembersPlan, chance: Stream): MembersPlan {
  const untilMs = chance.between(plan.faultsMs / 2, plan.faultsMs);
  const replacements: MemberFault[] = [];
  for (let atMs = 500; atMs < untilMs; atMs += 1 + chance.around(400))
    replacements.push({ atMs, kind: "vouch", member: chance.between(1, plan.voters), downMs: chance.one([1, 400]) });
  const faults = plan.faults.filter(({ kind }) => kind !== "wipe" && kind !== "rollBack");
  return { ...plan, replaces: true, faults: [...faults, ...replacements] };
}

/** Disks are lost again and again. In some runs server 1 begins alone, and the others are added later. */
function losingPlan(given: MembersPlan, chance: Stream): MembersPlan {
  const founded = { ...given, voters: 1, observers: 0 };
  const others = given.voters + given.observers + (given.joiners ?? 0) - 1;
  const plan = chance.happens(0.3) ? changingPlan(founded, chance, others) : given;
  const sids = Array.from({ length: plan.voters + plan.observers + (plan.joiners ?? 0) }, (_, at) => at + 1);
  const losses: MemberFault[] = [];
  const meanMs = chance.one([500, 1500]);
  for (let atMs = 800 + chance.around(meanMs); atMs < plan.faultsMs; atMs += 1 + chance.around(meanMs)) {
    const member = chance.one(sids);
    const kind = chance.one(["empty", "empty", "empty", "empty", "crash", "alone"] as const);
    // While a server is down, the members may change several times, and the log may be trimmed past what it needs.
    if (kind === "crash") losses.push({ atMs, kind, member, downMs: 5000 });
    else if (kind === "alone") losses.push({ atMs, kind, member, ms: 1000 });
    else losses.push({ atMs, kind: "empty", member, downMs: chance.one([1, 400, 3000]) });
  }
  const faults = plan.faults.filter(({ kind }) => kind !== "wipe" && kind !== "rollBack");
  return { ...plan, replaces: true, faults: [...faults, ...losses] };
}

/** Operators ask for other members again and again. */
function changingPlan(plan: MembersPlan, chance: Stream, joiners: number): MembersPlan {
  const sids = Array.from({ length: plan.voters + plan.observers + joiners }, (_, at) => at + 1);
  const changes: MemberFault[] = [];
  const meanMs = chance.one([300, 1000]);
  for (let atMs = 500 + chance.around(meanMs); atMs < plan.faultsMs; atMs += 1 + chance.around(meanMs)) {
    const voters = chance.some(sids, chance.between(2, Math.min(5, sids.length)));
    const observers = sids.filter((sid) => !voters.includes(sid) && chance.happens(0.3));
    changes.push({ atMs, kind: "reconfigure", voters, observers });
  }
  // Which disks may be corrupted depends on who votes, so they stay intact here.
  const faults = plan.faults.filter(({ kind }) => kind !== "wipe" && kind !== "rollBack");
  return { ...plan, joiners, faults: [...faults, ...changes] };
}

/**
 * Each new epoch cancels a snapshot that is being made for a new or returning server. Epochs of 60 entries last 50 ms
 * under load, and would leave it no time to get the full state. Tier 1 has epochs of 15 entries.
 */
function withLongEpochs(limits: Partial<Limits>): Partial<Limits> {
  return limits.counterMax === undefined ? limits : { ...limits, counterMax: Math.max(limits.counterMax, 1000) };
}

function staticPlanOf(seed: number, edges: boolean): MembersPlan {
  const chance = stream(seed, "members plan");
  const voters = chance.one([3, 3, 3, 5]);
  const observers = chance.happens(0.35) ? chance.between(1, 2) : 0;
  const tickMs = chance.one([100, 200, 400]);
  const electionMs = chance.one([200, 400, 800]);
  const faultsMs = chance.one([3000, 6000, 12_000]);
  const clients = chance.between(2, 8);
  const count = voters + observers;
  const limits: { -readonly [K in keyof Limits]?: Limits[K] } = {};
  if (chance.happens(0.4)) limits.counterMax = chance.one([60, 200, 1000]);
  if (chance.happens(0.4)) limits.tailEntries = chance.one([16, 100]);
  if (chance.happens(0.3)) limits.appendEntries = chance.one([1, 4, 16]);
  if (chance.happens(0.2)) limits.windowEntries = chance.one([16, 64]);
  const small = stream(seed, "small bounds");
  const faults = faultsOf(stream(seed, "member faults"), faultsMs, voters, count, clients);
  if (edges && small.happens(0.5)) limits.uncommittedEntries = small.one([2, 10, 50]);
  if (edges && small.happens(0.3)) limits.uncommittedBytes = small.one([400, 2000, 20_000]);
  return {
    seed,
    voters,
    observers,
    tickMs,
    electionMs,
    peers: meshPlanOf(chance, stream(seed, "mesh plan"), electionMs),
    network: {
      leastUs: chance.between(20, 200),
      meanUs: chance.one([50, 300, 3000]),
      breaking: chance.happens(0.3) ? 0.0005 : 0,
    },
    disk: { leastUs: chance.between(10, 100), meanUs: chance.one([50, 500, 5000]) },
    logEntriesKept: chance.one([0, 20, 200, 100_000]),
    commitMs: chance.one([0, 100, 700]),
    limits,
    bounds: edges ? boundsOf(small, stream(seed, "early messages"), stream(seed, "decided in a turn")) : {},
    outstandingLimit: edges ? small.one([1, 5, 1000, 1000]) : 1000,
    clients,
    pipeline: chance.one([1, 4, 16]),
    // With more clients, each one pauses longer. Otherwise most of a run would be clients' work.
    thinkUs: chance.one([1000, 5000, 15_000]) * clients,
    sessionTicks: chance.one([2, 5, 10]),
    faultsMs,
    faults: edges
      ? [
          ...faults,
          ...hangsOf(stream(seed, "hanging disks"), faultsMs, count),
          ...fullsOf(stream(seed, "full disks"), faultsMs, voters),
          ...connectionFaultsOf(stream(seed, "connection faults"), faultsMs, count),
          ...crashLoopsOf(stream(seed, "crash loops"), faultsMs, count, electionMs),
        ]
      : faults,
  };
}

/** At the default election timeout, a second is half of it. Operators also set longer and shorter timeouts. */
function meshPlanOf(plan: Stream, chance: Stream, electionMs: number): MeshPlan {
  const hasSmallQueues = plan.happens(0.1);
  return {
    secondMs: electionMs * chance.one([0.5, 0.5, 0.5, 0.2]),
    congestedBytes: hasSmallQueues ? 200 : chance.one([4000, 1 << 20]),
    kernelBytes: hasSmallQueues ? 500 : chance.one([4000, 200_000]),
  };
}

/** Single connections stall, break or are refused, while the others between the same servers work. */
export function connectionFaultsOf(chance: Stream, faultsMs: number, count: number, share = 0.5): MemberFault[] {
  if (!chance.happens(share)) return [];
  const faults: MemberFault[] = [];
  const meanMs = chance.one([200, 1000]);
  for (let atMs = chance.around(meanMs); atMs < faultsMs; atMs += 1 + chance.around(meanMs)) {
    const ends = [chance.happens(0.7) ? 0 : chance.between(1, count), chance.between(1, count)] as const;
    const [member, peer] = chance.happens(0.5) ? ends : [ends[1], ends[0]];
    faults.push({
      atMs,
      kind: "connection",
      member,
      peer,
      action: chance.one(["stall", "stall", "stall", "reset", "halfOpen", "refuse"]),
      plane: chance.one(["control", "control", "pulse", "bulk"]),
      afterMessages: chance.below(6),
      ms: 1 + chance.around(chance.one([30, 300, 1500])),
    });
  }
  return faults;
}

function crashLoopsOf(chance: Stream, faultsMs: number, count: number, electionMs: number): MemberFault[] {
  if (!chance.happens(0.1)) return [];
  const upMs = electionMs * chance.one([0.1, 0.5, 2]);
  return [{ atMs: chance.between(500, 2000), kind: "crashLoop", member: chance.between(1, count), upMs, ms: faultsMs }];
}

/** Disks that complete no write for a while. No other fault does that. */
function hangsOf(chance: Stream, faultsMs: number, count: number): MemberFault[] {
  if (!chance.happens(0.3)) return [];
  return Array.from({ length: chance.between(1, 3) }, () => ({
    atMs: chance.between(500, faultsMs),
    kind: "hangDisk" as const,
    member: chance.happens(0.5) ? 0 : chance.between(1, count),
    ms: chance.one([300, 2000, 6000]),
  }));
}

/** Times in which most voters' disks are nearly full, or full, together. */
function fullsOf(chance: Stream, faultsMs: number, voters: number): MemberFault[] {
  if (!chance.happens(0.2)) return [];
  return Array.from({ length: chance.between(1, 3) }, () => ({
    atMs: chance.between(500, faultsMs),
    kind: "mostFull" as const,
    first: chance.below(voters),
    space: chance.one(["low", "low", "none"] as const),
    ms: chance.one([300, 2000, 6000]),
  }));
}

function boundsOf(small: Stream, early: Stream, decided: Stream): Partial<Bounds> {
  const bounds: { -readonly [K in keyof Bounds]?: Bounds[K] } = {};
  if (small.happens(0.3)) bounds.waitingMax = small.one([1, 2, 8]);
  if (small.happens(0.2)) bounds.heldBytesMax = small.one([1, 100]);
  if (small.happens(0.3)) bounds.forwardedBytesMax = small.one([1, 200]);
  if (small.happens(0.3)) bounds.uncommittedBytesMax = small.one([1, 500]);
  if (small.happens(0.3)) bounds.undecidedMax = small.one([0, 4]);
  if (small.happens(0.3)) bounds.undecidedBytesMax = small.one([1, 1000]);
  if (small.happens(0.4)) bounds.dirtyMax = small.one([1, 10, 40]);
  if (small.happens(0.2)) bounds.dirtyBytesMax = small.one([1, 2000]);
  if (small.happens(0.3)) bounds.step = small.one([1, 3, 20]);
  if (early.happens(0.3)) bounds.earlyMax = early.one([0, 1, 5]);
  if (decided.happens(0.3)) bounds.decidedMax = decided.one([1, 5]);
  // A state commit must start before the members stop applying entries.
  if (bounds.dirtyMax !== undefined) bounds.dirtyCommit = bounds.dirtyMax;
  if (bounds.dirtyBytesMax !== undefined) bounds.dirtyBytesCommit = bounds.dirtyBytesMax;
  return bounds;
}

/** Draws the faults. Each run has some kinds of faults and not others. */
function faultsOf(chance: Stream, faultsMs: number, voters: number, count: number, clients: number): MemberFault[] {
  const kinds = KINDS.filter(() => chance.happens(0.4));
  const faults: MemberFault[] = [];
  if (kinds.length === 0) return faults;
  const meanMs = chance.one([150, 500, 1500]);
  const sids = Array.from({ length: count }, (_, at) => at + 1);
  const whom = () => (chance.happens(0.35) ? 0 : chance.between(1, count));
  for (let atMs = chance.between(0, 1500); atMs < faultsMs; atMs += 1 + chance.around(meanMs)) {
    const kind = chance.one(kinds);
    const downMs = chance.one([1, 50, 400, 2000]);
    const ms = 1 + chance.around(chance.one([30, 300, 1500]));
    const member = whom();
    const peer = chance.between(1, count);
    switch (kind) {
      case "crash":
      case "restart":
        faults.push({ atMs, kind, member, downMs });
        break;
      case "pause":
        faults.push({ atMs, kind, member, ms });
        break;
      case "cut": {
        const from = chance.some(sids, chance.between(1, count - 1));
        const rest = sids.filter((sid) => !from.includes(sid));
        faults.push({ atMs, kind, from, to: rest, ms, loud: chance.happens(0.5) });
        break;
      }
      case "isolate":
        faults.push({ atMs, kind, member, ms, loud: chance.happens(0.5) });
        break;
      case "flap":
      case "clog":
        faults.push({ atMs, kind, member, peer, ms });
        break;
      case "breakBulk":
        faults.push({ atMs, kind, member, peer });
        break;
      case "slowDisk":
        faults.push({ atMs, kind, member, factor: chance.one([5, 50, 300]), ms });
        break;
      case "storageFailure":
        faults.push({ atMs, kind, member, lane: chance.one(["log", "state", "meta"]), downMs });
        break;
      case "space":
        faults.push({ atMs, kind, member, space: chance.one(["low", "none"]), ms });
        break;
      case "wipe":
        faults.push({ atMs, kind, member: chance.between(1, voters), downMs });
        break;
      case "rollBack":
        faults.push({ atMs, kind, member: chance.between(1, voters), backMs: chance.between(500, 4000), downMs });
        break;
      case "clockJump":
        faults.push({ atMs, kind, member, ms: chance.between(-3_600_000, 3_600_000) });
        break;
      case "clientCrash":
      case "clientSever":
        faults.push({ atMs, kind, client: chance.between(1, clients), silent: chance.happens(0.5) });
        break;
    }
  }
  return faults;
}
