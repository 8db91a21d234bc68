/**
 * This member's peers, and their connections. Most are in the configuration. Others are guests, which must dial this
 * server, since their addresses are unknown here. A server that is to be added begins as a guest, and one that was
 * removed remains one for a while.
 */
import type { LeaderAddresses } from "@rookery/protocol/peer";
import { addressesOf, isCallable } from "../ensemble/addresses.ts";
import type { EnsembleMember } from "../options.ts";
import type { Dialler } from "./dialler.ts";
import type { PeerConnection, Plane } from "./peer-connection.ts";

export interface Peer {
  readonly sid: number;
  /**
   * Its line in the configuration, with the addresses that other servers have added. Undefined while no address is
   * known.
   */
  member: EnsembleMember | undefined;
  /** The addresses that it gives for itself on the present control connection. */
  ownAddresses: LeaderAddresses["addresses"];
  /** Which of its addresses is called next, from 0. */
  route: number;
  /** The established connections. */
  readonly connections: Record<Plane, PeerConnection | undefined>;
  readonly diallers: Readonly<Record<Plane, Dialler>>;
  /** Frames that wait for a bulk connection that is being opened. */
  waiting: Buffer[];
  waitingBytes: number;
  /** Frames were dropped because the queue was full. The bulk connection is then closed as soon as it opens. */
  waitingLost: boolean;
  /** The last connection attempt found no server. */
  absent: boolean;
  pulsedMs: number;
  /** A heartbeat has come over the pulse connection, and its answer must go the same way. */
  pulseDue: boolean;
}

export class Roster {
  /** Everybody in the configuration whose address is known, this member included. */
  members: readonly EnsembleMember[] = [];
  /**
   * Whether servers outside the configuration are accepted. This server may have missed a reconfig, and not know the
   * current members.
   */
  isOpen = false;
  private configuration: readonly EnsembleMember[] = [];
  private readonly self: number;
  private readonly diallerOf: (peer: Peer, plane: Plane) => Dialler;
  private readonly peers = new Map<number, Peer>();

  constructor(self: number, diallerOf: (peer: Peer, plane: Plane) => Dialler) {
    this.self = self;
    this.diallerOf = diallerOf;
  }

  get(sid: number): Peer | undefined {
    return this.peers.get(sid);
  }

  all(): Iterable<Peer> {
    return this.peers.values();
  }

  isMember(sid: number): boolean {
    return this.configuration.some((member) => member.sid === sid);
  }

  /** Whether the configuration has both servers as observers. These do not speak to each other. */
  areObservers(sid: number): boolean {
    const isObserver = (each: number) =>
      this.configuration.some((member) => member.sid === each && member.role === "observer");
    return isObserver(this.self) && isObserver(sid);
  }

  guest(sid: number): Peer {
    return this.peers.get(sid) ?? this.add(sid);
  }

  /** Forgets a guest that has gone. */
  forget({ sid, member, connections }: Peer): void {
    if (member === undefined && Object.values(connections).every((one) => one === undefined)) this.peers.delete(sid);
  }

  /** Takes a new configuration. Returns the peers that were not in it before, or had another address there. */
  change(configuration: readonly EnsembleMember[]): readonly Peer[] {
    const before = new Map(this.members.map((member) => [member.sid, addressKeyOf(member)]));
    this.configuration = configuration;
    this.members = configuration.filter(isCallable);
    for (const peer of Array.from(this.peers.values())) {
      if (this.isMember(peer.sid) && !this.areObservers(peer.sid)) continue;
      peer.member = undefined;
      for (const dialler of Object.values(peer.diallers)) dialler.suspend();
      this.forget(peer);
    }
    const changed: Peer[] = [];
    for (const member of this.members) {
      if (member.sid === this.self || this.areObservers(member.sid)) continue;
      const peer = this.guest(member.sid);
      if (peer.member !== undefined && before.get(member.sid) === addressKeyOf(member)) continue;
      peer.member = member;
      changed.push(peer);
    }
    return changed;
  }

  /**
   * Adds addresses of a server, until its line changes. Those in the configuration come first: they may be the only
   * ones that this server can reach. Returns the server, unless no address is known.
   */
  introduce({ sid, addresses }: LeaderAddresses): Peer | undefined {
    const line = this.members.find((member) => member.sid === sid);
    const known = line === undefined ? [] : addressesOf(line);
    const added = addresses
      .filter(({ host, port }) => !known.some((one) => one.host === host && one.peerPort === port))
      .map(({ host, port }) => ({ host, peerPort: port, electionPort: 0 }));
    const [first, ...otherAddresses] = [...known, ...added];
    if (first === undefined) return undefined;
    const peer = this.guest(sid);
    peer.member = { ...UNLISTED, ...first, sid, otherAddresses };
    return peer;
  }

  /** A connected member has sent its own addresses. Its other connections need them if its line here is outdated. */
  noteOwnAddresses(server: LeaderAddresses): void {
    const peer = this.peers.get(server.sid);
    if (peer?.connections.control === undefined) return;
    peer.ownAddresses = server.addresses;
    if (!peer.connections.control.dialled && !this.areObservers(server.sid)) this.introduce(server);
  }

  private add(sid: number): Peer {
    const diallers: Partial<Record<Plane, Dialler>> = {};
    const peer: Peer = {
      sid,
      member: undefined,
      ownAddresses: [],
      route: 0,
      connections: { control: undefined, bulk: undefined, pulse: undefined },
      diallers: diallers as Peer["diallers"],
      waiting: [],
      waitingBytes: 0,
      waitingLost: false,
      absent: false,
      pulsedMs: Number.NEGATIVE_INFINITY,
      pulseDue: false,
    };
    for (const plane of PLANES) diallers[plane] = this.diallerOf(peer, plane);
    this.peers.set(sid, peer);
    return peer;
  }
}

function addressKeyOf(member: EnsembleMember): string {
  return addressesOf(member)
    .map(({ host, peerPort }) => `${host} ${peerPort}`)
    .join();
}

/** The rest of the line of a server that the configuration lacks. Only its addresses are used. */
const UNLISTED = { role: "participant", clientHost: undefined, clientPort: undefined, weight: 1, group: 0 } as const;
const PLANES: readonly Plane[] = ["control", "bulk", "pulse"];
