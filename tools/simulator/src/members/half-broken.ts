/** Stories of the swarm `connections` in which a link or a disk is only half broken, until the faults are over. */
import type { Stream } from "@rookery/stage";
import { commitBoundMs } from "./deadlines.ts";
import type { MemberFault, MembersPlan } from "./plan.ts";
import { PACKET_BYTES, VALUE_BYTES } from "./probe.ts";

export const HALF_BROKEN_STORIES = [wrongMtu, lostReports, backlogAtObserver, slowDisks, slowLink];

/** By then the ensemble serves, and the clients have their sessions. */
const START_MS = 1500;

/** The large packets that one server sends or receives are dropped. */
function wrongMtu(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const member = chance.happens(0.6) ? 0 : chance.between(1, plan.voters);
  const ms = commitBoundMs(plan) + 5 * plan.electionMs;
  const direction = chance.one(["out", "in", "both"] as const);
  return {
    valueBytes: VALUE_BYTES,
    sessionTicks: chance.one([3, 10]),
    faultsMs: START_MS + ms,
    faults: [{ atMs: START_MS, kind: "wrongMtu", member, direction, bytesMax: PACKET_BYTES, ms }],
  };
}

/** A follower's reports stall, and are lost with their connection, again and again. Its clients only ping. */
function lostReports(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const member = chance.between(1, plan.voters - 1);
  const faultsMs = 8000;
  const faults: MemberFault[] = [];
  for (let atMs = START_MS; atMs < faultsMs;) {
    const ms = chance.between(900, 1800);
    faults.push({ atMs, kind: "connection", member, peer: 0, action: "stall", plane: "control", afterMessages: 0, ms });
    faults.push({ atMs: atMs + ms - 1, kind: "flap", member, peer: 0, ms: 0 });
    atMs += ms + chance.between(100, 600);
  }
  // The mesh would close the connection before a stall is as long as a session's timeout.
  const peers = { ...plan.peers, secondMs: plan.electionMs };
  return { peers, isIdle: true, thinkUs: 5_000_000, sessionTicks: chance.between(2, 5), faultsMs, faults };
}

/** Entries queue up for an observer. Then the leader loses the other voters, and its notice waits behind them. */
function backlogAtObserver({ electionMs }: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const cutMs = START_MS + chance.between(1000, 2000);
  const ms = 8 * electionMs;
  const narrow = { kind: "narrow", member: 4, direction: "in", bytesPerMs: chance.between(3, 8) } as const;
  return {
    voters: 3,
    observers: 1,
    clients: 8,
    // Each append must take less than an election timeout, or the observer would miss its leader.
    valueBytes: 300,
    thinkUs: 60_000,
    sessionTicks: chance.between(2, 4),
    faultsMs: cutMs + ms,
    faults: [
      { ...narrow, atMs: START_MS, ms: cutMs + ms },
      { atMs: cutMs, kind: "strand", member: 0, ms, loud: false },
    ],
  };
}

/** Every flush of every disk takes about an election timeout, or several. Then the leader dies. */
function slowDisks(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const slowFlushMs = plan.electionMs * chance.one([0.75, 0.75, 1.5, 2.5]);
  const crashMs = START_MS + chance.between(2, 5) * slowFlushMs;
  const faultsMs = crashMs + commitBoundMs(plan) + 20 * slowFlushMs;
  const faults = Array.from({ length: plan.voters + plan.observers }, (_, at): MemberFault => {
    return { atMs: START_MS, kind: "slowDisk", member: at + 1, factor: slowFlushMs / 10, ms: faultsMs };
  });
  faults.push({ atMs: crashMs, kind: "crash", member: 0, downMs: faultsMs });
  return { slowFlushMs, disk: { leastUs: 10_000, meanUs: 100 }, faultsMs, faults };
}

/** One server's links carry less than the clients write. */
function slowLink(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const member = chance.happens(0.5) ? 0 : chance.between(1, plan.voters);
  const ms = commitBoundMs(plan) + 5 * plan.electionMs;
  const direction = chance.one(["out", "in", "both"] as const);
  return {
    valueBytes: VALUE_BYTES,
    sessionTicks: chance.one([3, 10]),
    probesSteadily: true,
    faultsMs: START_MS + ms,
    faults: [{ atMs: START_MS, kind: "narrow", member, direction, bytesPerMs: chance.one([2, 5, 20]), ms }],
  };
}
