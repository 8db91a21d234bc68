/**
 * The data that goes into the core and comes out of it: log entries, the persistent record, peer messages, effects.
 * Everything is plain data. Integers are JS numbers. Times are integer milliseconds of a clock that never goes back.
 * Comments cite rule ids (D1, E3, P2, S1, B2 …) and sections (§7.2) of this package's DESIGN.md.
 */

import type { Entry, EpochRow, Founder, Message, PeerState, Position, Zxid } from "@rookery/protocol/peer";

/** Positions, entries and messages are what members send to each other, so the protocol package defines them. */
export type {
  AckEpoch,
  Append,
  AppendAck,
  Entry,
  EpochRow,
  Founder,
  Hail,
  Heartbeat,
  Join,
  Level,
  Message,
  NewEpoch,
  Notify,
  PeerState,
  Position,
  Refuse,
  Vote,
  Zxid,
} from "@rookery/protocol/peer";

/** The position before the first entry. */
export const GENESIS: Position = { index: 0, epoch: 0, counter: 0, chain: 0 };

/** The chain of a position of which only the zxid is known. Such a chain is not compared. */
export const UNKNOWN_CHAIN = 0;

/** Kinds of entries. `transaction` belongs to the state machine. The core writes and reads the others itself. */
export const ENTRY = {
  transaction: 1,
  /** Opens an epoch (D2): zxid (epoch, 0), payload {@link encodeEpochStart}. */
  epochStart: 2,
  /**
   * Begins a change of the configuration (D9). Until {@link ENTRY.reconfigDone}, the old one and the new one both
   * count.
   */
  reconfig: 3,
  /** From here on the new configuration counts alone. */
  reconfigDone: 4,
} as const;

// ── Configuration ────────────────────────────────────────────────────────────────────────────────────────────

/** One server of the ensemble. */
export interface MemberSpec {
  /** 1 to 255. */
  readonly sid: number;
  readonly role: "participant" | "observer";
  /** Voting weight. 1 unless the operator sets another. A server with weight 0 never stands for election. */
  readonly weight: number;
  /** Group of a hierarchical quorum. 0 when the ensemble has no groups. */
  readonly group: number;
}

/**
 * The members of the ensemble. `version` is the zxid of the log entry that set them, and zero for the configuration
 * given at bootstrap.
 */
export interface Configuration {
  readonly version: Zxid;
  /** In the order of their sids. */
  readonly members: readonly MemberSpec[];
  /** What the driver needs to know of the members, such as their addresses. The core keeps it and never reads it. */
  readonly data?: Uint8Array | undefined;
  /**
   * Every server that has had a vote, in the order of their sids. `nonce` is the disk to which an entry gave the vote.
   * It is 0 for a server that had its vote before, from the bootstrap or because its operator vouched for it. The core
   * sets this list.
   */
  readonly disks?: readonly Founder[] | undefined;
}

/** An entry of the log that sets the configuration. It is self-contained. {@link configurationsOf} reads it. */
export interface ConfigurationRow extends Zxid {
  readonly index: number;
  /** {@link ENTRY.reconfig} or {@link ENTRY.reconfigDone}. */
  readonly kind: number;
  readonly payload: Uint8Array;
}

export interface Timeouts {
  /** How long a leader waits between two heartbeats. */
  readonly heartbeatMs: number;
  /**
   * The election timeout. After this much silence, a follower leaves its leader, and a leader without its quorum steps
   * down.
   */
  readonly electionMs: number;
  /** How long synchronisation may go on without progress (`initLimit` ticks). */
  readonly syncMs: number;
  /**
   * How long a write may wait before its leader gives way (`syncLimit` ticks). At least four election timeouts apply.
   */
  readonly commitMs?: number;
  /** How long a voter waits for a better vote when a quorum agrees but not everybody does (E3). */
  readonly finalizeMs: number;
  /**
   * How long a voter waits before it repeats a notification for the first time. The interval doubles up to
   * `electionMs`.
   */
  readonly notifyMs: number;
}

/** Every bound of the core (§4.5). Each has a defined answer when it is reached; nothing grows beyond it. */
export interface Limits {
  /**
   * Entries that are proposed and not committed, or not on the leader's own disk. At the limit, `propose` answers
   * "overloaded".
   */
  readonly uncommittedEntries: number;
  readonly uncommittedBytes: number;
  /** What one `append` message may hold. A single longer entry travels alone. */
  readonly appendEntries: number;
  readonly appendBytes: number;
  /** What may be in flight to one learner without being acknowledged. */
  readonly windowBytes: number;
  readonly windowEntries: number;
  /** Entries that stay in memory for learners. Older entries are read from the log. */
  readonly tailEntries: number;
  readonly tailBytes: number;
  /** How many reads of the log, for learners, run at the same time. */
  readonly logReads: number;
  /** How many snapshots are sent at the same time. Voters go first. */
  readonly snapshotSends: number;
  /** How many reads (`readIndex`) may wait for an answer. */
  readonly pendingReads: number;
  /** Highest counter of an epoch. The leader opens the next epoch before the counter gets there (§10). */
  readonly counterMax: number;
  /** How many epoch rows are kept. */
  readonly epochRows: number;
}

export interface CoreConfig {
  readonly sid: number;
  /** The configuration given to a new ensemble. It holds until the log has another one (§11.2). */
  readonly configuration: Configuration;
  /**
   * Lets servers follow that no configuration names. They have no vote. A server that is to be added catches up that
   * way, and one that was removed stays in sync. False by default.
   */
  readonly guests?: boolean | undefined;
  /**
   * Lets a server with an empty disk follow, and gives it the vote of its lost disk as soon as that is safe (§13.4).
   * Otherwise such a server is refused until its operator vouches for it. False by default.
   */
  readonly replacesDisks?: boolean | undefined;
  readonly timeouts: Timeouts;
  readonly limits: Limits;
  /** Decides between votes with equal zxids, before the sid does (§6). With 0 on all servers, nobody is preferred. */
  readonly priority: number;
  /** Hash of the configuration text. Servers that disagree on the members must not bootstrap an ensemble together. */
  readonly configHash: number;
  /**
   * Computes the chain of an entry that follows one with chain `previous`. The log's
   * format defines chains, so the driver passes this in.
   */
  readonly chainOf: (previous: number, entry: Omit<Entry, "chain">) => number;
  /** Called with each event that a log or a transcript may show. */
  readonly trace?: ((event: TraceEvent) => void) | undefined;
}

/** The record that must survive a crash beside the log (§5.1). */
export interface Promises {
  readonly acceptedEpoch: number;
  readonly acceptedLeader: number;
  /** Identity of this disk. It is chosen at random when the data directory is created, and is never 0. */
  readonly nonce: number;
  /** The initial members' disks, which bootstrap the ensemble, ordered by sid. Empty until they are known. */
  readonly founders: readonly Founder[];
  /**
   * The bootstrap is complete: all initial members have persisted the same `founders`. From then on this member takes
   * part.
   */
  readonly belongs: boolean;
}

/** What recovery found on the disk. */
export interface BootState {
  readonly promises: Promises;
  /** Chosen at random at each start of the process, from 1 to 2^53−1. */
  readonly bootId: number;
  /** Seed of all randomness in the core, such as the jitter of timers. Any 32 bits. */
  readonly jitterSeed: number;
  /** Oldest entry that the log still holds, or `last.index + 1` when it holds none. */
  readonly firstIndex: number;
  readonly last: Position;
  /** The last entry that the state contains. Only committed entries are applied, so it is committed. */
  readonly applied: Position;
  /** An index that was committed when the log was last written. It is not delivered, and never given up (S5). */
  readonly commitHint?: number | undefined;
  /** One row for every epoch in state and log, oldest first. */
  readonly epochs: readonly EpochRow[];
  /** The configuration of the state, if a reconfiguration set one, and those of the log after it, oldest first. */
  readonly configurations?: readonly ConfigurationRow[] | undefined;
  /**
   * The operator vouches with the `initialize` marker that an empty disk may vote. Stays true until this member has
   * served.
   */
  readonly vouched: boolean;
  /**
   * The disk has joined an ensemble, and holds only data from before that began, such as a restored backup. It votes,
   * but is no candidate until its log has a later epoch (§13.7).
   */
  readonly awaitsMembers?: boolean | undefined;
  /**
   * The epochs from this one on are those of the disk's own ensemble. Earlier ones came with restored data (§13.7). By
   * default, the log counts as restored only if the disk has never promised an epoch to a leader.
   */
  readonly firstOwnEpoch?: number | undefined;
  /** Whether servers with empty disks may bootstrap an ensemble without that marker. True by default. */
  readonly autocreate?: boolean | undefined;
  /**
   * Whether this member may bootstrap before the first call of `setMayBootstrap`. By default it may, with `autocreate`
   * or the marker.
   */
  readonly mayBootstrap?: boolean | undefined;
}

/**
 * A voter whose current disk is not the one that holds its vote, and why the vote has not moved yet.
 * - `noLeader`: too few voters with their original disks are connected, so there is no leader. Only those disks or a
 *   backup can help.
 * - `noQuorum`: too few voters with their original disks are in sync with the leader.
 * - `notInLine`: the new disk has not caught up yet.
 * - `off`: `CoreConfig.replacesDisks` is not set.
 */
export interface LostDisk {
  readonly sid: number;
  readonly why: "noLeader" | "noQuorum" | "notInLine" | "off";
}

/**
 * What a voter was seen to promise and acknowledge: it promised `epoch` to `leader`, and acknowledged entries up to
 * `index` in it.
 */
export interface Witnessed {
  readonly epoch: number;
  readonly leader: number;
  readonly index: number;
  /** The identity of the voter's disk, if it is known. */
  readonly disk?: number | undefined;
}

// ── Effects ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * The driver carries these out in order, and they become durable in order (§4.2). `sequence` grows by one per
 * operation. The driver reports it to {@link Core.stored}.
 */
export type StoreOperation =
  | { readonly sequence: number; readonly type: "append"; readonly entries: readonly Entry[]; readonly commit: number }
  | { readonly sequence: number; readonly type: "truncate"; readonly index: number }
  /** The snapshot that was built at `position` replaces log and state. */
  | { readonly sequence: number; readonly type: "install"; readonly position: Position }
  | { readonly sequence: number; readonly type: "promise"; readonly promises: Promises };

export interface Send {
  readonly to: number;
  readonly message: Message;
}

export type Phase = "election" | "discovery" | "synchronization" | "broadcast";

/** The present role of this member. Each change makes a new object. */
export interface RoleState {
  readonly role: PeerState;
  readonly phase: Phase;
  /** The epoch of the last promise. */
  readonly epoch: number;
  /** 0 when no leader is known. */
  readonly leader: number;
  /**
   * Clients may be served: the state has everything up to the epoch's start, and what the leader had committed when
   * this member joined.
   */
  readonly canServe: boolean;
  readonly canPropose: boolean;
}

/** Asks the driver to read the entries `from` to `to` for a learner, and to hand them to {@link Core.logRead}. */
export interface LogReadRequest {
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly bytesMax: number;
}

/** Why the member must stop. `message` tells the operator what happened and what to do. */
export interface Fatal {
  readonly code: "emptied" | "rolledBack" | "diverged" | "storage";
  readonly message: string;
}

/** Everything that the core has produced since the driver last took effects. */
export interface Effects {
  readonly stores: StoreOperation[];
  readonly sends: Send[];
  /**
   * The configurations that are in force, or may be again if the log is truncated, oldest first. Stay connected to the
   * members of all of them. Undefined when nothing has changed.
   */
  configurations: readonly Configuration[] | undefined;
  /**
   * Entries up to this index are committed. Deliver those that were not delivered yet, in order, then call
   * {@link Core.applied}.
   */
  deliverTo: number;
  /** Reads that may be answered as soon as the entry at `index` is applied. */
  readonly reads: { readonly cookie: number; readonly index: number }[];
  /** Reads that have failed, since no leader answered. */
  readonly failedReads: number[];
  role: RoleState | undefined;
  /**
   * There is capacity again for a proposal that {@link Core.mayPropose} or {@link Core.propose} deferred. The driver
   * may retry.
   */
  room: boolean;
  readonly logReads: LogReadRequest[];
  /**
   * Stop sending snapshots to these learners. This comes before `snapshots`, which may start a new one to the same
   * learner.
   */
  readonly snapshotsCancelled: number[];
  /** Learners that need a snapshot. Send it, then call {@link Core.snapshotSent}. */
  readonly snapshots: number[];
  /** Replace the connections to these servers if you can, or the election waits behind a failed leader's backlog. */
  backlogged?: number[] | undefined;
  /** This leader has another history (S5). Its messages are ignored until its connection ends. */
  forked?: number | undefined;
  fatal: Fatal | undefined;
}

/**
 * Whether an entry may be proposed. After `later`, the effect `room` says when to ask again. `never`: the entry exceeds
 * the limit by itself.
 */
export type Capacity = "yes" | "later" | "never";

export type Proposal =
  | { readonly accepted: true; readonly entry: Entry }
  | { readonly accepted: false; readonly reason: "notLeader" | "overloaded" | "draining" | "tooLarge" };

/**
 * Whether the configuration may be changed now.
 * - `notLeader`: this member does not lead an established epoch.
 * - `inProgress`: an earlier change has not ended.
 * - `noQuorum`: too few members of the new configuration are in sync and responsive, or a learner does not support
 *   reconfiguration.
 * - `later`: the log has no capacity. The effect `room` says when to ask again.
 */
export type MayReconfigure = "yes" | "notLeader" | "inProgress" | "noQuorum" | "later";

export type Reconfiguration =
  | { readonly accepted: true; readonly entry: Entry }
  | { readonly accepted: false; readonly reason: Exclude<MayReconfigure, "yes"> };

/** An event for logs and transcripts. */
export interface TraceEvent {
  readonly sid: number;
  readonly at: number;
  readonly what: string;
  readonly detail: Readonly<Record<string, string | number | boolean>>;
}
