/**
 * The swarm `elections`: the leader changes again and again under pipelining clients. In even seeds nothing else goes
 * wrong, and no client of a running server may lose its connection. In odd seeds, clients leave connections behind that
 * still have writes, on servers that are slow to learn of it.
 */
import { type Stream, stream } from "@rookery/stage";
import { type MemberFault, type MembersPlan, membersPlanOf } from "./plan.ts";

const ELECTION_MS = 400;
const FAULTS_MS = 6000;

export function electionsPlanOf(seed: number): MembersPlan {
  const chance = stream(seed, "elections plan");
  const drawn = membersPlanOf(1 + (seed % 1000));
  const keepsClients = seed % 2 === 0;
  const faults: MemberFault[] = [];
  const leaveBehind = seed % 4 === 3 ? strandedWrites : staleConnections;
  for (let atMs = 1000; atMs < FAULTS_MS; atMs += keepsClients ? 1200 : chance.between(100, 600))
    faults.push(...(keepsClients ? [changeOfLeader(chance, atMs, true)] : leaveBehind(chance, atMs, drawn)));
  return {
    ...drawn,
    seed,
    keepsClients,
    tickMs: 400,
    electionMs: ELECTION_MS,
    sessionTicks: 10,
    clients: Math.min(drawn.clients, 5),
    pipeline: chance.one([4, 16]),
    thinkUs: 20_000,
    network: { ...drawn.network, breaking: 0 },
    disk: { leastUs: 50, meanUs: chance.one([500, 3000]) },
    // A snapshot closes the connections, and so does a state that lags.
    ...(keepsClients && { logEntriesKept: 100_000, bounds: {}, limits: {} }),
    faultsMs: FAULTS_MS,
    faults,
  };
}

function changeOfLeader(chance: Stream, atMs: number, mayPause: boolean): MemberFault {
  const kind = chance.one(["crash", "restart", "transfer", mayPause ? "pause" : "transfer"] as const);
  if (kind === "transfer") return { atMs, kind, member: 0 };
  return kind === "pause" ? { atMs, kind, member: 0, ms: 1.75 * ELECTION_MS } : { atMs, kind, member: 0, downMs: 50 };
}

/**
 * Writes are stuck on their way to the leader. Their clients move and go on, and the leader dies before it sees them.
 */
function strandedWrites(chance: Stream, atMs: number, { voters, observers }: MembersPlan): MemberFault[] {
  const member = chance.between(1, voters + observers);
  const moveMs = chance.between(40, 80);
  const crashMs = moveMs + chance.between(60, 150);
  const peers = Array.from({ length: voters }, (_, at) => at + 1).filter((peer) => peer !== member);
  return [
    ...peers.map((peer): MemberFault => ({ atMs, kind: "clog", member, peer, ms: crashMs + 1 })),
    { atMs: atMs + moveMs, kind: "clientsMove", member },
    { atMs: atMs + crashMs, kind: "crash", member: 0, downMs: 50 },
  ];
}

function staleConnections(chance: Stream, atMs: number, { voters, observers }: MembersPlan): MemberFault[] {
  const member = chance.between(1, voters + observers);
  const peer = chance.between(1, voters);
  const ms = chance.between(50, 500);
  const faults: MemberFault[] = [
    chance.one<MemberFault>([
      { atMs, kind: "pause", member, ms },
      { atMs, kind: "clog", member, peer, ms },
      { atMs, kind: "flap", member, peer, ms: 10 },
    ]),
  ];
  if (chance.happens(0.7)) faults.push({ atMs: atMs + chance.between(5, 40), kind: "clientsMove", member });
  for (let left = chance.below(3); left > 0; left--)
    faults.push(changeOfLeader(chance, atMs + chance.between(10, ms + 20), false));
  return faults;
}
