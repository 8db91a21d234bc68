/**
 * The time bounds that hold amid the faults, whenever a quorum works: its servers are sound, and reach each other. What
 * the other servers and their connections do must not matter.
 */
import { OpCode } from "@rookery/protocol/client";
import { isNamed, isQuorumOfAll, type List } from "../configurations.ts";
import { Violation } from "../violation.ts";
import { hex } from "./model.ts";
import { askOnce } from "./operator.ts";
import type { MembersPlan } from "./plan.ts";
import { probeWrite } from "./probe.ts";
import { ballotOf, type Process } from "./process.ts";
import { SYNC_LIMIT } from "./settings.ts";
import { Wire } from "./wire.ts";
import { NEVER, type WorkingQuorum, WorkingQuorums } from "./working-quorum.ts";
import type { WorldView } from "./world-view.ts";

const CHECKS_PER_ELECTION = 8;
const SLOW_FLUSHES_MAX = 15;

/** How long a working quorum may commit nothing. A leader with a slow disk gives way after `syncLimit`. */
export function commitBoundMs({ electionMs, tickMs }: Pick<MembersPlan, "electionMs" | "tickMs">): number {
  return 6 * electionMs + SYNC_LIMIT * tickMs + 500;
}

/** How long a session may outlive its client under one leader. A broken link excuses it for one more timeout. */
export function expiryBoundMs(plan: Pick<MembersPlan, "sessionTicks" | "tickMs" | "electionMs">): number {
  return (2 * plan.sessionTicks + 3) * plan.tickMs + 2 * plan.electionMs + 1000;
}

/** How long a server may keep its clients waiting while its link to a working leader is refused. */
function holdBoundMs({ electionMs }: MembersPlan): number {
  return 1.5 * electionMs + 100;
}

/**
 * A leader gives way after `syncLimit`, or after four election timeouts if that is longer (§6.3). The bound on stale
 * reads allows for the former, and this is the rest.
 */
function givingWayGraceMs({ electionMs, tickMs }: MembersPlan): number {
  return Math.max(0, 4 * electionMs - SYNC_LIMIT * tickMs);
}

export class Deadlines {
  private readonly quorums: WorkingQuorums;
  /** The newest configurations that any server has had, and the end of that server's log. */
  private newest: { epoch: number; index: number; lists: readonly List[] } = { epoch: 0, index: 0, lists: [] };
  private reign: { readonly role: object | undefined; readonly sinceUs: number } = { role: undefined, sinceUs: 0 };
  private committed = { count: 0, atUs: 0 };
  /** When each server last acknowledged a write of ordinary size. */
  private readonly writtenUs = new Map<Process, number>();
  /** When each server was last seen with a new disk that the log did not name. It helped no quorum until then. */
  private readonly unnamedUs = new Map<Process, number>();
  private quorumWrittenUs = 0;
  private probes = 0;
  private probedUs = 0;
  /** Since when each connection of a client has been open at a server that is refused by the leader. */
  private held = new Map<Wire, number>();

  constructor(private readonly world: WorldView) {
    this.quorums = new WorkingQuorums(
      world.links,
      (servers) => this.isQuorum(servers),
      (server) => this.unnamedUs.get(server) ?? 0,
    );
  }

  start(): void {
    this.world.after((1000 * this.world.plan.electionMs) / CHECKS_PER_ELECTION, () => {
      this.observe();
      const quorum = this.quorums.longest();
      const leader = this.world.leader();
      // The quiet phase has tighter bounds of its own.
      if (quorum !== undefined && !this.world.quiet) this.checkCommits(quorum);
      if (!this.world.quiet) this.checkSlowCommits();
      const led = leader && this.quorums.longest(leader);
      const ledSinceUs = Math.max(led?.sinceUs ?? NEVER, this.reign.sinceUs);
      this.checkExpiry(ledSinceUs);
      this.checkHolds(leader, ledSinceUs);
      this.start();
    });
  }

  private observe(): void {
    const { world } = this;
    const { now } = world;
    this.quorums.update(world.processes);
    world.checker.peerClosedUs = world.links.closedUs;
    for (const { serving } of world.processes) {
      if (serving === undefined) continue;
      const { last, configurations } = serving.replication.core;
      if ((last.epoch - this.newest.epoch || last.index - this.newest.index) > 0)
        this.newest = { epoch: last.epoch, index: last.index, lists: configurations };
    }
    for (const process of world.processes) {
      if (process.renewed && !this.newest.lists.some((list) => isNamed(list, ballotOf(process))))
        this.unnamedUs.set(process, now);
    }
    const leader = world.leader();
    if (leader?.serving !== undefined) {
      const { role, core } = leader.serving.replication;
      const graceUs = 1000 * givingWayGraceMs(world.plan);
      world.checker.onLeaderCommit(role.epoch, core.commit, this.replaceableSinceUs(leader), graceUs);
    }
    const role = leader?.serving?.role.leading;
    if (role !== this.reign.role) this.reign = { role, sinceUs: now };
    const count = world.checker.counts.commits;
    if (count !== this.committed.count) this.committed = { count, atUs: now };
  }

  /**
   * Since when a quorum has worked without the leader, and has had the time to reconnect. This follows from the faults,
   * because the leader's own opinion is what is being checked.
   */
  private replaceableSinceUs(leader: Process): number {
    const { links, plan } = this.world;
    const others = this.quorums.longestWithout(leader);
    return others === undefined ? NEVER : links.recoveredUs(others.sinceUs, plan.peers.secondMs);
  }

  private isQuorum(servers: readonly Process[]): boolean {
    const ballots = servers.map(ballotOf);
    return (
      this.world.checker.lastIndex > 0 &&
      isQuorumOfAll(this.newest.lists, ballots) &&
      servers.every(({ serving }) => isQuorumOfAll(serving?.replication.core.configurations ?? [], ballots))
    );
  }

  private checkCommits({ servers, sinceUs }: WorkingQuorum): void {
    const { world } = this;
    const { now, plan } = world;
    const connectedUs = world.links.recoveredUs(sinceUs, plan.peers.secondMs);
    // One server suffices. Another may have a bad link to a leader that works with the rest, and its clients move.
    // Only this quorum is probed, so a later one goes on from its last write.
    const writtenUs = Math.max(this.quorumWrittenUs, ...servers.map((server) => this.writtenUs.get(server) ?? 0));
    this.quorumWrittenUs = writtenUs;
    const idleUs = now - Math.max(connectedUs, plan.probesWrites === true ? writtenUs : this.committed.atUs);
    if (idleUs > 1000 * commitBoundMs(plan))
      throw new Violation(
        "commit-bound",
        `${servers.map(({ sid }) => sid).join(", ")} are sound and reach each other, and have taken no write for ${Math.floor(idleUs / 1000)} ms`,
      );
    const pauseUs = plan.probesSteadily === true ? 0 : 2000 * plan.electionMs;
    if (idleUs < pauseUs || now < this.probedUs + 500 * plan.electionMs) return;
    // The clients may be idle, or wait at other servers. So another one writes, or opens a session and closes it.
    this.probedUs = now;
    const process = servers[this.probes++ % servers.length] as Process;
    if (plan.probesWrites === true)
      probeWrite(world, process, (isWritten) => isWritten && this.writtenUs.set(process, world.now));
    else
      askOnce(
        OpCode.closeSession,
        () => {},
        (end) => new Wire(world, process, 0, ++world.wireIds, 300, plan.seed, end),
        () => {},
      );
  }

  /** Equally slow disks are no excuse. An election and a commit take a few flushes, and some attempts may be late. */
  private checkSlowCommits(): void {
    const { now, plan } = this.world;
    const idleMs = Math.floor((now - this.committed.atUs) / 1000);
    if (plan.slowFlushMs !== undefined && idleMs > commitBoundMs(plan) + SLOW_FLUSHES_MAX * plan.slowFlushMs)
      throw new Violation(
        "commit-bound",
        `flushes take ${plan.slowFlushMs} ms, and nothing is committed for ${idleMs} ms`,
      );
  }

  /** A new leader gives every session a full timeout, as in ZooKeeper. */
  private checkExpiry(ledSinceUs: number): void {
    const { world } = this;
    const boundMs = expiryBoundMs(world.plan);
    for (const { number, session, goneUs } of world.clients) {
      const process = world.wires.get(number)?.process;
      if (goneUs === NEVER || process === undefined || !world.checker.model.sessions.has(session)) continue;
      // A pause or a stall delays the client's last message on its way to the leader. A crash, a reset or a narrow link
      // does not.
      const delaysUs = world.processes.map(({ sid }) => world.links.route(process.sid, sid).delayedUntil);
      const sinceUs = Math.max(goneUs, ledSinceUs, process.pausedUntil, process.slowUntil, ...delaysUs);
      if (world.now > sinceUs + 1000 * boundMs)
        throw new Violation(
          "expiry-bound",
          `${hex(session)} has outlived client ${number} by ${Math.floor((world.now - goneUs) / 1000)} ms, of which a quorum has worked for the last ${boundMs}`,
        );
    }
  }

  /** No election is coming while the leader works, so a server that cannot reach it must let its clients go. */
  private checkHolds(leader: Process | undefined, ledSinceUs: number): void {
    const { world, held: before } = this;
    const { now, plan } = world;
    this.held = new Map();
    if (leader === undefined || ledSinceUs > now) return;
    for (const { number, state } of world.clients) {
      const { wire, process } = world.wires.get(number) ?? {};
      if (state !== "connected" || wire === undefined || process === undefined || wire.isCut) continue;
      if (process === leader || !process.isSound || process.serving?.role.hasLeader === true) continue;
      if (world.links.route(process.sid, leader.sid).refusedUntil.all <= now) continue;
      const sinceUs = Math.max(before.get(wire) ?? now, ledSinceUs);
      this.held.set(wire, sinceUs);
      if (now > sinceUs + 1000 * holdBoundMs(plan))
        throw new Violation(
          "hold-bound",
          `${process.sid} has held client ${number} for ${Math.floor((now - sinceUs) / 1000)} ms, while ${leader.sid} leads and refuses it`,
        );
    }
  }
}
