/**
 * The other members that this one speaks to, and their connections. Most are in the configuration. Others are guests: they call by themselves,
 * since nobody here knows their addresses. A server that is to be added comes as a guest, and one that was removed stays as one for a while.
 */
import type { LeaderAddresses } from "@rookery/protocol/peer";
import { addressesOf } from "../ensemble/addresses.ts";
import type { EnsembleMember } from "../options.ts";
import type { Dialler } from "./dialler.ts";
import type { PeerConnection, Plane } from "./peer-connection.ts";

export interface Peer {
  readonly sid: number;
  /** What the configuration says of it, or a follower of its leader. Undefined for a guest. */
  member: EnsembleMember | undefined;
  /** Which of its addresses is called next, from 0. */
  route: number;
  /** The established connections. */
  readonly connections: Record<Plane, PeerConnection | undefined>;
  readonly diallers: Readonly<Record<Plane, Dialler>>;
  /** Frames that wait for a bulk connection that is being opened. */
  waiting: Buffer[];
  waitingBytes: number;
  /** Some frames did not fit. The bulk connection is then of no use when it opens. */
  waitingLost: boolean;
  /** The newest call has found nobody. */
  absent: boolean;
  pulsedMs: number;
  /** A heartbeat has come over the pulse connection, and its answer must go the same way. */
  pulseDue: boolean;
}

export class Roster {
  /** Everybody in the configuration, this member included. */
  members: readonly EnsembleMember[] = [];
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

  /** Whether the configuration has both servers as observers. These do not speak to each other. */
  areObservers(sid: number): boolean {
    const isObserver = (each: number) =>
      this.members.some((member) => member.sid === each && member.role === "observer");
    return isObserver(this.self) && isObserver(sid);
  }

  guest(sid: number): Peer {
    return this.peers.get(sid) ?? this.add(sid, undefined);
  }

  /** Forgets a guest that has gone. */
  forget({ sid, member, connections }: Peer): void {
    if (member === undefined && Object.values(connections).every((one) => one === undefined)) this.peers.delete(sid);
  }

  /** Takes a new configuration. Returns the peers that were not in it before, or had another address there. */
  change(members: readonly EnsembleMember[]): readonly Peer[] {
    this.members = members;
    const named = new Map(members.map((member) => [member.sid, member]));
    for (const peer of [...this.peers.values()]) {
      if (named.has(peer.sid) && !this.areObservers(peer.sid)) continue;
      peer.member = undefined;
      for (const dialler of Object.values(peer.diallers)) dialler.rest();
      this.forget(peer);
    }
    const changed: Peer[] = [];
    for (const member of members) {
      if (member.sid === this.self || this.areObservers(member.sid)) continue;
      const peer = this.peers.get(member.sid);
      const before = peer?.member;
      if (peer !== undefined) peer.member = member;
      if (before === undefined || placesOf(before) !== placesOf(member))
        changed.push(peer ?? this.add(member.sid, member));
    }
    return changed;
  }

  /**
   * Adds the addresses of a leader, until the next {@link change}. Those in the configuration come first: they may be the only ones that
   * this server can reach. Returns the leader, unless no address is known.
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

  private add(sid: number, member: EnsembleMember | undefined): Peer {
    const diallers: Partial<Record<Plane, Dialler>> = {};
    const peer: Peer = {
      sid,
      member,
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

function placesOf(member: EnsembleMember): string {
  return addressesOf(member)
    .map(({ host, peerPort }) => `${host} ${peerPort}`)
    .join();
}

/** The rest of the line of a leader that the configuration lacks. Only its addresses are used. */
const UNLISTED = { role: "participant", clientHost: undefined, clientPort: undefined, weight: 1, group: 0 } as const;
const PLANES: readonly Plane[] = ["control", "bulk", "pulse"];
