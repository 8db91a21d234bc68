/**
 * The bounds of `../members/deadlines.ts`, for hosts that run several ensembles with any lines. A sound network proves
 * nothing here, so the servers of a working quorum must also have accepted each other's connections.
 */
import { createRequest, OpCode } from "@rookery/protocol/client";
import type { Member } from "@rookery/server/internal";
import { lineageIn } from "@rookery/tree/internal";
import { isQuorumOfAll, isVoter } from "../configurations.ts";
import { commitBoundMs, expiryBoundMs } from "../members/deadlines.ts";
import { hex, OPEN } from "../members/model.ts";
import { askOnce } from "../members/operator.ts";
import { ballotOf, type Process } from "../members/process.ts";
import type { Wire, WireEnd } from "../members/wire.ts";
import { NEVER, type WorkingQuorum, WorkingQuorums } from "../members/working-quorum.ts";
import type { SimulatedMesh } from "../sockets/mesh.ts";
import type { Network } from "../sockets/network.ts";

interface World {
  readonly now: number;
  readonly links: Network;
  readonly meshes: ReadonlyMap<number, SimulatedMesh>;
  dial(host: number, end: WireEnd): Wire;
  check(rule: string, what: string | false): void;
}

const PROBE = { path: "/probe", data: null, acl: OPEN, flags: 0 };

export class Deadlines {
  /** When the client of a session has last sent something. The clients of other sessions send only one request. */
  readonly heardUs = new Map<bigint, number>();
  private readonly quorums: WorkingQuorums;
  /** When each member has last applied an entry. */
  private readonly applied = new WeakMap<Member, { readonly index: number; readonly atUs: number }>();
  /** When each leader's role was first seen, and each session in its tree. */
  private readonly seenUs = new WeakMap<object, number>();
  private probes = 0;

  constructor(
    private readonly world: World,
    private readonly timing: { readonly electionMs: number; readonly tickMs: number },
  ) {
    const connectedSinceUs = (from: Process, to: Process) =>
      world.meshes.get(from.sid)?.connected.get(to.sid)?.sinceUs ?? NEVER;
    this.quorums = new WorkingQuorums(world.links, isQuorum, connectedSinceUs);
  }

  /** Must be called periodically. */
  check(processes: readonly Process[]): void {
    this.quorums.update(processes);
    for (const process of processes) {
      const member = process.serving;
      if (member === undefined) continue;
      const isIdle = this.world.now - this.appliedUs(process) >= 1000 * this.probeAfterMs;
      const quorum = isIdle || member.role.leading !== undefined ? this.quorums.longest(process) : undefined;
      if (quorum === undefined) continue;
      this.checkCommits(process, quorum);
      this.checkExpiry(member, quorum, processes);
    }
  }

  private get probeAfterMs(): number {
    return commitBoundMs(this.timing) - 3 * this.timing.electionMs;
  }

  private checkCommits(process: Process, { servers, sinceUs }: WorkingQuorum): void {
    const { world } = this;
    const idleMs = (world.now - Math.max(sinceUs, ...servers.map((one) => this.appliedUs(one)))) / 1000;
    const boundMs = commitBoundMs(this.timing);
    world.check(
      "commit-bound",
      idleMs > boundMs &&
        `hosts ${servers.map(({ sid }) => sid)} are sound and connected, and have committed nothing for ${Math.floor(idleMs)} ms`,
    );
    // Most stories write little. A local session needs no entry, so the probe has a new path.
    if (idleMs < this.probeAfterMs) return;
    const request = { ...PROBE, path: `${PROBE.path}-${++this.probes}` };
    askOnce(
      OpCode.create,
      (out) => createRequest.encode(out, request),
      (end) => world.dial(process.sid, end),
      () => {},
    );
  }

  private checkExpiry({ role, base }: Member, { sinceUs }: WorkingQuorum, processes: readonly Process[]): void {
    const { world, timing } = this;
    if (role.leading === undefined || !role.serving) return;
    const ledSinceUs = Math.max(sinceUs, this.firstSeenUs(role.leading));
    // A pause or a stall delays a client's last message on its way to the leader.
    const delaysUs = processes.flatMap(({ sid, pausedUntil }) => [
      pausedUntil,
      ...processes.map((other) => world.links.route(sid, other.sid).delayedUntil),
    ]);
    const quietSinceUs = Math.max(ledSinceUs, ...delaysUs);
    for (const session of base.tree.sessions.values()) {
      const goneUs = Math.max(this.firstSeenUs(session), this.heardUs.get(session.id) ?? 0);
      const boundMs = expiryBoundMs({ ...timing, sessionTicks: session.timeoutMs / timing.tickMs });
      world.check(
        "expiry-bound",
        world.now > Math.max(goneUs, quietSinceUs) + 1000 * boundMs &&
          `${hex(session.id)} has outlived its client by ${Math.floor((world.now - goneUs) / 1000)} ms`,
      );
    }
  }

  private appliedUs({ serving }: Process): number {
    const member = serving as Member;
    const { index } = member.base.tree.applied;
    if (this.applied.get(member)?.index !== index) this.applied.set(member, { index, atUs: this.world.now });
    return this.applied.get(member)?.atUs ?? NEVER;
  }

  private firstSeenUs(what: object): number {
    if (!this.seenUs.has(what)) this.seenUs.set(what, this.world.now);
    return this.seenUs.get(what) ?? NEVER;
  }
}

/** Whether the servers have data, and are a quorum by the log and by the lines of each. */
function isQuorum(servers: readonly Process[]): boolean {
  const cores = servers.map(({ serving }) => (serving as Member).replication.core);
  const isLost = (sid: number) => cores.some(({ lostDisks }) => lostDisks.some((lost) => lost.sid === sid));
  const ballots = servers
    .map((process) => ({ ...ballotOf(process), sid: (process.serving as Member).base.sid, first: true }))
    // A server whose own lines give it no vote casts none, whatever the lines of the others say.
    .filter(({ sid }, at) => !isLost(sid) && isVoter(cores[at]?.configurations ?? [], sid));
  const candidates = servers.map(({ serving }) => serving as Member).filter((one) => !hasOnlyJoinedRestore(one));
  return cores.every(({ last, outgoing, configurations }) => {
    // If its lines take away a vote that the logged quorum needs, a server asks for the old lines (DESIGN.md, §13.7).
    const counted = ballots.filter(({ sid }) => isVoter(configurations, sid));
    const hasCandidate = candidates.some(({ base }) => isVoter(configurations, base.sid));
    return last.index > 0 && hasCandidate && isQuorumOfAll([...outgoing, ...configurations], counted);
  });
}

/** The snapshot of another server's restore names no members, so a server that has nothing else must not lead. */
function hasOnlyJoinedRestore({ base, replication }: Member): boolean {
  const { epochs, last, promises } = replication.core;
  const isFounder = promises.founders.some(({ nonce }) => nonce === promises.nonce);
  const knowsMembers = epochs.some(({ members }) => members !== undefined);
  return !isFounder && !knowsMembers && last.epoch < (lineageIn(base.engine.state)?.epoch ?? 0);
}
