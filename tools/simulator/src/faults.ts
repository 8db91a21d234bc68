/** Carries out the faults of a schedule. Every fault ends by itself, or with the phase of faults. */

import type { PeerState } from "@rookery/consensus";
import type { Notify } from "@rookery/consensus/internal";
import { isVoter } from "./configurations.ts";
import type { Disk } from "./disk.ts";
import type { Member } from "./member.ts";
import { type Fault, membersOf } from "./plan.ts";
import type { World } from "./world.ts";

const STATES: readonly PeerState[] = ["looking", "following", "leading"];

export class Faults {
  private readonly world: World;
  /** The lines that members had before they were left with only their own. */
  private readonly completeLines = new Map<Member, Member["lines"]>();

  constructor(world: World) {
    this.world = world;
  }

  strike(fault: Fault): void {
    const { world } = this;
    if (world.quiet) return;
    world.say(0, () => `fault ${JSON.stringify(fault)}`);
    switch (fault.kind) {
      case "crash":
        world.crashFor(world.member(fault.member), fault.downMs, "crashes");
        break;
      case "crashAfter":
        world.member(fault.member).crashAfter = fault;
        break;
      case "pause":
        world.pause(world.member(fault.member), fault.ms * 1000);
        break;
      case "suspend":
        for (const member of leaders(world)) world.suspend(member, fault.ms * 1000);
        break;
      case "cut":
        this.cut(fault.from, fault.to, fault.ms, fault.loud === 1);
        break;
      case "flap":
        world.network.flap(fault.member, fault.peer, fault.ms * 1000);
        break;
      case "clog":
        world.network.clog(fault.peer, fault.member, fault.ms * 1000);
        break;
      case "slowDisk": {
        const member = world.member(fault.member);
        member.slowUntil = world.now + fault.ms * 1000;
        member.slowFactor = fault.factor;
        break;
      }
      case "hang":
        world.disks.hang(world.member(fault.member), fault.ms * 1000);
        break;
      case "storageFailure":
        this.failStorage(world.member(fault.member), fault.downMs);
        break;
      case "wipe":
        this.wipe(world.member(fault.member), fault.downMs);
        break;
      case "rollBack":
        this.rollBack(world.member(fault.member), fault);
        break;
      case "forge":
        this.forge(fault);
        break;
      case "replay":
        world.network.replay(fault.peer, fault.member, fault.count);
        break;
      case "reconfigure":
        for (const member of leaders(world)) {
          if (!fault.voters.some((sid) => world.losses.isUnaware(member, sid)))
            world.workload.reconfigure(member, membersOf(fault));
        }
        break;
      case "renew":
        this.renew(world.member(fault.member), fault.downMs);
        break;
      case "empty":
        this.empty(world.member(fault.member), fault.downMs, fault.vouched === 1 || world.plan.vouchesForAll === true);
        break;
      case "oldDisk":
        this.findOldDisk(world.member(fault.member), fault.downMs);
        break;
      case "sleep":
        world.crashFor(world.member(fault.member), fault.downMs, "goes away for long");
        break;
      case "alone":
        this.startAlone(world.member(fault.member), fault.ms);
        break;
      case "transfer":
        for (const member of leaders(world)) world.input(member, (core, now) => core.transfer(now, fault.to));
        break;
      case "drain":
        for (const member of leaders(world)) {
          member.draining = { downMs: fault.downMs };
          world.input(member, (core, now) => core.transfer(now));
        }
        break;
    }
    this.completeLinesOfEmpty();
  }

  /** Any fault of a disk may leave it empty while its server has only its own line. See {@link startAlone}. */
  private completeLinesOfEmpty(): void {
    for (const [member, lines] of this.completeLines) {
      if (member.lines.length === 1 && member.disk.log.memberRecords.length === 0) member.lines = lines;
    }
  }

  private cut(from: readonly number[], to: readonly number[], ms: number, loud: boolean): void {
    const { world } = this;
    world.network.cut(from, to, loud);
    world.after(ms * 1000, () => {
      if (!world.quiet) world.network.endCut(from, to);
    });
  }

  /** Injects a storage failure: the core reports that it must stop, and the process ends. */
  private failStorage(member: Member, downMs: number): void {
    const { world } = this;
    if (member.core === undefined) return;
    world.input(member, (core, now) => core.storageFailed(now, "the disk is gone"));
    world.crashFor(member, downMs, "stops for want of its disk");
  }

  /** Empties the disk of a server that no configuration gives a vote, not even one that may count again. */
  private renew(member: Member, downMs: number): void {
    const { world } = this;
    const isFree = (): boolean => !isVoter(world.losses.listsToServe(), member.sid);
    if (!isFree() || member.core === undefined) return;
    world.crash(member, "is killed");
    const { life } = member;
    world.after((downMs + world.plan.timeouts.electionMs) * 1000, () => {
      if (world.quiet || member.life !== life) return;
      // The leader may have proposed this server as a voter meanwhile.
      if (isFree()) world.losses.renew(member);
      world.start(member);
    });
  }

  /** The disk is lost while the process runs or is down. The others must be able to do without it. */
  private empty(member: Member, downMs: number, vouched: boolean): void {
    const { world } = this;
    if (!world.losses.canSpare(member)) return;
    world.crash(member, "is killed");
    // Another disk has voted in its place, if an operator vouched for that one. Putting the old one back is the fault
    // `rollBack`.
    member.lostDisk = vouched || member.vouched ? undefined : member.keepDisk();
    // If a vouched disk is lost before it has served, the operator vouches for its replacement too.
    if (vouched || member.vouched) world.losses.replace(member);
    else world.losses.wipe(member);
    // Lines that name no other voter would make an empty server begin an ensemble of its own.
    const { lines: members, sid } = member;
    if (!members.some((other) => other.sid !== sid && isVoter([{ members }], other.sid)))
      world.losses.renewLines(member);
    world.restartLater(member, downMs);
  }

  private findOldDisk(member: Member, downMs: number): void {
    const { world } = this;
    const { lostDisk } = member;
    if (lostDisk === undefined || !world.losses.canSpare(member)) return;
    world.crash(member, "is killed");
    member.lostDisk = member.keepDisk();
    world.losses.findAgain(member, lostDisk);
    world.restartLater(member, downMs);
  }

  /**
   * The server restarts with only its own line. An empty one would be a new ensemble of one, as consistency.md says
   * under "Exceptions".
   */
  private startAlone(member: Member, ms: number): void {
    const { world } = this;
    if (member.disk.log.memberRecords.length === 0) return;
    const lines = this.completeLines.get(member) ?? member.lines;
    this.completeLines.set(member, lines);
    world.crash(member, "is killed");
    member.lines = [member.spec];
    world.start(member);
    // Such a server waits for its operator, so it gets its lines back before the faults are over.
    world.after(Math.max(0, Math.min(ms * 1000, world.plan.faultMs * 1000 - world.now - 1)), () => {
      if (!this.completeLines.delete(member)) return;
      member.lines = lines;
      if (member.core === undefined) return;
      world.crash(member, "gets its server lines again");
      world.start(member);
    });
  }

  private wipe(member: Member, downMs: number): void {
    const { world } = this;
    if (member.core !== undefined) {
      world.crash(member, "is killed");
      world.restartLater(member, downMs);
    }
    world.losses.wipe(member);
  }

  /**
   * Copies the member's disk, and puts the copy back `backMs` later. With `replaced`, another disk takes its place
   * meanwhile.
   */
  private rollBack(member: Member, { backMs, downMs, replaced }: Fault & { readonly kind: "rollBack" }): void {
    const { world } = this;
    const copy = member.disk.copy();
    if (replaced !== 1) {
      this.putBack(member, copy, backMs, downMs);
      return;
    }
    if (member.role?.role !== "following" || !copy.promises.belongs) return;
    world.crash(member, "is killed");
    world.losses.replace(member);
    world.start(member);
    const { electionMs } = world.plan.timeouts;
    this.putBack(member, copy, backMs + 2 * electionMs, downMs);
  }

  private putBack(member: Member, copy: ReturnType<Disk["copy"]>, backMs: number, downMs: number): void {
    const { world } = this;
    const { life } = member;
    world.after(backMs * 1000, () => {
      // Roll back only followers' disks. What a leader has acknowledged is known only to the others, and only from its
      // last messages.
      if (world.quiet || member.life !== life || member.role?.role !== "following") return;
      world.crash(member, "is killed");
      // A copy from before the bootstrap lists no initial members. The member must not conclude again that it has a
      // vote.
      const isUnaware = copy.promises.founders.length === 0 && member.disk.promises.belongs;
      member.restored = true;
      if (member.disk.promises.acceptedEpoch > copy.promises.acceptedEpoch)
        member.forgottenEpoch = member.disk.promises.acceptedEpoch;
      world.checker.onDamage(member);
      member.putBack = isUnaware;
      member.disk.restore(copy);
      world.losses.classifyRestoredDisk(member);
      world.say(member.sid, () => `its disk is put back to entry ${copy.log.lastIndex}`);
      world.restartLater(member, downMs);
    });
  }

  private forge(fault: Fault & { readonly kind: "forge" }): void {
    const { world } = this;
    const member = world.member(fault.member);
    const [epoch = 0, counter = 0, priority = 0, sid = 1] = fault.vote;
    const state = STATES[fault.state] ?? "looking";
    const message: Notify = {
      type: "notify",
      state,
      round: fault.round,
      vote: { epoch, counter, priority, sid },
      acceptedEpoch: epoch,
      leader: state === "looking" ? 0 : fault.leader,
      established: fault.established === 1,
    };
    if (!world.network.isConnected(fault.member, fault.peer)) return;
    world.input(member, (core, now) => core.receive(now, fault.peer, message));
  }
}

function leaders(world: World): Member[] {
  return world.members.filter(({ core, role }) => core !== undefined && role?.role === "leading" && role.canPropose);
}
