/** Stories of the swarm `connections` in which a write takes longer over a link than a leader may wait (§6.3). */
import type { Stream } from "@rookery/stage";
import { commitBoundMs, expiryBoundMs } from "./deadlines.ts";
import type { MemberFault, MembersPlan } from "./plan.ts";

export const SLOW_LINK_STORIES = [slowLeaders, floodedLeader, equallySlowLinks, onlyLeader, slowUplink];

/** By then the ensemble serves, and the clients have their sessions. */
const START_MS = 1500;
const LARGE_BYTES = 50_000;

/** One leader after the other cannot send a large write, so some server fails twice. */
function slowLeaders(plan: MembersPlan): Partial<MembersPlan> {
  const tickMs = 100;
  const ms = commitBoundMs({ ...plan, tickMs }) + 4 * plan.electionMs;
  const everyMs = ms + 4 * plan.electionMs;
  const rounds = 5;
  const faults = Array.from({ length: rounds }, (_, round): MemberFault[] => {
    const atMs = START_MS + round * everyMs;
    return [
      { atMs, kind: "narrow", member: 0, direction: "out", bytesPerMs: 10, ms },
      { atMs: atMs + 1, kind: "largeWrite", member: 0, bytes: LARGE_BYTES },
    ];
  });
  return { voters: 3, tickMs, clients: 2, isCalm: true, faultsMs: START_MS + rounds * everyMs, faults: faults.flat() };
}

/** Many small writes queue up on the leader's links, in one direction. They may outlast the leader. */
function floodedLeader(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const ms = commitBoundMs(plan) + 5 * plan.electionMs;
  const direction = chance.one(["out", "in"] as const);
  const faults: MemberFault[] = [{ atMs: START_MS, kind: "narrow", member: 0, direction, bytesPerMs: 4, ms }];
  if (chance.happens(0.4)) faults.push({ atMs: START_MS + 2 * plan.electionMs, kind: "pause", member: 0, ms });
  for (let count = 0; count < 150; count++)
    faults.push({ atMs: START_MS + 2 * count, kind: "largeWrite", member: 1 + (count % plan.voters), bytes: 1000 });
  return { faultsMs: START_MS + ms, faults };
}

/** No leader can commit a large write within the first T. Its client retries until one can. */
function equallySlowLinks({ electionMs }: MembersPlan): Partial<MembersPlan> {
  const withinMs = 100 * electionMs;
  const faults = [1, 2, 3].map((member): MemberFault => {
    return { atMs: START_MS, kind: "narrow", member, direction: "out", bytesPerMs: 10, ms: withinMs };
  });
  faults.push({ atMs: START_MS + 1, kind: "largeWrite", member: 0, bytes: LARGE_BYTES, withinMs });
  return { voters: 3, clients: 2, isIdle: true, isCalm: true, faultsMs: START_MS + withinMs + 2, faults };
}

/** A large write is slow while a voter is down. Nobody could replace the leader, so its clients stay. */
function onlyLeader({ electionMs }: MembersPlan): Partial<MembersPlan> {
  const ms = 12 * electionMs;
  const atMs = START_MS + 3 * electionMs;
  const faults: MemberFault[] = [
    { atMs: START_MS, kind: "crash", member: 1, downMs: 2 * ms },
    { atMs, kind: "narrow", member: 0, direction: "out", bytesPerMs: 14, ms },
    { atMs: atMs + 1, kind: "largeWrite", member: 0, bytes: LARGE_BYTES },
  ];
  return { voters: 3, observers: 0, isIdle: true, isCalm: true, keepsClients: true, faultsMs: atMs + ms, faults };
}

/** A follower's reports wait behind writes, ever longer. Some time later, its clients die. */
function slowUplink(plan: MembersPlan, chance: Stream): Partial<MembersPlan> {
  const sessionTicks = chance.one([3, 10]);
  const ms = expiryBoundMs({ ...plan, sessionTicks }) + 10 * plan.electionMs;
  const crashMs = START_MS + chance.between(1, 3) * plan.electionMs;
  const faults: MemberFault[] = [
    { atMs: START_MS, kind: "narrow", member: 1, direction: "out", bytesPerMs: 4, ms },
    { atMs: crashMs, kind: "clientsCrash", member: 1, silent: false },
  ];
  for (let atMs = START_MS + 1; atMs < crashMs; atMs += 100)
    faults.push({ atMs, kind: "largeWrite", member: 1, bytes: 6000 });
  return { isIdle: true, sessionTicks, faultsMs: START_MS + ms, faults };
}
