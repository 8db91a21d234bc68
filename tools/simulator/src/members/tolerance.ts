/**
 * The swarm `tolerance`, and its checker. In each round, lasting faults strike, and the servers get the time to notice
 * them. Then the checker takes the highest failure tolerance that any server reports, and stops so many voters.
 *
 * - `tolerance`: one of the remaining servers acknowledges a write of ordinary size.
 * - `full-tolerance`: after a round without faults, every server reports the tolerance of a plain majority.
 */
import { type Stream, stream } from "@rookery/stage";
import type { Route } from "../sockets/pipe.ts";
import { Violation } from "../violation.ts";
import { commitBoundMs } from "./deadlines.ts";
import { type MemberFault, type MembersPlan, membersPlanOf, type TolerancePlan } from "./plan.ts";
import { PACKET_BYTES, probeWrite } from "./probe.ts";
import type { Process } from "./process.ts";
import type { WorldView } from "./world-view.ts";

const ELECTION_MS = 200;
const TICK_MS = 100;
const ROUNDS = 3;
/** From this seed on, links also drop large packets. The lower ones keep their plans. */
const WRONG_MTU_FROM = 30_000;
/** The time for the ensemble to start, or to recover from a round. */
const RECOVERY_MS = 2000;
/** The time to notice a fault: the mesh's five silent seconds, or `syncLimit`, and an election. */
const NOTICE_MS = 2000;
const POLL_US = 50_000;
/** How long the faults of a round stay after the voters have stopped. */
const TRIAL_MS = commitBoundMs({ electionMs: ELECTION_MS, tickMs: TICK_MS }) + 1.5 * ELECTION_MS;

export function tolerancePlanOf(seed: number): MembersPlan {
  const chance = stream(seed, "tolerance plan");
  const voters = chance.one([3, 3, 4, 5, 5, 7]);
  const observers = chance.happens(0.3) ? 1 : 0;
  const faults: MemberFault[] = [];
  const trials: TolerancePlan["trials"][number][] = [];
  let atMs = RECOVERY_MS;
  for (let round = 0; round < ROUNDS; round++, atMs += NOTICE_MS + TRIAL_MS + RECOVERY_MS) {
    const count = chance.below(1 + Math.ceil(voters / 2));
    for (let left = count; left > 0; left--) faults.push(lastingFault(chance, atMs, voters + observers, seed));
    trials.push({ atMs: atMs + NOTICE_MS, isCalm: count === 0 });
  }
  return {
    seed,
    voters,
    observers,
    tolerance: { trials },
    probesWrites: seed >= WRONG_MTU_FROM,
    tickMs: TICK_MS,
    electionMs: ELECTION_MS,
    peers: { ...membersPlanOf(seed).peers, secondMs: ELECTION_MS / 2 },
    network: { leastUs: chance.between(20, 200), meanUs: chance.one([50, 300]), breaking: 0 },
    disk: { leastUs: 50, meanUs: 500 },
    logEntriesKept: 100_000,
    commitMs: 0,
    limits: {},
    bounds: {},
    outstandingLimit: 1000,
    clients: 3,
    pipeline: 1,
    thinkUs: 100_000,
    sessionTicks: 20,
    faultsMs: atMs - RECOVERY_MS,
    faults,
  };
}

function lastingFault(chance: Stream, atMs: number, servers: number, seed: number): MemberFault {
  const ms = NOTICE_MS + TRIAL_MS;
  const member = chance.between(1, servers);
  const other = 1 + ((member + chance.below(servers - 1)) % servers);
  const cut: MemberFault = { atMs, kind: "cut", from: [member], to: [other], ms, loud: chance.happens(0.5) };
  const wrongMtu = {
    atMs,
    kind: "wrongMtu",
    member,
    peer: other,
    direction: "both",
    bytesMax: PACKET_BYTES,
    ms,
  } as const;
  return chance.one<MemberFault>([
    cut,
    cut,
    cut,
    { atMs, kind: "space", member, space: chance.one(["low", "none"] as const), ms },
    { atMs, kind: "hangDisk", member, ms },
    { atMs, kind: "pause", member, ms },
    { atMs, kind: "crash", member, downMs: ms },
    ...(seed < WRONG_MTU_FROM ? [] : [wrongMtu, wrongMtu, wrongMtu]),
  ]);
}

export class ToleranceChecker {
  private readonly chance: Stream;

  constructor(
    private readonly world: WorldView,
    private readonly plan: TolerancePlan,
  ) {
    this.chance = stream(world.plan.seed, "tolerance checker");
  }

  start(): void {
    for (const { atMs, isCalm } of this.plan.trials) this.world.after(1000 * atMs, () => this.check(isCalm));
  }

  private check(isCalm: boolean): void {
    const { world } = this;
    const { voters } = world.plan;
    // Nobody can ask a paused server.
    const reports = world.processes.flatMap(({ sid, serving, pausedUntil }) => {
      const tolerance = pausedUntil > world.now ? undefined : serving?.resilience.tolerance;
      return tolerance === undefined ? [] : [{ sid, ...tolerance }];
    });
    const full = Math.floor((voters - 1) / 2);
    const low = reports.find(({ failures }) => failures !== full);
    if (isCalm && low !== undefined)
      throw new Violation("full-tolerance", `nothing is wrong with ${voters} voters, and ${JSON.stringify(low)}`);
    const [highest] = reports.sort((a, b) => b.failures - a.failures);
    if (highest === undefined || highest.failures === 0) return;
    const running = world.processes.slice(0, voters).filter(({ state }) => state !== "down");
    const victims = this.victimsAmong(running, highest.failures);
    world.dirty = true;
    for (const victim of victims) {
      victim.crash(`is stopped, since ${highest.sid} reports a tolerance of ${highest.failures}`);
      victim.startLater(TRIAL_MS);
    }
    const claim = `${highest.sid} reported a tolerance of ${highest.failures}, and without ${victims.map(({ sid }) => sid).join(", ")}`;
    const untilUs = world.now + 1000 * TRIAL_MS - POLL_US;
    this.awaitWrite(untilUs, claim);
  }

  /** Any voters may fail. The loss of those that no fault has touched hurts most, so they are mostly taken first. */
  private victimsAmong(running: readonly Process[], count: number): readonly Process[] {
    const { links, processes } = this.world;
    const isBroken = ({ cuts, packets }: Route) => cuts > 0 || packets.untilUs > this.world.now;
    const isCut = ({ sid }: Process) =>
      processes.some((other) => isBroken(links.route(sid, other.sid)) || isBroken(links.route(other.sid, sid)));
    const untouched = running.filter((process) => process.isSound && !isCut(process));
    return this.chance.some(untouched.length >= count && this.chance.happens(0.7) ? untouched : running, count);
  }

  private awaitWrite(untilUs: number, claim: string): void {
    const { world } = this;
    let isWritten = false;
    const poll = (count: number): void => {
      if (isWritten) return;
      if (world.now + POLL_US > untilUs) throw new Violation("tolerance", `${claim} the ensemble takes no writes`);
      const serving = world.processes.filter((process) => process.serving?.role.serving === true);
      const process = serving[count % serving.length];
      if (process !== undefined)
        probeWrite(world, process, (succeeded) => {
          isWritten ||= succeeded;
        });
      world.after(POLL_US, () => poll(count + 1));
    };
    poll(0);
  }
}
