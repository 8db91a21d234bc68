/**
 * The connections to each peer: who dials, which of two simultaneous connections wins, and which connection carries a
 * message.
 *
 * Either member may open the control connection, since one of them may not know the other's current address. The member
 * with the lower server id dials first, and its connection wins a tie, so only one remains. The bulk connection is
 * opened by the member that first has something to send on it. A pulse connection runs
 * beside the control connection. It carries heartbeats, so that they are not delayed by data.
 *
 * A member with several addresses is dialled at one of them, and at the next one when that fails.
 */
import type { Socket } from "node:net";
import { encodePeerParts, isBulk, isPulse } from "@rookery/protocol/internal/peer";
import { encodePeerMessage, type Hello, type PeerMessage } from "@rookery/protocol/peer";
import { addressesOf, hasSeveralAddresses, hostsOf } from "../ensemble/addresses.ts";
import { NO_CLUSTER, NO_HANDLERS, type PeerHandlers } from "../ensemble/peer-network-interface.ts";
import type { EnsembleMember } from "../options.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import type { Names } from "./names.ts";
import { type ConnectionOwner, PeerConnection, type Plane } from "./peer-connection.ts";
import type { Peer, Roster } from "./roster.ts";
import { connectTcp, type Endpoint } from "./sockets.ts";

/**
 * The shortest time between two heartbeats on the pulse connection, in milliseconds. The other heartbeats use the
 * control connection.
 */
const PULSE_MS = 50;
/**
 * Two connections that are established within so many milliseconds count as simultaneous, and that of the lower id
 * wins.
 */
const SIMULTANEOUS_MS = 3000;
/**
 * How long after the start a DNS failure begins to count as "no such name", in milliseconds, if this server has data. A
 * DNS outage must not let a rolling restart continue at once. But some name servers answer SERVFAIL for every name that
 * they do not know.
 */
const UNRESOLVED_MS = 300_000;

export class Links {
  handlers: PeerHandlers = NO_HANDLERS;
  /** All connections that have a socket, whatever their state. */
  readonly connections = new Set<PeerConnection>();
  /** Which of a member's addresses a connection goes to, where that is known. */
  private readonly routes = new WeakMap<PeerConnection, number>();
  private readonly targets = new WeakMap<PeerConnection, Endpoint>();
  private readonly startedMs: number;

  constructor(
    private readonly options: PeerMeshOptions,
    private readonly peers: Roster,
    private readonly names: Names,
    private readonly owner: ConnectionOwner,
  ) {
    this.startedMs = options.runtime.monotonicMs();
  }

  // ── Opening ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Whether this member dials first, which the one with the lower id does. */
  dials(sid: number): boolean {
    return this.options.sid < sid;
  }

  dialControl({ member, connections, diallers }: Peer): void {
    if (member !== undefined && connections.control === undefined) diallers.control.dial();
  }

  dialPulse(sid: number): void {
    const peer = this.peers.get(sid);
    const control = peer?.connections.control;
    if (peer?.member !== undefined && control?.dialled === true) peer.diallers.pulse.dial();
  }

  /** Opens a connection at once. The peer's diallers decide when. */
  open({ sid, member, route }: Peer, plane: Plane): PeerConnection {
    if (member === undefined) throw new Error(`the address of server ${sid} is unknown`);
    const { host, peerPort: port } = addressesOf(member)[route] ?? member;
    const connection = this.track(this.socketTo({ host, port }), { sid, plane, host });
    this.routes.set(connection, route);
    this.targets.set(connection, { host, port });
    return connection;
  }

  /** Opens a connection to another host than the member's own. */
  callAt(host: string, member: EnsembleMember): PeerConnection {
    const socket = this.socketTo({ host, port: member.peerPort });
    return this.track(socket, { sid: member.sid, plane: "control", host: member.host });
  }

  accept(socket: Socket): void {
    this.track(socket, undefined);
  }

  /** The address that was called, or else that of the member whose call has passed the handshake. */
  targetOf(connection: PeerConnection): Endpoint | undefined {
    const caller = connection.established ? this.peers.get(connection.sid)?.member : undefined;
    return this.targets.get(connection) ?? (caller && { host: caller.host, port: caller.peerPort });
  }

  private socketTo(endpoint: Endpoint): Socket {
    const { lookup } = this.names;
    return this.options.sockets?.connect(endpoint, lookup) ?? connectTcp(endpoint, lookup);
  }

  private track(socket: Socket, dialled: ConstructorParameters<typeof PeerConnection>[1]): PeerConnection {
    const connection = new PeerConnection(socket, dialled, this.owner);
    this.connections.add(connection);
    return connection;
  }

  /** Takes a connection that has passed the handshake. Returns whether it is the peer's new control connection. */
  add(connection: PeerConnection, hello: Hello): boolean {
    const { sid, plane } = connection;
    const { runtime } = this.options;
    const peer = this.peers.guest(sid);
    const before = peer.connections[plane];
    if (before !== undefined) {
      const isSimultaneous =
        before.hello?.bootId === hello.bootId &&
        before.dialled !== connection.dialled &&
        !before.ended &&
        // A peer that connects again so much later has lost the first connection.
        runtime.monotonicMs() - before.establishedMs < SIMULTANEOUS_MS;
      if (isSimultaneous && connection.dialled !== this.dials(sid)) {
        connection.destroy("both sides have called, and the other call counts");
        return false;
      }
      before.destroy("replaced by a new connection");
      this.onGone(before);
    }
    if (plane === "pulse" && peer.connections.control?.hello?.bootId !== hello.bootId) {
      connection.destroy("there is no control connection beside it");
      return false;
    }
    const bulk = peer.connections.bulk;
    if (bulk !== undefined && bulk.hello?.bootId !== hello.bootId) {
      bulk.destroy("the other side has been restarted");
      this.onGone(bulk);
    }
    peer.connections[plane] = connection;
    if (connection.dialled) {
      peer.diallers[plane].onUp();
      if (connection.host !== undefined) this.names.reached(connection.host, connection.address);
    } else if (plane === "control") {
      if (this.dials(sid)) peer.diallers.control.suspend();
      else peer.diallers.control.yield();
      if (peer.member !== undefined) this.noteCall(peer.member, connection);
    }
    peer.route = this.routes.get(connection) ?? peer.route;
    if (plane === "bulk") this.onBulkUp(peer, connection);
    return plane === "control";
  }

  /** An incoming connection shows a member's address, or which of its networks works. */
  private noteCall(member: EnsembleMember, connection: PeerConnection): void {
    if (!connection.mayLeadTo(member)) return;
    const route = hostsOf([member]).indexOf(connection.address);
    if (!hasSeveralAddresses(member)) this.names.calledFrom(member.host, connection.address);
    else if (route >= 0) this.routes.set(connection, route);
  }

  /**
   * Whether this hello is the server's own, sent to an address that it has learned from a call. That call came through
   * a proxy, such as Docker's for a published port. The address is then forgotten, and the next attempt follows the
   * member's line.
   */
  cancelCallToSelf({ fromSid, bootId, toSid, plane }: Hello): boolean {
    if (fromSid !== this.options.sid || bootId !== this.options.bootId) return false;
    for (const call of this.connections) {
      const { host, address } = call;
      if (host === undefined || call.established || call.sid !== toSid || call.plane !== plane) continue;
      if (!this.names.isLearned(host, address)) continue;
      this.names.forget(host, address);
      call.destroy(`it has called from ${address}, which leads back to this server`);
      return true;
    }
    return false;
  }

  // ── Messages ───────────────────────────────────────────────────────────────────────────────────────────────

  send(to: number, message: PeerMessage): void {
    const peer = this.peers.get(to);
    const control = peer?.connections.control;
    if (peer === undefined || control === undefined || control.ended) return;
    // mutation: heartbeat-connection
    if (isBulk(message)) this.sendBulk(peer, encodePeerMessage(message));
    else if (isPulse(message)) (this.pulseFor(peer, message) ?? control).send(encodePeerParts(message));
    else control.send(encodePeerParts(message));
  }

  /**
   * The pulse connection, if this heartbeat is due there, or if this is the first answer to such a heartbeat. Undefined
   * where the control connection is as good or better.
   */
  private pulseFor(peer: Peer, { type }: PeerMessage): PeerConnection | undefined {
    const { pulse } = peer.connections;
    if (pulse === undefined || pulse.ended || pulse.isSuspect) return undefined;
    if (type === "touch") return pulse;
    if (type === "appendAck") {
      if (!peer.pulseDue) return undefined;
      peer.pulseDue = false;
      return pulse;
    }
    const nowMs = this.options.runtime.monotonicMs();
    if (nowMs - peer.pulsedMs < PULSE_MS) return undefined;
    peer.pulsedMs = nowMs;
    return pulse;
  }

  onMessage({ sid, plane }: PeerConnection, message: PeerMessage): void {
    const peer = this.peers.get(sid);
    if (plane === "pulse" && message.type === "heartbeat" && peer !== undefined) peer.pulseDue = true;
    this.handlers.onMessage(sid, message);
  }

  private onBulkUp(peer: Peer, connection: PeerConnection): void {
    const { waiting, waitingLost } = peer;
    this.forget(peer);
    if (waitingLost) connection.destroy(`more than ${this.options.bounds.outputBytesMax} bytes waited for it`);
    else {
      for (const frame of waiting) connection.send(frame);
    }
  }

  private sendBulk(peer: Peer, frame: Buffer): void {
    const { bulk } = peer.connections;
    if (bulk !== undefined && !bulk.ended) {
      bulk.send(frame);
      return;
    }
    // The other side has called, from an address that is not known here. It opens the bulk connection when it has
    // something for it.
    if (peer.member === undefined) {
      // mutation: ask-unknown-peer
      peer.connections.control?.send(frame);
      return;
    }
    if (peer.waitingBytes + frame.length > this.options.bounds.outputBytesMax) {
      peer.waitingLost = true;
      return;
    }
    peer.waiting.push(frame);
    peer.waitingBytes += frame.length;
    peer.diallers.bulk.dial();
  }

  private forget(peer: Peer): void {
    peer.waiting = [];
    peer.waitingBytes = 0;
    peer.waitingLost = false;
  }

  // ── Closing ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Cleans up after a closed connection, and redials if this server is the one that dials. */
  onClosed(connection: PeerConnection): void {
    const { sid, plane, dialled, established } = connection;
    const peer = this.peers.get(sid);
    if (peer === undefined) return;
    // A control connection that was replaced by another is no sign of a failed network.
    const hasFailed = plane === "control" ? (peer.connections.control ?? connection) === connection : !established;
    if (hasFailed && peer.member !== undefined && this.routes.get(connection) === peer.route)
      peer.route = (peer.route + 1) % addressesOf(peer.member).length;
    this.onGone(connection);
    if (dialled)
      peer.absent = (connection.absent || (connection.unresolved && this.treatsDnsFailureAsAbsence)) && !established;
    if (dialled) peer.diallers[plane].onDown(connection);
    this.peers.forget(peer);
    if (plane === "control" && this.dials(sid)) this.dialControl(peer);
    else if (plane === "pulse" && dialled) this.dialPulse(sid);
    else if (plane === "bulk" && dialled && !established) this.onBulkFailed(peer);
  }

  /** Whether a name that the name servers fail to resolve counts as one that does not exist. */
  private get treatsDnsFailureAsAbsence(): boolean {
    const { runtime, clusterId } = this.options;
    return clusterId() === NO_CLUSTER || runtime.monotonicMs() - this.startedMs >= UNRESOLVED_MS;
  }

  /** Reports that an established connection no longer counts. It does so once per connection. */
  private onGone(connection: PeerConnection): void {
    const { sid, plane } = connection;
    const peer = this.peers.get(sid);
    if (peer === undefined || peer.connections[plane] !== connection) return;
    peer.connections[plane] = undefined;
    if (plane === "bulk") this.handlers.onBulkDown(sid);
    if (plane !== "control") return;
    // The messages that the pulse connection still carries belong to a link that is gone.
    peer.connections.pulse?.destroy("the control connection is gone");
    peer.connections.pulse = undefined;
    peer.pulseDue = false;
    peer.ownAddresses = [];
    this.handlers.onLinkDown(sid);
  }

  private onBulkFailed(peer: Peer): void {
    if (peer.waiting.length === 0) return;
    this.forget(peer);
    this.handlers.onBulkDown(peer.sid);
  }
}
