/**
 * The phase after the faults. A quorum is healed, and the others stay as they are or are cut off permanently. Then the
 * ensemble must work (L1), agree (L2) and keep its leader (L4). At last every other intact member comes back, and must
 * not unseat the leader (L5).
 */

import { stream } from "@rookery/stage";
import { inForce, isNamed, isQuorumOfAll, isVoter, type List, listsOf } from "./configurations.ts";
import type { Member } from "./member.ts";
import type { Network } from "./plan.ts";
import { specsOf } from "./plan.ts";
import { isQuorum } from "./quorum.ts";
import { Violation } from "./violation.ts";
import type { World } from "./world.ts";

const CALM: Network = { leastUs: 100, meanUs: 300, breaking: 0, loss: 0, duplication: 0, reordering: 0 };

export class Quiet {
  private readonly world: World;
  private readonly electionUs: number;
  private healed: readonly Member[] = [];
  private others: readonly Member[] = [];
  /** A member that is healed except for its disk. */
  private hung: Member | undefined;

  constructor(world: World) {
    this.world = world;
    this.electionUs = world.plan.timeouts.electionMs * 1000;
  }

  begin(): void {
    const { world } = this;
    if (!this.choose()) {
      world.end();
      return;
    }
    world.quiet = true;
    world.say(0, () => `faults are over; healed: ${this.healed.map(({ sid }) => sid).join(" ")}`);
    for (const member of world.members) {
      world.resume(member, true);
      member.slowUntil = 0;
      if (member.hangsUntil > world.now && member !== this.hung) this.release(member);
      member.crashAfter = undefined;
      member.draining = undefined;
    }
    const { others } = world.plan.quiet;
    if (others === "down") {
      for (const member of this.others) world.crash(member, "stays away");
    }
    world.network.rates = CALM;
    world.network.heal();
    // Make the cuts of the quiet phase only now that all links are healed.
    if (others === "partly") this.leaveOneLink();
    else if (others !== "down") {
      for (const member of this.others) this.cut(member, others);
    }
    for (const member of this.healed) {
      world.start(member);
      if (member !== this.hung) world.disks.completeWrite(member);
    }
    if (this.hung !== undefined) {
      world.say(this.hung.sid, () => "its disk hangs");
      world.disks.hang(this.hung, 1000 * this.electionUs);
    }
    this.awaitEstablished();
  }

  private release(member: Member): void {
    const { world } = this;
    member.hangsUntil = 0;
    world.disks.completeWrite(member);
    world.input(member, (core, now) => core.setHealthy(now, true));
  }

  /** Leaves each of the others a link to one healed member, and to nobody else. */
  private leaveOneLink(): void {
    const { world } = this;
    const chance = stream(world.plan.seed, "partly");
    for (const member of this.others) {
      const { sid } = chance.one(this.healed);
      // The two together must not be a quorum.
      const neighbour = isQuorum(specsOf(world.plan), [sid, member.sid]) ? 0 : sid;
      for (const { sid } of world.members) {
        if (sid === neighbour || (this.others.some((other) => other.sid === sid) && sid < member.sid)) continue;
        world.network.cut([sid], [member.sid], true);
        world.network.cut([member.sid], [sid], true);
      }
    }
  }

  /**
   * L1 and L2: within ten election timeouts there must be a leader, and then a commit that every member in touch has
   * applied.
   */
  private awaitEstablished(): void {
    const since = this.world.now;
    this.until(
      since + 10 * this.electionUs,
      () => this.leader() !== undefined,
      () => this.commits(since, () => this.expectStableLeader()),
      () => new Violation("L1", `nobody leads ${this.seconds(since)} s after the faults; ${this.roles()}`),
    );
  }

  private commits(since: number, then: () => void): void {
    const { world } = this;
    let index = 0;
    let by = "";
    this.until(
      world.now + 10 * this.electionUs,
      () => {
        const { committedMax } = world.checker;
        const leader = this.leader();
        // The proposal may be gone with its epoch. Or the member that made it had lost the lead without knowing it.
        // Then propose again.
        const now = leader === undefined ? by : `${leader.sid} in ${leader.role?.epoch}`;
        if (leader !== undefined && (index === 0 || (committedMax < index && now !== by))) {
          const proposed = world.workload.propose(leader)?.index ?? 0;
          if (proposed > committedMax) {
            index = proposed;
            by = now;
          }
        }
        const isEverywhere = index > 0 && this.present().every((member) => this.hasApplied(member, index));
        return isEverywhere && committedMax >= index && this.isSettled();
      },
      then,
      () => {
        const rule = world.checker.committedMax < index || index === 0 ? "L1" : "L2";
        return new Violation(
          rule,
          `entry ${index} is not everywhere ${this.seconds(since)} s after the faults; ${this.roles()}`,
        );
      },
    );
  }

  /** L6: every change of the members has come to its end, and a member leads. */
  private isSettled(): boolean {
    const leader = this.currentLeader();
    const rows = leader?.view.rows ?? [];
    const lists = inForce({ members: specsOf(this.world.plan) }, rows);
    return (
      leader !== undefined &&
      lists.length === 1 &&
      isVoter(lists, leader.sid) &&
      this.hasApplied(leader, rows.at(-1)?.index ?? 0)
    );
  }

  /** L4: the leader must stay. */
  private expectStableLeader(): void {
    const { world } = this;
    const leader = this.currentLeader();
    const until = world.now + 5 * this.electionUs;
    this.until(
      until,
      () => this.currentLeader() !== leader,
      () => this.lost("L4", leader),
      () => this.pauseSoleVoter(leader),
    );
  }

  /**
   * A single voter stays the leader even while it is paused, since nobody can replace it. Its observers leave it, and
   * must find it again over a connection that never broke (L2).
   */
  private pauseSoleVoter(leader: Member | undefined): void {
    const { world } = this;
    const [list] = inForce({ members: specsOf(world.plan) }, leader?.view.rows ?? []);
    const { members = [] } = list ?? {};
    if (leader === undefined || members.filter(({ role, weight }) => role === "participant" && weight > 0).length > 1) {
      this.rejoin(leader);
      return;
    }
    world.pause(leader, 2 * this.electionUs);
    this.until(
      world.now + 12 * this.electionUs,
      () => world.now > leader.pausedUntil && this.present().every((member) => this.isCaughtUp(member)),
      () => this.rejoin(leader),
      () => new Violation("L2", `not everybody is back after the leader stood still; ${this.roles()}`),
    );
  }

  /** L5: the members that come back must not unseat the leader. */
  private rejoin(leader: Member | undefined): void {
    const { world } = this;
    const returning = this.others.filter((member) => this.isUseful(member));
    world.say(0, () => `the others come back: ${this.others.map(({ sid }) => sid).join(" ")}`);
    world.network.heal(this.others.map(({ sid }) => sid));
    for (const member of this.others) {
      world.start(member);
      world.disks.completeWrite(member);
    }
    if (this.hung !== undefined) this.release(this.hung);
    this.hung = undefined;
    this.healed = [...this.healed, ...returning];
    const since = world.now;
    this.until(
      since + 5 * this.electionUs,
      () => this.currentLeader() !== leader,
      () => this.lost("L5", leader),
      () => this.awaitCaughtUp(since),
    );
  }

  /** L2: every member in touch must get everything, and no client may wait forever. */
  private awaitCaughtUp(since: number): void {
    const { world } = this;
    const behind = (): Member[] => this.present().filter((member) => !this.isCaughtUp(member));
    const then = (): void => {
      const waiting = this.healed.find(({ reads }) => reads.size > 100);
      if (waiting !== undefined) throw new Violation("L2", `${waiting.reads.size} reads wait at ${waiting.sid}`);
      this.awaitVotes(since);
    };
    this.until(
      world.now + 5 * this.electionUs,
      () => behind().length === 0,
      then,
      () => this.awaitSlow(since, behind(), world.checker.committedMax, then),
    );
  }

  /**
   * L2 guarantees no speed, and a plan may have windows of one entry. So a member may take longer to serve everything
   * up to `index`, while it applies more than an entry a heartbeat. A slower one advances only by retransmission
   * timers, or is stuck.
   */
  private awaitSlow(since: number, members: readonly Member[], index: number, then: () => void): void {
    const { electionMs, heartbeatMs } = this.world.plan.timeouts;
    const due = new Map(members.map((member) => [member, Math.min(index, member.applied + electionMs / heartbeatMs)]));
    this.world.after(this.electionUs, () => {
      const behind = members.filter((member) => !this.hasApplied(member, index) || member.role?.canServe !== true);
      const stuck = behind.filter((member) => member.applied <= (due.get(member) as number)).map(({ sid }) => sid);
      if (stuck.length > 0)
        throw new Violation("L2", `${stuck.join(" ")} did not catch up in ${this.seconds(since)} s; ${this.roles()}`);
      if (behind.length > 0) this.awaitSlow(since, behind, index, then);
      else then();
    });
  }

  /** L7: a disk that has taken the place of a lost one must get its vote, if nobody has switched that off. */
  private awaitVotes(since: number): void {
    const { world } = this;
    const without = (): Member[] => {
      const [list] = inForce({ members: specsOf(world.plan) }, this.currentLeader()?.view.memberRecords ?? []);
      return this.present().filter(({ sid, ballot }) => list && isVoter([list], sid) && !isNamed(list, ballot));
    };
    this.until(
      world.now + 10 * this.electionUs,
      () => world.plan.replaces !== true || without().length === 0,
      () => world.end(),
      () => {
        const sids = without().map(({ sid }) => sid);
        return new Violation(
          "L7",
          `the disk of ${sids.join(" ")} has no vote after ${this.seconds(since)} s; ${this.roles()}`,
        );
      },
    );
  }

  private lost(rule: string, leader: Member | undefined): void {
    const by = this.currentLeader()?.sid ?? "nobody";
    throw new Violation(rule, `${leader?.sid} led, and ${by} does now, with nothing wrong; ${this.roles()}`);
  }

  /**
   * Chooses the members to heal. Returns false when the ensemble was never bootstrapped and has lost a disk, since it
   * then needs its operator.
   */
  private choose(): boolean {
    const { world } = this;
    const { plan } = world;
    const specs = specsOf(plan);
    for (const member of world.members) world.losses.classifyRestoredDisk(member);
    const intact = world.members.filter((member) => this.isUseful(member));
    let chosen = intact;
    const belonging = intact.filter(({ disk }) => disk.promises.belongs);
    const changes = plan.joiners !== undefined || plan.replaces !== undefined;
    const founded = isQuorum(
      specs,
      belonging.map(({ sid }) => sid),
    );
    const begun = founded || (plan.replaces !== undefined && world.checker.committedMax > 0);
    const lists = world.losses.listsToServe();
    // A new disk that an operator vouched for elects nobody before it has served.
    const isQuorumWith = (members: readonly Member[]) => {
      const level = members.filter(({ vouched }) => plan.replaces === undefined || !vouched);
      return isQuorumOfAll(
        lists,
        level.map(({ ballot }) => ballot),
      );
    };
    // A server that came later belongs by the entry that added it.
    const able = (members: readonly Member[]) => members.filter((member) => changes || belonging.includes(member));
    const whole = world.members.every(({ spec, damaged, wiped }) => spec.role === "observer" || (!damaged && !wiped));
    if (!begun && !whole) return false;
    if (!plan.quiet.everybody && begun) {
      const chance = stream(plan.seed, "quiet");
      for (const member of intact) {
        const without = chosen.filter((other) => other !== member);
        const stands = without.some(({ sid }) => isVoter(lists, sid));
        const enough = isQuorumWith(without) && isQuorumWith(able(without));
        if (chance.happens(0.6) && stands && enough) chosen = without;
      }
    }
    if (plan.quiet.hung === true && begun) {
      const chance = stream(plan.seed, "hung");
      const spare = chosen.filter((member) => {
        const rest = able(chosen).filter((other) => other !== member);
        return isVoter(lists, member.sid) && isQuorumWith(rest);
      });
      if (spare.length > 0) this.hung = chance.one(spare);
    }
    this.healed = chosen;
    this.others = world.members.filter((member) => !chosen.includes(member));
    return true;
  }

  /**
   * Whether the member must serve in the end. One with an emptied disk must if the ensemble has let it in, or does so
   * by itself.
   */
  private isUseful(member: Member): boolean {
    const { world } = this;
    const isLetIn = !member.emptied || world.plan.replaces === true || world.losses.hasVote(member);
    return !member.putBack && !member.stopped && isLetIn;
  }

  private cut(member: Member, how: "cut" | "deaf" | "mute"): void {
    const { network, members } = this.world;
    for (const { sid } of members) {
      if (how !== "mute") network.cut([sid], [member.sid], how === "cut");
      if (how !== "deaf") network.cut([member.sid], [sid], how === "cut");
    }
  }

  /** The member that takes proposals at this moment. */
  private leader(): Member | undefined {
    return this.present().find(({ core, role }) => core !== undefined && role?.canPropose === true);
  }

  /** The leader, also while it opens a new epoch in place and accepts no proposals. */
  private currentLeader(): Member | undefined {
    const leading = this.present().filter(
      ({ core, role }) => core !== undefined && role?.role === "leading" && role.canServe,
    );
    return leading.length === 1 ? leading[0] : undefined;
  }

  /** The healed members, without those that know that their disk was emptied, and without the one whose disk hangs. */
  private present(): Member[] {
    return this.healed.filter((member) => !member.stopped && member !== this.hung);
  }

  private hasApplied(member: Member, index: number): boolean {
    return member.core !== undefined && member.applied >= index;
  }

  /** Whether the member is nearly caught up. It cannot have everything, since the clients keep writing. */
  private isCaughtUp(member: Member): boolean {
    return this.hasApplied(member, this.world.checker.committedMax - 200) && member.role?.canServe === true;
  }

  /**
   * Checks again and again until `done` is true, and then calls `then`. If the time is up first, calls `late`, and
   * throws the violation that `late` returns, if any.
   */
  private until(deadline: number, done: () => boolean, then: () => void, late: () => Violation | void): void {
    const { world } = this;
    const poll = (): void => {
      if (done()) then();
      else if (world.now >= deadline) {
        const violation = late();
        if (violation instanceof Violation) throw violation;
      } else world.after(Math.floor(this.electionUs / 20), poll);
    };
    world.after(Math.floor(this.electionUs / 20), poll);
  }

  private seconds(since: number): string {
    return ((this.world.now - since) / 1_000_000).toFixed(1);
  }

  private roles(): string {
    const lines = this.world.members.map(({ sid, core, role, applied, damaged, view, disk }) => {
      const row = (core === undefined ? disk.log : view).rows.at(-1);
      const lists = row === undefined ? "" : ` by ${row.index}: ${listsOf(row).map(describeVoters).join(" and ")}`;
      const state =
        core === undefined ? "down" : `${role?.role ?? "new"}/${role?.phase ?? "-"} of ${role?.leader ?? 0}`;
      return `${sid}${damaged ? " damaged" : ""} ${state} epoch ${core?.promises.acceptedEpoch ?? "-"} at ${applied}/${core?.last.index ?? "-"}${lists}`;
    });
    return lines.join("; ");
  }
}

/** The voters, with the disks that an entry names. */
function describeVoters({ members, disks = [] }: List): string {
  const voters = members.filter(({ role }) => role === "participant");
  return voters
    .map(({ sid }) => [sid, disks.find((disk) => disk.sid === sid)?.nonce ?? 0])
    .map(([sid, nonce]) => (nonce === 0 ? sid : `${sid}:${nonce}`))
    .join(" ");
}
