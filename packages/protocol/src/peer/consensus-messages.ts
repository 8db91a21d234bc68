/**
 * Log positions, entries and the messages of the consensus core. `message.proto` has the form on the wire. Everything
 * is plain data. Integers are JS numbers. The rules are those of the consensus package's DESIGN.md.
 */

/** A transaction id: the epoch of the leader that made the entry, and its counter within it. Both unsigned 32 bits. */
export interface Zxid {
  readonly epoch: number;
  readonly counter: number;
}

/** A position in the log. `index` is dense from 1. `chain` is a checksum over this entry and all entries before it. */
export interface Position extends Zxid {
  readonly index: number;
  /** Unsigned 32 bits. */
  readonly chain: number;
}

export interface Entry extends Position {
  readonly kind: number;
  readonly payload: Uint8Array;
}

/** One epoch of the log: the server that led it, and the index where it starts (consensus §7.2). */
export interface EpochRow {
  readonly epoch: number;
  readonly leader: number;
  readonly startIndex: number;
  /**
   * The members that the epoch start names (consensus §11.2). Only a snapshot offer sends it, for the newest such
   * epoch.
   */
  readonly members?: Uint8Array | undefined;
  /** The chain of the first entry after the start, if it is known (consensus §7.2). */
  readonly mark?: number | undefined;
}

export interface Founder {
  readonly sid: number;
  readonly nonce: number;
}

/** A vote for the server `sid`. Votes are compared by zxid, then priority, then sid. */
export interface Vote extends Zxid {
  readonly priority: number;
  readonly sid: number;
}

export type PeerState = "looking" | "following" | "leading" | "observing";

/**
 * The first message on each new connection. From it, new members learn whether anybody has voted before them
 * (consensus §13.4).
 */
export interface Hail {
  readonly type: "hail";
  readonly nonce: number;
  readonly configHash: number;
  /** The initial members that the sender has persisted. Empty until it has. */
  readonly founders: readonly Founder[];
  readonly belongs: boolean;
  /**
   * The sender's disk was empty when its process started, and its operator vouched
   * for it. Undefined if the sender does not report this.
   */
  readonly vouched?: boolean | undefined;
  /**
   * The sender serves clients, and no configuration names the receiver. The receiver may follow as a guest, without a
   * vote.
   */
  readonly guest?: boolean | undefined;
}

export interface Notify {
  readonly type: "notify";
  readonly state: PeerState;
  readonly round: number;
  readonly vote: Vote;
  readonly acceptedEpoch: number;
  /** The server that the sender follows, or the sender itself if it leads. 0 while it looks for a leader. */
  readonly leader: number;
  readonly established: boolean;
  /** The sender's disk or state does not keep up (see `Core.setHealthy`). Absent if the sender does not report this. */
  readonly unfit?: boolean | undefined;
  /**
   * The sender's log has a reconfiguration, and gives the sender a vote. A receiver that does not know
   * of it still considers the sender's vote (consensus E4).
   */
  readonly asks?: boolean | undefined;
}

export interface Join {
  readonly type: "join";
  readonly acceptedEpoch: number;
  readonly acceptedLeader: number;
  readonly last: Position;
  /**
   * The identity of the sender's disk, if the sender does not know for certain that this disk has a vote. It counts
   * where the receiver's log gives a vote to this very disk (consensus §11.3).
   */
  readonly guest?: number | undefined;
  /** The identity of the sender's disk. */
  readonly disk?: number | undefined;
}

export interface NewEpoch {
  readonly type: "newEpoch";
  readonly epoch: number;
  /** Identifies the leader's process incarnation and its connection to the receiver. The reply echoes it. */
  readonly leaderBoot: number;
  /** The leader's last entry before it opens the epoch. */
  readonly last: Position;
  /** A quorum has promised the epoch, so the receiver need not compare its log with `last`. */
  readonly established: boolean;
}

export interface AckEpoch {
  readonly type: "ackEpoch";
  readonly epoch: number;
  readonly leaderBoot: number;
  readonly last: Position;
  readonly commit: number;
  readonly epochs: readonly EpochRow[];
  /**
   * The sender's disk joined the ensemble empty, and does not hold yet what was committed before. A quorum that
   * contains such a newcomer elects a leader only together with a quorum of the others (consensus §13.6).
   */
  readonly newcomer?: boolean | undefined;
  /** The identity of the sender's disk. Releases without reconfiguration do not send it. */
  readonly disk?: number | undefined;
  /** As in {@link Join}. */
  readonly guest?: number | undefined;
}

export interface Append {
  readonly type: "append";
  readonly epoch: number;
  readonly prev: Position;
  /** Entries with consecutive indexes. The first one follows `prev`. */
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly sentAt: number;
  /** The leader's own durable index. Only a follower that commits locally gets it (consensus B4). */
  readonly durable?: number | undefined;
}

export interface Heartbeat {
  readonly type: "heartbeat";
  readonly epoch: number;
  readonly commit: number;
  readonly established: boolean;
  readonly sentAt: number;
  /** The newest round of reads that this heartbeat asks about. 0 when there is none. */
  readonly readSeq: number;
  /** Digest of the leader's state as of an applied index. The index is 0 when there is no digest (consensus §8). */
  readonly digestIndex: number;
  readonly digest: number;
  /**
   * Each voter that has promised this epoch, and up to which index it has acknowledged. A disk that was restored from
   * an old copy knows less, and is recognised by that.
   */
  readonly levels: readonly Level[];
  /** Echoes the receiver's newest `leaseAsked`, and so grants that lease. The driver adds and reads it. */
  readonly leaseGranted?: number | undefined;
}

export interface Level {
  readonly sid: number;
  readonly index: number;
}

export interface AppendAck {
  readonly type: "appendAck";
  readonly epoch: number;
  readonly durable: number;
  readonly applied: number;
  /** `sentAt` of the newest message that this one answers. */
  readonly sentAt: number;
  readonly readSeq: number;
  /**
   * Set when an `append` did not match. It describes the sender's log, so that the leader finds where the two logs
   * diverge.
   */
  readonly reject: { readonly last: Position; readonly epochs: readonly EpochRow[] } | undefined;
  /** As in {@link Notify}. */
  readonly unfit?: boolean | undefined;
  /** The sender's disk has too little space for new data. */
  readonly full?: boolean | undefined;
  /** As in {@link Join}. */
  readonly guest?: number | undefined;
  /**
   * The sender and the leader are a quorum, so the sender commits what both hold durably. It asks for the leader's
   * durable index (consensus B4).
   */
  readonly commitsLocally?: boolean | undefined;
  /**
   * The sender asks to answer its clients until this time on its own clock (consensus §12.1). The driver adds and reads
   * it.
   */
  readonly leaseAsked?: number | undefined;
  /**
   * The healthy voters that the sender hears looking for a leader, a byte each (consensus §6.3).
   */
  readonly looking?: Uint8Array | undefined;
}

export interface ReadIndex {
  readonly type: "readIndex";
  readonly id: number;
}

export interface ReadIndexAck {
  readonly type: "readIndexAck";
  readonly id: number;
  /** 0 when the server that was asked does not lead. */
  readonly index: number;
}

/** The leader transfers the leadership to the receiver, which holds every entry (consensus §6.2). */
export interface TransferLead {
  readonly type: "transferLead";
  readonly epoch: number;
}

/** The new leader after a leadership transfer asks the others to follow it. */
export interface FollowMe {
  readonly type: "followMe";
  readonly epoch: number;
}

/**
 * Tells the receiver that it may not take part, and why. The receiver checks the reason against its own
 * records, so a late or repeated message does no harm.
 */
export interface Refuse {
  readonly type: "refuse";
  /**
   * `emptied`: the receiver's disk is new, and the ensemble is not. `rolledBack`: the disk lacks what the receiver had
   * acknowledged.
   */
  readonly reason: "emptied" | "rolledBack";
  /**
   * With `rolledBack`: the epoch that the receiver promised, the leader that it
   * promised it to, and the last index that it acknowledged.
   */
  readonly epoch: number;
  readonly leader: number;
  readonly index: number;
  /**
   * With `emptied`: the disk that is refused. With `rolledBack`: the disk that has the receiver's vote, if an entry of
   * the sender's log names it (consensus §13.4).
   */
  readonly disk?: number | undefined;
}

export type Message =
  | Hail
  | Notify
  | Join
  | NewEpoch
  | AckEpoch
  | Append
  | Heartbeat
  | AppendAck
  | ReadIndex
  | ReadIndexAck
  | TransferLead
  | FollowMe
  | Refuse;
