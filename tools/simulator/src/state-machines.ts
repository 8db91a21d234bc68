/**
 * The state machines of tier 1. They apply committed entries with a delay, become durable periodically, and trim the
 * log.
 */
import type { Core, Entry } from "@rookery/consensus";
import { ENTRY, rowOf } from "@rookery/consensus/internal";
import type { Stream } from "@rookery/stage";
import { isConfiguration } from "./configurations.ts";
import type { State } from "./disk.ts";
import type { Member } from "./member.ts";
import type { WorldView } from "./world-view.ts";

type Host = Pick<WorldView, "clock" | "disks" | "inProcess" | "machineChances" | "now" | "plan" | "quiet" | "turn">;

export class StateMachines {
  constructor(private readonly world: Host) {}

  applyLater(member: Member): void {
    const { world } = this;
    if (member.applying || member.applied >= member.deliverTo) return;
    member.applying = true;
    const chance = world.machineChances[member.sid] as Stream;
    const delay = chance.around(world.quiet ? Math.min(world.plan.state.applyUs, 200) : world.plan.state.applyUs);
    world.inProcess(member, world.now + delay, (core) => this.onApply(member, core));
  }

  private onApply(member: Member, core: Core): void {
    const { world } = this;
    member.applying = false;
    const chance = world.machineChances[member.sid] as Stream;
    const to = Math.min(member.deliverTo, member.applied + chance.between(1, 40));
    for (let index = member.applied + 1; index <= to; index++) {
      const entry = member.view.at(index) as Entry;
      if (entry.kind === ENTRY.epochStart) {
        member.rows.push(rowOf(entry));
        if (member.rows.length > world.plan.limits.epochRows) member.rows.shift();
      } else if (isConfiguration(entry)) member.configuration = entry;
      member.appliedDigest = entry.chain;
    }
    if (to > member.applied) {
      member.applied = to;
      core.applied(world.clock(member), to, member.appliedDigest);
      this.persistState(member);
    }
    this.applyLater(member);
    world.turn(member);
  }

  private persistState(member: Member): void {
    const { persistEvery, keep } = this.world.plan.state;
    if (member.applied - member.persisted < persistEvery) return;
    member.persisted = member.applied;
    const state = this.stateOf(member);
    // Keep the entries that must follow a snapshot under way.
    const pinned = member.transfers.map((transfer) => transfer.state.position.index);
    const trimTo = Math.min(state.position.index - keep, ...pinned);
    if (member.disk.enqueue({ kind: "state", state, trimTo })) this.world.disks.write(member);
  }

  stateOf(member: Member): State {
    const { view, applied } = member;
    const position = view.at(applied) ?? view.base;
    const { index, epoch, counter, chain } = position;
    const { configuration } = member;
    return { position: { index, epoch, counter, chain }, rows: [...member.rows], configuration };
  }
}
