/**
 * Finds members that this server's own lines and name servers do not lead to. Every address that is passed on is one at
 * which a server is running now, so none comes from an outdated log or file.
 *
 * - Nobody calls a server that is no member, and its own lines may lack the leader. So followers send it the leader's
 *   addresses.
 * - Where the log decides the members, the lines may lack some. So members send each other the addresses of their
 *   connections.
 * - Name servers may give the old IP address of a member for half a minute. So members send each other the new ones,
 *   and a member that has just started announces itself at the discovery host, if there is one. Whichever member
 *   answers there calls it back.
 */
import { isIP } from "node:net";
import {
  encodePeerMessage,
  type Hello,
  type LeaderAddresses,
  type MemberAddress,
  type Ping,
} from "@rookery/protocol/peer";
import { addressesOf, hasSeveralAddresses, isLoopback, isWildcard } from "../ensemble/addresses.ts";
import { NO_CLUSTER } from "../ensemble/peer-network-interface.ts";
import type { EnsembleMember } from "../options.ts";
import type { Timer } from "../runtime-interfaces.ts";
import type { Admission } from "./admission.ts";
import type { HandshakeChecks } from "./handshake-checks.ts";
import type { Links } from "./links.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import type { Names } from "./names.ts";
import type { PeerConnection } from "./peer-connection.ts";
import type { Peer, Roster } from "./roster.ts";

/** How often a member without a leader announces itself, and for how long after its start, in milliseconds. */
const ANNOUNCE_MS = 250;
const ANNOUNCES_FOR_MS = 60_000;

interface Parts {
  readonly options: PeerMeshOptions;
  readonly peers: Roster;
  readonly names: Names;
  readonly admission: Admission;
  readonly checks: HandshakeChecks;
  readonly links: Links;
}

export class Discovery {
  /** The server that this one follows; 0 if there is none. */
  leader = 0;
  /** Connections to the discovery host. */
  private readonly announcements = new WeakSet<PeerConnection>();
  private announcing: Timer | undefined;

  constructor(private readonly parts: Parts) {}

  start(): void {
    const { discoveryHost, runtime } = this.parts.options;
    if (discoveryHost === undefined) return;
    const untilMs = runtime.monotonicMs() + ANNOUNCES_FOR_MS;
    this.announcing = runtime.every(ANNOUNCE_MS, () => {
      if (runtime.monotonicMs() > untilMs) this.stop();
      this.announce(discoveryHost);
    });
  }

  stop(): void {
    this.announcing?.stop();
  }

  isAnnouncement(connection: PeerConnection): boolean {
    return this.announcements.has(connection);
  }

  /** Connects back to a member at the address from which it has announced itself, if it has proven its identity. */
  onAnnounced({ fromSid, clusterId }: Hello, connection: PeerConnection): void {
    const { proof, address } = connection;
    const { peers, checks, admission } = this.parts;
    const line = peers.get(fromSid)?.member;
    if (line === undefined || (proof !== undefined && checks.identityMismatch(proof, line) !== undefined)) return;
    const ours = admission.introduction.clusterId;
    if (clusterId === ours || clusterId === NO_CLUSTER || ours === NO_CLUSTER)
      this.onIpAddresses([{ sid: fromSid, address }], connection);
  }

  onConnected(): void {
    this.sendIpAddresses();
    this.repeat();
  }

  /**
   * Call this at intervals, since the leader changes, and a guest forgets the addresses with each configuration that it
   * replays.
   */
  repeat(): void {
    this.sendLeader();
    // mutation: member-addresses
    if (this.parts.peers.isOpen) this.sendMembers();
  }

  onPing(connection: PeerConnection, { places, leader, members }: Ping): void {
    if (places !== undefined) this.onIpAddresses(places, connection);
    const from = connection.sid;
    const { peers } = this.parts;
    // A guest must not be able to choose the address at which a member is dialled.
    // mutation: leader-from-members
    if (!peers.isOpen || !peers.isMember(from)) return;
    if (leader !== undefined) this.call(leader);
    for (const server of members ?? []) {
      if (server.sid === from) peers.noteOwnAddresses(server);
      else if (peers.isMember(server.sid) && !peers.areObservers(server.sid)) this.call(server);
    }
  }

  private call(server: LeaderAddresses): void {
    const { peers, links, options } = this.parts;
    if (server.sid === options.sid || peers.get(server.sid)?.connections.control !== undefined) return;
    const peer = peers.introduce(server);
    if (peer !== undefined) links.dialControl(peer);
  }

  private announce(discoveryHost: string): void {
    const { options, peers, admission, links } = this.parts;
    const missing = [...peers.all()].filter(({ member, connections }) => member && !connections.control);
    const wanted = missing[Math.floor(options.random() * missing.length)]?.member;
    if (wanted === undefined || admission.introduction.serving === true) return;
    // TLS and authentication expect the wanted member. Where the members share their credentials, any other one passes
    // too.
    this.announcements.add(links.callAt(discoveryHost, wanted));
  }

  private sendLeader(): void {
    const { peers } = this.parts;
    const line = peers.get(this.leader)?.member;
    if (line === undefined) return;
    const leader = { sid: line.sid, addresses: endpointsOf(line) };
    for (const { sid, connections } of peers.all()) {
      if (!peers.members.some((member) => member.sid === sid))
        connections.control?.send(encodePeerMessage({ type: "ping", leader }));
    }
  }

  private sendMembers(): void {
    const { peers, options } = this.parts;
    const own = peers.members.find(({ sid }) => sid === options.sid);
    if (own === undefined) return;
    const members = [...peers.all()].filter(({ sid, connections }) => connections.control && peers.isMember(sid));
    const all = [
      { sid: own.sid, addresses: endpointsOf(own) },
      ...members.map((peer) => ({ sid: peer.sid, addresses: this.liveAddressesOf(peer) })),
    ];
    for (const { connections } of members) {
      const { control } = connections;
      if (control === undefined) continue;
      const isUseful = ({ host }: { readonly host: string }) =>
        !isWildcard(host) && (isLoopback(control.address) || !isLoopback(host));
      const useful = all.map(({ sid, addresses }) => ({ sid, addresses: addresses.filter(isUseful) }));
      control.send(
        encodePeerMessage({ type: "ping", members: useful.filter(({ addresses }) => addresses.length > 0) }),
      );
    }
  }

  /** The address at which this server has reached a peer, or else those that the peer gives for itself. */
  private liveAddressesOf({ connections: { control }, ownAddresses }: Peer): LeaderAddresses["addresses"] {
    const dialled = control && this.parts.links.targetOf(control);
    return dialled === undefined ? ownAddresses : [dialled];
  }

  /**
   * Two members that have both moved may not find each other while DNS still has their old addresses. So each member
   * sends the others the IP addresses of its connections.
   */
  private sendIpAddresses(): void {
    const places: MemberAddress[] = [];
    for (const { sid, member, connections } of this.parts.peers.all()) {
      const { control } = connections;
      if (control === undefined || isIP(control.address) === 0) continue;
      if (member === undefined || control.mayLeadTo(member)) places.push({ sid, address: control.address });
    }
    if (places.length < 2) return;
    // A loopback address is useless on another machine.
    const forAll = places.filter(({ address }) => !isLoopback(address));
    for (const { connections } of this.parts.peers.all()) {
      const { control } = connections;
      control?.send(encodePeerMessage({ type: "ping", places: isLoopback(control.address) ? places : forAll }));
    }
  }

  private onIpAddresses(places: readonly MemberAddress[], shownBy: PeerConnection): void {
    for (const { sid, address } of places) {
      const peer = this.parts.peers.get(sid);
      if (peer?.member === undefined || peer.connections.control !== undefined || isIP(address) === 0) continue;
      // It is unknown which of the member's host names the address belongs to.
      if (hasSeveralAddresses(peer.member)) continue;
      if (!shownBy.mayLeadTo(peer.member, address)) continue;
      if (this.parts.names.calledFrom(peer.member.host, address)) peer.diallers.control.redial();
    }
  }
}

function endpointsOf(member: EnsembleMember): LeaderAddresses["addresses"] {
  return addressesOf(member).map(({ host, peerPort }) => ({ host, port: peerPort }));
}
