/**
 * The types of the messages between members, and which connection carries each. `message.proto` has the form on the
 * wire.
 */
import type { EpochRow, Message, Position } from "./consensus-messages.ts";

/** A client's request on its way from the member that holds its session to the leader. */
export interface ForwardedRequest {
  readonly sessionHigh: number;
  readonly sessionLow: number;
  readonly xid: number;
  readonly opcode: number;
  /** Which of the message's `identities` makes the request. */
  readonly identity: number;
  /** The request's body, without xid and opcode. */
  readonly body: Uint8Array;
  /**
   * The session is not local to the sender, so it has ended if the leader does not know it.
   */
  readonly isGlobal?: boolean | undefined;
}

/** Messages of the server itself. They use the control connection. */
export type ServerMessage =
  | {
      readonly type: "forward";
      /** Number of the first request. Numbers grow by one per request over the life of a connection. */
      readonly first: number;
      readonly requests: readonly ForwardedRequest[];
      /** Lists of identities as the sender encodes them. Each list is here once. */
      readonly identities: readonly Uint8Array[];
      /**
       * Always true. A leader of protocol version 5 answers in order without it.
       */
      readonly acceptsAnyOrder?: boolean;
    }
  | {
      readonly type: "forwardReply";
      readonly first: number;
      /** For each request, the index of its log entry, or 0 if the request was refused. */
      readonly indexes: readonly number[];
      /** The error codes of the refused requests, in order. */
      readonly codes: readonly number[];
      /** Unanswered requests before `first` are still queued. Without this, they are lost. */
      readonly mayOvertake?: boolean;
    }
  | {
      readonly type: "revalidate";
      readonly id: number;
      readonly sessionHigh: number;
      readonly sessionLow: number;
      readonly timeoutMs: number;
    }
  | {
      readonly type: "revalidateReply";
      readonly id: number;
      readonly valid: boolean;
      /**
       * The session has no log entry after this index. 0 means unknown.
       */
      readonly index?: number;
    }
  | {
      readonly type: "touch";
      /** The sessions that were heard since the last such message, as eight bytes each, big-endian. */
      readonly sessions: Uint8Array;
      /**
       * How many milliseconds ago each of them was heard, as four bytes each, big-endian.
       */
      readonly ages?: Uint8Array;
      /**
       * The time on the sender's clock from which the ages count. A server that sends it reports at least once per
       * election timeout. Release 1.5 does not send it.
       */
      readonly sentAt?: number;
      /** The report names every recent session, and may overtake earlier messages. */
      readonly overtakes?: true;
      /**
       * Asks for the compaction lease, or renews it, with an id above 0.
       */
      readonly wantsCompaction?: number;
      readonly endsCompaction?: true;
      /**
       * The sender's election timeout. It ends each complete report, and is sent on each new connection.
       */
      readonly electionTimeoutMs?: number;
      /** How long ago the sender last exchanged replication messages in another epoch than the receiver's. */
      readonly earlierEpochAgoMs?: number;
      /**
       * Identifies the sender's process, wherever `electionTimeoutMs` is sent.
       */
      readonly bootId?: number;
      /** The sender has reported everything that it heard before this time on the receiver's clock. */
      readonly coveredAt?: number;
      /** As in an acknowledgement and a heartbeat, so that a first lease need not wait for those. */
      readonly leaseAsked?: number;
      readonly leaseGranted?: number;
    }
  /** Answers `wantsCompaction`. */
  | { readonly type: "compactionLease"; readonly id: number; readonly granted: boolean };

/** Messages that move snapshots. The offer uses the control connection, all others the bulk connection. */
export type SnapshotMessage =
  | {
      readonly type: "snapshotOffer";
      readonly epoch: number;
      readonly position: Position;
      /** The epochs of the log up to `position`. */
      readonly epochs: readonly EpochRow[];
      /** An estimate, for reports of the progress. */
      readonly bytes: number;
      /** The configuration at `position`, in the server's encoding. Undefined unless a reconfiguration has set it. */
      readonly members?: Uint8Array | undefined;
    }
  | {
      readonly type: "snapshotRequest";
      readonly position: Position;
      /** The transfer resumes after this key of this table. Table 0 with an empty key means from the start. */
      readonly table: number;
      readonly key: Uint8Array;
      /** How many rows the receiver has so far, and their running checksum. */
      readonly rows: number;
      readonly checksum: number;
      /** How many chunks the receiver can buffer. */
      readonly credits: number;
    }
  | {
      readonly type: "snapshotChunk";
      readonly position: Position;
      /** Concatenated rows: table u8, key length u16, value length u32, key, value. Integers are little-endian. */
      readonly rows: Uint8Array;
      /** How many rows were sent up to the end of this chunk, and the running checksum up to there. */
      readonly count: number;
      readonly checksum: number;
      readonly done: boolean;
    }
  /** The receiver can buffer more chunks. */
  | { readonly type: "snapshotCredit"; readonly position: Position; readonly credits: number }
  /** The sender does not have that snapshot any more. A new offer will come. */
  | { readonly type: "snapshotGone"; readonly position: Position };

export type PeerMessage = Message | ServerMessage | SnapshotMessage;

/** Whether the message is for the consensus core. */
export function isConsensus(message: PeerMessage): message is Message {
  return KIND[message.type] === "consensus";
}

/**
 * Whether the message uses the pulse connection, if there is one. Such a message shows that its sender is alive, so it
 * must not wait behind data. It may overtake all other messages, and they may overtake it.
 */
export function isPulse(message: PeerMessage): boolean {
  const { type } = message;
  return type === "heartbeat" || type === "appendAck" || (type === "touch" && message.overtakes === true);
}

/** Whether the message uses the bulk connection, so that no other message waits behind it. */
export function isBulk({ type }: PeerMessage): boolean {
  return KIND[type] === "bulk";
}

type Kinds = Readonly<
  Record<Message["type"], "consensus"> &
    Record<ServerMessage["type"], "server"> &
    Record<SnapshotMessage["type"], "server" | "bulk">
>;

const KIND: Kinds = {
  hail: "consensus",
  notify: "consensus",
  join: "consensus",
  newEpoch: "consensus",
  ackEpoch: "consensus",
  append: "consensus",
  heartbeat: "consensus",
  appendAck: "consensus",
  readIndex: "consensus",
  readIndexAck: "consensus",
  transferLead: "consensus",
  followMe: "consensus",
  refuse: "consensus",
  forward: "server",
  forwardReply: "server",
  revalidate: "server",
  revalidateReply: "server",
  touch: "server",
  compactionLease: "server",
  snapshotOffer: "server",
  snapshotRequest: "bulk",
  snapshotChunk: "bulk",
  snapshotCredit: "bulk",
  snapshotGone: "bulk",
};
