/**
 * Checks the safety invariants (§17). The checker sees what no member does: every log, every disk and every commit. It
 * throws a {@link Violation} as soon as a rule is broken, and not when the consequences show.
 */

import type {
  ConfigurationRow,
  Core,
  Entry,
  MemberSpec,
  Message,
  Position,
  RoleState,
  StoreOperation,
} from "@rookery/consensus";
import { type AckEpoch, type Append, type AppendAck, ENTRY, type NewEpoch } from "@rookery/consensus/internal";
import {
  type Ballot,
  inForce,
  isConfiguration,
  isNamed,
  isQuorumOfAll,
  isVoter,
  type List,
  listsOf,
} from "./configurations.ts";
import type { Disk } from "./disk.ts";
import { type Log, memberRecordsOf } from "./log.ts";
import type { Plan } from "./plan.ts";
import { specsOf } from "./plan.ts";
import { Violation } from "./violation.ts";

/** What the checker sees of a member. */
export interface Watched {
  readonly sid: number;
  readonly spec: MemberSpec;
  readonly core: Core | undefined;
  readonly disk: Disk;
  /** The log that results from all operations requested so far. The member's memory must be equal to it. */
  readonly view: Log;
  /** Index of the last entry that the state machine has applied. */
  readonly applied: number;
  /** The disk lacks something that it had acknowledged, and must never count in a quorum again. */
  readonly putBack: boolean;
  /** The disk's identity as a voter. */
  readonly ballot: Ballot;
  /**
   * The disk was put back to an older state. It may have forgotten promises up to this epoch, which nobody had counted.
   */
  readonly forgottenEpoch: number;
  /** How often the member has started. What one process has done does not count for the next. */
  readonly life: number;
}

interface Election {
  readonly leader: number;
  readonly life: number;
  /** Index of the epoch's EpochStart. */
  readonly start: number;
  /**
   * The leader's log when it was elected. Older entries that a follower acknowledges must be equal to those in this
   * log.
   */
  readonly log: Log;
}

interface Watch {
  /** What the core reported at the end of its last turn, in this life. */
  commit: number;
  acceptedEpoch: number;
  /** Disks that were lost later. Earlier acknowledgements of their entries were true. */
  readonly former: { readonly ballot: Ballot; readonly log: Log }[];
}

/** A working ensemble never begins this many epochs without a commit. */
const UNCOMMITTED_EPOCHS = 64;

export class Checker {
  readonly counts = { commits: 0, elections: 0, bumps: 0, changes: 0, snapshots: 0, reads: 0 };
  /** Highest index that some member has committed. */
  committedMax = 0;
  private readonly plan: Plan;
  /** The initial configuration. */
  private readonly given: List;
  private readonly members: readonly Watched[];
  private readonly watches: Watch[] = [];
  /** Every entry that was ever made, by index. Several entries at one index are of different epochs. */
  private readonly made: Entry[][] = [];
  private readonly committed: (Entry | undefined)[] = [];
  private readonly elections = new Map<number, Election>();
  /** Highest index committed in each epoch, ascending by epoch. */
  private readonly commitsByEpoch = new Map<number, number>();
  /** For each epoch, the leader to which each disk has durably promised it, by the disk's identity. */
  private readonly promises = new Map<number, Map<number, { readonly leader: number; readonly ballot: Ballot }>>();
  /** For each epoch, the end of the log that each disk reported when its member acknowledged the epoch. */
  private readonly acknowledged = new Map<number, Map<number, Position>>();
  private lastLeader = 0;

  constructor(plan: Plan, members: readonly Watched[]) {
    this.plan = plan;
    this.given = { members: specsOf(plan) };
    this.members = members;
    for (const { sid } of members) this.watches[sid] = { commit: 0, acceptedEpoch: 0, former: [] };
  }

  /** Registers the entries that exist before the run. `leader` has committed them as a standalone server. */
  begin(leader: Watched, entries: readonly Entry[]): void {
    const { log } = leader.disk;
    for (const entry of entries) {
      this.register(entry);
      this.committed[entry.index] = entry;
    }
    const last = entries.at(-1) as Entry;
    this.committedMax = last.index;
    this.commitsByEpoch.set(last.epoch, last.index);
    this.elections.set(last.epoch, { leader: leader.sid, life: 0, start: 1, log: log.copy() });
  }

  // ── What members do ────────────────────────────────────────────────────────────────────────────────────────

  onBoot(member: Watched): void {
    const watch = this.watch(member);
    watch.commit = 0;
    watch.acceptedEpoch = member.disk.promises.acceptedEpoch;
  }

  /** Called before a disk loses its contents. */
  onDamage(member: Watched): void {
    this.watch(member).former.push({ ballot: member.ballot, log: member.disk.log.copy() });
  }

  onProposed(member: Watched, entry: Entry): void {
    const election = this.elections.get(entry.epoch);
    if (election?.leader !== member.sid) {
      throw new Violation("I3", `${member.sid} proposed ${name(entry)} without having been elected`);
    }
    const last = entry.index - election.start;
    if (entry.counter !== last || entry.counter > this.plan.limits.counterMax) {
      throw new Violation("I18", `${name(entry)} in an epoch that began at ${election.start}`);
    }
    if (isConfiguration(entry)) this.onConfigurationMade(member, entry, member.view.rows.at(-1));
    this.register(entry);
  }

  /** Called for an operation on its way to the disk, before `member.view` has it. */
  onStore(member: Watched, operation: StoreOperation): void {
    switch (operation.type) {
      case "append":
        this.onAppend(member, operation.entries);
        break;
      case "truncate":
        this.onTruncate(member, operation.index);
        break;
      case "install":
        this.onInstall(member, operation.position);
        break;
      case "promise": {
        const { acceptedEpoch } = operation.promises;
        const watch = this.watch(member);
        if (acceptedEpoch < watch.acceptedEpoch) {
          throw new Violation("I9", `${member.sid} went back from epoch ${watch.acceptedEpoch} to ${acceptedEpoch}`);
        }
        watch.acceptedEpoch = acceptedEpoch;
        break;
      }
    }
  }

  /** Called when promises have become durable. */
  onDurable(member: Watched): void {
    const { acceptedEpoch, acceptedLeader } = member.disk.promises;
    if (acceptedEpoch === 0) return;
    const given = this.promises.get(acceptedEpoch) ?? new Map();
    this.promises.set(acceptedEpoch, given);
    const { ballot, putBack, sid } = member;
    const before = given.get(ballot.nonce)?.leader;
    if (before !== undefined && before !== acceptedLeader && !putBack && acceptedEpoch > member.forgottenEpoch) {
      throw new Violation("I1", `${sid} promised epoch ${acceptedEpoch} to ${before} and to ${acceptedLeader}`);
    }
    if (!putBack) given.set(ballot.nonce, { leader: acceptedLeader, ballot });
  }

  onSend(member: Watched, to: number, message: Message): void {
    switch (message.type) {
      case "newEpoch":
        this.onNewEpoch(member, message);
        break;
      case "ackEpoch":
        this.onAckEpoch(member, to, message);
        break;
      case "append":
        this.onSendAppend(member, to, message);
        break;
      case "appendAck":
        this.onAppendAck(member, to, message);
        break;
      case "transferLead":
        this.onTransferLead(member, to);
        break;
    }
  }

  /**
   * I8, S4: a member serves and proposes only when its state has everything that was committed when the epoch began.
   */
  onRole(member: Watched, role: RoleState, before: RoleState | undefined): void {
    const serves = role.canServe && before?.canServe !== true;
    const proposes = role.canPropose && before?.canPropose !== true;
    if (!serves && !proposes) return;
    // The leader may not have opened the promised epoch yet. So look for the newest epoch that it has opened.
    let start = Number.POSITIVE_INFINITY;
    let newest = 0;
    for (const [epoch, election] of this.elections) {
      if (election.leader !== role.leader || epoch > role.epoch || epoch < newest) continue;
      newest = epoch;
      start = election.start;
    }
    if (member.applied < start) {
      const what = proposes ? "proposes" : "serves";
      throw new Violation(
        "I8",
        `${member.sid} ${what} in epoch ${newest}, begun at ${start}, with ${member.applied} applied`,
      );
    }
  }

  /** Called when entries are given to the state machine. */
  onDeliver(member: Watched, from: number, to: number): void {
    for (let index = from; index <= to; index++) {
      const entry = member.view.at(index);
      if (entry === undefined)
        throw new Violation("I3", `${member.sid} delivers ${index}, which its log does not hold`);
      if (entry.chain !== this.committed[index]?.chain) {
        throw new Violation("I2", `${member.sid} delivers ${name(entry)}, committed is ${name(this.committed[index])}`);
      }
    }
  }

  /** Called after each turn of a core. Checks the state that the core reports. */
  afterTurn(member: Watched): void {
    const { core, view } = member;
    if (core === undefined) return;
    const watch = this.watch(member);
    const { commit } = core;
    if (commit !== watch.commit) {
      if (commit < watch.commit)
        throw new Violation("I9", `${member.sid}: commit ${watch.commit} went back to ${commit}`);
      if (watch.commit === 0) this.onFirstCommit(member, commit);
      this.onCommit(member, commit);
      watch.commit = commit;
    }
    const { last } = core;
    if (last.index !== view.lastIndex || last.chain !== view.last.chain) {
      throw new Violation(
        "I12",
        `${member.sid} says its log ends at ${last.index}, its operations at ${view.lastIndex}`,
      );
    }
    if (core.durable > member.disk.log.lastIndex) {
      throw new Violation("I12", `${member.sid} holds ${core.durable} durable, its disk ${member.disk.log.lastIndex}`);
    }
    if (core.configurationRows.at(-1)?.index !== view.rows.at(-1)?.index) {
      const theirs = core.configurationRows.at(-1)?.index;
      const ours = view.rows.at(-1)?.index;
      throw new Violation(
        "I11",
        `${member.sid} goes by the configuration of entry ${theirs}, its log has that of ${ours}`,
      );
    }
    const { acceptedEpoch } = core.promises;
    if (acceptedEpoch < last.epoch) {
      throw new Violation("I9", `${member.sid} accepted epoch ${acceptedEpoch} and holds entries of ${last.epoch}`);
    }
    // A core keeps rows beyond the limit if their epochs were not committed when the newest row was added.
    const { epochs } = core;
    if (epochs.length > Math.max(2 * this.plan.limits.epochRows, UNCOMMITTED_EPOCHS)) {
      throw new Violation("I16", `${member.sid} keeps ${epochs.length} epoch rows`);
    }
  }

  /** The index that a read must at least see if it begins now. */
  get readBound(): number {
    return this.committedMax;
  }

  onRead(member: Watched, bound: number, index: number): void {
    this.counts.reads++;
    if (index < bound) {
      throw new Violation("I13", `${member.sid} may answer a read at ${index}; ${bound} was committed before it began`);
    }
  }

  /** Whether a position belongs to the committed history, as far as that is known. */
  isCommitted(position: Position): boolean {
    return position.index === 0 || this.committed[position.index]?.chain === position.chain;
  }

  /** Every configuration that any leader has ever asked for. */
  readonly listsMade: List[] = [];

  isCommittedRow({ index, epoch }: ConfigurationRow): boolean {
    return this.committed[index]?.epoch === epoch;
  }

  /** The leader that wrote the last EpochStart. 0 before the first. */
  get leader(): number {
    return this.lastLeader;
  }

  // ── Logs ───────────────────────────────────────────────────────────────────────────────────────────────────

  private onAppend(member: Watched, entries: readonly Entry[]): void {
    let last = member.view.last;
    let { rows, memberRecords } = member.view;
    for (const entry of entries) {
      const opens = entry.kind === ENTRY.epochStart;
      const follows = entry.epoch === last.epoch ? entry.counter === last.counter + 1 : entry.epoch > last.epoch;
      if (entry.index !== last.index + 1 || !follows || opens !== (entry.counter === 0)) {
        throw new Violation("I18", `${member.sid} appends ${name(entry)} behind ${name(last)}`);
      }
      if (!this.isKnown(entry)) {
        const leads = this.elections.get(entry.epoch)?.leader === member.sid;
        const ends = leads && (entry.kind === ENTRY.reconfigDone || isExchange(entry));
        if (!ends && (!opens || entry.payload[0] !== member.sid)) {
          throw new Violation("I3", `${member.sid} holds ${name(entry)}, which nobody proposed`);
        }
        if (opens) this.onElected(member, entry, last, rows, memberRecords);
        if (ends) this.onConfigurationMade(member, entry, rows.at(-1));
        this.register(entry);
      }
      if (isConfiguration(entry)) {
        this.onConfiguration(member, entry, rows.at(-1));
        rows = [...rows, entry];
        memberRecords = [...memberRecords, entry];
      } else if (opens) memberRecords = [...memberRecords, ...memberRecordsOf(entry)];
      last = entry;
    }
  }

  /**
   * I11: a change is completed only after it is committed, and the next one begins only after that completion is
   * committed.
   */
  private onConfiguration(member: Watched, entry: Entry, before: ConfigurationRow | undefined): void {
    const ends = entry.kind === ENTRY.reconfigDone;
    if (ends !== (before?.kind === ENTRY.reconfig)) {
      throw new Violation(
        "I11",
        `${member.sid} appends ${name(entry)} of kind ${entry.kind} behind kind ${before?.kind}`,
      );
    }
  }

  /** I11: a leader appends a configuration entry only when the previous one is committed. */
  private onConfigurationMade(member: Watched, entry: Entry, before: ConfigurationRow | undefined): void {
    if (before === undefined || before.index <= (member.core?.commit ?? 0)) return;
    throw new Violation("I11", `${member.sid} makes ${name(entry)} while entry ${before.index} is not committed`);
  }

  private isKnown(entry: Entry): boolean {
    for (const known of this.made[entry.index] ?? []) {
      if (known === entry) return true;
      if (known.epoch !== entry.epoch) continue;
      if (known.chain !== entry.chain || known.kind !== entry.kind || !sameBytes(known.payload, entry.payload)) {
        if (entry.kind === ENTRY.epochStart && known.payload[0] !== entry.payload[0]) {
          throw new Violation(
            "I1",
            `epoch ${entry.epoch} has two leaders: ${known.payload[0]} and ${entry.payload[0]}`,
          );
        }
        throw new Violation("I6", `two entries are ${name(entry)}`);
      }
      return true;
    }
    return false;
  }

  private register(entry: Entry): void {
    if (entry.kind === ENTRY.reconfig) this.listsMade.push(...listsOf(entry));
    const list = this.made[entry.index];
    if (list === undefined) this.made[entry.index] = [entry];
    else list.push(entry);
  }

  private onTruncate(member: Watched, index: number): void {
    const { view } = member;
    const { commit } = this.watch(member);
    if (index < commit || index < view.base.index) {
      throw new Violation("I7", `${member.sid} truncates to ${index} with commit ${commit}`);
    }
    for (let dropped = index + 1; dropped <= Math.min(view.lastIndex, this.committedMax); dropped++) {
      if (view.at(dropped)?.chain === this.committed[dropped]?.chain) {
        throw new Violation(
          "I7",
          `${member.sid} truncates to ${index}, dropping the committed ${name(view.at(dropped))}`,
        );
      }
    }
  }

  private onInstall(member: Watched, position: Position): void {
    this.counts.snapshots++;
    const { view } = member;
    if (!this.isCommitted(position)) {
      throw new Violation("I2", `${member.sid} installs a snapshot at ${name(position)}, which is not committed`);
    }
    const watch = this.watch(member);
    if (position.index < watch.commit) {
      throw new Violation("I7", `${member.sid} installs a snapshot at ${position.index} with commit ${watch.commit}`);
    }
    for (let dropped = position.index + 1; dropped <= Math.min(view.lastIndex, this.committedMax); dropped++) {
      if (view.at(dropped)?.chain === this.committed[dropped]?.chain) {
        throw new Violation("I7", `${member.sid} loses the committed ${name(view.at(dropped))} to a snapshot`);
      }
    }
  }

  // ── Elections ──────────────────────────────────────────────────────────────────────────────────────────────

  private onNewEpoch(member: Watched, { epoch }: NewEpoch): void {
    const { acceptedEpoch, acceptedLeader } = member.disk.promises;
    if (acceptedEpoch !== epoch || acceptedLeader !== member.sid) {
      throw new Violation(
        "I12",
        `${member.sid} offers epoch ${epoch} while its disk has promised ${acceptedEpoch} to ${acceptedLeader}`,
      );
    }
  }

  private onAckEpoch(member: Watched, to: number, { epoch, last, guest }: AckEpoch): void {
    const { acceptedEpoch, acceptedLeader } = member.disk.promises;
    if (acceptedEpoch !== epoch || acceptedLeader !== to) {
      throw new Violation(
        "I12",
        `${member.sid} acknowledges epoch ${epoch} of ${to} while its disk has promised ${acceptedEpoch} to ${acceptedLeader}`,
      );
    }
    if (!member.disk.holds(last)) {
      throw new Violation(
        "I12",
        `${member.sid} reports ${name(last)} with epoch ${epoch}, and its disk does not hold it`,
      );
    }
    // A disk that was put back is recognised by this message, so it may send it. An emptied disk may not.
    if (guest === undefined && this.isUnnamed(member)) {
      throw new Violation("I15", `${member.sid}, emptied, acknowledges epoch ${epoch}`);
    }
    const said = this.acknowledged.get(epoch) ?? new Map<number, Position>();
    this.acknowledged.set(epoch, said);
    const { nonce } = member.ballot;
    // Elections are decided on the first acknowledgement. Later ones come from members that are already in sync.
    if (!said.has(nonce)) said.set(nonce, last);
  }

  /** @param rows - The reconfig entries in the leader's log. `said` also has the members that epoch starts record. */
  private onElected(
    member: Watched,
    start: Entry,
    last: Position,
    rows: readonly ConfigurationRow[],
    said: readonly ConfigurationRow[],
  ): void {
    const { epoch } = start;
    const { sid } = member;
    const before = this.elections.get(epoch);
    if (before !== undefined) throw new Violation("I1", `epoch ${epoch} has two leaders: ${before.leader} and ${sid}`);
    const lists = inForce(this.given, said);
    // E5: a server that was removed may lead as long as it does not know that its removal is committed.
    const isLeaving = (rows.at(-1)?.index ?? 0) > (member.core?.commit ?? 0);
    const former = isLeaving ? inForce(this.given, rows.slice(0, -1)) : [];
    const stands = [...lists, ...former].some((list) => isVoter([list], sid) && isNamed(list, member.ballot));
    if (member.putBack || !stands) {
      throw new Violation("I15", `${sid} is elected in epoch ${epoch} and may not vote`);
    }
    const promised = [...(this.promises.get(epoch)?.values() ?? [])];
    const voters = promised.filter(({ leader }) => leader === sid).map(({ ballot }) => ballot);
    if (!isQuorumOfAll(lists, voters)) {
      const sids = voters.map((voter) => voter.sid).join(" ");
      throw new Violation("I1", `${sid} is elected in epoch ${epoch} by durable promises of ${sids} only`);
    }
    const reported = this.acknowledged.get(epoch);
    const behind = voters.filter((voter) => {
      const theirs = voter.sid === sid ? last : reported?.get(voter.nonce);
      return theirs !== undefined && !isNewer(theirs, last);
    });
    if (!isQuorumOfAll(lists, behind)) {
      throw new Violation("I10", `${sid} is elected in epoch ${epoch} with ${name(last)}, which is behind its voters`);
    }
    for (const [other, index] of this.commitsByEpoch) {
      if (other >= epoch || index <= member.view.base.index) continue;
      if (member.view.at(index)?.chain !== this.committed[index]?.chain) {
        const entry = name(this.committed[index]);
        throw new Violation("I5", `${sid} is elected in epoch ${epoch} without ${entry}, committed in epoch ${other}`);
      }
    }
    this.elections.set(epoch, { leader: sid, life: member.life, start: start.index, log: member.view.copy() });
    this.counts.elections++;
    if (this.lastLeader === sid) this.counts.bumps++;
    this.lastLeader = sid;
  }

  // ── Replication ────────────────────────────────────────────────────────────────────────────────────────────

  private onSendAppend(member: Watched, to: number, { epoch, prev, entries, durable = 0 }: Append): void {
    const { limits } = this.plan;
    if (this.elections.get(epoch)?.leader !== member.sid) {
      throw new Violation("I1", `${member.sid} replicates in epoch ${epoch} without having been elected`);
    }
    if (durable > member.disk.log.lastIndex) {
      throw new Violation("I12", `${member.sid} announces ${durable}, its disk ends at ${member.disk.log.lastIndex}`);
    }
    let bytes = 0;
    let index = prev.index;
    for (const entry of entries) {
      bytes += entry.payload.length;
      if (entry.index !== ++index) throw new Violation("I16", `${member.sid} sends ${name(entry)} with a gap`);
    }
    if (entries.length > limits.appendEntries || (bytes > limits.appendBytes && entries.length > 1)) {
      throw new Violation("I16", `${member.sid} sends ${entries.length} entries of ${bytes} bytes at once`);
    }
    if (entries.length === 0 || index <= (member.core?.commit ?? 0)) return;
    if (!isVoter(inForce(this.given, member.view.memberRecords), to)) {
      throw new Violation("I16", `${member.sid} sends the uncommitted ${index} to ${to}, which has no vote`);
    }
  }

  private onAppendAck(member: Watched, to: number, { epoch, durable, applied, guest }: AppendAck): void {
    const { disk, sid } = member;
    const isCounted = member.putBack && votes(member) && this.isNamedBy(to, member.ballot);
    if (guest === undefined && (isCounted || this.isUnnamed(member))) {
      throw new Violation("I15", `${sid}, damaged, acknowledges ${durable} in epoch ${epoch}`);
    }
    if (applied > member.applied) {
      throw new Violation("I12", `${sid} says that ${applied} is applied, and it is ${member.applied}`);
    }
    if (durable > disk.log.lastIndex) {
      throw new Violation("I12", `${sid} acknowledges ${durable}, its disk ends at ${disk.log.lastIndex}`);
    }
    const election = this.elections.get(epoch);
    if (election === undefined || election.leader !== to) return;
    const held = disk.log.at(durable);
    if (held === undefined) return;
    // Entries of the leader's own epoch are its own. Older entries must be those with which it was elected.
    const equal =
      durable >= election.start
        ? held.epoch === epoch
        : durable <= election.log.base.index || election.log.at(durable)?.chain === held.chain;
    if (!equal) throw new Violation("I12", `${sid} acknowledges ${name(held)} to ${to}, whose log differs there`);
  }

  /**
   * §6.2: the member that is given the lead must have held everything. Its disk may have been lost since, which the
   * leader cannot know.
   */
  private onTransferLead(member: Watched, to: number): void {
    const receiver = this.members[to - 1] as Watched;
    const { last } = member.view;
    const wasHeld = this.watches[to]?.former.some(({ log }) => log.chainAt(last.index) === last.chain);
    if (!receiver.putBack && !wasHeld && receiver.disk.log.lastIndex < last.index) {
      throw new Violation(
        "§6.2",
        `${member.sid}, at ${name(last)}, hands over to ${to}, at ${name(receiver.disk.log.last)}`,
      );
    }
  }

  /** In the first turn after a start, the commit index must not be behind the state. */
  private onFirstCommit(member: Watched, commit: number): void {
    if (member.disk.state.position.index > commit) {
      throw new Violation("I9", `${member.sid} starts with commit ${commit} behind its state`);
    }
  }

  private onCommit(member: Watched, commit: number): void {
    const { view, sid } = member;
    if (commit > view.lastIndex)
      throw new Violation("I12", `${sid} commits ${commit}, its log ends at ${view.lastIndex}`);
    if (commit > this.committedMax) this.onNewCommit(member, commit);
    const chain = view.chainAt(commit);
    if (commit > 0 && chain !== this.committed[commit]?.chain) {
      throw new Violation(
        "I2",
        `${sid} commits ${name(view.at(commit))}, committed is ${name(this.committed[commit])}`,
      );
    }
  }

  /** I4: the first to commit an entry is the leader of its epoch, or a follower in that epoch (B4). */
  private onNewCommit(member: Watched, commit: number): void {
    const { view, sid } = member;
    const entry = view.at(commit);
    const election = entry === undefined ? undefined : this.elections.get(entry.epoch);
    const leads = election?.leader === sid && election.life === member.life;
    const follows = election?.leader !== sid && member.disk.promises.acceptedEpoch === entry?.epoch;
    if (entry === undefined || !(leads || follows)) {
      throw new Violation("I4", `${sid} commits ${commit} (${name(entry)}), which is of no epoch of its own`);
    }
    this.checkHeld(sid, entry, inForce(this.given, view.memberRecords));
    for (const row of view.rows) {
      if (row.index <= this.committedMax || row.index > commit) continue;
      // The end of a change may be in the log already. The change itself needs quorums of both configurations all the
      // same.
      this.checkHeld(sid, view.at(row.index) as Entry, listsOf(row));
      if (row.kind === ENTRY.reconfigDone) this.counts.changes++;
    }
    for (let index = this.committedMax + 1; index <= commit; index++) {
      const next = view.at(index);
      if (next === undefined) throw new Violation("I3", `${sid} commits ${index}, which its log does not hold`);
      this.committed[index] = next;
    }
    this.counts.commits += commit - this.committedMax;
    this.committedMax = commit;
    this.commitsByEpoch.set(entry.epoch, commit);
  }

  private checkHeld(sid: number, entry: Entry, lists: readonly List[]): void {
    const holders = this.members.flatMap((other) => this.holdersAt(other, entry));
    if (isQuorumOfAll(lists, holders)) return;
    const sids = holders.map((holder) => holder.sid).join(" ");
    throw new Violation("I4", `${sid} commits ${name(entry)}, which is durable at ${sids || "none"} only`);
  }

  /** The disks of this member that hold an entry, or held it before they were lost. */
  private holdersAt(member: Watched, entry: Entry): Ballot[] {
    const holders = this.watch(member)
      .former.filter(({ log }) => entry.index <= log.base.index || log.at(entry.index)?.chain === entry.chain)
      .map(({ ballot }) => ballot);
    if (member.disk.holds(entry) && member.disk.log.lastIndex >= entry.index) holders.push(member.ballot);
    return holders;
  }

  /** Whether the log of the receiver gives this very disk a vote. Only then can it count there. */
  private isNamedBy(to: number, ballot: Ballot): boolean {
    const { view } = this.members[to - 1] as Watched;
    return inForce(this.given, view.memberRecords).some((list) => isNamed(list, ballot));
  }

  /**
   * I15: the disk took the place of a lost one, and its own log does not give it the vote. An epoch start that names
   * no disk of its server, as after an edit has left that server out, takes no vote away.
   */
  private isUnnamed(member: Watched): boolean {
    if (member.ballot.first || !votes(member)) return false;
    const namesDisk = ({ disks = [] }: List) => disks.some(({ sid, nonce }) => sid === member.sid && nonce !== 0);
    const records = member.view.memberRecords.filter(
      (row) => row.kind !== ENTRY.epochStart || listsOf(row).some(namesDisk),
    );
    return !inForce(this.given, records).some((list) => isNamed(list, member.ballot));
  }

  private watch(member: Watched): Watch {
    return this.watches[member.sid] as Watch;
  }
}

/** Whether an entry only moves the vote of a lost disk to its replacement. A leader proposes that by itself. */
function isExchange(entry: Entry): boolean {
  if (entry.kind !== ENTRY.reconfig) return false;
  const [before, after] = listsOf(entry);
  const disksOf = (list: List | undefined) => new Map(list?.disks?.map(({ sid, nonce }) => [sid, nonce]));
  const old = disksOf(before);
  const changed = [...disksOf(after)].filter(([sid, nonce]) => (old.get(sid) ?? 0) !== nonce);
  return JSON.stringify(before?.members) === JSON.stringify(after?.members) && changed.length === 1;
}

/** A participant without weight is in no quorum. */
function votes({ spec }: Watched): boolean {
  return spec.role === "participant" && spec.weight > 0;
}

function isNewer(a: Position, b: Position): boolean {
  return a.epoch > b.epoch || (a.epoch === b.epoch && a.counter > b.counter);
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a === b || (a.length === b.length && a.every((byte, at) => byte === b[at]));
}

/** Index and zxid, as people read them. */
function name(position: Position | undefined): string {
  return position === undefined ? "nothing" : `${position.index} (${position.epoch}/${position.counter})`;
}
