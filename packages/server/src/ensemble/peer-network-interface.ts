/** The connections to the other members: messages to and from each, and whether it is connected. */
import type { Hello, LeaderAddresses, PeerMessage, Ping } from "@rookery/protocol/peer";
import type { EnsembleMember } from "../options.ts";
import type { VoterState } from "./tolerance.ts";
import type { FailedAttempt } from "./unreachable.ts";

/** The cluster id of a server that belongs to no ensemble. */
export const NO_CLUSTER = "0".repeat(16);
/** The usual reason why servers of two ensembles meet. */
export const FOREIGN = "a server line or a data directory is another ensemble's";

/** What a server reports of its ensemble in a handshake. */
export type Introduction = Pick<
  Hello,
  "clusterId" | "members" | "serving" | "lineage" | "awaited" | "added" | "founding" | "writes"
>;
/** The introduction of another server, which may belong to a different ensemble. */
export type PeerIdentity = Introduction & Pick<Hello, "fromSid"> & Partial<Pick<Hello, "bootId">>;
/** The recorded replacement of this server's ensemble, and the server of it that made contact. */
export type Replacement = NonNullable<Ping["rival"]>;

/** The member's checks for peer handshakes. */
export interface EnsembleGuard {
  readonly introduction: Introduction;
  /** The disk was empty when the process started, and has no vote yet. */
  readonly isNew: boolean;
  /**
   * Why this server may not join the other one's ensemble. @param dialled - Whether this server has opened the
   * connection.
   */
  rejectionReason(other: PeerIdentity, dialled: boolean): string | undefined;
  /** Handles a call from a server of another ensemble. Returns the consequence, as a message for operators. */
  meet(other: PeerIdentity): string;
  /** Server `from` reports that it stops for a recorded replacement. */
  onStopping(from: number, replacement: Replacement): void;
  /** Another server has refused this one, because a second process has its id. */
  onDuplicate?(): void;
}

export interface PeerNetwork {
  /**
   * Sends the message, or drops it: nothing is kept for a member without a connection. Messages about snapshots, except
   * the offer, go over a connection of their own, which is opened when it is first used. Messages to one member on one
   * connection arrive in order. Once the connection breaks, those that are still on their way do not arrive at all.
   */
  send(to: number, message: PeerMessage): void;
  /** Whether the send queue to this member is so long that further appends should wait. */
  congested(to: number): boolean;
  /**
   * Whether the last connection attempt found no server: the host name did not resolve, or the port was closed. A
   * member that times out, or rejects this one, is not absent.
   */
  isAbsent?(sid: number): boolean;
  /** The last attempt to connect to a member. Undefined while it is connected, and until an attempt has failed. */
  failedAttemptOf?(sid: number): FailedAttempt | undefined;
  /**
   * Reports this member's connections to the others, and why it could not be part of a quorum now, if it could not.
   * Must be called periodically.
   */
  report?(problem: string | undefined): void;
  /** What another member has reported. */
  stateOf?(sid: number): VoterState;
  /** When the first of the certificates that this member shows to the others expires. Infinity without TLS. */
  readonly certificateExpiryMs?: number;
  /** When the renewal of one of them, or of a CRL, is overdue. Infinity without TLS. */
  readonly certificateRenewalMs?: number;
  /** The leader is a ZooKeeper server. It gives no leases, and does not log the moves of sessions. */
  readonly isZooKeeper?: boolean;
  /** The version of the peer protocol that was agreed with a member. Undefined while it is not connected. */
  protocolOf?(sid: number): number | undefined;
  /** Sets the lowest version of the peer protocol that is offered, and closes the connections that have a lower one. */
  requireProtocol?(min: number): void;
  /** Sets the members to stay connected to, with their addresses. This member may be among them. */
  connectTo?(members: readonly EnsembleMember[]): void;
  /** The addresses that a connected member gives for itself. Empty if it has given none. */
  ownAddressesOf?(sid: number): LeaderAddresses["addresses"];
  /** Names the leader that this member follows, or 0. Its addresses are passed on to servers that are no members. */
  follow?(leader: number): void;
  /**
   * Why one of these members, judging by its current connection, would be rejected under its new line. The text is for
   * operators.
   */
  objectionToMembers?(members: readonly EnsembleMember[]): string | undefined;
  /** From now on, handshakes ask this guard. */
  guardWith?(guard: EnsembleGuard): void;
  /** Closes the connections to a server. Nothing more arrives over them. */
  disconnect?(sid: number, reason: string): void;
  /** Calls {@link EnsembleGuard.onStopping} on all connected servers. */
  passOn?(replacement: Replacement): void;
  /** Must be set before {@link start}. */
  handlers: PeerHandlers;
  /** Resolves when this member can be reached; rejects with the system's error when it cannot listen. */
  start(): Promise<void>;
  close(): Promise<void>;
}

export interface PeerHandlers {
  /** The control connection is open, and both sides have agreed on a version. */
  onLinkUp(sid: number): void;
  onLinkDown(sid: number): void;
  onMessage(sid: number, message: PeerMessage): void;
  /** All messages of one socket read have been delivered. */
  onTurnEnd(): void;
  /** The connection is not congested any more. */
  onDrained(sid: number): void;
  /** The bulk connection has broken. */
  onBulkDown(sid: number): void;
  /**
   * The other side cannot be a peer, and `reason` says why: it belongs to another ensemble, or it has another version
   * or another configuration.
   */
  onRefused(sid: number, reason: string): void;
}

/** Handlers for the time before the real ones are set, and for the time after the end. */
export const NO_HANDLERS: PeerHandlers = {
  onLinkUp() {},
  onLinkDown() {},
  onMessage() {},
  onTurnEnd() {},
  onDrained() {},
  onBulkDown() {},
  onRefused() {},
};
