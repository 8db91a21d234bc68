/**
 * What cores write to their disks, as steps of the model. `packages/consensus/spec/trace.pml` has the meaning of each.
 */

import type { Entry, Promises } from "@rookery/consensus";
import { configurationsOf, ENTRY } from "@rookery/consensus/internal";

/** In the order of their numbers in trace.pml, from 1. */
const ACTIONS = [
  "claim",
  "promise",
  "open",
  "propose",
  "replicate",
  "change",
  "endChange",
  "commit",
  "lose",
  "edit",
  "bootstrap",
] as const;
export type Action = (typeof ACTIONS)[number];

export interface Step {
  readonly action: Action;
  /** Disks are numbered as in the model: 0 to 2 are the first disks of servers 1 to 3, and 3 to 5 their second ones. */
  readonly who: number;
  readonly whom: number;
  readonly value: number;
}

export const SERVERS = 3;
/** The most that the model's variables hold. */
export const EPOCHS_MAX = 7;
const ENTRIES_MAX = 13;

/** The disk id of the disk with this number. */
export function nonceOf(disk: number): number {
  return disk + 1;
}

export class Trace {
  readonly steps: Step[] = [];
  /** The next step would exceed the model's bounds. */
  isFull = false;
  /** The number of each entry, by its zxid. */
  private readonly numbers = new Map([["1/0", 1]]);

  /** @param leader - The present disk of the server that has got the promise. */
  onPromise(disk: number, { acceptedEpoch }: Promises, leader: number): void {
    this.isFull ||= acceptedEpoch > EPOCHS_MAX;
    this.add(leader === disk ? "claim" : "promise", leader, disk, acceptedEpoch);
  }

  /** @param leader - The disk to which this one has promised its epoch. */
  onAppend(disk: number, entry: Entry, before: Entry | undefined, leader: number): void {
    if (leader !== disk) {
      this.add("replicate", leader, disk, this.numberOf(entry));
      return;
    }
    this.isFull ||= this.numbers.size >= ENTRIES_MAX;
    this.numbers.set(zxidOf(entry), this.numbers.size + 1);
    if (entry.kind === ENTRY.epochStart) this.add("open", disk, 0, this.numberOf(before));
    else if (entry.kind === ENTRY.transaction) this.add("propose", disk, 0, 0);
    else this.add(entry.kind === ENTRY.reconfig ? "change" : "endChange", disk, 0, votersOf(entry));
  }

  onCommit(disk: number, entry: Entry | undefined): void {
    this.add("commit", disk, 0, this.numberOf(entry));
  }

  onLost(disk: number): void {
    this.add("lose", disk, 0, 0);
  }

  onEdit(disk: number, sids: readonly number[]): void {
    this.add(
      "edit",
      disk,
      0,
      sids.reduce((bits, sid) => bits | (1 << (sid - 1)), 0),
    );
  }

  onBootstrap(disk: number): void {
    this.add("bootstrap", disk, 0, 0);
  }

  /** The input of trace.pml. */
  get text(): string {
    return this.steps
      .map(({ action, who, whom, value }) => `${ACTIONS.indexOf(action) + 1} ${who} ${whom} ${value}\n`)
      .join("");
  }

  private numberOf(entry: Entry | undefined): number {
    return (entry && this.numbers.get(zxidOf(entry))) ?? 0;
  }

  private add(action: Action, who: number, whom: number, value: number): void {
    if (!this.isFull) this.steps.push({ action, who, whom, value });
  }
}

/** A step in the notation of the model's counterexamples. */
export function describe({ action, who, whom, value }: Step): string {
  const disks = [0, 1, 2, 3, 4, 5].filter((disk) => value & (1 << disk));
  const voters = `{${disks.map(nameOf).sort().join(" ")}}`;
  return {
    claim: `${nameOf(who)} claims epoch ${value}`,
    promise: `${nameOf(whom)} promises epoch ${value} to ${nameOf(who)}`,
    open: `${nameOf(who)} starts its epoch behind entry ${value}`,
    propose: `${nameOf(who)} appends a write`,
    replicate: `${nameOf(whom)} takes entry ${value} from ${nameOf(who)}`,
    change: `${nameOf(who)} begins a change to ${voters}`,
    endChange: `${nameOf(who)} ends the change to ${voters}`,
    commit: `${nameOf(who)} commits entry ${value}`,
    lose: `${nameOf(who)} is lost`,
    edit: `${nameOf(who)} restarts with the lines ${voters}`,
    bootstrap: `${nameOf(who)} bootstraps an ensemble`,
  }[action];
}

function nameOf(disk: number): string {
  return `${(disk % SERVERS) + 1}${disk < SERVERS ? "a" : "b"}`;
}

function zxidOf({ epoch, counter }: Entry): string {
  return `${epoch}/${counter}`;
}

/** The voters of the entry's newest configuration, with one bit for each disk. */
function votersOf(entry: Entry): number {
  const { members = [], disks = [] } = configurationsOf(entry).at(-1) ?? {};
  const named = disks.filter(({ sid, nonce }) => nonce > 0 && members.some((member) => member.sid === sid));
  return named.reduce((bits, { nonce }) => bits | (1 << (nonce - nonceOf(0))), 0);
}
