/**
 * The swarm `connections`: short runs with few requests, in which one connection, server or disk fails while the rest
 * of the ensemble works. The remainder of the seed picks the story.
 */
import { type Stream, stream } from "@rookery/stage";
import { commitBoundMs, expiryBoundMs } from "./deadlines.ts";
import { HALF_BROKEN_STORIES } from "./half-broken.ts";
import { connectionFaultsOf, type MemberFault, type MembersPlan, membersPlanOf } from "./plan.ts";
import { SLOW_LINK_STORIES } from "./slow-links.ts";

type Story = (plan: MembersPlan, chance: Stream) => Partial<MembersPlan>;

const STORIES: readonly Story[] = [refusedLink, fullWindows, flappingServer, strandedObservers, hungIdleDisk];
/** From this seed on, the stories include those of `half-broken.ts`. The lower ones keep their plans. */
const HALF_BROKEN_FROM = 20_000;
/** And from this one on, also those in which clients resume their sessions. */
const RESUMING_FROM = 30_000;
/** And from this one on, also those of `slow-links.ts`. */
const SLOW_LINKS_FROM = 40_000;
/** By then the ensemble serves, and the clients have their sessions. */
const START_MS = 1500;

export function connectionsPlanOf(seed: number): MembersPlan {
  const chance = stream(seed, "connections plan");
  const electionMs = 400;
  const calm: MembersPlan = {
    seed,
    voters: chance.one([3, 3, 3, 5]),
    observers: chance.happens(0.2) ? 1 : 0,
    tickMs: 400,
    electionMs,
    peers: { ...membersPlanOf(seed).peers, secondMs: electionMs * chance.one([0.5, 0.5, 0.2]) },
    network: { leastUs: chance.between(20, 200), meanUs: chance.one([50, 300, 3000]), breaking: 0 },
    disk: { leastUs: 50, meanUs: chance.one([500, 3000]) },
    logEntriesKept: 100_000,
    commitMs: 0,
    limits: {},
    bounds: {},
    outstandingLimit: 1000,
    probesWrites: seed >= HALF_BROKEN_FROM,
    repeatsXids: chance.happens(0.5),
    clients: 6,
    pipeline: 2,
    thinkUs: 400_000,
    sessionTicks: 20,
    faultsMs: 0,
    faults: [],
  };
  const stories = [
    ...(seed < SLOW_LINKS_FROM ? [] : SLOW_LINK_STORIES),
    ...(seed < RESUMING_FROM ? [] : [growingTimeouts, lateWrites]),
    ...(seed < HALF_BROKEN_FROM ? [] : HALF_BROKEN_STORIES),
    ...STORIES,
  ];
  const plan = { ...calm, ...(stories[seed % stories.length] as Story)(calm, chance) };
  if (plan.isCalm === true) return plan;
  const further = connectionFaultsOf(chance, plan.faultsMs, plan.voters + plan.observers, 0.3);
  return { ...plan, faults: [...plan.faults, ...further] };
}

/** Large writes fill every window. Connections stall behind any message, and then the leader or the link is lost. */
function fullWindows({ voters, observers, network }: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const valueBytes = 1000;
  const faultsMs = 2500;
  const faults: MemberFault[] = [];
  for (let atMs = 400; atMs < faultsMs; atMs += chance.between(400, 700)) {
    for (let peer = 1; peer <= voters + observers; peer++) {
      const trap = { afterMessages: chance.between(1, 2), bytesMin: valueBytes, ms: 400 };
      if (chance.happens(0.8))
        faults.push({ atMs, kind: "connection", member: 0, peer, action: "stall", plane: "control", ...trap });
    }
    const lossMs = atMs + chance.between(200, 350);
    faults.push(
      chance.one<MemberFault>([
        { atMs: lossMs, kind: "crash", member: 0, downMs: 50 },
        { atMs: lossMs, kind: "flap", member: chance.between(1, voters), peer: 0, ms: 0 },
        { atMs: lossMs, kind: "transfer", member: 0 },
      ]),
    );
  }
  // The largest multi must fit.
  const windowBytes = valueBytes * chance.one([5, 8]);
  const limits = { appendBytes: valueBytes, windowBytes };
  return {
    valueBytes,
    pipeline: 8,
    thinkUs: 60_000,
    // The clients write more than the disks take.
    disk: { leastUs: 20_000, meanUs: 5000 },
    network: { ...network, bytesPerMs: 1000, stalling: { probability: 0.01, meanUs: 40_000 } },
    ...(chance.happens(0.5)
      ? { limits: { ...limits, uncommittedBytes: windowBytes, uncommittedEntries: chance.one([4, 100]) } }
      : { limits, bounds: { uncommittedBytesMax: windowBytes } }),
    faultsMs,
    faults,
  };
}

/** A server's clients die. The server is then killed again and again, or loses its link to the leader as often. */
function flappingServer(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const member = someFollower(plan, chance);
  const sessionTicks = chance.one([3, 5]);
  const ms = expiryBoundMs({ ...plan, sessionTicks }) + 2 * plan.electionMs;
  const upMs = chance.between(200, 900);
  const faults: MemberFault[] = [{ atMs: START_MS, kind: "clientsCrash", member, silent: chance.happens(0.5) }];
  if (chance.happens(0.5)) faults.push({ atMs: START_MS + 10, kind: "crashLoop", member, upMs, ms });
  else {
    for (let atMs = START_MS + 10; atMs < START_MS + ms; atMs += upMs)
      faults.push({ atMs, kind: "flap", member, peer: 0, ms: chance.below(50) });
  }
  return { sessionTicks, faultsMs: START_MS + ms, faults };
}

/** The leader and the observers lose the other voters. Sessions are about as long as an election timeout. */
function strandedObservers({ electionMs }: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const ms = 5 * electionMs;
  const atMs = START_MS + chance.below(electionMs);
  return {
    voters: 3,
    observers: chance.between(1, 2),
    tickMs: 100,
    sessionTicks: chance.between(2, 8),
    thinkUs: chance.one([100_000, 400_000]),
    faultsMs: atMs + ms,
    faults: [{ atMs, kind: "strand", member: 0, ms, loud: chance.happens(0.3) }],
  };
}

/** A follower's disk hangs while nobody writes, so its log is as long as any. Then the leader is restarted. */
function hungIdleDisk(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  // Among equal logs, the highest id wins.
  const member = chance.happens(0.7) ? plan.voters : chance.between(1, plan.voters);
  const atMs = 2 * START_MS + chance.below(500);
  const tickMs = 100;
  const ms = commitBoundMs({ ...plan, tickMs }) + 3 * plan.electionMs;
  return {
    tickMs,
    isIdle: true,
    clients: 2,
    faultsMs: atMs + ms,
    faults: [
      { atMs: 700, kind: "crash", member, downMs: 2 * plan.electionMs },
      { atMs, kind: "hangDisk", member, ms },
      { atMs: atMs + 10, kind: chance.one(["crash", "restart"] as const), member: 0, downMs: chance.one([1, 400]) },
    ],
  };
}

/** The link between one server and the leader is reset, and then refused. */
function refusedLink(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const ms = 4 * plan.electionMs;
  const member = someFollower(plan, chance);
  return { faultsMs: START_MS + ms, faults: [{ atMs: START_MS, kind: "flap", member, peer: 0, ms }] };
}

/** Clients resume their sessions with a longer timeout. Then the leader freezes, with some of them. */
function growingTimeouts({ voters, electionMs }: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const moves = Array.from({ length: voters }, (_, at): MemberFault => {
    return { atMs: START_MS + chance.below(200), kind: "clientsMove", member: at + 1 };
  });
  const atMs = START_MS + chance.between(200, 1500);
  const ms = 12 * electionMs;
  const faults = [...moves, { atMs, kind: "pause", member: 0, ms } as const];
  return { firstSessionTicks: chance.between(2, 4), faultsMs: atMs + ms, faults };
}

/** Writes stall on their way to the leader, while their clients resume their sessions elsewhere, and close them. */
function lateWrites(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const faultsMs = 4000;
  const faults: MemberFault[] = [];
  for (let atMs = START_MS; atMs < faultsMs; atMs += chance.between(400, 700)) {
    const member = someFollower(plan, chance);
    const ms = chance.between(200, 350);
    faults.push({ atMs, kind: "connection", member, peer: 0, action: "stall", plane: "control", afterMessages: 0, ms });
    faults.push({ atMs: atMs + 100, kind: "clientsMove", member, closes: chance.happens(0.8) });
  }
  return { hasLocalSessions: chance.happens(0.8), thinkUs: 60_000, faultsMs, faults };
}

/** The voter with the highest id is most often the first leader. */
function someFollower({ voters, observers }: MembersPlan, chance: Stream): number {
  const sid = chance.between(1, voters + observers - 1);
  return sid < voters ? sid : sid + 1;
}
