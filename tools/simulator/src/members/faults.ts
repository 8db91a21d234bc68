/** Carries out the faults of a plan of tier 2. */
import type { MemoryDisk } from "@rookery/storage";
import { isQuorumOfAll } from "../configurations.ts";
import { askForMembers } from "./operator.ts";
import type { MemberFault } from "./plan.ts";
import { insistOnWrite, probeWrite } from "./probe.ts";
import { ballotOf, type Process } from "./process.ts";
import { Wire } from "./wire.ts";
import type { WorldView } from "./world-view.ts";

const CRASH_LOOP_DOWN_MS = 20;

export class Faults {
  /** The voters of each `reconfig` that has no answer yet. */
  private readonly askedVoters = new Map<number, readonly number[]>();
  /** For each server that has lost its disk, until when a leader may count on that disk. */
  private readonly unnoticedUntil = new Map<number, number>();
  /** Until this time, no fault may make members forget the acknowledgements that they have seen. */
  private delicateUntil = 0;
  /** What ends each fault that still lasts. */
  private readonly endings = new Set<() => void>();
  /** The settings that each server with only its own line will get back. */
  private readonly completeOptions = new Map<number, ReturnType<WorldView["optionsOf"]>>();

  constructor(private readonly world: WorldView) {}

  schedule(): void {
    const { world } = this;
    for (const fault of world.plan.faults) {
      world.after(fault.atMs * 1000, () => {
        if (!world.quiet && (world.now >= this.delicateUntil || isHarmless(fault))) this.strike(fault);
      });
    }
  }

  private strike(fault: MemberFault): void {
    const { world } = this;
    world.say(0, () => `fault ${JSON.stringify(fault)}`);
    switch (fault.kind) {
      case "cut":
        this.cut(fault.from, fault.to, fault.ms, fault.loud);
        return;
      case "mostFull":
        // A majority of consecutive members, which begins at another one for each fault.
        for (let more = 0; more <= world.plan.voters / 2; more++)
          this.fill(world.process(1 + ((fault.first + more) % world.plan.voters)), fault.space, fault.ms);
        return;
      case "reconfigure":
        this.reconfigure(fault.voters, fault.observers);
        return;
      case "clientCrash":
      case "clientSever": {
        const client = world.clients.find(({ number }) => number === fault.client);
        if (fault.kind === "clientSever") client?.sever(fault.silent);
        else if (client !== undefined && client.state !== "gone") {
          client.crash(fault.silent);
          // Another client with the same work takes its place.
          world.after(200_000, () =>
            world.workload.addClient(world.clients.length + 1, world.plan.pipeline, world.plan.thinkUs),
          );
        }
        return;
      }
      default: {
        const victim = fault.member === 0 ? world.leader() : world.process(fault.member);
        if (victim !== undefined) this.strikeMember(victim, fault);
      }
    }
  }

  private reconfigure(voters: readonly number[], observers: readonly number[]): void {
    const { world } = this;
    const line = (role: string) => (sid: number) => `server.${sid}=sim${sid}:2888:3888:${role};2181`;
    const lines = [...voters.map(line("participant")), ...observers.map(line("observer"))].join(",");
    const process = world.chance.one(world.processes);
    // The leader would begin this change before it can know of the loss.
    if (voters.some((sid) => needs(voters, sid) && world.now < (this.unnoticedUntil.get(sid) ?? 0))) return;
    const number = 1000 + ++world.wireIds;
    this.askedVoters.set(number, voters);
    askForMembers(
      lines,
      (end) => {
        const wire = new Wire(world, process, 0, world.wireIds, 300, world.plan.seed, end);
        world.wires.set(number, { wire, process });
        return wire;
      },
      (code) => {
        world.wires.delete(number);
        this.askedVoters.delete(number);
        world.say(0, () => `the operator hears ${code} of ${process.sid}`);
      },
    );
  }

  private strikeMember(victim: Process, fault: Extract<MemberFault, { member: number }>): void {
    const { world } = this;
    const { sid } = victim;
    world.dirty = true;
    switch (fault.kind) {
      case "crash":
        if (victim.state === "down") return;
        victim.crash("is killed");
        victim.startLater(fault.downMs);
        return;
      case "powerCut":
        victim.onLogWrite = () => this.cutPower(fault.all ? world.processes : [victim], fault.downMs);
        return;
      case "restart":
        victim.restart(fault.downMs);
        return;
      case "pause":
        victim.pause(fault.ms);
        return;
      case "isolate":
      case "strand": {
        const sids = world.processes.map((process) => process.sid);
        const side = sids.filter((one) => one === sid || (fault.kind === "strand" && one > world.plan.voters));
        const rest = sids.filter((one) => !side.includes(one));
        this.cut(side, rest, fault.ms, fault.loud);
        this.cut(rest, side, fault.ms, fault.loud);
        return;
      }
      case "flap":
        world.links.flap(sid, this.peerOf(fault.peer, sid), fault.ms * 1000);
        return;
      case "clog":
        world.links.clog(sid, fault.peer, fault.ms * 1000);
        return;
      case "wrongMtu":
      case "narrow":
        for (const { sid: peer } of world.processes) {
          if (peer === sid || peer !== (fault.peer ?? peer)) continue;
          const ways = {
            out: [[sid, peer]],
            in: [[peer, sid]],
            both: [
              [sid, peer],
              [peer, sid],
            ],
          } as const;
          for (const [from, to] of ways[fault.direction]) {
            if (fault.kind === "narrow") world.links.narrow(from, to, fault.bytesPerMs, fault.ms * 1000);
            else world.links.limitPackets(from, to, fault.bytesMax, fault.ms * 1000);
          }
        }
        return;
      case "largeWrite":
        if (fault.withinMs === undefined) probeWrite(world, victim, () => {}, fault.bytes);
        else insistOnWrite(world, fault.bytes, fault.withinMs);
        return;
      case "breakBulk":
        world.links.reset(sid, fault.peer, "bulk");
        return;
      case "connection":
        world.links.strike(sid, this.peerOf(fault.peer, sid), fault);
        return;
      case "crashLoop":
        this.crashLoop(victim, fault.upMs, world.now + fault.ms * 1000);
        return;
      case "slowDisk":
        victim.slowUntil = world.now + fault.ms * 1000;
        victim.slowFactor = fault.factor;
        return;
      case "hangDisk":
        victim.slowUntil = world.now + fault.ms * 1000;
        victim.slowFactor = 1_000_000;
        world.after(fault.ms * 1000, () => victim.completeSlowWrites());
        return;
      case "storageFailure":
        victim.failStorage(fault.lane);
        return;
      case "space":
        this.fill(victim, fault.space, fault.ms);
        return;
      case "wipe":
        if (!this.mayDamage(victim)) return;
        world.tally.damaged++;
        victim.wipe();
        this.completeLines(sid);
        victim.startLater(fault.downMs);
        return;
      case "empty": {
        const members = this.canSpare(victim);
        if (members === undefined) return;
        world.tally.damaged++;
        victim.renew();
        this.unnoticedUntil.set(sid, world.now + 2000 * world.plan.electionMs);
        // Lines that name nobody else would make an empty server begin an ensemble of its own.
        world.settings.setLines(sid, union(members, sid));
        if (this.completeOptions.has(sid)) this.completeOptions.set(sid, world.optionsOf(sid));
        victim.startLater(fault.downMs);
        return;
      }
      case "vouch":
        // The manual's procedure: one disk at a time, while all other voters serve and have their votes.
        if (!this.isWitnessed() || this.canSpare(victim) === undefined) return;
        world.tally.damaged++;
        victim.renew();
        victim.vouched = true;
        this.completeLines(sid);
        victim.startLater(fault.downMs);
        return;
      case "alone":
        this.startAlone(victim, fault.ms);
        return;
      case "rollBack":
        this.rollBack(victim, fault.backMs, fault.downMs);
        return;
      case "transfer":
        world.inProcess(sid, world.now, () => victim.serving?.replication.transfer());
        return;
      case "clientsMove":
        for (const client of world.clients) {
          if (world.wires.get(client.number)?.process === victim) client.move(fault.closes);
        }
        return;
      case "clientsCrash":
        for (const client of world.clients) {
          if (world.wires.get(client.number)?.process === victim) client.crash(fault.silent);
        }
        return;
      case "clockJump":
        victim.jumpClock(fault.ms);
    }
  }

  /** Without a leader, peer 0 is the server itself, to which it has no connection. */
  private peerOf(peer: number, sid: number): number {
    return peer === 0 ? (this.world.leader()?.sid ?? sid) : peer;
  }

  private crashLoop(victim: Process, upMs: number, untilUs: number): void {
    const { world } = this;
    if (world.quiet || world.now >= untilUs) return;
    if (world.now >= this.delicateUntil && victim.state !== "down") {
      victim.crash("is killed again");
      victim.startLater(CRASH_LOOP_DOWN_MS);
    }
    world.after(1000 * (CRASH_LOOP_DOWN_MS + upMs), () => this.crashLoop(victim, upMs, untilUs));
  }

  private cutPower(victims: readonly Process[], downMs: number): void {
    if (this.world.quiet) return;
    for (const victim of victims.filter(({ state }) => state !== "down")) {
      this.world.links.powerOff(victim.sid);
      victim.crash("loses power");
      victim.startLater(downMs);
    }
  }

  private fill(victim: Process, space: "low" | "none", ms: number): void {
    const { world } = this;
    world.dirty = true;
    victim.setSpace(space);
    world.after(ms * 1000, () => {
      world.dirty = true;
      victim.setSpace("ok");
    });
  }

  /**
   * Whether the disk of this member may be corrupted. At most a minority may be, and only after all voters have
   * bootstrapped the ensemble. Otherwise the ensemble could not go on, and rightly so.
   */
  private mayDamage(victim: Process): boolean {
    const voters = this.world.processes.slice(0, this.world.plan.voters);
    const damaged = voters.filter((process) => process.damaged !== "").length;
    return (
      victim.damaged === "" && damaged < Math.floor((voters.length - 1) / 2) && voters.every(({ belongs }) => belongs)
    );
  }

  /**
   * The present members, if those of their disks that are intact are a quorum without this one. Undefined otherwise.
   */
  private canSpare(victim: Process): readonly number[] | undefined {
    const leaders = this.world.processes.filter(({ serving }) => serving?.role.leading !== undefined);
    const cores = leaders.flatMap(({ serving }) => (serving === undefined ? [] : [serving.replication.core]));
    const newest = cores.sort((a, b) => b.last.epoch - a.last.epoch)[0];
    if (newest?.role.canPropose !== true) return undefined;
    const rest = this.world.processes.filter((process) => process !== victim && process.damaged === "").map(ballotOf);
    if (!isQuorumOfAll(newest.configurations, rest)) return undefined;
    // The leader may begin such a change before it can know of the loss.
    for (const voters of this.askedVoters.values()) {
      if (needs(voters, victim.sid)) return undefined;
    }
    return newest.configurations.at(-1)?.members.map(({ sid }) => sid);
  }

  /** Starts a member for a while with only its own line. If its log names others, it must not lead alone. */
  private startAlone(victim: Process, ms: number): void {
    const { world } = this;
    const { sid } = victim;
    // An empty server with only its own line is a new ensemble of one, as consistency.md says under "Exceptions".
    if (victim.serving?.role.serving !== true) return;
    const own = this.completeOptions.get(sid) ?? world.optionsOf(sid);
    this.completeOptions.set(sid, own);
    victim.crash("is killed, and started with lines for itself alone");
    world.settings.setLines(sid, [sid]);
    victim.start();
    this.endAfter(ms, () => {
      this.completeLines(sid);
      if (!this.completeOptions.delete(sid)) return;
      world.dirty = true;
      victim.crash("gets its lines again");
      victim.start();
    });
  }

  /** A server whose disk may be empty now must not start with only its own line. */
  private completeLines(sid: number): void {
    const own = this.completeOptions.get(sid);
    if (own !== undefined) this.world.settings.options.set(sid, own);
  }

  /** Ends a fault after its time, or when the faults are over. An end can be a fault itself, as a restart is. */
  private endAfter(ms: number, end: () => void): void {
    this.endings.add(end);
    this.world.after(ms * 1000, () => {
      if (this.endings.delete(end)) end();
    });
  }

  /** Ends every fault that still lasts. */
  endAll(): void {
    for (const end of this.endings) end();
    this.endings.clear();
  }

  private rollBack(victim: Process, backMs: number, downMs: number): void {
    const { world } = this;
    if (!this.mayDamage(victim) || victim.state !== "up") return;
    const copy: MemoryDisk = victim.copyDisk();
    world.after(backMs * 1000, () => {
      if (world.quiet || !this.mayDamage(victim) || !this.isWitnessed()) return;
      world.dirty = true;
      world.tally.damaged++;
      const acknowledged = world.leader()?.serving?.replication.core.learners.get(victim.sid)?.match ?? 0;
      victim.putBack(copy, acknowledged > (copy.entries.at(-1)?.index ?? copy.base.index));
      victim.startLater(downMs);
      for (const process of world.processes) process.failStorage(undefined);
      // Only members that have seen the acknowledgements can detect the loss. They must not forget them before they
      // have passed them on.
      this.delicateUntil = world.now + downMs * 1000 + 3_000_000;
    });
  }

  /** Whether every voter is in touch with the same leader. Then each voter knows what the others have acknowledged. */
  private isWitnessed(): boolean {
    const { world } = this;
    const leader = world.leader();
    return world.processes.slice(0, world.plan.voters).every(({ damaged, serving }) => {
      return damaged !== "" || (serving?.role.serving === true && serving.replication.role.leader === leader?.sid);
    });
  }

  private cut(from: readonly number[], to: readonly number[], ms: number, loud: boolean): void {
    const { world } = this;
    world.links.cut(from, to, loud);
    world.after(ms * 1000, () => {
      if (!world.quiet) world.links.endCut(from, to);
    });
  }
}

function union(sids: readonly number[], sid: number): readonly number[] {
  return [...new Set([...sids, sid])].sort((a, b) => a - b);
}

function isHarmless({ kind }: MemberFault): boolean {
  return (
    kind === "clientCrash" ||
    kind === "clientSever" ||
    kind === "clockJump" ||
    kind === "slowDisk" ||
    kind === "hangDisk" ||
    kind === "breakBulk"
  );
}

/** Whether these voters have no quorum without this server. */
function needs(voters: readonly number[], sid: number): boolean {
  return voters.includes(sid) && voters.length <= 2;
}
