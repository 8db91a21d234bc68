/**
 * The handshake of a connection between two members. It is the same on all planes.
 *
 * The member that dialled sends a hello, and the other answers with its own. Each acknowledges the hello that it has
 * read, or says why it refuses. A member that sends or receives a refusal ends the connection. A member that has sent
 * and received an acknowledgement may send messages. It sends a ping when it has had no message to send for a while.
 */

/**
 * The versions of the peer protocol that this code speaks. Their messages are the same. A peer of version 5 may still
 * work in an earlier format (`formats.ts`), and one of version 6 never does.
 */
export const PEER_PROTO = { min: 5, max: 6 } as const;

export interface Hello {
  readonly type: "hello";
  /** The versions that the sender speaks, both included. */
  readonly protoMin: number;
  readonly protoMax: number;
  /** 16 hexadecimal digits. All are zero while the sender belongs to no ensemble. */
  readonly clusterId: string;
  readonly configHash: number;
  /** The sender and the member that it wants to speak to, 1 to 255. */
  readonly fromSid: number;
  readonly toSid: number;
  /** Chosen at random at each start of the process, 1 to 2^53−1. */
  readonly bootId: number;
  /** `bulk` is for snapshots, `pulse` for heartbeats and acknowledgements, and `control` for everything else. */
  readonly plane: "control" | "bulk" | "pulse";
  /**
   * Proves that the sender holds the ensemble's data, and is bound to this TLS connection. Undefined without TLS, and
   * from a new server.
   */
  readonly proof?: Uint8Array | undefined;
  /**
   * A 32-bit checksum of id, host and port for each member that the sender's log names.
   */
  readonly members?: readonly number[] | undefined;
  /** The sender has a leader. */
  readonly serving?: boolean | undefined;
  /** The hello only announces the sender's address, and asks the receiver to dial back. `toSid` is ignored. */
  readonly announces?: boolean | undefined;
  /** Undefined unless the sender's ensemble began with a restore. */
  readonly lineage?: Lineage | undefined;
  /**
   * The voters of the sender's lines, while its restored data waits for its first leader. They may join with empty
   * disks.
   */
  readonly awaited?: readonly number[] | undefined;
  /** The other voters of the sender's lines, while its log gives a vote to it alone. It is only used for advice. */
  readonly added?: readonly number[] | undefined;
  /**
   * The voters with which the sender would bootstrap if it were emptied. Empty if it would not, and undefined if it
   * does not say.
   */
  readonly founding?: readonly number[] | undefined;
  /** The end of the sender's log, and a time after which it has no write. Undefined if it has no data. */
  readonly writes?: { readonly epoch: number; readonly counter: number; readonly untilMs: number } | undefined;
}

/** Where the data of a restored ensemble comes from. */
export interface Lineage {
  /** The cluster id of the backup, preceded by the sources of that ensemble. */
  readonly sources: readonly string[];
  /** The first epoch after the restore. Of two restores, the later one has the higher epoch. */
  readonly epoch: number;
  /** The operator has made a copy, which replaces no ensemble. */
  readonly isClone: boolean;
  /** The sources that a command has replaced. Their servers stop when they hear of that. */
  readonly replaces?: readonly string[] | undefined;
  /** The sources from which a clone was made. No descendant of that clone replaces them. */
  readonly originals?: readonly string[] | undefined;
}

/**
 * Why a handshake is refused, for programs. New codes are appended.
 * - `duplicate`: another process with the receiver's id is connected to the sender.
 * - `announcement`: the hello only announced an address.
 */
export const REJECTION_CODES = ["other", "duplicate", "announcement"] as const;
export type RejectionCode = (typeof REJECTION_CODES)[number];

export interface HelloAck {
  readonly type: "helloAck";
  /** The highest version that both members speak. */
  readonly proto: number;
}

export interface HelloReject {
  readonly type: "helloReject";
  /** Explains what is wrong and what to do about it. */
  readonly reason: string;
  readonly code?: RejectionCode | undefined;
  /** The sender's own hello, if one of the two ensembles may have replaced the other. */
  readonly hello?: Hello | undefined;
}

export interface Ping {
  readonly type: "ping";
  /**
   * The addresses at which the sender is connected to other members. After a
   * move, DNS may return the old address for half a minute.
   */
  readonly places?: readonly MemberAddress[];
  /**
   * The sender's leader, for a server that is no member: nobody calls such a server.
   */
  readonly leader?: LeaderAddresses;
  /** The sender stops, because it has met this server of its ensemble's recorded replacement. */
  readonly rival?: Pick<Hello, "fromSid" | "clusterId">;
  /**
   * The sender's own addresses, and those at which its connected members listen.
   */
  readonly members?: readonly LeaderAddresses[];
  /** Sent on each new control connection, and when it changes. */
  readonly report?: VoterReport;
  /** So many bytes are added, to test that the link carries large packets. */
  readonly paddingBytes?: number;
}

/**
 * Whether a server could be part of a quorum now, and with whom. It is only shown to operators, and decides nothing.
 */
export interface VoterReport {
  /** The servers to which the sender has a control connection. */
  readonly connected: readonly number[];
  /** Why it could not, as a clause for people. Undefined if it could. */
  readonly problem?: string | undefined;
}

export interface LeaderAddresses {
  readonly sid: number;
  /** Hosts and peer ports, as the leader's server line has them. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
}

export interface MemberAddress {
  readonly sid: number;
  /** An IP address. */
  readonly address: string;
}

/** Messages of the connection itself. All other messages come from the members. */
export type LinkMessage = Hello | HelloAck | HelloReject | Ping;
